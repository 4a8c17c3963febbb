//! Converts ids, authors and records to the values of columns, and back.

use rusqlite::types::{Assign, FromSql, FromSqlResult, ToSql, ValueRef};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::model::author::Author;
use crate::model::ids::{FileId, OperationId, SnapshotId, TreeId, VersionId};

macro_rules! id_columns {
    ($($name:ident),*) => {$(
        impl ToSql for $name {
            fn to_sql(&self, target: Assign<'_>) -> rusqlite::Result<()> {
                // An id from a request may be too large for SQLite. It then matches no row.
                self.raw().cast_signed().to_sql(target)
            }
        }

        impl FromSql for $name {
            fn column_result(value: ValueRef<'_>) -> FromSqlResult<Self> {
                u64::column_result(value).map(Self::new)
            }
        }
    )*};
}

id_columns!(FileId, OperationId, SnapshotId, TreeId, VersionId);

impl ToSql for Author {
    fn to_sql(&self, target: Assign<'_>) -> rusqlite::Result<()> {
        self.to_string().to_sql(target)
    }
}

impl FromSql for Author {
    fn column_result(value: ValueRef<'_>) -> FromSqlResult<Self> {
        String::column_result(value).map(Self::from)
    }
}

pub(super) fn encode(value: &impl Serialize) -> Vec<u8> {
    postcard::to_vec(value).expect("a record always encodes")
}

/// Returns none if the bytes are damaged.
pub(super) fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Option<T> {
    postcard::from_bytes(bytes).ok()
}
