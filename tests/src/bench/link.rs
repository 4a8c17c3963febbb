//! Attaching and opening a file over a slow link, with and without hidden bulk data.

use std::fmt::Write as _;
use std::time::Duration;

use portable_pty::CommandBuilder;

use super::BenchError;
use super::keys::built;
use super::stats::{Samples, now};
use super::table::{Table, figure, ratio};
use super::terminal::Terminal;
use crate::harness::Home;
use crate::harness::home::text;
use crate::harness::proxy::Proxy;

const ROUND_TRIP: Duration = Duration::from_millis(200);
/// 2 Mbit/s.
const BYTE_TIME: Duration = Duration::from_micros(4);
/// The time between attaching and opening, in which the hidden file fills the link.
const PAUSE: Duration = Duration::from_secs(2);
/// Alt-X, which opens the command line.
const COMMAND_LINE: &str = "\x1bx";

/// Measures beside a hidden file of `hidden_len` bytes, and returns the table.
///
/// # Errors
/// The UI does not show a file.
pub fn run(rounds: usize, hidden_len: usize) -> Result<Table, BenchError> {
    let title = format!("link: ms at 2 Mbit/s and a 200 ms round trip, medians of {rounds} rounds");
    let mut table = Table::new(title, &["what", "quiet", "busy", "ratio"]);
    let quiet = measure(rounds, None)?;
    let busy = measure(rounds, Some(hidden_len))?;
    for (index, what) in ["attach and type", "open a file"].into_iter().enumerate() {
        let quiet = quiet[index].median();
        let busy = busy[index].median();
        table.row([what.into(), figure(quiet), figure(busy), ratio(busy, quiet)]);
    }
    let megabytes = hidden_len / 1_000_000;
    table.remark(format!(
        "busy: beside a hidden terminal that prints and a hidden {megabytes} MB file"
    ));
    table.remark("goal: at most 1.5x");
    Ok(table)
}

/// Returns the times to attach and to open a file.
fn measure(rounds: usize, hidden_len: Option<usize>) -> Result<[Samples; 2], BenchError> {
    let home = Home::new();
    let _daemon = home.daemon();
    if let Some(len) = hidden_len {
        home.ok(&["open", text(&home.file("hidden.log", log(len).as_bytes()))]);
        home.ok(&["term", "new", "base64 /dev/urandom"]);
    }
    home.ok(&["open", text(&home.file("first", b"contents\n"))]);
    let proxy = Proxy::narrow(&home, ROUND_TRIP, BYTE_TIME);
    let apex = built("apex")?;
    let script = format!(
        "#!/bin/sh\n[ \"$1\" = -G ] || APEX_RUNTIME_DIR='{}' exec '{}' proxy --no-start\n",
        text(proxy.runtime()),
        text(&apex)
    );
    home.add_program("ssh", &script);
    let mut attaching = Samples::default();
    let mut opening = Samples::default();
    for round in 0..rounds {
        let mut command = CommandBuilder::new(&apex);
        command.args(["--ssh", "slow.invalid"]);
        let start = now();
        let mut terminal = Terminal::spawn_for(&home, command)?;
        // An excerpt is painted early. Only a typed key shows that the UI has attached.
        terminal.until(|screen| screen.find("contents").is_some())?;
        terminal.press(b"!")?;
        let end = terminal.until(|screen| screen.find("!contents").is_some())?;
        attaching.push((end - start).as_secs_f64() * 1e3);

        let sign = format!("contents of file {round}");
        let name = format!("file{round}");
        home.file(&name, format!("{sign}\n{}", log(10_000)).as_bytes());
        terminal.press(format!("{COMMAND_LINE}New {name}").as_bytes())?;
        terminal.pause(PAUSE)?;
        let start = now();
        terminal.press(b"\r")?;
        let end = terminal.until(|screen| screen.find(&sign).is_some())?;
        opening.push((end - start).as_secs_f64() * 1e3);
        // The next round starts in this file, once the daemon knows of its window.
        home.wait_window_id(&name);
        terminal.pause(ROUND_TRIP)?;
    }
    Ok([attaching, opening])
}

/// Returns a text that compresses about as well as source code.
fn log(len: usize) -> String {
    let mut log = String::new();
    while log.len() < len {
        let id = (log.len() as u64).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        writeln!(log, "INFO request {id:016x} was handled").ok();
    }
    log
}
