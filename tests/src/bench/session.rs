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
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;

pub use self::amount::Amount;
use self::project::Project;
use self::report::Report;
use self::workspace::Workspace;
use super::BenchError;
use super::stats::now;
use super::table::Table;
use crate::harness::home::target;

/// The numbers of files in the two trees.
const FILE_COUNTS: [usize; 2] = [11_000, 115_000];
/// Names a number of files to measure instead of those.
const FILE_COUNT_VARIABLE: &str = "APEX_BENCH_FILES";
/// Names the parts to measure, with commas between them.
const PARTS_VARIABLE: &str = "APEX_BENCH_PARTS";
/// The folder of the trees, in the target directory.
const KEPT_TREES: &str = "bench-trees";

/// Some steps of a session, which have a table of their own.
#[derive(Clone, Copy, Debug)]
pub struct Part {
    name: &'static str,
    /// What its figures are.
    unit: &'static str,
    measure: fn(&mut Workspace<'_>, &mut Report) -> Result<(), BenchError>,
}

impl Part {
    /// The parts that follow each other in one session. Replacing comes last because it leaves
    /// hundreds of files open.
    pub const WORK: [Self; 4] = [
        Self::of_cpu("git", repository::measure),
        Self::of_cpu("typing", typing::measure),
        Self::of_cpu("output", output::measure),
        Self::of_cpu("replacing", replacing::measure),
    ];

    /// It needs a session of its own, in which the files have not been opened.
    pub const REWRITING: Self = Self::of_cpu("rewriting", replacing::measure_on_disk);

    /// It needs a session of its own: memory from other parts would make the growth look smaller.
    pub const CHECKOUTS: Self = Self {
        name: "checkouts",
        unit: "the daemon's allocated MiB",
        measure: checkouts::measure,
    };

    const fn of_cpu(
        name: &'static str,
        measure: fn(&mut Workspace<'_>, &mut Report) -> Result<(), BenchError>,
    ) -> Self {
        Self {
            name,
            unit: "CPU milliseconds until idle",
            measure,
        }
    }

    /// Shows its table, with the rows that it has reached even if it fails.
    fn run(
        self,
        workspace: &mut Workspace<'_>,
        show: &mut impl FnMut(Table),
    ) -> Result<(), BenchError> {
        let Self { name, unit, .. } = self;
        let size = workspace.project.size();
        let mut report = Report::new(format!("session, {name}: {unit}, with {size}"));

        let start = now();
        let result = without_panic(|| (self.measure)(workspace, &mut report));
        let ending = if result.is_ok() {
            "took"
        } else {
            "failed after"
        };
        report.remark(format!("{ending} {} s", start.elapsed().as_secs()));

        show(report.into_table());
        result
    }
}

/// Measures at each size, and shows each table when it is ready, because all take minutes.
pub(super) fn run_all(mut show: impl FnMut(Table)) -> Result<(), BenchError> {
    let file_counts = chosen_file_counts()?;
    let work = chosen_parts(&Part::WORK)?;
    let rewriting = chosen_parts(&[Part::REWRITING])?;
    let checkouts = chosen_parts(&[Part::CHECKOUTS])?;

    let kept_trees = target().join(KEPT_TREES);
    let mut measure = |parts, count| run(parts, &kept_trees, count, Amount::FULL, &mut show);

    let mut failures = Vec::new();
    for &file_count in &file_counts {
        failures.extend(measure(&work, file_count));
        failures.extend(measure(&rewriting, file_count));
    }
    // In the larger tree, so many checkouts would take too long.
    failures.extend(measure(&checkouts, file_counts[0]));

    if failures.is_empty() {
        return Ok(());
    }
    let message = format!("these have failed: {}", failures.join(", "));
    Err(BenchError::Terminal(message))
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

/// Returns those of some parts that are to be measured.
fn chosen_parts(parts: &[Part]) -> Result<Vec<Part>, BenchError> {
    let Ok(chosen) = env::var(PARTS_VARIABLE) else {
        return Ok(parts.into());
    };
    let chosen: Vec<_> = chosen.split(',').collect();

    let all = Part::WORK
        .iter()
        .chain([&Part::REWRITING, &Part::CHECKOUTS]);
    let known: Vec<_> = all.map(|part| part.name).collect();
    if let Some(unknown) = chosen.iter().find(|name| !known.contains(name)) {
        let known = known.join(", ");
        let message = format!("{PARTS_VARIABLE} names `{unknown}`, but the parts are {known}");
        return Err(BenchError::Terminal(message));
    }

    let is_chosen = |part: &&Part| chosen.contains(&part.name);
    Ok(parts.iter().filter(is_chosen).copied().collect())
}

/// Measures some parts in a tree of `file_count` files, and returns the names of those that fail.
/// A part that fails leaves files and screen in an unknown state, so the next gets a new session.
#[must_use]
pub fn run(
    parts: &[Part],
    kept_trees: &Path,
    file_count: usize,
    amount: Amount,
    show: &mut impl FnMut(Table),
) -> Vec<String> {
    let mut failures = Vec::new();
    let mut left = parts.iter();

    while !left.as_slice().is_empty() {
        let mut current = None;
        let result = without_panic(|| {
            let start = now();
            let project = Project::open(kept_trees, file_count, amount)?;
            let mut workspace = Workspace::open(&project, amount)?;
            let seconds = start.elapsed().as_secs();
            show(note(format!(
                "session: started in {seconds} s, with {}",
                project.size()
            )));

            left.try_for_each(|part| {
                current = Some(part.name);
                part.run(&mut workspace, show)
            })
        });
        let Err(error) = result else { break };

        let name = format!("{} with {file_count} files", current.unwrap_or("the start"));
        show(note(format!("session: {name} has failed: {error}")));
        failures.push(name);

        // A session that cannot start would fail in the same way again.
        if current.is_none() {
            break;
        }
    }
    failures
}

/// Returns a table that has only a title.
fn note(words: String) -> Table {
    Table::new(words, &[])
}

/// Turns a failed assertion of the harness into an error. The panic has printed its message.
fn without_panic(work: impl FnOnce() -> Result<(), BenchError>) -> Result<(), BenchError> {
    let panicked = |_| Err(BenchError::Terminal("a command has failed".into()));
    catch_unwind(AssertUnwindSafe(work)).unwrap_or_else(panicked)
}
