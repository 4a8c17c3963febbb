//! The unsaved and private buffers of a session, by the canonical paths of their files.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use apex_replica::model::state::State;
use apex_replica::text::Text;

use crate::storage::files::{name_of, paths};

#[derive(Debug)]
pub struct Buffers {
    state: State,
    private: BTreeSet<PathBuf>,
    pub(super) unsaved: BTreeMap<PathBuf, Text>,
}

impl Buffers {
    /// Indexes the daemon's state. `may_read` selects unsaved buffers by name. Blocks.
    pub fn of(state: &State, may_read: impl Fn(&str) -> bool) -> Self {
        let (mut private, mut unsaved) = (BTreeSet::new(), BTreeMap::new());
        for (_, buffer) in state
            .buffers()
            .filter(|(_, buffer)| buffer.name().starts_with('/'))
        {
            if buffer.is_private() {
                private.insert(paths::canonical(buffer.name()));
            } else if buffer.is_modified() && may_read(buffer.name()) {
                unsaved.insert(paths::canonical(buffer.name()), buffer.text().clone());
            }
        }
        Self {
            state: state.clone(),
            private,
            unsaved,
        }
    }

    /// Returns whether a file is open privately or matches a private pattern.
    pub fn is_private(&self, canonical: &Path) -> bool {
        self.private.contains(canonical) || paths::is_private(&self.state, &name_of(canonical))
    }
}
