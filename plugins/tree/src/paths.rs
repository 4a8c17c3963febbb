//! Absolute paths as text, without a final slash.

use std::path::Path;

use apex_sdk::{BufferInfo, Error, Result, WindowId, desk, files, session};

/// The kind of a path at which there is no entry.
const NOTHING: u32 = 0;

pub fn exists(path: &str) -> bool {
    files::kind(path).is_ok_and(|kind| kind != NOTHING)
}

/// Returns the file or directory that a window shows, by the name in its tag.
pub fn of_window(window: WindowId) -> Option<String> {
    let body = body_of(window)?;
    let name = if body.is_file() {
        &body.name
    } else {
        body.name.strip_suffix('/')?
    };
    name.starts_with('/').then(|| name.into())
}

/// Like [`of_window`], with a file's links resolved, as they are in the tree's root.
pub fn resolved(window: WindowId) -> Option<String> {
    let file = || body_of(window)?.settings().ok()?.remove("project.file");
    file().or_else(|| of_window(window))
}

/// Returns the root of the session's project, and those that the user has added to it.
pub fn project_folders() -> Vec<String> {
    let mut buffers = session::buffers().into_iter();
    let settings = buffers.find_map(|buffer| buffer.settings().ok());
    let lines = settings.and_then(|mut settings| settings.remove("project.folders"));

    // The root of a folder that was deleted would be that of its parent.
    let folders = lines.iter().flat_map(|lines| lines.lines());
    let present = folders.filter(|folder| exists(folder));
    Vec::from_iter(present.filter_map(|folder| files::root(folder).ok()))
}

fn body_of(window: WindowId) -> Option<BufferInfo> {
    let window = session::window(window)?;
    session::buffer(window.body).ok()
}

/// Returns the directory and the last name.
pub fn split(path: &str) -> (&str, &str) {
    path.rsplit_once('/').unwrap_or(("", path))
}

/// Returns whether a path is a directory or lies below it.
pub fn is_within(path: &str, directory: &str) -> bool {
    Path::new(path).starts_with(directory)
}

/// Returns a path and the directories above it, nearest first.
pub fn ancestors(path: &str) -> impl Iterator<Item = &str> {
    Path::new(path).ancestors().filter_map(Path::to_str)
}

/// Replaces a leading `~` as apex's commands do. A tool cannot call their function.
pub fn expand_home(name: &str) -> String {
    let home = desk::setting("directory.home");
    match (name.split_once('/').unwrap_or((name, "")), home) {
        (("~", rest), Some(home)) => format!("{home}/{rest}"),
        _ => name.into(),
    }
}

/// Returns the path that a name typed by the user has in a directory.
pub fn resolve(directory: &str, name: &str) -> Result<String> {
    if name.contains(char::is_control) {
        let message = "the name contains a control character; remove it";
        return Err(Error::failed(message));
    }
    let start = if name.starts_with('/') { "" } else { directory };
    let mut parts = Vec::new();
    for part in start.split('/').chain(name.split('/')) {
        match part {
            "" | "." => {}
            ".." => drop(parts.pop()),
            _ => parts.push(part),
        }
    }
    Ok(format!("/{}", parts.join("/")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn typed_names_are_resolved_against_the_directory() {
        for (name, expected) in [
            ("a.rs", "/p/src/a.rs"),
            ("new//dir/", "/p/src/new/dir"),
            ("../b c", "/p/b c"),
            ("./-x", "/p/src/-x"),
            ("/q/a", "/q/a"),
            ("../../../..", "/"),
        ] {
            assert_eq!(resolve("/p/src", name).unwrap(), expected);
        }
        assert!(resolve("/p", "a\nb").is_err());
    }

    #[test]
    fn a_longer_name_is_not_inside_a_directory() {
        assert!(is_within("/p/a", "/p") && is_within("/p", "/p"));
        assert!(!is_within("/pp/a", "/p"));
    }
}
