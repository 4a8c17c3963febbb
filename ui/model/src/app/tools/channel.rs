//! This UI's subscription to the channel that connects it to tools.

use apex_replica::ids::RequestId;
use apex_replica::protocol::ClientMessage;
use apex_replica::protocol::channel::{ToTool, ToUi};
use apex_replica::protocol::event::Topic;
use apex_replica::protocol::request::{Request, ToolRequest};
use apex_replica::replica::client::ClientEvent;

use crate::app::connection::Connection;
use crate::app::events::Effect;
use crate::app::workspace::Workspace;
use crate::app::workspace::session::{Asked, Session};

#[derive(Debug)]
pub(crate) enum Received {
    /// A new subscription has started. Everything received or sent before is obsolete.
    Reset,
    /// A snapshot has replaced the state, so the decorations are sent again. All else goes on.
    Refresh,
    Message(ToUi),
}

#[derive(Debug, Default)]
pub(crate) struct Channel {
    subscription: Option<Asked<ToUi>>,
}

impl Channel {
    /// Keeps the subscription alive, and returns the channel's share of an event.
    pub(crate) fn receive(
        &mut self,
        session: &mut Session,
        connection: &Connection,
        event: &ClientEvent,
    ) -> Option<Received> {
        if let (ClientEvent::Welcome, Connection::Up, Some(asked)) =
            (event, connection, &self.subscription)
        {
            session
                .requests
                .push((asked.id, Request::Subscribe(Topic::ToolChannel)));
            return Some(Received::Refresh);
        }
        match event {
            ClientEvent::Welcome | ClientEvent::Resumed => {}
            ClientEvent::Reply {
                request,
                answer: Ok(answer),
            } => match self.subscription.as_ref()?.decode(*request, answer)? {
                ToUi::Overflowed => {}
                message => return Some(Received::Message(message)),
            },
            _ => return None,
        }
        self.subscription = Some(session.ask_typed(Topic::tool_channel()));
        Some(Received::Reset)
    }
}

/// Sends a message after the edits made so far. Does nothing while offline.
pub(crate) fn send(session: &mut Session, message: ToTool) {
    if !session.is_offline() {
        session.tell(Request::Tool(ToolRequest::Message(message)));
    }
}

/// Sends a message before the entries and requests that have not left yet.
pub(crate) fn send_ahead(ws: &mut Workspace, message: ToTool) {
    // The daemon ignores the messages of a UI that has not subscribed.
    let is_subscription = |(_, request): &mut (RequestId, Request)| {
        *request == Request::Subscribe(Topic::ToolChannel)
    };
    let earlier = ws.session.requests.extract_if(.., is_subscription);
    let requests = earlier.chain([(
        RequestId::default(),
        Request::Tool(ToolRequest::Message(message)),
    )]);
    ws.effects
        .extend(requests.map(|(id, request)| Effect::Send(ClientMessage::Request(id, request))));
}
