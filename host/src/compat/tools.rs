//! The released paths and names of the tool host.

use std::path::Path;

use crate::tools::packages::install::{InstallError, Installed, Pin};
use crate::tools::packages::manifest::Manifest;
use crate::tools::packages::package::Package;
pub use crate::tools::packages::{cache, install, watch};
use crate::tools::permissions::capability::Cap;
use crate::tools::permissions::grants::{Extent, GrantStatus, Grants, GrantsError};
use crate::tools::permissions::live::{Denial, Permissions};
pub use crate::tools::permissions::{follow, programs, prompt};
pub use crate::tools::runtime::{check, clock, engine, events, guest, loader, replica};

#[doc(hidden)]
pub mod filter {
    pub use crate::tools::packages::filters::*;
    pub use crate::tools::runtime::filter::run;
}

#[doc(hidden)]
pub mod grants {
    pub use crate::tools::permissions::grants::{
        Extent, GrantStatus as Standing, Grants, GrantsError,
    };
    pub use crate::tools::permissions::live::{Denial, Permissions as Rights};
}

#[doc(hidden)]
pub mod manifest {
    pub use crate::tools::hash::{digest, hex};
    pub use crate::tools::packages::manifest::*;
    pub use crate::tools::permissions::capability::{Cap, HERE, Permission as Want};
}

#[doc(hidden)]
pub mod rehearsal {
    pub use crate::tools::runtime::dry_run::run as rehearse;
}

#[doc(hidden)]
pub mod share {
    pub use crate::tools::packages::share::Arguments;
    pub use crate::tools::runtime::check::share as run;
}

fn package(manifest: &Manifest, sha256: &str) -> Package {
    Package {
        sha256: sha256.into(),
        manifest: manifest.clone(),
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
impl Permissions {
    #[must_use]
    pub fn new(manifest: &Manifest, standing: GrantStatus) -> Self {
        Self::of(&manifest.wants, standing)
    }

    pub fn change(&self, manifest: &Manifest, standing: GrantStatus) {
        self.set(&manifest.wants, standing);
    }

    pub fn check_run(&self, program: &programs::Program) -> Result<(), Denial> {
        self.check_by(Cap::Run, &program.to_string(), |it| it.covers_run(program))
    }
}

#[doc(hidden)]
impl Installed {
    pub fn install(&mut self, from: &Path) -> Result<(Pin, Option<Manifest>), InstallError> {
        let (pin, package) = self.copy(from)?;
        Ok((pin, package.map(|package| package.manifest)))
    }
}
