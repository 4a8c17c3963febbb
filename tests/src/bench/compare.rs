//! The time from `Compare` to the painted comparison of two long files, beside `git diff`.

use std::path::Path;

use portable_pty::CommandBuilder;

use super::BenchError;
use super::keys::{self, START};
use super::stats::{Samples, now};
use super::table::{Table, figure, ratio};
use super::terminal::Terminal;
use crate::harness::Home;

/// Compares files of `line_count` lines, which are not open beforehand.
///
/// # Errors
/// Git is missing, or the view does not show the right number of changes.
pub fn run(rounds: usize, line_count: usize) -> Result<Table, BenchError> {
    let mut table = Table::new(
        format!("compare: milliseconds for two files of {line_count} lines"),
        &["changes", "apex", "git diff", "ratio", "a key in the view"],
    );
    for distance in [1000, 20] {
        let mut samples: [Samples; 3] = Default::default();
        for _ in 0..rounds {
            measure(line_count, distance, &mut samples)?;
        }
        let [apex, git, key] = samples.map(|it| it.median());
        table.row([
            (line_count / distance).to_string(),
            figure(apex),
            figure(git),
            ratio(apex, git),
            figure(key),
        ]);
    }
    table.remark("goal: at most 2x");
    Ok(table)
}

fn measure(
    line_count: usize,
    distance: usize,
    [apex, git, key]: &mut [Samples; 3],
) -> Result<(), BenchError> {
    let home = Home::new();
    for name in ["old", "new"] {
        let lines = (1..=line_count).map(|number| {
            let word = if number.is_multiple_of(distance) {
                name
            } else {
                "same"
            };
            format!("    let value_{number} = compute({word}, {number});\n")
        });
        home.file(name, Vec::from_iter(lines).concat().as_bytes());
    }
    let mut command = CommandBuilder::new(keys::built("apex")?);
    command.arg(home.file("start", b"READY\n"));
    let mut terminal = Terminal::spawn_for(&home, command)?;
    terminal.until(|screen| screen.find("READY").is_some())?;
    terminal.press(b"\x1b[19~Compare old new")?;
    let summary = format!("change 1 of {}", line_count / distance);
    for (keys, text, samples) in [(b"\r", summary.as_str(), apex), (b"#", "#  ", key)] {
        terminal.settle(START)?;
        let start = now();
        terminal.press(keys)?;
        let end = terminal.until(|screen| screen.find(text).is_some())?;
        samples.push(end.saturating_duration_since(start).as_secs_f64() * 1e3);
    }
    terminal.settle(START)?;
    let mut command = home.program(Path::new("git"), &["diff", "--no-index", "old", "new"]);
    let start = now();
    command
        .output()
        .map_err(|error| BenchError::Read("git".into(), error))?;
    git.push(start.elapsed().as_secs_f64() * 1e3);
    Ok(())
}
