//! Addresses that a user gives: in Look, on the command line and in `apex window`.
//!
//! The functions of the parent module serve tools and read every pattern as [`Dialect::Raw`].

use super::reader::Reader;
use super::{AddressError, Alone, Place, Sign, evaluate, line, line_and_column, parse};
use crate::sam::regexp::{Dialect, EscapeWarning};
use crate::text::{Span, Text};

/// Like [`super::resolve_from`], in a dialect.
///
/// # Errors
/// The address is malformed, out of range or matches nothing.
pub fn resolve(
    text: &Text,
    dot: Span,
    address: &str,
    dialect: Dialect,
) -> Result<Span, AddressError> {
    if let Some((line_number, column)) = line_and_column(address) {
        let start = line(text, line_number, Span::at(0), Sign::None)?.q0;
        let line = match dialect {
            Dialect::Raw => Span::new(start, text.line_end(start)),
            Dialect::Sam | Dialect::Extended | Dialect::Standard => text.line_content(start),
        };
        let q = line.q0.saturating_add(column.saturating_sub(1));
        return Ok(Span::at(q.min(line.q1)));
    }
    let mut reader = Reader::new(address, "", dialect);
    let parsed = parse(&mut reader)?;
    if reader.skip_blanks().is_some() {
        return Err(AddressError::Malformed);
    }
    let mut parsed = parsed.ok_or(AddressError::Malformed)?;
    let from = Place { file: 0, at: dot };
    evaluate(&mut parsed, &mut Alone { text, dot, dialect }, from).map(|place| place.at)
}

/// Returns the warning to show for an address, whether or not it matches.
#[must_use]
pub fn warning(address: &str, dialect: Dialect) -> Option<EscapeWarning> {
    let mut reader = Reader::new(address, "", dialect);
    parse(&mut reader).ok()?;
    EscapeWarning::about(reader.plain_escapes)
}

/// Like [`super::is_address`], but a closed pattern may contain any number of `?` and `/`.
#[must_use]
pub fn is_address(address: &str) -> bool {
    let mut reader = Reader::new(address, "", Dialect::Extended);
    let is_valid = matches!(parse(&mut reader), Ok(Some(parsed)) if !parsed.begins_with_file());
    let is_complete = reader.is_at_end() && !reader.has_open_pattern && !address.ends_with('#');
    is_valid && is_complete || super::is_address(address)
}

/// Like [`super::split`], for the addresses that [`is_address`] accepts.
#[must_use]
pub fn split(name: &str) -> (&str, &str) {
    super::split_by(name, is_address)
}

/// Like [`super::head`], for the addresses that [`is_address`] accepts.
#[must_use]
pub fn head(text: &str) -> &str {
    let mut reader = Reader::new(text, "", Dialect::Extended);
    let mut head = "";
    while let Some(c) = reader.take() {
        let continues = match c {
            '/' | '?' => matches!(reader.pattern(c), Ok((_, true))),
            _ => c.is_ascii_digit() || "#$.,;+-:".contains(c),
        };
        if !continues {
            break;
        }
        let read = &text[..reader.offset()];
        if !",.:".contains(c) && is_address(read) {
            head = read;
        }
    }
    head
}

#[cfg(test)]
mod tests {
    use alloc::format;

    use super::*;

    #[test]
    fn addresses_skip_the_bom_and_keep_crlf_whole() {
        let text = Text::from("\u{FEFF}ab 1\r\nCd\r\n");
        for (address, q0, q1) in [
            ("1:1", 1, 1),
            ("1:99", 5, 5),
            ("2-#1", 5, 5),
            ("#5+#1", 7, 7),
            ("#6", 6, 6),
            (",", 0, 11),
            ("/^a/", 1, 2),
            (r"/\d$/", 4, 5),
            ("?(?i)c.*?", 7, 9),
            (r"$-/\w\n/", 8, 11),
        ] {
            let found = resolve(&text, Span::at(0), address, Dialect::Extended);
            assert_eq!(found, Ok(Span::new(q0, q1)), "{address}");
        }
        assert_eq!(
            super::super::resolve(&text, r"/\d.$/"),
            Some(Span::new(8, 10))
        );
    }

    #[test]
    fn a_pattern_after_a_name_may_contain_delimiters() {
        for address in ["/(?i)a b/", "?(?i)a?", "/ab?/", r"/a\/b/", "12:5"] {
            assert_eq!(split(&format!("f:{address}")), ("f", address));
            assert_eq!(head(&format!("{address}, then")), address);
        }
        for name in ["host:/a/file", "host:/a", "f:#", "https://a/?b"] {
            assert_eq!(split(name), (name, ""));
        }
    }
}
