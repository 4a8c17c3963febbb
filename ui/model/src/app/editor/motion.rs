//! Cursor motion.

use apex_core::editing::word;
use apex_core::ids::ViewId;
use apex_core::text::{Span, Text};

use crate::app::scroll::{Reveal, reveal, scroll_page};
use crate::app::workspace::Workspace;
use crate::input::Motion;
use crate::layout::wrap::{self, Shape};

/// State that lasts for a run of motions.
#[derive(Debug, Default)]
pub(super) struct Cursor {
    /// The fixed end of a selection that is being extended.
    anchor: Option<u64>,
    /// The screen column that vertical motion aims for.
    goal: Option<u16>,
    /// Where the last motion ended. The goal expires if anything else moves the cursor.
    head: u64,
}

impl Cursor {
    pub(super) fn go(
        &mut self,
        ws: &mut Workspace,
        view: ViewId,
        motion: Motion,
        is_extending: bool,
    ) {
        let dot = ws.aligned_dot(view);
        let (anchor, head) = if self.anchor == Some(dot.q1) {
            (dot.q1, dot.q0)
        } else {
            (dot.q0, dot.q1)
        };
        self.goal = self.goal.filter(|_| self.head == head);
        let collapsed = match motion {
            _ if is_extending || dot.is_empty() => None,
            Motion::Left => Some(dot.q0),
            Motion::Right => Some(dot.q1),
            _ => None,
        };
        if matches!(motion, Motion::PageUp | Motion::PageDown) {
            scroll_page(ws, view, motion == Motion::PageDown);
        }
        let Some(to) = collapsed.or_else(|| self.target(ws, view, head, motion)) else {
            return;
        };
        self.head = to;
        self.anchor = is_extending.then_some(anchor);
        let from = self.anchor.unwrap_or(to);
        ws.set_dot(view, Span::new(from.min(to), from.max(to)));
        ws.selected = Some(view);
        reveal(ws, view, to, Reveal::Near);
    }

    fn target(&mut self, ws: &Workspace, view: ViewId, head: u64, motion: Motion) -> Option<u64> {
        let (flow, height) = ws.flow(view)?;
        let rows = match motion {
            Motion::Up => -1,
            Motion::Down => 1,
            Motion::PageUp => -i64::from(height.saturating_sub(1).max(1)),
            Motion::PageDown => i64::from(height.saturating_sub(1).max(1)),
            _ => {
                self.goal = None;
                let (_, buffer, _) = ws.text(view)?;
                return Some(horizontal(buffer.text(), head, motion, flow.shape));
            }
        };
        let goal = self.goal;
        let (_, buffer, _) = ws.text(view)?;
        let text = buffer.text();
        let start = flow.row_start(text, head);
        let column = goal.unwrap_or_else(|| flow.rows(text, start, 1)[0].column_of(head));
        let to = flow.scroll(text, start, rows);
        let found = if to == start {
            if rows < 0 {
                text.content_start()
            } else {
                text.len()
            }
        } else {
            flow.rows(text, to, 1)[0].position_at(column)
        };
        self.goal = Some(column);
        Some(found)
    }
}

fn horizontal(text: &Text, q: u64, motion: Motion, shape: Shape) -> u64 {
    match motion {
        Motion::Left => previous(text, q, shape),
        Motion::Right => next(text, q, shape),
        Motion::WordLeft => word::previous_start(text, q),
        Motion::WordRight => word::next_end(text, q),
        Motion::LineStart => text.line_content(q).q0,
        Motion::LineEnd => text.line_content(q).q1,
        Motion::Start => text.content_start(),
        Motion::End => text.len(),
        Motion::Up | Motion::Down | Motion::PageUp | Motion::PageDown => q,
    }
}

/// Returns the start of the grapheme cluster before `q`.
pub(super) fn previous(text: &Text, q: u64, shape: Shape) -> u64 {
    if q <= text.content_start() {
        return q;
    }
    let before = q - 1;
    let row = &wrap::rows(text, wrap::row_start(text, before, shape), shape, 1)[0];
    row.glyphs
        .iter()
        .rfind(|glyph| glyph.q < q)
        .map_or(before, |glyph| glyph.q)
}

/// Returns the end of the grapheme cluster at `q`.
pub(super) fn next(text: &Text, q: u64, shape: Shape) -> u64 {
    let row = &wrap::rows(text, wrap::row_start(text, q, shape), shape, 1)[0];
    let glyph = row
        .glyphs
        .iter()
        .find(|glyph| glyph.q + u64::from(glyph.count) > q);
    glyph
        .map_or(q, |glyph| glyph.q + u64::from(glyph.count))
        .min(text.len())
}
