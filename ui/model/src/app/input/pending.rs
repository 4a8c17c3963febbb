//! Puts edits and commands through the core's queue of pending input, and reports on it.

use apex_commands::exec::search::word_at;
use apex_commands::exec::{Invocation, Kind, Sequel, directs_keys, kind_of};
use apex_replica::ids::{BufferId, SERVER, ViewId};
use apex_replica::replica::anchor::{Anchor, Gravity};
use apex_replica::replica::pending::{Due, Notice, Role, Task as _};
use apex_replica::replica::sharing;
use apex_replica::text::Span;

use crate::app::failure::{Result, fail};
use crate::app::tools::{self, ToolCommand};
use crate::app::workspace::Workspace;
use crate::app::workspace::task::Task;
use crate::spool::HeldTexts;

/// The user's focus, set aside while a task that has waited is carried out.
#[derive(Debug)]
#[must_use]
pub(crate) struct Turn {
    view: Option<ViewId>,
    focus: Option<ViewId>,
    selected: Option<ViewId>,
}

impl Turn {
    /// Begins the turn of the first task that can have one, and sends the proposals that are due.
    /// The task has no view if its window was closed or another UI has taken over.
    pub(crate) fn next(ws: &mut Workspace) -> Option<(Self, Option<ViewId>, Task)> {
        let session = &mut ws.session;
        let (view, task) = match ws.pending.next(&mut session.client, &mut session.outbox)? {
            Due::Ready(view, task) => (Some(view), task),
            Due::Closed(task) | Due::Displaced(task) => (None, task),
        };
        Some((Self::new(ws, view), view, task))
    }

    /// Begins a turn for the result of a background job.
    pub(crate) fn for_job(ws: &mut Workspace) -> Self {
        let view = ws.pending.begin_result_turn(&mut ws.session.client);
        Self::new(ws, view)
    }

    const fn new(ws: &Workspace, view: Option<ViewId>) -> Self {
        Self {
            view,
            focus: ws.focus,
            selected: ws.selected,
        }
    }

    /// Restores the user's selections and focus if the user had moved on.
    pub(crate) fn end(self, ws: &mut Workspace) {
        ws.pending.end_turn(&ws.session.client);
        if let Some((view, focus)) = self.view.zip(self.focus)
            && focus.window() != view.window()
            && ws.text(focus).is_some()
        {
            ws.set_focus(focus);
            ws.selected = self.selected;
        }
    }
}

/// Points a command that has waited at the text that it was meant for.
pub(crate) fn aim(
    ws: &Workspace,
    mut invocation: Invocation,
    clicked: Option<Anchor<Span>>,
) -> Result<Invocation> {
    if let Some((view, at)) = target(&mut invocation) {
        let moved = clicked.map_or(Some(ws.dot(view)), |at| at.exact(ws.node()));
        *at = moved.ok_or("the command was not run: its text changed while it waited")?;
    }
    Ok(invocation)
}

/// Returns an edit or a command of vim keys if it can be applied now, and otherwise queues it.
pub(crate) fn admit(ws: &mut Workspace, view: ViewId, task: Task) -> Result<Option<Task>> {
    if task.role() == Role::Edit {
        ws.require_writable(view)?;
    }
    if !ws.pending.must_wait(&ws.session.client, view, &task) {
        return Ok(ws.text(view).map(|_| task));
    }
    // A UI edits a body that it does not lead through proposals.
    let may_propose = matches!(view, ViewId::Body(_)) && !ws.session.is_watcher;
    if task.role() == Role::Edit && !ws.leads_text(view) && !may_propose {
        ws.require_full_ui()?;
    }
    push(ws, view, task)?;
    Ok(None)
}

/// Returns the invocation if it can start now, and otherwise queues it.
pub(crate) fn admit_command(
    ws: &mut Workspace,
    mut invocation: Invocation,
) -> Result<Option<Invocation>> {
    if kind(ws, &invocation) == Kind::Exit {
        return admit_exit(ws, invocation);
    }
    // The engine defers such a save until the edits before it have arrived.
    if ws.session.is_offline() && kind(ws, &invocation).saves() {
        return Ok(Some(invocation));
    }
    let source = match tools::view_of(&invocation) {
        Some(view) if kind(ws, &invocation) != Kind::Interrupt => view,
        _ => return Ok(Some(invocation)),
    };
    let view = ws.window_for(source).map_or(source, ViewId::Body);
    let clicked = target(&mut invocation)
        .filter(|(of, at)| (*of, **at) != (view, ws.dot(view)))
        .and_then(|(of, at)| ws.anchor(of, *at, Gravity::Inward));
    let task = Task::Command(invocation.clone(), clicked);
    if !ws.pending.must_wait(&ws.session.client, view, &task) {
        return Ok(Some(invocation));
    }
    ws.require_connection()?;
    push(ws, view, task)?;
    Ok(None)
}

/// Queues Exit behind a waiting command, such as a Put of a file that is still loading. A second
/// Exit does not wait.
fn admit_exit(ws: &mut Workspace, invocation: Invocation) -> Result<Option<Invocation>> {
    let is_exit =
        |task: &Task| matches!(task, Task::Command(command, _) if kind(ws, command) == Kind::Exit);
    let is_repeated = ws.pending.tasks().any(|(_, task)| is_exit(task));
    let may_wait = ws.session.is_live() && !is_repeated;
    let view = match command_views(ws).last() {
        Some(view) if may_wait => view,
        _ => return Ok(Some(invocation)),
    };
    let text = "Exit".into();
    push(
        ws,
        view,
        Task::Command(Invocation::Command { view, text }, None),
    )?;
    ws.info("exiting after the queued commands; `Exit` again to leave without them");
    Ok(None)
}

pub(crate) fn push(ws: &mut Workspace, view: ViewId, task: Task) -> Result {
    ws.pending.push(&ws.session.client, view, task);
    take_result(ws)
}

/// Returns whether a queued command could change where later keys go.
pub(crate) fn may_move_focus(ws: &Workspace) -> bool {
    ws.pending.tasks().any(|(_, task)| moves_focus(ws, task))
}

/// Returns whether a `Putall` is queued in another window, so that keys here would overtake it.
pub(crate) fn saves_from_elsewhere(ws: &Workspace) -> bool {
    let saves = |task: &Task| match task {
        Task::Command(command, _) => kind(ws, command) == Kind::SaveAll,
        _ => false,
    };
    ws.pending
        .tasks()
        .any(|(view, task)| saves(task) && Some(view) != ws.focused_body())
}

/// Drops the queued commands that could change where later keys go.
pub(crate) fn cancel_focus_moves(ws: &mut Workspace) {
    let tasks = ws.pending.tasks();
    let mut is_kept = tasks
        .map(|(_, task)| !moves_focus(ws, task))
        .collect::<Vec<_>>()
        .into_iter();
    ws.pending.retain(|_| is_kept.next().unwrap_or(true));
}

/// Takes the saves out of the queue, where they would hold back all typing while offline.
pub(crate) fn take_saves(ws: &mut Workspace) -> Vec<Invocation> {
    let save = |(_, task): (ViewId, &Task)| match task {
        Task::Command(command, _) if kind(ws, command).saves() => Some(command.clone()),
        _ => None,
    };
    let saves: Vec<_> = ws.pending.tasks().map(save).collect();
    let mut is_kept = saves.iter().map(Option::is_none);
    ws.pending.retain(|_| is_kept.next().unwrap_or(true));
    saves.into_iter().flatten().collect()
}

fn moves_focus(ws: &Workspace, task: &Task) -> bool {
    let Task::Command(invocation, _) = task else {
        return matches!(task, Task::Vim(_) | Task::Take(_));
    };
    let Some((_, line)) = tools::command_line(ws, invocation) else {
        return true;
    };
    directs_keys(&line) || ToolCommand::of(ws, invocation).is_some()
}

/// Returns whether any command waits for its turn or for a lease.
pub(crate) fn has_commands(ws: &Workspace) -> bool {
    command_views(ws).next().is_some()
}

fn command_views(ws: &Workspace) -> impl Iterator<Item = ViewId> {
    let tasks = ws.pending.tasks();
    tasks.filter_map(|(view, task)| {
        matches!(task, Task::Command(..) | Task::Lease(_)).then_some(view)
    })
}

/// Shows what the queue waits for, and returns the failure of any edit in it.
pub(crate) fn take_result(ws: &mut Workspace) -> Result {
    let mut result = Ok(());
    for notice in ws.pending.take_notices() {
        result = match notice {
            Notice::AwaitingLease(buffer) => {
                show_leader(ws, buffer);
                continue;
            }
            Notice::Conflict => {
                fail("your edit conflicted with another change; check the text and try again")
            }
            Notice::Recovered => {
                fail("your edit conflicted with another change; the text is in +Recovered")
            }
            Notice::Unrecovered(text, refusal) => {
                fail(format!("cannot add to +Recovered ({refusal}): {text}"))
            }
            Notice::Full => {
                fail("too many queued keystrokes; wait for this buffer's leader to respond")
            }
            Notice::Arrived(_) => continue,
        };
    }
    result
}

fn show_leader(ws: &mut Workspace, buffer: BufferId) {
    match ws.session.leader_of(buffer) {
        SERVER => {
            ws.mention("this file is being read; your edits will be applied when it has loaded");
        }
        leader if sharing::shares(ws.state(), leader) => {}
        leader => ws.show_lease_request(leader, "this buffer"),
    }
}

/// Returns the text that no draft has, and so no window shows, except private text.
pub(crate) fn text(ws: &Workspace) -> String {
    texts(ws).into_values().collect()
}

/// Returns the same text by buffer.
pub(crate) fn texts(ws: &Workspace) -> HeldTexts {
    let mut texts = HeldTexts::new();
    for (buffer, text) in ws.pending.unplaced_texts(&ws.session.client) {
        texts.entry(buffer).or_default().push_str(text);
    }
    texts
}

pub(crate) fn kind(ws: &Workspace, invocation: &Invocation) -> Kind {
    let kind = match invocation {
        Invocation::Command { text, .. } => text.split_whitespace().next().map(kind_of),
        Invocation::ProjectShell { .. } => Some(Kind::Terminal),
        Invocation::SaveAs { .. } => Some(Kind::Save),
        Invocation::Resolve(answer) => match &answer.sequel {
            Sequel::Command(line) => line.split_whitespace().next().map(kind_of),
            Sequel::Close(_) => Some(Kind::Focus),
            Sequel::SaveAllAndExit => Some(Kind::SaveAll),
        },
        Invocation::Execute { view, at, .. } => ws.buffer(*view).map(|buffer| {
            let text = buffer.text();
            kind_of(&text.slice(word_at(text, at.q0.min(text.len()))))
        }),
        _ => None,
    };
    kind.unwrap_or_default()
}

/// Returns the view and span of the text that an invocation points at.
const fn target(invocation: &mut Invocation) -> Option<(ViewId, &mut Span)> {
    match invocation {
        Invocation::Execute { view, at, .. }
        | Invocation::Look { view, at }
        | Invocation::LookBack { view, at } => Some((*view, at)),
        _ => None,
    }
}
