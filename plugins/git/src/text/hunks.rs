//! Finds the lines in which two texts differ, in time proportional to their length.
//!
//! The library chooses the same hunks as git, but is not linear: its search grows with the number
//! of changes, and it scans the rest of the text for each hunk that only adds or removes lines.
//! A long text is therefore compared in pieces:
//!
//! 1. It is cut at lines that occur once in each version.
//! 2. A long piece without such lines is compared through a window that moves along it.
//!
//! No clock is involved, so the same texts always have the same hunks.

use std::hash::Hash;
use std::ops::Range;

use gix_imara_diff::{Algorithm, Diff, InternedInput};

/// The most lines of each version that the library compares at once.
const WINDOW_LINE_COUNT: usize = 5000;
/// The fewest lines of a piece, in both versions together.
const PIECE_LINE_COUNT_MIN: usize = 1000;
/// After this many changed lines in the windows of a piece, its rest is one hunk.
const CHANGED_LINE_COUNT_MAX: usize = 50_000;

/// A range of lines in each version.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ranges {
    pub old: Range<usize>,
    pub new: Range<usize>,
}

impl Ranges {
    pub fn reversed(self) -> Self {
        Self {
            old: self.new,
            new: self.old,
        }
    }

    fn line_count(&self) -> usize {
        self.old.len() + self.new.len()
    }

    fn fits_window(&self) -> bool {
        self.old.len().max(self.new.len()) <= WINDOW_LINE_COUNT
    }
}

/// Returns the hunks in ascending order, with an equal line between any two. `adjust` can move the
/// hunks whose position is ambiguous.
pub fn hunks<T: Copy + Default + Eq + Hash>(
    old: &[T],
    new: &[T],
    adjust: fn(&mut Diff, &InternedInput<T>),
) -> Vec<Ranges> {
    let mut search = Search {
        old,
        new,
        adjust,
        found: Vec::new(),
    };
    let mut rest = Ranges {
        old: 0..old.len(),
        new: 0..new.len(),
    };
    if !rest.fits_window() {
        for (old_line, new_line) in anchors(old, new) {
            let piece = Ranges {
                old: rest.old.start..old_line + 1,
                new: rest.new.start..new_line + 1,
            };
            if piece.line_count() >= PIECE_LINE_COUNT_MIN {
                search.add_piece(piece);
                (rest.old.start, rest.new.start) = (old_line, new_line);
            }
        }
    }
    search.add_piece(rest);
    search.found
}

struct Search<'a, T> {
    old: &'a [T],
    new: &'a [T],
    adjust: fn(&mut Diff, &InternedInput<T>),
    found: Vec<Ranges>,
}

impl<T: Copy + Default + Eq + Hash> Search<'_, T> {
    fn add_piece(&mut self, mut rest: Ranges) {
        let mut changed_count = 0;
        while !rest.fits_window() {
            self.trim(&mut rest);
            if rest.fits_window() {
                break;
            }
            if rest.old.is_empty() || rest.new.is_empty() || changed_count > CHANGED_LINE_COUNT_MAX
            {
                return self.add(rest);
            }
            let head = |all: &Range<usize>| all.start..all.end.min(all.start + WINDOW_LINE_COUNT);
            let window = Ranges {
                old: head(&rest.old),
                new: head(&rest.new),
            };
            // The end of the window distorts the hunks near it, so those are left to the next one.
            let middle = window.old.start + window.new.start + window.line_count() / 2;
            for hunk in self.compare(&window) {
                if hunk.old.start + hunk.new.start > middle {
                    (rest.old.start, rest.new.start) = (hunk.old.start, hunk.new.start);
                    break;
                }
                (rest.old.start, rest.new.start) = (hunk.old.end, hunk.new.end);
                changed_count += hunk.line_count();
                self.add(hunk);
            }
        }
        for hunk in self.compare(&rest) {
            self.add(hunk);
        }
    }

    /// Removes the equal lines at both ends.
    fn trim(&self, lines: &mut Ranges) {
        let (old, new) = (&self.old[lines.old.clone()], &self.new[lines.new.clone()]);
        let head = old.iter().zip(new).take_while(|(a, b)| a == b).count();
        let pairs = old[head..].iter().rev().zip(new[head..].iter().rev());
        let tail = pairs.take_while(|(a, b)| a == b).count();
        for range in [&mut lines.old, &mut lines.new] {
            *range = range.start + head..range.end - tail;
        }
    }

    fn compare(&self, lines: &Ranges) -> Vec<Ranges> {
        let (old, new) = (&self.old[lines.old.clone()], &self.new[lines.new.clone()]);
        if old == new {
            return Vec::new();
        }
        let input = intern(old, new);
        let mut diff = Diff::compute(Algorithm::Myers, &input);
        (self.adjust)(&mut diff, &input);
        let shift = |start, it: Range<u32>| start + it.start as usize..start + it.end as usize;
        let hunks = diff.hunks().map(|hunk| Ranges {
            old: shift(lines.old.start, hunk.before),
            new: shift(lines.new.start, hunk.after),
        });
        hunks.collect()
    }

    fn add(&mut self, hunk: Ranges) {
        match self.found.last_mut() {
            Some(last) if last.old.end == hunk.old.start => {
                (last.old.end, last.new.end) = (hunk.old.end, hunk.new.end);
            }
            _ => self.found.push(hunk),
        }
    }
}

/// Returns the longest ascending sequence of lines that occur once in each version.
fn anchors<T: Copy + Default + Eq + Hash>(old: &[T], new: &[T]) -> Vec<(usize, usize)> {
    let input = intern(old, new);
    let [in_old, in_new] = [&input.before, &input.after].map(|tokens| {
        // For each distinct line, its count and its last position.
        let mut seen = vec![(0_u32, 0); input.interner.num_tokens() as usize];
        for (line, token) in tokens.iter().enumerate() {
            let entry = &mut seen[token.0 as usize];
            *entry = (entry.0 + 1, line);
        }
        seen
    });
    // Tokens are numbered in the order of the old version.
    let pairs = in_old.iter().zip(&in_new);
    let unique = pairs.filter(|(old, new)| old.0 == 1 && new.0 == 1);
    let unique: Vec<_> = unique.map(|(old, new)| (old.1, new.1)).collect();

    // Patience sorting: `ends[n]` ends the best sequence of n + 1 lines so far.
    let (mut ends, mut previous) = (Vec::<usize>::new(), Vec::new());
    for (index, (_, line)) in unique.iter().enumerate() {
        let len = ends.partition_point(|end| unique[*end].1 < *line);
        previous.push(ends[..len].last().copied());
        match ends.get_mut(len) {
            Some(end) => *end = index,
            None => ends.push(index),
        }
    }
    let chain = std::iter::successors(ends.last().copied(), |index| previous[*index]);
    let mut anchors: Vec<_> = chain.map(|index| unique[index]).collect();
    anchors.reverse();
    anchors
}

fn intern<T: Copy + Default + Eq + Hash>(old: &[T], new: &[T]) -> InternedInput<T> {
    let mut input = InternedInput::default();
    input.reserve(old.len() as u32, new.len() as u32);
    input.update_before(old.iter().copied());
    input.update_after(new.iter().copied());
    input
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    thread_local! {
        /// The number of lines that the library was given.
        static WORK: Cell<usize> = const { Cell::new(0) };
    }

    /// Checks that the hunks are valid and the work is linear. Returns how many lines changed.
    fn check(old: &[usize], new: &[usize]) -> usize {
        WORK.set(0);
        let found = hunks(old, new, |diff, input| {
            assert!(input.before.len().max(input.after.len()) <= WINDOW_LINE_COUNT);
            WORK.set(WORK.get() + input.before.len() + input.after.len());
            diff.postprocess_no_heuristic(input);
        });
        assert!(WORK.get() <= 3 * (old.len() + new.len()));
        assert!(found.windows(2).all(|it| it[0].old.end < it[1].old.start));
        let (mut patched, mut next) = (Vec::<usize>::new(), 0);
        for hunk in &found {
            patched.extend(&old[next..hunk.old.start]);
            assert_eq!(patched.len(), hunk.new.start);
            patched.extend(&new[hunk.new.clone()]);
            next = hunk.old.end;
        }
        patched.extend(&old[next..]);
        assert!(patched == new);
        found.iter().map(Ranges::line_count).sum()
    }

    #[test]
    fn scattered_changes_to_a_long_text_stay_small_even_if_no_line_is_unique() {
        for period in [usize::MAX, 700] {
            let old: Vec<_> = (0..30_000).map(|line| line % period).collect();
            let new: Vec<_> = old.iter().copied().filter(|it| it % 10 != 3).collect();
            assert_eq!(check(&old, &new), 3000);
            assert_eq!(check(&new, &old), 3000);
            assert_eq!(check(&old, &old), 0);
            assert_eq!(check(&old, &old[12_000..]), 12_000);
        }
    }

    #[test]
    fn a_long_insertion_does_not_hide_the_changes_around_it() {
        let old: Vec<_> = (1..20_000).collect();
        let new = [&old[1..9000], &[0; 12_000], &old[9000..19_000]].concat();
        assert_eq!(check(&old, &new), 1 + 12_000 + 999);
    }

    #[test]
    fn unrelated_texts_get_valid_hunks() {
        let old: Vec<_> = (0..12_000).collect();
        check(&old, &old.iter().copied().rev().collect::<Vec<_>>());
        let noise = |seed: usize| (0..60_000).map(move |it: usize| (it * it + seed * it) % 1009);
        check(&noise(1).collect::<Vec<_>>(), &[0, 2, 6]);
        check(
            &noise(1).collect::<Vec<_>>(),
            &(2000..62_000).collect::<Vec<_>>(),
        );
    }
}
