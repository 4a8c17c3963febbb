//! Queries for private buffers, and copies of a state without their contents.

use alloc::collections::BTreeSet;

use triomphe::Arc;

use super::State;
use crate::ids::{BufferId, Seq, Shard, ViewId};
use crate::model::buffer::Buffer;
use crate::model::entry::BufferKind;
use crate::model::records::Scope;
use crate::model::term::without_arguments;

impl State {
    /// Returns whether a buffer exists and is private.
    #[must_use]
    pub fn is_private(&self, id: BufferId) -> bool {
        self.buffer(id).is_some_and(Buffer::is_private)
    }

    /// Returns whether a view shows a private buffer.
    #[must_use]
    pub fn is_private_view(&self, view: ViewId) -> bool {
        self.buffer_of(view).is_some_and(|id| self.is_private(id))
    }

    pub(crate) fn is_private_shard(&self, shard: Shard) -> bool {
        matches!(shard, Shard::Buffer(id) if self.is_private(id))
    }

    /// Returns the private buffers, including the tags of their windows, in order of id.
    pub fn private_buffers(&self) -> impl Iterator<Item = (BufferId, &Buffer)> {
        self.buffers().filter(|(_, buffer)| buffer.is_private())
    }

    pub(crate) fn is_transient_shard(&self, shard: Shard) -> bool {
        matches!(shard, Shard::Buffer(id) if self.buffer(id).is_some_and(Buffer::is_transient))
    }

    /// Returns a copy in which each private or fixed buffer is an empty placeholder.
    pub(crate) fn redacted(&self) -> Self {
        let mut copy = self.clone();
        for (id, buffer) in self.buffers().filter(|(_, it)| it.is_transient()) {
            copy.add_buffer(id, buffer.redacted());
        }
        copy
    }

    /// Builds the state that viewers get, with placeholders for the `withheld` buffers.
    pub(crate) fn for_viewers(
        &self,
        withheld: &BTreeSet<BufferId>,
        is_shown: impl Fn(Scope, &str) -> bool,
    ) -> Self {
        let mut copy = Self {
            meta: Arc::new(self.meta.for_viewers(|key| is_shown(Scope::Session, key))),
            layout: self.layout.clone(),
            terms: self.terms.clone(),
            applied: self.applied.clone(),
            ..Self::default()
        };
        for (id, buffer) in self.buffers() {
            if !withheld.contains(&id) {
                copy.add_buffer(id, buffer.for_viewers(|key| is_shown(Scope::Buffer, key)));
                continue;
            }
            let is_tag = buffer.kind() == BufferKind::Tag;
            let view = if is_tag { ViewId::Tag } else { ViewId::Body };
            let views = self.windows_with(id).map(view);
            copy.add_buffer(id, Buffer::withheld(is_tag, views));
            // The number of entries would give away the length of a typed password.
            copy.applied.insert(Shard::Buffer(id), Seq::new(1));
        }
        let windows = self.windows().map(|(id, window)| {
            let window = window.for_viewers(|key| is_shown(Scope::Window, key));
            (id, Arc::new(window))
        });
        copy.set_windows(windows.collect());
        for (id, term) in self.terms() {
            let command = without_arguments(&term.command);
            if command != term.command {
                let mut term = term.clone();
                term.command = command.into();
                copy.terms.insert_mut(id, Arc::new(term));
            }
        }
        copy
    }
}
