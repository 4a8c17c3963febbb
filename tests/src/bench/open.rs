//! How long it takes from the command line to the first paint: with nothing running before, and
//! with long files. Beside the editors, the pager and the multiplexer that are installed.

use std::path::Path;

use portable_pty::CommandBuilder;

use super::BenchError;
use super::keys::{SIGN, built, is_installed, long_file};
use super::processes::memory;
use super::stats::{Samples, now};
use super::table::{Table, figure, ratio};
use super::terminal::Terminal;
use crate::harness::Home;
use crate::harness::screen::FIRST_SCREEN;

/// A program that shows something.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Program {
    /// Its name.
    name: &'static str,
    arguments: &'static [&'static str],
    /// What is on its screen once it has started without a file.
    greeting: &'static str,
}

const PROGRAMS: [Program; 5] = [
    Program {
        name: "apex",
        arguments: &[],
        greeting: FIRST_SCREEN,
    },
    Program {
        name: "vim",
        arguments: &["-u", "NONE", "-N"],
        greeting: "~",
    },
    Program {
        name: "nvim",
        arguments: &["-u", "NONE"],
        greeting: "~",
    },
    Program {
        name: "kak",
        arguments: &["-n", "-e", "set global startup_info_version 99999999"],
        greeting: "*scratch*",
    },
    Program {
        name: "less",
        arguments: &[],
        greeting: "",
    },
];

impl Program {
    fn command(self, file: Option<&Path>) -> Result<CommandBuilder, BenchError> {
        let mut command = if self.name == "apex" {
            CommandBuilder::new(built("apex")?)
        } else {
            CommandBuilder::new(self.name)
        };
        command.args(self.arguments);
        command.args(file);
        Ok(command)
    }

    fn is_there(self) -> bool {
        self.name == "apex" || is_installed(self.name)
    }
}

/// Returns how many milliseconds a program takes until something is on its screen, and the program.
fn painted(
    home: &Home,
    command: CommandBuilder,
    sign: &str,
) -> Result<(f64, Terminal), BenchError> {
    let start = now();
    let mut terminal = Terminal::spawn_for(home, command)?;
    let end = terminal.until(|screen| screen.find(sign).is_some())?;
    let took = end.saturating_duration_since(start);
    Ok((took.as_secs_f64() * 1e3, terminal))
}

/// Measures with files of these lengths in bytes, and returns the table.
///
/// # Errors
/// A program does not show what it should.
pub fn run(rounds: usize, lens: &[usize]) -> Result<Table, BenchError> {
    let title = format!("open: ms to the first paint, medians of {rounds} rounds");
    let mut table = Table::new(title, &["what", "program", "ms", "beside apex"]);
    let programs: Vec<Program> = PROGRAMS.into_iter().filter(|p| p.is_there()).collect();
    let greeting: Vec<Program> = programs
        .iter()
        .copied()
        .filter(|p| !p.greeting.is_empty())
        .collect();
    let mut medians = Vec::new();
    for program in &greeting {
        let mut samples = Samples::default();
        for _ in 0..rounds {
            // Each time for a user who has nothing running.
            let home = Home::new();
            let (took, _) = painted(&home, program.command(None)?, program.greeting)?;
            samples.push(took);
        }
        medians.push((*program, samples.median()));
    }
    add_rows(&mut table, "start, nothing running", &medians);
    for len in lens {
        let home = Home::new();
        let daemon = home.daemon();
        let path = long_file(&home, "long.log", *len)?;
        let mut medians = Vec::new();
        for program in &programs {
            let mut samples = Samples::default();
            for _ in 0..rounds {
                let (took, terminal) = painted(&home, program.command(Some(&path))?, SIGN)?;
                samples.push(took);
                drop(terminal);
                if program.name == "apex" {
                    // The next round reads it again.
                    home.ok(&["kill", "main"]);
                }
            }
            medians.push((*program, samples.median()));
        }
        let megabytes = len / 1_000_000;
        add_rows(&mut table, &format!("a file of {megabytes} MB"), &medians);
        home.ok(&["open", crate::harness::home::text(&path)]);
        let held = memory(daemon.pid())?;
        table.remark(format!(
            "apexd holds {held:.0} MiB with the file of {megabytes} MB"
        ));
    }
    table.remark("goals: started before nvim; a file of any length in 50 ms");
    Ok(table)
}

fn add_rows(table: &mut Table, what: &str, medians: &[(Program, f64)]) {
    let apex = medians.first().map_or(f64::NAN, |(_, median)| *median);
    for (program, median) in medians {
        let row = [what, program.name].map(str::to_owned);
        let cells = [figure(*median), ratio(*median, apex)];
        table.row(row.into_iter().chain(cells));
    }
}
