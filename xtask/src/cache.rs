//! Keeps the build products of third-party crates outside the checkout, for CI.
//!
//! Cargo checks a restored product's version, features, profile and compiler. The key also covers
//! what cargo cannot see, such as the C compilers and the wrappers. The products of apex's own
//! packages are never kept, because cargo judges those by the times of their sources.

use std::collections::BTreeSet;
use std::env;
use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher};
use std::path::{Path, PathBuf};

use crate::ChoreError;
use crate::files::{self, FileError};
use crate::process::Step;
use crate::say::say;
use crate::toolchain;

pub(crate) const VARIABLE: &str = "APEX_BUILD_CACHE";
/// Starts the name of each directory that the cache owns.
const PREFIX: &str = "products-";
const LOCKS: [&str; 3] = [
    "Cargo.lock",
    "plugins/Cargo.lock",
    "tests/guests/Cargo.lock",
];
/// The other files of the key. A directory stands for the files directly in it.
const SETTINGS: [&str; 5] = [
    ".cargo",
    "Cargo.toml",
    "plugins/Cargo.toml",
    "tests/guests/Cargo.toml",
    "xtask/toolchains",
];
/// Cargo's directories under `target`. Each is a profile's, or has those one or two levels down.
const BUILDS: [&str; 6] = [
    "debug",
    "guests-build",
    "guests-daily",
    "release",
    "toolchains/build",
    "web-build",
];
/// Has a directory `PACKAGE-HASH` for each product, by which cargo knows that it is up to date.
const FINGERPRINTS: &str = ".fingerprint";

#[derive(Debug)]
pub(crate) struct Cache {
    directory: PathBuf,
    key: String,
    own_packages: BTreeSet<String>,
}

impl Cache {
    /// Returns the cache that `APEX_BUILD_CACHE` names, if any. The compilers must be installed.
    pub(crate) fn from_environment() -> Result<Option<Self>, ChoreError> {
        let Some(directory) = env::var_os(VARIABLE).filter(|value| !value.is_empty()) else {
            return Ok(None);
        };
        Ok(Some(Self::new(
            directory.into(),
            &files::root(),
            describe_compilers()?,
        )?))
    }

    fn new(directory: PathBuf, root: &Path, compilers: String) -> Result<Self, FileError> {
        let mut inputs = vec![compilers];
        let mut own_packages = BTreeSet::new();
        for lock in LOCKS {
            let text = files::read_or_empty(&root.join(lock))?;
            own_packages.extend(packages_without_source(&text));
            inputs.push(text);
        }
        for path in SETTINGS.map(|path| root.join(path)) {
            for file in files::list(&path).unwrap_or_else(|_| vec![path]) {
                inputs.push(files::read_or_empty(&file)?);
            }
        }
        let hash = BuildHasherDefault::<DefaultHasher>::default().hash_one(inputs);
        Ok(Self {
            directory,
            key: format!("{PREFIX}{hash:016x}"),
            own_packages,
        })
    }

    /// Copies the products into a target directory. Without them the build is only slower, so a
    /// failure is reported and ignored.
    pub(crate) fn restore(&self, target: &Path) {
        let directory = self.directory.display();
        match self.try_restore(target) {
            Ok(count) => say(&format!("restored {count} products from {directory}")),
            Err(error) => say(&format!("{error}; building without the cache")),
        }
    }

    /// Replaces the cache with the products in a target directory, if that has new ones.
    pub(crate) fn save(&self, target: &Path) {
        if let Err(error) = self.try_save(target) {
            say(&format!("{error}; the cache was not updated"));
        }
    }

    fn try_restore(&self, target: &Path) -> Result<usize, FileError> {
        let _lock = files::lock(&self.directory.join("lock"))?;
        let entry = self.directory.join(&self.key);
        let products = self.products(&entry)?;
        copy_products(&products, &entry, target)?;
        Ok(products.len())
    }

    fn try_save(&self, target: &Path) -> Result<(), FileError> {
        let _lock = files::lock(&self.directory.join("lock"))?;
        let entry = self.directory.join(&self.key);
        let products = self.products(target)?;
        if products.is_subset(&self.products(&entry)?) {
            return Ok(());
        }
        // An entry has its name only while it is whole.
        let partial = self.directory.join(format!("{PREFIX}partial"));
        files::remove_folder(&partial)?;
        if entry.exists() {
            files::rename(&entry, &partial)?;
        }
        for old in files::list(&self.directory)? {
            if name_of(&old).starts_with(PREFIX) {
                files::remove_folder(&old)?;
            }
        }
        copy_products(&products, target, &partial)?;
        files::rename(&partial, &entry)?;
        let count = products.len();
        say(&format!("saved {count} products in {}", entry.display()));
        Ok(())
    }

    /// Returns the third-party products under a target directory, as `PROFILE/PACKAGE-HASH`.
    fn products(&self, target: &Path) -> Result<BTreeSet<PathBuf>, FileError> {
        let mut products = BTreeSet::new();
        let mut pending = Vec::from(BUILDS.map(|build| (PathBuf::from(build), 0)));
        while let Some((directory, depth)) = pending.pop() {
            let path = target.join(&directory);
            if path.join(FINGERPRINTS).is_dir() {
                for fingerprint in files::list(&path.join(FINGERPRINTS))? {
                    let name = name_of(&fingerprint);
                    if !self.own_packages.contains(split_hash(name).0) && is_built(&fingerprint)? {
                        products.insert(directory.join(name));
                    }
                }
            } else if path.is_dir() && depth < 2 {
                for child in files::list(&path)? {
                    pending.push((directory.join(name_of(&child)), depth + 1));
                }
            }
        }
        Ok(products)
    }
}

/// Cargo creates a fingerprint's directory before it starts, and writes the JSON file afterwards.
fn is_built(fingerprint: &Path) -> Result<bool, FileError> {
    let files = files::list(fingerprint)?;
    Ok(files.iter().any(|file| name_of(file).ends_with(".json")))
}

fn describe_compilers() -> Result<String, ChoreError> {
    let mut text = toolchain::describe_rust()?;
    for compiler in ["cc", "clang"] {
        // With wasi-sdk, there may be no clang on PATH.
        text += &Step::new(compiler)
            .arg("--version")
            .output()
            .unwrap_or_default();
    }
    // Upgrading a C library changes the directory of its headers.
    for headers in ["/usr/include", "/usr/include/wasm32-wasi"] {
        text += &files::describe(Path::new(headers));
    }
    Ok(text)
}

/// Returns the packages of a `Cargo.lock` that come from the checkout.
fn packages_without_source(lock: &str) -> impl Iterator<Item = String> {
    let packages = lock.split("[[package]]").skip(1);
    packages
        .filter(|package| !package.contains("\nsource = "))
        .filter_map(|package| package.split('"').nth(1).map(String::from))
}

/// Copies the fingerprints last, so that cargo rebuilds whatever an interrupted copy lacks.
fn copy_products(products: &BTreeSet<PathBuf>, from: &Path, to: &Path) -> Result<(), FileError> {
    let hashes = BTreeSet::from_iter(products.iter().map(|path| split_hash(name_of(path)).1));
    let profiles = BTreeSet::from_iter(products.iter().filter_map(|path| path.parent()));
    for kind in ["build", "deps", FINGERPRINTS] {
        for directory in profiles.iter().map(|profile| profile.join(kind)) {
            if !from.join(&directory).is_dir() {
                continue;
            }
            for path in files::list(&from.join(&directory))? {
                let name = name_of(&path);
                let stem = name.split('.').next().unwrap_or(name);
                if hashes.contains(split_hash(stem).1) {
                    files::copy_with_times(&path, &to.join(&directory).join(name))?;
                }
            }
        }
    }
    Ok(())
}

/// Splits `NAME-HASH`.
fn split_hash(name: &str) -> (&str, &str) {
    name.rsplit_once('-').unwrap_or((name, ""))
}

fn name_of(path: &Path) -> &str {
    let name = path.file_name().unwrap_or_default();
    name.to_str().unwrap_or_default()
}

#[cfg(test)]
mod tests;
