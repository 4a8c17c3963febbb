//! Styles, signs, virtual text, folds, diagnostics and buttons that tools attach to buffers.
//!
//! They are derived data, outside the logs and the hashes. The daemon and each UI keep a store
//! and move it through the edits that their own node has seen.

mod displaced;
mod layer;
mod literal;
mod mapping;
#[cfg(test)]
mod tests;

use alloc::string::String;

use serde::{Deserialize, Serialize};

pub(crate) use self::displaced::Displaced;
pub use self::layer::{ButtonPlace, Item, Kind, Layer, Severity};
pub use self::literal::{LiteralError, is_literal, literal_style};
pub use self::mapping::Mapping;
use crate::ids::{AttachmentId, BufferId, Version, WindowId};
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

/// Identifies a layer.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct LayerId {
    /// The decorated buffer.
    pub buffer: BufferId,
    /// The tool that owns the layer.
    pub tool: AttachmentId,
    /// The tool's name for it.
    pub name: String,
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
