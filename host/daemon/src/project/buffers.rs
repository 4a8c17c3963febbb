//! A session's buffers, as a search sees them.

use std::collections::BTreeMap;
use std::path::PathBuf;

use apex_replica::model::state::State;
use apex_replica::text::Text;

use super::protection::Protections;
use crate::storage::files::paths;

#[derive(Debug)]
pub struct Buffers {
    pub(super) protections: Protections,
    /// By the canonical paths of their files.
    pub(super) unsaved: BTreeMap<PathBuf, Text>,
}

impl Buffers {
    /// Indexes the daemon's state. `may_read` selects unsaved buffers by name. Blocks.
    pub fn of(state: &State, may_read: impl Fn(&str) -> bool) -> Self {
        let files = state.buffers().filter(|(_, it)| it.name().starts_with('/'));
        let unsaved = files
            .filter(|(id, it)| it.is_modified() && !state.is_confidential(*id))
            .filter(|(_, it)| may_read(it.name()))
            .map(|(_, it)| (paths::canonical(it.name()), it.text().clone()));
        Self {
            protections: Protections::of(state),
            unsaved: unsaved.collect(),
        }
    }
}
