//! Opening the file tree in a large repository and in a small one.
//!
//! The time is from starting `apex window exec Tree` until it exits, when the rows are in the log.

use super::BenchError;
use super::find::write_project;
use super::stats::{Samples, now};
use super::table::{Table, figure, ratio};
use crate::harness::{Home, Peer};

const SMALL_COUNT: usize = 100;

/// Compares a repository of `file_count` files with a small one.
///
/// # Errors
/// The files cannot be written.
pub fn run(rounds: usize, file_count: usize) -> Result<Table, BenchError> {
    let mut projects = [Project::new(file_count)?, Project::new(SMALL_COUNT)?];
    for _ in 0..rounds {
        projects.iter_mut().for_each(Project::open_and_close);
    }
    let [large, small] = projects.map(|project| project.samples.median());
    let mut table = Table::new(
        "tree: milliseconds to open, with a warm cache",
        &["files", "time", "against the small project"],
    );
    for (count, time) in [(SMALL_COUNT, small), (file_count, large)] {
        table.row([count.to_string(), figure(time), ratio(time, small)]);
    }
    table.remark("goal: as fast as in the small project");
    Ok(table)
}

struct Project {
    home: Home,
    window: String,
    samples: Samples,
}

impl Project {
    fn new(file_count: usize) -> Result<Self, BenchError> {
        let home = Home::new();
        write_project(&home, file_count, "")?;
        home.commit_files();
        home.ok(&["trust"]);
        home.ok(&["open", "0/0/0.rs"]);
        home.add_tool("tree");
        let path = home.files().join("0/0/0.rs");
        let window = Peer::follow(&home).wait(|peer| {
            peer.state().meta().tool_of("Tree")?;
            peer.state().windows_of(peer.buffer(&path)?.0).next()
        });
        rustix::fs::sync();
        Ok(Self {
            home,
            window: window.to_string(),
            samples: Samples::default(),
        })
    }

    fn open_and_close(&mut self) {
        let toggle = |window: &str| self.home.ok(&["window", "-w", window, "exec", "Tree"]);
        let start = now();
        toggle(&self.window);
        let elapsed = start.elapsed();
        let name = self.home.files().join("+tree");
        let panel = Peer::follow(&self.home).wait(|peer| {
            let (id, buffer) = peer.buffer(&name)?;
            let is_revealed = buffer.text().to_string().contains("19.rs");
            peer.state().windows_of(id).next().filter(|_| is_revealed)
        });
        toggle(&panel.to_string());
        self.samples.push(elapsed.as_secs_f64() * 1e3);
    }
}
