//! Reads a text from a position to its end.

use crate::heredocs::Heredocs;
use crate::lexer::Lexer;
use crate::region::Region;

/// One pass over a text. It can begin at the start of any line that no region reaches, because it
/// has no state there.
#[derive(Debug)]
pub struct Pass<'a> {
    lexer: &'a Lexer,
    text: &'a [u8],
    heredocs: Heredocs<'a>,
}

impl<'a> Pass<'a> {
    /// Returns a pass over a text. This reads nothing and allocates nothing.
    #[must_use]
    pub const fn new(lexer: &'a Lexer, text: &'a [u8]) -> Self {
        Self {
            lexer,
            text,
            heredocs: Heredocs::new(text, lexer.reading),
        }
    }

    /// Returns the region that starts at the offset of a byte of code.
    ///
    /// The caller must ask, in order, about every byte in code that [`Lexer::starts`] names.
    pub fn region_at(&mut self, at: usize) -> Option<Region> {
        let region = self.lexer.region(self.text, at, 0);
        if region.is_some() || !self.lexer.has_heredocs {
            return region;
        }

        if self.text[at] == b'\n' {
            return self.heredocs.after_line(at);
        }
        self.heredocs.announce(at);
        None
    }

    /// Returns the regions of the whole text, in order.
    pub fn regions(mut self) -> impl Iterator<Item = Region> {
        let mut next = 0;
        core::iter::from_fn(move || {
            let region = (next..self.text.len()).find_map(|at| self.region_at(at));
            next = region.map_or(self.text.len(), |region| region.end);
            region
        })
    }
}
