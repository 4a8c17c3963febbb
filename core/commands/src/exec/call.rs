//! The arguments of a built-in command.

use alloc::string::String;

use apex_replica::ids::ViewId;
use apex_replica::replica::windows::Placement;
use apex_replica::text::Span;

#[derive(Clone, Debug)]
pub(crate) struct Call {
    /// The view in which the command was executed.
    pub(crate) view: ViewId,
    /// The position of the command in that view.
    pub(crate) at: Span,
    /// The rest of the command line, or else the text passed by a chord.
    pub(crate) argument: String,
}

impl Call {
    /// Returns where a window created by the command goes.
    pub(crate) const fn placement(&self) -> Placement {
        match self.view {
            ViewId::Column(column) => Placement::Column(column),
            ViewId::Tag(window) | ViewId::Body(window) => Placement::Below(window),
            ViewId::Top => Placement::Active,
        }
    }
}
