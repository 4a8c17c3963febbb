//! A manifest's `[program]` table, which makes a tool of a plain WASI program.
//!
//! The table stands for the permissions, the role and the triggers that such a tool would declare.

use std::collections::BTreeMap;

use apex_commands::exec::is_reserved;
use apex_commands::exec::route::is_capitalized;
use apex_replica::model::tool::ToolRole;
use serde::{Deserialize, Serialize};

use super::roles::Provision;
use super::start::{FileEvent, Triggers};
use crate::permissions::capability::{ASK, Cap, HERE, OPEN_PROJECT, Permission, TRUSTED_PROJECT};

const TIMEOUT_SECONDS_DEFAULT: u32 = 10;
const TIMEOUT_SECONDS_MAX: u32 = 600;

/// The driver gets this as JSON.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(
    default,
    deny_unknown_fields,
    rename_all(deserialize = "kebab-case", serialize = "camelCase")
)]
pub(crate) struct Uses {
    files: Vec<String>,
    languages: Vec<String>,
    timeout_seconds: u32,
    /// The arguments with which it formats.
    format: Option<Vec<String>>,
    /// The arguments with which it checks.
    check: Option<Vec<String>>,
    commands: BTreeMap<String, Command>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(default, deny_unknown_fields)]
struct Command {
    args: Vec<String>,
    output: Output,
    summary: Option<String>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
enum Output {
    #[default]
    Replace,
    Show,
}

impl Default for Uses {
    fn default() -> Self {
        Self {
            files: Vec::new(),
            languages: Vec::new(),
            timeout_seconds: TIMEOUT_SECONDS_DEFAULT,
            format: None,
            check: None,
            commands: BTreeMap::new(),
        }
    }
}

impl Uses {
    pub(super) fn validate(&self) -> Result<(), String> {
        let is_automatic = self.format.is_some() || self.check.is_some();
        if !is_automatic && self.commands.is_empty() {
            return Err("give it `format`, `check` or `commands`".into());
        }
        if is_automatic && self.files.is_empty() && self.languages.is_empty() {
            return Err(r#"name its `languages`, or its files as in files = ["*.sql"]"#.into());
        }
        if !(1..=TIMEOUT_SECONDS_MAX).contains(&self.timeout_seconds) {
            return Err(format!(
                "timeout-seconds must be 1 to {TIMEOUT_SECONDS_MAX}"
            ));
        }

        for name in self.commands.keys() {
            if !is_capitalized(name) {
                return Err(format!("the command {name:?} must be one capitalized word"));
            }
            if is_reserved(name) || name == format_command() {
                return Err(format!("{name} is a command of apex; choose another name"));
            }
        }
        self.provision().check(&[])
    }

    pub(super) fn wants(&self) -> Vec<Permission> {
        let replaces = |command: &Command| command.output == Output::Replace;
        let mut needs = vec![(Cap::Follow, "gives their text to the program")];
        if self.format.is_some() || self.commands.values().any(replaces) {
            needs.push((Cap::Propose, "applies its output"));
        }
        if self.format.is_some() {
            needs.push((Cap::Put, "formats them when you save"));
        }

        let mut wants = Vec::new();
        for (cap, reason) in needs {
            wants.extend(self.patterns().iter().map(|pattern| Permission {
                cap,
                scope: format!("buffer:{pattern}"),
                directory: String::new(),
                reason: reason.into(),
                is_optional: cap == Cap::Put,
            }));
        }
        wants.extend(self.format.is_some().then(|| Permission {
            cap: Cap::Notify,
            scope: String::new(),
            directory: String::new(),
            reason: "says when a file is saved without formatting".into(),
            is_optional: false,
        }));
        wants
    }

    pub(super) fn role(&self) -> Option<(String, Provision)> {
        self.format
            .is_some()
            .then(|| (ToolRole::Format.name().into(), self.provision()))
    }

    /// `summary` is for the commands that have none of their own.
    pub(super) fn triggers(&self, summary: &str) -> Triggers {
        let mut triggers = Triggers::default();
        for (name, command) in &self.commands {
            let summary = command.summary.as_deref().unwrap_or(summary);
            triggers.commands.insert(name.clone(), summary.into());
        }
        if self.format.is_some() {
            triggers
                .commands
                .insert(format_command().into(), "formats the file".into());
        }
        if self.format.is_some() || self.check.is_some() {
            triggers.events.push(FileEvent::Open);
        }
        triggers
    }

    fn provision(&self) -> Provision {
        Provision::new(self.files.clone(), self.languages.clone())
    }

    /// Returns the patterns for the whole names of its buffers.
    fn patterns(&self) -> Vec<String> {
        if self.files.is_empty() {
            return vec!["*".into()];
        }

        let whole = |pattern: &String| {
            let directory = if pattern.starts_with(['*', '/']) {
                ""
            } else {
                "*/"
            };
            format!("{directory}{pattern}")
        };
        self.files.iter().map(whole).collect()
    }
}

/// Checks a permission in a program's manifest, and says what the current directory is for it.
pub(super) fn adapt(want: &mut Permission) -> Result<(), String> {
    let scope = want.scope.as_str();
    if [OPEN_PROJECT, TRUSTED_PROJECT, ASK].contains(&scope) {
        return Err(format!(
            "[program] cannot use the scope {scope}; use a host, a path, or \".\" for the project"
        ));
    }
    if scope == HERE {
        let separator = if want.reason.is_empty() { "" } else { "; " };
        want.reason = format!(
            "each file's project, even private files{separator}{}",
            want.reason
        );
    }
    Ok(())
}

const fn format_command() -> &'static str {
    ToolRole::Format.commands()[0]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::packages::manifest::{Manifest, ManifestError};

    fn parse(rows: &str) -> Result<Manifest, ManifestError> {
        Manifest::parse(&format!(
            "id = 'a.b'\nversion = '1'\nsummary = 's'\n[program]\n{rows}"
        ))
    }

    /// Grants are bound to the permissions, so later releases must derive the same ones.
    #[test]
    fn the_first_form_of_the_table_requests_only_its_files() {
        let stored = include_str!("../../../../tests/data/program-1.toml");
        let manifest = Manifest::parse(stored).unwrap();
        assert_eq!(
            Vec::from_iter(manifest.wants.iter().map(Permission::key)),
            [
                "shard.follow buffer:*.sql",
                "shard.propose buffer:*.sql",
                "file.put buffer:*.sql",
                "notify "
            ]
        );
        assert_eq!(
            Vec::from_iter(manifest.commands),
            ["Explain", "Format", "Minify"]
        );
        assert!(manifest.roles.contains_key(&ToolRole::Format));
    }

    #[test]
    fn a_checker_cannot_edit() {
        let manifest = parse("files = ['Makefile']\ncheck = []").unwrap();
        let wants = Vec::from_iter(manifest.wants.iter().map(Permission::key));
        assert_eq!(wants, ["shard.follow buffer:*/Makefile"]);
    }

    #[test]
    fn a_mistake_says_what_to_write() {
        for (rows, expected) in [
            ("", "`format`, `check` or `commands`"),
            ("format = []", "files = "),
            ("formatter = []", "unknown field `formatter`"),
            ("check = []\nfiles = ['a b']", "one short word"),
            (
                "commands.A = {}\n[[want]]\ncap = 'dir.read'\nscope = 'ask'",
                "for the project",
            ),
            ("commands.sort = {}", "capitalized"),
            ("commands.Put = {}", "another name"),
            ("commands.A.output = 'print'", "`replace` or `show`"),
            ("commands.A = {}\ntimeout-seconds = 0", "1 to 600"),
            ("commands.A = {}\n[start]\nevents = ['open']", "remove"),
        ] {
            let error = parse(rows).unwrap_err().to_string();
            assert!(error.contains(expected), "{rows}: {error}");
        }
    }
}
