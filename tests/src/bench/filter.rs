//! The CPU time of a filter that computes, relative to the same module in stock wasmtime.
//!
//! The goal applies to the pinned wasmtime with its default settings, which runs in this process.
//! Its makers' build is shown too, but is another patch release, and so generates other code.

use std::path::PathBuf;
use std::process;

use wasmtime::{Engine, Linker, Module, Store};
use wasmtime_wasi::p2::pipe::MemoryOutputPipe;
use wasmtime_wasi::{I32Exit, WasiCtxBuilder, p1};

use super::stats::Samples;
use super::table::{Table, figure, ratio};
use super::wasmtime::{Runtime, compile_zig};
use super::{BenchError, processes};
use crate::harness::Home;

const RATIO_MAX: f64 = 1.25;
/// The kinds of work in `compute.zig`. Checks for deadlines would slow calls and tight loops most.
const KINDS: [&str; 3] = ["calls", "sieve", "sort"];
const OUTPUT_LEN_MAX: usize = 64;

/// Measures the runtimes in turns. In a round, the filter repeats its work `repeat_count` times.
///
/// # Errors
/// The filter cannot be built, fails, or computes different results.
pub fn run(rounds: usize, repeat_count: u32) -> Result<Table, BenchError> {
    let filter = Filter::compile()?;
    let count = repeat_count.to_string();

    // The first runs fill the caches of compiled code.
    let no_work = [KINDS[0], "0"];
    filter.run_in(Runtime::Apex, &no_work)?;
    filter.run_in(Runtime::Stock, &no_work)?;

    let title = format!("filter: CPU time for {count} repetitions");
    let columns = ["work", "apex, ms", "to pinned wasmtime", "to PyPI's"];
    let mut table = Table::new(title, &columns);
    let mut worst: f64 = 0.0;
    for kind in KINDS {
        let mut apex_ms = Samples::default();
        let mut pinned_ms = Samples::default();
        let mut prebuilt_ms = Samples::default();
        for _ in 0..rounds {
            let apex = filter.run_in(Runtime::Apex, &[kind, &count])?;
            let pinned = filter.run_here(&[kind, &count])?;
            let prebuilt = filter.run_in(Runtime::Stock, &[kind, &count])?;
            if apex.checksum != pinned.checksum || apex.checksum != prebuilt.checksum {
                return Err(BenchError::Wrong(format!("the checksums of {kind} differ")));
            }

            apex_ms.push(apex.cpu_ms);
            pinned_ms.push(pinned.cpu_ms);
            // Counting the start of Python would flatter apex.
            prebuilt_ms.push(prebuilt.cpu_ms - filter.run_in(Runtime::Stock, &no_work)?.cpu_ms);
        }

        let apex = apex_ms.median();
        table.row([
            kind.into(),
            figure(apex),
            ratio(apex, pinned_ms.median()),
            ratio(apex, prebuilt_ms.median()),
        ]);
        worst = worst.max(apex / pinned_ms.median());
    }

    let verdict = if worst <= RATIO_MAX { "met" } else { "MISSED" };
    table.remark(format!(
        "goal: each ratio to the pinned wasmtime at most {RATIO_MAX:.2}: {worst:.2}, {verdict}"
    ));
    Ok(table)
}

struct Filter {
    home: Home,
    path: PathBuf,
    module: Module,
}

struct Computation {
    checksum: String,
    cpu_ms: f64,
}

impl Filter {
    fn compile() -> Result<Self, BenchError> {
        let home = Home::new();
        let path = compile_zig(&home, "compute")?;
        let module = Module::from_file(&Engine::default(), &path)?;
        Ok(Self { home, path, module })
    }

    fn run_in(&self, runtime: Runtime, arguments: &[&str]) -> Result<Computation, BenchError> {
        let before_ms = processes::children_cpu_ms();
        let checksum = processes::run(&mut runtime.command(&self.home, &self.path, arguments))?;
        let cpu_ms = processes::children_cpu_ms() - before_ms;
        Ok(Computation { checksum, cpu_ms })
    }

    fn run_here(&self, arguments: &[&str]) -> Result<Computation, BenchError> {
        let output = MemoryOutputPipe::new(OUTPUT_LEN_MAX);
        let mut wasi = WasiCtxBuilder::new();
        wasi.arg("compute").args(arguments).stdout(output.clone());

        let mut store = Store::new(self.module.engine(), wasi.build_p1());
        let mut linker = Linker::new(self.module.engine());
        p1::add_to_linker_sync(&mut linker, |wasi| wasi)?;
        let instance = linker.instantiate(&mut store, &self.module)?;
        let start = instance.get_typed_func::<(), ()>(&mut store, "_start")?;

        let before_ms = processes::cpu_ms(process::id())?;
        if let Err(error) = start.call(&mut store, ())
            && !matches!(error.downcast_ref(), Some(I32Exit(0)))
        {
            return Err(error.into());
        }
        let cpu_ms = processes::cpu_ms(process::id())? - before_ms;

        let checksum = String::from_utf8_lossy(&output.contents()).into_owned();
        Ok(Computation { checksum, cpu_ms })
    }
}
