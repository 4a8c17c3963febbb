//! Converts between apex's code point offsets and a server's lines and columns.

use std::collections::BTreeMap;

use apex_sdk::{Span, Splice};
use lsp_types::{Position, Range, TextEdit};
use ropey::{Rope, RopeSlice};

use crate::protocol::END;

/// The unit of a server's columns.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Encoding {
    Utf8,
    #[default]
    Utf16,
    Utf32,
}

impl Encoding {
    pub fn named(name: &str) -> Option<Self> {
        match name {
            "utf-8" => Some(Self::Utf8),
            "utf-16" => Some(Self::Utf16),
            "utf-32" => Some(Self::Utf32),
            _ => None,
        }
    }

    fn len(self, text: RopeSlice<'_>) -> usize {
        match self {
            Self::Utf8 => text.len_bytes(),
            Self::Utf16 => text.len_utf16_cu(),
            Self::Utf32 => text.len_chars(),
        }
    }

    /// Converts a column to code points, rounding down and stopping at the end of `line`.
    pub fn column(self, line: RopeSlice<'_>, units: u32) -> usize {
        let units = self.len(line).min(units as usize);
        match self {
            Self::Utf8 => line.byte_to_char(units),
            Self::Utf16 => line.utf16_cu_to_char(units),
            Self::Utf32 => units,
        }
    }

    pub fn position(self, text: &Rope, offset: u64) -> Position {
        let offset = text.len_chars().min(offset as usize);
        let line = text.char_to_line(offset);
        let column = self.len(text.slice(text.line_to_char(line)..offset));
        Position::new(line as u32, column as u32)
    }

    pub fn range(self, text: &Rope, span: Span) -> Range {
        Range::new(self.position(text, span.q0), self.position(text, span.q1))
    }

    /// Returns the nearest offset. Edits need the stricter [`Self::splices`].
    pub fn offset(self, text: &Rope, position: Position) -> usize {
        line(text, position.line).map_or(text.len_chars(), |line| {
            text.line_to_char(position.line as usize) + self.column(line, position.character)
        })
    }

    pub fn span(self, text: &Rope, range: Range) -> Span {
        let start = self.offset(text, range.start);
        (start..start.max(self.offset(text, range.end))).into()
    }

    /// Validates a server's edits, and returns them in order with the line endings of `text`.
    pub fn splices(self, text: &Rope, edits: &[TextEdit]) -> Result<Vec<Splice>, String> {
        let mut edits = Vec::from_iter(edits);
        // The sort is stable, because insertions at one position apply in the server's order.
        edits.sort_by_key(|edit| (edit.range.start, edit.range.end));
        // A server that finds a name in two ways replaces it twice.
        edits.dedup_by(|a, b| a == b && a.range.start != a.range.end);
        let mut splices: Vec<Splice> = Vec::new();
        for edit in edits {
            let line = u64::from(edit.range.start.line) + 1;
            if !self.is_valid(text, edit.range) {
                return Err(format!("the server's edit at line {line} is out of range"));
            }
            let at = self.span(text, edit.range);
            let new_text = edit.new_text.clone();
            match splices.last_mut() {
                Some(last) if at.q0 < last.at.q1 => {
                    return Err(format!("the server's edits overlap at line {line}"));
                }
                Some(last) if at.q0 == last.at.q1 => {
                    last.at.q1 = at.q1;
                    last.text.push_str(&new_text);
                }
                _ => splices.push(Splice { at, text: new_text }),
            }
        }
        for splice in &mut splices {
            adapt_line_endings(text, splice);
        }
        splices.retain(|splice| text.slice(splice.at.range()) != splice.text.as_str());
        let end = splices.last().map_or(0, |last| last.at.q1 as usize);
        if let Some(offset) = find_lone_cr(text, 0..end) {
            return Err(format!(
                "line {} has a carriage return without a line feed, which servers count \
                 differently; remove it first",
                text.char_to_line(offset) + 1
            ));
        }
        Ok(splices)
    }

    fn is_valid(self, text: &Rope, Range { start, end }: Range) -> bool {
        let exists = |position: Position, overhang: usize| {
            let Some(line) = line(text, position.line) else {
                return position == Position::new(text.len_lines() as u32, 0);
            };
            let found = self.len(line.slice(..self.column(line, position.character)));
            let excess = position.character as usize - found;
            excess == 0 || (found == self.len(line) && excess <= overhang)
        };
        // Some servers count a CR as text. A column further out suggests another unit or text.
        let is_at_line_end = start.line != end.line || start.character >= END;
        let overhang = if is_at_line_end { usize::MAX } else { 1 };
        let is_past_text = |position: Position| position.line as usize >= text.len_lines();

        start <= end
            && (start.line >= END || exists(start, overhang))
            && (is_past_text(end) || exists(end, usize::MAX))
    }
}

/// Returns whether a range ends in a line that a text lacks, other than one that means "the end".
pub fn ends_beyond(text: &Rope, range: Range) -> bool {
    range.end.line < END && range.end.line as usize > text.len_lines()
}

/// Gives a splice the line endings of the text around it.
fn adapt_line_endings(text: &Rope, splice: &mut Splice) {
    // The server has ended its edit between CR and LF, but here the whole ending stays.
    let is_before_ending = matches!(text.get_char(splice.at.q1 as usize), Some('\r' | '\n'));
    if is_before_ending && splice.text.ends_with('\r') {
        splice.text.pop();
    }

    splice.text = splice.text.replace("\r\n", "\n");
    if splice.text.contains('\n') && uses_crlf(text, splice.at.q0 as usize) {
        splice.text = splice.text.replace('\n', "\r\n");
    }
}

/// Returns a line without its ending.
pub fn line(text: &Rope, index: u32) -> Option<RopeSlice<'_>> {
    let line = text.get_line(index as usize)?;
    let backwards = line.chars_at(line.len_chars()).reversed();
    let ending = backwards.take_while(|c| matches!(c, '\r' | '\n')).count();
    Some(line.slice(..line.len_chars() - ending))
}

/// Returns whether the line at `offset`, or the last complete line, ends in CRLF.
fn uses_crlf(text: &Rope, offset: usize) -> bool {
    let end = text.line_to_char((text.char_to_line(offset) + 1).min(text.len_lines() - 1));
    end >= 2 && text.slice(end - 2..end) == "\r\n"
}

pub fn find_lone_cr(text: &Rope, range: std::ops::Range<usize>) -> Option<usize> {
    let chars = text.chars_at(range.start);
    let mut returns = range
        .zip(chars)
        .filter(|(_, c)| *c == '\r')
        .map(|(offset, _)| offset);
    returns.find(|offset| text.get_char(offset + 1) != Some('\n'))
}

pub fn is_word(c: char) -> bool {
    unicode_ident::is_xid_continue(c)
}

/// Returns the word that contains or touches an offset.
pub fn word_at(text: &Rope, offset: u64) -> Span {
    let offset = text.len_chars().min(offset as usize);
    let before = text
        .chars_at(offset)
        .reversed()
        .take_while(|c| is_word(*c))
        .count();
    let after = text.chars_at(offset).take_while(|c| is_word(*c)).count();
    (offset - before..offset + after).into()
}

/// Returns where a name first occurs as a word near the start of its definition.
pub fn find_name(text: &Rope, definition: Span, name: &str) -> Option<u64> {
    const COUNT_MAX: u64 = 1000;

    let near = definition.q0 as usize..definition.q1.min(definition.q0 + COUNT_MAX) as usize;
    let head = text.slice(near).to_string();
    // A decorator such as `@name.setter` only uses the name.
    let is_joined = |c| is_word(c) || c == '@';
    let is_whole = |start: &usize| {
        !head[..*start].ends_with(is_joined) && !head[start + name.len()..].starts_with(is_word)
    };

    let mut starts = head.match_indices(name).map(|(start, _)| start);
    let start = starts.find(is_whole)?;
    Some(definition.q0 + head[..start].chars().count() as u64)
}

/// Returns the first place of the one name that an edit has both defined and used, if there is one.
///
/// Servers do not say in any standard way what they have called an extracted variable or function.
/// It is a word that the changed part did not have before, and now has more than once.
pub fn new_name(old: &Rope, new: &Rope) -> Option<Span> {
    let change = difference(old, new);
    let start = word_at(new, change.at.q0).q0;
    let new_end = change.at.q0 + change.text.chars().count() as u64;
    let old_words = words(old, start, word_at(old, change.at.q1).q1);

    let mut names = words(new, start, word_at(new, new_end).q1);
    names.retain(|word, places| places.len() > 1 && !old_words.contains_key(word));
    if names.len() > 1 {
        // A new function also repeats keywords and types, which the rest of the file has too.
        let known = words(old, 0, old.len_chars() as u64);
        names.retain(|word, _| !known.contains_key(word));
    }
    let (_, places) = names.pop_first()?;
    names.is_empty().then(|| places[0])
}

/// Returns the places of each word between two offsets.
fn words(text: &Rope, mut offset: u64, end: u64) -> BTreeMap<String, Vec<Span>> {
    let mut places = BTreeMap::<_, Vec<_>>::new();
    let part = text.slice(offset as usize..end as usize).to_string();
    for word in part.split(|c| !is_word(c)) {
        let q1 = offset + word.chars().count() as u64;
        if !word.is_empty() {
            places
                .entry(word.into())
                .or_default()
                .push(Span { q0: offset, q1 });
        }
        offset = q1 + 1;
    }
    places
}

/// Returns one splice that turns `old` into `new`.
pub fn difference(old: &Rope, new: &Rope) -> Splice {
    let (old_len, new_len) = (old.len_chars(), new.len_chars());
    let prefix = old
        .chars()
        .zip(new.chars())
        .take_while(|(a, b)| a == b)
        .count();
    let backwards = old
        .chars_at(old_len)
        .reversed()
        .zip(new.chars_at(new_len).reversed());
    let suffix = backwards
        .take(old_len.min(new_len) - prefix)
        .take_while(|(a, b)| a == b)
        .count();
    Splice {
        at: (prefix..old_len - suffix).into(),
        text: new.slice(prefix..new_len - suffix).to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_found_after_keywords_and_decorators() {
        for (definition, name, expected) in [
            ("def de(é):", "de", Some(4)),
            ("@é.setter\ndef é(self):", "é", Some(14)),
            ("func (s *T) Run() {}", "T.Run", None),
        ] {
            let text = Rope::from(definition);
            let whole = (0..text.len_chars()).into();
            assert_eq!(find_name(&text, whole, name), expected, "{definition}");
        }
    }

    fn edit([a, b, c, d]: [u32; 4], text: &str) -> TextEdit {
        TextEdit::new(
            Range::new(Position::new(a, b), Position::new(c, d)),
            text.into(),
        )
    }

    fn apply(text: &str, edits: &[TextEdit]) -> Result<String, String> {
        let mut text = Rope::from(text);
        for splice in Encoding::Utf16.splices(&text, edits)?.iter().rev() {
            text.remove(splice.at.range());
            text.insert(splice.at.q0 as usize, &splice.text);
        }
        Ok(text.to_string())
    }

    #[test]
    fn columns_use_the_negotiated_unit() {
        let text = Rope::from("\u{2028}\r\né😀x\r\n");
        for (encoding, column) in [
            (Encoding::Utf8, 6),
            (Encoding::Utf16, 3),
            (Encoding::Utf32, 2),
        ] {
            assert_eq!(encoding.position(&text, 5), Position::new(1, column));
            assert_eq!(encoding.offset(&text, Position::new(1, column)), 5);
            assert_eq!(encoding.offset(&text, Position::new(1, 99)), 6);
        }
    }

    #[test]
    fn edits_keep_their_order_and_the_line_endings() {
        let edits = [
            edit([1, 0, 2, 0], "z\n"),
            edit([0, 0, 0, 0], "2"),
            edit([0, 0, 0, 0], "1\n"),
        ];
        assert_eq!(apply("a\r\nb", &edits).unwrap(), "21\r\na\r\nz\r\n");
        assert_eq!(
            apply("a\nb", &[edit([0, 0, u32::MAX, 0], "c\r\n")]).unwrap(),
            "c\n"
        );
    }

    #[test]
    fn an_edit_may_start_or_end_between_cr_and_lf() {
        for (edits, expected) in [
            (vec![edit([0, 0, 0, 2], "x\r")], "x\r\nb\r\n"),
            (vec![edit([0, 2, 0, 2], "\nx\r")], "a\r\nx\r\nb\r\n"),
            (vec![edit([0, 2, 1, 2], "\nx\r")], "a\r\nx\r\n"),
            (
                vec![edit([0, 0, 0, 0], "x\r"), edit([0, 0, 0, 0], "\n")],
                "x\r\na\r\nb\r\n",
            ),
        ] {
            assert_eq!(apply("a\r\nb\r\n", &edits).unwrap(), expected);
        }
    }

    #[test]
    fn a_position_past_the_end_means_the_end() {
        for (range, expected) in [
            ([0, 0, 9, 9], "x"),
            ([0, END, 0, END], "ax\nb"),
            ([END, 0, END, END], "a\nbx"),
        ] {
            assert_eq!(apply("a\nb", &[edit(range, "x")]).unwrap(), expected);
        }
    }

    #[test]
    fn doubtful_edits_are_refused() {
        for range in [[9, 0, 9, 1], [0, 3, 0, 2], [0, 1, 0, 2], [0, 50, 0, 51]] {
            let error = apply("😀ab\n", &[edit(range, "")]).unwrap_err();
            assert!(error.contains("out of range"), "{range:?}");
        }
        let overlapping = [edit([0, 0, 0, 2], ""), edit([0, 1, 0, 3], "")];
        assert!(apply("abc", &overlapping).unwrap_err().contains("overlap"));
        let error = apply("a\rb\nc", &[edit([1, 0, 1, 1], "")]).unwrap_err();
        assert!(error.contains("line 1 has a carriage return"));
    }

    #[test]
    fn the_name_of_what_was_extracted_is_found() {
        for (old, new, expected) in [
            ("f(a + 1)", "x := a + 1\nf(x)", Some((0, 1))),
            ("new(é + 1)", "newVar := é + 1\nnew(newVar)", Some((0, 6))),
            (
                "int g; f(a+1)",
                "int g; f(made(a)) int made(int a) a+1",
                Some((9, 13)),
            ),
            ("f(a + 1)", "x, y := a, 1\nf(x + y)", None),
            ("f(a + 1)", "f(b)", None),
        ] {
            let found = new_name(&old.into(), &new.into());
            assert_eq!(found.map(|at| (at.q0, at.q1)), expected, "{new}");
        }
    }
}
