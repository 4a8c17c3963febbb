//! The settings and records that a viewer gets: those that decide how a session looks. The others
//! can hold command lines, tokens and the names of private files, so a new one is withheld.

use crate::model::packaged::Packaged;
use crate::model::records::{self, Scope};
use crate::settings::language::{self, Property};

const SETTINGS: [&str; 16] = [
    "inlay-hints",
    "keys",
    "language",
    "layout",
    "line-numbers",
    "preset",
    "regexp.syntax",
    "rulers",
    "scroll-margin",
    "tab",
    "theme",
    "title",
    "vim.ignore-case",
    "whitespace",
    "wrap",
    "wrap-indent",
];

const BUFFER_RECORDS: [&str; 14] = [
    records::ADDED_FOLDERS.key(),
    records::CONSOLE_FIELD.key(),
    records::CONSOLE_TRANSCRIPT.key(),
    records::DOCK.key(),
    records::ENCODING.key(),
    records::EOL.key(),
    records::FIXED.key(),
    records::HELP_TOPIC.key(),
    records::SHOWN_PANES.key(),
    records::PANEL_SIZES.key(),
    records::PROJECT_ID.key(),
    records::TAB_ORDER.key(),
    records::USER_DIRECTORY.key(),
    records::USER_PROJECT.key(),
];

/// Returns whether viewers get the setting or record with a key.
#[must_use]
pub fn is_shown(scope: Scope, key: &str) -> bool {
    match scope {
        Scope::Session if let Some(packaged) = records::PACKAGED.parameter(key) => {
            matches!(packaged, Packaged::Property { .. } | Packaged::Theme(_))
        }
        Scope::Session => {
            let of_project = records::PROJECT_SETTING.parameter(key);
            let key = of_project.map_or(key, |(_, key)| key);
            is_shown_setting(language::split_key(key).map_or(key, |(_, key)| key))
        }
        Scope::Buffer => {
            is_shown_setting(key)
                || BUFFER_RECORDS.contains(&key)
                || records::EDITORCONFIG.parameter(key).is_some()
        }
        Scope::Window => {
            key == records::COMPARISON.key()
                || key == records::SEEN_ALERTS.key()
                || key == records::PROJECT_TERMINAL.key()
                || key == records::OUTPUT_TERMINAL.key()
        }
    }
}

fn is_shown_setting(key: &str) -> bool {
    SETTINGS.contains(&key) || Property::ALL.iter().any(|it| it.key() == key)
}
