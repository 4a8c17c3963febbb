//! The visible parts of a buffer. All other lines become empty, so line numbers are preserved.

use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::history::Step;
use super::{Buffer, View};
use crate::ids::{Version, ViewId};
use crate::model::entry::ApplyLimits;
use crate::sort::{Gather, Sort};
use crate::text::Span;

/// The most characters that are included for one row of the screen.
const ROW_COUNT_MAX: u64 = 512;

#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Excerpt {
    /// Each piece of text, after the number of omitted lines before it.
    pieces: Vec<(u32, String)>,
    views: Vec<(ViewId, View)>,
}

impl Buffer {
    /// Returns a copy without text, views, history or annotations.
    pub(crate) fn emptied(&self) -> Self {
        Self {
            version: self.version,
            content: self.content,
            clean: self.clean,
            saved: self.saved.clone(),
            settings: self.settings.clone(),
            ..Self::new(self.kind, self.name.clone())
        }
    }

    /// Returns an emptied copy at the first version, so that nothing computed from it passes for
    /// current once the text has arrived.
    pub(crate) fn placeholder(&self) -> Self {
        let version = Version::default();
        let views = self.views.keys().map(|view| (*view, View::default()));
        let mut placeholder = Self {
            version,
            views: views.gather(),
            ..self.emptied()
        };
        // Undoing a change to several files must find this one, and ask its leader.
        if let Some(group) = self.undo_group() {
            let step = Step::Splices(Vec::new());
            let limits = ApplyLimits::default();
            placeholder
                .history
                .push(group, step, (version, version), &limits);
        }
        placeholder
    }

    /// Returns what the buffer's views can show in this many rows.
    pub(crate) fn excerpt(&self, rows: u64) -> Excerpt {
        let (text, mut excerpt) = (&self.text, Excerpt::default());
        let lines = |from, to| u32::try_from(text.line_of(to) - text.line_of(from)).unwrap_or(0);
        let mut views: Vec<_> = self.views().collect();
        views.order_by_key(|(_, view)| view.origin);
        // The end of the last piece in the buffer, and the characters omitted before it.
        let (mut end, mut omitted) = (0, 0);
        for (id, View { dot, origin }) in views {
            let (line, room) = (text.line_of(origin), rows * ROW_COUNT_MAX);
            let start = text
                .line_start(line)
                .max(origin.saturating_sub(room))
                .max(end);
            let skipped = lines(end, start);
            omitted += start - end - u64::from(skipped);
            end = text.line_start(line + rows).min(origin + room).max(start);
            excerpt
                .pieces
                .push((skipped, text.slice(Span::new(start, end))));
            let moved = |q: u64| q.max(origin).min(end) - omitted;
            let dot = Span::new(moved(dot.q0), moved(dot.q1));
            excerpt.views.push((
                id,
                View {
                    dot,
                    origin: moved(origin),
                },
            ));
        }
        excerpt.pieces.push((lines(end, text.len()), String::new()));
        excerpt
    }

    /// Fills an emptied buffer.
    pub(crate) fn with_excerpt(mut self, excerpt: Excerpt) -> Self {
        for (skipped, piece) in excerpt.pieces {
            self.text.append_newlines(skipped.into());
            self.text.replace(Span::at(self.text.len()), &piece);
        }
        self.views.extend(excerpt.views);
        self
    }
}
