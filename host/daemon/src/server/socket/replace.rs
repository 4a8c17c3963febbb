//! Stops the daemon that is being replaced, without ending its terminals if possible, and never
//! unasked if it has the only copy of some private text.

use std::io::{self, IsTerminal as _, Write as _};
use std::path::Path;
use std::time::Duration;

use apex_replica::ids::RequestId;
use apex_replica::protocol::features::{Feature, Features};
use apex_replica::protocol::v2::extension::typed::{Lines, Typed};
use apex_replica::protocol::v2::extension::{ClientFrame, Request};
use apex_replica::protocol::v2::{Answer, ClientMessage, Query, ServerMessage};
use apex_replica::protocol::wire::{self, Frames, Preamble, PreambleReader, WireError};
use apex_replica::timeouts::Deadline;
use apex_sys::process::Process;
use rustix::process::{Pid, Signal, kill_process};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::UnixStream;
use tokio::time::timeout;

/// How long to wait for the features of a daemon, which may be hung.
const GREETING_TIMEOUT: Duration = Duration::from_secs(1);
/// How long to wait for the private buffers of one that has greeted.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);
/// The id of every request, since each is answered before the next.
const REQUEST: RequestId = RequestId::new(1);

/// Asks a daemon to exit, unless the user is against what that would lose. Returns whether it has.
pub(super) async fn stop(daemon: Pid, socket: &Path, is_forced: bool) -> io::Result<bool> {
    let process = Process::from(daemon);
    let limit = Deadline::Handshake.scale_duration(GREETING_TIMEOUT);
    let predecessor = timeout(limit, Predecessor::greet(socket))
        .await
        .ok()
        .flatten();
    let can_hand_over = match &predecessor {
        Some(predecessor) => predecessor.features.has(Feature::Handover),
        // SIGUSR1 would kill a daemon of the first release.
        None => process.handles(Signal::USR1),
    };

    if !is_forced {
        // A daemon that cannot answer must still be replaceable.
        let mut private = Vec::new();
        if let Some(predecessor) = predecessor {
            let limit = Deadline::Answer.scale_duration(ANSWER_TIMEOUT);
            let found = timeout(limit, predecessor.sole_copies()).await;
            private = found.ok().flatten().unwrap_or_default();
        }
        if !confirm(&private, !can_hand_over && process.has_pty())? {
            return Ok(false);
        }
    }

    let signal = if can_hand_over {
        Signal::USR1
    } else {
        Signal::TERM
    };
    // It may have exited already, which frees its lock too.
    let _ = kill_process(daemon, signal);
    Ok(true)
}

/// Warns about any losses, and on a terminal asks. Without one, only private text is an obstacle.
fn confirm(private: &[String], ends_terminals: bool) -> io::Result<bool> {
    if private.is_empty() && !ends_terminals {
        return Ok(true);
    }

    let mut stderr = io::stderr();
    for name in private {
        let name = name.escape_debug();
        writeln!(
            stderr,
            "warning: unsaved private text in {name} is lost when the daemon stops"
        )?;
    }
    if ends_terminals {
        writeln!(
            stderr,
            "warning: the running apexd is too old to hand over its terminals; replacing it ends \
             the programs in them"
        )?;
    }
    if !io::stdin().is_terminal() || !stderr.is_terminal() {
        return Ok(private.is_empty());
    }

    write!(stderr, "replace it anyway? [y/N] ")?;
    let mut reply = String::new();
    io::stdin().read_line(&mut reply)?;
    Ok(matches!(reply.trim(), "y" | "Y" | "yes"))
}

/// A connection to the daemon that is being replaced. Its functions return `None` on any failure.
struct Predecessor {
    stream: BufReader<UnixStream>,
    frames: Frames,
    features: Features,
}

impl Predecessor {
    /// Fails too if the daemon is too old to announce features.
    async fn greet(socket: &Path) -> Option<Self> {
        let mut stream = BufReader::new(UnixStream::connect(socket).await.ok()?);
        let mut reader = PreambleReader::default();
        let preamble = loop {
            if let Some((preamble, ..)) = reader.push(&[stream.read_u8().await.ok()?]).ok()? {
                break preamble;
            }
        };
        if Features::of_daemon(&preamble.build).is_some() {
            return None;
        }

        let mut predecessor = Self {
            stream,
            frames: Frames::default(),
            features: Features::NONE,
        };
        predecessor.features = predecessor.receive(Frames::next_features).await?;
        Some(predecessor)
    }

    /// Returns the names of the unsaved private buffers that no UI would restore.
    async fn sole_copies(mut self) -> Option<Vec<String>> {
        let preamble = Preamble::new(concat!("apexd ", env!("CARGO_PKG_VERSION")));
        let greeting = [preamble.encode(), wire::encode_features(Features::ALL)].concat();
        self.stream.write_all(&greeting).await.ok()?;

        let query = ClientMessage::Query {
            request: REQUEST,
            session: None,
            query: Query::Figures,
        };
        let Answer::Figures(daemon) = self.ask(&ClientFrame::Message(query)).await? else {
            return None;
        };

        let mut all = Vec::new();
        for session in &daemon.sessions {
            let Typed { request, codec } = Request::unsaved_private(session.id);
            if !session.has_connected_ui()
                && let Some(answer) = self.ask(&ClientFrame::Extension(REQUEST, request)).await
                && let Ok(Lines(names)) = codec.decode(&answer)
            {
                all.extend(names);
            }
        }
        Some(all)
    }

    async fn ask(&mut self, request: &ClientFrame) -> Option<Answer> {
        let frame = wire::encode_client_frame(request);
        self.stream.write_all(&frame).await.ok()?;
        match self.receive(Frames::next_server).await? {
            ServerMessage::Reply { answer, .. } => answer.ok(),
            _ => None,
        }
    }

    async fn receive<T>(
        &mut self,
        next: fn(&mut Frames) -> Result<Option<T>, WireError>,
    ) -> Option<T> {
        loop {
            self.frames.push(&[self.stream.read_u8().await.ok()?]);
            if let Some(found) = next(&mut self.frames).ok()? {
                return Some(found);
            }
        }
    }
}
