//! Answers the file requests of `apex mcp`, confined to a project. Scopes block on the disk.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Component, Path, PathBuf};
use std::sync::Mutex;
use std::sync::atomic::AtomicBool;

use apex_replica::ids::BufferId;
use apex_replica::limits;
use apex_replica::model::access::{Access, AccessKind};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::state::State;
use apex_replica::protocol::agent::{
    self, AgentRequest, Content, File, Findings, Match, OnDisk, Root, TypedAgentRequest,
};
use apex_replica::protocol::{Answer, ErrorCode, ErrorMessage};
use apex_replica::sort::Sort;

use super::tracker::Tracker;
use super::{lookup, merge_mark};
use crate::environment::Umasks;
use crate::lock::lock;
use crate::project;
use crate::project::buffers::Buffers;
use crate::project::path_filter::PathFilter;
use crate::project::protection::{Protection, Protections};
use crate::project::search::{Case, LineMatch, Query, Search};
use crate::storage::files::decoding::TextFile;
use crate::storage::files::known::KnownFiles;
use crate::storage::files::paths::canonical;
use crate::storage::files::{self, Found, name_of, path_of};
use crate::trust::{TrustStatus, TrustStore};

/// The largest file that an agent may load, in bytes.
const FILE_LEN_MAX: u64 = 16 << 20;
/// The largest file that is sent without loading it. Decoding can make a byte four bytes long.
const SENT_LEN_MAX: u64 = limits::APPEND_LEN_MAX as u64 / 5;
/// Matches are filtered after the search, so it looks for more than a client can ask for.
const MATCH_COUNT_MAX: usize = 10_000;
/// The most files that are sorted for a listing.
const LISTED_COUNT_MAX: usize = 500_000;
/// The name under which the user allows a secret file to the agents of `apex mcp`.
const REQUESTER: &str = "mcp";

type Result<T> = std::result::Result<T, ErrorMessage>;

struct Scope<'a> {
    state: &'a State,
    root: PathBuf,
    protections: Protections,
    trust: Option<&'a TrustStore>,
    /// Every file buffer with its canonical path, private ones included.
    open: Vec<(PathBuf, BufferId)>,
}

/// What the session knows about the files of its buffers.
struct Loaded {
    known: KnownFiles,
    loading: BTreeSet<BufferId>,
}

/// Returns the blocking job that answers a request.
pub(super) fn job(
    state: &State,
    tracker: &Tracker,
    umasks: Umasks,
    trust: Option<TrustStore>,
    root: Root,
    request: AgentRequest,
) -> impl FnOnce() -> Result<Answer> + use<> {
    let ids = state.buffers().map(|(id, _)| id);
    let loaded = Loaded {
        known: tracker.known.clone(),
        loading: ids.filter(|id| tracker.loader.is_loading(*id)).collect(),
    };
    let state = state.clone();
    move || answer(&state, &loaded, &umasks, trust.as_ref(), &root, request)
}

fn answer(
    state: &State,
    loaded: &Loaded,
    umasks: &Umasks,
    trust: Option<&TrustStore>,
    root: &Root,
    request: AgentRequest,
) -> Result<Answer> {
    let open = state
        .buffers()
        .filter(|(_, it)| it.kind() == BufferKind::File && it.name().starts_with('/'))
        .map(|(id, buffer)| (canonical(buffer.name()), id))
        .collect();
    let root = resolve_root(root)?;
    let scope = Scope {
        state,
        root,
        protections: Protections::of(state),
        trust,
        open,
    };
    match request.into_typed() {
        TypedAgentRequest::Root(codec) => codec.encode(&name_of(&scope.root)),
        TypedAgentRequest::Buffers(codec) => codec.encode(&scope.buffers()),
        TypedAgentRequest::File(name, codec) => codec.encode(&scope.file(&name)?),
        TypedAgentRequest::Search(search, codec) => codec.encode(&scope.search(search)?),
        TypedAgentRequest::Compare(name, codec) => codec.encode(&scope.compare(loaded, &name)?),
        TypedAgentRequest::List(path, is_recursive, limit, codec) => {
            codec.encode(&scope.list(&path, is_recursive, limit)?)
        }
        TypedAgentRequest::CreateDirectory(name, codec) => {
            codec.encode(&scope.create_directory(&name, umasks)?)
        }
        // These change the session, so the file service does not hand them to a job.
        TypedAgentRequest::Reload(..)
        | TypedAgentRequest::Unload(..)
        | TypedAgentRequest::Recreate(..) => Err(ErrorMessage::misplaced()),
    }
}

fn resolve_root(root: &Root) -> Result<PathBuf> {
    let (Root::Exactly(name) | Root::ProjectOf(name)) = root;
    let directory = canonical(name);
    let project = project::root(&directory).filter(|_| directory.is_dir());
    match (project, root) {
        (Some(found), Root::ProjectOf(_)) => Ok(found.to_owned()),
        (Some(_), Root::Exactly(_)) => Ok(directory),
        (None, _) => Err(invalid(&format!(
            "{name} is not a project directory (your home and / never are); give --root DIR"
        ))),
    }
}

fn invalid(why: &impl ToString) -> ErrorMessage {
    ErrorMessage::new(ErrorCode::BadOp, why.to_string())
}

impl Scope<'_> {
    /// Returns the canonical path of an accessible file or directory.
    fn check(&self, name: &str) -> Result<PathBuf> {
        if name.len() > limits::NAME_LEN_MAX || name.contains('\0') {
            return Err(invalid(
                &"the path is too long or contains a NUL; correct it",
            ));
        }
        let given = name_of(&self.root.join(path_of(name)));
        let path = canonical(&given);
        let is_unresolved = path.components().any(|part| part == Component::ParentDir)
            || path.ancestors().any(Path::is_symlink);
        let why = if is_unresolved || !path.starts_with(&self.root) {
            "it is outside the project"
        } else if project::is_vcs_metadata(&path) {
            "it is version control metadata"
        } else if let Some(why) = self.protection(&given, &path) {
            why
        } else if path
            .metadata()
            .is_ok_and(|it| it.is_file() && it.nlink() > 1)
        {
            "it has other hard links, which may be outside the project"
        } else {
            return Ok(path);
        };
        Err(ErrorMessage::new(
            ErrorCode::Denied,
            format!("cannot access {name}: {why}; continue without it, or ask the user"),
        ))
    }

    fn protection(&self, given: &str, path: &Path) -> Option<&'static str> {
        let is_allowed = || {
            let access = Access {
                kind: AccessKind::Secret,
                target: name_of(path),
            };
            let answers = self.trust.and_then(|store| store.access(REQUESTER).ok());
            answers.is_some_and(|it| it.status(&access) == TrustStatus::Trusted)
        };
        match self.protections.of_file(&path_of(given))? {
            Protection::Private => Some("it is private"),
            Protection::Secret if is_allowed() => None,
            Protection::Secret => {
                Some("it is a secret file, and the user has not run `apex trust --secret mcp FILE`")
            }
        }
    }

    fn relative(&self, path: &Path) -> String {
        let relative = path.strip_prefix(&self.root);
        name_of(relative.expect("a checked path is in the root"))
    }

    fn buffers(&self) -> Vec<File> {
        let accessible = |(path, id): &(PathBuf, BufferId)| {
            let path = self.relative(&self.check(&name_of(path)).ok()?);
            let content = Content::Open(*id);
            Some(File { path, content })
        };
        self.open.iter().filter_map(accessible).collect()
    }

    fn file(&self, name: &str) -> Result<File> {
        let path = self.check(name)?;
        let content = match self.open.iter().find(|(open, _)| *open == path) {
            Some((_, id)) => Content::Open(*id),
            None => read(&path, name)?,
        };
        let path = self.relative(&path);
        Ok(File { path, content })
    }

    fn buffers_under(&self, within: &Path) -> impl Iterator<Item = (BufferId, &Buffer)> {
        let open = self.open.iter();
        open.filter(move |(path, _)| path.starts_with(within) && self.check(&name_of(path)).is_ok())
            .filter_map(|(_, id)| Some((*id, self.state.buffer(*id)?)))
    }

    fn compare(&self, loaded: &Loaded, name: &str) -> Result<BTreeMap<BufferId, OnDisk>> {
        let within = self.check(name)?;
        let compare = |(id, buffer)| Some((id, loaded.compare(id, buffer)?));
        Ok(self.buffers_under(&within).filter_map(compare).collect())
    }

    fn list(&self, name: &str, is_recursive: bool, limit: usize) -> Result<Findings<String>> {
        let within = self.check(name)?;
        let is_listed = |path: &Path| is_recursive || path.parent() == Some(&within);
        let is_modified = |id| self.state.buffer(id).is_some_and(Buffer::is_modified);
        let unsaved = self.open.iter().filter(|(path, id)| {
            path.starts_with(&within) && *path != within && is_listed(path) && is_modified(*id)
        });
        let mut paths: BTreeSet<_> = unsaved.map(|(path, _)| path.clone()).collect();
        let is_accessible = |path: &PathBuf| self.check(&name_of(path)).is_ok();
        let mut is_complete = true;
        if within.is_dir() {
            let on_disk = entries(&within, name, is_recursive)?;
            is_complete = on_disk.is_complete;
            paths.extend(on_disk.items);
        } else if !paths.iter().any(is_accessible) {
            return Err(invalid(&format!(
                "{name} is not a directory; give one from the project root, or none for the root"
            )));
        }
        let shown = |path: PathBuf| self.relative(&path) + if path.is_dir() { "/" } else { "" };
        let listed = paths.into_iter().filter(is_accessible).take(limit);
        let items = listed.map(shown).collect();
        Ok(Findings { items, is_complete })
    }

    fn create_directory(&self, name: &str, umasks: &Umasks) -> Result<String> {
        let path = self.check(name)?;
        let failed = |why: &dyn std::fmt::Display| {
            invalid(&format!(
                "cannot create {name}: {why}; choose another path, or ask the user"
            ))
        };
        // The buffer could not be saved afterwards.
        if self.open.iter().any(|(open, _)| path.starts_with(open)) {
            return Err(failed(&"a file of that name is open"));
        }
        let created = umasks.for_entry(&path).create_directories(&path);
        created.map_err(|error| failed(&error))?;
        Ok(self.relative(&path))
    }

    fn search(&self, search: agent::Search) -> Result<Findings<Match>> {
        let within = self.check(&search.path)?;
        let is_unsaved = || self.buffers_under(&within).any(|(_, it)| it.is_modified());
        if !within.exists() && !is_unsaved() {
            return Err(invalid(&format!(
                "{} does not exist; give a path from the project root, or none to search all of it",
                search.path
            )));
        }
        let query = Query {
            pattern: search.pattern,
            is_regex: search.is_regex,
            case: Case::Smart,
            paths: PathFilter::default(),
            limit: MATCH_COUNT_MAX,
        };
        let found = Mutex::new(Vec::new());
        let keep = |line: LineMatch| {
            let path: PathBuf = within.iter().chain(&path_of(&line.path)).collect();
            Some(Match {
                path: self.relative(&self.check(&name_of(&path)).ok()?),
                line: line.line + 1,
                text: line.text,
            })
        };
        let unusable = |error| invalid(&format!("{error}; correct it, or turn `regex` off"));
        // A file that is named is searched even if it is ignored.
        let summary = Search::new(&query).map_err(unusable)?.run(
            &within,
            &Buffers::of(self.state, |_| true),
            &AtomicBool::new(false),
            &|lines: Vec<LineMatch>| lock(&found).extend(lines.into_iter().filter_map(keep)),
        );
        let mut found = std::mem::take(&mut *lock(&found));
        if summary.is_truncated && found.len() < search.limit {
            return Err(invalid(
                &"there are too many matches; use a longer pattern or a `path`",
            ));
        }
        if summary.problem.is_some() && within.is_file() && found.is_empty() {
            return Err(unreadable(&format!("cannot search {}", search.path)));
        }
        found.order();
        found.truncate(search.limit);
        Ok(Findings {
            items: found,
            is_complete: summary.problem.is_none(),
        })
    }
}

impl Loaded {
    fn compare(&self, id: BufferId, buffer: &Buffer) -> Option<OnDisk> {
        let (path, latest) = (path_of(buffer.name()), || self.known.get(id, buffer.name()));
        let before = latest();
        let known = before.or(lookup::logged(buffer).filter(|_| lookup::has_file(buffer)));
        let disk = match (path.is_file(), known) {
            (false, Some(_)) => OnDisk::Deleted,
            (false, None) => OnDisk::New,
            _ if self.loading.contains(&id) => return None,
            _ if merge_mark::is_undone(buffer) => OnDisk::Changed,
            _ => files::guard(&path, known.as_ref())
                .err()
                .map(|_| OnDisk::Changed)?,
        };
        // The session's own writes are not changes.
        (!self.known.is_being_written(id) && latest() == before).then_some(disk)
    }
}

fn entries(directory: &Path, name: &str, is_recursive: bool) -> Result<Findings<PathBuf>> {
    if !is_recursive {
        let entries = fs::read_dir(directory);
        let entries =
            entries.map_err(|error| unreadable(&format!("cannot list {name}: {error}")))?;
        let items = entries.flatten().map(|entry| entry.path()).collect();
        return Ok(Findings {
            items,
            is_complete: true,
        });
    }
    let (found, cancel) = (Mutex::new(Vec::new()), AtomicBool::new(false));
    let keep = |names: Vec<String>| {
        lock(&found).extend(names.iter().map(|name| directory.join(path_of(name))));
    };
    let summary = project::walk::list(directory, LISTED_COUNT_MAX, &cancel, &keep);
    if summary.is_truncated {
        return Err(invalid(&"there are too many files; give a `path`"));
    }
    Ok(Findings {
        items: std::mem::take(&mut *lock(&found)),
        is_complete: summary.problem.is_none(),
    })
}

fn unreadable(why: &impl std::fmt::Display) -> ErrorMessage {
    invalid(&format!(
        "{why}; check the path, or ask the user to make it readable"
    ))
}

fn read(path: &Path, name: &str) -> Result<Content> {
    let len = path.metadata().map_or(0, |file| file.len());
    if len > FILE_LEN_MAX && path.is_file() {
        let limit = FILE_LEN_MAX >> 20;
        return Err(invalid(&format!(
            "{name} is larger than {limit} MiB; `search` it instead"
        )));
    }
    match files::find(path).map_err(|error| unreadable(&error))? {
        Found::New => Ok(Content::Missing),
        Found::Directory(_) => Err(invalid(&format!(
            "{name} is a directory; name a file, or `search` it"
        ))),
        Found::File(_) if len > SENT_LEN_MAX => Ok(Content::Large),
        Found::File(reader) => {
            let read =
                TextFile::detect(reader, project::charset(path)).and_then(TextFile::read_all);
            Ok(Content::Disk(
                read.map_err(|error| unreadable(&error))?.0.to_string(),
            ))
        }
    }
}
