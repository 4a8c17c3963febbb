//! Builds commands from words: `["register] [count] [operator [count]] motion-or-object`.
//!
//! It reads no text, so a command is complete before anything has to wait.

use apex_editing::clip::Shape;

use super::delimiters::{self, Reading};
use crate::input::vim::command::{Act, Command, Move, Operator, Target, Textual, Typing, Verb};
use crate::input::vim::table::RIGHT;
use crate::input::vim::word::{Rest, Word};

/// A larger count stays at this one.
const COUNT_MAX: u64 = 999_999_999;

const BACKSPACE: char = '\x08';
const CTRL_C: char = '\x03';
const CTRL_K: char = '\x0b';
const CTRL_O: char = '\x0f';
const CTRL_P: char = '\x10';
const CTRL_Q: char = '\x11';
const CTRL_R: char = '\x12';
const CTRL_V: char = '\x16';
const ESC: char = '\x1b';
const INSERT_LITERAL: Verb = Verb::Act(Act::InInsert(Typing::Literal));
const INSERT_REGISTER: Verb = Verb::Act(Act::InInsert(Typing::Register));

/// The start of a command.
#[derive(Debug, Default)]
pub(super) struct Grammar {
    /// The product of the counts before the one that is being typed.
    factor: Option<u64>,
    digits: Option<u64>,
    register: Option<char>,
    operator: Option<(Operator, Option<Shape>)>,
    awaited: Option<Awaited>,
    /// Whether the operator is unsupported.
    is_refused: bool,
}

/// The use of the next character.
#[derive(Debug)]
enum Awaited {
    Register,
    Argument(Verb),
    /// An argument after Ctrl-V.
    Literal(Verb),
    Code(Verb, CharacterCode),
    /// The expression after `"=`, which another command follows.
    Expression,
    /// The new delimiters of a command, with the keys so far.
    Delimiters(Command, String),
    Skipped(Rest),
}

/// The digits so far of a character that is entered by its number, such as `u00e9`.
#[derive(Clone, Copy, Debug)]
struct CharacterCode {
    radix: u32,
    missing_count: u8,
    value: u32,
}

/// The state that decides the meaning of a word.
#[derive(Clone, Copy, Debug)]
pub(super) struct Situation {
    pub(super) is_visual: bool,
    pub(super) is_recording: bool,
}

#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Parsed {
    Incomplete,
    /// The words so far are dropped.
    Invalid,
    /// Like `Invalid`, for a whole command that apex lacks.
    Unsupported,
    Complete(Command),
}

impl Grammar {
    pub(super) const fn is_empty(&self) -> bool {
        self.factor.is_none()
            && self.digits.is_none()
            && self.register.is_none()
            && self.operator.is_none()
            && self.awaited.is_none()
    }

    pub(super) fn operator(&self) -> Option<Operator> {
        self.operator.map(|(operator, _)| operator)
    }

    pub(super) const fn has_operator(&self) -> bool {
        self.operator.is_some()
    }

    pub(super) const fn awaits_character(&self) -> bool {
        self.awaited.is_some()
    }

    /// Returns whether it is reading the rest of an unsupported command.
    pub(super) const fn is_refusing(&self) -> bool {
        self.is_refused
            || matches!(
                self.awaited,
                Some(Awaited::Skipped(_) | Awaited::Expression)
            )
    }

    pub(super) fn count(&self) -> Option<u64> {
        let counts = self.factor.into_iter().chain(self.digits);
        counts.reduce(|factor, count| (factor * count).min(COUNT_MAX))
    }

    /// Drops the words so far, and returns their count.
    pub(super) fn reset(&mut self) -> Option<u64> {
        self.end_count();
        std::mem::take(self).factor
    }

    pub(super) fn feed(&mut self, word: Word, situation: Situation) -> Parsed {
        let verb = match (word, self.operator) {
            (Word::Digit(0), _) if self.digits.is_none() => {
                return self.feed(Word::Move(Move::LINE_START), situation);
            }
            (Word::Digit(digit), _) => {
                let count = self.digits.unwrap_or(0) * 10 + u64::from(digit);
                self.digits = Some(count.min(COUNT_MAX));
                return Parsed::Incomplete;
            }
            (Word::Delete, _) if self.digits.is_some() => {
                self.digits = self.digits.map(|it| it / 10).filter(|it| *it > 0);
                return Parsed::Incomplete;
            }
            (Word::Delete, None) => {
                return self.feed(Word::Complete(Operator::Delete, RIGHT), situation);
            }
            (Word::Surround { has_own_lines }, Some((Operator::Yank, _))) if !self.is_refused => {
                return self.begin(Operator::Surround { has_own_lines }, None);
            }
            (Word::Surround { .. }, Some((it @ Operator::Surround { .. }, _))) => {
                Verb::Operate(it, Target::Lines)
            }
            (Word::Surround { .. }, Some((Operator::Delete, _))) => {
                Verb::Operate(Operator::Unsurround, Target::Cursor)
            }
            (Word::Surround { .. }, Some((Operator::Change, _))) => {
                Verb::Operate(Operator::Resurround, Target::Cursor)
            }
            (Word::Control(c), _) => return self.feed_control(c),
            (Word::Unsupported(rest), _) => return self.refuse(rest),
            (Word::Register, None) => return self.expect(Awaited::Register),
            (Word::Move(to), None) => Verb::Move(to),
            (Word::Move(to), Some((it, shape))) => Verb::Operate(it, Target::Motion(to, shape)),
            (Word::Object(object), Some((it, _))) => Verb::Operate(it, Target::Object(object)),
            (Word::Object(object @ Textual::Match(_)), None) => Verb::Select(object),
            (Word::Object(object), None) if situation.is_visual => Verb::Select(object),
            (Word::Complete(it, lines @ Target::SelectedLines), None) => Verb::Operate(it, lines),
            (Word::Operator(it) | Word::Complete(it, _), None) if situation.is_visual => {
                Verb::Operate(it, Target::Selection)
            }
            (Word::Complete(it, target), None) => Verb::Operate(it, target),
            (Word::Operator(it), None) => return self.begin(it, None),
            // `gcc` doubles `gc`.
            (Word::Operator(next), Some((it, _)))
                if next == it || (it, next) == (Operator::Comment, Operator::Change) =>
            {
                Verb::Operate(it, Target::Lines)
            }
            (Word::Act(Act::Visual(shape)), Some((it, _))) => return self.begin(it, Some(shape)),
            (Word::Act(Act::Record), None) if situation.is_recording => {
                return self.finish(Verb::Act(Act::Record), None);
            }
            (Word::Act(act), None) if act != Act::Escape || self.is_empty() => Verb::Act(act),
            _ => {
                self.reset();
                return Parsed::Invalid;
            }
        };
        match verb.takes_character() {
            true if verb == INSERT_LITERAL => self.expect(Awaited::Literal(verb)),
            true => self.expect(Awaited::Argument(verb)),
            false => self.finish(verb, None),
        }
    }

    pub(super) fn feed_character(&mut self, c: char) -> Parsed {
        match self.awaited.take() {
            Some(Awaited::Argument(INSERT_REGISTER | Verb::Act(Act::Play))) if c == '=' => {
                self.refuse(Rest::Line)
            }
            Some(Awaited::Argument(verb)) => self.finish(verb, Some(c)),
            Some(Awaited::Literal(verb)) => match CharacterCode::starting_with(c) {
                Some(code) => self.expect(Awaited::Code(verb, code)),
                None => self.finish(verb, Some(c)),
            },
            Some(Awaited::Code(verb, code)) => match code.followed_by(c) {
                Some(code) if code.missing_count > 0 => self.expect(Awaited::Code(verb, code)),
                Some(code) => self.finish(verb, char::from_u32(code.value)),
                None => self.refuse(Rest::Keys(0)),
            },
            Some(Awaited::Delimiters(mut command, mut typed)) => {
                typed.push(c);
                match delimiters::read(&typed) {
                    Reading::Incomplete => self.expect(Awaited::Delimiters(command, typed)),
                    Reading::Invalid => Parsed::Unsupported,
                    Reading::Complete(pair) => {
                        command.delimiters = Some(pair.into());
                        Parsed::Complete(command)
                    }
                }
            }
            Some(Awaited::Register) => {
                self.register = Some(c);
                self.awaited = (c == '=').then_some(Awaited::Expression);
                Parsed::Incomplete
            }
            Some(Awaited::Expression) if c == '\n' => Parsed::Incomplete,
            Some(Awaited::Expression) => self.expect(Awaited::Expression),
            Some(Awaited::Skipped(rest)) => self.refuse(match rest {
                Rest::Keys(count) => Rest::Keys(count - 1),
                Rest::Count if c.is_ascii_digit() => rest,
                // As in Ctrl-W `2gf`.
                Rest::Count if c == 'g' => Rest::Keys(1),
                Rest::Line if c != '\n' => rest,
                _ => Rest::Keys(0),
            }),
            None => Parsed::Invalid,
        }
    }

    fn feed_control(&mut self, c: char) -> Parsed {
        match (self.awaited.take(), c) {
            (Some(Awaited::Literal(verb)), _) => self.finish(verb, Some(c)),
            (Some(same @ Awaited::Argument(INSERT_REGISTER)), CTRL_O | CTRL_P | CTRL_R) => {
                self.expect(same)
            }
            (
                Some(Awaited::Argument(verb @ Verb::Operate(Operator::Overwrite, _))),
                CTRL_Q | CTRL_V,
            ) => self.expect(Awaited::Literal(verb)),
            (Some(Awaited::Delimiters(command, mut typed)), BACKSPACE) => {
                typed.pop();
                self.expect(Awaited::Delimiters(command, typed))
            }
            (Some(Awaited::Argument(_)), CTRL_K) => self.refuse(Rest::Keys(2)),
            (Some(line @ (Awaited::Skipped(Rest::Line) | Awaited::Expression)), _)
                if !matches!(c, ESC | CTRL_C) =>
            {
                self.expect(line)
            }
            _ => {
                self.reset();
                Parsed::Invalid
            }
        }
    }

    /// Drops the words so far, and goes on to skip the rest of the command.
    fn refuse(&mut self, rest: Rest) -> Parsed {
        *self = Self::default();
        match rest {
            Rest::Motion => {
                self.is_refused = true;
                // Any operator serves to read the motion.
                self.begin(Operator::Yank, None)
            }
            Rest::Keys(0) => Parsed::Unsupported,
            Rest::Keys(_) | Rest::Count | Rest::Line => self.expect(Awaited::Skipped(rest)),
        }
    }

    fn begin(&mut self, operator: Operator, shape: Option<Shape>) -> Parsed {
        self.end_count();
        self.operator = Some((operator, shape));
        Parsed::Incomplete
    }

    fn expect(&mut self, awaited: Awaited) -> Parsed {
        self.end_count();
        self.awaited = Some(awaited);
        Parsed::Incomplete
    }

    fn end_count(&mut self) {
        self.factor = self.count();
        self.digits = None;
    }

    fn finish(&mut self, verb: Verb, character: Option<char>) -> Parsed {
        if self.is_refused {
            return self.refuse(Rest::Keys(0));
        }
        let register = self.register;
        let command = Command {
            count: self.reset(),
            register,
            character,
            ..verb.into()
        };
        match command.verb {
            Verb::Operate(Operator::Surround { .. } | Operator::Resurround, _) => {
                self.expect(Awaited::Delimiters(command, String::new()))
            }
            _ => Parsed::Complete(command),
        }
    }
}

impl CharacterCode {
    fn starting_with(c: char) -> Option<Self> {
        let (radix, missing_count) = match c {
            '0'..='9' => (10, 2),
            'o' | 'O' => (8, 3),
            'x' | 'X' => (16, 2),
            'u' => (16, 4),
            'U' => (16, 8),
            _ => return None,
        };
        let value = c.to_digit(10).unwrap_or(0);
        Some(Self {
            radix,
            missing_count,
            value,
        })
    }

    fn followed_by(mut self, c: char) -> Option<Self> {
        self.value = self.value * self.radix + c.to_digit(self.radix)?;
        self.missing_count -= 1;
        Some(self)
    }
}
