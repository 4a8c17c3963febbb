//! Reads a text one line at a time.

use crate::lexer::Lexer;
use crate::region::Region;

/// The state of a reader that sees only one line, which can be saved between lines.
///
/// It finds no here-documents, because only a later line shows that `<<` is not an operator.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LineState {
    /// The index of the form that continues in the next line.
    open: Option<usize>,
}

impl LineState {
    /// Returns whether no string or comment continues in the next line.
    #[must_use]
    pub const fn is_in_code(&self) -> bool {
        self.open.is_none()
    }

    /// Returns the region that starts at an offset in a line, or that continues from the previous
    /// line, in which case it can be empty. The line must end with its line feed.
    pub fn region_at(&mut self, lexer: &Lexer, line: &[u8], at: usize) -> Option<Region> {
        let continued = self.open.take();
        let region = match continued {
            Some(index) => lexer.remainder(lexer.forms.iter().nth(index)?, line, at, 0),
            None => lexer.region(line, at, 0)?,
        };

        let has_line_feed = region.end == line.len() && !region.is_closed();
        if has_line_feed {
            self.open = continued.or_else(|| Some(lexer.form_at(line, at)?.0));
        }
        Some(region)
    }
}
