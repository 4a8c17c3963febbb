//! The quarantine directory, where damaged files stay until the user deletes them.
//!
//! Each subdirectory holds one set of files and a `report.txt`. The daemon repeats the report as a
//! warning for as long as it exists. UIs add damaged spool files in the same layout.

use std::fs::{self, File};
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use apex_history::service::is_store_file;
use apex_replica::journal::{Folder as _, Source as _};
use apex_replica::sort::Sort;
use apex_replica::stored::warning::Warning;
use apex_replica::text::Text;

use super::directory::{Directory, DirectoryError};
use crate::clock;

const REPORT: &str = "report.txt";
/// The longest report that is shown, in bytes. A notice must be able to hold it.
const REPORT_LEN_MAX: u64 = 4096;

/// The quarantine directory.
#[derive(Debug)]
pub(crate) struct Quarantine(PathBuf);

/// The quarantined files of one journal.
#[derive(Debug)]
pub(crate) struct QuarantinedJournal(Directory);

impl Quarantine {
    /// Returns the quarantine that belongs to a directory of journals.
    pub(crate) fn beside(journals_dir: &Path) -> Self {
        Self(journals_dir.with_file_name("quarantine"))
    }

    /// Preserves the files of a journal. The originals stay in place. The file history is included
    /// only if its session is lost, because forgetting and `apex kill` would miss the copy.
    pub(crate) fn add(
        &self,
        journal: &Path,
        is_lost: bool,
    ) -> Result<QuarantinedJournal, DirectoryError> {
        let session = journal.file_name().unwrap_or_default().to_string_lossy();
        let mut paths = (clock::unix_seconds()..).map(|at| self.0.join(format!("{at}-{session}")));
        let path = paths.find(|path| !path.exists());
        let path = path.expect("the range is unbounded");
        let directory = Directory::open(&path)?;
        let names = Directory::at(journal).names()?.into_iter();
        for name in names.filter(|name| is_lost || !is_store_file(name)) {
            let path = path.join(&name);
            preserve(&journal.join(&name), &path)
                .map_err(|source| DirectoryError { path, source })?;
        }
        for parent in self.0.ancestors().take(2) {
            Directory::at(parent).sync_names()?;
        }
        Ok(QuarantinedJournal(directory))
    }

    /// Returns one warning for each report, oldest first.
    pub(crate) fn warnings(&self) -> Vec<String> {
        let entries = fs::read_dir(&self.0).into_iter().flatten().flatten();
        let mut dirs: Vec<PathBuf> = entries.map(|entry| entry.path()).collect();
        dirs.order();
        dirs.iter().filter_map(|dir| warning(dir).ok()).collect()
    }
}

impl QuarantinedJournal {
    /// Saves recovered text as a plain file.
    pub(crate) fn save_text(&mut self, name: &str, text: &Text) -> Result<(), DirectoryError> {
        self.0.create(name)?;
        for piece in text.byte_pieces() {
            self.0.append(name, &piece)?;
        }
        self.0.sync(name)
    }

    /// Writes the report and makes all files durable.
    pub(crate) fn finish(mut self, report: &str) -> Result<(), DirectoryError> {
        self.save_text(REPORT, &Text::from(format!("{report}\n").as_str()))?;
        self.0.sync_names()
    }
}

fn warning(dir: &Path) -> io::Result<String> {
    let mut bytes = Vec::new();
    let file = File::open(dir.join(REPORT))?;
    file.take(REPORT_LEN_MAX).read_to_end(&mut bytes)?;
    let report = String::from_utf8_lossy(&bytes);
    let (report, dir) = (report.trim_end(), dir.display());
    let warning = Warning::Quarantine.text(&format!("{report} The files are in {dir}"));
    Ok(warning.replace(char::is_control, " "))
}

/// Links a file, which needs no space, or copies it where links are not supported.
fn preserve(from: &Path, to: &Path) -> io::Result<()> {
    fs::hard_link(from, to).or_else(|_| {
        fs::copy(from, to)?;
        apex_sys::file::sync_all(&File::open(to)?)
    })
}
