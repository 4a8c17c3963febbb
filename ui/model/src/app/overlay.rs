//! Overlays receive input before the windows, and are painted after them. [`stack`] orders them.

mod answers;
pub(super) mod assist;
pub(super) mod canvas;
mod copy_mode;
pub(super) mod dialog;
mod field;
pub(super) mod fuzzy;
mod hover;
pub(super) mod popup;
pub(super) mod prompt;
pub(super) mod protected;
mod recall;
pub(super) mod search;
pub(super) mod stack;
pub(super) mod start;

use std::fmt::Debug;

use apex_replica::ids::Millis;

use self::canvas::Canvas;
use super::editor::Editor;
use super::editor::clipboard::Clipboard;
use super::failure::Failure;
use super::intent::Intent;
use super::workspace::Workspace;
use crate::input::Input;
use crate::input::key::Key;
use crate::view::floating::keys::KeyHints;

/// The time after which the user has seen a new list or question, and means what it shows.
const REACTION_MS: u64 = 400;

/// What an overlay can act on.
#[derive(Debug)]
pub(super) struct Context<'a> {
    pub(super) ws: &'a mut Workspace,
    pub(super) editor: &'a mut Editor,
    pub(super) clipboard: &'a mut Clipboard,
}

/// How much of the screen and keyboard an overlay takes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Presence {
    /// It shows nothing, but still sees input.
    Hidden,
    /// It is shown beside the text, and the window keeps the keyboard.
    Passive,
    /// It has the keyboard, and hides the passive overlays.
    Focused,
}

/// What an overlay did with an input.
#[derive(Debug)]
pub(super) enum Response {
    /// It used the input and stays open.
    Keep(Option<Intent>),
    /// It used the input and closes.
    Close(Option<Intent>),
    /// It closes, and the input goes to the layer below.
    Dismiss,
    /// The input goes to the layer below.
    Pass,
    /// Another input goes to the layer below.
    Replace(Input),
    /// It used the input, which has failed.
    Fail(Failure),
}

pub(super) trait Overlay: Debug {
    fn presence(&self) -> Presence {
        Presence::Focused
    }

    /// Returns whether it is the command line or the search line of vim keys.
    fn is_vim_line(&self) -> bool {
        false
    }

    /// Returns whether it is the list of the focused window's own keys.
    fn lists_keys(&self) -> bool {
        false
    }

    /// Returns what an input means while the overlay has the keyboard, if that overrides the
    /// keymap. A macro records the result.
    fn translate(&self, _ws: &Workspace, _input: &Input) -> Option<Input> {
        None
    }

    /// Offers an input. `bound` is what the keymap has made of `raw`, or `None` for an unbound key.
    fn handle(&mut self, cx: &mut Context<'_>, raw: &Input, bound: Option<&Input>) -> Response;

    fn paint(&self, ws: &Workspace, canvas: &mut Canvas<'_, '_>);

    /// Returns when it has work to do without any input.
    fn deadline(&self, _now: Millis) -> Option<Millis> {
        None
    }

    /// Receives completions of `typed`. May return an overlay to open on top of this one.
    fn suggest(
        &mut self,
        _typed: &str,
        _candidates: &[String],
        _width: u16,
    ) -> Option<Box<dyn Overlay>> {
        None
    }
}

impl Presence {
    pub(super) const fn when(self, is_shown: bool) -> Self {
        if is_shown { self } else { Self::Hidden }
    }
}

/// Returns how far a key moves in a list, whatever it is bound to elsewhere.
pub(super) const fn list_motion(input: &Input) -> Option<isize> {
    match input {
        Input::Key(key) if key.is_ctrl('n') => Some(1),
        Input::Key(key) if key.is_ctrl('p') || key.is_back_tab() => Some(-1),
        _ => None,
    }
}

/// It only shows the keys. The keymap reads the next one, before any overlay.
impl Overlay for KeyHints<Key> {
    fn handle(&mut self, _cx: &mut Context<'_>, _raw: &Input, _bound: Option<&Input>) -> Response {
        Response::Dismiss
    }

    fn paint(&self, _ws: &Workspace, canvas: &mut Canvas<'_, '_>) {
        canvas.keys(self);
    }
}
