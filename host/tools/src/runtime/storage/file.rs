//! The file that holds a tool's values: a line with the version, a BLAKE3 hash of the rest, and the
//! map in postcard's encoding. In the file of secrets, the map is [encrypted](super::seal).
//!
//! The file is only ever replaced, under a lock on its directory. Readers therefore need no lock,
//! and the inode tells whether a copy is current.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Read as _, Write as _};
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use apex_sys::private;

use super::seal::{seal, unseal};

const HEADER: &[u8] = b"apex tool storage 1\n";
/// Instances check the quota on their own, so together they can exceed it for a while.
const LEN_MAX: usize = 32 << 20;

/// A project's root, which is empty for all projects, and a key.
pub(super) type Name = (String, String);
pub(super) type Values = BTreeMap<Name, Vec<u8>>;
/// New values, with `None` for removed ones.
pub(super) type Changes = Vec<(Name, Option<Vec<u8>>)>;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Values,
    Secrets,
}

impl Kind {
    /// Returns the name of its file.
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Values => "values",
            Self::Secrets => "secrets",
        }
    }
}

/// The file's contents at one time.
#[derive(Debug, Default)]
pub(super) struct Snapshot {
    pub(super) values: Values,
    /// Stays open, so that no later file gets its inode.
    file: Option<File>,
    /// The new name of a damaged file that was found instead.
    pub(super) set_aside: Option<PathBuf>,
}

impl Snapshot {
    pub(super) fn read(directory: &Path, kind: Kind) -> io::Result<Self> {
        match Self::try_read(directory, kind)? {
            Some(snapshot) => Ok(snapshot),
            None => lock(directory).and_then(|_lock| Self::read_locked(directory, kind)),
        }
    }

    /// Applies changes to the latest contents, and returns once they are on the disk.
    pub(super) fn write(directory: &Path, kind: Kind, changes: Changes) -> io::Result<Self> {
        let _lock = lock(directory)?;
        let mut snapshot = Self::read_locked(directory, kind)?;
        snapshot.apply(changes);
        let mut body = postcard::to_vec(&snapshot.values).map_err(io::Error::other)?;
        if HEADER.len() + blake3::OUT_LEN + body.len() > LEN_MAX {
            return Err(io::Error::other("its instances have exceeded the quota"));
        }
        let path = directory.join(kind.name());
        let draft = private::Draft::create(&path)?;
        if kind == Kind::Secrets {
            seal(draft.file(), directory, &mut body)?;
        }
        for piece in [HEADER, blake3::hash(&body).as_bytes(), &body] {
            draft.file().write_all(piece)?;
        }
        draft.replace()?;
        snapshot.file = Some(File::open(path)?);
        Ok(snapshot)
    }

    pub(super) fn apply(&mut self, changes: Changes) {
        for (name, value) in changes {
            match value {
                Some(value) => self.values.insert(name, value),
                None => self.values.remove(&name),
            };
        }
    }

    pub(super) fn is_current(&self, directory: &Path, kind: Kind) -> bool {
        match (&self.file, fs::metadata(directory.join(kind.name()))) {
            (Some(file), Ok(now)) => file.metadata().is_ok_and(|then| then.ino() == now.ino()),
            (None, Err(error)) => error.kind() == io::ErrorKind::NotFound,
            _ => false,
        }
    }

    fn read_locked(directory: &Path, kind: Kind) -> io::Result<Self> {
        if let Some(snapshot) = Self::try_read(directory, kind)? {
            return Ok(snapshot);
        }
        let aside = directory.join(format!("{}.damaged-{}", kind.name(), uuid::Uuid::new_v4()));
        fs::rename(directory.join(kind.name()), &aside)?;
        Ok(Self {
            set_aside: Some(aside),
            ..Self::default()
        })
    }

    /// Returns `None` if the file is damaged.
    pub(super) fn try_read(directory: &Path, kind: Kind) -> io::Result<Option<Self>> {
        let file = match File::open(directory.join(kind.name())) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                return Ok(Some(Self::default()));
            }
            file => file?,
        };
        let mut bytes = Vec::new();
        (&file).take(LEN_MAX as u64).read_to_end(&mut bytes)?;
        if is_newer(&bytes) {
            return Err(io::Error::other("a newer version of apex wrote them"));
        }
        let decode = |body: &[u8]| postcard::from_bytes::<Values>(body).ok();
        let values = match (intact_body(&bytes), kind) {
            (Some(body), Kind::Secrets) => {
                unseal(&file, directory, body)?.as_deref().and_then(decode)
            }
            (body, _) => body.and_then(decode),
        };
        Ok(values.map(|values| Self {
            values,
            file: Some(file),
            set_aside: None,
        }))
    }
}

/// Excludes other writers, also in other daemons, until the returned file is closed.
fn lock(directory: &Path) -> io::Result<File> {
    private::create_dir(directory)?;
    let file = File::open(directory)?;
    file.lock().map(|()| file)
}

fn is_newer(bytes: &[u8]) -> bool {
    let version = bytes.strip_prefix(&HEADER[..HEADER.len() - 2]);
    matches!(version, Some([b'2'..=b'9', ..]))
}

fn intact_body(bytes: &[u8]) -> Option<&[u8]> {
    let (hash, body) = bytes.strip_prefix(HEADER)?.split_first_chunk()?;
    let is_intact = blake3::hash(body).as_bytes() == hash;
    is_intact.then_some(body)
}
