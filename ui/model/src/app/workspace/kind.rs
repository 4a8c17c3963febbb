//! The kinds of window.

use apex_replica::ids::ViewId;
use apex_replica::model::buffer::{Buffer, is_errors_name};
use apex_replica::model::entry::BufferKind;
use apex_replica::model::state::State;
use apex_replica::protocol::shell::BUILD_WINDOW;

/// Ends the name of a tool's window that is only for reading.
const OUTPUT_SUFFIX: &str = "Output";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum WindowKind {
    /// Text that is edited in the usual way. That includes tags, listings and output.
    File,
    Terminal,
    /// The rows of a panel.
    List,
    /// A tool's transcript, or the field below it.
    Console {
        is_field: bool,
    },
    /// One side of a comparison.
    Side,
}

impl WindowKind {
    pub(crate) fn of(state: &State, view: ViewId) -> Self {
        let (ViewId::Body(window), Some(buffer)) = (view, state.buffer_of(view)) else {
            return Self::File;
        };
        if state.term(buffer.term()).is_some() {
            Self::Terminal
        } else if state.dock_of(view).is_some() {
            Self::List
        } else if state.any_dock_of(view).is_some() {
            Self::Console {
                is_field: state.is_field(view),
            }
        } else if state.is_side(window) || state.is_fixed(buffer) {
            Self::Side
        } else {
            Self::File
        }
    }

    /// Returns whether such a window is at a side of the screen, and not among the files.
    pub(crate) const fn is_docked(self) -> bool {
        match self {
            Self::List | Self::Console { .. } => true,
            Self::File | Self::Terminal | Self::Side => false,
        }
    }

    /// Returns whether the window gets Enter in vim's Normal mode, where it is otherwise a motion.
    pub(crate) const fn takes_enter(self) -> bool {
        match self {
            Self::Console { is_field } => is_field,
            Self::File | Self::Terminal | Self::List | Self::Side => false,
        }
    }
}

/// Returns whether a buffer has only what programs have printed. The other windows of tools may be
/// for editing, as a commit's message is.
pub(super) fn is_printed(buffer: &Buffer) -> bool {
    let name = buffer.name();
    buffer.kind() == BufferKind::Scratch
        && (is_errors_name(name) || name.ends_with(BUILD_WINDOW) || name.ends_with(OUTPUT_SUFFIX))
}
