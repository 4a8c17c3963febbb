//! Environment variables, and the files that `envFile` names.
//!
//! The dotenv crates expand variables from their own process, and refuse the unquoted spaces that
//! VS Code accepts.

use std::collections::BTreeMap;

use apex_sdk::program::Program;

pub type Environment = BTreeMap<String, String>;

/// Returns the variables that programs get in a directory.
pub async fn inherited(directory: &str) -> apex_sdk::Result<Environment> {
    let listing = Program::new(&["/usr/bin/env", "-0"], directory);
    Ok(parse(&listing.text().await?))
}

/// Reads `NAME=VALUE` pairs that are separated by NUL.
pub fn parse(all: &str) -> Environment {
    let pairs = all.split('\0').filter_map(|it| it.split_once('='));
    pairs.map(|it| (it.0.into(), it.1.into())).collect()
}

/// Adds the variables of a file's valid lines to `set`. An error is about the first other line,
/// and does not quote it, because it may have a secret.
pub fn read(text: &str, outer: &Environment, set: &mut Environment) -> Result<(), String> {
    let text = text.trim_start_matches('\u{feff}').replace("\r\n", "\n");
    let text = text.replace('\r', "\n");
    let mut result = Ok(());
    let (mut start, mut end) = (0, 0);
    for (whole, number) in text.split_inclusive('\n').zip(1..) {
        let line = whole.trim();
        let is_in_value = start < end;
        let from = start;
        start += whole.len();
        if is_in_value || line.is_empty() || line.starts_with('#') {
            continue;
        }
        let pair = line.trim_start_matches("export ").split_once('=');
        let Some((name, raw)) = pair.filter(|(name, _)| !name.is_empty()) else {
            result = result.and(Err(format!("line {number} is not NAME=VALUE")));
            continue;
        };
        let quote = raw.trim_start().chars().next();
        let mut value = without_comment(raw).into();
        if let Some(quote @ ('"' | '\'')) = quote {
            let inner = from + whole.trim_end().len() - raw.trim_start().len() + 1;
            let Some((unquoted, len)) = unquote(&text[inner..], quote) else {
                result = result.and(Err(format!("line {number} has an unclosed quote")));
                continue;
            };
            (value, end) = (unquoted, inner + len);
        }
        if quote != Some('\'') {
            let find = |name: &str| set.get(name).or(outer.get(name)).cloned();
            value = substitute(&value, |name| {
                let (name, default) = name.split_once(":-").unwrap_or((name, ""));
                let found = find(name).filter(|it| !it.is_empty());
                Ok::<_, String>(found.unwrap_or(default.into()))
            })?;
        }
        set.insert(name.trim().into(), value);
    }
    result
}

fn without_comment(text: &str) -> &str {
    let mut marks = text.match_indices('#').map(|it| &text[..it.0]);
    let before = marks.find(|it| it.ends_with([' ', '\t']));
    before.unwrap_or(text).trim()
}

/// Takes the text after an opening quote. Returns the value, and its length in the text.
fn unquote(text: &str, quote: char) -> Option<(String, usize)> {
    let mut chars = text.chars();
    let mut value = String::new();
    loop {
        match chars.next()? {
            end if end == quote => {
                let len = text.len() - chars.as_str().len();
                let rest = without_comment(chars.as_str().split('\n').next()?);
                if rest.starts_with('#') || !rest.contains(quote) {
                    return Some((value, len));
                }
                // In a later line, this quote opens another variable's value.
                if text[..len].contains('\n') {
                    return None;
                }
                value.push(quote);
            }
            '\\' if quote == '"' => match chars.next()? {
                'n' => value.push('\n'),
                escaped @ ('"' | '\\') => value.push(escaped),
                other => value.extend(['\\', other]),
            },
            other => value.push(other),
        }
    }
}

/// Replaces each `${NAME}`. The replacements are not searched again.
pub fn substitute<E>(
    mut text: &str,
    mut value_of: impl FnMut(&str) -> Result<String, E>,
) -> Result<String, E> {
    let mut result = String::new();
    while let Some((before, rest)) = text.split_once("${") {
        let Some((name, after)) = rest.split_once('}') else {
            break;
        };
        result += before;
        result += &value_of(name)?;
        text = after;
    }
    Ok(result + text)
}
