//! One version of a tool: a component, a script or only data, with a valid manifest.

use std::path::Path;
use std::sync::Mutex;

use apex_daemon::lock::lock;

use super::filters::is_filter;
use super::manifest::Manifest;
use super::watch::Contents;
use super::{bundled, diagnosis, sections};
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
        if !self.manifest.data.is_empty() {
            self.check_data(bytes)?;
        }
        Ok(self)
    }

    fn check_data(&self, bytes: &[u8]) -> Result<(), &'static str> {
        let manifest = &self.manifest;
        let is_script = !bytes.starts_with(b"\0asm");
        let lacks_code = sections::lacks_code(bytes);
        let needs_code = !manifest.wants.is_empty()
            || !manifest.commands.is_empty()
            || !manifest.roles.is_empty();

        if is_script && !manifest.data.files().is_empty() {
            Err("a one-file tool cannot carry other files; move them to a package of their own")
        } else if !is_script && sections::manifest(bytes) != Some(self.manifest_text.as_bytes()) {
            Err("its manifest has data that the file lacks; run `apex tool pack` on it")
        } else if manifest.has_grammars() && !lacks_code {
            Err("a package has grammars or code, but not both; make two packages")
        } else if lacks_code && needs_code && !manifest.has_grammars() {
            Err(
                "it has permissions or commands, but no code; put the .wasm file of its name \
                 beside it",
            )
        } else {
            Ok(())
        }
    }

    /// Returns whether the file with these contents has nothing to run, not even a grammar.
    pub(crate) fn is_only_data(&self, bytes: &[u8]) -> bool {
        let manifest = &self.manifest;
        !manifest.data.is_empty() && !manifest.has_grammars() && sections::lacks_code(bytes)
    }

    /// Returns whether it ships with the daemon. A yes is remembered, as it can take a hash.
    pub(crate) fn is_bundled(&self, path: &Path) -> bool {
        static KNOWN: Mutex<Vec<Package>> = Mutex::new(Vec::new());
        let mut known = lock(&KNOWN);
        if !known.contains(self)
            && (bundled::is_original(&self.manifest, path)
                || bundled::is_bundled(&self.manifest, &self.manifest_text, &self.sha256))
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
            .filter(|_| bundled::is_bundled(&self.manifest, &self.manifest_text, &self.sha256))
    }

    fn default_extent(&self) -> Option<Extent> {
        bundled::default_extent(&self.manifest, &self.manifest_text, &self.sha256)
    }
}
