//! The version that an update has replaced, which is kept until the new one has run.
//!
//! It is installed in a subdirectory. Further updates leave it there, so it is always the last
//! version that is known to start.

use std::fs;
use std::path::Path;

use super::{InstallError, Installed, Pin, is_script};

pub(super) const DIRECTORY: &str = ".previous";

/// How the first run of an installed version has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Trial {
    Passed,
    Failed,
}

/// Returns the hash of the version to go back to, if the installed tool at `path` fails.
pub(crate) fn sha256_before(path: &Path, sha256: &str) -> Option<String> {
    let dir = path.parent().filter(|dir| dir.join(DIRECTORY).exists())?;
    let installed = Installed::read(dir).ok()?;
    let name = &installed.pin_at(path, sha256)?.name;
    Some(installed.previous().ok()?.pin_of(name)?.sha256.clone())
}

/// Deletes or restores the previous version of the tool at `path`, unless that has changed again.
pub(crate) fn conclude(path: &Path, sha256: &str, trial: Trial) -> Result<(), InstallError> {
    let dir = path.parent().unwrap_or(path);
    let _lock = Installed::lock_directory(dir)?;
    let mut installed = Installed::read(dir)?;
    let Some(name) = installed.pin_at(path, sha256).map(|pin| pin.name.clone()) else {
        return Ok(());
    };
    if trial == Trial::Failed {
        installed.previous()?.copy_to(&name, &mut installed)?;
    }
    installed.drop_previous(&name)
}

impl Installed {
    /// Keeps the installed copy of a tool before `new` replaces it.
    pub(super) fn keep_previous(&self, new: &Pin) -> Result<(), InstallError> {
        let is_replaced = |old: &Pin| !old.sha256.is_empty() && old.sha256 != new.sha256;
        let path = self.path_of(&new.name);
        if !self.pin_of(&new.name).is_some_and(is_replaced) || !path.exists() {
            return Ok(());
        }
        self.check_replaceable(&path)?;
        let mut previous = self.previous()?;
        match previous.pin_of(&new.name) {
            Some(kept) if kept.sha256 == new.sha256 => self.drop_previous(&new.name),
            Some(_) => Ok(()),
            None => self.copy_to(&new.name, &mut previous),
        }
    }

    pub(super) fn drop_previous(&self, name: &str) -> Result<(), InstallError> {
        let mut previous = self.previous()?;
        if previous.pin_of(name).is_none() {
            return Ok(());
        }
        previous.remove(name)?;
        if previous.pins().is_empty() {
            fs::remove_dir_all(&previous.dir).map_err(InstallError::io(&previous.dir))?;
        }
        Ok(())
    }

    fn previous(&self) -> Result<Self, InstallError> {
        Self::read(&self.dir.join(DIRECTORY))
    }

    fn pin_of(&self, name: &str) -> Option<&Pin> {
        self.pins().iter().find(|pin| pin.name == name)
    }

    fn pin_at(&self, path: &Path, sha256: &str) -> Option<&Pin> {
        let pin = self.pin_of(path.file_stem()?.to_str()?)?;
        (pin.sha256 == sha256).then_some(pin)
    }

    fn copy_to(&self, name: &str, other: &mut Self) -> Result<(), InstallError> {
        let Some(pin) = self.pin_of(name) else {
            return Ok(());
        };
        let path = self.path_of(name);
        let bytes = fs::read(&path).map_err(InstallError::io(&path))?;
        let manifest = fs::read_to_string(path.with_extension("toml")).ok();
        let manifest = manifest.filter(|_| !is_script(&path));
        other.replace(pin.clone(), &bytes, manifest.as_deref())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::TempDir;

    #[test]
    fn a_failure_restores_the_last_version_that_has_passed() {
        let home = TempDir::new();
        let (from, dir) = (home.path().join("x.js"), home.path().join("plugins"));
        let path = dir.join("x.js");
        let install = |version: u32| {
            let script = format!("// apex-tool\n// summary = '{version}'");
            fs::write(&from, script).unwrap();
            Installed::read(&dir).unwrap().copy(&from).unwrap().0
        };
        install(1);
        let good = install(2);
        conclude(&path, &good.sha256, Trial::Passed).unwrap();
        assert!(!dir.join(DIRECTORY).exists());

        let (untried, bad) = (install(3), install(4));
        assert_eq!(sha256_before(&path, &bad.sha256), Some(good.sha256.clone()));
        conclude(&path, &untried.sha256, Trial::Failed).unwrap();
        assert!(fs::read_to_string(&path).unwrap().ends_with("'4'"));
        conclude(&path, &bad.sha256, Trial::Failed).unwrap();
        assert!(fs::read_to_string(&path).unwrap().ends_with("'2'"));
        assert_eq!(sha256_before(&path, &good.sha256), None);
        assert_eq!(Installed::read(&dir).unwrap().pins(), [good]);
    }
}
