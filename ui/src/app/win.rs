//! Keys in a `win` window that go directly to the program: passwords, Ctrl-C and Ctrl-D.

use apex_core::ids::{Shard, ViewId};
use apex_core::limits;
use apex_core::message::extension::Request;
use crossterm::event::{Event, KeyCode, KeyEventKind, KeyModifiers};

use super::files::Pending;
use super::{App, offline};
use crate::input::{Action, Erase, Input};
use crate::win::{END_OF_INPUT, INTERRUPT, Keys, Mode};

impl App {
    fn win_mode(&self, view: ViewId) -> Option<Mode> {
        let ViewId::Body(window) = view else {
            return None;
        };
        Mode::of(self.client.node()?.state().meta(), window)
    }

    /// Returns whether the program in a view is reading a secret.
    pub(super) fn is_input_hidden(&self, view: ViewId) -> bool {
        self.win_mode(view) == Some(Mode::Hidden)
    }

    /// Returns whether an event is a control key for `win`, which bypasses the key bindings. With a
    /// selection, Ctrl-C still copies.
    pub(crate) fn is_win_control(&self, event: &Event) -> bool {
        let Event::Key(key) = event else { return false };
        let is_win = |view| self.win_mode(view).is_some() && self.dot(view).is_empty();
        key.modifiers == KeyModifiers::CONTROL
            && key.kind != KeyEventKind::Release
            && matches!(key.code, KeyCode::Char('c' | 'd'))
            && self.entry().is_none()
            && self.focus.is_some_and(is_win)
    }

    /// Sends an input to the program of the focused `win` window, if it is meant for it.
    pub(super) fn take_win_input(&mut self, input: &Input) -> bool {
        let Some(view) = self.focus else { return false };
        let mut utf8 = [0; 4];
        let text = match input {
            Input::Key(key) if self.is_win_control(&Event::Key(*key)) => match key.code {
                KeyCode::Char('c') => INTERRUPT,
                _ => END_OF_INPUT,
            },
            _ if !self.is_input_hidden(view) => return false,
            Input::Action(Action::Insert(c)) => c.encode_utf8(&mut utf8),
            Input::Action(Action::Erase(Erase::Char)) => "\x7f",
            Input::Action(Action::Erase(Erase::Word)) => "\x17",
            Input::Action(Action::Erase(Erase::Line)) => "\x15",
            Input::Paste(text) => text,
            _ => return false,
        };
        self.send_to_win(view, text);
        true
    }

    pub(super) fn send_to_win(&mut self, view: ViewId, text: &str) {
        if self.client.is_away() {
            return self.complain(&offline::NOT_NOW);
        }
        if text.len() > limits::PIECE_LEN_MAX {
            return self.complain(&"not sent: the text is too long for a password prompt");
        }
        let state = self.node().state();
        let after = state
            .buffer_of(view)
            .and_then(|id| state.applied(Shard::Buffer(id)));
        if let Some((window, after)) = view.window().zip(after)
            && self.may_arrange()
        {
            let bytes = Keys {
                after,
                text: text.to_owned(),
            }
            .encode();
            let request = self.send_extension(Request::WindowInput { window, bytes });
            self.pending
                .insert(request, Pending::Run(self.directory(view)));
        }
    }
}
