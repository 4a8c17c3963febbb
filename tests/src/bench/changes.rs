//! Whether small changes are cheap: a scrolled line, and a line that is added to a log.

use std::fmt::Write as _;
use std::fs::File;
use std::io::Write as _;
use std::time::Duration;

use portable_pty::CommandBuilder;

use super::BenchError;
use super::keys::{SILENCE, SOURCE, START, built, source_file, start_bundled_tools};
use super::processes::{cpu_ms, wait_idle};
use super::table::{Table, figure, ratio};
use super::terminal::Terminal;
use crate::harness::Home;

/// The columns and rows of the screen.
const SIZE: (u16, u16) = (120, 40);
const DOWN: &[u8] = b"\x1b[B";
const TO_END: &[u8] = b"\x1b[1;5F";
/// Covers the daemon's later check that a file has really only grown.
const CHECK_DELAY: Duration = Duration::from_secs(11);

/// Measures `count` changes of each kind. The smaller log has `line_count` lines.
///
/// # Errors
/// A program does not show a change.
pub fn run(count: usize, line_count: usize) -> Result<Table, BenchError> {
    let columns = ["work", "apex", "compared with", "ratio", "target"];
    let mut table = Table::new("changes: scrolling, and following a log", &columns);
    let mut row = |work: &str, own: f64, peer: f64, target: &str| {
        table.row([
            work.into(),
            figure(own),
            figure(peer),
            ratio(own, peer),
            target.into(),
        ]);
    };

    let [apex, vim] = scrolled_bytes(count)?;
    row("bytes to scroll a line, beside vim", apex, vim, "3x");

    let small = appended_ms(line_count, count)?;
    let large = appended_ms(100 * line_count, count)?;
    row(
        "daemon ms for a line in a log 100x as large",
        large,
        small,
        "2x",
    );
    Ok(table)
}

/// Returns the bytes that apex and vim write to scroll a Rust file by one line, without colours.
///
/// # Errors
/// One of them does not show the file.
pub fn scrolled_bytes(count: usize) -> Result<[f64; 2], BenchError> {
    let home = Home::new();
    home.file("source.txt", SOURCE.as_bytes());
    let _daemon = home.daemon();
    let measure = |mut command: CommandBuilder| {
        command.arg("source.txt");
        let mut terminal = Terminal::spawn_sized(&home, None, command, SIZE)?;
        terminal.until(|screen| screen.find("use std::io").is_some())?;
        terminal.press(&DOWN.repeat(100))?;
        terminal.until(|screen| screen.find("use std::io").is_none())?;
        terminal.settle(START)?;
        let mut len = 0;
        for _ in 0..count {
            let before = format!("{:?}", terminal.screen());
            terminal.press(DOWN)?;
            terminal.until(|screen| format!("{screen:?}") != before)?;
            terminal.settle(SILENCE)?;
            len += terminal.answer().len();
        }
        Ok::<_, BenchError>(len as f64 / count as f64)
    };
    let vim = ["vim", "-u", "NONE", "-N", "-n", "-c", "set number ruler"].map(Into::into);
    let apex = measure(CommandBuilder::new(built("apex")?))?;
    Ok([apex, measure(CommandBuilder::from_argv(vim.into()))?])
}

/// Returns the daemon's CPU time for each line that another program appends to an open log.
fn appended_ms(line_count: usize, count: usize) -> Result<f64, BenchError> {
    let home = Home::new();
    // This makes the directory a repository.
    source_file(&home);
    let daemon = home.daemon();
    start_bundled_tools(&home);
    home.ok(&["term", "new", "sh"]);

    let mut text = String::new();
    for number in 0..line_count {
        writeln!(text, "2026-01-01 12:00:00 INFO request {number} took 7 ms").ok();
    }
    let path = home.file(&format!("{line_count}.log"), text.as_bytes());
    let command = CommandBuilder::from_argv(vec![built("apex")?.into(), path.clone().into()]);
    let mut ui = Terminal::spawn_for(&home, command)?;
    ui.until(|screen| screen.find("request 1 ").is_some())?;
    let pid = daemon.pid();
    wait_idle(&[pid], 4 * START)?;
    ui.press(TO_END)?;
    ui.until(|screen| {
        screen
            .find(&format!("request {} ", line_count - 1))
            .is_some()
    })?;
    let failed = |error| BenchError::Read(path.clone(), error);
    let mut file = File::options().append(true).open(&path).map_err(failed)?;
    let before = cpu_ms(pid)?;
    for number in 0..count {
        let line = format!("added {number}.");
        file.write_all(format!("{line}\n").as_bytes())
            .map_err(failed)?;
        ui.until(|screen| screen.find(&line).is_some())?;
    }
    ui.pause(CHECK_DELAY)?;
    Ok((cpu_ms(pid)? - before) / count as f64)
}
