//! Identifies the text that a position refers to.

use crate::ids::{BufferId, Version};

/// One state of a buffer in one replica. A version alone does not identify it, because after a
/// snapshot the same number can stand for other text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Revision {
    pub(super) buffer: BufferId,
    pub(super) generation: u64,
    pub(in crate::replica) version: Version,
    /// Whether positions in it lead to the logged text, and not to a draft on top of that.
    pub(super) is_logged: bool,
}

impl Revision {
    /// Returns the buffer that it is a state of.
    #[must_use]
    pub const fn buffer(self) -> BufferId {
        self.buffer
    }

    /// Returns the same state, for positions that are to follow the logged text. Use it for
    /// anything that is sent to others, who cannot see this node's drafts.
    #[must_use]
    pub const fn logged(self) -> Self {
        Self {
            is_logged: true,
            ..self
        }
    }

    /// Returns the revision of a version that another attachment has named.
    #[must_use]
    pub const fn with_version(self, version: Version) -> Self {
        Self { version, ..self }
    }
}
