//! Reads and writes files. A failed write leaves the old contents in the file or in a backup.

pub(crate) mod backup;
pub(crate) mod batch;
pub mod hashed;
pub(crate) mod save;
pub(crate) mod sudo;
pub(crate) mod temporary;
#[cfg(test)]
pub(crate) mod testing;
pub(crate) mod umask;

use std::fs::{File, Metadata};
use std::io::{self, Read as _};
use std::os::unix::fs::{FileTypeExt as _, MetadataExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};

use rustix::fs::{Access, OFlags};
use rustix::io::Errno;

/// Bytes read at once.
const READ_LEN: usize = 256 << 10;
/// The operation of an error after which the file still has its old contents.
const WRITE: &str = "write";

/// Digest of a file's bytes (blake3).
pub type Digest = [u8; 32];

/// The metadata that changes when a file is written or replaced.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stamp {
    device: u64,
    inode: u64,
    /// Its length in bytes.
    pub len: u64,
    modified: (i64, i64),
    changed: (i64, i64),
}

impl Stamp {
    fn of(metadata: &Metadata) -> Self {
        Self {
            device: metadata.dev(),
            inode: metadata.ino(),
            len: metadata.len(),
            modified: (metadata.mtime(), metadata.mtime_nsec()),
            changed: (metadata.ctime(), metadata.ctime_nsec()),
        }
    }
}

/// A file that was written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Written {
    /// Digest of its bytes.
    pub digest: Digest,
    /// Its metadata after the write.
    pub stamp: Stamp,
}

/// A file opened for reading.
#[derive(Debug)]
pub enum Source {
    /// A regular file.
    File {
        /// Its bytes.
        file: File,
        /// As it was when it was opened.
        stamp: Stamp,
    },
    /// A directory.
    Directory,
    /// Nothing is there.
    Missing,
}

/// The largest file that is read, in bytes. The buffer, its replicas and the entries in flight must
/// fit in memory, or the daemon dies with every session.
pub const FILE_LEN_MAX: u64 = 2 << 30;

/// Why a file could not be read or written.
#[derive(Debug, thiserror::Error)]
pub enum DiskError {
    /// A system call failed.
    #[error(
        "cannot {doing} {path}: {}{}",
        describe(.source),
        if *.doing == WRITE { "; the file is unchanged" } else { "" }
    )]
    System {
        /// The operation, such as `read` or `write`.
        doing: &'static str,
        /// The file that it was tried on.
        path: PathBuf,
        /// The system's error.
        source: io::Error,
    },
    /// The path is neither a file nor a directory.
    #[error("{path} is {kind}; only files and directories can be opened")]
    Special {
        /// The path as it was given.
        path: PathBuf,
        /// Its type, such as `a fifo`.
        kind: &'static str,
    },
    /// The path to write is a directory.
    #[error("{0} is a directory and cannot be written")]
    Directory(PathBuf),
    /// The file's mode forbids writing.
    #[error("{0} is read-only and was not written; allow writing (chmod u+w) or use `Put NAME`")]
    ReadOnly(PathBuf),
    /// The path leads through too many symbolic links.
    #[error("cannot resolve {0}: its symbolic links form a loop")]
    LinkLoop(PathBuf),
    /// The file is longer than [`FILE_LEN_MAX`], or grew past that while it was read.
    #[error(
        "cannot open {path}: it has {len} bytes and the limit is {FILE_LEN_MAX}; view parts of it \
         with a command (head, tail, grep)"
    )]
    TooLarge {
        /// The path as it was given.
        path: PathBuf,
        /// The length seen so far, in bytes.
        len: u64,
    },
}

/// Returns an error's message without its number.
fn describe(error: &io::Error) -> String {
    let text = error.to_string();
    match error.raw_os_error() {
        Some(code) => text
            .replace(&format!(" (os error {code})"), "")
            .to_lowercase(),
        None => text,
    }
}

/// Returns a function that wraps a system error, naming the directory that caused it if one did.
pub(crate) fn system<'a>(
    doing: &'static str,
    path: &'a Path,
) -> impl Fn(io::Error) -> DiskError + 'a {
    move |source| DiskError::System {
        doing,
        path: path.to_owned(),
        source: match apex_sys::errors::fault(path, &source) {
            Some(fault) => {
                io::Error::new(source.kind(), format!("{} ({fault})", describe(&source)))
            }
            None => source,
        },
    }
}

/// Opens a path for reading, without ever waiting for a device or a fifo.
///
/// # Errors
/// It cannot be opened, is too large, or is neither a file nor a directory.
pub fn open(path: &Path) -> Result<Source, DiskError> {
    let fail = system("read", path);
    // Check the type first, because opening a device can have side effects.
    match metadata(path).map_err(&fail)? {
        None => return Ok(Source::Missing),
        Some(metadata) if metadata.is_dir() => return Ok(Source::Directory),
        Some(metadata) => check_regular(path, &metadata)?,
    }
    let flags = (OFlags::NONBLOCK | OFlags::NOCTTY).bits().cast_signed();
    let file = File::options().read(true).custom_flags(flags).open(path);
    let file = file.map_err(&fail)?;
    // The path may have been replaced since.
    let metadata = file.metadata().map_err(&fail)?;
    if metadata.is_dir() {
        return Ok(Source::Directory);
    }
    check_regular(path, &metadata)?;
    check_len(path, metadata.len())?;
    let stamp = Stamp::of(&metadata);
    Ok(Source::File { file, stamp })
}

/// Returns `None` if nothing is at the path.
fn metadata(path: &Path) -> io::Result<Option<Metadata>> {
    match path.metadata() {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        result => result.map(Some),
    }
}

fn check_regular(path: &Path, metadata: &Metadata) -> Result<(), DiskError> {
    let kind = match metadata.file_type() {
        it if it.is_file() => return Ok(()),
        it if it.is_dir() => return Err(DiskError::Directory(path.to_owned())),
        it if it.is_fifo() => "a fifo",
        it if it.is_socket() => "a socket",
        it if it.is_block_device() => "a block device",
        it if it.is_char_device() => "a character device",
        _ => "an unknown type of file",
    };
    let path = path.to_owned();
    Err(DiskError::Special { path, kind })
}

fn check_len(path: &Path, len: u64) -> Result<(), DiskError> {
    if len > FILE_LEN_MAX {
        let path = path.to_owned();
        return Err(DiskError::TooLarge { path, len });
    }
    Ok(())
}

/// Passes a file to `take` in pieces of at most `len` bytes. Returns its digest, or `None` as soon
/// as `take` returns false.
///
/// # Errors
/// Reading fails, or the file grows too large.
pub fn read_pieces(
    path: &Path,
    file: &mut File,
    len: usize,
    mut take: impl FnMut(&[u8]) -> bool,
) -> Result<Option<Digest>, DiskError> {
    let mut hasher = blake3::Hasher::new();
    let mut piece = vec![0; len.max(1)];
    let mut total = 0;
    loop {
        let mut filled = 0;
        while filled < piece.len() {
            match file.read(&mut piece[filled..]) {
                Ok(0) => break,
                Ok(count) => filled += count,
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(error) => return Err(system("read", path)(error)),
            }
        }
        if filled == 0 {
            return Ok(Some(*hasher.finalize().as_bytes()));
        }
        total += filled as u64;
        check_len(path, total)?;
        hasher.update(&piece[..filled]);
        if !take(&piece[..filled]) {
            return Ok(None);
        }
    }
}

/// Returns the stamp of a file, or `None` if nothing is at the path.
///
/// # Errors
/// The metadata cannot be read, or it is not a regular file.
pub fn stamp(path: &Path) -> Result<Option<Stamp>, DiskError> {
    let Some(metadata) = metadata(path).map_err(system(WRITE, path))? else {
        return Ok(None);
    };
    check_regular(path, &metadata)?;
    Ok(Some(Stamp::of(&metadata)))
}

/// Returns the digest of a file's bytes.
///
/// # Errors
/// When it cannot be read.
///
/// # Panics
/// Never: nothing stops the reading.
pub fn digest(path: &Path) -> Result<Digest, DiskError> {
    let mut file = File::open(path).map_err(system("read", path))?;
    let digest = read_pieces(path, &mut file, READ_LEN, |_| true)?;
    Ok(digest.expect("nothing stopped the reading"))
}

/// Returns whether a path leads to a readable regular file with this digest.
pub(crate) fn has_digest(path: &Path, expected: Digest) -> bool {
    path.is_file() && digest(path).is_ok_and(|found| found == expected)
}

/// Replaces a file's contents. After an error it has its old contents.
///
/// # Errors
/// Writing fails, or the file is read-only or not a regular file.
pub fn write(path: &Path, pieces: impl Iterator<Item = Vec<u8>>) -> Result<Written, DiskError> {
    save::save(path, None, pieces, None, umask::Umask::default())
}

fn check_writable(target: &Path, old: &Metadata) -> Result<(), DiskError> {
    check_regular(target, old)?;
    // A rename needs no permission on the file, so it would silently replace a read-only one.
    // `access` always succeeds for root, so the mode is checked too.
    let is_own = old.uid() == rustix::process::getuid().as_raw();
    match rustix::fs::access(target, Access::WRITE_OK) {
        Ok(()) if old.mode() & 0o222 != 0 => Ok(()),
        Ok(()) => Err(DiskError::ReadOnly(target.to_owned())),
        Err(Errno::ACCESS) if is_own => Err(DiskError::ReadOnly(target.to_owned())),
        // `chmod` would not help.
        Err(errno) => Err(system(WRITE, target)(errno.into())),
    }
}

/// Returns the path at the end of the symbolic links at `path`, which may not exist.
pub(crate) fn follow_links(path: &Path) -> Result<PathBuf, DiskError> {
    apex_history::names::follow_links(path).ok_or_else(|| DiskError::LinkLoop(path.to_owned()))
}

/// Makes a rename durable. Some file systems cannot, and the file is complete either way, so a
/// failure is only logged.
pub(crate) fn sync_dir(target: &Path) {
    let Some(dir) = target.parent() else { return };
    if let Err(error) = File::open(dir).and_then(|dir| apex_sys::file::sync_all(&dir)) {
        tracing::warn!("cannot sync {}: {error}", dir.display());
    }
}

#[cfg(test)]
mod tests {
    use std::ffi::OsString;
    use std::fs::{self, Permissions};
    use std::os::unix::fs::{PermissionsExt as _, symlink};

    use super::testing::{TempDir, assert_fails, make_fifo};
    use super::*;

    fn pieces(text: &str) -> impl Iterator<Item = Vec<u8>> {
        text.as_bytes().chunks(3).map(<[u8]>::to_vec)
    }

    fn names(dir: &TempDir) -> Vec<OsString> {
        let entries = fs::read_dir(dir.path()).unwrap();
        entries.map(|entry| entry.unwrap().file_name()).collect()
    }

    #[test]
    fn a_written_file_holds_the_text_and_nothing_is_left_beside_it() {
        let dir = TempDir::new();
        let path = dir.join("a");
        let written = write(&path, pieces("hello world\n")).unwrap();
        assert_eq!(fs::read(&path).unwrap(), b"hello world\n");
        assert_eq!(written.digest, *blake3::hash(b"hello world\n").as_bytes());
        assert_eq!(digest(&path).unwrap(), written.digest);
        assert_eq!(stamp(&path).unwrap(), Some(written.stamp));
        assert_eq!(names(&dir), ["a"]);
    }

    #[test]
    fn mode_and_links_survive_a_write() {
        let dir = TempDir::new();
        let (path, link) = (dir.write("script", "old"), dir.join("link"));
        fs::set_permissions(&path, Permissions::from_mode(0o751)).unwrap();
        symlink("script", &link).unwrap();
        write(&link, pieces("new")).unwrap();
        assert!(link.is_symlink());
        assert_eq!(fs::read(&path).unwrap(), b"new");
        assert_eq!(path.metadata().unwrap().mode() & 0o7777, 0o751);
    }

    #[test]
    fn a_file_that_is_too_large_is_refused_before_it_is_read() {
        let dir = TempDir::new();
        let path = dir.join("sparse");
        let file = File::create(&path).unwrap();
        file.set_len(FILE_LEN_MAX).unwrap();
        assert!(matches!(open(&path), Ok(Source::File { .. })));
        file.set_len(FILE_LEN_MAX + 1).unwrap();
        let error = assert_fails(open(&path), "2147483649 bytes");
        assert!(matches!(error, DiskError::TooLarge { len, .. } if len == FILE_LEN_MAX + 1));
    }

    #[test]
    fn a_dangling_link_gets_its_target_and_a_loop_is_refused() {
        let dir = TempDir::new();
        for (link, target) in [("link", "target"), ("a", "b"), ("b", "a")] {
            symlink(target, dir.join(link)).unwrap();
        }
        write(&dir.join("link"), pieces("x")).unwrap();
        assert_eq!(fs::read(dir.join("target")).unwrap(), b"x");
        let error = write(&dir.join("a"), pieces("x")).unwrap_err();
        assert!(matches!(error, DiskError::LinkLoop(_)), "{error}");
    }

    #[test]
    fn an_interrupted_write_leaves_the_old_file_and_nothing_beside_it() {
        let dir = TempDir::new();
        let path = dir.write("a", "old");
        let failing = pieces("new").chain(std::iter::from_fn(|| panic!("interrupted")));
        let writing = std::panic::AssertUnwindSafe(|| write(&path, failing));
        std::panic::catch_unwind(writing).unwrap_err();
        assert_eq!(fs::read(&path).unwrap(), b"old");
        assert_eq!(names(&dir), ["a"]);
    }

    #[test]
    fn read_only_files_directories_and_devices_are_not_written() {
        let dir = TempDir::new();
        let path = dir.write("a", "old");
        fs::set_permissions(&path, Permissions::from_mode(0o444)).unwrap();
        let error = |path: &Path| write(path, pieces("new")).unwrap_err();
        assert!(matches!(error(&path), DiskError::ReadOnly(_)));
        assert_eq!(fs::read(&path).unwrap(), b"old");
        assert!(matches!(error(dir.path()), DiskError::Directory(_)));
        let device = error("/dev/null".as_ref());
        assert!(matches!(device, DiskError::Special { .. }));
        let missing = error(&dir.join("no/such")).to_string();
        assert!(missing.contains("no such file or directory ("), "{missing}");
        assert!(missing.ends_with("; the file is unchanged"), "{missing}");
    }

    #[test]
    fn special_files_are_recognised_without_waiting() {
        let dir = TempDir::new();
        make_fifo(&dir.join("fifo"));
        assert_fails(open(&dir.join("fifo")), "a fifo");
        assert_fails(open("/dev/null".as_ref()), "character device");
        assert!(matches!(open(dir.path()), Ok(Source::Directory)));
        assert!(matches!(open(&dir.join("none")), Ok(Source::Missing)));
    }
}
