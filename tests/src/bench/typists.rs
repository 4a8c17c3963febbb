//! The time from a key to its character on the screen, while other UIs are attached.

use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use portable_pty::CommandBuilder;

use super::BenchError;
use super::keys::{LETTERS, SIGN, built};
use super::stats::{Samples, now};
use super::table::{Table, figure, ratio};
use super::terminal::Terminal;
use crate::harness::proxy::Proxy;
use crate::harness::{Home, Peer};

/// The pauses between keys. They differ so that the two typists do not keep in step.
const PAUSE: Duration = Duration::from_millis(100);
const OTHER_PAUSE: Duration = Duration::from_millis(93);
/// The other typist's keys, which include none of [`LETTERS`].
const OTHER_WORDS: &str = "qxw wq ";
const CTRL_HOME: &[u8] = b"\x1b[1;5H";
const CTRL_END: &[u8] = b"\x1b[1;5F";

/// The size of a run.
#[derive(Clone, Copy, Debug)]
pub struct Amount {
    /// How often each situation is measured.
    pub rounds: usize,
    /// The keys of a round. They must fit on one row.
    pub key_count: usize,
    /// The number of idle UIs.
    pub idle_count: usize,
    /// The round trip between each typist and the daemon.
    pub round_trip: Duration,
}

impl Amount {
    /// The run that the documentation reports.
    pub const FULL: Self = Self {
        rounds: 3,
        key_count: 60,
        idle_count: 8,
        round_trip: Duration::from_millis(200),
    };
}

/// The other UIs of the session.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Company {
    Nobody,
    OtherBuffer,
    SameBuffer,
    Idle,
}

impl Company {
    const ALL: [Self; 4] = [
        Self::Nobody,
        Self::OtherBuffer,
        Self::SameBuffer,
        Self::Idle,
    ];

    /// Returns its name, and the most that a key may take relative to typing alone.
    fn describe(self, amount: Amount) -> (String, Option<f64>) {
        match self {
            Self::Nobody => ("nobody".into(), None),
            Self::OtherBuffer => ("a typist in another buffer".into(), Some(1.5)),
            Self::SameBuffer => ("a typist in the same buffer".into(), Some(1.5)),
            Self::Idle => (format!("{} idle UIs", amount.idle_count), Some(1.25)),
        }
    }
}

/// Measures the situations in turns.
///
/// # Errors
/// A key is not shown, or a typist's text does not reach the daemon whole.
pub fn run(amount: Amount) -> Result<Table, BenchError> {
    let mut all = Company::ALL.map(|company| (company, Samples::default()));
    for _ in 0..amount.rounds {
        for (company, samples) in &mut all {
            round(*company, amount, samples)?;
        }
    }
    let title = format!(
        "typists: µs from key to painted cell, with a round trip of {} ms",
        amount.round_trip.as_millis()
    );
    let mut table = Table::new(title, &["beside", "p50", "p99", "p50 relative to alone"]);
    let alone = all[0].1.median();
    for (company, samples) in &all {
        let ((name, goal), p50) = (company.describe(amount), samples.median());
        if let Some(goal) = goal {
            let result = if p50 <= goal * alone { "met" } else { "MISSED" };
            table.remark(format!("goal: beside {name} at most {goal:.2}: {result}"));
        }
        let p99 = samples.percentile(99).unwrap_or(f64::NAN);
        table.row([name, figure(p50), figure(p99), ratio(p50, alone)]);
    }
    Ok(table)
}

fn round(company: Company, amount: Amount, samples: &mut Samples) -> Result<(), BenchError> {
    let home = Home::new();
    let _daemon = home.daemon();
    let proxy = Proxy::slow(&home, amount.round_trip);
    let source = format!(" {SIGN}{}", "\n".repeat(12));
    let [path, other_path] = ["a.txt", "b.txt"].map(|name| home.file(name, source.as_bytes()));
    let other_path = match company {
        Company::Nobody | Company::Idle => None,
        Company::OtherBuffer => Some(&other_path),
        Company::SameBuffer => Some(&path),
    };
    let idle_count = if company == Company::Idle {
        amount.idle_count
    } else {
        0
    };
    // They show the typist's file over fast links, so each paints every key while it is timed.
    let idle = (0..idle_count).map(|_| start(&home, None, &path));
    let _idle = idle.collect::<Result<Vec<_>, _>>()?;
    // The other typist starts first and never pauses, and so keeps the lease of their buffer.
    let other = other_path.map(|path| start(&home, Some(&proxy), path));
    let mut other = other.transpose()?;
    let is_over = AtomicBool::new(false);
    let (timed, other_text) = std::thread::scope(|scope| {
        let typing = other
            .as_mut()
            .map(|it| scope.spawn(|| keep_typing(it, &is_over)));
        let timed = start(&home, Some(&proxy), &path).and_then(|mut terminal| {
            let line = time_keys(&mut terminal, amount, samples)?;
            Ok((terminal, line))
        });
        is_over.store(true, Ordering::Relaxed);
        (
            timed,
            typing.map(|it| it.join().expect("typing does not panic")),
        )
    });
    let ((_terminal, line), mut peer) = (timed?, Peer::follow(&home));
    for (path, text) in other_path
        .zip(other_text.transpose()?)
        .into_iter()
        .chain([(&path, line)])
    {
        peer.wait_buffer(path, |buffer| buffer.text().to_string().contains(&text));
    }
    Ok(())
}

/// Starts a UI on a file, and waits until it shows that.
fn start(home: &Home, proxy: Option<&Proxy>, path: &Path) -> Result<Terminal, BenchError> {
    let mut command = CommandBuilder::new(built("apex")?);
    command.arg(path);
    let mut terminal = Terminal::spawn_through(home, proxy, command)?;
    terminal.until(|screen| screen.find(SIGN).is_some())?;
    Ok(terminal)
}

/// Types a line of letters and times each. Returns the line.
fn time_keys(
    terminal: &mut Terminal,
    amount: Amount,
    samples: &mut Samples,
) -> Result<String, BenchError> {
    // The first key waits for the end of the start-up, and is not counted.
    let mut line = String::from("#");
    terminal.press(&[CTRL_HOME, line.as_bytes()].concat())?;
    terminal.until(|screen| screen.find(&line).is_some())?;
    terminal.pause(amount.round_trip * 4)?;
    for letter in LETTERS.into_iter().cycle().take(amount.key_count) {
        terminal.pause(PAUSE)?;
        line.push(letter);
        let start = now();
        terminal.press(letter.to_string().as_bytes())?;
        let end = terminal.until(|screen| screen.find(&line).is_some())?;
        samples.push(end.saturating_duration_since(start).as_secs_f64() * 1e6);
    }
    Ok(line)
}

/// Types at the end of the file until `is_over`. Returns the text.
fn keep_typing(terminal: &mut Terminal, is_over: &AtomicBool) -> Result<String, BenchError> {
    let keys = OTHER_WORDS.chars().cycle();
    let mut text = String::new();
    terminal.press(CTRL_END)?;
    for key in keys.take_while(|_| !is_over.load(Ordering::Relaxed)) {
        terminal.press(key.to_string().as_bytes())?;
        text.push(key);
        terminal.pause(OTHER_PAUSE)?;
    }
    Ok(text)
}
