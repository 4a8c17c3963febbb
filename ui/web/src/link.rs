//! The protocol's state of the connection. The page owns the socket.

use apex_replica::protocol::wire::{self, Frames, WireError};
use apex_replica::protocol::{ClientMessage, ServerMessage};
use apex_ui_model::handshake::Handshake;

#[derive(Debug, Default)]
pub(crate) enum Link {
    #[default]
    Down,
    Opening(Handshake),
    Up(Frames),
}

impl Link {
    /// Takes bytes from the daemon. Returns the answer if they complete the handshake.
    pub(crate) fn push(&mut self, bytes: &[u8]) -> Result<Option<Vec<u8>>, WireError> {
        match self {
            Self::Down => {}
            Self::Opening(handshake) => {
                if let Some(mut agreed) = handshake.push(bytes)? {
                    agreed.answer.extend(wire::request_compression());
                    *self = Self::Up(agreed.frames);
                    return Ok(Some(agreed.answer));
                }
            }
            Self::Up(frames) => frames.push(bytes),
        }
        Ok(None)
    }

    /// Returns a message's bytes, unless nothing can be sent now.
    pub(crate) fn encode(&self, message: &ClientMessage) -> Option<Vec<u8>> {
        self.is_up()
            .then(|| wire::compress(wire::encode_client(message)))
    }

    pub(crate) fn next_message(&mut self) -> Result<Option<ServerMessage>, WireError> {
        match self {
            Self::Up(frames) => frames.next_server(),
            Self::Down | Self::Opening(_) => Ok(None),
        }
    }

    /// Returns whether messages can be sent.
    pub(crate) const fn is_up(&self) -> bool {
        matches!(self, Self::Up(_))
    }
}
