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
    /// The encoding of the buffer, unless it is UTF-8.
    pub encoding: Option<String>,
}

impl File {
    pub fn of(buffer: &BufferInfo) -> Result<Self> {
        check_size(buffer)?;
        let settings = buffer.settings()?;
        if buffer.is_lossy() {
            return Err(Error::failed(
                "only UTF-8 files can be compared, unless Encoding and git both know the encoding",
            ));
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
                encoding: settings.get("encoding").cloned(),
            })
        };
        let file = locate()
            .ok_or_else(|| Error::failed("this window does not show a file of a project"))?;
        // Starting git would ask the user for trust, with nothing to gain.
        if !settings.contains_key("project.git") {
            return Err(Error::failed("this file is not in a git repository"));
        }
        Ok(file)
    }

    /// Runs a command line from [`argv`] in the file's directory.
    pub fn git<T>(&self, jobs: &mut Jobs<T>, argv: &[String], input: &[u8], purpose: T) -> Result {
        let argv: Vec<&str> = argv.iter().map(String::as_str).collect();
        jobs.start(&argv, &self.directory, input, purpose)
    }
}

/// Returns a git command with space-separated `options`, and `arguments` that may contain anything.
pub fn argv(options: &str, arguments: &[&str]) -> Vec<String> {
    let words = ["git"].into_iter().chain(options.split(' '));
    words
        .chain(arguments.iter().copied())
        .map(String::from)
        .collect()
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
