//! The syntax of a command line: `[range] name[!] [argument]`.

use crate::app::editor::search::vim::split;
use crate::app::failure::Result;
use crate::input::vim::command::Way;

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Line<'a> {
    pub(super) range: Vec<Address>,
    pub(super) name: &'a str,
    /// Everything after the name.
    pub(super) rest: &'a str,
    /// The name and the rest.
    pub(super) command: &'a str,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Address {
    pub(super) base: Base,
    pub(super) offset: i64,
    /// Whether a `;` follows, so that the next address starts from this one.
    pub(super) is_origin: bool,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Base {
    Current,
    Last,
    Number(u64),
    Mark(char),
    Search(Way, String),
}

impl<'a> Line<'a> {
    pub(super) fn parse(text: &'a str) -> Result<Self> {
        let (range, command) = range(text.trim_start_matches([' ', '\t', ':']))?;
        let command = command.trim_start();
        let len = match command.chars().next() {
            Some(sign @ ('!' | '&' | '<' | '>' | '=')) => sign.len_utf8(),
            _ => command
                .find(|c: char| !c.is_ascii_alphabetic())
                .unwrap_or(command.len()),
        };
        let (name, rest) = command.split_at(len);
        Ok(Self {
            range,
            name,
            rest,
            command,
        })
    }
}

/// Reads the addresses at the start of a text, and returns the rest.
pub(super) fn range(mut text: &str) -> Result<(Vec<Address>, &str)> {
    let plain = |base| Address {
        base,
        offset: 0,
        is_origin: false,
    };
    if let Some(rest) = text.strip_prefix('%') {
        return Ok((vec![plain(Base::Number(1)), plain(Base::Last)], rest));
    }
    let mut all = Vec::new();
    loop {
        let (found, rest) = address(text.trim_start())?;
        let Some(after) = rest.trim_start().strip_prefix([',', ';']) else {
            let implied = (!all.is_empty()).then(|| plain(Base::Current));
            all.extend(found.or(implied));
            return Ok((all, rest));
        };
        all.push(Address {
            is_origin: rest.trim_start().starts_with(';'),
            ..found.unwrap_or_else(|| plain(Base::Current))
        });
        text = after;
    }
}

fn address(text: &str) -> Result<(Option<Address>, &str)> {
    let mut chars = text.chars();
    let (base, mut rest) = match chars.next() {
        Some('.') => (Base::Current, chars.as_str()),
        Some('$') => (Base::Last, chars.as_str()),
        Some('+' | '-') => (Base::Current, text),
        Some('\'') => (
            Base::Mark(chars.next().ok_or("a mark needs a name, as in 'a")?),
            chars.as_str(),
        ),
        Some(delimiter @ ('/' | '?')) => {
            let (query, rest) = split(chars.as_str(), delimiter, true);
            let way = Way::forward_if(delimiter == '/');
            (Base::Search(way, query), rest.unwrap_or_default())
        }
        _ => match number(text) {
            (Some(number), rest) => (Base::Number(number), rest),
            (None, _) => return Ok((None, text)),
        },
    };
    let mut offset = 0_i64;
    while let Some(after) = rest.strip_prefix(['+', '-']) {
        let way = Way::forward_if(rest.starts_with('+'));
        let (count, after) = number(after);
        offset = offset.saturating_add(way.signed(count.unwrap_or(1)));
        rest = after;
    }
    let address = Address {
        base,
        offset,
        is_origin: false,
    };
    Ok((Some(address), rest))
}

/// Reads the digits at the start of a text, and returns the rest.
pub(super) fn number(text: &str) -> (Option<u64>, &str) {
    let rest = text.trim_start_matches(|c: char| c.is_ascii_digit());
    let digits = &text[..text.len() - rest.len()];
    (
        (!digits.is_empty()).then(|| digits.parse().unwrap_or(u64::MAX)),
        rest,
    )
}
