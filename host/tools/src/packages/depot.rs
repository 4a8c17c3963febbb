//! The directory with one package's downloads: its grammars and its programs.
//!
//! 1. Each part has a directory that is named after its pinned versions, so a new version never
//!    touches the old one. A mark in it says that it is complete.
//! 2. Tools find programs through the links in `bin`, which change only after a success.
//! 3. [`set_up`] runs in a process of its own, so the daemon itself downloads nothing.

mod grammars;
mod programs;

use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use apex_sys::private;

pub(crate) use self::programs::is_lacking;
use super::data::Data;
use super::grammar::{self, Archive};
use super::package::Package;
use super::watch;
use crate::limits;
use crate::log::visible;

const BIN: &str = "bin";
const LOG: &str = "install.log";
/// Has the hash of the version for which everything was installed.
const READY: &str = "ready";
/// The mark in the directory of a part.
const COMPLETE: &str = ".complete";

#[derive(Clone, Debug)]
pub(crate) struct Depot(PathBuf);

impl Depot {
    pub(crate) const fn new(directory: PathBuf) -> Self {
        Self(directory)
    }

    pub(crate) fn directory(&self) -> &Path {
        &self.0
    }

    /// Returns the directory of the links to its programs.
    pub(crate) fn bin(&self) -> PathBuf {
        self.0.join(BIN)
    }

    /// Returns the directory into which an archive is unpacked.
    pub(crate) fn of_archive(&self, archive: &Archive) -> PathBuf {
        self.0.join(archive.directory_name())
    }

    /// Returns whether [`set_up`] has nothing left to do for a version.
    pub(crate) fn is_ready(&self, package: &Package) -> bool {
        let is_marked =
            || fs::read(self.0.join(READY)).is_ok_and(|it| it == package.sha256.as_bytes());
        !package.manifest.data.needs_downloads() || is_marked()
    }

    pub(crate) fn has_grammars(&self, data: &Data) -> bool {
        archives(data).all(|archive| is_complete(&self.of_archive(archive)))
    }

    /// Downloads the grammars that it lacks.
    pub(crate) fn fetch_grammars(
        &self,
        data: &Data,
        progress: &dyn Fn(&str),
    ) -> Result<(), String> {
        for archive in archives(data) {
            let title = archive.title();
            let fetch = |directory: &Path| {
                progress(&format!("downloading {title}"));
                grammars::fetch(archive, directory)
            };
            make_part(&self.of_archive(archive), fetch)
                .map_err(|why| format!("cannot download {title}: {why}"))?;
        }
        Ok(())
    }

    /// Makes other installations into the directory wait until the returned file is closed.
    fn lock(&self) -> io::Result<File> {
        private::create_dir(&self.bin())?;
        let directory = File::open(&self.0)?;
        directory.lock().map(|()| directory)
    }

    /// Deletes the programs of other versions. Grammars stay, for a version that is restored.
    fn keep_only(&self, data: &Data) -> io::Result<()> {
        for entry in self.0.read_dir()? {
            let (path, name) = entry.map(|it| (it.path(), it.file_name()))?;
            let is_used = name == BIN
                || name
                    .to_string_lossy()
                    .starts_with(grammar::DIRECTORY_PREFIX)
                || data.installs.iter().any(|it| name == *it.directory_name());
            if path.is_dir() && !is_used {
                fs::remove_dir_all(path)?;
            }
        }
        for entry in self.bin().read_dir()? {
            let entry = entry?;
            let mut programs = data.installs.iter().flat_map(|it| &it.programs);
            if programs.all(|program| entry.file_name() != **program) {
                fs::remove_file(entry.path())?;
            }
        }
        Ok(())
    }
}

/// Fails if the downloaded grammars of a package cannot be used.
pub(crate) type GrammarCheck<'a> = &'a dyn Fn(&Package, &Depot) -> Result<(), String>;

/// Installs what the package with this file and hash needs, and prints a line for each step.
///
/// # Errors
/// The first failure and its remedy, as one printable line. The other parts are still installed.
pub(crate) fn set_up(
    file: &Path,
    sha256: &str,
    directory: &Path,
    check: GrammarCheck<'_>,
) -> Result<(), String> {
    let run = || {
        let package = Package::of(&watch::read(file)?)?;
        if package.sha256 != sha256 {
            return Err("its file has changed since you granted it".into());
        }
        install_all(&Depot::new(directory.to_owned()), &package, check)
    };
    run().map_err(|why: String| visible(&why, limits::LOG_LINE_LEN_MAX))
}

fn install_all(depot: &Depot, package: &Package, check: GrammarCheck<'_>) -> Result<(), String> {
    let unwritable = |error| format!("cannot write {}: {error}", depot.0.display());
    let _lock = depot.lock().map_err(unwritable)?;
    let log = depot.0.join(LOG);
    fs::write(&log, "").map_err(unwritable)?;

    let data = &package.manifest.data;
    // The daemon may have stopped listening.
    let progress = |line: &str| drop(writeln!(io::stdout(), "{line}"));
    let mut result = depot.fetch_grammars(data, &progress);
    if result.is_ok() && package.manifest.has_grammars() {
        progress("compiling its grammar");
        result = check(package, depot);
    }

    let installs = data.installs.iter();
    for install in installs.filter(|install| install.is_unconditional || is_lacking(install)) {
        let (title, directory) = (install.title(), depot.0.join(install.directory_name()));
        let run = |directory: &Path| {
            progress(&format!("installing {title}"));
            programs::install(install, directory, &log)
        };
        let installed = make_part(&directory, run)
            .and_then(|()| programs::link(install, &directory, &depot.bin()));
        result = result.and(installed.map_err(|why| format!("cannot install {title}: {why}")));
    }

    result?;
    depot.keep_only(data).map_err(unwritable)?;
    private::replace(&depot.0.join(READY), &[package.sha256.as_bytes()]).map_err(unwritable)
}

/// Has `fill` make a directory, unless that is complete. Some programs remember where they were
/// installed, so it cannot be made aside and renamed.
fn make_part(
    directory: &Path,
    fill: impl FnOnce(&Path) -> Result<(), String>,
) -> Result<(), String> {
    if is_complete(directory) {
        return Ok(());
    }

    // What cannot be removed makes the next step fail, with a better message.
    drop(fs::remove_dir_all(directory));
    let mark = || private::replace(&directory.join(COMPLETE), &[]).map_err(|it| it.to_string());
    fill(directory)
        .and_then(|()| private::create_dir(directory).map_err(|it| it.to_string()))
        .and_then(|()| mark())
        .inspect_err(|_| drop(fs::remove_dir_all(directory)))
}

fn is_complete(directory: &Path) -> bool {
    directory.join(COMPLETE).exists()
}

fn archives(data: &Data) -> impl Iterator<Item = &Archive> {
    data.grammars
        .values()
        .filter_map(|grammar| grammar.archive.as_ref())
}
