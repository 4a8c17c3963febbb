//! The user's answers to permission requests, stored in `grants.toml`.
//!
//! A grant applies to one id, component hash and set of permissions, so a replaced file inherits
//! nothing. A development grant applies to a path instead, so that a tool can be rebuilt without
//! asking again. A new version of a bundled tool inherits the latest answer for its id, unless it
//! requires more.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Mutex;

use apex_daemon::lock::lock;
use serde::{Deserialize, Serialize};

/// Longest grants file that is read, in bytes.
const FILE_LEN_MAX: u64 = 4 << 20;

/// One version of a tool that requests permissions.
pub(crate) trait Applicant {
    fn key(&self) -> GrantKey;

    /// Returns what an answer for an earlier version, with this hash of its permissions, means for
    /// this one, if it still applies.
    fn inherit(&self, earlier_permissions: &str, answer: Extent) -> Option<Extent>;

    /// Returns what it is granted before the user has answered, if anything.
    fn default_extent(&self) -> Option<Extent>;
}

/// What an answer applies to.
#[derive(PartialEq, Eq)]
pub(crate) struct GrantKey {
    pub(crate) id: String,
    /// The hash of the component.
    pub(crate) sha256: String,
    /// The hash of the requested permissions.
    pub(crate) wants: String,
}

/// The contents of `grants.toml`.
#[derive(Debug)]
pub struct Grants {
    path: PathBuf,
    file: File,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    #[serde(default, rename = "grant", skip_serializing_if = "Vec::is_empty")]
    grants: Vec<Grant>,
    #[serde(default, rename = "dev", skip_serializing_if = "Vec::is_empty")]
    devs: Vec<Dev>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Grant {
    id: String,
    sha256: String,
    wants: String,
    #[serde(default, skip_serializing_if = "Extent::is_all")]
    extent: Extent,
}

impl Grant {
    fn matches(&self, key: &GrantKey) -> bool {
        self.id == key.id && self.sha256 == key.sha256 && self.wants == key.wants
    }
}

/// Which of the requested permissions the user granted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Extent {
    /// All of them.
    #[default]
    All,
    /// The required ones. The optional ones are unanswered.
    Needed,
    /// The required ones. The optional ones are denied.
    Least,
    /// The tool is denied.
    None,
}

impl Extent {
    #[expect(clippy::trivially_copy_pass_by_ref, reason = "serde calls it so")]
    const fn is_all(&self) -> bool {
        matches!(self, Self::All)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Dev {
    path: PathBuf,
}

/// Whether the user has granted a version of a tool.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum GrantStatus {
    /// Answered by hash.
    Answered(Extent),
    /// Granted by path.
    GrantedDev,
    /// Only another component or set of permissions with this id was granted.
    Changed,
    /// Nothing was granted.
    Unknown,
}

impl GrantStatus {
    /// Returns whether the component may run.
    #[must_use]
    pub(crate) const fn is_granted(self) -> bool {
        match self {
            Self::Answered(extent) => !matches!(extent, Extent::None),
            Self::GrantedDev => true,
            Self::Changed | Self::Unknown => false,
        }
    }

    /// Returns whether the user still has to answer.
    #[must_use]
    pub(crate) const fn is_open(self) -> bool {
        matches!(
            self,
            Self::Answered(Extent::Needed) | Self::Changed | Self::Unknown
        )
    }
}

/// A failure to read or write the grants.
#[derive(Debug, thiserror::Error)]
pub enum GrantsError {
    /// The file cannot be read or written.
    #[error("{}: {source}", path.display())]
    Io {
        /// The grants file.
        path: PathBuf,
        /// The system's error.
        source: io::Error,
    },
    /// The file is invalid.
    #[error(
        "invalid grants file {}: {message}; all grants are disabled until you fix or remove it",
        path.display()
    )]
    Toml {
        /// The grants file.
        path: PathBuf,
        /// The parser's error.
        message: String,
    },
}

impl Grants {
    /// Returns the grants in a file; none when it does not exist.
    ///
    /// # Errors
    /// When it cannot be read or is invalid.
    pub fn read(path: &Path) -> Result<Self, GrantsError> {
        Ok(Self {
            path: path.to_owned(),
            file: read(path)?,
        })
    }

    /// Returns empty grants, without reading the file.
    #[must_use]
    pub fn none(path: &Path) -> Self {
        Self {
            path: path.to_owned(),
            file: File::default(),
        }
    }

    pub(crate) fn status(&self, path: &Path, tool: &impl Applicant) -> GrantStatus {
        let key = tool.key();
        let of_id = || self.file.grants.iter().filter(|grant| grant.id == key.id);
        let is_dev = self.is_dev(path);
        let exact = of_id().find(|grant| grant.matches(&key));
        let answer = exact.map(|grant| grant.extent).or_else(|| {
            let latest = of_id().next_back().filter(|_| !is_dev)?;
            tool.inherit(&latest.wants, latest.extent)
        });
        match answer {
            None | Some(Extent::None) if is_dev => GrantStatus::GrantedDev,
            Some(extent) => GrantStatus::Answered(extent),
            None if of_id().any(|grant| grant.extent != Extent::None) => GrantStatus::Changed,
            None if self.has_answer(&key.id) => GrantStatus::Unknown,
            None => tool
                .default_extent()
                .map_or(GrantStatus::Unknown, GrantStatus::Answered),
        }
    }

    /// Returns whether the user has answered for any version of a tool.
    pub(crate) fn has_answer(&self, id: &str) -> bool {
        self.file.grants.iter().any(|grant| grant.id == id)
    }

    /// Returns the digest of the permissions that were last granted to an id, and the answer.
    pub(crate) fn latest(&self, id: &str) -> Option<(&str, Extent)> {
        let mut grants = self.file.grants.iter();
        let grant = grants.rfind(|grant| grant.id == id && grant.extent != Extent::None)?;
        Some((&grant.wants, grant.extent))
    }

    /// Returns the digest of an earlier version's permissions, if the user granted them all and has
    /// yet to answer for the optional ones that this version adds.
    pub(crate) fn outgrown(&self, path: &Path, tool: &impl Applicant) -> Option<&str> {
        let key = tool.key();
        let (digest, answer) = self.latest(&key.id)?;
        let is_answered = self.file.grants.iter().any(|grant| grant.matches(&key));
        let is_partial = || self.status(path, tool) == GrantStatus::Answered(Extent::Needed);
        (answer == Extent::All && !is_answered && is_partial()).then_some(digest)
    }

    fn is_dev(&self, path: &Path) -> bool {
        self.file.devs.iter().any(|dev| is_same(&dev.path, path))
    }

    /// Stores the user's answer in place of an earlier one for the same version.
    pub(crate) fn record(
        &mut self,
        tool: &impl Applicant,
        extent: Extent,
    ) -> Result<(), GrantsError> {
        let key = tool.key();
        self.change(|file| {
            file.grants.retain(|old| !old.matches(&key));
            let GrantKey { id, sha256, wants } = key;
            file.grants.push(Grant {
                id,
                sha256,
                wants,
                extent,
            });
        })
    }

    /// Grants any component at a path.
    ///
    /// # Errors
    /// When the file cannot be read or written; nothing is granted then.
    pub fn grant_dev(&mut self, path: &Path) -> Result<(), GrantsError> {
        let dev = Dev {
            path: path.to_owned(),
        };
        self.change(|file| {
            if !file.devs.contains(&dev) {
                file.devs.push(dev);
            }
        })
    }

    /// Removes all grants of an id and those of a path.
    ///
    /// # Errors
    /// When the file cannot be read or written; nothing changes then.
    pub fn revoke(&mut self, id: &str, path: &Path) -> Result<(), GrantsError> {
        self.change(|file| {
            file.grants.retain(|grant| grant.id != id);
            file.devs.retain(|dev| !is_same(&dev.path, path));
        })
    }

    /// Withdraws a path's development grant, so another tool installed there cannot inherit it.
    pub(crate) fn revoke_dev(&mut self, path: &Path) -> Result<(), GrantsError> {
        if !self.is_dev(path) {
            return Ok(());
        }
        self.change(|file| file.devs.retain(|dev| !is_same(&dev.path, path)))
    }

    /// Reads the file again before changing it, to preserve edits made by hand.
    fn change(&mut self, change: impl FnOnce(&mut File)) -> Result<(), GrantsError> {
        let mut file = read(&self.path)?;
        change(&mut file);
        write(&self.path, &file)?;
        self.file = file;
        Ok(())
    }
}

/// Returns whether two paths lead to one file, literally or through links.
pub(crate) fn is_same(a: &Path, b: &Path) -> bool {
    let real = |path: &Path| fs::canonicalize(path).ok();
    a == b || real(a).is_some_and(|real_a| real(b) == Some(real_a))
}

fn read(path: &Path) -> Result<File, GrantsError> {
    let io = |source| GrantsError::Io {
        path: path.to_owned(),
        source,
    };
    match fs::metadata(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(File::default()),
        Err(error) => return Err(io(error)),
        Ok(metadata) if metadata.len() > FILE_LEN_MAX => {
            return Err(io(io::Error::other("the grants file is larger than 4 MiB")));
        }
        Ok(_) => {}
    }
    let text = fs::read_to_string(path).map_err(io)?;
    parse(text).map_err(|error| GrantsError::Toml {
        path: path.to_owned(),
        message: error.message().to_owned(),
    })
}

/// Remembers the latest result. A start reads the file once for each tool, and it has a table for
/// each, so parsing it every time would take quadratic time.
fn parse(text: String) -> Result<File, toml::de::Error> {
    static LATEST: Mutex<Option<(String, File)>> = Mutex::new(None);

    let mut latest = lock(&LATEST);
    if let Some((known, file)) = &*latest
        && *known == text
    {
        return Ok(file.clone());
    }

    let file: File = toml::from_str(&text)?;
    *latest = Some((text, file.clone()));
    Ok(file)
}

/// Writes the file for its user alone, whole or not at all.
fn write(path: &Path, file: &File) -> Result<(), GrantsError> {
    let io = |source| GrantsError::Io {
        path: path.to_owned(),
        source,
    };
    let text = toml::to_string(file).map_err(|error| GrantsError::Toml {
        path: path.to_owned(),
        message: error.to_string(),
    })?;
    let head = "# What the user granted to tools. Written by apex; see `apex tool grant`.\n\n";
    apex_sys::private::replace(path, &[head.as_bytes(), text.as_bytes()]).map_err(io)
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt as _;

    use super::*;
    use crate::packages::package::Package;
    use crate::testing::TempDir;

    fn package(scope: &str, sha256: &str) -> Package {
        let manifest = format!(
            "id = 'org.apex.t'\nversion = '1'\nsummary = 's'\n\
             [[want]]\ncap = 'shard.propose'\nscope = '{scope}'\n"
        );
        Package::new(sha256.into(), manifest).unwrap()
    }

    #[test]
    fn a_grant_is_bound_to_bytes_and_permissions_and_survives_a_restart() {
        let dir = TempDir::new();
        let file = dir.path().join("config/grants.toml");
        let tool = Path::new("/plugins/t.wasm");
        let asked = |sha256| package("buffer:/a/*", sha256);
        let mut grants = Grants::read(&file).unwrap();
        assert_eq!(grants.status(tool, &asked("aa")), GrantStatus::Unknown);
        grants.record(&asked("aa"), Extent::All).unwrap();
        let grants = Grants::read(&file).unwrap();
        assert_eq!(
            grants.status(tool, &asked("aa")),
            GrantStatus::Answered(Extent::All)
        );
        assert_eq!(grants.status(tool, &asked("bb")), GrantStatus::Changed);
        assert_eq!(
            grants.status(tool, &package("buffer:*", "aa")),
            GrantStatus::Changed
        );
        assert_eq!(
            fs::metadata(&file).unwrap().permissions().mode() & 0o777,
            0o600
        );
    }

    #[test]
    fn a_development_grant_is_bound_to_a_path() {
        let dir = TempDir::new();
        let mut grants = Grants::read(&dir.path().join("grants.toml")).unwrap();
        let tool = Path::new("/work/t.wasm");
        grants.grant_dev(tool).unwrap();
        let asked = |sha256| package("buffer:*", sha256);
        assert_eq!(grants.status(tool, &asked("any")), GrantStatus::GrantedDev);
        assert_eq!(
            grants.status(Path::new("/x/t.wasm"), &asked("any")),
            GrantStatus::Unknown
        );
        grants.revoke("org.apex.t", tool).unwrap();
        assert_eq!(grants.status(tool, &asked("any")), GrantStatus::Unknown);
    }

    #[test]
    fn a_broken_file_grants_nothing_and_is_not_overwritten() {
        let dir = TempDir::new();
        let file = dir.path().join("grants.toml");
        let mut grants = Grants::none(&file);
        fs::write(&file, "not = [toml").unwrap();
        assert!(matches!(Grants::read(&file), Err(GrantsError::Toml { .. })));
        let asked = |sha256| package("buffer:*", sha256);
        assert!(grants.record(&asked("aa"), Extent::All).is_err());
        assert_eq!(fs::read_to_string(&file).unwrap(), "not = [toml");
        assert_eq!(
            grants.status(Path::new("/t.wasm"), &package("buffer:*", "aa")),
            GrantStatus::Unknown
        );
    }

    #[test]
    fn a_denied_tool_is_asked_about_again_when_it_is_another() {
        let dir = TempDir::new();
        let mut grants = Grants::read(&dir.path().join("grants.toml")).unwrap();
        let tool = Path::new("/t.wasm");
        let asked = |sha256| package("buffer:*", sha256);
        grants.record(&asked("aa"), Extent::All).unwrap();
        grants.record(&asked("aa"), Extent::None).unwrap();
        let denied = grants.status(tool, &asked("aa"));
        assert!(!denied.is_granted() && !denied.is_open());
        assert_eq!(grants.status(tool, &asked("bb")), GrantStatus::Unknown);
    }
}
