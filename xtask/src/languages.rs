//! Tools in other languages than Rust: a folder with a `Makefile` whose `make` builds `NAME.wasm`
//! and whose `make test` tests what needs no apex.
//!
//! What a language needs is installed by `xtask/toolchains/LANGUAGE.sh`: system packages, and
//! the rest below `target/toolchains`. Each does nothing when all is there.

use std::path::{Path, PathBuf};

use crate::process::{ProcessError, Step};
use crate::toolchain;

/// A language with the file by which its tools are known, the first that fits.
const LANGUAGES: [(&str, &str); 4] = [
    ("go", "go.mod"),
    ("js", "package.json"),
    ("python", "src/tool.py"),
    ("c", "Makefile"),
];

/// What builds a folder that has no `Cargo.toml`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Makefile {
    folder: PathBuf,
    language: &'static str,
}

impl Makefile {
    /// The `Makefile` of a folder, if there is one.
    pub(crate) fn of(folder: &Path) -> Option<Self> {
        let is_there = |(_, file): &&(&str, &str)| folder.join(file).is_file();
        let (language, _) = LANGUAGES.iter().find(is_there)?;
        folder.join("Makefile").is_file().then(|| Self {
            folder: folder.to_owned(),
            language,
        })
    }

    pub(crate) fn is_c(&self) -> bool {
        self.language == "c"
    }

    /// Installs the toolchain of its language.
    pub(crate) fn set_up(&self) -> Result<(), ProcessError> {
        toolchain::of(self.language).run_quietly()
    }

    /// Makes a goal. Call `set_up` first.
    pub(crate) fn make(&self, goal: &str) -> Result<(), ProcessError> {
        let make = Step::new("make").arg("--directory").arg(&self.folder);
        make.arg(goal).env("PATH", toolchain::path()).run()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::files;

    #[test]
    fn each_language_has_a_script_that_installs_what_it_needs() {
        for (language, _) in LANGUAGES {
            let script = files::root().join(format!("xtask/toolchains/{language}.sh"));
            assert!(script.is_file(), "{}", script.display());
        }
        assert_eq!(Makefile::of(&files::root()), None);
    }
}
