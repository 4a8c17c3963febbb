//! Locates a buffer's file and runs git beside it.

use apex_sdk::{BufferInfo, Error, Jobs, Result};

const CHAR_COUNT_MAX: u64 = 2_000_000;

/// A file, with symbolic links resolved.
#[derive(Clone, PartialEq, Eq)]
pub struct File {
    directory: String,
    pub name: String,
    /// The project root, and the path from there.
    pub root: String,
    pub relative: String,
}

impl File {
    pub fn of(buffer: &BufferInfo) -> Result<Self> {
        check_size(buffer)?;
        let settings = buffer.settings()?;
        if buffer.is_lossy() || settings.contains_key("encoding") {
            return Err(Error::failed("only UTF-8 files can be compared"));
        }
        let locate = || {
            let path = settings.get("project.file").filter(|_| buffer.is_file())?;
            let (directory, name) = path.rsplit_once('/')?;
            let root = settings.get("project.root")?.clone();
            let relative = path.strip_prefix(&root)?.trim_start_matches('/').into();
            Some(Self {
                directory: format!("{directory}/"),
                name: name.into(),
                root,
                relative,
            })
        };
        locate().ok_or_else(|| Error::failed("this window does not show a file of a project"))
    }

    /// Runs git with space-separated `options` and one more argument, which may contain anything.
    pub fn git<T>(
        &self,
        jobs: &mut Jobs<T>,
        options: &str,
        last: &str,
        input: &str,
        purpose: T,
    ) -> Result {
        let argv: Vec<&str> = ["git"]
            .into_iter()
            .chain(options.split(' '))
            .chain([last])
            .collect();
        jobs.start(&argv, &self.directory, input.as_bytes(), purpose)
    }
}

/// Reads a buffer unless it is too large to compare.
pub fn read(buffer: &BufferInfo) -> Result<String> {
    check_size(buffer)?;
    buffer.text()
}

fn check_size(buffer: &BufferInfo) -> Result {
    if buffer.length > CHAR_COUNT_MAX {
        return Err(Error::failed(format!(
            "files of more than {CHAR_COUNT_MAX} characters are not compared"
        )));
    }
    Ok(())
}
