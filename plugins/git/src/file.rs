//! Locates a buffer's file and runs git beside it.

use apex_sdk::{BufferInfo, Error, Result};

use crate::path::Path;
use crate::program::{self, Program};
use crate::repository::Repository;

const CHAR_COUNT_MAX: u64 = 2_000_000;

/// A file, with symbolic links resolved.
#[derive(Clone, PartialEq, Eq)]
pub struct File {
    pub directory: String,
    pub name: String,
    /// The path from the project root.
    pub relative: String,
    /// The work tree, and the path from there.
    pub repository: Repository,
    pub path: Path,
    /// The encoding of the buffer, unless it is UTF-8.
    pub encoding: Option<String>,
}

impl File {
    /// Locates a file that can be compared.
    pub fn of(buffer: &BufferInfo) -> Result<Self> {
        check_size(buffer)?;
        if buffer.is_lossy() {
            return Err(Error::failed(
                "only UTF-8 files can be compared, unless Encoding and git both know the encoding",
            ));
        }
        Self::locate(buffer)
    }

    pub fn locate(buffer: &BufferInfo) -> Result<Self> {
        let settings = buffer.settings()?;
        let no_file = || Error::failed("this window does not show a file of a project");
        let path = settings.get("project.file").filter(|_| buffer.is_file());
        let path = path.ok_or_else(no_file)?;
        let below = |key: &str| {
            let root = settings.get(key)?;
            Some((
                root.clone(),
                path.strip_prefix(root)?.trim_start_matches('/'),
            ))
        };
        let (directory, name) = path.rsplit_once('/').ok_or_else(no_file)?;
        let (_, relative) = below("project.root").ok_or_else(no_file)?;
        // Starting git would ask the user for trust, with nothing to gain.
        let (work_tree, tracked) = below("project.git")
            .ok_or_else(|| Error::failed("this file is not in a git repository"))?;
        Ok(Self {
            directory: format!("{directory}/"),
            name: name.into(),
            relative: relative.into(),
            repository: Repository { root: work_tree },
            path: tracked.into(),
            encoding: settings.get("encoding").cloned(),
        })
    }

    /// Prepares git in the file's directory.
    pub fn git(&self, options: &str) -> Program {
        program::git(options, &self.directory)
    }
}

/// Reads a buffer unless it is too large to compare.
pub fn read(buffer: &BufferInfo) -> Result<String> {
    check_size(buffer)?;
    buffer.text()
}

pub fn check_size(buffer: &BufferInfo) -> Result {
    if buffer.length > CHAR_COUNT_MAX {
        return Err(Error::failed(format!(
            "files of more than {CHAR_COUNT_MAX} characters are not compared"
        )));
    }
    Ok(())
}
