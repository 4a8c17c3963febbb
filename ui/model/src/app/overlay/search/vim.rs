//! vim's patterns and replacements. A pattern is translated to the syntax of the `regex` crate.

use std::iter::Peekable;
use std::str::Chars;

use apex_replica::sam::regexp::RegexpError;
use apex_replica::sam::regexp::standard::{END_MARK, Parsed, START_MARK, explain};

/// The treatment of letter case, unless the pattern has `\c` or `\C`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Case {
    Match,
    Ignore,
    /// Ignores it unless the pattern has a capital letter.
    Smart,
}

/// The characters that are special without a backslash after `\v`, `\m`, `\M` and `\V`.
const MAGIC: [(char, &str); 4] = [
    ('v', "^$.*[~()|+?={<>@%&"),
    ('m', "^$.*[~"),
    ('M', "^$"),
    ('V', ""),
];

/// The classes that a small letter names. The capital letter names the other characters.
const CLASSES: [(char, &str); 11] = [
    ('s', r" \t"),
    ('d', "0-9"),
    ('w', "0-9A-Za-z_"),
    ('a', "A-Za-z"),
    ('h', "A-Za-z_"),
    ('l', "a-z"),
    ('u', "A-Z"),
    ('x', "0-9A-Fa-f"),
    ('o', "0-7"),
    ('k', r"\w"),
    ('i', r"\w"),
];

/// Returns a pattern that matches exactly `text`.
pub(super) fn escape(text: &str) -> String {
    let mut escaped = String::new();
    for c in text.replace("\r\n", "\n").chars() {
        match c {
            '\n' => escaped += r"\n",
            c if r"\/^$.*[~".contains(c) => escaped.extend(['\\', c]),
            c => escaped.push(c),
        }
    }
    escaped
}

/// Splits a text at the first delimiter that is neither escaped nor in a class of a pattern.
pub(crate) fn split(text: &str, delimiter: char, is_pattern: bool) -> (String, Option<&str>) {
    let mut first = String::new();
    let mut chars = text.chars();
    while let Some(c) = chars.next() {
        let rest = chars.as_str();
        let mut ahead = chars.clone();
        let is_class = c == '[' && is_pattern && class(&mut ahead.by_ref().peekable()).is_some();
        match c {
            _ if c == delimiter => return (first, Some(rest)),
            '\\' => match chars.next() {
                Some(next) if next == delimiter && (!is_pattern || "?=+@&%<>|".contains(next)) => {
                    first.push(next);
                }
                next => first.extend(std::iter::once(c).chain(next)),
            },
            _ if is_class => {
                first.push(c);
                first += &rest[..rest.len() - ahead.as_str().len()];
                chars = ahead;
            }
            _ => first.push(c),
        }
    }
    (first, None)
}

pub(super) fn parse(source: &str, case: Case) -> Result<Parsed, RegexpError> {
    let mut translator = Translator {
        chars: source.chars().peekable(),
        magic: MAGIC[1].1,
        out: String::new(),
        is_at_start: true,
        has_capital: false,
        case,
    };
    while let Some((c, is_special)) = translator.next() {
        let is_at_start = std::mem::replace(&mut translator.is_at_start, false);
        match is_special {
            true => translator.special(c, is_at_start)?,
            false => translator.literal(c),
        }
    }
    let ignores_case = translator.case == Case::Ignore
        || translator.case == Case::Smart && !translator.has_capital;
    let mut parser = regex_syntax::ParserBuilder::new();
    parser.multi_line(true).case_insensitive(ignores_case);
    Ok(Parsed {
        hir: parser
            .build()
            .parse(&translator.out)
            .map_err(|error| explain(&error))?,
        names_cr: source.contains(r"\r"),
        looks_possessive: false,
    })
}

#[derive(Clone)]
struct Translator<'a> {
    chars: Peekable<Chars<'a>>,
    magic: &'static str,
    out: String,
    /// Whether a branch starts here, so that `^` is an anchor and `*` is a star.
    is_at_start: bool,
    has_capital: bool,
    case: Case,
}

impl Translator<'_> {
    /// Returns the next character, and whether it has a special meaning.
    fn next(&mut self) -> Option<(char, bool)> {
        let c = self.chars.next()?;
        let Some(escaped) = self.chars.next_if(|_| c == '\\') else {
            return Some((c, self.magic.contains(c)));
        };
        let can_be_special =
            MAGIC[0].1.contains(escaped) || escaped.is_ascii_alphanumeric() || escaped == '_';
        Some((escaped, can_be_special && !self.magic.contains(escaped)))
    }

    fn literal(&mut self, c: char) {
        self.has_capital |= c.is_uppercase();
        self.out += &regex_syntax::escape(c.encode_utf8(&mut [0; 4]));
    }

    fn special(&mut self, c: char, is_at_start: bool) -> Result<(), RegexpError> {
        let is_at_end = || {
            matches!(
                self.clone().next(),
                None | Some(('|' | ')' | 'n' | 'c' | 'C' | 'z', true))
            )
        };
        let translated = match c {
            '^' if is_at_start => "^",
            '$' if is_at_end() => "$",
            '*' if !is_at_start && !self.out.ends_with('^') => "*",
            '.' | '+' | ')' | '(' | '|' => &c.to_string(),
            '?' | '=' => "?",
            '<' => r"\b{start}",
            '>' => r"\b{end}",
            'n' | 't' | 'r' => &format!(r"\{c}"),
            'e' => r"\x1b",
            '{' => &self.counted()?,
            '%' => &self.percent()?,
            'z' => {
                self.is_at_start = is_at_start;
                return self.mark();
            }
            '_' => &self.with_newline()?,
            'c' | 'C' | 'v' | 'm' | 'M' | 'V' => {
                self.set_option(c);
                self.is_at_start = is_at_start;
                return Ok(());
            }
            _ => &match self.set(c) {
                Some(set) if c == '[' && set.contains(r"\n") && !set.starts_with("[^") => set,
                Some(set) if c == '[' => format!(r"[{set}--\n]"),
                Some(set) => format!(r"(?-i:[{set}--\n])"),
                None if "^$*[~".contains(c) => regex_syntax::escape(&c.to_string()),
                None => return Err(self.unsupported(c)),
            },
        };
        self.is_at_start = matches!(translated, "(" | "(?:" | "|" | r"\n");
        self.out += translated;
        Ok(())
    }

    fn set_option(&mut self, c: char) {
        match MAGIC.iter().find(|(name, _)| *name == c) {
            Some((_, magic)) => self.magic = magic,
            None => self.case = if c == 'c' { Case::Ignore } else { Case::Match },
        }
    }

    /// Returns the bracketed class that a special character starts or names.
    fn set(&mut self, c: char) -> Option<String> {
        if c == '[' {
            let mut ahead = self.chars.clone();
            let set = class(&mut ahead)?;
            self.chars = ahead;
            self.has_capital = self.has_capital || set.contains(char::is_uppercase);
            return Some(set);
        }
        let (_, members) = CLASSES
            .iter()
            .find(|(name, _)| *name == c.to_ascii_lowercase())?;
        Some(match c {
            'K' | 'I' => r"[\w--\d]".into(),
            _ if c.is_ascii_uppercase() => format!("[^{members}]"),
            _ => format!("[{members}]"),
        })
    }

    /// Translates what follows `\_`.
    fn with_newline(&mut self) -> Result<String, RegexpError> {
        match self.chars.next() {
            Some('.') => Ok("(?s:.)".into()),
            Some(anchor @ ('^' | '$')) => Ok(anchor.into()),
            c => c
                .and_then(|c| self.set(c))
                .map(|set| format!(r"[{set}\n]"))
                .ok_or_else(|| self.unsupported('_')),
        }
    }

    /// Translates `\zs` or `\ze` to an empty group.
    fn mark(&mut self) -> Result<(), RegexpError> {
        let name = match self.chars.next_if(|c| "se".contains(*c)) {
            Some('s') => START_MARK,
            Some(_) => END_MARK,
            None => return Err(self.unsupported('z')),
        };
        self.out += &format!("(?<{name}{}>)", self.out.len());
        Ok(())
    }

    fn percent(&mut self) -> Result<String, RegexpError> {
        let (radix, len) = match self.chars.next_if(|c| "(^$doxuU".contains(*c)) {
            Some('(') => return Ok("(?:".into()),
            Some('^') => return Ok(r"\A".into()),
            Some('$') => return Ok(r"\z".into()),
            Some('d') => (10, 7),
            Some('o') => (8, 3),
            Some('x') => (16, 2),
            Some('u') => (16, 4),
            Some(_) => (16, 8),
            None => return Err(self.unsupported('%')),
        };
        let digits = std::iter::from_fn(|| self.chars.next_if(|c| c.is_digit(radix)));
        let code = u32::from_str_radix(&digits.take(len).collect::<String>(), radix);
        code.map(|code| format!(r"\x{{{code:x}}}"))
            .map_err(|_| self.unsupported('%'))
    }

    /// Translates what follows `\{`, in which a leading `-` asks for the shortest match.
    fn counted(&mut self) -> Result<String, RegexpError> {
        let lazy = self.chars.next_if_eq(&'-').map_or("", |_| "?");
        let bounds: String =
            std::iter::from_fn(|| self.chars.next_if(|c| c.is_ascii_digit() || *c == ','))
                .collect();
        self.chars.next_if_eq(&'\\');
        if self.chars.next() != Some('}') {
            return Err(RegexpError::Rejected {
                text: r"\{".into(),
                cause: r"a count looks like \{2}, \{2,5} or \{-}".into(),
            });
        }
        Ok(match bounds.as_str() {
            "" | "," => format!("*{lazy}"),
            _ if bounds.starts_with(',') => format!("{{0{bounds}}}{lazy}"),
            _ => format!("{{{bounds}}}{lazy}"),
        })
    }

    fn unsupported(&mut self, c: char) -> RegexpError {
        let next = self.chars.next_if(|_| "z%@_".contains(c));
        let cause = match c {
            '@' | '&' => r"look-around is not supported; use \zs or \ze",
            '1'..='9' => "back-references are not supported in a pattern",
            _ => "this part of vim's syntax is not supported",
        };
        RegexpError::Rejected {
            text: ['\\', c].into_iter().chain(next).collect(),
            cause: cause.into(),
        }
    }
}

/// Translates what follows a `[`. Returns `None` if no `]` closes it.
fn class(chars: &mut Peekable<impl Iterator<Item = char>>) -> Option<String> {
    let mut set = String::from_iter(['['].into_iter().chain(chars.next_if_eq(&'^')));
    let start = set.len();
    loop {
        match chars.next()? {
            ']' if set.len() > start => return Some(set + "]"),
            '[' if chars.peek() == Some(&':') => {
                set.extend(
                    ['[']
                        .into_iter()
                        .chain(chars.take_while(|c| *c != ']'))
                        .chain([']']),
                );
            }
            '-' if set.len() > start && chars.peek() != Some(&']') && !set.ends_with('-') => {
                set.push('-');
            }
            '\\' => match chars.next_if(|c| r"ntr\]^-".contains(*c)) {
                Some(escaped) => set.extend(['\\', escaped]),
                None => set += r"\\",
            },
            c => set += &regex_syntax::escape(c.encode_utf8(&mut [0; 4])),
        }
    }
}

/// Fails for a replacement that is not supported, or that names a group which does not exist.
pub(super) fn check_template(template: &str, group_count: usize) -> Result<(), String> {
    if template.starts_with(r"\=") {
        return Err(r"\=: expressions are not supported in a replacement".into());
    }
    let mut chars = template.chars();
    while chars.any(|c| c == '\\') {
        let number = chars.next().and_then(|c| c.to_digit(10));
        if let Some(number) = number.filter(|number| *number as usize > group_count) {
            return Err(format!(
                r"\{number}: the pattern has no such group; write one as \(...\)"
            ));
        }
    }
    Ok(())
}

/// Returns the replacement of a match. `group` returns the text of a group, or of the match for 0.
pub(super) fn expand(template: &str, group: impl Fn(usize) -> String) -> String {
    let mut out = String::new();
    let mut chars = template.chars();
    // Whether the next character, and the ones after it, are changed to upper or lower case.
    let mut once = None;
    let mut rest = None;
    while let Some(c) = chars.next() {
        let escaped = if c == '\\' { chars.next() } else { None };
        let text = match escaped {
            None if c == '&' => group(0),
            Some(digit @ '0'..='9') => group(digit as usize - '0' as usize),
            Some('r' | 'n') => "\n".into(),
            Some('t') => "\t".into(),
            Some(letter @ ('u' | 'l')) => {
                once = Some(letter == 'u');
                continue;
            }
            Some(letter @ ('U' | 'L' | 'E' | 'e')) => {
                rest = "UL".contains(letter).then_some(letter == 'U');
                continue;
            }
            other => other.unwrap_or(c).into(),
        };
        for c in text.chars() {
            match once.take().or(rest) {
                Some(true) => out.extend(c.to_uppercase()),
                Some(false) => out.extend(c.to_lowercase()),
                None => out.push(c),
            }
        }
    }
    out
}
