//! The bottom row: the mode, tools' states, counts, the message, the menu's key and the position.

use apex_replica::ids::ViewId;
use apex_replica::model::decoration::Severity;
use apex_replica::model::entry::BufferKind;
use unicode_width::UnicodeWidthStr as _;

use crate::app::tools::segments;
use crate::app::workspace::Workspace;
use crate::layout::wrap::spelled;
use crate::view::file_row::{Part, Segment};
use crate::view::{self, Modal, Status, diagnostics};

/// Returns the row. A long message takes the room of the other parts, the least important first.
pub(crate) fn segments(
    ws: &Workspace,
    status: &Status,
    modal: Option<&Modal>,
    menu_key: Option<&str>,
) -> Vec<Segment> {
    let new = Segment::new;
    let mode = modal.map(|modal| new(Part::Mode, format!(" {} ", modal.name)));
    let typed = modal.filter(|modal| !modal.typed.is_empty());
    let typed = typed.map(|modal| new(Part::Plain, format!(" {} ", modal.typed)));
    let states = segments::shown(ws).into_iter();
    let states = states.map(|(tool, text)| new(Part::Tool(tool), format!(" {}", text.trim_end())));
    let menu = menu_key.map(|key| new(Part::MenuKey, format!(" {key} menu ")));
    let mut left = [Vec::from_iter(mode), states.collect(), counts(ws)];
    let mut right = [typed, menu, position(ws, modal)].map(Vec::from_iter);

    let width = usize::from(ws.geometry.size.width);
    let mut text = String::new();
    if !status.text.is_empty() {
        text = format!(" {} ", spelled(&status.text));
    }
    let width_of = |parts: &[Vec<Segment>]| -> usize {
        let all = parts.iter().flatten();
        all.map(|segment| segment.text.width()).sum()
    };
    let mut used = width_of(&left) + width_of(&right);
    let [_, states, counts] = &mut left;
    let [_, menu, position] = &mut right;
    for part in [counts, menu, states, position] {
        if used + text.width() > width {
            used -= width_of(&[std::mem::take(part)]);
        }
    }
    let room = width.saturating_sub(used);
    let text = view::clipped(&text, room);
    let blank = new(Part::Plain, " ".repeat(room.saturating_sub(text.width())));
    let is_alarm = status.is_alarm;
    let middle = vec![new(Part::Message { is_alarm }, text), blank];
    [left.concat(), middle, right.concat()].concat()
}

/// Counts the errors and warnings of the focused file.
fn counts(ws: &Workspace) -> Vec<Segment> {
    let buffer = ws
        .focused_body()
        .and_then(|view| ws.state().buffer_of(view));
    let count = |severity| {
        let count = diagnostics::count(&ws.decorations, buffer?, severity);
        let text = || format!(" {}{count}", view::sign(severity));
        (count > 0).then(|| Segment::new(Part::Count(severity), text()))
    };
    Vec::from_iter(
        [Severity::Error, Severity::Warning]
            .into_iter()
            .filter_map(count),
    )
}

fn position(ws: &Workspace, modal: Option<&Modal>) -> Option<Segment> {
    let view = ViewId::Body(ws.focused_window()?);
    let (_, buffer, shown) = ws.text(view)?;
    let caret = modal.filter(|modal| modal.view == view);
    let q = caret.map_or(shown.dot.q0, |modal| modal.caret.at);
    let text = || format!(" {} ", view::position(buffer.text(), q));
    (buffer.kind() == BufferKind::File).then(|| Segment::new(Part::Plain, text()))
}
