//! The one stack of overlays. Input goes from the top down, and painting from the bottom up.

use std::rc::Rc;

use apex_core::ids::{Millis, RequestId};

use super::assist::Assist;
use super::choice::ChoicePrompt;
use super::dialog::Dialogs;
use super::secret::SecretPrompt;
use super::sudo::SudoPrompt;
use super::trust::TrustPrompt;
use super::{Context, Overlay, Presence, Response};
use crate::app::editor::search::Search;
use crate::app::failure::{Result, miss};
use crate::app::input::intent::Intent;
use crate::app::part::{Part, Reply};
use crate::app::terminal::copy::CopyMode;
use crate::app::workspace::Workspace;
use crate::input::Input;
use crate::view::grid::Grid;

/// It is read before the keymap, so it works in every mode and window.
const OPEN_QUESTION: &str = "Alt-Shift-Z";

/// The layers, from the bottom up. The named ones remember things while they are closed, such as
/// the last query, and so are never removed.
#[derive(Debug, Default)]
pub(crate) struct Overlays {
    pub(crate) copy_mode: CopyMode,
    pub(crate) assist: Assist,
    pub(crate) search: Search,
    pub(crate) dialogs: Dialogs,
    pub(crate) trust: TrustPrompt,
    pub(crate) choice: ChoicePrompt,
    pub(crate) sudo: SudoPrompt,
    pub(crate) secret: SecretPrompt,
    pushed: Vec<Box<dyn Overlay>>,
}

/// What became of an input.
#[derive(Debug)]
pub(crate) enum Outcome {
    Used(Option<Intent>),
    /// This input is left for the windows, unless the key is unbound.
    Left(Option<Input>),
}

impl Overlays {
    fn layers(&self) -> impl Iterator<Item = &dyn Overlay> {
        let fixed: [&dyn Overlay; _] = [
            &self.copy_mode,
            &self.assist,
            &self.search,
            &self.dialogs,
            &self.trust,
            &self.choice,
            &self.sudo,
            &self.secret,
        ];
        let pushed = self.pushed.iter().map(|overlay| &**overlay as &dyn Overlay);
        fixed.into_iter().chain(pushed)
    }

    pub(crate) fn push(&mut self, overlay: impl Overlay + 'static) {
        self.pushed.push(Box::new(overlay));
    }

    pub(crate) fn pop(&mut self) {
        self.pushed.pop();
    }

    /// Closes the command line and the search bar.
    pub(crate) fn dismiss(&mut self, ws: &mut Workspace) {
        self.pushed.clear();
        self.search.dismiss(ws);
    }

    /// Describes the question that waits for the user to open it.
    pub(crate) fn announcement(&self, ws: &Workspace) -> Option<String> {
        let text = self
            .secret
            .announcement(ws)
            .or_else(|| self.choice.announcement(ws))?;
        Some(format!("{text} ({OPEN_QUESTION})"))
    }

    pub(crate) fn is_question_opened_by(&self, ws: &Workspace, input: &Input) -> bool {
        self.announcement(ws).is_some() && input.is_key(OPEN_QUESTION)
    }

    pub(crate) fn open_question(&mut self) -> Result {
        if self.secret.open_announced() {
            return Ok(());
        }
        if !self.pushed.is_empty() {
            return miss("close the command line or the menu first, with Esc");
        }
        self.choice.open_announced()
    }

    pub(crate) fn has_keyboard(&self) -> bool {
        self.layers()
            .any(|layer| layer.presence() == Presence::Focused)
    }

    /// Returns whether the keyboard is with the command line or the search line of vim keys.
    pub(crate) fn has_vim_line(&self) -> bool {
        let focused = self
            .layers()
            .filter(|it| it.presence() == Presence::Focused);
        focused.last().is_some_and(Overlay::is_vim_line)
    }

    /// Returns whether the keyboard is with an overlay that does not act on the focused window.
    pub(crate) fn is_modal(&self) -> bool {
        !self.pushed.is_empty()
            || self.dialogs.is_open()
            || self.choice.presence() == Presence::Focused
    }

    pub(crate) fn handle(
        &mut self,
        cx: &mut Context<'_>,
        raw: &Input,
        mut bound: Option<Input>,
    ) -> Result<Outcome> {
        let fixed: [&mut dyn Overlay; _] = [
            &mut self.copy_mode,
            &mut self.assist,
            &mut self.search,
            &mut self.dialogs,
            &mut self.trust,
            &mut self.choice,
            &mut self.sudo,
            &mut self.secret,
        ];
        for index in (0..fixed.len() + self.pushed.len()).rev() {
            let pushed = index.checked_sub(fixed.len());
            let response = match pushed {
                Some(index) => self.pushed[index].handle(cx, raw, bound.as_ref()),
                None => fixed[index].handle(cx, raw, bound.as_ref()),
            };
            if let (Some(index), Response::Close(_) | Response::Dismiss) = (pushed, &response) {
                self.pushed.remove(index);
            }
            match response {
                Response::Keep(intent) | Response::Close(intent) => {
                    return Ok(Outcome::Used(intent));
                }
                Response::Fail(failure) => return Err(failure),
                Response::Replace(input) => bound = Some(input),
                Response::Dismiss | Response::Pass => {}
            }
        }
        Ok(Outcome::Left(bound))
    }

    pub(crate) fn suggest(&mut self, typed: &str, candidates: &[String], width: u16) {
        let top = self.pushed.last_mut();
        let opened = top.and_then(|top| top.suggest(typed, candidates, width));
        self.pushed.extend(opened);
    }

    /// Paints on a frame, which is copied only if an overlay is shown.
    pub(crate) fn paint(&self, ws: &Workspace, grid: &mut Rc<Grid>) {
        let has_keyboard = self.has_keyboard();
        for layer in self.layers() {
            match layer.presence() {
                Presence::Hidden => {}
                Presence::Passive if has_keyboard => {}
                Presence::Passive | Presence::Focused => layer.paint(ws, Rc::make_mut(grid)),
            }
        }
    }
}

impl Part for Overlays {
    fn deadline(&self, now: Millis) -> Option<Millis> {
        self.layers().filter_map(|layer| layer.deadline(now)).min()
    }

    fn on_reply(&mut self, ws: &mut Workspace, id: RequestId, answer: &Reply) -> Option<Intent> {
        self.dialogs.on_reply(ws, id, answer);
        self.trust.on_reply(ws, id, answer)
    }
}
