//! Checks the costs that do not depend on the machine's load against the recorded ones.

pub mod figures;

mod code;
mod growth;

use std::fs;
use std::io::Write;
use std::path::Path;

use portable_pty::CommandBuilder;

use self::figures::{Figure, Unit};
use super::keys::{SOURCE, built, start_bundled_tools};
use super::processes::{anonymous_memory, wait_idle};
use super::terminal::Terminal;
use super::{BenchError, large};
use crate::harness::Home;

/// The recorded figures, from the root of the repository.
const PATH: &str = "tests/data/costs.txt";
const PROGRAMS: [&str; 2] = ["apexd", "apex"];
const LARGE_LEN: usize = 50_000_000;

/// Measures the costs, and writes them beside the recorded ones.
///
/// # Errors
/// A cost has risen, is not recorded, or cannot be measured.
pub fn check(out: &mut impl Write) -> Result<(), BenchError> {
    let text = fs::read_to_string(PATH).map_err(|error| BenchError::Read(PATH.into(), error))?;
    let recorded = figures::parse(&text).map_err(BenchError::Wrong)?;
    let (table, failures) = figures::compare(&measure()?, &recorded);
    writeln!(out, "{table}").ok();
    if failures.is_empty() {
        return Ok(());
    }
    Err(BenchError::Wrong(format!(
        "{}\nIf that is intended, run `cargo xtask costs --record` and commit {PATH}",
        failures.join("\n")
    )))
}

/// Measures the costs, and replaces the recorded ones.
///
/// # Errors
/// A cost cannot be measured, or the file cannot be written.
pub fn record(out: &mut impl Write) -> Result<(), BenchError> {
    let failed = |error| BenchError::Read(PATH.into(), error);
    // A wrong working directory must not be noticed only after minutes.
    Path::new(PATH).metadata().map_err(failed)?;
    let text = figures::print(&measure()?);
    write!(out, "{text}").ok();
    fs::write(PATH, text).map_err(failed)
}

fn measure() -> Result<Vec<Figure>, BenchError> {
    let mut figures = Vec::new();
    let mut add = |what: &str, unit, values: [f64; 2]| {
        for (program, value) in PROGRAMS.into_iter().zip(values) {
            figures.push(Figure::new(&format!("{what}, {program}"), unit, value));
        }
    };
    for (work, factors) in growth::measure()? {
        add(work, Unit::Growth, factors);
    }
    add(
        "a small project without mapped files",
        Unit::Memory,
        small_project()?,
    );
    for (when, mib) in large::measure(LARGE_LEN)? {
        let what = format!("{} MB {when}", LARGE_LEN / 1_000_000);
        add(&what, Unit::FileMemory, mib);
    }
    for program in PROGRAMS.into_iter().chain(["apex-gateway"]) {
        let mib = code::size(&built(program)?)?;
        figures.push(Figure::new(&format!("code, {program}"), Unit::Code, mib));
    }
    Ok(figures)
}

/// Returns the memory for one Rust file with all bundled tools.
fn small_project() -> Result<[f64; 2], BenchError> {
    let home = Home::new();
    let mut command = CommandBuilder::new(built("apex")?);
    command.arg(home.file("rope.rs", SOURCE.as_bytes()));
    home.commit_files();
    start_bundled_tools(&home);
    home.ok(&["daemon", "stop"]);
    let daemon = home.daemon();
    let mut ui = Terminal::spawn_for(&home, command)?;
    ui.until(|screen| screen.find("use ").is_some())?;
    let pids = [daemon.pid(), ui.pid()?];
    wait_idle(&pids, large::QUIET)?;
    Ok([anonymous_memory(pids[0])?, anonymous_memory(pids[1])?])
}
