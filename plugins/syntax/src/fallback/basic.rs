//! Colours comments, strings, numbers and keywords from a language's properties alone.

use std::cmp::Reverse;
use std::rc::Rc;

use apex_sdk::Settings;

/// The scanner's state between two lines.
#[derive(Clone, PartialEq)]
pub struct Scanner {
    rules: Rc<Rules>,
    /// The index of the region that continues in the next line.
    open: Option<usize>,
}

#[derive(PartialEq, Eq)]
struct Rules {
    /// The longest opening mark comes first, as does the longest keyword.
    regions: Vec<Region>,
    keywords: Vec<String>,
    has_char_literals: bool,
}

/// A kind of comment or string.
#[derive(PartialEq, Eq)]
struct Region {
    start: String,
    end: String,
    style: &'static str,
    has_escapes: bool,
    spans_lines: bool,
}

impl Scanner {
    /// Returns the state at the start of a text, if the language has comments or keywords.
    pub fn new(properties: &Settings) -> Option<Self> {
        let get = |key: &str| {
            let value = properties.get(&format!("language.{key}"));
            Vec::from_iter(value.into_iter().flat_map(|it| it.split_whitespace()))
        };
        let is_on = |key| matches!(get(key)[..], ["on" | "true" | "yes"]);
        let mut regions = Vec::new();
        let mut add = |marks: &[&str], style, has_escapes, spans_lines| {
            regions.extend(marks.chunks(2).map(|marks| Region {
                start: marks[0].into(),
                end: marks.get(1).copied().unwrap_or("\n").into(),
                style,
                has_escapes,
                spans_lines,
            }));
        };
        let comment = [get("comment"), get("comment-end")].concat();
        add(&comment, "comment", false, true);
        add(&get("block-comment"), "comment", false, true);
        add(&get("raw-strings"), "string", false, true);
        for quote in get("long-strings") {
            add(&[quote, quote], "string", true, true);
        }
        add(&["\"", "\""], "string", true, false);
        if !is_on("char-literals") && !is_on("prose") {
            add(&["'", "'"], "string", true, false);
        }
        regions.sort_by_key(|region| Reverse(region.start.len()));
        let mut keywords = Vec::from_iter(get("keywords").into_iter().map(String::from));
        keywords.sort_by_key(|keyword| Reverse(keyword.len()));
        let is_useful = !comment.is_empty() || !keywords.is_empty();
        let rules = Rc::new(Rules {
            regions,
            keywords,
            has_char_literals: is_on("char-literals"),
        });
        is_useful.then_some(Self { rules, open: None })
    }

    /// Calls `paint` with the end, in bytes, and the style of each part of a line.
    pub fn line(&mut self, line: &str, mut paint: impl FnMut(usize, Option<&'static str>)) {
        let mut at = 0;
        while at < line.len() {
            let (len, style) = self.token(&line[at..]);
            at += len;
            paint(at, style);
        }
    }

    /// Returns how deeply the position is nested, or `None` inside a comment or a string.
    pub fn depth(&self) -> Option<usize> {
        self.open.is_none().then_some(0)
    }

    /// Returns the length and style of the token at the start of a text, which is not empty.
    fn token(&mut self, text: &str) -> (usize, Option<&'static str>) {
        let rules = &*self.rules;
        if let Some(index) = self.open.take() {
            let region = &rules.regions[index];
            let len = region.len_in(text);
            self.open = (len.is_none() && region.spans_lines).then_some(index);
            return (len.unwrap_or(text.len()), Some(region.style));
        }
        let mut regions = rules.regions.iter();
        if let Some(index) = regions.position(|it| starts_with_token(text, &it.start)) {
            self.open = Some(index);
            let region = &rules.regions[index];
            return (region.start.len(), Some(region.style));
        }
        if let Some(word) = rules.keywords.iter().find(|it| starts_with_token(text, it)) {
            return (word.len(), Some("keyword"));
        }
        if let Some(len) = char_literal_len(text).filter(|_| rules.has_char_literals) {
            return (len, Some("string"));
        }
        let len_while =
            |is_part: fn(char) -> bool| text.find(|c| !is_part(c)).unwrap_or(text.len());
        match text.chars().next().unwrap_or_default() {
            '0'..='9' => (len_while(|c| is_letter(c) || c == '.'), Some("number")),
            first if is_letter(first) => (len_while(continues_word), None),
            first => (first.len_utf8(), None),
        }
    }
}

impl Region {
    /// Returns the length of a text up to and including the closing mark.
    fn len_in(&self, text: &str) -> Option<usize> {
        let mut characters = text.char_indices();
        while let Some((at, character)) = characters.next() {
            if text[at..].starts_with(&self.end) {
                return Some(at + self.end.len());
            } else if character == '\\' && self.has_escapes {
                characters.next();
            }
        }
        None
    }
}

/// A token that ends with a letter does not match the start of a longer word.
fn starts_with_token(text: &str, token: &str) -> bool {
    let rest = text.strip_prefix(token);
    rest.is_some_and(|rest| !token.ends_with(is_letter) || !rest.starts_with(continues_word))
}

fn char_literal_len(text: &str) -> Option<usize> {
    let inside = text.strip_prefix('\'')?;
    let mut rest = inside.strip_prefix('\\').unwrap_or(inside).chars();
    (rest.nth(1)? == '\'').then(|| text.len() - rest.as_str().len())
}

fn is_letter(character: char) -> bool {
    character.is_alphanumeric() || character == '_'
}

fn continues_word(character: char) -> bool {
    is_letter(character) || character == '-'
}
