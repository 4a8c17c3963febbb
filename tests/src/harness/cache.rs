//! The cache of compiled components that all tests share.

use std::collections::BTreeMap;
use std::fs::{self, DirBuilder};
use std::io::Write as _;
use std::os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock};

use sha2::{Digest as _, Sha256};

use super::artifacts::target;

/// Returns the cache's directory, which is created on first use.
pub(super) fn directory() -> &'static Path {
    static CACHE: OnceLock<PathBuf> = OnceLock::new();
    CACHE.get_or_init(|| {
        let cache = target().join("test-components");
        let mut builder = DirBuilder::new();
        builder.mode(0o700).recursive(true).create(&cache).unwrap();
        // Daemons that start together would each create a key, and reject each other's images.
        let mut options = fs::OpenOptions::new();
        options.write(true).create(true).truncate(false).mode(0o600);
        let mut key = options.open(cache.join("key")).unwrap();
        key.write_all(&[0; 32]).unwrap();
        cache
    })
}

/// Calls `compile` once for each source. Tests that ask for the same one meanwhile wait for it.
pub(super) fn compile_once(source: &[u8], compile: impl FnOnce()) {
    static STARTED: Mutex<BTreeMap<[u8; 32], Arc<OnceLock<()>>>> = Mutex::new(BTreeMap::new());
    let hash = Sha256::digest(source).into();
    let once = Arc::clone(STARTED.lock().unwrap().entry(hash).or_default());
    once.get_or_init(compile);
}
