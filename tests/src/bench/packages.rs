//! The cost of packages: a published grammar beside the bundled one, and a start with the whole
//! catalogue beside one without it.

use std::fs;
use std::path::Path;

use portable_pty::CommandBuilder;

use super::keys::{SOURCE, START, built};
use super::stats::{Samples, now};
use super::table::{Table, figure, ratio};
use super::terminal::Terminal;
use super::{BenchError, processes};
use crate::harness::Home;
use crate::harness::home::text;
use crate::harness::processes::listener;

const CATALOGUE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../plugins/catalogue");
const PUBLISHED: &str = "
id = 'org.example.published'
version = '1.0.0'
summary = 'The grammar for Rust, as its authors publish it.'
[grammar.rust]
npm = 'tree-sitter-rust@0.24.0'
sha256 = '4248da0b9ea40fec13ef010822e7b92a9d1ebdf74f6f2733539b1dbbb086c5bb'
";

/// Times the first `Expand` in a file that no UI shows, which has to parse all of it.
///
/// # Errors
/// The command fails.
pub fn run_grammars(rounds: usize) -> Result<Table, BenchError> {
    let homes = [Home::new(), Home::new()];
    for home in &homes {
        home.ok(&["new", "main"]);
        home.add_tool("syntax");
    }
    let [_, packaged] = &homes;
    packaged.file("published.toml", PUBLISHED.as_bytes());
    packaged.ok(&["tool", "install", "./published.toml"]);
    packaged.ok(&["tool", "grant", "published"]);
    for (home, tool) in homes.iter().zip(["syntax", "published"]) {
        home.ok(&["open", text(&home.file("first.rs", SOURCE.as_bytes()))]);
        home.wait_tool(tool, |tool| tool["state"] == "running");
    }

    let columns = ["file", "bundled", "loaded", "ratio"];
    let mut table = Table::new("packages: milliseconds to parse Rust", &columns);
    for copies in [2, 10] {
        let mut samples: [Samples; 2] = Default::default();
        for round in 0..rounds {
            for (home, samples) in homes.iter().zip(&mut samples) {
                samples.push(parse(home, &format!("{copies}-{round}.rs"), copies)?);
            }
        }

        let [bundled, loaded] = samples.map(|it| it.median());
        let file = format!("{copies} x rope.rs");
        table.row([
            file,
            figure(bundled),
            figure(loaded),
            ratio(loaded, bundled),
        ]);
    }
    table.remark("target: at most 1.25x");
    Ok(table)
}

fn parse(home: &Home, name: &str, copies: usize) -> Result<f64, BenchError> {
    home.ok(&[
        "open",
        text(&home.file(name, SOURCE.repeat(copies).as_bytes())),
    ]);
    let window = home.window_id(name);

    let start = now();
    let ended = home.run(&["window", "-w", &window, "exec", "Expand"]);
    let time = start.elapsed().as_secs_f64() * 1e3;
    if ended.code != Some(0) {
        return Err(BenchError::Wrong(ended.stderr));
    }
    home.ok(&["window", "-w", &window, "exec", "Del"]);
    Ok(time)
}

/// Starts apex on a Rust file, with up to `count_max` packages of the catalogue and with none.
///
/// # Errors
/// The file does not get its colours.
pub fn run_start(rounds: usize, count_max: usize) -> Result<Table, BenchError> {
    let homes = [Home::new(), Home::new()];
    let count = add_catalogue(&homes[1], count_max)?;
    for home in &homes {
        for tool in ["syntax", "find"] {
            home.add_tool(tool);
        }
        // The first start fills the caches.
        start(home)?;
    }

    let mut samples: [[Samples; 2]; 2] = Default::default();
    for _ in 0..rounds {
        for (side, home) in homes.iter().enumerate() {
            for (samples, figure) in samples.iter_mut().zip(start(home)?) {
                samples[side].push(figure);
            }
        }
    }

    let packages = format!("{count} packages");
    let mut table = Table::new("packages: a start", &["work", "none", &packages, "ratio"]);
    let works = ["start to colours, ms", "idle memory, MiB"];
    for (work, samples) in works.into_iter().zip(samples) {
        let [none, all] = samples.map(|it| it.median());
        table.row([work.into(), figure(none), figure(all), ratio(all, none)]);
    }
    table.remark("targets: at most 1.1x");
    table.remark("both include the daemon; scripts on PATH stand in for the packages' programs");
    Ok(table)
}

/// Installs and grants packages, and returns how many.
fn add_catalogue(home: &Home, count_max: usize) -> Result<usize, BenchError> {
    let mut packages = manifests(Path::new(CATALOGUE))?;
    packages.sort_by_key(|(name, manifest)| (manifest.contains_key("grammar"), name.clone()));
    packages.truncate(count_max);

    let list = |value: Option<&toml::Value>| value?.as_array().cloned();
    let installs = packages
        .iter()
        .filter_map(|(_, it)| list(it.get("install")));
    let programs = installs.flatten().filter_map(|it| list(it.get("programs")));
    for program in programs.flatten().chain(["rustup".into()]) {
        home.add_program(program.as_str().unwrap_or_default(), "#!/bin/sh\n");
    }

    for (name, _) in &packages {
        home.ok(&["tool", "install", name]);
        home.ok(&["tool", "grant", name]);
    }
    Ok(packages.len())
}

fn manifests(directory: &Path) -> Result<Vec<(String, toml::Table)>, BenchError> {
    let entries = directory
        .read_dir()
        .map_err(|why| BenchError::Read(directory.into(), why))?;
    let tables = entries.filter_map(|entry| {
        let path = entry.ok()?.path();
        let table: toml::Table = fs::read_to_string(&path).ok()?.parse().ok()?;
        Some((path.file_stem()?.to_str()?.to_owned(), table))
    });
    Ok(tables
        .filter(|(_, table)| table.contains_key("id"))
        .collect())
}

/// Returns the time until a new daemon's file has colours, and then the memory of both programs.
fn start(home: &Home) -> Result<[f64; 2], BenchError> {
    let path = home.file("rope.rs", format!("\nfn probe() {{}}\n{SOURCE}").as_bytes());
    home.run(&["daemon", "stop"]);
    let command = CommandBuilder::from_argv(vec![built("apex")?.into(), path.into()]);

    let start = now();
    let mut terminal = Terminal::spawn_for(home, command)?;
    let shown = terminal.until(|screen| {
        screen.find("fn probe").is_some()
            && screen.colour_of("fn probe") != screen.colour_of("probe")
    })?;

    terminal.settle(START * 4)?;
    let daemon = listener(&home.socket()).ok_or(BenchError::Wrong("there is no daemon".into()))?;
    let daemon = processes::memory(daemon.as_raw_pid().cast_unsigned())?;
    let time = shown.saturating_duration_since(start).as_secs_f64() * 1e3;
    Ok([time, daemon + processes::memory(terminal.pid()?)?])
}
