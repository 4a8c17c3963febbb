//! The cost of colours in long files: the daemon's work for a key, and a jump in a language that
//! has no grammar.

use std::time::{Duration, Instant};

use portable_pty::CommandBuilder;

use super::BenchError;
use super::keys::{SOURCE, START, built, is_installed, start_bundled_tools};
use super::processes::{Work, children, work};
use super::stats::{Samples, now};
use super::table::{Table, figure, ratio};
use super::terminal::Terminal;
use crate::harness::Home;
use crate::harness::screen::Screen;

const STATEMENT: &str = "let total = sum(items.len(), 12);\r";
const PROBE: &str = "fn probe() {\n    \n    marker();\n}\n";
const SMALL_PART: &str = "/// Adds one.\nfn next(count: usize) -> usize {\n    count + 1\n}\n\n";
const RUBY_PART: &str = "# Adds one.\ndef step(count)\n  puts \"at #{count + 1}\"\nend\n\n";
const TO_END: &[u8] = b"\x1b[1;5F";
/// The time between the keys of a fast typist.
const KEY_PAUSE: Duration = Duration::from_millis(100);

/// Types `key_count` keys amid `typed_line_count` lines, and jumps over `jumped_line_count`.
///
/// # Errors
/// apex does not show the keys or the colours.
pub fn run(
    rounds: usize,
    key_count: usize,
    typed_line_count: usize,
    jumped_line_count: usize,
) -> Result<Table, BenchError> {
    let mut all: [Samples; 6] = Default::default();
    let [small, long, own, peer, text, colours] = &mut all;
    let small_half = lines_of(SMALL_PART, 50);
    let mut half = lines_of(SOURCE, typed_line_count / 2);
    half += &lines_of(SMALL_PART, typed_line_count / 2 - half.lines().count());
    let middle = SOURCE.len() / 2;
    let method = SOURCE[middle..].find("\n    }\n").unwrap_or(0) + "\n    }\n".len();
    let rope = SOURCE.split_at(middle + method).into();
    for _ in 0..rounds {
        small.push(apex_cpu([small_half.as_str(); 2], key_count)?[1]);
        long.push(apex_cpu([half.as_str(); 2], key_count)?[1]);
        own.push(apex_cpu(rope, key_count)?.iter().sum());
        if is_installed("nvim") {
            peer.push(neovim_cpu(rope, key_count)?);
        }
        let [to_text, to_colours] = jump(jumped_line_count)?;
        text.push(to_text);
        colours.push(to_colours);
    }
    let [small, long, own, peer, text, colours] = all.each_ref().map(Samples::median);
    let mut table = Table::new("colours: medians with all tools", &["work", "ms", "ratio"]);
    let mut row = |work: &str, time, ratio| table.row([work.into(), figure(time), ratio]);
    let none = || "-".to_owned();
    row("daemon CPU per key, 100 lines", small, none());
    let work = format!("daemon CPU per key, {typed_line_count} lines");
    row(&work, long, ratio(long, small));
    let to_peer = if peer.is_nan() {
        none()
    } else {
        ratio(own, peer)
    };
    row("UI and daemon CPU per key, rope.rs", own, to_peer);
    if !peer.is_nan() {
        row("the same in nvim --clean", peer, none());
    }
    let work = format!("jump over {jumped_line_count} lines");
    row(&format!("{work}: text"), text, none());
    row(&format!("{work}: colours"), colours, none());
    table.remark("targets: 3x of the small file, 1.5x of Neovim, and 200 ms for the colours");
    table.remark("the keys are Rust statements; the jump is in Ruby, which has no grammar");
    Ok(table)
}

/// Repeats a part as often as it fits in a number of lines.
fn lines_of(part: &str, count: usize) -> String {
    part.repeat(count / part.lines().count())
}

/// Returns the milliseconds per key of the UI and of the daemon, between two parts of a file.
fn apex_cpu([before, after]: [&str; 2], key_count: usize) -> Result<Vec<f64>, BenchError> {
    let home = Home::new();
    let path = home.file("typed.rs", [before, PROBE, after].concat().as_bytes());
    home.commit_files();
    let daemon = home.daemon();
    start_bundled_tools(&home);
    let place = format!("{}:{}:5", path.display(), before.lines().count() + 2);
    let mut terminal = open(&home, &place)?;
    terminal.until(|screen| differ(screen, "fn probe", "marker"))?;
    let pids = [terminal.pid()?, daemon.pid()];
    let spent = cpu_per_key(&mut terminal, &pids, key_count)?;
    terminal.until(|screen| differ(screen, "let total", "total"))?;
    Ok(spent)
}

/// Neovim's UI and its server are two processes.
fn neovim_cpu([before, after]: [&str; 2], key_count: usize) -> Result<f64, BenchError> {
    let home = Home::new();
    let path = home.file("typed.rs", [before, PROBE, after].concat().as_bytes());
    let mut command = CommandBuilder::new("nvim");
    command.args(["--clean", &format!("+{}", before.lines().count() + 2)]);
    command.arg(path);
    let mut terminal = Terminal::spawn_for(&home, command)?;
    terminal.until(|screen| screen.find("marker").is_some())?;
    terminal.press(b"A")?;
    let mut pids = vec![terminal.pid()?];
    pids.extend(children(pids[0])?);
    Ok(cpu_per_key(&mut terminal, &pids, key_count)?.iter().sum())
}

/// Returns milliseconds for each process, including its work in the pause after the last key.
fn cpu_per_key(
    terminal: &mut Terminal,
    pids: &[u32],
    key_count: usize,
) -> Result<Vec<f64>, BenchError> {
    let before = rest(terminal, pids)?;
    for key in STATEMENT.bytes().cycle().take(key_count) {
        terminal.press(&[key])?;
        terminal.settle(KEY_PAUSE)?;
    }
    terminal.until(|screen| screen.find("let total").is_some())?;
    let spent = rest(terminal, pids)?.into_iter().zip(before);
    let per_key =
        |(after, before): (Work, Work)| after.since(before).run_ns as f64 / 1e6 / key_count as f64;
    Ok(spent.map(per_key).collect())
}

/// Waits until the processes have almost no work, and returns what they have done so far.
fn rest(terminal: &mut Terminal, pids: &[u32]) -> Result<Vec<Work>, BenchError> {
    let works = || -> Result<Vec<_>, _> { pids.iter().map(|pid| work(*pid)).collect() };
    loop {
        let before = works()?;
        terminal.settle(START)?;
        let after = works()?;
        let mut spent = after.iter().zip(before).map(|(it, old)| it.since(old));
        if spent.all(|it| u128::from(it.run_ns) < START.as_nanos() / 20) {
            return Ok(after);
        }
    }
}

/// Returns the milliseconds until the last line appears, and until it has colours.
fn jump(line_count: usize) -> Result<[f64; 2], BenchError> {
    let home = Home::new();
    let source = lines_of(RUBY_PART, line_count) + "while finished do end\n";
    let path = home.file("long.rb", source.as_bytes());
    home.add_tool("syntax");
    let mut terminal = open(&home, &path.display().to_string())?;
    terminal.until(|screen| differ(screen, "def step", "count)"))?;
    terminal.settle(START)?;
    let start = now();
    terminal.press(TO_END)?;
    let text = terminal.until(|screen| screen.find("finished").is_some())?;
    let colours = terminal.until(|screen| differ(screen, "while", "finished"))?;
    let since = |end: Instant| end.saturating_duration_since(start).as_secs_f64() * 1e3;
    Ok([text, colours].map(since))
}

fn open(home: &Home, place: &str) -> Result<Terminal, BenchError> {
    let command = CommandBuilder::from_argv(vec![built("apex")?.into(), place.into()]);
    Terminal::spawn_for(home, command)
}

fn differ(screen: &Screen, one: &str, other: &str) -> bool {
    let colours = screen.colour_of(one).zip(screen.colour_of(other));
    colours.is_some_and(|(one, other)| one != other)
}
