//! Reads and writes the files that hold the user's decisions.

use std::io;
use std::path::{Component, Path, PathBuf};

use apex_replica::protocol::{ErrorCode, ErrorMessage};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::project::{self, ProjectError};
use crate::storage::files::{name_of, path_of, paths};

/// The user's decision about a project, a host or a folder.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TrustStatus {
    Trusted,
    Denied,
    Undecided,
}

/// Why a decision could not be read or recorded.
#[derive(Debug, thiserror::Error)]
pub enum TrustError {
    #[error(transparent)]
    Read(#[from] ProjectError),
    #[error("invalid trust file {0}: {1}; it allows nothing until you fix or remove it")]
    Invalid(PathBuf, String),
    #[error("cannot write {0}: {1}")]
    Write(PathBuf, #[source] io::Error),
    #[error("{0} is not a directory; name a directory of the project")]
    NotDirectory(PathBuf),
    #[error("{0} is not a project; name it explicitly to decide for the files directly in it")]
    NotProject(PathBuf),
    #[error("{0} is neither trusted nor denied; see `apex trust --list`")]
    NotListed(String),
    #[error("{0:?} is not a tool's name; see `apex tools`")]
    NotTool(String),
    #[error("{0} is not trusted; `Trust` changes that")]
    NotTrusted(PathBuf),
    #[error("{0:?} is not a host and a port; write it like api.example.org:443")]
    NotHost(String),
    #[error("{0:?} is not an absolute path")]
    NotAbsolute(String),
    #[error("a wider answer allows {0}; find it with `apex trust --list`, and revoke that")]
    Covered(String),
}

impl From<TrustError> for ErrorMessage {
    fn from(error: TrustError) -> Self {
        let code = match error {
            TrustError::NotDirectory(_) | TrustError::NotListed(_) | TrustError::NotTool(_) => {
                ErrorCode::NotFound
            }
            TrustError::NotHost(_) | TrustError::NotAbsolute(_) => ErrorCode::BadOp,
            TrustError::NotProject(_) | TrustError::NotTrusted(_) | TrustError::Covered(_) => {
                ErrorCode::Denied
            }
            TrustError::Read(_) | TrustError::Invalid(..) | TrustError::Write(..) => {
                ErrorCode::System
            }
        };
        Self::new(code, error.to_string())
    }
}

pub(super) fn read<T: DeserializeOwned>(path: &Path) -> Result<T, TrustError> {
    let text = project::read_config(path)?.unwrap_or_default();
    toml::from_str(&text).map_err(|error| TrustError::Invalid(path.into(), error.message().into()))
}

pub(super) fn write(
    path: &Path,
    header: &str,
    contents: &impl Serialize,
) -> Result<(), TrustError> {
    toml::to_string_pretty(contents)
        .map_err(io::Error::other)
        .and_then(|text| apex_sys::private::replace(path, &[header.as_bytes(), text.as_bytes()]))
        .map_err(|error| TrustError::Write(path.into(), error))
}

/// Removes `.`, `..` and extra slashes. Links stay, so that changing one cannot move a decision.
pub(super) fn normalize(root: &str) -> String {
    let path = path_of(root);
    // Only `..` needs the disk, where an unrelated entry could block every check.
    if path.is_absolute() && path.components().any(|part| part == Component::ParentDir) {
        return paths::normalize(root).unwrap_or_else(|_| root.into());
    }
    name_of(&path.components().collect::<PathBuf>())
}
