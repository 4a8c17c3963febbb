//! The line to the daemon: a connection, and after its end the next one.
//!
//! 1. Who listens hears messages, the end of a connection, and the beginning of another.
//! 2. Another one is tried after a pause, each time after a longer one; a daemon is started if none
//!    runs, unless the last one was told to end: whoever did that starts the next one.
//! 3. Nothing blocks, and nobody is waited for: whoever has something else to do does it meanwhile.

use std::fmt;
use std::pin::Pin;
use std::time::Duration;

use apex_core::ids::RequestId;
use apex_core::protocol::features::{Feature, Features};
use apex_core::protocol::v2::extension::Request;
use apex_core::protocol::v2::extension::shell::ShellRequest;
use apex_core::protocol::v2::{ClientMessage, ErrorMessage, ServerMessage};
use tokio::time::{Instant, sleep};

use super::route::Route;
use super::{Link, LinkError};

/// The first pause before another connection is tried, in milliseconds; each one doubles it.
const PAUSE_MIN_MS: u64 = 50;
/// The longest pause, in milliseconds. A connection that lasted for as long begins anew with them.
const PAUSE_MAX_MS: u64 = 5_000;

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

/// The line.
pub struct Line {
    route: Route,
    state: State,
    /// The working directory of a UI whose environment the session uses.
    directory: Option<String>,
    /// Why the connection is of no use any more, until that was heard.
    failed: Option<LinkError>,
    /// Whether the daemon has said that it ends.
    is_ended: bool,
    pause_ms: u64,
    /// Since when there was a connection.
    since: Instant,
}

impl Line {
    /// Returns the line that begins with a connection and goes on the same way.
    #[must_use]
    pub fn new(link: Link, route: Route) -> Self {
        Self {
            route,
            state: State::Up(link),
            directory: None,
            failed: None,
            is_ended: false,
            pause_ms: 0,
            since: Instant::now(),
        }
    }

    /// Offers this login's environment for the project at `directory`. Call it before `Hello`.
    pub(crate) fn share_environment(&mut self, directory: String) {
        self.directory = Some(directory);
        self.announce();
    }

    fn announce(&mut self) {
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
    pub async fn hear(&mut self) -> Heard {
        if let Some(error) = self.failed.take() {
            return self.lose(error);
        }
        match &mut self.state {
            State::Up(link) => match link.receive().await {
                Ok(message) => self.take(message),
                Err(error) => self.lose(error),
            },
            State::Down(attempt) => match attempt.as_mut().await {
                Ok(link) => {
                    self.state = State::Up(link);
                    self.is_ended = false;
                    self.since = Instant::now();
                    self.announce();
                    Heard::Connected
                }
                Err(error) => self.lose(error),
            },
        }
    }

    /// Returns what has happened already, as [`Link::try_receive`] does.
    pub fn try_hear(&mut self) -> Option<Heard> {
        let State::Up(link) = &mut self.state else {
            return None;
        };
        if self.failed.is_some() {
            return None;
        }
        match link.try_receive() {
            Ok(message) => message.map(|message| self.take(message)),
            Err(error) => Some(self.lose(error)),
        }
    }

    /// Sends a message, as [`Link::send`] does; without a connection it is gone.
    pub fn send(&mut self, message: &ClientMessage) {
        if let State::Up(link) = &mut self.state
            && self.failed.is_none()
        {
            self.failed = link.send(message).err();
        }
    }

    /// Returns the daemon's features, or those of this build while disconnected.
    pub(crate) const fn features(&self) -> Features {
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
    pub fn hang_up(&mut self, error: ErrorMessage) {
        self.failed = Some(LinkError::Refused(error));
    }

    /// Waits until everything sent is with the system, or there is no connection.
    pub async fn flush(&mut self) {
        if let State::Up(link) = &mut self.state {
            self.failed = link.flush().await.err();
        }
    }

    fn take(&mut self, message: ServerMessage) -> Heard {
        self.is_ended |=
            matches!(&message, ServerMessage::Error { error, .. } if error.is_daemon_stop());
        Heard::Message(message)
    }

    fn lose(&mut self, error: LinkError) -> Heard {
        let has_lasted = matches!(self.state, State::Up(_))
            && self.since.elapsed() >= Duration::from_millis(PAUSE_MAX_MS);
        self.pause_ms = pause_after(if has_lasted { 0 } else { self.pause_ms });
        let pause = Duration::from_millis(self.pause_ms);
        let (route, is_ended) = (self.route.clone(), self.is_ended);
        self.state = State::Down(Box::pin(async move {
            sleep(pause).await;
            if is_ended {
                return route.connect().await;
            }
            route.connect_or_start().await
        }));
        Heard::Lost(error)
    }
}

/// Returns the pause behind one that was in vain; 0 is none.
fn pause_after(pause_ms: u64) -> u64 {
    (2 * pause_ms).clamp(PAUSE_MIN_MS, PAUSE_MAX_MS)
}

impl fmt::Debug for Line {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Line")
            .field("route", &self.route)
            .field("is_up", &matches!(self.state, State::Up(_)))
            .field("pause_ms", &self.pause_ms)
            .finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use apex_core::protocol::v2::ErrorCode;
    use apex_core::protocol::wire::{self, Preamble};
    use tokio::io::AsyncWriteExt;
    use tokio::net::UnixListener;

    use super::*;
    use crate::link::runtime::{RuntimeDir, Surroundings};
    use crate::link::scratch::Scratch;
    use crate::link::start::{Launch, StartError};

    fn no_launch() -> Result<Launch, StartError> {
        let program = "/nowhere/apexd".into();
        Err(StartError::NoProgram { program })
    }

    /// Takes a connection, says who it is and a word, and hangs up.
    async fn serve_one(listener: &UnixListener, message: ServerMessage) {
        let (mut stream, _) = listener.accept().await.unwrap();
        let mut bytes = Preamble::new("apexd test").encode();
        bytes.extend(wire::encode_server(&message));
        stream.write_all(&bytes).await.unwrap();
    }

    #[test]
    fn pauses_double_up_to_the_longest() {
        let mut pauses = vec![pause_after(0)];
        while pauses.len() < 9 {
            pauses.extend(pauses.last().copied().map(pause_after));
        }
        let expect = [50, 100, 200, 400, 800, 1600, 3200, 5000, 5000];
        assert_eq!(pauses, expect);
    }

    /// Returns a line whose first connection carries one message.
    async fn connect(scratch: &Scratch, message: ServerMessage) -> (Line, UnixListener) {
        let dir = RuntimeDir::find(&Surroundings {
            apex_runtime_dir: Some(scratch.path().into()),
            xdg_runtime_dir: None,
            uid: rustix::process::geteuid().as_raw(),
        })
        .unwrap();
        let listener = UnixListener::bind(dir.socket()).unwrap();
        let (link, ()) = tokio::join!(Link::connect(&dir), serve_one(&listener, message));
        let line = Line::new(link.unwrap(), Route::Socket(dir, no_launch));
        (line, listener)
    }

    #[tokio::test]
    async fn a_daemon_is_restarted_unless_it_announced_a_stop() {
        let full = ErrorMessage::new(ErrorCode::Retry, "no space left on device");
        for (error, is_restarted) in [(full, true), (ErrorMessage::daemon_stop("bye"), false)] {
            let (scratch, shards) = (Scratch::new(), Vec::new());
            let (mut line, _) = connect(&scratch, ServerMessage::Error { error, shards }).await;
            assert!(matches!(line.hear().await, Heard::Message(_)));
            assert!(matches!(line.hear().await, Heard::Lost(_)));
            let heard = line.hear().await;
            let has_tried = matches!(heard, Heard::Lost(LinkError::Start(_)));
            assert_eq!(has_tried, is_restarted, "{heard:?}");
        }
    }

    #[tokio::test]
    async fn after_the_end_of_a_connection_there_is_another_one() {
        let scratch = Scratch::new();
        let (mut line, listener) = connect(&scratch, ServerMessage::Pong(0)).await;
        for number in 0..2 {
            let heard = line.hear().await;
            assert!(matches!(heard, Heard::Message(ServerMessage::Pong(n)) if n == number));
            assert!(matches!(
                line.hear().await,
                Heard::Lost(LinkError::Closed(_))
            ));
            line.send(&ClientMessage::Ping(1));
            assert!(line.try_hear().is_none());
            let next = ServerMessage::Pong(number + 1);
            let (heard, ()) = tokio::join!(line.hear(), serve_one(&listener, next));
            assert!(matches!(heard, Heard::Connected), "{heard:?}");
        }
        let words = "the disk is slow; come again";
        line.hang_up(ErrorMessage::new(ErrorCode::Retry, words));
        let heard = line.hear().await;
        assert!(matches!(&heard, Heard::Lost(error) if error.to_string() == words));
        drop(listener);
        // Nobody listens, and the daemon cannot be started: that is told, and tried again.
        for _ in 0..2 {
            let heard = line.hear().await;
            assert!(
                matches!(heard, Heard::Lost(LinkError::Start(_))),
                "{heard:?}"
            );
        }
    }
}
