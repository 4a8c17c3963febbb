//! Finds what a name refers to: an open buffer, a file or a directory. Runs on blocking threads.

use std::collections::BTreeMap;
use std::path::Path;

use apex_core::ids::BufferId;
use apex_core::model::buffer::Buffer;
use apex_core::model::entry::BufferKind;
use apex_core::model::format::{ENCODING, EOL};
use apex_core::model::records::{EDITORCONFIG, OPENED_PATH};
use apex_core::model::state::State;

use crate::storage::disk::DiskError;
use crate::storage::files::decoding::TextFile;
use crate::storage::files::{self, Found, Known, paths};

/// How many buffers are resolved on every lookup, in case their file has since become a link.
/// The others are resolved only if they are likely to match, so that large sessions stay fast.
const RESOLVE_COUNT_MAX: usize = 128;

/// The result of a lookup.
#[derive(Debug)]
pub(super) enum Lookup {
    Open(BufferId),
    Unopened(Box<Unopened>),
}

/// Everything needed to create a buffer.
#[derive(Debug)]
pub(super) struct Unopened {
    pub(super) name: String,
    pub(super) settings: BTreeMap<String, String>,
    pub(super) contents: Contents,
    pub(super) canonical: String,
    /// The state in which no buffer had this path.
    searched: State,
}

/// What is at the path.
#[derive(Debug)]
pub(super) enum Contents {
    File(TextFile),
    Directory(String),
    Missing,
}

impl Unopened {
    /// Returns a buffer that was opened on the same path during the lookup. Does not block.
    pub(super) fn opened_since(&self, state: &State) -> Option<BufferId> {
        let is_match = |(id, buffer): &(BufferId, &Buffer)| {
            let path = OPENED_PATH.get(*buffer).unwrap_or(buffer.name());
            path.trim_end_matches('/') == self.canonical.trim_end_matches('/')
                && self.searched.buffer(*id).is_none()
        };
        on_disk(state).find(is_match).map(|(id, _)| id)
    }
}

/// Looks up an absolute name.
pub(super) fn look_up(state: State, name: &str) -> Result<Lookup, DiskError> {
    let name = paths::normalize(name)?;
    let path = paths::canonical(&name);
    if let Some(id) = named(&state, &name).or_else(|| buffers_at(&state, &path).next()) {
        return Ok(Lookup::Open(id));
    }
    let contents = match files::find(&files::path_of(&name))? {
        Found::File(reader) => Contents::File(TextFile::detect(reader, None)?),
        Found::Directory(listing) => Contents::Directory(listing),
        Found::New => Contents::Missing,
    };
    Ok(Lookup::Unopened(Box::new(Unopened {
        settings: initial_settings(&name, &path, &contents),
        name,
        contents,
        canonical: files::name_of(&path),
        searched: state,
    })))
}

/// Returns the settings that a buffer gets before any text is loaded.
fn initial_settings(name: &str, canonical: &Path, contents: &Contents) -> BTreeMap<String, String> {
    let mut settings = match contents {
        Contents::Directory(_) => BTreeMap::new(),
        Contents::File(_) | Contents::Missing => crate::project::stored_settings(canonical),
    };
    if files::path_of(name) != canonical {
        settings.extend([OPENED_PATH.entry(&files::name_of(canonical))]);
    }
    if let Contents::File(file) = contents
        && let Some(encoding) = file.charset().setting()
    {
        settings.insert(ENCODING.into(), encoding.into());
    }
    // The file's own line endings, if it has any, override this while it loads.
    if EDITORCONFIG.at("end_of_line").get(&settings) == Some("crlf") {
        settings.insert(EOL.into(), "crlf".into());
    }
    settings
}

/// Returns the file or directory buffer with exactly this name. Does not block.
pub(super) fn named(state: &State, name: &str) -> Option<BufferId> {
    let find = |name: &str| {
        let id = state.buffer_named(name)?;
        is_on_disk(state.buffer(id)?).then_some(id)
    };
    find(name).or_else(|| find(&format!("{name}/")))
}

/// Returns the name of another buffer that holds the file to which buffer `id` was renamed.
pub(super) fn rival(state: &State, id: BufferId) -> Option<&str> {
    let buffer = state.buffer(id)?;
    // Older journals can hold two buffers that both loaded one file. Both stay usable.
    if buffer.kind() != BufferKind::File || has_file(buffer) {
        return None;
    }
    let path = paths::canonical(buffer.name());
    let mut others = buffers_at(state, &path).filter_map(|other| state.buffer(other));
    others.find(|other| has_file(other)).map(Buffer::name)
}

/// Returns whether the buffer has been loaded or saved under its current name.
pub(super) fn has_file(buffer: &Buffer) -> bool {
    buffer
        .saved()
        .is_some_and(|saved| saved.path == buffer.name())
}

/// Returns the log's record of a buffer's file. After a restart, nothing else is known of it.
pub(super) fn logged(buffer: &Buffer) -> Option<Known> {
    let (digest, stamp) = (buffer.saved()?.digest, None);
    Some(Known { digest, stamp })
}

/// Returns the buffers that are named after a file or directory.
pub(super) fn on_disk(state: &State) -> impl Iterator<Item = (BufferId, &Buffer)> {
    state.buffers().filter(|(_, buffer)| is_on_disk(buffer))
}

fn is_on_disk(buffer: &Buffer) -> bool {
    matches!(buffer.kind(), BufferKind::File | BufferKind::Directory)
        && buffer.name().starts_with('/')
}

fn buffers_at(state: &State, canonical: &Path) -> impl Iterator<Item = BufferId> {
    let last = files::name_of(Path::new(canonical.file_name().unwrap_or_default()));
    on_disk(state)
        .enumerate()
        .filter_map(move |(index, (id, buffer))| {
            let is_candidate = index < RESOLVE_COUNT_MAX
                || buffer.name().trim_end_matches('/').ends_with(&last)
                || OPENED_PATH
                    .get(buffer)
                    .is_some_and(|path| path.ends_with(&last));
            (is_candidate && paths::canonical(buffer.name()) == canonical).then_some(id)
        })
}
