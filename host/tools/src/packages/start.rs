//! A manifest's `[start]` table: what wakes a tool that sleeps until it is needed.

use std::collections::BTreeMap;

use serde::Deserialize;

use crate::permissions::capability::Permission;

const ITEM_COUNT_MAX: usize = 128;
const WORD_LEN_MAX: usize = 64;
const LINE_LEN_MAX: usize = 200;

#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "kebab-case")]
pub(crate) struct Triggers {
    /// The commands that exist while it sleeps, with their summaries.
    pub(crate) commands: BTreeMap<String, String>,
    /// Those of them that open a prompt or a picker.
    pub(crate) prompts: Vec<String>,
    /// Names of languages, or `*` for any.
    pub(crate) languages: Vec<String>,
    /// Globs of buffers' names.
    pub(crate) buffers: Vec<String>,
    pub(crate) events: Vec<FileEvent>,
    /// Capabilities that it requests as optional.
    pub(crate) permissions: Vec<String>,
    /// The start of keys that it stores for projects.
    pub(crate) stored: Option<String>,
    pub(crate) gutter: Option<Gutter>,
    /// How long an instance stays without a call. By default it stays for good.
    pub(crate) idle_seconds: Option<u32>,
}

/// The command for a click in the gutter of some buffers.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Gutter {
    pub(crate) command: String,
    /// Globs of their names.
    pub(crate) buffers: Vec<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum FileEvent {
    Open,
    Edit,
    Save,
}

impl Triggers {
    /// Checks the table against the manifest's keys and permissions.
    pub(super) fn check(
        &self,
        keys: &BTreeMap<String, String>,
        wants: &[Permission],
    ) -> Result<(), String> {
        let lists = [&self.languages, &self.buffers, &self.permissions];
        let count = self.commands.len() + self.events.len() + lists.into_iter().flatten().count();
        if count == 0 && self.stored.is_none() {
            return Err(
                "[start] names nothing that starts the tool; add commands or events".into(),
            );
        }
        let click = self.gutter.as_ref().map(|it| &it.command);
        let clickable = self.gutter.as_ref().map_or(&[][..], |it| &it.buffers);
        if count + self.prompts.len() + clickable.len() > ITEM_COUNT_MAX {
            return Err(format!("[start] has more than {ITEM_COUNT_MAX} items"));
        }
        if self.idle_seconds == Some(0) {
            return Err("[start] idle-seconds must be at least 1".into());
        }
        let is_line = |it: &str| it.len() <= LINE_LEN_MAX && !it.contains(char::is_control);
        let is_word = |it: &str| {
            is_line(it)
                && (1..=WORD_LEN_MAX).contains(&it.len())
                && !it.contains(char::is_whitespace)
        };
        let is_listed = |line: &str| {
            let name = line.split_whitespace().next();
            name.is_some_and(|name| self.commands.contains_key(name))
        };
        let is_optional = |cap: &str| {
            wants
                .iter()
                .any(|it| it.is_optional && it.cap.name() == cap)
        };
        let words = self
            .commands
            .keys()
            .chain(&self.prompts)
            .chain(&self.languages);
        require(words, is_word, "must be one short word")?;
        let lines = self.commands.values().chain(&self.buffers);
        let lines = lines.chain(&self.stored).chain(click).chain(clickable);
        require(lines, is_line, "must be one short line")?;
        let used = self.prompts.iter().chain(keys.values());
        require(
            used,
            is_listed,
            "has a key or a prompt, so add it to start.commands",
        )?;
        require(click.into_iter(), is_listed, "must be in start.commands")?;
        let caps = self.permissions.iter();
        require(
            caps,
            is_optional,
            "must be one of the tool's optional permissions",
        )
    }
}

fn require(
    mut items: impl Iterator<Item: AsRef<str>>,
    is_valid: impl Fn(&str) -> bool,
    advice: &str,
) -> Result<(), String> {
    let invalid = items.find(|item| !is_valid(item.as_ref()));
    invalid.map_or(Ok(()), |item| {
        Err(format!("[start] {:?} {advice}", item.as_ref()))
    })
}

#[cfg(test)]
mod tests {
    use crate::packages::manifest::Manifest;

    #[test]
    fn a_mistake_says_what_to_write() {
        for (table, expected) in [
            ("", "names nothing"),
            ("event = ['open']", "unknown field `event`"),
            ("events = ['close']", "`open`, `edit`, `save`"),
            ("commands = { 'A B' = '' }", "one short word"),
            ("commands = { A = \"\\u001b\" }", "one short line"),
            ("commands = { A = '' }\nprompts = ['B']", "\"B\" has a key"),
            (
                "commands = { A = '' }\n[keys]\nF11 = 'B'",
                "\"B\" has a key",
            ),
            (
                "stored = ''\ngutter = { command = 'B', buffers = [] }",
                "must be in start",
            ),
            ("stored = \"\\n\"", "one short line"),
            ("permissions = ['file.put']", "optional permissions"),
            ("events = ['edit']\nidle-seconds = 0", "at least 1"),
        ] {
            let text = format!("id = 'a.b'\nversion = '1'\nsummary = ''\n[start]\n{table}");
            let error = Manifest::parse(&text).unwrap_err().to_string();
            assert!(error.contains(expected), "{table}: {error}");
        }
    }
}
