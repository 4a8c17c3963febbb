//! The terminals of the tasks that run or have ended.

use std::cell::RefCell;
use std::time::Duration;

use apex_sdk::program::{Process, Program};
use apex_sdk::{ChildEvent, Error, ExitStatus, Result, process, tasks, terminal};

use crate::launch::Launch;

/// How long a task may take to clean up.
const STOP_TIME_MAX: Duration = Duration::from_secs(3);
/// Does what Ctrl-C does to a program and its children.
const INTERRUPT_SCRIPT: &str = r#"group=$(ps -o pgid= -p "$0") && kill -s INT -- -$((group))"#;

#[derive(Default)]
pub struct Terminals(RefCell<Vec<Run>>);

struct Run {
    root: String,
    label: String,
    process: u64,
    /// Known once its window is open.
    terminal: Option<u64>,
    state: RunState,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum RunState {
    Running,
    Stopping,
    Ended,
}

/// How a task has ended.
pub enum End {
    Exited(i32),
    Stopped,
}

impl Terminals {
    /// Runs a task to its end, in place of an earlier run of it.
    pub async fn run(&self, root: &str, launch: &Launch) -> Result<End> {
        // The earlier run may hold a port or a lock.
        let is_same = |run: &Run| run.root == root && run.label == launch.label;
        while self.stop_where(is_same) {
            tasks::until(|_| Some(())).await;
        }

        // Arguments are logged, and other users can see them. The script may have a password.
        let words = ["sh", "-c", r#"eval "unset APEX_TASK; $APEX_TASK""#].map(String::from);
        let script = [("APEX_TASK".into(), launch.script.clone())];
        let mut process =
            Process::from_id(terminal::open(&words, &launch.directory, &script, None)?);
        let id = process.id();
        self.0.borrow_mut().push(Run {
            root: root.into(),
            label: launch.label.clone(),
            process: id,
            terminal: None,
            state: RunState::Running,
        });

        let mut problem = None;
        let code = loop {
            match process.event().await {
                ChildEvent::Writable => {
                    let opened = terminal::started(id).map(|opened| opened.term);
                    self.update(id, |run| run.terminal = opened);
                    self.close_ended(root);
                }
                ChildEvent::Stderr(why) => problem = Some(String::from_utf8_lossy(&why).into()),
                ChildEvent::Stdout(_) => {}
                ChildEvent::Exited(ExitStatus::Code(code)) => break code,
                ChildEvent::Exited(ExitStatus::Signal(signal)) => break 128 + signal,
            }
        };

        let mut end = End::Exited(code);
        self.update(id, |run| {
            if std::mem::replace(&mut run.state, RunState::Ended) == RunState::Stopping {
                end = End::Stopped;
            }
        });
        problem.map_or(Ok(end), |why: String| Err(Error::failed(why)))
    }

    /// Returns whether any task of the project was running.
    pub fn stop(&self, root: &str) -> bool {
        self.stop_where(|run| run.root == root)
    }

    /// Returns whether any of those runs has yet to end.
    fn stop_where(&self, is_meant: impl Fn(&Run) -> bool) -> bool {
        let mut runs = self.0.borrow_mut();
        let mut is_any_left = false;
        for run in runs.iter_mut().filter(|run| is_meant(run)) {
            if run.state == RunState::Running {
                tasks::spawn(stop(run.process, run.root.clone()));
                run.state = RunState::Stopping;
            }
            is_any_left |= run.state != RunState::Ended;
        }
        is_any_left
    }

    /// Makes room for a new terminal. One in which the user is stays until the next time.
    fn close_ended(&self, root: &str) {
        self.0.borrow_mut().retain(|run| {
            let is_old = run.root == root && run.state == RunState::Ended;
            !is_old || run.terminal.is_some_and(|id| terminal::close(id).is_ok())
        });
    }

    fn update(&self, process: u64, change: impl FnOnce(&mut Run)) {
        let mut runs = self.0.borrow_mut();
        if let Some(run) = runs.iter_mut().find(|run| run.process == process) {
            change(run);
        }
    }
}

/// Interrupts a task, and kills whatever is left of it after a while.
async fn stop(process: u64, root: String) -> Result {
    let started = terminal::started(process);
    if let Some(pid) = started.map(|opened| opened.pid).filter(|pid| *pid != 0) {
        let interrupt = Program::new(&["sh", "-c", INTERRUPT_SCRIPT, &pid.to_string()], &root);
        if interrupt.read().await.is_ok() {
            tasks::sleep(STOP_TIME_MAX).await;
        }
    }
    process::kill(process);
    Ok(())
}
