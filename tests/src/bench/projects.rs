//! Measures the cost of unused projects, and the time of a switch between two projects.

use std::fs;
use std::time::Duration;

use portable_pty::CommandBuilder;

use super::BenchError;
use super::processes::{anonymous_memory, wait_idle};
use super::stats::{Samples, now, timed};
use super::table::{Table, figure, ratio};
use super::terminal::Terminal;
use crate::harness::Home;
use crate::harness::home::program;

/// The tools of every session.
const TOOLS: [&str; 3] = ["find", "syntax", "tidy"];
const QUIET: Duration = Duration::from_millis(300);

/// A user whose projects each have one open file.
#[derive(Debug)]
pub struct User {
    home: Home,
    project_count: usize,
    /// The time until the daemon serves, in milliseconds.
    pub starts: Samples,
    /// The daemon's allocated memory once it is idle, in MiB.
    pub memories: Samples,
}

impl User {
    /// Opens a file in each project, and stops the daemon.
    ///
    /// # Errors
    /// The files cannot be written.
    pub fn new(project_count: usize, tools: &[&str]) -> Result<Self, BenchError> {
        let home = Home::new();
        for tool in tools {
            home.install(tool);
        }
        for index in 0..project_count {
            let marker = home.files().join(format!("project{index}/.git"));
            fs::create_dir_all(&marker).map_err(|error| BenchError::Read(marker, error))?;
            let name = format!("project{index}/main.rs");
            home.file(
                &name,
                format!("// {}\n", sign(index)).repeat(200).as_bytes(),
            );
            home.ok(&["open", &name]);
        }
        for tool in tools {
            home.ok(&["tool", "grant", tool]);
        }
        home.ok(&["daemon", "stop"]);

        Ok(Self {
            home,
            project_count,
            starts: Samples::default(),
            memories: Samples::default(),
        })
    }

    /// Measures one start of the daemon.
    ///
    /// # Errors
    /// A session is missing.
    pub fn start(&mut self) -> Result<(), BenchError> {
        let (daemon, nanoseconds) = timed(|| self.home.daemon());
        self.starts.push(nanoseconds / 1e6);
        let listed = self.home.json(&["ls", "--json"]);
        if listed.as_array().map(Vec::len) != Some(self.project_count) {
            return Err(BenchError::Wrong("a project has no session".into()));
        }

        wait_idle(&[daemon.pid()], QUIET)?;
        self.memories.push(anonymous_memory(daemon.pid())?);
        self.home.ok(&["daemon", "stop"]);
        Ok(())
    }

    /// Returns the times from Enter in the picker to the previous project's text, in milliseconds.
    ///
    /// # Errors
    /// The UI does not show that text.
    pub fn switch(&self, count: usize) -> Result<Samples, BenchError> {
        let mut command = CommandBuilder::new(program("apex"));
        command.arg("project0/main.rs");
        let mut terminal = Terminal::spawn_for(&self.home, command)?;
        terminal.until(|screen| screen.find(&sign(0)).is_some())?;

        let mut times = Samples::default();
        for (round, index) in [1, 0].into_iter().cycle().take(count + 1).enumerate() {
            terminal.press(format!("\x0bPproject{index}").as_bytes())?;
            terminal.until(|screen| screen.find(&format!("/project{index}/")).is_some())?;
            terminal.settle(QUIET / 3)?;

            let start = now();
            terminal.press(b"\r")?;
            let end = terminal.until(|screen| {
                screen.find(&sign(index)).is_some() && screen.find("Projects").is_none()
            })?;
            // The first switch restores its session.
            times.extend((round > 0).then(|| (end - start).as_secs_f64() * 1e3));
        }
        Ok(times)
    }
}

fn sign(index: usize) -> String {
    format!("text of project {index}.")
}

/// Compares one project with one and fifty unused ones.
///
/// # Errors
/// A session is missing, or the UI does not switch.
pub fn run() -> Result<Table, BenchError> {
    let mut users = [User::new(1, &TOOLS)?, User::new(51, &TOOLS)?];
    for _ in 0..11 {
        users.iter_mut().try_for_each(User::start)?;
    }

    let [one, many] = &users;
    let mut table = Table::new(
        "projects: the daemon with one project, and with 50 unused ones beside it",
        &["", "one", "51", "ratio"],
    );
    for (name, one, many) in [
        ("start, ms", &one.starts, &many.starts),
        ("allocated, MiB", &one.memories, &many.memories),
    ] {
        let [one, many] = [one, many].map(Samples::median);
        table.row([name.into(), figure(one), figure(many), ratio(many, one)]);
    }
    let switch = figure(many.switch(20)?.median());
    table.remark(format!(
        "switching to the previous project paints in {switch} ms"
    ));
    Ok(table)
}
