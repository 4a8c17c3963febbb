//! Absolute paths as strings.

use runners::disk;
pub use runners::disk::join;

pub fn parent(path: &str) -> String {
    disk::parent(path).into()
}

pub fn name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or_default()
}

/// Returns the extension with its dot.
pub fn extension(path: &str) -> &str {
    let name = name(path);
    name.rfind('.').map_or("", |dot| &name[dot..])
}

/// Returns the directories from `start` up to `root` that have a file, nearest first.
pub fn having(file: &str, start: &str, root: &str) -> impl Iterator<Item = String> {
    let inside = disk::ancestors(start).take_while(move |it| it.starts_with(root));
    inside
        .filter(move |it| disk::is_file(&join(it, file)))
        .map(String::from)
}
