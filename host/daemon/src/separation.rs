//! Divides a session that several projects share.
//!
//! A project's session starts as a copy of the whole, from which the other windows are closed. So
//! its buffers keep their undo history, and still know which file they were read from. The old
//! session closes a window only once the copy is on the disk, and only if it has not been edited.

use std::collections::BTreeSet;

use apex_replica::ids::{BufferId, Incarnation, Millis, SessionId, Version, ViewId, WindowId};
use apex_replica::journal::{Checkpoint, Kept};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{BufferKind, MetaOp};
use apex_replica::model::panes::ProjectPanes;
use apex_replica::model::records::{
    self, Codec as _, PROJECT_PANES, SHOWN_PANES, USER_DIRECTORY, USER_PROJECT,
};
use apex_replica::model::state::State;
use apex_replica::replica::authority::{Authority, RecoverError};
use apex_replica::replica::node::{Node, NodeError};
use apex_replica::replica::windows;
use uuid::Uuid;

use crate::choice::Root;
use crate::project;
use crate::storage::files::path_of;

/// A project's part of a session, ready to start.
pub(crate) struct Part {
    pub(crate) root: String,
    pub(crate) authority: Box<Authority>,
    /// The windows that it has taken, with the versions of their texts.
    pub(crate) windows: Vec<(WindowId, Version)>,
}

/// A project's new session, which has yet to reach the disk.
pub(crate) struct Offshoot {
    pub(crate) root: String,
    pub(crate) session: SessionId,
    /// The windows that the old session then closes.
    pub(crate) windows: Vec<(WindowId, Version)>,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum SeparationError {
    #[error(transparent)]
    Copy(#[from] RecoverError),
    #[error(transparent)]
    Close(#[from] NodeError),
}

/// Returns the real roots of the projects that a session has windows of, that of its last UI first.
/// It reads the disk, and so blocks.
pub(crate) fn projects_in(state: &State) -> Vec<String> {
    let shown = state.top_row().and_then(|top| USER_PROJECT.get(top));
    let earlier = visits(state).map(|visit| visit.root);
    let visited = Vec::from_iter(shown.into_iter().chain(earlier).filter_map(Root::of));
    let guests = BTreeSet::from_iter(visits(state).flat_map(|visit| guests_of(&visit)));

    let mut roots = Vec::new();
    for (window, _, body) in documents(state) {
        if body.kind() != BufferKind::File || guests.contains(&window) {
            continue;
        }
        let is_inside = |root: &&Root| body.name().starts_with(&root.spelled);
        let host = visited.iter().filter(is_inside);
        let host = host.max_by_key(|root| root.spelled.len()).cloned();
        roots.extend(host.or_else(|| Root::of(body.name()).filter(|root| root.is_marked)));
    }

    let last = shown.and_then(Root::of).map(|root| root.real);
    let mut others = BTreeSet::from_iter(roots.into_iter().map(|root| root.real));
    others.retain(|root| Some(root) != last.as_ref());
    last.into_iter().chain(others).collect()
}

/// Copies the windows of one of a session's projects. It reads the disk, and so blocks.
pub(crate) fn copy(
    checkpoint: &Checkpoint,
    root: &str,
    all_roots: &[String],
    now: Millis,
) -> Result<Part, SeparationError> {
    let state = &checkpoint.state;
    let is_own_visit =
        |visit: &ProjectPanes<'_>| Root::of(visit.root).is_some_and(|other| other.real == root);
    let visit = visits(state).find(is_own_visit);
    let guests = visit.as_ref().map(guests_of).unwrap_or_default();
    let belongs = |window: WindowId, body: &Buffer| match owner_of(body.name(), all_roots) {
        Some(owner) => owner == root,
        None => guests.contains(&window),
    };
    let own = documents(state).filter(|(window, id, body)| {
        belongs(*window, body) && !body.is_private() && !state.is_secret(*id)
    });
    let taken = Vec::from_iter(own.map(|(window, _, body)| (window, body.version())));

    let journal = Kept {
        checkpoint: Checkpoint {
            state: state.without_secrets(),
            ..checkpoint.clone()
        },
        items: Vec::new(),
    };
    let identity = (SessionId(Uuid::new_v4()), Incarnation(Uuid::new_v4()));
    let mut authority = Authority::recover_copy(journal, identity, now)?;
    close_others(authority.node_mut(), &taken)?;
    enter(authority.node_mut(), root, visit)?;
    Ok(Part {
        root: root.into(),
        authority: Box::new(authority),
        windows: taken,
    })
}

/// Returns the innermost root that contains a file or a listing.
fn owner_of<'a>(name: &str, roots: &'a [String]) -> Option<&'a str> {
    let real = project::resolve(&path_of(name));
    let containers = roots
        .iter()
        .filter(|root| name.starts_with('/') && real.starts_with(path_of(root)));
    containers.max_by_key(|root| root.len()).map(String::as_str)
}

fn close_others(node: &mut Node, kept: &[(WindowId, Version)]) -> Result<(), NodeError> {
    let all = Vec::from_iter(node.state().windows().map(|(id, _)| id));
    for window in all {
        // The sides of a comparison close together.
        let is_open = node.state().window(window).is_some();
        if is_open && kept.iter().all(|(own, _)| *own != window) {
            windows::close_window(node, window)?;
        }
    }

    let notices = Vec::from_iter(node.state().meta().notices.keys().copied());
    for notice in notices {
        node.append_meta(MetaOp::NotifyClear(notice))?;
    }
    Ok(())
}

/// Shows a project as its last UI has left it, and forgets the others.
fn enter(node: &mut Node, root: &str, visit: Option<ProjectPanes<'_>>) -> Result<(), NodeError> {
    let state = node.state().clone();
    let top = state.buffer_of(ViewId::Top);
    let Some((id, top)) = top.zip(state.top_row()) else {
        return Ok(());
    };

    let root = visit.as_ref().map_or(root, |visit| visit.root);
    let active = visit.as_ref().and_then(|visit| visit.active);
    let panes = visit
        .map(|visit| visit.shown)
        .filter(|words| !words.is_empty());
    let mut settings = vec![USER_PROJECT.set(root), USER_DIRECTORY.set(root)];
    settings.extend(SHOWN_PANES.update(top, panes));
    let visits = PROJECT_PANES.members(top);
    settings.extend(visits.map(|(digest, _)| PROJECT_PANES.at(digest).clear()));
    for setting in settings {
        node.append_buffer(id, setting.into())?;
    }

    match active.filter(|window| state.window(*window).is_some()) {
        Some(window) => windows::focus(node, Some(ViewId::Body(window))),
        None => Ok(()),
    }
}

/// Returns the windows on files, listings and unnamed texts. Terminals, output and panels have
/// programs or tools behind them, and so cannot move.
fn documents(state: &State) -> impl Iterator<Item = (WindowId, BufferId, &Buffer)> {
    state.windows().filter_map(|(window, _)| {
        let id = state.buffer_of(ViewId::Body(window))?;
        let body = state.buffer(id)?;
        let is_document = matches!(body.kind(), BufferKind::File | BufferKind::Directory)
            && state.term(id.term()).is_none()
            && !state.is_side(window);
        is_document.then_some((window, id, body))
    })
}

fn visits(state: &State) -> impl Iterator<Item = ProjectPanes<'_>> {
    let records = state.top_row().into_iter();
    records.flat_map(|top| PROJECT_PANES.members(top).map(|(_, visit)| visit))
}

fn guests_of(visit: &ProjectPanes<'_>) -> Vec<WindowId> {
    records::Windows::decode(visit.guests).unwrap_or_default()
}
