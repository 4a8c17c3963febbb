//! Decides which files are kept from agents, tools and WASI programs.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::{env, fmt};

use apex_config::history::SECRET_PATTERNS;
use apex_history::names::matches_any_spelling;
use apex_history::secrets::{self, Secrets};
use apex_replica::model::state::State;
use apex_replica::replica::private::{self, PATTERNS_SETTING};

use super::git;
use crate::storage::files::{name_of, paths};

/// These hand a session's patterns to a WASI program, which runs in a process of its own.
const PRIVATE_VARIABLE: &str = "APEX_PRIVATE_FILES";
const SECRET_VARIABLE: &str = "APEX_SECRET_FILES";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Protection {
    Private,
    /// The user can make an exception for a tool.
    Secret,
}

impl fmt::Display for Protection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Private => "private",
            Self::Secret => "a secret file",
        })
    }
}

/// The rules of one session. Its methods block.
#[derive(Debug)]
pub struct Protections {
    private_patterns: String,
    secrets: Secrets,
    /// The files of the protected buffers, by canonical path.
    open: BTreeMap<PathBuf, Protection>,
}

impl Protections {
    pub fn of(state: &State) -> Self {
        let open = protected_buffers(state).map(|(name, how)| (paths::canonical(name), how));
        Self {
            private_patterns: setting(state, PATTERNS_SETTING).into(),
            secrets: Secrets::new(setting(state, SECRET_PATTERNS), git::is_tracked),
            open: open.collect(),
        }
    }

    /// Returns the rules that [`Self::variables`] has put in this process's environment.
    pub fn of_environment() -> Self {
        let variable = |name| env::var(name).unwrap_or_default();
        Self {
            private_patterns: variable(PRIVATE_VARIABLE),
            secrets: Secrets::new(&variable(SECRET_VARIABLE), git::is_tracked),
            open: BTreeMap::new(),
        }
    }

    /// Returns what a session adds to the built-in rules. Never blocks.
    pub fn variables(state: &State) -> impl Iterator<Item = (&'static str, String)> {
        let rules = [
            (PRIVATE_VARIABLE, PATTERNS_SETTING, Protection::Private),
            (SECRET_VARIABLE, SECRET_PATTERNS, Protection::Secret),
        ];
        rules.into_iter().filter_map(|(variable, key, wanted)| {
            let open = protected_buffers(state).filter(|(_, how)| *how == wanted);
            let open = open.map(|(name, _)| format!(":{}", name.replace([':', '\0'], "?")));
            let patterns = setting(state, key).to_owned() + &String::from_iter(open);
            (!patterns.is_empty()).then_some((variable, patterns))
        })
    }

    /// Judges a file by its name and, if that leads through links, by their target too.
    pub fn of_file(&self, path: &Path) -> Option<Protection> {
        let target = paths::canonical(&name_of(path));
        if target.as_os_str() == path.as_os_str() {
            return self.of_canonical(path);
        }
        if self.is_private(path) {
            return Some(Protection::Private);
        }

        let is_secret_link = || {
            let directory = paths::canonical(&name_of(path.parent()?));
            let link = directory.join(path.file_name()?);
            (link != target && self.secrets.covers_name(&link)).then_some(Protection::Secret)
        };
        self.of_canonical(&target).or_else(is_secret_link)
    }

    /// The same for a path without links.
    pub fn of_canonical(&self, path: &Path) -> Option<Protection> {
        if self.is_private(path) {
            return Some(Protection::Private);
        }
        (self.open.contains_key(path) || self.secrets.covers(path)).then_some(Protection::Secret)
    }

    /// Returns whether a file is open privately or matches a private pattern.
    pub fn is_private(&self, path: &Path) -> bool {
        let name = name_of(path);
        self.open.get(path) == Some(&Protection::Private)
            || private::is_covered(&self.private_patterns, |it| matches_any_spelling(it, &name))
    }

    /// Returns whether a secret file would be an ordinary one at another path.
    pub fn would_expose(&self, from: &Path, to: &Path) -> bool {
        self.secrets.covers_name(from) && !self.secrets.covers_contents(to, &secrets::head(from))
    }
}

fn setting<'a>(state: &'a State, key: &str) -> &'a str {
    state.meta().settings.get(key).map_or("", String::as_str)
}

fn protected_buffers(state: &State) -> impl Iterator<Item = (&str, Protection)> {
    // Most sessions have none, and asking for each of many buffers is slow.
    let has_secrets = state.has_secrets();

    let buffers = state.buffers().filter(|(_, it)| it.name().starts_with('/'));
    buffers.filter_map(move |(id, buffer)| {
        if buffer.is_private() {
            return Some((buffer.name(), Protection::Private));
        }
        (has_secrets && state.is_secret(id)).then_some((buffer.name(), Protection::Secret))
    })
}
