//! Places the output of `apex win` before the cursors and the typing that have reached the leader
//! while it was on its way.

use alloc::vec::Vec;

use super::buffers;
use super::node::{Node, NodeError};
use crate::ids::{BufferId, ViewId};
use crate::model::proposal::{Change, Proposal};
use crate::text::Span;
use crate::text::edit::{self, Bias, Splice};

/// Returns the insertion for output that is proposed as an empty edit and an append. It goes where
/// the text ended in the edit's version.
pub(super) fn output_of(node: &Node, proposal: &Proposal) -> Option<(BufferId, Splice)> {
    let [
        Change::Edit {
            buffer,
            base,
            splices,
        },
        Change::Append { name, text },
    ] = &proposal.changes[..]
    else {
        return None;
    };
    let found = node.state().buffer(*buffer)?;
    if !splices.is_empty() || found.name() != name || !node.state().is_transcript(*buffer) {
        return None;
    }
    let changes = node.changes_since(*buffer, *base)?;
    let end = edit::len_before(found.text().len(), &changes);
    let end = changes
        .iter()
        .fold(end, |q, it| edit::map(it, q, Bias::Left));
    Some((*buffer, Splice::new(Span::at(end), text.as_str())))
}

pub(super) fn insert(node: &mut Node, id: BufferId, output: Splice) -> Result<(), NodeError> {
    let cursors = cursors_after_output(node, id, core::slice::from_ref(&output));
    node.append_edit(id, output, None)?;
    for (view, at) in cursors {
        buffers::select(node, view, at)?;
    }
    Ok(())
}

/// Returns the new places of the cursors at which an edit adds output to a transcript.
pub(super) fn cursors_after_output(
    node: &Node,
    id: BufferId,
    splices: &[Splice],
) -> Vec<(ViewId, Span)> {
    let Some((buffer, output)) = node.state().buffer(id).zip(splices.first()) else {
        return Vec::new();
    };
    if !output.at.is_empty() || !node.state().is_transcript(id) {
        return Vec::new();
    }
    let after = Span::at(output.at.q0 + output.count());
    let views = buffer.views().filter(|(_, it)| it.dot == output.at);
    views.map(|(view, _)| (view, after)).collect()
}
