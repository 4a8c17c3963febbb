//! File names in commands, tags and listings.
//!
//! A name may contain any byte but NUL. Built-in commands take a name literally unless it starts
//! with a quote, so `it's.txt` needs no quoting. A quoted name uses the shell's `'...'`, `"..."`
//! or `$'...'`, and nothing in it is expanded.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::str::Chars;

/// Returns a name as one word for a POSIX shell or a built-in command, quoted only if necessary.
#[must_use]
pub fn quote(name: &str) -> Cow<'_, str> {
    let is_plain = |c: char| c.is_alphanumeric() || "_-+./@,:".contains(c);
    if !name.is_empty() && name.chars().all(is_plain) {
        return name.into();
    }
    format!("'{}'", name.replace('\'', r"'\''")).into()
}

/// Quotes a name as one word of a command line, which has no tab, and whose line endings the engine
/// would convert.
#[must_use]
pub fn one_word(name: &str) -> Cow<'_, str> {
    if name.contains(char::is_control) {
        one_line(name)
    } else {
        quote(name)
    }
}

/// Returns a name as one line that [`unquote`] reads back. Most names are unchanged.
#[must_use]
pub fn one_line(name: &str) -> Cow<'_, str> {
    if name.contains(['\n', '\r']) {
        let name = name.replace('\\', r"\\").replace('\'', r"\'");
        format!("$'{}'", name.replace('\n', r"\n").replace('\r', r"\r")).into()
    } else if starts_quoted(name) {
        quote(name)
    } else {
        name.into()
    }
}

/// Lists the files that a warning is about. A count comes first, because the status line may cut
/// the names off.
#[must_use]
pub fn list(names: &[impl AsRef<str>]) -> String {
    let shown = names.iter().map(|name| match name.as_ref() {
        "" => "an unnamed window".into(),
        name => one_line(name),
    });
    let joined = shown.collect::<Vec<_>>().join(", ");
    match names.len() {
        0 | 1 => joined,
        count => format!("{count} files ({joined})"),
    }
}

/// Returns the name in an argument: the value of one quoted word, else the argument itself.
#[must_use]
pub fn unquote(argument: &str) -> Cow<'_, str> {
    match split_quoted(argument) {
        Some((name, "")) => name.into(),
        _ => argument.into(),
    }
}

/// Splits a list of names at unquoted whitespace.
pub fn split(mut list: &str) -> impl Iterator<Item = String> {
    core::iter::from_fn(move || {
        list = list.trim_ascii_start();
        let plain = list.split_ascii_whitespace().next()?;
        let (name, rest) =
            split_quoted(list).unwrap_or_else(|| (plain.into(), &list[plain.len()..]));
        list = rest;
        Some(name)
    })
}

/// Returns the byte offset and the value of the last word of a command that is being typed.
#[must_use]
pub fn last_word(command: &str) -> (usize, String) {
    let mut rest = command;
    loop {
        let word = Word::read(rest, |c| c.is_ascii_whitespace() || "|<>;&".contains(c));
        if word.rest.is_empty() {
            return (command.len() - rest.len(), word.value);
        }
        rest = &word.rest[1..];
    }
}

/// Returns the value of a leading quoted word and the text after it.
#[must_use]
pub fn split_quoted(text: &str) -> Option<(String, &str)> {
    let word = starts_quoted(text).then(|| Word::read(text, |c| c.is_ascii_whitespace()))?;
    word.is_closed.then_some((word.value, word.rest))
}

fn starts_quoted(text: &str) -> bool {
    text.starts_with(['\'', '"']) || text.starts_with("$'")
}

/// A shell word without its quotes, and the text after it.
#[derive(Debug)]
pub struct Word<'a> {
    /// The word.
    pub value: String,
    /// The text from the character that ended it.
    pub rest: &'a str,
    /// False if the text ended inside quotes.
    is_closed: bool,
}

impl<'a> Word<'a> {
    /// Reads up to the first unquoted character that `is_end` accepts.
    pub fn read(text: &'a str, is_end: impl Fn(char) -> bool) -> Self {
        let mut word = Self {
            value: String::new(),
            rest: text,
            is_closed: true,
        };
        let mut chars = text.chars();
        while let Some(c) = chars.next().filter(|c| !is_end(*c)) {
            match c {
                '\'' => word.read_quoted(&mut chars, c, |_| None),
                '"' => word.read_quoted(&mut chars, c, |c| "\"\\$`".contains(c).then_some(c)),
                '$' if word.rest.starts_with("$'") => {
                    chars.next();
                    word.read_quoted(&mut chars, '\'', |c| match c {
                        'n' => Some('\n'),
                        'r' => Some('\r'),
                        't' => Some('\t'),
                        _ => "'\\".contains(c).then_some(c),
                    });
                }
                '\\' => word.value.extend(chars.next()),
                _ => word.value.push(c),
            }
            word.rest = chars.as_str();
        }
        word
    }

    /// Reads up to a closing quote. `escape` gives the meaning of a character after a backslash.
    fn read_quoted(
        &mut self,
        chars: &mut Chars<'_>,
        close: char,
        escape: fn(char) -> Option<char>,
    ) {
        while let Some(c) = chars.next() {
            if c == close {
                return;
            }
            let escaped = chars.clone().next().filter(|_| c == '\\').and_then(escape);
            if escaped.is_some() {
                chars.next();
            }
            self.value.push(escaped.unwrap_or(c));
        }
        self.is_closed = false;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_short_name_survives_quoting() {
        let alphabet = ['n', ' ', '\'', '"', '$', '\\', '\n', '|', 'é', '\r'];
        for number in 0..10_000 {
            let digits = format!("{number}");
            let name: String = digits
                .bytes()
                .map(|d| alphabet[usize::from(d - b'0')])
                .collect();
            let (quoted, line) = (quote(&name), one_line(&name));
            assert_eq!(unquote(&quoted), name);
            assert_eq!(unquote(&line), name);
            assert!(!line.contains(['\n', '\r']));
            assert_eq!(
                split(&format!("{quoted} b")).collect::<Vec<_>>(),
                [&name, "b"]
            );
            assert_eq!(last_word(&format!("cat <{quoted}")), (5, name.clone()));
        }
    }

    #[test]
    fn a_name_that_is_not_one_quoted_word_is_literal() {
        for name in ["it's", "a b", r"a\b", "'open", "'a' b", "$(x)"] {
            assert_eq!(unquote(name), name);
        }
        assert_eq!(
            split(r#" it's "a \" b" "#).collect::<Vec<_>>(),
            ["it's", "a \" b"]
        );
    }

    #[test]
    fn the_last_word_may_be_unfinished() {
        for command in ["cat 'a b/c", "cat 'a b/'c", r"cat a\ b/c", "cat \"a b/c"] {
            assert_eq!(last_word(command), (4, "a b/c".into()));
        }
        assert_eq!(last_word("cat "), (4, String::new()));
    }
}
