//! The syntax of a command line: `[modifiers] [range] name[!] [argument]`.

use crate::app::failure::Result;
use crate::app::overlay::search::vim::split;
use crate::input::vim::command::Way;

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Line<'a> {
    pub(super) modifiers: Modifiers,
    pub(super) range: Vec<Address>,
    pub(super) name: &'a str,
    /// Everything after the name.
    pub(super) rest: &'a str,
    /// The name and the rest.
    pub(super) command: &'a str,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub(super) struct Modifiers {
    pub(super) is_silent: bool,
    /// Whether finding nothing to act on is a success.
    pub(super) may_miss: bool,
    pub(super) keeps_pattern: bool,
    pub(super) keeps_jumps: bool,
    pub(super) is_vertical: bool,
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
        let mut modifiers = Modifiers::default();
        let mut line = Self::unmodified(text)?;
        while line.range.is_empty()
            && is_among(
                line.name,
                "sil[ent] keepp[atterns] keepj[umps] noa[utocmd] vert[ical]",
            )
        {
            modifiers.is_silent |= line.name.starts_with("sil");
            modifiers.may_miss |= line.name.starts_with("sil") && line.rest.starts_with('!');
            modifiers.is_vertical |= line.name.starts_with("vert");
            modifiers.keeps_jumps |= line.name.starts_with("keepj");
            modifiers.keeps_pattern |= line.name.starts_with("keepp");
            line = Self::unmodified(line.rest.strip_prefix('!').unwrap_or(line.rest))?;
        }
        Ok(Self { modifiers, ..line })
    }

    fn unmodified(text: &'a str) -> Result<Self> {
        let (range, command) = range(text.trim_start_matches([' ', '\t', ':']))?;
        let command = command.trim_start();
        let len = match command.chars().next() {
            Some(sign @ ('!' | '&' | '<' | '>' | '=')) => sign.len_utf8(),
            // The name of a mark can follow without a space.
            Some('k') if command.trim_end().len() == 2 => 1,
            _ => command
                .find(|c: char| !c.is_ascii_alphabetic())
                .unwrap_or(command.len()),
        };
        let (name, rest) = command.split_at(len);
        Ok(Self {
            modifiers: Modifiers::default(),
            range,
            name,
            rest,
            command,
        })
    }
}

/// Returns whether a name is one of several, each with a `[` after its shortest form.
pub(super) fn is_among(name: &str, names: &str) -> bool {
    let name = name.as_bytes();
    // `:global` searches the whole table of commands for each line.
    let all = names.as_bytes().split(|byte| *byte == b' ');
    let mut candidates = all.filter(|full| full.first() == name.first());
    candidates.any(|full| {
        let (short, rest) = match full.iter().position(|byte| *byte == b'[') {
            Some(index) => (&full[..index], &full[index + 1..]),
            None => (full, &[][..]),
        };
        name.strip_prefix(short)
            .is_some_and(|typed| rest.starts_with(typed))
    })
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
    if let Some(rest) = text.strip_prefix('*') {
        return Ok((vec![plain(Base::Mark('<')), plain(Base::Mark('>'))], rest));
    }
    let mut all = Vec::new();
    loop {
        let (found, rest) = address(text.trim_start())?;
        if rest.starts_with(['/', '?']) {
            return Err("addresses cannot be chained; put a ; between them".into());
        }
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
    let (base, rest) = match chars.next() {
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
    let (count, mut rest) = number(rest);
    let mut offset = Way::Forward.signed(count.unwrap_or(0));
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

/// Returns the offset of each `|` outside the shell's quotes, and whether a backslash precedes it.
pub(super) fn unquoted_bars(text: &str) -> impl Iterator<Item = (usize, bool)> {
    let mut quote = None;
    text.char_indices().filter_map(move |(offset, c)| {
        let is_escaped = text[..offset].ends_with('\\');
        if matches!(c, '"' | '\'') && quote.map_or(!is_escaped, |open| open == c) {
            quote = quote.xor(Some(c));
        }
        (c == '|' && quote.is_none()).then_some((offset, is_escaped))
    })
}
