//! The results and output of a project's runs.

use runners::{Package, disk};

use crate::report::one_line;
use crate::results::{Counts, Suite};

const NOTE_COUNT_MAX: usize = 20;

#[derive(Default)]
pub struct State {
    pub suites: Vec<Suite>,
    pub phase: Phase,
    pub latest: Latest,
    /// The runner, until it has exited.
    pub process: Option<u64>,
    pub has_changed: bool,
}

/// The counts, output and notes of the latest run.
#[derive(Default)]
pub struct Latest {
    pub counts: Counts,
    pub log: String,
    pub is_incomplete: bool,
    /// Why it is incomplete or has matched nothing, and which settings it ignores.
    pub notes: Vec<String>,
}

#[derive(Default)]
pub enum Phase {
    #[default]
    Idle,
    Untrusted,
    Running,
    Stopped,
    Refused(String),
    Finished,
}

impl State {
    pub fn enter(&mut self, phase: Phase) {
        self.phase = phase;
        self.has_changed = true;
    }

    pub fn summary(&self) -> String {
        match (&self.phase, self.latest.counts.text().as_str()) {
            (Phase::Idle, _) => "no results".into(),
            (Phase::Untrusted, _) => "waiting for you to trust the project".into(),
            (Phase::Refused(why), _) => format!("not run: {why}"),
            (Phase::Running, "") => "running".into(),
            (Phase::Running, counts) => format!("running, {counts}"),
            (Phase::Stopped, "") => "stopped".into(),
            (Phase::Stopped, counts) => format!("stopped, {counts}"),
            (Phase::Finished, "") if self.latest.is_incomplete => "incomplete".into(),
            (Phase::Finished, counts) if self.latest.is_incomplete => {
                format!("incomplete, {counts}")
            }
            (Phase::Finished, "") => "no test matched".into(),
            (Phase::Finished, counts) => counts.into(),
        }
    }

    pub fn has_passed(&self) -> bool {
        let Latest {
            counts,
            is_incomplete,
            ..
        } = &self.latest;
        matches!(self.phase, Phase::Finished)
            && !is_incomplete
            && counts.failures() == 0
            && counts.passes() > 0
    }

    /// Withdraws the results that a change of a file on disk has made wrong.
    pub fn follow_disk(&mut self, path: &str) {
        for suite in &mut self.suites {
            if suite.follow_disk(path) {
                let name = disk::name(path);
                (self.latest).note(&format!("{name} has changed since; run the tests again"));
            }
        }
    }

    pub fn suite(&mut self, package: &Package) -> &mut Suite {
        let index = self.suites.iter().position(|it| {
            it.package.directory == package.directory
                && it.package.runner.name == package.runner.name
        });
        let index = index.unwrap_or_else(|| {
            self.suites.push(Suite::new(package.clone()));
            self.suites.len() - 1
        });
        // The user may have changed the runner's definition.
        self.suites[index].package = package.clone();
        self.has_changed = true;
        &mut self.suites[index]
    }
}

impl Latest {
    pub fn note(&mut self, text: &str) {
        self.log += &format!("apex: {text}\n");
        let line = one_line(text);
        if self.notes.len() < NOTE_COUNT_MAX && !self.notes.contains(&line) {
            self.notes.push(line);
        }
    }
}
