//! How long it takes from the press of a key to the cell that shows it.
//!
//! All in one kind of terminal: a raw `cat` (what the machine can do at best), the editors that are
//! installed, without any configuration, and apex with its daemon and the tool `tidy`.

use std::fs::File;
use std::io::{BufWriter, Write as _};
use std::path::PathBuf;
use std::time::Duration;

use portable_pty::CommandBuilder;

use super::BenchError;
use super::stats::{Samples, now};
use super::table::{Table, figure, ratio};
use super::terminal::Terminal;
use crate::harness::screen::Screen;
use crate::harness::{Home, Peer};

/// What is typed: letters that differ from their neighbours.
pub(super) const LETTERS: [char; 6] = ['o', 'v', 'y', 'z', 'j', 'k'];
/// Letters of a line.
const LINE_LEN: usize = 50;
/// The file that is typed in.
const FILE: &str = "bench.txt";
/// What stands in the first line of long files.
pub(super) const SIGN: &str = "the first line";
/// Bytes of the others.
const LONG_LINE_LEN: usize = 100;
pub(super) const SOURCE: &str = include_str!("../../cases/source/rope.rs.txt");
const BUNDLED_TOOLS: [&str; 8] = [
    "syntax", "find", "git", "lsp", "tidy", "fmt", "watch", "tree",
];
/// Nothing may come for this long before the next key.
pub(super) const SILENCE: Duration = Duration::from_millis(10);
/// Nothing may come for this long before the first key: start-up is over.
pub(super) const START: Duration = Duration::from_millis(700);

/// A program that echoes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Program {
    /// `cat` on a terminal in raw mode.
    Cat,
    /// `vim -u NONE -N`.
    Vim,
    /// `nvim -u NONE`.
    Nvim,
    /// `kak -n`.
    Kak,
    /// apex.
    Apex,
}

/// What it is typed in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    /// A new file.
    New,
    /// The first line of a file of so many bytes.
    Long(usize),
    /// The same while the file is read, where a program shows it before it has all of it.
    Reading(usize),
    /// A new file among so many windows of apex.
    Windows(usize),
    /// A new file that fills its column, with this many files open in all.
    Files(usize),
    /// The first line of a Rust file, with all of apex's bundled tools or with vim's `syntax on`.
    Source,
    /// The first line of a file of 1,000 blocks, beside a tool that can decorate them.
    Blocks {
        /// Whether each block is folded and has an inline hint.
        is_decorated: bool,
    },
}

impl Place {
    fn name(self) -> String {
        match self {
            Self::New => "a new file".into(),
            Self::Long(len) => format!("a file of {} MB", len / 1_000_000),
            Self::Reading(len) => format!("{} MB, while they are read", len / 1_000_000),
            Self::Windows(count) => format!("{count} windows"),
            Self::Files(count) => format!("{count} open files"),
            Self::Source => "Rust, tools or syntax on".into(),
            Self::Blocks { is_decorated: true } => "1,000 folds and 1,000 hints".into(),
            Self::Blocks { .. } => "the same file without them".into(),
        }
    }
}

impl Program {
    /// All of them.
    pub const ALL: [Self; 5] = [Self::Cat, Self::Vim, Self::Nvim, Self::Kak, Self::Apex];

    /// Its name, and its arguments before that of a file.
    const fn words(self) -> (&'static str, &'static [&'static str]) {
        match self {
            Self::Cat => ("sh", &["-c", "stty raw -echo; printf '> '; exec cat"]),
            Self::Vim => ("vim", &["-u", "NONE", "-N"]),
            Self::Nvim => ("nvim", &["-u", "NONE"]),
            Self::Kak => ("kak", &["-n"]),
            Self::Apex => ("apex", &[]),
        }
    }

    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Cat => "cat, raw",
            Self::Vim | Self::Nvim | Self::Kak | Self::Apex => self.words().0,
        }
    }

    /// Returns whether it is installed.
    #[must_use]
    pub fn is_there(self) -> bool {
        self == Self::Apex || is_installed(self.words().0)
    }

    /// Returns whether it has such a place.
    fn has(self, place: Place) -> bool {
        match place {
            Place::New => true,
            Place::Long(_) => self != Self::Cat,
            Place::Source => matches!(self, Self::Vim | Self::Apex),
            Place::Windows(_) | Place::Files(_) | Place::Reading(_) | Place::Blocks { .. } => {
                self == Self::Apex
            }
        }
    }

    /// Starts it in a user's directories.
    pub(super) fn start(self, home: &Home, place: Place) -> Result<Terminal, BenchError> {
        let (name, arguments) = self.words();
        let mut command = match self {
            Self::Apex => CommandBuilder::new(built(name)?),
            _ => CommandBuilder::new(name),
        };
        command.args(arguments);
        if (self, place) == (Self::Vim, Place::Source) {
            command.args(["-c", "syntax on"]);
        }
        let path = match place {
            Place::Source => source_file(home),
            Place::Blocks { .. } => blocks_file(home),
            Place::Long(len) | Place::Reading(len) => long_file(home, FILE, len)?,
            Place::New | Place::Windows(_) | Place::Files(_) => home.file(FILE, b""),
        };
        if let Place::Windows(count) | Place::Files(count) = place {
            open_other_files(home, count);
        }
        if self != Self::Cat {
            command.arg(path);
        }
        let mut terminal = Terminal::spawn_for(home, command)?;
        if matches!(place, Place::Files(_)) {
            // Alt-F zooms, so the same text is visible for any count and either layout.
            terminal.until(|screen| screen.find_saved_window().is_some())?;
            terminal.press(b"\x1bf")?;
        }
        let sign = match (self, place) {
            (Self::Cat, _) => "> ",
            (_, Place::Long(_) | Place::Reading(_) | Place::Source | Place::Blocks { .. }) => SIGN,
            // Its name stands in the window's tag, the others' last row.
            _ => FILE,
        };
        terminal.until(|screen| screen.find(sign).is_some())?;
        if place == (Place::Blocks { is_decorated: true }) {
            decorate_blocks(home, &mut terminal)?;
        }
        terminal.settle(START)?;
        if matches!(place, Place::Long(_)) {
            // Other programs show nothing before.
            terminal.until(|screen| screen.find("this file is being read").is_none())?;
            terminal.settle(START)?;
        }
        if matches!(self, Self::Vim | Self::Nvim | Self::Kak) {
            terminal.press(b"i")?;
            terminal.settle(START)?;
        }
        // The first key takes greetings away and changes the tag of apex: it is not counted.
        terminal.press(b"#")?;
        terminal.until(|screen| screen.find("#").is_some())?;
        terminal.settle(START)?;
        Ok(terminal)
    }

    /// What ends a line.
    pub(super) const fn line_end(self) -> &'static [u8] {
        match self {
            Self::Cat => b"\r\n",
            Self::Vim | Self::Nvim | Self::Kak | Self::Apex => b"\r",
        }
    }
}

/// Commits a Rust file. Its blank lines keep a completion menu from covering counted letters.
pub(super) fn source_file(home: &Home) -> PathBuf {
    let text = format!(" // {SIGN}{}{SOURCE}", "\n".repeat(14));
    let path = home.file("bench.rs", text.as_bytes());
    home.commit_files();
    path
}

/// Opens files until there will be `count` with the one that is typed in.
fn open_other_files(home: &Home, count: usize) {
    let files: Vec<_> = (1..count)
        .map(|number| home.file(&number.to_string(), b""))
        .collect();
    for batch in files.chunks(100) {
        let mut arguments = vec!["open"];
        arguments.extend(batch.iter().map(|file| crate::harness::home::text(file)));
        home.ok(&arguments);
    }
}

fn blocks_file(home: &Home) -> PathBuf {
    let blocks = (0..1000).map(|number| format!("item {number} {{\n    first\n    last\n}}\n\n"));
    let text = format!("{SIGN}\n{}", blocks.collect::<String>());
    home.file(FILE, text.as_bytes())
}

fn decorate_blocks(home: &Home, terminal: &mut Terminal) -> Result<(), BenchError> {
    let window = Peer::follow(home).wait(|peer| {
        peer.state().meta().tool_of("Call")?;
        let (buffer, _) = peer.buffer(&home.files().join(FILE))?;
        peer.state().windows_of(buffer).next()
    });
    let window = window.to_string();
    home.ok(&["window", "-w", &window, "exec", "Call decorate,blocks"]);
    terminal.until(|screen| screen.find("hint {  … 3 lines").is_some())?;
    Ok(())
}

pub(super) fn start_bundled_tools(home: &Home) {
    home.ok(&["trust"]);
    home.ok(&["new", "main"]);
    for tool in BUNDLED_TOOLS {
        home.add_tool(tool);
        home.wait_tool(tool, |tool| tool["state"] == "running");
    }
}

/// Writes a file of so many bytes, with [`SIGN`] in its first line.
///
/// # Errors
/// The system refuses.
pub(super) fn long_file(home: &Home, name: &str, len: usize) -> Result<PathBuf, BenchError> {
    let path = home.file(name, b"");
    let wrong = |error| BenchError::Read(path.clone(), error);
    let mut file = BufWriter::new(File::create(&path).map_err(wrong)?);
    let rest = "x".repeat(LONG_LINE_LEN - 21);
    writeln!(file, "{SIGN}").map_err(wrong)?;
    for number in 0..len / LONG_LINE_LEN {
        writeln!(file, "{number:>12} {rest} error").map_err(wrong)?;
    }
    file.flush().map_err(wrong)?;
    drop(file);
    Ok(path)
}

/// Returns whether a program is installed.
#[must_use]
pub fn is_installed(name: &str) -> bool {
    let path = std::env::var_os("PATH").unwrap_or_default();
    std::env::split_paths(&path).any(|folder| folder.join(name).is_file())
}

/// Returns a program that was built beside this one.
pub(super) fn built(name: &str) -> Result<PathBuf, BenchError> {
    let here = std::env::current_exe().map_err(|error| BenchError::Read(name.into(), error))?;
    let chosen = std::env::var_os("APEX_BIN").map(PathBuf::from);
    let mut folders = chosen
        .as_deref()
        .into_iter()
        .chain(here.ancestors().skip(1).take(2))
        .map(|folder| folder.join(name));
    folders.find(|path| path.is_file()).ok_or_else(|| {
        BenchError::Terminal(format!("{name} is not built; run `cargo xtask bench`"))
    })
}

/// Types `count` letters into a program and adds how long each took to show, in microseconds;
/// returns what it wrote to show the last one.
///
/// # Errors
/// It does not show what was typed.
pub fn round(
    (program, place): (Program, Place),
    count: usize,
    samples: &mut Samples,
) -> Result<Vec<u8>, BenchError> {
    let home = Home::new();
    match (program, place) {
        (Program::Apex, Place::Source) => start_bundled_tools(&home),
        (Program::Apex, Place::Blocks { .. }) => home.add_tool("caller"),
        (Program::Apex, _) => home.add_tidy(),
        _ => {}
    }
    round_in(&home, (program, place), count, samples)
}

/// As [`round`], for a user who has his tools.
///
/// # Errors
/// As [`round`].
pub(super) fn round_in(
    home: &Home,
    (program, place): (Program, Place),
    count: usize,
    samples: &mut Samples,
) -> Result<Vec<u8>, BenchError> {
    let mut terminal = program.start(home, place)?;
    let what = (program.name(), program.line_end());
    type_letters(&mut terminal, what, count, samples)
}

/// Types a letter, and adds how long it took until there was one more of another, in microseconds.
///
/// # Errors
/// It does not come.
pub(super) fn time_letter(
    terminal: &mut Terminal,
    (typed, shown): (char, char),
    samples: &mut Samples,
) -> Result<(), BenchError> {
    let count = |screen: &Screen| screen.text().matches(shown).count();
    let before = count(terminal.screen());
    let start = now();
    terminal.press(typed.encode_utf8(&mut [0; 4]).as_bytes())?;
    let end = terminal.until(|screen| count(screen) > before)?;
    samples.push(end.saturating_duration_since(start).as_secs_f64() * 1e6);
    Ok(())
}

/// As [`round`], for a program that runs and echoes: what it is called, and what ends a line there.
///
/// # Errors
/// As [`round`].
pub(super) fn type_letters(
    terminal: &mut Terminal,
    (name, line_end): (&str, &[u8]),
    count: usize,
    samples: &mut Samples,
) -> Result<Vec<u8>, BenchError> {
    let mut line = String::new();
    let mut painted = Vec::new();
    for index in 0..count {
        if line.len() == LINE_LEN {
            terminal.press(line_end)?;
            terminal.settle(SILENCE * 5)?;
            line.clear();
        }
        terminal.settle(SILENCE)?;
        let letter = LETTERS[index % LETTERS.len()];
        time_letter(terminal, (letter, letter), samples)?;
        terminal.answer().clone_into(&mut painted);
        line.push(letter);
    }
    if terminal.screen().find(&line).is_none() {
        let words = format!("{name} does not show {line}:\n{terminal:?}");
        return Err(BenchError::Wrong(words));
    }
    Ok(painted)
}

/// Measures the programs in turns, in each place for so many rounds.
///
/// # Errors
/// One of them does not show what was typed.
pub fn run(places: &[(Place, usize)], count: usize) -> Result<Table, BenchError> {
    let title = format!("keys: µs from key to painted cell, rounds of {count} keys");
    let columns = [
        "where",
        "program",
        "p50",
        "p99",
        "p50 beside vim",
        "p99",
        "bytes",
    ];
    let mut table = Table::new(title, &columns);
    let mut results = Vec::new();
    for (place, rounds) in places {
        let there = Program::ALL
            .into_iter()
            .filter(|program| program.is_there());
        let mut all: Vec<(Program, Samples, usize)> = there
            .filter(|program| program.has(*place))
            .map(|program| (program, Samples::default(), 0))
            .collect();
        for _ in 0..*rounds {
            for (program, samples, painted) in &mut all {
                *painted = round((*program, *place), count, samples)?.len();
            }
        }
        let vim = all.iter().find(|(program, ..)| *program == Program::Vim);
        let vim = vim.map(|(_, samples, _)| (samples.median(), tail(samples)));

        for (program, samples, painted) in &all {
            let (p50, p99) = (samples.median(), tail(samples));
            results.push(Measured {
                program: *program,
                place: *place,
                p50,
                p99,
            });
            let cells = [
                place.name(),
                program.name().to_owned(),
                figure(p50),
                figure(p99),
                vim.map_or_else(|| "-".into(), |(vim50, _)| ratio(p50, vim50)),
                vim.map_or_else(|| "-".into(), |(_, vim99)| ratio(p99, vim99)),
                painted.to_string(),
            ];
            table.row(cells);
        }
    }
    state_goals(&mut table, &results);
    Ok(table)
}

/// Key latencies in microseconds.
struct Measured {
    program: Program,
    place: Place,
    p50: f64,
    p99: f64,
}

fn state_goals(table: &mut Table, results: &[Measured]) {
    let find = |program, place| {
        results
            .iter()
            .find(|row| (row.program, row.place) == (program, place))
    };
    let apex = |place| find(Program::Apex, place);
    let blocks = |is_decorated| apex(Place::Blocks { is_decorated });
    let relative = |a: Option<&Measured>, b: Option<&Measured>| Some(a?.p50 / b?.p50);
    let goals = [
        (
            "p50 relative to vim",
            1.1,
            relative(apex(Place::New), find(Program::Vim, Place::New)),
        ),
        (
            "p50 with all tools relative to vim with syntax on",
            1.0,
            relative(apex(Place::Source), find(Program::Vim, Place::Source)),
        ),
        (
            "p50 with 1,000 open files relative to 10",
            1.5,
            relative(apex(Place::Files(1000)), apex(Place::Files(10))),
        ),
        (
            "key to paint with 1,000 folds and 1,000 inline hints relative to none",
            1.25,
            relative(blocks(true), blocks(false)),
        ),
        (
            "p99 in ms while 1 GB loads (one 60 Hz frame)",
            1000.0 / 60.0,
            apex(Place::Reading(1_000_000_000)).map(|row| row.p99 / 1000.0),
        ),
    ];
    for (name, limit, value) in goals {
        // A run may have only some of the places.
        let Some(value) = value else { continue };

        let verdict = if value <= limit { "met" } else { "MISSED" };
        table.remark(format!(
            "goal: {name} at most {limit:.2}: {value:.2}, {verdict}"
        ));
    }
}

pub(super) fn tail(samples: &Samples) -> f64 {
    samples.percentile(99).unwrap_or(f64::NAN)
}
