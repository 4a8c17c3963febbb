//! Answers the file requests of `apex mcp`, confined to a project. This code blocks on the disk.

use std::os::unix::fs::MetadataExt as _;
use std::path::{Component, Path, PathBuf};
use std::sync::Mutex;
use std::sync::atomic::AtomicBool;

use apex_core::entry::BufferKind;
use apex_core::ids::BufferId;
use apex_core::limits;
use apex_core::message::extension::agent::{self, AgentRequest, Content, File, Match, Root};
use apex_core::message::extension::{self, payload};
use apex_core::message::{Answer, ErrorCode, ErrorMessage};
use apex_core::private::is_private_name;
use apex_core::state::State;

use crate::files::decoding::TextFile;
use crate::files::paths::canonical;
use crate::files::{self, Found, name_of, path_of};
use crate::lock::lock;
use crate::project;
use crate::project::buffers::Buffers;
use crate::project::search::{Case, LineMatch, Query, Search};

/// The largest file that an agent may load, in bytes.
const FILE_LEN_MAX: u64 = 16 << 20;
/// The largest file that is sent without loading it. Decoding can make a byte four bytes long.
const SENT_LEN_MAX: u64 = limits::APPEND_LEN_MAX as u64 / 5;
/// Matches are filtered after the search, so it looks for more than a client can ask for.
const MATCH_COUNT_MAX: usize = 10_000;

type Result<T> = std::result::Result<T, ErrorMessage>;

struct Scope<'a> {
    state: &'a State,
    root: PathBuf,
    /// Every file buffer with its canonical path, private ones included.
    open: Vec<(PathBuf, BufferId)>,
}

pub(super) fn answer(state: &State, root: &Root, request: AgentRequest) -> Result<Answer> {
    let open = state
        .buffers()
        .filter(|(_, it)| it.kind() == BufferKind::File && it.name().starts_with('/'))
        .map(|(id, buffer)| (canonical(buffer.name()), id))
        .collect();
    let root = resolve_root(root)?;
    let scope = Scope { state, root, open };
    match request {
        AgentRequest::Root => payload::encode(&name_of(&scope.root)),
        AgentRequest::Buffers => payload::encode(&scope.buffers()),
        AgentRequest::File(name) => payload::encode(&scope.file(&name)?),
        AgentRequest::Search(search) => payload::encode(&scope.search(search)?),
        _ => Err(extension::unsupported()),
    }
}

fn resolve_root(root: &Root) -> Result<PathBuf> {
    let (Root::Exactly(name) | Root::ProjectOf(name)) = root;
    let directory = canonical(name);
    match (
        project::root(&directory).filter(|_| directory.is_dir()),
        root,
    ) {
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
            return Err(invalid(&"the path is too long or contains a NUL"));
        }
        let given = name_of(&self.root.join(path_of(name)));
        let path = canonical(&given);
        let is_unresolved = path.components().any(|part| part == Component::ParentDir)
            || path.ancestors().any(Path::is_symlink);
        let is_open_privately = |(of, id): &(PathBuf, BufferId)| {
            self.state
                .buffer(*id)
                .is_some_and(|it| it.is_private() && *of == path)
        };
        let why = if is_unresolved || !path.starts_with(&self.root) {
            "it is outside the project"
        } else if project::is_vcs_metadata(&path) {
            "it is version control metadata"
        } else if is_private_name(self.state, &given)
            || is_private_name(self.state, &name_of(&path))
            || self.open.iter().any(is_open_privately)
        {
            "it is private"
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
            format!("cannot access {name}: {why}"),
        ))
    }

    fn relative(&self, path: &Path) -> String {
        name_of(
            path.strip_prefix(&self.root)
                .expect("a checked path is in the root"),
        )
    }

    fn buffers(&self) -> Vec<File> {
        let accessible = |(path, id): &(PathBuf, BufferId)| {
            let path = self.relative(&self.check(&name_of(path)).ok()?);
            Some(File {
                path,
                content: Content::Open(*id),
            })
        };
        self.open.iter().filter_map(accessible).collect()
    }

    fn file(&self, name: &str) -> Result<File> {
        let path = self.check(name)?;
        let content = match self.open.iter().find(|(open, _)| *open == path) {
            Some((_, id)) => Content::Open(*id),
            None => read(&path, name)?,
        };
        Ok(File {
            path: self.relative(&path),
            content,
        })
    }

    fn search(&self, search: agent::Search) -> Result<Vec<Match>> {
        let within = self.check(&search.path)?;
        let directory = within
            .ancestors()
            .find(|it| it.is_dir())
            .unwrap_or(&self.root);
        let query = Query {
            pattern: search.pattern,
            is_regex: search.is_regex,
            case: Case::Smart,
            limit: MATCH_COUNT_MAX,
        };
        let found = Mutex::new(Vec::new());
        let keep = |line: LineMatch| {
            let path = self
                .check(&name_of(&directory.join(path_of(&line.path))))
                .ok()?;
            path.starts_with(&within).then(|| Match {
                path: self.relative(&path),
                line: line.line + 1,
                text: line.text,
            })
        };
        let summary = Search::new(&query).map_err(|error| invalid(&error))?.run(
            directory,
            &Buffers::of(self.state, |_| true),
            &AtomicBool::new(false),
            &|lines: Vec<LineMatch>| lock(&found).extend(lines.into_iter().filter_map(keep)),
        );
        let mut found = std::mem::take(&mut *lock(&found));
        if summary.is_truncated && found.len() < search.limit {
            return Err(invalid(&"there are too many matches; use a longer pattern"));
        }
        found.sort();
        found.truncate(search.limit);
        Ok(found)
    }
}

fn read(path: &Path, name: &str) -> Result<Content> {
    let len = path.metadata().map_or(0, |file| file.len());
    match files::find(path).map_err(|error| invalid(&error))? {
        Found::New => Ok(Content::Missing),
        Found::Directory(_) => Err(invalid(&format!("{name} is a directory; name a file"))),
        Found::File(_) if len > FILE_LEN_MAX => {
            let limit = FILE_LEN_MAX >> 20;
            Err(invalid(&format!(
                "{name} is larger than {limit} MiB; search it instead"
            )))
        }
        Found::File(_) if len > SENT_LEN_MAX => Ok(Content::Large),
        Found::File(reader) => {
            let read = TextFile::detect(reader, None).and_then(TextFile::read_all);
            Ok(Content::Disk(
                read.map_err(|error| invalid(&error))?.0.to_string(),
            ))
        }
    }
}
