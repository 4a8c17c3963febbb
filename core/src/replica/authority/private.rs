//! Closes the placeholders that a journal has for private buffers.

use alloc::collections::BTreeSet;

use super::Authority;
use crate::ids::{SERVER, Shard};
use crate::model::entry::{BufferKind, MetaOp};
use crate::replica::private::closed_notice;

const WARNING: u8 = 2;

impl Authority {
    /// Closes all private buffers and their windows, and tells the user which files they were. The
    /// next leader of the layout removes the windows from their columns.
    pub(super) fn close_private(&mut self) {
        let state = self.node.state().clone();
        let mut shards = BTreeSet::new();
        for (id, buffer) in state.private_buffers() {
            shards.insert(Shard::Buffer(id));
            shards.extend(state.windows_of(id).map(Shard::Window));
            if buffer.kind() == BufferKind::File {
                let notify = MetaOp::Notify {
                    notice: self.node.new_notice(),
                    owner: SERVER,
                    level: WARNING,
                    text: closed_notice(buffer.name()),
                };
                // It is refused only if the name is too long for a notice.
                let _ = self.node.append_meta(notify).is_ok();
            }
        }
        for shard in shards {
            self.end_shard(shard);
        }
    }
}
