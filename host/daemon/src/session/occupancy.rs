//! Tells the daemon what it must know of a session without asking: which buffers are unsaved,
//! whether a UI is attached, and which folders the project has.

use std::collections::BTreeSet;

use apex_replica::ids::{BufferId, Shard};
use apex_replica::log::SharedRecord;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{AttachmentKind, BufferOp, MetaOp, Op};
use apex_replica::model::records::ADDED_FOLDERS;
use apex_replica::model::state::State;

use super::context::Context;
use crate::channels::daemon::{DaemonHandle, Occupancy};

#[derive(Debug, Default)]
pub(super) struct Reporter {
    /// The buffers in the last report.
    unsaved: BTreeSet<BufferId>,
}

impl Reporter {
    /// Reports again if these entries may have changed anything. Most keys do not.
    pub(super) fn published(
        &mut self,
        ctx: &Context,
        daemon: &DaemonHandle,
        records: &[SharedRecord],
    ) {
        if records
            .iter()
            .any(|record| self.is_news(ctx.state(), record))
        {
            self.report(ctx, daemon);
        }
    }

    pub(super) fn report(&mut self, ctx: &Context, daemon: &DaemonHandle) {
        let state = ctx.state();
        let unsaved = Vec::from_iter(state.buffers().filter(|(_, buffer)| buffer.is_unsaved()));
        self.unsaved = unsaved.iter().map(|(id, _)| *id).collect();

        let mut attachments = state.meta().attachments.iter();
        let occupancy = Occupancy {
            // A UI that was killed stays attached for a while.
            has_ui: attachments.any(|(id, attached)| {
                attached.kind == AttachmentKind::Ui && ctx.authority.connection_of(*id).is_some()
            }),
            unsaved: unsaved
                .iter()
                .map(|(_, buffer)| buffer.name().into())
                .collect(),
            folders: state.added_folders().into_iter().map(Into::into).collect(),
        };
        daemon.occupancies.send_if_modified(|all| {
            let known = all.entry(ctx.authority.session()).or_default();
            std::mem::replace(known, occupancy) != *known
        });
    }

    fn is_news(&self, state: &State, record: &SharedRecord) -> bool {
        match (record.shard, &record.entry.op) {
            (Shard::Buffer(id), Op::Buffer(BufferOp::Name { .. })) => self.unsaved.contains(&id),
            (_, Op::Buffer(BufferOp::Setting { key, .. })) if key == ADDED_FOLDERS.key() => true,
            (Shard::Buffer(id), _) => {
                state.buffer(id).is_some_and(Buffer::is_unsaved) != self.unsaved.contains(&id)
            }
            (_, Op::Meta(MetaOp::ShardDel(Shard::Buffer(id)))) => self.unsaved.contains(id),
            _ => false,
        }
    }
}
