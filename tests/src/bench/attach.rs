//! How long it takes to come to a session that runs, to lead it, and to come back to it; what it
//! costs to have sessions. Beside tmux where that does the same.

use std::fmt::Write;
use std::path::Path;

use apex_core::ids::{SERVER, Shard};
use apex_core::model::entry::AttachmentKind;
use apex_core::protocol::Takeover;
use apex_core::replica::client::Client;
use portable_pty::CommandBuilder;
use rustix::process::Signal;

use super::BenchError;
use super::journal::lost;
use super::keys::{built, is_installed};
use super::processes::memory;
use super::stats::{Samples, now, timed};
use super::table::{Table, figure, ratio};
use super::terminal::Terminal;
use crate::harness::home::text;
use crate::harness::{Home, Peer};

/// What stands in the first line of each text.
const SIGN: &str = "the first line";
/// Lengths of the texts, in KiB.
const LENS: [usize; 3] = [10, 1 << 10, 100 << 10];
/// How many sessions there are.
const SESSION_COUNTS: [usize; 3] = [1, 10, 100];

/// How the leader stands that another one takes over from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Leader {
    /// It runs.
    Live,
    /// It was killed.
    Killed,
    /// It was stopped, and its connection stays.
    Stopped,
}

fn milliseconds(seconds: std::time::Duration) -> f64 {
    seconds.as_secs_f64() * 1e3
}

/// Returns how long a program takes to paint the sign, in milliseconds, and the program.
fn painted(home: &Home, command: CommandBuilder) -> Result<(f64, Terminal), BenchError> {
    let start = now();
    let mut terminal = Terminal::spawn_for(home, command)?;
    let end = terminal.until(|screen| screen.find(SIGN).is_some())?;
    Ok((milliseconds(end.saturating_duration_since(start)), terminal))
}

/// A server of tmux for one user.
pub(super) struct Tmux<'a>(pub(super) &'a Home);

impl Tmux<'_> {
    const ARGUMENTS: [&'static str; 4] = ["-L", "bench", "-f", "/dev/null"];

    /// Runs a command of it, and returns what that printed.
    ///
    /// # Errors
    /// It says no.
    pub(super) fn run(&self, arguments: &[&str]) -> Result<String, BenchError> {
        let arguments = [&Self::ARGUMENTS, arguments].concat();
        let mut command = self.0.program(Path::new("tmux"), &arguments);
        let output = command.env("TMUX_TMPDIR", self.0.path()).output();
        let output = output.map_err(|error| BenchError::Read("tmux".into(), error))?;
        if output.status.success() {
            return Ok(String::from_utf8_lossy(&output.stdout).trim().to_owned());
        }
        Err(BenchError::Terminal(format!(
            "tmux: {}",
            String::from_utf8_lossy(&output.stderr)
        )))
    }

    /// Returns the process of the server.
    ///
    /// # Errors
    /// None runs.
    pub(super) fn pid(&self) -> Result<u32, BenchError> {
        let pid = self.run(&["display-message", "-p", "#{pid}"])?;
        pid.parse().map_err(|_| lost("the process of tmux"))
    }

    pub(super) fn attach(&self) -> CommandBuilder {
        let mut command = CommandBuilder::new("tmux");
        command.args(Self::ARGUMENTS);
        command.arg("attach");
        command.env("TMUX_TMPDIR", self.0.path());
        command
    }
}

impl Drop for Tmux<'_> {
    fn drop(&mut self) {
        // It ended already when it is not there.
        drop(self.run(&["kill-server"]));
    }
}

fn text_of(kib: usize) -> String {
    let mut all = format!("{SIGN}\n");
    for number in 0..kib << 4 {
        writeln!(
            all,
            "line {number:>10} of a text that is long enough, and no longer"
        )
        .ok();
    }
    all
}

/// Attaches `rounds` times each to a session of apex with a text of so many KiB, and to one of tmux
/// that shows the same text. In milliseconds to the first line.
///
/// # Errors
/// One of them does not show it.
pub fn attach(kib: usize, rounds: usize) -> Result<(Samples, Samples), BenchError> {
    let home = Home::new();
    let _daemon = home.daemon();
    let path = home.file("bench.txt", text_of(kib).as_bytes());
    home.ok(&["open", text(&path)]);
    let tmux = Tmux(&home);
    let has_tmux = is_installed("tmux");
    if has_tmux {
        // The first line comes last, where tmux shows it.
        let show = format!("cat bench.txt; echo {SIGN}; tmux wait-for -S shown; exec cat");
        tmux.run(&[
            "set",
            "-g",
            "history-limit",
            "2000000",
            ";",
            "new-session",
            "-d",
            &show,
        ])?;
        // It is not timed until it has taken all of the text.
        tmux.run(&["wait-for", "shown"])?;
    }
    let (mut of_apex, mut of_tmux) = (Samples::default(), Samples::default());
    let apex = built("apex")?;
    for _ in 0..rounds {
        let (took, terminal) = painted(&home, CommandBuilder::new(&apex))?;
        of_apex.push(took);
        drop(terminal);
        if has_tmux {
            let (took, terminal) = painted(&home, tmux.attach())?;
            of_tmux.push(took);
            drop(terminal);
        }
    }
    Ok((of_apex, of_tmux))
}

/// Returns how long it takes to lead the text that a screen leads, in milliseconds.
///
/// # Errors
/// There is no such text.
pub fn takeover(leader: Leader) -> Result<f64, BenchError> {
    let home = Home::new();
    let _daemon = home.daemon();
    let path = home.file("bench.txt", text_of(10).as_bytes());
    let mut command = CommandBuilder::new(built("apex")?);
    command.arg(&path);
    let (_, terminal) = painted(&home, command)?;
    let mut watcher = Peer::follow(&home);
    let buffer = watcher.wait_buffer(&path, |_| true);
    let shard = Shard::Buffer(buffer);
    let is_led = |peer: &Peer| peer.leader(shard).is_some_and(|leader| leader != SERVER);
    watcher.wait(|watcher| is_led(watcher).then_some(()));
    match leader {
        Leader::Live => {}
        Leader::Killed => terminal.signal(Signal::KILL)?,
        Leader::Stopped => terminal.signal(Signal::STOP)?,
    }
    let ((), took) = timed(|| {
        let mut ui = Peer::join(&home, AttachmentKind::Ui, Takeover::Watch);
        ui.raw().say(&Client::take_over(false));
        ui.wait(|ui| (ui.leader(shard) == Some(ui.attachment())).then_some(()));
    });
    Ok(took / 1e6)
}

/// Returns how long it takes to come back after the connection was lost, in milliseconds.
///
/// # Errors
/// There is no such session.
pub fn resume(rounds: usize) -> Result<Samples, BenchError> {
    let home = Home::new();
    let _daemon = home.daemon();
    let path = home.file("bench.txt", text_of(1 << 10).as_bytes());
    home.ok(&["open", text(&path)]);
    let mut ui = Peer::join(&home, AttachmentKind::Ui, Takeover::Transfer);
    ui.wait_buffer(&path, |_| true);
    let mut samples = Samples::default();
    for _ in 0..rounds {
        let ((), took) = timed(|| ui.rejoin(&home));
        samples.push(took / 1e6);
    }
    Ok(samples)
}

/// Returns the memory of the daemon, and of tmux, with so many sessions that nobody looks at.
///
/// # Errors
/// They are not there.
pub fn idle(count: usize) -> Result<(f64, f64), BenchError> {
    let home = Home::new();
    let daemon = home.daemon();
    for number in 0..count {
        home.ok(&["new", &format!("s{number}")]);
    }
    let of_apex = memory(daemon.pid())?;
    if !is_installed("tmux") {
        return Ok((of_apex, f64::NAN));
    }
    let tmux = Tmux(&home);
    for _ in 0..count {
        tmux.run(&["new-session", "-d", "exec cat"])?;
    }
    Ok((of_apex, memory(tmux.pid()?)?))
}

/// Measures, and returns the table.
///
/// # Errors
/// As the parts of it.
pub fn run(rounds: usize) -> Result<Table, BenchError> {
    let mut table = Table::new(
        format!("attach: medians of {rounds} rounds"),
        &["", "apex", "tmux", "beside"],
    );
    let mut row = |name: String, apex: f64, tmux: f64| {
        let cells = if tmux.is_nan() {
            [figure(apex), String::new(), String::new()]
        } else {
            [figure(apex), figure(tmux), ratio(apex, tmux)]
        };
        table.row([name].into_iter().chain(cells));
    };
    for kib in LENS {
        let (apex, tmux) = attach(kib, rounds)?;
        let name = format!("ms to the first paint, {kib} KiB");
        row(name, apex.median(), tmux.median());
    }
    for leader in [Leader::Live, Leader::Killed, Leader::Stopped] {
        let mut samples = Samples::default();
        for _ in 0..rounds.min(5) {
            samples.push(takeover(leader)?);
        }
        let name = format!("ms to lead after a screen: {leader:?}").to_lowercase();
        row(name, samples.median(), f64::NAN);
    }
    let name = "ms to be back after a lost connection";
    row(name.into(), resume(rounds)?.median(), f64::NAN);
    for count in SESSION_COUNTS {
        let (apex, tmux) = idle(count)?;
        row(format!("MiB with {count} idle sessions"), apex, tmux);
    }
    table.remark("goal: the first paint within 2x of tmux up to 1024 KiB, and 3x above");
    Ok(table)
}
