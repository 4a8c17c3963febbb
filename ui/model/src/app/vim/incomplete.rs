//! The command that is being typed: its words so far, and the keys that they came from.

use super::grammar::{Grammar, Parsed, Situation};
use crate::app::failure::Failure;
use crate::input::key::{Code, Key};
use crate::input::vim::command::Operator;
use crate::input::vim::word::Word;
use crate::input::vim::{notation, table};

#[derive(Debug, Default)]
pub(in crate::app) struct Incomplete {
    grammar: Grammar,
    /// They outlast their command until the next begins, so that a message can name them.
    keys: Vec<Key>,
}

impl Incomplete {
    /// Returns whether it has no word yet. It may still have keys.
    pub(super) const fn is_empty(&self) -> bool {
        self.grammar.is_empty()
    }

    /// Returns whether the next key is an argument, as after `f`.
    pub(super) fn awaits_character(&self) -> bool {
        self.grammar.awaits_character()
    }

    pub(super) fn has_operator(&self) -> bool {
        self.grammar.has_operator()
    }

    /// Returns the operator that waits for its motion.
    pub(in crate::app) fn operator(&self) -> Option<Operator> {
        self.grammar.operator()
    }

    pub(in crate::app) fn count(&self) -> Option<u64> {
        self.grammar.count()
    }

    /// Returns whether the keys begin a command that apex lacks.
    pub(super) const fn is_refusing(&self) -> bool {
        self.grammar.is_refusing()
    }

    pub(super) fn keys(&self) -> &[Key] {
        &self.keys
    }

    /// Returns whether the keys spell a command that has already run, with one more key: `grr`.
    pub(super) fn is_long_form(&self) -> bool {
        let typed = self.keys.iter().map(|key| key.text());
        let is_typed = |form: &&str| form.chars().map(Some).eq(typed.clone());
        table::LONG_FORMS.iter().any(is_typed)
    }

    /// Returns whether the last key was one that chooses among completions.
    pub(super) fn has_browsed(&self) -> bool {
        self.keys.last().is_some_and(|key| match key.code {
            Code::Char('n' | 'p') => key.ctrl,
            code => matches!(code, Code::Up | Code::Down),
        })
    }

    /// Returns the message for a command that apex lacks, as far as it has been typed.
    pub(super) fn refusal(&self) -> String {
        format!("{} is not supported", notation::label(&self.keys))
    }

    /// Returns the failure for keys that are no command. Those that cancel one need no message.
    pub(super) fn rejection(&self) -> Failure {
        let cancels = |key: &Key| key.code == Code::Esc || key.is_ctrl('c') || key.is_ctrl('[');
        let keys = notation::label(&self.keys);
        if self.keys.last().is_none_or(cancels) || keys == r"<C-\><C-n>" {
            return Failure::Evident;
        }
        Failure::Miss(format!("{keys} is not bound"))
    }

    pub(super) fn push_key(&mut self, key: Key) {
        self.keys.push(key);
    }

    /// Forgets the keys before the latest, which begins a command.
    pub(super) fn drop_earlier_keys(&mut self) {
        self.keys.drain(..self.keys.len().saturating_sub(1));
    }

    pub(super) fn take_keys(&mut self) -> Vec<Key> {
        std::mem::take(&mut self.keys)
    }

    pub(super) fn clear_keys(&mut self) {
        self.keys.clear();
    }

    pub(super) fn feed(&mut self, word: Word, situation: Situation) -> Parsed {
        self.grammar.feed(word, situation)
    }

    pub(super) fn feed_character(&mut self, character: char) -> Parsed {
        self.grammar.feed_character(character)
    }

    /// Drops the command, and returns its count.
    pub(in crate::app) fn cancel(&mut self) -> Option<u64> {
        self.grammar.reset()
    }
}
