//! Finds the names that a text defines, one line at a time.

use std::ops::Range;

use syntax_engine::definitions::Kind;
use syntect::parsing::{Regex, Region, Scope};

use super::marks::{self, Marks, Pattern};
use super::styles;
use super::sublime::Parser;

pub struct Name {
    /// In bytes from the start of the line.
    pub at: Range<usize>,
    pub kind: Kind,
    /// See [`Pattern::is_member`].
    pub is_member: bool,
}

pub struct Line {
    /// False if it is blank, or starts in a comment or a string.
    pub is_code: bool,
    pub names: Vec<Name>,
}

pub struct Finder {
    parser: Parser,
    marks: Marks,
    scopes: Vec<(Scope, Kind)>,
    patterns: Vec<(Regex, &'static Pattern)>,
}

impl Finder {
    pub fn new(parser: Parser) -> Self {
        let marks = marks::of(parser.syntax_name());
        let mut scopes = Vec::new();
        let mut patterns = Vec::new();

        if let Marks::Patterns(all) | Marks::ScopesExcept(all) = marks {
            for pattern in all {
                let source = pattern.source.replace("<modifiers>", marks::MODIFIERS);
                patterns.push((Regex::new(format!(r"\A\s*+(?:{source})")), pattern));
            }
        }
        if !matches!(marks, Marks::Patterns(_)) {
            for (kind, prefixes) in marks::SCOPES {
                let prefixes = prefixes.split(' ').filter_map(|name| Scope::new(name).ok());
                scopes.extend(prefixes.map(|prefix| (prefix, *kind)));
            }
        }
        Self {
            parser,
            marks,
            scopes,
            patterns,
        }
    }

    /// Returns whether finding nothing means that a text defines nothing.
    pub const fn is_reliable(&self) -> bool {
        !matches!(self.marks, Marks::ScopesAfterKeyword)
    }

    /// Returns whether consecutive functions of one name are clauses, as opposed to overloads.
    pub fn has_clauses(&self) -> bool {
        matches!(self.parser.syntax_name(), "Elixir" | "Erlang" | "Haskell")
    }

    /// Reads the next line, which is given without its ending.
    pub fn line(&mut self, line: &str) -> Line {
        let margin = line.len() - line.trim_start().len();
        let mut is_code = false;
        let mut names: Vec<Name> = Vec::new();

        let mut start = 0;
        self.parser.scan(&format!("{line}\n"), |end, stack| {
            let at = start..end.min(line.len());
            start = at.end;
            if at.contains(&margin) {
                is_code = !styles::is_comment_or_string(stack);
            }

            let Some(kind) = kind_of(&self.scopes, stack) else {
                return;
            };
            match names.last_mut() {
                // Punctuation divides a name such as `A::B` into several parts.
                Some(name) if name.at.end == at.start => name.at.end = at.end,
                _ => names.push(Name {
                    at,
                    kind,
                    is_member: kind == Kind::Value,
                }),
            }
        });

        names.retain(|name| !line[name.at.clone()].trim().is_empty());
        if matches!(self.marks, Marks::ScopesAfterKeyword) {
            names.retain(|name| follows_keyword(line, name));
        }
        if is_code && let Some(matching) = self.matching_names(line) {
            names = matching;
        }
        Line { is_code, names }
    }

    /// Returns `None` if no pattern matches.
    fn matching_names(&self, line: &str) -> Option<Vec<Name>> {
        let mut groups = Region::new();
        let mut patterns = self.patterns.iter();
        let (_, pattern) =
            patterns.find(|(regex, _)| regex.search(line, 0, line.len(), Some(&mut groups)))?;

        let Some((start, end)) = groups.pos(1) else {
            return Some(Vec::new());
        };
        let name = |at| Name {
            at,
            kind: pattern.kind,
            is_member: pattern.is_member,
        };
        if pattern.is_list {
            return Some(words(line, start..end).into_iter().map(name).collect());
        }
        Some(vec![name(start..end)])
    }
}

fn words(line: &str, within: Range<usize>) -> Vec<Range<usize>> {
    let mut words: Vec<Range<usize>> = Vec::new();
    for (offset, letter) in line[within.clone()].match_indices(is_word) {
        let start = within.start + offset;
        match words.last_mut() {
            Some(word) if word.end == start => word.end += letter.len(),
            _ => words.push(start..start + letter.len()),
        }
    }
    words
}

fn is_word(character: char) -> bool {
    character.is_alphanumeric() || character == '_'
}

fn kind_of(prefixes: &[(Scope, Kind)], stack: &[Scope]) -> Option<Kind> {
    stack.iter().rev().find_map(|scope| {
        let mut prefixes = prefixes.iter();
        let (_, kind) = prefixes.find(|(prefix, _)| prefix.is_prefix_of(*scope))?;
        Some(*kind)
    })
}

fn follows_keyword(line: &str, name: &Name) -> bool {
    let before = line[..name.at.start].trim_end_matches([' ', '\t', '(', '!']);
    let mut words = before.rsplit(|c| !is_word(c));
    let word = words.next().unwrap_or_default();

    // As in `end function area`.
    let is_closing = words
        .next()
        .is_some_and(|word| word.eq_ignore_ascii_case("end"));
    let mut keywords = marks::KEYWORDS.split(' ');
    !is_closing && keywords.any(|keyword| keyword.eq_ignore_ascii_case(word))
}
