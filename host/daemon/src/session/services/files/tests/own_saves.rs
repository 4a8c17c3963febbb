//! The daemon knows its own writes, even if no leader has logged them.

use std::fs;

use super::*;

impl Rig {
    /// Returns a session with a directory for its receipts, and an edited file named `a`.
    async fn editing() -> (Self, BufferId) {
        let mut rig = Self::new();
        fs::create_dir_all(rig.session_dir()).unwrap();
        let id = rig.load("a").await;
        rig.edit(id);
        (rig, id)
    }

    fn session_dir(&self) -> PathBuf {
        let session = self.ctx.authority.session().to_string();
        self.dir.join("journals").join(session)
    }

    fn receipt_count(&self) -> usize {
        fs::read_dir(self.session_dir()).unwrap().count()
    }

    /// Writes a buffer, but drops the result as a killed daemon would.
    async fn save_unlogged(&mut self, id: BufferId) {
        self.save(id);
        self.advance();
        self.events.recv().await.unwrap();
    }

    async fn recover(&mut self) {
        (self.files, self.events) = Self::service(&self.ctx, &self.dir);
        self.files.recover_saves(self.ctx.state()).await;
        self.files.journal_started(&mut self.ctx);
        self.advance();
    }

    async fn put(&mut self, id: BufferId) -> Result<(), ErrorCode> {
        self.save(id);
        self.answer().await.map(drop).map_err(|error| error.code)
    }

    fn is_modified(&self, id: BufferId) -> bool {
        self.ctx.state().buffer(id).unwrap().is_modified()
    }
}

#[tokio::test]
async fn a_restart_logs_the_last_save_and_the_next_one_works() {
    for has_typed_on in [false, true] {
        let (mut rig, id) = Rig::editing().await;
        rig.save_unlogged(id).await;
        if has_typed_on {
            rig.edit(id);
        }

        rig.recover().await;
        assert_eq!(rig.is_modified(id), has_typed_on);

        rig.edit(id);
        assert_eq!(rig.put(id).await, Ok(()));
        assert_eq!(fs::read_to_string(rig.dir.join("a")).ok(), rig.text(id));
    }
}

#[tokio::test]
async fn a_change_after_an_unlogged_save_is_noticed_even_if_it_restores_the_old_text() {
    for theirs in ["theirs\n", "old\n"] {
        let (mut rig, id) = Rig::editing().await;
        rig.save_unlogged(id).await;
        rig.write("a", theirs);

        rig.recover().await;
        rig.edit(id);
        assert_eq!(rig.put(id).await, Err(ErrorCode::ChangedOnDisk));
    }
}

#[tokio::test]
async fn an_interrupted_save_counts_only_if_it_has_reached_the_file() {
    for (on_disk, is_modified, next_save) in [
        ("new old\n", false, Ok(())),
        ("old\n", true, Ok(())),
        ("theirs\n", true, Err(ErrorCode::ChangedOnDisk)),
    ] {
        let (mut rig, id) = Rig::editing().await;
        rig.save_unlogged(id).await;
        let receipt = rig.session_dir().join(format!("save-{id}"));
        fs::rename(&receipt, receipt.with_extension("new")).unwrap();
        rig.write("a", on_disk);

        rig.recover().await;
        assert_eq!(rig.is_modified(id), is_modified, "{on_disk}");

        rig.edit(id);
        assert_eq!(rig.put(id).await, next_save, "{on_disk}");
    }
}

#[tokio::test]
async fn a_receipt_is_void_after_a_reload() {
    let (mut rig, id) = Rig::editing().await;
    rig.put(id).await.unwrap();
    rig.write("a", "theirs\n");
    rig.send(FileRequest::Reload(id));
    rig.answer().await.unwrap();
    rig.write("a", "new old\n");

    rig.recover().await;
    assert_eq!(rig.receipt_count(), 0);
    assert_eq!(rig.put(id).await, Err(ErrorCode::ChangedOnDisk));
}

#[tokio::test]
async fn an_unlogged_save_of_a_merge_is_recovered() {
    let (mut rig, id) = Rig::editing().await;
    rig.write("a", "theirs\n");
    rig.send(FileRequest::History(HistoryRequest::Merge(id)));
    rig.answer().await.unwrap();
    rig.save_unlogged(id).await;

    rig.recover().await;
    assert!(!rig.is_modified(id));
}

#[tokio::test]
async fn a_save_whose_edits_the_journal_has_lost_stays_guarded() {
    let (mut rig, id) = Rig::editing().await;
    let journaled = rig.ctx.state().clone();
    rig.edit(id);
    rig.save_unlogged(id).await;

    assert_eq!(Receipts::new(rig.session_dir()).recover(&journaled), []);
    assert_eq!(rig.receipt_count(), 0);
}

#[tokio::test]
async fn a_private_save_leaves_no_receipt_but_can_be_repeated() {
    let (mut rig, id) = Rig::editing().await;
    rig.ctx.authority.node_mut().make_private(id).unwrap();
    rig.save_unlogged(id).await;
    assert_eq!(rig.receipt_count(), 0);

    rig.recover().await;
    assert_eq!(rig.put(id).await, Ok(()));
}

#[tokio::test]
async fn a_file_that_is_renamed_before_its_save_is_logged_can_be_saved_again() {
    let (mut rig, id) = Rig::editing().await;
    // This leader never answers, so the daemon's proposals wait until it is detached.
    let ui = rig.ctx.attach(2, AttachmentKind::Ui);
    rig.put(id).await.unwrap();

    let [from, to] = ["a", "b"].map(|name| rig.dir.join(name).to_str().unwrap().to_owned());
    rig.send(FileRequest::Rename(from, to));
    rig.advance();
    let mut has_proposed = false;
    while !has_proposed {
        let event = rig.events.recv().await.unwrap();
        has_proposed = matches!(*event.0, Work::Worker(worker::Event::Propose(..)));
        rig.files.event(&mut rig.ctx, event);
    }
    rig.disconnect(&ui, 2 * GRACE_UI_MS);
    rig.answer().await.unwrap();

    rig.edit(id);
    assert_eq!(rig.put(id).await, Ok(()));
}
