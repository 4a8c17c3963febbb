//! A spool that follows a client.

use std::io;
use std::path::PathBuf;

use apex_replica::replica::client::Client;
pub use apex_ui_model::spool::HeldTexts;
use apex_ui_model::spool::Recorder;

pub use crate::client::spool::Orphan;
use crate::client::spool::SpoolFile;

/// This program's file, which is created when there is something to store.
#[derive(Debug)]
pub struct Spool {
    pub(super) file: SpoolFile,
    recorder: Recorder,
}

impl Spool {
    /// Returns a spool whose file will be in a directory.
    #[must_use]
    pub const fn new(dir: PathBuf) -> Self {
        Self {
            file: SpoolFile::new(dir),
            recorder: Recorder::new(),
        }
    }

    /// Stores what a client has that the daemon has not stored, and the queued text.
    ///
    /// # Errors
    /// The file cannot be written. That is reported once, until the daemon has stored everything.
    pub fn follow(&mut self, client: &Client, held: &HeldTexts) -> io::Result<()> {
        let Some(change) = self.recorder.follow(client, held) else {
            self.file.check();
            return Ok(());
        };
        let applied = self.file.apply(&change);
        applied.inspect_err(|_| self.recorder.suspend())
    }

    /// Removes the file, unless it holds edits that are nowhere else. Returns its path then.
    #[must_use]
    pub fn end(mut self, client: &Client, held: &HeldTexts) -> Option<PathBuf> {
        self.recorder.resume();
        drop(self.follow(client, held));
        self.file.close()
    }
}
