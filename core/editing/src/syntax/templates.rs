//! Finds the sections of code in a template, whose other text is markup.

use apex_replica::word::is_word;
use memchr::memmem;

/// A kind of template.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Template {
    Php,
    Blade,
    Erb,
    Eex,
    Jsp,
    Jinja,
    Twig,
    Svelte,
}

/// How the end of a section is found.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Content {
    /// A comment or an element, in which the marks of other sections mean nothing.
    Skipped,
    /// Code that ends at the first closing mark, even in a string.
    Plain,
    /// PHP, whose strings and block comments can contain the closing mark.
    Php,
    /// JavaScript, which ends at the matching brace.
    Script,
}

/// The opening mark of a section, its closing mark, and what is between them.
type Section = (&'static str, &'static str, Content);

impl Template {
    /// Returns the template that a language is.
    pub(super) fn named(language: &str) -> Option<Self> {
        Some(match language {
            "php" => Self::Php,
            "erb" => Self::Erb,
            "eex" => Self::Eex,
            "jsp" => Self::Jsp,
            "jinja" => Self::Jinja,
            "twig" => Self::Twig,
            "svelte" => Self::Svelte,
            _ => return None,
        })
    }

    /// Returns whether the buffer's language is that of the code, and not that of the markup.
    pub(crate) const fn is_php(self) -> bool {
        matches!(self, Self::Php | Self::Blade)
    }

    /// Returns its sections. A mark comes before the shorter ones that it starts with.
    const fn sections(self) -> &'static [Section] {
        use Content::{Php, Plain, Script, Skipped};
        match self {
            Self::Php => &[("<?xml", "?>", Skipped), ("<?", "?>", Php)],
            Self::Blade => &[
                ("{{--", "--}}", Skipped),
                ("<?xml", "?>", Skipped),
                ("<?", "?>", Php),
                ("@php", "@endphp", Plain),
            ],
            Self::Erb | Self::Eex | Self::Jsp => &[
                ("<%%", "", Skipped),
                ("<%#", "%>", Skipped),
                ("<%@", "%>", Skipped),
                ("<%--", "--%>", Skipped),
                ("<%!--", "--%>", Skipped),
                ("<%", "%>", Plain),
            ],
            Self::Jinja | Self::Twig => &[
                ("{#", "#}", Skipped),
                ("{% raw", "endraw", Skipped),
                ("{% verbatim", "endverbatim", Skipped),
                ("{%", "%}", Plain),
                ("{{", "}}", Plain),
            ],
            Self::Svelte => &[
                ("<!--", "-->", Skipped),
                ("<script", "</script", Skipped),
                ("<style", "</style", Skipped),
                ("{", "}", Script),
            ],
        }
    }

    /// Returns the offset of the section of code that is open after a text. `is_whole` says whether
    /// the text starts where the file does.
    pub(super) fn open_code(self, text: &str, is_whole: bool) -> Option<usize> {
        if self == Self::Php && is_whole && is_fragment(text) {
            return Some(0);
        }

        // The middle of a long file of PHP is more likely code than markup.
        let mut at = 0;
        if self == Self::Php && !is_whole {
            let Some(len) = php_len(text.as_bytes()) else {
                return Some(0);
            };
            at = len;
        }

        loop {
            let may_open = |byte: &u8| matches!(byte, b'<' | b'{' | b'@');
            at += text.as_bytes()[at..].iter().position(may_open)?;
            let mut sections = self.sections().iter();
            let found = sections.find(|(open, ..)| opens(&text[at..], open));
            let Some(&(open, close, content)) = found else {
                at += 1;
                continue;
            };

            let inside = &text.as_bytes()[at + open.len()..];
            let len = match content {
                Content::Skipped | Content::Plain => memmem::find(inside, close.as_bytes()),
                Content::Php => php_len(inside),
                Content::Script => script_len(inside),
            };
            match len {
                Some(len) => at += open.len() + len + close.len(),
                None => return (content != Content::Skipped).then_some(at),
            }
        }
    }
}

/// Returns whether a text of PHP is code that lacks its opening tag.
fn is_fragment(text: &str) -> bool {
    !text.trim_start().starts_with('<') && memmem::find(text.as_bytes(), b"?>").is_none()
}

fn opens(text: &str, mark: &str) -> bool {
    let Some(rest) = text.strip_prefix(mark) else {
        return false;
    };

    // Blade's `@php(...)` is complete without `@endphp`.
    let is_other_directive =
        || rest.starts_with(is_word) || rest.trim_start_matches(' ').starts_with('(');
    mark != "@php" || !is_other_directive()
}

/// Returns the length of the code before `?>`.
fn php_len(code: &[u8]) -> Option<usize> {
    // Reading the strings is needless unless the mark occurs.
    memmem::find(code, b"?>")?;

    let mut at = 0;
    loop {
        let rest = code.get(at..)?;
        at += match rest {
            [b'?', b'>', ..] => return Some(at),
            [b'\'' | b'"', ..] => string_len(rest, true)?,
            [b'/', b'*', ..] => 4 + memmem::find(&rest[2..], b"*/")?,
            [b'<', b'<', b'<', ..] => heredoc_len(rest)?,
            // The mark also ends a line comment.
            [b'/', b'/', ..] | [b'#', ..] => {
                let is_end = |pair: &[u8]| pair == b"?>" || pair[0] == b'\n';
                rest.windows(2).position(is_end)?
            }
            _ => 1,
        };
    }
}

/// Returns the length of the code before the brace that it does not open.
fn script_len(code: &[u8]) -> Option<usize> {
    let mut depth = 0_usize;
    let mut at = 0;
    loop {
        let rest = code.get(at..)?;
        match rest.first()? {
            b'}' if depth == 0 => return Some(at),
            b'}' => depth -= 1,
            b'{' => depth += 1,
            _ => {}
        }
        at += match rest {
            [b'`', ..] => string_len(rest, true)?,
            // A lone quote is probably in a regular expression.
            [b'\'' | b'"', ..] => string_len(rest, false).unwrap_or(1),
            [b'\\', ..] => 2,
            [b'/', b'*', ..] => 4 + memmem::find(&rest[2..], b"*/")?,
            [b'/', b'/', ..] => memchr::memchr(b'\n', rest)?,
            _ => 1,
        };
    }
}

/// Returns the length of the string that a text starts with, if it is closed.
fn string_len(text: &[u8], spans_lines: bool) -> Option<usize> {
    let mut at = 1;
    loop {
        match *text.get(at)? {
            b'\\' => at += 2,
            b'\n' if !spans_lines => return None,
            byte if byte == text[0] => return Some(at + 1),
            _ => at += 1,
        }
    }
}

/// Returns the length of the here-document that a text starts with, if it is closed.
fn heredoc_len(text: &[u8]) -> Option<usize> {
    let mut lines = text.split_inclusive(|byte| *byte == b'\n');
    let header = lines.next()?;
    let mut words = header.split(|byte| !is_word(char::from(*byte)));
    let name = words.find(|word| !word.is_empty())?;

    let mut len = header.len();
    for line in lines {
        if line.trim_ascii_start().starts_with(name) {
            return Some(len);
        }
        len += line.len();
    }
    None
}
