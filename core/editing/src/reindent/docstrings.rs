//! Indents the text of Python's docstrings, in the styles of Sphinx, Google and NumPy.

use alloc::vec::Vec;

use crate::code::{Class, Code, Region, is_word_byte};

const FIELDS: [&str; 7] = [
    ":param", ":keyword", ":type", ":return", ":rtype", ":raise", ":yield",
];
const SECTIONS: [&str; 12] = [
    "Args:",
    "Arguments:",
    "Parameters:",
    "Attributes:",
    "Returns:",
    "Yields:",
    "Raises:",
    "Example:",
    "Examples:",
    "Usage:",
    "Note:",
    "Warning:",
];
/// A line of this length that does not end a sentence was broken for lack of room.
const FULL_LEN: usize = 64;
/// How many lines of a list are examined.
const SEARCH_COUNT_MAX: usize = 100;

/// The start of a line that has its own place in a docstring.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Markup {
    Quotes,
    /// As in `.. note::`.
    Directive,
    /// As in `:param name:`.
    Field,
    /// As in `Returns:`.
    Section,
    /// As in `name (type):`.
    Entry,
    Bullet,
}

impl Markup {
    /// Classifies a line, or as much as has been typed of it, without its indentation.
    pub(super) fn of(line: &[u8]) -> Option<Self> {
        let starts = |list: &[&str]| list.iter().any(|it| line.starts_with(it.as_bytes()));
        match line {
            [b'"', b'"', b'"', ..] | [b'\'', b'\'', b'\'', ..] => Some(Self::Quotes),
            [b'.', b'.', b' ', ..] => Some(Self::Directive),
            [b'-' | b'*', b' ', ..] => Some(Self::Bullet),
            [b':', ..] => starts(&FIELDS).then_some(Self::Field),
            _ if SECTIONS.iter().any(|it| it.as_bytes() == line) => Some(Self::Section),
            _ => after_name(line).map(|_| Self::Entry),
        }
    }
}

/// Returns the text between an entry's name and its colon.
fn after_name(line: &[u8]) -> Option<&[u8]> {
    let is_in_name = |it: &&u8| is_word_byte(**it) || matches!(it, b'*' | b'.');
    let len = line.iter().take_while(is_in_name).count();
    let colon = line[len..].iter().position(|it| *it == b':')? + len;
    let between = &line[len..colon];
    let is_type = matches!(between, [] | [b' '] | [b' ', b'(', .., b')']);
    (len > 0 && is_type && line.get(colon + 1).is_none_or(|it| *it == b' ')).then_some(between)
}

pub(super) struct Docstring<'a> {
    code: &'a Code,
    unit: &'a [u8],
    /// The start of the line with the opening quotes.
    first: usize,
}

impl<'a> Docstring<'a> {
    /// Returns `None` unless a string is a statement of its own. Blanks matter in any other.
    pub(super) fn new(code: &'a Code, region: Region, unit: &'a [u8]) -> Option<Self> {
        let first = code.line_start(region.start)?;
        let prefix = code.bytes[first..region.start].trim_ascii_start();
        let is_statement = matches!(prefix, [] | [b'r']) && code.enclosing(region.start).is_none();
        let is_long = region.class == Class::String && region.mark_lens[0] == 3;
        (is_statement && is_long).then_some(Self { code, unit, first })
    }

    /// Returns the margin of a line that starts at an index or is broken off there, after `gap`
    /// blank lines.
    pub(super) fn margin(&self, at: usize, markup: Option<Markup>, gap: usize) -> Option<Vec<u8>> {
        let end = self.code.bytes[..at].trim_ascii_end().len();
        let line = match markup {
            None => None,
            Some(kind @ (Markup::Entry | Markup::Bullet)) => self.sibling(end, kind, gap),
            Some(_) => Some(self.first),
        };
        line.map_or_else(
            || self.of_text(at, end, gap),
            |line| Some(self.code.margin(line).into()),
        )
    }

    fn of_text(&self, at: usize, end: usize, gap: usize) -> Option<Vec<u8>> {
        let (code, line) = (self.code, self.code.line_start(end)?);
        let (base, margin) = (code.margin(self.first), code.margin(line));
        let text = code.bytes[line..end].trim_ascii_start();
        let is_wrapped = gap == 0 && end - line >= FULL_LEN && !text.ends_with(b".");
        let is_nested = margin.len() > base.len();
        let extra = match Markup::of(text) {
            _ if line == self.first => &[][..],
            Some(Markup::Directive) if text.starts_with(b".. versionadded") && gap > 0 => &[],
            Some(Markup::Directive | Markup::Section) => self.unit,
            _ if text.ends_with(b"::") || is_nested && text.ends_with(b":") => self.unit,
            Some(Markup::Entry) if after_name(text) == Some(b" ") && gap == 0 => self.unit,
            Some(Markup::Entry) if is_wrapped && is_nested => self.unit,
            Some(Markup::Field) if is_wrapped || text.ends_with(b":") => self.unit,
            Some(Markup::Bullet) if is_wrapped => b"  ",
            _ if gap == 0 => &[],
            // A blank line ends an indented block, unless more of that follows.
            _ => {
                let below = code.line_below(at).map_or(base, |it| code.margin(it));
                return Some(below.min(margin).max(base.min(margin)).into());
            }
        };
        Some([margin, extra].concat())
    }

    /// Returns the previous item of the list whose text ends at an index.
    fn sibling(&self, end: usize, kind: Markup, gap: usize) -> Option<usize> {
        let code = self.code;
        let above = |line: &usize| code.line_start(line.checked_sub(1)?);
        let lines = core::iter::successors(code.line_start(end), above).take(SEARCH_COUNT_MAX);
        let paragraph = lines.take_while(|it| *it > self.first && !code.line(*it).is_empty());
        let mut items = paragraph.filter(|line| Markup::of(code.line(*line)) == Some(kind));
        let is_heading = |line: &usize| code.line(*line).ends_with(b":");
        items.next().filter(|line| gap == 0 && !is_heading(line))
    }
}
