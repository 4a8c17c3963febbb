//! Opens questions, and routes the input that answers those for passwords.

use apex_core::exec::Kind;
use apex_core::ids::AttachmentId;
use apex_core::protocol::v2::extension::overlay::SecretQuestion;

use super::Router;
use crate::app::failure::{Result, miss};
use crate::app::input::queue::{Paste, Step};
use crate::app::overlay::hidden::Ending;
use crate::app::tools;
use crate::app::workspace::Workspace;
use crate::input::{Edit, Input};

impl Router {
    pub(crate) fn open_question(&mut self, ws: &mut Workspace) -> Result {
        if self.macros.is_playing() {
            return miss("a macro cannot answer a question");
        }
        ws.clear_message();
        self.overlays.open_question()
    }

    /// Keys that were pressed before the choices were visible must not make one.
    pub(super) fn offer_choice(
        &mut self,
        ws: &mut Workspace,
        title: String,
        detail: String,
        choices: Vec<(String, String)>,
    ) {
        let is_release = |it: &Input| matches!(it, Input::Mouse(mouse) if !mouse.is_press());
        if self.macros.is_playing() || !self.gate.queue.typed().all(is_release) {
            return ws.error(&"the choices were not shown, because you had typed on; try again");
        }
        self.overlays.choice.offer(title, detail, choices);
    }

    pub(super) fn ask_secret(
        &mut self,
        ws: &mut Workspace,
        tool: AttachmentId,
        question: SecretQuestion,
    ) {
        let dialogs = &mut self.overlays.dialogs;
        // A program runs in the background, so later input is not meant for it.
        let is_busy = !self.gate.is_empty() || self.macros.is_playing() || dialogs.is_open();
        let has_moved_on = self.bindings.is_in_sequence() || question.program.is_some() && is_busy;
        let is_awaited =
            !has_moved_on && dialogs.is_invited(tools::name(ws, tool), question.command);
        if is_awaited && question.program.is_none() {
            dialogs.cancel(ws);
            self.running.move_on(true);
            self.macros.append(ws, Step::Gap);
        }
        self.overlays.secret.ask(ws, tool, question, is_awaited);
    }

    /// Takes a new input while the prompt is open. It is queued only behind a paste.
    pub(super) fn accept_secret(&mut self, ws: &mut Workspace, input: Input) {
        if self.clipboard.is_awaited() {
            if Ending::of(&input) != Some(Ending::Cancelled) {
                return self.gate.hold(ws, input);
            }
            self.clipboard.cancel();
            self.gate.queue.drop_typed();
        }
        self.type_secret(ws, &input);
    }

    pub(super) fn type_secret(&mut self, ws: &mut Workspace, input: &Input) {
        let bound = self.bindings.keymap.resolve(input.clone());
        if bound.is_none_or(|it| it.kind() != Kind::Paste) {
            self.overlays.dialogs.answered = self.overlays.secret.on_arrival(ws, input);
        } else if self.clipboard.is_stale(ws) {
            self.await_clipboard(ws, Paste::Secret);
        } else {
            self.paste_secret(ws);
        }
    }

    pub(super) fn paste_secret(&mut self, ws: &mut Workspace) {
        let text = Input::Edit(Edit::Insert(self.clipboard.text().into()));
        self.overlays.secret.on_arrival(ws, &text);
    }
}
