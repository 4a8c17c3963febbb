//! The user's answer to a question about text that a command would lose.
//!
//! No task waits for the answer. The command fails, and each choice of the question starts it again
//! with a [`Resolution`]. Repeating the command itself therefore confirms nothing.

use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::ids::{BufferId, Version, ViewId, WindowId};

/// The buffers to save and to discard before a command continues.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Resolution {
    /// The view in which the command runs.
    pub view: ViewId,
    /// The command continues only if all of these succeed.
    pub saves: Vec<Saving>,
    /// The texts that may be lost. The versions leave out what has been typed since the question.
    pub discards: Vec<(BufferId, Version)>,
    /// The command.
    pub sequel: Sequel,
}

impl Resolution {
    /// Returns one that settles nothing, so that its command asks if it has to.
    #[must_use]
    pub const fn new(view: ViewId, sequel: Sequel) -> Self {
        Self {
            view,
            saves: Vec::new(),
            discards: Vec::new(),
            sequel,
        }
    }
}

/// One window to save.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Saving {
    /// The window's body.
    pub view: ViewId,
    /// The absolute name for a text that has no file. The UI asks for it.
    pub path: Option<String>,
    /// Whether to overwrite a file, or create its folder.
    pub is_forced: bool,
}

impl Saving {
    /// Returns the save of a window to its own file.
    #[must_use]
    pub const fn of(view: ViewId) -> Self {
        Self {
            view,
            path: None,
            is_forced: false,
        }
    }
}

/// The command that an answer continues.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Sequel {
    /// Run the line of a built-in command.
    Command(String),
    /// Close these windows.
    Close(Vec<WindowId>),
    /// Save all files, and exit if that succeeds.
    SaveAllAndExit,
}
