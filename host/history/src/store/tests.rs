//! Drives the store directly, with chosen times.

use std::fs;
use std::path::Path;
use std::sync::{Arc, mpsc};

use super::columns::{decode, encode};
use super::delta::{self, Delta};
use super::policy::DAY_MS;
use super::version::{NewVersion, Source, Update};
use super::{NAME, Report, Store, snapshots, trees};
use crate::clock::now_ms;
use crate::model::author::Author;
use crate::model::hash::hash;
use crate::model::ids::VersionId;
use crate::model::operation::About;
use crate::model::paths::Paths;
use crate::model::snapshot::{Captured, Snapshot};
use crate::model::tree::{self, Entry, Gap, Kind, Tree};
use crate::testing::{TempDir, assert_fails};

const FIXTURE: &[u8] = include_bytes!("../../../../tests/data/history-1.sqlite");

fn open(dir: &TempDir) -> Store {
    Store::new(dir.path(), Arc::new(drop))
}

fn add(store: &mut Store, path: impl AsRef<Path>, bytes: &[u8]) {
    let version = NewVersion::new(path.as_ref(), bytes.into(), Source::Buffer, "saved");
    store.push(Update::Add(version));
}

/// Returns the readable versions of a file, oldest first.
fn contents(store: &mut Store, path: impl AsRef<Path>) -> Vec<Vec<u8>> {
    store.commit().unwrap();
    let all = store.read(|db| {
        let file = db.file(path.as_ref())?.map(|it| it.id);
        let rows = db.versions("file = ? ORDER BY id", [file])?;
        rows.iter()
            .filter_map(|row| db.contents(row).transpose())
            .collect()
    });
    all.unwrap()
}

fn execute(store: &mut Store, sql: &str) {
    store.write(|db| Ok(db.sql.execute_batch(sql)?)).unwrap();
}

/// Returns bytes that do not compress.
fn noise(seed: u8, blocks: u8) -> Vec<u8> {
    (0..blocks).flat_map(|block| hash(&[seed, block])).collect()
}

fn add_similar(store: &mut Store, count: u8) -> Vec<Vec<u8>> {
    let all = Vec::from_iter((0..count).map(|it| [noise(0, 20), vec![it]].concat()));
    all.iter().for_each(|it| add(store, "/a", it));
    all
}

#[test]
fn a_delta_restores_any_bytes() {
    let bytes = |seed| {
        let all = noise(seed, seed % 4).into_iter();
        Vec::from_iter(all.map(|it| b"a\n\n\r\0\xC3\xA9\x85"[usize::from(it % 8)]))
    };
    for old in (0..30).map(bytes) {
        for new in (0..30).map(bytes) {
            assert_eq!(
                delta::apply(&old, &Delta::between(&old, &new).encode()),
                Some(new)
            );
        }
    }
}

#[test]
fn versions_outlive_their_expired_bases() {
    let dir = TempDir::new();
    let store = &mut open(&dir);
    let all = add_similar(store, 140);
    execute(
        store,
        "UPDATE versions SET seen_ms = 0 WHERE id <= 120 AND id != 5",
    );
    assert_eq!(
        store.read(|db| db.number("SELECT max(depth) FROM versions")),
        Ok(127)
    );
    store.maintain(now_ms() + 29 * DAY_MS, false);
    assert_eq!(contents(store, "/a"), [&all[4..5], &all[120..]].concat());
    store.maintain(now_ms() + 31 * DAY_MS, false);
    assert!(contents(store, "/a").is_empty());
}

#[test]
fn the_oldest_versions_make_room_unless_the_limit_is_mistyped() {
    let dir = TempDir::new();
    let store = &mut open(&dir);
    let all = Vec::from_iter((0..40).map(|seed| noise(seed, 250)));
    all.iter().for_each(|it| add(store, "/a", it));
    store.policy.set("history.size", Some("100"));
    assert_eq!(contents(store, "/a"), all);
    store.policy.set("history.size", Some("116KB"));
    store.maintain(now_ms(), true);
    let kept = contents(store, "/a");
    assert!(kept.len() > 5 && all.ends_with(&kept));
    assert!(dir.join(NAME).metadata().unwrap().len() <= 116_000);
}

#[test]
fn opening_files_in_a_full_store_removes_nothing_until_the_next_edit() {
    let dir = TempDir::new();
    let store = &mut open(&dir);
    store.policy.set("history.size", Some("200KB"));
    let edit = |store: &mut Store, seed| {
        let version = NewVersion {
            author: Author::User,
            ..NewVersion::new("/a".as_ref(), noise(seed, 250), Source::Buffer, "saved")
        };
        store.push(Update::Add(version));
        contents(store, "/a")
    };
    let full = Vec::from_iter((0..60).map(|seed| edit(store, seed)))
        .pop()
        .unwrap();
    assert!(full.len() < 60);

    for seed in 100..115 {
        add(store, format!("/opened{seed}"), &noise(seed, 250));
    }
    store.hold();
    store.commit().unwrap();
    store.release(true);
    store.maintain(now_ms(), false);
    assert_eq!(contents(store, "/a"), full);

    assert!(edit(store, 60).len() < full.len());
    assert!(dir.join(NAME).metadata().unwrap().len() <= 200_000);
}

#[test]
fn a_rename_keeps_the_versions_of_a_deleted_file_with_the_new_name() {
    let dir = TempDir::new();
    let store = &mut open(&dir);
    for (path, bytes) in [("/new/a", b"1"), ("/o%/a", b"2"), ("/o%.x/a", b"3")] {
        add(store, path, bytes);
    }
    store.push(Update::Move("/o%".into(), "/new".into()));
    assert_eq!(contents(store, "/new/a"), [b"1", b"2"]);
    assert_eq!(contents(store, "/o%.x/a"), [b"3"]);
}

#[test]
fn a_file_that_another_program_moved_keeps_its_versions_but_a_copy_gets_none() {
    let dir = TempDir::new();
    let store = &mut open(&dir);
    add(store, dir.write("a", "1"), b"1");
    add(store, dir.write("a", "2"), b"2");
    store.commit().unwrap();
    fs::rename(dir.join("a"), dir.join("b")).unwrap();
    add(store, dir.write("copy", "2"), b"2");
    add(store, dir.join("b"), b"2");
    assert_eq!(contents(store, dir.join("b")), [b"1", b"2"]);
    assert_eq!(contents(store, dir.join("copy")), [b"2"]);
}

#[test]
fn versions_wait_while_the_disk_is_full() {
    let dir = TempDir::new();
    let (sender, reports) = mpsc::channel();
    let store = &mut Store::new(
        dir.path(),
        Arc::new(move |report| drop(sender.send(report))),
    );
    // The limit ends with the connection, which an error closes.
    execute(store, "PRAGMA max_page_count = 1");
    add(store, "/a", &noise(0, 255));
    assert_fails(store.commit(), "disk is full");
    assert_eq!(contents(store, "/a"), [noise(0, 255)]);
    let mut problems = reports
        .try_iter()
        .filter(|report| *report != Report::Changed);
    for count in [0, 1, 0] {
        assert!(matches!(problems.next(), Some(Report::Problems(all)) if all.len() == count));
    }
}

#[test]
fn a_damaged_version_is_neither_returned_nor_built_upon() {
    let dir = TempDir::new();
    let store = &mut open(&dir);
    let all = add_similar(store, 3);
    execute(
        store,
        "UPDATE versions SET delta = (SELECT delta FROM versions WHERE id = 2) WHERE id = 3",
    );
    assert_eq!(contents(store, "/a"), all[..2]);
    add(store, "/a", &all[2]);
    assert_eq!(contents(store, "/a"), all);
}

#[test]
fn a_newer_store_is_left_alone() {
    let dir = TempDir::new();
    execute(&mut open(&dir), "PRAGMA user_version = 6");
    let before = fs::read(dir.join(NAME)).unwrap();
    let store = &mut open(&dir);
    add(store, "/a", b"1");
    assert_fails(store.commit(), "newer apex");
    assert_eq!(fs::read(dir.join(NAME)).unwrap(), before);
}

#[test]
fn format_1_stays_readable() {
    let dir = TempDir::new();
    dir.write(NAME, FIXTURE);
    let store = &mut open(&dir);
    add(store, "/project/a", b"one\r\nlater");
    let expected: [&[u8]; 4] = [b"one\r\ntwo", b"one\r\n2", b"1\r\n2", b"one\r\nlater"];
    assert_eq!(contents(store, "/project/a"), expected);
    assert_eq!(contents(store, "/project/wide"), [b"\xFF\xFEa\0"]);
    let rows = store.read(|db| db.versions("1 ORDER BY id", [])).unwrap();
    assert_eq!(rows[1].author, Author::User);
    assert_eq!(rows[1].reason, "saved");
    assert_eq!(rows[3].encoding.as_deref(), Some("UTF-16LE"));
    let key = store.read(|db| db.file("/project/key".as_ref())).unwrap();
    assert!(key.unwrap().is_private);
}

#[test]
fn a_damaged_page_costs_only_the_versions_on_it() {
    const PAGE_LEN: usize = 4096;
    let whole = TempDir::new();
    let names = Vec::from_iter((0..30).map(|file| format!("/{file}{}", "x".repeat(200))));
    let store = &mut open(&whole);
    for step in 0..6 {
        for (seed, name) in (0..).zip(&names) {
            let len = if seed == 0 { 255 } else { 20 };
            add(
                store,
                name,
                &[noise(seed, len), vec![b'\n'], noise(step, 10)].concat(),
            );
        }
    }
    store.commit().unwrap();
    let bytes = fs::read(whole.join(NAME)).unwrap();
    let hashes = Vec::from_iter(
        names
            .iter()
            .flat_map(|it| contents(store, it))
            .map(|it| hash(&it)),
    );
    for (number, page) in bytes.chunks(PAGE_LEN).enumerate() {
        let dir = TempDir::new();
        let mut damaged = bytes.clone();
        damaged[number * PAGE_LEN..][..PAGE_LEN].fill(0xAA);
        dir.write(NAME, damaged);
        let store = &mut open(&dir);
        let readable = Vec::from_iter(
            names
                .iter()
                .flat_map(|it| contents(store, it))
                .map(|it| hash(&it)),
        );
        let is_on_page = |hash: &&[u8; 16]| page.windows(16).any(|it| it == *hash);
        let lost = hashes
            .iter()
            .filter(|it| !readable.contains(it) && !is_on_page(it));
        // The largest version continues on another page.
        assert!(
            lost.clone().all(|it| *it == hashes[0]),
            "page {number}: {}",
            lost.count()
        );
        add(store, "/new", b"1");
        assert_eq!(contents(store, "/new"), [b"1"]);
    }
}

#[test]
fn the_records_of_format_3_encode_to_their_released_bytes() {
    fn check<T: serde::Serialize + serde::de::DeserializeOwned>(store: &mut Store, query: &str) {
        let rows: Vec<Vec<u8>> = store.read(|db| db.column(query, [])).unwrap();
        assert!(!rows.is_empty());
        for bytes in rows {
            assert_eq!(encode(&decode::<T>(&bytes).unwrap()), bytes, "{query}");
        }
    }

    let dir = TempDir::new();
    dir.write(
        NAME,
        include_bytes!("../../../../tests/data/history-3.sqlite"),
    );
    let store = &mut open(&dir);

    check::<Snapshot>(store, "SELECT snapshot FROM snapshots");
    check::<Vec<(String, Entry)>>(store, "SELECT entries FROM trees");
    check::<About>(store, "SELECT operation FROM operations");
    check::<Paths>(store, "SELECT paths FROM operations");
}

#[test]
fn a_directory_is_read_again_only_if_its_row_has_changed() {
    let dir = TempDir::new();
    let mut store = open(&dir);
    let root = Path::new("/p");
    let newest = |store: &mut Store| {
        let found = store.read(|db| snapshots::newest(db, root));
        found.unwrap().unwrap_or_default()
    };
    let directory = |name: &str, kind| Tree {
        id: None,
        entries: vec![(name.into(), Entry::bare(kind))].into(),
    };
    let file = Kind::File(tree::Source::Version(VersionId::new(1), hash(b"")));

    let mut listings = Vec::new();
    for name in ["b", "c"] {
        let mut disk = directory("a", Kind::Directory(directory("file", file.clone())));
        disk.entries_mut()
            .push((name.into(), Entry::bare(Kind::Unknown)));
        let mut captured = Captured {
            previous: newest(&mut store),
            new: Snapshot {
                disk,
                ..Snapshot::default()
            },
        };
        let saved = store.write(|db| snapshots::save(db, root, &mut captured));
        saved.unwrap();

        let read = newest(&mut store);
        assert!(read.entry(name).is_some());
        listings.push(read.entry("a").unwrap().tree().unwrap().share());
    }
    assert!(Arc::ptr_eq(&listings[0].entries, &listings[1].entries));

    store.write(|db| trees::scrub(db, "gone")).unwrap();
    let scrubbed = newest(&mut store);
    let gap = scrubbed.entry("a/file").unwrap().gap();
    assert_eq!(gap, Some(&Gap::Other("gone".into())));
}
