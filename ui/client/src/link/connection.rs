//! A connection to the daemon that can be made again after it ends. Nothing here blocks,
//! and the caller decides when to reconnect.

use std::fmt;

use apex_replica::protocol::request::Request;
use apex_replica::protocol::{ClientMessage, ErrorMessage, ServerMessage, SessionName};
use apex_ui_model::backoff::Retry;
use apex_ui_model::remote::{LoginEffect, LoginEvent, PortPair};

use super::attempt::{Attempt, Step};
use super::forwarder::{Forwarder, Report};
use super::route::Route;
use super::{Link, LinkError};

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

/// An event of ssh that the user must see, as opposed to one of the daemon's connection.
pub(crate) enum Aside {
    Login(LoginEvent),
    Forwarding(Report),
}

#[expect(clippy::large_enum_variant, reason = "a UI has one connection")]
enum State {
    Up(Link),
    Connecting(Attempt),
    Down,
}

/// The connection of a UI.
pub struct Connection {
    route: Route,
    state: State,
    /// The working directory of a UI whose environment the session uses.
    directory: Option<String>,
    /// The session to which each connection is restricted, for a read-only UI.
    viewed: Option<SessionName>,
    /// The last automatic attempt, which a login repeats.
    retry: Option<Retry>,
    /// Why the connection is of no use any more, until that was heard.
    failed: Option<LinkError>,
    /// It exists over ssh, once the UI runs.
    forwarder: Option<Forwarder>,
}

impl Connection {
    /// Starts with a link. Later ones take the same route.
    pub const fn new(link: Link, route: Route) -> Self {
        Self {
            route,
            state: State::Up(link),
            directory: None,
            viewed: None,
            retry: None,
            failed: None,
            forwarder: None,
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
        let request = match (self.viewed.clone(), self.directory.clone()) {
            (Some(session), _) => Request::Restrict(session),
            (None, Some(directory)) => Request::Interactive(directory),
            (None, None) => return,
        };
        // It must precede everything else, even the first ping.
        if let State::Up(link) = &mut self.state {
            self.failed = link.send(&ClientMessage::tell(request)).err();
        }
    }

    /// Waits for what happens next, unless ssh has something for the user first. Nothing is lost
    /// when the future is dropped before it is done.
    pub(crate) async fn hear(&mut self) -> Result<Heard, Aside> {
        if let Some(error) = self.failed.take() {
            return Ok(self.lose(error));
        }

        let forwarder = self.forwarder.as_mut();
        let step = match &mut self.state {
            State::Up(link) => tokio::select! {
                biased;
                Some(report) = async { forwarder?.report().await } => {
                    return Err(Aside::Forwarding(report));
                }
                received = link.receive() => match received {
                    Ok(message) => return Ok(Heard::Message(message)),
                    Err(error) => Step::Failed(error),
                },
            },
            State::Connecting(attempt) => attempt.next().await,
            State::Down => std::future::pending().await,
        };
        match step {
            Step::Connected(link) => {
                self.state = State::Up(*link);
                self.announce();
                Ok(Heard::Connected)
            }
            Step::Failed(error) => Ok(self.lose(error)),
            Step::Denied(why) => {
                self.state = State::Down;
                Err(Aside::Login(LoginEvent::Needed(why)))
            }
            Step::Pending(event) => Err(Aside::Login(event)),
        }
    }

    /// Returns what has happened already, as [`Link::try_receive_joined`] does.
    pub(crate) fn try_hear(&mut self) -> Option<Heard> {
        let State::Up(link) = &mut self.state else {
            return None;
        };
        if self.failed.is_some() {
            return None;
        }
        match link.try_receive_joined() {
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
                Route::Ssh(ref remote) => {
                    // The user may be switching to another session.
                    if matches!(message, ClientMessage::Detach) {
                        remote.keep_login(link);
                    }
                    link.start_compressing();
                    link.start_heartbeat()
                }
                Route::Socket(..) => Ok(()),
            };
            self.failed = started.and_then(|()| link.send(message)).err();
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
    pub(crate) fn reconnect(&mut self, mut retry: Retry) {
        retry.may_start &= self.viewed.is_none();
        self.state = State::Connecting(Attempt::start(self.route.clone(), retry, false));
        retry.delay_ms = 0;
        self.retry = Some(retry);
    }

    pub(crate) fn log_in(&mut self, effect: LoginEffect) {
        match (effect, &self.state, self.retry) {
            (LoginEffect::Start, State::Down, Some(retry)) => {
                self.state = State::Connecting(Attempt::start(self.route.clone(), retry, true));
            }
            (LoginEffect::Answer(answer), State::Connecting(attempt), _) => attempt.answer(answer),
            (LoginEffect::Cancel, State::Connecting(attempt), _) if attempt.is_login => {
                self.state = State::Down;
            }
            _ => {}
        }
    }

    /// Takes the server's warning about this connection's login.
    pub(crate) const fn take_warning(&mut self) -> Option<String> {
        match &mut self.state {
            State::Up(link) => link.take_warning(),
            State::Connecting(_) | State::Down => None,
        }
    }

    /// Forwards the user's ports through the connection that has just been made. Call it before
    /// [`Self::take_warning`].
    pub(crate) fn open_ports(&mut self) {
        if let (Route::Ssh(remote), State::Up(link)) = (&self.route, &self.state) {
            let start = || Forwarder::start(remote.clone());
            let forwarder = self.forwarder.get_or_insert_with(start);
            forwarder.connect(link);
        }
    }

    /// Forwards one more port. The result is heard.
    pub(crate) fn add_port(&self, ports: PortPair) {
        if let Some(forwarder) = &self.forwarder {
            forwarder.add(ports);
        }
    }

    pub(crate) async fn close_ports(&mut self) {
        if let Some(forwarder) = self.forwarder.take() {
            forwarder.close().await;
        }
    }

    fn lose(&mut self, error: LinkError) -> Heard {
        if let Some(forwarder) = &self.forwarder {
            forwarder.disconnect();
        }
        self.state = State::Down;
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
