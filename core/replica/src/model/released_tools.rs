//! The table for compatibility, and the only place where the programs name a tool.
//!
//! It describes the tools that were bundled with 0.5.0, which had no roles. Users' settings and
//! scripts, other tools' grants and older daemons and UIs still depend on those names. A new tool
//! needs no row here.

use super::tool::ToolRole;

#[derive(Debug)]
pub struct ReleasedTool {
    pub name: &'static str,
    /// The roles that its name stands for.
    pub roles: &'static [ToolRole],
    /// Whether users could give its name and commands to their own tools in earlier releases.
    pub is_latecomer: bool,
}

/// The tools whose commands and rows a UI of 0.5.0 has built in.
pub const TOOLS: [ReleasedTool; 9] = [
    tool("agent", &[ToolRole::Agent]).late(),
    tool("debug", &[ToolRole::Debug]).late(),
    tool("find", &[ToolRole::Files, ToolRole::Search]),
    tool(FORMATTER, &[ToolRole::Format]),
    tool("git", &[ToolRole::VersionControl]),
    tool(LANGUAGE_CLIENT, &[ToolRole::Code]),
    tool("syntax", &[ToolRole::Highlight]),
    tool("test", &[ToolRole::Tests]).late(),
    tool("tree", &[ToolRole::Tree]),
];

/// Their `actions` and `[commands]`, in a table for each tool.
pub const DECLARATIONS: &str = include_str!("released_tools.toml");

/// Their default keys whose commands belong to no role.
pub const KEYS: [(&str, &str); 1] = [("Alt-Shift-M", "Git")];

/// Reads a project's `[server.NAME]` tables and answers agents, even without the role for it.
pub const LANGUAGE_CLIENT: &str = "lsp";
/// `FormatOnSave` grants its optional permission.
pub const FORMATTER: &str = "fmt";
/// `FormatOnSave` grants it as a whole.
pub const TIDIER: &str = "tidy";

/// The keys and descriptions of the tools' settings that `apex settings` lists.
pub const SETTINGS: [(&str, &str); 5] = [
    ("tool.tidy.off", "Patterns of files that tidy skips."),
    (
        "tool.tidy.keep-blanks",
        "Patterns of files in which tidy keeps trailing whitespace.",
    ),
    (
        "tool.tidy.keep-eof",
        "Patterns of files to which tidy adds no final newline.",
    ),
    ("tool.fmt.off", "Patterns of files that fmt skips."),
    (
        "tool.fmt.edition",
        "Rust edition for fmt, overriding the project's.",
    ),
];

/// The tools' tables of outside programs, which `apex doctor` checks.
pub mod tables {
    pub const FORMATTERS: &str = "plugins/fmt/src/formatters.toml";
    pub const ADAPTERS: &str = "plugins/debug/src/launch/adapters.toml";
    pub const SERVERS: &str = "plugins/lsp/src/servers.toml";
    pub const CLIENT_CAPABILITIES: &str = "plugins/lsp/src/protocol/client.json";
    pub const USER_SERVERS: &str = "tools/lsp.toml";
}

#[must_use]
pub fn named(name: &str) -> Option<&'static ReleasedTool> {
    TOOLS.iter().find(|tool| tool.name == name)
}

/// Returns whether an id is that of the bundled tool with this name. Any file can claim it.
#[must_use]
pub fn is_id_of(name: &str, id: &str) -> bool {
    id.strip_prefix("org.apex.") == Some(name)
}

const fn tool(name: &'static str, roles: &'static [ToolRole]) -> ReleasedTool {
    ReleasedTool {
        name,
        roles,
        is_latecomer: false,
    }
}

impl ReleasedTool {
    const fn late(mut self) -> Self {
        self.is_latecomer = true;
        self
    }
}
