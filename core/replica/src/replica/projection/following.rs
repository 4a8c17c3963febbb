//! Moves a projection to the newest logged text.
//!
//! While it keeps up with the log, its strokes are carried over each change exactly as their leader
//! carries them, so their entries are recognized and change nothing on the screen. After an overlap
//! or an interruption, they are merged.

use alloc::vec::Vec;

use triomphe::Arc;

use super::{renew_groups, show};
use crate::ids::{AttachmentId, BufferId, SERVER, Shard};
use crate::model::entry::BufferKind;
use crate::replica::draft::history::{Stage, Step};
use crate::replica::draft::merge::{Merged, Timing, merge};
use crate::replica::draft::patch::Patch;
use crate::replica::draft::retrace;
use crate::replica::draft::stroke::{self, Stroke};
use crate::replica::node::Node;
use crate::replica::node::bridge::{Move, without_detours};
use crate::replica::node::trail::Projection;
use crate::text::conflict::Conflict;
use crate::text::diff::cautious;
use crate::text::edit::{self, Composition, Splice, Splices};
use crate::text::{Span, Text};

/// The most changes of a merge that become a move each.
const GAP_COUNT_MAX: usize = 1024;

/// The strokes of a projection that have been proposed.
#[derive(Clone, Copy, Debug)]
pub(in crate::replica) enum Sent {
    Nothing,
    /// So many are on their way.
    UnderWay(usize),
    /// The log has the entries of so many, whose steps now reach this stage.
    Arrived(usize, Stage),
}

/// A change of the logged text.
#[derive(Clone)]
struct Change {
    splices: Splices,
    is_own: bool,
}

enum Obstacle {
    /// Only some of the sent strokes' entries are here.
    Incomplete,
    /// The leader has put the strokes somewhere else.
    Unexplained,
}

/// Moves a projection to the newest logged text, and ends it if no stroke is left. Returns the
/// conflicts, or `None` if it must wait for its proposal.
pub(in crate::replica) fn follow(
    node: &mut Node,
    id: BufferId,
    sent: Sent,
) -> Option<Vec<Conflict>> {
    let projection = node.drafts.projection(id)?;
    let is_current = projection.seq == node.state.applied(Shard::Buffer(id));
    if is_current && !matches!(sent, Sent::Arrived(..)) {
        return Some(Vec::new());
    }
    let mut patch = projection.patch.clone();
    let mut changes = known_changes(node, id);
    let timing = timing(node, id)?;
    let mut has_kept_up = projection.seq.is_some();
    let mut sent_count = 0;
    match sent {
        Sent::Nothing => {}
        Sent::UnderWay(count) => sent_count = count,
        Sent::Arrived(count, stage) => {
            changes = match changes.map(|it| pass_arrived(&patch.strokes[..count], it)) {
                Some(Ok(others)) => Some(others),
                Some(Err(Obstacle::Incomplete)) => return None,
                Some(Err(Obstacle::Unexplained)) | None => None,
            };
            patch.advance(count);
            let steps = node.drafts.all.get_mut(&id)?.steps.iter_mut();
            let proposed = steps.filter(|it| matches!(it.stage, Stage::Proposed(_)));
            proposed.for_each(|step| step.stage = stage);
        }
    }
    // Strokes that are under way are carried by their leader, whatever this client does.
    let has_others = |changes: &[Change]| changes.iter().any(|it| !it.is_own);
    has_kept_up &=
        timing == Timing::Live || sent_count > 0 || !changes.as_deref().is_some_and(has_others);
    if sent_count == 0 && node.state.is_transcript(id) {
        // A merge would keep late typing before the output, where the program never gets it.
        has_kept_up = true;
        for stroke in &mut patch.strokes {
            stroke.joining.is_continued = false;
        }
        let logged = node.state.buffer(id)?.text();
        changes.get_or_insert_with(|| difference(&patch.base, logged));
    }
    // A file that is being loaded grows without a splice, which a merge would not see.
    has_kept_up |= patch.strokes.is_empty() || changes.as_deref().is_some_and(may_be_loading);
    let carried = match &changes {
        Some(changes) if has_kept_up => carry(&patch.strokes, sent_count, changes),
        _ => None,
    };
    match carried {
        Some((strokes, changes)) => keep_up(node, id, strokes, changes).map(|()| Vec::new()),
        None if sent_count > 0 => None,
        None => catch_up(node, id, &patch, changes, timing),
    }
}

/// Returns `Late` for a file if this client was offline, or if the latest change is a reload.
fn timing(node: &Node, id: BufferId) -> Option<Timing> {
    let buffer = node.state.buffer(id)?;
    let latest = buffer.undo_group();
    let is_reloaded = latest.is_some_and(|group| AttachmentId::issuer_of(group.raw()) == SERVER);
    let is_late = node.drafts.all.get(&id)?.was_offline || is_reloaded;
    Some(if is_late && buffer.kind() == BufferKind::File {
        Timing::Late
    } else {
        Timing::Live
    })
}

/// Returns the changes since the text under a projection, if they are known.
fn known_changes(node: &Node, id: BufferId) -> Option<Vec<Change>> {
    let moves = node.logged_moves_since(node.drafts.trails.get(&id)?.base)?;
    let change = |step| match step {
        Move::Apply { splices, is_own } => Some(Change { splices, is_own }),
        Move::Retract { .. } | Move::Gap { .. } => None,
    };
    let changes = without_detours(moves).into_iter().map(change);
    let changes: Vec<Change> = changes.collect::<Option<_>>()?;
    let projection = node.drafts.projection(id)?;
    // After a snapshot, a version's number is no proof of its text.
    if projection.seq.is_none() {
        let mut text = projection.patch.base.clone();
        for Change { splices, .. } in &changes {
            edit::check_spans(splices, text.len()).ok()?;
            edit::apply(&mut text, splices);
        }
        let mut logged = node.state.buffer(id)?.text().clone();
        if may_be_loading(&changes) && text.len() < logged.len() {
            logged.replace(Span::new(text.len(), logged.len()), "");
        }
        return (text == logged).then_some(changes);
    }
    Some(changes)
}

fn difference(old: &Text, new: &Text) -> Vec<Change> {
    let splices = cautious::splices(old, new);
    let change = Change {
        splices: splices.into(),
        is_own: false,
    };
    Vec::from_iter(Some(change).filter(|it| !it.splices.is_empty()))
}

fn may_be_loading(changes: &[Change]) -> bool {
    changes.iter().any(|it| it.splices.is_empty())
}

/// Returns the changes other than the sent strokes' own, as edits of the text after those.
fn pass_arrived(sent: &[Stroke], changes: Vec<Change>) -> Result<Vec<Change>, Obstacle> {
    let mut strokes = sent.to_vec();
    let mut hunks = stroke::hunks(&strokes);
    let mut others = Vec::new();
    let mut is_arriving = false;
    for mut change in changes {
        is_arriving = false;
        if change.is_own && !strokes.is_empty() {
            stroke::place(&mut strokes, &hunks);
            is_arriving = take_arrived(&mut strokes, &change.splices);
            hunks = stroke::hunks(&strokes);
        }
        if !is_arriving {
            let carried = hunks
                .carry(&change.splices)
                .or(Err(Obstacle::Unexplained))?;
            change.splices = carried.into();
            others.push(change);
        }
    }
    match (strokes.is_empty(), is_arriving) {
        (true, _) => Ok(others),
        (false, true) => Err(Obstacle::Incomplete),
        (false, false) => Err(Obstacle::Unexplained),
    }
}

/// Removes the first stroke if a change has applied it.
fn take_arrived(strokes: &mut Vec<Stroke>, change: &[Splice]) -> bool {
    let has_arrived = strokes.first().is_some_and(|it| it.splices == change);
    if has_arrived {
        strokes.remove(0);
    }
    has_arrived
}

/// Carries strokes over changes, unless they overlap. The sent ones go separately, as they do at
/// their leader. Also returns the changes as edits of the shown text.
fn carry(
    strokes: &[Stroke],
    sent_count: usize,
    changes: &[Change],
) -> Option<(Vec<Stroke>, Vec<Change>)> {
    let mut strokes = strokes.to_vec();
    let mut changes = changes.to_vec();
    for part in <[_; 2]>::from(strokes.split_at_mut(sent_count)) {
        let mut hunks = stroke::hunks(part);
        for change in &mut changes {
            change.splices = hunks.carry(&change.splices).ok()?.into();
        }
        stroke::place(part, &hunks);
    }
    Some((strokes, changes))
}

/// Shows strokes that were carried over `changes`.
fn keep_up(
    node: &mut Node,
    id: BufferId,
    strokes: Vec<Stroke>,
    changes: Vec<Change>,
) -> Option<()> {
    let shown_len = node.shown(id)?.text().len();
    let logged = node.state.buffer(id)?.text();
    let draft = node.drafts.all.get_mut(&id)?;
    // Whatever the changes do not account for was loaded at the end.
    let len = strokes
        .iter()
        .fold(logged.len(), |len, it| edit::len_after(len, &it.splices));
    let edits: Vec<&[Splice]> = changes.iter().map(|it| it.splices.as_slice()).collect();
    let loaded_count = edit::len_before(len, &edits).saturating_sub(shown_len);
    if loaded_count > 0 {
        draft.extend_base(&logged.slice(Span::new(
            logged.len().saturating_sub(loaded_count),
            logged.len(),
        )));
    }
    draft
        .steps
        .extend(changes.iter().map(|it| Step::settled(it.splices.clone())));
    let moves = changes
        .into_iter()
        .map(|Change { splices, is_own }| Move::Apply { splices, is_own });
    project(node, id, strokes, moves.collect())
}

/// Merges a patch into the logged text, and shows the result.
fn catch_up(
    node: &mut Node,
    id: BufferId,
    patch: &Patch,
    changes: Option<Vec<Change>>,
    timing: Timing,
) -> Option<Vec<Conflict>> {
    let buffer = node.state.buffer(id)?;
    let logged: Text = buffer.text().clone();
    let known = changes.filter(|it| !may_be_loading(it)).map(|changes| {
        let mut whole = Composition::default();
        changes
            .iter()
            .for_each(|it| whole.push(it.splices.to_vec()));
        whole.finish()
    });
    let known = known.or_else(|| retrace::changes_since(&patch.base, buffer));
    let name = node.state.shown_name(id);
    let Merged {
        mut strokes,
        withdrawn,
        incoming,
        conflicts,
    } = merge(patch, &logged, known, name, buffer.kind(), timing);
    renew_groups(node, &mut strokes);
    let mut patch = Patch {
        base: logged,
        strokes,
    };
    node.drafts.all.get_mut(&id)?.rewrite(&mut patch);
    project(node, id, patch.strokes, moves_of_merge(withdrawn, incoming))?;
    Some(conflicts)
}

/// Returns moves that lose the positions in text that a merge has taken out or changed, so that no
/// waiting input acts there.
fn moves_of_merge(withdrawn: Vec<Splice>, incoming: Vec<Splice>) -> Vec<Move> {
    let mut moves = Vec::new();
    if !withdrawn.is_empty() {
        moves.push(Move::Retract {
            splices: withdrawn.into(),
            is_own: true,
        });
    }
    if incoming.len() > GAP_COUNT_MAX {
        moves.push(Move::Apply {
            splices: incoming.into(),
            is_own: false,
        });
    } else {
        // Backwards, so that no gap shifts the next.
        for splice in incoming.into_iter().rev() {
            moves.push(if splice.at.is_empty() {
                Move::Apply {
                    splices: splice.into(),
                    is_own: false,
                }
            } else {
                Move::Gap {
                    at: splice.at,
                    count: splice.count(),
                }
            });
        }
    }
    moves
}

/// Shows strokes on the logged text. `moves` lead there from the text that was shown.
fn project(node: &mut Node, id: BufferId, strokes: Vec<Stroke>, moves: Vec<Move>) -> Option<()> {
    let revision = node.revision_of_log(id);
    let logged = node.state.buffer(id)?;
    node.drafts.all.get_mut(&id)?.was_offline = false;
    let trail = node.drafts.trails.get_mut(&id)?;
    trail.extend(moves);
    trail.base = revision;
    trail.projection = (!strokes.is_empty()).then(|| {
        let mut shown = logged.clone();
        for stroke in &strokes {
            show(&mut shown, stroke, &node.state);
        }
        shown.renumber(trail.version());
        let base = logged.text().clone();
        Projection {
            patch: Patch { base, strokes },
            shown: Arc::new(shown),
            seq: node.state.applied(Shard::Buffer(id)),
        }
    });
    Some(())
}
