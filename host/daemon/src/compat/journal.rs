//! The released `journal` module.

use std::path::Path;

use apex_history::service::History;
use apex_replica::journal::Checkpoint;
use tokio::sync::oneshot;

use self::directory::{Directory, DirectoryError, Held};
use crate::mailbox::Mailbox;
pub use crate::storage::journal::writer::{
    FilesResult as Holding, JournalWriter as Keeper, Progress,
};
pub use crate::storage::journal::{DiskJournalError as KeepError, GONE, list, lock, remove};

/// A journal's directory on disk.
pub mod directory {
    pub use crate::storage::journal::directory::{Directory, DirectoryError, OpenFiles as Held};
}

#[doc(hidden)]
impl Directory {
    pub fn hold(&self) -> Result<Held, DirectoryError> {
        self.open_files()
    }
}

#[doc(hidden)]
impl Keeper {
    pub fn begin(dir: &Path, number: u64, checkpoint: Checkpoint) -> std::io::Result<Self> {
        let signal = Mailbox::new(|()| true);
        Self::start(dir, number, checkpoint, signal, History::default())
    }

    pub fn hold(&self) -> oneshot::Receiver<Holding> {
        self.open_files()
    }

    #[must_use]
    pub fn has_progress(&self) -> bool {
        !self.reports.is_empty()
    }

    pub async fn progress(&mut self) -> Progress {
        // A thread that has exited has already reported that.
        let Some(first) = self.reports.recv().await else {
            return std::future::pending().await;
        };
        self.len = first.len;
        self.take_progress().unwrap_or(first)
    }

    pub async fn end(self) -> bool {
        self.close(None).await
    }
}

#[cfg(test)]
mod tests {
    use apex_replica::ids::{Incarnation, SessionId};
    use apex_replica::replica::authority::{Authority, Genesis};

    use super::*;
    use crate::storage::disk::testing::TempDir;

    #[tokio::test]
    async fn a_keeper_reports_its_checkpoint_which_can_be_read_back() {
        let (dir, id) = (TempDir::new(), uuid::Uuid::new_v4());
        let mut authority = Authority::new(Genesis {
            session: SessionId(id),
            incarnation: Incarnation(id),
            label: "old".into(),
            limits: apex_replica::model::entry::ApplyLimits::default(),
        });
        let checkpoint = authority.begin_journal();
        let upto = checkpoint.upto;
        let mut keeper = Keeper::begin(dir.path(), 1, checkpoint).unwrap();
        keeper.hold().await.unwrap().unwrap();
        assert!(keeper.has_progress());
        let progress = keeper.progress().await;
        assert_eq!(
            (progress.marks.synced, progress.len),
            (upto, keeper.file_len())
        );
        assert!(keeper.end().await);
        let found = apex_replica::journal::salvage(&Directory::at(dir.path())).unwrap();
        assert_eq!(found.prefix.unwrap().checkpoint.session.0, id);
    }
}
