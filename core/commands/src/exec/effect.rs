//! The actions that the engine asks its driver to take.

use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::ids::{BufferId, GroupId, TermId, Version, ViewId};
use apex_replica::protocol::exec::Report;
use apex_replica::protocol::{ClientMessage, ErrorMessage};
use apex_replica::text::Span;

use super::job::Job;
use super::question::Question;

/// Identifies a command that waits for the driver to resume it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Ticket(pub(super) u64);

/// A command that needs state which only a UI has.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum UiCommand {
    /// Move the selection to the clipboard.
    Cut,
    /// Copy the selection to the clipboard.
    Snarf,
    /// Replace the selection with the clipboard.
    Paste,
    /// Send this text, or else the selection or the clipboard, to the window's program.
    Send(String),
    /// Choose a theme by name, or from a list if the name is empty.
    Theme(String),
    /// Quit the UI.
    Exit,
    /// List all keys and commands.
    Keys,
    /// List the notices.
    Notices,
    /// Show permission requests.
    Grants,
    /// Open a URL in the browser.
    OpenUrl(String),
    /// Show the help for a topic, or the main keys if it is empty.
    Help(String),
    /// Open the command palette.
    Palette,
    /// Open the window picker.
    Windows,
    /// Switch to the named session, or open the session picker.
    Sessions(String),
    /// Follow the named UI, or else the only other one or one that the user picks.
    Follow(String),
    /// Open or close the preview of the window's file.
    Preview,
}

impl UiCommand {
    /// Returns whether it may focus a window or open a dialog.
    pub(super) const fn takes_keyboard(&self) -> bool {
        match self {
            Self::Theme(name) => name.is_empty(),
            Self::Keys
            | Self::Grants
            | Self::Help(_)
            | Self::Palette
            | Self::Windows
            | Self::Sessions(_)
            | Self::Follow(_)
            | Self::Preview => true,
            Self::Cut
            | Self::Snarf
            | Self::Paste
            | Self::Send(_)
            | Self::Exit
            | Self::Notices
            | Self::OpenUrl(_) => false,
        }
    }
}

/// An action for the driver. Effects must be applied in order, before any further input.
#[derive(Debug)]
pub enum Effect {
    /// Send a request or a proposal, after the entries appended so far.
    Send(ClientMessage),
    /// Find out which files exist, then call `probed`.
    Probe {
        /// The id to pass back.
        probe: u64,
        /// Absolute paths.
        paths: Vec<String>,
    },
    /// Run a job on another thread, then call `job_done`.
    Job(Job),
    /// Obtain a buffer's lease, then call `resume`.
    AwaitLease {
        /// The waiting command.
        ticket: Ticket,
        /// The view that it acts on.
        view: ViewId,
        /// The view's buffer.
        buffer: BufferId,
    },
    /// Run a UI command, then call `resume` with its result.
    Ui {
        /// The waiting command.
        ticket: Ticket,
        /// The view that it acts on.
        view: ViewId,
        /// What to do.
        command: UiCommand,
    },
    /// Focus a view.
    Focus {
        /// The view.
        view: ViewId,
        /// The least number of body rows to make visible.
        rows: u16,
    },
    /// Set a selection that the driver keeps locally.
    Select {
        /// The view.
        view: ViewId,
        /// The selection.
        at: Span,
    },
    /// Make multiple selections, unless the buffer has changed.
    SelectEach {
        /// The view.
        view: ViewId,
        /// The version that the spans refer to.
        version: Version,
        /// The selections.
        spans: Vec<Span>,
    },
    /// Scroll a new selection into view.
    Reveal {
        /// The view.
        view: ViewId,
        /// The selection.
        at: Span,
    },
    /// Scroll appended output into view.
    RevealEnd(ViewId),
    /// Make an output window visible without focusing it.
    Uncover(ViewId),
    /// Windows were closed, so the focus may have moved.
    Closed,
    /// An undo group was undone or redone.
    Stepped {
        /// The view in which the command ran.
        view: ViewId,
        /// The group.
        group: GroupId,
        /// False for Redo.
        is_undo: bool,
    },
    /// Type into a terminal.
    Type {
        /// A view of the terminal.
        view: ViewId,
        /// The terminal.
        term: TermId,
        /// The input.
        bytes: Vec<u8>,
    },
    /// Put text on the clipboard.
    Copy(String),
    /// Show a status message.
    Message {
        /// One line.
        text: String,
        /// Whether to highlight it.
        is_error: bool,
    },
    /// A command that the daemon submitted to its own engine has finished.
    Done {
        /// The id given to `submit`.
        id: u64,
        /// The result.
        report: Report,
    },
    /// A command that the driver watches has ended. Its error has been shown.
    Ended {
        ticket: Ticket,
        /// The view that it focused last.
        focused: Option<ViewId>,
        result: Result<(), String>,
        /// Whether it has failed because its text changed while it ran.
        has_conflict: bool,
    },
    /// A save through `sudo` has ended, with this error if any.
    SudoEnded(BufferId, Option<ErrorMessage>),
    /// The output of the command that `Engine::capture` has run.
    Captured(String),
    /// Ask the user. For the chosen step, call `approve` and start its invocation.
    Ask(Question),
}
