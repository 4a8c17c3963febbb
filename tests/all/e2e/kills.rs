//! The daemon is killed at each of its file operations in turn, and the next one finds no damage.

use std::fs;
use std::io::{BufRead as _, BufReader, Write as _};
use std::path::{Path, PathBuf};
use std::process::Stdio;

use apex_tests::harness::Home;
use apex_tests::harness::home::{Ended, program, text};

/// The fewest operations of a start, two checkpoints and a stop. Fewer mean that none is counted.
const OPERATION_COUNT_MIN: usize = 40;

/// Compiles the library that kills the daemon.
fn build_countdown(home: &Home) -> PathBuf {
    let source = home.file("countdown.c", include_bytes!("kills/countdown.c"));
    let library = source.with_extension("so");
    let mut cc = home.program(Path::new("cc"), &[text(&source), "-o", text(&library)]);
    cc.args(["-shared", "-fPIC", "-Wall", "-Wextra", "-Werror", "-ldl"]);
    let ended = Ended::new(cc.output().unwrap());
    assert_eq!(ended.code, Some(0), "{}", ended.stderr);
    library
}

/// A user who writes numbered lines to a file that is never saved.
struct Writer {
    home: Home,
    path: PathBuf,
    /// The text for which the daemon has answered.
    acknowledged: String,
}

impl Writer {
    fn new() -> Self {
        let home = Home::new();
        Self {
            path: home.file("a.txt", b""),
            home,
            acknowledged: String::new(),
        }
    }

    /// Runs a command that cannot start a daemon. Returns its output, unless it has failed.
    fn attempt(&self, arguments: &[&str], input: &str) -> Option<String> {
        let mut command = self.home.command(arguments);
        command.env("APEXD", self.home.path().join("none"));
        let mut child = command.stdin(Stdio::piped()).spawn().unwrap();
        // A command that finds no daemon exits without reading.
        drop(child.stdin.take().unwrap().write_all(input.as_bytes()));
        let ended = Ended::new(child.wait_with_output().unwrap());
        (ended.code == Some(0)).then(|| ended.text())
    }

    fn add_line(&mut self, window: &str) -> Option<()> {
        let line = format!("line {}\n", self.acknowledged.lines().count());
        self.attempt(&["window", "-w", window, "write", "$"], &line)?;
        self.acknowledged += &line;
        Some(())
    }

    /// Edits before and after a checkpoint, and stops the daemon. Gives up at the first failure.
    fn work(&mut self, is_first_run: bool) -> Option<()> {
        if is_first_run {
            self.attempt(&["new", "main"], "")?;
        }
        self.attempt(&["open", text(&self.path)], "")?;
        let windows = self.attempt(&["window", "ls", "--json"], "")?;
        let windows: Vec<serde_json::Value> = serde_json::from_str(&windows).unwrap();
        let is_ours = |window: &&serde_json::Value| window["name"] == text(&self.path);
        let window = windows.iter().find(is_ours).unwrap()["id"].to_string();

        self.add_line(&window)?;
        // Forgetting rewrites the journal with two checkpoints.
        self.attempt(&["history", "forget", "--yes", "other.txt"], "")?;
        self.add_line(&window)?;
        self.attempt(&["daemon", "stop"], "").map(drop)
    }

    /// Works with a daemon that dies after `count` operations. Returns whether it needed no more.
    fn work_until_killed(&mut self, countdown: &Path, count: usize, is_first_run: bool) -> bool {
        let mut command = self.home.program(&program("apexd"), &["--no-tools"]);
        command
            .env("LD_PRELOAD", countdown)
            .env("COUNTDOWN_DIRECTORY", self.state("sessions"))
            .env("COUNTDOWN_COUNT", count.to_string())
            .stderr(Stdio::null());
        let mut daemon = command.spawn().unwrap();
        let mut ready = String::new();
        let mut output = BufReader::new(daemon.stdout.take().unwrap());
        output.read_line(&mut ready).unwrap();

        // A command that fails for another reason must not leave the daemon running for ever.
        if self.work(is_first_run).is_none() {
            daemon.kill().unwrap();
        }
        daemon.wait().unwrap().success()
    }

    /// Checks what the next daemon finds, and takes over a line that was written but not answered.
    fn check(&mut self, count: usize) {
        let _daemon = self.home.daemon_of(|command| {
            command.arg("--no-tools");
        });
        let found = self.home.run(&["cat", text(&self.path)]).text();

        let reports = fs::read_dir(self.state("quarantine")).into_iter().flatten();
        let read = |entry: fs::DirEntry| fs::read_to_string(entry.path().join("report.txt"));
        let reports = Vec::from_iter(reports.flatten().map(read));
        assert!(reports.is_empty(), "operation {count}: {reports:?}");
        let extra = found.strip_prefix(&self.acknowledged);
        assert!(
            extra.is_some_and(|extra| extra.lines().count() <= 1),
            "operation {count}: found {found:?} after {:?}",
            self.acknowledged
        );
        self.acknowledged = found;
    }

    fn state(&self, name: &str) -> PathBuf {
        let home = self.home.path().canonicalize().unwrap();
        home.join("state/apex").join(name)
    }
}

/// Tries ever later operations, until `survives` says that the daemon has run to its end.
fn try_every_operation(mut survives: impl FnMut(usize) -> bool) {
    let count = (0..1000).find(|count| survives(*count));
    assert!(count >= Some(OPERATION_COUNT_MIN), "{count:?} operations");
}

#[test]
fn a_kill_at_any_file_operation_of_a_new_session_loses_and_damages_nothing() {
    let builder = Home::new();
    let countdown = build_countdown(&builder);
    try_every_operation(|count| {
        let mut writer = Writer::new();
        let has_survived = writer.work_until_killed(&countdown, count, true);
        writer.check(count);
        has_survived
    });
}

#[test]
fn a_kill_at_any_file_operation_of_a_restored_session_loses_and_damages_nothing() {
    let mut writer = Writer::new();
    let countdown = build_countdown(&writer.home);
    assert!(writer.work_until_killed(&countdown, usize::MAX >> 1, true));
    try_every_operation(|count| {
        let has_survived = writer.work_until_killed(&countdown, count, false);
        writer.check(count);
        has_survived
    });
}
