//! `cargo xtask bench [NAME...]`: measures, and prints the table. With `costs [--record]`, it
//! checks or records the costs instead.
//!
//! Peers that run in this process, such as a bare rope, have the allocator of apex's programs too.

use std::io::{Write, stderr, stdout};
use std::process::ExitCode;

use apex_tests::bench;
use mimalloc::MiMalloc;

#[global_allocator]
static ALLOCATOR: MiMalloc = MiMalloc;

fn main() -> ExitCode {
    let mut names: Vec<String> = std::env::args().skip(1).collect();
    if let Some((_, options)) = names.split_first().filter(|(name, _)| *name == "costs") {
        return costs(options);
    }
    apex_tests::harness::deadlines::use_real();
    if names.is_empty() {
        names = bench::NAMES.map(String::from).to_vec();
    }
    for name in names {
        if let Err(error) = bench::run(&name, &mut stdout()) {
            writeln!(stderr(), "bench {name}: {error}").ok();
            return ExitCode::FAILURE;
        }
    }
    ExitCode::SUCCESS
}

/// Keeps the tests' long deadlines, because programs are slow under valgrind.
fn costs(options: &[String]) -> ExitCode {
    let result = match options {
        [] => bench::costs::check(&mut stdout()),
        [flag] if flag == "--record" => bench::costs::record(&mut stdout()),
        _ => Err(bench::BenchError::Terminal(
            "the only option is --record".into(),
        )),
    };
    let Err(error) = result else {
        return ExitCode::SUCCESS;
    };
    writeln!(stderr(), "costs: {error}").ok();
    ExitCode::FAILURE
}
