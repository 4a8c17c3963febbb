//! Whether one tool can take its commands yet, and what the user can do if it never will.

use alloc::format;
use alloc::string::String;

use apex_replica::model::bundled_tools;
use apex_replica::model::meta::Meta;
use apex_replica::model::records::{TOOL_CARD, TOOL_STARTED};
use apex_replica::model::tool::Standing;
use apex_replica::settings::roles;
use apex_replica::text::name::quote;

/// Stands for all tools until the daemon has found them.
pub(super) const HOST: &str = "apexd";

/// Returns whether a tool is enabled, and has yet to register the commands of its newest version.
#[must_use]
pub fn is_starting(meta: &Meta, tool: &str) -> bool {
    let Some(Standing::Enabled { launch, is_new }) = roles::profile(meta, tool).standing else {
        return false;
    };
    is_new || TOOL_STARTED.at(tool).get(meta) != Some(launch)
}

/// Returns whether a tool offers a command, through an instance that has not been told to stop.
#[must_use]
pub fn is_ready(meta: &Meta, tool: &str, word: &str) -> bool {
    let started = TOOL_STARTED.at(tool).get(meta);
    let is_stopping = match roles::profile(meta, tool).standing {
        Some(Standing::Enabled { launch, .. }) => started.is_some_and(|running| running != launch),
        _ => false,
    };
    meta.offers(tool, word) && !is_stopping
}

/// Returns whether a tool offers a command, or will when it has started.
#[must_use]
pub fn will_offer(meta: &Meta, tool: &str, word: &str) -> bool {
    let is_known = || {
        let card = TOOL_CARD.at(tool).get(meta);
        card.is_some_and(|card| card.words.contains(&word))
    };
    meta.offers(tool, word) || is_starting(meta, tool) && is_known()
}

/// Returns the error for a command that has waited for a tool, if that was removed meanwhile.
#[must_use]
pub fn after_removal(meta: &Meta, tool: &str, line: &str) -> Option<String> {
    let is_gone = tool != HOST && roles::profile(meta, tool).standing.is_none();
    let has_other_tool = meta.tool_of(line.split_whitespace().next()?).is_some();
    (is_gone && !has_other_tool).then(|| format!("not run: {tool} was removed; see `apex tools`"))
}

/// Says why a tool does not run, and what to do about it.
#[must_use]
pub fn remedy(tool: &str, standing: Standing) -> Option<String> {
    let name = quote(tool);
    Some(match standing {
        Standing::Enabled { .. } => return None,
        Standing::NotGranted => {
            format!("{tool} needs permission; run `Grants`, or `apex tool grant {name}`")
        }
        // Wanting a command is no reason to change files on save.
        Standing::Denied if tool == bundled_tools::FORMATTER => {
            format!("{tool} is denied; run Grant {tool} needed")
        }
        Standing::Denied => format!("{tool} is denied; run Grant {tool}"),
        Standing::Crashed => format!("{tool} has crashed; run `apex tool reload {name}`"),
        Standing::Invalid => format!("{tool} cannot be loaded; see `apex doctor`"),
    })
}
