//! The parts of the checkout that only some checks read. Every check reads any other file.

use std::path::Path;

pub(super) type Places = &'static [&'static str];

pub(super) const PROSE: Places = &[
    "docs",
    "ARCHITECTURE.md",
    "CHANGELOG.md",
    "CONTRIBUTING.md",
    "README.md",
];
/// Editing uses the lexer of the tools, and `config` embeds the manifests of the tools with roles.
pub(super) const CORE: Places = &[
    "core",
    "config",
    "plugins/lexer",
    "plugins/agent/agent.toml",
    "plugins/debug/debug.toml",
    "plugins/find/find.toml",
    "plugins/fmt/fmt.toml",
    "plugins/git/git.toml",
    "plugins/lsp/lsp.toml",
    "plugins/syntax/syntax.toml",
    "plugins/test/test.toml",
    "plugins/tree/tree.toml",
];
pub(super) const DAEMON: Places = &["host/daemon", "host/history", "host/src"];
pub(super) const TOOL_HOST: Places = &["host/oci", "host/tools", "host/wasi"];
pub(super) const MODEL: Places = &["ui/model"];
pub(super) const CLIENT: Places = &["ui/client", "ui/src"];
pub(super) const COMMAND_LINE: Places = &["ui/cli", "ui/sources", "plugins/templates", "ui/tutor"];
pub(super) const GATEWAY: Places = &["ui/gateway", "ui/web"];
/// What every bundled tool is built from.
pub(super) const SDK: Places = &[
    "plugins/Cargo.lock",
    "plugins/Cargo.toml",
    "plugins/sdks",
    "wit",
];
pub(super) const TOOLS: Places = &["plugins"];
pub(super) const TEST_TOOLS: Places = &["tests/guests"];
pub(super) const INTEGRATION: Places = &["tests/all"];
pub(super) const HARNESS: Places = &["tests/src"];
const TEST_CRATES: Places = &[
    "tests/core-bench",
    "tests/model",
    "tests/sim",
    "tests/vectors",
    "xtask/tests",
];

/// Every place of this module.
pub(super) const ALL: &[Places] = &[
    PROSE,
    CORE,
    DAEMON,
    TOOL_HOST,
    MODEL,
    CLIENT,
    COMMAND_LINE,
    GATEWAY,
    SDK,
    TOOLS,
    TEST_TOOLS,
    INTEGRATION,
    HARNESS,
    TEST_CRATES,
];

pub(super) fn is_in(path: &Path, places: Places) -> bool {
    places.iter().any(|place| path.starts_with(place))
}

/// Returns whether a check that names these places reads a file.
pub(super) fn is_read(path: &Path, named: &[Places]) -> bool {
    let is_in_any = |groups: &[Places]| groups.iter().any(|places| is_in(path, places));
    is_in_any(named) || !is_in_any(ALL)
}
