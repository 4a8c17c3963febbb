//! Finds what a name refers to: an open buffer, a file or a directory. Runs on blocking threads.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use apex_replica::ids::BufferId;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::format::{ENCODING, EOL};
use apex_replica::model::records::{EDITORCONFIG, OPENED_PATH, UNWRITABLE};
use apex_replica::model::state::State;
use apex_replica::text::charset::Charset;
use apex_sys::case;

use crate::project::protection::{Protection, Protections};
use crate::storage::disk::{DiskError, sudo};
use crate::storage::files::decoding::TextFile;
use crate::storage::files::{self, Found, Known, Loaded, paths};

/// How many buffers are checked on every lookup, in case their file has since become a link.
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
    canonical: String,
    pub(super) protection: Option<Protection>,
    /// The state in which no buffer had this path.
    searched: State,
}

/// What is at the path.
#[derive(Debug)]
pub(super) enum Contents {
    File(TextFile),
    /// A short file that has been read already, in pieces.
    Read(Vec<String>, Loaded),
    Directory(String),
    Missing {
        has_bom: bool,
    },
}

impl Unopened {
    /// Returns a buffer that was opened on the same path during the lookup. Does not block.
    pub(super) fn opened_since(&self, state: &State) -> Option<BufferId> {
        let is_match = |(id, buffer): &(BufferId, &Buffer)| {
            let path = OPENED_PATH.get(*buffer).unwrap_or(buffer.name());
            path.trim_end_matches('/') == self.canonical.trim_end_matches('/')
                && self.searched.buffer(*id).is_none()
        };
        let namesakes = state.buffers_ending_in(last_component(&self.canonical));
        let buffers = namesakes.filter_map(|id| Some((id, state.buffer(id)?)));
        buffers
            .filter(|(_, it)| is_on_disk(it))
            .find(is_match)
            .map(|(id, _)| id)
    }
}

impl Lookup {
    /// Reads an unopened file now if it is short, which spares it a thread and two more events.
    pub(super) fn with_short_text(self) -> Result<Self, DiskError> {
        let Self::Unopened(mut unopened) = self else {
            return Ok(self);
        };

        unopened.contents = match unopened.contents {
            Contents::File(file) if file.is_short() => {
                let mut pieces = Vec::new();
                let loaded = file.read(|piece| {
                    pieces.push(piece);
                    true
                })?;
                Contents::Read(pieces, loaded.expect("nothing stopped the reading"))
            }
            contents => contents,
        };
        Ok(Self::Unopened(unopened))
    }
}

/// Looks up any number of names in one state.
pub(super) struct Finder {
    pub(super) state: State,
    pub(super) protections: Protections,
    links: BTreeSet<BufferId>,
}

impl Finder {
    pub(super) fn new(state: State) -> Self {
        Self {
            protections: Protections::of(&state),
            links: links(&state),
            state,
        }
    }

    /// Looks up an absolute name.
    pub(super) fn look_up(&self, name: &str) -> Result<Lookup, DiskError> {
        let name = paths::normalize(name)?;
        let path = paths::canonical(&name);
        let by_path = || buffers_among(&self.state, self.links.clone(), &path).next();
        if let Some(id) = named(&self.state, &name).or_else(by_path) {
            return Ok(Lookup::Open(id));
        }

        let found = files::find(&files::path_of(&name))?;
        let mut settings = match found {
            Found::Directory(_) => BTreeMap::new(),
            Found::File(_) | Found::New => file_settings(&path),
        };
        if files::path_of(&name) != path {
            settings.extend([OPENED_PATH.entry(&files::name_of(&path))]);
        }
        let (contents, charset) = decode(found, EDITORCONFIG.at("charset").get(&settings))?;
        if let Some(encoding) = charset.and_then(Charset::setting) {
            settings.insert(ENCODING.into(), encoding.into());
        }
        Ok(Lookup::Unopened(Box::new(Unopened {
            settings,
            protection: self.protections.of_file(&files::path_of(&name)),
            name,
            contents,
            canonical: files::name_of(&path),
            searched: self.state.clone(),
        })))
    }
}

fn last_component(name: &str) -> &str {
    let mut components = name.trim_end_matches('/').rsplit('/');
    components.next().unwrap_or_default()
}

/// Chooses the encoding. `declared` is the EditorConfig property.
fn decode(found: Found, declared: Option<&str>) -> Result<(Contents, Option<Charset>), DiskError> {
    let charset = declared.and_then(Charset::named);
    let has_bom = declared == Some("utf-8-bom") || charset.is_some_and(Charset::is_utf16);
    Ok(match found {
        Found::File(reader) => {
            let mut file = TextFile::detect(reader, charset)?;
            if has_bom {
                file = file.with_bom_if_empty();
            }
            let charset = file.charset();
            (Contents::File(file), Some(charset))
        }
        Found::Directory(listing) => (Contents::Directory(listing), None),
        Found::New => (Contents::Missing { has_bom }, charset),
    })
}

/// Returns the settings that a file's buffer gets before any text is loaded.
fn file_settings(canonical: &Path) -> BTreeMap<String, String> {
    let mut settings = crate::project::stored_settings(canonical);
    settings.extend(sudo::obstacle(canonical).map(|it| UNWRITABLE.entry(it)));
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

pub(super) fn buffers_at(state: &State, canonical: &Path) -> impl Iterator<Item = BufferId> {
    buffers_among(state, links(state), canonical)
}

/// Returns buffers whose names are symbolic links.
fn links(state: &State) -> BTreeSet<BufferId> {
    let is_link =
        |buffer: &Buffer| files::path_of(buffer.name().trim_end_matches('/')).is_symlink();
    let links = on_disk(state)
        .take(RESOLVE_COUNT_MAX)
        .filter(|(_, buffer)| is_link(buffer));
    links.map(|(id, _)| id).collect()
}

fn buffers_among(
    state: &State,
    links: BTreeSet<BufferId>,
    canonical: &Path,
) -> impl Iterator<Item = BufferId> {
    // A name that ends differently can lead to the same file only if it is a link itself.
    let last = files::name_of(Path::new(canonical.file_name().unwrap_or_default()));
    let mut candidates = links;
    candidates.extend(state.buffers_ending_in(&last));
    if apex_sys::IS_PORTABLE {
        // Another program may have created or renamed the file with a different spelling.
        let folded = case::fold(&last);
        let is_alike = |name: &str| {
            name.rsplit_terminator('/')
                .take(1)
                .any(|it| case::fold(it) == folded)
        };
        let alike = on_disk(state).filter(|(_, it)| is_alike(it.name()));
        candidates.extend(alike.map(|(id, _)| id));
    }
    candidates.into_iter().filter(move |id| {
        let buffer = state.buffer(*id);
        buffer.is_some_and(|it| is_on_disk(it) && paths::canonical(it.name()) == canonical)
    })
}
