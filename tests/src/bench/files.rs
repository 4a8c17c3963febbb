//! Whether opening a file costs more when many are open.

use std::time::Duration;

use portable_pty::CommandBuilder;

use super::keys::{self, SIGN, START};
use super::stats::Samples;
use super::table::{Table, figure, ratio};
use super::terminal::Terminal;
use super::{BenchError, processes};
use crate::harness::Home;
use crate::harness::home::text;

const BATCH_COUNT: usize = 4;
const QUIET: Duration = Duration::from_millis(100);

/// How a session differs from one UI with panes and files in its project.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Situation {
    /// It does not.
    Plain,
    /// All bundled tools run.
    Tools,
    /// The layout is `columns`.
    Columns,
    /// The files are outside the project.
    Outside,
    /// Another UI is attached.
    SecondUi,
}

/// Opens four batches of `count` files in each situation.
///
/// # Errors
/// A file is not shown.
pub fn run(rounds: usize, count: usize) -> Result<Table, BenchError> {
    let total = count * BATCH_COUNT;
    let title = format!("files: CPU ms of the daemon and the UIs for {count} of {total} opens");
    let mut table = Table::new(title, &["situation", "first", "last", "growth"]);
    for (name, situation) in [
        ("no tools", Situation::Plain),
        ("all tools", Situation::Tools),
        ("columns", Situation::Columns),
        ("outside the project", Situation::Outside),
        ("a second UI", Situation::SecondUi),
    ] {
        let mut samples = <[Samples; 2]>::default();
        for _ in 0..rounds {
            let [first, .., last] = measure(situation, count)?;
            samples[0].push(first);
            samples[1].push(last);
        }
        let [first, last] = samples.map(|it| it.median());
        table.row([name.into(), figure(first), figure(last), ratio(last, first)]);
    }
    table.remark("goal: growth of at most 1.2x");
    Ok(table)
}

/// Returns the milliseconds of CPU time for each batch.
///
/// # Errors
/// A file is not shown.
pub fn measure(situation: Situation, count: usize) -> Result<[f64; BATCH_COUNT], BenchError> {
    let home = Home::new();
    let daemon = home.daemon();
    let outside = Home::new();
    let owner = if situation == Situation::Outside {
        &outside
    } else {
        &home
    };
    let line = |number: usize| format!("file {number} is open");
    let write = |number: usize| {
        owner.file(
            &format!("{number:04}.txt"),
            (line(number) + "\n").repeat(20).as_bytes(),
        )
    };
    let paths: Vec<_> = (0..count * BATCH_COUNT).map(write).collect();
    let first = home.file("first.txt", SIGN.as_bytes());
    home.commit_files();
    if situation == Situation::Tools {
        keys::start_bundled_tools(&home);
    }
    let mut uis = Vec::new();
    let mut pids = Vec::new();
    for _ in 0..=usize::from(situation == Situation::SecondUi) {
        let mut command = CommandBuilder::new(keys::built("apex")?);
        command.arg(&first);
        let mut ui = Terminal::spawn_for(&home, command)?;
        ui.until(|screen| screen.find(SIGN).is_some())?;
        ui.settle(START)?;
        pids.push(ui.pid()?);
        // The latest one leads, and so shows the files.
        uis.insert(0, ui);
    }
    pids.push(daemon.pid());
    if situation == Situation::Columns {
        home.ok(&["set", "layout", "columns"]);
    }
    let spent = || -> Result<f64, BenchError> {
        processes::wait_idle(&pids, QUIET)?;
        pids.iter().map(|pid| processes::cpu_ms(*pid)).sum()
    };
    let mut costs = [0.0; BATCH_COUNT];
    for (index, batch) in paths.chunks(count).enumerate() {
        let before = spent()?;
        let mut arguments = vec!["open"];
        arguments.extend(batch.iter().map(|path| text(path)));
        home.ok(&arguments);
        let last = line((index + 1) * count - 1);
        uis[0].until(|screen| screen.find(&last).is_some())?;
        costs[index] = spent()? - before;
    }
    Ok(costs)
}
