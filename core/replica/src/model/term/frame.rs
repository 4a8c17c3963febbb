//! The screen of a terminal's program.

use alloc::string::String;
use alloc::vec::Vec;

use crate::model::entry::TermLine;

/// A screen as an emulator has it, and what has happened since it was looked at last.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Frame {
    /// Columns.
    pub columns: u16,
    /// The rows of the screen, top to bottom.
    pub rows: Vec<TermLine>,
    /// Lines that are in the scrollback no more, from its end on.
    pub recalled: u64,
    /// Lines that scrolled off, oldest first; behind what was recalled.
    pub scrolled: Vec<TermLine>,
    /// Row and column of the cursor, and whether it shows.
    pub cursor: (u16, u16, bool),
    /// Of [`super::mode`].
    pub modes: u64,
    /// A new title.
    pub title: Option<String>,
    /// A new working directory.
    pub cwd: Option<String>,
    /// How often it rang.
    pub bells: u64,
    /// Lines at which new prompts stand, from the first row of the screen on; those above it are
    /// negative. They come with the lines that scrolled off.
    pub prompts: Vec<i64>,
}
