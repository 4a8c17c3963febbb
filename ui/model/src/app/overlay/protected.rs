//! The one layer for questions and passwords.
//!
//! It reads input where that enters the UI, before the queue and the keymap. Held keys and macros
//! enter behind that point, so they cannot answer, and no macro or spool sees a password.

mod asking;
mod hidden;
pub(crate) mod question;
mod secret;
pub(crate) mod trust;
mod waiting;

use apex_commands::exec::{Invocation, Kind};
use apex_replica::ids::Millis;

use self::asking::Asking;
use self::hidden::Ending;
use self::secret::SecretPrompt;
use super::{Context, Overlay, Presence, Response};
use crate::app::editor::clipboard::Clipboard;
use crate::app::failure::Result;
use crate::app::input::gate::Gate;
use crate::app::input::queue::Paste;
use crate::app::intent::{Intent, Outcome};
use crate::app::overlay::canvas::Canvas;
use crate::app::workspace::Workspace;
use crate::input::keymap::Keymap;
use crate::input::{Edit, Input};

/// It is read before the keymap, so it works in every mode and window.
const OPEN_QUESTION: &str = "Alt-Shift-Z";

#[derive(Debug, Default)]
pub(crate) struct Protected {
    pub(crate) asking: Asking,
    pub(crate) secret: SecretPrompt,
    /// Whether keys were held when the login was opened. They may be waiting for the connection.
    has_earlier_keys: bool,
}

/// The state of the input as a key arrives.
#[derive(Debug)]
pub(crate) struct Arrival<'a> {
    pub(crate) gate: &'a mut Gate,
    pub(crate) clipboard: &'a mut Clipboard,
    pub(crate) keymap: &'a Keymap,
    /// Whether an Alt key could be Esc and a letter of vim keys.
    pub(crate) is_alt_ambiguous: bool,
}

impl Protected {
    /// Describes the question that waits for the user to open it.
    pub(crate) fn announcement(&self, ws: &Workspace) -> Option<String> {
        let of_tool = || {
            self.asking
                .waiting
                .announcement(ws)
                .filter(|_| !self.asking.is_open())
        };
        let text = self.secret.announcement(ws).or_else(of_tool)?;
        // A phone has only the button.
        if ws.geometry.is_phone() {
            return Some(text);
        }
        Some(format!("{text} ({OPEN_QUESTION})"))
    }

    pub(crate) fn open_announced(&mut self, ws: &mut Workspace) -> Result<Option<Intent>> {
        ws.clear_message();
        self.has_earlier_keys = false;
        if self.secret.open_announced(ws) {
            return Ok(None);
        }
        self.asking.open_next(ws)
    }

    /// Returns whether the prompt takes new keys directly, and the held ones are not meant for it.
    pub(crate) fn overtakes_queue(&self) -> bool {
        self.has_earlier_keys && self.secret.is_login()
    }

    /// Sees each input as it arrives from the front end.
    pub(crate) fn on_arrival(
        &mut self,
        ws: &mut Workspace,
        cx: &mut Arrival<'_>,
        input: Input,
    ) -> Result<Outcome<Input>> {
        if self.overtakes_queue() {
            let bound = cx.keymap.resolve(input.clone());
            let attempt = self.secret.on_arrival(ws, &input, bound.as_ref());
            return Ok(Outcome::Used(attempt));
        }
        if self.secret.is_open() {
            if cx.clipboard.is_awaited() && Ending::of(&input) == Some(Ending::Cancelled) {
                cx.clipboard.cancel();
                cx.gate.queue.drop_typed();
            }
            cx.gate.hold(ws, input);
            return Ok(Outcome::Used(self.take_held(ws, cx)));
        }

        if self.asking.is_open() {
            self.asking
                .give_way(ws, cx.keymap.resolve(input.clone()).as_ref());
        }
        let may_open = !self.asking.is_open() && (cx.gate.is_empty() || self.secret.awaits_login());
        let is_waiting =
            || self.announcement(ws).is_some() || self.asking.presence() == Presence::Passive;
        if may_open && input.is_key(OPEN_QUESTION) && is_waiting() {
            let intent = self.open_announced(ws)?;
            self.has_earlier_keys = !cx.gate.is_empty();
            return Ok(Outcome::Used(intent));
        }

        // Esc and vim's `Y` arrive like the key for yes. They close a question, as Esc does.
        if cx.is_alt_ambiguous && matches!(input, Input::Key(key) if key.may_follow_escape) {
            self.asking.cancel(ws);
            return Ok(Outcome::Left(input));
        }
        let outcome = self.asking.on_arrival(ws, input)?;
        if let Outcome::Used(intent) = &outcome {
            self.note_answer(intent.as_ref());
        }
        Ok(outcome)
    }

    pub(crate) fn answer_from_menu(&mut self, ws: &mut Workspace) -> Result<Option<Intent>> {
        let intent = self.asking.answer_from_menu(ws)?;
        self.note_answer(intent.as_ref());
        Ok(intent)
    }

    /// Keeps a save through `sudo`, which has to be repeated if it needs a password.
    fn note_answer(&mut self, intent: Option<&Intent>) {
        if let Some(Intent::Confirmed(Invocation::SudoSave(save))) = intent {
            self.secret.on_sudo_started(save.clone());
        }
    }

    /// Gives the held keys to an open question for a password, unless they are behind a paste.
    pub(crate) fn take_held(&mut self, ws: &mut Workspace, cx: &mut Arrival<'_>) -> Option<Intent> {
        let mut attempt = None;
        while self.secret.is_open()
            && !self.overtakes_queue()
            && !cx.clipboard.is_awaited()
            && let Some(input) = cx.gate.queue.pop_typed()
        {
            let bound = cx.keymap.resolve(input.clone());
            let is_paste = bound.as_ref().map(Input::kind) == Some(Kind::Paste)
                || input.is_key("Ctrl-Shift-V");
            if !is_paste {
                attempt = self
                    .secret
                    .on_arrival(ws, &input, bound.as_ref())
                    .or(attempt);
            } else if cx.clipboard.is_stale(ws) {
                cx.clipboard.read(ws, &mut cx.gate.queue, Paste::Secret);
            } else {
                self.paste(ws, cx.clipboard);
            }
        }
        attempt
    }

    pub(crate) fn paste(&mut self, ws: &mut Workspace, clipboard: &Clipboard) {
        let pasted = Input::Edit(Edit::Insert(clipboard.text().into()));
        self.secret.on_arrival(ws, &pasted, Some(&pasted));
    }
}

impl Overlay for Protected {
    fn presence(&self) -> Presence {
        if self.secret.is_open() {
            return Presence::Focused;
        }
        self.asking.presence()
    }

    /// Sees the input that was held or is played, which may only cancel a question.
    fn handle(&mut self, cx: &mut Context<'_>, raw: &Input, bound: Option<&Input>) -> Response {
        if self.asking.is_open() && raw.is_key("Esc") {
            self.asking.cancel(cx.ws);
            return Response::Keep(None);
        }

        self.asking.give_way(cx.ws, bound);
        if self.presence() == Presence::Focused {
            // The end of the click that has led to the question is not an attempt to answer it.
            if raw.is_pointer_motion() {
                return Response::Keep(None);
            }
            return Response::Fail("keys that were typed ahead cannot answer a question".into());
        }
        self.asking.pass(cx.ws, raw);
        Response::Pass
    }

    fn paint(&self, ws: &Workspace, canvas: &mut Canvas<'_, '_>) {
        if self.presence() == self.asking.presence() {
            self.asking.paint(ws, canvas);
        }
        self.secret.paint(ws, canvas);
    }

    fn deadline(&self, now: Millis) -> Option<Millis> {
        self.asking.deadline(now)
    }
}
