//! The released `Cap`, and the released types that contain it.
//!
//! The enum is exhaustive, so it cannot get the capabilities that were added later. These types
//! refuse a manifest that requests one, as the releases did.
#![expect(missing_docs, reason = "the current types document the same names")]

use std::fmt;
use std::path::Path;

use apex_wasi::network::{Endpoint, Endpoints};
use wasmtime_wasi::WasiCtxBuilder;

use crate::packages::manifest::{self, ManifestError};
use crate::permissions::capability::{self, Permission};
use crate::permissions::grants::GrantStatus;
use crate::permissions::live::{Denial, Permissions};
use crate::permissions::programs::Program;
use crate::permissions::prompt;
use crate::runtime::loader::{self, LoadError};

macro_rules! capabilities {
    ($($name:ident)*) => {
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Cap {
            $($name,)*
        }

        impl Cap {
            const fn released(cap: capability::Cap) -> Option<Self> {
                match cap {
                    $(capability::Cap::$name => Some(Self::$name),)*
                    _ => None,
                }
            }

            const fn current(self) -> capability::Cap {
                match self {
                    $(Self::$name => capability::Cap::$name,)*
                }
            }
        }
    };
}

capabilities!(Follow Propose Put Get Open Notify Run ReadDir WriteDir Variable Connect Type);

impl Cap {
    #[must_use]
    pub fn name(self) -> &'static str {
        self.current().name()
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Want {
    pub cap: Cap,
    pub scope: String,
    pub directory: String,
    pub reason: String,
    pub is_optional: bool,
}

impl Want {
    #[must_use]
    pub fn covers(&self, cap: Cap, subject: &str) -> bool {
        self.current().covers(cap.current(), subject)
    }

    #[must_use]
    pub fn covers_run(&self, program: &Program) -> bool {
        self.current().covers_run(program)
    }

    fn released(want: Permission) -> Result<Self, ManifestError> {
        let unknown = || ManifestError::UnknownCap(want.cap.name().into());
        Ok(Self {
            cap: Cap::released(want.cap).ok_or_else(unknown)?,
            scope: want.scope,
            directory: want.directory,
            reason: want.reason,
            is_optional: want.is_optional,
        })
    }

    fn current(&self) -> Permission {
        Permission {
            cap: self.cap.current(),
            scope: self.scope.clone(),
            directory: self.directory.clone(),
            reason: self.reason.clone(),
            is_optional: self.is_optional,
        }
    }
}

impl fmt::Display for Want {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.current().fmt(f)
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Manifest {
    pub id: String,
    pub version: String,
    pub summary: String,
    pub wants: Vec<Want>,
    pub memory_len: u64,
    pub call_ms: u64,
    pub clamped: Vec<String>,
}

impl Manifest {
    /// # Errors
    /// The manifest is invalid, or requests a capability that the releases lacked.
    pub fn parse(text: &str) -> Result<Self, ManifestError> {
        Self::released(manifest::Manifest::parse(text)?)
    }

    #[must_use]
    pub fn wants_caps(&self) -> Vec<Cap> {
        let caps = self.current().wants_caps();
        caps.into_iter().filter_map(Cap::released).collect()
    }

    #[must_use]
    pub fn wants_digest(&self) -> String {
        self.current().wants_digest()
    }

    pub(super) fn released(manifest: manifest::Manifest) -> Result<Self, ManifestError> {
        let wants = manifest.wants.into_iter().map(Want::released);
        Ok(Self {
            id: manifest.id,
            version: manifest.version,
            summary: manifest.summary,
            wants: wants.collect::<Result<_, _>>()?,
            memory_len: manifest.memory_len,
            call_ms: manifest.call_ms,
            clamped: manifest.clamped,
        })
    }

    pub(super) fn current(&self) -> manifest::Manifest {
        manifest::Manifest {
            program: None,
            scratch_len: crate::limits::SCRATCH_MIB_DEFAULT << 20,
            roles: std::collections::BTreeMap::new(),
            commands: std::collections::BTreeSet::new(),
            id: self.id.clone(),
            version: self.version.clone(),
            summary: self.summary.clone(),
            wants: self.wants.iter().map(Want::current).collect(),
            memory_len: self.memory_len,
            call_ms: self.call_ms,
            clamped: self.clamped.clone(),
            keys: std::collections::BTreeMap::new(),
            languages: Vec::new(),
            start: None,
        }
    }
}

#[derive(Clone, Debug)]
pub struct Rights(Permissions);

impl Rights {
    #[must_use]
    pub fn new(manifest: &Manifest, standing: GrantStatus) -> Self {
        Self(Permissions::of(&manifest.current().wants, standing))
    }

    #[must_use]
    pub fn none() -> Self {
        Self(Permissions::none())
    }

    pub fn change(&self, manifest: &Manifest, standing: GrantStatus) {
        self.0
            .copy_from(&Permissions::of(&manifest.current().wants, standing));
    }

    pub fn revoke(&self) {
        self.0.revoke();
    }

    #[must_use]
    pub fn is_revoked(&self) -> bool {
        self.0.is_revoked()
    }

    #[must_use]
    pub fn granted(&self, cap: Cap) -> Vec<Want> {
        let wants = self.0.granted(cap.current());
        wants.into_iter().flat_map(Want::released).collect()
    }

    /// # Errors
    /// No granted permission covers the subject.
    pub fn check(&self, cap: Cap, subject: &str) -> Result<(), Denial> {
        self.0.check(cap.current(), subject)
    }

    /// # Errors
    /// No granted permission covers the program.
    pub fn check_run(&self, program: &Program) -> Result<(), Denial> {
        let (cap, label) = (capability::Cap::Run, program.to_string());
        self.0.check_by(cap, &label, |it| it.covers_run(program))
    }

    #[must_use]
    pub fn endpoints(&self) -> Vec<Endpoint> {
        self.0.endpoints()
    }

    #[must_use]
    pub fn live_endpoints(&self) -> Endpoints {
        self.0.live_endpoints()
    }

    /// # Errors
    /// A required directory cannot be opened.
    pub fn admit(&self, wasi: &mut WasiCtxBuilder, is_filter: bool) -> Result<(), String> {
        self.0.admit(wasi, is_filter)
    }
}

#[derive(Debug)]
pub struct Loader(loader::Loader);

#[derive(Debug)]
#[non_exhaustive]
pub struct Loaded {
    pub manifest: Manifest,
    pub sha256: String,
}

impl Loader {
    /// # Errors
    /// This machine cannot run WebAssembly.
    pub fn new(cache_dir: &Path) -> Result<Self, LoadError> {
        loader::Loader::new(cache_dir).map(Self)
    }

    #[must_use]
    pub const fn engine(&self) -> &wasmtime::Engine {
        self.0.engine()
    }

    #[must_use]
    pub fn permits(&self) -> std::sync::Arc<tokio::sync::Semaphore> {
        self.0.permits()
    }

    /// # Errors
    /// The bytes are not a tool for this version of apex.
    pub fn load(
        &self,
        bytes: &[u8],
        sha256: &str,
        manifest: Manifest,
    ) -> Result<Loaded, LoadError> {
        let sha256 = self.0.load(bytes, sha256, manifest.current())?.sha256;
        Ok(Loaded { manifest, sha256 })
    }
}

#[must_use]
pub fn describe(want: &Want) -> String {
    prompt::describe(&want.current())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::permissions::testing::MANIFEST;

    #[test]
    fn only_the_released_capabilities_are_known() {
        let text = |cap| format!("{MANIFEST}want = [{{ cap = '{cap}', scope = 'buffer:*' }}]");
        let released = Manifest::parse(&text("file.put")).unwrap();
        let current = manifest::Manifest::parse(&text("file.put")).unwrap();
        assert_eq!(released.current(), current);
        assert_eq!(released.wants_caps(), [Cap::Put]);
        let rights = Rights::new(&released, GrantStatus::GrantedDev);
        assert_eq!(rights.granted(Cap::Put), released.wants);
        let unknown = ManifestError::UnknownCap("keys.bind".into());
        assert_eq!(Manifest::parse(&text("keys.bind")), Err(unknown));
    }
}
