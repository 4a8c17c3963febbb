//! Reads the snapshots of format 2, which are stored with their marks as deflated postcard.

use std::collections::BTreeMap;

use miniz_oxide::inflate::decompress_to_vec_with_limit;
use serde::Deserialize;

use super::columns::decode;
use super::database::Database;
use super::error::Result;
use crate::model::ids::{VersionId, zero_as_none};
use crate::model::snapshot::{Extent, Snapshot};
use crate::model::tree::{DEPTH_MAX, Entry, Gap, Kind, Source, Tree};

const DECODED_LEN_MAX: usize = 256 << 20;

#[derive(Deserialize)]
struct Manifest {
    started_ms: u64,
    #[serde(with = "zero_as_none")]
    last_version: Option<VersionId>,
    /// By relative name.
    rows: BTreeMap<String, Row>,
}

#[derive(Deserialize)]
struct Row {
    disk: OnDisk,
    /// A hash of the metadata that changes with the contents.
    stamp: u64,
    unsaved: Option<VersionId>,
}

#[derive(Deserialize)]
enum OnDisk {
    Missing,
    Directory,
    Ignored,
    Skipped(String),
    Stored { version: VersionId, mode: u32 },
}

/// Returns none if the manifest is damaged.
pub(super) fn read(db: &Database, bytes: &[u8]) -> Result<Option<Snapshot>> {
    let inflated = decompress_to_vec_with_limit(bytes, DECODED_LEN_MAX);
    let Some(manifest) = inflated.ok().and_then(|it| decode::<Manifest>(&it)) else {
        return Ok(None);
    };
    let mut snapshot = Snapshot {
        extent: Extent::Whole,
        started_ms: manifest.started_ms,
        last_version: manifest.last_version,
        ..Snapshot::default()
    };
    for (name, row) in manifest.rows {
        if let Some(entry) = convert(db, &row)?
            && name.split('/').count() <= DEPTH_MAX
        {
            insert(&mut snapshot.disk, &name, entry);
        }
        snapshot.unsaved.extend(row.unsaved.map(|id| (name, id)));
    }
    Ok(Some(snapshot))
}

fn convert(db: &Database, row: &Row) -> Result<Option<Entry>> {
    let missing = |why: &str| Source::Nowhere(Gap::Other(why.into()));
    let (source, mode) = match &row.disk {
        OnDisk::Missing => return Ok(None),
        OnDisk::Directory => return Ok(Some(Entry::bare(Kind::Directory(Tree::default())))),
        OnDisk::Ignored => return Ok(Some(Entry::bare(Kind::Unknown))),
        OnDisk::Skipped(why) => (missing(why), None),
        OnDisk::Stored { version, mode } => match db.version(*version)? {
            Some(found) => (Source::Version(found.id, found.hash), Some(*mode)),
            None => (missing("its version has expired or was forgotten"), None),
        },
    };
    let mut entry = Entry::bare(Kind::File(source));
    entry.mode = mode;
    entry.stamp.modified_ns = row.stamp.cast_signed();
    Ok(Some(entry))
}

/// Names arrive in order, so a directory precedes its entries.
fn insert(tree: &mut Tree, path: &str, entry: Entry) {
    let (name, rest) = path.split_once('/').unwrap_or((path, ""));
    let entries = tree.entries_mut();
    match entries.binary_search_by(|(other, _)| other.as_str().cmp(name)) {
        Err(index) if rest.is_empty() => entries.insert(index, (name.into(), entry)),
        Ok(index) if let Kind::Directory(inner) = &mut entries[index].1.kind => {
            insert(inner, rest, entry);
        }
        _ => {}
    }
}
