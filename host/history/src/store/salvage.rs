//! Fills a new database with everything that can be read from a damaged one.

use std::fs::File;

use rusqlite::params_from_iter;
use rusqlite::types::Value;

use super::database::Database;
use super::error::Result;
use super::{pages, retention, trees};

/// Each table and the types of its columns, by which its rows are recognized: `k` for the row's id,
/// `i` for a number, `t` for text and `b` for bytes. A capital may be null or absent.
const TABLES: [(&str, &str); 11] = [
    ("versions", "kiiittiiiiibTIib"),
    ("files", "ktSiII"),
    ("marks", "ttitiBI"),
    ("trees", "kb"),
    ("snapshots", "ktibII"),
    ("repositories", "kbb"),
    ("origins", "tt"),
    ("operations", "ktiIIbbtBB"),
    ("backups", "k"),
    ("spares", "kIb"),
    ("progress", "i"),
];

pub(super) fn copy(damaged: &File, db: &Database) -> Result {
    db.sql.execute_batch("BEGIN; DELETE FROM progress")?;
    let mut paths = Vec::new();
    for (id, mut values) in pages::rows(damaged) {
        let Some(id) = id else {
            // The index of paths stands in for a lost page of `files`.
            if let [Value::Text(path), Value::Integer(_)] = &values[..]
                && path.starts_with('/')
            {
                paths.push(values);
            }
            continue;
        };
        if let Some((table, types)) = TABLES.iter().find(|(_, it)| id > 0 && fits(it, &values)) {
            values.resize(types.len(), Value::Null);
            if types.starts_with('k') {
                values[0] = Value::Integer(id);
            }
            if *table == "files" && values[5] == Value::Null {
                values[5] = Value::Integer(1);
            }
            let places = vec!["?"; types.len()].join(", ");
            let insert = format!("INSERT OR IGNORE INTO {table} VALUES ({places})");
            db.sql.execute(&insert, params_from_iter(values))?;
        }
    }
    for values in paths {
        let insert = "INSERT OR IGNORE INTO files (path, id) VALUES (?, ?)";
        db.sql.execute(insert, params_from_iter(values))?;
    }
    repair(db)?;
    Ok(db.sql.execute_batch("COMMIT")?)
}

/// `S` is a number that may be negative or null.
fn fits(types: &str, values: &[Value]) -> bool {
    let mut values = values.iter();
    let all_fit = types.chars().all(|kind| match values.next() {
        None => kind.is_uppercase(),
        Some(Value::Null) => kind == 'k' || kind.is_uppercase(),
        Some(Value::Integer(it)) => kind == 'S' || matches!(kind, 'i' | 'I') && *it >= 0,
        Some(Value::Text(_)) => matches!(kind, 't' | 'T'),
        Some(Value::Blob(_)) => matches!(kind, 'b' | 'B'),
        Some(Value::Real(_)) => false,
    });
    all_fit && values.next().is_none()
}

/// Removes every reference to a row that is lost.
fn repair(db: &Database) -> Result {
    db.sql.execute_batch(
        "DELETE FROM versions WHERE file NOT IN (SELECT id FROM files) OR length(hash) != 16 \
         OR kind > 3; \
         INSERT INTO progress SELECT 0 WHERE NOT EXISTS (SELECT 1 FROM progress)",
    )?;
    let orphans = "SELECT id FROM versions WHERE base NOT IN (SELECT id FROM versions) \
        AND base NOT NULL ORDER BY id";
    for id in db.column(orphans, [])? {
        retention::store_whole(db, id)?;
    }
    db.sql.execute_batch(
        "DELETE FROM spares WHERE id NOT IN (SELECT id FROM versions); \
         DELETE FROM backups WHERE id NOT IN (SELECT id FROM versions)",
    )?;
    // New rows must not take the ids of lost ones, to which others may still refer.
    db.sql
        .execute_batch("UPDATE sqlite_sequence SET seq = seq + 100000")?;
    retention::collect_garbage(db)?;
    trees::scrub(db, "its version was on a damaged page")
}
