//! Finds the running program, beside which the rest of apex is installed.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::{env, io};

/// Returns the path of the running program. Unlike [`env::current_exe`], it works without `/proc`.
///
/// # Errors
/// When neither the system nor the command line names it.
pub fn path() -> io::Result<PathBuf> {
    let mut path = env::current_exe();
    if cfg!(target_os = "macos") {
        // It returns the link through which the program was started.
        path = path.and_then(std::fs::canonicalize);
    }
    path.or_else(|error| {
        let command = env::args_os().next().unwrap_or_default();
        find(&command, &env::var_os("PATH").unwrap_or_default()).ok_or(error)
    })
}

/// Returns where a program's directory of data can be: in an unpacked archive, under a prefix, or
/// in a checkout.
#[must_use]
pub fn data_directories(program: &Path, name: &str) -> Vec<PathBuf> {
    let mut directories = vec![program.with_file_name(name)];
    let bin = program.parent().filter(|parent| parent.ends_with("bin"));
    directories.extend(bin.map(|bin| bin.with_file_name("lib/apex").join(name)));
    let target = program.ancestors().find(|it| it.ends_with("target"));
    let target = target.filter(|target| target.with_file_name("wit").is_dir());
    directories.extend(target.map(|target| target.with_file_name(name)));
    directories
}

/// Repeats the shell's search for a command.
fn find(command: &OsStr, search_path: &OsStr) -> Option<PathBuf> {
    if command.as_encoded_bytes().contains(&b'/') {
        return std::fs::canonicalize(command).ok();
    }
    env::split_paths(search_path)
        .map(|directory| directory.join(command))
        .find(|it| it.is_file() && rustix::fs::access(it, rustix::fs::Access::EXEC_OK).is_ok())?
        .canonicalize()
        .ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::TempDir;

    #[test]
    fn the_search_follows_links_and_skips_files_that_cannot_run() {
        let first = TempDir::new();
        let second = TempDir::new();
        let program = path().unwrap().canonicalize().unwrap();
        std::fs::write(first.join("apex"), "").unwrap();
        let link = second.join("apex");
        std::os::unix::fs::symlink(&program, &link).unwrap();
        let search_path = env::join_paths([&*first, &*second]).unwrap();
        assert_eq!(find("apex".as_ref(), &search_path), Some(program.clone()));
        assert_eq!(find(link.as_ref(), "".as_ref()), Some(program));
        assert_eq!(find("".as_ref(), &search_path), None);
    }
}
