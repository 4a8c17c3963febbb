//! For tools that change a file whenever the user saves it.

use std::collections::BTreeSet;

use crate::proposals::{self, Change};
use crate::types::{Saved, Version};
use crate::{BufferId, BufferInfo, ErrorKind, Result, SaveCause, editor, session};

/// The longest time that a Put waits for its hooks.
const DEADLINE_MS: u32 = 1500;

/// One version of a file that the user saves.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Save {
    pub buffer: BufferId,
    pub version: Version,
    pub path: String,
}

impl Save {
    /// Returns the buffer, which may have a newer version by now, unless it was closed.
    pub fn current(&self) -> Result<Option<BufferInfo>> {
        match session::buffer(self.buffer) {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
            result => result.map(Some),
        }
    }

    /// Proposes a change and a save of its result, and returns the proposal's id. If the user's Put
    /// is still waiting for the tool, the file is written only once.
    pub fn amend(&self, change: Change) -> Result<u64> {
        proposals::propose(&[change, Change::Put((self.buffer, self.version))])
    }
}

/// Reports each of the user's saves once: before the file is written if possible, else afterwards.
#[derive(Debug, Default)]
pub struct SaveHook {
    /// The buffers whose next save by the user has already been reported.
    reported: BTreeSet<BufferId>,
}

impl SaveHook {
    /// Asks for calls of [`crate::Tool::before_put`]. Hooks with a lower `order` run first.
    pub fn register(&self, order: u32) {
        // This fails in a replay, where `after` reports every save instead.
        editor::hook_put(order, DEADLINE_MS).ok();
    }

    /// Returns the version that is about to be written. Call it in [`crate::Tool::before_put`].
    pub fn before(&mut self, buffer: BufferId) -> Result<Save> {
        self.reported.insert(buffer);
        session::buffer(buffer).map(|info| Save {
            buffer,
            version: info.version,
            path: info.name,
        })
    }

    /// Returns a save by the user that did not pass the hook. Call it for [`crate::Event::Saved`].
    pub fn after(&mut self, saved: Saved) -> Option<Save> {
        let is_new = saved.cause() == SaveCause::User && !self.reported.remove(&saved.buffer);
        is_new.then_some(Save {
            buffer: saved.buffer,
            version: saved.version,
            path: saved.path,
        })
    }
}
