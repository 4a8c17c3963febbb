//! A path in a repository. It can contain any byte but NUL, and git quotes it as C does.

use std::fmt;

const ESCAPES: [(u8, u8); 9] = [
    (7, b'a'),
    (8, b'b'),
    (b'\t', b't'),
    (b'\n', b'n'),
    (11, b'v'),
    (12, b'f'),
    (b'\r', b'r'),
    (b'"', b'"'),
    (b'\\', b'\\'),
];

/// A path from the root of the work tree.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Path(pub Vec<u8>);

impl Path {
    /// Parses a name that git has printed, with or without quotes.
    pub fn parse(name: &str) -> Self {
        let Some(quoted) = name.strip_prefix('"').and_then(|it| it.strip_suffix('"')) else {
            return name.into();
        };
        let (mut path, mut rest) = (Vec::new(), quoted.as_bytes());
        loop {
            let (byte, len) = match *rest {
                [b'\\', a @ b'0'..=b'3', b, c, ..] => ((a & 3) << 6 | (b & 7) << 3 | (c & 7), 4),
                [b'\\', name, ..] => {
                    let known = ESCAPES.iter().find(|(_, known)| *known == name);
                    (known.map_or(name, |(byte, _)| *byte), 2)
                }
                [byte, ..] => (byte, 1),
                [] => return Self(path),
            };
            path.push(byte);
            rest = &rest[len..];
        }
    }

    /// Returns the path after a prefix, in quotes and in ASCII.
    pub fn quoted(&self, prefix: &str) -> String {
        let escape = |byte: &u8| match ESCAPES.iter().find(|(known, _)| known == byte) {
            Some((_, name)) => format!("\\{}", char::from(*name)),
            None if (b' '..=b'~').contains(byte) => char::from(*byte).into(),
            None => format!("\\{byte:03o}"),
        };
        format!(
            "\"{prefix}{}\"",
            String::from_iter(self.0.iter().map(escape))
        )
    }

    /// Returns the path unless it is invalid UTF-8.
    pub fn as_str(&self) -> Option<&str> {
        str::from_utf8(&self.0).ok()
    }
}

impl From<&str> for Path {
    fn from(path: &str) -> Self {
        Self(path.into())
    }
}

/// Shows the path on one line, in a form that [`Path::parse`] reads.
impl fmt::Display for Path {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let is_plain = |it: &&str| !it.contains(char::is_control) && !it.starts_with('"');
        match self.as_str().filter(is_plain) {
            Some(path) => f.write_str(path),
            None => f.write_str(&self.quoted("")),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_path_is_shown_on_one_line_and_parsed_again() {
        let every_byte = Path((1..=255).collect());
        for path in [every_byte, "é b".into(), "\"a\"".into(), "a\\n\n1".into()] {
            assert!(!path.to_string().contains(char::is_control));
            assert_eq!(Path::parse(&path.to_string()), path);
            assert_eq!(Path::parse(&path.quoted("")), path);
        }
        assert_eq!(Path::from("é\n").quoted("a/"), r#""a/\303\251\n""#);
    }
}
