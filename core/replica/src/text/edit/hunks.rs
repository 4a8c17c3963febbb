//! Hunks: the stretches of a text that a series of edits touches.
//!
//! A series is carried over other edits hunk by hunk. Whatever it has put into one hunk therefore
//! stays together, and each of its edits remains an edit of its own.

use alloc::vec::Vec;
use core::ops::Range;

use super::{Overlap, Shift, Splice, Tie, is_before, overlaps};
use crate::text::{Span, Text};

/// The hunks of a series of edits, in order.
#[derive(Clone, Debug, Default)]
pub(crate) struct Hunks {
    all: Vec<Hunk>,
    /// The number of hunks before the last edit, and their shift. The next edit is usually near.
    /// It is `None` after carrying, which can make any two hunks touch.
    finger: Option<(usize, Shift)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Hunk {
    /// The replaced text, in the version that the hunk has been carried to.
    at: Span,
    /// Its start in the version that the series was made for.
    start: u64,
    /// The number of code points that replace it.
    count: u64,
    /// Whether it stays before text that another edit inserts at the same position.
    is_sticky: bool,
}

/// A part of the text between two edits of a series, with what each of them does to its length.
struct Part {
    at: Span,
    earlier: Shift,
    later: Shift,
    is_sticky: bool,
}

impl Hunks {
    /// Adds the next edit of the series. A hunk keeps the stickiness of the edit that began it.
    pub(crate) fn add(&mut self, splices: &[Splice], is_sticky: bool) {
        let everything = (0..self.all.len(), Shift::default());
        let (touched, before) = self.touched_by(splices).unwrap_or(everything);
        self.finger = Some((touched.start, before));
        let mut parts = Vec::new();
        let mut moved = before;
        for hunk in &self.all[touched.clone()] {
            let start = moved.forward(hunk.at.q0);
            moved.pass(hunk.at.len(), hunk.count);
            parts.push(Part {
                at: Span::new(start, start + hunk.count),
                earlier: shift(hunk.at.len(), hunk.count),
                later: Shift::default(),
                is_sticky: hunk.is_sticky,
            });
        }
        parts.extend(splices.iter().map(|splice| Part {
            at: splice.at,
            earlier: Shift::default(),
            later: shift(splice.at.len(), splice.count()),
            is_sticky,
        }));
        parts.sort_by_key(|part| part.at.q0);
        parts.dedup_by(|next, last| last.absorb(next));
        let mut moved = before;
        let hunks = parts.into_iter().map(|part| {
            let start = moved.back(part.at.q0);
            moved.pass(part.earlier.removed, part.earlier.added);
            Hunk {
                at: Span::new(start, moved.back(part.at.q1)),
                start,
                count: part.later.forward(part.at.len()),
                is_sticky: part.is_sticky,
            }
        });
        self.all.splice(touched, hunks);
    }

    /// Returns the hunks from an edit's start to its end, and the shift of those before them.
    fn touched_by(&self, splices: &[Splice]) -> Option<(Range<usize>, Shift)> {
        let at = Span::new(splices.first()?.at.q0, splices.last()?.at.q1);
        let (mut start, mut before) = self.finger?;
        while let Some(hunk) = self.all[..start].last()
            && before.forward(hunk.at.q1) >= at.q0
        {
            before = shift(before.removed - hunk.at.len(), before.added - hunk.count);
            start -= 1;
        }
        let mut end = start;
        let mut moved = before;
        while let Some(hunk) = self.all.get(end)
            && moved.forward(hunk.at.q0) <= at.q1
        {
            moved.pass(hunk.at.len(), hunk.count);
            end += 1;
            if moved.forward(hunk.at.q1) < at.q0 {
                start = end;
                before = moved;
            }
        }
        Some((start..end, before))
    }

    /// Returns the replaced spans.
    pub(crate) fn spans(&self) -> impl Iterator<Item = Span> {
        self.all.iter().map(|hunk| hunk.at)
    }

    /// Returns the series as one splice for each hunk, given the text that it has made.
    pub(crate) fn splices(&self, edited: &Text) -> Vec<Splice> {
        let mut moved = Shift::default();
        let splice = |hunk: &Hunk| {
            let start = moved.forward(hunk.at.q0);
            moved.pass(hunk.at.len(), hunk.count);
            Splice::new(hunk.at, edited.piece(Span::new(start, start + hunk.count)))
        };
        self.all.iter().map(splice).collect()
    }

    /// Decides for the hunks at some spans whether they stay before text that is inserted there.
    pub(crate) fn stick(&mut self, is_sticky: impl Fn(Span) -> Option<bool>) {
        for hunk in &mut self.all {
            hunk.is_sticky = is_sticky(hunk.at).unwrap_or(hunk.is_sticky);
        }
    }

    /// Removes from the edits of the series whatever they do in the hunks that are not kept.
    pub(crate) fn retain<'a, I>(&self, edits: I, is_kept: &[bool])
    where
        I: Iterator<Item = &'a mut Vec<Splice>>,
    {
        let mut lens: Vec<u64> = self.spans().map(Span::len).collect();
        for splices in edits {
            let mut rest = core::mem::take(splices).into_iter().peekable();
            let mut before = Shift::default();
            let mut dropped = Shift::default();
            for ((hunk, len), is_kept) in self.all.iter().zip(&mut lens).zip(is_kept) {
                let end = before.forward(hunk.start) + *len;
                before.pass(hunk.at.len(), *len);
                if !is_kept {
                    dropped.pass(*len, hunk.at.len());
                }
                while let Some(splice) = rest.next_if(|splice| splice.at.q1 <= end) {
                    *len = *len + splice.count() - splice.at.len();
                    if *is_kept {
                        splices.push(moved(&splice, dropped));
                    }
                }
            }
        }
    }

    /// Carries the hunks over `other`, which came first in the log, by the rules of
    /// [`super::carry_proposed`]. Returns `other` as an edit of the text after the series.
    pub(crate) fn carry(&mut self, other: &[Splice]) -> Result<Vec<Splice>, Overlap> {
        self.finger = None;
        let (mut ours, mut theirs) = (Shift::default(), Shift::default());
        let (mut rest, mut after) = (other.iter().peekable(), Vec::with_capacity(other.len()));
        for hunk in &mut self.all {
            let at = hunk.at;
            let tie = if hunk.is_sticky {
                Tie::Stay
            } else {
                Tie::MoveWithinLine
            };
            while let Some(splice) =
                rest.next_if(|it| is_before(it.at, at) && !tie.stays_before(it, at))
            {
                after.push(moved(splice, ours));
                theirs.pass(splice.at.len(), splice.count());
            }
            if rest.peek().is_some_and(|splice| overlaps(splice.at, at)) {
                return Err(Overlap { at });
            }
            hunk.at = Span::new(theirs.forward(at.q0), theirs.forward(at.q1));
            ours.pass(at.len(), hunk.count);
        }
        after.extend(rest.map(|splice| moved(splice, ours)));
        Ok(after)
    }

    /// Moves the edits of the series, or the first of them, to where their hunks were carried.
    pub(crate) fn place<'a, I: Iterator<Item = &'a mut [Splice]>>(&self, edits: I) {
        let mut lens: Vec<u64> = self.spans().map(Span::len).collect();
        for splices in edits {
            let (mut rest, mut before) = (splices.iter_mut().peekable(), Shift::default());
            for (hunk, len) in self.all.iter().zip(&mut lens) {
                let end = before.forward(hunk.start) + *len;
                before.pass(hunk.at.len(), *len);
                while let Some(splice) = rest.next_if(|splice| splice.at.q1 <= end) {
                    *len = *len + splice.count() - splice.at.len();
                    let place = |q: u64| q + hunk.at.q0 - hunk.start;
                    splice.at = Span::new(place(splice.at.q0), place(splice.at.q1));
                }
            }
        }
    }
}

impl Part {
    /// Joins a part that does not start earlier, if the two touch. Returns whether they do.
    fn absorb(&mut self, next: &Self) -> bool {
        let is_touching = next.at.q0 <= self.at.q1;
        if is_touching {
            self.at.q1 = self.at.q1.max(next.at.q1);
            self.earlier.pass(next.earlier.removed, next.earlier.added);
            self.later.pass(next.later.removed, next.later.added);
        }
        is_touching
    }
}

/// Returns the index that a code point had before an edit, or `None` if the edit inserted it.
pub(crate) fn index_before(splices: &[Splice], index: u64) -> Option<u64> {
    let mut moved = Shift::default();
    for splice in splices {
        let Some(offset) = index.checked_sub(moved.forward(splice.at.q0)) else {
            break;
        };
        let count = splice.count();
        if offset < count {
            return None;
        }
        moved.pass(splice.at.len(), count);
    }
    Some(moved.back(index))
}

const fn shift(removed: u64, added: u64) -> Shift {
    Shift { removed, added }
}

fn moved(splice: &Splice, by: Shift) -> Splice {
    let at = Span::new(by.forward(splice.at.q0), by.forward(splice.at.q1));
    Splice::new(at, splice.text.clone())
}

#[cfg(test)]
mod tests {
    use alloc::string::ToString as _;
    use alloc::vec;

    use super::*;
    use crate::text::edit;
    use crate::text::edit::swap::swap;

    /// Returns every edit of a text that has one splice of up to two code points, and some of two.
    fn edits(text: &Text, new: &str) -> Vec<Vec<Splice>> {
        let len = text.len();
        let spans = (0..=len).flat_map(|q| (q..=len.min(q + 2)).map(move |end| Span::new(q, end)));
        let single = spans.flat_map(|at| [new, ""].map(|text| vec![Splice::new(at, text)]));
        let double = (1..=len).map(|q| [0, q].map(|q| Splice::new(Span::at(q), new)).to_vec());
        single.chain(double).collect()
    }

    fn after(text: &Text, edits: &[&[Splice]]) -> Text {
        let mut text = text.clone();
        for splices in edits {
            edit::check(splices, text.len()).unwrap();
            edit::apply(&mut text, splices);
        }
        text
    }

    #[test]
    fn both_orders_of_a_series_and_another_edit_give_the_same_text() {
        let (base, mut carried_count) = (Text::from("123"), 0);
        for first in edits(&base, "ab") {
            for second in edits(&after(&base, &[&first]), "c") {
                for (other, is_sticky) in edits(&base, "X").iter().zip([true, false].repeat(20)) {
                    let mut hunks = Hunks::default();
                    hunks.add(&first, is_sticky);
                    hunks.add(&second, !is_sticky);
                    let Ok(late) = hunks.carry(other) else {
                        continue;
                    };
                    let mut series = [first.clone(), second.clone()];
                    hunks.place(series.iter_mut().map(Vec::as_mut_slice));
                    assert_eq!(
                        after(&base, &[other, &series[0], &series[1]]).to_string(),
                        after(&base, &[&first, &second, &late]).to_string(),
                    );
                    carried_count += 1;
                }
            }
        }
        assert!(carried_count > 5000, "{carried_count}");
    }

    #[test]
    fn a_series_can_be_swapped_or_lose_any_of_its_hunks() {
        let base = Text::from("1234");
        for first in edits(&base, "ab") {
            for second in edits(&after(&base, &[&first]), "c") {
                let edited = after(&base, &[&first, &second]);
                let swapped = swap(&first, &second);
                assert_eq!(after(&base, &[&swapped.second, &swapped.first]), edited);
                assert!(!after(&base, &[&swapped.second]).to_string().contains('a'));
                let mut hunks = Hunks::default();
                hunks.add(&first, false);
                hunks.add(&second, false);
                for dropped in 0..hunks.all.len() {
                    let is_kept: Vec<_> = (0..hunks.all.len()).map(|it| it != dropped).collect();
                    let mut series = [first.clone(), second.clone()];
                    hunks.retain(series.iter_mut(), &is_kept);
                    let mut rest = hunks.splices(&edited);
                    rest.remove(dropped);
                    assert_eq!(
                        after(&base, &[&series[0], &series[1]]),
                        after(&base, &[&rest])
                    );
                }
            }
        }
    }

    #[test]
    fn adding_near_the_finger_equals_rebuilding_all_hunks() {
        let mut dice = crate::dice::Dice(1);
        let mut len = 600;
        let mut near = Hunks::default();
        let mut whole = Hunks::default();
        for step in 0..400 {
            let q = dice.below(len + 1);
            let at = Span::new(q, q + dice.below(3)).clamped(len);
            let splices = [Splice::new(at, dice.pick(&["", "a", "bc"]))];
            len = edit::len_after(len, &splices);
            assert!(step == 0 || near.touched_by(&splices).unwrap().0.len() <= 3);
            near.add(&splices, step % 2 == 0);
            whole.finger = None;
            whole.add(&splices, step % 2 == 0);
            assert_eq!(near.all, whole.all);
        }
    }

    #[test]
    fn only_a_sticky_hunk_stays_before_an_insertion_at_its_position() {
        for (is_sticky, start) in [(true, 1), (false, 2)] {
            let mut hunks = Hunks::default();
            hunks.add(&[Splice::new(Span::at(1), "a")], is_sticky);
            hunks.carry(&[Splice::new(Span::at(1), "X")]).unwrap();
            assert_eq!(hunks.spans().next(), Some(Span::at(start)));
        }
    }
}
