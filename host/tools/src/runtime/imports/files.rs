//! The `files` interface.

pub(super) mod access;
mod directories;
mod jobs;
mod recorded;

use std::path::PathBuf;
use std::sync::Arc;
use std::time::UNIX_EPOCH;

use apex_daemon::project::path_filter::PathFilter;
use apex_daemon::project::protection::Protection;
use apex_daemon::project::{self, search};
use apex_daemon::storage::files::decoding::TextFile;
use apex_daemon::storage::files::{self, Found, name_of};
use apex_replica::ids::BufferId;
use apex_replica::protocol::request::{FileRequest, Request};
use apex_replica::stored::history::LineEdit;

use self::jobs::{Job, Work};
use crate::permissions::capability::Cap;
use crate::permissions::live::check_unreserved;
use crate::runtime::bindings::wit::files::{Host, LineEdit as GivenEdit, Query};
use crate::runtime::bindings::{Code, Result, check_limit};
use crate::runtime::effects::{Action, Effect};
use crate::runtime::guest::Guest;
use crate::runtime::line_edits;
use crate::runtime::requests::{Pending, Scan};

const READ_LEN_MAX: usize = 8 << 20;
const CREATE_LEN_MAX: usize = 4 << 20;
const PATTERN_LEN_MAX: usize = 4096;
const MATCH_COUNT_MAX: usize = 100_000;
/// The same for `search-in`, which leaves room above the size of a large rename.
const FILTERED_COUNT_MAX: usize = 200_000;

impl Host for Guest {
    fn root(&mut self, path: String) -> Result<String> {
        if self.identity.port.is_simulated() {
            return recorded::root(self, &path);
        }
        let resolved = access::resolve(self, &path, Cap::ReadDir)?;
        let root = project::root(access::enclosing_directory(&resolved));
        root.map(name_of)
            .ok_or_else(|| Code::NotFound.error(format!("{path} is not in a project")))
    }

    fn kind(&mut self, path: String) -> Result<u32> {
        if self.identity.port.is_simulated() {
            return recorded::kind(self, &path);
        }
        let metadata = access::resolve(self, &path, Cap::ReadDir)?.metadata();
        Ok(match metadata {
            Err(_) => 0,
            Ok(data) if data.is_file() => 1,
            Ok(data) if data.is_dir() => 2,
            Ok(_) => 3,
        })
    }

    fn modified(&mut self, name: String) -> Result<u64> {
        if self.identity.port.is_simulated() {
            return recorded::read(self, &name).map(|_| 0);
        }
        let metadata = access::resolve(self, &name, Cap::ReadDir)?.metadata();
        let time = metadata.and_then(|data| data.modified());
        let time = time.map_err(|why| Code::NotFound.error(format!("{name}: {why}")))?;
        let since = time.duration_since(UNIX_EPOCH).unwrap_or_default();
        Ok(u64::try_from(since.as_millis()).unwrap_or(u64::MAX))
    }

    fn read(&mut self, name: String) -> Result<String> {
        if self.identity.port.is_simulated() {
            return recorded::read(self, &name);
        }
        let path = access::readable(self, &name)?;
        access::check_contents(self, &name)?;
        let failed =
            |why: apex_daemon::storage::disk::DiskError| Code::Failed.error(why.to_string());
        let Found::File(reader) = files::find(&path).map_err(failed)? else {
            return Err(Code::NotFound.error(format!("{name} is not a file")));
        };
        let len = path.metadata().map_or(0, |data| data.len());
        let len = usize::try_from(len).unwrap_or(usize::MAX);
        check_limit(len, READ_LEN_MAX, "bytes in a file")?;
        let file = TextFile::detect(reader, project::charset(&path)).map_err(failed)?;
        let (text, _) = file.read_all().map_err(failed)?;
        Ok(text.to_string())
    }

    fn list_files(&mut self, name: String) -> Result<u64> {
        let work = Work::List(directory(self, &name)?);
        start(self, Some(name), work)
    }

    fn search(&mut self, name: String, query: Query) -> Result<u64> {
        check_limit(query.limit as usize, MATCH_COUNT_MAX, "matches")?;
        self.search_in(name, query, Vec::new(), Vec::new())
    }

    fn search_in(
        &mut self,
        name: String,
        query: Query,
        included: Vec<String>,
        excluded: Vec<String>,
    ) -> Result<u64> {
        let globs_len = included
            .iter()
            .chain(&excluded)
            .map(|glob| glob.len() + 1)
            .sum();
        check_limit(globs_len, PATTERN_LEN_MAX, "bytes of globs")?;
        let paths = PathFilter::new(&included, &excluded)
            .map_err(|why| Code::OutOfRange.error(why.to_string()))?;

        check_limit(query.pattern.len(), PATTERN_LEN_MAX, "bytes in a pattern")?;
        check_limit(query.limit as usize, FILTERED_COUNT_MAX, "matches")?;
        let case = match query.case_mode {
            0 => search::Case::Smart,
            1 => search::Case::Sensitive,
            2 => search::Case::Insensitive,
            mode => return Err(Code::Unsupported.error(format!("unknown case mode {mode}"))),
        };
        let query = search::Query {
            pattern: query.pattern,
            is_regex: query.regex,
            case,
            paths,
            limit: query.limit as usize,
        };
        let work = Work::Search(directory(self, &name)?, query);
        start(self, Some(name), work)
    }

    fn watch(&mut self, name: String) -> Result<u64> {
        let work = Work::Watch(directory(self, &name)?);
        start(self, Some(name), work)
    }

    fn cancel(&mut self, request: u64) {
        let pending = self.requests.pending.get(&request);
        if let Some(Pending::Scan(_) | Pending::Call(_) | Pending::Fetch(_)) = pending {
            self.requests.pending.remove(&request);
        }
    }

    fn load(&mut self, path: String) -> Result<u64> {
        let name = name_of(&readable(self, &path)?);
        self.check_buffer(Cap::Follow, &name)?;
        if self.state.buffer_named(&name).is_none() {
            check_not_secret(self, &path)?;
        }
        self.ask(Pending::Load, Request::File(FileRequest::Load(name)))
    }

    fn unload(&mut self, buffer: u64) {
        if self.requests.loaded.remove(&buffer) {
            self.post(Request::File(FileRequest::Unload(BufferId::new(buffer))));
        }
    }

    fn create(&mut self, path: String, text: String) -> Result<u64> {
        let path = writable(self, &path)?;
        check_limit(text.len(), CREATE_LEN_MAX, "bytes in a new file")?;
        operate(self, FileRequest::Create(name_of(&path), text))
    }

    fn rename(&mut self, old_path: String, new_path: String) -> Result<u64> {
        check_unreserved(&new_path)?;
        let from = writable(self, &old_path)?;
        let to = writable(self, &new_path)?;
        operate(self, FileRequest::Rename(name_of(&from), name_of(&to)))
    }

    fn delete(&mut self, path: String) -> Result<u64> {
        let path = writable(self, &path)?;
        if !path.is_symlink() {
            check_not_secret(self, &name_of(&path))?;
        }
        operate(self, FileRequest::Delete(name_of(&path)))
    }

    fn edit_lines(&mut self, path: String, edits: Vec<GivenEdit>) -> Result<u64> {
        // Unlike the other changes, this one goes through a link.
        writable(self, &path)?;
        let (name, path) = (&path, permitted(self, &path, Cap::WriteDir)?);
        check_not_secret(self, name)?;

        let lens = edits
            .iter()
            .map(|edit| edit.before.len() + edit.after.len());
        check_limit(lens.sum(), CREATE_LEN_MAX, "bytes of edits")?;
        if !edits.is_sorted_by(|a, b| a.line < b.line) {
            return Err(Code::OutOfRange.error("the lines of the edits must ascend"));
        }

        let convert = |edit: GivenEdit| LineEdit {
            line: edit.line,
            before: edit.before,
            after: edit.after,
        };
        let edits = edits.into_iter().map(convert).collect();
        line_edits::add(self, name_of(&path), edits)
    }
}

fn readable(guest: &mut Guest, name: &str) -> Result<PathBuf> {
    permitted(guest, name, Cap::ReadDir)
}

/// Resolves a path that a capability covers, and that is not version control metadata.
pub(super) fn permitted(guest: &mut Guest, name: &str, cap: Cap) -> Result<PathBuf> {
    if guest.identity.port.is_simulated() {
        return recorded::resolve(guest, name, cap);
    }
    access::resolve_or_ask(guest, name, cap).and_then(access::outside_metadata)
}

fn writable(guest: &mut Guest, name: &str) -> Result<PathBuf> {
    if guest.identity.port.is_simulated() {
        return recorded::resolve(guest, name, Cap::WriteDir);
    }
    access::writable(guest, name)
}

/// Only a secret is refused here. The daemon refuses a private file when it serves the request.
fn check_not_secret(guest: &mut Guest, name: &str) -> Result {
    if guest.identity.port.is_simulated() {
        return Ok(());
    }
    match access::protection(guest, name)? {
        Some(Protection::Secret) => guest.identity.check_secret(name),
        Some(Protection::Private) | None => Ok(()),
    }
}

fn operate(guest: &mut Guest, operation: FileRequest) -> Result<u64> {
    guest.ask(Pending::FileOperation, Request::File(operation))
}

/// Resolves a directory that the tool may read.
fn directory(guest: &mut Guest, name: &str) -> Result<PathBuf> {
    let directory = readable(guest, name)?;
    if !guest.identity.port.is_simulated() && !directory.is_dir() {
        return Err(Code::NotFound.error(format!("{name} is not a directory")));
    }
    Ok(directory)
}

fn start(guest: &mut Guest, directory: Option<String>, work: Work) -> Result<u64> {
    if guest.identity.port.is_simulated() {
        return recorded::start(guest, directory, &work);
    }
    let cancel = Arc::default();
    let id = guest.begin(Pending::Scan(Scan {
        directory,
        cancel: Arc::clone(&cancel),
    }))?;
    let job = Job {
        id,
        identity: Arc::clone(&guest.identity),
        cancel,
        walks: Arc::clone(&guest.requests.walks),
        callbacks: guest.requests.callbacks(),
    };
    let spawn = Action::new(move || drop(tokio::spawn(job.run(work))));
    guest.effects.push(Effect::Run(spawn));
    Ok(id)
}
