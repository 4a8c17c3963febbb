//! Patterns as lists of items in postfix order: a stack machine can build them, however deep
//! their groups are nested.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;
use core::str::Chars;

use super::class::Class;
use super::dialect::Dialect;
use super::error::RegexpError;

/// What a command needs to know about a pattern before it runs.
#[derive(Debug, Default)]
pub(crate) struct Summary {
    /// Whether the pattern explicitly matches a CR.
    pub(crate) names_cr: bool,
    /// The escaped letters to warn about, and `?` if a repeat looks lazy.
    pub(crate) plain_escapes: BTreeSet<char>,
}

/// One step of building a program.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Item {
    /// One code point out of a class.
    Set(Class),
    /// `^`.
    LineStart,
    /// `$`.
    LineEnd,
    /// `\b` if true, `\B` if false.
    WordBoundary(bool),
    /// The two above it, one behind the other.
    Cat,
    /// One of the two above it.
    Or,
    /// The one above it, any number of times.
    Star,
    /// The one above it, at least once.
    Plus,
    /// The one above it, or nothing.
    Quest,
    /// The one above it is the group of this number, from 1.
    Group(usize),
}

/// A pattern that was understood.
#[derive(Debug)]
pub(super) struct Parsed {
    pub(super) items: Vec<Item>,
    pub(super) dialect: Dialect,
    pub(super) summary: Summary,
}

/// What waits for its right side.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Waiting {
    /// A group, with its number if it captures, and the case flag to restore after it.
    Open {
        number: Option<usize>,
        ignored_case: bool,
    },
    Or,
    Cat,
}

/// A character or a shorthand, with its escape resolved.
#[derive(Clone, Copy)]
enum Atom {
    Char(char),
    Shorthand(char),
}

struct Parser<'a> {
    rest: Chars<'a>,
    is_extended: bool,
    ignores_case: bool,
    summary: Summary,
    /// The letter of each `\s`, `\D` and `\W` outside brackets, by its index in `items`.
    multiline_shorthands: Vec<(usize, char)>,
    items: Vec<Item>,
    waiting: Vec<Waiting>,
    group_count: usize,
    open_count: usize,
    /// Whether something stands right before, so that what follows is joined to it.
    has_left: bool,
}

/// Parses a pattern.
pub(super) fn parse(pattern: &str, dialect: Dialect) -> Result<Parsed, RegexpError> {
    let mut parser = Parser {
        rest: pattern.chars(),
        is_extended: dialect == Dialect::Extended,
        ignores_case: false,
        summary: Summary::default(),
        multiline_shorthands: Vec::new(),
        items: Vec::new(),
        waiting: Vec::new(),
        group_count: 0,
        open_count: 0,
        has_left: false,
    };
    while let Some(c) = parser.rest.next() {
        parser.take(c)?;
    }
    if !parser.has_left {
        return Err(RegexpError::NoOperand(match parser.waiting.last() {
            Some(Waiting::Open { .. }) => '(',
            None if !pattern.is_empty() => '?',
            _ => '|',
        }));
    }
    parser.reduce();
    if parser.waiting.is_empty() {
        parser.confine_shorthands();
        Ok(Parsed {
            items: parser.items,
            dialect,
            summary: parser.summary,
        })
    } else {
        Err(RegexpError::UnmatchedOpen)
    }
}

impl Parser<'_> {
    fn take(&mut self, c: char) -> Result<(), RegexpError> {
        match c {
            '*' => self.repeat(Item::Star, c),
            '+' => self.repeat(Item::Plus, c),
            '?' => self.repeat(Item::Quest, c),
            '|' => {
                self.need_left(c)?;
                self.reduce();
                self.waiting.push(Waiting::Or);
                self.has_left = false;
                Ok(())
            }
            '(' => {
                self.open();
                Ok(())
            }
            ')' => self.close(),
            '.' => self.operand(Item::Set(Class::default().negated())),
            '^' => self.operand(Item::LineStart),
            '$' => self.operand(Item::LineEnd),
            '[' => {
                let class = self.class()?;
                self.operand(Item::Set(class))
            }
            '\\' if self.take_extended("b") => self.operand(Item::WordBoundary(true)),
            '\\' if self.take_extended("B") => self.operand(Item::WordBoundary(false)),
            '\\' => match self.escape().unwrap_or(Atom::Char('\\')) {
                Atom::Char(c) => self.literal(c),
                Atom::Shorthand(letter) => self.shorthand(letter),
            },
            c => self.literal(c),
        }
    }

    /// Consumes `prefix` if it comes next.
    fn take_if(&mut self, prefix: &str) -> bool {
        let Some(rest) = self.rest.as_str().strip_prefix(prefix) else {
            return false;
        };
        self.rest = rest.chars();
        true
    }

    fn take_extended(&mut self, prefix: &str) -> bool {
        self.is_extended && self.take_if(prefix)
    }

    /// Reads the character after a backslash.
    fn escape(&mut self) -> Option<Atom> {
        Some(match self.rest.next()? {
            'n' => Atom::Char('\n'),
            c if !self.is_extended || !c.is_alphabetic() => Atom::Char(c),
            't' => Atom::Char('\t'),
            'r' => Atom::Char('\r'),
            c @ ('d' | 'D' | 's' | 'S' | 'w' | 'W') => Atom::Shorthand(c),
            c => {
                self.summary.plain_escapes.insert(c);
                Atom::Char(c)
            }
        })
    }

    fn literal(&mut self, c: char) -> Result<(), RegexpError> {
        self.summary.names_cr |= c == '\r';
        let mut class = Class::default();
        class.add_range(c, c, self.ignores_case);
        self.operand(Item::Set(class))
    }

    fn shorthand(&mut self, letter: char) -> Result<(), RegexpError> {
        self.operand(Item::Set(Class::shorthand(letter)))?;
        if matches!(letter, 's' | 'D' | 'W') {
            self.multiline_shorthands
                .push((self.items.len() - 1, letter));
        }
        Ok(())
    }

    /// Stops shorthands from matching a newline in a pattern with `^` or `$`. Otherwise
    /// `s/\s+$//g` and `s/^\s+//g` would delete every blank line.
    fn confine_shorthands(&mut self) {
        if !self
            .items
            .iter()
            .any(|item| matches!(item, Item::LineStart | Item::LineEnd))
        {
            return;
        }
        for &(index, letter) in &self.multiline_shorthands {
            let opposite = if letter == 's' {
                'S'
            } else {
                letter.to_ascii_lowercase()
            };
            self.items[index] = Item::Set(Class::shorthand(opposite).negated());
        }
    }

    /// Reads what follows a `(`: a flag, or the start of a group.
    fn open(&mut self) {
        let ignored_case = self.ignores_case;
        let flags = [
            ("?i)", true),
            ("?-i)", false),
            ("?i:", true),
            ("?-i:", false),
            ("?:", ignored_case),
        ];
        let mut number = None;
        if let Some((flag, value)) = flags.into_iter().find(|(flag, _)| self.take_extended(flag)) {
            self.ignores_case = value;
            if flag.ends_with(')') {
                return;
            }
        } else {
            self.group_count += 1;
            number = Some(self.group_count);
        }
        self.join();
        self.open_count += 1;
        self.waiting.push(Waiting::Open {
            number,
            ignored_case,
        });
        self.has_left = false;
    }

    fn operand(&mut self, item: Item) -> Result<(), RegexpError> {
        self.join();
        self.items.push(item);
        self.has_left = true;
        Ok(())
    }

    fn repeat(&mut self, item: Item, c: char) -> Result<(), RegexpError> {
        self.need_left(c)?;
        self.items.push(item);
        if self.is_extended && self.rest.clone().next() == Some('?') {
            self.summary.plain_escapes.insert('?');
        }
        Ok(())
    }

    fn need_left(&self, c: char) -> Result<(), RegexpError> {
        if self.has_left {
            Ok(())
        } else {
            Err(RegexpError::NoOperand(c))
        }
    }

    /// Joins what comes next to what stands before it. What was joined before is one by now: to the
    /// left first, as sam does it.
    fn join(&mut self) {
        if !self.has_left {
            return;
        }
        if self.waiting.last() == Some(&Waiting::Cat) {
            self.items.push(Item::Cat);
        } else {
            self.waiting.push(Waiting::Cat);
        }
    }

    /// Ends all that waits inside the innermost open group.
    fn reduce(&mut self) {
        while let Some(waiting) = self.waiting.last() {
            let item = match waiting {
                Waiting::Cat => Item::Cat,
                Waiting::Or => Item::Or,
                Waiting::Open { .. } => return,
            };
            self.items.push(item);
            self.waiting.pop();
        }
    }

    fn close(&mut self) -> Result<(), RegexpError> {
        if self.open_count == 0 {
            return Err(RegexpError::UnmatchedClose);
        }
        self.need_left(')')?;
        self.reduce();
        if let Some(Waiting::Open {
            number,
            ignored_case,
        }) = self.waiting.pop()
        {
            self.items.extend(number.map(Item::Group));
            self.ignores_case = ignored_case;
            self.open_count -= 1;
        }
        Ok(())
    }

    /// Reads a class, behind its `[`.
    fn class(&mut self) -> Result<Class, RegexpError> {
        let is_negated = self.take_if("^");
        let mut class = Class::default();
        while !self.take_if("]") {
            if !self.is_extended && self.take_if("-") {
                return Err(RegexpError::BadClass);
            }
            match self.class_atom()? {
                Atom::Shorthand(letter) => class.add_shorthand(letter),
                Atom::Char(first) => {
                    let last = self.range_end()?.unwrap_or(first);
                    self.summary.names_cr |= !is_negated && (first == '\r' || last == '\r');
                    class.add_range(first, last, self.ignores_case);
                }
            }
        }
        Ok(if is_negated { class.negated() } else { class })
    }

    /// Reads the `-z` of a range, if that comes next.
    fn range_end(&mut self) -> Result<Option<char>, RegexpError> {
        if self.rest.as_str().starts_with("-]") || !self.take_if("-") {
            return Ok(None);
        }
        match self.class_atom()? {
            Atom::Char(last) => Ok(Some(last)),
            Atom::Shorthand(_) => Err(RegexpError::BadClass),
        }
    }

    fn class_atom(&mut self) -> Result<Atom, RegexpError> {
        match self.rest.next().ok_or(RegexpError::BadClass)? {
            '\\' => self.escape().ok_or(RegexpError::BadClass),
            c => Ok(Atom::Char(c)),
        }
    }
}

impl Parsed {
    /// Returns whether the pattern reads a CRLF as one newline.
    pub(super) fn joins_crlf(&self) -> bool {
        self.dialect != Dialect::Raw && !self.summary.names_cr
    }

    /// Returns the text with which each match begins, if it has one, and whether it is all.
    pub(super) fn literal_prefix(&self) -> Option<(String, bool)> {
        if !self.begins_alike() {
            return None;
        }
        let single = |item: &Item| match item {
            Item::Set(class) => class.single().filter(|c| *c != '\n' || !self.joins_crlf()),
            _ => None,
        };
        let mut prefix = String::from(single(self.items.first()?)?);
        let mut at = 1;
        while let [set, Item::Cat, ..] = &self.items[at..]
            && let Some(c) = single(set)
        {
            prefix.push(c);
            at += 2;
        }
        Some((prefix, at == self.items.len()))
    }

    /// Returns whether each match begins with the first item: it is no alternative, and never left
    /// out.
    fn begins_alike(&self) -> bool {
        // How many operands wait; the lowest one holds the first item.
        let mut count = 0;
        for item in &self.items {
            match item {
                Item::Set(_) | Item::LineStart | Item::LineEnd | Item::WordBoundary(_) => {
                    count += 1;
                }
                Item::Or if count == 2 => return false,
                Item::Cat | Item::Or => count -= 1,
                Item::Star | Item::Quest if count == 1 => return false,
                Item::Star | Item::Quest | Item::Plus | Item::Group(_) => {}
            }
        }
        true
    }
}
