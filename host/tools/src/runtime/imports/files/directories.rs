//! The `directories` interface.

use std::fs::{self, DirEntry};
use std::io::ErrorKind;
use std::path::Path;

use apex_daemon::project::is_vcs_metadata;
use apex_daemon::storage::files::name_of;
use apex_replica::protocol::request::FileRequest;

use super::jobs::Work;
use super::{access, directory, operate, readable, recorded, start, writable};
use crate::permissions::capability::Cap;
use crate::permissions::live::check_unreserved;
use crate::runtime::bindings::wit::directories::{DirectoryEntry, Host, Listing};
use crate::runtime::bindings::wit::files::Host as _;
use crate::runtime::bindings::{Code, Result, check_limit};
use crate::runtime::guest::Guest;

const ENTRY_COUNT_MAX: usize = 20_000;
const WATCHED_COUNT_MAX: usize = 1024;

impl Host for Guest {
    fn read_directory(&mut self, path: String) -> Result<Listing> {
        let directory = directory(self, &path)?;
        if self.identity.port.is_simulated() {
            return Ok(recorded_listing(self, &directory));
        }
        let entries = fs::read_dir(directory).map_err(|why| {
            let code = match why.kind() {
                ErrorKind::NotFound => Code::NotFound,
                _ => Code::Failed,
            };
            code.error(format!("cannot read {path}: {why}"))
        })?;
        let mut rest = entries.flatten().filter(|it| !is_vcs_metadata(&it.path()));
        let first = rest.by_ref().take(ENTRY_COUNT_MAX);
        Ok(Listing {
            entries: first.map(|entry| describe(self, &entry)).collect(),
            truncated: rest.next().is_some(),
        })
    }

    fn watch_directories(&mut self, paths: Vec<String>) -> Result<u64> {
        check_limit(paths.len(), WATCHED_COUNT_MAX, "directories in a watch")?;
        let resolve = |name: String| Ok((readable(self, &name)?, name));
        let directories = paths.into_iter().map(resolve).collect::<Result<_>>()?;
        start(self, None, Work::WatchDirectories(directories))
    }

    fn check_writable(&mut self, path: String) -> Result {
        if self.identity.port.is_simulated() {
            return writable(self, &path).map(drop);
        }
        access::resolve_or_ask(self, &path, Cap::WriteDir).map(drop)
    }

    fn create_directory(&mut self, path: String) -> Result<u64> {
        let path = writable(self, &path)?;
        operate(self, FileRequest::CreateDirectory(name_of(&path)))
    }

    fn trash(&mut self, path: String) -> Result<u64> {
        let path = writable(self, &path)?;
        operate(self, FileRequest::Trash(name_of(&path)))
    }

    fn copy(&mut self, path: String, new_path: String) -> Result<u64> {
        check_unreserved(&new_path)?;
        let from = readable(self, &path)?;
        let to = writable(self, &new_path)?;
        operate(self, FileRequest::Copy(name_of(&from), name_of(&to)))
    }
}

fn describe(guest: &mut Guest, entry: &DirEntry) -> DirectoryEntry {
    let file_type = entry.file_type().ok();
    let is_link = file_type.is_some_and(|it| it.is_symlink());
    let kind = match file_type {
        _ if is_link => guest.kind(name_of(&entry.path())).unwrap_or(0),
        Some(it) if it.is_file() => 1,
        Some(it) if it.is_dir() => 2,
        _ => 3,
    };
    DirectoryEntry {
        name: name_of(entry.file_name().as_ref()),
        kind,
        is_link,
    }
}

fn recorded_listing(guest: &Guest, directory: &Path) -> Listing {
    let entries = recorded::entries(guest, directory).into_iter();
    let entries = entries.map(|(name, is_directory)| DirectoryEntry {
        name,
        kind: 1 + u32::from(is_directory),
        is_link: false,
    });
    Listing {
        entries: entries.collect(),
        truncated: false,
    }
}
