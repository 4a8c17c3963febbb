//! A connection that reconnects by itself.

use apex_replica::protocol::v2::{ClientMessage, ErrorMessage};
use apex_ui_model::backoff::Backoff;
use apex_ui_model::remote::LoginEvent;

use crate::client::now;
pub use crate::link::connection::Heard;
use crate::link::connection::{Aside, Connection};
use crate::link::route::Route;
use crate::link::{Link, LinkError};

/// A connection to the daemon, and after its end the next one.
#[derive(Debug)]
pub struct Line {
    pub(super) connection: Connection,
    backoff: Backoff,
}

impl Line {
    /// Starts with a link. Later ones take the same route.
    #[must_use]
    pub fn new(link: Link, route: Route) -> Self {
        let mut backoff = Backoff::default();
        backoff.on_connected(now());
        let connection = Connection::new(link, route);
        Self {
            connection,
            backoff,
        }
    }

    /// Waits for what happens next. Safe to cancel.
    pub async fn hear(&mut self) -> Heard {
        let heard = self.connection.hear().await.unwrap_or_else(|event| {
            let why = match event {
                Aside::Login(LoginEvent::Needed(why)) => why,
                _ => "ssh needs a password".into(),
            };
            Heard::Lost(LinkError::Io(std::io::Error::other(why)))
        });
        self.follow(heard)
    }

    /// Returns what has already happened.
    pub fn try_hear(&mut self) -> Option<Heard> {
        self.connection.try_hear().map(|heard| self.follow(heard))
    }

    /// Sends a message, or drops it while disconnected.
    pub fn send(&mut self, message: &ClientMessage) {
        self.connection.send(message);
    }

    /// Closes the connection after the daemon has refused to go on for now.
    pub fn hang_up(&mut self, error: ErrorMessage) {
        self.connection.hang_up(error);
    }

    /// Waits until the system has everything that was sent, or there is no connection.
    pub async fn flush(&mut self) {
        self.connection.flush().await;
    }

    fn follow(&mut self, heard: Heard) -> Heard {
        match &heard {
            Heard::Message(message) => self.backoff.on_message(message),
            Heard::Lost(_) => self.connection.reconnect(self.backoff.on_lost(now())),
            Heard::Connected => self.backoff.on_connected(now()),
        }
        heard
    }
}

#[cfg(test)]
mod tests {
    use apex_replica::protocol::v2::{ErrorCode, ServerMessage};
    use apex_replica::protocol::wire::{self, Preamble};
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
