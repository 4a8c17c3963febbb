//! A UI's memory of undone groups. Any edit ends a buffer's redo history, but another UI's edit
//! must not end this UI's.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use crate::ids::{BufferId, GroupId};
use crate::model::buffer::Buffer;
use crate::model::buffer::timeline::Branch;

const BRANCH_COUNT_MAX: usize = 32;
/// A larger branch is forgotten once a newer one exists.
const BRANCH_LEN_MAX: u64 = 1 << 20;

/// The branches of each buffer, oldest first.
#[derive(Clone, Debug, Default)]
pub(in crate::replica) struct Branches(BTreeMap<BufferId, Vec<Branch>>);

impl Branches {
    /// Notes that a group was popped or restored.
    pub(super) fn note(&mut self, id: BufferId, buffer: &Buffer, group: GroupId) {
        let branches = self.0.entry(id).or_default();
        let current = buffer.branch();
        let tip = current.as_ref().map_or(Some(group), Branch::tip);
        if branches.pop_if(|last| last.tip() == tip).is_none() {
            branches.pop_if(|last| last.len_bytes() > BRANCH_LEN_MAX);
        }
        branches.extend(current);
        if branches.len() > BRANCH_COUNT_MAX {
            branches.remove(0);
        }
    }

    pub(super) fn forget(&mut self, id: BufferId) {
        self.0.remove(&id);
    }

    /// Returns a buffer's branches, including the one that it can still redo by itself.
    pub(in crate::replica) fn of(&self, id: BufferId, buffer: &Buffer) -> Vec<Branch> {
        let mut branches = self.0.get(&id).cloned().unwrap_or_default();
        if let Some(current) = buffer.branch() {
            branches.pop_if(|last| last.tip() == current.tip());
            branches.push(current);
        }
        branches
    }
}
