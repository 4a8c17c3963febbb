//! Reading a command text code point by code point: blanks, numbers, patterns.

use alloc::boxed::Box;
use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use regex_syntax::is_meta_character;

use super::error::AddressError;
use crate::sam::regexp::standard::Matcher;
use crate::sam::regexp::{self, Dialect, EscapeWarning, Regexp, RegexpError};

/// A regular expression as it was written; compiled when it is first used.
#[derive(Debug)]
pub struct Pattern {
    source: String,
    dialect: Dialect,
    compiled: Option<Box<Regexp>>,
}

impl Pattern {
    pub(crate) const fn new(source: String, dialect: Dialect) -> Self {
        Self {
            source,
            dialect,
            compiled: None,
        }
    }

    pub fn source(&self) -> &str {
        &self.source
    }

    pub fn regexp(&mut self) -> Result<&mut Regexp, RegexpError> {
        let compiled = match self.compiled.take() {
            Some(compiled) => compiled,
            None => Box::new(Regexp::with_dialect(&self.source, self.dialect)?),
        };
        Ok(self.compiled.insert(compiled))
    }
}

/// What of a command text is still to be read. Its end reads as a newline.
#[derive(Clone, Debug)]
pub struct Reader {
    chars: Vec<char>,
    at: usize,
    /// The pattern that an empty one repeats.
    last_pattern: String,
    dialect: Dialect,
    /// The escaped letters read so far that mean only the letter.
    pub(super) plain_escapes: BTreeSet<char>,
    /// Whether a pattern read so far explicitly matches a CR.
    names_cr: bool,
    /// Whether a pattern read so far lacks its closing delimiter.
    pub(super) has_open_pattern: bool,
}

impl Reader {
    pub fn new(text: &str, last_pattern: &str, dialect: Dialect) -> Self {
        Self {
            chars: text.chars().collect(),
            at: 0,
            last_pattern: String::from(last_pattern),
            dialect,
            plain_escapes: BTreeSet::new(),
            names_cr: false,
            has_open_pattern: false,
        }
    }

    pub const fn dialect(&self) -> Dialect {
        self.dialect
    }

    /// Returns whether a pattern has explicitly matched a CR since the last call.
    pub const fn take_names_cr(&mut self) -> bool {
        core::mem::replace(&mut self.names_cr, false)
    }

    /// Notes an escaped letter outside a pattern that means only the letter.
    pub fn note_plain_escape(&mut self, letter: char) {
        self.plain_escapes.insert(letter);
    }

    /// Returns the pattern for an empty one to repeat, and a warning about needless escapes.
    pub fn finish(self) -> (String, Option<EscapeWarning>) {
        (self.last_pattern, EscapeWarning::about(self.plain_escapes))
    }

    /// Returns how many bytes have been read. Costs that many.
    pub(crate) fn offset(&self) -> usize {
        self.chars[..self.at].iter().map(|c| c.len_utf8()).sum()
    }

    /// Returns whether nothing is left.
    pub fn is_at_end(&self) -> bool {
        self.at >= self.chars.len()
    }

    /// Returns what comes next, without taking it.
    pub fn peek(&self) -> Option<char> {
        self.chars.get(self.at).copied()
    }

    /// Takes what comes next.
    pub fn take(&mut self) -> Option<char> {
        let c = self.peek()?;
        self.at += 1;
        Some(c)
    }

    /// Takes what comes next if it is `c`.
    pub fn take_if(&mut self, c: char) -> bool {
        let is_next = self.peek() == Some(c);
        self.at += usize::from(is_next);
        is_next
    }

    /// Skips blanks and tabs; returns what comes then.
    pub fn skip_blanks(&mut self) -> Option<char> {
        while matches!(self.peek(), Some(' ' | '\t')) {
            self.at += 1;
        }
        self.peek()
    }

    /// Takes a number without sign; 1 when there is none. Numbers too large stay the largest.
    pub fn number(&mut self) -> u64 {
        let mut number = None;
        while let Some(digit) = self.peek().and_then(|c| c.to_digit(10)) {
            let so_far: u64 = number.unwrap_or(0);
            number = Some(so_far.saturating_mul(10).saturating_add(u64::from(digit)));
            self.at += 1;
        }
        number.unwrap_or(1)
    }

    /// Takes a pattern up to its delimiter, behind the one that began it, or up to the line's end.
    /// Returns also whether its delimiter stood there.
    pub fn pattern(&mut self, delimiter: char) -> Result<(Pattern, bool), AddressError> {
        let mut source = String::new();
        let mut is_closed = false;
        while let Some(c) = self.peek() {
            if c == '\n' {
                break;
            }
            self.at += 1;
            if c == delimiter {
                is_closed = true;
                break;
            }
            if c != '\\' {
                source.push(c);
                // The `?` of a flag does not close a backward search.
                let has_flags = matches!(self.dialect, Dialect::Extended | Dialect::Standard);
                if c == '(' && has_flags && self.take_if('?') {
                    source.push('?');
                }
                continue;
            }
            match self.peek() {
                Some(next) if next == delimiter => {
                    self.at += 1;
                    // `\|` is a plain bar in the search bar, whatever delimits it here.
                    if self.dialect == Dialect::Standard && is_meta_character(delimiter) {
                        source.push('\\');
                    }
                    source.push(delimiter);
                }
                Some(next @ ('\\' | '(')) => {
                    self.at += 1;
                    source.extend(['\\', next]);
                }
                Some(_) | None => source.push('\\'),
            }
        }
        if source.is_empty() {
            source.clone_from(&self.last_pattern);
        } else {
            self.last_pattern.clone_from(&source);
        }
        if source.is_empty() {
            return Err(AddressError::NoPattern);
        }

        let mut pattern = Pattern::new(source, self.dialect);
        self.survey(&mut pattern).map_err(AddressError::Regexp)?;
        self.has_open_pattern |= !is_closed;
        Ok((pattern, is_closed))
    }

    /// Notes what a command must know about a pattern before it runs.
    fn survey(&mut self, pattern: &mut Pattern) -> Result<(), RegexpError> {
        if self.dialect == Dialect::Standard {
            // Compiling now refuses a script before its earlier commands have had any effect.
            let matcher = pattern.regexp()?.standard();
            self.names_cr |= matcher.is_some_and(Matcher::keeps_cr);
            return Ok(());
        }

        let summary = regexp::summarize(pattern.source(), self.dialect);
        self.plain_escapes.extend(summary.plain_escapes);
        self.names_cr |= summary.names_cr;
        Ok(())
    }
}
