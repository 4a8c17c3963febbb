//! Finds every match in a line, where apex's search reports only the first.

use std::ops::Range;

use apex_sdk::files::Query;
use apex_sdk::{Error, Result};
use regex::{Captures, Regex, RegexBuilder};

/// The most lines that a search reports.
pub const MATCH_COUNT_MAX: u32 = 10_000;

#[derive(Clone)]
pub struct Pattern {
    regex: Regex,
    /// The search for the lines that it matches.
    pub query: Query,
}

/// A replacement whose groups all exist in its pattern.
pub struct Template(Vec<Piece>);

enum Piece {
    Char(char),
    Group(usize),
}

impl Pattern {
    /// Reads a regular expression, or plain text if it is not one.
    pub fn new(text: &str) -> Result<Self> {
        let pattern = Self::build(text, true).or_else(|_| Self::build(text, false));
        pattern.map_err(|_| Error::failed("the pattern is too long; shorten it"))
    }

    fn build(text: &str, is_regex: bool) -> std::result::Result<Self, regex::Error> {
        let source = if is_regex { text } else { &regex::escape(text) };
        let ignores_case = ignores_case(source);
        let regex = RegexBuilder::new(source)
            .case_insensitive(ignores_case)
            .build()?;
        let query = Query {
            pattern: text.into(),
            regex: is_regex,
            case_mode: if ignores_case { 2 } else { 1 },
            limit: MATCH_COUNT_MAX,
        };
        Ok(Self { regex, query })
    }

    /// Returns the bytes of each match.
    pub fn matches(&self, line: &str) -> impl Iterator<Item = Range<usize>> {
        self.regex.find_iter(line).map(|found| found.range())
    }

    /// Returns the bytes of each match, and the text that replaces them.
    pub fn replacements(
        &self,
        line: &str,
        template: &Template,
    ) -> impl Iterator<Item = (Range<usize>, String)> {
        let all = self.regex.captures_iter(line);
        all.map(|groups| (groups.get_match().range(), template.expand(&groups)))
    }

    /// Reads a replacement, with the escapes of the search bar unless the pattern is plain text.
    pub fn template(&self, text: &str) -> Result<Template> {
        let mut pieces = Vec::new();
        let mut chars = text.chars().peekable();
        while let Some(c) = chars.next() {
            let is_escape = |next: &char| {
                self.query.regex && c == '\\' && matches!(next, '\\' | 'n' | 't' | '0'..='9')
            };
            pieces.push(match chars.next_if(is_escape) {
                None | Some('\\') => Piece::Char(c),
                Some('n') => Piece::Char('\n'),
                Some('t') => Piece::Char('\t'),
                Some(digit) => self.group(digit as usize - '0' as usize)?,
            });
        }
        Ok(Template(pieces))
    }

    fn group(&self, number: usize) -> Result<Piece> {
        if number >= self.regex.captures_len() {
            return Err(Error::failed(format!(
                "\\{number}: the pattern has no such group"
            )));
        }
        Ok(Piece::Group(number))
    }
}

impl Template {
    pub fn has_dollar_group(&self) -> bool {
        self.0
            .windows(2)
            .any(|it| matches!(it, [Piece::Char('$'), Piece::Char('0'..='9')]))
    }

    fn expand(&self, groups: &Captures<'_>) -> String {
        let mut text = String::new();
        for piece in &self.0 {
            match *piece {
                Piece::Char(c) => text.push(c),
                Piece::Group(number) => text.extend(groups.get(number).map(|it| it.as_str())),
            }
        }
        text
    }
}

/// Returns whether a regular expression has small letters and no capitals, apart from its escapes.
fn ignores_case(source: &str) -> bool {
    let mut has_small = false;
    let mut chars = source.chars();
    while let Some(c) = chars.next() {
        if c.is_uppercase() {
            return false;
        }
        has_small |= c.is_lowercase();
        if c == '\\' {
            let names_class = matches!(chars.next(), Some('p' | 'P'));
            if names_class {
                let name = chars.next();
                if name == Some('{') {
                    chars.find(|c| *c == '}');
                }
            }
        }
    }
    has_small
}

#[cfg(test)]
mod tests {
    use super::*;

    fn replace(pattern: &str, template: &str, line: &str) -> Vec<String> {
        let pattern = Pattern::new(pattern).unwrap();
        let template = pattern.template(template).unwrap();
        pattern
            .replacements(line, &template)
            .map(|it| it.1)
            .collect()
    }

    #[test]
    fn case_groups_and_plain_text_are_as_in_the_search_bar() {
        assert_eq!(replace(r"é\S", r"\0", "Éa éb"), ["Éa", "éb"]);
        assert_eq!(replace(r"É\S", r"\0", "Éa éb"), ["Éa"]);
        assert_eq!(replace(r"\p{Lu}", r"\0", "Éa"), ["É"]);
        assert_eq!(
            replace("(a)(x)?(b)", r"\3\2\1$1\\n\n\d\", "ab"),
            ["ba$1\\n\n\\d\\"]
        );
        assert_eq!(replace("f(", r"\1\n", "f(x)"), [r"\1\n"]);
        assert!(Pattern::new("(a)").unwrap().template(r"\2").is_err());
    }
}
