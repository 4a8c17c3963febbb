//! Finds the strings that span lines. Their trailing whitespace is part of the program.
//!
//! It knows only the properties of the language. Where those leave a doubt, it reports too much.

use std::ops::Range;

use apex_lexer::{Class, Lexer, Pass, Properties, Reading};
use apex_sdk::Settings;

/// How a language writes the strings that span lines.
pub enum Syntax {
    BlockScalars,
    Fences,
    Quotes(Box<Lexer>),
}

impl Syntax {
    /// Returns none if no string of the buffer's language can span lines.
    pub fn of(settings: &Settings) -> Option<Self> {
        let setting = |key: &str| settings.get(key).map(|value| value.trim());
        if setting("language.statements") == Some("entries") {
            return Some(Self::BlockScalars);
        }
        if matches!(setting("language.fences"), Some("on" | "true" | "yes")) {
            return Some(Self::Fences);
        }

        let properties = Properties {
            // No property says whether a language has them.
            has_line_strings: true,
            // The scripts in a page have ordinary strings, which can contain a backtick.
            prose_quotes: "\" '",
            ..Properties::from_settings(setting)
        };
        let lexer = Lexer::new(&properties, Reading::Cautious);
        lexer.has_long_strings().then(|| Self::Quotes(lexer.into()))
    }

    /// Returns the code points of the strings that span lines, in order and without overlaps.
    pub fn long_strings(&self, text: &str) -> Vec<Range<u64>> {
        let strings = match self {
            Self::BlockScalars => block_scalars(text),
            Self::Fences => apex_lexer::fenced_code(text.as_bytes()),
            Self::Quotes(lexer) => quoted(lexer, text),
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

/// Returns the strings that have the end of a line in them.
fn quoted(lexer: &Lexer, text: &str) -> Vec<Range<usize>> {
    let regions = Pass::new(lexer, text.as_bytes()).regions();

    let mut found: Vec<Range<usize>> = Vec::new();
    for string in regions.filter(|region| region.class == Class::String) {
        // Some earlier quote was misread, so strings and code may have changed places.
        if string.spans_lines && !string.is_closed() {
            let first = found.first().map_or(string.start, |first| first.start);
            return Vec::from_iter(std::iter::once(first..text.len()));
        }

        let ends_with_its_line = !string.is_closed();
        if ends_with_its_line || text[string.start..string.end].contains('\n') {
            found.push(string.start..string.end);
        }
    }
    found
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

#[cfg(test)]
mod tests;
