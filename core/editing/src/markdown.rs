//! What editing needs from a Markdown parser. The parser needs `std`, so the UI has it.

use alloc::vec::Vec;
use core::ops::Range;

/// Finds the prose in a document whose lines end with LF.
pub type Parser = fn(&str) -> Prose;

/// Byte ranges of a document. Each list is sorted and disjoint.
#[derive(Debug, Default)]
pub struct Prose {
    /// The text of each paragraph, from after its bullet or quotation marks.
    pub paragraphs: Vec<Range<usize>>,
    /// The parts of paragraphs whose spaces and line breaks have a meaning, such as formulas.
    pub literals: Vec<Range<usize>>,
}
