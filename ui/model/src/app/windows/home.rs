//! The directory that this UI works in, and its project.
//!
//! Commands and tools read both from the session, which stores one of each. A UI therefore stores
//! its own again whenever it has the lead, and never paints with another's.

use std::rc::Rc;

use apex_replica::ids::{ViewId, WindowId};
use apex_replica::model::records::{PROJECT_PANES, PathDigest, USER_DIRECTORY, USER_PROJECT};

use crate::app::workspace::geometry::catalog::last_component;
use crate::app::workspace::geometry::projects::{Projects, Visit};
use crate::app::workspace::{Home, Workspace};

pub(crate) fn as_directory(path: &str) -> Rc<str> {
    format!("{}/", path.trim_end_matches('/')).into()
}

pub(crate) fn projects(ws: &Workspace) -> Projects<'_> {
    ws.geometry.panes.scope.projects(ws.state())
}

/// Returns the directory and the project of the UI that has led last.
pub(crate) fn stored(ws: &Workspace) -> Option<(String, String)> {
    let top = ws.buffer(ViewId::Top)?;
    Some((
        USER_DIRECTORY.get(top)?.into(),
        USER_PROJECT.get(top)?.into(),
    ))
}

/// Moves this UI to a project, and takes the focused window along.
pub(crate) fn set(ws: &mut Workspace, directory: &str, root: &str) {
    ws.home = Some(Home {
        directory: as_directory(directory),
        project: Some(as_directory(root)).filter(|root| &**root != "/"),
    });
    store(ws);
}

/// Moves this UI to a project, and focuses its active pane. With `keeps_focus`, the focus stays if
/// it is in that project.
pub(crate) fn enter(ws: &mut Workspace, directory: &str, root: &str, keeps_focus: bool) {
    set(ws, directory, root);
    if !ws.has_panes() {
        return;
    }
    let restored = ws.pane_to_focus();
    let is_outside = ws.focused_window().is_some_and(|it| ws.is_elsewhere(it));
    if !keeps_focus || is_outside || ws.focus.is_none() {
        match restored {
            Some(window) => ws.set_focus(ViewId::Body(window)),
            None => ws.focus = None,
        }
        ws.last_window = restored;
        ws.selected = ws.focus;
    }
    ws.arrange();
}

/// Returns the name of a window of another project, from the name of that project on.
pub(crate) fn name_elsewhere(ws: &Workspace, window: WindowId) -> Option<String> {
    let root = other_project(ws, window)?;
    let project = last_component(root);
    let name = ws.buffer(ViewId::Body(window))?.name();
    Some(match name.strip_prefix(root) {
        Some(rest) => format!("{project}{rest}"),
        None if name.is_empty() => format!("an unnamed window in {project}"),
        None => name.into(),
    })
}

/// Returns the project of a window that is not in this one.
pub(crate) fn other_project(ws: &Workspace, window: WindowId) -> Option<&str> {
    let owners = ws.is_elsewhere(window).then(|| projects(ws).of(window))?;
    owners.first().copied()
}

/// Gives the panes that an earlier release has stored to their project, before this UI leaves it.
pub(crate) fn upgrade(ws: &mut Workspace) {
    if let Some((_, root)) = stored(ws)
        && ws.has_panes()
        && Visit::stored(ws.state()).next().is_none()
    {
        ws.refresh();
        store_panes(ws, &root);
    }
}

/// Stores the panes for a project. A new record displaces those of projects without windows.
pub(crate) fn store_panes(ws: &mut Workspace, root: &str) {
    let Some(top) = ws.buffer(ViewId::Top) else {
        return;
    };
    let record = |root: &str| PROJECT_PANES.at(PathDigest::of(root));
    let own = record(root);
    let visit = ws.geometry.panes.visit();
    let Some(change) = own.update(top, Some(visit.to_record(root))) else {
        return;
    };

    let mut changes = vec![change];
    if !own.exists(top) {
        let projects = projects(ws);
        let roots = Visit::stored(ws.state()).map(|(root, _)| root);
        let unused = roots.filter(|root| projects.windows(root).next().is_none());
        changes.extend(unused.map(|root| record(root).clear()));
    }
    for change in changes {
        ws.store(ViewId::Top, change);
    }
}

/// Stores the directory and the project, if this UI leads the top row and they differ.
pub(crate) fn store(ws: &mut Workspace) {
    if let Some(home) = ws.home.clone().filter(|_| ws.leads_text(ViewId::Top)) {
        ws.store_in_top_row(&USER_DIRECTORY, Some(&home.directory));
        ws.store_in_top_row(&USER_PROJECT, home.project.as_deref());
    }
}
