//! Records keys into registers, and turns registers into steps to play.
//!
//! A macro is text, so it can be put, edited and yanked again. Text cannot say which completion a
//! key chose, so the recorded steps are played instead for as long as the text is unchanged.

use std::rc::Rc;

use apex_editing::clip::{Clip, Shape};
use apex_replica::small_map::SmallMap;

use super::registers::Registers;
use crate::app::failure::{Result, fail};
use crate::app::input::macros::STEP_COUNT_MAX;
use crate::app::input::queue::Step;
use crate::input::vim::notation;
use crate::input::{Edit, Input};

#[derive(Debug, Default)]
pub(crate) struct Recorder {
    recording: Option<(char, Vec<Step>)>,
    /// The text and the steps of each recorded register.
    recorded: SmallMap<char, (String, Rc<[Step]>)>,
    pub(super) last_played: Option<char>,
}

impl Recorder {
    /// Returns the register that is being recorded.
    pub(crate) fn register(&self) -> Option<char> {
        self.recording.as_ref().map(|(name, _)| *name)
    }

    pub(super) fn start(&mut self, name: char) -> Result {
        match name {
            ':' | '/' | '?' => {
                Err("there is no history window; press Up in the command line".into())
            }
            _ if name.is_ascii_alphanumeric() => {
                self.recording = Some((name, Vec::new()));
                Ok(())
            }
            _ => Err(format!("cannot record into {name}; use a letter or a digit").into()),
        }
    }

    /// Notes a key or a paste that the user has entered.
    pub(crate) fn push(&mut self, input: &Input) {
        if let Some((_, steps)) = &mut self.recording
            && steps.len() <= STEP_COUNT_MAX
            && matches!(
                input,
                Input::Key(_) | Input::Edit(Edit::Insert(_) | Edit::Newline)
            )
        {
            steps.push(Step::Input(input.clone()));
        }
    }

    pub(crate) fn push_gap(&mut self) {
        if let Some((_, steps)) = &mut self.recording {
            steps.push(Step::Gap);
        }
    }

    /// Replaces the last key by what it did in the completion menu, if anything.
    pub(crate) fn amend(&mut self, step: Option<Step>) {
        if let Some((_, steps)) = &mut self.recording {
            steps.pop();
            steps.extend(step);
        }
    }

    /// Stores the recording, without the key that ends it.
    pub(super) fn finish(&mut self, registers: &mut Registers) -> Result {
        let Some((name, mut steps)) = self.recording.take() else {
            return Ok(());
        };
        if steps.len() > STEP_COUNT_MAX {
            return fail(format!(
                "not recorded: a macro has at most {STEP_COUNT_MAX} keys"
            ));
        }
        steps.pop();
        let keys = steps.iter().flat_map(|step| match step {
            Step::Input(Input::Key(key)) => vec![*key],
            Step::Input(Input::Edit(edit)) => edit
                .text()
                .unwrap_or_default()
                .chars()
                .map(notation::of_character)
                .collect(),
            _ => Vec::new(),
        });
        let text = notation::print(&keys.collect::<Vec<_>>());
        // The next UI would have only the text, and play it differently.
        registers.is_transient |= steps.iter().any(|it| !matches!(it, Step::Input(_)));
        registers.set(name, Clip::new(text.clone(), Shape::Characters).into());
        self.recorded.insert(name, (text, steps.into()));
        Ok(())
    }

    /// Returns the steps of a register that holds `text`.
    pub(super) fn steps(&self, name: char, text: &str) -> Rc<[Step]> {
        match self.recorded.get(&name) {
            Some((recorded, steps)) if recorded == text => Rc::clone(steps),
            _ => {
                let keys = notation::parse(&text.replace("\r\n", "\n")).into_iter();
                keys.map(|key| Step::Input(key.into())).collect()
            }
        }
    }
}
