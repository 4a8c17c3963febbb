//! Detects an undone Merge, after which the buffer lacks changes that are in its file.
//!
//! A merge gives two buffer settings the same value, and Undo restores only one of them.

use apex_core::ids::{BufferId, Version};
use apex_core::model::buffer::Buffer;
use apex_core::model::format::MERGE;
use apex_core::model::proposal::Change;

/// The last merge since the file was saved or reloaded.
pub(super) const LATEST: &str = "merge.latest";

/// Returns the changes to propose with a merge's edit.
pub(super) fn changes(buffer: BufferId, base: Version) -> [Change; 2] {
    let value = base.raw().to_string();
    [MERGE, LATEST].map(|key| Change::setting(buffer, base, key, Some(&value)))
}

pub(super) fn is_undone(buffer: &Buffer) -> bool {
    let latest = buffer.setting(LATEST);
    latest.is_some() && latest != buffer.setting(MERGE)
}
