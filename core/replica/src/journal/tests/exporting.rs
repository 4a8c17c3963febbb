//! A session as one file: its bytes, what is in it, and what becomes of it on the way.

use super::*;
use crate::model::entry::APPLY_VERSION;

const NAME: &str = "x.apex";

/// What the file of [`GOLDEN`] begins with, before the bytes of its files and the hash. After the
/// first twelve bytes stands the version of `apply`.
const GOLDEN_HEAD: [&str; 2] = [
    "617065787365737301000000",
    "420000001000000000000000000000000000000007046d61696e0217303030303030303030303031\
     2e636865636b706f696e747c103030303030303030303030312e6c6f674d",
];

fn exported(scene: &Scene) -> Vec<u8> {
    let mut export = Export::new(scene.folder.clone(), SESSION, "main").unwrap();
    let mut bytes = Vec::new();
    while let Some(piece) = export.next_piece().unwrap() {
        assert!(piece.len() <= crate::limits::PIECE_LEN_MAX);
        bytes.extend(piece);
    }
    assert_eq!(export.next_piece(), Ok(None));
    bytes
}

fn open(bytes: &[u8]) -> Result<Exported<MemoryFolder>, ExportError<MemoryError>> {
    let mut folder = MemoryFolder::new();
    folder.create(NAME).unwrap();
    folder.append(NAME, bytes).unwrap();
    Exported::open(folder, NAME)
}

fn error_after_rehashing(mut bytes: Vec<u8>) -> Option<ExportError<MemoryError>> {
    bytes.truncate(bytes.len() - 32);
    let hash = blake3::hash(&bytes);
    bytes.extend(hash.as_bytes());
    open(&bytes).err()
}

#[test]
fn what_is_kept_is_found_in_the_file_too_and_nothing_else() {
    let mut scene = Scene::new(3);
    scene.rotate(true);
    scene.keep(2);
    scene.folder.create("checkpoint.new").unwrap();
    let exported = open(&exported(&scene)).unwrap();
    assert_eq!((exported.session(), exported.label()), (SESSION, "main"));
    let names = exported.names().unwrap();
    assert_eq!(names.len(), 4, "{names:?}");
    for name in names {
        let bytes = |source: &dyn Source<Error = MemoryError>| {
            let len = source.len(&name).unwrap();
            let end = source.read(&name, len / 2, usize::MAX).unwrap();
            (len, end, source.read(&name, len + 1, 9).unwrap())
        };
        assert_eq!(bytes(&exported), bytes(&scene.folder), "{name}");
    }
    let found = salvage(&exported).unwrap().prefix.unwrap();
    assert_eq!(found.checkpoint.upto, Place::new(3));
    assert_eq!(found.items.len(), 2);
    let oldest = read_from(&exported, 0).unwrap().unwrap();
    assert_eq!(oldest.kept.checkpoint.upto, Place::new(0));
    assert_eq!((oldest.kept.items.len(), oldest.next), (5, None));
}

#[test]
fn the_bytes_of_the_first_version_stay() {
    let apply = hex(&APPLY_VERSION.to_le_bytes());
    let files = GOLDEN[GOLDEN.len() - 1].map(|(_, hex)| hex).concat();
    let golden = [GOLDEN_HEAD[0], &apply, GOLDEN_HEAD[1], &files].concat();
    let bytes = exported(&Scene::new(1));
    let (before, hash) = bytes.split_at(bytes.len() - 32);
    assert_eq!(hex(before), golden);
    assert_eq!(hash, blake3::hash(before).as_bytes());
}

#[test]
fn a_file_that_was_cut_or_changed_anywhere_is_refused() {
    let bytes = exported(&Scene::new(1));
    for len in 0..bytes.len() {
        let error = open(&bytes[..len]).err();
        assert_eq!(error, Some(ExportError::Damaged), "{len} bytes of it");
    }
    for bit in 0..bytes.len() * 8 {
        let mut changed = bytes.clone();
        changed[bit / 8] ^= 1 << (bit % 8);
        let want = match bit / 8 {
            0..8 => ExportError::Foreign,
            _ => ExportError::Damaged,
        };
        assert_eq!(open(&changed).err(), Some(want), "bit {bit}");
    }
    let longer = [&bytes[..], &[0]].concat();
    assert_eq!(open(&longer).err(), Some(ExportError::Damaged));
}

#[test]
fn other_files_and_other_versions_are_told_apart() {
    let foreign = open(b"fn main() {}\n").err();
    assert_eq!(foreign, Some(ExportError::Foreign));
    let bytes = exported(&Scene::new(0));
    assert_eq!(error_after_rehashing(bytes.clone()), None);
    let version = APPLY_VERSION + (1 << 24);
    for (at, mask, expected) in [
        (8, 1 ^ 2, ExportError::Format(2)),
        (15, 1, ExportError::Apply(version)),
        // A header that claims more than there is.
        (16, 0x41, ExportError::Damaged),
        (19, 0x41, ExportError::Damaged),
        (85, 0x41, ExportError::Damaged),
    ] {
        let mut wrong = bytes.clone();
        wrong[at] ^= mask;
        assert_eq!(error_after_rehashing(wrong), Some(expected), "byte {at}");
    }
    let message = ExportError::<MemoryError>::Apply(version).to_string();
    let versions = format!("{version}, and this apex has {APPLY_VERSION};");
    assert!(message.contains(&versions), "{message}");
}
