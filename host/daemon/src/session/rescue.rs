//! Saves unsaved text to plain files when a session stops and its journal is incomplete.

use std::fs::{Permissions, set_permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};

use apex_replica::model::state::State;
use apex_replica::sort::Sort;
use apex_replica::text::Text;

use crate::clock;
use crate::storage::disk;
use crate::storage::files;
use crate::tasks;

/// Rescues a session's unsaved text, and returns the files that hold it.
pub(super) async fn save(state: &State, rescue_dirs: &[PathBuf; 2]) -> Vec<PathBuf> {
    let dirs = rescue_dirs
        .each_ref()
        .map(|it| dir(it, &state.meta().label));
    let texts = texts(state);
    let writing = tasks::run_blocking(move || write(&dirs, &texts));
    writing.await.unwrap_or_default()
}

/// Tells the user where the text of a failed session is, given the result of [`save`] if it ran.
pub(super) fn whereabouts(rescued: Option<&[PathBuf]>) -> String {
    match rescued.map(|files| files.first().and_then(|file| file.parent())) {
        None => "it will be restored from its journal".into(),
        Some(Some(dir)) => format!("its modified buffers are in {}", dir.display()),
        Some(None) => "it has no modified buffers that could be saved".into(),
    }
}

pub(super) fn panic_message(panic: &dyn std::any::Any) -> String {
    let owned = panic.downcast_ref::<String>().map(String::as_str);
    let message = owned.or(panic.downcast_ref::<&str>().copied());
    message.unwrap_or("a panic with no message").into()
}

/// Returns the names of the private buffers that have unsaved changes, which are never rescued.
pub(super) fn unsaved_private(state: &State) -> Vec<String> {
    let buffers = state.private_buffers().map(|(_, buffer)| buffer);
    let unsaved = buffers.filter(|buffer| buffer.is_unsaved());
    let names = unsaved.map(|buffer| match buffer.name() {
        "" => "an unnamed buffer",
        name => name,
    });
    names.map(str::to_owned).collect()
}

/// Like [`unsaved_private`], with those whose file has gone from the disk. Blocks.
pub(super) fn private_without_copy(state: &State) -> Vec<String> {
    let mut names = unsaved_private(state);
    for (_, buffer) in state.private_buffers() {
        let is_gone = buffer
            .saved()
            .is_some_and(|saved| !files::path_of(&saved.path).exists());
        if is_gone && !buffer.is_unsaved() && !buffer.text().is_empty() {
            names.push(buffer.name().into());
        }
    }
    names
}

pub(super) fn log_unsaved_private(state: &State) {
    let session = &state.meta().label;
    for name in unsaved_private(state) {
        tracing::warn!(
            session,
            "unsaved private text in {name} is lost unless a running UI restores it"
        );
    }
}

/// Returns the names and contents of modified files, and of recovered text that has not been read.
fn texts(state: &State) -> Vec<(String, Text)> {
    state
        .buffers()
        .filter(|(_, buffer)| buffer.is_unsaved() && !buffer.is_private())
        .filter(|(_, buffer)| !buffer.text().is_empty())
        .map(|(_, buffer)| (buffer.name().to_owned(), buffer.text().clone()))
        .collect()
}

fn dir(rescue_dir: &Path, label: &str) -> PathBuf {
    rescue_dir.join(format!("{}-{}", clock::unix_seconds(), flat(label)))
}

/// Returns a warning for each directory of text that an earlier run of the session rescued.
pub(super) fn found(rescue_dirs: &[PathBuf], label: &str) -> Vec<String> {
    let entries = rescue_dirs.iter().filter_map(|dir| dir.read_dir().ok());
    let dirs = entries
        .flatten()
        .filter_map(|entry| Some(entry.ok()?.path()));
    let end = format!("-{}", flat(label));
    let of_session = |dir: &PathBuf| {
        let name = dir.file_name().and_then(|name| name.to_str());
        let seconds = name.and_then(|name| name.strip_suffix(&end));
        seconds.is_some_and(|seconds| seconds.bytes().all(|byte| byte.is_ascii_digit()))
    };
    let mut dirs: Vec<PathBuf> = dirs.filter(of_session).collect();
    dirs.order();
    let warning = |dir: &PathBuf| {
        format!(
            "apexd could not journal some buffers and saved them in {}; delete it once you have \
             what you need",
            dir.display()
        )
    };
    dirs.iter().map(warning).collect()
}

/// Writes each text into the first directory that accepts it, and returns the files.
fn write(dirs: &[PathBuf], texts: &[(String, Text)]) -> Vec<PathBuf> {
    let mut written = Vec::new();
    for (index, (name, text)) in texts.iter().enumerate() {
        // The number keeps windows without a name, and equal names, apart.
        let file = files::path_of(&format!("{index:03}{}", flat(name)));
        let mut paths = dirs.iter().map(|dir| dir.join(&file));
        match paths.find(|path| is_written(path, text)) {
            Some(path) => {
                tracing::info!("the text of {name} is in {}", path.display());
                written.push(path);
            }
            None => tracing::error!("the text of {name} is lost"),
        }
    }
    written
}

fn is_written(path: &Path, text: &Text) -> bool {
    let dir = path.parent().unwrap_or(path);
    let made = apex_sys::private::create_dir(dir);
    let written = made.map_err(|error| error.to_string()).and_then(|()| {
        let written = disk::write(path, text.byte_pieces());
        written.map_err(|error| error.to_string())
    });
    if let Err(error) = written {
        tracing::error!("cannot write {}: {error}", path.display());
        return false;
    }
    // Nobody else gets past the directory, whether this works or not.
    drop(set_permissions(path, Permissions::from_mode(0o600)));
    true
}

/// Returns a name without slashes, short enough for a file name.
fn flat(name: &str) -> String {
    let tail = name.char_indices().rev().nth(80).map_or(0, |(at, _)| at);
    name[tail..].replace(['/', '\0'], "%")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::disk::testing::TempDir;

    fn texts(texts: &[(&str, &str)]) -> Vec<(String, Text)> {
        let texts = texts.iter();
        texts
            .map(|(name, text)| ((*name).to_owned(), Text::from(*text)))
            .collect()
    }

    fn read(files: &[PathBuf]) -> Vec<String> {
        let read = |file| std::fs::read_to_string(file).unwrap();
        files.iter().map(read).collect()
    }

    #[test]
    fn every_text_gets_a_file_of_its_own() {
        let dir = TempDir::new();
        let long = format!("/{}", "é/".repeat(300));
        let texts = texts(&[
            ("/a/b", "one"),
            ("/a/b", "two"),
            ("", "three"),
            (&long, "four"),
        ]);
        let target = super::dir(dir.path(), "ma/in");
        let files = write(std::slice::from_ref(&target), &texts);
        assert_eq!(read(&files), ["one", "two", "three", "four"]);
        assert!(files[0].to_string_lossy().ends_with("000%a%b"));
        let mode = |path: &Path| path.metadata().unwrap().permissions().mode() & 0o777;
        assert_eq!((mode(&target), mode(&files[0])), (0o700, 0o600));
    }

    #[test]
    fn what_one_place_does_not_take_goes_to_the_next_and_is_told_to_its_session() {
        let dir = TempDir::new();
        // A file where the first directory would be, as a disk without room.
        std::fs::write(dir.path().join("full"), "").unwrap();
        let places = ["full", "free"].map(|place| dir.path().join(place));
        let target = places.clone().map(|place| super::dir(&place, "main"));
        let files = write(&target, &texts(&[("/a", "one")]));
        assert_eq!(read(&files), ["one"]);
        assert!(files[0].starts_with(&places[1]));
        assert!(found(&places, "other").is_empty() && found(&places, "ain").is_empty());
        let told = found(&places, "main");
        assert!(told.len() == 1 && told[0].contains(target[1].to_str().unwrap()));
    }
}
