//! The parts of `cargo xtask test --long`.
//!
//! Their tests run with `APEX_LONG`, which selects large inputs and enables the tests that the
//! usual check reports as skipped. The programs and the page are those that users get.

use std::ffi::OsString;
use std::path::Path;

use crate::ChoreError;
use crate::bench;
use crate::browser;
use crate::cross::{self, Architecture};
use crate::daily::{self, Suite};
use crate::dist;
use crate::guests;
use crate::lint;
use crate::parallel::both;
use crate::process::Step;
use crate::toolchain;

const INTEGRATION: &str = "tests/all";
const SERVERS: &str = "gopls clangd typescript-language-server tsc ruff pylsp ty vscode \
    yaml-language-server bash-language-server docker-langserver lua-language-server taplo marksman \
    eslint tailwindcss-language-server vue-language-server basedpyright jedi-language-server vtsls \
    deno svelteserver tombi gleam intelephense jdtls dart terraform-ls neocmakelsp";
/// The simulator's first seed of long worlds, of crowded ones, and of those with sections.
const FIRST_SEEDS: [u64; 3] = [1, 1_000_000_000, 2_000_000_000];
/// How many seeds of each sort a batch has.
const BATCH_LEN: u64 = 17_500;

type Job = fn() -> Result<(), ChoreError>;

#[derive(Debug)]
pub(super) struct Part {
    pub(super) name: &'static str,
    /// Compiles and installs what the part needs.
    pub(super) prepare: Job,
    steps: &'static [Work],
}

#[derive(Debug)]
enum Work {
    /// Runs the tests in a place whose names contain one of these space-separated texts.
    Named(&'static str, &'static str),
    /// Runs the tests in a place that no part names.
    Others(&'static str),
    /// Runs the batch of the simulator's seeds that has this index.
    Simulate(u64),
    /// Runs the usual tests in these places, on the portable system layer.
    Portable(&'static [&'static str]),
    Job(Job),
}

const PARTS: &[Part] = &[
    Part {
        name: "docs",
        prepare: || Ok(()),
        steps: &[Work::Job(check_documentation)],
    },
    Part {
        name: "models",
        prepare: || Ok(()),
        steps: &[Work::Others("tests/model"), Work::Others("tests/sim")],
    },
    Part::simulator("simulator-1", &[Work::Simulate(0)]),
    Part::simulator("simulator-2", &[Work::Simulate(1)]),
    Part::simulator("simulator-3", &[Work::Simulate(2)]),
    Part::simulator("simulator-4", &[Work::Simulate(3)]),
    Part {
        name: "editing",
        prepare: || Ok(()),
        steps: &[Work::Others("ui/model")],
    },
    Part {
        name: "programs",
        prepare: build_programs,
        steps: &[Work::Others(INTEGRATION)],
    },
    Part {
        name: "pressure",
        prepare: build_programs,
        steps: &[Work::Named(
            INTEGRATION,
            "pressure:: tools::load:: tools::versions::",
        )],
    },
    Part {
        name: "browser",
        prepare: build_page,
        steps: &[Work::Job(test_page)],
    },
    Part {
        name: "languages",
        prepare: || {
            guests::build_all()?;
            build_programs()
        },
        steps: &[
            Work::Named(
                INTEGRATION,
                "tools::conform:: tools::json:: tools::markdown:: tools::templates:: \
                 tools::scripts::packages:: tools::todo:: the_entries_bench",
            ),
            Work::Job(|| Ok(guests::test_foreign()?)),
        ],
    },
    Part {
        name: "servers",
        prepare: || {
            toolchain::require_servers(SERVERS)?;
            build_programs()
        },
        steps: &[Work::Named(INTEGRATION, "lsp::real:: lsp::unconfigured::")],
    },
    Part {
        name: "running",
        prepare: || {
            toolchain::require("cc cmake top")?;
            toolchain::of("go").arg("--compiler-only").run_quietly()?;
            toolchain::of("running")
                .words("django node go-cache dlv gdb lldb-dap")
                .run_quietly()?;
            build_programs()
        },
        steps: &[Work::Named(
            INTEGRATION,
            "testing::real:: debug::real:: debug::node::",
        )],
    },
    Part {
        name: "agents",
        prepare: || {
            toolchain::require("unshare")?;
            toolchain::of("running").arg("agents").run_quietly()?;
            build_programs()
        },
        steps: &[Work::Named(INTEGRATION, "agent::real::")],
    },
    Part {
        name: "recipes",
        prepare: build_programs,
        steps: &[Work::Named(INTEGRATION, "language_packages::")],
    },
    Part {
        name: "catalogue",
        prepare: || {
            toolchain::require("npm python3 go cargo micromamba")?;
            build_programs()
        },
        steps: &[Work::Named(INTEGRATION, "lsp::catalogue::")],
    },
    Part {
        name: "wasmtime",
        prepare: || {
            toolchain::of("running")
                .words("wasmtime wasmtime-cli yowasp interpreters zig assemblyscript kotlin")
                .run_quietly()?;
            toolchain::of("go").arg("--compiler-only").run_quietly()?;
            build_programs()
        },
        steps: &[Work::Named(
            INTEGRATION,
            "tools::like_wasmtime:: the_filter_bench",
        )],
    },
    Part {
        name: "install",
        prepare: build_page,
        steps: &[Work::Others("xtask/tests")],
    },
    Part {
        name: "static",
        prepare: || {
            toolchain::require("busybox curl qemu-aarch64 qemu-x86_64 unshare")?;
            dist::build_archives(&Architecture::ALL)?;
            build_programs()
        },
        steps: &[
            Work::Named(INTEGRATION, "static_archives::"),
            Work::Named("xtask/tests", "release::the_static_archive_"),
        ],
    },
    Part {
        name: "ssh",
        prepare: || {
            toolchain::require("busybox tcsh")?;
            dist::build_archives(&[Architecture::of_this_machine()?])?;
            build_programs()
        },
        steps: &[Work::Named(INTEGRATION, "e2e::install:: e2e::ssh::")],
    },
    Part {
        name: "upgrade",
        prepare: || {
            toolchain::of("release").run_quietly()?;
            build_page()
        },
        steps: &[
            Work::Named(INTEGRATION, "upgrade::from_release::"),
            Work::Job(test_page_upgrade),
        ],
    },
    Part {
        name: "portable",
        prepare: || {
            toolchain::require("lsof /sbin/mkfs.exfat /sbin/mount.exfat-fuse")?;
            build_portable()?.deny_warnings()
        },
        steps: &[Work::Portable(&["host", "ui/client", INTEGRATION])],
    },
    Part {
        name: "macos",
        prepare: || Ok(()),
        steps: &[Work::Job(cross::check_macos)],
    },
    Part {
        name: "costs",
        prepare: bench::prepare_costs,
        steps: &[Work::Job(|| bench::costs(""))],
    },
];

/// Returns the parts with these names, or all parts if there is no name.
pub(super) fn select(names: &[OsString]) -> Result<Vec<&'static Part>, ChoreError> {
    if names.is_empty() {
        return Ok(PARTS.iter().collect());
    }
    let find = |name: &OsString| {
        let part = PARTS.iter().find(|part| name == part.name);
        part.ok_or_else(|| ChoreError::Words(format!("`--long` has no part `{}`", name.display())))
    };
    names.iter().map(find).collect()
}

impl Part {
    const fn simulator(name: &'static str, steps: &'static [Work]) -> Self {
        Self {
            name,
            prepare: || dist::build_programs("--workspace --bin sim").map(drop),
            steps,
        }
    }

    pub(super) fn run(&self, suites: &[Suite], skips: &Path) -> Result<(), ChoreError> {
        self.steps.iter().try_for_each(|work| match *work {
            Work::Named(place, names) => self.run_tests(suites, place, names, skips),
            Work::Others(place) => self.run_tests(suites, place, &skip_named(place), skips),
            Work::Simulate(batch) => simulate(batch),
            Work::Portable(places) => test_portable(places, skips),
            Work::Job(job) => job(),
        })
    }

    fn run_tests(
        &self,
        suites: &[Suite],
        place: &str,
        filters: &str,
        skips: &Path,
    ) -> Result<(), ChoreError> {
        let mut has_run = false;
        for suite in suites.iter().filter(|it| it.source.starts_with(place)) {
            if !suite.list(filters)?.is_empty() {
                let tests = suite.command().words(filters).env("APEX_SKIPPED", skips);
                tests
                    .env("APEX_LONG", self.name)
                    .env("APEX_BIN", dist::directory())
                    .env(dist::ARCHIVES_VARIABLE, dist::archives())
                    .run()?;
                has_run = true;
            }
        }
        if !has_run {
            let check = format!("`{filters}`, which matches no test in {place}");
            return Err(ChoreError::Failed(vec![check]));
        }
        Ok(())
    }
}

/// Returns the arguments that leave out the tests that some part names.
fn skip_named(place: &str) -> String {
    let mut arguments = Vec::new();
    for work in PARTS.iter().flat_map(|part| part.steps) {
        if let Work::Named(other, names) = *work
            && other == place
        {
            arguments.extend(names.split_whitespace().map(|it| format!("--skip={it}")));
        }
    }
    arguments.join(" ")
}

fn simulate(batch: u64) -> Result<(), ChoreError> {
    let half = BATCH_LEN / 2;
    let run_half = |from: u64| {
        let sim = Step::new(dist::directory().join("sim"));
        sim.words(&format!("--from {from} --seeds {half}")).run()
    };
    for first in FIRST_SEEDS.map(|seed| seed + batch * BATCH_LEN) {
        both(|| run_half(first), || run_half(first + half))?;
    }
    Ok(())
}

/// Replaces the programs of the daily build, until its next run.
fn build_portable() -> Result<daily::Built, ChoreError> {
    let cargo = daily::cargo("build --tests --features apex-sim/canaries,apex-sys/portable");
    daily::compile(cargo.words(daily::PROGRAMS))
}

fn test_portable(places: &[&str], skips: &Path) -> Result<(), ChoreError> {
    for suite in build_portable()?.suites {
        if places.iter().any(|it| suite.source.starts_with(it)) {
            suite.command().env("APEX_SKIPPED", skips).run()?;
        }
    }
    Ok(())
}

fn check_documentation() -> Result<(), ChoreError> {
    lint::check_documentation("--workspace")?;
    Ok(daily::cargo("test --workspace --doc").run()?)
}

fn build_programs() -> Result<(), ChoreError> {
    dist::build_programs(daily::PROGRAMS).map(drop)
}

fn build_page() -> Result<(), ChoreError> {
    dist::programs_and_page().map(drop)
}

fn test_page() -> Result<(), ChoreError> {
    let (programs, page) = dist::programs_and_page()?;
    Ok(browser::test(&programs, &page, "")?)
}

fn test_page_upgrade() -> Result<(), ChoreError> {
    let (programs, page) = dist::programs_and_page()?;
    Ok(browser::test_upgrade(&programs, &page)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_help_lists_every_part() {
        let help = Vec::from_iter(crate::CHORES.split_whitespace()).join(" ");
        let names = Vec::from_iter(PARTS.iter().map(|part| part.name)).join(", ");
        assert!(help.contains(&names), "{names}");
    }
}
