//! The state of the simulated disk.

use std::collections::VecDeque;

use apex_core::ids::{Place, SessionId};
use apex_core::journal::{
    Checkpoint, Item, JournalError, Kept, Marks, MemoryError, MemoryFolder, Salvage, Source as _,
    Writer, salvage, write_checkpoint,
};

use crate::plan::Plan;
use crate::random::Random;

/// The part of a seed that the disk draws from.
const PART: u64 = 5;

/// When the daemon tries again, after the disk failed or was full.
const RETRY_US: u64 = 100_000;

/// What was handed over.
#[derive(Debug)]
pub(super) enum Line {
    Item(Place, Item),
    Checkpoint(Box<Checkpoint>),
}

/// The disk, and what is under way there.
#[derive(Debug)]
pub(super) struct Storage {
    /// Whether the daemon has a journal.
    pub(super) is_there: bool,
    pub(super) folder: MemoryFolder,
    /// None before the first run of the daemon, and after a failure until another file begins.
    pub(super) writer: Option<Writer<MemoryFolder>>,
    /// How far the last writer came.
    pub(super) marks: Marks,
    pub(super) lines: VecDeque<Line>,
    /// A checkpoint that is to be made, with its number.
    unmade: Option<(u64, Box<Checkpoint>)>,
    /// The number of the last file; none is known at the begin of a run.
    number: Option<u64>,
    pub(super) random: Random,
    /// Whether it is working on something.
    pub(super) is_busy: bool,
    pub(super) stalled_us: u64,
    /// Until when it is full.
    pub(super) full_us: u64,
    /// The checkpoint that this run of the daemon began with: nobody joins before it is synced.
    pub(super) first: Place,
    /// How many items go before the next checkpoint.
    pub(super) left_count: u64,
    /// When the next run of the daemon begins, while there is none.
    pub(super) restart_us: Option<u64>,
    run_count: u64,
    /// Whether any checkpoint has been finished. A disk that fails from the start prevents that.
    has_checkpoint: bool,
}

impl Storage {
    pub(super) fn new(plan: &Plan) -> Self {
        Self {
            is_there: plan.has_journal(),
            folder: MemoryFolder::new(),
            writer: None,
            marks: Marks::default(),
            lines: VecDeque::new(),
            unmade: None,
            number: None,
            random: Random::of(plan.seed, PART),
            is_busy: false,
            stalled_us: 0,
            full_us: 0,
            first: Place::default(),
            left_count: 0,
            restart_us: None,
            run_count: 0,
            has_checkpoint: false,
        }
    }

    pub(super) fn marks(&self) -> Marks {
        self.writer.as_ref().map_or(self.marks, Writer::marks)
    }

    /// Returns whether parties may join: a new session at once.
    pub(super) fn is_serving(&self) -> bool {
        let is_new = self.run_count == 0;
        self.restart_us.is_none() && (is_new || self.marks().synced >= self.first)
    }

    /// Returns whether anything outlives the daemon: before that there is no session yet.
    pub(super) fn is_begun(&self) -> bool {
        self.has_checkpoint || self.salvage().prefix.is_some()
    }

    /// The daemon ends, with the power or without: in the middle of a write, or of a checkpoint.
    /// What was not kept for sure may be there or not.
    pub(super) fn end(&mut self, is_power: bool, random: &mut Random) {
        if random.percent(50) {
            self.folder.set_room(Some(random.index(2_000)));
            // It ends before anybody hears of an error.
            let _ = self.write().is_ok();
            if let Some((number, checkpoint)) = self.unmade.take() {
                let _ = write_checkpoint(&mut self.folder, number, &checkpoint).is_ok();
            }
            self.folder.set_room(None);
        }
        if is_power {
            let is_unlucky = random.percent(40);
            let luck = |below| match is_unlucky {
                true => 0,
                false => random.index(below),
            };
            self.folder.cut_power(luck);
        }
        (self.writer, self.unmade, self.number) = (None, None, None);
        self.marks = Marks::default();
        self.lines.clear();
    }

    /// Returns a number that no run of the daemon had.
    pub(super) const fn next_run(&mut self) -> u64 {
        self.run_count += 1;
        self.run_count
    }

    fn salvage(&self) -> Salvage {
        salvage(&self.folder).expect("a folder in memory can be read")
    }

    /// Returns what the next run of the daemon finds and its last item, or else the damage.
    pub(super) fn kept(&self) -> Result<(Kept, Place), String> {
        let found = self.salvage();
        if let Some(damage) = found.damage.first() {
            return Err(damage.to_string());
        }
        let kept = found.prefix.ok_or("there is no checkpoint")?;
        Ok(with_last_item(kept))
    }

    /// Returns what a run of the daemon would find if one bit of what is kept had changed, unless
    /// it would report a loss.
    pub(super) fn kept_damaged(&self, random: &mut Random) -> Option<(Kept, Place)> {
        let names = self.folder.names().expect("a folder in memory can be read");
        let name = &names[random.index(names.len())];
        let offset = random.index(self.folder.file_len(name).max(1));
        self.folder.flip(name, offset);
        let found = self.salvage();
        self.folder.flip(name, offset);

        if found.is_incomplete {
            return None;
        }
        found.prefix.map(with_last_item)
    }

    /// Returns whether there is anything to do.
    pub(super) fn has_work(&self) -> bool {
        let is_idle = |writer: &Writer<_>| writer.is_written() && writer.is_synced();
        (self.is_there && self.writer.is_none())
            || !self.lines.is_empty()
            || self.unmade.is_some()
            || self.writer.as_ref().is_some_and(|writer| !is_idle(writer))
    }

    /// Returns how long the next thing takes: mostly little, now and then long.
    pub(super) fn delay_us(&mut self, is_late: bool) -> u64 {
        let is_sync = self.lines.is_empty();
        if self.writer.is_none() {
            return RETRY_US;
        }
        match (is_late, is_sync) {
            (false, false) => 40,
            (false, true) => 400,
            (true, false) if self.random.percent(90) => self.random.range(20, 2_000),
            (true, true) if self.random.percent(90) => self.random.range(200, 20_000),
            (true, false) => self.random.range(2_000, 400_000),
            (true, true) => self.random.range(20_000, 1_500_000),
        }
    }

    /// Takes lines and writes them, up to the next checkpoint.
    fn write(&mut self) -> Result<(), MemoryError> {
        let Some(writer) = &mut self.writer else {
            return Ok(());
        };
        while let Some(line) = self.lines.pop_front() {
            match line {
                Line::Item(place, item) => writer.put(place, &item),
                Line::Checkpoint(checkpoint) if self.unmade.is_none() => {
                    let number = writer.rotate()?;
                    self.number = Some(number);
                    self.unmade = Some((number, checkpoint));
                    break;
                }
                // One is made at a time, and another one comes.
                Line::Checkpoint(_) => {}
            }
        }
        writer.write()
    }

    /// Does one thing.
    pub(super) fn work(&mut self) -> Result<(), JournalError<MemoryError>> {
        let is_sync = self.random.percent(40);
        if !self.lines.is_empty() && !is_sync {
            return Ok(self.write()?);
        }
        if self.random.percent(50)
            && let Some((number, checkpoint)) = self.unmade.take()
        {
            write_checkpoint(&mut self.folder, number, &checkpoint)?;
            self.has_checkpoint = true;
            if let Some(writer) = &mut self.writer {
                writer.note_checkpoint(number);
                writer.write()?;
            }
            return Ok(());
        }
        if let Some(writer) = &mut self.writer {
            writer.sync()?;
        }
        Ok(())
    }

    /// Begins a file that does not follow, with its checkpoint.
    pub(super) fn begin(
        &mut self,
        session: SessionId,
        checkpoint: Box<Checkpoint>,
    ) -> Result<(), MemoryError> {
        let number = match self.number {
            Some(last) => last + 1,
            None => self.salvage().next_number,
        };
        self.number = Some(number);
        let at = (number, checkpoint.upto);
        let writer = Writer::begin(self.folder.clone(), session, at, self.marks)?;
        self.writer = Some(writer);
        self.unmade = Some((at.0, checkpoint));
        Ok(())
    }

    /// The disk failed: nothing more is promised before another file has its checkpoint.
    pub(super) fn fail(&mut self) {
        if let Some(writer) = self.writer.take() {
            self.marks = writer.fail();
        }
        self.unmade = None;
        self.lines.clear();
    }
}

fn with_last_item(kept: Kept) -> (Kept, Place) {
    let last = kept.items.last();
    let upto = last.map_or(kept.checkpoint.upto, |(place, _)| *place);
    (kept, upto)
}
