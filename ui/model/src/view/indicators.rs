//! Paints scroll bars, and the notes at the right end of tags.

use apex_replica::ids::{ViewId, WindowId};
use apex_replica::model::decoration::Severity;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::state::State;
use apex_replica::text::{Span, Text};
use unicode_width::UnicodeWidthStr as _;

use super::grid::Grid;
use super::scene::{Extras, Modal, Scene, view_of};
use super::{diagnostics, margins, metrics};
use crate::layout::{ColumnArea, Rect};
use crate::theme::{Role, Surface};

const BEGINNERS_HINT: &str = "Ctrl-K: menu   New here? Run apex tutor ";

/// Paints a scroll bar for a text of `len` code points, with a thumb if `shown` is given.
pub(super) fn scroll_bar(grid: &mut Grid, bar: Rect, shown: Option<Span>, len: u64) {
    let height = u64::from(bar.height);
    let thumb = match shown {
        None => 0..0,
        Some(_) if len == 0 => 0..height,
        Some(shown) => {
            let from = (shown.q0 * height / len).min(height.saturating_sub(1));
            from..(shown.q1 * height).div_ceil(len).max(from + 1)
        }
    };
    for (row, y) in (0..).zip(bar.y..bar.bottom()).filter(|_| bar.width > 0) {
        let (shape, surface) = if thumb.contains(&row) {
            ('█', Surface::Thumb)
        } else {
            ('│', Surface::Track)
        };
        grid.ensure(bar.x, y, shape, Role::plain(surface));
    }
}

/// Paints the cursor position and the diagnostic counts into the free cells of a window's tag.
pub(super) fn window(
    grid: &mut Grid,
    scene: &Scene<'_>,
    extras: &Extras<'_>,
    window: WindowId,
    mut free: Rect,
    role: Role,
) {
    let view = ViewId::Body(window);
    let modal = extras.modal_in(view);
    grid.fill(free, role);
    if extras.options.has_status_row {
        return;
    }
    if let Some(modal) = modal {
        mode(grid, &mut free, modal, role);
    }
    let found = metrics::text_of(scene.state, view);
    let Some((id, file)) = found.filter(|(_, it)| it.kind() == BufferKind::File) else {
        return;
    };
    if extras.options.has_trim && role.surface == Surface::TagFocused {
        let q = modal.map_or(view_of(scene, file, view).dot.q0, |it| it.caret.at);
        right_align(grid, &mut free, &(position(file.text(), q) + " "), role);
    }
    for severity in [Severity::Error, Severity::Warning] {
        let count = extras
            .decorations
            .map_or(0, |store| diagnostics::count(store, id, severity));
        if count > 0 {
            let role = grid
                .looks
                .over(grid.looks.over(role, severity.name()), "ui.count");
            right_align(
                grid,
                &mut free,
                &format!("{}{count} ", margins::sign(severity)),
                role,
            );
        }
    }
}

/// Returns the line and the column of a position, both from 1.
pub(crate) fn position(text: &Text, q: u64) -> String {
    let line = text.line_of(q);
    let start = text.line_start(line).max(text.content_start());
    format!("{}:{}", line + 1, q.saturating_sub(start) + 1)
}

/// Paints the mode of vim keys, and the keys of an incomplete command. The mode covers the end of a
/// tag that leaves no room for it.
fn mode(grid: &mut Grid, free: &mut Rect, modal: &Modal, role: Role) {
    let name = format!(" {} ", modal.name);
    let width = u16::try_from(name.len()).unwrap_or(0);
    let missing = width.saturating_sub(free.width).min(free.x);
    (free.x, free.width) = (free.x - missing, free.width + missing);
    right_align(grid, free, &name, Role::plain(Surface::Status));
    right_align(grid, free, &format!("{} ", modal.typed), role);
}

/// Paints the number of hidden windows, or the hint for beginners, into a column's tag.
pub(super) fn column(grid: &mut Grid, state: &State, column: &ColumnArea, mut free: Rect) {
    let all = state.layout().and_then(|layout| layout.column(column.id));
    let hidden = all
        .map_or(0, |all| all.windows.len())
        .saturating_sub(column.windows.len());
    let role = Role::plain(Surface::Status);
    grid.fill(free, Role::plain(Surface::Tag));
    if hidden > 0 {
        right_align(grid, &mut free, &format!("{hidden} more (Alt-W) "), role);
    } else {
        hint(grid, state, free);
    }
}

/// Paints the hint for beginners at the end of `free`, until the user has started working.
fn hint(grid: &mut Grid, state: &State, mut free: Rect) {
    if is_untouched(state) && state.meta().label != "tutor" {
        right_align(
            grid,
            &mut free,
            BEGINNERS_HINT,
            Role::plain(Surface::Status),
        );
    }
}

/// Returns whether the session has one window, whose text was never edited.
fn is_untouched(state: &State) -> bool {
    let mut windows = state.windows();
    let body = windows
        .next()
        .and_then(|(id, _)| state.buffer(state.buffer_of(ViewId::Body(id))?));
    windows.next().is_none()
        && body.is_some_and(|body| body.undo_group().is_none() && body.redo_group().is_none())
}

/// Paints text at the end of `free` if it fits, and takes those cells from `free`.
fn right_align(grid: &mut Grid, free: &mut Rect, text: &str, role: Role) {
    if let Some(left) = u16::try_from(text.width())
        .ok()
        .and_then(|width| free.width.checked_sub(width))
    {
        grid.words(free.indented(left), text, role);
        free.width = left;
    }
}
