//! Reads a pattern in the syntax of `Grep`, which is that of the `regex` crate.
//!
//! `Grep` searches one line at a time. To give the same matches in a whole buffer, classes are
//! kept from matching a line ending by accident: `\s+$` must not delete blank lines.

use std::convert::Infallible;

use apex_replica::sam::regexp::RegexpError;
use apex_replica::sort::Sort;
use regex_syntax::ast::{self, AssertionKind, Ast, ClassSetItem, RepetitionKind};
use regex_syntax::hir::{Hir, Look};

use super::switches::{Switch, Switches};

/// Why a query cannot be searched for.
#[derive(Debug, thiserror::Error)]
pub(super) enum PatternError {
    #[error(transparent)]
    Malformed(#[from] RegexpError),
    #[error("{text}: {cause}")]
    Rejected { text: String, cause: String },
    #[error("the pattern is too large; use smaller repetition counts")]
    TooLarge,
    #[error("sam's syntax has no whole words; turn that switch off")]
    NoWords,
}

#[derive(Debug)]
pub(super) struct Parsed {
    pub(super) hir: Hir,
    /// Whether the pattern mentions a CR, which is then an ordinary character.
    pub(super) names_cr: bool,
    /// Whether it has a quantifier such as `*+`, which other engines read as possessive.
    pub(super) looks_possessive: bool,
}

/// Parses a pattern. By default it ignores case if it has literal characters, but no capital.
pub(super) fn parse(source: &str, switches: Switches) -> Result<Parsed, PatternError> {
    let tree = ast::parse::Parser::new().parse(source);
    let tree = tree.map_err(|error| explain(&error.into()))?;
    let Ok(survey) = ast::visit(&tree, Survey::default());

    let ignores_case = survey.has_literal && !survey.has_capital && !switches.has(Switch::Case);
    let mut hir = regex_syntax::ParserBuilder::new()
        .multi_line(true)
        .case_insensitive(ignores_case)
        .build()
        .parse(&survey.confine(source))
        .map_err(|error| explain(&error))?;

    if switches.has(Switch::Word) {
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

pub(super) fn explain(error: &regex_syntax::Error) -> PatternError {
    let rejected = |pattern: &str, at: &ast::Span, cause: String| PatternError::Rejected {
        text: match &pattern[at.start.offset..at.end.offset] {
            "" => "invalid pattern".into(),
            text => text.into(),
        },
        cause,
    };
    match error {
        regex_syntax::Error::Parse(error) => match error.kind() {
            ast::ErrorKind::GroupUnclosed => RegexpError::UnmatchedOpen.into(),
            ast::ErrorKind::GroupUnopened => RegexpError::UnmatchedClose.into(),
            ast::ErrorKind::ClassUnclosed => RegexpError::BadClass.into(),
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
        other => PatternError::Rejected {
            text: "invalid pattern".into(),
            cause: other.to_string(),
        },
    }
}

/// What a pattern's syntax tree contains.
#[derive(Default)]
#[expect(clippy::struct_excessive_bools, reason = "the facts are independent")]
struct Survey {
    has_literal: bool,
    has_capital: bool,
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
        self.has_literal = true;
        self.has_capital |= literal.c.is_uppercase();
        self.names_cr |= literal.c == '\r';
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
