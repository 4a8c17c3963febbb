//! The failures of the store.

use std::io;

use rusqlite::{Error, ErrorCode};

use crate::model::ids::VersionId;

pub(crate) type Result<T = ()> = std::result::Result<T, StoreError>;

#[derive(Debug, thiserror::Error)]
pub(crate) enum StoreError {
    #[error("{0}; make room on its disk, or check its permissions")]
    Sqlite(#[from] Error),
    #[error("{0}; make room on its disk, or check its permissions")]
    System(#[from] io::Error),
    #[error("it has format {0}, from a newer apex; upgrade apex, or move the file away")]
    Newer(u32),
    #[error("version {0} is damaged; try another version")]
    Version(VersionId),
}

impl StoreError {
    /// Returns whether the database itself is damaged, so that trying again is useless.
    pub(crate) const fn is_damage(&self) -> bool {
        match self {
            Self::Sqlite(Error::SqliteFailure(error, _)) => matches!(
                error.code,
                ErrorCode::DatabaseCorrupt
                    | ErrorCode::NotADatabase
                    | ErrorCode::ConstraintViolation
                    // A table or a column is missing.
                    | ErrorCode::Unknown
            ),
            Self::Sqlite(error) => matches!(
                error,
                Error::SqlInputError { .. }
                    | Error::InvalidColumnType(..)
                    | Error::FromSqlConversionFailure(..)
                    | Error::IntegralValueOutOfRange(..)
                    | Error::Utf8Error(..)
                    | Error::QueryReturnedNoRows
            ),
            Self::System(_) | Self::Newer(_) | Self::Version(_) => false,
        }
    }
}
