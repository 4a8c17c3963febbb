//! Projections: the steps of a draft that the log lacks, shown on top of the logged text.
//!
//! 1. The user sees and edits a copy of the buffer, so each key runs once, on the text that was on
//!    the screen.
//! 2. A projection changes no log and no state. Its strokes reach the buffer as proposals, or as
//!    entries once the lease is here.
//! 3. It has versions of its own, which no log reaches. Anchors follow the shown text into a
//!    projection and out of it.
//! 4. It follows the log only when asked to, so it goes on showing text that is on its way back.

pub(super) mod following;

use alloc::collections::BTreeMap;
use alloc::string::ToString as _;
use alloc::vec::Vec;

use triomphe::Arc;

use super::draft::history::{Source, Stage, Step};
use super::draft::patch::Patch;
use super::draft::stroke::{self, NO_GROUP, Stroke};
use super::node::Node;
use super::node::bridge::Move;
use super::node::trail::{Projection, Trail};
use super::strokes;
use crate::ids::{AttachmentId, BufferId, GroupId, Shard};
use crate::limits;
use crate::model::buffer::Buffer;
use crate::model::entry::BufferOp;
use crate::model::proposal::Joining;
use crate::model::proposal::{Change, Refusal};
use crate::model::state::State;
use crate::text::edit::{self, Splice};

/// The first strokes of a projection, as a proposal.
#[derive(Default)]
pub(super) struct Batch {
    pub(super) changes: Vec<Change>,
    pub(super) stroke_count: usize,
    pub(super) step_count: usize,
}

/// Gives a buffer a projection without strokes, unless it has one.
pub(super) fn begin(node: &mut Node, id: BufferId) -> Result<(), Refusal> {
    if node.has_draft(id) {
        return Ok(());
    }
    let mut shown = node.target(id)?.clone();
    let base = node.revision_of_log(id);
    let mut trail = node.drafts.trails.remove(&id).unwrap_or(Trail::new(base));
    match node.logged_moves_since(trail.base) {
        Some(moves) => trail.extend(moves),
        None => trail.interrupt(),
    }
    shown.renumber(trail.version());
    trail.base = base;
    trail.projection = Some(Projection {
        patch: Patch {
            base: shown.text().clone(),
            strokes: Vec::new(),
        },
        shown: Arc::new(shown),
        seq: node.state.applied(Shard::Buffer(id)),
    });
    let trails = &mut node.drafts.trails;
    trails.retain(|id, trail| trail.projection.is_some() || node.state.buffer(*id).is_some());
    trails.insert(id, trail);
    node.drafts.begin(&node.state, id);
    Ok(())
}

/// Applies an edit of the shown text. The first `sent_count` strokes must stay as they are.
pub(super) fn add(
    node: &mut Node,
    id: BufferId,
    splices: Vec<Splice>,
    group: GroupId,
    sent_count: usize,
) -> Result<(), Refusal> {
    node.check_writable(id)?;
    let len = node.shown(id).map_or(0, |buffer| buffer.text().len());
    edit::check_spans(&splices, len).map_err(|error| Refusal::OutOfRange(error.to_string()))?;
    begin(node, id)?;
    let draft = node.drafts.all.get_mut(&id).expect("it has just begun");
    let trail = node.drafts.trails.get_mut(&id).expect("it has just begun");
    for splices in edit::steps(splices) {
        trail.extend([Move::Apply {
            splices: splices.clone().into(),
            is_own: true,
        }]);
        let version = trail.version();
        let projection = trail.projection.as_mut().expect("it has just begun");
        let own = projection.patch.strokes.iter().rev();
        let own = own.map(|it| (it.splices.as_slice(), true));
        let recent = node.recent.get(&id).into_iter();
        let logged = recent.flat_map(|it| it.authorship(trail.base.version));
        let is_continued =
            stroke::is_continued(&splices, own.chain(logged)) && !node.state.is_transcript(id);
        let stroke = Stroke::new(
            splices,
            Joining {
                group,
                is_continued,
            },
        );
        let shown = Arc::make_mut(&mut projection.shown);
        show(shown, &stroke, &node.state);
        shown.renumber(version);
        draft.steps.push_back(Step::unsent(&stroke));
        projection.patch.push(stroke, sent_count);
    }
    Ok(())
}

/// Returns as many strokes as fit into one proposal.
pub(super) fn batch(node: &mut Node, id: BufferId) -> Option<Batch> {
    let mut strokes = core::mem::take(&mut node.drafts.projection_mut(id)?.patch.strokes);
    renew_groups(node, &mut strokes);
    let base = node.version_of(id);
    let mut batch = Batch::default();
    let mut weight = 0;
    for stroke in &mut strokes {
        weight += stroke.weight();
        let is_full =
            weight > limits::STEP_LEN_MAX || batch.changes.len() >= limits::CHANGE_COUNT_MAX;
        if is_full && batch.stroke_count > 0 {
            break;
        }
        batch.changes.extend(stroke.changes(id, base));
        batch.stroke_count += 1;
        batch.step_count += stroke.step_count;
    }
    node.drafts.projection_mut(id)?.patch.strokes = strokes;
    Some(batch)
}

/// Replaces the undo groups that are not this attachment's, which a proposal could not join.
pub(super) fn renew_groups(node: &mut Node, strokes: &mut [Stroke]) {
    let mut renewed = BTreeMap::new();
    for Stroke { joining, .. } in strokes {
        if joining.group != NO_GROUP {
            renewed.remove(&NO_GROUP);
        }
        if AttachmentId::issuer_of(joining.group.raw()) != node.attachment {
            let entry = renewed.entry(joining.group);
            joining.group = *entry.or_insert_with(|| GroupId::new(node.alloc()));
        }
    }
}

/// Appends a projection that has followed the log to a buffer that this node leads, and ends it.
pub(super) fn commit(node: &mut Node, id: BufferId) -> Result<(), Refusal> {
    let strokes = node
        .drafts
        .projection(id)
        .map(|it| it.patch.strokes.clone());
    let group = GroupId::new(node.alloc());
    for stroke in strokes.unwrap_or_default() {
        let count = stroke.step_count;
        strokes::append(node, id, stroke, group)?;
        let seq = node.state.applied(Shard::Buffer(id)).unwrap_or_default();
        node.drafts
            .promote(id, Stage::Unsent, Stage::Appended(seq, Source::User), count);
    }
    let base = node.revision_of_log(id);
    if let Some(trail) = node.drafts.trails.get_mut(&id) {
        trail.base = base;
        trail.projection = None;
    }
    Ok(())
}

/// Applies a stroke to a copy of a buffer. As in the log, it cannot join a group that has ended,
/// and gets another of its author's.
fn show(buffer: &mut Buffer, stroke: &Stroke, state: &State) {
    let unused = GroupId::new(stroke.joining.group.raw() | ((1 << limits::COUNTER_BITS) - 1));
    let op = BufferOp::Edit {
        splices: stroke.splices.clone().into(),
        group: Some(strokes::group_in(stroke, state, buffer).unwrap_or(unused)),
        dot: None,
    };
    let applied = buffer.apply(&op, None, &state.meta().limits);
    debug_assert!(applied.is_ok(), "a stroke fits the text before it");
}
