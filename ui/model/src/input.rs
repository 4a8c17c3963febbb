//! What the user does: keys, the mouse and named actions, and the keymaps that lead from keys to
//! actions.

mod action;
mod edit;
pub mod encode;
pub mod key;
pub mod keymap;
mod mouse;

pub(crate) use action::ToolUse;
pub use action::{Action, Definition, Direction, Input};
pub use edit::{Edit, Erase, Motion, TextFunction};
pub use mouse::{Button, Buttons, Mouse, MouseKind, MouseReport};
