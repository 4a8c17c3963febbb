//! Names on file systems that ignore case and the composition of accents, as APFS does.
//!
//! apex compares paths as bytes, so it gives each the spelling that the disk has. Only the portable
//! layer does this.

use std::ffi::{OsStr, OsString};
use std::io;
use std::os::unix::fs::{DirEntryExt as _, MetadataExt as _};
use std::path::{Component, Path, PathBuf};

use unicode_normalization::UnicodeNormalization as _;

use crate::layer::{self, IS_PORTABLE};

/// Returns the same text for all spellings that such a file system takes for one name.
#[must_use]
pub fn fold(name: &str) -> String {
    if name.is_ascii() {
        return name.to_ascii_lowercase();
    }
    let upper = name.nfd().flat_map(char::to_uppercase);
    upper.flat_map(char::to_lowercase).nfc().collect()
}

/// Spells an absolute path as its directories do, as far as it exists. Links stay in it.
#[must_use]
pub fn stored(path: PathBuf) -> PathBuf {
    if !IS_PORTABLE {
        return path;
    }
    let mut stored = PathBuf::new();
    for part in path.components() {
        let other = match part {
            Component::Normal(name) => other_spelling(&stored, name),
            _ => None,
        };
        stored.push(other.as_deref().unwrap_or(part.as_os_str()));
    }
    stored
}

/// Like [`Path::canonicalize`], with the stored spelling.
///
/// # Errors
/// The path does not exist or cannot be reached.
pub fn canonicalize(path: &Path) -> io::Result<PathBuf> {
    if is_normal(path) && layer::is_known_without_links(path) {
        return Ok(path.into());
    }

    let real = path.canonicalize()?;
    // Apple's `realpath` already asks the file system for each name.
    Ok(if cfg!(target_os = "macos") {
        real
    } else {
        stored(real)
    })
}

/// Returns whether a path is absolute, and has no `.`, `..` or needless slash.
fn is_normal(path: &Path) -> bool {
    let [b'/', rest @ ..] = path.as_os_str().as_encoded_bytes() else {
        return false;
    };
    let mut parts = rest.split(|byte| *byte == b'/');
    parts.all(|part| !matches!(part, b"" | b"." | b".."))
}

/// Returns the entry to which a name leads, if that is spelled differently.
fn other_spelling(directory: &Path, name: &OsStr) -> Option<OsString> {
    let inode = directory.join(name).symlink_metadata().ok()?.ino();
    if name.is_ascii() {
        // Where case matters, this saves reading the directory.
        let cases = [name.to_ascii_uppercase(), name.to_ascii_lowercase()];
        let other = cases.into_iter().find(|it| it != name)?;
        directory.join(other).symlink_metadata().ok()?;
    }
    let entries: Vec<_> = directory.read_dir().ok()?.flatten().collect();
    if entries.iter().any(|entry| entry.file_name() == name) {
        return None;
    }
    let folded = fold(name.to_str()?);
    let mut names = entries.iter().map(std::fs::DirEntry::file_name);
    // The file system may equate more names than `fold` does.
    let by_inode = || Some(entries.iter().find(|it| it.ino() == inode)?.file_name());
    names
        .find(|it| fold(&it.to_string_lossy()) == folded)
        .or_else(by_inode)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::TempDir;

    #[test]
    fn every_spelling_of_a_path_has_the_canonical_form_that_the_system_gives() {
        let temp = TempDir::new();
        std::fs::create_dir_all(temp.join("a/b")).unwrap();
        std::os::unix::fs::symlink("a", temp.join("link")).unwrap();

        for name in "a/b a/b/ a//b a/./b a/b/.. a/. link link/b a/missing".split(' ') {
            let path = temp.join(name);
            let [ours, expected] = [canonicalize(&path), path.canonicalize()]
                .map(|result| result.ok().map(PathBuf::into_os_string));
            assert_eq!(ours, expected, "{name}");
        }
    }

    #[test]
    fn case_and_composition_are_ignored_but_accents_are_not() {
        assert_eq!(fold("CAFE\u{301} Straße ſ"), fold("café STRASSE s"));
        assert_ne!(fold("cafe"), fold("café"));
    }
}
