//! Expands snippets in the TextMate syntax. Anything malformed is literal text.

use std::collections::BTreeMap;

use apex_replica::text::Span;

use super::transform::{Piece, Transform};

const DEPTH_MAX: usize = 16;
/// The most bytes of placeholders that are read again for their mirrors.
const MIRRORED_LEN_MAX: usize = 1 << 20;

#[derive(Debug, Default)]
pub(super) struct Snippet {
    pub(super) text: String,
    /// The fields of each tab stop in visiting order. The last is the final cursor.
    pub(super) stops: Vec<Vec<Field>>,
}

/// One occurrence of a tab stop.
#[derive(Debug, Default)]
pub(super) struct Field {
    pub(super) number: u32,
    pub(super) at: Span,
    /// The numbers of the stops inside it.
    pub(super) inner: Vec<u32>,
    pub(super) transform: Option<Transform>,
    /// The latest result of the transform, which must not be transformed again.
    pub(super) transformed: Option<String>,
}

fn final_stop(q: u64) -> Vec<Field> {
    vec![Field {
        at: Span::at(q),
        ..Field::default()
    }]
}

impl Snippet {
    pub(super) fn literal(text: String) -> Self {
        Self {
            stops: vec![final_stop(text.chars().count() as u64)],
            text,
        }
    }

    /// Returns whether it is a call such as `f($1)`, with nothing to visit but its parentheses.
    pub(super) fn is_empty_call(&self) -> bool {
        let end = self.text.chars().count() as u64;
        let is_at = |stop: &[Field], q| matches!(stop, [only] if only.at == Span::at(q));
        self.text.ends_with("()")
            && match &self.stops[..] {
                [inside] => is_at(inside, end - 1),
                [inside, after] => is_at(inside, end - 1) && is_at(after, end),
                _ => false,
            }
    }

    /// Expands a snippet. `variable` returns the value of a variable such as `TM_FILENAME`.
    pub(super) fn parse(source: &str, variable: &dyn Fn(&str) -> Option<String>) -> Self {
        let mut parser = Parser {
            rest: "",
            variable,
            text: String::new(),
            len: 0,
            fields: Vec::new(),
            open: Vec::new(),
            mirrored_len: 0,
            defaults: BTreeMap::new(),
        };
        // A mirror may precede its placeholder, so the first pass only collects placeholders.
        for _ in 0..2 {
            parser.rest = source;
            parser.len = 0;
            parser.text.clear();
            parser.fields.clear();
            parser.mirrored_len = 0;
            if parser.sequence(0).is_none() {
                return Self::literal(source.into());
            }
        }
        let mut stops = BTreeMap::<u32, Vec<Field>>::new();
        for field in parser.fields {
            stops.entry(field.number).or_default().push(field);
        }
        let last = stops.remove(&0).unwrap_or_else(|| final_stop(parser.len));
        Self {
            text: parser.text,
            stops: stops.into_values().chain([last]).collect(),
        }
    }
}

struct Parser<'a> {
    rest: &'a str,
    variable: &'a dyn Fn(&str) -> Option<String>,
    text: String,
    /// The length of `text` in code points.
    len: u64,
    fields: Vec<Field>,
    /// The numbers of the stops that are being read.
    open: Vec<u32>,
    mirrored_len: usize,
    /// The source of each stop's first placeholder, from after its number.
    defaults: BTreeMap<u32, &'a str>,
}

/// The amount of output before an element.
#[derive(Clone, Copy)]
struct Start {
    q: u64,
    offset: usize,
    field_count: usize,
}

impl<'a> Parser<'a> {
    fn rewind(&mut self, start: Start) {
        self.len = start.q;
        self.text.truncate(start.offset);
        self.fields.truncate(start.field_count);
    }

    fn take_while(&mut self, is_part: impl Fn(char) -> bool) -> &'a str {
        let len = self.rest.find(|c| !is_part(c)).unwrap_or(self.rest.len());
        let (taken, rest) = self.rest.split_at(len);
        self.rest = rest;
        taken
    }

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
        let name = self.take_while(is_part);
        if name.is_empty() {
            self.push(if is_braced { "${" } else { "$" });
            return Some(());
        }
        let start = Start {
            q: self.len,
            offset: self.text.len(),
            field_count: self.fields.len(),
        };
        let transform = (is_braced && self.rest.starts_with('/')).then(|| self.transform());
        if is_number {
            let number = name.parse().ok()?;
            self.placeholder(number, is_braced, start, depth)?;
            if !self.open.contains(&number) {
                let inner = self.fields[start.field_count..]
                    .iter()
                    .map(|it| it.number)
                    .collect();
                self.fields.push(Field {
                    number,
                    at: Span::new(start.q, self.len),
                    inner,
                    transform,
                    transformed: None,
                });
            }
            return Some(());
        }
        if is_braced {
            self.default_text(depth)?;
        }
        let value = (self.variable)(name).or_else(|| (self.len == start.q).then(|| name.into()));
        let value = value.map(|old| transform.and_then(|it| it.apply(&old)).unwrap_or(old));
        if let Some(value) = value.filter(|value| !value.is_empty()) {
            self.rewind(start);
            self.push(&value);
        }
        Some(())
    }

    /// Reads the rest of a tab stop. Every occurrence gets the text and the stops of the first.
    fn placeholder(
        &mut self,
        number: u32,
        is_braced: bool,
        start: Start,
        depth: usize,
    ) -> Option<()> {
        let is_recursive = self.open.contains(&number);
        self.open.push(number);
        let source = self.rest;
        if is_braced {
            self.default_text(depth)?;
        }
        let (own, rest) = source.split_at(source.len() - self.rest.len());
        if own.len() > ":}".len() && !is_recursive {
            self.defaults.entry(number).or_insert(own);
        }
        let first = self.defaults.get(&number).copied().unwrap_or(own);
        if first != own && !is_recursive && self.mirrored_len < MIRRORED_LEN_MAX {
            self.mirrored_len += first.len();
            self.rewind(start);
            self.rest = first;
            self.default_text(depth)?;
            self.rest = rest;
        }
        self.open.pop().map(drop)
    }

    /// Reads `/pattern/format/flags`.
    fn transform(&mut self) -> Transform {
        self.eat('/');
        // The pattern keeps its escapes.
        let source = self.rest;
        self.until(&['/']);
        let pattern = source[..source.len() - self.rest.len()].into();
        self.eat('/');
        let mut format = vec![Piece::Text(self.until(&['$', '/']))];
        while self.eat('$') {
            let is_braced = self.eat('{');
            let number = self.take_while(|c| c.is_ascii_digit()).parse();
            let mut how = String::new();
            if is_braced {
                self.eat(':');
                how = self.until(&['}']);
                self.eat('}');
            }
            format.push(number.map_or(Piece::Text("$".into()), |it| Piece::Group(it, how)));
            format.push(Piece::Text(self.until(&['$', '/'])));
        }
        self.eat('/');
        Transform {
            pattern,
            format,
            flags: self.until(&['}']),
        }
    }

    /// Reads the rest of a braced element. A choice gives its first option.
    fn default_text(&mut self, depth: usize) -> Option<()> {
        if depth < DEPTH_MAX && self.eat(':') {
            self.sequence(depth + 1)?;
        } else if self.eat('|') {
            let first = self.until(&[',', '|']);
            self.push(&first);
            self.until(&['|']);
            self.eat('|');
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
            .into_iter()
            .flatten()
            .map(|Field { at, .. }| format!(" {}-{}", at.q0, at.q1));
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
            ("${1:a} ${1:b}", "a a 0-1 2-3 3-3"),
            ("${1:a$1}", "a 0-1 1-1"),
            (r"${FILE/(.*)\.(c)?.*/${1:/capitalize}${2:?y:n}/}", "An 2-2"),
            ("${1:open", "${1:open 8-8"),
        ] {
            assert_eq!(expand(source), expected);
        }
        let deep = "${1:".repeat(100_000);
        assert!(expand(&deep).starts_with(&deep));
    }
}
