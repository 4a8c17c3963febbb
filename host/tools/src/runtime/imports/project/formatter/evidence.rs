//! Tests of a configuration file's contents.

use std::path::Path;

use apex_daemon::project::read_config;
use serde_json::Value;

#[derive(Clone, Copy)]
pub(super) enum Evidence {
    Exists,
    /// These words are in a line that is not a comment, with any spacing and quotes.
    Words(&'static str),
    /// It has a value at this JSON pointer.
    Member(&'static str),
    /// It leaves biome's formatter on for the language of this section.
    Enabled(&'static str),
}

impl Evidence {
    pub(super) fn is_in(self, path: &Path) -> bool {
        if !path.is_file() {
            return false;
        }
        let text = || read_config(path).ok().flatten().unwrap_or_default();
        match self {
            Self::Exists => true,
            Self::Words(words) => text().lines().any(|line| mentions(line, words)),
            Self::Member(pointer) => parse_json(&text()).pointer(pointer).is_some(),
            Self::Enabled(section) => {
                let json = parse_json(&text());
                let switch = |table: &Value| table["formatter"]["enabled"].as_bool();
                switch(&json[section]).or_else(|| switch(&json)) != Some(false)
            }
        }
    }
}

fn mentions(line: &str, words: &str) -> bool {
    let line = tokens(line);
    let wanted = tokens(words);
    !matches!(line[..], ["#", ..] | ["/", "/", ..])
        && line.windows(wanted.len()).any(|run| run == wanted)
}

/// Splits a line into names and single marks, without blanks and quotes.
fn tokens(line: &str) -> Vec<&str> {
    let is_in_name = |c: char| c.is_alphabetic() || c == '-';
    let pieces = line.split_inclusive(|c| !is_in_name(c));
    let all = pieces.flat_map(|piece| {
        let mark = piece.trim_start_matches(is_in_name);
        [&piece[..piece.len() - mark.len()], mark.trim()]
    });
    all.filter(|token| !matches!(*token, "" | "'" | "\""))
        .collect()
}

/// Parses JSON that may have comments and trailing commas. Anything invalid gives null.
fn parse_json(mut rest: &str) -> Value {
    let mut plain = String::new();
    let mut is_in_string = false;
    let mut is_escaped = false;
    while let Some(c) = rest.chars().next() {
        rest = &rest[c.len_utf8()..];
        if is_in_string {
            is_in_string = is_escaped || c != '"';
            is_escaped = !is_escaped && c == '\\';
        } else if c == '/' {
            let end = if rest.starts_with('*') { "*/" } else { "\n" };
            rest = rest.split_once(end).unwrap_or_default().1;
            continue;
        } else if matches!(c, '}' | ']') {
            plain.truncate(plain.trim_end().trim_end_matches(',').len());
        } else {
            is_in_string = c == '"';
        }
        plain.push(c);
    }
    serde_json::from_str(&plain).unwrap_or_default()
}
