//! Typing beside tools: many of them, or one that does what no tool should. And what the bundled
//! tool of each language costs: to start, to hold, and for each key.

use std::fs;

use super::BenchError;
use super::keys::{Place, Program, round_in};
use super::processes::memory;
use super::stats::{Samples, now};
use super::table::{Table, figure, ratio};
use crate::harness::Home;
use crate::harness::home::built;

/// The bundled tools that follow texts, with their languages.
const LANGUAGES: [(&str, &str); 5] = [
    ("tidy", "Rust"),
    ("words", "C"),
    ("todo", "Go"),
    ("json", "Python"),
    ("markdown", "JavaScript"),
];

/// What is beside the user who types.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Company {
    /// So many tools that follow every text.
    Tools(usize),
    /// A tool that proposes without end.
    Flood,
    /// A tool that uses all of its time, call after call.
    Loop,
}

impl Company {
    fn name(self) -> String {
        match self {
            Self::Tools(count) => format!("{count} tools"),
            Self::Flood => "a tool that proposes without end".into(),
            Self::Loop => "a tool in a loop".into(),
        }
    }

    /// Lets it in.
    fn join(self, home: &Home) {
        match self {
            Self::Tools(count) => {
                for number in 0..count {
                    for end in ["toml", "wasm"] {
                        let file = home.plugins().join(format!("heir{number}.{end}"));
                        // What is missing is told by the wait below.
                        drop(fs::write(file, built("heir", end)));
                    }
                }
                // A grant covers the copies too, but does not start those that already wait.
                for number in 0..count {
                    let name = format!("heir{number}");
                    home.ok(&["tool", "grant", &name]);
                    home.wait_tool(&name, |tool| tool["state"] == "running");
                }
            }
            Self::Flood | Self::Loop => {
                let how = if self == Self::Flood {
                    "flood"
                } else {
                    "finds"
                };
                home.ok(&["set", "tool.hostile.how", how]);
                home.add_tool("hostile");
                home.wait_tool("hostile", |tool| tool["state"] == "running");
                home.file("put.txt", b"");
                home.ok(&["open", "put.txt"]);
                home.ok(&["put", "put.txt"]);
            }
        }
    }
}

/// Types in turns beside each company, and returns the microseconds from key to painted cell.
///
/// # Errors
/// apex does not show what was typed.
pub fn measure(
    all: &[Company],
    (rounds, count): (usize, usize),
) -> Result<Vec<Samples>, BenchError> {
    let mut figures = vec![Samples::default(); all.len()];
    for _ in 0..rounds {
        for (company, samples) in all.iter().zip(&mut figures) {
            let home = Home::new();
            let _daemon = home.daemon();
            home.ok(&["new", "main"]);
            company.join(&home);
            round_in(&home, (Program::Apex, Place::New), count, samples)?;
        }
    }
    Ok(figures)
}

/// Measures typing beside tools.
///
/// # Errors
/// As [`measure`].
pub fn run(rounds: usize, count: usize) -> Result<Table, BenchError> {
    let all = [
        Company::Tools(0),
        Company::Tools(1),
        Company::Tools(10),
        Company::Tools(50),
        Company::Flood,
        Company::Loop,
    ];
    let figures = measure(&all, (rounds, count))?;
    let title = format!("beside: µs from key to painted cell, {rounds} rounds of {count} keys");
    let mut table = Table::new(title, &["beside", "p50", "p99", "p99 beside no tool"]);
    let tail = |samples: &Samples| samples.percentile(99).unwrap_or(f64::NAN);
    let alone = figures.first().map_or(f64::NAN, tail);
    for (company, samples) in all.iter().zip(&figures) {
        let (p50, p99) = (samples.median(), tail(samples));
        let row = [figure(p50), figure(p99), ratio(p99, alone)];
        table.row([company.name()].into_iter().chain(row));
    }
    table.remark("goal: p99 at most 1.1x of that without tools, and 1 ms more");
    Ok(table)
}

/// What a tool costs.
#[derive(Clone, Copy, Debug)]
pub struct Cost {
    /// Until it runs, compiled for the first time, in milliseconds.
    pub cold_ms: f64,
    /// The same with what was compiled before.
    pub warm_ms: f64,
    /// What the daemon has more with it, in MiB.
    pub mib: f64,
    /// How long it works for each key, in microseconds.
    pub key_us: f64,
}

/// Measures a bundled tool.
///
/// # Errors
/// apex does not show what was typed.
pub fn cost(tool: &str, count: usize) -> Result<Cost, BenchError> {
    let home = Home::with_empty_cache();
    let is_running = |tool: &serde_json::Value| tool["state"] == "running";
    let daemon = home.daemon();
    home.ok(&["new", "main"]);
    let start = now();
    home.add_tool(tool);
    home.wait_tool(tool, is_running);
    let cold_ms = start.elapsed().as_secs_f64() * 1e3;
    drop(daemon);
    let (there, aside) = (
        home.plugins().join(format!("{tool}.wasm")),
        home.path().join("aside"),
    );
    fs::rename(&there, &aside).map_err(moved)?;
    let daemon = home.daemon();
    let before = memory(daemon.pid())?;
    let start = now();
    fs::rename(&aside, &there).map_err(moved)?;
    home.wait_tool(tool, is_running);
    let warm_ms = start.elapsed().as_secs_f64() * 1e3;
    let mib = memory(daemon.pid())? - before;
    let busy_us = || {
        let loads = home.json(&["tool", "top", "--json"]);
        loads[0]["busy_us"].as_f64().unwrap_or(f64::NAN)
    };
    let busy = busy_us();
    round_in(
        &home,
        (Program::Apex, Place::New),
        count,
        &mut Samples::default(),
    )?;
    let key_us = (busy_us() - busy) / count as f64;
    Ok(Cost {
        cold_ms,
        warm_ms,
        mib,
        key_us,
    })
}

fn moved(error: std::io::Error) -> BenchError {
    BenchError::Read("a plugin".into(), error)
}

/// Measures the bundled tool of each language.
///
/// # Errors
/// As [`cost`].
pub fn run_languages(count: usize) -> Result<Table, BenchError> {
    let title = format!("languages: the bundled tools, each alone, while {count} keys are typed");
    let columns = ["tool", "first start ms", "next ms", "MiB", "µs a key"];
    let mut table = Table::new(title, &columns);
    for (tool, language) in LANGUAGES {
        let cost = cost(tool, count)?;
        let figures = [cost.cold_ms, cost.warm_ms, cost.mib, cost.key_us];
        let name = format!("{tool} ({language})");
        table.row([name].into_iter().chain(figures.map(figure)));
    }
    table.remark("Starts: from when the file lies there until `apex tools` says that it runs, of");
    table.remark("which 300 ms are waited so that nobody takes a half-written file.");
    Ok(table)
}
