//! `Follow`: keeps this UI's focus, cursor and scroll position at another UI's.

use apex_replica::ids::{ViewId, WindowId};
use apex_replica::model::buffer::View;
use apex_replica::protocol::call::SelectionList;
use apex_replica::protocol::presence::{Participant, Position};
use apex_replica::text::Span;

use crate::app::failure::{Result, fail};
use crate::app::part::Part;
use crate::app::windows;
use crate::app::windows::scroll::{Reveal, reveal};
use crate::app::workspace::Workspace;
use crate::input::{Edit, Input};

#[derive(Debug, Default)]
pub(crate) struct Follow {
    /// The place to which this UI was last moved.
    last: Option<Place>,
    /// The focused view before the user's last input, until it is known whether that moved it.
    before: Option<View>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Place {
    window: WindowId,
    cursor: Option<u64>,
    origin: Option<u64>,
}

impl Follow {
    /// Runs `Follow NAME`. Returns false if there is no name and the user has to pick one.
    pub(crate) fn start(&mut self, ws: &mut Workspace, name: &str) -> Result<bool> {
        let others = &ws.peers.others;
        let mut candidates: Vec<&Participant> = others.iter().collect();
        if others.iter().any(|peer| peer.name == name) {
            candidates.retain(|peer| peer.name == name);
        } else if name.is_empty() && others.iter().any(|peer| !peer.id.is_viewer()) {
            candidates.retain(|peer| !peer.id.is_viewer());
        } else {
            candidates.retain(|peer| peer.name.starts_with(name));
        }
        if others.is_empty() {
            return fail("nobody else is connected to this session");
        }
        match candidates[..] {
            [only] => {
                ws.peers.following = Some(only.id);
                *self = Self::default();
            }
            _ if name.is_empty() => return Ok(false),
            _ => {
                let all = Vec::from_iter(others.iter().map(|peer| peer.name.as_str())).join(", ");
                return fail(format!("nobody here is named {name}; the others are {all}"));
            }
        }
        Ok(true)
    }
}

impl Part for Follow {
    /// Notes any input, before it is routed.
    fn before_input(&mut self, ws: &Workspace) {
        if ws.peers.following.is_some() {
            self.before = focused(ws);
        }
    }

    /// Stops following if the user has moved, and otherwise catches up with the other UI.
    fn settle(&mut self, ws: &mut Workspace) {
        if ws.peers.following.is_none() {
            return;
        }
        // When a window is closed, the focus moves without the user.
        let last = self
            .last
            .filter(|place| ws.state().window(place.window).is_some());
        let has_left = last.is_some_and(|last| ws.focus != Some(ViewId::Body(last.window)));
        if has_left
            || self
                .before
                .take()
                .is_some_and(|before| Some(before) != focused(ws))
        {
            ws.peers.following = None;
        } else if let Some(place) = target(ws).filter(|place| Some(*place) != last) {
            go_to(
                ws,
                place,
                last.is_some_and(|last| last.window == place.window),
            );
            self.last = Some(place);
        }
    }
}

/// Stops following at a key for the window, whose effect may be queued or invisible.
pub(crate) fn on_window_input(ws: &mut Workspace, input: &Input) {
    if matches!(input, Input::Key(_) | Input::Edit(_)) && *input != Input::Edit(Edit::Copy) {
        ws.peers.following = None;
    }
}

fn focused(ws: &Workspace) -> Option<View> {
    Some(ws.text(ws.focus?)?.2)
}

/// Returns the place of the followed UI, or of the one that it follows. A circle has none.
fn target(ws: &Workspace) -> Option<Place> {
    let next = |peer: &&Participant| ws.peers.get(peer.position.following?);
    let chain = std::iter::successors(ws.peers.followed(), next);
    let mut chain = chain.take(ws.peers.others.len()).map(|peer| &peer.position);
    let position: &Position = chain.find(|position| position.following.is_none())?;
    let window = position.window?;
    let (id, buffer, _) = ws.text(ViewId::Body(window))?;
    let list = position.selections.as_ref();
    let list = list.filter(|list| (list.buffer, list.version) == (id, buffer.version()));
    let selections = list.and_then(SelectionList::selections);
    let len = buffer.text().len();
    Some(Place {
        window,
        cursor: selections.map(|list| list.primary().head.min(len)),
        origin: list.and(position.origin).map(|q| q.min(len)),
    })
}

fn go_to(ws: &mut Workspace, place: Place, is_same_window: bool) {
    let view = ViewId::Body(place.window);
    if let Some(q) = place.cursor {
        ws.set_dot(view, Span::at(q));
    }
    if !is_same_window {
        windows::show(ws, place.window);
        ws.arrange();
    }
    let text = ws.flow(view).zip(ws.text(view));
    // The other UI's rows may break elsewhere.
    let top = text
        .and_then(|((flow, _), (_, buffer, _))| Some(flow.row_start(buffer.text(), place.origin?)));
    match (top, place.cursor) {
        (Some(top), _) => ws.set_origin(view, top),
        (None, Some(q)) => reveal(ws, view, q, Reveal::Cursor),
        (None, None) => {}
    }
}
