//! Takes the steps of a plan. No other module changes the user's files or buffers, and this one
//! does so only through [`host::Host`].

mod forecast;
pub(crate) mod git;
pub mod host;
mod rename;
mod sources;
pub(crate) mod target;
#[cfg(test)]
mod tests;
pub(crate) mod undo;
pub(crate) mod writer;
