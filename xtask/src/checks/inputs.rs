//! Describes what a stage reads, as a text that differs whenever any of that has changed.

use std::collections::BTreeMap;
use std::env;
use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher};
use std::path::{Path, PathBuf};

use crate::cache;
use crate::files::{self, describe};
use crate::process::{ProcessError, Step};

/// The prefixes of the environment variables that can change a result.
const VARIABLES: &[&str] = &["APEX", "CARGO", "CC", "LANG", "LC_", "PATH", "RUST", "WASI"];

/// The state of the checkout and the machine at one moment.
#[derive(Debug)]
pub(super) struct Snapshot {
    machine: String,
    /// The description of each file that git does not ignore, by its path from the root.
    files: BTreeMap<PathBuf, String>,
}

impl Snapshot {
    /// Returns `None` if git cannot list the files.
    pub(super) fn take(root: &Path, machine: String) -> Option<Self> {
        let git = Step::new("git").words("ls-files -z --cached --others --exclude-standard");
        let listed = git.folder(root).output().ok()?;
        let paths = listed.split_terminator('\0');
        let files: BTreeMap<_, _> = paths
            .map(|path| (path.into(), describe(&root.join(path))))
            .collect();
        // A copy inside another repository may be ignored as a whole.
        (!files.is_empty()).then_some(Self { machine, files })
    }

    /// Describes the machine and the files that are read.
    pub(super) fn fingerprint(&self, is_read: impl Fn(&Path) -> bool) -> String {
        let read = self.files.iter().filter(|(path, _)| is_read(path));
        read.fold(self.machine.clone(), |text, (_, line)| text + line)
    }
}

/// Describes the compiler, the user, the environment and the installed programs.
pub(super) fn machine() -> Result<String, ProcessError> {
    let mut lines = vec![
        Step::new("rustc")
            .arg("--version")
            .folder(&files::root())
            .output()?,
        Step::new("id").output()?,
    ];
    for (name, value) in env::vars_os().collect::<BTreeMap<_, _>>() {
        let name = name.to_string_lossy();
        if is_input(&name) {
            lines.push(format!("{name}={}", value.display()));
        }
    }
    // Installing, upgrading or removing a program changes its directory.
    let path = env::var_os("PATH").unwrap_or_default();
    lines.extend(env::split_paths(&path).map(|directory| describe(&directory)));
    // The stamps must not store a variable such as a registry's token.
    let hash = BuildHasherDefault::<DefaultHasher>::default().hash_one(lines);
    Ok(format!("machine {hash:x}\n"))
}

/// The cache changes where build products come from, but not what they are.
fn is_input(variable: &str) -> bool {
    variable != cache::VARIABLE && VARIABLES.iter().any(|prefix| variable.starts_with(prefix))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_check_with_the_cache_counts_for_one_without_it() {
        assert!(!is_input("APEX_BUILD_CACHE"));
        assert!(is_input("APEX_LONG") && is_input("RUSTFLAGS"));
        assert!(!is_input("TERM"));
    }
}
