//! Finds the string or comment that starts at a position in code.

use alloc::boxed::Box;

use crate::forms::{Form, Forms, Kind, LINE_STRING};
use crate::properties::Properties;
use crate::reading::Reading;
use crate::regex;
use crate::region::{Class, Region};
use crate::words::{is_line_end, is_word_byte};

/// How far a local reading looks for the end of a here-document.
pub(crate) const HEREDOC_LEN_MAX: usize = 16_384;
/// How far a local reading looks for the end of `${`.
const INTERPOLATION_LEN_MAX: usize = 256;
/// Bounds the recursion for templates within templates.
const NESTING_DEPTH_MAX: usize = 32;
/// How far the end of a regular expression is looked for if it must have one. Otherwise each
/// slash of a long line could cost a search to its end.
const REGEX_LEN_MAX: usize = 1024;

/// A character literal that starts with a backslash.
const ESCAPED_CHARACTER: Form<'static> = Form {
    kind: Kind::Short,
    open: b"'",
    close: b"'",
};

/// The rules of a language. Equal lexers find the same regions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lexer {
    pub(crate) forms: Forms,
    starts: [bool; 256],
    prefixes: Box<[u8]>,
    has_char_literals: bool,
    has_regex_literals: bool,
    pub(crate) has_heredocs: bool,
    pub(crate) reading: Reading,
}

impl Lexer {
    /// Returns the lexer of a language.
    #[must_use]
    pub fn new(properties: &Properties<'_>, reading: Reading) -> Self {
        let forms = Forms::new(properties, reading);

        let mut starts = [false; 256];
        starts[usize::from(b'\'')] = properties.has_char_literals;
        starts[usize::from(b'/')] = properties.has_regex_literals;
        starts[usize::from(b'<')] = properties.has_heredocs;
        starts[usize::from(b'\n')] = properties.has_heredocs;
        for form in forms.iter() {
            starts[usize::from(form.open[0])] = true;
        }

        Self {
            forms,
            starts,
            prefixes: properties.string_prefixes.as_bytes().into(),
            has_char_literals: properties.has_char_literals,
            has_regex_literals: properties.has_regex_literals,
            has_heredocs: properties.has_heredocs,
            reading,
        }
    }

    /// Returns for each byte whether it can start or announce a region.
    #[must_use]
    pub const fn starts(&self) -> &[bool; 256] {
        &self.starts
    }

    /// Returns how far beyond the end of a line the text can decide what is in that line, in a
    /// local reading.
    #[must_use]
    pub const fn reach(&self) -> usize {
        if self.has_heredocs {
            HEREDOC_LEN_MAX
        } else {
            0
        }
    }

    /// Returns whether any quoted string can span lines.
    #[must_use]
    pub fn has_long_strings(&self) -> bool {
        let mut forms = self.forms.iter();
        forms.any(|form| form.class() == Class::String && form.spans_lines())
    }

    /// Returns the region that starts at an offset in code, unless it is a here-document. `depth`
    /// counts the templates that the code is in.
    pub(crate) fn region(&self, text: &[u8], start: usize, depth: usize) -> Option<Region> {
        if !self.starts[usize::from(text[start])] {
            return None;
        }

        // A stray quote or slash would otherwise hide the rest of its line, with the start of a
        // long string or the end of an interpolation.
        let must_close = self.reading == Reading::Cautious || depth > 0;

        if let Some((_, form)) = self.form_at(text, start) {
            let region = self.enclosed(form, text, start, depth);
            let is_stray = form.kind == Kind::Short && must_close && !region.is_closed();
            return (!is_stray).then_some(region);
        }

        match text[start..] {
            [b'/', ..] if self.has_regex_literals && must_close => {
                let near = &text[..text.len().min(start + 1 + REGEX_LEN_MAX)];
                regex::at_slash(near, start).filter(Region::is_closed)
            }
            [b'/', ..] if self.has_regex_literals => regex::at_slash(text, start),
            [b'\'', ..] if !self.has_char_literals || is_escaped(&text[..start]) => None,
            [b'\'', b'\\', ..] if !must_close => {
                Some(self.enclosed(ESCAPED_CHARACTER, text, start, depth))
            }
            [b'\'', ..] => char_literal(text, start),
            _ => None,
        }
    }

    /// Returns the form that opens at an offset in code, and its index.
    pub(crate) fn form_at(&self, text: &[u8], start: usize) -> Option<(usize, Form<'_>)> {
        let (before, rest) = text.split_at(start);
        self.forms.iter().enumerate().find(|(_, form)| {
            form.open[0] == rest[0]
                && rest.starts_with(form.open)
                && self.fits(before, form.open, &rest[form.open.len()..])
                && !is_escaped(before)
        })
    }

    /// Rules out the other uses of a mark, as in `$#`, `it's`, `http://` and `REMARK`.
    fn fits(&self, before: &[u8], mark: &[u8], after: &[u8]) -> bool {
        if mark == b"#" {
            let is_in_word = |last: &u8| is_word_byte(*last) || b"${".contains(last);
            return !before.last().is_some_and(is_in_word);
        }
        if self.reading == Reading::Cautious {
            // Its caller may not know whether the language is Zig.
            return mark != LINE_STRING.as_bytes() || is_at_margin(before);
        }

        let is_word = |byte: Option<&u8>| byte.is_some_and(|byte| is_word_byte(*byte));
        let can_continue_word = mark == b"'" || is_word(mark.first());
        let continues_word = can_continue_word && !self.ends_in_prefix(before);
        let starts_word = is_word(mark.last()) && is_word(after.first());
        let is_in_url = mark == b"//" && before.ends_with(b":");
        !continues_word && !starts_word && !is_in_url
    }

    /// Returns whether the word at the end of a text is empty, or can precede a quote.
    fn ends_in_prefix(&self, before: &[u8]) -> bool {
        let word = before.iter().rev().take_while(|byte| is_word_byte(**byte));
        word.enumerate()
            .all(|(index, letter)| index < 2 && self.prefixes.contains(letter))
    }

    /// Returns the region of a form that opens at an offset.
    fn enclosed(&self, form: Form<'_>, text: &[u8], start: usize, depth: usize) -> Region {
        let mut region = self.remainder(form, text, start + form.open.len(), depth);
        region.start = start;
        region.mark_lens[0] = form.open.len();
        region
    }

    /// Returns the rest of a form that is open at an offset.
    pub(crate) fn remainder(
        &self,
        form: Form<'_>,
        text: &[u8],
        start: usize,
        depth: usize,
    ) -> Region {
        let spans_lines = form.spans_lines();
        let has_escapes = form.has_escapes();
        let is_template = has_escapes && form.open == b"`" && depth < NESTING_DEPTH_MAX;
        let closer = form.close.first().copied();

        let mut at = start;
        let mut close_len = 0;
        while let Some(&byte) = text.get(at) {
            if Some(byte) == closer && text[at..].starts_with(form.close) {
                close_len = form.close.len();
                break;
            }

            at = match byte {
                b'\n' | b'\r' if !spans_lines && is_line_end(&text[at..]) => break,
                b'\\' if has_escapes && text[at..].starts_with(b"\\\r\n") => at + 3,
                b'\\' if has_escapes => at + 2,
                b'$' if is_template && text[at..].starts_with(b"${") => {
                    self.skip_interpolation(text, at + "${".len(), depth)
                }
                _ => at + 1,
            };
        }

        Region {
            class: form.class(),
            start,
            end: text.len().min(at + close_len),
            mark_lens: [0, close_len],
            spans_lines,
        }
    }

    /// Returns the offset at which a template continues, given the one after its `${`.
    fn skip_interpolation(&self, text: &[u8], start: usize, depth: usize) -> usize {
        // Only the outermost template may read the same text twice, or the time would be
        // exponential in the depth.
        if self.reading != Reading::Local || depth > 0 {
            let end = self.interpolation_end(text, start, depth + 1);
            return end.unwrap_or(text.len());
        }

        // An interpolation that is being typed has no end, and counts as text.
        let near = text[start..].iter().take(INTERPOLATION_LEN_MAX);
        let len = near.take_while(|byte| **byte != b'\n').count();
        let end = self.interpolation_end(&text[..start + len], start, depth + 1);
        end.unwrap_or(start)
    }

    /// Returns the offset after the brace that closes an interpolation.
    fn interpolation_end(&self, text: &[u8], mut at: usize, depth: usize) -> Option<usize> {
        let mut open_count = 1_usize;
        while open_count > 0 {
            let byte = *text.get(at)?;
            if let Some(region) = self.region(text, at, depth) {
                at = region.end;
                continue;
            }

            match byte {
                b'{' => open_count += 1,
                b'}' => open_count -= 1,
                _ => {}
            }
            at += 1;
        }
        Some(at)
    }
}

/// Returns the complete character literal at a quote, such as `'é'`, `'\''` or `'\u{e9}'`.
fn char_literal(text: &[u8], start: usize) -> Option<Region> {
    let inside = &text[start + 1..];
    let closed_after = |len: usize| (inside.get(len) == Some(&b'\'')).then_some(len);

    let escape_len = match inside {
        [b'\\', letter, digits @ ..] if *letter != b'\n' => {
            let is_digit = |byte: &&u8| is_word_byte(**byte) || b"{}".contains(byte);
            closed_after(2 + digits.iter().take_while(is_digit).count())
        }
        _ => None,
    };
    // In Ada, `'\'` is a backslash.
    let len = escape_len.or_else(|| {
        let first = inside.first().filter(|byte| **byte != b'\n')?;
        let utf8_len = first.leading_ones().max(1);
        closed_after(utf8_len as usize)
    })?;

    Some(Region {
        class: Class::String,
        start,
        end: start + len + "''".len(),
        mark_lens: [1, 1],
        spans_lines: false,
    })
}

/// Returns whether a text ends in a backslash that is not itself escaped.
fn is_escaped(before: &[u8]) -> bool {
    let backslashes = before.iter().rev().take_while(|byte| **byte == b'\\');
    backslashes.count() % 2 == 1
}

/// Returns whether the last line of a text is blank.
fn is_at_margin(before: &[u8]) -> bool {
    let last = before.iter().rfind(|byte| !b" \t".contains(byte));
    last.is_none_or(|byte| *byte == b'\n')
}
