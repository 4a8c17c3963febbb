//! Follows places into the lines that an edit has moved.
//!
//! An edit only deletes and inserts, so an anchor stays behind when its line is moved or sorted.
//! Such lines are recognized by their text, whoever made the edit. A line that is repeated or has
//! no words counts only beside a distinct one, or if the edit changes nothing but the order.

use std::cell::OnceCell;
use std::collections::BTreeMap;

use apex_replica::replica::anchor::Revision;
use apex_replica::replica::node::Node;
use apex_replica::text::edit::{self, Bias, Mapping, Splice};
use apex_replica::text::{Span, Text, diff};

/// The most changed lines that are compared, and the most characters in them.
const LINE_COUNT_MAX: usize = 1 << 17;
const CHAR_COUNT_MAX: u64 = 1 << 23;
/// More edits than this take longer to compose than the texts take to compare.
const EDIT_COUNT_MAX: usize = 256;

/// Lines without their endings, by number.
type Lines = BTreeMap<u64, String>;

/// Returns one edit that leads from `old`, the text at a revision, to the current text `new`.
pub(crate) fn edit_since(node: &Node, revision: Revision, old: &Text, new: &Text) -> Vec<Splice> {
    match node.edits_since(revision).as_deref() {
        Some([]) => Vec::new(),
        Some([first, rest @ ..]) if rest.len() < EDIT_COUNT_MAX => rest
            .iter()
            .fold(first.to_vec(), |all, next| edit::compose(&all, next)),
        _ => diff::splices(old, new),
    }
}

/// Returns whether an edit both deletes and inserts.
pub(crate) fn may_move(edit: &[Splice]) -> bool {
    edit.iter().any(|splice| !splice.at.is_empty())
        && edit.iter().any(|splice| !splice.text.is_empty())
}

pub(crate) struct MovedLines<'a> {
    old: &'a Text,
    new: &'a Text,
    edit: &'a [Splice],
    mapping: Mapping<'a>,
    /// The new number of each moved line. Most places are found without it.
    moves: OnceCell<BTreeMap<u64, u64>>,
}

impl<'a> MovedLines<'a> {
    /// Returns `None` if the edit, which turns `old` into `new`, cannot have moved a line.
    pub(crate) fn new(old: &'a Text, new: &'a Text, edit: &'a [Splice]) -> Option<Self> {
        let extent = Span::new(edit.first()?.at.q0, edit.last()?.at.q1);
        (may_move(edit) && old.line_of(extent.q0) < old.line_of(extent.q1)).then(|| Self {
            old,
            new,
            edit,
            mapping: Mapping::new(edit),
            moves: OnceCell::new(),
        })
    }

    /// Returns the new place of a span, if both it and its first line still have their text.
    pub(crate) fn follow(&self, at: Span) -> Option<Span> {
        let number = self.old.line_of(at.q0);
        let from = content(self.old, number);
        if from.len() + at.len() > CHAR_COUNT_MAX {
            return None;
        }
        let line = self.old.slice(from);
        let target = self
            .stayed(number, &line)
            .or_else(|| self.moved(number, &line))?;
        let to = content(self.new, target);
        let start = to.q0 + at.q0.saturating_sub(from.q0);
        let found = Span::new(start, start + at.len()).clamped(self.new.len());
        (self.new.slice(to) == line && self.new.slice(found) == self.old.slice(at)).then_some(found)
    }

    /// Returns the new number of a line in which the edit has changed only the outer blanks.
    fn stayed(&self, number: u64, line: &str) -> Option<u64> {
        let indent = line.chars().take_while(|c| c.is_whitespace()).count() as u64;
        let len = line.trim().chars().count() as u64;
        let q = content(self.old, number).q0 + indent;
        let start = self.mapping.map(q, Bias::Right);
        let survives = |q, len| {
            self.mapping.map(q, Bias::Right) + len == self.mapping.map(q + len, Bias::Left)
        };
        let is_whole = match len {
            // A blank line needs the line ending on one of its sides.
            0 => survives(q.saturating_sub(1), 1) || survives(q, 1),
            _ => survives(q, len),
        };
        (is_whole && self.new.slice(self.new.line_content(start)).trim() == line.trim())
            .then(|| self.new.line_of(start))
    }

    fn moved(&self, number: u64, line: &str) -> Option<u64> {
        if self.moves.get().is_none() && !line.is_empty() {
            // This is much faster than pairing all the lines of a large substitution.
            self.new
                .find(line, self.new.line_content(self.edit[0].at.q0).q0)?;
        }
        let moves = self
            .moves
            .get_or_init(|| self.find_moves().unwrap_or_default());
        moves.get(&number).copied()
    }

    fn find_moves(&self) -> Option<BTreeMap<u64, u64>> {
        let replaced = self.edit.iter().map(|splice| splice.at);
        let inserted = replaced.clone().map(|at| {
            let start = self.mapping.map(at.q0, Bias::Left);
            Span::new(start, self.mapping.map(at.q1, Bias::Right))
        });
        let mut pairing = Pairing {
            removed: Lines::new(),
            added: touched(self.new, inserted)?,
            moves: BTreeMap::new(),
        };
        for (number, line) in touched(self.old, replaced)? {
            match self.stayed(number, &line) {
                Some(target) => pairing.added.remove(&target),
                None => pairing.removed.insert(number, line),
            };
        }
        pairing.pair_blocks();
        pairing.pair_permutation();
        Some(pairing.moves)
    }
}

/// The changed lines that have no partner yet, and the numbers of those that have one.
struct Pairing {
    removed: Lines,
    added: Lines,
    moves: BTreeMap<u64, u64>,
}

impl Pairing {
    /// Pairs the distinct lines, and the equal lines around them.
    fn pair_blocks(&mut self) {
        let mut distinct = Vec::new();
        for (line, [removed, added]) in self.by_text() {
            if let (&[from], &[to]) = (&removed[..], &added[..])
                && line.contains(char::is_alphanumeric)
            {
                distinct.push((from, to));
            }
        }
        for (from, to) in distinct {
            self.pair_while_equal((from..).zip(to..));
            self.pair_while_equal((0..from).rev().zip((0..to).rev()));
        }
    }

    fn pair_while_equal(&mut self, pairs: impl Iterator<Item = (u64, u64)>) {
        for (from, to) in pairs {
            let line = self.removed.get(&from);
            if line.is_none() || line != self.added.get(&to) {
                return;
            }
            self.removed.remove(&from);
            self.added.remove(&to);
            self.moves.insert(from, to);
        }
    }

    /// Pairs the remaining lines in order, if each of them has a partner.
    fn pair_permutation(&mut self) {
        let groups: Vec<_> = self.by_text().into_values().collect();
        if groups.iter().all(|[from, to]| from.len() == to.len()) {
            for [from, to] in groups {
                self.moves.extend(from.into_iter().zip(to));
            }
        }
    }

    /// Returns the numbers of the removed and of the added lines with each text.
    fn by_text(&self) -> BTreeMap<&str, [Vec<u64>; 2]> {
        let mut groups: BTreeMap<&str, [Vec<u64>; 2]> = BTreeMap::new();
        for (side, lines) in [&self.removed, &self.added].into_iter().enumerate() {
            for (number, line) in lines {
                groups.entry(line).or_default()[side].push(*number);
            }
        }
        groups
    }
}

/// Returns the lines that ascending spans touch, unless they are too many or too long.
fn touched(text: &Text, spans: impl Iterator<Item = Span>) -> Option<Lines> {
    let mut lines = Lines::new();
    let mut room = CHAR_COUNT_MAX;
    let mut next = 0;
    for span in spans {
        for number in text.line_of(span.q0).max(next)..=text.line_of(span.q1) {
            let at = content(text, number);
            if at.len() > room || lines.len() == LINE_COUNT_MAX {
                return None;
            }
            room -= at.len();
            lines.insert(number, text.slice(at));
        }
        next = text.line_of(span.q1) + 1;
    }
    Some(lines)
}

fn content(text: &Text, number: u64) -> Span {
    text.line_content(text.line_start(number))
}
