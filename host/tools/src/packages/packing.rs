//! Reads a package with data as the one file that `apex tool pack` would make of it.
//!
//! Its hash, and so its grant, then covers its manifest and every file that the manifest names.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use apex_sys::file::read_bounded;

use super::grammar::Needed;
use super::manifest::{self, Manifest};
use super::{data, sections};
use crate::limits;

pub(crate) const EXTENSION: &str = "toml";

pub(crate) fn is_manifest(path: &Path) -> bool {
    path.extension().is_some_and(|end| end == EXTENSION)
}

/// Returns the text of a manifest that seems to have data.
pub(super) fn text_with_data(manifest: &Path) -> Option<String> {
    let bytes = read_bounded(manifest, limits::MANIFEST_LEN_MAX).ok()?;
    let text = String::from_utf8_lossy(&bytes);
    data::is_mentioned(&text).then(|| text.into_owned())
}

/// Returns whether a path is a manifest with data. An invalid one that has a summary counts, so
/// that its author hears of the mistake.
pub(super) fn is_package(path: &Path) -> bool {
    let text = is_manifest(path).then(|| text_with_data(path)).flatten();
    text.is_some_and(|text| match Manifest::parse(&text) {
        Ok(manifest) => !manifest.data.is_empty(),
        Err(_) => text.contains("summary"),
    })
}

/// Returns the files that a manifest names, whether or not they exist.
pub(super) fn files_of(manifest: &Path) -> Vec<PathBuf> {
    let parsed = text_with_data(manifest).and_then(|text| Manifest::parse(&text).ok());
    let Some(parsed) = parsed else {
        return Vec::new();
    };
    let Ok(directory) = directory_of(manifest) else {
        return Vec::new();
    };

    Vec::from_iter(
        parsed
            .data
            .files()
            .iter()
            .map(|file| directory.join(&file.path)),
    )
}

/// Returns a component with a manifest and its files in it, or `None` if that has no data. An error
/// in the manifest starts with `FILE:LINE`.
pub(super) fn pack(component: &[u8], path: &Path, text: &str) -> Result<Option<Vec<u8>>, String> {
    let Ok(manifest) = Manifest::parse(text) else {
        let (offset, why) = manifest::locate_error(text).unwrap_or_default();
        let line = text
            .bytes()
            .take(offset)
            .filter(|byte| *byte == b'\n')
            .count()
            + 1;
        return Err(format!(
            "{}:{line}: invalid manifest: {why}",
            path.display()
        ));
    };
    if manifest.data.is_empty() || !sections::is_complete(component) {
        return Ok(None);
    }

    let mut files = BTreeMap::new();
    for Needed {
        path: name,
        is_optional,
    } in manifest.data.files()
    {
        match read_inside(path, &name) {
            Ok(contents) => drop(files.insert(name, contents)),
            Err(error) if is_optional && error.kind() == io::ErrorKind::NotFound => {}
            Err(error) => return Err(format!("its file {name} cannot be read: {error}")),
        }
    }
    Ok(Some(sections::with_manifest(
        &sections::with_files(component, &files),
        text,
    )))
}

/// A link must not put one of the user's other files into a package that they then publish.
fn read_inside(manifest: &Path, name: &str) -> io::Result<Vec<u8>> {
    let directory = directory_of(manifest)?;
    let file = directory.join(name).canonicalize()?;
    if !file.starts_with(directory) {
        return Err(io::Error::other(
            "it links to a file outside the manifest's directory",
        ));
    }

    let is_grammar = Path::new(name).extension().is_some_and(|end| end == "wasm");
    read_bounded(
        &file,
        if is_grammar {
            limits::GRAMMAR_LEN_MAX
        } else {
            limits::DATA_FILE_LEN_MAX
        },
    )
}

fn directory_of(manifest: &Path) -> io::Result<PathBuf> {
    let mut directory = manifest.canonicalize()?;
    directory.pop();
    Ok(directory)
}
