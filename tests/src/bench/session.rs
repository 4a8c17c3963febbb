//! A working session, and all the CPU time that each of its steps causes.
//!
//! The other benches stop at the paint. That hides what timers start after a pause, and what child
//! processes do. Here a step lasts until every process is idle again.
//!
//! Read in this order; a module imports only modules above it.

mod amount;

mod cpu;

mod watched;

mod project;

mod workspace;

mod report;

mod repository;

mod typing;

mod output;

mod replacing;

mod checkouts;

use std::env;

pub use self::amount::Amount;
use self::project::Project;
use self::report::Report;
use self::workspace::Workspace;
use super::BenchError;
use super::table::Table;

/// The numbers of files in the two trees.
const FILE_COUNTS: [usize; 2] = [11_000, 115_000];
/// Names a number of files to measure instead of those.
const FILE_COUNT_VARIABLE: &str = "APEX_BENCH_FILES";

/// Measures at each size, and hands over each table when it is ready, because each takes minutes.
pub(super) fn run_all(mut show: impl FnMut(Table)) -> Result<(), BenchError> {
    let file_counts = chosen_file_counts()?;
    for &file_count in &file_counts {
        show(run(file_count, Amount::FULL)?);
    }

    // In the larger tree, so many checkouts would take too long.
    show(run_checkouts(file_counts[0], Amount::FULL)?);
    Ok(())
}

fn chosen_file_counts() -> Result<Vec<usize>, BenchError> {
    let Ok(chosen) = env::var(FILE_COUNT_VARIABLE) else {
        return Ok(FILE_COUNTS.into());
    };

    let file_count = chosen.parse().map_err(|_| {
        BenchError::Terminal(format!(
            "{FILE_COUNT_VARIABLE} must be a number of files, not `{chosen}`"
        ))
    })?;
    Ok(vec![file_count])
}

/// Measures the CPU time of each step in a tree of `file_count` files.
///
/// # Errors
/// The tree cannot be written, a step has the wrong result, or the programs never become idle.
pub fn run(file_count: usize, amount: Amount) -> Result<Table, BenchError> {
    let project = Project::create(file_count, amount)?;
    let mut workspace = Workspace::open(&project, amount)?;
    let mut report = Report::new(file_count, project.folder_count);

    repository::measure(&mut workspace, &mut report)?;
    typing::measure(&mut workspace, &mut report)?;
    output::measure(&mut workspace, &mut report)?;
    // It comes last because it leaves hundreds of files open.
    replacing::measure(&mut workspace, &mut report)?;

    Ok(report.into_table())
}

/// Measures the daemon's memory while branches are checked out, in a session that does nothing
/// else. Memory from other steps would make the growth look smaller.
///
/// # Errors
/// The tree cannot be written, or the open file does not follow a checkout.
pub fn run_checkouts(file_count: usize, amount: Amount) -> Result<Table, BenchError> {
    let project = Project::create(file_count, amount)?;
    checkouts::create_branches(&project)?;

    let mut workspace = Workspace::open(&project, amount)?;
    checkouts::measure(&mut workspace, file_count)
}
