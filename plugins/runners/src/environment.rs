//! Environment variables, and the files that `envFile` names.
//!
//! The dotenv crates expand variables from their own process, and refuse the unquoted spaces that
//! VS Code accepts.

use std::collections::BTreeMap;

pub type Environment = BTreeMap<String, String>;

/// Reads `NAME=VALUE` pairs that are separated by NUL.
pub fn parse(all: &str) -> Environment {
    let pairs = all.split('\0').filter_map(|it| it.split_once('='));
    pairs.map(|it| (it.0.into(), it.1.into())).collect()
}

/// Adds a file's variables to `set`. An error does not quote the line, which may have a secret.
pub fn read(text: &str, outer: &Environment, set: &mut Environment) -> Result<(), String> {
    let text = text.trim_start_matches('\u{feff}').replace("\r\n", "\n");
    let mut lines = text.split(['\n', '\r']).zip(1..);
    while let Some((line, number)) = lines.next() {
        let line = line.trim();
        if line.is_empty() || line.starts_with('#') {
            continue;
        }
        let pair = line.trim_start_matches("export ").split_once('=');
        let pair = pair.filter(|(name, _)| !name.is_empty());
        let (name, value) = pair.ok_or(format!("line {number} is not NAME=VALUE"))?;
        let quote = value
            .trim_start()
            .chars()
            .next()
            .filter(|it| "'\"".contains(*it));
        let mut value = match quote {
            Some(quote) => unquote(
                &value.trim_start()[1..],
                quote,
                lines.by_ref().map(|it| it.0),
            )
            .ok_or(format!("line {number} has an unclosed quote"))?,
            None => value.split(" #").next().unwrap_or_default().trim().into(),
        };
        if quote != Some('\'') {
            let find = |name: &str| set.get(name).or(outer.get(name)).cloned();
            value = substitute(&value, |name| {
                let (name, default) = name.split_once(":-").unwrap_or((name, ""));
                Ok::<_, String>(find(name).unwrap_or(default.into()))
            })?;
        }
        set.insert(name.trim().into(), value);
    }
    Ok(())
}

fn unquote<'a>(first: &str, quote: char, more: impl Iterator<Item = &'a str>) -> Option<String> {
    let mut rest = first
        .chars()
        .chain(more.flat_map(|line| "\n".chars().chain(line.chars())));
    let mut value = String::new();
    loop {
        match rest.next()? {
            end if end == quote => return Some(value),
            '\\' if quote == '"' => match rest.next()? {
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
