//! Has the keyboard during a save through `sudo`, and asks for the password if that needs one.
//!
//! 1. It reads input where that enters the UI, so no queue, macro or register sees a password.
//! 2. It opens with the user's yes and stays open after a refusal, so a password that is typed
//!    early or again does not land in the file.

use std::fmt;

use apex_core::exec::Invocation;
use apex_core::ids::BufferId;
use apex_core::protocol::v2::extension::sudo::{PASSWORD_LEN_MAX, SudoSave};
use apex_core::protocol::v2::{ErrorCode, ErrorMessage};

use super::{Context, Overlay, Presence, Response};
use crate::app::input::intent::Intent;
use crate::app::workspace::Workspace;
use crate::input::key::Code;
use crate::input::{Edit, Input};
use crate::view::floating::question::{self, Contents};
use crate::view::grid::Grid;

#[derive(Default)]
pub(crate) struct SudoPrompt {
    /// Set while it is open.
    save: Option<SudoSave>,
    stage: Stage,
    password: String,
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

impl fmt::Debug for SudoPrompt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "SudoPrompt({:?})", self.stage)
    }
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
        match input {
            Input::Edit(Edit::Type(text) | Edit::Insert(text)) => {
                self.password.extend(text.lines().next());
            }
            Input::Key(key) => match key.code {
                Code::Enter => return self.submit(),
                Code::Esc => self.close(),
                Code::Char('c' | 'q') if key.ctrl => self.close(),
                Code::Char('u') if key.ctrl => self.password.clear(),
                Code::Backspace => _ = self.password.pop(),
                _ => self.password.extend(key.text()),
            },
            _ => {}
        }
        self.password
            .truncate(self.password.floor_char_boundary(PASSWORD_LEN_MAX));
        None
    }

    fn submit(&mut self) -> Option<Intent> {
        if self.stage == Stage::Ended {
            self.close();
        }
        let mut save = self.save.clone().filter(|_| self.stage == Stage::Asking)?;
        save.password = std::mem::take(&mut self.password).into_bytes().into();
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
