//! `Diagnostics --wait`: waits for the diagnostics of buffers, and prints whether they are current.
//!
//! LSP has no request for that. A server that pushes diagnostics need not repeat unchanged ones, so
//! the waits are limited, and counted from the last change that the server was told of.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use apex_sdk::{BufferId, Call, Error, Progress, Result};
use futures::future::join_all;

use crate::document::Document;
use crate::server::{Server, Status};
use crate::tasks;
use crate::workspace::{Served, Workspace};

/// The limit of the whole command.
const TOTAL_WAIT: Duration = Duration::from_secs(10);
/// How long it may take to notice a change on disk, and a server to announce the resulting work.
const START_WAIT: Duration = Duration::from_millis(250);
/// How long a server may take to report on a file that was edited.
const EDITED_WAIT: Duration = Duration::from_secs(5);
/// How long it may take to report on a file after a change elsewhere.
const OTHERS_WAIT: Duration = Duration::from_secs(2);

/// The state of a file's diagnostics. With several servers, the last in this order applies.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum State {
    Current,
    Failed,
    Outdated,
    Busy,
    Starting,
}

pub fn run(call: Call, ids: &str, workspace: &mut Workspace) -> Result<Progress> {
    let mut buffers = BTreeMap::new();
    for id in ids.split_whitespace() {
        let usage = |_| Error::failed("usage: Diagnostics [--wait BUFFER-ID...]");
        let id: BufferId = id.parse().map_err(usage)?;
        buffers.insert(id, workspace.require(id).ok());
    }
    let servers = workspace.servers().to_vec();
    tasks::spawn(async move {
        let waits = servers.iter().map(|server| {
            let mut documents = server.documents();
            documents.retain(|document| buffers.contains_key(&document.buffer));
            async move { tasks::timeout(TOTAL_WAIT, settle(server, &documents)).await }
        });
        let results = join_all(waits).await;
        let state_of = |Served {
                            document,
                            servers: own,
                        }: &Served| {
            let all = servers.iter().zip(&results);
            let own = all.filter(|(server, _)| own.iter().any(|it| Rc::ptr_eq(it, server)));
            own.map(|(server, result)| state(server, document, result.as_ref()))
                .max()
        };
        let lines = buffers.iter().map(|(id, served)| {
            let name = match served.as_ref().and_then(state_of) {
                Some(State::Current) => "current",
                Some(State::Failed) => "failed",
                Some(State::Outdated) => "outdated",
                Some(State::Busy) => "busy",
                Some(State::Starting) => "starting",
                None => "none",
            };
            format!("{id} {name}\n")
        });
        call.finish(call.print(&lines.collect::<String>()));
        Ok(())
    });
    Ok(Progress::Pending)
}

async fn settle(server: &Server, documents: &[Rc<Document>]) -> Result {
    if documents.is_empty() {
        return Ok(());
    }
    server.ready().await?;
    let remaining = |wait: Duration| wait.saturating_sub(server.touched_at.get().elapsed());
    let is_idle = || server.progress.borrow().is_idle();
    tasks::sleep(START_WAIT).await;
    server.changed.wait_until(is_idle).await;
    let mut is_pulled = true;
    for document in documents {
        is_pulled &= server.pull_diagnostics(document).await?;
    }
    if !is_pulled {
        let is_repeated = || {
            let reports = server.diagnostics.borrow();
            let since = server.touched_at.get();
            documents
                .iter()
                .all(|it| reports.is_current(it) && reports.is_newer(it, since))
        };
        let is_reported = || {
            let reports = server.diagnostics.borrow();
            is_repeated() || server.documents().iter().all(|it| reports.is_current(it))
        };
        tasks::timeout(
            remaining(EDITED_WAIT),
            server.changed.wait_until(is_reported),
        )
        .await;
        // Reports on the other files follow the one on the edited file.
        let wait = remaining(OTHERS_WAIT).max(START_WAIT);
        tasks::timeout(wait, server.changed.wait_until(is_repeated)).await;
    }
    server.changed.wait_until(is_idle).await;
    Ok(())
}

/// `result` is that of [`settle`], or `None` if it took too long.
fn state(server: &Server, document: &Document, result: Option<&Result>) -> State {
    match (server.status(), result) {
        (Status::Starting, _) => State::Starting,
        (Status::Down(_), _) | (_, Some(Err(_))) => State::Failed,
        (_, None) => State::Busy,
        _ if server.diagnostics.borrow().is_current(document) => State::Current,
        _ => State::Outdated,
    }
}
