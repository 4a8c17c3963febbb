//! `cargo xtask test`: all that must hold before a change goes in.

use std::ffi::OsString;
use std::path::Path;

use crate::ChoreError;
use crate::bench;
use crate::dist;
use crate::files;
use crate::guests;
use crate::lint;
use crate::process::Step;
use crate::say::say;
use crate::toolchain;

/// The programs that the checks need. They are installed together, so that sudo is needed once.
const PROGRAMS: &str = "bash cc go gzip less make node npm openssl python3 setpriv sha256sum \
                        shellcheck strip tar rg tmux git top vim fish ssh /usr/sbin/sshd";

/// Runs every check, the quick ones first, and stops at the first that fails. A long run gives the
/// tests that take their time from `APEX_LONG` all they want.
pub(crate) fn run(is_long: bool) -> Result<(), ChoreError> {
    let root = files::root();
    set_up(is_long)?;
    let cargo = |words| Step::new("cargo").words(words).folder(&root);

    part("format");
    cargo("fmt --all --check").run()?;
    let mut folders = guests::folders()?;
    folders.push(bench::peers_folder());
    for folder in folders {
        Step::new("cargo")
            .words("fmt --all --check")
            .folder(&folder)
            .run()?;
    }
    part("tools");
    guests::build()?;
    part("lints");
    cargo("clippy --workspace --all-targets --release -- -D warnings").run()?;
    lint::run()?;
    part("documentation");
    cargo("doc --no-deps --workspace --release")
        .env("RUSTDOCFLAGS", "-D warnings")
        .run()?;
    part("unit tests of the bundled tools");
    for folder in guests::folders()? {
        if folder.join("src").is_dir() {
            test_natively(&folder)?;
        }
    }
    guests::test_foreign()?;
    part("tests");
    // The tests run the programs themselves, which `cargo test` would not build for them.
    dist::build_programs()?;
    let skipped = files::target().join("skipped-tests");
    files::write_if_changed(&skipped, b"")?;
    let tests = cargo("test --workspace --release --no-fail-fast").env("APEX_SKIPPED", &skipped);
    if is_long {
        // One after the other: each takes all that the machine has.
        tests.env("APEX_LONG", "1").words("-- --test-threads=1")
    } else {
        tests
    }
    .run()?;
    part("bugs that the simulator must find");
    // The whole workspace, for the same features of all other packages, and so none is built twice.
    let canaries = "test --release --workspace --features apex-sim/canaries --test canaries";
    cargo(canaries)
        // It is built for this alone, and need not be fast.
        .words("--config profile.release.package.apex-core.codegen-units=16")
        .env("APEX_LONG", if is_long { "1" } else { "" })
        .run()?;
    match files::read_or_empty(&skipped)?.trim_end() {
        "" => say("every check passed"),
        tests => say(&format!(
            "no check failed, but these tests could not run:\n{tests}"
        )),
    }
    Ok(())
}

/// Installs everything that the checks need.
fn set_up(is_long: bool) -> Result<(), ChoreError> {
    toolchain::require(PROGRAMS)?;
    toolchain::of("sharing").run_quietly()?;
    let more_servers = if is_long {
        "gopls clangd typescript"
    } else {
        ""
    };
    toolchain::of("servers")
        .words("rust-analyzer pyright")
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

/// The tests of a bundled tool that need no apex.
fn test_natively(folder: &Path) -> Result<(), ChoreError> {
    let target = files::target().join("guests-native");
    let tests = Step::new("cargo").words("test --target-dir").arg(target);
    tests.folder(folder).run().map_err(ChoreError::Process)
}

/// Makes sure of a part of the Rust toolchain.
fn need_component(name: &str, command: &str) -> Result<(), ChoreError> {
    if !Step::new("cargo").arg(command).arg("--version").succeeds() {
        say(&format!("{name} is missing; adding it with rustup"));
        Step::new("rustup").words("component add").arg(name).run()?;
    }
    Ok(())
}

fn part(name: &str) {
    say(&format!("---- {name} ----"));
}
