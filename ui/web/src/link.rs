//! The protocol's state of the connection. The page owns the socket.

use apex_core::protocol::features::Features;
use apex_core::protocol::v2::ServerMessage;
use apex_core::protocol::wire::{Frames, WireError};
use apex_ui_model::handshake::Handshake;

#[derive(Debug, Default)]
pub(crate) enum Link {
    #[default]
    Down,
    Opening(Handshake),
    Up(Features, Frames),
}

impl Link {
    /// Takes bytes from the daemon. Returns the answer if they complete the handshake.
    pub(crate) fn push(&mut self, bytes: &[u8]) -> Result<Option<Vec<u8>>, WireError> {
        match self {
            Self::Down => {}
            Self::Opening(handshake) => {
                if let Some(agreed) = handshake.push(bytes)? {
                    *self = Self::Up(agreed.features, agreed.frames);
                    return Ok(Some(agreed.answer));
                }
            }
            Self::Up(_, frames) => frames.push(bytes),
        }
        Ok(None)
    }

    pub(crate) fn next_message(&mut self) -> Result<Option<ServerMessage>, WireError> {
        match self {
            Self::Up(_, frames) => frames.next_server(),
            Self::Down | Self::Opening(_) => Ok(None),
        }
    }

    /// Returns the daemon's features while messages can be sent.
    pub(crate) const fn features(&self) -> Option<Features> {
        match self {
            Self::Up(features, _) => Some(*features),
            Self::Down | Self::Opening(_) => None,
        }
    }
}
