//! The start of a connection: the daemon's preamble, and the client's answer.

use apex_replica::protocol::wire::{Frames, Preamble, PreambleReader, WireError};

/// Reads the daemon's first bytes. The client sends nothing meanwhile, because a remote shell's
/// start-up files could read it.
#[derive(Debug, Default)]
pub struct Handshake(PreambleReader);

/// The result of a [`Handshake`].
#[derive(Debug)]
pub struct Agreement {
    /// The daemon's preamble.
    pub peer: Preamble,
    /// The decoder for the rest of the stream.
    pub frames: Frames,
    /// The bytes to send before any message.
    pub answer: Vec<u8>,
}

impl Handshake {
    /// Takes bytes as they arrive, until it returns the agreement.
    ///
    /// # Errors
    /// The peer is not a daemon, or is one of another protocol.
    pub fn push(&mut self, bytes: &[u8]) -> Result<Option<Agreement>, WireError> {
        let Some((peer, _, rest)) = self.0.push(bytes)? else {
            return Ok(None);
        };
        let ours = Preamble::new(concat!("apex ", env!("CARGO_PKG_VERSION")));
        ours.check(&peer)?;
        Ok(Some(Agreement {
            peer,
            frames: Frames::new(rest),
            answer: ours.encode(),
        }))
    }

    /// Returns what the peer has sent so far.
    #[must_use]
    pub fn noise(&self) -> &[u8] {
        self.0.noise()
    }
}
