//! Decides which stored values belong to a tool.
//!
//! Any file can claim a name or an id, and the hash changes with each version. The values therefore
//! belong to an id together with the place that the tool came from.

use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use super::bundled;
use super::install::{Installed, Pin};
use super::package::Package;
use super::supplies::Supplies;
use crate::hash::sha256;

/// The most bytes of an id in a directory's name, which the file system limits.
const ID_LEN_MAX: usize = 100;
const DIGEST_LEN: usize = 32;

#[derive(Debug)]
pub(crate) struct Owner {
    root: PathBuf,
    pub(crate) package: Arc<Package>,
    /// The tool's file.
    pub(crate) path: PathBuf,
    pub(crate) supplies: Supplies,
    origin: PathBuf,
    directory: OnceLock<PathBuf>,
}

impl Owner {
    /// Looks up where the tool at `path` came from. All tools' directories are under `root`.
    pub(crate) fn new(root: &Path, path: &Path, package: Arc<Package>) -> Self {
        let installed = path.parent().and_then(|dir| Installed::read(dir).ok());
        let mut pins = installed.iter().flat_map(Installed::pins);
        let is_current = |pin: &&Pin| {
            path.file_stem().is_some_and(|name| *name == *pin.name)
                && (pin.sha256 == package.sha256 || pin.sha256.is_empty() && path.is_symlink())
        };
        Self {
            origin: pins.find(is_current).map_or(path, unversioned).to_owned(),
            root: root.to_owned(),
            path: path.to_owned(),
            package,
            supplies: Supplies::default(),
            directory: OnceLock::new(),
        }
    }

    pub(crate) fn supplied_by(self, supplies: Supplies) -> Self {
        Self { supplies, ..self }
    }

    /// Returns the directory of the tool's values. This hashes a component that may be bundled.
    pub(crate) fn directory(&self) -> PathBuf {
        self.directory.get_or_init(|| self.find_directory()).clone()
    }

    fn find_directory(&self) -> PathBuf {
        let Package {
            sha256: version,
            manifest,
            manifest_text,
        } = &*self.package;
        let id = &manifest.id;

        // A bundled tool moves with the daemon, and no other origin is empty.
        let origin = match bundled::is_bundled(manifest, manifest_text, version) {
            true => Path::new(""),
            false => &self.origin,
        };
        let digest = sha256([id.as_bytes(), b"\n", origin.as_os_str().as_encoded_bytes()].concat());
        let id = &id[..id.len().min(ID_LEN_MAX)];
        self.root.join(format!("{id}-{}", &digest[..DIGEST_LEN]))
    }
}

/// Returns where a tool was installed from, without a registry's tag or digest.
fn unversioned(pin: &Pin) -> &Path {
    let Some(address) = pin.address().filter(|it| it.starts_with("oci://")) else {
        return &pin.from;
    };
    let name = address.rfind('/').unwrap_or(0);
    let end = address[name..].find([':', '@']);
    Path::new(end.map_or(address, |end| &address[..name + end]))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::permissions::testing::MANIFEST;
    use crate::testing::TempDir;

    fn directory(path: &Path, sha256: &str) -> PathBuf {
        let package = Package::new(sha256.into(), MANIFEST.into()).unwrap();
        Owner::new(Path::new("/data"), path, Arc::new(package)).directory()
    }

    #[test]
    fn values_follow_an_update_but_not_a_tool_from_elsewhere() {
        let dir = TempDir::new();
        let path = dir.path().join("t.wasm");
        let install = |from: &str, sha256: &str| {
            let pin = Pin {
                name: "t".into(),
                id: Some("a.b".into()),
                version: None,
                sha256: sha256.into(),
                from: from.into(),
            };
            let mut installed = Installed::read(dir.path()).unwrap();
            installed.store(pin, b"", None).unwrap();
            directory(&path, sha256)
        };
        let first = install("oci://r.example:5000/me/t:1@sha256:aa", "aa");
        assert_eq!(install("oci://r.example:5000/me/t@sha256:bb", "bb"), first);
        let copied_over_it = directory(&path, "cc");
        assert_ne!(copied_over_it, first);
        assert_eq!(directory(&path, "dd"), copied_over_it);
        assert_ne!(directory(&dir.path().join("u.wasm"), "bb"), first);
        assert_ne!(install("oci://r.example:5000/other/t:1", "bb"), first);
        assert_ne!(install("/home/me/t.wasm", "bb"), first);
    }

    /// Later releases must find the same directory.
    #[test]
    fn the_name_of_a_directory_is_fixed() {
        let found = directory(Path::new("/nowhere/t.wasm"), "aa");
        assert_eq!(
            found,
            Path::new("/data/a.b-6948eaa2744e89a9c6f16a37e8a4fb19")
        );
    }
}
