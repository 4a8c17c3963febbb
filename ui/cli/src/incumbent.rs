//! Stops the running daemon, whichever release it is, and says first what that would lose.

use std::io::{self, Read as _, Write as _};
use std::os::unix::net::UnixStream;
use std::time::Duration;

use apex_client::keep::state_dir;
use apex_client::link::runtime::RuntimeDir;
use apex_client::link::{LinkError, connect_bare};
use apex_replica::protocol::succession::{self, Line, Stakes, Testament};
use apex_replica::protocol::wire::Preamble;
use apex_replica::timeouts::Deadline;
use rustix::io::Errno;
use rustix::process::{Pid, Signal, kill_process};

use crate::error::CliError;

/// How long a daemon may take to answer, in seconds.
pub(crate) const ANSWER_SECONDS: u64 = 10;

/// What becomes of the terminals when the daemon stops.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Terminals {
    /// They wait for the next daemon, if this one can hand them over.
    Keep,
    End,
}

/// A daemon that has answered an inquiry.
#[derive(Debug)]
pub(crate) struct Incumbent {
    connection: Connection,
    testament: Testament,
}

#[derive(Debug)]
struct Connection(UnixStream);

impl Line for Connection {
    fn send(&mut self, bytes: &[u8]) -> Option<()> {
        self.0.write_all(bytes).ok()
    }

    fn receive(&mut self, buffer: &mut [u8]) -> Option<()> {
        self.0.read_exact(buffer).ok()
    }
}

impl Incumbent {
    /// Fails with [`LinkError::NoDaemon`] if none runs.
    pub(crate) async fn find(directory: &RuntimeDir) -> Result<Self, CliError> {
        let stream = connect_bare(directory).await?;
        let patience = Deadline::Answer.scale_duration(Duration::from_secs(ANSWER_SECONDS));
        let blocking = stream.into_std().and_then(|stream| {
            stream.set_nonblocking(false)?;
            stream.set_read_timeout(Some(patience))?;
            Ok(Connection(stream))
        });
        let mut connection = blocking.map_err(CliError::System)?;

        let socket = directory.socket();
        let testament = succession::inquire(&mut connection).ok_or(LinkError::Silent { socket })?;
        Ok(Self {
            connection,
            testament,
        })
    }

    pub(crate) const fn preamble(&self) -> &Preamble {
        &self.testament.preamble
    }

    pub(crate) fn process(&self) -> Option<Pid> {
        Pid::from_raw(self.testament.incumbent.process.try_into().ok()?)
    }

    pub(crate) const fn hands_over(&self) -> bool {
        self.testament.incumbent.hands_over
    }

    /// Returns whether it speaks this program's protocol, so that its UIs can return to the next.
    pub(crate) fn is_compatible(&self) -> bool {
        Preamble::new("").check(self.preamble()).is_ok()
    }

    /// Returns the stakes of each session, or of none if one is stuck.
    pub(crate) fn stakes(&self) -> &[Stakes] {
        self.testament.stakes.as_deref().unwrap_or_default()
    }

    /// Describes each thing that stopping it would lose.
    pub(crate) fn losses(&self, terminals: Terminals) -> Vec<String> {
        let Some(stakes) = &self.testament.stakes else {
            return vec!["a session does not answer, and may have unsaved private text".into()];
        };
        let private = stakes.iter().flat_map(|it| &it.unsaved_private);
        let private = private.map(|name| format!("the private buffer {name} has unsaved text"));

        let survivor_count = match terminals {
            Terminals::Keep if self.hands_over() => terminal_count() as u64,
            Terminals::Keep | Terminals::End => 0,
        };
        let program_count: u64 = stakes.iter().map(|it| it.program_count).sum();
        let programs = (program_count > survivor_count)
            .then(|| "a running command or terminal would end".into());
        private.chain(programs).collect()
    }

    /// Returns once the daemon has exited, and so has stored its sessions.
    pub(crate) fn stop(mut self, terminals: Terminals) -> Result<(), CliError> {
        let process = self.process();
        let process = process.ok_or(CliError::Unexpected("the process id request"))?;
        let signal = match terminals {
            Terminals::Keep if self.hands_over() => Signal::USR1,
            Terminals::Keep | Terminals::End => Signal::TERM,
        };
        match kill_process(process, signal) {
            // Another program may have stopped it in the meantime.
            Ok(()) | Err(Errno::SRCH) => {}
            Err(error) => return Err(CliError::System(error.into())),
        }

        let stream = &mut self.connection.0;
        stream.set_read_timeout(None).map_err(CliError::System)?;
        // A reset is its end too.
        io::copy(stream, &mut io::sink()).ok();
        Ok(())
    }
}

/// Returns how many terminals on this machine can outlive their daemon.
pub(crate) fn terminal_count() -> usize {
    let sockets = state_dir("terminals").and_then(std::fs::read_dir);
    sockets.map_or(0, Iterator::count)
}
