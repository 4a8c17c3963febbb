//! Recovery after a crash, a disk failure and random power losses.

mod exporting;
mod salvaging;
mod stopping;

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec;
use alloc::vec::Vec;

use super::*;
use crate::dice::Dice;
use crate::ids::{AttachmentId, Incarnation, Place, Seq, SessionId, Shard};
use crate::model::state::State;

const SESSION: SessionId = SessionId(uuid::Uuid::from_u128(7));
const FIRST: &str = "000000000001.log";

/// A journal whose items are reservations: number `n` reserves the counter `n`.
struct Scene {
    folder: MemoryFolder,
    writer: Writer<MemoryFolder>,
    last: Place,
}

fn checkpoint(upto: u64) -> Checkpoint {
    Checkpoint {
        session: SESSION,
        incarnations: vec![Incarnation(uuid::Uuid::from_u128(8))],
        upto: Place::new(upto),
        reserved: Reserved::default(),
        parties: Vec::new(),
        landed: Vec::new(),
        arrived: vec![(Shard::Meta, AttachmentId::new(1), Seq::new(2))],
        marks: Vec::new(),
        state: State::new(),
    }
}

/// Returns a copy of a folder with one file changed.
fn changed(folder: &MemoryFolder, file: &str, change: impl Fn(&mut Vec<u8>)) -> MemoryFolder {
    let mut copy = MemoryFolder::new();
    for name in folder.names().unwrap() {
        let mut bytes = folder.read(&name, 0, usize::MAX).unwrap();
        if name == file {
            change(&mut bytes);
        }
        copy.create(&name).unwrap();
        copy.append(&name, &bytes).unwrap();
    }
    copy
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

impl Scene {
    /// Returns a journal with its first checkpoint and, unless `count` is 0, some synced items.
    fn new(count: u64) -> Self {
        let (folder, last) = (MemoryFolder::new(), Place::default());
        let writer = Writer::begin(folder.clone(), SESSION, (1, last), Marks::default()).unwrap();
        let mut scene = Self {
            folder,
            writer,
            last,
        };
        scene.checkpoint(1);
        if count > 0 {
            scene.keep(count);
        }
        scene
    }

    fn checkpoint(&mut self, number: u64) {
        write_checkpoint(&mut self.folder, number, &checkpoint(self.last.raw())).unwrap();
        self.writer.note_checkpoint(number);
    }

    /// Starts a segment that does not follow, as after a restart or a disk failure.
    fn restart(&self, number: u64, after: Place) -> Result<Writer<MemoryFolder>, MemoryError> {
        Writer::begin(
            self.folder.clone(),
            SESSION,
            (number, after),
            self.writer.marks(),
        )
    }

    fn put(&mut self, count: u64) {
        for _ in 0..count {
            self.last = self.last.next();
            let counter = self.last.raw();
            let reserved = Reserved {
                counter,
                ..Reserved::default()
            };
            self.writer.put(self.last, &Item::Reserved(reserved));
        }
    }

    /// Adds and syncs items. Returns the length of the first segment.
    fn keep(&mut self, count: u64) -> usize {
        self.put(count);
        self.writer.write().unwrap();
        self.writer.sync().unwrap();
        self.folder.file_len(FIRST)
    }

    fn rotate(&mut self, has_checkpoint: bool) {
        let number = self.writer.rotate().unwrap();
        if has_checkpoint {
            self.checkpoint(number);
        }
    }

    fn found(&self) -> Result<u64, String> {
        found(&self.folder)
    }
}

/// Returns the last item that is recovered, or the damage if that may have cost items.
fn found(folder: &MemoryFolder) -> Result<u64, String> {
    let salvage = salvage(folder).unwrap();
    if salvage.is_incomplete {
        return Err(describe(&salvage.damage));
    }

    let kept = salvage.prefix.unwrap();
    for (index, (place, item)) in kept.items.iter().enumerate() {
        assert_eq!(place.raw(), kept.checkpoint.upto.raw() + index as u64 + 1);
        assert!(matches!(item, Item::Reserved(of) if of.counter == place.raw()));
    }
    Ok(kept.last().raw())
}

fn describe(damage: &[Damage]) -> String {
    Vec::from_iter(damage.iter().map(Damage::to_string)).join(", ")
}

#[test]
fn written_items_are_recovered_across_segments() {
    let mut scene = Scene::new(3);
    scene.rotate(false);
    scene.put(2);
    assert_eq!(scene.found(), Ok(3));
    scene.writer.write().unwrap();
    assert_eq!(scene.found(), Ok(5));
    scene.rotate(true);
    scene.keep(1);
    assert_eq!(scene.found(), Ok(6));
    scene.rotate(true);
    scene.rotate(true);
    assert_eq!(scene.folder.file_len(FIRST), 0, "nobody needs it any more");
    assert_eq!(scene.found(), Ok(6));
}

#[test]
fn a_write_may_be_interrupted_at_every_byte() {
    let mut scene = Scene::new(2);
    let synced_len = scene.folder.file_len(FIRST);
    scene.put(1);
    scene.writer.write().unwrap();
    let len = scene.folder.file_len(FIRST);
    for cut in synced_len..=len {
        let copy = changed(&scene.folder, FIRST, |bytes| bytes.truncate(cut));
        let expected = if cut == len { 3 } else { 2 };
        assert_eq!(found(&copy), Ok(expected), "{cut} of {len} bytes");
    }
}

#[test]
fn damage_to_synced_items_is_an_error() {
    let mut scene = Scene::new(1);
    let offset = scene.folder.file_len(FIRST);
    scene.keep(1);
    scene.folder.flip(FIRST, offset + 30);
    let error = format!("{FIRST} is damaged at byte {offset}");
    assert_eq!(scene.found(), Err(error.clone()), "it was written in full");
    scene.keep(1);
    assert_eq!(scene.found(), Err(error.clone()), "the third says so");
    let mut scene = Scene::new(1);
    scene.keep(1);
    scene.folder.flip(FIRST, offset + 30);
    scene.rotate(false);
    assert_eq!(scene.found(), Err(error), "the next file says so");
}

#[test]
fn a_damaged_checkpoint_costs_nothing_where_the_one_before_it_will_do() {
    let name = "000000000002.checkpoint";
    let mut scene = Scene::new(2);
    scene.rotate(true);
    scene.keep(2);
    scene.folder.flip(name, 60);
    assert_eq!(scene.found(), Ok(4));
    let salvaged = salvage(&scene.folder).unwrap();
    assert_eq!(describe(&salvaged.damage), format!("{name} is damaged"));
    let number = salvaged.next_number;
    scene.writer = scene.restart(number, Place::new(5)).unwrap();
    assert_eq!(scene.found(), Ok(4), "it counts with its checkpoint only");
    write_checkpoint(&mut scene.folder, number, &checkpoint(5)).unwrap();
    assert_eq!(scene.found(), Ok(5));
    let newest = format!("{number:012}.checkpoint");
    scene.folder.flip(&newest, 60);
    let error = format!("{newest} is damaged, {name} is damaged");
    assert_eq!(scene.found(), Err(error));
}

#[test]
fn a_damaged_checkpoint_whose_file_is_lost_is_refused() {
    let mut scene = Scene::new(2);
    scene.rotate(true);
    let (checkpoint, file) = ("000000000002.checkpoint", "000000000002.log");
    assert!(scene.folder.file_len(file) > 0);
    scene.folder.flip(checkpoint, 60);
    assert_eq!(scene.found(), Ok(2));
    scene.folder.flip(file, 0);
    let error = format!("{checkpoint} is damaged, {file} is damaged at byte 0");
    assert_eq!(scene.found(), Err(error), "nobody knows what it had");
}

#[test]
fn nothing_is_promised_of_a_file_whose_checkpoint_is_not_whole() {
    let folder = MemoryFolder::new();
    let marks = Marks {
        written: Place::new(4),
        synced: Place::new(3),
    };
    let at = (2, Place::new(6));
    let mut writer = Writer::begin(folder, SESSION, at, marks).unwrap();
    writer.put(Place::new(7), &Item::Reserved(Reserved::default()));
    writer.write().unwrap();
    writer.sync().unwrap();
    assert_eq!(writer.marks(), marks);
    writer.note_checkpoint(1);
    assert_eq!(writer.marks(), marks, "that was the one before");
    writer.note_checkpoint(2);
    assert_eq!(writer.marks().written, Place::new(6), "the item has waited");
    writer.write().unwrap();
    writer.sync().unwrap();
    assert_eq!(writer.marks().synced, Place::new(7));
}

#[test]
fn a_full_disk_and_a_failed_sync_are_errors_and_a_fresh_checkpoint_recovers() {
    for fault in [Fault::Full, Fault::Sync] {
        let mut scene = Scene::new(2);
        scene.put(1);
        if fault == Fault::Full {
            scene.folder.set_room(Some(9));
        } else {
            scene.folder.fail_sync();
        }
        let written = scene.writer.write();
        let synced = written.and_then(|()| scene.writer.sync());
        assert_eq!(synced, Err(MemoryError::Fault(fault)));
        assert_eq!(scene.writer.marks().synced, Place::new(2));
        assert_eq!(scene.restart(2, scene.last).is_err(), fault == Fault::Full);
        scene.folder.set_room(None);
        scene.writer = scene.restart(2, scene.last).unwrap();
        scene.checkpoint(2);
        scene.keep(1);
        assert_eq!(scene.found(), Ok(4));
    }
}

#[test]
fn failed_attempts_on_a_full_disk_leave_no_files() {
    let mut scene = Scene::new(2);
    let (names, marks) = (scene.folder.names(), scene.writer.marks());
    // Room for nothing, for the segment's header, and for part of the checkpoint.
    for room in [0, 50, 100] {
        scene.folder.set_room(Some(room));
        let begun = scene.restart(2, scene.last);
        assert_eq!(begun.is_ok(), room > 0);
        if let Ok(writer) = begun {
            assert!(write_checkpoint(&mut scene.folder, 2, &checkpoint(2)).is_err());
            assert_eq!(writer.fail(), marks);
        }
        assert_eq!(scene.folder.names(), names, "with room for {room} bytes");
    }
    scene.folder.set_room(None);
    assert_eq!(scene.found(), Ok(2));
}

#[test]
fn a_checkpoint_that_fails_after_its_rename_keeps_its_segment() {
    let mut scene = Scene::new(2);
    let writer = scene.restart(2, scene.last).unwrap();
    write_checkpoint(&mut scene.folder, 2, &checkpoint(2)).unwrap();
    writer.fail();
    assert_eq!(scene.found(), Ok(2));
}

#[test]
fn synced_items_survive_any_power_loss() {
    let mut dice = Dice(1);
    let mut luck = |end: usize| usize::try_from(dice.below(end as u64)).unwrap();
    for _ in 0..2_000 {
        let mut scene = Scene::new(0);
        for _ in 0..luck(12) {
            match luck(5) {
                0 => scene.rotate(luck(2) == 0),
                1 => _ = scene.keep(1),
                _ => {
                    scene.put(1 + luck(30) as u64);
                    scene.writer.write().unwrap();
                }
            }
        }
        let synced = scene.writer.marks().synced.raw();
        scene.folder.cut_power(&mut luck);
        let found = scene.found().unwrap();
        let possible = synced..=scene.last.raw();
        assert!(possible.contains(&found), "{synced}, {found}");
        assert_eq!(salvage(&scene.folder).unwrap().damage, []);
    }
}

/// The files of a journal of one item, as versions of `apply` wrote them, the newest last. A new
/// version adds its own, and reads the others.
const GOLDEN: [[(&str, &str); 2]; 1] = [[
    (
        "000000000001.checkpoint",
        "617065786c6f67012e00000000000000100000000000000000000000000000000701100000000000\
         0000000000000000000008000000000000010001020005000080808020a08d06904e000000000000\
         0000000000000000000100001ed52174ac07a894b45453087ee67231364071b55c8ad139934ea2ab\
         de0e309b",
    ),
    (
        FIRST,
        "617065786c6f6701000000000000000000000000000000070100000000000000000000000000000000878e5238\
         0400000001000000000000000000000000000000172cba536b0b3fcc02000100",
    ),
]];

#[test]
fn files_of_each_version_are_read_and_those_of_the_newest_are_written() {
    let mut scene = Scene::new(1);
    for (name, golden) in GOLDEN[GOLDEN.len() - 1] {
        let bytes = scene.folder.read(name, 0, usize::MAX).unwrap();
        assert_eq!(hex(&bytes), golden, "{name}");
    }
    for files in GOLDEN {
        let mut old = MemoryFolder::new();
        for (name, hex) in files {
            let digits = hex.as_bytes().chunks(2).map(str::from_utf8);
            let bytes = digits.map(|pair| u8::from_str_radix(pair.unwrap(), 16).unwrap());
            old.create(name).unwrap();
            old.append(name, &bytes.collect::<Vec<u8>>()).unwrap();
        }
        scene.folder = old;
        assert_eq!(scene.found(), Ok(1));
    }
}
