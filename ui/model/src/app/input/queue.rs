//! The one queue of input that has not been interpreted yet.
//!
//! Typed input joins it at the back. Whatever an input causes or plays joins it at the front, and
//! so precedes later keys. A failure drops those steps, but never what was typed.

use std::collections::VecDeque;
use std::rc::Rc;

use apex_commands::exec::{self, Invocation};
use apex_replica::ids::{AttachmentId, ViewId};
use apex_replica::text::Span;

use super::choice::Choice;
use crate::app::failure::{Result, fail};
use crate::app::intent::Intent;
use crate::input::key::Key;
use crate::input::vim::command::Command;
use crate::input::vim::word::Token;
use crate::input::{Edit, Erase, Input};

/// The most macros that can be playing inside one another.
const DEPTH_MAX: usize = 1000;

#[derive(Debug, Default)]
pub(crate) struct Queue(VecDeque<Item>);

/// An input and its origin. Pastes are always first, and typed input is last.
#[derive(Debug)]
enum Item {
    Paste(Paste),
    /// A part of a binding or a mapping, a choice in the palette, or a key that a tool has passed.
    Caused(Step),
    /// The steps of a macro from `next` on, and then all of them another `count - 1` times.
    Played {
        steps: Rc<[Step]>,
        next: usize,
        count: u64,
    },
    Typed(Input),
}

/// A paste that has begun, and waits for the desktop clipboard.
#[derive(Debug)]
pub(crate) enum Paste {
    Key(Input),
    Chord(Intent),
    Command(Box<exec::Effect>),
    /// Into the prompt for a password, or nowhere if that has closed.
    Secret,
}

impl Queue {
    /// Returns the index of the first step that was caused or played.
    fn steps_start(&self) -> usize {
        self.0.partition_point(|it| matches!(it, Item::Paste(_)))
    }

    fn typed_start(&self) -> usize {
        self.0.partition_point(|it| !matches!(it, Item::Typed(_)))
    }

    pub(crate) fn has_steps(&self) -> bool {
        self.typed_start() > 0
    }

    /// Returns the steps ahead of the typed input, without their repetitions.
    pub(crate) fn steps(&self) -> impl Iterator<Item = &Step> {
        self.0
            .range(..self.typed_start())
            .flat_map(|item| match item {
                Item::Caused(step) => std::slice::from_ref(step),
                Item::Played {
                    steps,
                    next,
                    count: 1,
                } => &steps[*next..],
                Item::Played { steps, .. } => steps,
                Item::Paste(_) | Item::Typed(_) => &[],
            })
    }

    pub(crate) fn typed_count(&self) -> usize {
        self.0.len() - self.typed_start()
    }

    pub(crate) fn typed(&self) -> impl DoubleEndedIterator<Item = &Input> {
        self.0
            .range(self.typed_start()..)
            .filter_map(|it| match it {
                Item::Typed(input) => Some(input),
                _ => None,
            })
    }

    /// Returns the input that comes next, if another has caused it.
    pub(crate) fn caused(&self) -> Option<&Input> {
        match self.0.front()? {
            Item::Caused(Step::Input(input)) => Some(input),
            _ => None,
        }
    }

    pub(crate) fn push_typed(&mut self, input: Input) {
        self.0.push_back(Item::Typed(input));
    }

    /// Puts back the keys that a typed input has turned out to be.
    pub(crate) fn retype(&mut self, keys: Vec<Input>) {
        for key in keys.into_iter().rev() {
            self.0.insert(self.typed_start(), Item::Typed(key));
        }
    }

    pub(crate) fn cause(&mut self, inputs: Vec<Input>) {
        for input in inputs.into_iter().rev() {
            self.0
                .insert(self.steps_start(), Item::Caused(Step::Input(input)));
        }
    }

    /// Puts back keys that some tools have declined.
    pub(crate) fn pass_on(&mut self, keys: Vec<Key>, tools: &[AttachmentId]) {
        for key in keys.into_iter().rev() {
            self.0.insert(
                self.steps_start(),
                Item::Caused(Step::Passed(key, tools.into())),
            );
        }
    }

    pub(crate) fn push_paste(&mut self, paste: Paste) {
        self.0.insert(self.steps_start(), Item::Paste(paste));
    }

    pub(super) fn play(&mut self, steps: Vec<Step>) -> Result {
        let ahead = self.0.range(..self.typed_start());
        if ahead.filter(|it| matches!(it, Item::Played { .. })).count() >= DEPTH_MAX {
            self.drop_steps();
            return fail(format!(
                "stopped: macros can be nested at most {DEPTH_MAX} deep"
            ));
        }
        self.push_played(steps.into(), 0, 1);
        Ok(())
    }

    fn push_played(&mut self, steps: Rc<[Step]>, next: usize, count: u64) {
        if !steps.is_empty() && count > 0 {
            self.0
                .insert(self.steps_start(), Item::Played { steps, next, count });
        }
    }

    pub(crate) fn pop_paste(&mut self) -> Option<Paste> {
        match self.0.drain(..self.steps_start().min(1)).next()? {
            Item::Paste(paste) => Some(paste),
            _ => None,
        }
    }

    pub(crate) fn pop_typed(&mut self) -> Option<Input> {
        match self.0.remove(self.typed_start())? {
            Item::Typed(input) => Some(input),
            _ => None,
        }
    }

    /// Takes the typed input with an index, and drops everything before it.
    pub(crate) fn skip_to(&mut self, index: usize) -> Option<Input> {
        self.drop_steps();
        std::iter::from_fn(|| self.pop_typed()).nth(index)
    }

    /// Takes the next step that was caused or played. A macro leaves the queue with its last step,
    /// so one that ends by playing itself does not get deeper.
    pub(crate) fn pop_step(&mut self) -> Option<Step> {
        loop {
            match self.pop_caused_or_played()? {
                Item::Played { steps, next, count } => {
                    let step = steps[next].clone();
                    let next = (next + 1) % steps.len();
                    self.push_played(steps, next, count - u64::from(next == 0));
                    match step {
                        Step::Repeat(steps, count) => self.push_played(steps, 0, count),
                        step => return Some(step),
                    }
                }
                Item::Caused(step) => return Some(step),
                Item::Paste(_) | Item::Typed(_) => return None,
            }
        }
    }

    fn pop_caused_or_played(&mut self) -> Option<Item> {
        let index = (self.steps_start()..self.typed_start()).next()?;
        self.0.remove(index)
    }

    /// Drops the steps that depend on one that has failed: those before the next barrier, or all.
    pub(crate) fn unwind(&mut self) {
        while let Some(item) = self.pop_caused_or_played() {
            if let Item::Played { steps, next, count } = item
                && let Some(barrier) =
                    (next..steps.len()).find(|i| matches!(steps[*i], Step::Barrier))
            {
                return self.push_played(steps, barrier, count);
            }
        }
    }

    pub(crate) fn drop_steps(&mut self) {
        self.0.drain(self.steps_start()..self.typed_start());
    }

    pub(crate) fn drop_typed(&mut self) {
        self.0.truncate(self.typed_start());
    }
}

#[derive(Clone, Debug)]
pub(crate) enum Step {
    /// An input after the keymap.
    Input(Input),
    /// What a key did in the completion menu or a snippet.
    Assist(Choice),
    /// The action with this name, or else a command line that must not reach the shell.
    Named(String),
    Run(Invocation),
    /// A shell command whose output is for vim keys, and the part of the view that it reads.
    Capture(ViewId, String, Option<Span>),
    /// A key of vim's `:normal`.
    NormalKey {
        key: Key,
        is_mapped: bool,
    },
    /// A key to which the keymaps of these tools do not apply.
    Passed(Key, Vec<AttachmentId>),
    /// Some steps, a number of times.
    Repeat(Rc<[Self]>, u64),
    /// Input to a dialog that could not be recorded. Later steps would go astray without it.
    Gap,
    /// The point from which playing goes on after a failure.
    Barrier,
}

impl From<Command> for Step {
    fn from(command: Command) -> Self {
        Self::Input(Token::Command(command).into())
    }
}

impl Step {
    /// Returns whether the step belongs to one edit with others of its kind.
    pub(super) const fn is_typing(&self) -> bool {
        match self {
            Self::Input(Input::Edit(Edit::Erase(Erase::Char))) | Self::Assist(_) => true,
            Self::Input(input) => input.is_typing(),
            _ => false,
        }
    }

    pub(crate) const fn changes_text(&self) -> bool {
        match self {
            Self::Input(Input::Edit(edit)) => edit.changes_text(),
            other => matches!(other, Self::Assist(_)),
        }
    }
}
