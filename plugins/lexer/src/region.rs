//! The result of the lexer: a part of a text that is not code.

/// The kind of a [`Region`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Class {
    /// A string, a character, a regular expression or a here-document.
    String,
    /// A comment.
    Comment,
}

/// A string or comment, with its marks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Region {
    /// Whether it is a string or a comment.
    pub class: Class,
    /// The offset of its first byte. A here-document starts at the line feed before its lines.
    pub start: usize,
    /// The offset after its last byte.
    pub end: usize,
    /// The lengths of its marks. The second is 0 if the end of a line or of the text ends it.
    pub mark_lens: [usize; 2],
    /// Whether it would continue past the end of a line, even if this one does not.
    pub spans_lines: bool,
}

impl Region {
    /// Returns whether it ends with a closing mark.
    #[must_use]
    pub const fn is_closed(&self) -> bool {
        self.mark_lens[1] > 0
    }
}
