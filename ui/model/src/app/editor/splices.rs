//! The text change that an edit makes, whether it is applied locally or proposed.

use apex_core::editing::indent;
use apex_core::editing::word;
use apex_core::exec;
use apex_core::ids::ViewId;
use apex_core::model::buffer::Buffer;
use apex_core::model::entry::BufferKind;
use apex_core::model::records;
use apex_core::text::Span;
use apex_core::text::edit::Splice;
use apex_core::text::lines::LineEnding;

use super::{indentation, motion};
use crate::app::workspace::Workspace;
use crate::input::{Edit, Erase, LineEdit};

/// Returns the splice for an edit made with the selection `at`.
pub(crate) fn for_edit(
    ws: &Workspace,
    view: ViewId,
    at: Span,
    edit: &Edit,
    clipboard: &str,
) -> Splice {
    match edit {
        Edit::Type(text) => {
            aligned_closer(ws, view, at, text).unwrap_or_else(|| replacement(ws, view, at, text))
        }
        Edit::Insert(text) => replacement(ws, view, at, text),
        Edit::Newline => {
            indented_newline(ws, view, at).unwrap_or_else(|| replacement(ws, view, at, "\n"))
        }
        Edit::Tab if at.is_empty() => match source_file(ws, view) {
            Some(buffer) => Splice::new(at, indentation::tab(buffer, at.q0)),
            None => Splice::new(at, "\t"),
        },
        Edit::Paste { .. } if !clipboard.is_empty() => replacement(ws, view, at, clipboard),
        Edit::Erase(what) if at.is_empty() => Splice::new(erased(ws, view, at.q0, *what), ""),
        Edit::Erase(_) | Edit::Cut => Splice::new(at, ""),
        _ => Splice::new(Span::at(at.q0), ""),
    }
}

pub(crate) fn is_noop(splice: &Splice) -> bool {
    splice.at.is_empty() && splice.text.is_empty()
}

/// Returns the splice that replaces `at` with `text`, in the line endings used there.
pub(crate) fn replacement(ws: &Workspace, view: ViewId, at: Span, text: &str) -> Splice {
    let Some((_, buffer, _)) = ws.text(view) else {
        return Splice::new(at, text);
    };
    let fallback = LineEnding::from_setting(records::EOL.get(buffer));
    Splice::new(at, &*buffer.text().adapt(at.q0, text, fallback))
}

/// Returns a view's buffer if soft tabs and block indentation apply to it.
fn source_file(ws: &Workspace, view: ViewId) -> Option<&Buffer> {
    let (_, buffer, _) = ws.text(view)?;
    (buffer.kind() == BufferKind::File && !ws.session.is_acme()).then_some(buffer)
}

/// Returns an indented line break, if automatic indentation is on.
fn indented_newline(ws: &Workspace, view: ViewId, mut at: Span) -> Option<Splice> {
    let (id, buffer, _) = ws.text(view)?;
    if !matches!(view, ViewId::Body(_)) || !exec::is_indented(ws.state(), id) {
        return None;
    }
    let margin = indentation::leading(buffer.text(), at.q0).clamped(at.q0);
    let mut text = format!("\n{}", buffer.text().slice(margin));
    if source_file(ws, view).is_some() {
        if indentation::opens_block(buffer, at) {
            text += &indent::of(buffer).text();
        } else if margin.q1 == at.q0 {
            // Leave no line of only whitespace behind.
            at.q0 = margin.q0;
        }
    }
    Some(replacement(ws, view, at, &text))
}

/// Returns the splice that types a closing bracket below the start of its block.
fn aligned_closer(ws: &Workspace, view: ViewId, at: Span, typed: &str) -> Option<Splice> {
    let buffer = source_file(ws, view)?;
    let margin = indentation::for_closer(buffer, at.q0, typed)?;
    let start = buffer.text().line_content(at.q0).q0;
    exec::is_indented(ws.state(), ws.state().buffer_of(view)?)
        .then(|| Splice::new(Span::new(start, at.q1), margin + typed))
}

/// Returns the operation on whole lines that an edit stands for with the selection `at`.
pub(super) const fn line_edit(edit: &Edit, at: Span) -> Option<LineEdit> {
    match edit {
        Edit::Lines(what) => Some(*what),
        Edit::Tab if !at.is_empty() => Some(LineEdit::Indent),
        _ => None,
    }
}

fn erased(ws: &Workspace, view: ViewId, q: u64, what: Erase) -> Span {
    let (Some((_, buffer, _)), Some((shape, _))) = (ws.text(view), ws.shape(view)) else {
        return Span::at(q);
    };
    let text = buffer.text();
    match what {
        Erase::Char => source_file(ws, view)
            .and_then(|buffer| indentation::soft_tab_before(buffer, q))
            .unwrap_or_else(|| Span::new(motion::previous(text, q, shape), q)),
        Erase::Next => Span::new(q, motion::next(text, q, shape)),
        Erase::Word => Span::new(word::previous_start(text, q), q),
        Erase::Line => {
            let start = text.line_content(q).q0;
            // At the start of a line it joins the line to the one before, as acme does.
            Span::new(
                if start == q {
                    text.align(q.saturating_sub(1))
                } else {
                    start
                },
                q,
            )
        }
    }
}
