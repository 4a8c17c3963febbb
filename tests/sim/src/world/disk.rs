//! The disk behind the daemon, with its journal: slow, late, at times full, failing or still.
//!
//! The daemon hands over what is to be kept, whenever it has done something, and goes on. The disk
//! does one thing at a time: it writes what it was given, syncs what it has written, or makes a
//! checkpoint beside that.

use apex_core::journal::{Checkpoint, JournalError};

use super::restarting::WHOLE;
use super::storage::Line;
use super::{Event, World};
use crate::oracle::hold;
use crate::plan::Kind;
use crate::random::Random;

impl World {
    /// Begins the journal of this run of the daemon.
    pub(super) fn begin_journal(&mut self) {
        if self.storage.is_there {
            let checkpoint = self.authority.begin_journal();
            self.storage.first = checkpoint.upto;
            self.oracles.kept.begin(&checkpoint);
            let found = self.oracles.logs.stand(&checkpoint.marks);
            self.oracles.take(found);
            self.begin_file(checkpoint);
            self.wind_disk();
        }
    }

    fn note_checkpoint(&mut self, checkpoint: &Checkpoint) {
        let found = self.oracles.kept.checkpoint(checkpoint);
        self.oracles.take(found);
        self.storage.left_count = self.storage.random.range(5, 120);
    }

    /// Goes on behind a checkpoint that needs nothing of what was written before.
    fn begin_file(&mut self, checkpoint: Checkpoint) {
        self.note_checkpoint(&checkpoint);
        self.storage.lines.clear();
        let session = checkpoint.session;
        if self.storage.begin(session, Box::new(checkpoint)).is_err() {
            self.storage.fail();
        }
    }

    /// Hands over what the daemon has to keep.
    pub(super) fn keep(&mut self) {
        let items = self.authority.take_items();
        if items.is_empty() {
            return;
        }
        for (place, item) in items {
            let found = self.oracles.kept.put(place, &item);
            self.oracles.take(found);
            self.storage.lines.push_back(Line::Item(place, item));
            self.storage.left_count = self.storage.left_count.saturating_sub(1);
        }
        if self.storage.left_count == 0 {
            let checkpoint = self.authority.checkpoint();
            self.note_checkpoint(&checkpoint);
            let line = Line::Checkpoint(Box::new(checkpoint));
            self.storage.lines.push_back(line);
        }
        self.wind_disk();
    }

    fn is_disk_late(&self) -> bool {
        self.plan.is_on(Kind::LateDisk) && !self.is_calm
    }

    /// Lets the disk work on what there is to do.
    fn wind_disk(&mut self) {
        let is_late = self.is_disk_late();
        let storage = &mut self.storage;
        if storage.is_busy || !storage.has_work() {
            return;
        }
        storage.is_busy = true;
        let at_us = self.now_us.max(storage.stalled_us) + storage.delay_us(is_late);
        if is_late {
            self.fire(Kind::LateDisk);
        }
        self.push(at_us, Event::Disk);
    }

    /// The disk has done something, or tried to.
    pub(super) fn disk_step(&mut self) {
        if self.storage.restart_us.is_some() {
            self.storage.is_busy = false;
            return;
        }
        // The thread that writes is the daemon's, and stands still with it.
        let until_us = self.daemon_frozen_us.max(self.storage.stalled_us);
        if until_us > self.now_us {
            return self.push(until_us, Event::Disk);
        }
        self.storage.is_busy = false;
        if self.now_us >= self.storage.full_us {
            self.storage.folder.set_room(None);
        }
        if self.storage.writer.is_none() {
            let checkpoint = self.authority.checkpoint();
            self.begin_file(checkpoint);
        } else if let Err(error) = self.storage.work() {
            // What it writes, it reads: a disk that fails does so in words.
            let is_said = matches!(error, JournalError::Disk(_));
            let found = hold(is_said, WHOLE, || error.to_string());
            self.oracles.take(found);
            self.storage.fail();
        }
        let marks = self.storage.marks();
        self.oracles.kept.mark(marks);
        let mut out = Vec::new();
        self.authority.note_journal_progress(marks, &mut out);
        self.deliver(out);
        self.wind_disk();
    }

    pub(super) fn stall_disk(&mut self, random: &mut Random) -> bool {
        let until_us = self.now_us + random.range(10_000, 6_000_000);
        self.storage.stalled_us = self.storage.stalled_us.max(until_us);
        true
    }

    /// The disk is full for a while, or its next sync fails.
    pub(super) fn fail_disk(&mut self, random: &mut Random) -> bool {
        if random.percent(50) {
            self.storage.folder.fail_sync();
        } else {
            self.storage.full_us = self.now_us + random.range(10_000, 6_000_000);
            self.storage.folder.set_room(Some(random.index(500)));
        }
        self.storage.is_there
    }
}
