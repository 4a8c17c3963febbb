//! The blocking part of a Put: checks what would be overwritten, encodes the text and writes it.

use std::fmt;
use std::io::ErrorKind;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard};

use apex_history::service::History;
use apex_replica::bytes::Bytes;
use apex_replica::ids::BufferId;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{BufferKind, SaveCause, Saved};
use apex_replica::model::format::{self, Eol, EolCounts};
use apex_replica::model::records::LATEST_MERGE;
use apex_replica::model::state::State;
use apex_replica::protocol::{ErrorCode, ErrorMessage};
use apex_replica::text::charset::{Charset, EncodeError, NonAscii};
use apex_replica::text::lines::BOM;
use apex_replica::text::name::quote;
use apex_replica::text::{Span, Text};

use crate::environment::Umasks;
use crate::lock::lock;
use crate::project::protection::{Protection, Protections};
use crate::session::services::files::{lookup, merge_mark};
use crate::storage::disk::batch::{Batch, Staged};
use crate::storage::disk::save::save;
use crate::storage::disk::sudo::{self, SudoError};
use crate::storage::disk::umask::Umask;
use crate::storage::disk::{self, Digest, DiskError, Stamp};
use crate::storage::files::{self, Found, GuardError, Known, Reader, paths};
use crate::storage::receipts::{Receipt, Receipts};

/// The bytes that are hashed together. A text's own pieces are too short for BLAKE3 to use SIMD.
const HASH_BATCH_LEN: usize = 1 << 18;
/// The longest text that is written in a group. Its bytes are in memory meanwhile.
const GROUPED_LEN_MAX: u64 = 256 << 10;

/// One write.
pub(super) struct Job {
    pub(super) state: State,
    pub(super) id: BufferId,
    /// The buffer at the version to write.
    pub(super) buffer: Buffer,
    pub(super) part: Option<Span>,
    /// The absolute name to write to.
    pub(super) name: String,
    /// What the daemon last read or wrote under the buffer's name.
    pub(super) known: Option<Known>,
    pub(super) is_forced: bool,
    pub(super) may_recreate: bool,
    /// Whether loading the buffer stopped before the end of its file.
    pub(super) is_incomplete: bool,
    pub(super) backups: PathBuf,
    pub(super) umasks: Umasks,
    /// The password, for a save through `sudo`.
    pub(super) sudo: Option<Bytes>,
    pub(super) history: History,
    pub(super) receipts: Receipts,
    pub(super) cause: SaveCause,
}

/// The existing file of a job, and its new contents.
pub(super) struct Target {
    /// Without symbolic links.
    pub(super) path: PathBuf,
    stamp: Stamp,
    pub(super) bytes: Vec<u8>,
}

/// A durable copy that a group has made for one of its jobs.
pub(super) struct ReadyCopy<'a> {
    pub(super) target: &'a Target,
    pub(super) batch: &'a Batch<'a>,
    pub(super) index: usize,
    pub(super) staged: Staged,
}

impl ReadyCopy<'_> {
    /// Returns false if the file is another one by now, or has new permissions or links.
    fn can_replace(&self, canonical: &Path) -> bool {
        canonical == self.target.path && stamp_of(canonical) == Some(self.target.stamp)
    }

    fn replace(self) -> Result<Option<Stamp>, DiskError> {
        self.batch.commit(self.index, self.staged)?;
        Ok(stamp_of(&self.target.path))
    }
}

/// A successful write.
#[derive(Debug)]
pub(in crate::session) enum Done {
    OwnFile {
        saved: Saved,
        stamp: Option<Stamp>,
        eol: Option<Eol>,
    },
    OtherFile,
}

#[derive(Debug, thiserror::Error)]
enum JobError {
    #[error(transparent)]
    Guard(#[from] GuardError),
    #[error(transparent)]
    Disk(#[from] DiskError),
    #[error(transparent)]
    Sudo(#[from] SudoError),
    #[error("{0}; remove it, or convert the file with `Encoding utf-8`")]
    Encode(#[from] EncodeError),
    #[error(
        "it would mix UTF-8 with another encoding; name the file's encoding (such as `Encoding \
         latin1`), or use Put! to write it anyway"
    )]
    Mixed,
    #[error(
        "only part of it was loaded; `Get` reads the rest, and `Put NAME` saves this part elsewhere"
    )]
    Incomplete,
    #[error("only that part would be left in the file; write the part to another file")]
    Part,
    #[error("its directory does not exist; `Put!` creates {}", .0.display())]
    NoDirectory(PathBuf),
    #[error("it is already open as {0}; choose another name, or close that window")]
    AlreadyOpen(String),
    #[error(
        "its Merge was undone; `Redo` or `Merge` keeps the changes on disk, `Put!` overwrites them"
    )]
    Unmerged,
    #[error("it was renamed or deleted on disk; `Put!` creates it again")]
    Gone,
}

impl JobError {
    /// Returns the end of the message if the user may not write at the path.
    fn advice(&self) -> String {
        let Self::Disk(DiskError::System { path, source, .. }) = self else {
            return String::new();
        };
        let copy = "; save a copy with `Put ~/NAME`";
        match source.kind() {
            ErrorKind::PermissionDenied => {
                let name = files::name_of(path);
                format!(
                    "{copy}, then run `sudo cp ~/NAME {}` in a terminal",
                    quote(&name)
                )
            }
            ErrorKind::ReadOnlyFilesystem => copy.into(),
            _ => String::new(),
        }
    }
}

impl fmt::Debug for Job {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Job({})", self.name)
    }
}

impl Job {
    /// Returns whether this is an ordinary save of a short text in UTF-8. Does not block.
    pub(super) fn suits_group(&self) -> bool {
        let is_whole_own_file = self.part.is_none() && self.name == self.buffer.name();
        let is_special = self.is_forced || self.sudo.is_some() || self.buffer.is_private();

        is_whole_own_file
            && !is_special
            && format::charset_of(&self.buffer) == Charset::UTF_8
            && self.buffer.text().len_bytes() <= GROUPED_LEN_MAX
    }

    /// Returns what a job that suits a group writes, if its file exists.
    pub(super) fn target(&self) -> Option<Target> {
        let path = paths::canonical(&self.name);
        Some(Target {
            stamp: stamp_of(&path)?,
            path,
            bytes: Vec::from_iter(self.buffer.text().byte_pieces()).concat(),
        })
    }

    /// If it renames the copy, the caller must make that durable.
    pub(super) fn run(&self, copy: Option<ReadyCopy<'_>>) -> Result<Done, ErrorMessage> {
        self.write(copy).map_err(|error| {
            let code = match error {
                JobError::Guard(GuardError::Disk(_))
                | JobError::Disk(_)
                | JobError::Sudo(SudoError::Disk(_))
                | JobError::NoDirectory(_) => ErrorCode::System,
                JobError::Guard(_) | JobError::AlreadyOpen(_) | JobError::Unmerged => {
                    ErrorCode::ChangedOnDisk
                }
                JobError::Encode(_)
                | JobError::Mixed
                | JobError::Incomplete
                | JobError::Sudo(SudoError::Refused(_)) => ErrorCode::Denied,
                JobError::Part => ErrorCode::BadOp,
                JobError::Gone => ErrorCode::NotFound,
            };
            if matches!(error, JobError::Guard(_)) && code != ErrorCode::System && self.is_secret()
            {
                let message = format!("{error}, and no copy of a secret file is kept");
                return ErrorMessage::new(code, message);
            }
            if matches!(
                error,
                JobError::Guard(_) | JobError::Disk(_) | JobError::Sudo(_)
            ) {
                return ErrorMessage::new(code, format!("{error}{}", error.advice()));
            }
            ErrorMessage::new(code, format!("{} was not written: {error}", self.name))
        })
    }

    /// Confirms the receipt of a write that is durable.
    pub(super) fn confirm(&self, done: &Done) {
        if matches!(done, Done::OwnFile { .. }) && !self.buffer.is_private() {
            self.receipts.confirm(self.id);
        }
    }

    fn is_secret(&self) -> bool {
        let protection = Protections::of(&self.state).of_file(&files::path_of(&self.name));
        protection == Some(Protection::Secret)
    }

    fn write(&self, copy: Option<ReadyCopy<'_>>) -> Result<Done, JobError> {
        let (path, canonical) = (files::path_of(&self.name), paths::canonical(&self.name));
        let own = self.buffer.name();
        let is_own = own.starts_with('/') && paths::canonical(own) == canonical;
        if is_own && self.is_incomplete {
            return Err(JobError::Incomplete);
        }
        let text = match self.part {
            None => self.buffer.text().clone(),
            Some(_) if is_own => return Err(JobError::Part),
            Some(at) => Text::from(self.buffer.text().slice(at).as_str()),
        };
        let encoded = self.encode(&text)?;
        let digest = digest_of(&text, encoded.as_deref());

        let _turn = wait_for_turn(&path);
        if !self.is_forced {
            if is_own && let Some(other) = lookup::rival(&self.state, self.id) {
                return Err(JobError::AlreadyOpen(other.into()));
            }
            if is_own && !self.may_recreate && self.is_gone(&canonical) {
                return Err(JobError::Gone);
            }
            if is_own {
                self.guard_own_file(&path, &canonical, digest)?;
            } else {
                files::guard(&path, None)?;
            }
            if is_own && merge_mark::is_undone(&self.buffer) && path.exists() {
                return Err(JobError::Unmerged);
            }
            if encoded.is_none() && self.mixes_encodings(&text) {
                return Err(JobError::Mixed);
            }
        }
        let umask = self.umasks.for_entry(&canonical);
        self.ensure_directory(&canonical, umask)?;
        let is_private = self.buffer.is_private();
        // Otherwise the guard has found contents that the buffer once had.
        let may_be_unseen = self.is_forced || LATEST_MERGE.get(&self.buffer).is_some();
        if may_be_unseen && !is_private && canonical.is_file() {
            self.history.preserve(&canonical, "overwritten");
        }

        // A private text could be guessed from its digest.
        let receipt = self.receipt(digest);
        if is_own && !is_private {
            self.receipts.announce(self.id, &receipt);
        }

        let backups = (!is_private).then_some(self.backups.as_path());
        let pieces: Box<dyn Iterator<Item = Vec<u8>>> = match encoded {
            Some(bytes) => Box::new(std::iter::once(bytes)),
            None => Box::new(text.byte_pieces()),
        };
        let original = self.buffer.saved().map(|saved| files::path_of(&saved.path));
        let copy = copy.filter(|copy| copy.can_replace(&canonical));
        let stamp = match (copy, &self.sudo) {
            (Some(copy), _) => copy.replace()?,
            (None, Some(password)) => {
                Some(sudo::save(&canonical, pieces, backups, password)?.stamp)
            }
            (None, None) => Some(save(&path, original.as_deref(), pieces, backups, umask)?.stamp),
        };

        if !is_own {
            return Ok(Done::OtherFile);
        }
        Ok(Done::OwnFile {
            saved: receipt.saved,
            stamp,
            eol: EolCounts::of(&text).majority(),
        })
    }

    /// Returns whether the buffer has had a file at this path, and nothing is there any more.
    ///
    /// Writing would then undo a rename, and keep the edits from the file under its new name. A
    /// deletion counts too, because a move to another disk or by a checkout looks just the same.
    fn is_gone(&self, canonical: &Path) -> bool {
        let had_file = match self.buffer.saved() {
            Some(saved) => paths::canonical(&saved.path) == canonical,
            // The first save may not have reached the log yet.
            None => self.known.is_some(),
        };
        had_file && is_missing(canonical)
    }

    /// Returns whether the buffer's file has left its old name, and is at `path` unchanged.
    fn has_moved_to(&self, path: &Path) -> bool {
        self.buffer.saved().is_some_and(|saved| {
            is_missing(&files::path_of(&saved.path)) && disk::has_digest(path, saved.digest)
        })
    }

    /// Checks that writing the contents with the digest `new` loses no change on disk.
    fn guard_own_file(&self, path: &Path, canonical: &Path, new: Digest) -> Result<(), GuardError> {
        let verdict = files::guard(path, self.known_at(canonical).as_ref());

        let is_unknown = matches!(
            verdict,
            Err(GuardError::Changed { .. } | GuardError::Exists(_))
        );
        // A save that is repeated without a receipt finds its own text.
        if is_unknown && (disk::has_digest(path, new) || self.has_moved_to(path)) {
            return Ok(());
        }
        verdict
    }

    fn receipt(&self, digest: Digest) -> Receipt {
        Receipt {
            saved: Saved {
                version: self.buffer.version(),
                content: self.buffer.content(),
                digest,
                path: self.buffer.name().into(),
                cause: self.cause,
            },
            previous: self.buffer.saved().cloned(),
        }
    }

    /// Falls back on the log after a restart, or after a rename to another path of the same file.
    fn known_at(&self, canonical: &Path) -> Option<Known> {
        let is_same_file = |saved: &Saved| paths::canonical(&saved.path) == canonical;
        let logged = || lookup::logged(&self.buffer);
        self.known
            .or_else(|| logged().filter(|_| self.buffer.saved().is_some_and(is_same_file)))
    }

    /// Returns the bytes to write, or `None` for UTF-8, which is written straight from the text.
    fn encode(&self, text: &Text) -> Result<Option<Vec<u8>>, EncodeError> {
        let charset = format::charset_of(&self.buffer);
        if charset == Charset::UTF_8 {
            return Ok(None);
        }
        let mut text = text.clone();
        let has_bom = |text: &Text| text.char_at(0) == Some(BOM);
        // Without its BOM, a UTF-16 file would not open as text again.
        if charset.is_utf16()
            && !has_bom(&text)
            && (has_bom(self.buffer.text()) || self.original().is_some_and(|f| f.bom().is_some()))
        {
            if let Some(at) = self.displaced_bom(charset) {
                text.replace(at, "");
            }
            text.replace(Span::at(0), &BOM.to_string());
        }
        charset.encode(&text).map(Some)
    }

    /// Finds the file's BOM after a tool has inserted text before it. If the buffer
    /// has fewer U+FEFF than the file, the BOM was deleted and the others are content.
    fn displaced_bom(&self, charset: Charset) -> Option<Span> {
        let text = self.part.is_none().then(|| self.buffer.text())?;
        let first = text.find(&BOM.to_string(), 0)?;
        let bytes = std::fs::read(files::path_of(&self.buffer.saved()?.path)).ok()?;
        let count = text.chunks().flat_map(|chunk| chunk.matches(BOM)).count();
        (count >= charset.decode(&bytes)?.matches(BOM).count()).then_some(first)
    }

    /// Returns whether edits added UTF-8 to a file that is mostly in another encoding, or the
    /// reverse. Many files contain a little of both, and those must stay editable.
    fn mixes_encodings(&self, text: &Text) -> bool {
        if self.buffer.kind() != BufferKind::File || !self.buffer.is_modified() {
            return false;
        }
        let new = NonAscii::of(text);
        if new.raw_count == 0 || new.character_count == 0 {
            return false;
        }
        let original = self.original().and_then(|file| file.read_all().ok());
        let old = original
            .map(|(text, _)| NonAscii::of(&text))
            .unwrap_or_default();
        if old.raw_count > old.character_count {
            new.character_count > old.character_count
        } else {
            new.raw_count > old.raw_count
        }
    }

    /// Opens the file that the buffer was last loaded from or saved to.
    fn original(&self) -> Option<Reader> {
        match files::find(&files::path_of(&self.buffer.saved()?.path)).ok()? {
            Found::File(reader) => Some(reader),
            Found::Directory(_) | Found::New => None,
        }
    }

    fn ensure_directory(&self, file: &Path, umask: Umask) -> Result<(), JobError> {
        let parents = file.ancestors().skip(1);
        let missing: Vec<&Path> = parents.take_while(|path| is_missing(path)).collect();
        let Some(directory) = missing.first() else {
            return Ok(());
        };
        if !self.is_forced {
            return Err(JobError::NoDirectory(directory.into()));
        }
        let created = umask.create_directories(directory);
        created.map_err(disk::system("create a directory for", file))?;
        missing.into_iter().for_each(disk::sync_dir);
        Ok(())
    }
}

fn stamp_of(path: &Path) -> Option<Stamp> {
    disk::stamp(path).ok().flatten()
}

fn is_missing(path: &Path) -> bool {
    path.metadata()
        .is_err_and(|error| error.kind() == ErrorKind::NotFound)
}

/// Returns the digest of the file that a text becomes. `encoded` has its bytes unless it is UTF-8.
fn digest_of(text: &Text, encoded: Option<&[u8]>) -> Digest {
    if let Some(bytes) = encoded {
        return blake3::hash(bytes).into();
    }

    let mut hasher = blake3::Hasher::new();
    let mut batch = Vec::new();
    for piece in text.byte_pieces() {
        batch.extend(piece);
        if batch.len() >= HASH_BATCH_LEN {
            hasher.update(&batch);
            batch.clear();
        }
    }
    hasher.update(&batch).finalize().into()
}

/// Serialises writes to one inode, across sessions. Otherwise two buffers on hard links of a file
/// could both pass the guard and then overwrite it in place at the same time.
pub(in crate::session) fn wait_for_turn(path: &Path) -> Option<MutexGuard<'static, ()>> {
    static TURNS: [Mutex<()>; 256] = [const { Mutex::new(()) }; 256];
    let low_byte = path.metadata().ok()?.ino().to_le_bytes()[0];
    Some(lock(&TURNS[usize::from(low_byte)]))
}
