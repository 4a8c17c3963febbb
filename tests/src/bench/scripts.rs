//! The cost of one-file tools: compilations of their engine, and the time to reload one.

use std::fs;

use super::BenchError;
use super::stats::now;
use super::table::{Table, figure};
use crate::harness::{Home, Peer};

/// Measures a daemon with an empty cache that gets `count` scripts.
///
/// # Errors
/// A file cannot be written.
pub fn run(count: u32) -> Result<Table, BenchError> {
    run_in(&Home::with_empty_cache(), count)
}

/// Like [`run`], with the cache that a home has.
///
/// # Errors
/// As [`run`].
pub fn run_in(home: &Home, count: u32) -> Result<Table, BenchError> {
    let _daemon = home.daemon();
    home.ok(&["new", "main"]);
    let mut peer = Peer::follow(home);
    let path = |index: u32| home.plugins().join(format!("s{index}.js"));
    let write = |index: u32, command: &str| {
        let source = format!(
            "// apex-tool\n// summary = ''\nimport apex from 'apex';\n\
             apex.command('{command}', '', (call) => call.print('ran'));"
        );
        fs::write(path(index), source).map_err(|error| BenchError::Read(path(index), error))
    };
    let mut wait = |command: &str| peer.wait(|peer| peer.state().meta().tool_of(command).map(drop));
    let start = now();
    for index in 0..count {
        write(index, &format!("Old{index}"))?;
    }
    for index in 0..count {
        home.ok(&["tool", "grant", "--dev", &path(index).to_string_lossy()]);
    }
    (0..count).for_each(|index| wait(&format!("Old{index}")));
    let started = start.elapsed();
    let cache = home.path().join("cache/apex/components");
    let files = fs::read_dir(&cache).map_err(|error| BenchError::Read(cache, error))?;
    let files = files.flatten().map(|file| file.path());
    let images = files.filter(|file| file.extension().is_some_and(|end| end == "image"));
    let image_count = images.count();
    let start = now();
    write(0, "Reloaded")?;
    wait("Reloaded");
    let reload_ms = start.elapsed().as_secs_f64() * 1e3;

    let title = format!("scripts: {count} one-file tools");
    let mut table = Table::new(title, &["measure", "result", "target"]);
    for (measure, result, target) in [
        ("components compiled", image_count.to_string(), "1"),
        ("first start of all, s", figure(started.as_secs_f64()), ""),
        ("from save to reload, ms", figure(reload_ms), "1000"),
    ] {
        table.row([measure.into(), result, target.into()]);
    }
    Ok(table)
}
