//! What one party did to a text, without what another did in between.
//!
//! Two texts are followed: the one in which all changes are, and the one in which only the kept
//! ones are. What is kept is carried from the first to the second; where it touches what is left,
//! the two cannot be told apart, and only what was typed is known. What was typed and a change took
//! away that is left is typed text still.

use alloc::string::String;
use alloc::vec::Vec;

use super::{Splice, Tie, carry, carry_with, compose};
use crate::text::{Span, count};

/// Stands for code points of which only the number matters.
const FILLER: char = '-';

/// Changes of one text, some kept and some left.
#[derive(Clone, Debug, Default)]
pub struct Apart {
    /// What is kept, as one edit of the first text; none when it touches what is left.
    kept: Option<Vec<Splice>>,
    /// Leads from the text with all changes to the one with those kept.
    back: Vec<Splice>,
    /// The text with all changes.
    pieces: Pieces,
}

impl Apart {
    /// Returns no changes.
    #[must_use]
    pub const fn new() -> Self {
        Self {
            kept: Some(Vec::new()),
            back: Vec::new(),
            pieces: Pieces(Vec::new()),
        }
    }

    /// Adds a change that is kept, in positions of the text with all changes.
    pub fn keep(&mut self, splices: &[Splice]) {
        self.pieces.change(splices, true);
        let Some(kept) = self.kept.take() else { return };
        let carried = carry_with(splices.to_vec(), &self.back, Tie::Stay);
        let back = carry(core::mem::take(&mut self.back), splices);
        if let (Ok(carried), Ok(back)) = (carried, back) {
            self.kept = Some(compose(&kept, &carried));
            self.back = back;
        }
    }

    /// Adds a change that is left, in positions of the text with all changes.
    pub fn leave(&mut self, splices: &[Splice]) {
        self.pieces.change(splices, false);
        self.back = compose(&inverse(splices), &self.back);
    }

    /// Returns what is kept, as one edit of the text before all changes; none when it touches what
    /// is left.
    #[must_use]
    pub fn edit(&self) -> Option<&[Splice]> {
        self.kept.as_deref()
    }

    /// Returns the text that the kept changes brought, and did not take away again.
    #[must_use]
    pub fn typed(&self) -> String {
        let typed = self.pieces.0.iter().map(|piece| match piece {
            Piece::Kept(text) | Piece::Taken(text) => text.as_str(),
            Piece::Other(_) => "",
        });
        typed.collect()
    }
}

/// A piece of a text.
#[derive(Clone, Debug)]
enum Piece {
    /// So many code points that the kept changes did not bring.
    Other(u64),
    /// What they brought.
    Kept(String),
    /// What they brought and a change took away that is left: the text does not have it any more.
    Taken(String),
}

impl Piece {
    fn len(&self) -> u64 {
        match self {
            Self::Other(len) => *len,
            Self::Kept(text) => count(text),
            Self::Taken(_) => 0,
        }
    }

    /// Cuts it behind so many code points, which it has more of, and returns the rest.
    fn split_off(&mut self, at: u64) -> Self {
        match self {
            Self::Other(len) => {
                let rest = *len - at;
                *len = at;
                Self::Other(rest)
            }
            Self::Kept(text) | Self::Taken(text) => {
                let at = usize::try_from(at).unwrap_or(usize::MAX);
                let byte = text
                    .char_indices()
                    .nth(at)
                    .map_or(text.len(), |(byte, _)| byte);
                Self::Kept(text.split_off(byte))
            }
        }
    }
}

/// A text as its pieces; behind the last one there is text that nobody has changed.
#[derive(Clone, Debug, Default)]
struct Pieces(Vec<Piece>);

impl Pieces {
    /// Returns the index of the piece that begins at a position, which may have to be cut for that;
    /// what was taken away there stands before it.
    fn cut(&mut self, at: u64) -> usize {
        let mut from = 0;
        for index in 0..self.0.len() {
            let len = self.0[index].len();
            if at == from && len > 0 {
                return index;
            }
            if at < from + len {
                let rest = self.0[index].split_off(at - from);
                self.0.insert(index + 1, rest);
                return index + 1;
            }
            from += len;
        }
        if at > from {
            self.0.push(Piece::Other(at - from));
        }
        self.0.len()
    }

    /// Applies a change that is kept, or left.
    fn change(&mut self, splices: &[Splice], is_kept: bool) {
        for splice in splices.iter().rev() {
            let (start, end) = (self.cut(splice.at.q0), self.cut(splice.at.q1));
            let gone: Vec<Piece> = self.0.drain(start..end).collect();
            let taken = gone.into_iter().filter_map(|piece| match piece {
                Piece::Kept(text) if !is_kept => Some(Piece::Taken(text)),
                Piece::Taken(_) => Some(piece),
                Piece::Kept(_) | Piece::Other(_) => None,
            });
            let mut new: Vec<Piece> = taken.collect();
            let before = start.checked_sub(1).map(|before| &mut self.0[before]);
            match before {
                // Typing is one piece.
                Some(Piece::Kept(before)) if is_kept && new.is_empty() => {
                    before.push_str(&splice.text);
                }
                _ if splice.text.is_empty() => {}
                _ if is_kept => new.push(Piece::Kept(splice.text.as_str().into())),
                _ => new.push(Piece::Other(splice.count())),
            }
            self.0.splice(start..start, new);
        }
    }
}

/// Returns an edit with the spans and lengths of the one that undoes `splices`.
fn inverse(splices: &[Splice]) -> Vec<Splice> {
    let mut moved = super::Shift::default();
    let undo = |splice: &Splice| {
        let q0 = moved.forward(splice.at.q0);
        moved.pass(splice.at.len(), splice.count());
        let at = Span::new(q0, q0 + count(&splice.text));
        Splice::new(at, run_of(FILLER, splice.at.len()))
    };
    splices.iter().map(undo).collect()
}

fn run_of(c: char, count: u64) -> String {
    (0..count).map(|_| c).collect()
}

#[cfg(test)]
mod tests {
    use alloc::vec;

    use super::*;
    use crate::text::Text;
    use crate::text::edit::apply;

    /// Every way in which one party deletes or types at two places of a text, and another does in
    /// between: what is kept makes the text that it makes alone, or touches what is left.
    #[test]
    fn what_is_kept_does_the_same_without_what_is_left() {
        let mut told_apart = 0;
        let spans = |len: u64| (0..=len).flat_map(move |a| (a..=len).map(move |b| Span::new(a, b)));
        let (first, last) = ("1", "2");
        for left_at in spans(3) {
            for left_text in ["", "XY"] {
                let left = [Splice::new(left_at, left_text)];
                let mut middle = Text::from("abc");
                apply(&mut middle, &left);
                for one in spans(middle.len()) {
                    let one = [Splice::new(one, first)];
                    let mut later = middle.clone();
                    apply(&mut later, &one);
                    for two in spans(later.len()) {
                        let two = [Splice::new(two, last)];
                        let mut apart = Apart::new();
                        apart.leave(&left);
                        apart.keep(&one);
                        apart.keep(&two);
                        told_apart += u32::from(check(&apart, &later, &two));
                    }
                }
            }
        }
        assert!(told_apart > 1000, "{told_apart}");
    }

    /// Checks one case. Returns whether it was told apart.
    fn check(apart: &Apart, later: &Text, two: &[Splice]) -> bool {
        let mut all = later.clone();
        apply(&mut all, two);
        // Small letters are the text before, capitals are left, digits are kept.
        let is_typed = |c: &char| c.is_ascii_digit();
        let all: String = all.chars_from(0).collect();
        let typed: String = all.chars().filter(is_typed).collect();
        assert_eq!(apart.typed(), typed);
        let Some(edit) = apart.edit() else {
            return false;
        };
        let mut alone = Text::from("abc");
        apply(&mut alone, edit);
        let alone: String = alone.chars_from(0).collect();
        // All that is in both, in the same order.
        let both = |c: &char| is_typed(c) || (all.contains(*c) && alone.contains(*c));
        let (one, other): (String, String) = (
            all.chars().filter(both).collect(),
            alone.chars().filter(both).collect(),
        );
        assert_eq!(one, other, "{apart:?}");
        assert!(!alone.contains('X'));
        true
    }

    #[test]
    fn a_text_that_was_left_and_is_touched_is_told_by_what_was_typed() {
        let mut apart = Apart::new();
        apart.keep(&[Splice::new(Span::at(0), "ab")]);
        apart.leave(&[Splice::new(Span::at(1), "XY")]);
        apart.keep(&[Splice::new(Span::at(2), "c")]);
        apart.keep(&[Splice::new(Span::new(0, 1), "")]);
        assert_eq!(apart.edit(), None);
        assert_eq!(apart.typed(), "cb");
        let mut whole = Apart::new();
        whole.leave(&[Splice::new(Span::at(0), "XY")]);
        whole.keep(&[Splice::new(Span::at(2), "c")]);
        assert_eq!(
            whole.edit(),
            Some(vec![Splice::new(Span::at(0), "c")].as_slice())
        );
    }

    /// It is lost with the change that took it away, and comes again.
    #[test]
    fn what_was_typed_and_a_left_change_took_away_is_told_in_its_place() {
        let mut apart = Apart::new();
        apart.keep(&[Splice::new(Span::at(9), "abcd")]);
        apart.leave(&[
            Splice::new(Span::new(8, 11), "<ab>"),
            Splice::new(Span::at(12), "X"),
        ]);
        apart.keep(&[Splice::new(Span::at(12), "1")]);
        assert_eq!(apart.typed(), "ab1cd");
        apart.keep(&[Splice::new(Span::new(11, 14), "2")]);
        assert_eq!(apart.typed(), "ab2d");
    }

    #[test]
    fn every_character_that_was_typed_is_told() {
        let typed = "\u{FDD0}+-\0";
        let mut apart = Apart::new();
        apart.keep(&[Splice::new(Span::at(0), typed)]);
        apart.leave(&[Splice::new(Span::at(2), typed)]);
        apart.keep(&[Splice::new(Span::new(3, 4), "")]);
        assert_eq!(apart.typed(), typed);
    }
}
