//! The UIs that are connected to a session, and their positions. None of this is journaled.

use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::call::SelectionList;
use super::typed::{NoReply, answer_types};
use crate::ids::{AttachmentId, WindowId};

/// The most selections in a position.
pub const SELECTION_COUNT_MAX: usize = 64;
/// The most visible windows in a position.
pub const WINDOW_COUNT_MAX: usize = 256;
/// The most characters in a name, apart from the number that makes it unique.
pub const NAME_COUNT_MAX: usize = 16;

/// A UI's message about itself.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PresenceRequest {
    /// Joins under this name, or else under that of its `Hello`, up to an `@`. Each reply is a
    /// [`super::payload`] with every [`Participant`]. There is none while the UI is alone.
    Join(Option<String>),
    /// Reports a position, after the entries that it refers to. There is no reply.
    Move(Position),
}

answer_types! {
    PresenceRequest => TypedPresenceRequest;
    join: Join(name: Option<String>) -> Vec<Participant>;
    move_to: Move(position: Position) -> NoReply;
}

/// A connected UI.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Participant {
    /// Its attachment, or the id of a viewer.
    pub id: AttachmentId,
    /// One word without control characters, which no other participant has.
    pub name: String,
    /// The lowest number that was free when it joined. It selects a colour.
    pub number: usize,
    /// Empty if it has reported none, or if the recipient may not know it.
    pub position: Position,
}

/// The place where a UI's user is working.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Position {
    /// The window that had the focus last.
    pub window: Option<WindowId>,
    /// The selections in its body. There are none in a terminal, or while following.
    pub selections: Option<SelectionList>,
    /// The first visible position, if the user has scrolled away from the cursor. It refers to the
    /// same version as the selections.
    pub origin: Option<u64>,
    /// The UI that it follows.
    pub following: Option<AttachmentId>,
    /// The windows on its screen.
    pub visible: Vec<WindowId>,
}
