//! The checkout and its files.

use std::fmt;
use std::fs;
use std::io;
use std::os::unix::fs::{MetadataExt as _, symlink};
use std::path::{Path, PathBuf};

/// Why a file could not be read or written.
#[derive(Debug)]
pub(crate) struct FileError {
    deed: &'static str,
    path: PathBuf,
    source: io::Error,
}

/// The root folder of this checkout.
pub(crate) fn root() -> PathBuf {
    let here = Path::new(env!("CARGO_MANIFEST_DIR"));
    here.parent().unwrap_or(here).to_path_buf()
}

/// Where builds go: `target`, unless cargo was told of another place.
pub(crate) fn target() -> PathBuf {
    let given = std::env::var_os("CARGO_TARGET_DIR").map(PathBuf::from);
    let given = given.map(|folder| std::path::absolute(&folder).unwrap_or(folder));
    given.unwrap_or_else(|| root().join("target"))
}

/// Returns where compilers and linters are installed.
pub(crate) fn toolchains() -> PathBuf {
    target().join("toolchains")
}

/// Reads a file as text; the empty text if there is none.
pub(crate) fn read_or_empty(path: &Path) -> Result<String, FileError> {
    match fs::read_to_string(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(String::new()),
        read => read.map_err(|source| failed("read", path, source)),
    }
}

/// Writes a file so that no reader ever sees a part of it, and only if that changes it: a running
/// daemon would take a new file for a new tool. Tells whether it was written.
pub(crate) fn write_if_changed(path: &Path, bytes: &[u8]) -> Result<bool, FileError> {
    if fs::read(path).is_ok_and(|old| old == bytes) {
        return Ok(false);
    }
    create_parent(path)?;
    let mut new = path.as_os_str().to_owned();
    new.push(".new");
    let new = PathBuf::from(new);
    fs::write(&new, bytes).map_err(|source| failed("write", &new, source))?;
    fs::rename(&new, path).map_err(|source| failed("replace", path, source))?;
    Ok(true)
}

/// Copies a file to a place as `write_if_changed` does.
pub(crate) fn install(from: &Path, to: &Path) -> Result<bool, FileError> {
    let bytes = fs::read(from).map_err(|source| failed("read", from, source))?;
    write_if_changed(to, &bytes)
}

/// Copies a program, with its right to be run.
pub(crate) fn copy(from: &Path, to: &Path) -> Result<(), FileError> {
    create_parent(to)?;
    fs::copy(from, to)
        .map(drop)
        .map_err(|source| failed("copy", from, source))
}

/// Copies a file, or a directory with everything in it.
pub(crate) fn copy_all(from: &Path, to: &Path) -> Result<(), FileError> {
    if !from.is_dir() {
        return copy(from, to);
    }
    list(from)?
        .iter()
        .try_for_each(|path| copy_all(path, &to.join(path.file_name().unwrap_or_default())))
}

/// Like [`copy_all`], but each file keeps its time of modification.
pub(crate) fn copy_with_times(from: &Path, to: &Path) -> Result<(), FileError> {
    if from.is_dir() {
        create_folder(to)?;
        return list(from)?.iter().try_for_each(|path| {
            copy_with_times(path, &to.join(path.file_name().unwrap_or_default()))
        });
    }
    // The old file may be read-only, or have other names.
    remove_file(to)?;
    copy(from, to)?;
    let set_time = || fs::File::open(to)?.set_modified(fs::metadata(from)?.modified()?);
    set_time().map_err(|source| failed("set the time of", to, source))
}

/// Creates a symbolic link.
pub(crate) fn link(original: &Path, path: &Path) -> Result<(), FileError> {
    create_parent(path)?;
    symlink(original, path).map_err(|source| failed("create the link", path, source))
}

pub(crate) fn rename(from: &Path, to: &Path) -> Result<(), FileError> {
    fs::rename(from, to).map_err(|source| failed("rename", from, source))
}

/// Waits for an exclusive lock, which lasts until the file is closed.
pub(crate) fn lock(path: &Path) -> Result<fs::File, FileError> {
    create_parent(path)?;
    let locked = fs::File::create(path).and_then(|file| file.lock().map(|()| file));
    locked.map_err(|source| failed("lock", path, source))
}

fn create_parent(path: &Path) -> Result<(), FileError> {
    create_folder(path.parent().unwrap_or(path))
}

fn create_folder(path: &Path) -> Result<(), FileError> {
    fs::create_dir_all(path).map_err(|source| failed("make the folder", path, source))
}

/// Removes a folder with all that is in it, if there is one.
pub(crate) fn remove_folder(path: &Path) -> Result<(), FileError> {
    match fs::remove_dir_all(path) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(failed("remove", path, error)),
        _ => Ok(()),
    }
}

/// Removes a file, if there is one.
pub(crate) fn remove_file(path: &Path) -> Result<(), FileError> {
    match fs::remove_file(path) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(failed("remove", path, error)),
        _ => Ok(()),
    }
}

/// What is in a folder, by name.
pub(crate) fn list(folder: &Path) -> Result<Vec<PathBuf>, FileError> {
    let entries = fs::read_dir(folder).map_err(|source| failed("list", folder, source))?;
    let mut paths = Vec::new();
    for entry in entries {
        paths.push(
            entry
                .map_err(|source| failed("list", folder, source))?
                .path(),
        );
    }
    paths.sort();
    Ok(paths)
}

/// One line for each file below these folders: its path, length and time of change. What builds
/// write is left out, and so are files whose names begin with a full stop.
pub(crate) fn fingerprint(folders: &[&Path]) -> Result<String, FileError> {
    let mut lines = String::new();
    let mut left: Vec<PathBuf> = folders
        .iter()
        .rev()
        .map(|folder| folder.to_path_buf())
        .collect();
    while let Some(path) = left.pop() {
        let meta = fs::metadata(&path).map_err(|source| failed("look at", &path, source))?;
        if meta.is_dir() {
            let inside = list(&path)?.into_iter().filter(|path| !is_left_out(path));
            left.extend(inside.rev());
            continue;
        }
        lines += &describe(&path);
    }
    Ok(lines)
}

/// Returns a line with a file's length and the time of its last change. Unlike the time of
/// modification, that also follows permissions, and a copy of an old file cannot set it back.
pub(crate) fn describe(path: &Path) -> String {
    let state = fs::metadata(path).map(|it| (it.len(), it.ctime(), it.ctime_nsec()));
    format!("{} {:?}\n", path.display(), state.ok())
}

/// Returns whether a path is hidden or the output of a build.
pub(crate) fn is_left_out(path: &Path) -> bool {
    let is_built = ["target", "build", "node_modules", "__pycache__"];
    path.file_name().is_some_and(|name| {
        is_built.iter().any(|built| name == *built) || name.as_encoded_bytes()[0] == b'.'
    }) || path
        .extension()
        .is_some_and(|extension| extension == "wasm")
}

fn failed(deed: &'static str, path: &Path, source: io::Error) -> FileError {
    FileError {
        deed,
        path: path.to_path_buf(),
        source,
    }
}

impl fmt::Display for FileError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "cannot {} {}: {}",
            self.deed,
            self.path.display(),
            self.source
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// An empty folder of this test's own.
    fn folder(name: &str) -> PathBuf {
        let folder = std::env::temp_dir().join(format!("xtask-{name}-{}", std::process::id()));
        remove_folder(&folder).unwrap();
        fs::create_dir_all(&folder).unwrap();
        folder
    }

    #[test]
    fn a_file_is_written_only_if_that_changes_it() {
        let folder = folder("write");
        let file = folder.join("deep/a.wasm");
        assert!(write_if_changed(&file, b"1").unwrap());
        assert!(!write_if_changed(&file, b"1").unwrap());
        assert!(write_if_changed(&file, b"2").unwrap());
        assert_eq!(fs::read(&file).unwrap(), b"2");
        assert_eq!(
            list(&folder.join("deep")).unwrap(),
            [file],
            "nothing is left beside it"
        );
        remove_folder(&folder).unwrap();
    }

    #[test]
    fn the_fingerprint_sees_new_and_changed_files_and_not_what_builds_make() {
        let folder = folder("print");
        fs::create_dir_all(folder.join("src")).unwrap();
        fs::create_dir_all(folder.join("target")).unwrap();
        fs::write(folder.join("src/a.rs"), "a").unwrap();
        let first = fingerprint(&[&folder]).unwrap();
        fs::write(folder.join("target/x"), "x").unwrap();
        fs::write(folder.join(".a.swp"), "x").unwrap();
        assert_eq!(fingerprint(&[&folder]).unwrap(), first);
        fs::write(folder.join("src/a.rs"), "ab").unwrap();
        let second = fingerprint(&[&folder]).unwrap();
        assert_ne!(second, first);
        fs::write(folder.join("src/b.rs"), "").unwrap();
        assert_ne!(fingerprint(&[&folder]).unwrap(), second);
        remove_folder(&folder).unwrap();
    }

    #[test]
    fn a_missing_file_reads_as_empty_and_a_missing_folder_is_an_error_that_names_it() {
        let folder = folder("missing");
        assert_eq!(read_or_empty(&folder.join("a")).unwrap(), "");
        let error = list(&folder.join("b")).unwrap_err().to_string();
        assert!(
            error.starts_with("cannot list ") && error.contains("/b: "),
            "{error}"
        );
        remove_folder(&folder).unwrap();
    }
}
