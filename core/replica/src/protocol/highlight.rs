//! Colours for code outside buffers, which a UI requests from tools as part of their overlays.

use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::text::Span;

/// The most code blocks in one text.
pub const BLOCK_COUNT_MAX: usize = 32;

/// A part of a text and its language. An empty one stands for the language of the user's buffer.
pub type CodeBlock = (Span, String);
/// A part of a text and its theme style.
pub type StyledSpan = (Span, String);

/// The code to colour. The answer has a list of styled spans for each line or block.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Source {
    /// The lines of a preview, which the daemon reads itself. A byte order mark does not count.
    File {
        /// The absolute path.
        path: String,
        /// The number of lines before the first one.
        skip: u32,
    },
    /// The language and the text of each block.
    Code(Vec<(String, String)>),
}
