//! The embedded sources of the bundled tools, which the program provides when it starts.

use std::path::Path;
use std::sync::OnceLock;
use std::{fs, io};

/// The path in the repository and the contents of each file.
pub type Files = &'static [(&'static str, &'static [u8])];

static PROVIDED: OnceLock<Files> = OnceLock::new();

/// Sets the embedded files. Only the first call has an effect.
pub fn provide(files: Files) {
    PROVIDED.get_or_init(|| files);
}

fn all() -> Files {
    #[cfg(test)]
    provide(apex_sources::FILES);
    PROVIDED.get().expect("main provides the sources first")
}

/// Returns the names of the bundled tools, each of which has a `plugins/NAME/NAME.toml`.
pub(crate) fn tools() -> impl Iterator<Item = &'static str> {
    all().iter().filter_map(|(path, _)| {
        let (name, file) = path.strip_prefix("plugins/")?.split_once('/')?;
        (file.strip_suffix(".toml")? == name).then_some(name)
    })
}

/// Returns the text of each embedded file below a directory, with its path from there.
pub(crate) fn files_in(directory: &str) -> impl Iterator<Item = (String, String)> {
    all().iter().filter_map(move |(path, bytes)| {
        let path = path.strip_prefix(directory)?.strip_prefix('/')?;
        Some((path.into(), String::from_utf8_lossy(bytes).into_owned()))
    })
}

/// Returns the text of an embedded file.
pub(crate) fn file(path: &str) -> Option<&'static str> {
    let (_, bytes) = all().iter().find(|(other, _)| *other == path)?;
    str::from_utf8(bytes).ok()
}

/// Writes the embedded files into a directory, laid out as in the repository. If they are already
/// there it touches none, so that cargo can reuse an earlier build.
pub(crate) fn unpack(root: &Path) -> io::Result<()> {
    let is_current =
        |(path, bytes): &(&str, &[u8])| fs::read(root.join(path)).is_ok_and(|old| old == *bytes);
    if all().iter().all(is_current) {
        return Ok(());
    }
    if root.exists() {
        fs::remove_dir_all(root)?;
    }
    for (path, bytes) in all() {
        let path = root.join(path);
        fs::create_dir_all(path.parent().unwrap_or(root))?;
        fs::write(path, bytes)?;
    }
    Ok(())
}
