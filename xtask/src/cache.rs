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
const PROFILE_DEPTH_MAX: usize = 2;
/// The part of a profile's directory that has each product in `PACKAGE/HASH`.
const PACKAGES: &str = "build";
/// The part of a product by which cargo knows that it is up to date.
const FINGERPRINT: &str = "fingerprint";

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

    /// Returns the directories of the third-party products, relative to a target directory.
    fn products(&self, target: &Path) -> Result<BTreeSet<PathBuf>, FileError> {
        let mut packages = Vec::new();
        for build in BUILDS {
            packages.extend(packages_under(&target.join(build), PROFILE_DEPTH_MAX)?);
        }
        packages.retain(|package| !self.own_packages.contains(name_of(package)));

        let mut products = BTreeSet::new();
        for package in packages {
            for product in files::list(&package)? {
                if is_built(&product) {
                    products.extend(product.strip_prefix(target).map(PathBuf::from));
                }
            }
        }
        Ok(products)
    }
}

/// Returns the packages' directories of every profile that is at most `depth` levels down.
fn packages_under(directory: &Path, depth: usize) -> Result<Vec<PathBuf>, FileError> {
    if directory.join(PACKAGES).is_dir() {
        return files::list(&directory.join(PACKAGES));
    }

    let mut packages = Vec::new();
    if directory.is_dir() && depth > 0 {
        for child in files::list(directory)? {
            packages.extend(packages_under(&child, depth - 1)?);
        }
    }
    Ok(packages)
}

/// Cargo creates a fingerprint's directory before it starts, and writes the JSON file afterwards.
fn is_built(product: &Path) -> bool {
    let files = files::list(&product.join(FINGERPRINT)).unwrap_or_default();
    files.iter().any(|file| name_of(file).ends_with(".json"))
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

/// Copies each fingerprint last, so that cargo rebuilds whatever an interrupted copy lacks.
fn copy_products(products: &BTreeSet<PathBuf>, from: &Path, to: &Path) -> Result<(), FileError> {
    for product in products {
        let mut parts = files::list(&from.join(product))?;
        parts.sort_by_key(|part| name_of(part) == FINGERPRINT);
        for part in parts {
            files::copy_with_times(&part, &to.join(product).join(name_of(&part)))?;
        }
    }
    Ok(())
}

fn name_of(path: &Path) -> &str {
    let name = path.file_name().unwrap_or_default();
    name.to_str().unwrap_or_default()
}

#[cfg(test)]
mod tests;
