//! A package's data: languages, grammars, programs, snippets, themes and keys.

use std::collections::BTreeMap;

use apex_replica::model::tool::ToolRole;
use apex_replica::settings::language::Property;
use serde::Deserialize;
use toml::{Table, Value};

use super::conventions::PackagedConvention;
use super::grammar::{Grammar, InnerPath, Needed};
use super::installs::{Install, Manager};
use crate::permissions::prompt::plain;

/// The top-level keys of a manifest that hold data.
const KEYS: [&str; 12] = [
    "language",
    "grammar",
    "server",
    "formatter",
    "adapter",
    "builder",
    "errors",
    "formatter-sign",
    "install",
    "snippets",
    "themes",
    "keymap",
];
const GRAMMAR_COUNT_MAX: usize = 16;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Data {
    pub(crate) languages: BTreeMap<Name, Properties>,
    pub(crate) grammars: BTreeMap<Name, Grammar>,
    pub(crate) definitions: BTreeMap<(Job, Name), Definition>,
    pub(crate) conventions: Vec<PackagedConvention>,
    pub(crate) installs: Vec<Install>,
    pub(crate) snippets: Vec<InnerPath>,
    pub(crate) themes: Vec<InnerPath>,
    pub(crate) keymap: Option<Keymap>,
}

/// The name of a language, a server or the like, which is also a part of settings' keys.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(try_from = "String")]
pub(crate) struct Name(pub(crate) String);

/// A `[language.NAME]` table, with each value as the text of a setting.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(try_from = "Table")]
pub(crate) struct Properties(pub(crate) BTreeMap<String, String>);

/// The purpose of a program. The tool that has the matching role reads its table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Job {
    Server,
    Formatter,
    Adapter,
}

/// The table of a server, a formatter or an adapter. Only its tool knows all the keys.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(try_from = "Table")]
pub(crate) struct Definition {
    /// As an inline table.
    pub(crate) text: String,
    /// The command line, and then the other programs and arguments that it names.
    commands: Vec<String>,
}

/// The `[keymap]` table, which has some of the sections of `keys.toml`.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(try_from = "BTreeMap<KeymapSection, Table>")]
pub(crate) struct Keymap {
    /// In the format of `keys.toml`.
    pub(crate) text: String,
    count: usize,
    /// The keys that run more than a named action, each with its command line.
    commands: Vec<(String, String)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize, serde::Serialize)]
#[serde(rename_all = "lowercase")]
enum KeymapSection {
    Actions,
    Execute,
    Same,
    Terminal,
}

/// Returns whether a manifest seems to have data. This is quick, and works on invalid TOML too.
pub(crate) fn is_mentioned(manifest: &str) -> bool {
    manifest.lines().any(|line| {
        let line = line.trim_start_matches([' ', '\t', '[', '"', '\'', '\u{feff}']);
        let key = line.split([' ', '\t', '.', ']', '=', '"', '\'']).next();
        key.is_some_and(|key| KEYS.contains(&key))
    })
}

impl Data {
    pub(crate) fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    pub(super) fn check(&self) -> Result<(), String> {
        if self.grammars.len() > GRAMMAR_COUNT_MAX {
            return Err(format!(
                "a package can have {GRAMMAR_COUNT_MAX} grammars; split it"
            ));
        }

        let ends_with =
            |file: &InnerPath, ends: &[&str]| ends.iter().any(|it| file.0.ends_with(it));
        if !self
            .snippets
            .iter()
            .all(|it| ends_with(it, &[".json", ".code-snippets"]))
        {
            return Err("each of `snippets` must be LANGUAGE.json or NAME.code-snippets".into());
        }
        if !self.themes.iter().all(|it| ends_with(it, &[".toml"])) {
            return Err("each of `themes` must be NAME.toml".into());
        }
        Ok(())
    }

    /// Returns the files that lie beside its manifest, and are packed with it.
    pub(crate) fn files(&self) -> Vec<Needed> {
        let texts = self.snippets.iter().chain(&self.themes);
        let mut files = Vec::from_iter(texts.map(|file| Needed {
            path: file.0.clone(),
            is_optional: false,
        }));

        for (name, grammar) in self.grammars.iter().filter(|it| it.1.archive.is_none()) {
            files.push(grammar.module(&name.0));
            files.extend(grammar.queries().flat_map(|query| query.files));
        }
        files
    }

    /// Returns whether anything has to be downloaded before all of it works.
    pub(crate) fn needs_downloads(&self) -> bool {
        !self.installs.is_empty() || self.grammars.values().any(|it| it.archive.is_some())
    }

    /// Returns a line for each thing that a grant lets it do. They name every program.
    pub(crate) fn describe(&self) -> Vec<String> {
        let mut lines = Vec::from_iter(self.installs.iter().map(describe_install));
        for ((job, Name(name)), definition) in &self.definitions {
            let title = job.title();
            lines.push(match &definition.commands[..] {
                [] => format!("Change the settings of the {title} {name}, which can run programs"),
                all => format!("Run {} as a {title}, only in trusted projects", quoted(all)),
            });
        }
        lines.extend(self.conventions.iter().map(PackagedConvention::describe));

        for (Name(name), grammar) in &self.grammars {
            lines.push(match &grammar.archive {
                Some(it) => format!(
                    "Download {} from npm, to parse {name} in the sandbox",
                    it.title()
                ),
                None => format!("Parse {name} in the sandbox, with its own grammar"),
            });
        }
        let languages = self.languages.keys();
        lines.extend(languages.map(|Name(name)| format!("Set properties of the language {name}")));

        if let Some(keymap) = &self.keymap {
            lines.push(format!(
                "Give {} keys a new meaning, unless you bind them",
                keymap.count
            ));
            let commands = keymap.commands.iter();
            lines.extend(commands.map(|(key, line)| format!("Run `{line}` when you press {key}")));
        }
        lines.extend(
            self.themes
                .iter()
                .map(|it| format!("Add the theme {}", theme_name(it))),
        );
        lines.extend(
            self.snippets
                .iter()
                .map(|it| format!("Add the snippets in {}", it.0)),
        );
        Vec::from_iter(lines.iter().map(|line| plain(line, usize::MAX)))
    }
}

fn describe_install(install: &Install) -> String {
    let (title, programs) = (install.title(), quoted(&install.programs));
    match install.manager {
        Manager::Rustup => format!("Install {title} into your Rust toolchain, for {programs}"),
        _ if install.is_unconditional => {
            format!("Install {title}, outside the sandbox, for {programs}")
        }
        _ => format!("Install {title}, outside the sandbox, unless you have {programs}"),
    }
}

fn quoted(lines: &[String]) -> String {
    Vec::from_iter(lines.iter().map(|line| format!("`{line}`"))).join(", ")
}

/// Returns the name of the theme in a file.
pub(crate) fn theme_name(file: &InnerPath) -> &str {
    let name = file.0.rsplit('/').next().unwrap_or_default();
    name.trim_end_matches(".toml")
}

impl Job {
    pub(crate) const ALL: [Self; 3] = [Self::Server, Self::Formatter, Self::Adapter];

    /// Returns the first part of its tables' headers.
    pub(crate) const fn key(self) -> &'static str {
        match self {
            Self::Server => "server",
            Self::Formatter => "formatter",
            Self::Adapter => "adapter",
        }
    }

    /// Returns the role of the tools that read its tables, and may run their commands.
    pub(crate) const fn role(self) -> ToolRole {
        match self {
            Self::Server => ToolRole::Code,
            Self::Formatter => ToolRole::Format,
            Self::Adapter => ToolRole::Debug,
        }
    }

    const fn title(self) -> &'static str {
        match self {
            Self::Server => "language server",
            Self::Formatter => "formatter",
            Self::Adapter => "debug adapter",
        }
    }
}

impl TryFrom<String> for Name {
    type Error = String;

    fn try_from(name: String) -> Result<Self, String> {
        let is_allowed = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || "-_".contains(c);
        if name.is_empty() || !name.chars().all(is_allowed) {
            return Err(format!(
                "the name {name:?} must have only a-z, digits, `-` and `_`"
            ));
        }
        Ok(Self(name))
    }
}

impl TryFrom<Table> for Properties {
    type Error = String;

    fn try_from(table: Table) -> Result<Self, String> {
        let mut properties = BTreeMap::new();
        let mut pending = Vec::from_iter(table);
        while let Some((key, value)) = pending.pop() {
            if let Value::Table(inner) = value {
                pending.extend(
                    inner
                        .into_iter()
                        .map(|(end, it)| (format!("{key}.{end}"), it)),
                );
                continue;
            }
            if Property::parse(&key).is_none() {
                let known = Property::ALL.iter().map(|property| property.key());
                let nearest = apex_config::spelling::nearest(&key, known);
                return Err(format!(
                    "a language has no property {key}; did you mean {nearest}?"
                ));
            }
            properties.insert(key, words(&value).join(" "));
        }
        Ok(Self(properties))
    }
}

impl TryFrom<Table> for Definition {
    type Error = &'static str;

    fn try_from(table: Table) -> Result<Self, Self::Error> {
        let is_line = |words: &Vec<Value>| !words.is_empty() && words.iter().all(Value::is_str);
        if table
            .get("command")
            .is_some_and(|it| !it.as_array().is_some_and(is_line))
        {
            return Err("write `command` as a list, such as [\"server\", \"--stdio\"]");
        }

        let line = |key| table.get(key).map(|value| words(value).join(" "));
        let others = table.get("programs").map(words).unwrap_or_default();
        Ok(Self {
            commands: line("command")
                .into_iter()
                .chain(others)
                .chain(line("check"))
                .collect(),
            text: Value::Table(table).to_string(),
        })
    }
}

impl TryFrom<BTreeMap<KeymapSection, Table>> for Keymap {
    type Error = toml::ser::Error;

    fn try_from(sections: BTreeMap<KeymapSection, Table>) -> Result<Self, Self::Error> {
        let is_action = |name: &str| name.chars().all(|c| c.is_ascii_alphanumeric() || c == '-');
        let mut commands = Vec::new();
        for (&section, table) in sections.iter().filter(|it| *it.0 != KeymapSection::Same) {
            for (key, value) in table {
                let lines = words(value).into_iter();
                let run =
                    lines.filter(|line| section == KeymapSection::Execute || !is_action(line));
                commands.extend(run.map(|line| (key.clone(), line)));
            }
        }

        Ok(Self {
            text: toml::to_string(&sections)?,
            count: sections.values().map(Table::len).sum(),
            commands,
        })
    }
}

/// Returns the items of a list, or else the one value, without quotes.
fn words(value: &Value) -> Vec<String> {
    match value {
        Value::Array(items) => items.iter().flat_map(words).collect(),
        Value::String(text) => vec![text.clone()],
        other => vec![other.to_string()],
    }
}

#[cfg(test)]
mod tests {
    use crate::packages::manifest::{Manifest, locate_error};

    const STORED: &str = include_str!("../../../../tests/data/package-1/toy.toml");

    #[test]
    fn the_question_names_every_program() {
        assert_eq!(
            Manifest::parse(STORED).unwrap().data.describe(),
            [
                "Install toy-tools 1.2.3 with npm, outside the sandbox, unless you have \
                 `toy-ls`, `toyfmt`",
                "Run `toy-ls --stdio` as a language server, only in trusted projects",
                "Run `toyfmt --name {path}` as a formatter, only in trusted projects",
                "Run `toy-dap`, `toy-dap-2` as a debug adapter, only in trusted projects",
                "Set properties of the language toy",
                "Give 3 keys a new meaning, unless you bind them",
                "Run `Edit ,|sort` when you press Alt-9",
                "Add the theme toybox",
                "Add the snippets in toy.json",
            ]
        );
    }

    #[test]
    fn a_mistake_is_found_at_its_table() {
        for (right, wrong, table, words) in [
            (
                "comment =",
                "coment =",
                "[language.toy]",
                "did you mean comment?",
            ),
            ("@1.2.3", "@latest", "[[install]]", "exact version"),
            (
                "[\"toy-ls\", \"--stdio\"]",
                "\"toy-ls\"",
                "[server.toy-ls]",
                "as a list",
            ),
            (
                "\"toy.json\"",
                "\"../toy.json\"",
                "snippets",
                "without `..`",
            ),
            (
                "[keymap.execute]",
                "[keymap.vim]",
                "[keymap.vim]",
                "unknown variant `vim`",
            ),
        ] {
            let text = STORED.replace(right, wrong);
            let (offset, why) = locate_error(&text).unwrap();
            let start = text[..offset].rfind('\n').unwrap() + 1;
            assert!(
                text[start..].starts_with(table) && why.contains(words),
                "{offset}: {why}"
            );
        }
    }
}
