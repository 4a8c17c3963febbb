//! Builds commands from words: `["register] [count] [operator [count]] motion-or-object`.
//!
//! It reads no text, so a command is complete before anything has to wait.

use apex_core::editing::clip::Shape;

use crate::input::vim::command::{Act, Command, Move, Operator, Target, Textual, Verb};
use crate::input::vim::word::Word;

/// A larger count stays at this one.
const COUNT_MAX: u64 = 999_999_999;

/// The start of a command.
#[derive(Debug, Default)]
pub(super) struct Grammar {
    /// The product of the counts before the one that is being typed.
    factor: Option<u64>,
    digits: Option<u64>,
    register: Option<char>,
    operator: Option<(Operator, Option<Shape>)>,
    awaited: Option<Awaited>,
}

/// The use of the next character.
#[derive(Debug)]
enum Awaited {
    Register,
    Argument(Verb),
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

    pub(super) const fn has_operator(&self) -> bool {
        self.operator.is_some()
    }

    pub(super) const fn awaits_character(&self) -> bool {
        self.awaited.is_some()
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
            true => self.expect(Awaited::Argument(verb)),
            false => self.finish(verb, None),
        }
    }

    pub(super) fn feed_character(&mut self, c: char) -> Parsed {
        match self.awaited.take() {
            Some(Awaited::Argument(verb)) => self.finish(verb, Some(c)),
            Some(Awaited::Register) => {
                self.register = Some(c);
                Parsed::Incomplete
            }
            None => Parsed::Invalid,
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
        if let Some(count) = self.digits.take() {
            self.factor = Some((self.factor.unwrap_or(1) * count).min(COUNT_MAX));
        }
    }

    fn finish(&mut self, verb: Verb, character: Option<char>) -> Parsed {
        let register = self.register;
        Parsed::Complete(Command {
            verb,
            count: self.reset(),
            register,
            character,
        })
    }
}
