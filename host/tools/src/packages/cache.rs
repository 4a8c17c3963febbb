//! Compiled components on disk, so that the second start takes milliseconds.
//!
//! 1. An image is native code: write access to one lets code run in apexd. So each file ends
//!    with a keyed MAC over the rest, and the key is a file that only the user may read.
//! 2. Files are written aside, made read-only, synced, renamed and never rewritten. The daemon maps
//!    them, so unused code takes no memory. The MAC is checked again whenever a file has changed.
//! 3. Any failure is a miss. An invalid image is deleted and compiled again.

use std::fs;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::io::{self, Write as _};
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};

use apex_sys::private::{self, Draft};
use wasmtime::component::Component;
use wasmtime::{Engine, Module};

use super::receipts::{MAC_LEN, Receipts, Stamp};
use crate::limits;

/// Linux caches a file in pieces as large as its writes, and maps a whole piece at the first touch.
const WRITE_LEN: usize = 64 << 10;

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
    pub(crate) receipts: Receipts,
}

impl Cache {
    /// Opens the cache under a directory. If that is unusable, every lookup misses.
    #[must_use]
    pub fn open(dir: &Path) -> Self {
        Self {
            dir: dir.join("components"),
            receipts: Receipts::open(dir),
        }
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
        if let Some(compiled) = self.load(engine, sha256) {
            return Ok(compiled);
        }
        let compiled = T::compile(engine, bytes)?;
        if let (Some(key), Ok(image)) = (&self.receipts.key, compiled.serialize()) {
            // A full disk costs time at the next start, nothing else.
            drop(self.store(
                &self.path(engine, sha256),
                &image,
                &mac(key, sha256, &image),
            ));
            self.trim();
        }
        Ok(self.load(engine, sha256).unwrap_or(compiled))
    }

    pub(crate) fn contains(&self, engine: &Engine, sha256: &str) -> bool {
        self.path(engine, sha256).is_file()
    }

    /// Loads the image of the WebAssembly file with this hash.
    pub(crate) fn load<T: Image>(&self, engine: &Engine, sha256: &str) -> Option<T> {
        let path = self.path(engine, sha256);
        let stamp = Stamp::of(&path)?;
        let compiled = self.deserialize(engine, sha256, &path);
        if compiled.is_none() {
            // It will be compiled again; if it cannot be deleted it misses again.
            drop(fs::remove_file(&path));
        }
        // The file that was mapped must be the one that was verified.
        compiled.filter(|_| Stamp::of(&path) == Some(stamp))
    }

    /// Maps an image, or reads it if the file system forbids execution.
    #[expect(unsafe_code, reason = "wasmtime cannot verify an image; a MAC does")]
    fn deserialize<T: Image>(&self, engine: &Engine, sha256: &str, path: &Path) -> Option<T> {
        let key = self.receipts.key.as_ref()?;
        let read = || read_verified(key, sha256, path);
        self.receipts
            .remember("image", path, || read().map(|_| Vec::new()))
            .ok()?;
        // SAFETY: this user's apexd serialized the file, as a MAC whose key only this user can read
        // has shown, and it is read-only. wasmtime refuses images of other versions and settings.
        let mapped = unsafe { T::deserialize_file(engine, path) };
        // SAFETY: the MAC of these bytes has just been checked.
        mapped
            .ok()
            .or_else(|| unsafe { T::deserialize(engine, &read().ok()?) }.ok())
    }

    /// The `2` is the version of the file's layout.
    fn path(&self, engine: &Engine, sha256: &str) -> PathBuf {
        self.dir
            .join(format!("{sha256}-{:016x}-2.image", compatibility(engine)))
    }

    fn store(&self, path: &Path, image: &[u8], mac: &[u8]) -> io::Result<()> {
        private::create_dir(&self.dir)?;
        let draft = Draft::create(path)?;
        for piece in image.chunks(WRITE_LEN) {
            draft.file().write_all(piece)?;
        }
        draft.file().write_all(mac)?;
        draft
            .file()
            .set_permissions(fs::Permissions::from_mode(0o400))?;
        draft.replace()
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
fn read_verified(key: &[u8; MAC_LEN], sha256: &str, path: &Path) -> io::Result<Vec<u8>> {
    let mut image = private::read(path, limits::CACHE_LEN_MAX)?;
    let found = image.split_off(image.len().saturating_sub(MAC_LEN));
    // blake3's own comparison takes the same time whatever differs.
    match blake3::Hash::from_bytes(mac(key, sha256, &image)) == *found.as_slice() {
        true => Ok(image),
        false => Err(io::ErrorKind::InvalidData.into()),
    }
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

    fn is_hit(dir: &TempDir, sha256: &str) -> bool {
        let loaded = Cache::open(dir.path()).load::<Component>(&engine().unwrap(), sha256);
        loaded.is_some()
    }

    /// Returns a cache directory with one image, and the image's path.
    fn filled() -> (TempDir, PathBuf) {
        let dir = TempDir::new();
        compile(dir.path(), EMPTY, "aa").unwrap();
        let image = Cache::open(dir.path()).path(&engine().unwrap(), "aa");
        (dir, image)
    }

    #[test]
    fn a_second_start_takes_the_image_and_any_changed_byte_is_a_miss() {
        let (dir, image) = filled();
        assert!(is_hit(&dir, "aa"));
        let good = fs::read(&image).unwrap();
        for at in [0, MAC_LEN, good.len() / 2, good.len() - 1] {
            let mut bad = good.clone();
            bad[at] ^= 1;
            private::replace(&image, &[&bad]).unwrap();
            assert!(!is_hit(&dir, "aa"), "byte {at}");
            assert!(!image.exists(), "a bad image is deleted");
        }
        private::replace(&image, &[&good[..good.len() - 1]]).unwrap();
        assert!(!is_hit(&dir, "aa"), "a truncated image");
        compile(dir.path(), EMPTY, "aa").unwrap();
        assert!(is_hit(&dir, "aa"));
    }

    #[test]
    fn an_image_of_another_component_or_key_is_a_miss() {
        let (dir, image) = filled();
        let other = Cache::open(dir.path()).path(&engine().unwrap(), "bb");
        private::replace(&other, &[&fs::read(&image).unwrap()]).unwrap();
        assert!(!is_hit(&dir, "bb"));
        fs::remove_file(dir.path().join("components/key")).unwrap();
        assert!(!is_hit(&dir, "aa"));
    }

    #[test]
    fn a_cache_that_cannot_be_written_compiles() {
        let dir = Path::new("/dev/null/cache");
        assert!(compile(dir, EMPTY, "aa").is_ok());
        assert!(compile(dir, b"\0asm\x0d\0\x01\0\xff", "bb").is_err());
    }
}
