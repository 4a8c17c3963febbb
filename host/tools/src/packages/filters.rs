//! Recognizes filters, and makes them available as commands.
//!
//! A filter is a WebAssembly program that reads its input and prints, as `sort` does. Each has a
//! script of its name in a directory at the end of `$PATH`, so that `|name`, pipelines and scripts
//! run it like any other program.

use std::fs;
use std::io;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};

use super::sections::{self, COMPONENT_EXPORTS};
use crate::permissions::programs;

/// Returns whether bytes are a program: a component that can be run, or a module of WASI's first
/// preview. What follows sessions is a tool, whatever else it can do.
#[must_use]
pub fn is_filter(bytes: &[u8]) -> bool {
    match bytes {
        [0, b'a', b's', b'm', _, _, 1, 0, ..] => {
            let is_tool = sections::mentions(bytes, COMPONENT_EXPORTS, b"apex:tool/lifecycle@");
            sections::exports_run(bytes) && !is_tool
        }
        [0, b'a', b's', b'm', 1, 0, 0, 0, ..] => sections::exports_start(bytes),
        _ => false,
    }
}

/// The scripts by which commands find filters.
#[derive(Debug)]
pub(crate) struct Scripts {
    dir: PathBuf,
}

impl Scripts {
    /// Returns none yet, in a directory that is made anew.
    #[must_use]
    pub(crate) fn new(dir: &Path) -> Self {
        // What cannot be made or removed is told when a script is written.
        drop(fs::remove_dir_all(dir));
        drop(apex_sys::private::create_dir(dir));
        Self { dir: dir.into() }
    }

    /// Lets commands find a filter by a name.
    ///
    /// # Errors
    /// The script cannot be written.
    pub(crate) fn add(&self, name: &str, file: &Path) -> io::Result<()> {
        let apexd = apex_sys::program::path()?;
        let [apexd, file] = [&apexd, file].map(quoted);
        let script = format!("#!/bin/sh\nexec {apexd} filter -- {file} \"$@\"\n");
        // Aside first: at no moment is there none, or one that cannot run.
        let new = self.dir.join(format!(".{name}"));
        fs::write(&new, script)?;
        fs::set_permissions(&new, fs::Permissions::from_mode(0o700))?;
        fs::rename(new, self.dir.join(name))
    }

    /// Lets no command find it any more.
    pub(crate) fn remove(&self, name: &str) {
        // There need not be one.
        drop(fs::remove_file(self.dir.join(name)));
    }
}

/// Returns how commands run the filter of a name, or what keeps them from it.
#[must_use]
pub fn usage(name: &str) -> String {
    let path = std::env::var_os("PATH").unwrap_or_default();
    if let Some(other) = programs::find(name, &path) {
        let other = other.display();
        return format!("{other} comes first in PATH; rename the filter");
    }
    let is_plain = |c: char| c.is_alphanumeric() || "._+-".contains(c);
    let word = match name.chars().all(is_plain) {
        true => name.to_owned(),
        false => quoted(Path::new(name)),
    };
    format!("runs as |{word}, <{word} and >{word}")
}

/// Returns a path as one word of a shell.
pub(super) fn quoted(path: &Path) -> String {
    format!("'{}'", path.to_string_lossy().replace('\'', r"'\''"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::TempDir;

    #[test]
    fn programs_are_told_from_tools_and_from_what_is_none() {
        let component = |exports: &[u8]| {
            let len = u8::try_from(exports.len()).unwrap();
            [b"\0asm\x0d\0\x01\0\x00\x01x\x0b", &[len][..], exports].concat()
        };
        assert!(is_filter(&component(b"..wasi:cli/run@0.2.3..")));
        assert!(is_filter(&component(b"..wasi:cli/run@0.3.0..")));
        assert!(!is_filter(&component(b"wasi:cli/run@0.3.0-rc-2026-03-15")));
        let both = b"wasi:cli/run@0.2.3 apex:tool/lifecycle@1.6.0";
        assert!(!is_filter(&component(both)));
        assert!(!is_filter(&component(b"wasi:cli/stdin@0.2.3")));
        assert!(is_filter(b"\0asm\x01\0\0\0\x07\x09..\x06_start"));
        for bad in [
            &b""[..],
            b"#!/bin/sh",
            b"\0asm\x01\0\0\0",
            b"\0asm\x01\0\0\0\x07\xff\xff\xff\xff\xff_start",
            b"\0asm\x01\0\0\0\x07\x7f\x06_start",
            b"\0asm\x01\0\0\0\x0a\x07\x06_start",
        ] {
            assert!(!is_filter(bad), "{bad:?}");
        }
    }

    #[test]
    fn a_name_is_told_as_a_shell_takes_it_and_one_that_is_hidden_is_said_to_be() {
        assert_eq!(
            usage("to-upper"),
            "runs as |to-upper, <to-upper and >to-upper"
        );
        assert!(usage("a b").starts_with("runs as |'a b', "));
        assert!(usage("sh").ends_with("/sh comes first in PATH; rename the filter"));
    }

    #[test]
    fn a_script_names_its_file_whatever_is_in_the_path() {
        let dir = TempDir::new();
        let scripts = Scripts::new(&dir.path().join("a b"));
        scripts.add("x", Path::new("/it's/x.wasm")).unwrap();
        let script = dir.path().join("a b/x");
        let text = fs::read_to_string(&script).unwrap();
        assert!(
            text.ends_with(" filter -- '/it'\\''s/x.wasm' \"$@\"\n"),
            "{text}"
        );
        assert_eq!(
            script.metadata().unwrap().permissions().mode() & 0o777,
            0o700
        );
        scripts.remove("x");
        scripts.remove("x");
        assert!(!script.exists());
    }
}
