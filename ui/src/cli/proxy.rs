//! `apex proxy`: what `apex --ssh` runs on the other machine, between ssh and the daemon there.

use std::fs::File;
use std::io::{self, Read, Write};
use std::net::Shutdown;
use std::os::unix::net::UnixStream;

use apex_core::ids::RequestId;
use apex_core::protocol::v2::extension::ClientFrame;
use apex_core::protocol::wire::{PreambleReader, encode_client_frame};

use crate::cli::error::CliError;
use crate::link::start::{Launch, connect_or_start};
use crate::link::{LinkError, connect_bare, login};

/// Bytes read at once: what a pipe holds.
const READ_LEN: usize = 64 << 10;

/// Connects standard input and output to the local daemon (used by `apex --ssh`).
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// Fails if the daemon is not running, instead of starting it.
    #[arg(long)]
    no_start: bool,
}

/// Runs the command.
///
/// # Errors
/// [`CliError`].
pub(super) async fn run(arguments: &Arguments) -> Result<(), CliError> {
    let dir = super::discovery::runtime_dir()?;
    let stream = match connect_bare(&dir).await {
        Err(LinkError::NoDaemon { .. }) if !arguments.no_start => {
            connect_or_start(&dir, Launch::of_process).await?;
            connect_bare(&dir).await?
        }
        stream => stream?,
    };
    let socket = stream.into_std().map_err(CliError::System)?;
    // Nothing else runs in this program.
    socket.set_nonblocking(false).map_err(CliError::System)?;
    join(&socket).map_err(CliError::Output)
}

/// Copies both ways until the daemon has no more to say, or the input has ended that nobody hears
/// an answer to.
fn join(socket: &UnixStream) -> io::Result<()> {
    let input = File::from(rustix::stdio::stdin().try_clone_to_owned()?);
    let output = File::from(rustix::stdio::stdout().try_clone_to_owned()?);
    let to_daemon = socket.try_clone()?;
    let listening = std::thread::spawn(move || {
        // A daemon that takes nothing more may have said why.
        pass_preamble(&input, &to_daemon)
            .and_then(|()| pass(&input, &to_daemon))
            .ok();
        to_daemon.shutdown(Shutdown::Write).ok();
    });
    let heard = pass(socket, &output);
    if heard.is_err() {
        // Who leaves hears nothing more, and his last words are on their way.
        listening.join().ok();
    }
    heard
}

/// Copies the client's preamble, then sends this login's environment. Older daemons skip that.
fn pass_preamble(mut from: impl Read, mut to: impl Write) -> io::Result<()> {
    let (mut reader, mut chunk) = (PreambleReader::default(), vec![0; READ_LEN]);
    loop {
        let len = from.read(&mut chunk)?;
        match reader.push(&chunk[..len]) {
            Ok(Some((_, _, rest))) => {
                let login = encode_client_frame(&ClientFrame::Extension(
                    RequestId::default(),
                    login::request(),
                ));
                return to.write_all(&[&chunk[..len - rest.len()], &login, &rest].concat());
            }
            Ok(None) if len > 0 => to.write_all(&chunk[..len])?,
            _ => return to.write_all(&chunk[..len]),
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
