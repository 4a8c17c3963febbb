//! Finds a line again after its text has changed. Nothing here calls the host.

use apex_sdk::{Rope, Splice};
use serde::{Deserialize, Serialize};

/// How many characters identify a line.
const TEXT_COUNT_MAX: usize = 200;

/// A line that follows edits.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Anchor {
    pub line: usize,
    /// Finds the line after changes that the tool has not seen.
    text: String,
    /// The line and its text before it was deleted. Undo or a paste takes the anchor back there.
    #[serde(skip)]
    deleted: Option<(usize, String)>,
}

impl Anchor {
    pub fn new(text: &Rope, line: usize) -> Self {
        Self {
            line,
            text: content(text, line),
            deleted: None,
        }
    }

    /// Goes to the nearest line with the same text, if there is one.
    pub fn relocate(&mut self, text: &Rope) {
        if content(text, self.line) != self.text {
            let found = nearest(text, 0..text.len_lines(), self.line, &self.text);
            self.line = found.unwrap_or(self.line);
        }
        *self = Self::new(text, self.line.min(text.len_lines() - 1));
    }

    pub fn follow(&mut self, before: &Rope, splices: &[Splice], after: &Rope) {
        let old = self.line.min(before.len_lines() - 1);
        let blanks = before
            .line(old)
            .chars()
            .take_while(|it| " \t".contains(*it));
        let position = before.line_to_char(old) + blanks.count();
        let mut shift = 0;
        let mut touched = Vec::new();
        for splice in splices {
            let at = splice.at.range();
            let first = before.char_to_line(at.start);
            let removed_count = before.char_to_line(at.end) - first;
            let added_count = splice.text.matches('\n').count();
            let start = first.saturating_add_signed(shift);
            shift += added_count as isize - removed_count as isize;
            if at.end <= position {
                self.line = old.saturating_add_signed(shift);
            } else if at.start <= position {
                self.line = start + added_count.min(old - first);
                if removed_count + added_count > 0 && !self.text.is_empty() {
                    self.deleted.get_or_insert((old, self.text.clone()));
                }
            }
            touched.push(start..start + added_count + 1);
        }
        let inserted = touched.iter().filter(|it| it.len() > 1).cloned();
        if let Some((line, text)) = &self.deleted
            && let Some(found) = nearest(after, inserted.flatten(), *line, text)
        {
            self.line = found;
            self.deleted = None;
        } else if content(after, self.line) != self.text {
            // A reload can turn each line of a block into its neighbour.
            let found = nearest(after, touched.into_iter().flatten(), self.line, &self.text);
            self.line = found.unwrap_or(self.line);
        }
        self.text = content(after, self.line);
    }
}

fn content(text: &Rope, line: usize) -> String {
    let characters = text.get_line(line).into_iter().flat_map(|it| it.chars());
    String::from_iter(characters.take(TEXT_COUNT_MAX))
        .trim()
        .into()
}

fn nearest(
    text: &Rope,
    lines: impl Iterator<Item = usize>,
    to: usize,
    wanted: &str,
) -> Option<usize> {
    let same = lines.filter(|it| content(text, *it) == wanted);
    same.min_by_key(|it| it.abs_diff(to))
}

#[cfg(test)]
mod tests {
    use std::ops::Range;

    use super::*;

    /// Returns the line of an anchor on the second `b` after each edit.
    fn follow(edits: &[&[(Range<usize>, &str)]]) -> Vec<usize> {
        let mut text = Rope::from_str("b\na\n b\nc\n");
        let mut anchor = Anchor::new(&text, 2);
        let lines = edits.iter().map(|edit| {
            let before = text.clone();
            let splices = Vec::from_iter(edit.iter().map(|(at, text)| Splice {
                at: at.clone().into(),
                text: (*text).into(),
            }));
            for (at, new) in edit.iter().rev() {
                text.remove(at.clone());
                text.insert(at.start, new);
            }
            anchor.follow(&before, &splices, &text);
            anchor.line
        });
        lines.collect()
    }

    #[test]
    fn an_anchor_stays_with_the_start_of_its_statement() {
        assert_eq!(follow(&[&[(0..0, "\n"), (5..5, "\n")]]), [4]);
        assert_eq!(follow(&[&[(6..6, "\n")], &[(5..6, "x")]]), [2, 2]);
        assert_eq!(follow(&[&[(0..4, "")]]), [0]);
    }

    #[test]
    fn undo_a_paste_and_a_reload_bring_a_deleted_line_back() {
        assert_eq!(follow(&[&[(4..7, "")], &[(4..4, " b\n")]]), [2, 2]);
        assert_eq!(follow(&[&[(4..7, "")], &[(6..6, " b\n")]]), [2, 3]);
        assert_eq!(follow(&[&[(0..9, "")], &[(0..0, "b\na\n b\n")]]), [0, 2]);
        assert_eq!(follow(&[&[(2..9, "x\ny\nz\n\tb\n")]]), [4]);
        assert_eq!(follow(&[&[(5..6, "a"), (7..8, "b")]]), [3]);
    }

    #[test]
    fn an_unseen_change_is_bridged_by_the_text() {
        let mut anchor = Anchor::new(&"a\nb\n".into(), 1);
        anchor.relocate(&"x\ny\na\n  b\r\n".into());
        assert_eq!(anchor.line, 3);
        anchor.relocate(&"".into());
        assert_eq!(anchor.line, 0);
    }
}
