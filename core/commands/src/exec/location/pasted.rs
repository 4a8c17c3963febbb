//! Reads one location that the user has typed, or copied from the output of a program.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{git_name, names_before, spellings, suffixes};
use crate::exec::error_formats::ErrorFormats;

const ENCLOSING_PAIRS: [(char, char); 7] = [
    ('"', '"'),
    ('\'', '\''),
    ('`', '`'),
    ('`', '\''),
    ('‘', '’'),
    ('(', ')'),
    ('<', '>'),
];

/// A file name and an optional position, such as `"./src/a.rs":3:5`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PastedLocation {
    /// The possible file names, the likeliest first. None is empty.
    pub names: Vec<String>,
    /// Counted from 1, or 0 for none.
    pub line: u32,
    /// Counted from 1, or 0 for none.
    pub column: u32,
}

impl PastedLocation {
    /// Parses a location in one of the built-in forms. Any text after its position is ignored.
    #[must_use]
    pub fn parse(text: &str) -> Self {
        let text = text.trim().trim_end_matches([':', ',', ';']);
        let inner = unenclosed(text);
        // In running text, `(LINE,COLUMN)` counts only before a colon and without a space.
        let terminated = match inner.rsplit_once(", ") {
            Some((start, end))
                if start.ends_with(|c: char| c.is_ascii_digit()) && end.ends_with(')') =>
            {
                format!("{start},{end}:")
            }
            _ => format!("{inner}:"),
        };
        let formats = ErrorFormats::built_in();
        // A name such as `v1.2-3-final` is not a context line of grep.
        let found =
            suffixes(&formats, &terminated).find(|(end, _)| !terminated[*end..].starts_with('-'));
        let (name, address) = match found {
            Some((end, suffix)) => (&terminated[..end], suffix.address),
            None => (git_name(text).unwrap_or(text), String::new()),
        };
        let mut names = spellings(if name.starts_with('"') && name.ends_with('"') {
            name
        } else {
            unenclosed(name)
        });
        if !address.is_empty() && !name.starts_with(['/', '~', '.']) {
            names.extend(names_before(name, name.len()));
        }
        names.retain(|name| !name.is_empty());
        let mut numbers = address.split(':').map(|it| it.parse().unwrap_or(0));
        Self {
            names,
            line: numbers.next().unwrap_or(0),
            column: numbers.next().unwrap_or(0),
        }
    }
}

fn unenclosed(text: &str) -> &str {
    let mut pairs = ENCLOSING_PAIRS.iter();
    let inner = pairs.find_map(|(open, close)| text.strip_prefix(*open)?.strip_suffix(*close));
    inner.unwrap_or(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn locations_are_read_as_programs_print_them() {
        for (text, name, line, column) in [
            (" \tx.rs: ", "x.rs", 0, 0),
            ("x.rs:3:", "x.rs", 3, 0),
            ("x.rs:3-9", "x.rs", 3, 0),
            ("x.rs:3:5: error: see y.rs:1", "x.rs", 3, 5),
            ("  --> d/x.rs:3:5", "d/x.rs", 3, 5),
            ("x.ts(3,5)", "x.ts", 3, 5),
            ("x.ts(3, 5)", "x.ts", 3, 5),
            ("'my x.rs'", "my x.rs", 0, 0),
            ("\"my x.rs:3\"", "my x.rs", 3, 0),
            ("‘my x.rs’:3", "my x.rs", 3, 0),
            ("File \"/d/x.py\", line 3, in f", "/d/x.py", 3, 0),
            ("at f (/d/x.js:3:5)", "/d/x.js", 3, 5),
            ("+++ b/d/x.rs", "d/x.rs", 0, 0),
            (r#""a/\303\251.rs""#, "é.rs", 0, 0),
            ("file:///d/my%20x.rs:3", "/d/my x.rs", 3, 0),
            ("x.py::test_a", "x.py", 0, 0),
            ("v1.2-3-final", "v1.2-3-final", 0, 0),
        ] {
            let found = PastedLocation::parse(text);
            assert!(found.names.contains(&name.into()), "{text}: {found:?}");
            assert_eq!((found.line, found.column), (line, column), "{text}");
        }
        assert_eq!(PastedLocation::parse("/my x.rs:3").names, ["/my x.rs"]);
        assert_eq!(PastedLocation::parse(" : "), PastedLocation::default());
    }
}
