//! Carries a draft over the changes in its buffer's log.
//!
//! The strokes that were sent are carried exactly as their leader carries them, so their entries
//! are recognized and change nothing on the screen. If a snapshot has unknown changes, or the
//! leader has put the strokes somewhere else, the texts are compared instead.

use alloc::vec::Vec;
use core::iter::empty;

use triomphe::Arc;

use super::show;
use crate::ids::{BufferId, Shard};
use crate::replica::node::Node;
use crate::replica::node::bridge::{Move, without_detours};
use crate::replica::node::moves::Revision;
use crate::replica::node::strokes;
use crate::replica::node::trail::{Draft, Stroke};
use crate::text::edit::{self, Composition, Mapping, Splice};
use crate::text::{Span, Text};

/// The strokes of a draft that have been proposed.
#[derive(Clone, Copy, Debug)]
pub(in crate::replica) struct Sent {
    pub(in crate::replica) count: usize,
    /// Whether the log has their entries.
    pub(in crate::replica) has_arrived: bool,
}

/// A draft's strokes on the newest logged text, and the moves of the shown text on the way there.
struct Followed {
    strokes: Vec<Stroke>,
    moves: Vec<Move>,
}

enum Obstacle {
    /// A change overlaps a stroke.
    Conflict,
    /// Only some of the sent strokes' entries are here.
    Incomplete,
    /// The changes do not explain the logged text.
    Unexplained,
}

impl Node {
    /// Returns the logged revision under a draft and the ends of its hunks there, if the last
    /// snapshot has replaced that revision.
    pub(in crate::replica) fn stranded_draft(&self, id: BufferId) -> Option<(Revision, Vec<Span>)> {
        let (base, draft) = (self.trails.get(&id)?.base, self.draft(id)?);
        (base.generation + 1 == self.generation).then(|| {
            let hunks = strokes::hunks(&draft.strokes);
            (base, hunks.spans().map(|at| Span::at(at.q1)).collect())
        })
    }

    /// Returns whether only some of the entries of a draft's sent strokes have arrived.
    pub(in crate::replica) fn is_draft_arriving(&self, id: BufferId, sent: Sent) -> bool {
        sent.count > 1 && matches!(self.replay(id, sent), Err(Obstacle::Incomplete))
    }

    /// Moves a draft to the newest logged text, and ends it if no stroke is left. Returns false,
    /// and changes nothing, if it conflicts. `landmarks` pairs positions of the text under the
    /// draft with their places in the newest one.
    pub(in crate::replica) fn follow_draft(
        &mut self,
        id: BufferId,
        sent: Sent,
        landmarks: &[(u64, u64)],
    ) -> bool {
        let (seq, now) = (
            self.state.applied(Shard::Buffer(id)),
            self.revision_of_log(id),
        );
        let Some((draft, logged)) = self.draft(id).zip(self.state.buffer(id)) else {
            return false;
        };
        let base = self.trails.get(&id).map(|trail| trail.base);
        if (draft.seq, base) == (seq, Some(now)) && !sent.has_arrived && !draft.strokes.is_empty() {
            return true;
        }
        let compare = |landmarks: &[(u64, u64)]| draft.compare(logged.text(), sent, landmarks);
        let followed = match self.replay(id, sent) {
            Ok(followed) => Some(followed),
            Err(Obstacle::Conflict) => None,
            Err(_) => compare(landmarks).or_else(|| compare(&[])),
        };
        let Some((Followed { strokes, moves }, trail)) = followed.zip(self.trails.get_mut(&id))
        else {
            return false;
        };
        moves.into_iter().for_each(|step| trail.push(step));
        trail.base = now;
        trail.draft = (!strokes.is_empty()).then(|| {
            let mut shown = logged.clone();
            for stroke in &strokes {
                show(&mut shown, stroke, &self.state);
            }
            shown.renumber(trail.version());
            Draft {
                strokes,
                shown: Arc::new(shown),
                base: logged.text().clone(),
                seq,
            }
        });
        true
    }

    /// Carries a draft over each change since its base.
    fn replay(&self, id: BufferId, sent: Sent) -> Result<Followed, Obstacle> {
        let (trail, draft) =
            (self.trails.get(&id).zip(self.draft(id))).ok_or(Obstacle::Conflict)?;
        let changes = self
            .logged_moves_since(trail.base)
            .ok_or(Obstacle::Unexplained)?;
        if draft.strokes.is_empty() {
            return Ok(Followed {
                strokes: Vec::new(),
                moves: changes,
            });
        }
        if trail.base.generation == self.generation {
            return draft.carry(changes, sent);
        }
        // An edit that the snapshot lacked may conflict only on its way out.
        let followed = draft.carry(without_detours(changes), sent);
        followed.map_err(|_| Obstacle::Unexplained)
    }
}

impl Draft {
    fn carry(&self, changes: Vec<Move>, sent: Sent) -> Result<Followed, Obstacle> {
        let mut strokes = self.strokes.clone();
        let mut unsent = strokes.split_off(sent.count);
        let (mut first, mut second) = (strokes::hunks(&strokes), strokes::hunks(&unsent));
        let (mut moves, mut is_arriving) = (Vec::new(), false);
        for change in changes {
            let Move::Apply { splices, is_own } = change else {
                return Err(Obstacle::Unexplained);
            };
            if is_own && sent.has_arrived && !strokes.is_empty() {
                strokes::place(&mut strokes, &first);
                is_arriving = take_arrived(&mut strokes, &splices);
                first = strokes::hunks(&strokes);
                if is_arriving {
                    continue;
                }
            }
            let carried = first.carry(&splices).and_then(|it| second.carry(&it));
            let splices = match carried {
                Ok(splices) => splices.into(),
                Err(_) if sent.has_arrived && !strokes.is_empty() => {
                    return Err(Obstacle::Unexplained);
                }
                Err(_) => return Err(Obstacle::Conflict),
            };
            is_arriving = false;
            moves.push(Move::Apply { splices, is_own });
        }
        match sent.has_arrived && !strokes.is_empty() {
            true if is_arriving => return Err(Obstacle::Incomplete),
            true => return Err(Obstacle::Unexplained),
            false => {}
        }
        strokes::place(&mut strokes, &first);
        strokes::place(&mut unsent, &second);
        strokes.append(&mut unsent);
        Ok(Followed { strokes, moves })
    }

    /// Carries the draft over the differences between the text under it and `logged`.
    fn compare(&self, logged: &Text, sent: Sent, landmarks: &[(u64, u64)]) -> Option<Followed> {
        let (arrived, rest) =
            (self.strokes).split_at(if sent.has_arrived { sent.count } else { 0 });
        let (arrived, mut old) = (composed(arrived), self.base.clone());
        edit::apply(&mut old, &arrived);
        let mapping = Mapping::new(&arrived);
        let ends = landmarks.iter().map(|(q, to)| (mapping.carry(*q), *to));
        let (mut hunks, changed) = (strokes::hunks(rest), differences(&old, logged, ends));
        // Landmarks that make the texts differ more than they do are in the wrong places.
        if !landmarks.is_empty() && size(&changed) > size(&differences(&old, logged, empty())) {
            return None;
        }
        // A landmark can be on the wrong side of text that came with a snapshot, so the text before
        // each hunk must be intact. Without landmarks, so must the text after it.
        let is_torn = |at: Span| {
            let rest = &changed[changed.partition_point(|it| it.at.q1 < at.q0)..];
            let end = if landmarks.is_empty() {
                at.q1 + 1
            } else {
                at.q0
            };
            let mut near = rest.iter().take_while(|it| it.at.q0 < end);
            near.any(|it| !it.at.is_empty())
        };
        if hunks.spans().any(is_torn) {
            return None;
        }
        let carried = hunks.carry(&changed).ok()?;
        let mut strokes = rest.to_vec();
        strokes::place(&mut strokes, &hunks);
        let gap = |splice: &Splice| Move::Gap {
            at: splice.at,
            count: splice.count(),
        };
        let moves = carried.iter().rev().map(gap).collect();
        Some(Followed { strokes, moves })
    }
}

/// Removes the strokes that a change has applied. An older leader applies all of them as one.
fn take_arrived(strokes: &mut Vec<Stroke>, change: &[Splice]) -> bool {
    let count = match strokes.first() {
        Some(first) if first.splices == change => 1,
        _ if composed(strokes) == change => strokes.len(),
        _ => 0,
    };
    strokes.drain(..count);
    count > 0
}

fn composed(strokes: &[Stroke]) -> Vec<Splice> {
    let mut whole = Composition::default();
    strokes.iter().for_each(|it| whole.push(it.splices.clone()));
    whole.finish()
}

/// Returns an edit that turns `old` into `new`, with at most one splice between two landmarks.
/// Where the texts allow a choice, each splice keeps away from the landmark after it.
fn differences(old: &Text, new: &Text, landmarks: impl Iterator<Item = (u64, u64)>) -> Vec<Splice> {
    let (mut splices, mut start) = (Vec::new(), (0, 0));
    let ends = landmarks.map(|end| (end, false));
    for (end, is_last) in ends.chain([((old.len(), new.len()), true)]) {
        let from = Span::new(start.0, end.0.clamp(start.0, old.len()));
        let to = Span::new(start.1, end.1.clamp(start.1, new.len()));
        let most = from.len().min(to.len());
        let head = same_count(old.chars_from(from.q0), new.chars_from(to.q0), most);
        let tail = same_count(old.chars_before(from.q1), new.chars_before(to.q1), most);
        let (head, tail) = match is_last {
            true => (head, tail.min(most - head)),
            false => (head.min(most - tail), tail),
        };
        let [at, brought] = [from, to].map(|it| Span::new(it.q0 + head, it.q1 - tail));
        if !at.is_empty() || !brought.is_empty() {
            splices.push(Splice::new(at, new.slice(brought)));
        }
        start = (from.q1, to.q1);
    }
    splices
}

/// Returns how many code points an edit removes and inserts.
fn size(splices: &[Splice]) -> u64 {
    splices.iter().map(|it| it.at.len() + it.count()).sum()
}

fn same_count(
    one: impl Iterator<Item = char>,
    other: impl Iterator<Item = char>,
    most: u64,
) -> u64 {
    let pairs = one.zip(other).zip(0..most);
    pairs.take_while(|((a, b), _)| a == b).count() as u64
}
