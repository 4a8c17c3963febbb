//! Addresses of texts, as sam has them: `3`, `#12`, `/re/`, `$-2`, `/a/;/b/`, `"name"`.
//!
//! One engine for looking (B3), for the command `Edit`, for the command line and for tools.

mod error;
pub mod reader;
#[cfg(test)]
mod tests;
pub mod user;

use alloc::string::String;
use alloc::vec::Vec;

use crate::sam::regexp::Dialect;
use crate::text::{Span, Text};
pub use error::AddressError;
use reader::{Pattern, Reader};

/// One part of an address.
#[derive(Debug)]
enum Part {
    Line(u64),
    Char(u64),
    Forward(Pattern),
    Back(Pattern),
    Dot,
    End,
    Plus,
    Minus,
    File(Pattern),
}

/// Parts that follow each other, each going on from the one before it.
#[derive(Debug)]
pub struct Chain(Vec<Part>);

impl Chain {
    /// Returns whether any part names a file.
    pub fn names_file(&self) -> bool {
        self.0.iter().any(|part| matches!(part, Part::File(_)))
    }

    /// Returns whether it names a file and nothing in it.
    fn is_only_file(&self) -> bool {
        matches!(self.0[..], [Part::File(_)])
    }
}

/// What stands between two chains.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Separator {
    Comma,
    Semicolon,
}

/// A parsed address.
#[derive(Debug)]
pub struct Address {
    /// Chains with what follows each: none is the start of the text.
    lefts: Vec<(Option<Chain>, Separator)>,
    /// None, behind a separator, is the end of the text.
    last: Option<Chain>,
}

impl Address {
    /// Returns whether any part names a file.
    pub fn names_file(&self) -> bool {
        let lefts = self.lefts.iter().filter_map(|(chain, _)| chain.as_ref());
        lefts.chain(&self.last).any(Chain::names_file)
    }

    /// Returns whether it names a file and nothing in it.
    pub fn is_only_file(&self) -> bool {
        self.lefts.is_empty() && self.last.as_ref().is_some_and(Chain::is_only_file)
    }

    /// Returns whether its first part names a file.
    pub fn begins_with_file(&self) -> bool {
        let first = self
            .lefts
            .first()
            .map_or(self.last.as_ref(), |l| l.0.as_ref());
        first.is_some_and(|chain| matches!(chain.0.first(), Some(Part::File(_))))
    }
}

/// Takes an address of one chain; none if none begins here.
pub fn parse_chain(reader: &mut Reader) -> Result<Option<Chain>, AddressError> {
    let mut parts: Vec<Part> = Vec::new();
    loop {
        let Some(part) = parse_part(reader)? else {
            return Ok((!parts.is_empty()).then_some(Chain(parts)));
        };
        if let Some(before) = parts.last() {
            let is_sign = matches!(before, Part::Plus | Part::Minus);
            match (&part, before) {
                (Part::File(_), _) => return Err(AddressError::Malformed),
                (Part::Dot | Part::End, Part::File(_)) => {}
                (Part::Dot | Part::End, _) => return Err(AddressError::Malformed),
                (Part::Line(_) | Part::Char(_), Part::File(_)) => {}
                (Part::Line(_) | Part::Char(_) | Part::Forward(_) | Part::Back(_), _) => {
                    if !is_sign {
                        parts.push(Part::Plus);
                    }
                }
                (Part::Plus | Part::Minus, _) => {}
            }
        }
        parts.push(part);
    }
}

fn parse_part(reader: &mut Reader) -> Result<Option<Part>, AddressError> {
    let part = match reader.skip_blanks() {
        Some('#') => {
            reader.take();
            Part::Char(reader.number())
        }
        Some('0'..='9') => Part::Line(reader.number()),
        Some(delimiter @ ('/' | '?' | '"')) => {
            reader.take();
            let (pattern, _) = reader.pattern(delimiter)?;
            match delimiter {
                '/' => Part::Forward(pattern),
                '?' => Part::Back(pattern),
                _ => Part::File(pattern),
            }
        }
        Some(c @ ('.' | '$' | '+' | '-')) => {
            reader.take();
            match c {
                '.' => Part::Dot,
                '$' => Part::End,
                '+' => Part::Plus,
                _ => Part::Minus,
            }
        }
        Some(_) | None => return Ok(None),
    };
    Ok(Some(part))
}

/// Takes an address; none if none begins here.
pub fn parse(reader: &mut Reader) -> Result<Option<Address>, AddressError> {
    let mut lefts = Vec::new();
    loop {
        let chain = parse_chain(reader)?;
        let separator = match reader.skip_blanks() {
            Some(',') => Separator::Comma,
            Some(';') => Separator::Semicolon,
            Some(_) | None => {
                let is_some = chain.is_some() || !lefts.is_empty();
                return Ok(is_some.then_some(Address { lefts, last: chain }));
            }
        };
        if chain.is_none() && !lefts.is_empty() {
            return Err(AddressError::Malformed);
        }
        reader.take();
        lefts.push((chain, separator));
    }
}

/// A place in one of several files.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Place {
    /// The index of the file.
    pub file: usize,
    /// The span in its text.
    pub at: Span,
}

/// The files that addresses are looked up in.
pub trait Files {
    /// Returns whether CR and the BOM are ordinary characters.
    fn is_raw(&self) -> bool;
    fn text(&self, file: usize) -> &Text;
    fn dot(&self, file: usize) -> Span;
    fn set_dot(&mut self, place: Place);
    /// Returns the one file whose line in the menu matches.
    fn matching(&self, pattern: &mut Pattern) -> Result<usize, AddressError>;
}

/// Returns what an address stands for, seen from a place.
pub fn evaluate(
    address: &mut Address,
    files: &mut dyn Files,
    mut from: Place,
) -> Result<Place, AddressError> {
    let mut starts = Vec::new();
    for (chain, separator) in &mut address.lefts {
        let left = match chain {
            Some(chain) => evaluate_chain(chain, files, from)?,
            None => Place {
                file: from.file,
                at: Span::at(0),
            },
        };
        if *separator == Separator::Semicolon {
            from = left;
            files.set_dot(left);
        }
        starts.push(left);
    }
    let mut end = match &mut address.last {
        Some(chain) => evaluate_chain(chain, files, from)?,
        None => Place {
            file: from.file,
            at: Span::at(files.text(from.file).len()),
        },
    };
    if !files.is_raw() && starts.iter().any(|start| start.at.q0 > 0) {
        end.at = files.text(end.file).after_bom(end.at);
    }
    let is_in_order = |start: &Place| start.file == end.file && start.at.q0 <= end.at.q1;
    if !starts.iter().all(is_in_order) {
        return Err(AddressError::OutOfOrder);
    }
    let q0 = starts.first().map_or(end.at.q0, |start| start.at.q0);
    Ok(Place {
        file: end.file,
        at: Span::new(q0, end.at.q1),
    })
}

/// In which direction a part goes on from the one before.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Sign {
    None,
    Plus,
    Minus,
}

/// Returns what a chain stands for, seen from a place.
pub fn evaluate_chain(
    chain: &mut Chain,
    files: &mut dyn Files,
    from: Place,
) -> Result<Place, AddressError> {
    let mut here = from;
    let mut sign = Sign::None;
    let count = chain.0.len();
    for index in 0..count {
        // A sign that nothing follows, or another sign, is one line.
        let is_alone = matches!(
            chain.0.get(index + 1),
            None | Some(Part::Plus | Part::Minus)
        );
        let text = files.text(here.file);
        let is_raw = files.is_raw();
        // The position after the BOM is the start of the first line.
        let unshifted = |q| {
            if !is_raw && q == 1 {
                q - text.content_start()
            } else {
                q
            }
        };
        let lines_from = Span::new(unshifted(here.at.q0), unshifted(here.at.q1));
        match &mut chain.0[index] {
            Part::Line(number) => here.at = line(text, *number, lines_from, sign)?,
            Part::Char(number) if is_raw => here.at = position(text, *number, here.at, sign)?,
            Part::Char(number) => here.at = aligned_position(text, *number, here.at, sign)?,
            Part::Dot => here.at = files.dot(here.file),
            Part::End => here.at = Span::at(text.len()),
            Part::Forward(pattern) => here.at = search(text, pattern, here.at, sign)?,
            Part::Back(pattern) => {
                let sign = match sign {
                    Sign::None | Sign::Plus => Sign::Minus,
                    Sign::Minus => Sign::Plus,
                };
                here.at = search(text, pattern, here.at, sign)?;
            }
            Part::File(pattern) => {
                here.file = files.matching(pattern)?;
                here.at = files.dot(here.file);
            }
            Part::Plus => {
                sign = Sign::Plus;
                if is_alone {
                    here.at = line(text, 1, lines_from, sign)?;
                }
            }
            Part::Minus => {
                sign = Sign::Minus;
                if is_alone {
                    here.at = line(text, 1, lines_from, sign)?;
                }
            }
        }
    }
    Ok(here)
}

/// Searches from a span on, or back from it, and round; an empty match right there is passed over.
/// By sam's rules, no match begins at the end of the text, and backwards none ends at its start.
fn search(
    text: &Text,
    pattern: &mut Pattern,
    from: Span,
    sign: Sign,
) -> Result<Span, AddressError> {
    let regexp = pattern.regexp().map_err(AddressError::Regexp)?;
    let len = text.len();
    let start = regexp.search_start(text, 0);
    let from = Span::new(
        regexp.search_end(text, from.q0),
        regexp.search_start(text, from.q1),
    );
    let has_edges = regexp.standard().is_some();
    if len == start && !has_edges {
        return Err(AddressError::NoMatch);
    }
    let found = if sign == Sign::Minus {
        let mut back = |q| {
            let q = regexp.search_end(text, q);
            let found = (q > start || has_edges).then(|| regexp.find_back(text, q));
            found.flatten().or_else(|| regexp.find_back(text, len))
        };
        let earlier = if from.q0 > start { from.q0 - 1 } else { len };
        match back(from.q0) {
            Some(at) if at == Span::at(from.q0) => back(earlier),
            found => found,
        }
    } else {
        let whole = Span::new(0, len);
        let mut on = |q| {
            let q = regexp.search_start(text, q);
            let found = (q < len || has_edges).then(|| regexp.find_from(text, whole, q));
            found.flatten().or_else(|| regexp.find(text, whole))
        };
        match on(from.q1) {
            Some(at) if at == Span::at(from.q1) => on(from.q1 + 1),
            found => found,
        }
    };
    found.ok_or(AddressError::NoMatch)
}

/// Returns the position `number` code points from a span, or from the start.
fn position(text: &Text, number: u64, from: Span, sign: Sign) -> Result<Span, AddressError> {
    let q = match sign {
        Sign::None => Some(number),
        Sign::Plus => from.q1.checked_add(number),
        Sign::Minus => from.q0.checked_sub(number),
    };
    q.filter(|q| *q <= text.len())
        .map(Span::at)
        .ok_or(AddressError::OutOfRange)
}

/// Like [`position`], but a relative move that ends inside a CRLF continues past it.
fn aligned_position(
    text: &Text,
    number: u64,
    from: Span,
    sign: Sign,
) -> Result<Span, AddressError> {
    let q = position(text, number, from, sign)?.q0;
    let rest = u64::from(number > 0 && text.is_inside_crlf(q));
    Ok(Span::at(match sign {
        Sign::None => q,
        Sign::Plus => q + rest,
        Sign::Minus => q - rest,
    }))
}

/// Returns a line, its newline included, counted from a span or from the start. Line n +
/// 1 of a text of n lines is the empty string at its end; line 0 forwards is the rest of the line
/// that the span ends in, backwards what stands before it in the line that it begins in.
pub fn line_from(
    text: &Text,
    number: u64,
    from: Span,
    is_back: bool,
) -> Result<Span, AddressError> {
    let sign = if is_back { Sign::Minus } else { Sign::Plus };
    line(text, number, from, sign)
}

fn line(text: &Text, number: u64, from: Span, sign: Sign) -> Result<Span, AddressError> {
    let start_of = |line: u64| {
        (line < text.line_count())
            .then(|| text.line_start(line))
            .ok_or(AddressError::OutOfRange)
    };
    if sign == Sign::Minus {
        let here = text.line_of(from.q0);
        if number == 0 {
            return Ok(Span::new(text.line_start(here), from.q0));
        }
        let end_line = (here + 1)
            .checked_sub(number)
            .ok_or(AddressError::OutOfRange)?;
        let start = text.line_start(end_line.saturating_sub(1));
        return Ok(Span::new(start, text.line_start(end_line)));
    }
    let is_counted_from_start = sign == Sign::None || from.q1 == 0;
    let is_at_line_start = is_counted_from_start || text.char_at(from.q1 - 1) == Some('\n');
    let here = if is_counted_from_start {
        0
    } else {
        text.line_of(from.q1)
    };
    if number == 0 {
        if is_at_line_start {
            let q = if is_counted_from_start { 0 } else { from.q1 };
            return Ok(Span::at(q));
        }
        return Ok(Span::new(from.q1, text.line_start(here + 1)));
    }
    let first = here
        .checked_add(number - u64::from(is_at_line_start))
        .ok_or(AddressError::OutOfRange)?;
    Ok(Span::new(start_of(first)?, text.line_start(first + 1)))
}

/// One text, for addresses that stand alone.
struct Alone<'a> {
    text: &'a Text,
    dot: Span,
    dialect: Dialect,
}

impl Files for Alone<'_> {
    fn is_raw(&self) -> bool {
        self.dialect == Dialect::Raw
    }

    fn text(&self, _: usize) -> &Text {
        self.text
    }

    fn dot(&self, _: usize) -> Span {
        self.dot
    }

    fn set_dot(&mut self, place: Place) {
        self.dot = place.at;
    }

    fn matching(&self, pattern: &mut Pattern) -> Result<usize, AddressError> {
        Err(AddressError::Files {
            pattern: String::from(pattern.source()),
            count: 0,
        })
    }
}

/// Returns what an address stands for in a text whose selection is `dot`. Besides sam's addresses
/// it may be a line and a column in code points, from 1 (`12:5`), as compilers print them.
///
/// # Errors
/// Why it stands for nothing.
pub fn resolve_from(text: &Text, dot: Span, address: &str) -> Result<Span, AddressError> {
    user::resolve(text, dot, address, Dialect::Raw)
}

/// Returns what an address stands for in a text, seen from its start; none if for nothing.
#[must_use]
pub fn resolve(text: &Text, address: &str) -> Option<Span> {
    resolve_from(text, Span::at(0), address).ok()
}

/// Returns the address of the position at which an address starts.
#[must_use]
pub fn start_of(address: &str) -> String {
    if address.is_empty() || line_and_column(address).is_some() {
        return address.into();
    }
    let mut reader = Reader::new(address, "", Dialect::Raw);
    match parse_chain(&mut reader) {
        Ok(Some(_)) => alloc::format!("{}-#0", &address[..reader.offset()]),
        Ok(None) => "#0".into(),
        Err(_) => address.into(),
    }
}

fn line_and_column(address: &str) -> Option<(u64, u64)> {
    let (line, column) = address.split_once(':')?;
    let number = |text: &str| -> Option<u64> {
        let is_number = !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit());
        is_number.then(|| text.parse().unwrap_or(u64::MAX))
    };
    Some((number(line)?, number(column)?))
}

/// Splits `NAME:ADDRESS` at the colon before the longest address at its end.
#[must_use]
pub fn split(name: &str) -> (&str, &str) {
    split_by(name, is_address)
}

fn split_by(name: &str, is_address: fn(&str) -> bool) -> (&str, &str) {
    for (at, _) in name.match_indices(':') {
        let address = &name[at + 1..];
        // What is told from where one stands says nothing of a text that is not there yet, unless
        // it is a pattern.
        let is_relative = address.starts_with(['+', '-']) && !address.contains(['/', '?']);
        if at > 0 && is_address(address) && !is_relative {
            return (&name[..at], address);
        }
    }
    (name, "")
}

/// Returns the longest head of a text that is an address as it stands in running text: without
/// blanks but in its patterns, and without the stops behind it. It may be empty.
#[must_use]
pub fn head(text: &str) -> &str {
    let mut end = 0;
    let mut pattern = None;
    for (at, c) in text.char_indices() {
        match pattern {
            Some(delimiter) if c == delimiter => pattern = None,
            Some(_) => continue,
            None if "/?".contains(c) => {
                pattern = Some(c);
                continue;
            }
            None if !c.is_ascii_digit() && !"#$.,;+-:".contains(c) => break,
            None => {}
        }
        if !",.:".contains(c) && is_address(&text[..=at]) {
            end = at + 1;
        }
    }
    &text[..end]
}

/// Returns whether a text is an address and nothing else; its patterns must be closed, so that
/// `host:/a/file` is none.
#[must_use]
pub fn is_address(address: &str) -> bool {
    if line_and_column(address).is_some() {
        return true;
    }
    let mut reader = Reader::new(address, "", Dialect::Raw);
    let Ok(Some(parsed)) = parse(&mut reader) else {
        return false;
    };
    let count = address.chars().filter(|c| "/?".contains(*c)).count();
    // A `#` without its number is one for sam, and part of a name here.
    let is_whole = count.is_multiple_of(2) && !address.ends_with('#');
    reader.is_at_end() && !parsed.begins_with_file() && is_whole
}
