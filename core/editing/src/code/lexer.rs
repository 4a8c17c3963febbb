//! Finds the strings and comments of a text from the marks of its language.

use alloc::vec::Vec;

use apex_replica::settings::language::Property;
use apex_replica::sort::Sort;
use memchr::{memchr, memchr2};

use crate::syntax::Syntax;

/// The characters after which a slash starts a regular expression.
const BEFORE_REGEX: &[u8] = b"(,=:[!&|?{;";
/// How far the end of a here-document is looked for.
const HEREDOC_LEN_MAX: usize = 16_384;
/// How far the end of `${` is looked for.
const INTERPOLATION_LEN_MAX: usize = 256;
/// How far both are looked for when a whole text is read.
const WHOLE_LEN_MAX: usize = 1 << 20;

/// How much of a text is read, which decides how far the lexer looks ahead.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Reading {
    /// The surroundings of a key, where the text may be unfinished.
    Local,
    Whole,
    /// Ordinary quotes can span lines too, unless the language's properties rule that out.
    WholeWithLongQuotes,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Class {
    String,
    Comment,
}

/// A string or comment, as indices into the text.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Region {
    pub(crate) class: Class,
    pub(crate) start: usize,
    pub(crate) end: usize,
    /// The lengths of its marks. The second is 0 if the end of a line or of the text ends it.
    pub(crate) mark_lens: [usize; 2],
    pub(crate) spans_lines: bool,
}

/// One way to write a string or comment.
struct Form<'a> {
    class: Class,
    open: &'a [u8],
    close: &'a [u8],
    spans_lines: bool,
    has_escapes: bool,
}

pub(super) struct Lexer<'a> {
    /// Longer opening marks come first.
    forms: Vec<Form<'a>>,
    /// Whether each byte can start a form.
    pub(super) starts: [bool; 256],
    prefixes: &'a [u8],
    has_char_literals: bool,
    has_regex_literals: bool,
    has_heredocs: bool,
    reading: Reading,
}

pub(crate) const fn is_word_byte(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || byte == b'_'
}

impl<'a> Lexer<'a> {
    pub(super) fn new(syntax: Syntax<'a>) -> Self {
        Self::for_reading(syntax, Reading::Local)
    }

    pub(super) fn for_reading(syntax: Syntax<'a>, reading: Reading) -> Self {
        let mut forms = Vec::new();
        let mut add = |class, open: &'a str, close: &'a str, spans_lines, has_escapes| {
            forms.push(Form {
                class,
                open: open.as_bytes(),
                close: close.as_bytes(),
                spans_lines,
                has_escapes,
            });
        };
        if let Some([open, close]) = syntax.comment_marks() {
            add(Class::Comment, open, close, !close.is_empty(), false);
        }
        for (class, list) in [
            (Class::Comment, Property::BlockComment),
            (Class::String, Property::RawStrings),
        ] {
            let mut marks = syntax.get(list).split_whitespace();
            while let Some((open, close)) = marks.next().zip(marks.next()) {
                add(class, open, close, true, false);
            }
        }
        for mark in syntax.get(Property::LongStrings).split_whitespace() {
            add(Class::String, mark, mark, true, true);
        }
        if !syntax.has(Property::Prose) {
            for mark in ["\"", "'"] {
                let is_long = reading == Reading::WholeWithLongQuotes && may_span(syntax, mark);
                add(Class::String, mark, mark, is_long, true);
            }
        }
        if reading != Reading::Local && syntax.lineage().any(|name| name == "zig") {
            add(Class::String, "\\\\", "", false, false);
        }
        forms.order_by_key(|form| core::cmp::Reverse(form.open.len()));
        let has_regex_literals = syntax.has(Property::RegexLiterals);
        let mut starts = [false; 256];
        starts[usize::from(b'/')] = has_regex_literals;
        let has_heredocs = syntax.has(Property::Heredocs);
        for byte in b"<\n" {
            starts[usize::from(*byte)] = has_heredocs;
        }
        for form in &forms {
            starts[usize::from(form.open[0])] = true;
        }
        Self {
            forms,
            starts,
            prefixes: syntax.get(Property::StringPrefixes).as_bytes(),
            has_char_literals: syntax.has(Property::CharLiterals),
            has_regex_literals,
            has_heredocs,
            reading,
        }
    }

    /// Returns bytes that are equal only for lexers that find the same regions.
    pub(super) fn rules(&self) -> Vec<u8> {
        let flags = [
            self.has_char_literals,
            self.has_regex_literals,
            self.has_heredocs,
        ];
        let mut rules = [&flags.map(u8::from), self.prefixes].concat();
        for form in &self.forms {
            let flags = [
                form.class as u8,
                form.spans_lines.into(),
                form.has_escapes.into(),
            ];
            for part in [&flags, form.open, form.close] {
                rules.push(b'\n');
                rules.extend(part);
            }
        }
        rules
    }

    /// Returns how far beyond the end of a line the text can decide what is in it.
    pub(super) const fn reach(&self) -> usize {
        if self.has_heredocs {
            HEREDOC_LEN_MAX + 2
        } else {
            "'\n'".len()
        }
    }

    /// Returns the string or comment that starts at an index in code, if one does, or the
    /// here-document that is announced there.
    pub(super) fn region(&self, text: &[u8], start: usize) -> Option<Region> {
        let (before, rest) = text.split_at(start);
        let opens = |form: &&Form<'_>| rest.starts_with(form.open) && self.fits(form, before, rest);
        let Some(form) = self.forms.iter().find(opens) else {
            return match rest {
                [b'/', ..] if self.has_regex_literals => regex(text, start),
                [b'<', b'<', ..] if self.has_heredocs => heredoc(text, start + 2, self.reading),
                _ => None,
            };
        };
        let (mut at, mut close_len) = (start + form.open.len(), 0);
        while let Some(&byte) = text.get(at) {
            if !form.close.is_empty() && byte == form.close[0] && text[at..].starts_with(form.close)
            {
                close_len = form.close.len();
                break;
            } else if !form.spans_lines && matches!(byte, b'\n' | b'\r') {
                break;
            }
            if byte == b'$' && form.has_escapes && form.open == b"`" {
                at += interpolation_len(&text[at + 1..], self.reading).unwrap_or(0);
            }
            let is_escape = form.has_escapes && byte == b'\\';
            at += 1
                + usize::from(is_escape)
                + usize::from(is_escape && text[at..].starts_with(b"\\\r"));
        }
        Some(Region {
            class: form.class,
            start,
            end: text.len().min(at + close_len),
            mark_lens: [form.open.len(), close_len],
            spans_lines: form.spans_lines,
        })
    }

    /// Rules out the other uses of a mark, as in `it's`, `&'a`, `$#` and `http://`.
    fn fits(&self, form: &Form<'_>, before: &[u8], rest: &[u8]) -> bool {
        let word = before.iter().rev().take_while(|byte| is_word_byte(**byte));
        let is_prefix = || {
            word.clone().take(3).count() < 3 && word.clone().all(|it| self.prefixes.contains(it))
        };
        match (form.open, before.last()) {
            (b"'", _) if self.has_char_literals => {
                rest.get(1) == Some(&b'\\') || rest.get(2) == Some(&b'\'')
            }
            (_, Some(b'\\')) | (b"#", Some(b'$' | b'{')) | (b"//", Some(b':')) => false,
            (b"#", _) => word.clone().next().is_none(),
            (b"'", _) => is_prefix(),
            (open, _) => !is_word_byte(open[0]) || is_prefix(),
        }
    }
}

/// Returns whether a quote's strings may span lines although the properties do not say so. They do
/// in Ruby and Perl, in a raw string with its own delimiter, and in many undescribed languages.
fn may_span(syntax: Syntax<'_>, quote: &str) -> bool {
    let lacks = |property| syntax.get(property).is_empty();
    let described_by = [
        Property::LongStrings,
        Property::RawStrings,
        Property::StringPrefixes,
    ];
    let is_undescribed = described_by.into_iter().all(lacks);

    let may_be_raw = quote == "\"" && !lacks(Property::RawStrings);
    syntax.has(Property::Heredocs) || is_undescribed || may_be_raw
}

/// Returns the length of the braces at the start of a text, which can contain further strings.
fn interpolation_len(text: &[u8], reading: Reading) -> Option<usize> {
    let is_local = reading == Reading::Local;
    let len_max = if is_local {
        INTERPOLATION_LEN_MAX
    } else {
        WHOLE_LEN_MAX
    };
    let rest = text.strip_prefix(b"{")?.iter().take(len_max);

    let mut depth = 1;
    let inner = rest
        .take_while(|byte| !is_local || **byte != b'\n')
        .position(|byte| {
            depth += i32::from(*byte == b'{') - i32::from(*byte == b'}');
            depth == 0
        });
    Some(inner? + 2)
}

/// Returns the lines of the here-document whose word follows an index. Without a line that has
/// only that word, `<<` is an operator.
fn heredoc(text: &[u8], after_mark: usize, reading: Reading) -> Option<Region> {
    let len_max = if reading == Reading::Local {
        HEREDOC_LEN_MAX
    } else {
        WHOLE_LEN_MAX
    };
    let rest = &text[after_mark..text.len().min(after_mark + len_max)];
    let skipped = rest
        .iter()
        .take_while(|it| b"<-~ '\"\\".contains(it))
        .count();
    let len = rest[skipped..]
        .iter()
        .take_while(|it| is_word_byte(**it))
        .count();
    let word = Some(&rest[skipped..skipped + len]).filter(|word| !word.is_empty())?;
    let start = memchr(b'\n', rest)?;
    let mut end = start;
    for line in rest[start + 1..].split(|it| *it == b'\n') {
        // In PHP, the statement can end on the same line.
        if let Some(after) = line.trim_ascii().strip_prefix(word)
            && after.iter().all(|byte| b";,)".contains(byte))
        {
            return Some(Region {
                class: Class::String,
                start: after_mark + start,
                end: after_mark + end + 1 + line.trim_ascii_end().len() - after.len(),
                mark_lens: [0, len],
                spans_lines: true,
            });
        }
        end += 1 + line.len();
    }
    None
}

/// Returns the regular expression that a slash starts. One that is being typed ends with its line.
fn regex(text: &[u8], start: usize) -> Option<Region> {
    let before = text[..start].trim_ascii_end();
    // TypeScript has `!` after an operand too.
    let is_assertion =
        matches!(before, [.., last, b'!'] if is_word_byte(*last) || b")]".contains(last));
    let is_operand = before.last().is_none_or(|last| BEFORE_REGEX.contains(last)) && !is_assertion
        || before.ends_with(b"return")
        || before.ends_with(b"=>");
    let rest = text[start..].strip_prefix(b"/").filter(|_| is_operand)?;
    let line = &rest[..memchr2(b'\r', b'\n', rest).unwrap_or(rest.len())];
    let (mut is_escaped, mut is_in_class) = (false, false);
    let len = line.iter().position(|byte| {
        let was_escaped = core::mem::take(&mut is_escaped);
        match byte {
            _ if was_escaped => {}
            b'\\' => is_escaped = true,
            b'[' | b']' => is_in_class = *byte == b'[',
            _ => return *byte == b'/' && !is_in_class,
        }
        false
    });
    let close_len = usize::from(len.is_some());
    Some(Region {
        class: Class::String,
        start,
        end: start + 1 + len.unwrap_or(line.len()) + close_len,
        mark_lens: [1, close_len],
        spans_lines: false,
    })
}
