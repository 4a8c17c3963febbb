//! Applies computed changes to buffers, such as those of `Edit` scripts and proposals.

use alloc::string::String;
use alloc::vec::Vec;

use crate::ids::{BufferId, GroupId, Shard, Version};
use crate::model::buffer::Buffer;
use crate::model::entry::{BufferKind, BufferOp, Dot};
use crate::model::proposal::Refusal;
use crate::replica::node::refusals::refused;
use crate::replica::node::{Node, NodeError};
use crate::replica::windows::panels;
use crate::text::Span;
use crate::text::edit::{self, Mapping, Splice};

/// The changes to one buffer, computed on one of its versions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rewrite {
    /// The buffer to change.
    pub buffer: BufferId,
    /// The version that the positions refer to.
    pub base: Version,
    /// Ordered and disjoint, with no limit on their number or size.
    pub splices: Vec<Splice>,
    /// The selection after the change. It is set only if the buffer is still at `base`.
    pub dot: Option<Dot>,
}

/// Rebases and applies changes to buffers that this node leads, as one undo step. A large change is
/// split into several entries.
///
/// # Errors
/// The refusals of all parts that cannot be rebased. Nothing has changed.
pub fn rewrite(node: &mut Node, parts: Vec<Rewrite>, group: GroupId) -> Result<(), Refusal> {
    let mut carried = Vec::new();
    let mut refusals = Vec::new();
    for part in parts {
        match carried_part(node, part) {
            Ok(part) => carried.push(part),
            Err(refusal) => refusals.push(refusal),
        }
    }
    if let Some(refusal) = Refusal::of_all(refusals) {
        return Err(refusal);
    }
    for (id, splices, dot) in carried {
        let buffer = node.state().buffer(id);
        let kind = buffer.map(Buffer::kind);
        let group = (kind != Some(BufferKind::Tag)).then_some(group);
        let mut steps = edit::steps(splices).into_iter().peekable();
        while let Some(splices) = steps.next() {
            let dot = if steps.peek().is_some() { None } else { dot };
            let op = match (splices.is_empty(), dot) {
                (true, None) => continue,
                (true, Some(dot)) => BufferOp::Select(dot),
                (false, dot) => BufferOp::Edit {
                    splices: splices.into(),
                    group,
                    dot,
                },
            };
            node.append_buffer(id, op).map_err(refused)?;
        }
    }
    Ok(())
}

/// Sets a buffer's text, without an undo step. Unchanged text keeps its selections.
///
/// # Errors
/// As [`Node::append`].
pub fn set_scratch_text(node: &mut Node, id: BufferId, text: &str) -> Result<(), NodeError> {
    let old = node.existing(id)?;
    let Some(splice) = edit::difference(old.text(), &text.into()) else {
        return Ok(());
    };
    for splices in edit::steps(alloc::vec![splice]) {
        node.append_edit(id, splices, None)?;
    }
    Ok(())
}

/// Rebases one buffer's changes onto its current version, without applying them.
pub fn carried_part(
    node: &Node,
    part: Rewrite,
) -> Result<(BufferId, Vec<Splice>, Option<Dot>), Refusal> {
    let id = part.buffer;
    if !node.leads(Shard::Buffer(id)) {
        return Err(Refusal::Retry(String::from("the leader is changing")));
    }
    let base = part.base;
    let splices = node.rebase(id, base, part.splices)?;
    let buffer = node.state().buffer(id);
    let is_newest = buffer.is_some_and(|buffer| buffer.version() == base);
    let is_shown = |dot: &Dot| buffer.is_some_and(|buffer| buffer.view(dot.view).is_some());
    let dot = part.dot.filter(|dot| is_newest && is_shown(dot));
    Ok((id, splices, dot))
}

/// Rebases one buffer's changes together with the selection that they leave.
pub fn with_carried_dot(node: &Node, part: Rewrite) -> Result<Rewrite, Refusal> {
    let splices = node.rebase(part.buffer, part.base, part.splices.clone())?;
    let since = node.changes_since(part.buffer, part.base);
    let Some(since) = since.filter(|_| splices.len() == part.splices.len()) else {
        return Ok(part);
    };
    let old = Mapping::new(&part.splices);
    let new = Mapping::new(&splices);
    let carry = |q| match old.source(q) {
        Ok((index, offset)) => new.inserted(index).q0 + offset,
        Err(q) => new.carry(since.iter().fold(q, |q, it| Mapping::new(it).carry(q))),
    };
    let dot = part.dot.map(|Dot { view, at }| {
        let start = carry(at.q0);
        let at = Span::new(start, carry(at.q1).max(start));
        Dot { view, at }
    });
    Ok(Rewrite {
        buffer: part.buffer,
        base: node.version_of(part.buffer),
        splices,
        dot,
    })
}

/// Appends a proposal's splices, which have already been rebased.
pub(super) fn append_proposed(
    node: &mut Node,
    id: BufferId,
    splices: Vec<Splice>,
    group: GroupId,
) -> Result<(), Refusal> {
    if splices.is_empty() {
        return Ok(());
    }
    let kind = node.state().buffer(id).map(Buffer::kind);
    let group = (kind != Some(BufferKind::Tag)).then_some(group);
    // Nobody can undo the rows of a panel, a transcript or the delivery of a message.
    let dock = node.state().dock(id).or(node.state().console(id));
    let is_of_tool = dock
        .zip(node.proposer())
        .is_some_and(|(dock, author)| author.name == dock.tool);
    let group = group.filter(|_| !is_of_tool);
    panels::hold_rows(node, id).map_err(refused)?;
    node.append_edit(id, splices, group).map_err(refused)?;
    Ok(())
}
