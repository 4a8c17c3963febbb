//! A writer that is stopped at any file operation, with or without power, leaves no damage.

use alloc::rc::Rc;
use core::cell::Cell;

use super::*;

/// A folder whose process dies after some operations: every later one fails, and changes nothing.
#[derive(Clone)]
struct Doomed {
    folder: MemoryFolder,
    left_count: Rc<Cell<usize>>,
}

impl Doomed {
    fn operate(&mut self) -> Result<&mut MemoryFolder, MemoryError> {
        let left_count = self.left_count.get().checked_sub(1);
        self.left_count.set(left_count.ok_or(DEAD)?);
        Ok(&mut self.folder)
    }
}

const DEAD: MemoryError = MemoryError::Fault(Fault::Full);

impl Source for Doomed {
    type Error = MemoryError;

    fn names(&self) -> Result<Vec<String>, MemoryError> {
        self.folder.names()
    }

    fn len(&self, name: &str) -> Result<u64, MemoryError> {
        self.folder.len(name)
    }

    fn read(&self, name: &str, offset: u64, len: usize) -> Result<Vec<u8>, MemoryError> {
        self.folder.read(name, offset, len)
    }
}

impl Folder for Doomed {
    fn create(&mut self, name: &str) -> Result<(), MemoryError> {
        self.operate()?.create(name)
    }

    fn append(&mut self, name: &str, bytes: &[u8]) -> Result<(), MemoryError> {
        // The process can also die in the middle of a write.
        let (front, back) = bytes.split_at(bytes.len() / 2);
        self.operate()?.append(name, front)?;
        self.operate()?.append(name, back)
    }

    fn sync(&mut self, name: &str) -> Result<(), MemoryError> {
        self.operate()?.sync(name)
    }

    fn rename(&mut self, from: &str, to: &str) -> Result<(), MemoryError> {
        self.operate()?.rename(from, to)
    }

    fn remove(&mut self, name: &str) -> Result<(), MemoryError> {
        self.operate()?.remove(name)
    }

    fn sync_names(&mut self) -> Result<(), MemoryError> {
        self.operate()?.sync_names()
    }
}

/// One run of a daemon: a start, a later checkpoint and a stop, with items before and after each
/// checkpoint. It raises `promised` to what it has acknowledged.
fn run(mut folder: Doomed, promised: &mut Marks) -> Result<(), JournalError<MemoryError>> {
    let salvaged = salvage(&folder)?;
    // A start changes the state, and only its checkpoint records that.
    let mut last = salvaged
        .prefix
        .map_or(Place::default(), |kept| kept.last().next());
    let mut number = salvaged.next_number;
    let mut writer = Writer::begin(folder.clone(), SESSION, (number, last), *promised)?;

    let mut add_item = |writer: &mut Writer<Doomed>, last: &mut Place| {
        *last = last.next();
        let reserved = Reserved {
            counter: last.raw(),
            ..Reserved::default()
        };
        writer.put(*last, &Item::Reserved(reserved));
        let result = writer.write().and_then(|()| writer.sync());
        *promised = writer.marks();
        result
    };
    for is_start in [true, false] {
        if !is_start {
            number = writer.rotate()?;
        }
        let state = checkpoint(last.raw());
        add_item(&mut writer, &mut last)?;
        write_checkpoint(&mut folder, number, &state)?;
        writer.note_checkpoint(number);
        add_item(&mut writer, &mut last)?;
    }
    Ok(writer.close()?)
}

/// Kills a run after `count` operations, and checks what is left. Returns whether it had finished.
fn kill(
    folder: &MemoryFolder,
    count: usize,
    promised: &mut Marks,
    dice: Option<&mut Dice>,
) -> bool {
    let doomed = Doomed {
        folder: folder.clone(),
        left_count: Rc::new(Cell::new(count)),
    };
    let has_finished = run(doomed, promised).is_ok();
    if let Some(dice) = dice {
        folder.cut_power(|end| usize::try_from(dice.below(end as u64)).unwrap());
        promised.written = promised.synced;
    }

    let salvaged = salvage(folder).unwrap();
    let names = folder.names().unwrap();
    assert_eq!(describe(&salvaged.damage), "", "{count}: {names:?}");
    let last = salvaged.prefix.map_or(Place::default(), |kept| kept.last());
    assert!(last >= promised.written, "{count}: {last}, {promised:?}");
    has_finished
}

#[test]
fn two_kills_in_a_row_at_any_operations_leave_every_acknowledged_item_and_no_damage() {
    let is_enough = |count| kill(&MemoryFolder::new(), count, &mut Marks::default(), None);
    // A later run also removes the files of the one before.
    let run_count = (0..).find(|count| is_enough(*count)).unwrap() + 10;
    let mut dice = Dice(1);

    for loses_power in [false, true] {
        for first in 0..=run_count {
            for second in 0..=run_count {
                let mut promised = Marks::default();
                let folder = MemoryFolder::new();
                kill(
                    &folder,
                    first,
                    &mut promised,
                    loses_power.then_some(&mut dice),
                );

                // The daemon removes the files of a session that never had a checkpoint.
                if salvage(&folder).unwrap().prefix.is_none() {
                    break;
                }
                let has_finished = kill(
                    &folder,
                    second,
                    &mut promised,
                    loses_power.then_some(&mut dice),
                );
                assert!(has_finished || second < run_count);
            }
        }
    }
}
