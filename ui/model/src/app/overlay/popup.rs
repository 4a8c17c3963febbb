//! Read-only lists that any input closes.

use super::{Context, Overlay, Presence, Response};
use crate::app::overlay::canvas::Canvas;
use crate::app::workspace::Workspace;
use crate::input::key::Key;
use crate::input::{Edit, Input};
use crate::view::floating::keys::KeyHints;

/// The completions of a line of input.
#[derive(Debug)]
pub(super) struct Popup {
    pub(super) items: Vec<String>,
}

impl Overlay for Popup {
    fn handle(&mut self, _cx: &mut Context<'_>, _raw: &Input, bound: Option<&Input>) -> Response {
        match bound {
            // A click must not reach text that the popup covers.
            Some(Input::Edit(Edit::Escape) | Input::Mouse(_)) => Response::Close(None),
            _ => Response::Dismiss,
        }
    }

    fn paint(&self, _ws: &Workspace, canvas: &mut Canvas<'_, '_>) {
        canvas.words(&self.items);
    }
}

/// The keys of the focused window. It leaves the keyboard to that window, so that they work, even
/// those that would otherwise be taken for typing.
#[derive(Debug)]
pub(crate) struct KeyList(pub(crate) KeyHints<Key>);

impl Overlay for KeyList {
    fn presence(&self) -> Presence {
        Presence::Passive
    }

    fn lists_keys(&self) -> bool {
        true
    }

    fn handle(&mut self, _cx: &mut Context<'_>, raw: &Input, bound: Option<&Input>) -> Response {
        match raw {
            Input::Mouse(mouse) if !mouse.is_press() => Response::Keep(None),
            Input::Mouse(_) => Response::Close(None),
            _ if raw.is_key("Esc") || bound == Some(&Input::action("show-keys")) => {
                Response::Close(None)
            }
            _ => Response::Dismiss,
        }
    }

    fn paint(&self, _ws: &Workspace, canvas: &mut Canvas<'_, '_>) {
        canvas.keys(&self.0);
    }
}
