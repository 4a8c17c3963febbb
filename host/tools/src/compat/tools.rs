//! The released paths and names of the tool host.

use std::path::Path;

use super::manifest::Manifest;
use crate::packages::install::{InstallError, Installed, Pin};
use crate::packages::package::Package;
pub use crate::packages::{cache, install, watch};
use crate::permissions::grants::{Extent, GrantStatus, Grants, GrantsError};
pub use crate::permissions::{follow, programs};
pub use crate::runtime::{check, clock, engine, events, guest, replica};

#[doc(hidden)]
pub mod filter {
    pub use crate::packages::filters::*;
    pub use crate::runtime::filter::run;
}

#[doc(hidden)]
pub mod grants {
    pub use crate::compat::manifest::Rights;
    pub use crate::permissions::grants::{Extent, GrantStatus as Standing, Grants, GrantsError};
    pub use crate::permissions::live::Denial;
}

#[doc(hidden)]
pub mod loader {
    pub use crate::compat::manifest::{Loaded, Loader};
    pub use crate::runtime::loader::LoadError;
}

#[doc(hidden)]
pub mod manifest {
    pub use crate::compat::manifest::{Cap, Manifest, Want};
    pub use crate::hash::{digest, hex};
    pub use crate::packages::manifest::ManifestError;
    pub use crate::permissions::capability::HERE;
}

#[doc(hidden)]
pub mod prompt {
    pub use crate::compat::manifest::describe;
}

#[doc(hidden)]
pub mod rehearsal {
    pub use crate::runtime::dry_run::run as rehearse;
}

#[doc(hidden)]
pub mod share {
    pub use crate::packages::share::Arguments;
    pub use crate::runtime::check::share as run;
}

fn package(manifest: &Manifest, sha256: &str) -> Package {
    Package {
        sha256: sha256.into(),
        manifest: manifest.current(),
        manifest_text: String::new(),
    }
}

#[doc(hidden)]
impl Grants {
    #[must_use]
    pub fn standing(&self, path: &Path, manifest: &Manifest, sha256: &str) -> GrantStatus {
        self.status(path, &package(manifest, sha256))
    }

    pub fn answer(
        &mut self,
        (manifest, sha256): (&Manifest, &str),
        extent: Extent,
    ) -> Result<(), GrantsError> {
        self.record(&package(manifest, sha256), extent)
    }
}

#[doc(hidden)]
impl Installed {
    pub fn install(&mut self, from: &Path) -> Result<(Pin, Option<Manifest>), InstallError> {
        let (pin, package) = self.copy(from)?;
        let manifest = package.map(|package| Manifest::released(package.manifest));
        let manifest = manifest.transpose().map_err(|error| InstallError::NoTool {
            path: from.to_owned(),
            why: error.to_string(),
        })?;
        Ok((pin, manifest))
    }
}
