//! A small stand-in for a large state, which a UI paints while the snapshot loads.

use alloc::vec::Vec;
use core::cmp::Reverse;

use triomphe::Arc;

use super::State;
use crate::bytes::Bytes;
use crate::ids::{BufferId, ViewId, WindowId};
use crate::limits;
use crate::model::buffer::excerpt::Excerpt;
use crate::model::entry::BufferKind;
use crate::model::panes::PaneWord;
use crate::model::records::SHOWN_PANES;
use crate::sort::Sort;

/// The bytes of text below which the snapshot itself is quick enough.
const TEXT_LEN_MIN: u64 = 512 << 10;
/// The most windows whose text is included: the focused one and those in panes, then the tallest.
const WINDOW_COUNT_MAX: usize = 24;

impl State {
    /// Encodes what a screen of this height can show. Returns `None` if that would not be much
    /// quicker than a snapshot.
    #[must_use]
    pub fn to_excerpt(&self, rows: u16) -> Option<Vec<u8>> {
        let len: u64 = self
            .texts()
            .map(|(_, buffer)| buffer.text().len_bytes())
            .sum();
        let layout = self.layout().filter(|_| len >= TEXT_LEN_MIN)?;
        let mut slots: Vec<_> = layout
            .columns
            .iter()
            .flat_map(|column| &column.windows)
            .collect();
        let visible = self.visible_windows();
        slots.order_by_key(|slot| Reverse((visible.contains(&slot.window), slot.weight)));
        slots.truncate(WINDOW_COUNT_MAX);
        let bodies = slots
            .iter()
            .filter_map(|slot| self.buffer_of(ViewId::Body(slot.window)));
        let shown: Vec<_> = bodies.collect();
        let (mut outline, mut excerpts) = (self.clone(), Vec::new());
        for (id, buffer) in self
            .buffers()
            .filter(|(_, it)| it.kind() != BufferKind::Tag)
        {
            outline.buffers.insert(id, Arc::new(buffer.emptied()));
            if shown.contains(&id) {
                excerpts.push((id, buffer.excerpt(rows.into())));
            }
        }
        for (id, term) in self.terms() {
            outline
                .terms
                .insert_mut(id, Arc::new(term.without_scrollback()));
        }
        let bytes = postcard::to_vec(&(Bytes::from(outline.to_snapshot()), excerpts)).ok()?;
        (bytes.len() <= limits::APPEND_LEN_MAX).then_some(bytes)
    }

    /// Returns the focused window and those in panes.
    pub(crate) fn visible_windows(&self) -> Vec<WindowId> {
        let Some(layout) = self.layout() else {
            return Vec::new();
        };
        let panes = self.buffer(layout.top).and_then(|top| SHOWN_PANES.get(top));
        let in_panes = panes.into_iter().flatten().filter_map(PaneWord::window);
        in_panes
            .chain(layout.focus.and_then(ViewId::window))
            .collect()
    }

    /// Decodes [`Self::to_excerpt`]. The result is for painting only: its positions differ from
    /// the session's.
    #[must_use]
    pub fn from_excerpt(bytes: &[u8]) -> Option<Self> {
        let (outline, excerpts): (Bytes, Vec<(BufferId, Excerpt)>) =
            postcard::from_bytes(bytes).ok()?;
        let mut state = Self::from_snapshot(&outline).ok()?;
        for (id, excerpt) in excerpts {
            let buffer = state.buffer(id)?.clone().with_excerpt(excerpt);
            state
                .buffers
                .insert(id, Arc::new(buffer.is_sound().then_some(buffer)?));
        }
        Some(state)
    }
}
