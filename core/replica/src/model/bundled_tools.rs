//! What the names of the bundled tools stand for.
//!
//! Everything else reaches a tool through its role. These are the bundled tools with roles, whose
//! names also stand in users' settings, in scripts and in other tools' grants.

use super::tool::ToolRole;

#[derive(Debug)]
pub struct BundledTool {
    pub name: &'static str,
    /// The roles that its name stands for.
    pub roles: &'static [ToolRole],
    /// Whether its name and commands are so ordinary that a user's tool with the same ones probably
    /// does another job.
    pub has_common_name: bool,
}

pub const TOOLS: [BundledTool; 9] = [
    tool("agent", &[ToolRole::Agent]).common(),
    tool("debug", &[ToolRole::Debug]).common(),
    tool("find", &[ToolRole::Files, ToolRole::Search]),
    tool(FORMATTER, &[ToolRole::Format]),
    tool("git", &[ToolRole::VersionControl]),
    tool(LANGUAGE_CLIENT, &[ToolRole::Code]),
    tool("syntax", &[ToolRole::Highlight]),
    tool("test", &[ToolRole::Tests]).common(),
    tool("tree", &[ToolRole::Tree]),
];

/// Their default keys whose commands belong to no role.
pub const KEYS: [(&str, &str); 1] = [("Alt-Shift-M", "Git")];

/// Reads a project's `[server.NAME]` tables and answers agents, even without the role for it.
pub const LANGUAGE_CLIENT: &str = "lsp";
/// `FormatOnSave` grants its optional permission.
pub const FORMATTER: &str = "fmt";
/// `FormatOnSave` grants it as a whole.
pub const TIDIER: &str = "tidy";

/// The keys, labels and descriptions of the tools' settings that `apex settings` lists.
pub const SETTINGS: [(&str, &str, &str); 5] = [
    (
        "tool.tidy.off",
        "Tidy: files to skip",
        "Patterns of files that tidy skips.",
    ),
    (
        "tool.tidy.keep-blanks",
        "Tidy: keep trailing spaces",
        "Patterns of files in which tidy keeps trailing whitespace.",
    ),
    (
        "tool.tidy.keep-eof",
        "Tidy: no final newline",
        "Patterns of files to which tidy adds no final newline.",
    ),
    (
        "tool.fmt.off",
        "Format: files to skip",
        "Patterns of files that fmt skips.",
    ),
    (
        "tool.fmt.edition",
        "Format: Rust edition",
        "Rust edition for fmt, overriding the project's.",
    ),
];

#[must_use]
pub fn named(name: &str) -> Option<&'static BundledTool> {
    TOOLS.iter().find(|tool| tool.name == name)
}

/// Returns whether an id is that of the bundled tool with this name. Any file can claim it.
#[must_use]
pub fn is_id_of(name: &str, id: &str) -> bool {
    id.strip_prefix("org.apex.") == Some(name)
}

const fn tool(name: &'static str, roles: &'static [ToolRole]) -> BundledTool {
    BundledTool {
        name,
        roles,
        has_common_name: false,
    }
}

impl BundledTool {
    const fn common(mut self) -> Self {
        self.has_common_name = true;
        self
    }
}
