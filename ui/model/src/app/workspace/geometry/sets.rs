//! Sets that change by one member at a time.

use std::collections::{BTreeMap, BTreeSet};

use apex_replica::ids::WindowId;

/// Adds or removes a window.
pub(super) fn include(set: &mut BTreeSet<WindowId>, window: WindowId, is_member: bool) {
    if is_member {
        set.insert(window);
    } else {
        set.remove(&window);
    }
}

/// How often each name occurs.
#[derive(Debug, Default)]
pub(super) struct Counts(BTreeMap<String, usize>);

impl Counts {
    pub(super) fn get(&self, name: &str) -> usize {
        self.0.get(name).copied().unwrap_or(0)
    }

    pub(super) fn add(&mut self, name: &str) {
        *self.0.entry(name.into()).or_default() += 1;
    }

    pub(super) fn remove(&mut self, name: &str) {
        let count = self.0.remove(name).map_or(0, |count| count - 1);
        if count > 0 {
            self.0.insert(name.into(), count);
        }
    }
}
