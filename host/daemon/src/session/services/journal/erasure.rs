//! Decides when a journal is rewritten, so that the text of what was closed leaves the disk.
//!
//! A rewrite costs as much as all the text that is open. Closes therefore share one, and a large
//! session waits in proportion to its size. It also shortens what an export can replay, so a buffer
//! that never had text of its own causes none.

use std::collections::BTreeSet;

use apex_replica::ids::{BufferId, Millis, Place, Shard};
use apex_replica::journal::Item;
use apex_replica::log::Record;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{BufferKind, BufferOp, MetaOp, Op};
use apex_replica::model::records::{AWAITED, PRIVATE, SECRET_BUFFER, VIM_MEMORY};
use apex_replica::model::state::State;
use apex_replica::replica::windows::tags;

/// How long closes gather, in milliseconds.
const GATHER_MS: u64 = 3_000;
/// Each millisecond since the last checkpoint pays for rewriting this many bytes. That keeps the
/// disk and one processor busy for about a tenth of the time at most.
const LEN_PER_MS: u64 = 8 << 10;

#[derive(Debug, Default)]
pub(super) struct Erasure {
    /// When to consider a rewrite, if the journal has text that is no longer open.
    due_at: Option<Millis>,
    checkpointed_at: Millis,
    /// The open buffers of which the journal has no text, except what apex itself puts in each.
    blank: BTreeSet<BufferId>,
}

impl Erasure {
    /// Takes note of the state with which a journal begins.
    pub(super) fn begin(&mut self, state: &State, now: Millis) {
        let is_blank = |buffer: &Buffer| {
            let has_text = match buffer.kind() {
                BufferKind::Tag => tags::has_users_text(&buffer.text().to_string()),
                BufferKind::Directory => false,
                BufferKind::File | BufferKind::Scratch => !buffer.text().is_empty(),
            };
            !has_text && buffer.undo_len() == 0
        };
        let blank = state.buffers().filter(|(_, buffer)| is_blank(buffer));
        self.blank = blank.map(|(id, _)| id).collect();
        self.checkpointed_at = now;
    }

    /// Takes note of the journal's next items. `state` includes them.
    pub(super) fn note(&mut self, items: &[(Place, Item)], state: &State, now: Millis) {
        for record in items.iter().flat_map(|(_, item)| item.records()) {
            if let Some(delay_ms) = self.delay_after(record, state) {
                let due_at = now.after(delay_ms);
                self.due_at = Some(self.due_at.map_or(due_at, |at| at.min(due_at)));
            }
        }
    }

    /// Returns how soon a record calls for a rewrite, if it does.
    fn delay_after(&mut self, record: &Record, state: &State) -> Option<u64> {
        // The files of `apex --wait` are often decrypted secrets.
        let is_awaited = || AWAITED.members(state.meta()).next().is_some();
        let after_close = || if is_awaited() { 0 } else { GATHER_MS };

        match (&record.entry.op, record.shard) {
            (Op::Meta(MetaOp::ShardDel(Shard::Term(_))), _) => Some(after_close()),
            (Op::Meta(MetaOp::ShardDel(Shard::Buffer(id))), _) => {
                (!self.blank.remove(id)).then(after_close)
            }
            (Op::Meta(MetaOp::Setting { key, value: None }), _) => {
                let is_urgent =
                    SECRET_BUFFER.parameter(key).is_some() || AWAITED.parameter(key).is_some();
                (is_urgent && self.due_at.is_some()).then_some(0)
            }
            // A UI removes a register when the file that it quotes becomes private.
            (Op::Buffer(BufferOp::Setting { key, value: None }), _)
                if VIM_MEMORY.parameter(key).is_some() =>
            {
                Some(GATHER_MS)
            }
            (Op::Buffer(BufferOp::Setting { key, .. }), Shard::Buffer(id)) => {
                (key == PRIVATE.key() && self.blank.insert(id)).then_some(0)
            }
            (Op::Buffer(BufferOp::Create { .. }), Shard::Buffer(id)) => {
                self.blank.insert(id);
                None
            }
            (Op::Buffer(op), Shard::Buffer(id)) => {
                if self.blank.contains(&id) && adds_text(op, state, id) {
                    self.blank.remove(&id);
                }
                None
            }
            _ => None,
        }
    }

    pub(super) const fn note_checkpoint(&mut self, now: Millis) {
        self.checkpointed_at = now;
    }

    pub(super) const fn due_at(&self) -> Option<Millis> {
        self.due_at
    }

    /// Returns whether to rewrite the journal now. Postpones that if the session is large.
    pub(super) fn take_due(&mut self, state: &State, now: Millis) -> bool {
        if self.due_at.is_none_or(|at| now < at) {
            return false;
        }

        let affordable_at = self.checkpointed_at.after(pause_ms(state));
        self.due_at = Some(affordable_at).filter(|at| now < *at);
        self.due_at.is_none()
    }

    /// Returns whether a rewrite is owed, which the caller then makes whatever it costs.
    pub(super) const fn take(&mut self) -> bool {
        self.due_at.take().is_some()
    }

    /// The same for a daemon that stops. It leaves a long rewrite to the next one.
    pub(super) fn take_if_quick(&mut self, state: &State) -> bool {
        self.take() && pause_ms(state) <= GATHER_MS
    }
}

fn pause_ms(state: &State) -> u64 {
    let buffers = state.buffers().map(|(_, buffer)| buffer);
    let lens = buffers.map(|buffer| buffer.text().len_bytes() + buffer.undo_len());
    lens.sum::<u64>() / LEN_PER_MS
}

/// A listing as it is loaded does not count, and neither does a tag that nobody has typed in.
fn adds_text(op: &BufferOp, state: &State, id: BufferId) -> bool {
    let buffer = state.buffer(id);
    match (op, buffer.map(|it| (it.kind(), it.text()))) {
        (BufferOp::Load { .. }, Some((BufferKind::Directory, _))) => false,
        (BufferOp::Load { .. } | BufferOp::Edit { .. }, Some((BufferKind::Tag, text))) => {
            tags::has_users_text(&text.to_string())
        }
        (BufferOp::Load { text }, _) => !text.is_empty(),
        (BufferOp::Edit { .. }, _) => true,
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::context::Context;

    struct Session {
        ctx: Context,
        erasure: Erasure,
    }

    impl Session {
        fn new() -> Self {
            let mut ctx = Context::for_test();
            ctx.authority.begin_journal();
            let erasure = Erasure::default();
            Self { ctx, erasure }
        }

        fn open(&mut self, name: &str, piece_count: usize) -> BufferId {
            let node = self.ctx.authority.node_mut();
            let id = node.new_buffer(BufferKind::File, name).unwrap();
            for _ in 0..piece_count {
                let text = "x".repeat(64 << 10);
                node.append_buffer(id, BufferOp::Load { text }).unwrap();
            }
            id
        }

        fn append(&mut self, op: MetaOp, ms: u64) {
            self.ctx.append_meta(op);
            self.ctx.settle();
            let items = self.ctx.authority.take_items();
            self.erasure.note(&items, self.ctx.state(), Millis::new(ms));
        }

        fn close(&mut self, id: BufferId, ms: u64) {
            self.append(MetaOp::ShardDel(Shard::Buffer(id)), ms);
        }

        fn is_due(&mut self, ms: u64) -> bool {
            self.erasure.take_due(self.ctx.state(), Millis::new(ms))
        }
    }

    #[test]
    fn closes_share_a_rewrite_but_a_secret_does_not_wait() {
        let mut session = Session::new();
        let [a, b, c] = ["/a", "/b", "/.env"].map(|name| session.open(name, 1));
        let empty = session.open("/empty", 0);
        session.append(SECRET_BUFFER.at(c).set("yes").into(), 0);
        session.close(empty, 0);
        assert!(!session.is_due(9_000));

        session.close(a, 10_000);
        session.close(b, 12_000);
        assert!(!session.is_due(12_999) && session.is_due(13_000) && !session.is_due(20_000));

        session.close(c, 20_000);
        session.append(SECRET_BUFFER.at(c).clear().into(), 20_000);
        assert!(session.is_due(20_000));
    }

    #[test]
    fn a_removed_register_causes_a_rewrite() {
        let mut session = Session::new();
        let top = session.open("top", 0);
        let register = VIM_MEMORY.at("register.a");
        for (change, is_due) in [(register.set("text"), false), (register.clear(), true)] {
            let node = session.ctx.authority.node_mut();
            node.append_buffer(top, change.into()).unwrap();
            session.append(MetaOp::Label("main".into()), 0);
            assert_eq!(session.is_due(GATHER_MS), is_due);
        }
    }

    #[test]
    fn a_large_session_waits_in_proportion_until_its_large_file_is_closed() {
        let mut session = Session::new();
        let (small, large) = (session.open("/small", 1), session.open("/large", 80 * 16));

        session.close(small, 0);
        assert!(!session.is_due(3_000));
        assert_eq!(session.erasure.due_at(), Some(Millis::new(10_240)));

        session.close(large, 4_000);
        assert!(session.is_due(7_000));
    }
}
