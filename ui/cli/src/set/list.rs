//! `apex settings`: lists a session's settings.

use std::collections::BTreeMap;

use apex_client::link::LinkError;
use apex_config::settings;
use apex_replica::model::records::{self, Scope};
use serde::Serialize;

use super::file;
use crate::ask::Context;
use crate::error::CliError;
use crate::follow::Following;
use crate::output::{self, Output};

/// Lists every setting with its value, default and meaning.
#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    /// Prints JSON.
    #[arg(long)]
    json: bool,
}

#[derive(Serialize)]
struct Row<'a> {
    key: &'a str,
    value: Option<&'a str>,
    default: &'a str,
    meaning: String,
}

pub(crate) async fn run(
    context: &Context,
    arguments: &Arguments,
    output: &mut Output,
) -> Result<(), CliError> {
    if !context.route.is_remote() {
        for warning in file::warnings().await {
            super::warn(&warning);
        }
    }
    let mut values = BTreeMap::new();
    match Following::join_existing(context, "settings").await {
        Ok(session) => {
            values = session.node().state().meta().settings.clone();
            session.leave().await?;
        }
        Err(CliError::NoSession { .. } | CliError::Link(LinkError::NoDaemon { .. })) => {
            super::warn(&format!(
                "session {} is not running; showing the defaults",
                context.session
            ));
        }
        Err(error) => return Err(error),
    }
    let known = settings::SETTINGS.iter().map(|setting| Row {
        key: setting.key,
        value: values.get(setting.key).map(String::as_str),
        default: setting.default,
        meaning: setting.help.into(),
    });
    let mut rows: Vec<_> = known.collect();
    for (key, value) in &values {
        if records::find(Scope::Session, key).is_none() && !rows.iter().any(|row| row.key == key) {
            let meaning = settings::warning(key).unwrap_or_else(|| "A tool's setting.".into());
            rows.push(Row {
                key,
                value: Some(value),
                default: settings::UNSET,
                meaning,
            });
        }
    }
    if arguments.json {
        return output.json(&rows);
    }
    for Row {
        key,
        value,
        default,
        meaning,
    } in rows
    {
        let value = value.unwrap_or(default);
        output.line(output::printable(&format!(
            "{key} = {value}  (default: {default})\n    {meaning}"
        )))?;
    }
    Ok(())
}
