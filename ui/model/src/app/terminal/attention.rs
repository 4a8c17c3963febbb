//! Titles, marks and notifications, by which terminals stand out from each other.
//!
//! A window is marked while its terminal has alerts beyond those in its `SEEN_ALERTS` record. The
//! leading UI updates that record for the terminal that the user is looking at.

use apex_replica::ids::{Shard, TermId, ViewId, WindowId};
use apex_replica::model::records::SEEN_ALERTS;
use apex_replica::model::term::Alert;
use apex_replica::replica::client::ClientEvent;

use crate::app::workspace::Workspace;
use crate::view::file_row::shortened;

/// The most cells of a title. Shells put whole paths in theirs.
const TITLE_WIDTH_MAX: usize = 28;

/// Returns the title of a window's terminal: the one that its program set, or else the name of the
/// running program. Returns `None` for other windows.
pub(crate) fn title(ws: &Workspace, window: WindowId) -> Option<String> {
    title_of(ws, ws.terminal(ViewId::Body(window))?.0)
}

fn title_of(ws: &Workspace, id: TermId) -> Option<String> {
    let term = ws.state().term(id)?;
    let title = match term.title.trim() {
        "" => running(ws, id).unwrap_or(term.program()),
        title => title,
    };
    Some(shortened(title, TITLE_WIDTH_MAX))
}

fn running(ws: &Workspace, id: TermId) -> Option<&str> {
    let name = ws.activities.running.get(&id)?;
    ws.state().term(id)?.is_running().then_some(name.as_str())
}

/// Returns the mark of a window whose terminal has rung or finished a command since the user last
/// looked at it.
pub(crate) fn mark(ws: &Workspace, window: WindowId) -> Option<&'static str> {
    let alert = alert(ws, window)?;
    let (_, term) = ws.terminal(ViewId::Body(window))?;
    let has_failed = term.exit.is_some_and(|code| code != 0);
    Some(if has_failed { "✗" } else { describe(alert).0 })
}

fn alert(ws: &Workspace, window: WindowId) -> Option<Alert> {
    let view = ViewId::Body(window);
    // Such a UI cannot record that it has looked.
    if !ws.session.is_leading() && ws.focus == Some(view) {
        return None;
    }
    let seen = SEEN_ALERTS.get(ws.state().window(window)?);
    ws.terminal(view)?
        .1
        .alerts()
        .since(seen.unwrap_or_default())
}

const fn describe(alert: Alert) -> (&'static str, &'static str) {
    match alert {
        Alert::Finished => ("✓", "finished"),
        Alert::Bell => ("!", "rang"),
    }
}

/// Returns what a window's terminal is doing, unless it is idle.
pub(crate) fn state(ws: &Workspace, window: WindowId) -> Option<String> {
    let (id, term) = ws.terminal(ViewId::Body(window))?;
    match (ws.activities.notifications.get(&id), alert(ws, window)) {
        (Some(text), _) => Some(text.clone()),
        _ if !term.is_running() => Some("exited".into()),
        (_, Some(alert)) => Some(describe(alert).1.into()),
        _ => running(ws, id).map(|name| format!("running {name}")),
    }
}

/// Returns one window of each marked terminal.
fn alerts(ws: &Workspace) -> impl Iterator<Item = (WindowId, Alert)> {
    let terms = ws.state().terms();
    let windows = terms.filter_map(|(id, _)| ws.state().windows_of(id.text()).next());
    windows.filter_map(|window| Some((window, alert(ws, window)?)))
}

/// Returns one window of each marked terminal, with its mark.
pub(crate) fn marks(ws: &Workspace) -> impl Iterator<Item = (WindowId, &'static str)> {
    alerts(ws).filter_map(|(window, _)| Some((window, mark(ws, window)?)))
}

/// Names the marked terminals if the screen has no file row.
pub(crate) fn summary(ws: &Workspace) -> Option<String> {
    if !ws.session.is_attached() || ws.has_panes() {
        return None;
    }
    let mut marked = alerts(ws);
    let (window, alert) = marked.next()?;
    let (mark, verb) = describe(alert);
    let title = title(ws, window)?;
    Some(match marked.count() {
        0 => format!("{mark} {title} {verb}"),
        count => format!("{mark} {title} {verb}, +{count}"),
    })
}

/// Clears the mark of the focused terminal.
pub(super) fn look(ws: &mut Workspace) {
    let body = ws.focused_body();
    let Some((id, term)) = body.and_then(|view| ws.terminal(view)) else {
        return;
    };
    let is_due =
        |window: &WindowId| alert(ws, *window).is_some() && ws.node().leads(Shard::Window(*window));
    let windows: Vec<WindowId> = ws.state().windows_of(id.text()).filter(is_due).collect();
    let alerts = term.alerts();
    ws.activities.notifications.remove(&id);
    for window in windows {
        let op = SEEN_ALERTS.set(alerts).into();
        let result = ws.node_mut().append_window(window, op).map(drop);
        ws.check(result);
    }
}

/// Takes the daemon's reports. A notification names its sender, and never replaces an error.
pub(crate) fn receive(ws: &mut Workspace, event: &ClientEvent) {
    if let Some((id, text)) = ws.activities.receive(event)
        && ws.activities.is_addressed(&ws.session, id)
        && let Some(title) = title_of(ws, id)
    {
        ws.mention(format!("terminal {title}: {text}"));
    }
}
