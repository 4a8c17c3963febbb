//! The patterns of the search bar, `Edit` and addresses: the `regex` crate's syntax and engine.

mod haystack;
mod matcher;
mod searcher;
mod syntax;
#[cfg(test)]
mod tests;

pub use matcher::{BLOCK_COUNT, END_MARK, Matcher, START_MARK, last_before};
pub(super) use searcher::Searcher;
pub use syntax::{Options, Parsed, explain, parse};
