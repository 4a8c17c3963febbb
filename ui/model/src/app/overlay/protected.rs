//! The one layer for consent, choices and passwords.
//!
//! It reads input where that enters the UI, before the queue and the keymap. Held keys and macros
//! enter behind that point, so they cannot consent, and no macro or spool sees a password.

mod choice;
mod hidden;
mod secret;
pub(crate) mod trust;

use apex_commands::exec::{Invocation, Kind};
use apex_replica::ids::Millis;

use self::choice::ChoicePrompt;
use self::hidden::Ending;
use self::secret::SecretPrompt;
use self::trust::TrustPrompt;
use super::field::stray::{self, Stray};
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
    pub(crate) trust: TrustPrompt,
    pub(crate) choice: ChoicePrompt,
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
        let text = self
            .secret
            .announcement(ws)
            .or_else(|| self.choice.announcement(ws))?;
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
        self.choice.open_announced(ws)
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
        if self.choice.is_open()
            && !self
                .choice
                .give_way(ws, cx.keymap.resolve(input.clone()).as_ref())
        {
            ws.clear_message();
            return self.choice.take(ws, &input).map(Outcome::Used);
        }
        let may_open = cx.gate.is_empty() || self.secret.awaits_login();
        if may_open && self.announcement(ws).is_some() && input.is_key(OPEN_QUESTION) {
            let intent = self.open_announced(ws)?;
            self.has_earlier_keys = !cx.gate.is_empty();
            return Ok(Outcome::Used(intent));
        }
        self.trust.deselect_unless_enter(&input);
        let may_be_two =
            cx.is_alt_ambiguous && matches!(input, Input::Key(key) if key.may_follow_escape);
        if !may_be_two && self.trust.is_stray(&input) && is_ignored(ws, cx, &input) {
            self.trust.has_ignored_key = true;
            return Ok(Outcome::Used(None));
        }
        if may_be_two || !self.trust.on_arrival(ws, &input) {
            return Ok(Outcome::Left(input));
        }
        Ok(Outcome::Used(self.take_approved()))
    }

    pub(crate) fn answer_from_menu(&mut self, ws: &mut Workspace) -> Result<Option<Intent>> {
        self.trust.answer_from_menu(ws)?;
        Ok(self.take_approved())
    }

    fn take_approved(&mut self) -> Option<Intent> {
        let approved = self.trust.take_approved();
        if let Some(Invocation::SudoSave(save)) = &approved {
            self.secret.on_sudo_started(save.clone());
        }
        approved.map(Intent::Approved)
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

/// Returns whether a stray key does nothing, instead of closing a question.
fn is_ignored(ws: &Workspace, cx: &Arrival<'_>, input: &Input) -> bool {
    let bound = cx.keymap.resolve(input.clone());
    // In Normal mode, the colon opens the command line, and Alt may be an Esc before another key.
    let is_normal_mode = ws.has_vim_keys() && !cx.is_alt_ambiguous;
    let follows_escape = matches!(input, Input::Key(key) if key.may_follow_escape);
    if is_normal_mode && (follows_escape || bound == Some(Input::typed(':'))) {
        return false;
    }
    bound.is_none_or(|bound| stray::classify(ws, &bound) == Stray::Ignored)
}

impl Overlay for Protected {
    fn presence(&self) -> Presence {
        if self.secret.is_open() || self.choice.is_open() {
            return Presence::Focused;
        }
        Presence::Passive.when(self.trust.is_shown())
    }

    fn handle(&mut self, cx: &mut Context<'_>, raw: &Input, bound: Option<&Input>) -> Response {
        if self.choice.is_open() && raw.is_key("Esc") {
            self.choice.cancel(cx.ws);
            return Response::Keep(None);
        }
        self.choice.give_way(cx.ws, bound);
        if self.presence() == Presence::Focused {
            return Response::Fail("keys that were typed ahead cannot answer a question".into());
        }
        self.trust.dismiss(cx.ws, raw);
        Response::Pass
    }

    fn paint(&self, ws: &Workspace, canvas: &mut Canvas<'_, '_>) {
        if self.presence() == Presence::Passive {
            self.trust.paint(ws, canvas);
        }
        self.choice.paint(ws, canvas);
        self.secret.paint(ws, canvas);
    }

    fn deadline(&self, now: Millis) -> Option<Millis> {
        self.choice.deadline(now).or(self.trust.deadline(now))
    }
}
