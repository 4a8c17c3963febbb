//! Expands snippets in the TextMate syntax. Anything malformed is literal text.

use std::collections::BTreeMap;

use apex_core::text::Span;

const DEPTH_MAX: usize = 16;
/// A placeholder is copied to its mirrors only up to this many bytes of output.
const MIRRORED_LEN_MAX: usize = 1 << 20;

#[derive(Debug, Default)]
pub(super) struct Snippet {
    pub(super) text: String,
    /// The spans of each tab stop in visiting order. The last is the final cursor.
    pub(super) stops: Vec<Vec<Span>>,
}

impl Snippet {
    pub(super) fn literal(text: String) -> Self {
        Self {
            stops: vec![vec![Span::at(text.chars().count() as u64)]],
            text,
        }
    }

    /// Expands a snippet. `variable` returns the value of a variable such as `TM_FILENAME`.
    pub(super) fn parse(source: &str, variable: &dyn Fn(&str) -> Option<String>) -> Self {
        let mut parser = Parser {
            rest: "",
            variable,
            text: String::new(),
            len: 0,
            stops: BTreeMap::new(),
            defaults: BTreeMap::new(),
        };
        // A mirror may precede its placeholder, so the first pass only collects placeholders.
        for _ in 0..2 {
            parser.rest = source;
            parser.len = 0;
            parser.text.clear();
            parser.stops.clear();
            if parser.sequence(0).is_none() {
                return Self::literal(source.into());
            }
        }
        let last = parser
            .stops
            .remove(&0)
            .unwrap_or_else(|| vec![Span::at(parser.len)]);
        Self {
            text: parser.text,
            stops: parser.stops.into_values().chain([last]).collect(),
        }
    }
}

struct Parser<'a> {
    rest: &'a str,
    variable: &'a dyn Fn(&str) -> Option<String>,
    text: String,
    /// The length of `text` in code points.
    len: u64,
    stops: BTreeMap<u32, Vec<Span>>,
    defaults: BTreeMap<u32, String>,
}

impl Parser<'_> {
    fn push(&mut self, text: &str) {
        self.text.push_str(text);
        self.len += text.chars().count() as u64;
    }

    fn eat(&mut self, c: char) -> bool {
        self.rest
            .strip_prefix(c)
            .map(|rest| self.rest = rest)
            .is_some()
    }

    /// Reads up to the next unescaped delimiter, or to the end.
    fn until(&mut self, delimiters: &[char]) -> String {
        let mut text = String::new();
        while let Some(c) = self.rest.chars().next().filter(|c| !delimiters.contains(c)) {
            self.eat(c);
            let mut escapable = delimiters.iter().copied().chain(['$', '}', '\\']);
            text.push(
                escapable
                    .find(|next| c == '\\' && self.eat(*next))
                    .unwrap_or(c),
            );
        }
        text
    }

    fn sequence(&mut self, depth: usize) -> Option<()> {
        loop {
            let text = self.until(if depth == 0 { &['$'] } else { &['$', '}'] });
            self.push(&text);
            if !self.eat('$') {
                return Some(());
            }
            self.element(depth)?;
        }
    }

    /// Reads what follows a dollar sign.
    fn element(&mut self, depth: usize) -> Option<()> {
        let is_braced = self.eat('{');
        let is_number = self.rest.starts_with(|c: char| c.is_ascii_digit());
        let is_part =
            |c: char| c.is_ascii_digit() || !is_number && (c.is_ascii_alphabetic() || c == '_');
        let (name, rest) = self
            .rest
            .split_at(self.rest.find(|c| !is_part(c)).unwrap_or(self.rest.len()));
        self.rest = rest;
        if name.is_empty() {
            self.push(if is_braced { "${" } else { "$" });
            return Some(());
        }
        let start = self.len;
        let offset = self.text.len();
        if is_braced {
            self.default_text(depth)?;
        }
        if is_number {
            let number = name.parse().ok()?;
            if self.len > start {
                self.defaults
                    .entry(number)
                    .or_insert_with(|| self.text[offset..].into());
            } else if offset < MIRRORED_LEN_MAX {
                self.push(&self.defaults.get(&number).cloned().unwrap_or_default());
            }
            self.stops
                .entry(number)
                .or_default()
                .push(Span::new(start, self.len));
            return Some(());
        }
        let value = (self.variable)(name).or_else(|| (self.len == start).then(|| name.into()));
        if let Some(value) = value.filter(|value| !value.is_empty()) {
            self.text.truncate(offset);
            self.len = start;
            self.stops.retain(|_, spans| {
                spans.retain(|span| span.q1 <= start);
                !spans.is_empty()
            });
            self.push(&value);
        }
        Some(())
    }

    /// Reads the rest of a braced element. A choice gives its first option; a transform is skipped.
    fn default_text(&mut self, depth: usize) -> Option<()> {
        if depth < DEPTH_MAX && self.eat(':') {
            self.sequence(depth + 1)?;
        } else if self.eat('|') {
            let first = self.until(&[',', '|']);
            self.push(&first);
            self.until(&['|']);
            self.eat('|');
        } else if self.eat('/') {
            self.until(&['/']);
            self.eat('/');
            // The format may contain `${1:/upcase}`.
            while self.until(&['/']).ends_with(':') && self.eat('/') {}
            self.until(&['}']);
        }
        self.eat('}').then_some(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn expand(source: &str) -> String {
        let snippet = Snippet::parse(source, &|name| (name == "FILE").then(|| "a.rs".into()));
        let stops = snippet
            .stops
            .concat()
            .into_iter()
            .map(|at| format!(" {}-{}", at.q0, at.q1));
        stops.fold(snippet.text, |text, stop| text + &stop)
    }

    #[test]
    fn snippets_expand_to_text_and_stops() {
        for (source, expected) in [
            ("f(${2:😀}, ${1:b})$0;", "f(😀, b); 5-6 2-3 7-7"),
            ("$1 ${1:x}", "x x 0-1 2-3 3-3"),
            ("${1:a${2:b}}}", "ab} 0-2 1-2 3-3"),
            (r"${1|a\,b,c|}", "a,b 0-3 3-3"),
            (r"\$1 \n $", r"$1 \n $ 7-7"),
            ("${FILE:${1:x}} ${NO:y} $NO", "a.rs y NO 9-9"),
            ("${1/(.*)/${1:/upcase}/g}x", "x 0-0 1-1"),
            ("${1:open", "${1:open 8-8"),
        ] {
            assert_eq!(expand(source), expected);
        }
        let deep = "${1:".repeat(100_000);
        assert!(expand(&deep).starts_with(&deep));
    }
}
