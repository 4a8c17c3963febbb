//! The time until colours appear after a jump in a long file, in a language that has no grammar.

use std::time::Instant;

use portable_pty::CommandBuilder;

use super::BenchError;
use super::keys::{START, built};
use super::stats::{Samples, now};
use super::table::{Table, figure};
use super::terminal::Terminal;
use crate::harness::Home;
use crate::harness::screen::Screen;

const RUBY_PART: &str = "# Adds one.\ndef step(count)\n  puts \"at #{count + 1}\"\nend\n\n";
const TO_END: &[u8] = b"\x1b[1;5F";

/// Jumps over `line_count` lines in each round.
///
/// # Errors
/// apex does not show the last line or its colours.
pub fn run_jumps(rounds: usize, line_count: usize) -> Result<Table, BenchError> {
    let mut text = Samples::default();
    let mut colours = Samples::default();
    for _ in 0..rounds {
        let [to_text, to_colours] = jump(line_count)?;
        text.push(to_text);
        colours.push(to_colours);
    }

    let mut table = Table::new("colours: medians in Ruby", &["work", "ms"]);
    for (shown, samples) in [("text", text), ("colours", colours)] {
        let work = format!("jump over {line_count} lines: {shown}");
        table.row([work, figure(samples.median())]);
    }
    table.remark("target: 200 ms for the colours");
    Ok(table)
}

/// The released form of [`run_jumps`]. It types nothing, since the bench `session` measures keys.
///
/// # Errors
/// As [`run_jumps`].
pub fn run(
    rounds: usize,
    _key_count: usize,
    _typed_line_count: usize,
    jumped_line_count: usize,
) -> Result<Table, BenchError> {
    run_jumps(rounds, jumped_line_count)
}

/// Returns the milliseconds until the last line appears, and until it has colours.
fn jump(line_count: usize) -> Result<[f64; 2], BenchError> {
    let home = Home::new();
    let part_count = line_count / RUBY_PART.lines().count();
    let source = RUBY_PART.repeat(part_count) + "while finished do end\n";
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
