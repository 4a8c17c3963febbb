//! The costs of file history: in typing, on disk, and to list a file's versions.

use apex_core::protocol::versions::VersionRequest;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use super::BenchError;
use super::keys::{self, Place, Program, SOURCE};
use super::stats::{Samples, now};
use super::table::{Table, figure};
use crate::harness::Home;
use crate::harness::history::{History, store_path};
use crate::harness::home::text;

const FILE_LEN: usize = 100_000;
const CHANGED_LINE_COUNT: usize = 3;

/// Types with history on and off in turns, then stores and lists versions.
///
/// # Errors
/// A key is not shown, or a version is wrong.
pub fn run(rounds: usize, key_count: usize, version_count: usize) -> Result<Table, BenchError> {
    let mut on = Samples::default();
    let mut off = Samples::default();
    for _ in 0..rounds {
        for (value, samples) in [("on", &mut on), ("off", &mut off)] {
            let home = Home::new();
            home.ok(&["new", "main"]);
            home.ok(&["set", "history", value]);
            keys::round_in(
                &home,
                (Program::Apex, Place::Long(FILE_LEN)),
                key_count,
                samples,
            )?;
        }
    }
    let (megabytes, list_ms) = store_and_list(version_count)?;
    let title = format!("history: a file of 100 KB with {version_count} versions");
    let mut table = Table::new(title, &["what", "measured", "goal", "result"]);
    for (what, value, goal) in [
        (
            "key to paint, relative to history off",
            on.median() / off.median(),
            1.05,
        ),
        ("MB on disk", megabytes, 2.0),
        ("ms to list the versions", list_ms, 1000.0 / 60.0),
    ] {
        let result = if value <= goal { "met" } else { "MISSED" };
        table.row([
            what.into(),
            format!("{value:.2}"),
            format!("{goal:.2}"),
            result.into(),
        ]);
    }
    table.remark(format!(
        "key to paint with history: {} µs",
        figure(on.median())
    ));
    Ok(table)
}

fn store_and_list(count: usize) -> Result<(f64, f64), BenchError> {
    let home = Home::new();
    home.ok(&["new", "main"]);
    let mut history = History::connect(&home);
    let mut random = StdRng::seed_from_u64(0);
    let source: String = SOURCE.chars().cycle().take(FILE_LEN).collect();
    let mut lines: Vec<String> = source.split_inclusive('\n').map(Into::into).collect();
    for _ in 0..count {
        for _ in 0..CHANGED_LINE_COUNT {
            let index = random.random_range(0..lines.len());
            lines[index] = format!("    let changed = {:#x};\n", random.random::<u64>());
        }
        let path = text(&home.file("a", lines.concat().as_bytes())).into();
        let stored = history.ask(VersionRequest::Store {
            path,
            reason: "saved".into(),
        });
        stored.map_err(|error| BenchError::Wrong(error.message))?;
    }
    let mut samples = Samples::default();
    for _ in 0..21 {
        let start = now();
        let all = history.list("a");
        samples.push(start.elapsed().as_secs_f64() * 1e3);
        if all.len() != count || history.read("a", all[0].id).text() != lines.concat() {
            return Err(BenchError::Wrong("a version is missing".into()));
        }
    }
    let path = store_path(&home);
    let metadata = path
        .metadata()
        .map_err(|error| BenchError::Read(path, error))?;
    Ok((metadata.len() as f64 / 1e6, samples.median()))
}
