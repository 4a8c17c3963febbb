//! Keys in a `win` window that go directly to the program: passwords, Ctrl-C and Ctrl-D.

use apex_core::ids::{Shard, ViewId};
use apex_core::limits;
use apex_core::message::extension::Request;

use crate::app::intent::Edit;
use crate::app::workspace::Workspace;
use crate::input::Erase;
use crate::input::key::{Code, Key};
use crate::win::{END_OF_INPUT, INTERRUPT, Keys, Mode};

fn mode(ws: &Workspace, view: ViewId) -> Option<Mode> {
    let ViewId::Body(window) = view else {
        return None;
    };
    Mode::of(ws.state().meta(), window)
}

/// Returns whether the program in a view is reading a secret.
pub(crate) fn is_input_hidden(ws: &Workspace, view: ViewId) -> bool {
    mode(ws, view) == Some(Mode::Hidden)
}

/// Returns the text to send for a key that bypasses the bindings. With a selection, Ctrl-C copies.
pub(crate) fn control_key(ws: &Workspace, key: Key) -> Option<&'static str> {
    let text = match key.code {
        _ if !key.ctrl || key.alt || key.shift => return None,
        Code::Char('c') => INTERRUPT,
        Code::Char('d') => END_OF_INPUT,
        _ => return None,
    };
    let view = ws.focus?;
    (mode(ws, view).is_some() && ws.dot(view).is_empty()).then_some(text)
}

pub(super) const fn erase_key(edit: &Edit) -> Option<&'static str> {
    match edit {
        Edit::Erase(Erase::Char) => Some("\x7f"),
        Edit::Erase(Erase::Word) => Some("\x17"),
        Edit::Erase(Erase::Line) => Some("\x15"),
        _ => None,
    }
}

pub(crate) fn send(ws: &mut Workspace, view: ViewId, text: &str) {
    if text.len() > limits::PIECE_LEN_MAX {
        return ws.error(&"not sent: the text is too long for a password prompt");
    }
    let after = ws
        .state()
        .buffer_of(view)
        .and_then(|id| ws.state().applied(Shard::Buffer(id)));
    if let Some((window, after)) = view.window().zip(after)
        && ws.require_connection()
        && ws.require_lead()
    {
        let bytes = Keys {
            after,
            text: text.to_owned(),
        }
        .encode();
        let id = ws.session.client.next_request();
        ws.session
            .extensions
            .push((id, Request::WindowInput { window, bytes }));
        ws.session.checked.insert(id);
    }
}
