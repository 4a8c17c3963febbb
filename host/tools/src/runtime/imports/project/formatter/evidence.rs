//! Tests of a configuration file's contents.

use std::cell::LazyCell;
use std::path::Path;

use apex_daemon::project::read_config;
use apex_replica::settings::conventions::{ConventionTable, Field};
use serde_json::Value;

/// Returns whether a file exists, and passes each test that a sign has.
pub(super) fn is_in(sign: &ConventionTable<'_>, path: &Path) -> bool {
    if !path.is_file() {
        return false;
    }

    // Most signs need only the file's name.
    let text = LazyCell::new(|| read_config(path).ok().flatten().unwrap_or_default());
    let json = LazyCell::new(|| parse_json(&text));

    let is_mentioned = |words: &str| text.lines().any(|line| mentions(line, words));
    let has_words = sign.text(Field::Words).is_none() || sign.list(Field::Words).any(is_mentioned);
    let has_member = (sign.text(Field::Member)).is_none_or(|at| json.pointer(at).is_some());
    let switch = (sign.list(Field::Switches)).find_map(|at| json.pointer(at)?.as_bool());
    has_words && has_member && switch != Some(false)
}

/// Returns whether a line that is not a comment has these words, with any spacing and quotes.
fn mentions(line: &str, words: &str) -> bool {
    let line = tokens(line);
    let wanted = tokens(words);
    let is_comment = matches!(line[..], ["#", ..] | ["/", "/", ..]);
    !is_comment && !wanted.is_empty() && line.windows(wanted.len()).any(|run| run == wanted)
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
