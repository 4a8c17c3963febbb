//! Reads a pattern in the syntax of `Grep`, which is that of the `regex` crate.
//!
//! `Grep` searches one line at a time. To give the same matches in a whole buffer, classes are
//! kept from matching a line ending by accident: `\s+$` must not delete blank lines.

use alloc::borrow::ToOwned;
use alloc::string::{String, ToString};
use alloc::vec;
use alloc::vec::Vec;
use core::convert::Infallible;

use regex_syntax::ast::{self, AssertionKind, Ast, ClassSetItem, RepetitionKind};
use regex_syntax::hir::{Hir, Look};

use crate::sam::regexp::error::RegexpError;
use crate::sort::Sort;

/// The switches of a search.
#[derive(Clone, Copy, Debug, Default)]
pub struct Options {
    /// Whether case is ignored where the pattern has no `(?-i)`.
    pub ignores_case: bool,
    /// Whether a match must not continue a word at either end.
    pub is_whole_word: bool,
}

/// A pattern that is ready to be compiled.
#[derive(Debug)]
pub struct Parsed {
    /// Its meaning.
    pub hir: Hir,
    /// Whether the pattern asks for a CR, which is then an ordinary character.
    pub names_cr: bool,
    /// Whether it has a quantifier such as `*+`, which other engines read as possessive.
    pub looks_possessive: bool,
}

/// Parses a pattern.
///
/// # Errors
/// The pattern is malformed, or has a part that is not supported.
pub fn parse(source: &str, options: Options) -> Result<Parsed, RegexpError> {
    let tree = ast::parse::Parser::new().parse(source);
    let tree = tree.map_err(|error| explain(&error.into()))?;
    let Ok(survey) = ast::visit(&tree, Survey::default());

    let mut hir = regex_syntax::ParserBuilder::new()
        .multi_line(true)
        .case_insensitive(options.ignores_case)
        .build()
        .parse(&survey.confine(source))
        .map_err(|error| explain(&error))?;

    if options.is_whole_word {
        // Unlike `\b`, these also hold beside punctuation at the pattern's ends.
        let start = Hir::look(Look::WordStartHalfUnicode);
        let end = Hir::look(Look::WordEndHalfUnicode);
        hir = Hir::concat(vec![start, hir, end]);
    }
    Ok(Parsed {
        hir,
        names_cr: survey.names_cr,
        looks_possessive: survey.looks_possessive,
    })
}

/// Converts an error of the parser to one that says what to write instead.
#[must_use]
pub fn explain(error: &regex_syntax::Error) -> RegexpError {
    let rejected = |pattern: &str, at: &ast::Span, cause: String| RegexpError::Rejected {
        text: match &pattern[at.start.offset..at.end.offset] {
            "" => "invalid pattern".into(),
            text => text.into(),
        },
        cause,
    };
    match error {
        regex_syntax::Error::Parse(error) => match error.kind() {
            ast::ErrorKind::GroupUnclosed => RegexpError::UnmatchedOpen,
            ast::ErrorKind::GroupUnopened => RegexpError::UnmatchedClose,
            ast::ErrorKind::ClassUnclosed => RegexpError::BadClass,
            ast::ErrorKind::UnsupportedLookAround => {
                let cause = "look-around is not supported".into();
                rejected(error.pattern(), error.span(), cause)
            }
            ast::ErrorKind::RepetitionCountUnclosed
            | ast::ErrorKind::RepetitionCountDecimalEmpty => {
                let cause = "a count looks like {2} or {2,5}; write \\{ for a brace".into();
                rejected(error.pattern(), error.span(), cause)
            }
            kind => rejected(error.pattern(), error.span(), kind.to_string()),
        },
        regex_syntax::Error::Translate(error) => {
            rejected(error.pattern(), error.span(), error.kind().to_string())
        }
        other => RegexpError::Rejected {
            text: "invalid pattern".into(),
            cause: other.to_string(),
        },
    }
}

/// What a pattern's syntax tree contains.
#[derive(Default)]
struct Survey {
    has_line_anchor: bool,
    names_cr: bool,
    looks_possessive: bool,
    /// Classes such as `[^a]`, which never match a line ending.
    negated: Vec<ast::Span>,
    /// Classes such as `\s`, which match one only in a pattern without `^` and `$`.
    named: Vec<ast::Span>,
}

impl Survey {
    fn add_literal(&mut self, literal: &ast::Literal) {
        // `[^\r\n]` does not ask for a CR, so a `$` after it must still match before a CRLF.
        let last_negated = self.negated.last();
        let is_excluded = last_negated.is_some_and(|class| literal.span.end <= class.end);
        self.names_cr |= literal.c == '\r' && !is_excluded;
    }

    /// Returns the pattern with the newline subtracted from the classes that must not match it.
    fn confine(&self, source: &str) -> String {
        let named = if self.has_line_anchor {
            &self.named[..]
        } else {
            &[]
        };
        let mut insertions: Vec<_> = (self.negated.iter().chain(named))
            .flat_map(|at| [(at.start.offset, "["), (at.end.offset, r"--\n]")])
            .collect();
        // Where two classes meet, the first is closed before the second is opened.
        insertions.order_by_key(|(offset, text)| (*offset, *text == "["));
        let mut confined = source.to_owned();
        for (offset, text) in insertions.into_iter().rev() {
            confined.insert_str(offset, text);
        }
        confined
    }
}

impl ast::Visitor for Survey {
    type Output = Self;
    type Err = Infallible;

    fn finish(self) -> Result<Self, Infallible> {
        Ok(self)
    }

    fn visit_pre(&mut self, node: &Ast) -> Result<(), Infallible> {
        match node {
            Ast::Literal(literal) => self.add_literal(literal),
            Ast::Assertion(assertion) => {
                self.has_line_anchor |= matches!(
                    assertion.kind,
                    AssertionKind::StartLine | AssertionKind::EndLine
                );
            }
            Ast::ClassBracketed(class) if class.negated => self.negated.push(class.span),
            Ast::ClassPerl(_) | Ast::ClassUnicode(_) => self.named.push(*node.span()),
            Ast::Repetition(outer) => {
                self.looks_possessive |= outer.op.kind == RepetitionKind::OneOrMore
                    && matches!(*outer.ast, Ast::Repetition(_));
            }
            _ => {}
        }
        Ok(())
    }

    fn visit_class_set_item_pre(&mut self, item: &ClassSetItem) -> Result<(), Infallible> {
        match item {
            ClassSetItem::Literal(literal) => self.add_literal(literal),
            ClassSetItem::Range(range) => {
                self.add_literal(&range.start);
                self.add_literal(&range.end);
            }
            ClassSetItem::Ascii(class) => self.named.push(class.span),
            _ => {}
        }
        Ok(())
    }
}
