//! Reads the paths and objects in a git index, as described in `gitformat-index(5)`.
//!
//! The index is untrusted. Its paths are only compared with those that a walk has found and are
//! never opened, so they cannot lead out of the project. The gix-index crate would add some thirty
//! crates to the build.

use std::io;
use std::iter::repeat_n;
use std::path::Path;

use crate::project::read_bounded;

/// The most bytes of index files and of their expanded paths that one walk reads.
pub(in crate::project) const INDEX_LEN_MAX: usize = 512 << 20;

/// The times, mode, size and other file attributes at the start of an entry.
const ATTRIBUTES_LEN: usize = 40;
const EXTENDED_FLAG: u16 = 0x4000;
/// The flags that hold the length of the path. All are set for a longer one.
const PATH_LEN_MASK: u16 = 0x0fff;

/// The sorted paths of the tracked files, links and submodules.
#[derive(Debug, Default)]
pub(in crate::project) struct Index {
    paths: Vec<Vec<u8>>,
    /// The object of each path, one after another. Empty if they are not known.
    objects: Vec<u8>,
}

impl Index {
    pub(super) fn read(
        git_directory: &Path,
        hash_len: usize,
        budget_len: &mut usize,
    ) -> io::Result<Self> {
        let mut read = |name: &str| -> io::Result<Option<IndexFile>> {
            let Some(bytes) = read_bounded(&git_directory.join(name), *budget_len as u64)? else {
                return Ok(None);
            };
            *budget_len -= bytes.len();
            let file = IndexFile::decode(&bytes, hash_len, budget_len);
            file.map(Some).ok_or_else(damaged)
        };
        let Some(IndexFile {
            mut paths,
            mut objects,
            link,
        }) = read("index")?
        else {
            return Ok(Self::default());
        };
        // A split index lists the changes to a shared one.
        let is_split = !link.is_empty();
        let mut link = Reader(&link);
        if let Some(hash) = link
            .take(hash_len)
            .filter(|it| it.iter().any(|byte| *byte != 0))
        {
            let hex: String = hash.iter().map(|byte| format!("{byte:02x}")).collect();
            let shared = read(&format!("sharedindex.{hex}"))?.ok_or_else(damaged)?;
            let mut deleted = link.bitmap(shared.paths.len()).into_iter();
            let kept = shared.paths.into_iter();
            paths.extend(kept.filter(|_| deleted.next() != Some(true)));
        }
        if !paths.is_sorted() || is_split {
            objects.clear();
            paths.sort_unstable();
        }
        Ok(Self { paths, objects })
    }

    /// Returns the name of a tracked file's staged contents.
    pub(super) fn object(&self, path: &[u8]) -> Option<&[u8]> {
        let index = self
            .paths
            .binary_search_by(|it| it.as_slice().cmp(path))
            .ok()?;
        let len = self.objects.len() / self.paths.len();
        Some(&self.objects[index * len..][..len]).filter(|it| !it.is_empty())
    }

    /// Returns whether a path, relative to the work tree, is tracked.
    pub(in crate::project) fn contains(&self, path: &[u8]) -> bool {
        self.first_from(path) == Some(path)
    }

    /// Returns whether anything inside a directory is tracked.
    pub(in crate::project) fn contains_below(&self, directory: &[u8]) -> bool {
        let prefix = [directory, b"/"].concat();
        self.first_from(&prefix)
            .is_some_and(|path| path.starts_with(&prefix))
    }

    fn first_from(&self, start: &[u8]) -> Option<&[u8]> {
        let index = self.paths.partition_point(|path| path.as_slice() < start);
        self.paths.get(index).map(Vec::as_slice)
    }
}

fn damaged() -> io::Error {
    io::Error::other("the index is damaged, too large or in an unknown format")
}

struct IndexFile {
    /// An entry that replaces one of a shared index has an empty path.
    paths: Vec<Vec<u8>>,
    objects: Vec<u8>,
    /// The contents of the split index extension, or empty.
    link: Vec<u8>,
}

impl IndexFile {
    fn decode(bytes: &[u8], hash_len: usize, budget_len: &mut usize) -> Option<Self> {
        let without_checksum = &bytes[..bytes.len().checked_sub(hash_len)?];
        let mut reader = Reader(without_checksum.strip_prefix(b"DIRC")?);
        let version = reader.number().filter(|it| (2..=4).contains(it))?;
        let mut paths: Vec<Vec<u8>> = Vec::new();
        let mut objects = Vec::new();
        for _ in 0..reader.number()? {
            objects.extend(reader.0.get(ATTRIBUTES_LEN..)?.get(..hash_len)?);
            let previous = paths.last().map_or(&[][..], Vec::as_slice);
            let path = reader.entry(version, hash_len, previous)?;
            *budget_len = budget_len.checked_sub(path.len())?;
            paths.push(path);
        }
        let mut link = Vec::new();
        while !reader.0.is_empty() {
            let (signature, len) = (reader.array::<4>()?, reader.number()?);
            let contents = reader.take(len)?;
            if signature == *b"link" {
                link = contents.to_vec();
            }
        }
        Some(Self {
            paths,
            objects,
            link,
        })
    }
}

/// The bytes that are left to read.
struct Reader<'a>(&'a [u8]);

impl<'a> Reader<'a> {
    /// Reads an entry and returns its path.
    fn entry(&mut self, version: usize, hash_len: usize, previous: &[u8]) -> Option<Vec<u8>> {
        let start_len = self.0.len();
        self.take(ATTRIBUTES_LEN + hash_len)?;
        let flags = u16::from_be_bytes(self.array()?);
        if flags & EXTENDED_FLAG != 0 {
            self.take(2)?;
        }
        let path = if version == 4 {
            let common_len = previous.len().checked_sub(self.varint()?)?;
            [&previous[..common_len], self.string()?].concat()
        } else {
            let path = self.string()?;
            let len = start_len - self.0.len();
            self.take(len.next_multiple_of(8) - len)?;
            path.to_vec()
        };
        let stated_len = usize::from(flags & PATH_LEN_MASK);
        (path.len().min(PATH_LEN_MASK.into()) == stated_len).then_some(path)
    }

    /// Reads an EWAH bitmap, up to about `count_max` bits. Missing bits are zero.
    fn bitmap(&mut self, count_max: usize) -> Vec<bool> {
        let words = self.take(4).and_then(|_| self.number());
        let words = self.0.as_chunks::<8>().0.iter().take(words.unwrap_or(0));
        let (mut bits, mut literal_count) = (Vec::new(), 0);
        for word in words.map(|word| u64::from_be_bytes(*word)) {
            if bits.len() >= count_max {
                break;
            } else if literal_count > 0 {
                bits.extend((0..64).map(|bit| (word >> bit) & 1 == 1));
                literal_count -= 1;
            } else {
                let run_count = usize::try_from(((word >> 1) & 0xffff_ffff) * 64);
                let run_count = run_count.unwrap_or(count_max).min(count_max);
                bits.extend(repeat_n(word & 1 == 1, run_count));
                literal_count = word >> 33;
            }
        }
        bits
    }

    fn varint(&mut self) -> Option<usize> {
        let mut value = 0_usize;
        loop {
            let [byte] = self.array()?;
            value |= usize::from(byte & 0x7f);
            if byte < 0x80 {
                return Some(value);
            }
            value = value.checked_add(1)?.checked_mul(0x80)?;
        }
    }

    /// Reads bytes up to a NUL, and skips it.
    fn string(&mut self) -> Option<&'a [u8]> {
        let len = memchr::memchr(0, self.0)?;
        self.take(len + 1)?.get(..len)
    }

    fn number(&mut self) -> Option<usize> {
        u32::from_be_bytes(self.array()?).try_into().ok()
    }

    fn array<const N: usize>(&mut self) -> Option<[u8; N]> {
        self.take(N)?.try_into().ok()
    }

    fn take(&mut self, len: usize) -> Option<&'a [u8]> {
        self.0.split_off(..len)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a version 4 index in which each path adds a `z` to the previous one.
    fn growing_index(count: u16) -> Vec<u8> {
        let mut bytes = [b"DIRC\0\0\0\x04\0\0".as_slice(), &count.to_be_bytes()].concat();
        for len in 1..=count {
            bytes.extend([&[0; 60][..], &len.to_be_bytes(), b"\0z\0"].concat());
        }
        [bytes, vec![0; 20]].concat()
    }

    fn decode(bytes: &[u8], mut budget_len: usize) -> Option<Vec<Vec<u8>>> {
        IndexFile::decode(bytes, 20, &mut budget_len).map(|file| file.paths)
    }

    #[test]
    fn compressed_paths_count_against_the_budget() {
        assert_eq!(decode(&growing_index(2), 3).unwrap(), [&b"z"[..], b"zz"]);
        assert_eq!(decode(&growing_index(1000), 100_000), None);
    }

    #[test]
    fn damage_is_an_error_or_changes_only_a_path() {
        let bytes = growing_index(3);
        for at in 0..bytes.len() {
            assert_eq!(decode(&bytes[..at], 100), None, "cut at {at}");
            for value in [0x01, 0x7f, 0xff] {
                let mut damaged = bytes.clone();
                damaged[at] = value;
                let count = decode(&damaged, 100).map_or(3, |paths| paths.len());
                assert_eq!(count, 3, "{value} at {at}");
            }
        }
        assert_eq!(Reader(&[0xff; 20]).varint(), None);
        assert_eq!(Reader(&[0x80, 0x01]).varint(), Some(129));
    }

    #[test]
    fn a_bitmap_has_runs_and_literals_and_is_bounded() {
        let bitmap = |words: [u64; 2]| {
            let words = words.map(u64::to_be_bytes).concat();
            Reader(&[b"\0\0\0\0\0\0\0\x02", &words[..]].concat()).bitmap(100)
        };
        let bits = bitmap([(1 << 33) | (1 << 1) | 1, 0b10]);
        assert_eq!(bits[62..67], [true, true, false, true, false]);
        assert_eq!(bitmap([u64::MAX; 2]), [true; 100]);
    }
}
