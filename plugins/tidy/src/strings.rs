//! Finds the strings that span lines. Their trailing whitespace is part of the program.
//!
//! It knows only the properties of the language. Where those leave a doubt, it reports too much.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::ops::Range;

use apex_sdk::Settings;

/// The characters after which a slash starts a regular expression.
const BEFORE_REGEX: &[u8] = b"(,=:[!&|?{;>~";
/// The properties that describe a language's strings.
const STRING_PROPERTIES: [&str; 3] = ["long-strings", "raw-strings", "string-prefixes"];
/// The opening and closing marks of the text in a page that is shown as it is.
const PREFORMATTED: [&str; 8] = [
    "<pre>",
    "</pre",
    "<pre ",
    "</pre",
    "<textarea",
    "</textarea",
    "<![CDATA[",
    "]]>",
];
const REGEX_LEN_MAX: usize = 1024;
/// Bounds the recursion for templates within templates.
const NESTING_DEPTH_MAX: usize = 32;

/// How a language writes strings and comments.
pub struct Syntax<'a> {
    /// Longer opening marks come first.
    forms: Vec<Form<'a>>,
    has_char_literals: bool,
    has_regex_literals: bool,
    has_heredocs: bool,
    has_block_scalars: bool,
    has_fences: bool,
}

/// One way to write a string or a comment.
struct Form<'a> {
    kind: Kind,
    open: &'a [u8],
    close: &'a [u8],
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Comment,
    /// A string that must end in its line.
    Short,
    Long,
    /// A long string without escapes.
    Raw,
}

impl<'a> Syntax<'a> {
    /// Returns none if no string of the buffer's language can span lines.
    pub fn of(settings: &'a Settings) -> Option<Self> {
        let words = |key: &str| {
            let value = settings.get(&format!("language.{key}"));
            Vec::from_iter(value.into_iter().flat_map(|text| text.split_whitespace()))
        };
        let is_on = |key| matches!(words(key)[..], ["on" | "true" | "yes"]);

        let mut forms = Vec::new();
        let mut add = |kind, marks: &[&'a str]| {
            forms.extend(marks.chunks(2).map(|pair| Form {
                kind,
                open: pair[0].as_bytes(),
                close: pair.get(1).unwrap_or(&"\n").as_bytes(),
            }));
        };
        add(
            Kind::Comment,
            &[words("comment"), words("comment-end")].concat(),
        );
        add(Kind::Comment, &words("block-comment"));
        add(Kind::Raw, &words("raw-strings"));
        for quote in words("long-strings") {
            add(Kind::Long, &[quote, quote]);
        }

        // The scripts in a page have templates.
        if is_on("tags") {
            add(Kind::Long, &["`", "`"]);
            add(Kind::Raw, &PREFORMATTED);
        }

        // In the languages with here-documents, such as Ruby and Perl, every string can span lines.
        // So may a string in code whose properties do not describe any, as in Lisp or R, and
        // a raw string with a delimiter of its own, as in C++.
        let has_heredocs = is_on("heredocs");
        let is_code = !words("comment").is_empty() && !is_on("prose");
        let is_undescribed = is_code && STRING_PROPERTIES.iter().all(|key| words(key).is_empty());
        let kind = |is_long| if is_long { Kind::Long } else { Kind::Short };
        let has_raw_strings = !words("raw-strings").is_empty();
        add(
            kind(has_heredocs || is_undescribed || has_raw_strings),
            &["\"", "\""],
        );

        let has_char_literals = is_on("char-literals");
        if !has_char_literals {
            add(kind(has_heredocs), &["'", "'"]);
        }
        forms.sort_by_key(|form| Reverse(form.open.len()));

        let has_block_scalars = words("statements") == ["entries"];
        let has_fences = is_on("fences");
        let spans_lines = |form: &Form<'_>| matches!(form.kind, Kind::Long | Kind::Raw);
        if !has_block_scalars && !has_fences && !forms.iter().any(spans_lines) {
            return None;
        }
        Some(Self {
            forms,
            has_char_literals,
            has_regex_literals: is_on("regex-literals"),
            has_heredocs,
            has_block_scalars,
            has_fences,
        })
    }

    /// Returns the code points of the strings that span lines, in order and without overlaps.
    pub fn long_strings(&self, text: &str) -> Vec<Range<u64>> {
        let strings = if self.has_block_scalars {
            block_scalars(text)
        } else if self.has_fences {
            fenced_code(text)
        } else {
            Lexer::new(self, text).run()
        };

        let mut counted_len = 0;
        let mut char_count = 0;
        let mut position = |offset: usize| {
            char_count += text[counted_len..offset].chars().count() as u64;
            counted_len = offset;
            char_count
        };
        let strings = strings.into_iter();
        Vec::from_iter(strings.map(|bytes| position(bytes.start)..position(bytes.end)))
    }
}

/// Returns the lines that are indented below one that ends in YAML's `|` or `>`.
fn block_scalars(text: &str) -> Vec<Range<usize>> {
    let mut scalars: Vec<Range<usize>> = Vec::new();
    let mut header_indent = None;
    let mut end = 0;
    for line in text.split_inclusive('\n') {
        end += line.len();
        let indent = line.len() - line.trim_start().len();
        let is_inside =
            header_indent.is_some_and(|header| indent > header || line.trim().is_empty());
        if is_inside && let Some(scalar) = scalars.last_mut() {
            scalar.end = end;
            continue;
        }

        let code = line.split(" #").next().unwrap_or(line);
        let last_word = code.split_whitespace().next_back().unwrap_or_default();
        let mark = last_word.trim_end_matches(|c| matches!(c, '+' | '-' | '1'..='9'));
        header_indent = None;
        if mark == "|" || mark == ">" {
            header_indent = Some(indent);
            scalars.push(end..end);
        }
    }
    scalars
}

/// Returns the lines between the fences of Markdown, which can be in a quotation or a list.
fn fenced_code(text: &str) -> Vec<Range<usize>> {
    let mut blocks = Vec::new();
    let mut open: Option<(&str, usize)> = None;
    let mut end = 0;
    for line in text.split_inclusive('\n') {
        let start = end;
        end += line.len();

        let rest = line.trim_start_matches(|c: char| " \t>-+*.)".contains(c) || c.is_ascii_digit());
        let info = rest.trim_start_matches(if rest.starts_with('~') { '~' } else { '`' });
        let fence = &rest[..rest.len() - info.len()];
        let is_bare = line.trim_start_matches([' ', '\t', '>']).trim_end() == fence;
        match open {
            Some((opening, from)) if is_bare && fence.starts_with(opening) => {
                blocks.push(from..start);
                open = None;
            }
            None if fence.len() >= 3 && !info.contains('`') => open = Some((fence, end)),
            _ => {}
        }
    }
    blocks.extend(open.map(|(_, from)| from..text.len()));
    blocks
}

/// One pass over a text. Its positions are in bytes.
struct Lexer<'a> {
    syntax: &'a Syntax<'a>,
    text: &'a [u8],
    at: usize,
    /// The lines that could end a here-document: the word of each, and the offset after that.
    terminators: BTreeSet<(&'a [u8], usize)>,
    /// The words of the here-documents that start after this line.
    announced: Vec<&'a [u8]>,
    found: Vec<Range<usize>>,
}

impl<'a> Lexer<'a> {
    fn new(syntax: &'a Syntax<'a>, text: &'a str) -> Self {
        let mut terminators = BTreeSet::new();
        if syntax.has_heredocs {
            let mut end = 0;
            for line in text.as_bytes().split_inclusive(|byte| *byte == b'\n') {
                end += line.len();
                let (word, rest) = split_word(line.trim_ascii_start());
                // In PHP, the statement goes on in the same line.
                if !word.is_empty() && rest.trim_ascii().iter().all(|byte| b";,)".contains(byte)) {
                    terminators.insert((word, end - rest.len()));
                }
            }
        }

        Self {
            syntax,
            text: text.as_bytes(),
            at: 0,
            terminators,
            announced: Vec::new(),
            found: Vec::new(),
        }
    }

    fn run(mut self) -> Vec<Range<usize>> {
        while self.at < self.text.len() {
            let start = self.at;
            let Some(form) = self.opening() else {
                self.skip_code();
                continue;
            };

            let is_closed = self.skip_form(form, 0);
            match (form.kind, is_closed) {
                (Kind::Comment, _) => {}
                // This quote has another use, such as an apostrophe in JSX.
                (Kind::Short, false) => self.at = start + 1,
                // Some earlier quote was misread, so strings and code may have changed places.
                (Kind::Long | Kind::Raw, false) => {
                    let first = self.found.first().map_or(start, |string| string.start);
                    return Vec::from_iter(std::iter::once(first..self.text.len()));
                }
                (_, true) if self.text[start..self.at].contains(&b'\n') => {
                    self.found.push(start..self.at);
                }
                (_, true) => {}
            }
        }
        self.found
    }

    /// Returns the string or comment that starts here.
    fn opening(&self) -> Option<&'a Form<'a>> {
        let (before, rest) = self.text.split_at(self.at);
        let mut forms = self.syntax.forms.iter();
        let form = forms.find(|form| rest[0] == form.open[0] && rest.starts_with(form.open))?;

        // The shell has `$#`, `${#a}` and `a#b`.
        let is_in_word = |last: &u8| is_word_byte(*last) || b"${".contains(last);
        let is_operator = form.open == b"#" && before.last().is_some_and(is_in_word);
        (!is_operator).then_some(form)
    }

    /// Moves past a string or comment that is inside `depth` others. Returns whether it is closed.
    fn skip_form(&mut self, form: &Form<'_>, depth: usize) -> bool {
        let has_escapes = matches!(form.kind, Kind::Short | Kind::Long);
        let is_template = form.kind == Kind::Long && form.open == b"`";
        self.at += form.open.len();

        while let Some(rest) = self.text.get(self.at..) {
            match rest {
                [] => break,
                // A here-document may start at the end of a comment's line.
                [b'\n', ..] if form.close == b"\n" => return true,
                [b'\n', ..] if form.kind == Kind::Short => break,
                [b'\\', ..] if has_escapes => self.at += 2,
                [b'$', b'{', ..] if is_template && depth < NESTING_DEPTH_MAX => {
                    self.skip_interpolation(depth + 1);
                }
                [first, ..] if *first == form.close[0] && rest.starts_with(form.close) => {
                    self.at += form.close.len();
                    return true;
                }
                _ => self.at += 1,
            }
        }
        false
    }

    /// Moves past a `${...}`, which can have templates of its own.
    fn skip_interpolation(&mut self, depth: usize) {
        self.at += "${".len();
        let mut open_count = 1;
        while open_count > 0 && self.at < self.text.len() {
            if let Some(form) = self.opening() {
                self.skip_form(form, depth);
                continue;
            }

            match self.text[self.at] {
                b'{' => open_count += 1,
                b'}' => open_count -= 1,
                _ => {}
            }
            self.skip_code();
        }
    }

    /// Moves past one byte of code, or past a token whose quotes do not start a string.
    fn skip_code(&mut self) {
        let (before, rest) = self.text.split_at(self.at);
        let syntax = self.syntax;
        self.at += match rest {
            // In Zig, the rest of this line is a part of a string.
            [b'\\', b'\\', ..] if is_at_margin(before) => {
                let len = rest.iter().take_while(|byte| **byte != b'\n').count();
                self.found.push(self.at..self.at + len);
                len
            }
            [b'\\', next, ..] if *next != b'\n' => 2,
            [b'\'', b'\\', _, b'\'', ..] if syntax.has_char_literals => 4,
            [b'\'', _, b'\'', ..] if syntax.has_char_literals => 3,
            [b'/', ..] if syntax.has_regex_literals => regex_len(before, rest).unwrap_or(1),
            [b'<', b'<', after @ ..] if syntax.has_heredocs => {
                let is_mark = |byte: &&u8| b"<-~ '\"\\".contains(byte);
                let mark_len = after.iter().take_while(is_mark).count();
                self.announced.push(split_word(&after[mark_len..]).0);
                2
            }
            [b'\n', ..] => return self.skip_heredocs(),
            _ => 1,
        };
    }

    /// Moves past a line's end, and past the here-documents that the line has announced.
    fn skip_heredocs(&mut self) {
        self.at += 1;
        for word in std::mem::take(&mut self.announced) {
            // Without a line that has only the word, `<<` was an operator.
            let mut later = self
                .terminators
                .range((word, self.at + 1)..=(word, usize::MAX));
            if let Some(&(_, end)) = later.next() {
                self.found.push(self.at..end);
                self.at = end;
            }
        }
    }
}

/// Returns the length of the regular expression that a slash starts, unless it divides.
fn regex_len(before: &[u8], rest: &[u8]) -> Option<usize> {
    let before = before.trim_ascii_end();
    let follows_operator = before.last().is_none_or(|last| BEFORE_REGEX.contains(last));
    if !follows_operator && !before.ends_with(b"return") {
        return None;
    }

    let mut is_in_class = false;
    let mut bytes = rest.iter().enumerate().skip(1).take(REGEX_LEN_MAX);
    loop {
        match bytes.next()? {
            (_, b'\n') => return None,
            (_, b'\\') => _ = bytes.next(),
            (_, b'[') => is_in_class = true,
            (_, b']') => is_in_class = false,
            (offset, b'/') if !is_in_class => return Some(offset + 1),
            _ => {}
        }
    }
}

/// Returns whether the last line of a text is blank.
fn is_at_margin(before: &[u8]) -> bool {
    let last = before.iter().rfind(|byte| !b" \t".contains(byte));
    last.is_none_or(|byte| *byte == b'\n')
}

fn split_word(text: &[u8]) -> (&[u8], &[u8]) {
    text.split_at(text.iter().take_while(|byte| is_word_byte(**byte)).count())
}

const fn is_word_byte(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || byte == b'_'
}

#[cfg(test)]
mod tests;
