//! `cargo xtask test`: all that must hold before a change goes in.

use std::env;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::Output;
use std::thread;

use crate::ChoreError;
use crate::api;
use crate::bench;
use crate::browser;
use crate::files;
use crate::guests;
use crate::process::{ProcessError, Step};
use crate::quick;
use crate::say::say;
use crate::stages::Stages;
use crate::toolchain;
use crate::web;

/// The programs that the checks need. They are installed together, so that sudo is needed once.
const PROGRAMS: &str = "bash cc go gzip less make node npm openssl python3 setpriv sha256sum \
                        shellcheck strip tar rg tmux git top vim fish ssh /usr/sbin/sshd";
const CLIPPY: &str = "xtask/lint/clippy.sh";

/// Runs every check, stops at the first that fails, and prints the time of each stage. A long run
/// sets `APEX_LONG`, with which the tests use their large inputs.
pub(crate) fn run(is_long: bool) -> Result<(), ChoreError> {
    let mut stages = Stages::default();
    let skipped = files::target().join("skipped-tests");
    files::write_if_changed(&skipped, b"")?;
    let result = run_stages(&mut stages, &skipped, is_long);
    say(&stages.table());
    result?;
    match files::read_or_empty(&skipped)?.trim_end() {
        "" => say("every check passed"),
        tests => say(&format!(
            "no check failed, but these tests could not run:\n{tests}"
        )),
    }
    Ok(())
}

fn run_stages(stages: &mut Stages, skipped: &Path, is_long: bool) -> Result<(), ChoreError> {
    stages.run("set-up", || set_up(is_long))?;
    stages.run("format", check_format)?;
    stages.run("build the tools", guests::build)?;
    stages.run("build and lint the programs and tests", || {
        let build = workspace("build", is_long);
        build
            .words("--bin apex --bin apexd --bin apex-gateway --tests")
            .run()
    })?;
    let build_page = if is_long {
        web::build
    } else {
        web::build_quick
    };
    let page = stages.run("build and lint the page's module", build_page)?;
    stages.run("API documentation", || check_documentation(is_long))?;
    if is_long {
        stages.run("released API", api::run)?;
    }
    stages.run("unit tests of the tools", test_tools)?;
    stages.run("tests, and lints of the tools and scripts", || {
        thread::scope(|scope| {
            let lints = scope.spawn(lint_when_idle);
            let tests = run_tests(skipped, is_long);
            let browser_tests = browser::test(&programs(is_long), &page, "");
            let lints = lints.join().expect("running the lints does not panic")?;
            say(String::from_utf8_lossy(&lints.stdout).trim_end());
            tests.and(browser_tests)?;
            let failure = ChoreError::Lint(vec!["cargo xtask lint".into()]);
            lints.status.success().then_some(()).ok_or(failure)
        })
    })
}

/// Runs `cargo xtask lint` on the time that the tests leave while they wait for their daemons.
fn lint_when_idle() -> Result<Output, ProcessError> {
    let xtask = env::current_exe().unwrap_or_else(|_| files::target().join("release/xtask"));
    let script = r#"exec nice -n 19 "$0" lint 2>&1"#;
    Step::new("sh").arg("-c").arg(script).arg(xtask).capture()
}

fn run_tests(skipped: &Path, is_long: bool) -> Result<(), ProcessError> {
    let tests = workspace("test --no-fail-fast", is_long).env("APEX_SKIPPED", skipped);
    if is_long {
        // Each long test uses the whole machine.
        return tests
            .env("APEX_LONG", "1")
            .words("-- --test-threads=1")
            .run();
    }
    // Integration tests spend much of their time waiting for a daemon.
    let threads = 2 * thread::available_parallelism().map_or(1, usize::from);
    tests.words(&format!("-- --test-threads={threads}")).run()
}

fn programs(is_long: bool) -> PathBuf {
    if is_long {
        files::target().join("release")
    } else {
        quick::programs()
    }
}

fn cargo(words: &str) -> Step {
    Step::new("cargo").words(words).folder(&files::root())
}

/// Returns a cargo command for the whole workspace. Building a crate also runs clippy on it.
///
/// Optimizing apex takes longer than it saves, except in a long run. Everything is built with the
/// simulator's planted bugs, which are off until a test switches one on, to build the core once.
fn workspace(command: &str, is_long: bool) -> Step {
    let step = if is_long {
        cargo(command)
            .arg("--release")
            .env("APEX_BIN", programs(is_long))
    } else {
        quick::cargo(command)
            .words("--config profile.release.debug=false")
            .env("CARGO_INCREMENTAL", "0")
            .env("APEX_UNOPTIMIZED_TESTS", "1")
    };
    step.words("--workspace --features apex-sim/canaries")
        .env("PATH", toolchain::path())
        .env("RUSTC_WORKSPACE_WRAPPER", files::root().join(CLIPPY))
}

/// Only a long run documents every crate, because rustdoc makes cargo check wasmtime again.
fn check_documentation(is_long: bool) -> Result<(), ProcessError> {
    cargo("doc --no-deps --release")
        .words(if is_long {
            "--workspace"
        } else {
            "-p apex-core"
        })
        .env("RUSTDOCFLAGS", "-D warnings")
        .run()
}

fn check_format() -> Result<(), ChoreError> {
    let tools = ["plugins", "tests/guests"].map(|folder| files::root().join(folder));
    for folder in tools
        .into_iter()
        .chain([files::root(), bench::peers_folder()])
    {
        cargo("fmt --all --check").folder(&folder).run()?;
    }
    Ok(())
}

/// Lints and runs the tests of the tools that need no apex.
fn test_tools() -> Result<(), ChoreError> {
    let target = files::target().join("guests-native");
    for folder in guests::packages()? {
        cargo("test --target-dir")
            .arg(&target)
            .env("RUSTC_WORKSPACE_WRAPPER", files::root().join(CLIPPY))
            .env("CLIPPY_CONF_DIR", files::root().join("xtask/lint"))
            .folder(&folder)
            .run()?;
    }
    Ok(guests::test_foreign()?)
}

/// Installs everything that the checks need.
fn set_up(is_long: bool) -> Result<(), ChoreError> {
    toolchain::require(PROGRAMS)?;
    browser::set_up()?;
    toolchain::of("sharing").run_quietly()?;
    let more_servers = if is_long {
        "gopls clangd typescript-language-server tsc ruff pylsp ty vscode yaml-language-server \
         bash-language-server docker-langserver lua-language-server taplo marksman"
    } else {
        ""
    };
    toolchain::of("servers")
        .words("rust-analyzer pyright-langserver")
        .words(more_servers)
        .run_quietly()?;
    need_component("rustfmt", "fmt")?;
    need_component("clippy", "clippy")
}

/// Runs files of cases for the Edit command language.
pub(crate) fn vectors(files: &[OsString]) -> Result<(), ChoreError> {
    let cargo = Step::new("cargo").words("run --release --quiet --package apex-vectors --");
    Ok(files.iter().fold(cargo, Step::arg).run()?)
}

/// Runs worlds of the simulator.
pub(crate) fn sim(words: &[OsString]) -> Result<(), ChoreError> {
    let is_canaries = words.iter().any(|word| word == "--canaries");
    let features = if is_canaries {
        "--features canaries --"
    } else {
        "--"
    };
    let cargo = Step::new("cargo").words("run --release --quiet --package apex-sim");
    let cargo = cargo.words(features);
    Ok(words.iter().fold(cargo, Step::arg).run()?)
}

/// Makes sure of a part of the Rust toolchain.
fn need_component(name: &str, command: &str) -> Result<(), ChoreError> {
    if !Step::new("cargo").arg(command).arg("--version").succeeds() {
        say(&format!("{name} is missing; adding it with rustup"));
        Step::new("rustup").words("component add").arg(name).run()?;
    }
    Ok(())
}
