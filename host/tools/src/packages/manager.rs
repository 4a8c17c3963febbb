//! The `apex tool` commands that change the installed tools or their grants.
//!
//! They only write files. Most return the lines to show to the user.

use std::path::{Path, PathBuf};

use apex_daemon::trust;
use apex_replica::protocol::{ErrorCode, ErrorMessage};

use super::grant_history::{self, Granted};
use super::install::{InstallError, Installed};
use super::package::Package;
use super::request::{self, Request};
use crate::permissions::grants::{Applicant as _, Extent, GrantStatus, Grants, GrantsError};
use crate::permissions::prompt;

type Result<T = Vec<String>> = std::result::Result<T, ErrorMessage>;

pub(crate) struct PackageManager {
    /// The user's plugin directory.
    pub(crate) directory: Option<PathBuf>,
    pub(crate) grants_path: PathBuf,
}

impl PackageManager {
    /// Installs a file. A relative path starts in the plugin directory, which has the examples.
    pub(crate) fn install(&self, from: &Path) -> Result {
        let (mut installed, mut grants) = (self.installed()?, self.grants()?);
        let before = installed.pins().to_vec();
        let (pin, package) =
            installed.copy(&self.directory.clone().unwrap_or_default().join(from))?;
        let name = &pin.name;
        let path = installed.path_of(name);
        if !before
            .iter()
            .any(|old| old.name == *name && old.from == pin.from)
        {
            grants.revoke_dev(&path)?;
        }
        if !before
            .iter()
            .any(|old| old.name == *name && old.id == pin.id)
        {
            self.forget_projects(&path)?;
        }
        let version = pin.version.as_deref().unwrap_or("without a manifest");
        let heading = format!("installed {name} {version}, sha256 {}", pin.sha256);
        let Some(package) = package else {
            return Ok(vec![heading]);
        };
        let mut lines = vec![heading];
        lines.extend(Request::new(&package, &path, &self.grants_path, None).lines());
        if grants.status(&path, &package).is_granted() {
            lines.push("granted before".into());
        } else if !package.manifest.wants.is_empty() || !package.manifest.data.is_empty() {
            lines.push(format!("`apex tool grant {name}` lets it run"));
        }
        Ok(lines)
    }

    pub(crate) fn remove(&self, name: &str) -> Result {
        let (pin, path) = self.installed()?.remove(name)?;
        if let Some(id) = &pin.id {
            self.grants()?.revoke(id, &path)?;
        }
        self.forget_projects(&path)?;
        Ok(vec![format!("removed {name} and its grants")])
    }

    /// Links a component into the plugin directory, and returns the link's path.
    pub(crate) fn link(&self, component: &Path) -> Result<PathBuf> {
        Ok(self.installed()?.link(component)?)
    }

    pub(crate) fn grant(&self, path: &Path, package: &Package, extent: Extent) -> Result {
        self.grants()?.record(package, extent)?;
        let Package {
            manifest, sha256, ..
        } = package;
        let history = Granted::new(manifest, request::origin(package, path));
        if let Err(error) = grant_history::record(&self.grants_path, &manifest.id, history) {
            tracing::warn!("cannot write the history of grants: {error}");
        }
        let name = path.file_stem().unwrap_or_default().display();
        let release = prompt::release(&manifest.id, &manifest.version);
        let heading = format!("granted to {name}: {release}, sha256 {sha256}");
        let requested = manifest.wants.iter();
        let granted = requested.filter(|it| extent == Extent::All || !it.is_optional);
        Ok(manifest.list(heading, granted))
    }

    /// Stores an answer that the user has given before.
    pub(crate) fn restore(&self, package: &Package, answer: Extent) -> Result<()> {
        Ok(self.grants()?.record(package, answer)?)
    }

    pub(crate) fn grant_dev(&self, path: &Path) -> Result<()> {
        Ok(self.grants()?.grant_dev(path)?)
    }

    /// Denies the optional permissions if the user granted only the required ones, and otherwise
    /// all. Returns what remains granted.
    pub(crate) fn deny(
        &self,
        path: &Path,
        package: &Package,
        status: GrantStatus,
    ) -> Result<Extent> {
        let mut grants = self.grants()?;
        let is_partial = matches!(
            status,
            GrantStatus::Answered(Extent::Needed | Extent::Least)
        );
        let extent = if is_partial && grants.has_answer(&package.manifest.id) {
            Extent::Least
        } else {
            Extent::None
        };
        if status == GrantStatus::GrantedDev {
            // A development grant would override the denial.
            grants.revoke(&package.manifest.id, path)?;
        }
        grants.record(package, extent)?;
        Ok(extent)
    }

    pub(crate) fn revoke(&self, path: &Path, package: &Package) -> Result<()> {
        let mut grants = self.grants()?;
        grants.revoke(&package.manifest.id, path)?;
        // Without any answer, the default would grant it again.
        if package.default_extent().is_some() {
            grants.record(package, Extent::None)?;
        }
        self.forget_projects(path)
    }

    /// Forgets where a tool may access files, so that no other tool of its name inherits that.
    pub(crate) fn forget_projects(&self, path: &Path) -> Result<()> {
        let name = path.file_stem().unwrap_or_default().to_string_lossy();
        Ok(trust::forget_tool(&self.grants_path, &name)?)
    }

    fn installed(&self) -> Result<Installed> {
        let missing = || ErrorMessage::new(ErrorCode::Denied, "this apexd has no plugin directory");
        Ok(Installed::read(
            self.directory.as_ref().ok_or_else(missing)?,
        )?)
    }

    fn grants(&self) -> Result<Grants> {
        Ok(Grants::read(&self.grants_path)?)
    }
}

impl From<InstallError> for ErrorMessage {
    fn from(error: InstallError) -> Self {
        Self::new(ErrorCode::Denied, error.to_string())
    }
}

impl From<GrantsError> for ErrorMessage {
    fn from(error: GrantsError) -> Self {
        Self::new(ErrorCode::System, error.to_string())
    }
}
