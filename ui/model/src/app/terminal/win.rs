//! Keys in a `win` window that go directly to the program: passwords, Ctrl-C and Ctrl-D.

use apex_replica::ids::{RequestId, Shard, ViewId, WindowId};
use apex_replica::limits;
use apex_replica::protocol::request::TerminalRequest;

use crate::app::failure::{Failure, Result, fail};
use crate::app::workspace::Workspace;
use crate::input::key::{Code, Key};
use crate::input::{Edit, Erase};
use crate::win::{END_OF_INPUT, INTERRUPT, Keys, Mode};

/// Ctrl-G, which acknowledges a warning and is not sent.
const RESUME: &str = "\x07";
/// Ctrl-U.
const ERASE_LINE: &str = "\x15";

fn mode(ws: &Workspace, view: ViewId) -> Option<Mode> {
    let ViewId::Body(window) = view else {
        return None;
    };
    Mode::of(ws.state().meta(), window)
}

/// Returns whether a view's lines go to a program.
pub(crate) fn has_program(ws: &Workspace, view: ViewId) -> bool {
    mode(ws, view).is_some()
}

/// Returns whether the program in a view is reading a secret.
pub(crate) fn is_input_hidden(ws: &Workspace, view: ViewId) -> bool {
    mode(ws, view) == Some(Mode::Hidden)
}

/// Returns the text to send for a key that bypasses the bindings. With a selection, Ctrl-C copies.
pub(crate) fn control_key(ws: &Workspace, key: Key) -> Option<&'static str> {
    let text = match key.code {
        _ if !key.ctrl || key.alt || key.shift || key.is_from_cmd => return None,
        Code::Char('c') => INTERRUPT,
        Code::Char('d') => END_OF_INPUT,
        Code::Char('g') => return warning(ws, ws.focus?).map(|_| RESUME),
        _ => return None,
    };
    let view = ws.focus?;
    (mode(ws, view).is_some() && ws.dot(view).is_empty()).then_some(text)
}

pub(super) const fn erase_key(edit: &Edit) -> Option<&'static str> {
    match edit {
        Edit::Erase(Erase::Char) => Some("\x7f"),
        Edit::Erase(Erase::Word) => Some("\x17"),
        Edit::Erase(Erase::Line) => Some(ERASE_LINE),
        _ => None,
    }
}

/// Returns the message for a view that takes no input because keys may have been lost.
pub(crate) fn warning(ws: &Workspace, view: ViewId) -> Option<&'static str> {
    let ViewId::Body(window) = view else {
        return None;
    };
    ws.session.delivery.direct.is_stopped(window).then(|| {
        if is_input_hidden(ws, view) {
            "keys may be lost; press Ctrl-G, then type the whole password again"
        } else {
            "keys may be lost; check, then press Ctrl-G"
        }
    })
}

/// Fails unless a view's text may be edited. Edits survive a dropped connection, so one must not
/// follow a key that might not: the program would run a line that Ctrl-C had cancelled.
pub(super) fn admit_edit(ws: &mut Workspace, view: ViewId) -> Result {
    if let ViewId::Body(window) = view
        && ws.session.delivery.direct.has_unconfirmed(window)
    {
        ws.session.delivery.direct.stop(window);
    }
    warning(ws, view).map_or(Ok(()), fail)
}

/// Handles the result of [`control_key`].
pub(crate) fn press(ws: &mut Workspace, view: ViewId, text: &str) -> Result {
    if text != RESUME {
        send(ws, view, text)?;
    } else if let Some(window) = view.window() {
        ws.session.delivery.direct.resume(window);
        if is_input_hidden(ws, view) {
            send(ws, view, ERASE_LINE)?;
        }
    }
    Ok(())
}

pub(super) fn send(ws: &mut Workspace, view: ViewId, text: &str) -> Result {
    warning(ws, view).map_or(Ok(()), fail)?;
    let window = view.window().ok_or(Failure::Evident)?;
    let id = request(ws, window, text).inspect_err(|_| ws.session.delivery.direct.stop(window))?;
    ws.session.delivery.direct.on_sent(id, window);
    if !is_input_hidden(ws, view) {
        ws.session.awaited = Some(id);
    }
    Ok(())
}

/// Queues keys for a window's program.
fn request(ws: &mut Workspace, window: WindowId, text: &str) -> Result<RequestId> {
    if text.len() > limits::PIECE_LEN_MAX {
        return fail("not sent: the text is too long for a password prompt");
    }
    ws.require_connection()?;
    ws.require_full_ui()?;
    let buffer = ws.state().buffer_of(ViewId::Body(window));
    let after = buffer.and_then(|id| ws.state().applied(Shard::Buffer(id)));
    let after = after.ok_or(Failure::Evident)?;
    let bytes = Keys {
        after,
        text: text.to_owned(),
    }
    .encode();
    let id = ws.session.ask(TerminalRequest::WindowInput(window, bytes));
    ws.session.checked.insert(id);
    Ok(id)
}
