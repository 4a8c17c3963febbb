//! The keys that an instance waits for, and the modes of its keymaps that UIs are in.

use std::collections::BTreeMap;

use apex_replica::ids::AttachmentId;

#[derive(Debug, Default)]
pub(super) struct Input {
    /// The UI of each command that waits for a key.
    pub(super) readers: BTreeMap<u64, AttachmentId>,
    pub(super) modes: BTreeMap<AttachmentId, String>,
}
