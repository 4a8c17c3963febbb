//! Reads the notes of the operations that `Git undo` takes back.
//!
//! Snapshots know git's state, so a note is needed only where there is no such snapshot: for
//! staging, which takes none, and for the operations that format 3 has stored.

use std::collections::BTreeMap;

use serde::Deserialize;

use crate::error::{HistoryError, Result};
use crate::model::operation::Record;
use crate::model::repository::{GitState, GitStop, IndexEntry, IndexPairs, IndexStage, Stash, Tip};
use crate::names::name_of_bytes;

/// The change that one record of a note describes.
#[derive(Debug)]
pub(crate) enum Noted {
    States(Box<[GitState; 2]>),
    /// The operation was interrupted, so only the state before it is known.
    Begun(Box<GitState>),
    Index(IndexPairs),
}

#[derive(Deserialize)]
enum NoteRecord {
    Begun(Box<NoteState>),
    States(Box<[NoteState; 2]>),
    Index(NoteEntries),
    Unrecorded,
}

#[derive(Deserialize)]
struct NoteState {
    head: String,
    commit: Option<String>,
    branches: BTreeMap<String, Tip>,
    stashes: Vec<Stash>,
    staged: NoteEntries,
    /// The command that has stopped, and a description of the stop.
    operation: Option<(String, String)>,
}

type NoteEntries = BTreeMap<String, [Vec<String>; 2]>;

/// Returns nothing for an operation of another kind.
pub(crate) fn read(record: &Record) -> Result<Vec<Noted>> {
    if !record.about.is_for_git_undo() || record.note.is_empty() {
        return Ok(Vec::new());
    }

    parse(&record.note).map_err(|why| {
        let id = record.id;
        HistoryError::Failed(format!(
            "the record of operation {id} cannot be read: {why}"
        ))
    })
}

fn parse(note: &str) -> serde_json::Result<Vec<Noted>> {
    let records: Vec<NoteRecord> = serde_json::from_str(note)?;
    let convert = |record| match record {
        NoteRecord::Begun(before) => Some(Noted::Begun(Box::new(state(*before)))),
        NoteRecord::States(states) => Some(Noted::States(Box::new(states.map(state)))),
        NoteRecord::Index(entries) => Some(Noted::Index(pairs(entries))),
        NoteRecord::Unrecorded => None,
    };
    Ok(records.into_iter().filter_map(convert).collect())
}

fn state(noted: NoteState) -> GitState {
    let stop = noted.operation.map(|(command, _)| GitStop {
        command,
        ..GitStop::default()
    });
    GitState {
        head: noted.head,
        commit: noted.commit,
        refs: noted.branches,
        stashes: noted.stashes,
        staged: pairs(noted.staged),
        stop,
    }
}

fn pairs(entries: NoteEntries) -> IndexPairs {
    let convert = |(path, pair): (String, [Vec<String>; 2])| {
        (unquote(&path), pair.map(|stages| entry(&stages)))
    };
    entries.into_iter().map(convert).collect()
}

fn entry(stages: &[String]) -> IndexEntry {
    if stages == ["intended"] {
        return IndexEntry::Intended;
    }

    let mut entry = IndexEntry::Absent;
    for stage in stages.iter().filter_map(|text| IndexStage::parse(text)) {
        entry.push(stage);
    }
    entry
}

/// A note quotes an unusual path as git does.
fn unquote(path: &str) -> String {
    let inside = path
        .strip_prefix('"')
        .and_then(|rest| rest.strip_suffix('"'));
    let Some(inside) = inside else {
        return path.into();
    };

    let mut bytes = Vec::new();
    let mut rest = inside.as_bytes();
    while let Some(&first) = rest.first() {
        let (byte, len) = match *rest {
            [b'\\', a @ b'0'..=b'3', b, c, ..] => ((a & 3) << 6 | (b & 7) << 3 | (c & 7), 4),
            [b'\\', name, ..] => {
                let control = b"abtnvfr"
                    .iter()
                    .zip(7..)
                    .find(|(known, _)| **known == name);
                (control.map_or(name, |(_, byte)| byte), 2)
            }
            _ => (first, 1),
        };
        bytes.push(byte);
        rest = &rest[len..];
    }

    name_of_bytes(&bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_released_note_is_read_whole() {
        let note = include_str!("../../../../plugins/git/fixtures/note-1.json");
        let noted = parse(note).unwrap();
        let [
            Noted::Begun(begun),
            Noted::States(ends),
            Noted::Index(index),
        ] = &noted[..]
        else {
            panic!("{noted:?}");
        };

        assert_eq!(begun.stashes[0].subject, "On main: draft");
        assert_eq!(begun.stop.as_ref().unwrap().command, "merge");
        assert!(
            ends[1].refs["refs/heads/main"]
                .object
                .starts_with("d6a235b")
        );
        assert_eq!(*index, ends[0].staged);
        assert_eq!(index["a"][1].stages()[0].mode, Some(0o100_644));
    }

    #[test]
    fn a_quoted_path_is_decoded() {
        assert_eq!(unquote(r#""\303\251\n\t\"\\""#), "é\n\t\"\\");
        assert_eq!(unquote("a\\n"), "a\\n");
    }
}
