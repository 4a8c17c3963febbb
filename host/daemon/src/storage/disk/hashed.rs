//! Hashes a growing file without reading its start again.
//!
//! Nothing proves that the start is unchanged, so the result is then an assumption. It is made only
//! for a large file that has kept its identity and its former end, and only for a few seconds after
//! the start was read. A save never relies on it.

use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt as _;
use std::time::Duration;

use tokio::time::Instant;

use super::{Digest, Stamp};

/// A shorter start is always read again.
const SKIPPED_LEN_MIN: u64 = 1 << 20;
/// The bytes before the former end that are compared, and the size of a read.
const BLOCK_LEN: u64 = 64 << 10;
/// How long a start that was read is assumed to stay the same.
const TRUST: Duration = Duration::from_secs(10);

/// The state of hashing the first bytes of a file.
#[derive(Clone, Debug)]
pub struct Hashed {
    hasher: Box<blake3::Hasher>,
    /// The file as it was before they were read.
    stamp: Stamp,
    /// The hash of their last block.
    end: blake3::Hash,
    /// When the first byte was read.
    read_at: Instant,
    is_assumed: bool,
}

impl Hashed {
    /// Hashes the first `len` bytes of a file. It may skip those that `earlier` has.
    ///
    /// # Errors
    /// The file is shorter, or cannot be read.
    pub fn new(file: &File, stamp: Stamp, len: u64, earlier: Option<Self>) -> io::Result<Self> {
        let earlier = earlier.filter(|it| it.len() <= len && it.is_start_of(file, stamp));
        let mut hashed = Self {
            stamp,
            is_assumed: earlier.is_some(),
            ..earlier.unwrap_or_else(|| Self {
                hasher: Box::default(),
                stamp,
                end: blake3::hash(&[]),
                read_at: Instant::now(),
                is_assumed: false,
            })
        };
        hashed.extend(file, len, |_| {})?;
        Ok(hashed)
    }

    /// Adds the bytes up to `len`, and passes them to `take`.
    pub(crate) fn extend(
        &mut self,
        file: &File,
        len: u64,
        mut take: impl FnMut(&[u8]),
    ) -> io::Result<()> {
        let mut block = Vec::new();
        while self.len() < len {
            read(
                file,
                self.len(),
                BLOCK_LEN.min(len - self.len()),
                &mut block,
            )?;
            self.hasher.update(&block);
            take(&block);
        }
        self.end = self.hash_end(file)?;
        Ok(())
    }

    #[must_use]
    pub fn digest(&self) -> Digest {
        *self.hasher.finalize().as_bytes()
    }

    /// Returns the file's stamp, unless the digest is an assumption.
    #[must_use]
    pub fn certain_stamp(&self) -> Option<Stamp> {
        (!self.is_assumed).then_some(self.stamp)
    }

    /// Returns when an assumption should be checked.
    #[must_use]
    pub fn expiry(&self) -> Option<Instant> {
        self.is_assumed.then(|| self.read_at + TRUST)
    }

    /// Returns whether the file with this stamp may have changed without growing.
    #[must_use]
    pub const fn has_same_len(&self, stamp: Stamp) -> bool {
        self.stamp.len == stamp.len
    }

    pub(crate) fn len(&self) -> u64 {
        self.hasher.count()
    }

    fn is_start_of(&self, file: &File, stamp: Stamp) -> bool {
        let old = self.stamp;
        self.len() >= SKIPPED_LEN_MIN
            && self.read_at.elapsed() < TRUST
            && (old.device, old.inode) == (stamp.device, stamp.inode)
            && (old.len < stamp.len || old == stamp)
            && self.hash_end(file).is_ok_and(|end| end == self.end)
    }

    fn hash_end(&self, file: &File) -> io::Result<blake3::Hash> {
        let (len, mut block) = (BLOCK_LEN.min(self.len()), Vec::new());
        read(file, self.len() - len, len, &mut block)?;
        Ok(blake3::hash(&block))
    }
}

fn read(file: &File, offset: u64, len: u64, block: &mut Vec<u8>) -> io::Result<()> {
    block.resize(usize::try_from(len).map_err(io::Error::other)?, 0);
    file.read_exact_at(block, offset)
}

#[cfg(test)]
mod tests {
    use super::super::testing::TempDir;
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_start_is_skipped_only_while_the_file_has_evidently_just_grown() {
        let (temp, len) = (TempDir::new(), 2 * SKIPPED_LEN_MIN);
        let path = temp.path().join("log");
        let file = File::create_new(&path).unwrap();
        file.set_len(len).unwrap();
        let hash = |earlier| {
            let stamp = Stamp::of(&file.metadata().unwrap());
            Hashed::new(&file, stamp, stamp.len, earlier).unwrap()
        };
        let is_right = |it: &Hashed| it.digest() == super::super::digest(&path).unwrap();
        let first = hash(None);
        file.write_all_at(b"more", len).unwrap();
        let grown = hash(Some(first));
        assert!(is_right(&grown) && grown.certain_stamp().is_none());

        file.write_all_at(b"another end", len).unwrap();
        let rewritten = hash(Some(grown));
        assert!(is_right(&rewritten) && rewritten.certain_stamp().is_some());

        file.write_all_at(b"another start", 0).unwrap();
        file.set_len(len + 99).unwrap();
        let wrong = hash(Some(rewritten));
        assert!(!is_right(&wrong));
        tokio::time::sleep_until(wrong.expiry().unwrap()).await;
        assert!(is_right(&hash(Some(wrong))));
    }
}
