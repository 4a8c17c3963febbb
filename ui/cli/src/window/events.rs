//! `apex window events`. Unless the user names a session, it covers every project.

use std::collections::{BTreeMap, BTreeSet};

use apex_replica::ids::{SessionId, Shard, WindowId};
use apex_replica::log::SharedRecord;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{BufferOp, MetaOp, Op, SaveCause};
use apex_replica::model::registry::RegistryOp;
use apex_replica::protocol::projects::MAIN_SESSION;
use apex_replica::protocol::{Hello, SessionName, Takeover};
use apex_replica::replica::node::Node;
use apex_replica::replica::windows;
use serde::Serialize;
use tokio::sync::mpsc::{self, Sender};
use tokio::task::{self, LocalSet};

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::follow::Following;
use crate::join::hello;
use crate::output::{Output, complain};

const COMMAND: &str = "window";
/// How many events may wait for a slow reader, before the daemon has to.
const QUEUE_LEN: usize = 64;

#[derive(Debug, PartialEq, Eq, Serialize)]
struct EventJson {
    event: &'static str,
    /// None where no window shows what it happened to.
    window: Option<u64>,
    name: String,
    /// The command, or the text that was looked up.
    #[serde(skip_serializing_if = "String::is_empty")]
    text: String,
}

/// The windows that there are, with the names of their texts.
type Windows = BTreeMap<WindowId, String>;

fn windows_of(node: &Node) -> Windows {
    let state = node.state();
    let windows = state.windows().map(|(id, window)| {
        let name = state.buffer(window.body.text()).map_or("", Buffer::name);
        (id, name.to_owned())
    });
    windows.collect()
}

pub(super) async fn run(
    context: &Context,
    is_json: bool,
    output: &mut Output,
) -> Result<(), CliError> {
    let (sender, mut events) = mpsc::channel(QUEUE_LEN);
    let printing = async {
        while let Some(event) = events.recv().await {
            print(&event, is_json, output)?;
        }
        Ok(())
    };
    let following = Box::pin(async move {
        if context.chosen.is_some() {
            return follow_projects(context, &sender).await;
        }
        follow_own(context, &sender).await
    });

    // The last events are printed before an error ends the command.
    let tasks = LocalSet::new();
    let following = async move { tasks.run_until(following).await };
    tokio::pin!(printing);
    let ended = tokio::select! {
        printed = &mut printing => return printed,
        ended = following => ended,
    };
    printing.await.and(ended)
}

fn print(event: &EventJson, is_json: bool, output: &mut Output) -> Result<(), CliError> {
    if is_json {
        output.json_line(event)?;
    } else {
        let window = event.window.map_or_else(|| "-".into(), |id| id.to_string());
        let line = format!(
            "{:4}  {window}  {}  {}",
            event.event, event.name, event.text
        );
        output.line(output.field(line.trim_end()))?;
    }
    output.flush()
}

/// Follows the context's session until that ends, and meanwhile those of all other projects.
async fn follow_projects(context: &Context, sender: &Sender<EventJson>) -> Result<(), CliError> {
    let mut asker = Asker::connect(context, Missing::Fail).await?;
    let first = asker.listed_sessions(context).await?.swap_remove(0);
    let existing = asker.sessions().await?;

    let own = existing.iter().find(|info| info.label == first.session);
    let mut followed = BTreeSet::from_iter(own.map(|info| info.id));
    let others = asker.follow_registry(|change, known_label| {
        let (session, label) = match change {
            RegistryOp::SessionAssigned(session) => (*session, known_label),
            RegistryOp::SessionNew { session, label }
            | RegistryOp::SessionRename { session, label }
                if label == MAIN_SESSION =>
            {
                (*session, MAIN_SESSION)
            }
            _ => return Ok(()),
        };
        if followed.insert(session) {
            let is_new = !existing.iter().any(|info| info.id == session);
            let other = context.in_session(label);
            task::spawn_local(observe(other, session, is_new, sender.clone()));
        }
        Ok(())
    });
    tokio::select! {
        ended = follow_own(&first, sender) => ended,
        Err(error) = others => Err(error),
    }
}

async fn follow_own(context: &Context, sender: &Sender<EventJson>) -> Result<(), CliError> {
    let following = Following::join_existing(context, COMMAND).await?;
    let windows = windows_of(following.node());
    follow(following, windows, sender).await
}

/// Follows another session until it ends. All windows of a new one are news.
async fn observe(context: Context, session: SessionId, is_new: bool, sender: Sender<EventJson>) {
    match join_as_observer(&context, session).await {
        Ok(following) => {
            let mut known = windows_of(following.node());
            if is_new {
                known.clear();
            }
            // The command goes on after the end of this session.
            drop(follow(following, known, &sender).await);
        }
        Err(error) => complain(&format!(
            "apex: cannot follow the session {}: {error}\n",
            context.session
        )),
    }
}

/// Joins a session without starting its tools.
async fn join_as_observer(context: &Context, session: SessionId) -> Result<Following, CliError> {
    let asker = Asker::connect(context, Missing::Untouched).await?;
    let hello = Hello {
        session: SessionName::Id(session),
        takeover: Takeover::Observe,
        ..hello(context, COMMAND, true)
    };
    Following::join_as(asker, hello).await
}

/// Sends the events of a session, whose windows in `known` are no news.
async fn follow(
    mut following: Following,
    mut known: Windows,
    sender: &Sender<EventJson>,
) -> Result<(), CliError> {
    let mut record = None;
    loop {
        let node = following.node();
        let now = windows_of(node);
        let told = record.and_then(|record| event_of(node, &record));
        for event in changes(&known, &now).chain(told) {
            if sender.send(event).await.is_err() {
                return Ok(());
            }
        }
        known = now;
        record = Some(following.next_record().await?);
    }
}

/// Returns the windows that came and went.
fn changes<'a>(before: &'a Windows, now: &'a Windows) -> impl Iterator<Item = EventJson> {
    let event = |event, (id, name): (&WindowId, &String)| EventJson {
        event,
        window: Some(id.raw()),
        name: name.clone(),
        text: String::new(),
    };
    let new = now.iter().filter(|(id, _)| !before.contains_key(id));
    let gone = before.iter().filter(|(id, _)| !now.contains_key(id));
    let new = new.map(move |window| event("new", window));
    new.chain(gone.map(move |window| event("del", window)))
}

/// Returns what an entry tells of a window.
fn event_of(node: &Node, record: &SharedRecord) -> Option<EventJson> {
    let (event, buffer, window, text) = match (&record.entry.op, record.shard) {
        (Op::Buffer(BufferOp::Saved(saved)), Shard::Buffer(buffer)) => {
            let is_read = saved.cause == SaveCause::Load;
            let event = if is_read { "get" } else { "put" };
            (
                event,
                buffer,
                windows::window_of_buffer(node, buffer),
                String::new(),
            )
        }
        (Op::Meta(MetaOp::Exec(exec) | MetaOp::Offer(exec)), _) => {
            let event = if exec.is_look { "look" } else { "exec" };
            (event, exec.buffer, exec.view.window(), exec.text.clone())
        }
        _ => return None,
    };
    Some(EventJson {
        event,
        window: window.map(WindowId::raw),
        name: node.state().shown_name(buffer).to_owned(),
        text,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn windows_that_come_and_go_are_told() {
        let window = |id, name: &str| (WindowId::new(id), name.to_owned());
        let before = Windows::from([window(1, "/a"), window(2, "/b")]);
        let now = Windows::from([window(2, "/b"), window(3, "/c")]);
        let told: Vec<_> = changes(&before, &now)
            .map(|e| (e.event, e.window, e.name))
            .collect();
        let want = [
            ("new", Some(3), "/c".to_owned()),
            ("del", Some(1), "/a".to_owned()),
        ];
        assert_eq!(told, want);
    }
}
