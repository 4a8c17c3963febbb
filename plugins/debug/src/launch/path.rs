//! Absolute paths as strings.

use runners::disk;
pub use runners::disk::{extension, join, name};

pub fn parent(path: &str) -> String {
    disk::parent(path).into()
}

/// Returns the directories from `start` up to `root` that have a file, nearest first.
pub fn having(file: &str, start: &str, root: &str) -> impl Iterator<Item = String> {
    let inside = disk::ancestors(start).take_while(move |it| it.starts_with(root));
    inside
        .filter(move |it| disk::is_file(&join(it, file)))
        .map(String::from)
}
