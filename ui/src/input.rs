//! Input from a terminal.

pub mod decode;

pub use apex_ui_model::input::*;
