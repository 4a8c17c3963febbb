//! The marks that start a line of a comment, a list or a quotation. A new line repeats them, and
//! joining lines removes them.

pub(super) mod nesting;

use alloc::format;
use alloc::string::String;
use core::cell::OnceCell;

use apex_replica::selection::Selection;
use apex_replica::settings::language::Property;
use apex_replica::text::reader::Reader;
use apex_replica::text::{self, Span};

use super::cells::{is_blank, skip_blanks, skip_blanks_back};
use super::code::{Class, Code, LOOKAHEAD_COUNT, Region};
use super::context::Context;
use super::planning::Builder;
use super::syntax::Syntax;

/// The setting that turns the repetition `on` or `off`.
const SETTING: &str = "continue";
/// How many characters at the start of a line are examined.
const HEAD_COUNT_MAX: usize = 128;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    LineComment,
    /// The `/*` of a block comment.
    Opener,
    /// The `*` of its further lines.
    Star,
    Quotation,
    Item,
}

struct Prefix {
    kind: Kind,
    /// The marks with the blanks before and after them.
    own: String,
    /// The same for the line below.
    next: String,
}

/// Reads the prefixes of many lines. It scans the code only for a line that looks like a comment.
pub(super) struct Prefixes<'a> {
    cx: &'a Context<'a>,
    reader: Reader<'a>,
    syntax: OnceCell<Option<Syntax<'a>>>,
    code: OnceCell<Code>,
}

impl<'a> Prefixes<'a> {
    pub(super) const fn new(cx: &'a Context<'a>) -> Self {
        Self {
            cx,
            reader: Reader::new(&cx.text),
            syntax: OnceCell::new(),
            code: OnceCell::new(),
        }
    }

    /// Returns `None` unless new lines repeat prefixes.
    pub(super) fn for_typing(cx: &'a Context<'a>) -> Option<Self> {
        cx.indents_with(SETTING).then(|| Self::new(cx))
    }

    /// Replaces a selection with a line break and a prefix, if it follows one.
    pub(super) fn break_line(&self, out: &mut Builder, selection: Selection) -> Option<Selection> {
        let text = &self.cx.text;
        let at = selection.span();
        let line = self.reader.line_content(at.q0);
        let prefix = self.read(line)?;
        if at.q0 < line.q0 + text::count(prefix.own.trim_end()) || at.q1 > line.q1 {
            return None;
        }
        let rest = skip_blanks(text, at.q1);
        let is_closed = || {
            self.comment_around(at.q0).is_none() || text.chars_from(rest).take(2).eq("*/".chars())
        };
        if matches!(prefix.kind, Kind::Opener | Kind::Star) && is_closed() {
            return None;
        }
        // A comment that was typed in front of code runs into it without a blank.
        let is_in_word = || {
            let around = [
                self.reader.chars_before(at.q0).next(),
                text.chars_from(at.q1).next(),
            ];
            around
                .iter()
                .all(|c| c.is_some_and(|c| c.is_ascii_graphic()))
        };
        let has_words = at.q0 > line.q0 + text::count(&prefix.own);
        if prefix.kind == Kind::LineComment && has_words && is_in_word() {
            return None;
        }
        // In Markdown, blanks at the end of a line force a break.
        let start = match prefix.kind {
            Kind::Item | Kind::Quotation => at.q0,
            Kind::LineComment | Kind::Opener | Kind::Star => skip_blanks_back(text, at.q0),
        };
        let new = [self.cx.ending(at.q0).as_str(), &prefix.next].concat();
        Some(out.insert(selection.with_span(Span::new(start, rest)), new))
    }

    /// Removes a prefix that nothing was typed after.
    pub(super) fn end(&self, out: &mut Builder, cursor: Selection) -> Option<Selection> {
        let (line, prefix) = self.unused(cursor)?;
        let kept = match prefix.kind {
            Kind::Item => prefix
                .own
                .rfind("> ")
                .map_or("", |at| &prefix.own[..at + 2]),
            Kind::LineComment | Kind::Quotation => split_blanks(&prefix.own).0,
            Kind::Opener | Kind::Star => return None,
        };
        let removed = Span::new(line.q0 + text::count(kept), line.q1);
        Some(out.insert(cursor.with_span(removed), ""))
    }

    /// Types a slash directly after the star of an empty line, where it closes the comment.
    pub(super) fn close(&self, out: &mut Builder, cursor: Selection) -> Option<Selection> {
        if let Some(extra) = self.second_star(cursor) {
            return Some(out.insert(cursor.with_span(extra), "/"));
        }

        let (line, _) = self
            .unused(cursor)
            .filter(|(_, it)| it.kind == Kind::Star)?;
        let code = self.code()?;
        let comment = self.comment_around(line.q1)?;
        // An open comment seems to last until the end of the next one.
        let rest = &code.bytes[code.index(line.q1)?..comment.end];
        let is_open = comment.mark_lens[1] == 0 || rest.windows(2).any(|it| it == b"/*");
        let blanks = Span::new(skip_blanks_back(&self.cx.text, line.q1), line.q1);
        is_open.then(|| out.insert(cursor.with_span(blanks), "/"))
    }

    /// Returns the star before a cursor, with the blanks before it, if nothing else was typed after
    /// the star that [`Self::break_line`] supplied.
    fn second_star(&self, cursor: Selection) -> Option<Span> {
        let line = self.reader.line_content(cursor.head);
        let follows_star = self.reader.chars_before(cursor.head).next() == Some('*');
        if cursor.span() != Span::at(line.q1) || !follows_star {
            return None;
        }

        let prefix = self.read(line)?;
        let is_alone = prefix.kind == Kind::Star && text::count(&prefix.own) + 1 == line.len();
        is_alone.then(|| Span::new(skip_blanks_back(&self.cx.text, line.q1 - 1), line.q1))
    }

    /// Returns the prefix for a new line above that of a position.
    pub(super) fn above(&self, q: u64) -> Option<String> {
        let prefix = self.read(self.reader.line_content(q))?;
        (prefix.kind != Kind::Opener).then(|| unchecked(&prefix.own))
    }

    /// Returns where the text of the line at `start` begins, for joining it to the line above.
    pub(super) fn joined_from(&self, start: u64) -> u64 {
        let above = self
            .reader
            .line_content(self.cx.text.align(start.saturating_sub(1)));
        let is_repeated = |prefix: &Prefix| match prefix.kind {
            Kind::LineComment | Kind::Star => self.comment_around(above.q1).is_some(),
            Kind::Quotation => self.read(above).is_some_and(|it| it.own.contains('>')),
            Kind::Opener | Kind::Item => false,
        };
        let prefix = self
            .read(self.reader.line_content(start))
            .filter(is_repeated);
        skip_blanks(
            &self.cx.text,
            start + prefix.map_or(0, |it| text::count(&it.own)),
        )
    }

    /// Returns the line that ends at a cursor, if it is as [`Self::break_line`] leaves it.
    fn unused(&self, cursor: Selection) -> Option<(Span, Prefix)> {
        let line = self.reader.line_content(cursor.head);
        let follows_blank = self
            .reader
            .chars_before(cursor.head)
            .next()
            .is_some_and(is_blank);
        if cursor.span() != Span::at(line.q1) || !follows_blank {
            return None;
        }
        let prefix = self.read(line)?;
        (text::count(&prefix.own) == line.len()).then_some((line, prefix))
    }

    fn read(&self, line: Span) -> Option<Prefix> {
        let head = || {
            let chars = self.reader.chars_from(line.q0).take(HEAD_COUNT_MAX);
            chars.take_while(|c| !matches!(c, '\r' | '\n'))
        };
        head()
            .find(|c| !is_blank(*c))
            .filter(|c| !c.is_alphabetic())?;
        let syntax = self.syntax()?;
        let head: String = head().collect();
        let has_lists =
            || syntax.has(Property::Prose) && !syntax.has(Property::Tags) && !syntax.is_embedded;
        let comment = self.of_comment(syntax, line.q0, &head);
        comment.or_else(|| of_prose(&head).filter(|_| has_lists()))
    }

    fn of_comment(&self, syntax: Syntax<'_>, start: u64, head: &str) -> Option<Prefix> {
        let (margin, rest) = split_blanks(head);
        let (kind, mark) = comment_mark(syntax, rest)?;
        let code = self.code()?;
        let index = code.index(start)? + margin.len();
        let region = code
            .region_of(index)
            .filter(|it| it.class == Class::Comment)?;
        let is_genuine = match kind {
            Kind::Star => code.bytes[region.start..].starts_with(b"/*"),
            _ => region.start == index && region.spans_lines == (kind == Kind::Opener),
        };
        let (gap, words) = split_blanks(&rest[mark.len()..]);
        let own = [margin, mark, gap].concat();
        let next = match kind {
            Kind::Opener => format!("{margin} * "),
            _ if gap.is_empty() && words.is_empty() => format!("{own} "),
            _ => own.clone(),
        };
        is_genuine.then_some(Prefix { kind, own, next })
    }

    fn comment_around(&self, q: u64) -> Option<Region> {
        let code = self.code()?;
        let region = code.region_around(code.index(q)?)?;
        (region.class == Class::Comment).then_some(region)
    }

    fn syntax(&self) -> Option<Syntax<'a>> {
        let find = || Syntax::of(self.cx).filter(|_| self.cx.is_source());
        *self.syntax.get_or_init(find)
    }

    fn code(&self) -> Option<&Code> {
        let syntax = self.syntax()?;
        let scan = || Code::at_selections(self.cx, syntax, LOOKAHEAD_COUNT);
        Some(self.code.get_or_init(scan))
    }
}

/// Returns what looks like a comment's mark at the start of a text.
fn comment_mark<'t>(syntax: Syntax<'_>, text: &'t str) -> Option<(Kind, &'t str)> {
    match (syntax.comment_marks()?, text.as_bytes()) {
        (_, [b'#', b'!', ..]) => None,
        (_, [b'/', b'*', ..]) => Some((Kind::Opener, "/*")),
        (_, [b'*'] | [b'*', b' ' | b'\t', ..]) => Some((Kind::Star, "*")),
        ([token, ""], _) if text.starts_with(token) => {
            let words = text.trim_start_matches(|c| token.contains(c) || c == '!');
            let mark = &text[..text.len() - words.len()];
            // A doc comment has a longer mark, and a ruler a much longer one.
            (mark.len() <= token.len() + 2).then_some((Kind::LineComment, mark))
        }
        _ => None,
    }
}

/// Splits a line into its margin with any marks of quotation, a possible bullet, and the rest.
fn split_item(line: &str) -> (&str, &str, &str) {
    let rest = line.trim_start_matches(|c| is_blank(c) || c == '>');
    let (bullet, after) = rest.split_at(rest.find(is_blank).unwrap_or(0));
    (&line[..line.len() - rest.len()], bullet, after)
}

fn of_prose(head: &str) -> Option<Prefix> {
    let (margin, bullet, after) = split_item(head);
    let is_ruler = after.split_whitespace().all(|it| it == bullet) && !after.trim().is_empty();
    let Some(next) = next_bullet(bullet).filter(|_| !is_ruler) else {
        return margin.contains('>').then(|| Prefix {
            kind: Kind::Quotation,
            own: margin.into(),
            next: margin.into(),
        });
    };
    let (gap, words) = split_blanks(after);
    let mut boxes = ["[ ] ", "[x] ", "[X] "].into_iter();
    let check_box = boxes.find(|it| words.starts_with(it)).unwrap_or("");
    Some(Prefix {
        kind: Kind::Item,
        own: [margin, bullet, gap, check_box].concat(),
        next: [margin, &next, gap, &unchecked(check_box)].concat(),
    })
}

fn next_bullet(bullet: &str) -> Option<String> {
    if matches!(bullet, "-" | "*" | "+") {
        return Some(bullet.into());
    }
    // A longer number is more likely a year that ends a sentence.
    let digits = bullet.strip_suffix(['.', ')']).filter(|it| it.len() <= 3)?;
    let number = digits.parse::<u16>().ok()? + 1;
    Some(format!("{number}{}", &bullet[digits.len()..]))
}

fn unchecked(prefix: &str) -> String {
    prefix.replace(['x', 'X'], " ")
}

fn split_blanks(text: &str) -> (&str, &str) {
    text.split_at(text.len() - text.trim_start_matches(is_blank).len())
}
