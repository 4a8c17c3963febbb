//! Gives a component its directories, under the names by which its language looks for them.
//!
//! WASI has no working directory, so each language's library resolves a relative name itself:
//!
//! - C's library, which Rust, Python and Ruby use too, starts at `/`. It takes the directory with
//!   the longest matching name, and the last of equal ones. To it, `.` is the same as `/`.
//! - Go starts at the name of the first directory, and takes the first of equal ones. It compares
//!   names as text, so `.` matches `.env` but not `a.txt`.
//! - Zig and AssemblyScript use the first directory, whatever its name.
//!
//! So the working directory comes first, under its absolute path, and again last, as `/` and `.`.

use std::env;
use std::path::{Path, PathBuf};

use wasmtime_wasi::{FsPerms, WasiCtxBuilder};

/// The path that stands for the working directory of this process.
const HERE: &str = ".";
const ROOT: &str = "/";

/// A directory that a component has been granted.
#[derive(Clone, Debug)]
pub struct Directory {
    /// An absolute path, or `.`.
    pub path: String,
    /// Whether the component may change what is in it.
    pub is_writable: bool,
    /// Whether the component can start without it.
    pub is_optional: bool,
}

/// Opens directories for a component.
///
/// # Errors
/// A required directory cannot be opened.
pub fn admit(wasi: &mut WasiCtxBuilder, granted: &[Directory]) -> Result<(), String> {
    let has_here = granted.iter().any(|directory| directory.path == HERE);
    let here = if has_here { paths_of_here() } else { vec![] };

    for (name, directory) in mounts(granted, &here) {
        let access = match directory.is_writable {
            true => FsPerms::ReadWrite,
            false => FsPerms::ReadOnly,
        };
        let path = &directory.path;
        if let Err(error) = wasi.preopened_dir(path, name, access)
            && !directory.is_optional
        {
            return Err(format!("cannot open directory {path}: {error:#}"));
        }
    }
    Ok(())
}

/// Returns the real path of the working directory, and the shell's if that leads through a link.
fn paths_of_here() -> Vec<PathBuf> {
    let Ok(real) = env::current_dir() else {
        return Vec::new();
    };

    let is_alias = |path: &PathBuf| {
        path.is_absolute() && *path != real && path.canonicalize().is_ok_and(|to| to == real)
    };
    let alias = env::var_os("PWD").map(PathBuf::from).filter(is_alias);
    [real].into_iter().chain(alias).collect()
}

/// Returns each name that the component sees, in order, with its directory. `here` has the absolute
/// paths of the working directory, the real one first.
fn mounts(granted: &[Directory], here: &[PathBuf]) -> Vec<(String, Directory)> {
    let named = granted.iter().filter(|directory| directory.path != HERE);
    let mut mounts: Vec<_> = named
        .map(|directory| (directory.path.clone(), directory.clone()))
        .collect();

    if let Some(working) = working_directory(granted, here.first()) {
        let absolute = here
            .iter()
            .filter(|path| !is_ambiguous(path, working.is_writable))
            .filter_map(|path| path.to_str());
        let mut names = absolute
            .chain([ROOT, HERE])
            .map(|name| (name.to_owned(), working.clone()));
        mounts.splice(..0, names.next());
        mounts.extend(names);
    }

    // A guest uses one directory per path, so a read-only one must not hide a writable one. It is
    // left out instead of being made writable, because its path may lead elsewhere through a link.
    let is_stand_in = |name: &str, directory: &Directory| name == ROOT && directory.path == HERE;
    let writable: Vec<_> = mounts
        .iter()
        .filter(|(name, directory)| directory.is_writable && !is_stand_in(name, directory))
        .map(|(name, _)| name.clone())
        .collect();
    mounts.retain(|(name, directory)| {
        let is_covered = writable.iter().any(|to| Path::new(name).starts_with(to));
        directory.is_writable || directory.path == HERE || !is_covered
    });
    mounts
}

/// Returns the working directory, if it is granted. It is writable if any permission says so.
fn working_directory(granted: &[Directory], real: Option<&PathBuf>) -> Option<Directory> {
    let own = granted.iter().find(|directory| directory.path == HERE)?;
    let covers = |other: &Directory| {
        other.path == HERE || real.is_some_and(|real| real.starts_with(&other.path))
    };

    let mut writable = granted.iter().filter(|other| other.is_writable);
    Some(Directory {
        is_writable: writable.any(covers),
        ..own.clone()
    })
}

/// Returns whether a directory's absolute path can also be a relative name inside it.
///
/// In `/app`, C's library turns `app/main.py` into `/app/main.py`, which must still lead to the
/// subdirectory. The same goes for a subdirectory that the program may create.
fn is_ambiguous(path: &Path, is_writable: bool) -> bool {
    let Ok(relative) = path.strip_prefix(ROOT) else {
        return true;
    };

    let inner = path.join(relative);
    let can_be_created = is_writable && inner.parent().is_some_and(Path::exists);
    inner.exists() || can_be_created
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Grants the space-separated paths, of which those that end in `+` are writable. Returns the
    /// names that a component sees, in the same notation.
    fn seen(paths: &str, here: &str) -> String {
        let granted = paths.split(' ').map(|path| Directory {
            path: path.trim_end_matches('+').into(),
            is_writable: path.ends_with('+'),
            is_optional: false,
        });
        let here = Vec::from_iter(here.split(' ').map(PathBuf::from));

        let names = mounts(&Vec::from_iter(granted), &here).into_iter();
        let show = |(name, directory): (String, Directory)| {
            name + if directory.is_writable { "+" } else { "" }
        };
        Vec::from_iter(names.map(show)).join(" ")
    }

    #[test]
    fn the_working_directory_is_first_and_last() {
        assert_eq!(seen("/data .", "/no/where"), "/no/where /data / .");
        assert_eq!(seen(".", "/no/where /alias"), "/no/where /alias / .");
        assert_eq!(seen("/data /out+", "/no/where"), "/data /out+");
    }

    #[test]
    fn a_read_only_directory_neither_hides_a_writable_one_nor_becomes_one() {
        for (granted, expected) in [
            (". .+", "/no/where+ /+ .+"),
            (". /no+", "/no/where+ /no+ /+ .+"),
            (". /no/where/out+", "/no/where /no/where/out+ / ."),
            ("/no/where/link /data .+", "/no/where+ /data /+ .+"),
            ("/out/../etc /out+", "/out+"),
        ] {
            assert_eq!(seen(granted, "/no/where"), expected, "{granted}");
        }
    }

    #[test]
    fn a_program_that_may_create_app_in_app_gets_no_absolute_name() {
        assert_eq!(seen(".+ /data", "/dev"), "/+ /data .+");
        assert_eq!(seen(".", "/dev"), "/dev / .");
    }
}
