//! The stages of the usual check, and the inputs of each.
//!
//! A stage lists the places that it does not read, so a new place counts for every stage. Its test
//! programs are inputs too, which covers whatever cargo compiles into them.

use std::path::Path;

use super::inputs::Snapshot;
use crate::ChoreError;
use crate::api;
use crate::bench;
use crate::browser;
use crate::daily::{self, Suite};
use crate::files;
use crate::guests;
use crate::lint;
use crate::notices;
use crate::process::Step;
use crate::web;

type Places = &'static [&'static str];

const PROSE: Places = &[
    "docs",
    "ARCHITECTURE.md",
    "CHANGELOG.md",
    "CONTRIBUTING.md",
    "README.md",
];
/// `config` has the manifests of these tools built in.
const CORE: Places = &[
    "core",
    "config",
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
const HOST: Places = &[
    "host/daemon",
    "host/oci",
    "host/src",
    "host/tools",
    "host/wasi",
];
/// The Rust code of the UI. The page and the templates are not part of it.
const UI: Places = &["ui/cli", "ui/client", "ui/gateway", "ui/model", "ui/src"];
const PAGE: Places = &["ui/web"];
const TOOLS: Places = &["plugins", "tests/guests", "wit"];
const INTEGRATION: Places = &["tests/all", "tests/src"];

/// Parts of the names of the tests that read the manual or the whole checkout. They run in a stage
/// of their own, and `tests/all/tidy.rs` checks that no other test reads the manual.
const READERS: [&str; 4] = ["docs::", "::help::", "lessons::", "tidy::"];

#[derive(Debug)]
pub(super) struct Stage {
    pub(super) name: &'static str,
    ignores: &'static [Places],
    work: Work,
}

#[derive(Debug)]
enum Work {
    /// Runs the test programs whose sources are in these places, except for [`READERS`].
    Tests(Places),
    /// Runs [`READERS`], in every test program.
    Readers,
    Job(fn() -> Result<(), ChoreError>),
    /// Runs the linters, which choose their files by kind and not by place.
    Lints,
}

/// The quick stages come first.
pub(super) const STAGES: &[Stage] = &[
    Stage {
        name: "format",
        ignores: &[PROSE],
        work: Work::Job(check_format),
    },
    Stage {
        name: "manual and source rules",
        ignores: &[],
        work: Work::Readers,
    },
    Stage {
        name: "licences",
        ignores: &[PROSE],
        work: Work::Job(notices::check),
    },
    Stage {
        name: "core",
        ignores: &[PROSE, HOST, UI, PAGE, TOOLS, INTEGRATION],
        work: Work::Tests(&["core", "config", "tests/core-bench", "tests/vectors"]),
    },
    Stage {
        name: "core's documentation",
        ignores: &[PROSE, HOST, UI, PAGE, TOOLS, INTEGRATION],
        work: Work::Job(document_core),
    },
    Stage {
        name: "simulator",
        ignores: &[PROSE, HOST, UI, PAGE, TOOLS, INTEGRATION],
        work: Work::Tests(&["tests/sim"]),
    },
    Stage {
        name: "lease models",
        ignores: &[PROSE, CORE, HOST, UI, PAGE, TOOLS, INTEGRATION],
        work: Work::Tests(&["tests/model"]),
    },
    Stage {
        name: "host",
        ignores: &[PROSE, UI, PAGE, INTEGRATION],
        work: Work::Tests(&["host"]),
    },
    Stage {
        name: "UI",
        ignores: &[PROSE, HOST, INTEGRATION],
        work: Work::Tests(&["ui"]),
    },
    Stage {
        name: "tools",
        ignores: &[PROSE, CORE, HOST, UI, PAGE, INTEGRATION],
        work: Work::Job(test_tools),
    },
    Stage {
        name: "lints of tools and scripts",
        ignores: &[],
        work: Work::Lints,
    },
    Stage {
        name: "integration",
        ignores: &[PROSE, PAGE],
        work: Work::Tests(INTEGRATION),
    },
    // An installation has a copy of the manual, which no test opens.
    Stage {
        name: "installation",
        ignores: &[PROSE, &["tests/all"]],
        work: Work::Tests(&["xtask"]),
    },
    Stage {
        name: "browser",
        ignores: &[PROSE, INTEGRATION],
        work: Work::Job(test_page),
    },
];

impl Stage {
    /// Describes everything that the stage reads.
    pub(super) fn fingerprint(&self, snapshot: &Snapshot, suites: &[Suite]) -> String {
        let mut text = snapshot.fingerprint(|path| self.reads(path));
        text.extend(
            self.suites(suites)
                .map(|suite| files::describe(&suite.executable)),
        );
        text
    }

    fn reads(&self, path: &Path) -> bool {
        if matches!(self.work, Work::Lints) {
            return lint::may_read(path);
        }
        !self.ignores.iter().any(|places| is_in(path, places))
    }

    fn suites<'a>(&self, all: &'a [Suite]) -> impl Iterator<Item = &'a Suite> {
        all.iter().filter(|suite| match self.work {
            Work::Tests(places) => is_in(&suite.source, places),
            Work::Readers => true,
            Work::Job(_) | Work::Lints => false,
        })
    }

    pub(super) fn run(&self, suites: &[Suite], skips: &Path) -> Result<(), ChoreError> {
        let filters = match self.work {
            Work::Job(job) => return job(),
            Work::Lints => return lint::run(),
            Work::Readers => READERS.join(" "),
            Work::Tests(_) => READERS.map(|name| format!("--skip={name}")).join(" "),
        };
        let mut result = Ok(());
        for suite in self.suites(suites) {
            if suite.list(&filters)?.is_some() {
                let tests = suite.command().words(&filters).env("APEX_SKIPPED", skips);
                result = result.and(tests.run());
            }
        }
        Ok(result?)
    }
}

fn is_in(path: &Path, places: Places) -> bool {
    places.iter().any(|place| path.starts_with(place))
}

/// Fails if no stage runs one of the test programs.
pub(super) fn check_coverage(suites: &[Suite]) -> Result<(), ChoreError> {
    for Suite { source, .. } in suites {
        let runs_it =
            |stage: &Stage| matches!(stage.work, Work::Tests(places) if is_in(source, places));
        if !STAGES.iter().any(runs_it) {
            return Err(ChoreError::NoStage(source.clone()));
        }
    }
    Ok(())
}

fn check_format() -> Result<(), ChoreError> {
    let folders = ["", "plugins", "tests/guests"].map(|folder| files::root().join(folder));
    for folder in folders.into_iter().chain([bench::peers_folder()]) {
        Step::new("cargo")
            .words("fmt --all --check")
            .folder(&folder)
            .run()?;
    }
    Ok(())
}

/// Only a long run documents every crate, because rustdoc makes cargo check wasmtime again.
fn document_core() -> Result<(), ChoreError> {
    api::check_documentation("-p apex-core")
}

/// Lints and runs the tests of the tools that need no apex.
fn test_tools() -> Result<(), ChoreError> {
    let root = files::root();
    for folder in guests::packages()? {
        let cargo = || {
            Step::new("cargo")
                .words("test --target-dir")
                .arg(files::target().join("guests-native"))
                .env("RUSTC_WORKSPACE_WRAPPER", root.join(daily::CLIPPY))
                .env("CLIPPY_CONF_DIR", root.join("xtask/lint"))
                .folder(&folder)
        };
        daily::compile(cargo().arg("--no-run"))?.deny_warnings()?;
        cargo().run()?;
    }
    Ok(guests::test_c()?)
}

fn test_page() -> Result<(), ChoreError> {
    Ok(browser::test(&daily::programs(), &web::check()?, "")?)
}

#[cfg(test)]
mod tests;
