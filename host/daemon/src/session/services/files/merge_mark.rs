//! Detects an undone Merge, after which the buffer lacks changes that are in its file.
//!
//! A merge gives two buffer settings the same value, and Undo restores only one of them.

use apex_replica::ids::{BufferId, Version};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::proposal::Change;
use apex_replica::model::records::{LATEST_MERGE, MERGE};

/// Returns the changes to propose with a merge's edit.
pub(super) fn changes(buffer: BufferId, base: Version) -> [Change; 2] {
    [MERGE, LATEST_MERGE].map(|record| Change::Set(buffer, record.set(base)))
}

pub(super) fn is_undone(buffer: &Buffer) -> bool {
    let latest = LATEST_MERGE.get(buffer);
    latest.is_some() && latest != MERGE.get(buffer)
}
