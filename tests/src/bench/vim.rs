//! Vim keys beside vim: the time from a key to its paint, and the time that macros take.

use std::fs;
use std::time::Duration;

use portable_pty::CommandBuilder;

use super::BenchError;
use super::keys::{self, SIGN, SILENCE, SOURCE, START};
use super::stats::{Samples, now};
use super::table::{Table, figure, ratio};
use super::terminal::Terminal;
use crate::harness::Home;

/// Each macro changes a line and goes to the next one.
const MACROS: [(&str, &str); 3] = [
    ("append", "A;\x1bj"),
    ("move a word", "0dwwPj"),
    ("search and change", "/two\rcwsix\x1b"),
];
/// Each command changes every line.
const COMMANDS: [&str; 2] = [":%normal A;", ":g/two/normal A;"];
const LINE: &str = "one two three four\n";
/// The letters in a line that `~` goes through.
const LETTER_COUNT: usize = 50;
/// How long a macro must have run before a key stops it, and a little more.
const PATIENCE: Duration = Duration::from_millis(700);

/// The size of a run.
#[derive(Clone, Copy, Debug)]
pub struct Amount {
    /// The number of times that each program is started for each measurement.
    pub rounds: usize,
    /// The number of keys that are timed in each round.
    pub key_count: usize,
    /// The number of times that a macro is played.
    pub play_count: usize,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Program {
    Vim,
    Apex,
}

/// An editor in Normal mode, on the first line of a file.
struct Editor {
    terminal: Terminal,
    name: &'static str,
    home: Home,
}

impl Editor {
    /// A Rust file gets syntax highlighting in vim, and all bundled tools in apex.
    fn start(program: Program, name: &'static str, text: &str) -> Result<Self, BenchError> {
        let (home, is_source) = (Home::new(), text.contains(SOURCE));
        let mut command = match program {
            Program::Vim => CommandBuilder::new("vim"),
            Program::Apex => CommandBuilder::new(keys::built("apex")?),
        };
        match program {
            Program::Vim if is_source => command.args(["-u", "NONE", "-N", "-c", "syntax on"]),
            Program::Vim => command.args(["-u", "NONE", "-N"]),
            Program::Apex => command.args(["--keys", "vim"]),
        }
        command.arg(home.file(name, text.as_bytes()));
        if program == Program::Apex && is_source {
            home.commit_files();
            keys::start_bundled_tools(&home);
        }
        let mut terminal = Terminal::spawn_for(&home, command)?;
        terminal.until(|screen| screen.find(SIGN).is_some())?;
        terminal.settle(START)?;
        Ok(Self {
            terminal,
            name,
            home,
        })
    }

    fn press(&mut self, keys: &str) -> Result<(), BenchError> {
        self.terminal.press(keys.as_bytes())?;
        self.terminal.settle(START)
    }
}

/// Times letters in Insert mode, and then `~` in Normal mode.
fn time_keys(
    program: Program,
    is_source: bool,
    count: usize,
    [typed, changed]: &mut [Samples; 2],
) -> Result<(), BenchError> {
    let letters = "q".repeat(LETTER_COUNT);
    let start = format!(" // {SIGN}\n// {letters}{}", "\n".repeat(14));
    let mut editor = match is_source {
        true => Editor::start(program, "bench.rs", &(start + SOURCE))?,
        false => Editor::start(program, "bench.txt", &start)?,
    };
    editor.press("j0fq~")?;
    for _ in 1..count.min(LETTER_COUNT) {
        editor.terminal.settle(SILENCE)?;
        keys::time_letter(&mut editor.terminal, ('~', 'Q'), changed)?;
    }
    editor.press("ggi#")?;
    keys::type_letters(&mut editor.terminal, ("the editor", b"\r"), count, typed).map(drop)
}

/// Plays a macro or runs a command on `count` lines, and adds the milliseconds that it took.
/// Returns the text afterwards.
fn time_lines(
    program: Program,
    keys: &str,
    count: usize,
    samples: &mut Samples,
) -> Result<String, BenchError> {
    let text = format!("{SIGN}\n{}", LINE.repeat(count + 2));
    let mut editor = Editor::start(program, "bench.txt", &text)?;
    let timed = if keys.starts_with(':') {
        format!("{keys}\r")
    } else {
        editor.press(&format!("jqa{keys}"))?;
        editor.press("q")?;
        format!("{count}@a")
    };
    let start = now();
    editor
        .terminal
        .press(format!("{timed}oFINISHED").as_bytes())?;
    let end = editor
        .terminal
        .until(|screen| screen.find("FINISHED").is_some())?;
    samples.push(end.saturating_duration_since(start).as_secs_f64() * 1e3);
    editor.press("\x1b")?;
    editor.press(":w\r")?;
    let path = editor.home.files().join(editor.name);
    fs::read_to_string(&path).map_err(|error| BenchError::Read(path, error))
}

/// Runs [`time_lines`] in turns, and checks that the programs agree.
fn compare(
    programs: &[Program],
    keys: &str,
    count: usize,
    rounds: usize,
) -> Result<[Samples; 2], BenchError> {
    let mut all = <[Samples; 2]>::default();
    let mut texts = Vec::new();
    for _ in 0..rounds {
        for (program, samples) in programs.iter().zip(&mut all) {
            texts.push(time_lines(*program, keys, count, samples)?);
        }
    }
    if texts
        .iter()
        .any(|text| *text != texts[0] || !text.contains("FINISHED"))
    {
        return Err(BenchError::Wrong(format!("{keys:?} gave different texts")));
    }
    Ok(all)
}

/// Measures the commands that run on every line, on `count` lines and on ten times as many.
///
/// # Errors
/// A command gives apex and vim different texts.
pub fn run_growth(rounds: usize, count: usize) -> Result<Table, BenchError> {
    let title = format!("global: ms for {count} lines, and for ten times as many");
    let mut table = Table::new(title, &["command", "program", "few", "many", "growth"]);
    for keys in COMMANDS {
        let few = compare(programs(), keys, count, rounds)?;
        let many = compare(programs(), keys, count * 10, rounds)?;
        for (index, program) in programs().iter().enumerate() {
            let [few, many] = [&few, &many].map(|it| it[index].median());
            let name = format!("{program:?}").to_lowercase();
            table.row([
                keys.into(),
                name,
                figure(few),
                figure(many),
                ratio(many, few),
            ]);
        }
    }
    table.remark("goal: growth of at most 12x");
    Ok(table)
}

fn programs() -> &'static [Program] {
    match keys::is_installed("vim") {
        true => &[Program::Apex, Program::Vim],
        false => &[Program::Apex],
    }
}

/// Returns the milliseconds from Ctrl-C until an endless macro has stopped.
fn time_cancelling() -> Result<f64, BenchError> {
    let mut editor = Editor::start(Program::Apex, "bench.txt", &format!("{SIGN}\n"))?;
    editor.press("qaox\x1b")?;
    editor.terminal.press(b"@aq@a")?;
    editor
        .terminal
        .until(|screen| screen.find("Esc stops").is_some())?;
    editor.terminal.pause(PATIENCE)?;
    let start = now();
    editor.terminal.press(b"\x03")?;
    let end = editor
        .terminal
        .until(|screen| screen.find("was stopped").is_some())?;
    Ok(end.saturating_duration_since(start).as_secs_f64() * 1e3)
}

/// Measures apex and vim in turns, or only apex if vim is not installed.
///
/// # Errors
/// One of them does not show what was typed, or a macro gives them different texts.
pub fn run(amount: Amount) -> Result<Table, BenchError> {
    let title = "vim: medians of vim keys in apex, and of vim";
    let mut table = Table::new(title, &["what", "apex", "vim", "relative", "target"]);
    let programs = programs();
    let mut row = |what: String, [apex, vim]: [&Samples; 2], target: &str| {
        let (apex, vim) = (apex.median(), vim.median());
        table.row([
            what,
            figure(apex),
            figure(vim),
            ratio(apex, vim),
            target.into(),
        ]);
    };
    for (is_source, place, target) in [(true, "Rust", "0.8x"), (false, "plain text", "1.1x")] {
        let mut all = <[[Samples; 2]; 2]>::default();
        for _ in 0..amount.rounds {
            for (program, samples) in programs.iter().zip(&mut all) {
                time_keys(*program, is_source, amount.key_count, samples)?;
            }
        }
        for (index, what) in ["a letter", "~"].into_iter().enumerate() {
            row(
                format!("{what} in {place}, µs"),
                [&all[0][index], &all[1][index]],
                target,
            );
        }
    }
    for (name, keys) in MACROS {
        let all = compare(programs, keys, amount.play_count, amount.rounds)?;
        row(
            format!("{name}, {} times, ms", amount.play_count),
            [&all[0], &all[1]],
            "1x",
        );
    }
    table.remark(format!(
        "Ctrl-C stopped an endless macro in {} ms",
        figure(time_cancelling()?)
    ));
    Ok(table)
}
