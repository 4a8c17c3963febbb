//! Has the keyboard during a save through `sudo`, and asks for the password if that needs one.
//!
//! It opens with the user's yes and stays open after a refusal, so a password that is typed early
//! or again does not land in the file.

use apex_core::exec::Invocation;
use apex_core::ids::BufferId;
use apex_core::protocol::v2::extension::sudo::{PASSWORD_LEN_MAX, SudoSave};
use apex_core::protocol::v2::{ErrorCode, ErrorMessage};

use super::hidden::{Ending, HiddenLine};
use super::{Context, Overlay, Presence, Response};
use crate::app::input::intent::Intent;
use crate::app::workspace::Workspace;
use crate::input::Input;
use crate::view::floating::question::{self, Contents};
use crate::view::grid::Grid;

#[derive(Debug, Default)]
pub(crate) struct SudoPrompt {
    /// Set while it is open.
    save: Option<SudoSave>,
    stage: Stage,
    password: HiddenLine<PASSWORD_LEN_MAX>,
    /// The result of the last attempt.
    result: String,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Stage {
    #[default]
    Saving,
    Asking,
    /// The save has ended, but the user may be in the middle of a password.
    Ended,
}

impl SudoPrompt {
    /// Opens if the user has agreed to a save through `sudo`.
    pub(crate) fn on_approved(&mut self, invocation: &Invocation) {
        if let Invocation::SudoSave(save) = invocation {
            self.save = Some(save.clone());
        }
    }

    pub(crate) const fn is_open(&self) -> bool {
        self.save.is_some()
    }

    /// Takes an input from the front end. Returns the next attempt after Enter.
    pub(crate) fn on_arrival(&mut self, input: &Input) -> Option<Intent> {
        match Ending::of(input) {
            Some(Ending::Entered) => return self.submit(),
            Some(Ending::Cancelled) => self.close(),
            None => self.password.edit(input),
        }
        None
    }

    fn submit(&mut self) -> Option<Intent> {
        if self.stage == Stage::Ended {
            self.close();
        }
        let mut save = self.save.clone().filter(|_| self.stage == Stage::Asking)?;
        save.password = self.password.take();
        self.stage = Stage::Saving;
        self.result.clear();
        Some(Intent::Run(Invocation::SudoSave(save)))
    }

    pub(crate) fn on_ended(&mut self, buffer: BufferId, error: Option<ErrorMessage>) {
        if self.save.as_ref().is_none_or(|save| save.buffer != buffer) {
            return;
        }
        self.stage = match &error {
            Some(error) if error.code == ErrorCode::Denied => Stage::Asking,
            None if self.password.is_empty() => return self.close(),
            _ => Stage::Ended,
        };
        self.result =
            error.map_or_else(|| "saved; your keys were discarded".into(), |it| it.message);
    }

    fn close(&mut self) {
        *self = Self::default();
    }
}

impl Overlay for SudoPrompt {
    fn presence(&self) -> Presence {
        Presence::Focused.when(self.is_open())
    }

    fn handle(&mut self, _cx: &mut Context<'_>, _raw: &Input, _bound: Option<&Input>) -> Response {
        if self.is_open() {
            Response::Keep(None)
        } else {
            Response::Pass
        }
    }

    fn paint(&self, ws: &Workspace, grid: &mut Grid) {
        let Some(save) = &self.save else { return };
        let (title, answers): (_, &[_]) = match self.stage {
            Stage::Saving => ("Saving with sudo", &[("Esc", "stop waiting")]),
            Stage::Asking if self.password.is_empty() => {
                ("Password for sudo:", &[("Esc", "cancel")])
            }
            Stage::Asking => (
                "Password for sudo: ****",
                &[("Enter", "save"), ("Esc", "cancel")],
            ),
            Stage::Ended => ("Result of sudo", &[("Enter", "close")]),
        };
        let contents = Contents {
            title,
            answers,
            subject: &ws.relative(&save.path),
            detail: &ws.relative(&self.result),
            detail_width_min: grid.size.width / 2,
        };
        question::paint(grid, &contents);
        grid.cursor = None;
    }
}
