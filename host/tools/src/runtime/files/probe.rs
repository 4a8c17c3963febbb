//! Reads the current state of a watched path.

use std::io::ErrorKind;
use std::path::Path;

use apex_daemon::storage::disk::hashed::Hashed;
use apex_daemon::storage::disk::{self, Digest, Source};
use apex_daemon::storage::files::{self, Found, Known};

/// The contents found at a path.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum OnDisk {
    /// The path has not been read yet, or cannot be read.
    #[default]
    Unknown,
    /// The path does not exist, or is now another kind of file.
    Missing,
    Present(Known),
}

impl OnDisk {
    /// Hashes a file or a directory's listing. A file whose stamp equals that of `cached` is not
    /// read again, and one that has grown continues `hashed`.
    pub(super) fn read(
        path: &Path,
        is_directory: bool,
        cached: Option<Known>,
        hashed: &mut Option<Hashed>,
    ) -> Self {
        let known = match path.metadata() {
            Ok(found) if is_directory && found.is_dir() => read_listing(path),
            Ok(found) if !is_directory && found.is_file() => read_file(path, cached, hashed),
            Err(error) if error.kind() == ErrorKind::PermissionDenied => None,
            _ => return Self::Missing,
        };
        known.map_or(Self::Unknown, Self::Present)
    }

    pub(super) const fn known(self) -> Option<Known> {
        match self {
            Self::Present(known) => Some(known),
            Self::Unknown | Self::Missing => None,
        }
    }
}

/// Returns the digest of a directory's listing.
pub(super) fn listing_digest(listing: &str) -> Digest {
    *blake3::hash(listing.as_bytes()).as_bytes()
}

fn read_listing(path: &Path) -> Option<Known> {
    let Ok(Found::Directory(listing)) = files::find(path) else {
        return None;
    };
    Some(Known {
        digest: listing_digest(&listing),
        stamp: None,
    })
}

fn read_file(path: &Path, cached: Option<Known>, hashed: &mut Option<Hashed>) -> Option<Known> {
    let Source::File { file, stamp } = disk::open(path).ok()? else {
        return None;
    };
    if let Some(unchanged) = cached.filter(|cached| cached.stamp == Some(stamp)) {
        return Some(unchanged);
    }
    // Without `cached`, a write has been reported, and may have left the same stamp.
    let earlier = (hashed.take()).filter(|it| cached.is_some() || !it.has_same_len(stamp));
    let new = match Hashed::new(&file, stamp, stamp.len, earlier) {
        Ok(new) => hashed.insert(new),
        // The write that has shortened it causes another check.
        Err(_) => return None,
    };
    Some(Known {
        digest: new.digest(),
        stamp: new.certain_stamp(),
    })
}
