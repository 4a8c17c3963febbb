//! Which buffer has which name, so that one is found without going through all of them.

use ecow::EcoString;
use rpds::RedBlackTreeSetSync;
use triomphe::Arc;

use crate::ids::BufferId;
use crate::model::buffer::Buffer;
use crate::model::entry::{BufferKind, BufferOp};
use crate::model::records::OPENED_PATH;

type Index = RedBlackTreeSetSync<(EcoString, BufferId)>;

/// The names of all buffers that can be found by them: those that are no tags. A clone shares them.
#[derive(Clone, Debug, Default)]
pub(super) struct Names(Arc<Indexes>);

#[derive(Clone, Debug, Default)]
struct Indexes {
    whole: Index,
    last_components: Index,
}

impl Names {
    /// Returns the first buffer of a name.
    pub(super) fn find(&self, name: &str) -> Option<BufferId> {
        find(&self.0.whole, name.into()).next()
    }

    pub(super) fn ending_in<'a>(
        &'a self,
        component: &str,
    ) -> impl Iterator<Item = BufferId> + use<'a> {
        find(&self.0.last_components, component.into())
    }

    /// Returns the buffers whose names are neither empty nor absolute.
    pub(super) fn relative(&self) -> impl Iterator<Item = BufferId> {
        let first = |name: &str| (EcoString::from(name), BufferId::new(0));
        // The digit zero follows the slash.
        let before = self.0.whole.range(first("\0")..first("/"));
        before
            .chain(self.0.whole.range(first("0")..))
            .map(|(_, id)| *id)
    }

    /// Takes a buffer up under the name that it has.
    pub(super) fn add(&mut self, id: BufferId, buffer: &Buffer) {
        if buffer.kind() != BufferKind::Tag {
            let indexes = Arc::make_mut(&mut self.0);
            indexes.whole.insert_mut((buffer.name().into(), id));
            for component in last_components(buffer) {
                indexes.last_components.insert_mut((component.into(), id));
            }
        }
    }

    /// Forgets a buffer under the name that it has.
    pub(super) fn remove(&mut self, id: BufferId, buffer: &Buffer) {
        let indexes = Arc::make_mut(&mut self.0);
        indexes.whole.remove_mut(&(buffer.name().into(), id));
        for component in last_components(buffer) {
            indexes.last_components.remove_mut(&(component.into(), id));
        }
    }
}

fn find(index: &Index, key: EcoString) -> impl Iterator<Item = BufferId> {
    let all = (key.clone(), BufferId::new(0))..=(key, BufferId::new(u64::MAX));
    index.range(all).map(|(_, id)| *id)
}

fn last_components(buffer: &Buffer) -> impl Iterator<Item = &str> {
    let paths = OPENED_PATH.get(buffer).into_iter().chain([buffer.name()]);
    paths.filter_map(|path| path.trim_end_matches('/').rsplit('/').next())
}

/// Returns whether an operation may change the names by which a buffer is found.
pub(super) fn may_rename(op: &BufferOp) -> bool {
    match op {
        BufferOp::Name { .. } | BufferOp::Undo { .. } | BufferOp::Redo { .. } => true,
        BufferOp::Setting { key, .. } => key == OPENED_PATH.key(),
        _ => false,
    }
}
