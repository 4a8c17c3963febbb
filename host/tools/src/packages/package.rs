//! One version of a tool: a component or script with a valid manifest.

use std::path::Path;
use std::sync::Mutex;

use apex_daemon::lock::lock;

use super::filters::is_filter;
use super::manifest::Manifest;
use super::watch::Contents;
use super::{bundled, diagnosis};
use crate::permissions::capability::Permission;
use crate::permissions::grants::{Applicant, Extent, GrantKey, Grants};

/// Identifies a version without holding the component's bytes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Package {
    /// The hash of the component or script.
    pub(crate) sha256: String,
    pub(crate) manifest: Manifest,
    /// Any change to this text makes a new version.
    pub(crate) manifest_text: String,
}

impl Package {
    pub(crate) fn new(sha256: String, manifest_text: String) -> Result<Self, String> {
        let manifest = Manifest::parse(&manifest_text);
        let manifest = manifest.map_err(|error| format!("invalid manifest: {error}"))?;
        Ok(Self {
            sha256,
            manifest,
            manifest_text,
        })
    }

    pub(crate) fn of(contents: &Contents) -> Result<Self, String> {
        diagnosis::check(&contents.bytes)?;
        Self::new(contents.sha256.clone(), contents.manifest.clone()?)?.for_file(&contents.bytes)
    }

    /// Fails unless the manifest suits this kind of file.
    pub(super) fn for_file(self, bytes: &[u8]) -> Result<Self, String> {
        if self.manifest.program.is_some() && !is_filter(bytes) {
            return Err("only a WASI command-line program can have [program]; remove it".into());
        }
        Ok(self)
    }

    /// Returns whether it ships with the daemon. A yes is remembered, as it can take a hash.
    pub(crate) fn is_bundled(&self, path: &Path) -> bool {
        static KNOWN: Mutex<Vec<Package>> = Mutex::new(Vec::new());
        let mut known = lock(&KNOWN);
        if !known.contains(self)
            && (bundled::is_original(&self.manifest, path)
                || bundled::is_bundled(&self.manifest, &self.sha256))
        {
            known.push(self.clone());
        }
        known.contains(self)
    }

    /// Returns its permissions. The optional ones that it keeps from an earlier grant count as
    /// required, so that only the new ones wait for an answer.
    pub(crate) fn wants(&self, path: &Path, grants: &Grants) -> Vec<Permission> {
        let earlier = grants.outgrown(path, self);
        let kept = earlier.and_then(|digest| bundled::keeping(&self.manifest, digest));
        kept.unwrap_or_else(|| self.manifest.wants.clone())
    }

    /// Like [`Self::of`] for a filter, which may lack a manifest.
    pub(crate) fn of_filter(path: &Path, contents: &Contents) -> Result<Option<Self>, String> {
        if contents.manifest.is_err() && !path.with_extension("toml").exists() {
            return diagnosis::check(&contents.bytes).map(|()| None);
        }
        Self::of(contents).map(Some)
    }
}

/// Returns whether a file is a program that only the shell runs.
pub(crate) fn is_plain_filter(contents: &Contents) -> bool {
    let is_tool = || Package::of(contents).is_ok_and(|package| package.manifest.program.is_some());
    is_filter(&contents.bytes) && !is_tool()
}

impl Applicant for Package {
    fn key(&self) -> GrantKey {
        GrantKey {
            id: self.manifest.id.clone(),
            sha256: self.sha256.clone(),
            wants: self.manifest.wants_digest(),
        }
    }

    fn inherit(&self, earlier_permissions: &str, answer: Extent) -> Option<Extent> {
        bundled::inherit(&self.manifest, earlier_permissions, answer)
            .filter(|_| bundled::is_bundled(&self.manifest, &self.sha256))
    }

    fn default_extent(&self) -> Option<Extent> {
        bundled::default_extent(&self.manifest, &self.sha256)
    }
}
