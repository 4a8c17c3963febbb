//! Stores the cursor and the folds of a file when it is closed, and closes those folds again.
//!
//! The command that opens the file restores the cursor, because later keys must wait for that.

use apex_commands::exec::is_being_read;
use apex_replica::ids::{ViewId, WindowId};
use apex_replica::model::place::Place;
use apex_replica::model::records::{FILE_PLACE, PathDigest};

use crate::app::workspace::Workspace;
use crate::layout::folds::Fold;

/// The place is noted after every key, so its cost must be bounded.
const FOLD_COUNT_MAX: usize = 200;

/// Returns where the user is in a window. A file that is still loading has no place yet.
pub(super) fn read(ws: &Workspace, window: WindowId) -> Option<Place> {
    let view = ViewId::Body(window);
    let (id, buffer, shown) = ws.text(view)?;
    if is_being_read(&ws.session.client, id) || ws.state().awaits_text(id) {
        return None;
    }

    let text = buffer.text();
    let line_of = |q: u64| text.line_of(q.min(text.len()));
    let line = line_of(shown.dot.q0);
    let folds = ws.outlines.closed(view).iter().take(FOLD_COUNT_MAX);
    Some(Place {
        line,
        column: shown.dot.q0.saturating_sub(text.line_start(line)),
        len: text.len(),
        folds: folds
            .map(|it| [it.hidden.q0, it.hidden.q1].map(line_of))
            .collect(),
    })
}

/// Closes the folds that a file had, unless it has changed since.
pub(super) fn restore_folds(ws: &mut Workspace, window: WindowId, path: &str) {
    let view = ViewId::Body(window);
    let Some((place, buffer)) = ws.state().place_in(path).zip(ws.buffer(view)) else {
        return;
    };
    let text = buffer.text();
    if place.len != text.len() || place.folds.is_empty() {
        return;
    }

    let exists = |[header, last]: &[u64; 2]| header < last && *last <= text.line_of(text.len());
    let lines = place.folds.into_iter().filter(exists);
    let folds = lines.map(|lines| Fold::of_lines(text, lines)).collect();
    ws.close_folds(view, folds);
}

/// Stores a file's place, and forgets those of the files that are no longer among `recent`.
pub(super) fn store(ws: &mut Workspace, path: &str, place: &Place, recent: &[String]) {
    // Git reuses the names of its messages and lists for new texts.
    if ws.session.is_acme() || path.contains("/.git/") {
        return;
    }
    let Some(top) = ws.buffer(ViewId::Top) else {
        return;
    };
    let record = FILE_PLACE.at(PathDigest::of(path));
    let wanted = (!place.is_start()).then(|| place.clone());
    let Some(change) = record.update(top, wanted) else {
        return;
    };

    let kept = Vec::from_iter(recent.iter().map(|path| PathDigest::of(path)));
    let stored = FILE_PLACE.as_text().members(top);
    let stale = stored.filter(|(id, _)| !kept.contains(id));
    let mut changes = Vec::from_iter(stale.map(|(id, _)| FILE_PLACE.at(id).clear()));
    changes.push(change);
    for change in changes {
        ws.store(ViewId::Top, change);
    }
}
