use std::fs;
use std::path::PathBuf;

use apex_replica::model::entry::SaveCause;

use super::*;
use crate::runtime::testing::Script;
use crate::testing::TempDir;

const BUFFER: BufferId = BufferId::new(7);

/// A buffer that was read from a file containing `old`.
struct Open {
    dir: TempDir,
    path: PathBuf,
    script: Script,
    known: KnownFiles,
    files: Files,
}

impl Open {
    async fn new(watcher: Watcher<BufferId>) -> Self {
        let dir = TempDir::new();
        let path = dir.path().join("a");
        fs::write(&path, "old").unwrap();
        let mut script = Script::new();
        script.buffer(BUFFER.raw(), &files::name_of(&path), "old");
        script.save(BUFFER.raw(), SaveCause::Load, listing_digest("old"));
        let mut files = Files {
            watcher,
            ..Files::default()
        };
        files.follow(&script.state);
        let mut open = Self {
            dir,
            path,
            script,
            known: KnownFiles::default(),
            files,
        };
        assert_eq!(open.next_check().await, None);
        open
    }

    async fn next_check(&mut self) -> Option<Status> {
        let due = tokio::time::timeout(Duration::from_secs(60), self.files.wait());
        due.await.expect("a check is scheduled");
        let mut changed = self.files.changed(&self.script.state, &self.known).await;
        changed.pop().map(|changed| changed.status)
    }
}

#[tokio::test]
async fn a_write_by_apex_is_not_reported_before_it_reaches_the_log() {
    let mut open = Open::new(Watcher::default()).await;
    open.known.begin_write(BUFFER);
    fs::write(&open.path, "new").unwrap();
    assert_eq!(open.next_check().await, None);
    let written = Known {
        digest: listing_digest("new"),
        stamp: None,
    };
    open.known
        .insert(BUFFER, files::name_of(&open.path), written);
    open.known.end_write(BUFFER);
    assert_eq!(open.next_check().await, None);
    fs::write(&open.path, "from another program").unwrap();
    assert_eq!(open.next_check().await, Some(Status::Differs));
}

#[tokio::test]
async fn a_file_that_changes_back_during_a_reload_is_reported_after_it() {
    let mut open = Open::new(Watcher::default()).await;
    let (name, known) = (files::name_of(&open.path), open.known.clone());
    let record = |text| {
        let digest = listing_digest(text);
        let stamp = None;
        known.insert(BUFFER, name.clone(), Known { digest, stamp });
    };
    record("old");

    open.script
        .save(BUFFER.raw(), SaveCause::Load, listing_digest("new"));
    open.files.follow(&open.script.state);
    assert_eq!(open.next_check().await, None);

    record("new");
    assert_eq!(open.next_check().await, Some(Status::Differs));
}

#[tokio::test]
async fn a_report_is_repeated_until_the_file_is_reloaded_or_restored() {
    let mut open = Open::new(Watcher::default()).await;
    fs::write(&open.path, "new").unwrap();
    assert_eq!(open.next_check().await, Some(Status::Differs));
    assert_eq!(open.next_check().await, Some(Status::Differs));
    fs::remove_file(&open.path).unwrap();
    assert_eq!(open.next_check().await, Some(Status::Missing));
    fs::write(&open.path, "old").unwrap();
    assert_eq!(open.next_check().await, Some(Status::Restored));
    assert!(open.files.due.is_empty());
    assert_eq!(open.files.take_warning(), None);
}

#[tokio::test]
#[cfg_attr(target_os = "macos", ignore = "needs inotify")]
async fn a_change_is_found_after_the_event_queue_overflows() {
    let mut open = Open::new(Watcher::default()).await;
    let limit = fs::read_to_string("/proc/sys/fs/inotify/max_queued_events").unwrap();
    let [one, other] = ["x", "y"].map(|name| open.dir.path().join(name));
    fs::write(&one, "").unwrap();
    for _ in 0..=limit.trim().parse::<u64>().unwrap() / 4 {
        fs::rename(&one, &other).unwrap();
        fs::rename(&other, &one).unwrap();
    }
    fs::write(&open.path, "new").unwrap();
    assert_eq!(open.next_check().await, Some(Status::Differs));
}

#[tokio::test]
async fn without_inotify_files_are_polled_and_the_user_is_warned_once() {
    let mut open = Open::new(Watcher::exhausted()).await;
    assert_eq!(open.files.take_warning(), Some(LIMIT_WARNING));
    fs::write(&open.path, "longer").unwrap();
    assert_eq!(open.next_check().await, Some(Status::Differs));
    assert_eq!(open.files.take_warning(), None);
}
