//! The version of each tool that the user granted last, stored in `grant-history.toml`.
//!
//! `grants.toml` has only a digest of the permissions, and earlier releases refuse any further key
//! in it. This file only lets a prompt say what is new, so it grants nothing and may be lost.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use apex_daemon::project;
use serde::{Deserialize, Serialize};

use super::manifest::Manifest;
use crate::permissions::capability::Permission;
use crate::permissions::grants::Extent;

const HEADER: &str = "# Lets apex show what is new in an update. This file grants nothing.\n\n";

#[derive(Debug, Default, Serialize, Deserialize)]
struct File {
    /// By id.
    #[serde(default)]
    tool: BTreeMap<String, Granted>,
}

/// A version that was granted.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Granted {
    pub(super) version: String,
    /// Empty if it is unknown.
    pub(super) origin: String,
    /// The digest under which `grants.toml` has the answer.
    pub(super) wants: String,
    required: Vec<String>,
    optional: Vec<String>,
}

impl Granted {
    pub(super) fn new(manifest: &Manifest, origin: String) -> Self {
        let keys = |is_optional| {
            let wants = manifest.wants.iter();
            let wants = wants.filter(|want| want.is_optional == is_optional);
            wants.map(Permission::key).collect()
        };
        Self {
            version: manifest.version.clone(),
            origin,
            wants: manifest.wants_digest(),
            required: keys(false),
            optional: keys(true),
        }
    }

    /// Returns whether an answer for this version included a permission.
    pub(super) fn includes(&self, answer: Extent, want: &Permission) -> bool {
        let key = want.key();
        self.required.contains(&key) || answer == Extent::All && self.optional.contains(&key)
    }
}

pub(super) fn find(grants_path: &Path, id: &str) -> Option<Granted> {
    read(grants_path).tool.remove(id)
}

pub(super) fn record(grants_path: &Path, id: &str, granted: Granted) -> io::Result<()> {
    let mut file = read(grants_path);
    file.tool.insert(id.into(), granted);
    let text = toml::to_string_pretty(&file).map_err(io::Error::other)?;
    apex_sys::private::replace(&path(grants_path), &[HEADER.as_bytes(), text.as_bytes()])
}

fn read(grants_path: &Path) -> File {
    let text = project::read_config(&path(grants_path)).ok().flatten();
    let file = text.and_then(|text| toml::from_str(&text).ok());
    file.unwrap_or_default()
}

fn path(grants_path: &Path) -> PathBuf {
    grants_path.with_file_name("grant-history.toml")
}
