//! Programs in windows of apex, beside tmux, zellij and a bare terminal: how long a key takes to
//! come back, and how long output takes to pass.

use std::fs;
use std::path::Path;

use portable_pty::CommandBuilder;

use super::BenchError;
use super::keys::{self, built, is_installed};
use super::processes::memory;
use super::stats::{Samples, now};
use super::streams::STREAMS;
use super::table::{Table, figure, ratio};
use super::terminal::Terminal;
use crate::harness::Home;
use crate::harness::home::Daemon;

/// Where a program runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    /// In the terminal itself.
    Bare,
    /// Behind processes that only copy bytes, in as many hops as a UI and the daemon.
    Relay,
    /// In tmux.
    Tmux,
    /// In zellij.
    Zellij,
    /// In a window of apex.
    Window,
}

/// The settings of zellij: one shell, nothing else on the screen, and an end with its terminal.
const ZELLIJ: &[u8] = br#"
show_startup_tips false
show_release_notes false
simplified_ui true
pane_frames false
default_layout "compact"
default_shell "/bin/sh"
on_force_close "quit"
session_serialization false
"#;
const COLUMNS: [&str; 4] = ["what", "where", "median", "beside tmux"];
/// What a shell shows that waits.
const PROMPT: &str = "ready> ";
/// F8 and the command that opens a shell.
const OPEN: [&[u8]; 2] = [b"\x1b[19~", b"Term\r"];

impl Place {
    const fn name(self) -> &'static str {
        match self {
            Self::Bare => "a bare terminal",
            Self::Relay => "a bare relay",
            Self::Tmux => "tmux",
            Self::Zellij => "zellij",
            Self::Window => "a window of apex",
        }
    }

    /// Starts a shell there.
    ///
    /// # Errors
    /// It does not come to show its prompt.
    pub fn start(self, home: &Home) -> Result<Terminal, BenchError> {
        let mut command = match self {
            Self::Bare => CommandBuilder::new("sh"),
            Self::Relay => {
                let shell = format!("PS1='{PROMPT}' exec sh");
                // `script` would outlive its terminal.
                let relay = "stty raw -echo; \
                             cat | setpriv --pdeathsig KILL script -qc \"$0\" /dev/null | cat";
                let mut command = CommandBuilder::new("sh");
                command.args(["-c", relay, shell.as_str()]);
                command
            }
            Self::Tmux => {
                let mut command = CommandBuilder::new("tmux");
                let socket = home.path().join("tmux");
                command.args(["-S".as_ref(), socket.as_os_str()]);
                command.args(["-f", "/dev/null", "new-session", "exec sh"]);
                // Its server ends with the terminal.
                command.args([";", "set", "destroy-unattached", "on"]);
                command
            }
            Self::Zellij => {
                let mut command = CommandBuilder::new("zellij");
                let settings = home.file("zellij.kdl", ZELLIJ);
                command.args(["--config".as_ref(), settings.as_os_str()]);
                command.args(["--session", "bench"]);
                command
            }
            Self::Window => CommandBuilder::new(built("apex")?),
        };
        command.env("SHELL", "/bin/sh");
        command.env("PS1", PROMPT);
        let mut terminal = Terminal::spawn_for(home, command)?;
        if self == Self::Window {
            terminal.until(|screen| screen.find_saved_window().is_some())?;
            terminal.settle(keys::START)?;
            for keys in OPEN {
                terminal.press(keys)?;
                terminal.settle(keys::SILENCE)?;
            }
        }
        terminal.until(|screen| screen.find("ready>").is_some())?;
        terminal.settle(keys::START)?;
        Ok(terminal)
    }
}

/// Starts a daemon whose terminals have the same shell as the others here.
#[must_use]
pub fn daemon(home: &Home) -> Daemon {
    home.daemon_of(|command| {
        command.env("SHELL", "/bin/sh").env("PS1", PROMPT);
    })
}

/// Has a shell print a file, and returns how many seconds that took.
fn print(terminal: &mut Terminal, file: &Path, number: usize) -> Result<f64, BenchError> {
    terminal.press(b"clear\r")?;
    terminal.settle(keys::SILENCE * 5)?;
    let end = format!("end {number}.");
    let start = now();
    // Inside a long wrapped line, the marker could be split over two rows.
    let line = format!(
        "cat {}; printf '\\033[2J\\nend %d.' {number}\r",
        file.display()
    );
    terminal.press(line.as_bytes())?;
    let came = terminal.until(|screen| screen.find(&end).is_some())?;
    terminal.settle(keys::SILENCE * 5)?;
    Ok(came.saturating_duration_since(start).as_secs_f64())
}

/// Types letters into `cat`, on and on as one line, and adds how long each took to come
/// back, in microseconds.
fn type_keys(place: Place, count: usize, samples: &mut Samples) -> Result<(), BenchError> {
    let home = Home::new();
    let mut terminal = place.start(&home)?;
    terminal.press(b"clear; stty raw -echo; printf '> '; exec cat\r")?;
    terminal.until(|screen| screen.find("ready>").is_none() && screen.find("> ").is_some())?;
    terminal.settle(keys::START)?;
    for letter in keys::LETTERS.into_iter().cycle().take(count) {
        terminal.settle(keys::SILENCE)?;
        keys::time_letter(&mut terminal, (letter, letter), samples)?;
    }
    Ok(())
}

/// Returns those of some places whose programs are installed.
fn installed(places: &[Place]) -> Vec<Place> {
    let is_there = |place: &Place| match place {
        Place::Tmux | Place::Zellij => is_installed(place.name()),
        Place::Relay => is_installed("script") && is_installed("setpriv"),
        Place::Bare | Place::Window => true,
    };
    places.iter().copied().filter(is_there).collect()
}

/// Measures how long a key takes to come back, the places in turns.
///
/// # Errors
/// One of them does not show a key.
pub fn run_round_trips(rounds: usize, count: usize) -> Result<Table, BenchError> {
    let title = format!("terminals: {rounds} rounds of {count} keys, µs until one comes back");
    let mut table = Table::new(title, &COLUMNS);
    let places = installed(&[
        Place::Bare,
        Place::Relay,
        Place::Tmux,
        Place::Zellij,
        Place::Window,
    ]);

    let mut all = vec![Samples::default(); places.len()];
    for _ in 0..rounds {
        for (place, samples) in places.iter().zip(&mut all) {
            type_keys(*place, count, samples)?;
        }
    }
    for percent in [50, 99] {
        let of = |samples: &Samples| samples.percentile(percent).unwrap_or(f64::NAN);
        let all: Vec<f64> = all.iter().map(of).collect();
        add_rows(
            &mut table,
            &format!("a key's round trip, p{percent}"),
            &places,
            &all,
        );
    }

    table.remark("goal: within 2x of tmux");
    table.remark("A key is a full round trip through the program, without prediction.");
    Ok(table)
}

/// Measures how long output takes to pass, and `count` keys in a text beside it.
///
/// # Errors
/// One of the places does not show what was printed.
pub fn run(rounds: usize, count: usize, len: usize) -> Result<Table, BenchError> {
    let title = format!(
        "terminals: {rounds} rounds of {} MB of output, MB a second",
        len / 1_000_000
    );
    let mut table = Table::new(title, &COLUMNS);
    let places = installed(&[Place::Bare, Place::Tmux, Place::Zellij, Place::Window]);

    for stream in STREAMS {
        let text = stream.text(len);
        let mut all = Vec::new();
        for place in &places {
            let home = Home::new();
            let file = home.file("output", text.as_bytes());
            let mut terminal = place.start(&home)?;
            let mut samples = Samples::default();
            for number in 0..rounds {
                samples.push(text.len() as f64 / 1e6 / print(&mut terminal, &file, number)?);
            }
            all.push(samples.median());
            fs::remove_file(file).ok();
        }
        add_rows(&mut table, stream.name, &places, &all);
    }
    let (apex, tmux) = super::attach::attach((10 * len) >> 10, 2 * rounds - 1)?;
    let what = format!("ms to paint on attach, {} MB", len / 100_000);
    add_rows(
        &mut table,
        &what,
        &[Place::Tmux, Place::Window],
        &[tmux.median(), apex.median()],
    );
    add_memory(&mut table)?;
    add_typing(&mut table, count)?;
    table.remark("goal: an attach within 3x of tmux.");
    table.remark("goal: output twice as fast as tmux, or within 1.2x of a bare terminal.");
    Ok(table)
}

/// Adds what a terminal holds with 10,000 lines of scrollback, in MiB.
fn add_memory(table: &mut Table) -> Result<(), BenchError> {
    let home = Home::new();
    let daemon = daemon(&home);
    let file = home.file("output", STREAMS[0].text(2_000_000).as_bytes());
    let mut terminal = Place::Window.start(&home)?;
    let before = memory(daemon.pid())?;
    print(&mut terminal, &file, 0)?;
    let held = memory(daemon.pid())? - before;
    let row = ["MiB for 10,000 lines", Place::Window.name()].map(str::to_owned);
    table.row(row.into_iter().chain([figure(held), String::new()]));
    Ok(())
}

/// Adds how long a key takes in a text while a program in another window prints as fast as it can.
fn add_typing(table: &mut Table, count: usize) -> Result<(), BenchError> {
    let mut figures = Vec::new();
    for is_printing in [false, true] {
        let home = Home::new();
        let mut terminal = Place::Window.start(&home)?;
        terminal.press(if is_printing {
            b"yes 0123456789\r"
        } else {
            b"\r"
        })?;
        // Shift-F8 and the command that opens an empty window.
        for keys in [b"\x1b[19;2~".as_slice(), b"New\r"] {
            terminal.press(keys)?;
            terminal.settle(keys::START)?;
        }
        let mut samples = Samples::default();
        let what = ("apex beside output", b"\r".as_slice());
        keys::type_letters(&mut terminal, what, count, &mut samples)?;
        figures.push(samples);
    }
    let tail = |samples: &Samples| samples.percentile(99).unwrap_or(f64::NAN);
    let (alone, beside) = (&figures[0], &figures[1]);
    for (name, of) in [
        ("µs for a key, p50", Samples::median as fn(&Samples) -> f64),
        ("µs for a key, p99", tail),
    ] {
        for (place, samples) in [("a text", alone), ("the same beside `yes`", beside)] {
            let row = [name, place].map(str::to_owned);
            table.row(row.into_iter().chain([figure(of(samples)), String::new()]));
        }
    }
    Ok(())
}

fn add_rows(table: &mut Table, what: &str, places: &[Place], medians: &[f64]) {
    let tmux = places.iter().position(|place| *place == Place::Tmux);
    let tmux = tmux.map_or(f64::NAN, |index| medians[index]);
    for (place, median) in places.iter().zip(medians) {
        let row = [what, place.name()].map(str::to_owned);
        table.row(
            row.into_iter()
                .chain([figure(*median), ratio(*median, tmux)]),
        );
    }
}
