//! The benches: apex beside what people would use instead, in one run.
//!
//! 1. A figure is a median of many runs; peer and apex take turns, so that drift meets both.
//! 2. Every bench checks what it computed. A fast wrong answer is an error, not a figure.
//! 3. Each has a tiny run in the tests that asserts its outputs and never its times.
//!
//! Those that need only the core are a package of their own, `tests/core-bench`.
//!
//! Read in this order; a module imports only modules above it.

pub mod error;

pub mod processes;

pub mod terminal;

pub mod keys;

pub mod round_trip;

pub mod static_build;

pub mod typists;

pub mod vim;

pub mod selections;

pub mod helix;

pub mod highlight;

pub mod colours;

pub mod lsp;

pub mod streams;

pub mod terminals;

pub mod sink;

pub mod lift;

pub mod host;

pub mod closing;

pub mod timeline;
pub mod tools;

pub mod entries;

pub mod journal;

pub mod history;

pub mod followers;

pub mod recovery;

pub mod projects;

pub mod attach;

pub mod open;

pub mod files;

pub mod reload;

pub mod link;

pub mod find;

pub mod diff;

pub mod compare;

pub mod status;

pub mod tree;

pub mod idle;

pub mod memory;

pub mod packages;

pub mod large;

pub mod changes;

pub mod costs;

pub mod session;

pub mod scripts;

pub mod running;

pub mod beside;

pub mod wasmtime;

pub mod filter;

use std::io::Write;
use std::time::Duration;

pub use apex_core_bench::{edit, stats, table, trace};

pub use self::error::BenchError;

/// The benches, in the order in which they run.
pub const NAMES: [&str; 47] = [
    "edit",
    "scale",
    "snapshot",
    "regexp",
    "latency",
    "round-trip",
    "keys",
    "static",
    "vim",
    "changes",
    "typists",
    "selections",
    "highlight",
    "colours",
    "lsp",
    "terminals",
    "tools",
    "entries",
    "beside",
    "languages",
    "journal",
    "history",
    "timeline",
    "take-back",
    "closing",
    "followers",
    "attach",
    "open",
    "files",
    "global",
    "reload",
    "link",
    "find",
    "diff",
    "compare",
    "status",
    "tree",
    "idle",
    "memory",
    "packages",
    "large",
    "scripts",
    "filter",
    "running",
    "recovery",
    "projects",
    "session",
];

/// Runs a bench and writes its table.
///
/// # Errors
/// A result is wrong, something is not built, or there is no such bench.
pub fn run(name: &str, out: &mut impl Write) -> Result<(), BenchError> {
    if apex_core_bench::NAMES.contains(&name) {
        return Ok(apex_core_bench::run(name, out)?);
    }

    // Who closed the output wants no table.
    let mut show = |table: table::Table| drop(writeln!(out, "{table}"));
    let table = match name {
        "latency" => {
            show(keys::run(&[(keys::Place::Source, 3)], 200)?);
            terminals::run_round_trips(3, 200)?
        }
        "round-trip" => round_trip::run(120)?,
        "keys" => {
            let long = [1_000_000, 1_000_000_000].map(|len| (keys::Place::Long(len), 2));
            let all = [
                (keys::Place::New, 5),
                (keys::Place::Windows(20), 2),
                (keys::Place::Files(10), 3),
                (keys::Place::Files(1000), 3),
                (keys::Place::Blocks { is_decorated: true }, 3),
                (
                    keys::Place::Blocks {
                        is_decorated: false,
                    },
                    3,
                ),
                long[0],
                long[1],
                (keys::Place::Reading(1_000_000_000), 2),
            ];
            keys::run(&all, 200)?
        }
        "vim" => vim::run(vim::Amount {
            rounds: 3,
            key_count: 200,
            play_count: 10_000,
        })?,
        "changes" => changes::run(40, 4000)?,
        "static" => static_build::run(7, 200)?,
        "typists" => typists::run(typists::Amount::FULL)?,
        "selections" => selections::run(1000, 3)?,
        "terminals" => terminals::run(3, 500, 10_000_000)?,
        "tools" => tools::run(tools::Amount {
            rounds: 7,
            entries: 8192,
        })?,
        "highlight" => highlight::run(&[1, 10], 3, 10)?,
        "colours" => colours::run_jumps(3, 100_000)?,
        "packages" => {
            show(packages::run_grammars(9)?);
            packages::run_start(15, usize::MAX)?
        }
        "lsp" => lsp::run(3, 21, 200)?,
        "entries" => entries::run(5, 8192)?,
        "beside" => beside::run(5, 200)?,
        "languages" => beside::run_languages(200)?,
        "journal" => journal::run(1000)?,
        "history" => history::run(7, 200, 1000)?,
        "timeline" => timeline::run(11, 100_000)?,
        "take-back" => timeline::take_back(5)?,
        "closing" => closing::run(5, 100)?,
        "followers" => followers::run()?,
        "attach" => attach::run(21)?,
        "open" => open::run(9, &[100_000_000, 1_000_000_000])?,
        "files" => files::run(3, 200)?,
        "global" => vim::run_growth(3, 5000)?,
        "reload" => reload::run(5, 100_000_000)?,
        "link" => link::run(5, 100_000_000)?,
        "find" => find::run(9, 100_000, 100_000_000)?,
        "diff" => diff::run(5, 10_000)?,
        "compare" => compare::run(5, 100_000)?,
        "status" => status::run(9, 100_000)?,
        "tree" => tree::run(21, 100_000)?,
        "idle" => idle::run(&[1, 100], Duration::from_secs(20))?,
        "scripts" => scripts::run(10)?,
        "filter" => filter::run(5, 100)?,
        "running" => running::run(1, 50)?,
        "memory" => memory::run()?,
        "large" => large::run(100_000_000)?,
        "recovery" => recovery::run(10_000_000)?,
        "projects" => projects::run()?,
        "session" => return session::run_all(show),
        _ => {
            let words = format!("there is no bench `{name}`; there are {}", NAMES.join(", "));
            return Err(BenchError::Wrong(words));
        }
    };
    show(table);
    Ok(())
}
