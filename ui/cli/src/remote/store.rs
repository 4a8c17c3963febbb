//! The server's `~/.apex-remote`.
//!
//! | Entry | Contents |
//! |---|---|
//! | `new-RANDOM-PID` | An archive that the shell with this process id is unpacking |
//! | `VERSION-RANDOM` | A checked installation, which never changes |
//! | `current`, `previous` | Symbolic links to two of those |
//! | `lock` | Locked by the process that changes the links or deletes an installation |

use std::cmp::Ordering;
use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, BufRead as _, BufReader};
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

use apex_sys::process::Process;
use apex_sys::{file, private, xdg};
use rustix::process::{Pid, test_kill_process};
use sha2::{Digest as _, Sha256};
use uuid::Uuid;

use super::running::hash_line;
use super::version::{self, VERSION};
use crate::error::CliError;

const CURRENT: &str = "current";
const PREVIOUS: &str = "previous";
const NEXT: &str = "next";
const LOCK: &str = "lock";
const HASHES: &str = "SHA256SUMS";
const HASHES_LEN_MAX: u64 = 1 << 20;

/// The locked directory.
pub(super) struct Store {
    pub(super) root: PathBuf,
    /// The directory of this program.
    pub(super) own: PathBuf,
    lock: File,
}

impl Store {
    pub(super) fn lock() -> Result<Self, CliError> {
        let lock = || -> io::Result<Self> {
            let home = xdg::home(xdg::environment).unwrap_or_default();
            let root = home.join(".apex-remote").canonicalize()?;
            let mut own = apex_sys::program::path()?.canonicalize()?;
            own.pop();
            if !own.parent().is_some_and(|it| it.starts_with(&root)) {
                return Err(io::Error::other("this apex is not part of it"));
            }
            let path = root.join(LOCK);
            let lock = private::options().create(true).append(true).open(path)?;
            lock.lock()?;
            Ok(Self { root, own, lock })
        };
        lock().map_err(failed("lock"))
    }

    /// Makes this program's directory current, unless an intact copy or a newer version is.
    pub(super) fn activate(&self) -> Result<(), CliError> {
        if self.own.parent() == Some(self.root.as_path()) {
            return Err(CliError::Usage("this apex is installed already".into()));
        }
        let hashes = check_and_sync(&self.own).map_err(|error| {
            CliError::Tool(format!(
                "the unpacked archive is damaged: {error}; check the server's free space, or \
                 build the archive again"
            ))
        })?;
        let old = self.root.join(CURRENT).read_link().ok();
        if let Some(old) = &old
            && let Ok(old_hashes) = check_and_sync(&self.root.join(old))
            && (old_hashes == hashes
                || version::compare(&old.to_string_lossy()) == Some(Ordering::Greater))
        {
            fs::remove_dir_all(&self.own).ok();
        } else {
            self.switch(old.as_deref()).map_err(failed("write to"))?;
        }
        // The server may have no rm.
        if let Some(stage) = self.own.parent() {
            fs::remove_dir(stage).ok();
        }
        Ok(())
    }

    fn switch(&self, old: Option<&Path>) -> io::Result<()> {
        let name = format!("{VERSION}-{}", Uuid::new_v4().simple());
        fs::rename(&self.own, self.root.join(&name))?;
        if let Some(old) = old {
            self.link(PREVIOUS, old)?;
        }
        self.link(CURRENT, Path::new(&name))?;
        file::sync_all(&File::open(&self.root)?)
    }

    fn link(&self, name: &str, target: &Path) -> io::Result<()> {
        let next = self.root.join(NEXT);
        fs::remove_file(&next).ok();
        symlink(target, &next)?;
        fs::rename(next, self.root.join(name))
    }

    /// Deletes the versions that no process runs. The previous one stays, because a connection may
    /// be starting it, or another machine that shares this home may be running it.
    pub(super) fn clean(&self) -> Result<(), CliError> {
        let mut used: Vec<PathBuf> = Process::all().filter_map(|it| it.program()).collect();
        if used.is_empty() {
            // The system does not show even this process.
            return Ok(());
        }
        let linked = [CURRENT, PREVIOUS].map(|name| self.root.join(name).canonicalize());
        used.extend(linked.into_iter().flatten());
        self.delete_except(&used).map_err(failed("clean"))
    }

    /// Deletes everything that apex put here.
    pub(super) fn remove(self) -> Result<(), CliError> {
        for name in [CURRENT, PREVIOUS, NEXT] {
            fs::remove_file(self.root.join(name)).ok();
        }
        self.delete_except(&[]).map_err(failed("delete"))?;
        drop(self.lock);
        fs::remove_file(self.root.join(LOCK)).map_err(failed("delete"))?;
        // A symbolic link to another disk stays, and so does a directory with the user's files.
        if let Some(home) = xdg::home(xdg::environment) {
            fs::remove_dir(home.join(".apex-remote")).ok();
        }
        Ok(())
    }

    fn delete_except(&self, used: &[PathBuf]) -> io::Result<()> {
        for entry in fs::read_dir(&self.root)? {
            let entry = entry?;
            let path = entry.path();
            if is_disposable(&entry.file_name().to_string_lossy())
                && !used.iter().any(|it| it.starts_with(&path))
                && let Err(error) = fs::remove_dir_all(&path)
                && error.kind() != io::ErrorKind::NotFound
            {
                return Err(error);
            }
        }
        Ok(())
    }
}

/// Returns whether an entry is an installation, or an upload whose shell has exited.
fn is_disposable(name: &str) -> bool {
    let is_random = |word: &str| Uuid::try_parse(word).is_ok();
    match name.split('-').collect::<Vec<_>>()[..] {
        ["new", random, process] if is_random(random) => {
            let process = process.parse().ok().and_then(Pid::from_raw);
            process.is_some_and(|it| test_kill_process(it).is_err())
        }
        [release, .., random] => version::compare(release).is_some() && is_random(random),
        _ => false,
    }
}

/// Checks that a directory has exactly the files that it lists, and returns the list. They are
/// synced, so that no crash can leave `current` pointing to half of them.
fn check_and_sync(tree: &Path) -> io::Result<BTreeSet<String>> {
    let text = file::read_bounded(&tree.join(HASHES), HASHES_LEN_MAX)
        .map_err(|error| io::Error::other(format!("cannot read {HASHES}: {error}")))?;
    let text = String::from_utf8_lossy(&text);
    let listed: BTreeSet<String> = text.lines().map(String::from).collect();
    let mut found = BTreeSet::new();
    hash_and_sync(tree, Path::new(""), &mut found)?;
    if let Some(line) = found.symmetric_difference(&listed).next() {
        let name = line.split_once("  ").map_or("a file", |(_, name)| name);
        return Err(io::Error::other(format!("{name} does not match {HASHES}")));
    }
    Ok(listed)
}

/// Adds the line that sha256sum prints for each file at or below `name`.
fn hash_and_sync(tree: &Path, name: &Path, lines: &mut BTreeSet<String>) -> io::Result<()> {
    let path = tree.join(name);
    let file = File::open(&path)?;
    if path.is_dir() {
        for entry in fs::read_dir(&path)? {
            hash_and_sync(tree, &name.join(entry?.file_name()), lines)?;
        }
    } else if name != Path::new(HASHES) {
        let mut hasher = Sha256::new();
        let mut reader = BufReader::new(&file);
        while let len @ 1.. = reader.fill_buf()?.len() {
            hasher.update(reader.buffer());
            reader.consume(len);
        }
        lines.insert(hash_line(&hasher.finalize(), name));
    }
    file::sync_all(&file)
}

fn failed(doing: &'static str) -> impl Fn(io::Error) -> CliError {
    move |error| CliError::File {
        doing,
        path: "~/.apex-remote".into(),
        source: error.into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_names_that_apex_gives_are_deleted() {
        let random = "0123456789abcdef0123456789abcdef";
        assert!(is_disposable(&format!("0.4.0-{random}")));
        assert!(is_disposable(&format!("new-{random}-{}", i32::MAX)));
        let running = format!("new-{random}-{}", std::process::id());
        for name in [
            running.as_str(),
            random,
            "0.4.0",
            "0.4.0-mine",
            "new-a-1",
            CURRENT,
        ] {
            assert!(!is_disposable(name), "{name}");
        }
    }
}
