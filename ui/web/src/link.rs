//! The protocol's state of the connection. The page owns the socket.

use apex_replica::protocol::features::{Feature, Features};
use apex_replica::protocol::v2::ServerMessage;
use apex_replica::protocol::v2::extension::ClientFrame;
use apex_replica::protocol::wire::{self, Frames, WireError};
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
                if let Some(mut agreed) = handshake.push(bytes)? {
                    if agreed.features.has(Feature::Compression) {
                        agreed.answer.extend(wire::request_compression());
                    }
                    *self = Self::Up(agreed.features, agreed.frames);
                    return Ok(Some(agreed.answer));
                }
            }
            Self::Up(_, frames) => frames.push(bytes),
        }
        Ok(None)
    }

    /// Returns a frame's bytes, unless nothing can be sent now.
    pub(crate) fn encode(&self, frame: &ClientFrame) -> Option<Vec<u8>> {
        let is_compressed = self.features()?.has(Feature::Compression);
        let bytes = wire::encode_client_frame(frame);
        Some(if is_compressed {
            wire::compress(bytes)
        } else {
            bytes
        })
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
