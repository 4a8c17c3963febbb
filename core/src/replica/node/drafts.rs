//! Drafts: a UI's own edits that are not in their buffer's log yet.
//!
//! 1. A draft is a copy of the buffer with those edits applied. The user sees and edits the copy,
//!    so each key runs once, on the text that was on the screen.
//! 2. It changes no log and no state. Its edits reach the buffer as proposals, or as entries once
//!    the lease is here.
//! 3. It has versions of its own, which no log reaches, and keeps the moves between them. Anchors
//!    follow the text that is shown, into a draft and out of it.
//! 4. It follows the log only when asked to. While the log lacks text that is on its way back, the
//!    draft goes on showing it.

pub(in crate::replica) mod following;

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::string::ToString as _;
use alloc::vec::Vec;

use triomphe::Arc;

use super::Node;
use super::bridge::Move;
use super::moves::Revision;
use super::refusals::refused;
use super::trail::{Draft, Stroke, Trail};
use crate::ids::{AttachmentId, BufferId, GroupId, Shard, Version};
use crate::limits;
use crate::model::buffer::Buffer;
use crate::model::entry::BufferOp;
use crate::model::proposal::{Change, Refusal};
use crate::model::state::State;
use crate::protocol::v2::change::Joining;
use crate::text::edit::{self, Splice, Splices, hunks};

/// The first version of a draft. A log would take centuries to reach it.
const VERSION_MIN: Version = Version::new(1 << 62);
const MOVE_COUNT_MAX: usize = 4096;
/// How many changes are searched for the author of a character.
const AUTHOR_SEARCH_COUNT_MAX: usize = 256;

/// An edit to add to a draft.
pub(in crate::replica) struct Addition {
    pub(in crate::replica) splices: Vec<Splice>,
    pub(in crate::replica) group: GroupId,
    /// The bytes of input that it stands for.
    pub(in crate::replica) typed_len: usize,
}

/// The first strokes of a draft, as a proposal.
pub(in crate::replica) struct Batch {
    pub(in crate::replica) changes: Vec<Change>,
    pub(in crate::replica) stroke_count: usize,
    pub(in crate::replica) typed_len: usize,
}

/// Reading.
impl Node {
    /// Returns a buffer as its user sees it, with the edits that are not in its log yet.
    #[must_use]
    pub fn shown(&self, id: BufferId) -> Option<&Buffer> {
        let logged = self.state.buffer(id)?;
        Some(self.draft(id).map_or(logged, |draft| &*draft.shown))
    }

    /// Returns a copy of the state whose buffers are as [`Self::shown`] returns them.
    #[must_use]
    pub fn shown_state(&self) -> State {
        let mut state = self.state.clone();
        for (id, trail) in &self.trails {
            if let Some(draft) = &trail.draft {
                state.overlay(*id, draft.shown.clone());
            }
        }
        state
    }

    /// Returns whether a buffer shows edits that are not in its log yet.
    #[must_use]
    pub fn has_draft(&self, id: BufferId) -> bool {
        self.draft(id).is_some()
    }

    /// Returns the edits that have made the shown text of a revision, if all of them are known.
    #[must_use]
    pub fn edits_since(&self, from: Revision) -> Option<Vec<Splices>> {
        let edit = |step| match step {
            Move::Apply { splices, .. } => Some(splices),
            Move::Retract { .. } | Move::Gap { .. } => None,
        };
        self.moves_since(from)?.into_iter().map(edit).collect()
    }

    /// Returns the moves from a revision to [`Self::latest`], or `None` if some are unknown.
    pub(in crate::replica) fn moves_since(&self, from: Revision) -> Option<Vec<Move>> {
        let Some(trail) = self.trails.get(&from.buffer()) else {
            return self.logged_moves_since(from);
        };
        let target = trail.draft.as_ref().filter(|_| !from.is_logged);
        if from.version < VERSION_MIN {
            let mut moves = self.logged_moves_since(from)?;
            if let Some(draft) = target {
                let unfollowed = self.logged_moves_since(trail.base)?.len();
                moves.truncate(moves.len().checked_sub(unfollowed)?);
                moves.extend(draft.strokes.iter().map(|it| own(it.splices.clone())));
            }
            return Some(moves);
        }
        let passed = usize::try_from(from.version.raw().checked_sub(trail.floor.raw())?).ok()?;
        let passed = Some(passed).filter(|passed| *passed <= trail.moves.len())?;
        let mut moves: Vec<_> = trail.moves.range(passed..).cloned().collect();
        if target.is_none() {
            moves.extend(trail.draft.iter().flat_map(Draft::retractions));
            moves.extend(self.logged_moves_since(trail.base)?);
        }
        Some(moves)
    }

    fn draft(&self, id: BufferId) -> Option<&Draft> {
        self.trails.get(&id)?.draft.as_ref()
    }

    /// Returns whether this attachment wrote the character before a position of a revision.
    pub(in crate::replica) fn follows_own_text(&self, at: Revision, q: u64) -> bool {
        let (id, mut version, mut strokes) = (at.buffer(), at.version, &[][..]);
        if let Some((trail, draft)) = self.trails.get(&id).zip(self.draft(id))
            && version >= VERSION_MIN
        {
            (version, strokes) = (trail.base.version, &draft.strokes);
        }
        let strokes = strokes.iter().rev().map(|it| (it.splices.as_slice(), true));
        let logged = (self.recent.get(&id).into_iter()).flat_map(|it| it.until(version));
        let logged = logged.rev().map(|it| (it.splices.as_slice(), it.is_own));
        is_own_before(strokes.chain(logged), q)
    }
}

/// Writing.
impl Node {
    /// Applies an edit of the shown text to a buffer's draft, whose first `sent_count` strokes must
    /// stay as they are.
    pub(in crate::replica) fn add_to_draft(
        &mut self,
        id: BufferId,
        addition: Addition,
        sent_count: usize,
    ) -> Result<(), Refusal> {
        self.check_writable(id).map_err(refused)?;
        let len = self.shown(id).map_or(0, |buffer| buffer.text().len());
        edit::check_spans(&addition.splices, len)
            .map_err(|error| Refusal::OutOfRange(error.to_string()))?;
        self.begin_draft(id)?;
        let (group, mut typed_len) = (addition.group, addition.typed_len);
        for splices in edit::steps(addition.splices) {
            let start = splices.first().map_or(0, |splice| splice.at.q0);
            let joining = Joining {
                group,
                is_continued: self.follows_own_text(self.revision(id), start),
            };
            let stroke = Stroke {
                splices,
                joining,
                typed_len: core::mem::take(&mut typed_len),
            };
            if let Some(trail) = self.trails.get_mut(&id) {
                trail.add(stroke, sent_count, &self.state);
            }
        }
        Ok(())
    }

    /// Gives a buffer a draft without edits, unless it has one.
    pub(in crate::replica) fn begin_draft(&mut self, id: BufferId) -> Result<(), Refusal> {
        if self.has_draft(id) {
            return Ok(());
        }
        let mut shown = self.target(id)?.clone();
        let base = self.revision_of_log(id);
        let mut trail = self.trails.remove(&id).unwrap_or(Trail {
            base,
            floor: VERSION_MIN,
            moves: VecDeque::new(),
            draft: None,
        });
        if let Some(moves) = self.logged_moves_since(trail.base) {
            moves.into_iter().for_each(|step| trail.push(step));
        } else {
            trail.floor = trail.version().next();
            trail.moves.clear();
        }
        shown.renumber(trail.version());
        trail.base = base;
        trail.draft = Some(Draft {
            strokes: Vec::new(),
            base: shown.text().clone(),
            shown: Arc::new(shown),
            seq: self.state.applied(Shard::Buffer(id)),
        });
        let state = &self.state;
        self.trails
            .retain(|id, trail| trail.draft.is_some() || state.buffer(*id).is_some());
        self.trails.insert(id, trail);
        Ok(())
    }

    /// Returns as many of a draft's strokes as fit into one proposal. `is_sticky` says whether the
    /// leader keeps a stroke next to the text that it continues.
    pub(in crate::replica) fn batch(&mut self, id: BufferId, is_sticky: bool) -> Option<Batch> {
        self.renew_groups(id)?;
        let trail = self.trails.get_mut(&id)?;
        let (mut changes, mut typed_len, mut weight) = (Vec::new(), 0, 0);
        for stroke in &mut trail.draft.as_mut()?.strokes {
            weight += stroke.weight();
            let is_full =
                weight > limits::STEP_LEN_MAX || changes.len() >= limits::CHANGE_COUNT_MAX;
            if is_full && !changes.is_empty() {
                break;
            }
            stroke.joining.is_continued &= is_sticky;
            changes.extend(stroke.changes(id, trail.base.version));
            typed_len += stroke.typed_len;
        }
        Some(Batch {
            stroke_count: changes.len() / 2,
            changes,
            typed_len,
        })
    }

    /// Replaces the undo groups of an attachment that has expired. A proposal can join only those
    /// of its author.
    fn renew_groups(&mut self, id: BufferId) -> Option<()> {
        let groups = self.draft(id)?.strokes.iter().map(|it| it.joining.group);
        let is_expired = |it: &GroupId| AttachmentId::issuer_of(it.raw()) != self.attachment;
        let expired: BTreeSet<GroupId> = groups.filter(is_expired).collect();
        let renew = |old| (old, GroupId::new(self.alloc()));
        let renewed: BTreeMap<_, _> = expired.into_iter().map(renew).collect();
        for Stroke { joining, .. } in &mut self.trails.get_mut(&id)?.draft.as_mut()?.strokes {
            joining.group = *renewed.get(&joining.group).unwrap_or(&joining.group);
        }
        Some(())
    }

    /// Appends a draft that has followed the log to a buffer that this node leads, and ends it.
    pub(in crate::replica) fn commit_draft(&mut self, id: BufferId) -> Result<(), Refusal> {
        let strokes = self.draft(id).map(|draft| draft.strokes.clone());
        let group = GroupId::new(self.alloc());
        for stroke in strokes.unwrap_or_default() {
            self.append_stroke(id, stroke, group)?;
        }
        let base = self.revision_of_log(id);
        if let Some(trail) = self.trails.get_mut(&id) {
            (trail.base, trail.draft) = (base, None);
        }
        Ok(())
    }

    /// Drops a draft's edits, so that the buffer shows its logged text again.
    pub(in crate::replica) fn discard_draft(&mut self, id: BufferId) {
        if let Some(trail) = self.trails.get_mut(&id)
            && let Some(draft) = trail.draft.take()
        {
            draft.retractions().for_each(|step| trail.push(step));
        }
    }
}

impl Trail {
    fn version(&self) -> Version {
        Version::new(self.floor.raw() + self.moves.len() as u64)
    }

    fn push(&mut self, step: Move) {
        if self.moves.len() == MOVE_COUNT_MAX {
            self.moves.pop_front();
            self.floor = self.floor.next();
        }
        self.moves.push_back(step);
    }

    fn add(&mut self, stroke: Stroke, sent_count: usize, state: &State) {
        self.push(own(stroke.splices.clone()));
        let version = self.version();
        let Some(draft) = &mut self.draft else { return };
        let shown = Arc::make_mut(&mut draft.shown);
        show(shown, &stroke, state);
        shown.renumber(version);
        let unsent = draft.strokes.get_mut(sent_count..).unwrap_or_default();
        if let Some(last) = unsent.last_mut()
            && last.joining.group == stroke.joining.group
            && last.weight() + stroke.weight() <= limits::PIECE_LEN_MAX
            && let splices = edit::compose(&last.splices, &stroke.splices)
            && !splices.is_empty()
        {
            last.splices = splices;
            last.typed_len += stroke.typed_len;
        } else {
            draft.strokes.push(stroke);
        }
    }
}

impl Draft {
    /// Returns the moves from the shown text back to the logged one.
    fn retractions(&self) -> impl Iterator<Item = Move> {
        self.strokes.iter().rev().map(|stroke| Move::Retract {
            splices: stroke.splices.clone().into(),
            is_own: true,
        })
    }
}

/// Returns whether the character before `q` came with one's own change. `changes` are the newest
/// first, each with whether it is one's own.
fn is_own_before<'a, I: Iterator<Item = (&'a [Splice], bool)>>(changes: I, q: u64) -> bool {
    let Some(mut index) = q.checked_sub(1) else {
        return false;
    };
    for (splices, is_own) in changes.take(AUTHOR_SEARCH_COUNT_MAX) {
        match hunks::index_before(splices, index) {
            Some(before) => index = before,
            None => return is_own,
        }
    }
    false
}

fn own(splices: Vec<Splice>) -> Move {
    Move::Apply {
        splices: splices.into(),
        is_own: true,
    }
}

/// Applies a stroke to a copy of a buffer. As in the log, it cannot join a group that has ended.
fn show(buffer: &mut Buffer, stroke: &Stroke, state: &State) {
    let op = BufferOp::Edit {
        splices: stroke.splices.clone().into(),
        group: Some(stroke.group_in(state, buffer).unwrap_or(GroupId::new(0))),
        dot: None,
    };
    let applied = buffer.apply(&op, None, &state.meta().limits);
    debug_assert!(applied.is_ok(), "a stroke fits the text before it");
}
