//! A language's rules for indentation, and what the start of a line means under them.

use alloc::vec::Vec;

use super::docstrings::Markup;
use crate::editing::code::is_word_byte;
use crate::editing::language::Property;
use crate::editing::syntax::Syntax;

/// The operators that continue the previous line when they start one.
const LEADING: [&str; 14] = [
    "&&", "||", "??", "?.", "? ", ": ", "= ", "== ", "!= ", "+ ", "- ", "* ", "/ ", "<< ",
];
const DEFINITIONS: [&str; 4] = ["def ", "async def ", "class ", "@"];

/// Blanks at the start of a line.
pub(super) type Margin = Vec<u8>;

/// The start of a line, as far as it decides the line's indentation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Lead {
    Plain,
    Closer(u8),
    /// A `{` on a line of its own.
    Brace,
    Operator,
    /// A `|`, as in a pattern or a union type.
    Alternative,
    Case,
    Directive,
    /// A word or tag that ends a block.
    End,
    /// A clause, with the keywords of the statements that it can belong to.
    Clause(&'static str),
    Definition,
    /// The dash of an item in a sequence.
    Item,
    /// A line that is special in a docstring, and plain elsewhere.
    Markup(Markup),
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Style {
    /// Only brackets and the language's words make blocks.
    Plain,
    /// Statements as in C.
    Braces,
    /// Statements as in Python.
    Offside,
    /// Mappings and sequences as in YAML.
    Entries,
}

#[derive(Clone, Copy)]
pub(super) struct Rules<'a> {
    pub(super) syntax: Syntax<'a>,
    pub(super) style: Style,
    pub(super) has_directives: bool,
    pub(super) has_tags: bool,
    /// Whether the text is sentences, in which brackets that span lines are not blocks.
    pub(super) is_prose: bool,
    opens_with: &'a str,
    opens_after: &'a str,
    closes_with: &'a str,
}

pub(super) fn first_word(line: &[u8]) -> &[u8] {
    &line[..line.iter().take_while(|it| is_word_byte(**it)).count()]
}

pub(super) fn lists(list: &str, word: &[u8]) -> bool {
    list.split_whitespace().any(|item| item.as_bytes() == word)
}

impl<'a> Rules<'a> {
    pub(super) fn new(syntax: Syntax<'a>) -> Self {
        Self {
            syntax,
            style: match syntax.get(Property::Statements) {
                "braces" => Style::Braces,
                "offside" => Style::Offside,
                "entries" => Style::Entries,
                _ => Style::Plain,
            },
            has_directives: syntax.has(Property::Directives),
            has_tags: syntax.has(Property::Tags) || syntax.has(Property::Jsx),
            is_prose: syntax.has(Property::Prose) && !syntax.has(Property::Tags),
            opens_with: syntax.get(Property::OpensWith),
            opens_after: syntax.get(Property::OpensAfter),
            closes_with: syntax.get(Property::ClosesWith),
        }
    }

    /// Returns whether marks or words end all blocks, so that indentation has no meaning.
    pub(super) fn has_block_ends(&self) -> bool {
        self.style == Style::Braces || self.has_tags || !self.closes_with.is_empty()
    }

    /// Classifies a line, or as much as has been typed of it, without its indentation.
    pub(super) fn lead(&self, line: &[u8]) -> Lead {
        let starts = |list: &[&str]| list.iter().any(|it| line.starts_with(it.as_bytes()));
        let (word, first) = (first_word(line), line.first().copied().unwrap_or(b' '));
        match self.style {
            _ if matches!(first, b')' | b']' | b'}') => Lead::Closer(first),
            _ if self.has_directives && first == b'#' => Lead::Directive,
            _ if self.has_tags && starts(&["</", "/>", ">"]) => Lead::End,
            _ if lists(self.closes_with, word) => Lead::End,
            Style::Braces if first == b'{' => Lead::Brace,
            Style::Braces if first == b'>' => Lead::End,
            Style::Braces if starts(&["| "]) => Lead::Alternative,
            Style::Braces if starts(&["case ", "default:"]) => Lead::Case,
            Style::Braces if !word.is_empty() => Lead::Plain,
            Style::Braces if starts(&LEADING) || first == b'.' && !starts(&[".."]) => {
                Lead::Operator
            }
            Style::Offside if starts(&DEFINITIONS) => Lead::Definition,
            Style::Offside => (clause_heads(word, &line[word.len()..]).map(Lead::Clause))
                .or_else(|| Markup::of(line).map(Lead::Markup))
                .unwrap_or(Lead::Plain),
            Style::Entries if starts(&["- "]) => Lead::Item,
            Style::Plain | Style::Braces | Style::Entries => Lead::Plain,
        }
    }

    /// Returns whether the language's words make a line start a block that it does not end.
    pub(super) fn opens(&self, line: &[u8]) -> bool {
        if self.opens_with.is_empty() && self.opens_after.is_empty() {
            return false;
        }
        let is_mark = |it: &&str| !is_word_byte(it.as_bytes()[0]);
        let mut marks = self.opens_after.split_whitespace().filter(is_mark);
        let mut words = line.split(|it| !is_word_byte(*it));
        let is_open = words
            .next()
            .is_some_and(|first| lists(self.opens_with, first) || lists(self.opens_after, first));
        let is_open = words.fold(is_open, |is_open, word| {
            lists(self.opens_after, word) || is_open && !lists(self.closes_with, word)
        });
        is_open || marks.any(|mark| line.ends_with(mark.as_bytes()))
    }
}

/// Returns the keywords that a clause of Python can follow, if a line starts with one.
fn clause_heads(word: &[u8], rest: &[u8]) -> Option<&'static str> {
    match (word, rest) {
        // A conditional expression can also have `else` at the start of a line.
        (b"else", [b':', ..]) => Some("if elif except for while"),
        (b"elif", [b' ' | b'(', ..]) => Some("if elif"),
        (b"except", [b' ' | b':' | b'*', ..]) => Some("try except"),
        (b"finally", [b':', ..]) => Some("try except else"),
        // This is also an ordinary name.
        (b"case", [b' ', next, ..]) if *next != b'=' && rest.contains(&b':') => Some("case"),
        _ => None,
    }
}
