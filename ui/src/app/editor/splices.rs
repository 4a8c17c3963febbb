//! The text change that an edit makes, whether it is applied locally or proposed.

use apex_core::edit::Splice;
use apex_core::exec;
use apex_core::ids::ViewId;
use apex_core::text::Span;
use apex_core::text::lines::LineEnding;

use super::motion;
use crate::app::intent::Edit;
use crate::app::workspace::Workspace;
use crate::input::Erase;

/// Returns the splice for an edit made with the selection `at`.
pub(crate) fn for_edit(
    ws: &Workspace,
    view: ViewId,
    at: Span,
    edit: &Edit,
    clipboard: &str,
) -> Splice {
    match edit {
        Edit::Type(text) | Edit::Insert(text) => replacement(ws, view, at, text),
        Edit::Newline => {
            let indent = indentation(ws, view, at.q0).unwrap_or_default();
            replacement(ws, view, at, &format!("\n{indent}"))
        }
        Edit::Paste if !clipboard.is_empty() => replacement(ws, view, at, clipboard),
        Edit::Erase(what) if at.is_empty() => Splice::new(erased(ws, view, at.q0, *what), ""),
        Edit::Erase(_) | Edit::Cut => Splice::new(at, ""),
        _ => Splice::new(Span::at(at.q0), ""),
    }
}

pub(crate) fn is_noop(splice: &Splice) -> bool {
    splice.at.is_empty() && splice.text.is_empty()
}

/// Returns the splice that replaces `at` with `text`, in the line endings used there.
pub(super) fn replacement(ws: &Workspace, view: ViewId, at: Span, text: &str) -> Splice {
    let Some((_, buffer, _)) = ws.text(view) else {
        return Splice::new(at, text);
    };
    let fallback = LineEnding::from_setting(buffer.setting("eol"));
    Splice::new(at, &*buffer.text().adapt(at.q0, text, fallback))
}

/// Returns the indentation for a line break at `q`, if automatic indentation is on.
fn indentation(ws: &Workspace, view: ViewId, q: u64) -> Option<String> {
    let (id, buffer, _) = ws.text(view)?;
    if !matches!(view, ViewId::Body(_)) || !exec::is_indented(ws.state(), id) {
        return None;
    }
    let start = buffer.text().line_content(q).q0;
    let line = buffer
        .text()
        .chars_from(start)
        .take(usize::try_from(q.saturating_sub(start)).ok()?);
    Some(line.take_while(|c| matches!(c, ' ' | '\t')).collect())
}

fn erased(ws: &Workspace, view: ViewId, q: u64, what: Erase) -> Span {
    let (Some((_, buffer, _)), Some((shape, _))) = (ws.text(view), ws.shape(view)) else {
        return Span::at(q);
    };
    let text = buffer.text();
    match what {
        Erase::Char => Span::new(motion::previous(text, q, shape), q),
        Erase::Next => Span::new(q, motion::next(text, q, shape)),
        Erase::Word => Span::new(motion::word_left(text, q), q),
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
