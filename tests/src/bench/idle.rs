//! What apex does while nobody does anything: with a text on the screen, and with many shells that
//! wait. Beside tmux with as many.

use std::thread;
use std::time::Duration;

use super::BenchError;
use super::attach::Tmux;
use super::keys::{self, is_installed};
use super::processes::{Work, work};
use super::table::{Table, figure};
use super::terminals::{self, Place};
use crate::harness::Home;

/// How long nothing is done before that is measured: what was started ends.
const REST: Duration = Duration::from_secs(3);

#[expect(
    clippy::disallowed_methods,
    reason = "what is measured is that time passes"
)]
fn rest(time: Duration) {
    thread::sleep(time);
}

/// Returns what processes do while nobody does anything for some time.
///
/// # Errors
/// One of them has ended.
pub fn measure(pids: &[u32], time: Duration) -> Result<Vec<Work>, BenchError> {
    let before: Result<Vec<Work>, BenchError> = pids.iter().map(|pid| work(*pid)).collect();
    rest(time);
    let works = pids.iter().zip(before?);
    works
        .map(|(pid, before)| Ok(work(*pid)?.since(before)))
        .collect()
}

/// Measures with these numbers of shells that wait.
///
/// # Errors
/// One of the programs does not start.
pub fn run(counts: &[usize], time: Duration) -> Result<Table, BenchError> {
    let title = format!(
        "idle: a second, in {} s without anything to do",
        time.as_secs()
    );
    let mut table = Table::new(title, &["shells", "process", "wake-ups", "µs of work"]);
    let mut add = |count: usize, name: &str, work: Work| {
        let seconds = time.as_secs_f64();
        let figures = [work.wake_count as f64, work.run_ns as f64 / 1e3];
        let cells = figures.map(|number| figure(number / seconds));
        table.row(
            [count.to_string(), name.to_owned()]
                .into_iter()
                .chain(cells),
        );
    };
    for count in counts {
        let home = Home::new();
        let daemon = terminals::daemon(&home);
        let mut screen = Place::Window.start(&home)?;
        let windows = home.json(&["window", "ls", "--json"]);
        let window = windows[0]["id"].to_string();
        for _ in 1..*count {
            home.ok(&["window", "-w", &window, "exec", "Term"]);
        }
        screen.settle(keys::START)?;
        rest(REST);
        let works = measure(&[screen.pid()?, daemon.pid()], time)?;
        add(*count, "apex", works[0]);
        add(*count, "apexd", works[1]);
        drop((screen, daemon));
        if is_installed("tmux") {
            let tmux = Tmux(&home);
            for _ in 0..*count {
                tmux.run(&["new-session", "-d", "exec sh"])?;
            }
            rest(REST);
            let works = measure(&[tmux.pid()?], time)?;
            add(*count, "the server of tmux", works[0]);
        }
    }
    Ok(table)
}
