//! Files as buffers: names and paths, directory listings, reading in pieces, and the check against
//! overwriting another program's changes.

pub mod decoding;
pub mod known;
pub mod paths;

use std::fs::FileType;
use std::path::{Path, PathBuf};

pub use apex_history::names::{NameError, absolute, name_of, path_of};
use apex_replica::limits;
use apex_replica::text::{Decoder, Text};

use crate::config::HASH_ALWAYS_LEN_MAX;
use crate::storage::disk::hashed::Hashed;
use crate::storage::disk::{self, Digest, DiskError, Source, Stamp};

/// The bytes of a file that become one piece. An invalid byte becomes four bytes of UTF-8.
const PIECE_BYTES_LEN: usize = limits::PIECE_LEN_MAX / 4;

/// Returns the names that exist, counting dangling links.
#[must_use]
pub fn existing(mut names: Vec<String>) -> Vec<String> {
    names.retain(|name| path_of(name).symlink_metadata().is_ok());
    names
}

/// The result of opening a path.
#[derive(Debug)]
pub enum Found {
    /// A regular file.
    File(Reader),
    /// A directory: one name a line, sorted by code point, directories with a slash at the end.
    Directory(String),
    /// Nothing exists there. Put would create the file.
    New,
}

/// Opens a file or lists a directory.
///
/// # Errors
/// When it cannot be read, or is neither a file nor a directory.
pub fn find(path: &Path) -> Result<Found, DiskError> {
    match disk::open(path)? {
        Source::File { file, stamp } => Ok(Found::File(Reader {
            path: path.to_owned(),
            file,
            stamp,
        })),
        Source::Directory => Ok(Found::Directory(listing(path)?)),
        Source::Missing => Ok(Found::New),
    }
}

fn listing(path: &Path) -> Result<String, DiskError> {
    let fail = |source| DiskError::System {
        doing: "read",
        path: path.to_owned(),
        source,
    };
    let mut names = Vec::new();
    for entry in std::fs::read_dir(path).map_err(fail)? {
        let entry = entry.map_err(fail)?;
        let mut name = name_of(entry.file_name().as_ref());
        // Follows links, as a click on the name will.
        let is_directory =
            |kind: FileType| kind.is_dir() || kind.is_symlink() && entry.path().is_dir();
        if entry.file_type().is_ok_and(is_directory) {
            name.push('/');
        }
        names.push(format!("{}\n", apex_replica::text::name::one_line(&name)));
    }
    names.sort_unstable();
    Ok(names.concat())
}

/// A file that is being read.
#[derive(Debug)]
pub struct Reader {
    path: PathBuf,
    file: std::fs::File,
    stamp: Stamp,
}

/// A file that was read to its end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Loaded {
    /// Digest of its bytes.
    pub digest: Digest,
    /// Its metadata before it was read.
    pub stamp: Stamp,
}

impl Reader {
    /// Passes the text to `take` in pieces of at most [`limits::PIECE_LEN_MAX`] bytes. Returns
    /// `None` as soon as `take` returns false.
    ///
    /// # Errors
    /// Reading fails, possibly after some pieces.
    pub fn read(
        mut self,
        mut take: impl FnMut(String) -> bool,
    ) -> Result<Option<Loaded>, DiskError> {
        let mut decoder = Decoder::default();
        let mut is_wanted = true;
        let digest = disk::read_pieces(&self.path, &mut self.file, PIECE_BYTES_LEN, |bytes| {
            let text = decoder.decode(bytes);
            is_wanted = text.is_empty() || take(text);
            is_wanted
        })?;
        let rest = decoder.finish();
        if is_wanted && !rest.is_empty() {
            is_wanted = take(rest);
        }
        Ok(digest.filter(|_| is_wanted).map(|digest| Loaded {
            digest,
            stamp: self.stamp,
        }))
    }

    /// Returns the text after the `known` contents, if the file still starts with those.
    pub(crate) fn read_growth(
        &self,
        known: &Known,
        earlier: Option<Hashed>,
    ) -> Option<(String, Hashed)> {
        let earlier = earlier.filter(|it| it.digest() == known.digest);
        let len = (known.stamp.map(|it| it.len)).or(earlier.as_ref().map(Hashed::len));
        // The buffer of an empty file can have a byte order mark that the file lacks.
        let len = len.filter(|len| (1..self.stamp.len).contains(len))?;
        let hashed = Hashed::new(&self.file, self.stamp, len, earlier).ok();
        let mut hashed = hashed.filter(|it| it.digest() == known.digest)?;
        let (mut decoder, mut text) = (Decoder::default(), String::new());
        let take = |bytes: &[u8]| text += &decoder.decode(bytes);
        hashed.extend(&self.file, self.stamp.len, take).ok()?;
        Some((text + &decoder.finish(), hashed))
    }

    /// Reads the whole text.
    ///
    /// # Errors
    /// Reading fails.
    ///
    /// # Panics
    /// Never: nothing stops the reading.
    pub fn read_all(self) -> Result<(Text, Loaded), DiskError> {
        let mut text = Text::new();
        let loaded = self.read(|piece| {
            let end = apex_replica::text::Span::at(text.len());
            text.replace(end, &piece);
            true
        })?;
        Ok((text, loaded.expect("nothing stopped the reading")))
    }
}

/// A buffer's file as it was last read or written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Known {
    /// Digest of its bytes.
    pub digest: Digest,
    /// Its metadata, if it was this daemon that read or wrote it.
    pub stamp: Option<Stamp>,
}

/// Why a save is refused unless it is forced.
#[derive(Debug, thiserror::Error)]
pub enum GuardError {
    /// The file has changed since it was last read or written.
    #[error(
        "{path} changed on disk since it was read ({}, {len} bytes now) and was not written; \
         choose `Get` or `Put!`",
        match .old_len {
            Some(old_len) if old_len != .len => format!("{old_len} bytes then"),
            Some(_) | None => "its bytes differ".into(),
        }
    )]
    Changed {
        /// The file that was not written.
        path: PathBuf,
        /// Its length in bytes when it was read or written, if that is known.
        old_len: Option<u64>,
        /// Its length in bytes now.
        len: u64,
    },
    /// The file exists and was never read into the buffer.
    #[error(
        "{0} already exists and was not written, because this window has not loaded it; \
         `Put!` overwrites it"
    )]
    Exists(PathBuf),
    /// The file could not be checked.
    #[error("{0}")]
    Disk(DiskError),
}

/// Checks that writing to `path` would overwrite only the `known` contents. Reads the file.
///
/// # Errors
/// The file has other contents, or cannot be read.
pub fn guard(path: &Path, known: Option<&Known>) -> Result<(), GuardError> {
    let Some(now) = disk::stamp(path).map_err(GuardError::Disk)? else {
        // A file that was removed has nothing to lose.
        return Ok(());
    };
    let Some(known) = known else {
        return Err(GuardError::Exists(path.to_owned()));
    };
    // Two writes within one tick of the file system's clock leave the same stamp, so the stamp is
    // trusted only where hashing would be slow.
    if now.len > HASH_ALWAYS_LEN_MAX && known.stamp == Some(now) {
        return Ok(());
    }
    if disk::digest(path).map_err(GuardError::Disk)? == known.digest {
        return Ok(());
    }
    let old_len = known.stamp.map(|stamp| stamp.len);
    Err(GuardError::Changed {
        path: path.to_owned(),
        old_len,
        len: now.len,
    })
}

#[cfg(test)]
mod tests {
    use std::ffi::OsString;
    use std::fs::{self, File};
    use std::os::unix::ffi::OsStringExt as _;

    use apex_replica::text::encode;

    use super::*;
    use crate::storage::disk::testing::{TempDir, assert_fails};

    #[test]
    fn a_name_becomes_absolute_by_its_text_alone() {
        let long = "x".repeat(limits::NAME_LEN_MAX);
        for (directory, name, expected) in [
            ("/a/b", "c", Ok("/a/b/c")),
            ("/a/b/", "../c/./d//e", Ok("/a/c/d/e")),
            ("/a", "/x/../y/", Ok("/y")),
            ("/", "../..", Ok("/")),
            ("a", "b", Err(NameError::Relative("b".into()))),
            ("/a", "", Err(NameError::Empty)),
            ("/a", "b\0", Err(NameError::Zero)),
            ("/", &long, Err(NameError::TooLong)),
        ] {
            let expected = expected.map(str::to_owned);
            assert_eq!(absolute(directory, name), expected, "{directory} {name}");
        }
    }

    #[test]
    fn a_name_that_is_not_utf8_comes_back() {
        let path = PathBuf::from(OsString::from_vec(b"/a/\xFFb\xC3".to_vec()));
        assert_eq!(path_of(&name_of(&path)), path);
    }

    #[test]
    fn a_directory_is_a_sorted_list() {
        let dir = TempDir::new();
        for name in ["b", "Z", "a b", ".x", "d/inner"] {
            dir.write(name, "");
        }
        std::os::unix::fs::symlink("d", dir.join("link")).unwrap();
        let Found::Directory(text) = find(dir.path()).unwrap() else {
            panic!("not a directory")
        };
        assert_eq!(text, ".x\nZ\na b\nb\nd/\nlink/\n");
    }

    #[test]
    fn a_file_is_read_in_pieces_and_byte_for_byte() {
        let dir = TempDir::new();
        let mut bytes = "é漢🙂\r\n".repeat(100_000).into_bytes();
        bytes.extend([0xFF, 0x00, 0xC3]);
        let path = dir.write("a", &bytes);
        let reader = || match find(&path).unwrap() {
            Found::File(reader) => reader,
            other => panic!("not a file: {other:?}"),
        };
        let mut pieces = Vec::new();
        let loaded = reader().read(|piece| {
            assert!(piece.len() <= limits::PIECE_LEN_MAX);
            pieces.push(encode(&piece));
            true
        });
        let digest = loaded.unwrap().unwrap().digest;
        assert_eq!(digest, *blake3::hash(&bytes).as_bytes());
        assert_eq!(pieces.concat(), bytes);
        assert!(pieces.len() > 1);
        assert_eq!(reader().read(|_| false).unwrap(), None);
    }

    #[test]
    fn the_guard_sees_another_text_of_the_same_length_and_time() {
        let dir = TempDir::new();
        let path = dir.join("a");
        guard(&path, None).unwrap();
        let written = disk::write(&path, std::iter::once(b"one\n".to_vec())).unwrap();
        assert!(matches!(guard(&path, None), Err(GuardError::Exists(_))));
        let (digest, stamp) = (written.digest, Some(written.stamp));
        let check = || guard(&path, Some(&Known { digest, stamp }));
        check().unwrap();

        let time = path.metadata().unwrap().modified().unwrap();
        let file = File::options().write(true).open(dir.write("a", "two\n"));
        file.unwrap().set_modified(time).unwrap();
        assert_fails(check(), "choose `Get` or `Put!`");

        dir.write("a", "one\n");
        check().unwrap();
        dir.write("a", "three\n");
        assert_fails(check(), "4 bytes then, 6 bytes now");
        fs::remove_file(&path).unwrap();
        check().unwrap();
    }
}
