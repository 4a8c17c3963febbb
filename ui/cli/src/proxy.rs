//! `apex proxy`: what `apex --ssh` runs on the other machine, between ssh and the daemon there.

use std::fs::File;
use std::io::{self, Read, Write};
use std::net::Shutdown;
use std::os::unix::net::UnixStream;

use apex_client::link::{connect_bare, login};
use apex_replica::protocol::ClientMessage;
use apex_replica::protocol::request::Request;
use apex_replica::protocol::wire::{PreambleReader, encode_client};
use rustix::fs::{Mode, RawMode};
use rustix::process::umask;

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::login_shell;

/// Bytes read at once: what a pipe holds.
const READ_LEN: usize = 64 << 10;

/// Connects standard input and output to the local daemon (used by `apex --ssh`).
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// Fails if the daemon is not running, instead of starting it.
    #[arg(long)]
    no_start: bool,
    /// Lets the client only view the session that --session names. Never starts the daemon.
    #[arg(long)]
    read_only: bool,
}

impl Arguments {
    /// Checks that the session to expose is not left to a default or to the environment.
    pub(super) fn check_session(&self, named: Option<&str>) -> Result<(), CliError> {
        if self.read_only && named.is_none() {
            let message = "--read-only needs --session NAME, the session to show";
            return Err(CliError::Usage(message.into()));
        }
        Ok(())
    }
}

/// Runs the command.
///
/// # Errors
/// [`CliError`].
pub(super) async fn run(context: &Context, arguments: &Arguments) -> Result<(), CliError> {
    let dir = super::discovery::runtime_dir()?;
    // Before connecting, because the daemon does not wait long for a first message.
    let login = if arguments.read_only || !login_shell::is_wanted() {
        login::of_process()
    } else {
        let (login, warning) = login_shell::read().await;
        if let Some(warning) = warning {
            // To a client that does not know this line, it is noise.
            writeln!(io::stdout(), "\napex-warning: {warning}").ok();
        }
        login
    };

    // A daemon that starts now inherits it, as if the user had started it in that login.
    if let Some(mask) = login.umask.and_then(|mask| u16::try_from(mask).ok()) {
        umask(Mode::from_raw_mode(RawMode::from(mask)));
    }
    // This program adds a request of its own, so the daemon must speak its protocol.
    let may_start = !arguments.no_start && !arguments.read_only;
    let missing = if may_start {
        Missing::Start
    } else {
        Missing::Untouched
    };
    Asker::connect(context, missing).await?;
    let stream = connect_bare(&dir).await?;
    let socket = stream.into_std().map_err(CliError::System)?;
    // Nothing else runs in this program.
    socket.set_nonblocking(false).map_err(CliError::System)?;
    let first = match arguments.read_only {
        true => Request::Restrict(context.session_name()),
        false => Request::Login(login),
    };
    join(&socket, &[], Some(first)).map_err(CliError::Output)
}

/// Copies both ways until the daemon has no more to say, or the input has ended that nobody hears
/// an answer to. `greeting` is what has been read from the daemon already.
pub(super) fn join(socket: &UnixStream, greeting: &[u8], first: Option<Request>) -> io::Result<()> {
    let input = File::from(rustix::stdio::stdin().try_clone_to_owned()?);
    let output = File::from(rustix::stdio::stdout().try_clone_to_owned()?);
    let to_daemon = socket.try_clone()?;
    let listening = std::thread::spawn(move || {
        // A daemon that takes nothing more may have said why.
        first
            .map_or(Ok(()), |first| pass_preamble(&input, &to_daemon, first))
            .and_then(|()| pass(&input, &to_daemon))
            .ok();
        to_daemon.shutdown(Shutdown::Write).ok();
    });
    let heard = pass(greeting.chain(socket), &output);
    if heard.is_err() {
        // Who leaves hears nothing more, and his last words are on their way.
        listening.join().ok();
    }
    heard
}

/// Passes on the client's preamble with a request directly after it. Until then nothing is sent,
/// and a failure ends the input, so no frame of the client's can come before the request.
fn pass_preamble(mut from: impl Read, mut to: impl Write, first: Request) -> io::Result<()> {
    let (mut reader, mut chunk) = (PreambleReader::default(), vec![0; READ_LEN]);
    loop {
        let len = from.read(&mut chunk)?;
        match reader.push(&chunk[..len]).map_err(io::Error::other)? {
            // The daemon refuses noise, and says so.
            Some((preamble, noise, rest)) => {
                let first = ClientMessage::tell(first);
                let parts = [noise, preamble.encode(), encode_client(&first), rest];
                return to.write_all(&parts.concat());
            }
            None if len > 0 => {}
            None => return Err(io::ErrorKind::UnexpectedEof.into()),
        }
    }
}

/// Copies what comes as it comes, until there is no more; fails when it cannot be written. Where
/// one end is a pipe, [`io::copy`] leaves that to the system, which may wait for more than there
/// is.
fn pass(mut from: impl Read, mut to: impl Write) -> io::Result<()> {
    let mut chunk = vec![0; READ_LEN];
    loop {
        match from.read(&mut chunk) {
            Ok(len @ 1..) => to.write_all(&chunk[..len])?,
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Ok(0) | Err(_) => return Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use apex_replica::protocol::wire::Preamble;

    use super::*;

    #[test]
    fn no_frame_of_the_client_precedes_the_first_request() {
        let passed = |input: &[u8]| {
            let mut output = Vec::new();
            let result = pass_preamble(input, &mut output, Request::Active(None));
            (result.is_ok(), output)
        };
        let preamble = Preamble::new("test").encode();
        let first = ClientMessage::tell(Request::Active(None));
        let expected = [&preamble[..], &encode_client(&first), b"rest"].concat();
        assert_eq!(passed(&[&preamble[..], b"rest"].concat()), (true, expected));
        let late = [&vec![b'x'; 2 * READ_LEN][..], &preamble].concat();
        for input in [&late[..], &preamble[..10]] {
            assert_eq!(passed(input), (false, Vec::new()));
        }
    }
}
