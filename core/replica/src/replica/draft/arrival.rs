//! Finds out how many strokes have reached a buffer, when the daemon can no longer say.
//!
//! That happens after the author's attachment has ended. Strokes arrive in order, so the answer is
//! a number. The buffer's undo history usually gives it: it shows which of the author's groups are
//! there, and how much they have lengthened the text. If several numbers remain, the texts decide.

use alloc::collections::BTreeSet;
use alloc::vec;
use alloc::vec::Vec;
use core::ops::RangeInclusive;

use serde::{Deserialize, Serialize};

use super::history::Draft;
use super::patch::Patch;
use super::stroke::{self, NO_GROUP, Stroke};
use crate::canary::{self, Canary};
use crate::ids::{AttachmentId, GroupId, SERVER};
use crate::model::buffer::Buffer;
use crate::model::buffer::history::Standing;
use crate::model::entry::BufferKind;
use crate::sort::Sort;
use crate::text::diff::{self, Hunk, cautious};
use crate::text::edit::{self, Bias, Mapping, Splice};
use crate::text::{Span, Text};

/// The code points that are compared on each side of the strokes.
const MARGIN: u64 = 4096;
/// The code points that are compared in all, beyond the first few candidates.
const WORK_MAX: u64 = 1 << 27;
const CANDIDATE_COUNT_MIN: u64 = 4;

/// How much the undo groups of a draft's authors have lengthened its buffer. Moving strokes and
/// joining them does not change that. Its encoding is part of the spool's format.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(in crate::replica) struct Tally {
    /// For each author in turn, the first group that counts, and then the later ones that do not.
    /// An author's later groups have higher ids.
    groups: Vec<GroupId>,
    growth: i64,
}

/// The known facts about the unlogged steps of a draft.
#[derive(Default)]
pub(in crate::replica) struct Evidence {
    /// How many of them may have been sent.
    sent_count: usize,
    /// The tally with all of them, and what each adds to it.
    tally: Option<Tally>,
    growths: Vec<i64>,
}

impl Tally {
    /// Returns `None` if the history of the shown buffer does not account for every step.
    /// The groups of `commands` are left out, because they arrive or get lost without the draft.
    pub(in crate::replica) fn of(
        draft: &Draft,
        shown: &Buffer,
        commands: &[GroupId],
    ) -> Option<Self> {
        let own = draft.steps.iter().filter(|it| it.stage.is_owed());
        let mut firsts: Vec<GroupId> = own.map(|it| it.joining.group).collect();
        firsts.dedup();
        let has_undo = firsts.contains(&NO_GROUP);
        if !is_undoable(shown, *firsts.first()?) || has_undo && !undoes_only_itself(draft, shown) {
            return None;
        }
        firsts.retain(|group| *group != NO_GROUP);
        firsts.order();
        firsts.dedup_by_key(|it| author_of(*it));
        let mut groups = Vec::new();
        for first in firsts {
            let is_later = |it: &&GroupId| author_of(**it) == author_of(first) && **it > first;
            groups.push(first);
            groups.extend(commands.iter().filter(is_later));
        }
        let growth = growth_since(&groups, shown);
        Some(Self { groups, growth })
    }
}

impl Evidence {
    pub(in crate::replica) fn new(draft: &Draft, sent_count: usize, tally: Option<Tally>) -> Self {
        let unlogged = draft.steps.iter().filter(|it| it.stage.is_unlogged());
        Self {
            sent_count,
            tally,
            growths: unlogged.map(|it| growth(&it.splices)).collect(),
        }
    }

    /// Returns how many of the steps are in a buffer. `patch` has a stroke for each.
    pub(in crate::replica) fn count(&self, patch: &Patch, buffer: &Buffer) -> usize {
        if self.sent_count == 0 || canary::is_on(Canary::ArrivalIgnored) {
            return 0;
        }
        let sent = &patch.strokes[..self.sent_count];
        let plausible = plausible_counts(sent, buffer);
        let mut counts = BTreeSet::new();
        if let Some(tally) = &self.tally {
            let mut lacking = tally.growth - growth_since(&tally.groups, buffer);
            for count in (0..=self.growths.len()).rev() {
                lacking -= self.growths.get(count).unwrap_or(&0);
                if lacking == 0 && plausible.contains(&count) {
                    counts.insert(count);
                }
            }
        }
        if counts.is_empty() {
            // Only a file keeps its history reliably.
            match buffer.kind() {
                BufferKind::File => counts.extend(plausible),
                _ => counts.extend(*plausible.start()..=sent.len()),
            }
        }
        closest(&patch.base, sent, &counts, buffer.text())
    }
}

/// Returns whether a buffer's history has a group, even if it was undone.
pub(in crate::replica) fn has_group(buffer: &Buffer, group: GroupId) -> bool {
    [buffer.undo_standing(group), buffer.redo_standing(group)] != [Standing::Apart; 2]
}

fn is_undoable(buffer: &Buffer, group: GroupId) -> bool {
    group != NO_GROUP && buffer.undo_standing(group) != Standing::Apart
}

/// Returns whether a draft's Undo steps and the steps that they have taken out of the history
/// cancel out. The history then still accounts for the draft's growth.
fn undoes_only_itself(draft: &Draft, shown: &Buffer) -> bool {
    let own = Vec::from_iter(draft.steps.iter().filter(|step| step.stage.is_owed()));
    let runs = own.chunk_by(|a, b| a.joining.group == b.joining.group);
    let outside = runs.filter(|run| !is_undoable(shown, run[0].joining.group));
    let growths = outside.flatten().map(|step| growth(&step.splices));
    growths.sum::<i64>() == 0
}

const fn author_of(group: GroupId) -> AttachmentId {
    AttachmentId::issuer_of(group.raw())
}

fn growth(splices: &[Splice]) -> i64 {
    splices
        .iter()
        .map(|it| it.count().cast_signed() - it.at.len().cast_signed())
        .sum()
}

/// Returns the growth of a buffer for the groups of a [`Tally`].
fn growth_since(groups: &[GroupId], buffer: &Buffer) -> i64 {
    let mut firsts = groups.to_vec();
    firsts.dedup_by_key(|it| author_of(*it));
    let mut open = firsts.clone();
    let mut reached = BTreeSet::new();
    let mut total = 0;
    for group in buffer.undo_groups() {
        if firsts.contains(&group.id()) {
            reached.insert(group.id());
        } else if groups.contains(&group.id()) {
            continue;
        }
        match open
            .iter()
            .position(|it| author_of(*it) == author_of(group.id()))
        {
            // An author's proposal can be applied after groups with higher ids.
            Some(index) if group.id() < open[index] && !reached.contains(&open[index]) => {}
            Some(index) if group.id() < open[index] => _ = open.remove(index),
            // The history has the steps that would undo the group.
            Some(_) => {
                total -= group
                    .iter_steps()
                    .map(|it| growth(it.splices()))
                    .sum::<i64>();
            }
            None if open.is_empty() => break,
            None => {}
        }
    }
    total
}

/// Returns the one of `counts` for which the strokes make a text most like `now`.
fn closest(base: &Text, sent: &[Stroke], counts: &BTreeSet<usize>, now: &Text) -> usize {
    let spans: Vec<Span> = stroke::hunks(sent).spans().collect();
    let Some((first, last)) = spans.first().zip(spans.last()) else {
        return counts.first().copied().unwrap_or(0);
    };
    let head = first.q0.saturating_sub(MARGIN);
    let tail = base.len().saturating_sub(last.q1 + MARGIN);
    let changes = diff::splices(base, now);
    let start = edit::map(&changes, head, Bias::Left);
    let end = edit::map(&changes, base.len() - tail, Bias::Right);
    let now = trimmed(now, start, now.len() - end);

    let mut text = base.clone();
    let mut candidates = vec![(0, text.clone())];
    for (count, stroke) in (1..).zip(sent) {
        edit::apply(&mut text, &stroke.splices);
        candidates.push((count, text.clone()));
    }
    // The difference in length is a lower bound of the distance.
    let bound = |text: &Text| (text.len() - head - tail).abs_diff(now.len());
    candidates.retain(|(count, text)| {
        // A file that was saved and read again has the strokes without their history.
        let is_equal = || bound(text) == 0 && trimmed(text, head, tail) == now;
        counts.contains(count) || Some(count) > counts.last() && is_equal()
    });
    candidates.order_by_key(|(_, text)| bound(text));
    let allowance = CANDIDATE_COUNT_MIN + WORK_MAX / (now.len() + 1);
    let least = counts.first().copied().unwrap_or(0);
    let mut best = (u64::MAX, least);
    let mut best_text = None;
    for ((count, text), _) in candidates.iter().zip(0..allowance) {
        if bound(text) <= best.0 {
            let text = trimmed(text, head, tail);
            let changes = cautious::finest(&text, &now);
            let distance = changes.iter().map(|it| it.old.len() + it.new.len()).sum();
            let candidate = (distance, *count);
            if candidate < best && !lacks_insertion(&sent[least..*count], head, &changes) {
                best = candidate;
                best_text = Some(text);
            }
        }
    }
    // Strokes that cancel out count as arrived, because a crash can still remove half of them.
    let is_same = |(count, text): &&(usize, Text)| {
        *count > best.1 && counts.contains(count) && Some(trimmed(text, head, tail)) == best_text
    };
    candidates
        .iter()
        .rfind(is_same)
        .map_or(best.1, |(count, _)| *count)
}

/// Returns whether `changes` replace all of some text that strokes have inserted. Taking them for
/// arrived would drop it. The positions of the changes count from `head`.
fn lacks_insertion(strokes: &[Stroke], head: u64, changes: &[Hunk]) -> bool {
    let edit = stroke::composed(strokes);
    let mapping = Mapping::new(&edit);
    let is_replaced = |at: Span| {
        let index = changes.partition_point(|it| head + it.old.q1 < at.q1);
        changes
            .get(index)
            .is_some_and(|it| head + it.old.q0 <= at.q0)
    };
    edit.iter().enumerate().any(|(index, splice)| {
        let at = mapping.inserted(index);
        if splice.text.trim().is_empty() {
            return !at.is_empty() && is_replaced(at);
        }
        // White space matches by chance.
        (at.q0..)
            .zip(splice.text.chars())
            .all(|(q, c)| c.is_whitespace() || is_replaced(Span::new(q, q + 1)))
    })
}

/// Returns the counts that agree with the buffer's undo history.
fn plausible_counts(sent: &[Stroke], buffer: &Buffer) -> RangeInclusive<usize> {
    let mut first = 0;
    let mut last = 0;
    let mut start = 0;
    let mut seen = BTreeSet::new();
    for run in sent.chunk_by(|a, b| a.joining.group == b.joining.group) {
        let group = run[0].joining.group;
        // Undo has no group, and another leader may have applied the daemon's edit.
        let is_traceable = author_of(group) != SERVER;
        if is_traceable && has_group(buffer, group) {
            // If a group was interrupted, the history may have only its first run.
            if seen.insert(group) {
                first = start;
            }
            last = start + run.len();
        } else if !is_traceable && last == start {
            last = start + run.len();
        }
        start += run.len();
    }
    first..=last
}

/// Returns a text without its first `head` and its last `tail` code points.
fn trimmed(text: &Text, head: u64, tail: u64) -> Text {
    let mut text = text.clone();
    text.replace(Span::new(text.len() - tail, text.len()), "");
    text.replace(Span::new(0, head), "");
    text
}
