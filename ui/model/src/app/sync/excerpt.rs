//! Shows the visible text of a large session while its snapshot loads. Input is held meanwhile.

use apex_replica::ids::RequestId;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::state::State;
use apex_replica::protocol::request::{Inspection, Request};
use apex_replica::protocol::typed::{Piece, Typed};
use apex_replica::protocol::{ClientMessage, Hello, ServerMessage};
use apex_replica::replica::windows;

use crate::app::bindings::Bindings;
use crate::app::input::gate::Gate;
use crate::app::terminal::views::TerminalViews;
use crate::app::windows::home;
use crate::app::workspace::Workspace;
use crate::app::workspace::session::Asked;
use crate::view;
use crate::view::metrics::Layout;

#[derive(Debug, Default)]
pub(crate) struct Excerpt {
    requested: Option<(Asked<Option<Piece>>, Hello)>,
    /// A workspace that is only ever painted.
    pub(crate) shown: Option<Box<Workspace>>,
}

impl Excerpt {
    pub(crate) fn request(&mut self, ws: &mut Workspace) -> Option<(RequestId, Request)> {
        let ClientMessage::Hello(hello) = ws.session.client.hello() else {
            return None;
        };
        let id = ws.session.client.next_request();
        let rows = ws.geometry.size.height;
        let Typed { request, codec } = Inspection::excerpt(rows);
        let request = Request::Inspect(Some(hello.session.clone()), request);
        self.requested = Some((Asked { id, codec }, hello));
        Some((id, request))
    }

    /// Returns whether the message was the reply. Without an excerpt of the project that
    /// contains `directory`, the UI simply waits.
    pub(crate) fn receive(
        &mut self,
        ws: &Workspace,
        message: &ServerMessage,
        directory: Option<&str>,
    ) -> bool {
        let ServerMessage::Reply { request, answer } = message else {
            return false;
        };
        let Some((asked, hello)) = self.requested.take_if(|(asked, _)| asked.id == *request) else {
            return false;
        };
        if let Ok(answer) = answer
            && let Ok(Some(piece)) = asked.codec.decode(answer)
            && let Some(state) = State::from_excerpt(&piece.bytes)
            && !directory.is_some_and(|it| is_other_project(&state, it))
        {
            let mut shown = Box::new(Workspace::new(hello, ws.geometry.size));
            shown.server.clone_from(&ws.server);
            shown.session.client.show_excerpt(state);
            shown.focus = windows::focus_view(shown.node());
            TerminalViews::default().follow_output(&mut shown);
            self.shown = Some(shown);
        }
        true
    }

    /// Describes the held text that was typed into an ordinary file.
    pub(crate) fn report(&self, gate: &Gate, bindings: &Bindings) -> Option<String> {
        let shown = self.shown.as_ref()?;
        let (_, buffer, _) = shown.text(shown.focus?)?;
        if buffer.kind() != BufferKind::File {
            return None;
        }
        let kept = gate
            .transcript(shown, bindings, shown.target())
            .into_stranded()?;
        Some(format!("typed in {}:\n{}", kept.target, kept.text))
    }

    pub(crate) fn arrange(&mut self, ws: &Workspace) {
        if let Some(shown) = &mut self.shown {
            shown.geometry.size = ws.geometry.size;
            shown.arrange();
        }
    }
}

fn is_other_project(state: &State, directory: &str) -> bool {
    let is_outside = |root| !home::as_directory(directory).starts_with(root);
    directory != "/"
        && Layout::of(state) == Layout::Panes
        && view::project(state).is_some_and(is_outside)
}
