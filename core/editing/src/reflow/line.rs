//! A line, divided into its comment token, its quotation marks and bullet, and its words.

use alloc::string::String;

use apex_replica::settings::language::Property;
use apex_replica::text::{self, Span};

use super::forms;
use crate::cells::{self, is_blank};
use crate::code::{Class, Code, LOOKAHEAD_COUNT};
use crate::context::Context;
use crate::syntax::Syntax;

/// The kind of text that a line belongs to.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Markdown,
    Commit,
    /// Any other prose.
    Plain,
    Comment,
    String,
    Code,
}

/// The part that a line can have in a paragraph.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Role {
    Verbatim,
    First,
    Any,
}

pub(super) struct Line {
    pub(super) at: Span,
    pub(super) text: String,
    pub(super) kind: Kind,
    pub(super) role: Role,
    pub(super) is_selected: bool,
    /// The length in bytes of the comment token with its indentation, or 0 without one.
    pub(super) token_len: usize,
    /// The length in bytes of everything before the first word.
    pub(super) prefix_len: usize,
}

impl Line {
    pub(super) fn token(&self) -> &str {
        &self.text[..self.token_len]
    }

    pub(super) fn prefix(&self) -> &str {
        &self.text[..self.prefix_len]
    }

    /// Returns the indentation, quotation marks and bullet after the token.
    pub(super) fn marks(&self) -> &str {
        &self.text[self.token_len..self.prefix_len]
    }

    /// Returns the marks and the words.
    pub(super) fn content(&self) -> &str {
        self.text[self.token_len..].trim_matches(is_blank)
    }

    pub(super) fn body(&self) -> &str {
        self.text[self.prefix_len..].trim_end_matches(is_blank)
    }

    /// Returns the spaces and tabs after the token.
    pub(super) fn indentation(&self) -> &str {
        let marks = self.marks();
        &marks[..marks.len() - marks.trim_start_matches(is_blank).len()]
    }

    pub(super) fn quote_count(&self) -> usize {
        self.marks().matches('>').count()
    }

    pub(super) fn has_bullet(&self) -> bool {
        !self.marks().chars().all(is_margin)
    }

    /// Returns whether the line is indented below a field such as `@param`.
    pub(super) fn hangs_from(&self, first: &Self) -> bool {
        first.body().starts_with(['@', ':']) && self.prefix_len > first.prefix_len
    }

    /// Returns the prefix of the lines that continue this one. They align with a list item's text,
    /// and are indented by four spaces in a footnote.
    pub(super) fn continuation(&self) -> String {
        let (marks, padding) = match self.marks().split_once("[^") {
            Some((before, _)) => (before, "    "),
            None => (self.marks(), ""),
        };
        [
            self.token(),
            &marks.replace(|c| !is_margin(c), " "),
            padding,
        ]
        .concat()
    }

    pub(super) fn words(&self) -> impl Iterator<Item = (Span, &str)> {
        let mut q = self.at.q0 + text::count(self.prefix());
        let pieces = self.body().split(is_blank).map(move |word| {
            let at = Span::new(q, q + text::count(word));
            q = at.q1 + 1;
            (at, word)
        });
        pieces.filter(|(at, _)| !at.is_empty())
    }
}

/// Reads the lines around the selections.
pub(super) struct LineReader<'a> {
    cx: &'a Context<'a>,
    /// The kind of the lines outside comments and strings.
    pub(super) kind: Kind,
    syntax: Option<Syntax<'a>>,
    code: Option<Code>,
}

impl<'a> LineReader<'a> {
    pub(super) fn new(cx: &'a Context<'a>) -> Self {
        let syntax = Syntax::of(cx);
        let kind = if cx.settings.has(Property::Fences) && cx.markdown.is_some() {
            Kind::Markdown
        } else if cx.language_name() == Some("git-commit") {
            Kind::Commit
        } else if syntax.is_none_or(|it| it.has(Property::Prose)) {
            Kind::Plain
        } else {
            Kind::Code
        };
        let read = |syntax| Code::at_selections(cx, syntax, LOOKAHEAD_COUNT);
        let code = syntax.filter(|_| kind == Kind::Code).map(read);
        Self {
            cx,
            kind,
            syntax,
            code,
        }
    }

    pub(super) fn read(&self, number: u64) -> Line {
        let at = cells::line(&self.cx.text, number);
        let text = self.cx.text.slice(at);
        let (kind, content) = self.classify(at, &text);
        let body = content.trim_start_matches(is_margin);
        let selects = |span: Span| !span.is_empty() && span.q1 > at.q0;
        Line {
            at,
            kind,
            role: Role::Any,
            is_selected: self
                .cx
                .selections
                .touching(at)
                .iter()
                .any(|it| selects(it.span())),
            token_len: text.len() - content.len(),
            prefix_len: text.len() - body.len() + forms::bullet_len(body),
            text,
        }
    }

    /// Returns a line's kind, and its text after any comment token.
    fn classify<'t>(&self, at: Span, line: &'t str) -> (Kind, &'t str) {
        let trimmed = line.trim_start_matches(is_blank);
        match self.enclosing(at.q0) {
            Some((Class::String, _)) => (Kind::String, line),
            // A comment's last line can go on with code.
            Some((Class::Comment, end)) if cells::skip_blanks(&self.cx.text, end) < at.q1 => {
                (Kind::Code, line)
            }
            Some((Class::Comment, _)) => {
                let is_apart = |rest: &&str| rest.chars().next().is_none_or(is_blank);
                let rest = trimmed.strip_prefix('*').filter(is_apart);
                (Kind::Comment, rest.unwrap_or(line))
            }
            None => match self.strip_token(trimmed) {
                Some(rest) => (Kind::Comment, rest),
                None => (self.kind, line),
            },
        }
    }

    /// Returns the class and the end of the string or comment around a position.
    fn enclosing(&self, q: u64) -> Option<(Class, u64)> {
        let code = self.code.as_ref()?;
        let region = code.region_around(code.index(q)?)?;
        Some((region.class, code.position(region.end)))
    }

    /// Removes a line comment's token, with the repetitions or `!` that make it a doc comment.
    fn strip_token<'t>(&self, line: &'t str) -> Option<&'t str> {
        let token = match self.syntax.map(Syntax::comment_marks) {
            _ if matches!(self.kind, Kind::Markdown | Kind::Commit) => return None,
            Some(Some([token, ""])) => token,
            Some(_) => return None,
            None if line.starts_with('#') => "#",
            None => "//",
        };
        let is_comment =
            line.starts_with(token) && !line.starts_with("#!") && !line.starts_with("#[");
        is_comment.then(|| line.trim_start_matches(|c| token.contains(c) || c == '!'))
    }
}

const fn is_margin(c: char) -> bool {
    is_blank(c) || c == '>'
}
