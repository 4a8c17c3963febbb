//! Keeps a session's settings in step with the user's `settings.toml`.
//!
//! A record marks each value that came from the file, and a client that sets the key removes the
//! mark. Only marked and unset settings follow the file.

use std::collections::BTreeMap;
use std::path::PathBuf;

use apex_config::settings_file::SettingsFile;
use apex_replica::log::SharedRecord;
use apex_replica::model::entry::{MetaOp, Op};
use apex_replica::model::records::{FROM_FILE, Setting};
use apex_replica::stored::warning::Warning;

use super::context::Context;
use crate::project;

const WARNING_COUNT_MAX: usize = 20;

type Values = BTreeMap<String, String>;

#[derive(Debug)]
pub(super) struct Settings {
    path: PathBuf,
    /// The file as it was last read, or `None` before the first time.
    file: Option<(String, SettingsFile)>,
    /// Whether a setting was removed, so that the file's value may apply again.
    has_removal: bool,
}

impl Settings {
    pub(super) const fn new(path: PathBuf) -> Self {
        Self {
            path,
            file: None,
            has_removal: false,
        }
    }

    /// Applies the file if it has changed, and reports its mistakes.
    pub(super) fn reload(&mut self, ctx: &mut Context) {
        let text = match project::read_config(&self.path) {
            Ok(text) => text.unwrap_or_default(),
            Err(error) => return report(ctx, &[error.to_string()]),
        };
        let previous = self.file.as_ref().map(|(_, file)| file.values.clone());
        self.file.take_if(|(known, _)| *known != text);
        let (_, file) = self.file.get_or_insert_with(|| {
            let file = SettingsFile::parse(&text);
            (text, file)
        });
        apply(ctx, file, &previous.unwrap_or_default());
        report(ctx, &file.mistakes());
    }

    pub(super) fn published(&mut self, records: &[SharedRecord]) {
        self.has_removal |= records.iter().any(|record| {
            matches!(
                record.entry.op,
                Op::Meta(MetaOp::Setting { value: None, .. })
            )
        });
    }

    pub(super) fn advance(&mut self, ctx: &mut Context) {
        if std::mem::take(&mut self.has_removal)
            && let Some((_, file)) = &self.file
        {
            apply(ctx, file, &file.values);
            ctx.settle();
        }
    }
}

fn apply(ctx: &mut Context, file: &SettingsFile, previous: &Values) {
    for change in changes(&ctx.state().meta().settings, file, previous) {
        ctx.append_meta(change.into());
    }
}

/// Returns the writes that make a session follow the file.
///
/// A value counts as the file's if the file did not have it among its `previous` values, and has it
/// now. A UI sets a choice in the session before it is saved, and earlier releases copied the file
/// into a new session without marks.
fn changes(stored: &Values, file: &SettingsFile, previous: &Values) -> Vec<Setting> {
    let mut changes = Vec::new();
    for (key, wanted) in &file.values {
        let (current, wanted) = (stored.get(key).map(String::as_str), wanted.as_str());
        let mark = FROM_FILE.at(key);
        let marked = mark.get(stored);
        let is_new = previous.get(key).is_none_or(|old| old != wanted);
        if current.is_none() || current == marked || is_new && current == Some(wanted) {
            let write = || Setting::new(key, Some(wanted.into()));
            changes.extend((current != Some(wanted)).then(write));
            changes.extend((marked != Some(wanted)).then(|| mark.set(wanted)));
        }
    }
    for (key, marked) in FROM_FILE.members(stored) {
        if !file.mentions(key) {
            let is_followed = stored.get(key).is_some_and(|value| value == marked);
            changes.extend(is_followed.then(|| Setting::new(key, None)));
            changes.push(FROM_FILE.at(key).clear());
        }
    }
    changes
}

fn report(ctx: &mut Context, mistakes: &[String]) {
    // A UI shows the newest notice, which should be the first mistake.
    let shown = mistakes.iter().take(WARNING_COUNT_MAX).rev();
    let texts = shown.map(|mistake| Warning::Settings.text(&format!("{mistake:.1000}")));
    ctx.replace_warnings(Warning::Settings, texts.collect());
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_session_of_an_earlier_release_keeps_its_values() {
        let mut ctx = Context::for_test();
        for (key, value) in [("theme", "dark"), ("pairs", "off"), ("indent", "off")] {
            ctx.append_meta(Setting::new(key, Some(value.into())).into());
        }
        let mut previous = Values::new();
        let mut values_after = |text| {
            let file = SettingsFile::parse(text);
            apply(&mut ctx, &file, &previous);
            previous = file.values;

            let stored = &ctx.state().meta().settings;
            ["theme", "pairs", "indent"].map(|key| stored[key].clone())
        };
        let first = values_after("theme = 'dark'\npairs = 'on'");
        assert_eq!(first, ["dark", "off", "off"]);
        let edited = values_after("theme = 'light'");
        assert_eq!(edited, ["light", "off", "off"]);
        let mistyped = values_after("theme = 'acme");
        assert_eq!(mistyped, edited);

        // A choice that has been saved follows the file from then on.
        values_after("theme = 'light'\npairs = 'off'");
        let edited = values_after("theme = 'light'\npairs = 'on'");
        assert_eq!(edited, ["light", "on", "off"]);
    }
}
