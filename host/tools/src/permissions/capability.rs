//! Capabilities, and the permissions that tools request: a capability with a scope.

use std::fmt;

use apex_replica::text::wildcard;
use apex_wasi::network::{self, Endpoint};

use super::programs::{self, Program};
use crate::hash::sha256;

/// The directory in which a filter runs.
pub const HERE: &str = ".";
/// The `directory` of a program that runs project code, and so starts only in trusted projects.
pub(crate) const TRUSTED_PROJECT: &str = "trusted-project";
/// The scope of a `dir.read` permission for the session's project, and each that has a window.
pub(crate) const OPEN_PROJECT: &str = "open-project";
/// The scope that lets a running tool ask the user for a host or a folder.
pub(crate) const ASK: &str = "ask";
/// Follows the description of a permission that a tool can do without.
pub(super) const OPTIONAL_MARK: &str = " (optional)";

/// A capability. Each import checks one of these.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Cap {
    /// Reads shards and receives their events.
    Follow,
    /// Proposes edits, annotations, selections and output windows.
    Propose,
    /// Saves buffers.
    Put,
    /// Reloads unmodified buffers.
    Get,
    /// Opens files, and looks text up as B3 does.
    Open,
    /// Shows notices.
    Notify,
    /// Runs programs.
    Run,
    /// Reads the files in a directory.
    ReadDir,
    /// Reads and writes the files in a directory.
    WriteDir,
    /// Reads an environment variable.
    Variable,
    /// Connects to a host.
    Connect,
    /// Types into terminals, which is as powerful as running any program.
    Type,
    /// Binds keys in the windows of buffers, to the tool's own commands.
    Bind,
    /// Calls a service of another tool.
    Call,
    /// Reads the earlier versions of the files in a directory.
    ReadHistory,
    /// Adds versions and marks to their history.
    WriteHistory,
    /// Lets its programs ask the user for passwords, and use the ssh agent.
    Authenticate,
    /// Connects to the loopback ports of its own programs.
    ConnectProgram,
    /// Runs its programs in terminal windows.
    OpenTerminal,
    /// Reads the diagnostics of buffers.
    Diagnostics,
}

const NAMES: [(Cap, &str); 20] = [
    (Cap::Follow, "shard.follow"),
    (Cap::Propose, "shard.propose"),
    (Cap::Put, "file.put"),
    (Cap::Get, "file.get"),
    (Cap::Open, "file.open"),
    (Cap::Notify, "notify"),
    (Cap::Run, "process.run"),
    (Cap::ReadDir, "dir.read"),
    (Cap::WriteDir, "dir.write"),
    (Cap::Variable, "env"),
    (Cap::Connect, "net.connect"),
    (Cap::Type, "terminal.input"),
    (Cap::Bind, "keys.bind"),
    (Cap::Call, "service.call"),
    (Cap::ReadHistory, "history.read"),
    (Cap::WriteHistory, "history.write"),
    (Cap::Authenticate, "process.authenticate"),
    (Cap::ConnectProgram, "process.connect"),
    (Cap::OpenTerminal, "terminal.open"),
    (Cap::Diagnostics, "diagnostics.read"),
];

impl Cap {
    /// Returns its name in a manifest.
    #[must_use]
    pub fn name(self) -> &'static str {
        let found = NAMES.iter().find(|(cap, _)| *cap == self);
        found.map_or("", |(_, name)| name)
    }

    pub(crate) fn names() -> Vec<&'static str> {
        NAMES.iter().map(|(_, name)| *name).collect()
    }

    pub(crate) fn parse(name: &str) -> Option<Self> {
        let found = NAMES.iter().find(|(_, known)| *known == name);
        found.map(|(cap, _)| *cap)
    }

    /// Checks that a scope suits this capability. The error describes the valid scopes.
    pub(crate) fn check_scope(self, scope: &str) -> Result<(), &'static str> {
        let (is_buffer, is_term) = (scope.starts_with("buffer:"), scope.starts_with("term:"));
        let (is_valid, expected) = match self {
            Self::Follow => (
                matches!(scope, "meta" | "layout") || is_buffer || is_term,
                "\"meta\", \"layout\", \"buffer:GLOB\" or \"term:GLOB\"",
            ),
            Self::Propose | Self::Put | Self::Get | Self::Bind | Self::Diagnostics => {
                (is_buffer, "\"buffer:GLOB\"")
            }
            Self::Open => (
                scope.starts_with(['/', '*']),
                "a glob of absolute paths such as \"/home/*\", or \"*\"",
            ),
            Self::Run => (programs::is_scope(scope), programs::EXPECTED),
            Self::ReadDir | Self::WriteDir => (
                scope.starts_with('/')
                    || matches!(scope, HERE | TRUSTED_PROJECT | ASK)
                    || (scope == OPEN_PROJECT && self == Self::ReadDir),
                "an absolute path such as \"/usr/share/dict\", \".\" (where a filter runs), \
                 \"ask\", \"trusted-project\" or, for reading, \"open-project\"",
            ),
            Self::Variable => (
                is_variable(scope),
                "the name of a variable such as \"LANG\"",
            ),
            Self::Connect => (
                scope == ASK || Endpoint::parse(scope).is_some(),
                network::EXPECTED,
            ),
            Self::Type => (is_term, "\"term:GLOB\""),
            Self::Call => (
                is_service(&scope.replace('*', "x")),
                "a tool and one of its services such as \"syntax.node\", or \"syntax.*\"",
            ),
            Self::ReadHistory | Self::WriteHistory => (
                scope.starts_with('/') || matches!(scope, OPEN_PROJECT | TRUSTED_PROJECT),
                "an absolute path, \"open-project\" or \"trusted-project\"",
            ),
            Self::Notify | Self::Authenticate | Self::ConnectProgram | Self::OpenTerminal => {
                (scope.is_empty(), "no scope")
            }
        };
        is_valid.then_some(()).ok_or(expected)
    }
}

/// A capability with its scope: one `[[want]]` of a manifest.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Permission {
    /// The kind of action.
    pub cap: Cap,
    /// What it applies to: `buffer:GLOB` for most, a path glob for `file.open`, a command line for
    /// `process.run`, a name for `env` and `service.call`, a host and a port for `net.connect`,
    /// empty for `notify`.
    pub scope: String,
    /// For `process.run` only: a glob of working directories, or `trusted-project`.
    pub directory: String,
    /// The author's explanation for the user.
    pub reason: String,
    /// Whether the tool works without it.
    pub is_optional: bool,
}

impl Permission {
    /// Returns whether this covers a subject: `buffer:NAME`, `meta`, a path, or nothing.
    #[must_use]
    pub fn covers(&self, cap: Cap, subject: &str) -> bool {
        self.cap == cap && (self.cap == Cap::Notify || wildcard::matches(&self.scope, subject))
    }

    /// Returns false if this cannot cover following any terminal, whatever its command.
    pub(crate) fn may_cover_terminals(&self) -> bool {
        let literal_start = self.scope.split(['*', '?']).next().unwrap_or_default();
        let is_for_terminals =
            literal_start.starts_with("term:") || "term:".starts_with(literal_start);
        self.cap == Cap::Follow && is_for_terminals
    }

    /// Returns the text that identifies it in stored files.
    pub(crate) fn key(&self) -> String {
        match self.directory.as_str() {
            "" => format!("{} {}", self.cap.name(), self.scope),
            directory => format!("{} {} in {directory}", self.cap.name(), self.scope),
        }
    }

    /// Returns whether this covers running a program.
    #[must_use]
    pub(crate) fn covers_run(&self, program: &Program) -> bool {
        self.cap == Cap::Run && program.is_covered(&self.scope, &self.directory)
    }

    /// Returns whether this covers running a program if its project is trusted.
    pub(crate) fn covers_project_run(&self, program: &Program) -> bool {
        self.cap == Cap::Run
            && self.directory == TRUSTED_PROJECT
            && (programs::command_line(&self.scope) == programs::ANY
                || program.is_covered(&self.scope, "*"))
    }
}

impl fmt::Display for Permission {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.cap.name())?;
        if !self.scope.is_empty() {
            write!(f, " {}", self.scope)?;
        }
        if !self.directory.is_empty() {
            write!(f, " in {}", self.directory)?;
        }
        if self.is_optional {
            f.write_str(OPTIONAL_MARK)?;
        }
        if !self.reason.is_empty() {
            write!(f, ": {}", self.reason)?;
        }
        Ok(())
    }
}

/// Returns the hash that `grants.toml` stores for a set of permissions.
pub(crate) fn digest(permissions: &[Permission]) -> String {
    let mut lines: Vec<String> = permissions.iter().map(|it| it.key() + "\n").collect();
    lines.sort();
    lines.dedup();
    sha256(lines.concat())
}

/// Returns whether a name has the form `TOOL.SERVICE`.
fn is_service(name: &str) -> bool {
    let parts = name.rsplit_once('.');
    parts.is_some_and(|(tool, service)| !tool.is_empty() && !service.is_empty())
}

pub(crate) fn is_variable(name: &str) -> bool {
    !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_scope_with_wildcards_may_cover_terminals() {
        let may_cover = |cap, scope: &str| {
            let permission = Permission {
                cap,
                scope: scope.into(),
                directory: String::new(),
                reason: String::new(),
                is_optional: false,
            };
            permission.may_cover_terminals()
        };
        for scope in ["term:*", "term:cargo test", "*", "t*", "?erm:sh"] {
            assert!(may_cover(Cap::Follow, scope), "{scope}");
        }
        for scope in ["buffer:*", "buffer:term:*", "meta", "layout"] {
            assert!(!may_cover(Cap::Follow, scope), "{scope}");
        }
        assert!(!may_cover(Cap::Propose, "*"));
    }
}
