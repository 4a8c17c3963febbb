//! Errors of terminals.

use std::path::PathBuf;
use std::{fmt, io};

/// Why a terminal did not begin, or takes nothing more.
#[derive(Debug)]
pub enum TerminalError {
    /// Its directory is not there, or cannot be entered.
    Directory(PathBuf, io::Error),
    /// The system refused.
    System(io::Error),
    /// The pty could not be made, or the program not be started.
    Start(String),
    /// The program does not read, and enough waits for it.
    Full,
}

impl fmt::Display for TerminalError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Directory(path, error) => write!(
                f,
                "cannot start a terminal in {}: {error}; create the directory or rename the window",
                path.display()
            ),
            Self::System(error) => write!(f, "cannot start a terminal: {error}"),
            Self::Start(words) => write!(f, "cannot start a terminal: {words}"),
            Self::Full => {
                f.write_str("the program does not read its input; run Kill in its tag to stop it")
            }
        }
    }
}

impl std::error::Error for TerminalError {}
