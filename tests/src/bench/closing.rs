//! Measures the CPU time and the delay of keys while closed files are erased from the journal.

use std::fs;
use std::path::Path;
use std::time::Duration;

use super::BenchError;
use super::keys::{self, Place, Program, SOURCE};
use super::processes::{cpu_ms, wait_idle};
use super::stats::Samples;
use super::table::{Table, figure, ratio};
use crate::harness::Home;
use crate::harness::home::text;

const FILE_LEN: usize = 20_000;
const MARK: &str = "the text of a closed file\n";
/// Longer than the daemon waits before it erases.
const QUIET: Duration = Duration::from_secs(4);
/// So many keys take longer than that too.
const KEY_COUNT: usize = 400;

/// Closes `file_count` files in each round, beside a UI with a file of 100 KB.
///
/// # Errors
/// A key is not shown, or the text of a closed file stays in the journal.
pub fn run(rounds: usize, file_count: usize) -> Result<Table, BenchError> {
    let home = Home::new();
    let daemon = home.daemon();
    let mut terminal = Program::Apex.start(&home, Place::Long(100_000))?;
    let mut type_keys = |samples: &mut Samples| {
        let what = (Program::Apex.name(), Program::Apex.line_end());
        keys::type_letters(&mut terminal, what, KEY_COUNT, samples)?;
        terminal.press(what.1)
    };

    // Only the coarse clock counts the threads that have ended, so its readings are added up.
    let (mut closing_ms, mut total_ms) = (0.0, 0.0);
    let [mut calm, mut busy] = <[Samples; 2]>::default();
    for _ in 0..rounds {
        let windows = open(&home, file_count);
        wait_idle(&[daemon.pid()], QUIET)?;
        let start_ms = cpu_ms(daemon.pid())?;

        close(&home, &windows);
        closing_ms += cpu_ms(daemon.pid())? - start_ms;
        wait_idle(&[daemon.pid()], QUIET)?;
        total_ms += cpu_ms(daemon.pid())? - start_ms;
        if is_journaled(&home.path().join("state")) {
            return Err(BenchError::Wrong("a closed file is not erased".into()));
        }

        type_keys(&mut calm)?;
        close(&home, &open(&home, file_count));
        type_keys(&mut busy)?;
    }

    let title = format!("closing {file_count} files, {rounds} times");
    let mut table = Table::new(title, &["what", "with erasing", "without", "ratio"]);
    for (title, own, peer) in [
        ("the daemon's CPU, in ms", total_ms, closing_ms),
        ("a key, in µs", busy.median(), calm.median()),
        ("a slow key, in µs", keys::tail(&busy), keys::tail(&calm)),
    ] {
        table.row([title.into(), figure(own), figure(peer), ratio(own, peer)]);
    }
    table.remark("goals: 1.5x for the CPU, and 1x for keys");
    Ok(table)
}

/// Returns the ids of the windows.
fn open(home: &Home, count: usize) -> Vec<String> {
    let contents = MARK.to_owned() + &String::from_iter(SOURCE.chars().take(FILE_LEN));
    let open = |index| {
        let name = format!("closed-{index}.txt");
        home.ok(&["open", text(&home.file(&name, contents.as_bytes()))]);
        home.window_id(&name)
    };
    (0..count).map(open).collect()
}

fn close(home: &Home, windows: &[String]) {
    for window in windows {
        home.ok(&["window", "-w", window, "del"]);
    }
}

fn is_journaled(path: &Path) -> bool {
    if let Ok(entries) = fs::read_dir(path) {
        return entries.flatten().any(|entry| is_journaled(&entry.path()));
    }
    let is_journal = path
        .extension()
        .is_some_and(|it| it == "log" || it == "checkpoint");
    is_journal && fs::read(path).is_ok_and(|it| String::from_utf8_lossy(&it).contains(MARK))
}
