//! Why a theme cannot be loaded.

use std::io;

/// The most themes in one chain of `inherits`.
pub(super) const CHAIN_COUNT_MAX: usize = 8;

/// Why a theme cannot be loaded. `file` is the end of the file's path.
#[derive(Debug, thiserror::Error)]
pub enum ThemeError {
    #[error("no theme {name:?}; did you mean {nearest}? Theme lists them all")]
    Unknown { name: String, nearest: String },
    #[error("cannot read {file}: {cause}")]
    Read { file: String, cause: io::Error },
    #[error("{file}:{line}: {cause}")]
    Invalid {
        file: String,
        line: usize,
        cause: String,
    },
    #[error("{file}: `inherits` forms a loop or a chain of over {CHAIN_COUNT_MAX} themes")]
    Chain { file: String },
}
