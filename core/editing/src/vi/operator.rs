//! The operators: functions from regions of a text to a plan.
//!
//! Each leaves one cursor for each region. It is on a character, unless typing follows.

mod edits;

mod removal;

mod conversion;

mod spacing;

mod insertion;

pub use self::conversion::{Case, add, convert, overwrite};
pub use self::edits::Regions;
pub use self::insertion::{Put, Side, open_block, put, put_over};
pub use self::removal::{change, copy, delete};
pub use self::spacing::{join, reindent, shift};
