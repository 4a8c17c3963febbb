//! The journals on disk: one directory for each session, and a lock over all of them.

pub mod directory;
pub(crate) mod quarantine;
pub(crate) mod restore;
mod stranded;
pub mod writer;

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

use apex_replica::journal::JournalError;
use apex_sys::private;
use tokio::sync::oneshot;

use self::directory::DirectoryError;
use super::disk;

/// The extension of a journal that is being removed.
pub const GONE: &str = "gone";
/// The name of the lock file in the directory of journals.
pub(crate) const LOCK: &str = "lock";
/// How long to wait for another daemon to exit.
const LOCK_WAIT: Duration = Duration::from_secs(5);

/// Why a journal on disk cannot be read or written.
pub(crate) type DiskJournalError = JournalError<DirectoryError>;

/// Returns the journals in a directory, and finishes interrupted removals.
#[must_use]
pub fn list(dir: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(dir).into_iter().flatten().flatten();
    let paths = entries.map(|entry| entry.path());
    let (gone, others): (Vec<_>, Vec<_>) =
        paths.partition(|path| path.extension() == Some(GONE.as_ref()));
    for path in gone {
        if let Err(error) = fs::remove_dir_all(&path) {
            tracing::error!("cannot remove {}: {error}", path.display());
        }
    }
    others.into_iter().filter(|path| path.is_dir()).collect()
}

/// Removes a journal. It is renamed first, so that a crash cannot bring part of it back.
pub fn remove(dir: &Path) {
    let gone = dir.with_extension(GONE);
    if let Err(error) = fs::rename(dir, &gone).and_then(|()| fs::remove_dir_all(&gone)) {
        tracing::error!("cannot remove {}: {error}", dir.display());
    }
}

/// Locks the journals until the returned file is closed. Waits for a daemon that is exiting.
///
/// # Errors
/// Another daemon holds the lock, or the directory cannot be created.
pub async fn lock(dir: &Path) -> io::Result<File> {
    let mut options = private::options();
    options.create(true).truncate(false).write(true);
    let opened = private::create_dir(dir).and_then(|()| options.open(dir.join(LOCK)));
    let file = opened.map_err(|source| {
        let kind = source.kind();
        let error = disk::system("store sessions in", dir)(source);
        io::Error::new(kind, format!("{error}; fix that, or set XDG_STATE_HOME"))
    })?;
    if file.try_lock().is_ok() {
        return Ok(file);
    }
    let (reply, locked) = oneshot::channel();
    // Not a blocking task: it may never finish, and the runtime would wait for it at the exit.
    let thread = std::thread::Builder::new().name("lock".into());
    thread.spawn(move || drop(reply.send(file.lock().map(|()| file))))?;
    match tokio::time::timeout(LOCK_WAIT, locked).await {
        Ok(Ok(locked)) => locked,
        Ok(Err(_)) | Err(_) => Err(io::Error::other(format!(
            "another apexd has the sessions in {}; stop it, or set XDG_STATE_HOME",
            dir.display()
        ))),
    }
}
