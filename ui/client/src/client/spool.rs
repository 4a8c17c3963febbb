//! Stores the [spool](apex_ui_model::spool) in a file.
//!
//! The file survives a kill of this program, which may truncate the last frame. Edits that stay in
//! it are synced on another thread, so that they survive a loss of power too. It is locked while
//! its program runs, and removed if the program ends with nothing in it.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Read as _, Seek as _, Write as _};
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::time::Duration;

use apex_replica::ids::{BufferId, Seq, SessionId};
use apex_sys::errors::in_directory;
use apex_sys::private;
use apex_ui_model::spool::{Change, Recording};
use tokio::task::JoinHandle;
use tokio::time::Instant;

use super::rescue::quarantine_spool;

/// A daemon that is connected confirms an edit sooner than this, and the file then needs no sync.
const SYNC_DELAY: Duration = Duration::from_millis(500);

/// This program's file, which is created when there is something to store.
#[derive(Debug)]
pub struct SpoolFile {
    dir: PathBuf,
    file: Option<(PathBuf, File)>,
    /// The length of the whole frames in the file.
    len: u64,
    /// When to sync the changes since the last sync.
    sync_due: Option<Instant>,
    syncing: Option<JoinHandle<io::Result<()>>>,
    /// Whether the file had frames at its last sync. They would return after a loss of power.
    has_synced_frames: bool,
}

impl SpoolFile {
    /// Returns a spool whose file will be in a directory.
    pub const fn new(dir: PathBuf) -> Self {
        Self {
            dir,
            file: None,
            len: 0,
            sync_due: None,
            syncing: None,
            has_synced_frames: false,
        }
    }

    /// Carries out a change in full, or not at all.
    pub(crate) fn apply(&mut self, change: &Change) -> io::Result<()> {
        let applied = match change {
            Change::Append(frames) => self.append(frames).or_else(|error| {
                self.truncate(self.len)?;
                Err(error)
            }),
            Change::Clear => self.truncate(0),
        };
        self.schedule_sync();
        applied.map_err(in_directory(&self.dir))
    }

    fn schedule_sync(&mut self) {
        if self.len == 0 && !self.has_synced_frames {
            self.sync_due = None;
        } else if self.sync_due.is_none() {
            self.sync_due = Some(Instant::now() + SYNC_DELAY);
        }
    }

    /// Waits until a sync is due, and until another thread has made it. Safe to cancel.
    pub(crate) async fn sync_when_due(&mut self) -> io::Result<()> {
        let syncing = match (&mut self.syncing, self.sync_due) {
            (Some(syncing), _) => syncing,
            (None, None) => return std::future::pending().await,
            (None, Some(due)) => {
                tokio::time::sleep_until(due).await;
                let job = self.sync_job();
                self.syncing.insert(tokio::task::spawn_blocking(job))
            }
        };

        let finished = syncing.await;
        self.syncing = None;
        finished?
    }

    /// Syncs on this thread, if that is needed.
    pub(crate) fn sync_now(&mut self) -> io::Result<()> {
        if self.sync_due.is_none() && self.syncing.is_none() {
            return Ok(());
        }
        self.sync_job()()
    }

    /// Returns the work that puts the changes so far on the disk, and counts them as synced.
    fn sync_job(&mut self) -> impl FnOnce() -> io::Result<()> + use<> {
        self.sync_due = None;
        self.has_synced_frames = self.len > 0;

        let file = self.file.as_ref().map(|(_, file)| file.try_clone());
        let dir = self.dir.clone();
        move || {
            let Some(file) = file else {
                return Ok(());
            };
            let synced = file.and_then(|file| apex_sys::file::sync_data(&file));
            // The file's name is in its directory, which some file systems cannot sync.
            drop(File::open(&dir).and_then(|dir| apex_sys::file::sync_all(&dir)));
            synced.map_err(in_directory(&dir))
        }
    }

    fn append(&mut self, frames: &[u8]) -> io::Result<()> {
        self.restore()?;
        let (_, file) = match &mut self.file {
            Some(file) => file,
            file => file.insert(create(&self.dir)?),
        };
        file.write_all(frames)?;
        self.len += frames.len() as u64;
        Ok(())
    }

    fn truncate(&mut self, len: u64) -> io::Result<()> {
        if let Some((_, file)) = &self.file {
            file.set_len(len)?;
        }
        self.len = len;
        Ok(())
    }

    /// Copies the file to a new one if it was removed, since it is still open.
    fn restore(&mut self) -> io::Result<()> {
        if let Some((_, old)) = &mut self.file
            && old.metadata().is_ok_and(|metadata| metadata.nlink() == 0)
        {
            let (mut frames, (path, mut new)) = (Vec::new(), create(&self.dir)?);
            old.rewind()?;
            old.read_to_end(&mut frames)?;
            new.write_all(&frames)
                .inspect_err(|_| drop(fs::remove_file(&path)))?;
            self.file = Some((path, new));
            self.schedule_sync();
        }
        Ok(())
    }

    /// Makes sure that edits are still on the disk. The next write reports a failure.
    pub(crate) fn check(&mut self) {
        if self.len > 0 {
            drop(self.restore());
        }
    }

    /// Removes the file, unless it holds edits that are nowhere else. Returns its path then.
    pub(crate) fn close(mut self) -> Option<PathBuf> {
        self.check();
        // After a failure, the file is still the best copy.
        drop(self.sync_now());

        let (path, _lock) = self.file?;
        if self.len == 0 {
            // If it cannot be removed, it is at least empty.
            fs::remove_file(&path).ok();
            return None;
        }
        Some(path)
    }
}

/// Makes a file that nobody finds before it is locked.
fn create(dir: &Path) -> io::Result<(PathBuf, File)> {
    private::create_dir(dir)?;
    let name = uuid::Uuid::new_v4().to_string();
    let (hidden, path) = (dir.join(format!(".{name}")), dir.join(name));
    let file = private::options()
        .read(true)
        .append(true)
        .create_new(true)
        .open(&hidden)?;
    file.try_lock()?;
    fs::rename(hidden, &path)?;
    Ok((path, file))
}

/// A file that a program left behind; locked, so that one screen alone shows what is in it.
#[derive(Debug)]
pub struct Orphan {
    path: PathBuf,
    _lock: File,
    /// The decoded contents.
    pub recording: Recording,
}

impl Orphan {
    /// Returns the files of programs that ended before the daemon kept all of them, in order of
    /// their names, and words about each that cannot be read.
    #[must_use]
    pub fn find(dir: &Path) -> (Vec<Self>, Vec<String>) {
        let entries = match fs::read_dir(dir) {
            Ok(entries) => entries.flatten(),
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Default::default(),
            Err(error) => {
                let dir = dir.display();
                let warning = format!("cannot look for recovery files in {dir}: {error}");
                return (Vec::new(), vec![warning]);
            }
        };
        let is_hidden = |path: &PathBuf| {
            let name = path.file_name().unwrap_or_default();
            name.as_encoded_bytes().starts_with(b".")
        };
        let paths = entries.map(|entry| entry.path());
        let mut paths: Vec<PathBuf> = paths.filter(|path| !is_hidden(path)).collect();
        paths.sort();
        let (mut orphans, mut words) = (Vec::new(), Vec::new());
        for path in paths {
            match Self::open(&path, &mut words) {
                Ok(orphan) => orphans.extend(orphan),
                Err(error) => {
                    let path = path.display();
                    words.push(format!("recovery file {path} cannot be read: {error}"));
                }
            }
        }
        (orphans, words)
    }

    /// Returns none while the file's program lives, or another screen has it.
    fn open(path: &Path, warnings: &mut Vec<String>) -> io::Result<Option<Self>> {
        let mut file = File::open(path)?;
        if file.try_lock().is_err() {
            return Ok(None);
        }
        let mut bytes = Vec::new();
        file.read_to_end(&mut bytes)?;
        let recording = Recording::decode(&bytes);
        if recording.is_damaged() {
            warnings.push(quarantine_spool(path, &bytes)?);
        }
        Ok(Some(Self {
            path: path.to_owned(),
            _lock: file,
            recording,
        }))
    }

    /// Returns the session that it is of; none when nothing is in it.
    #[must_use]
    pub fn session(&self) -> Option<SessionId> {
        self.recording.session()
    }

    /// Returns each buffer with the first and the last of its entries, as far as they are in a log.
    #[must_use]
    pub fn buffers(&self) -> BTreeMap<BufferId, (Seq, Seq)> {
        self.recording.buffers()
    }

    /// Forgets an entry that the daemon has.
    pub fn forget(&mut self, buffer: BufferId, entry: &[u8]) {
        self.recording.forget(buffer, entry);
    }

    /// Returns what was typed in the entries that are left, with the name of each text.
    #[must_use]
    pub fn typed(&self) -> Vec<(String, String)> {
        self.recording.typed()
    }

    /// Removes the file: all of it is somewhere else.
    ///
    /// # Errors
    /// The system refuses.
    pub fn remove(self) -> io::Result<()> {
        fs::remove_file(&self.path).map_err(in_directory(self.path.parent().unwrap_or(&self.path)))
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt as _;

    use apex_replica::ids::Epoch;
    use apex_replica::model::entry::{BufferOp, Entry, Op};
    use apex_replica::stored::encode_entry;
    use apex_ui_model::spool::Frame;

    use super::*;
    use crate::link::scratch::Scratch;

    fn frame(seq: u64) -> Frame {
        Frame {
            session: SessionId(uuid::Uuid::from_u128(1)),
            buffer: BufferId::new(7),
            name: "/t/f".into(),
            seq: Seq::new(seq),
            entry: encode_entry(&Entry {
                seq: Seq::new(1),
                attachment: apex_replica::ids::SERVER,
                epoch: Epoch::default(),
                origin: None,
                op: Op::Buffer(BufferOp::Load { text: "x".into() }),
            }),
        }
    }

    #[test]
    fn a_removed_file_comes_back_whole_and_an_empty_one_goes() {
        let scratch = Scratch::new();
        let dir = scratch.path().join("spool");
        let mut spool = SpoolFile::new(dir.clone());
        assert!(!dir.exists());
        for frames in ["a", "b"] {
            spool.apply(&Change::Append(frames.into())).unwrap();
            fs::remove_dir_all(&dir).unwrap();
        }
        assert_eq!(fs::read(spool.close().unwrap()).unwrap(), b"ab");
        let mut spool = SpoolFile::new(dir.clone());
        spool.apply(&Change::Append("c".into())).unwrap();
        spool.apply(&Change::Clear).unwrap();
        assert_eq!(spool.close(), None);
        assert_eq!(fs::read_dir(&dir).unwrap().count(), 1);
    }

    /// Returns how many syncs follow if nothing more is written.
    async fn sync_count(spool: &mut SpoolFile) -> usize {
        let mut count = 0;
        while let Ok(synced) = tokio::time::timeout(SYNC_DELAY * 2, spool.sync_when_due()).await {
            synced.unwrap();
            count += 1;
        }
        count
    }

    #[tokio::test(start_paused = true)]
    async fn only_edits_that_stay_unconfirmed_are_synced_and_so_is_their_removal() {
        let scratch = Scratch::new();
        let mut spool = SpoolFile::new(scratch.path().join("spool"));
        let key = Change::Append("a".into());

        for (changes, expected) in [
            (&[&key, &Change::Clear][..], 0),
            (&[&key, &key, &key], 1),
            (&[&key], 1),
            (&[&Change::Clear], 1),
            (&[&key, &Change::Clear], 0),
        ] {
            for change in changes {
                spool.apply(change).unwrap();
            }
            assert_eq!(sync_count(&mut spool).await, expected, "{changes:?}");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn steady_typing_does_not_put_a_sync_off() {
        let scratch = Scratch::new();
        let mut spool = SpoolFile::new(scratch.path().join("spool"));
        spool.apply(&Change::Append("a".into())).unwrap();
        let due = spool.sync_due;

        tokio::time::advance(SYNC_DELAY / 2).await;
        spool.apply(&Change::Append("b".into())).unwrap();
        assert_eq!(spool.sync_due, due);
    }

    #[test]
    fn locked_files_are_skipped_and_damaged_ones_are_salvaged_and_quarantined() {
        let scratch = Scratch::new();
        let dir = scratch.path().join("spool");
        assert!(Orphan::find(&dir).0.is_empty());
        let mut written = Vec::new();
        for (number, end) in ["", "cut", "no frame\0"].iter().enumerate() {
            let (path, mut file) = create(&dir).unwrap();
            let whole = frame(number as u64).encode();
            file.write_all(&[&whole, end.as_bytes()].concat()).unwrap();
            let mode = |path: &Path| path.metadata().unwrap().permissions().mode() & 0o777;
            assert_eq!((mode(&path), mode(&dir)), (0o600, 0o700));
            written.push((path, file));
        }
        let (orphans, words) = Orphan::find(&dir);
        assert!(orphans.is_empty() && words.is_empty(), "all are locked");
        // Closing is not enough while another test's child process is between fork and exec.
        for (_, file) in &written {
            file.unlock().unwrap();
        }
        let paths: Vec<PathBuf> = written.into_iter().map(|(path, _)| path).collect();
        let (mut orphans, words) = Orphan::find(&dir);
        orphans.sort_by_key(Orphan::buffers);
        for (orphan, seq) in orphans.iter().zip((0..3).map(Seq::new)) {
            assert_eq!(orphan.buffers(), [(BufferId::new(7), (seq, seq))].into());
        }
        assert_eq!(orphans.len(), 3);
        let [warning] = &words[..] else {
            panic!("{words:?}")
        };
        let copy = Path::new(warning.rsplit_once("is in ").unwrap().1).join("spool");
        assert_eq!(fs::read(copy).unwrap(), fs::read(&paths[2]).unwrap());
        let (others, _) = Orphan::find(&dir);
        assert!(others.is_empty(), "another screen has them");
        for mut orphan in orphans {
            orphan.forget(BufferId::new(7), &frame(0).entry);
            assert!(orphan.buffers().is_empty());
            orphan.remove().unwrap();
        }
        assert_eq!(fs::read_dir(&dir).unwrap().count(), 0);
    }
}
