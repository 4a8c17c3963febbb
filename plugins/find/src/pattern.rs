//! Finds every match in a line, where apex's search reports only the first.

use std::ops::Range;

use apex_sdk::files::Query;
use apex_sdk::{Error, Result};
use regex::{Captures, Regex, RegexBuilder};
use regex_syntax::ParserBuilder;

use crate::filters::{Case, Filters};

/// The most lines that a search reports to a picker, a window or a script.
pub const MATCH_COUNT_MAX: u32 = 10_000;

#[derive(Clone)]
pub struct Pattern {
    regex: Regex,
    /// The search for the lines that it matches.
    pub query: Query,
    /// Whether what the user typed is taken as plain text.
    pub is_plain: bool,
    pub filters: Filters,
}

/// A replacement whose groups all exist in its pattern.
pub struct Template(Vec<Piece>);

enum Piece {
    Char(char),
    Group(usize),
}

impl Pattern {
    /// Reads a regular expression, or plain text if it is not one.
    pub fn new(text: &str, filters: Filters) -> Result<Self> {
        Self::read(text, Regex::new(text).is_err(), filters)
    }

    /// Reads a regular expression, or fails if it is not one.
    pub fn regex(text: &str, filters: Filters) -> Result<Self> {
        if let Err(error) = regex_syntax::parse(text) {
            let cause = match error {
                regex_syntax::Error::Parse(error) => error.kind().to_string(),
                regex_syntax::Error::Translate(error) => error.kind().to_string(),
                other => other.to_string(),
            };
            return Err(Error::failed(format!("invalid pattern: {cause}")));
        }
        Self::read(text, false, filters)
    }

    pub fn plain(text: &str, filters: Filters) -> Result<Self> {
        Self::read(text, true, filters)
    }

    fn read(text: &str, is_plain: bool, filters: Filters) -> Result<Self> {
        let mut query = query(text, !is_plain, &filters);
        if filters.case == Case::Smart {
            query.case_mode = 1 + u32::from(ignores_case(&source(text, !is_plain)));
        }
        let regex = RegexBuilder::new(&source(&query.pattern, query.regex))
            .case_insensitive(query.case_mode == 2)
            .build()
            .map_err(|_| Error::failed("the pattern is too long; shorten it"))?;
        Ok(Self {
            regex,
            query,
            is_plain,
            filters,
        })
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
        all.map(|groups| {
            let old = groups.get_match();
            let new = template.expand(&groups);
            match self.filters.case {
                Case::Kept => (old.range(), with_case_of(old.as_str(), &new)),
                Case::Smart | Case::Matched | Case::Ignored => (old.range(), new),
            }
        })
    }

    /// Reads a replacement, with the escapes of the search bar unless the pattern is plain text.
    pub fn template(&self, text: &str) -> Result<Template> {
        let mut pieces = Vec::new();
        let mut chars = text.chars().peekable();
        while let Some(c) = chars.next() {
            let is_escape = |next: &char| match (c, next) {
                _ if self.is_plain => false,
                ('\\', '\\' | '$' | 'n' | 't' | '0'..='9') => true,
                // Without that group, it is more likely a price or a shell's argument.
                ('$', '1'..='9') => number_of(*next) < self.regex.captures_len(),
                _ => false,
            };
            pieces.push(match chars.next_if(is_escape) {
                None => Piece::Char(c),
                Some(quoted @ ('\\' | '$')) => Piece::Char(quoted),
                Some('n') => Piece::Char('\n'),
                Some('t') => Piece::Char('\t'),
                Some(digit) => self.group(number_of(digit))?,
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

/// Returns the search for the lines that a pattern matches.
pub fn query(text: &str, is_regex: bool, filters: &Filters) -> Query {
    let mut query = Query {
        pattern: text.into(),
        regex: is_regex,
        case_mode: match filters.case {
            Case::Smart => 0,
            Case::Matched => 1,
            Case::Ignored | Case::Kept => 2,
        },
        limit: MATCH_COUNT_MAX,
    };
    if filters.is_whole_word {
        let source = source(text, is_regex && Regex::new(text).is_ok());
        // Unlike `\b`, these also hold beside punctuation at the pattern's ends.
        query.pattern = format!(r"\b{{start-half}}(?:{source})\b{{end-half}}");
        query.regex = true;
    }
    query
}

/// Refuses a regular expression that names an end of the file. The project is searched one line at
/// a time, so it would match in every line, unlike in the search bar.
pub fn check_anchors(text: &str) -> Result {
    let parsed = ParserBuilder::new().multi_line(true).build().parse(text);
    if parsed.is_ok_and(|hir| hir.properties().look_set().contains_anchor_haystack()) {
        let message = r"\A and \z do not work in the project; use ^ or $";
        return Err(Error::failed(message));
    }
    Ok(())
}

const fn number_of(digit: char) -> usize {
    digit as usize - '0' as usize
}

fn source(text: &str, is_regex: bool) -> String {
    if is_regex {
        text.into()
    } else {
        regex::escape(text)
    }
}

/// Gives a text the capitals of another: all, only the first, or not the first.
fn with_case_of(old: &str, new: &str) -> String {
    let letters = || old.chars().filter(|c| c.is_uppercase() || c.is_lowercase());
    let mut rest = new.chars();
    match (letters().next(), rest.next()) {
        (None, _) | (_, None) => new.into(),
        _ if letters().count() > 1 && letters().all(char::is_uppercase) => new.to_uppercase(),
        (Some(old), Some(first)) if old.is_uppercase() => {
            first.to_uppercase().chain(rest).collect()
        }
        (_, Some(first)) => first.to_lowercase().chain(rest).collect(),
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
        let (text, filters) = Filters::split(pattern);
        let pattern = Pattern::new(text, filters).unwrap();
        let template = pattern.template(template).unwrap();
        pattern
            .replacements(line, &template)
            .map(|it| it.1)
            .collect()
    }

    #[test]
    fn case_groups_and_plain_text_are_as_in_the_search_bar() {
        assert_eq!(replace(r"é\S", r"\0", "Éa éb"), ["Éa", "éb"]);
        assert_eq!(replace(r"É\S", r"\0", "Éa éb"), ["Éa", "éb"]);
        assert_eq!(replace(r"É\S case:yes", r"\0", "Éa éb"), ["Éa"]);
        assert_eq!(replace(r"(?-i)\p{Lu}", r"\0", "Éa"), ["É"]);
        assert_eq!(
            replace("(a)(x)?(b)", r"\3\2\1$1\$1$4\\n\n\d\", "ab"),
            ["baa$1$4\\n\n\\d\\"]
        );
        assert_eq!(replace("f(", r"\1\n", "f(x)"), [r"\1\n"]);
        let pattern = Pattern::new("(a)", Filters::default()).unwrap();
        assert!(pattern.template(r"\2").is_err());
    }

    #[test]
    fn a_script_ignores_case_only_without_a_capital() {
        for (text, count) in [(r"é\S", 2), (r"É\S", 1), (r"\p{Lu}", 1)] {
            let pattern = Pattern::new(text, Filters::of_script()).unwrap();
            assert_eq!(pattern.matches("Éa éb").count(), count, "{text}");
        }
    }

    #[test]
    fn filters_choose_words_and_case() {
        let line = "foo Foo FOO food f(x) éfoo";
        for (pattern, template, expected) in [
            ("foo is:word", r"\0", "foo Foo FOO"),
            ("foo case:yes", r"\0", "foo foo foo"),
            ("FOO case:no is:word", r"\0", "foo Foo FOO"),
            ("fo|foo is:word case:yes", r"\0", "foo"),
            ("f(x is:word", r"\0", r"\0"),
            ("foo case:keep is:word", "barBaz", "barBaz BarBaz BARBAZ"),
            ("Foo case:keep is:word", "Émile", "émile Émile ÉMILE"),
        ] {
            let found = replace(pattern, template, line).join(" ");
            assert_eq!(found, expected, "{pattern}");
        }
    }
}
