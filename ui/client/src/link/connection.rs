//! Internal: a connection to the daemon that can be made again after it ends. Nothing here blocks,
//! and the caller decides when to reconnect.

use std::fmt;
use std::pin::Pin;
use std::time::Duration;

use apex_core::ids::RequestId;
use apex_core::protocol::features::{Feature, Features};
use apex_core::protocol::v2::extension::Request;
use apex_core::protocol::v2::extension::shell::ShellRequest;
use apex_core::protocol::v2::{ClientMessage, ErrorMessage, ServerMessage, SessionName};
use apex_ui_model::backoff::Retry;
use tokio::time::sleep;

use super::route::Route;
use super::{Link, LinkError, require_read_only};

/// What is heard on a line.
#[derive(Debug)]
pub enum Heard {
    /// The daemon said something.
    Message(ServerMessage),
    /// The connection ended, or another one did not come about; says why.
    Lost(LinkError),
    /// There is another connection, on which nothing was said.
    Connected,
}

/// A connection that is to come.
type Attempt = Pin<Box<dyn Future<Output = Result<Link, LinkError>>>>;

#[expect(clippy::large_enum_variant, reason = "a UI has one connection")]
enum State {
    Up(Link),
    Down(Attempt),
}

/// The connection of a UI.
pub struct Connection {
    route: Route,
    state: State,
    /// The working directory of a UI whose environment the session uses.
    directory: Option<String>,
    /// The session to which each connection is restricted, for a read-only UI.
    viewed: Option<SessionName>,
    /// Why the connection is of no use any more, until that was heard.
    failed: Option<LinkError>,
}

impl Connection {
    /// Starts with a link. Later ones take the same route.
    pub const fn new(link: Link, route: Route) -> Self {
        Self {
            route,
            state: State::Up(link),
            directory: None,
            viewed: None,
            failed: None,
        }
    }

    /// Offers this login's environment for the project at `directory`. Call it before `Hello`.
    pub fn share_environment(&mut self, directory: String) {
        self.directory = Some(directory);
        self.announce();
    }

    /// Makes this connection and all later ones read-only. Call it before `Hello`.
    pub fn restrict(&mut self, session: SessionName) {
        self.viewed = Some(session);
        self.announce();
    }

    fn announce(&mut self) {
        if let Some(session) = self.viewed.clone() {
            // Nothing is sent on a connection that has failed.
            self.failed = require_read_only(self.features()).err();
            return self.send_extension(RequestId::default(), Request::Restrict(session));
        }
        if self.features().has(Feature::Extensions)
            && let Some(directory) = self.directory.clone()
        {
            self.send_extension(
                RequestId::default(),
                Request::Shell(ShellRequest::Interactive(directory)),
            );
        }
    }

    /// Waits for what happens next. Nothing is lost when the future is dropped before it is done.
    pub(crate) async fn hear(&mut self) -> Heard {
        if let Some(error) = self.failed.take() {
            return self.lose(error);
        }
        match &mut self.state {
            State::Up(link) => match link.receive().await {
                Ok(message) => Heard::Message(message),
                Err(error) => self.lose(error),
            },
            State::Down(attempt) => match attempt.as_mut().await {
                Ok(link) => {
                    self.state = State::Up(link);
                    self.announce();
                    Heard::Connected
                }
                Err(error) => self.lose(error),
            },
        }
    }

    /// Returns what has happened already, as [`Link::try_receive`] does.
    pub(crate) fn try_hear(&mut self) -> Option<Heard> {
        let State::Up(link) = &mut self.state else {
            return None;
        };
        if self.failed.is_some() {
            return None;
        }
        match link.try_receive() {
            Ok(message) => message.map(Heard::Message),
            Err(error) => Some(self.lose(error)),
        }
    }

    /// Sends a message, as [`Link::send`] does; without a connection it is gone.
    pub(crate) fn send(&mut self, message: &ClientMessage) {
        if let State::Up(link) = &mut self.state
            && self.failed.is_none()
        {
            // The heartbeat starts before the first message, which a long upload may follow.
            let started = match self.route {
                Route::Ssh(_) => {
                    link.start_compressing();
                    link.start_heartbeat()
                }
                Route::Socket(..) => Ok(()),
            };
            self.failed = started.and_then(|()| link.send(message)).err();
        }
    }

    /// Returns the daemon's features, or those of this build while disconnected.
    pub const fn features(&self) -> Features {
        match &self.state {
            State::Up(link) => link.features(),
            State::Down(_) => Features::ALL,
        }
    }

    /// Sends an extension request, or drops it while disconnected.
    pub(crate) fn send_extension(&mut self, id: RequestId, request: Request) {
        if let State::Up(link) = &mut self.state
            && self.failed.is_none()
        {
            self.failed = link.send_extension(id, request).err();
        }
    }

    /// Gives the connection up, on which the daemon has refused to go on for now.
    pub(crate) fn hang_up(&mut self, error: ErrorMessage) {
        self.failed = Some(LinkError::Refused(error));
    }

    /// Waits until everything sent is with the system, or there is no connection.
    pub(crate) async fn flush(&mut self) {
        if let State::Up(link) = &mut self.state {
            self.failed = link.flush().await.err();
        }
    }

    /// Starts an attempt to connect, whose result is heard.
    pub(crate) fn reconnect(&mut self, retry: Retry) {
        let (route, may_start) = (self.route.clone(), retry.may_start && self.viewed.is_none());
        self.state = State::Down(Box::pin(async move {
            sleep(Duration::from_millis(retry.delay_ms)).await;
            if may_start {
                route.connect_or_start().await
            } else {
                route.connect().await
            }
        }));
    }

    fn lose(&mut self, error: LinkError) -> Heard {
        self.state = State::Down(Box::pin(std::future::pending()));
        Heard::Lost(error)
    }
}

impl fmt::Debug for Connection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Connection")
            .field("route", &self.route)
            .field("is_up", &matches!(self.state, State::Up(_)))
            .finish_non_exhaustive()
    }
}
