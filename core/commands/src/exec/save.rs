//! A request to write a buffer, which can outlast a lost connection.

use alloc::string::String;

use apex_replica::bytes::Bytes;
use apex_replica::ids::{BufferId, Version};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::SaveCause;
use apex_replica::model::state::State;
use apex_replica::text::Text;

pub(crate) struct Save {
    pub(super) buffer: BufferId,
    pub(super) name: String,
    /// The file to write instead of the buffer's own.
    pub(super) path: Option<String>,
    /// The buffer's name before the save, if it takes that of the file.
    pub(super) former_name: Option<String>,
    /// The buffer's version when it took that name, if it had no unsaved changes.
    pub(super) clean_version: Option<Version>,
    pub(super) is_forced: bool,
    pub(super) cause: SaveCause,
    /// Whether it has had to wait for a connection.
    pub(super) is_deferred: bool,
    /// How often the daemon has refused it because the lease had moved.
    pub(super) fenced_count: u8,
    /// The text of the first of those attempts.
    pub(super) fenced_text: Option<Text>,
    /// The file as the user knew it.
    digest: Option<[u8; 32]>,
}

impl Save {
    pub(super) fn new(state: &State, buffer: BufferId, cause: SaveCause) -> Self {
        let found = state.buffer(buffer);
        Self {
            buffer,
            name: found.map_or("", Buffer::name).into(),
            path: None,
            former_name: None,
            clean_version: None,
            is_forced: false,
            cause,
            is_deferred: false,
            fenced_count: 0,
            fenced_text: None,
            digest: found.and_then(Buffer::saved).map(|saved| saved.digest),
        }
    }

    /// Returns the name of the file that it writes.
    pub(super) fn target(&self) -> &str {
        self.path.as_deref().unwrap_or(&self.name)
    }

    /// Returns its buffer, if that is open. A private one has a new id after a restart.
    pub(super) fn find(&self, state: &State) -> Option<BufferId> {
        match state.buffer(self.buffer) {
            Some(_) => Some(self.buffer),
            None => state
                .buffer_named(&self.name)
                .filter(|id| state.is_private(*id)),
        }
    }

    /// Returns whether it must not be carried out, because another program's change was
    /// loaded while it waited. The daemon notices any other change to the file.
    ///
    /// A save in the meantime is no such change: whoever asked for it, it wrote this buffer.
    pub(super) fn is_outdated(&self, buffer: &Buffer) -> bool {
        let has_waited = self.is_deferred || self.fenced_count > 0;
        let is_guarded = has_waited && !self.is_forced && self.path.is_none();
        is_guarded
            && buffer.saved().is_some_and(|saved| {
                saved.cause == SaveCause::Load && Some(saved.digest) != self.digest
            })
    }
}

/// A save that needs the user's consent to go through `sudo`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SudoSave {
    pub buffer: BufferId,
    pub version: Version,
    /// The absolute path that the user has agreed to.
    pub path: String,
    /// Writes even if the file has changed since it was read.
    pub is_forced: bool,
    /// Empty to try without one.
    pub password: Bytes,
}
