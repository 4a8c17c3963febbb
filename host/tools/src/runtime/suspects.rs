//! Finds the file on which a package's grammar has crashed or hung, so that only that one suffers.

use std::collections::BTreeSet;
use std::sync::Mutex;

use apex_daemon::lock::lock;
use apex_replica::ids::BufferId;

#[derive(Debug, Default)]
pub(super) struct Suspects {
    /// The buffer that the current call has looked up last. The engine does so before it parses.
    latest: Mutex<Option<BufferId>>,
    avoided: Mutex<BTreeSet<BufferId>>,
}

impl Suspects {
    pub(super) fn examine(&self, buffer: Option<BufferId>) {
        *lock(&self.latest) = buffer;
    }

    /// Blames a crash on the latest buffer and returns that, unless it is being avoided already.
    pub(super) fn blame(&self) -> Option<BufferId> {
        let latest = lock(&self.latest).take()?;
        lock(&self.avoided).insert(latest).then_some(latest)
    }

    pub(super) fn is_avoided(&self, buffer: BufferId) -> bool {
        lock(&self.avoided).contains(&buffer)
    }
}
