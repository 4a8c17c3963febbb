//! `cargo xtask bench`: builds what is measured, and measures.

use std::ffi::OsString;
use std::path::PathBuf;

use crate::ChoreError;
use crate::browser;
use crate::cross::Architecture;
use crate::daily;
use crate::dist;
use crate::files;
use crate::guests::{self, Profile};
use crate::process::Step;
use crate::say::say;
use crate::toolchain;

/// The benches of `tests/core-bench`, which need neither apex's programs nor its tools.
const OF_CORE: [&str; 4] = ["edit", "scale", "snapshot", "regexp"];

/// The packages of conda-forge that apex is compared with, each with its program.
const PEERS: [(&str, &str); 3] = [
    ("helix=25.07.1", "hx"),
    ("nvim=0.12.2", "nvim"),
    ("pynvim=0.6.0", "pynvim-python"),
];

/// The bench that runs in Chromium.
const WEB: &str = "web";

/// Runs the benches of these names, or all of them.
pub(crate) fn run(names: &[OsString]) -> Result<(), ChoreError> {
    let (web, native): (Vec<_>, Vec<_>) = names.iter().cloned().partition(|name| name == WEB);
    if web.is_empty() || !native.is_empty() {
        run_native(&native)?;
    }
    if names.is_empty() || !web.is_empty() {
        browser::set_up()?;
        guests::build_named(Profile::Optimized, &["syntax".into()])?;
        let (programs, page) = dist::programs_and_page()?;
        browser::bench(&programs, &page)?;
    }
    Ok(())
}

fn run_native(names: &[OsString]) -> Result<(), ChoreError> {
    let is_of_core = |name: &OsString| OF_CORE.iter().any(|of_core| name == of_core);
    let program = if !names.is_empty() && names.iter().all(is_of_core) {
        Step::new("cargo")
            .words("build --release --package apex-core-bench --bins")
            .folder(&files::root())
            .run()?;
        "core-bench"
    } else {
        dist::cargo_build(daily::EDITOR)
            .words("--bin bench --bin rope")
            .run()?;
        let is_polyglot = |name: &OsString| name == "entries" || name == "languages";
        if names.is_empty() || names.iter().any(is_polyglot) {
            guests::build_all()?;
        } else {
            guests::build()?;
        }
        toolchain::require("rg script setpriv")?;
        if names.is_empty() || names.iter().any(|name| name == "changes") {
            toolchain::require("vim")?;
        }
        if names.is_empty() || names.iter().any(|name| name == "session") {
            toolchain::require("git sed tmux")?;
        }
        if names.is_empty() || names.iter().any(|name| name == "lsp") {
            toolchain::require_servers("rust-analyzer")?;
        }
        if names.is_empty() || names.iter().any(|name| name == "running") {
            toolchain::require_python_tools()?;
        }
        if names.is_empty() || names.iter().any(|name| name == "filter") {
            let install = toolchain::of("running").words("wasmtime zig");
            install.run_quietly()?;
        }
        if names.is_empty() || names.iter().any(|name| name == "static") {
            dist::build_archives(&[Architecture::of_this_machine()?])?;
        }
        for (package, program) in PEERS {
            let install = toolchain::of("conda").arg(package).arg(program);
            if let Err(error) = install.run_quietly() {
                say(&format!(
                    "{error}; comparisons with {program} need it on PATH"
                ));
            }
        }
        "bench"
    };
    let bench = Step::new(files::target().join("release").join(program));
    let bench = bench.env("APEX_BIN", dist::directory());
    let bench = bench.unset("APEX_PEERS").env("PATH", toolchain::path());
    let bench = bench.env(dist::ARCHIVES_VARIABLE, dist::archives());
    let mut bench = names.iter().fold(bench, Step::arg);
    if (names.is_empty() || names.iter().any(|name| name == "edit"))
        && let Some(peers) = build_peers()
    {
        bench = bench.env("APEX_PEERS", peers);
    }
    Ok(bench.folder(&files::root()).run()?)
}

/// Builds and installs what [`costs`] needs.
pub(crate) fn prepare_costs() -> Result<(), ChoreError> {
    toolchain::require("cc git size valgrind")?;
    guests::build()?;
    dist::build_programs(&format!("{} --bin bench", daily::PROGRAMS)).map(drop)
}

/// Checks the recorded costs, or records them.
pub(crate) fn costs(options: &str) -> Result<(), ChoreError> {
    prepare_costs()?;
    let bench = Step::new(dist::directory().join("bench"));
    let costs = bench.arg("costs").words(options);
    let costs = costs.env("APEX_BIN", dist::directory());
    Ok(costs.folder(&files::root()).run()?)
}

/// Where the replicated text libraries are that apex is measured beside.
pub(crate) fn peers_folder() -> PathBuf {
    files::root().join("tests/peers")
}

/// Builds them, and returns the program; none if that fails, as it does where their crates cannot
/// be fetched: the other figures are good without.
fn build_peers() -> Option<PathBuf> {
    let builds = files::target().join("peers");
    let build = Step::new("cargo")
        .words("build --release --locked --target-dir")
        .arg(&builds)
        .folder(&peers_folder());
    match build.run() {
        Ok(()) => Some(builds.join("release/peers")),
        Err(error) => {
            say(&format!(
                "{error}\nxtask: measuring without the replicated text libraries (diamond-types, \
                 loro, yrs, automerge): their crates could not be fetched or built"
            ));
            None
        }
    }
}
