//! Sets that change by one member at a time.

use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use apex_replica::ids::WindowId;
use apex_replica::model::records::Codec as _;
use apex_replica::model::records::Windows;

/// Adds or removes a window. Returns whether the set has changed.
pub(super) fn include(set: &mut BTreeSet<WindowId>, window: WindowId, is_member: bool) -> bool {
    if is_member {
        set.insert(window)
    } else {
        set.remove(&window)
    }
}

/// How often each name occurs. Adding and removing return the new count.
#[derive(Debug, Default)]
pub(super) struct Counts(BTreeMap<String, usize>);

impl Counts {
    pub(super) fn get(&self, name: &str) -> usize {
        self.0.get(name).copied().unwrap_or(0)
    }

    pub(super) fn add(&mut self, name: &str) -> usize {
        let count = self.0.entry(name.into()).or_default();
        *count += 1;
        *count
    }

    pub(super) fn remove(&mut self, name: &str) -> usize {
        let count = self.0.remove(name).map_or(0, |count| count - 1);
        if count > 0 {
            self.0.insert(name.into(), count);
        }
        count
    }
}

/// The windows that belong to a project whatever their names are. Clones share them and their
/// encoding, which is compared with the session's record after every key.
#[derive(Clone, Debug, Default)]
pub(crate) struct Guests {
    all: Rc<BTreeSet<WindowId>>,
    encoded: Rc<OnceCell<String>>,
}

impl Guests {
    pub(super) fn decode(text: &str) -> Self {
        let ids = Windows::decode(text).unwrap_or_default();
        Self {
            all: Rc::new(ids.into_iter().collect()),
            encoded: Rc::default(),
        }
    }

    pub(super) fn encode(&self) -> &str {
        let encode = || Windows::encode(self.all.iter().copied().collect());
        self.encoded.get_or_init(encode).as_str()
    }

    pub(crate) fn all(&self) -> &BTreeSet<WindowId> {
        &self.all
    }

    pub(super) fn into_all(self) -> BTreeSet<WindowId> {
        Rc::unwrap_or_clone(self.all)
    }

    pub(super) fn set(&mut self, window: WindowId, is_guest: bool) {
        if include(Rc::make_mut(&mut self.all), window, is_guest) {
            self.encoded = Rc::default();
        }
    }
}
