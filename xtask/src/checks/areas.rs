//! Divides the tests into areas, and says which changes make each area run again.
//!
//! An area with unit tests also runs when their program is rebuilt, which covers whatever cargo
//! compiles into it. Nearly any change could break any integration test, so an area names only the
//! code that its tests are about. `test --all` finds the rest.

use super::places::{
    self, CLIENT, COMMAND_LINE, CORE, DAEMON, GATEWAY, HARNESS, MODEL, Places, SDK, TEST_TOOLS,
    TOOL_HOST, TOOLS,
};

/// Some tests that run together. If several areas match a test, the longest match wins.
#[derive(Debug)]
pub(super) struct Area {
    pub(super) name: &'static str,
    /// The places whose unit tests it has. It also reads them.
    pub(super) packages: Places,
    /// The starts of the names of its integration tests.
    pub(super) modules: &'static [&'static str],
    pub(super) reads: &'static [Places],
}

/// Parts of the names of the tests that read the manual or the whole checkout, in any program.
/// `tests/all/tidy.rs` checks that no other test reads the manual.
pub(super) const READERS: [&str; 4] = ["docs::", "::help::", "lessons::", "tidy::"];

/// The area of the [`READERS`].
pub(super) const RULES: Area = Area::integration("manual and source rules", &[], places::ALL);

/// The area that always runs: a few quick tests of each layer, through the built programs.
pub(super) const ESSENTIALS: Area = Area::integration(
    "essentials",
    &[
        "e2e::close::",
        "e2e::keys::",
        "e2e::put::",
        "e2e::takeover::",
        "names::",
        "tools::commands::",
        "tools::first_start::",
    ],
    &[],
);

/// The inputs of a tool's tests, without a shared library and with one.
const TOOL: &[Places] = &[CORE, TOOL_HOST, SDK, HARNESS];
const FORMATTER: &[Places] = &[CORE, TOOL_HOST, SDK, HARNESS, &["plugins/formatting"]];
const RUNNER: &[Places] = &[CORE, TOOL_HOST, SDK, HARNESS, &["plugins/runners"]];

pub(super) const AREAS: &[Area] = &[
    RULES,
    ESSENTIALS,
    Area::unit(
        "core",
        &["config", "core", "tests/core-bench", "tests/vectors"],
        &[CORE],
    ),
    Area::unit("simulator", &["tests/sim"], &[]),
    Area::unit("lease models", &["tests/model"], &[]),
    Area::unit("daemon", &["host/daemon", "host/history", "host/sys"], &[]),
    Area::unit("tool host", TOOL_HOST, &[SDK, TOOLS, TEST_TOOLS]),
    Area::unit("UI model", MODEL, &[]),
    Area::unit("front ends", &["ui"], &[]),
    Area::unit("xtask", &["xtask/src"], &[]),
    Area::unit("installation", &["xtask/tests"], &[COMMAND_LINE, HARNESS]),
    Area::unit("harness", HARNESS, &[]),
    Area::integration(
        "editing",
        &[""],
        &[CORE, DAEMON, MODEL, CLIENT, COMMAND_LINE, HARNESS],
    ),
    Area::integration(
        "storage and scripting",
        &[
            "bad_input::",
            "cli::",
            "e2e::damage::",
            "e2e::export::",
            "e2e::handover::",
            "e2e::hashes::",
            "e2e::kills::",
            "e2e::released::",
            "e2e::term_cli::",
            "e2e::versions::",
            "e2e::watchers::",
            "life::",
            "mcp::",
            "pressure::",
            "private::",
        ],
        &[CORE, DAEMON, CLIENT, COMMAND_LINE, HARNESS],
    ),
    Area::integration(
        "gateway",
        &["web::"],
        &[CORE, DAEMON, COMMAND_LINE, GATEWAY, HARNESS],
    ),
    Area::integration(
        "tool interface",
        &["tools::"],
        &[
            CORE,
            TOOL_HOST,
            SDK,
            HARNESS,
            DAEMON,
            COMMAND_LINE,
            TEST_TOOLS,
        ],
    ),
    Area::integration(
        "tools on the screen",
        &[
            "tools::accidents::",
            "tools::decorations::",
            "tools::keymaps::",
            "tools::overlays::",
            "tools::panels::",
        ],
        &[CORE, TOOL_HOST, SDK, HARNESS, DAEMON, MODEL, TEST_TOOLS],
    ),
    Area::integration(
        "hostile tools",
        &["tools::hostile::"],
        &[
            CORE,
            TOOL_HOST,
            SDK,
            HARNESS,
            DAEMON,
            TEST_TOOLS,
            &["plugins/script"],
        ],
    ),
    Area::unit("tools' libraries", TOOLS, &[]),
    Area {
        name: "agent",
        packages: &["plugins/agent"],
        modules: &["tools::agent::"],
        reads: RUNNER,
    },
    Area {
        name: "debug",
        packages: &["plugins/debug"],
        modules: &["tools::debug::"],
        reads: RUNNER,
    },
    Area {
        name: "find",
        packages: &["plugins/find"],
        modules: &["tools::find::"],
        reads: TOOL,
    },
    Area {
        name: "fmt and tidy",
        packages: &["plugins/fmt", "plugins/tidy"],
        modules: &["tools::fmt::", "tools::project::"],
        reads: FORMATTER,
    },
    Area {
        name: "git",
        packages: &["plugins/git"],
        modules: &["tools::git::"],
        reads: TOOL,
    },
    Area {
        name: "lsp",
        packages: &["plugins/lsp"],
        modules: &["tools::lsp::"],
        reads: FORMATTER,
    },
    Area {
        name: "one-file tools",
        packages: &["plugins/script"],
        modules: &["tools::scripts::", "tools::spell::"],
        reads: TOOL,
    },
    Area {
        name: "syntax",
        packages: &["plugins/syntax"],
        modules: &["tools::language_packages::", "tools::syntax::"],
        reads: TOOL,
    },
    Area {
        name: "task",
        packages: &["plugins/task"],
        modules: &["tools::tasks::"],
        reads: RUNNER,
    },
    Area {
        name: "test",
        packages: &["plugins/test"],
        modules: &["tools::testing::"],
        reads: RUNNER,
    },
    Area {
        name: "tree",
        packages: &["plugins/tree"],
        modules: &["tools::tree::"],
        reads: TOOL,
    },
    Area {
        name: "watch",
        packages: &["plugins/watch"],
        modules: &["tools::watch::"],
        reads: TOOL,
    },
];

impl Area {
    const fn unit(name: &'static str, packages: Places, reads: &'static [Places]) -> Self {
        Self {
            name,
            packages,
            modules: &[],
            reads,
        }
    }

    const fn integration(
        name: &'static str,
        modules: &'static [&'static str],
        reads: &'static [Places],
    ) -> Self {
        Self {
            name,
            packages: &[],
            modules,
            reads,
        }
    }
}
