//! Removes the annotations, tag segments and other data of attachments that have left.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use crate::ids::{AttachmentId, BufferId, Shard, WindowId};
use crate::model::entry::{BufferOp, WindowOp};
use crate::model::records::TAG_SEGMENT;
use crate::replica::node::{Node, NodeError};
use crate::sort::Gather;

/// Removes a departed attachment's data from the buffers and tags that this node leads.
pub(crate) fn forget(node: &mut Node, attachment: AttachmentId) -> Result<(), NodeError> {
    let owned: Vec<BufferId> = node
        .state()
        .buffers()
        .filter(|(_, buffer)| buffer.is_owned_by(attachment))
        .map(|(id, _)| id)
        .filter(|id| node.leads(Shard::Buffer(*id)))
        .collect();
    for id in owned {
        node.append_buffer(id, BufferOp::Forget(attachment))?;
    }
    forget_segments(node, attachment)
}

/// Removes from a buffer the data of departed attachments that its previous leader left behind.
pub(crate) fn forget_gone(node: &mut Node, id: BufferId) -> Result<(), NodeError> {
    let Some(buffer) = node.state().buffer(id) else {
        return Ok(());
    };
    let gone: BTreeSet<AttachmentId> = buffer
        .owners()
        .filter(|owner| !node.is_attached(*owner))
        .gather();
    for attachment in gone {
        node.append_buffer(id, BufferOp::Forget(attachment))?;
    }
    Ok(())
}

/// Removes an attachment's tag segments from the windows that this node leads.
fn forget_segments(node: &mut Node, attachment: AttachmentId) -> Result<(), NodeError> {
    let windows = node.state().windows();
    let owned = windows.flat_map(|(id, window)| {
        let own = TAG_SEGMENT
            .members(window)
            .filter(|((author, _), _)| *author == attachment);
        own.map(move |(segment, _)| (id, TAG_SEGMENT.at(segment).clear().into()))
    });
    let owned: Vec<(WindowId, WindowOp)> = owned.collect();
    for (window, removal) in owned {
        if node.leads(Shard::Window(window)) {
            node.append_window(window, removal)?;
        }
    }
    Ok(())
}
