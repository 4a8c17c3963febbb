//! Finds the root of the project that a directory belongs to. Trust applies to such a root.

use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

/// Where package managers install a project's programs.
pub const BINS: [&str; 2] = ["node_modules/.bin", ".venv/bin"];
/// The names of version control metadata.
pub const VCS_MARKERS: &[&str] = &[
    ".git",
    ".hg",
    ".jj",
    ".svn",
    ".bzr",
    ".pijul",
    "_darcs",
    ".fslckout",
];
const BUILD_MANIFESTS: &[&str] = &[
    "Cargo.toml",
    "go.mod",
    "package.json",
    "deno.json",
    "pyproject.toml",
    "setup.py",
    "CMakeLists.txt",
    "meson.build",
    "Makefile",
    "pom.xml",
    "build.gradle",
    "build.gradle.kts",
    "build.zig",
    "Gemfile",
    "composer.json",
    "mix.exs",
    "Package.swift",
    "MODULE.bazel",
];

/// Returns the project root for files in a canonical directory. Files directly in the home
/// directory or in `/` have none.
#[must_use]
pub fn root(directory: &Path) -> Option<&Path> {
    root_outside(directory, &home())
}

/// Returns the user's home directory, with links resolved.
#[must_use]
pub fn home() -> PathBuf {
    std::env::home_dir().map_or_else(|| "/".into(), |home| resolve(&home))
}

/// Returns whether any user can create a marker in a directory, as in /tmp.
#[must_use]
pub fn is_shared(directory: &Path) -> bool {
    directory
        .metadata()
        .is_ok_and(|data| data.mode() & 0o1002 == 0o1002)
}

fn root_outside<'a>(directory: &'a Path, home: &Path) -> Option<&'a Path> {
    let is_eligible = |dir: &&Path| !home.starts_with(dir);
    let nearest = |markers: &[&str]| {
        directory
            .ancestors()
            .take_while(|dir| is_eligible(dir) && !is_shared(dir))
            .find(|dir| markers.iter().any(|marker| dir.join(marker).exists()))
    };
    nearest(VCS_MARKERS)
        .or_else(|| nearest(BUILD_MANIFESTS))
        .or_else(|| Some(directory).filter(is_eligible))
}

/// Returns the Python virtual environment in a directory.
#[must_use]
pub fn virtual_environment(directory: &Path) -> Option<PathBuf> {
    let candidates = [".venv", "venv", ".env", "env"].map(|name| directory.join(name));
    candidates
        .into_iter()
        .find(|it| it.join("pyvenv.cfg").is_file())
}

/// Returns whether a directory is the root of a repository.
#[must_use]
pub fn is_repository(directory: &Path) -> bool {
    VCS_MARKERS.iter().any(|name| directory.join(name).exists())
}

/// Returns whether a directory is the root of a repository or has a build manifest.
#[must_use]
pub fn is_marked(directory: &Path) -> bool {
    is_repository(directory)
        || BUILD_MANIFESTS
            .iter()
            .any(|name| directory.join(name).exists())
}

/// Returns whether a path is, or is inside, a directory such as `.git`.
#[must_use]
pub fn is_vcs_metadata(path: &Path) -> bool {
    path.iter().any(|part| {
        VCS_MARKERS
            .iter()
            .any(|marker| part.eq_ignore_ascii_case(marker))
    })
}

/// Resolves symbolic links in the part of an absolute path that exists.
#[must_use]
pub fn resolve(path: &Path) -> PathBuf {
    let resolved = path.ancestors().find_map(|existing| {
        let mut real = crate::case::canonicalize(existing).ok()?;
        real.extend(path.strip_prefix(existing).ok()?);
        Some(real)
    });
    resolved.unwrap_or_else(|| path.to_owned())
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::testing::TempDir;

    #[test]
    fn the_root_is_the_repository_else_the_manifest_else_the_directory_but_never_home() {
        let temp = TempDir::new();
        let home = &*temp;
        for marker in [
            ".git",
            "Makefile",
            "r/.git",
            "r/a/Cargo.toml",
            "r/sub/.git",
            "m/go.mod",
        ] {
            fs::create_dir_all(home.join(marker).parent().unwrap()).unwrap();
            fs::write(home.join(marker), "").unwrap();
        }
        for (directory, expected) in [
            ("r/a/src", "r"),
            ("r/sub/x", "r/sub"),
            ("m/x", "m"),
            ("x/y", "x/y"),
        ] {
            assert_eq!(
                root_outside(&home.join(directory), home),
                Some(&*home.join(expected))
            );
        }
        assert_eq!(root_outside(home, home), None);
        assert_eq!(root_outside(Path::new("/"), home), None);
    }
}
