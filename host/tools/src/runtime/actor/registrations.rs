//! Maps the tool's own numbers for its notices or rules to the ids that the session assigns.
//!
//! A reply says that a request was accepted, and an entry has the id. Both arrive in the order of
//! the requests, so the nth accepted number belongs to the nth id.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use apex_replica::ids::RequestId;
use apex_replica::limits::NOTICE_COUNT_MAX;

#[derive(Debug, Default)]
pub(super) struct Registrations<Id> {
    requested: BTreeMap<RequestId, u64>,
    accepted: VecDeque<u64>,
    assigned: VecDeque<Id>,
    ids: BTreeMap<u64, Id>,
    /// The numbers to remove as soon as their ids are known.
    removed: BTreeSet<u64>,
}

impl<Id> Registrations<Id> {
    pub(super) fn is_empty(&self) -> bool {
        self.requested.is_empty() && self.accepted.is_empty() && self.ids.is_empty()
    }

    pub(super) fn requested(&mut self, request: RequestId, number: u64) {
        self.requested.insert(request, number);
    }

    /// Handles any reply, including those to other requests.
    pub(super) fn replied(&mut self, request: RequestId, is_accepted: bool) {
        let number = self.requested.remove(&request);
        self.accepted.extend(number.filter(|_| is_accepted));
    }

    pub(super) fn assigned(&mut self, id: Id) {
        self.assigned.push_back(id);
    }

    pub(super) fn remove(&mut self, number: u64) {
        self.removed.insert(number);
        // A tool can pass numbers that it was never given.
        if self.removed.len() > NOTICE_COUNT_MAX {
            self.removed.pop_first();
        }
    }

    pub(super) fn remove_all(&mut self) {
        let unpaired = self.requested.values().chain(&self.accepted);
        self.removed.extend(unpaired.chain(self.ids.keys()));
    }

    /// Pairs numbers with ids, and returns the ids that the session must now remove.
    pub(super) fn take_removals(&mut self) -> Vec<Id> {
        let count = self.accepted.len().min(self.assigned.len());
        let numbers = self.accepted.drain(..count);
        self.ids.extend(numbers.zip(self.assigned.drain(..count)));
        if self.ids.len() > NOTICE_COUNT_MAX {
            self.ids.pop_first();
        }
        let is_removed = |number: &u64, _: &mut Id| self.removed.remove(number);
        let removals = self.ids.extract_if(.., is_removed);
        removals.map(|(_, id)| id).collect()
    }
}
