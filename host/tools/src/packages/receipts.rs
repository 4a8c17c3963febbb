//! Remembers what was learned from a file, for as long as the file is unchanged.
//!
//! 1. A file is unchanged if its [`Stamp`] is. No program can set the change time in it.
//! 2. Two writes within one tick of the file system's clock can leave the same stamp, so a file
//!    gets a receipt only if it was older than that before it was read.
//! 3. A receipt has a MAC over the stamp and the value. One that is damaged, outdated or from
//!    another release is a miss, and the file is read again.

use std::fs;
use std::io::{self, Write as _};
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::time::Duration;

use apex_sys::file::read_bounded;
use apex_sys::private;

use super::sections;
use crate::{hash, limits};

/// Bytes of a MAC and of its key.
pub(super) const MAC_LEN: usize = 32;
const SHA256_HEX_LEN: usize = 64;
const RECEIPT_LEN_MAX: u64 = 1 << 20;
/// Beyond this, all are deleted. Those that are still needed come back.
const RECEIPT_COUNT_MAX: usize = 4096;
/// Longer than a tick of the kernel's clock.
const TICK: Duration = Duration::from_millis(50);
/// The same for a file system that stores whole seconds.
const COARSE_TICK: Duration = Duration::from_secs(3);

/// Distinguishes the states of a file without reading it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Stamp {
    pub(crate) len: u64,
    modified: (i64, i64),
    changed: (i64, i64),
    inode: (u64, u64),
}

impl Stamp {
    pub(crate) fn of(path: &Path) -> Option<Self> {
        let found = fs::metadata(path).ok()?;
        Some(Self {
            len: found.len(),
            modified: (found.mtime(), found.mtime_nsec()),
            changed: (found.ctime(), found.ctime_nsec()),
            inode: (found.dev(), found.ino()),
        })
    }

    /// Returns whether the file last changed before this Unix time.
    pub(super) fn is_before(&self, time: Duration) -> bool {
        self.changed < (time.as_secs().cast_signed(), time.subsec_nanos().into())
    }

    /// Returns whether any write from now on changes the stamp.
    fn is_settled(&self) -> bool {
        let tick = if self.changed.1 == 0 {
            COARSE_TICK
        } else {
            TICK
        };
        self.is_before(apex_daemon::clock::unix_time().saturating_sub(tick))
    }
}

/// The receipts in a cache directory.
#[derive(Clone, Debug, Default)]
pub(crate) struct Receipts {
    dir: PathBuf,
    /// `None` if the directory is unusable. Every lookup then misses.
    pub(super) key: Option<[u8; MAC_LEN]>,
}

impl Receipts {
    pub(crate) fn open(cache_dir: &Path) -> Self {
        Self {
            dir: cache_dir.join("components/receipts"),
            key: read_or_make_key(&cache_dir.join("components/key")).ok(),
        }
    }

    /// Returns a WebAssembly file's hash and its [`sections::outline`].
    pub(crate) fn outline(&self, file: &Path) -> io::Result<(String, Vec<u8>)> {
        let mut value = self.remember("outline-2", file, || {
            let bytes = read_bounded(file, limits::COMPONENT_LEN_MAX)?;
            Ok([hash::sha256(&bytes).into_bytes(), sections::outline(&bytes)].concat())
        })?;
        let outline = value.split_off(SHA256_HEX_LEN);
        Ok((String::from_utf8_lossy(&value).into_owned(), outline))
    }

    /// Returns the result of `read`, which is called only if the file has changed.
    pub(super) fn remember(
        &self,
        topic: &str,
        file: &Path,
        read: impl FnOnce() -> io::Result<Vec<u8>>,
    ) -> io::Result<Vec<u8>> {
        let Some(stamp) = Stamp::of(file).filter(Stamp::is_settled) else {
            return read();
        };
        let subject = format!("{topic} {}", file.display());
        if let Some(value) = self.get(&subject, stamp) {
            return Ok(value);
        }
        let value = read()?;
        // If the file has changed meanwhile, it never has this stamp again.
        self.put(&subject, stamp, &value);
        Ok(value)
    }

    pub(crate) fn get(&self, subject: &str, stamp: Stamp) -> Option<Vec<u8>> {
        let stored = private::read(&self.dir.join(hash::sha256(subject)), RECEIPT_LEN_MAX).ok()?;
        let (mac, value) = stored.split_first_chunk::<MAC_LEN>()?;
        (self.mac(subject, stamp, value)? == *mac).then(|| value.to_vec())
    }

    /// Replaces a subject's receipt. A failed or torn write only costs time at the next start.
    pub(crate) fn put(&self, subject: &str, stamp: Stamp, value: &[u8]) {
        let Some(mac) = self.mac(subject, stamp, value) else {
            return;
        };
        if fs::read_dir(&self.dir).is_ok_and(|all| all.count() >= RECEIPT_COUNT_MAX) {
            drop(fs::remove_dir_all(&self.dir));
        }
        let path = self.dir.join(hash::sha256(subject));
        drop(fs::remove_file(&path));
        drop(private::create_missing(
            &path,
            &[mac.as_bytes().as_slice(), value].concat(),
        ));
    }

    fn mac(&self, subject: &str, stamp: Stamp, value: &[u8]) -> Option<blake3::Hash> {
        let mut hasher = blake3::Hasher::new_keyed(self.key.as_ref()?);
        let release = env!("CARGO_PKG_VERSION");
        write!(hasher, "receipt {release} {subject:?} {stamp:?}").ok()?;
        Some(hasher.update(value).finalize())
    }
}

fn read_or_make_key(path: &Path) -> io::Result<[u8; MAC_LEN]> {
    if let Ok(bytes) = private::read(path, MAC_LEN as u64)
        && let Ok(key) = bytes.try_into()
    {
        return Ok(key);
    }
    let mut key = [0; MAC_LEN];
    let (front, back) = key.split_at_mut(MAC_LEN / 2);
    // 122 random bits each, from the operating system.
    front.copy_from_slice(uuid::Uuid::new_v4().as_bytes());
    back.copy_from_slice(uuid::Uuid::new_v4().as_bytes());
    private::replace(path, &[&key])?;
    Ok(key)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::TempDir;

    fn settle(file: &Path) {
        while !Stamp::of(file).unwrap().is_settled() {
            std::thread::yield_now();
        }
    }

    #[test]
    fn a_file_is_read_again_after_any_write_or_if_its_receipt_is_damaged() {
        let dir = TempDir::new();
        let file = dir.path().join("file");
        let ask = |answer: u8| {
            settle(&file);
            let receipts = Receipts::open(dir.path());
            receipts.remember("t", &file, || Ok(vec![answer])).unwrap()[0]
        };
        fs::write(&file, "old").unwrap();
        assert_eq!([ask(1), ask(2)], [1, 1]);

        let modified = fs::metadata(&file).unwrap().modified().unwrap();
        fs::write(&file, "new").unwrap();
        fs::File::open(&file)
            .unwrap()
            .set_modified(modified)
            .unwrap();
        assert_eq!([ask(3), ask(4)], [3, 3]);

        let mut all = fs::read_dir(Receipts::open(dir.path()).dir).unwrap();
        let receipt = all.next().unwrap().unwrap().path();
        let mut bytes = fs::read(&receipt).unwrap();
        bytes[MAC_LEN] = 9;
        fs::write(receipt, bytes).unwrap();
        assert_eq!(ask(5), 5);
    }
}
