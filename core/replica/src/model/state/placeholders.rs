//! Placeholders stand in for the shards that a remote UI has yet to receive. A file's has no text,
//! and a terminal's has no scrollback.

use triomphe::Arc;

use super::State;
use crate::ids::{BufferId, Shard};

impl State {
    /// Returns whether a file's text has yet to arrive. Until then, only its name, its
    /// settings and whether it is modified are known.
    #[must_use]
    pub fn awaits_text(&self, id: BufferId) -> bool {
        self.is_placeholder(Shard::Buffer(id))
    }

    /// Returns whether a file or a terminal is only a placeholder.
    #[must_use]
    pub fn is_placeholder(&self, shard: Shard) -> bool {
        self.placeholders.contains(&shard)
    }

    /// Returns a copy with only the shards that have arrived.
    #[must_use]
    pub fn without_placeholders(&self) -> Self {
        let mut state = self.clone();
        self.placeholders()
            .for_each(|shard| state.drop_shard(shard));
        state
    }

    /// Returns the shards that have yet to arrive.
    pub fn placeholders(&self) -> impl Iterator<Item = Shard> {
        self.placeholders.iter().copied()
    }

    /// Records that a shard is a placeholder, which a snapshot does not say.
    pub(crate) fn mark_placeholder(&mut self, shard: Shard) {
        self.placeholders.insert_mut(shard);
    }

    /// Reduces a shard to its placeholder, in a copy of the state that is only encoded.
    pub(crate) fn reduce(&mut self, shard: Shard) {
        if let Shard::Buffer(id) = shard
            && let Some(buffer) = self.buffers.get_mut(&id)
        {
            *buffer = Arc::new(buffer.placeholder());
        } else if let Shard::Term(id) = shard
            && let Some(term) = self.terms.get_mut(&id)
        {
            *term = Arc::new(term.without_scrollback());
        }
    }

    /// Returns a state with only one buffer or terminal.
    pub(crate) fn only(&self, shard: Shard) -> Self {
        let mut state = Self::new();
        state.copy_shard(shard, self);
        state
    }

    /// Takes a buffer or a terminal from another state, if that has it.
    pub(crate) fn copy_shard(&mut self, shard: Shard, from: &Self) -> Option<()> {
        let seq = from.applied(shard)?;
        match shard {
            Shard::Buffer(id) => {
                let buffer = from.buffer(id)?.clone();
                self.drop_shard(shard);
                self.add_buffer(id, buffer);
            }
            Shard::Term(id) => {
                let mut term = from.terms.get(&id)?.clone();
                if let Some(old) = self.term(id) {
                    Arc::make_mut(&mut term).succeed(old);
                }
                self.drop_shard(shard);
                self.terms.insert_mut(id, term);
            }
            Shard::Meta | Shard::Layout | Shard::Window(_) => return None,
        }
        self.applied.insert(shard, seq);
        Some(())
    }
}
