//! The commands of shells that are running, each with the snapshot that it will be compared with.

use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

use apex_history::model::ids::SnapshotId;
use apex_history::timeline::commands::OWNING_TIME_MAX;
use apex_replica::ids::{ProcessId, TermId};
use apex_replica::small_map::SmallMap;
use tokio::time::Instant;

use crate::lock::lock;

/// Where a command runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::session) enum Runner {
    Terminal(TermId),
    Process(ProcessId),
}

#[derive(Debug)]
pub(super) struct Baseline {
    pub(super) root: PathBuf,
    pub(super) started_at: Instant,
    /// None if the project had no snapshot.
    pub(super) snapshot: Option<SnapshotId>,
    /// Whether nothing had changed between the snapshot and the start.
    pub(super) is_ready: bool,
}

/// Clones share the commands.
#[derive(Clone, Debug, Default)]
pub(super) struct Baselines(Arc<Mutex<SmallMap<Runner, Baseline>>>);

impl Baselines {
    pub(super) fn insert(&self, runner: Runner, baseline: Baseline) {
        lock(&self.0).insert(runner, baseline);
    }

    pub(super) fn remove(&self, runner: Runner) -> Option<Baseline> {
        lock(&self.0).remove(&runner)
    }

    /// Returns the oldest snapshot from which a command will account for a project's changes.
    pub(super) fn oldest(&self, root: &Path) -> Option<SnapshotId> {
        let is_owner = |baseline: &&Baseline| {
            baseline.root == root && baseline.started_at.elapsed() <= OWNING_TIME_MAX
        };
        let all = lock(&self.0);
        all.values()
            .filter(is_owner)
            .filter_map(|baseline| baseline.snapshot)
            .min()
    }
}
