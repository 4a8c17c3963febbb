//! Keeps the record of which buffers have the text of a secret file.
//!
//! An open marks its buffer before any text is loaded. This marks those that become secret later,
//! by a new name, a save or a new pattern. A mark stays until its buffer is closed, because the
//! undo history keeps the text whatever becomes of the file.

use std::collections::BTreeSet;
use std::mem;

use apex_config::history::SECRET_PATTERNS;
use apex_replica::ids::{BufferId, SERVER, Shard};
use apex_replica::log::SharedRecord;
use apex_replica::model::entry::{BufferKind, BufferOp, MetaOp, Op};
use apex_replica::model::records::SECRET_BUFFER;
use apex_replica::model::state::State;
use apex_replica::model::state::secret::source_name;

use crate::mailbox::Mailbox;
use crate::project::protection::{Protection, Protections};
use crate::session::context::Context;
use crate::storage::files::path_of;

/// Buffers that were found to be secret.
#[derive(Debug)]
pub(super) struct Found(Vec<BufferId>);

#[derive(Debug)]
pub(super) struct Secrecy {
    mailbox: Mailbox<Found>,
    /// The buffers to judge again.
    changed: BTreeSet<BufferId>,
    has_closed: bool,
}

/// Returns the entry that marks a buffer.
pub(super) fn mark(id: BufferId) -> MetaOp {
    SECRET_BUFFER.at(id).set("yes").into()
}

impl Secrecy {
    /// A restored session is judged as a whole.
    pub(super) fn new(mailbox: Mailbox<Found>, state: &State) -> Self {
        Self {
            mailbox,
            changed: state.buffers().map(|(id, _)| id).collect(),
            has_closed: true,
        }
    }

    pub(super) fn published(&mut self, records: &[SharedRecord], state: &State) {
        for record in records {
            match (&record.entry.op, record.shard) {
                (Op::Buffer(BufferOp::Create { kind, .. }), Shard::Buffer(id))
                    if *kind == BufferKind::Scratch || record.entry.attachment != SERVER =>
                {
                    self.changed.insert(id);
                }
                (Op::Buffer(BufferOp::Name { .. } | BufferOp::Saved(_)), Shard::Buffer(id)) => {
                    self.changed.insert(id);
                }
                (Op::Meta(MetaOp::Setting { key, .. }), _) if key == SECRET_PATTERNS => {
                    self.changed.extend(state.buffers().map(|(id, _)| id));
                }
                (Op::Meta(MetaOp::ShardDel(Shard::Buffer(_))), _) => self.has_closed = true,
                _ => {}
            }
        }
    }

    pub(super) fn advance(&mut self, ctx: &mut Context) {
        if mem::take(&mut self.has_closed) {
            let marked = SECRET_BUFFER.members(ctx.state().meta()).map(|(id, _)| id);
            let closed = Vec::from_iter(marked.filter(|id| ctx.state().buffer(*id).is_none()));
            for id in closed {
                ctx.append_meta(SECRET_BUFFER.at(id).clear().into());
                ctx.settle();
            }
        }

        let mut changed = mem::take(&mut self.changed);
        changed.retain(|id| file_of(ctx.state(), *id).is_some());
        if changed.is_empty() {
            return;
        }

        let state = ctx.state().clone();
        self.mailbox.post_result(move || {
            let protections = Protections::of(&state);
            let is_secret = |id: &BufferId| {
                let file = file_of(&state, *id).map(path_of);
                file.and_then(|it| protections.of_file(&it)) == Some(Protection::Secret)
            };
            Found(changed.into_iter().filter(is_secret).collect())
        });
    }

    pub(super) fn found(ctx: &mut Context, Found(buffers): Found) {
        for id in buffers {
            if file_of(ctx.state(), id).is_some() {
                ctx.append_meta(mark(id));
                ctx.settle();
            }
        }
    }
}

/// Returns the file whose text a buffer has or quotes, unless the buffer is marked already.
fn file_of(state: &State, id: BufferId) -> Option<&str> {
    let buffer = state.buffer(id).filter(|it| !it.is_private())?;
    let file = source_name(buffer.name());
    let has_file = buffer.kind() == BufferKind::File || file != buffer.name();
    let is_marked = SECRET_BUFFER.find(&id, state.meta()).is_some();
    (has_file && file.starts_with('/') && !is_marked).then_some(file)
}
