//! The requests that start a task.

use super::save::SudoSave;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::ids::{Version, ViewId};
use apex_replica::model::card::{GrantAnswer, Terms};
use apex_replica::replica::undo::discarding::OwnEdits;
use apex_replica::replica::windows::Placement;
use apex_replica::text::Span;

use super::resolution::Resolution;

/// Something that the user asked for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Invocation {
    /// Run a command line, from a key or the prompt.
    Command {
        /// The focused view.
        view: ViewId,
        /// The command and its arguments.
        text: String,
    },
    /// Execute text in a buffer.
    Execute {
        /// The view.
        view: ViewId,
        /// The swept text, or the position of a click.
        at: Span,
        /// The text passed by a chord.
        argument: Option<String>,
    },
    /// Open or search for text in a buffer.
    Look {
        /// The view.
        view: ViewId,
        /// The swept text, or the position of a click.
        at: Span,
    },
    /// Search backwards for text in a buffer.
    LookBack {
        /// The view.
        view: ViewId,
        /// The swept text, or the position of a click.
        at: Span,
    },
    /// Search a window for literal text.
    Search {
        /// A view of the window.
        view: ViewId,
        /// The text.
        text: String,
    },
    /// Open a file and show it.
    Open {
        /// An absolute path.
        path: String,
        /// The address to select; may be empty.
        address: String,
        /// Where a new window goes.
        placement: Option<Placement>,
        /// Whether to open it as a private buffer.
        is_private: bool,
    },
    /// Append to an error window.
    Print {
        /// The window's directory.
        directory: String,
        /// The lines.
        text: String,
    },
    /// Start a new shell in the place of one that has exited.
    RestartShell {
        /// The body of the shell's window.
        view: ViewId,
    },
    /// Run a command line that a tool has supplied. It fails unless that tool offers the command,
    /// so it never reaches a built-in command, another tool or the shell.
    Tool {
        /// The view in which it runs.
        view: ViewId,
        /// The text that the user pointed at, with its version. The default is the selection.
        place: Option<(Version, Span)>,
        /// The tool's name.
        tool: String,
        /// The command and its arguments.
        text: String,
    },
    /// Run a shell command, which a leading `|`, `<` or `>` connects to the selection.
    Shell {
        /// The focused view.
        view: ViewId,
        /// The command's working directory.
        directory: String,
        /// The command.
        text: String,
    },
    /// Reload a window's file, and discard its unsaved changes without a warning.
    Reload {
        /// A view of the window.
        view: ViewId,
    },
    /// Like `Command`, for vim's command line. It fails instead of reaching a shell.
    NoShell { view: ViewId, text: String },
    /// Replace the selection by whole lines. `source` is a shell command after `|` or
    /// `<`, or else the absolute name of a file.
    ReadLines {
        view: ViewId,
        directory: String,
        source: String,
    },
    /// Like `Shell`, but in the user's shell, and keys wait until it has exited.
    Foreground {
        view: ViewId,
        directory: String,
        text: String,
    },
    /// Reload the files that have changed on disk and have no unsaved changes.
    ReloadChanged,
    /// Find the file that is named at the cursor, for vim's `gf`. Its path, a NUL and its
    /// address are captured. `directory` is tried after the window's own.
    FindFile { view: ViewId, directory: String },
    /// Give a window's buffer another absolute name, without saving it.
    Rename { view: ViewId, path: String },
    /// Give a window's buffer another absolute name, if it can be saved under that.
    SaveAs {
        view: ViewId,
        path: String,
        is_forced: bool,
    },
    /// Save or give up texts as the user has answered, and continue the command that asked.
    Resolve(Resolution),
    /// Take back a UI's unsaved edits in these bodies.
    Discard { views: Vec<ViewId>, own: OwnEdits },
    /// Save through `sudo`. No command line leads here, only the answer to a question.
    SudoSave(SudoSave),
    /// Start the shell of a project's panel.
    ProjectShell { view: ViewId, root: String },
    /// Erase the history of a path. Only the answer to a question leads here.
    Forget(Option<String>),
    /// Answer a tool's request for permissions. Only the answer to a question leads here.
    Permit(Permit),
}

/// An answer to what the user has been shown of a tool.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Permit {
    pub view: ViewId,
    pub tool: String,
    pub terms: Terms,
    pub answer: GrantAnswer,
    /// Whether the tool has to be fetched from its catalogue first.
    pub installs: bool,
}
