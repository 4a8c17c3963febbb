//! Takes the steps of a plan. No other module changes the user's files or buffers, and this one
//! does so only through [`host::Host`].

pub(crate) mod git;
pub mod host;
mod rename;
pub(crate) mod target;
#[cfg(test)]
mod tests;
pub(crate) mod undo;
