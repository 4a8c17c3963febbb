//! `apex set`: settings of a session.

use apex_client::client::themes;
use apex_config::settings;
use apex_replica::model::entry::MetaOp;

use crate::ask::Context;
use crate::error::CliError;
use crate::join::Joined;
use crate::output::complain;

pub(super) mod file;
pub(super) mod list;

/// Changes a session setting, or without a value lets settings.toml or the default apply again.
#[derive(Debug, clap::Args)]
#[command(after_long_help = settings::help())]
pub(super) struct Arguments {
    /// The setting. A tool's settings start with `tool.NAME.` and remain if it is removed.
    key: String,
    /// The new value.
    value: Option<String>,
}

/// Runs the command.
///
/// # Errors
/// [`CliError`].
pub(super) async fn run(context: &Context, arguments: &Arguments) -> Result<(), CliError> {
    if arguments.key.is_empty() {
        return Err(CliError::Usage(
            "the key is empty; see `apex set --help`".into(),
        ));
    }
    if let Some(message) = settings::reserved(&arguments.key) {
        return Err(CliError::Usage(message));
    }
    let mut joined = Joined::join(context, "set").await?;
    let op = MetaOp::Setting {
        key: arguments.key.clone(),
        value: arguments.value.clone(),
    };
    joined.request("the setting", op).await?;
    if let Some(value) = &arguments.value
        && let Some(warning) = settings::warning(&arguments.key)
            .or_else(|| settings::value_warning(&arguments.key, value))
            .or_else(|| themes::warning(&arguments.key, value))
    {
        warn(&warning);
    }
    joined.leave().await
}

fn warn(message: &str) {
    complain(&format!("apex: warning: {message}\n"));
}
