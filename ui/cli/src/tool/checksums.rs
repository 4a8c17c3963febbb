//! The checksums of the SDK files that apex wrote, which tell the author's changes from old copies.
//!
//! The file has the format of `sha256sum`.

use std::collections::{BTreeMap, BTreeSet};

use sha2::{Digest as _, Sha256};

pub(super) const FILE: &str = "sdk.sha256";
const HEADER: &str = "# `apex tool sdk` uses this file to recognize your changes to the SDK.\n";

/// The hashes that each path may have.
#[derive(Debug, Default)]
pub(super) struct Checksums(BTreeMap<String, BTreeSet<String>>);

impl Checksums {
    /// Skips damaged lines. Their files then count as changed, which is safe.
    pub(super) fn parse(text: &str) -> Self {
        let mut checksums = Self::default();
        let rows = text.lines().filter(|line| !line.starts_with('#'));
        for (hash, path) in rows.filter_map(|row| row.trim().split_once("  ")) {
            checksums
                .0
                .entry(path.into())
                .or_default()
                .insert(hash.into());
        }
        checksums
    }

    /// Returns those for a project that is older than the file.
    pub(super) fn of_releases() -> Self {
        Self::parse(include_str!("released-sdks.sha256"))
    }

    pub(super) fn paths(&self) -> impl Iterator<Item = &str> {
        self.0.keys().map(String::as_str)
    }

    pub(super) fn has(&self, path: &str, contents: &[u8]) -> bool {
        self.0
            .get(path)
            .is_some_and(|hashes| hashes.contains(&hash(contents)))
    }
}

/// Returns the file's text for these paths and texts.
pub(super) fn text(files: &[(String, String)]) -> String {
    let mut text = String::from(HEADER);
    for (path, contents) in files {
        text += &format!("{}  {path}\n", hash(contents.as_bytes()));
    }
    text
}

fn hash(contents: &[u8]) -> String {
    Sha256::digest(contents)
        .iter()
        .map(|byte| format!("{byte:02x}"))
        .collect()
}
