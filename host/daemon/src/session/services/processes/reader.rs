//! The task that reads a command's output, and kills the command on request.

use std::sync::Arc;
use std::time::Duration;

use apex_replica::ids::ProcessId;
use apex_replica::protocol::ToolLoad;
use tokio::sync::{Notify, oneshot};

use crate::channels::tool_host::ToolHandle;
use crate::config::KILL_WAIT_MS;
use crate::mailbox::Mailbox;
use crate::process::{self, Running, Way};

/// The exit code of a shell that does not know a command.
const NOT_FOUND: i32 = 127;

/// A command's progress. Each command has at most one event in flight.
#[derive(Debug)]
pub(in crate::session) struct Event {
    pub(super) process: ProcessId,
    /// `None` once the command has exited and its children have closed its output.
    pub(super) kind: Option<process::Event>,
    /// Lets the reader continue. Dropping it stops the reader.
    pub(super) resume: oneshot::Sender<()>,
}

impl Event {
    /// Returns the process whose exit this reports, if it does.
    pub(in crate::session) const fn exited(&self) -> Option<ProcessId> {
        match self.kind {
            Some(process::Event::Exited(_)) => Some(self.process),
            _ => None,
        }
    }
}

pub(super) async fn read(
    process: ProcessId,
    mut running: Running,
    kill: Arc<Notify>,
    mailbox: Mailbox<Event>,
    tools: ToolHandle,
) {
    let group = running.group();
    let killing = async {
        kill.notified().await;
        group.terminate();
        tokio::time::sleep(Duration::from_millis(KILL_WAIT_MS)).await;
        group.kill();
        std::future::pending::<()>().await;
    };
    // Returns whether the session wants more.
    let post = async |kind| {
        let (resume, resumed) = oneshot::channel();
        mailbox.post(Event {
            process,
            kind,
            resume,
        }) && resumed.await.is_ok()
    };
    let reading = async {
        while let Some(event) = running.next().await {
            if event == process::Event::Exited(NOT_FOUND)
                && let Some(hint) = starting_tools(&tools.loads().await)
                && !post(Some(process::Event::Output(Way::Window, hint))).await
            {
                return;
            }
            if !post(Some(event)).await {
                return;
            }
        }
        post(None).await;
    };
    tokio::select! {
        () = reading => {}
        () = killing => {}
    }
}

/// Returns a hint for an unknown command, which may belong to a tool that is still starting.
fn starting_tools(loads: &[ToolLoad]) -> Option<String> {
    let late = loads.iter().filter(|load| load.state.is_starting());
    let late: Vec<&str> = late.map(|load| load.name.as_str()).collect();
    let names = late.join(", ");
    (!late.is_empty()).then(|| {
        format!("tools still starting: {names}; their commands will be available shortly\n")
    })
}

#[cfg(test)]
mod tests {
    use apex_replica::protocol::RunState;

    use super::*;

    #[test]
    fn the_hint_names_only_tools_that_are_starting() {
        let load = |name: &str, state| ToolLoad {
            name: name.into(),
            state,
            busy_us: 0,
            memory_len: 0,
            queue_count: 0,
            calls: 0,
            restarts: 0,
        };
        assert_eq!(starting_tools(&[load("tidy", RunState::Running)]), None);
        let late = starting_tools(&[
            load("json", RunState::Compiling),
            load("words", RunState::Starting),
        ])
        .unwrap();
        assert!(late.contains("json, words;"), "{late}");
    }
}
