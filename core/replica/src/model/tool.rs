//! The terms in which the daemon describes an installed tool to a session.

use alloc::vec::Vec;

/// A job that one tool at a time does for a window. Standard keys and menus ask for the role, so
/// that any tool can fill it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ToolRole {
    Tree,
    Files,
    Search,
    VersionControl,
    Tests,
    Debug,
    Agent,
    Code,
    Format,
    Highlight,
}

impl ToolRole {
    /// In the order in which a UI lists their views.
    pub const ALL: [Self; 10] = [
        Self::Tree,
        Self::Files,
        Self::Search,
        Self::VersionControl,
        Self::Tests,
        Self::Debug,
        Self::Agent,
        Self::Code,
        Self::Format,
        Self::Highlight,
    ];

    /// Returns the key of the setting that chooses its tool.
    #[must_use]
    pub const fn setting(self) -> &'static str {
        match self {
            Self::Tree => "role.tree",
            Self::Files => "role.files",
            Self::Search => "role.search",
            Self::VersionControl => "role.version-control",
            Self::Tests => "role.tests",
            Self::Debug => "role.debug",
            Self::Agent => "role.agent",
            Self::Code => "role.code",
            Self::Format => "role.format",
            Self::Highlight => "role.highlight",
        }
    }

    /// Returns its standard commands, the main one first. A tool need not have all of them.
    #[must_use]
    #[rustfmt::skip]
    pub const fn commands(self) -> &'static [&'static str] {
        match self {
            Self::Tree => &["Tree"],
            Self::Files => &["Files"],
            Self::Search => &["Grep", "GrepReplace"],
            Self::VersionControl => &[
                "Status", "Diff", "Log", "Commit", "Blame", "NextHunk", "PrevHunk", "RevertHunk",
            ],
            Self::Tests => &["Test"],
            Self::Debug => &["Debug", "DebugTest", "Break"],
            Self::Agent => &["Agent"],
            Self::Code => &[
                "Def", "Decl", "Type", "Impl", "Refs", "Callers", "Callees", "Hover", "Signature",
                "Rename", "Actions", "Symbols", "AllSymbols", "Diagnostics", "Lsp",
            ],
            Self::Format => &["Format"],
            Self::Highlight => &["Structure", "Expand", "Shrink"],
        }
    }

    /// Returns its name in a manifest.
    #[must_use]
    pub fn name(self) -> &'static str {
        &self.setting()["role.".len()..]
    }

    #[must_use]
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|role| role.name() == name)
    }

    /// Returns the role that has a standard command.
    #[must_use]
    pub fn of_command(word: &str) -> Option<Self> {
        Self::ALL
            .into_iter()
            .find(|role| role.commands().contains(&word))
    }
}

/// Where a tool provides a role. Each list that is not empty must have a match.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Coverage<'a> {
    /// Patterns of files' names.
    pub files: Vec<&'a str>,
    pub languages: Vec<&'a str>,
    /// Names of files or directories in a project's root.
    pub projects: Vec<&'a str>,
}

/// The lists that a coverage has. The narrowest comes first, so a greater value is more specific.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Specificity {
    file: bool,
    language: bool,
    project: bool,
}

impl Coverage<'_> {
    #[must_use]
    pub(crate) const fn specificity(&self) -> Specificity {
        Specificity {
            file: !self.files.is_empty(),
            language: !self.languages.is_empty(),
            project: !self.projects.is_empty(),
        }
    }

    #[must_use]
    pub fn is_general(&self) -> bool {
        *self == Self::default()
    }
}

/// Counts the starts and reloads of tools in one daemon. It is 0 before the first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Launch(pub u64);

impl Launch {
    /// Differs from every real launch.
    pub const NONE: Self = Self(0);
}

/// Whether an installed tool can run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// It runs, or is about to.
    Enabled {
        /// Tells its latest start from earlier ones, whose instances may still be stopping.
        launch: Launch,
        /// Whether its newest version has yet to list its commands for the first time.
        is_new: bool,
    },
    NotGranted,
    Denied,
    Crashed,
    Invalid,
}
