//! A language's rules for indentation, and what the start of a line means under them.

use alloc::vec::Vec;

use apex_replica::settings::language::Property;
use memchr::memmem;

use super::dialect::{Dialect, Word, typed_outline, words};
use super::docstrings::Markup;
use crate::code::is_word_byte;
use crate::syntax::Syntax;

/// The operators that continue the previous line when they start one.
const LEADING: [&str; 14] = [
    "&&", "||", "??", "?.", "? ", ": ", "= ", "== ", "!= ", "+ ", "- ", "* ", "/ ", "<< ",
];
const DEFINITIONS: [&str; 4] = ["def ", "async def ", "class ", "@"];
/// The directives that start a conditional in a makefile.
pub(super) const MAKE_CONDITIONS: &str = "ifeq ifneq ifdef ifndef";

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
    pub(super) dialect: Option<Dialect>,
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
        let style = match syntax.get(Property::Statements) {
            "braces" => Style::Braces,
            "offside" => Style::Offside,
            "entries" => Style::Entries,
            _ => Style::Plain,
        };
        Self {
            syntax,
            style,
            dialect: (style == Style::Plain)
                .then(|| Dialect::of(syntax))
                .flatten(),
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
        if let Some(lead) = self
            .dialect
            .and_then(|dialect| self.own_lead(dialect, line))
        {
            return lead;
        }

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

    /// Classifies a line unless the rules for all languages do.
    fn own_lead(&self, dialect: Dialect, line: &[u8]) -> Option<Lead> {
        let starts = |list: &[&str]| list.iter().any(|mark| line.starts_with(mark.as_bytes()));
        let (word, after) = line.split_at(first_word(line).len());
        let can_be_keyword = dialect.can_be_keyword(&Word {
            before: &[],
            text: word,
            after,
        });
        let is = |keywords: &str| can_be_keyword && lists(keywords, word);

        Some(match dialect {
            Dialect::Ruby if starts(&[".", "&."]) && !starts(&[".."]) => Lead::Operator,
            Dialect::Ruby if starts(&["=begin", "=end"]) => Lead::Directive,
            Dialect::Elixir if starts(&["|>"]) => Lead::Alternative,
            Dialect::Elixir if starts(&["when "]) => Lead::Operator,
            Dialect::Elixir if is_elixir_clause(line) => Lead::Case,
            Dialect::Shell if is("esac") => Lead::Clause("case"),
            Dialect::CMake if lists(self.closes_with, &word.to_ascii_lowercase()) => Lead::End,
            Dialect::Make if is("else endif") => Lead::End,
            Dialect::Make if is(MAKE_CONDITIONS) || is("endef") => Lead::Directive,
            Dialect::Make if is_make_definition(line) => Lead::Directive,
            Dialect::Nix if starts(&["'';"]) => Lead::Closer(b'\''),
            Dialect::Nix | Dialect::Haskell if is("in") => Lead::Clause("let"),
            Dialect::Nix | Dialect::Haskell if is("then else") => Lead::Clause("if"),
            Dialect::Haskell if is("where") => Lead::Clause("where"),
            Dialect::Haskell if is("deriving") || starts(&["| ", "= ", "{ "]) => Lead::Alternative,
            Dialect::Haskell if !is("let") => return haskell_lead(line),
            Dialect::Svelte if starts(&["{/", "{:"]) && !starts(&["{/*"]) => Lead::End,
            Dialect::Handlebars if starts(&["{{/", "{{else"]) => Lead::End,
            _ if !word.is_empty() && !can_be_keyword => Lead::Plain,
            _ => return None,
        })
    }

    /// Like [`Self::opens`], for the outline of a whole statement, whose keywords have other uses.
    pub(super) fn opens_statement(&self, dialect: Dialect, text: &[u8]) -> bool {
        if dialect == Dialect::CMake {
            return self.opens(text) || self.opens(&text.to_ascii_lowercase());
        }

        let mut is_open = false;
        for word in words(text).filter(|word| dialect.can_be_keyword(word)) {
            if lists(self.opens_after, word.text) {
                is_open = true;
            } else if lists(self.opens_with, word.text) {
                is_open |= dialect.opens_at(&word);
            } else if lists(self.closes_with, word.text) {
                is_open = false;
            }
        }
        is_open || self.ends_with_opener(text)
    }

    /// Returns whether the language's words make a line start a block that it does not end.
    pub(super) fn opens(&self, line: &[u8]) -> bool {
        if self.opens_with.is_empty() && self.opens_after.is_empty() {
            return false;
        }
        let mut words = line.split(|it| !is_word_byte(*it));
        let is_open = words
            .next()
            .is_some_and(|first| lists(self.opens_with, first) || lists(self.opens_after, first));
        let is_open = words.fold(is_open, |is_open, word| {
            lists(self.opens_after, word) || is_open && !lists(self.closes_with, word)
        });
        is_open || self.ends_with_opener(line)
    }

    /// Returns whether a line ends with a mark that starts a block.
    fn ends_with_opener(&self, line: &[u8]) -> bool {
        let is_mark = |item: &&str| !is_word_byte(item.as_bytes()[0]);
        let mut marks = self.opens_after.split_whitespace().filter(is_mark);
        marks.any(|mark| line.ends_with(mark.as_bytes()))
    }
}

/// Returns whether a line of Elixir starts with a pattern and its arrow.
fn is_elixir_clause(line: &[u8]) -> bool {
    let text = typed_outline(line, "#");
    let Some(arrow) = memmem::find(&text, b"->") else {
        return false;
    };
    let is_closer = matches!(text[0], b')' | b']' | b'}');
    !is_closer && !words(&text[..arrow]).any(|word| lists("fn do end", word.text))
}

/// Returns whether a line of a makefile starts like `name:` or `name =`, as no command does.
fn is_make_definition(line: &[u8]) -> bool {
    let mut tokens = line.split(u8::is_ascii_whitespace);
    let is_target = |name: &[u8]| matches!(name, [first, .., b':'] if !b"@-+#'\"".contains(first));
    let is_assignment = |operator: &[u8]| lists("= := ::= ?= +=", operator);
    tokens.next().is_some_and(is_target) || tokens.next().is_some_and(is_assignment)
}

/// Tells an equation of Haskell from an alternative of a `case`, by the first mark in the line.
fn haskell_lead(line: &[u8]) -> Option<Lead> {
    if matches!(line.first(), Some(b')' | b']' | b'}')) {
        return None;
    }

    let text = typed_outline(line, "--");
    let is_decisive = |token: &&[u8]| lists("= -> :: <- let case", token) || token.contains(&b'\\');
    match text.split(u8::is_ascii_whitespace).find(is_decisive)? {
        b"=" => Some(Lead::Definition),
        b"->" => Some(Lead::Case),
        _ => None,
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
