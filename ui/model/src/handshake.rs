//! The start of a connection: the daemon's preamble and features, and the client's answer.

use apex_replica::protocol::features::Features;
use apex_replica::protocol::wire::{self, Frames, Preamble, PreambleReader, WireError};

/// Reads the daemon's first bytes. The client sends nothing meanwhile, because a remote shell's
/// start-up files could read it.
#[derive(Debug, Default)]
pub struct Handshake {
    reader: PreambleReader,
    /// The daemon's preamble and the bytes after it, while its features are awaited.
    found: Option<(Preamble, Frames)>,
}

/// The result of a [`Handshake`].
#[derive(Debug)]
pub struct Agreement {
    /// The daemon's preamble.
    pub peer: Preamble,
    /// The daemon's features.
    pub features: Features,
    /// The decoder for the rest of the stream.
    pub frames: Frames,
    /// The bytes to send before any message.
    pub answer: Vec<u8>,
}

impl Handshake {
    /// Takes bytes as they arrive, until it returns the agreement.
    ///
    /// # Errors
    /// The peer is not a daemon, or is one of an incompatible version.
    pub fn push(&mut self, bytes: &[u8]) -> Result<Option<Agreement>, WireError> {
        let ours = Preamble::new(concat!("apex ", env!("CARGO_PKG_VERSION")));
        let (peer, mut frames) = if let Some((peer, mut frames)) = self.found.take() {
            frames.push(bytes);
            (peer, frames)
        } else if let Some((peer, _, rest)) = self.reader.push(bytes)? {
            ours.check(&peer)?;
            (peer, Frames::new(rest))
        } else {
            return Ok(None);
        };
        let features = match Features::of_daemon(&peer.build) {
            None => frames.next_features()?,
            inferred => inferred,
        };
        let Some(features) = features else {
            self.found = Some((peer, frames));
            return Ok(None);
        };
        Ok(Some(Agreement {
            peer,
            features,
            frames,
            answer: [ours.encode(), wire::encode_features(Features::ALL)].concat(),
        }))
    }

    /// Returns what the peer has sent so far, unless that contains a preamble.
    #[must_use]
    pub fn noise(&self) -> Option<&[u8]> {
        self.found.is_none().then(|| self.reader.noise())
    }
}
