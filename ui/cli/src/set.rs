//! `apex set`: settings of a session.

use apex_client::client::themes;
use apex_config::settings;
use apex_replica::model::entry::MetaOp;
use apex_replica::model::packaged::Packaged;
use apex_replica::model::records::PACKAGED;

use crate::ask::Context;
use crate::error::CliError;
use crate::follow::Following;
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
    joined.leave().await?;

    let (key, Some(value)) = (&arguments.key, &arguments.value) else {
        return Ok(());
    };
    let packaged = match key.as_str() {
        settings::THEME => packaged_themes(context).await?,
        _ => Vec::new(),
    };
    let warning = settings::warning(key)
        .or_else(|| settings::value_warning(key, value))
        .or_else(|| themes::warning(key, value, &packaged));
    if let Some(warning) = warning {
        warn(&warning);
    }
    Ok(())
}

/// Returns the name and the text of each theme that the session has from a package.
async fn packaged_themes(context: &Context) -> Result<Vec<(String, String)>, CliError> {
    let session = Following::join_existing(context, "set").await?;
    let all = PACKAGED.members(session.node().state().meta());
    let themes = all.filter_map(|(what, text)| match what {
        Packaged::Theme(name) => Some((name.to_owned(), text.to_owned())),
        _ => None,
    });
    Ok(themes.collect())
}

fn warn(message: &str) {
    complain(&format!("apex: warning: {message}\n"));
}
