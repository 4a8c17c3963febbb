//! Paths and names from earlier releases. Nothing inside apex uses them.

pub use apex_ui_model::{layout, theme, view};

pub mod app;
pub mod input;
pub mod line;
pub mod run;
pub mod spool;

/// The desktop clipboard.
pub mod desktop {
    pub use crate::client::desktop::{Desktop, Place, Told};
}

/// The terminal.
pub mod term {
    pub use crate::tui::terminal::{Terminal, restore};
}
