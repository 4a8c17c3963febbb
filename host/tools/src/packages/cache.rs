//! Compiled components on disk, so that the second start takes milliseconds.
//!
//! 1. An image is native code: whoever can write one can run code in apexd. So each file begins
//!    with a keyed MAC over the rest, and the key is a file that only the user may read.
//! 2. Files are written aside, synced, renamed and never rewritten. The daemon maps an unlinked
//!    copy of the verified bytes: unused code takes no memory, and changes to the cache cannot
//!    reach running code.
//! 3. Any failure is a miss. An invalid image is deleted and compiled again.

use std::fs;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::io::{self, Write as _};
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use wasmtime::component::Component;
use wasmtime::{Engine, Module};

use crate::limits;

/// Bytes of the MAC and of its key.
const MAC_LEN: usize = 32;
/// Smaller images are not worth a file.
const MAPPED_LEN_MIN: usize = 256 << 10;

/// Compiled code: a component or a core module.
pub trait Image: Sized {
    /// Compiles it.
    ///
    /// # Errors
    /// The engine rejects the bytes.
    fn compile(engine: &Engine, bytes: &[u8]) -> wasmtime::Result<Self>;

    /// Returns the image to store.
    ///
    /// # Errors
    /// The engine cannot serialize it.
    fn serialize(&self) -> wasmtime::Result<Vec<u8>>;

    /// Loads a stored image.
    ///
    /// # Safety
    /// The bytes are what [`Self::serialize`] gave.
    ///
    /// # Errors
    /// The image is from another engine.
    #[expect(unsafe_code, reason = "wasmtime cannot verify an image; a MAC does")]
    unsafe fn deserialize(engine: &Engine, image: &[u8]) -> wasmtime::Result<Self>;

    /// Like [`Self::deserialize`], but may map the file instead of reading it.
    ///
    /// # Safety
    /// The file holds the result of [`Self::serialize`], and never changes.
    ///
    /// # Errors
    /// When it is from another engine, or cannot be mapped.
    #[expect(unsafe_code, reason = "as for `deserialize`")]
    unsafe fn deserialize_file(engine: &Engine, path: &Path) -> wasmtime::Result<Self> {
        // SAFETY: the caller guarantees the contents.
        unsafe { Self::deserialize(engine, &fs::read(path)?) }
    }
}

macro_rules! image {
    ($kind:ty) => {
        impl Image for $kind {
            fn compile(engine: &Engine, bytes: &[u8]) -> wasmtime::Result<Self> {
                Self::from_binary(engine, bytes)
            }

            fn serialize(&self) -> wasmtime::Result<Vec<u8>> {
                self.serialize()
            }

            #[expect(unsafe_code, reason = "wasmtime cannot verify an image; a MAC does")]
            unsafe fn deserialize(engine: &Engine, image: &[u8]) -> wasmtime::Result<Self> {
                // SAFETY: as the trait says.
                unsafe { <$kind>::deserialize(engine, image) }
            }

            #[expect(unsafe_code, reason = "as for `deserialize`")]
            unsafe fn deserialize_file(engine: &Engine, path: &Path) -> wasmtime::Result<Self> {
                // SAFETY: as the trait says.
                unsafe { <$kind>::deserialize_file(engine, path) }
            }
        }
    };
}

image!(Component);
image!(Module);

/// Compiled components on disk.
#[derive(Debug)]
pub struct Cache {
    dir: PathBuf,
    key: Option<[u8; MAC_LEN]>,
}

impl Cache {
    /// Opens the cache under a directory. If that is unusable, every lookup misses.
    #[must_use]
    pub fn open(dir: &Path) -> Self {
        let dir = dir.join("components");
        let key = read_or_make_key(&dir.join("key")).ok();
        Self { dir, key }
    }

    /// Loads compiled code from disk, or else compiles it, which can take seconds.
    ///
    /// # Errors
    /// The engine rejects the bytes.
    pub fn image<T: Image>(
        &self,
        engine: &Engine,
        bytes: &[u8],
        sha256: &str,
    ) -> wasmtime::Result<T> {
        let name = format!("{sha256}-{:016x}.image", compatibility(engine));
        let path = self.dir.join(name);
        if let Some(compiled) = self.load(engine, &path) {
            return Ok(compiled);
        }
        let compiled = T::compile(engine, bytes)?;
        if let (Some(key), Ok(image)) = (&self.key, compiled.serialize()) {
            let mac = mac(key, sha256, &image);
            // A full disk costs time at the next start, nothing else.
            drop(apex_sys::private::replace(&path, &[&mac, &image]));
            self.trim();
            return Ok(self.deserialize(engine, &image).unwrap_or(compiled));
        }
        Ok(compiled)
    }

    fn load<T: Image>(&self, engine: &Engine, path: &Path) -> Option<T> {
        let key = self.key.as_ref()?;
        let file = apex_sys::private::read(path, limits::CACHE_LEN_MAX).ok()?;
        let sha256 = path.file_name()?.to_str()?.split_once('-')?.0;
        let compiled =
            verified(key, sha256, &file).and_then(|image| self.deserialize(engine, image));
        if compiled.is_none() {
            // It will be compiled again; if it cannot be deleted it misses again.
            drop(fs::remove_file(path));
        }
        compiled
    }

    /// Loads a trusted image. A large one is mapped, unless the disk is full or forbids execution.
    #[expect(unsafe_code, reason = "wasmtime cannot verify an image; a MAC does")]
    fn deserialize<T: Image>(&self, engine: &Engine, image: &[u8]) -> Option<T> {
        if image.len() >= MAPPED_LEN_MIN {
            // If the daemon crashes before removing the copy, `trim` does.
            let path = self.dir.join(format!("{}.image", uuid::Uuid::new_v4()));
            let mut options = apex_sys::private::options();
            let file = options.write(true).create_new(true).open(&path);
            let written = file.and_then(|mut file| file.write_all(image)).ok();
            // SAFETY: the file holds the trusted bytes. Only this user, who can also read the key,
            // could replace it, and only until it is unlinked below.
            let mapped = written.and_then(|()| unsafe { T::deserialize_file(engine, &path) }.ok());
            if fs::remove_file(path).is_ok() && mapped.is_some() {
                return mapped;
            }
        }
        // SAFETY: this user's apexd serialized the bytes: just now, or earlier with a MAC whose key
        // only this user can read. wasmtime itself refuses images of other versions and settings.
        unsafe { T::deserialize(engine, image) }.ok()
    }

    /// Deletes the oldest images beyond the limit.
    fn trim(&self) {
        let Ok(entries) = fs::read_dir(&self.dir) else {
            return;
        };
        let mut images: Vec<(i64, u64, PathBuf)> = entries
            .flatten()
            .filter(|entry| entry.path().extension().is_some_and(|end| end == "image"))
            .filter_map(|entry| {
                let metadata = entry.metadata().ok()?;
                Some((metadata.mtime(), metadata.len(), entry.path()))
            })
            .collect();
        images.sort();
        let mut len: u64 = images.iter().map(|(_, len, _)| len).sum();
        for (_, image_len, path) in images {
            if len <= limits::CACHE_LEN_MAX {
                return;
            }
            if fs::remove_file(path).is_ok() {
                len -= image_len;
            }
        }
    }
}

/// Returns a number that differs between engines whose images do not fit each other.
fn compatibility(engine: &Engine) -> u64 {
    let mut hasher = DefaultHasher::new();
    engine.precompile_compatibility_hash().hash(&mut hasher);
    hasher.finish()
}

/// Binds the image to the component it was made of, not only to the key.
fn mac(key: &[u8; MAC_LEN], sha256: &str, image: &[u8]) -> [u8; MAC_LEN] {
    let mut hasher = blake3::Hasher::new_keyed(key);
    hasher.update(sha256.as_bytes()).update(&[0]).update(image);
    *hasher.finalize().as_bytes()
}

/// Returns the image in a file if its MAC is right.
fn verified<'a>(key: &[u8; MAC_LEN], sha256: &str, file: &'a [u8]) -> Option<&'a [u8]> {
    let (found, image) = file.split_first_chunk::<MAC_LEN>()?;
    // blake3's own comparison takes the same time whatever differs.
    let right =
        blake3::Hash::from_bytes(mac(key, sha256, image)) == blake3::Hash::from_bytes(*found);
    right.then_some(image)
}

fn read_or_make_key(path: &Path) -> io::Result<[u8; MAC_LEN]> {
    if let Ok(bytes) = apex_sys::private::read(path, MAC_LEN as u64)
        && let Ok(key) = bytes.try_into()
    {
        return Ok(key);
    }
    let mut key = [0; MAC_LEN];
    let (front, back) = key.split_at_mut(MAC_LEN / 2);
    // 122 random bits each, from the operating system.
    front.copy_from_slice(uuid::Uuid::new_v4().as_bytes());
    back.copy_from_slice(uuid::Uuid::new_v4().as_bytes());
    apex_sys::private::replace(path, &[&key])?;
    Ok(key)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runtime::engine::engine;
    use crate::testing::TempDir;

    /// The smallest component: its header.
    const EMPTY: &[u8] = b"\0asm\x0d\0\x01\0";

    fn compile(dir: &Path, bytes: &[u8], sha256: &str) -> wasmtime::Result<Component> {
        Cache::open(dir).image(&engine().unwrap(), bytes, sha256)
    }

    fn is_hit(dir: &TempDir, image: &Path) -> bool {
        let loaded = Cache::open(dir.path()).load::<Component>(&engine().unwrap(), image);
        loaded.is_some()
    }

    /// Returns a cache directory with one image, and the image's path.
    fn filled() -> (TempDir, PathBuf) {
        let dir = TempDir::new();
        compile(dir.path(), EMPTY, "aa").unwrap();
        let name = format!("aa-{:016x}.image", compatibility(&engine().unwrap()));
        let image = dir.path().join("components").join(name);
        (dir, image)
    }

    #[test]
    fn a_second_start_takes_the_image_and_any_changed_byte_is_a_miss() {
        let (dir, image) = filled();
        assert!(is_hit(&dir, &image));
        let good = fs::read(&image).unwrap();
        for at in [0, MAC_LEN, good.len() / 2, good.len() - 1] {
            let mut bad = good.clone();
            bad[at] ^= 1;
            apex_sys::private::replace(&image, &[&bad]).unwrap();
            assert!(!is_hit(&dir, &image), "byte {at}");
            assert!(!image.exists(), "a bad image is deleted");
        }
        apex_sys::private::replace(&image, &[&good[..good.len() - 1]]).unwrap();
        assert!(!is_hit(&dir, &image), "a truncated image");
        compile(dir.path(), EMPTY, "aa").unwrap();
        assert!(is_hit(&dir, &image));
    }

    #[test]
    fn an_image_of_another_component_or_key_is_a_miss() {
        let (dir, image) = filled();
        let other = image.with_file_name("bb-0000000000000000.image");
        apex_sys::private::replace(&other, &[&fs::read(&image).unwrap()]).unwrap();
        assert!(!is_hit(&dir, &other));
        fs::remove_file(dir.path().join("components/key")).unwrap();
        assert!(!is_hit(&dir, &image));
    }

    #[test]
    fn a_cache_that_cannot_be_written_compiles() {
        let dir = Path::new("/dev/null/cache");
        assert!(compile(dir, EMPTY, "aa").is_ok());
        assert!(compile(dir, b"\0asm\x0d\0\x01\0\xff", "bb").is_err());
    }
}
