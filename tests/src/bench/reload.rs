//! The growth of the time that `Get` takes when two distant lines of a large file have changed.

use super::BenchError;
use super::stats::{Samples, now};
use super::table::{Table, figure, ratio};
use crate::harness::Home;

const LINE_LEN: usize = 50;

/// Reloads a file of `len` bytes, and one of a tenth of that size.
///
/// # Errors
/// A buffer differs from its file after a reload.
pub fn run(rounds: usize, len: usize) -> Result<Table, BenchError> {
    let mut table = Table::new(
        "reload: Get after two lines have changed".to_owned(),
        &["bytes", "milliseconds", "growth"],
    );
    let short = measure(rounds, len / 10)?;
    let long = measure(rounds, len)?;
    for (len, time) in [(len / 10, short), (len, long)] {
        table.row([len.to_string(), figure(time), ratio(time, short)]);
    }
    table.remark("goal: growth of at most 12x");
    Ok(table)
}

fn measure(rounds: usize, len: usize) -> Result<f64, BenchError> {
    let line = |number| format!("{number:0width$}\n", width = LINE_LEN - 1);
    let mut lines: Vec<String> = (0..len / LINE_LEN).map(line).collect();
    let home = Home::new();
    home.file("large", lines.concat().as_bytes());
    home.ok(&["open", "large"]);
    let window = home.wait_window_id("large");
    // This waits until the whole file has been read.
    let get = ["window", "-w", &window, "exec", "Get"];
    home.ok(&get);
    let mut samples = Samples::default();
    for round in 0..rounds {
        for index in [2, lines.len() - 3] {
            lines[index] = format!("changed in round {round}\n");
        }
        let text = lines.concat();
        home.file("large", text.as_bytes());
        let start = now();
        home.ok(&get);
        samples.push(start.elapsed().as_secs_f64() * 1e3);
        if home.ok(&["cat", "large"]) != text {
            return Err(BenchError::Wrong("the buffer differs from its file".into()));
        }
    }
    Ok(samples.median())
}
