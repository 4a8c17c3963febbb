//! Styles, gutter signs, end-of-line text and diagnostics that tools attach to buffers.
//!
//! They are derived data, outside the logs and the hashes. The daemon and each UI keep a [`Store`]
//! and move it through the edits that their own node has seen.

mod layer;
mod mapping;
mod store;
#[cfg(test)]
mod tests;

use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

pub use self::layer::{Item, Kind, Layer, Severity};
pub use self::store::{LayerId, Store};
use crate::edit::{self, Bias};
use crate::ids::{BufferId, Version, WindowId};
use crate::message::Answer;
use crate::node::Node;
use crate::text::Span;

/// The most viewports of one UI.
pub const VIEWPORT_COUNT_MAX: usize = 256;

/// The visible part of a window's body.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Viewport {
    /// The window.
    pub window: WindowId,
    /// The buffer of its body.
    pub buffer: BufferId,
    /// The version that `at` refers to.
    pub version: Version,
    /// The visible text.
    pub at: Span,
}

impl Viewport {
    /// Moves it to the node's version of the buffer, if the changes in between are known.
    pub fn advance(&mut self, node: &Node) {
        let changes = node.changes_since(self.buffer, self.version);
        for change in changes.into_iter().flatten() {
            self.at.q0 = edit::map(change, self.at.q0, Bias::Left);
            self.at.q1 = edit::map(change, self.at.q1, Bias::Right);
            self.version = self.version.next();
        }
    }
}

/// A diagnostic with its location.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Diagnostic {
    /// The buffer.
    pub buffer: BufferId,
    /// The buffer's name.
    pub name: String,
    /// The text that it is about.
    pub at: Span,
    /// The line where it starts, from 1.
    pub line: u64,
    /// The column where it starts, in code points from 1.
    pub column: u64,
    /// The severity.
    pub severity: Severity,
    /// The message, which may have several lines.
    pub message: String,
    /// The tool that reported it.
    pub tool: String,
}

/// Decodes the daemon's answer to a request for diagnostics.
#[must_use]
pub fn decode_diagnostics(answer: &Answer) -> Option<Vec<Diagnostic>> {
    match answer {
        Answer::Piece { bytes, .. } => postcard::from_bytes(bytes).ok(),
        _ => None,
    }
}
