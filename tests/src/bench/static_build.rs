//! Key to paint in the static archive's programs, relative to the usual ones.

use std::path::Path;

use portable_pty::CommandBuilder;

use super::BenchError;
use super::keys::{self, SIGN, START};
use super::stats::Samples;
use super::table::{Table, figure};
use super::terminal::Terminal;
use crate::harness::home::text;
use crate::harness::{Home, archives};

const RATIO_MAX: f64 = 1.1;

/// Measures both builds in turns, in a highlighted Rust file.
///
/// # Errors
/// One of them does not show what was typed.
pub fn run(rounds: usize, key_count: usize) -> Result<Table, BenchError> {
    let scratch = Home::new();
    let unpacked = archives::unpack(&scratch, std::env::consts::ARCH);
    let mut builds = [
        ("usual", keys::built("apex")?, Samples::default()),
        ("static", unpacked.join("apex"), Samples::default()),
    ];
    for _ in 0..rounds {
        for (_, apex, samples) in &mut builds {
            round(apex, key_count, samples)?;
        }
    }
    let title = format!("static: µs from key to painted cell, rounds of {key_count} keys");
    let mut table = Table::new(title, &["build", "p50", "p99"]);
    for (name, _, samples) in &builds {
        let p99 = keys::tail(samples);
        table.row([(*name).to_owned(), figure(samples.median()), figure(p99)]);
    }
    let [usual, linked_statically] = builds.map(|(_, _, samples)| samples.median());
    let ratio = linked_statically / usual;
    let verdict = if ratio <= RATIO_MAX { "met" } else { "MISSED" };
    table.remark(format!(
        "goal: p50 relative to the usual build at most {RATIO_MAX:.2}: {ratio:.2}, {verdict}"
    ));
    Ok(table)
}

fn round(apex: &Path, key_count: usize, samples: &mut Samples) -> Result<(), BenchError> {
    let home = Home::new();
    let plugins = home.plugins();
    let arguments = ["--log", "error", "--plugins", text(&plugins)];
    let _daemon = Home::start(home.program(&apex.with_file_name("apexd"), &arguments));
    home.ok(&["new", "main"]);
    home.add_tool("syntax");
    home.wait_tool("syntax", |tool| tool["state"] == "running");
    let command = CommandBuilder::from_argv(vec![apex.into(), keys::source_file(&home).into()]);
    let mut terminal = Terminal::spawn_for(&home, command)?;
    terminal.until(|screen| screen.find(SIGN).is_some())?;
    // The first key also changes the tag, so it is not counted.
    terminal.press(b"#")?;
    terminal.settle(START)?;
    keys::type_letters(&mut terminal, ("apex", b"\r"), key_count, samples).map(drop)
}
