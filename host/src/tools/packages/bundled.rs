//! Recognizes the tools that ship with apex, whose grants and denials survive an upgrade.
//!
//! Any file can claim a name or an id, and any directory can be a plugin directory. A tool counts
//! as bundled only if it is identical to the copy installed with the running daemon: anyone who can
//! replace that copy can replace the daemon too.

use std::fs;
use std::path::{Path, PathBuf};

use super::manifest::Manifest;
use crate::tools::hash;
use crate::tools::permissions::capability::{Permission, TRUSTED_PROJECT};

/// Every set of permissions that a bundled tool has requested, as manifests separated by empty
/// lines. The grants file stores only a digest, and this list gives the permissions behind it.
const HISTORY: &str = include_str!("bundled/permissions.txt");
/// These tools run no programs and have no network access.
const GRANTED_BY_DEFAULT: [&str; 2] = ["org.apex.syntax", "org.apex.find"];

/// Returns whether a component, given by its manifest and hash, ships with this daemon.
pub(super) fn is_bundled(manifest: &Manifest, sha256: &str) -> bool {
    let name = manifest.id.strip_prefix("org.apex.");
    let (Some(name), Ok(daemon)) = (name, std::env::current_exe()) else {
        return false;
    };
    let has_copy = |directory: &PathBuf| {
        let text = fs::read_to_string(directory.join(format!("{name}.toml")));
        text.is_ok_and(|text| Manifest::parse(&text).as_ref() == Ok(manifest))
            && fs::read(directory.join(format!("{name}.wasm")))
                .is_ok_and(|bytes| hash::sha256(bytes) == sha256)
    };
    history().any(|known| known.id == manifest.id) && directories(&daemon).iter().any(has_copy)
}

/// Returns whether a component may run before the user has answered.
pub(super) fn is_granted_by_default(manifest: &Manifest, sha256: &str) -> bool {
    GRANTED_BY_DEFAULT.contains(&manifest.id.as_str()) && is_bundled(manifest, sha256)
}

/// Returns whether a manifest requests nothing beyond the earlier version with this digest.
/// With `is_partial` the user granted only required permissions, so none may have become required.
pub(super) fn asks_no_more(manifest: &Manifest, earlier_digest: &str, is_partial: bool) -> bool {
    let covers = |old: &Permission, new: &Permission| {
        let is_narrowed = old.directory == "*" && new.directory == TRUSTED_PROJECT;
        old.cap == new.cap
            && (old.scope == new.scope
                || (old.scope == "buffer:*" && new.scope.starts_with("buffer:")))
            && (old.directory == new.directory || is_narrowed)
            && !(is_partial && old.is_optional && !new.is_optional)
    };
    history()
        .find(|old| old.id == manifest.id && old.wants_digest() == earlier_digest)
        .is_some_and(|old| {
            manifest
                .wants
                .iter()
                .all(|new| old.wants.iter().any(|old| covers(old, new)))
        })
}

/// Returns where a daemon's own tools are: in a tarball, under a prefix, or in a checkout.
fn directories(daemon: &Path) -> Vec<PathBuf> {
    let mut directories = vec![daemon.with_file_name("plugins")];
    let bin = daemon.parent().filter(|parent| parent.ends_with("bin"));
    directories.extend(bin.map(|bin| bin.with_file_name("lib/apex/plugins")));
    let target = daemon
        .ancestors()
        .find(|ancestor| ancestor.ends_with("target"));
    let target = target.filter(|target| target.with_file_name("wit").is_dir());
    directories.extend(target.map(|target| target.with_file_name("plugins")));
    directories
}

fn history() -> impl Iterator<Item = Manifest> {
    HISTORY.split("\n\n").map(|text| {
        Manifest::parse(&format!("version = ''\nsummary = ''\n{text}"))
            .expect("a test parses the history")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_history_has_the_permissions_of_every_bundled_tool() {
        let plugins = Path::new(env!("CARGO_MANIFEST_DIR")).join("../plugins");
        for known in history() {
            let name = known.id.strip_prefix("org.apex.").unwrap();
            let text = fs::read_to_string(plugins.join(format!("{name}/{name}.toml"))).unwrap();
            let manifest = Manifest::parse(&text).unwrap();
            assert!(
                asks_no_more(&manifest, &manifest.wants_digest(), false),
                "append the new permissions of {name} to bundled/permissions.txt"
            );
        }
    }

    #[test]
    fn fewer_or_narrower_permissions_are_not_more() {
        let versions: Vec<_> = history()
            .filter(|known| known.id == "org.apex.fmt")
            .collect();
        let (anywhere, trusted_only) = (&versions[0], &versions[1]);
        assert!(asks_no_more(trusted_only, &anywhere.wants_digest(), false));
        assert!(!asks_no_more(anywhere, &trusted_only.wants_digest(), false));
        assert!(!asks_no_more(anywhere, "unknown", false));

        let mut tidy = history().find(|known| known.id == "org.apex.tidy").unwrap();
        let digest = tidy.wants_digest();
        tidy.wants.remove(0);
        assert!(asks_no_more(&tidy, &digest, true));
        tidy.wants
            .iter_mut()
            .for_each(|want| want.is_optional = false);
        assert!(asks_no_more(&tidy, &digest, false));
        assert!(!asks_no_more(&tidy, &digest, true));
    }
}
