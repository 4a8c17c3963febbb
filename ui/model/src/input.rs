//! What the user does: keys, the mouse and named actions, and the keymaps that lead from keys to
//! actions.

mod action;
pub(crate) mod control;
mod edit;
pub mod encode;
pub mod key;
pub mod keymap;
mod mouse;
mod naming;
pub(crate) mod vim;

pub use action::{Action, Definition, Direction, Input};
pub(crate) use action::{Listing, ToolUse};
pub use control::{Press, Token};
pub(crate) use edit::ViFunction;
pub use edit::{Edit, Erase, Motion, TextFunction};
pub use mouse::{Button, Buttons, Mouse, MouseKind, MouseReport};
pub use vim::word::VimInput;
