//! Judges hunks whose author could not see the other changes.
//!
//! Whatever conflicts in a [merge of lines](crate::text::diff::three_way) conflicts here, except
//! edits within lines that an unchanged word separates. A chunk applies whole or not at all.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::ToString as _;
use alloc::vec;
use alloc::vec::Vec;

use super::ruling::{Ruling, Verdict};
use super::side::{Alteration, Base, Owner};
use super::words;
use crate::sort::{Gather, Sort};
use crate::text::diff::three_way::{Alignment, Resolution, indentation};
use crate::text::edit::{self, Splice};
use crate::text::{Span, Text};

/// The fewest bytes by which a part of a line is recognized as moved.
const PHRASE_LEN_MIN: usize = 4;
/// The most lines between the ends of a move that are shown, to make one conflict of both.
const BRIDGED_LINES_MAX: u64 = 200;

/// An edit of the base, and the text that it makes.
#[derive(Clone, Copy)]
pub(super) struct Edited<'a> {
    pub(super) splices: &'a [Splice],
    pub(super) text: &'a Text,
}

struct LateMerge<'a> {
    base: &'a Text,
    alignment: Alignment,
    /// Those of both sides, in order.
    alterations: Vec<Alteration<'a>>,
    verdicts: Vec<Verdict>,
}

/// Revises the verdicts that our hunks would get if they had been typed live.
pub(super) fn rule(
    rope: &Text,
    ours: Edited<'_>,
    theirs: Edited<'_>,
    verdicts: Vec<Verdict>,
) -> Ruling {
    let [old, our_text, their_text] = [rope, ours.text, theirs.text].map(Text::to_string);
    let base = Base { rope, string: &old };
    let mut alterations = base.alterations(ours.splices, ours.text, Owner::Ours);
    let others = base.alterations(theirs.splices, theirs.text, |_| Owner::Theirs);

    let our_lines = base.variant(&alterations, &our_text);
    let mut alignment = Alignment::new(&our_lines, &base.variant(&others, &their_text));
    for part in indentation::block_parts(&our_lines) {
        let tie = part.map(|offset| alignment.index_at(offset));
        alignment.ties.push(tie);
    }
    tie_moved_phrases(&mut alignment, &alterations);

    alterations.extend(others);
    alterations.order_by_key(|alteration| (alteration.splice.at, alteration.lines.start));
    let mut merge = LateMerge {
        base: rope,
        alignment,
        alterations,
        verdicts,
    };
    merge.allow_edits_within_lines(&old, &our_text, &their_text);
    merge.refuse_collisions();
    merge.alignment.spread_conflicts();
    merge.finish()
}

impl LateMerge<'_> {
    fn chunk_of(&self, alteration: &Alteration<'_>) -> usize {
        self.alignment.index_at(alteration.lines.start)
    }

    fn verdict(&self, alteration: &Alteration<'_>) -> Option<Verdict> {
        match alteration.owner {
            Owner::Ours(index) => Some(self.verdicts[index]),
            Owner::Theirs => None,
        }
    }

    /// Returns the alterations of different sides that follow each other.
    fn encounters(&self) -> impl Iterator<Item = (&Alteration<'_>, &Alteration<'_>)> {
        let all = self.alterations.iter();
        let needed = all.filter(|alteration| self.verdict(alteration) != Some(Verdict::Needless));
        let pairs = needed.clone().zip(needed.skip(1));
        pairs
            .filter(|(left, right)| (left.owner == Owner::Theirs) != (right.owner == Owner::Theirs))
    }

    fn allow_edits_within_lines(&mut self, base: &str, ours: &str, theirs: &str) {
        let mut is_allowed = Vec::from_iter(self.alignment.chunks.iter().map(|chunk| {
            let old = &base[chunk.base.clone()];
            chunk.resolution == Resolution::Conflict
                && !chunk.is_rearranged
                && keeps_lines(old, &ours[chunk.ours.clone()])
                && keeps_lines(old, &theirs[chunk.theirs.clone()])
        }));
        for alteration in &self.alterations {
            is_allowed[self.chunk_of(alteration)] &= keeps_breaks(self.base, alteration);
        }
        for (left, right) in self.encounters() {
            let index = self.chunk_of(left);
            if is_allowed[index] && index == self.chunk_of(right) {
                is_allowed[index] = words::separate(self.base, left, right);
            }
        }

        for (chunk, is_allowed) in self.alignment.chunks.iter_mut().zip(is_allowed) {
            if is_allowed {
                chunk.resolution = Resolution::Ours;
            }
        }
    }

    /// Refuses the chunks whose hunks have no place. A splice can reach beyond the lines that it
    /// alters, and there overlap or pass one of the other side.
    fn refuse_collisions(&mut self) {
        let mut refused = Vec::new();
        for alteration in &self.alterations {
            if let Some(Verdict::Covered | Verdict::Conflict) = self.verdict(alteration) {
                refused.push(self.chunk_of(alteration));
            }
        }
        for (left, right) in self.encounters() {
            if self.chunk_of(left) > self.chunk_of(right) {
                refused.extend([self.chunk_of(left), self.chunk_of(right)]);
            }
        }

        for index in refused {
            let resolution = &mut self.alignment.chunks[index].resolution;
            if *resolution == Resolution::Ours {
                *resolution = Resolution::Conflict;
            }
        }
    }

    fn finish(mut self) -> Ruling {
        for alteration in &self.alterations {
            let Owner::Ours(index) = alteration.owner else {
                continue;
            };
            match self.alignment.chunks[self.chunk_of(alteration)].resolution {
                Resolution::Ours => {}
                Resolution::Theirs | Resolution::Same => self.verdicts[index] = Verdict::Needless,
                Resolution::Conflict => self.verdicts[index] = Verdict::Conflict,
            }
        }

        let precedence = self
            .encounters()
            .filter(|(left, right)| left.splice.at == right.splice.at)
            .map(|(left, right)| (left.splice.at, right.owner == Owner::Theirs));
        Ruling {
            precedence: precedence.collect(),
            disputed: self.disputed(),
            preferred: self.preferred(),
            verdicts: self.verdicts,
        }
    }

    fn disputed(&self) -> Vec<Span> {
        let hull = |one: Span, other: Span| Span::new(one.q0.min(other.q0), one.q1.max(other.q1));
        let mut spans = vec![None; self.alignment.chunks.len()];
        for alteration in &self.alterations {
            let index = self.chunk_of(alteration);
            let at = alteration.splice.at;
            spans[index] = Some(hull(spans[index].unwrap_or(at), at));
        }

        let is_conflict = |index: &usize| self.alignment.is_conflict(*index);
        let conflicts = (0..spans.len()).filter(is_conflict);
        let mut disputed = Vec::from_iter(conflicts.filter_map(|index| spans[index]));

        // `Reapply` takes one conflict, which should not be half of a move either.
        for &[one, other] in &self.alignment.ties {
            if (is_conflict(&one) || is_conflict(&other))
                && let Some((upper, lower)) = spans[one.min(other)].zip(spans[one.max(other)])
                && self.base.line_of(lower.q0) <= self.base.line_of(upper.q1) + BRIDGED_LINES_MAX
            {
                disputed.push(hull(upper, lower));
            }
        }
        disputed
    }

    /// Returns our hunks together with those of their changes that are in no conflict.
    fn preferred(&self) -> Vec<Splice> {
        let mut splices: Vec<Splice> = Vec::new();
        for alteration in &self.alterations {
            let overlaps = |last: &Splice| edit::overlaps(last.at, alteration.splice.at);
            match self.verdict(alteration) {
                Some(Verdict::Needless) => {}
                Some(_) => {
                    splices.pop_if(|last| overlaps(last));
                    splices.push(alteration.splice.clone());
                }
                None => {
                    let is_disputed = self.alignment.is_conflict(self.chunk_of(alteration));
                    if !is_disputed && !splices.last().is_some_and(overlaps) {
                        splices.push(alteration.splice.clone());
                    }
                }
            }
        }
        splices
    }
}

/// Ties the places where we have cut and pasted the same text, which need not be whole lines.
fn tie_moved_phrases(alignment: &mut Alignment, ours: &[Alteration<'_>]) {
    let deletions = ours.iter().filter(|cut| cut.splice.text.is_empty());
    let cuts: BTreeMap<_, _> = deletions
        .filter_map(|cut| Some((phrase(cut.removed)?, cut.lines.start)))
        .gather();

    for paste in ours {
        if let Some(from) = phrase(&paste.splice.text).and_then(|text| cuts.get(text)) {
            alignment.add_move(*from, paste.lines.start);
        }
    }
}

/// Returns a text without the separators around it, unless it is short enough to recur by chance.
fn phrase(text: &str) -> Option<&str> {
    let phrase = text.trim_matches(|c: char| c.is_whitespace() || c == ',');
    (phrase.len() >= PHRASE_LEN_MIN).then_some(phrase)
}

/// Returns whether each new line is the old one in its place, perhaps edited, and not another.
fn keeps_lines(old: &str, new: &str) -> bool {
    let known: BTreeSet<_> = old.lines().map(str::trim).gather();
    let mut pairs = old.lines().map(str::trim).zip(new.lines().map(str::trim));

    // The empty line at the end of a text can be filled, and can come or go.
    let has_as_many = old.matches('\n').count() == new.matches('\n').count()
        || old.lines().count() == new.lines().count();
    has_as_many && pairs.all(|(old, new)| old == new || !known.contains(new))
}

/// Returns whether an alteration neither splits nor joins lines. The last may gain or lose its end.
fn keeps_breaks(base: &Text, alteration: &Alteration<'_>) -> bool {
    let Splice { at, text } = alteration.splice;
    at.q1 == base.len() || text.matches('\n').count() == alteration.removed.matches('\n').count()
}
