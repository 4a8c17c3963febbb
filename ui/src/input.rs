//! Input from a terminal.

pub mod convert;
pub mod decode;

#[cfg(not(apex_without_compat))]
#[doc(hidden)]
pub use crate::compat::input::*;
