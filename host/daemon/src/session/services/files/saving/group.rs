//! Writes saves on other threads. Many at once share their waits for the disk.
//!
//! A group first makes a durable copy beside each of its files. Each save then runs with all its
//! usual checks, and renames its copy instead of writing one. The group is only a shortcut: a save
//! that gets no copy, or whose file has been touched since, is written as if it were alone.

use apex_history::apply::host::NewFile;
use apex_replica::protocol::ErrorMessage;

use super::job::{Done, Job, ReadyCopy};
use super::prepared::Prepared;
use crate::mailbox::Mailbox;
use crate::storage::disk::batch::{Batch, SINGLE_COUNT_MAX, Staged};
use crate::storage::disk::umask::Umask;
use crate::storage::disk::{sudo, temporary};
use crate::storage::files::paths;
use crate::tasks;

/// The most saves in a group, whose contents are all in memory.
const GROUP_COUNT_MAX: usize = 256;

#[derive(Debug)]
pub(super) struct Write {
    pub(super) save: Prepared,
    pub(super) job: Job,
}

pub(super) type Written = (Prepared, Result<Done, ErrorMessage>);

impl Write {
    fn start_alone(self, mailbox: &Mailbox<Vec<Written>>) {
        mailbox.post_result(move || {
            let result = self.job.run(None);
            vec![self.conclude(result)]
        });
    }

    /// Must follow the sync of the file's directory.
    fn conclude(mut self, result: Result<Done, ErrorMessage>) -> Written {
        if let Ok(done) = &result {
            self.job.confirm(done);
        }
        self.save.obstacle = sudo::obstacle(&paths::canonical(&self.save.name));
        (self.save, result)
    }
}

/// Starts writes of different buffers.
pub(super) fn start(writes: Vec<Write>, mailbox: &Mailbox<Vec<Written>>) {
    let is_many = writes.len() > SINGLE_COUNT_MAX;
    let mut members = Vec::new();
    for write in writes {
        if is_many && write.job.suits_group() {
            members.push(write);
        } else {
            write.start_alone(mailbox);
        }
    }
    if members.is_empty() {
        return;
    }

    let mailbox = mailbox.clone();
    tasks::spawn_blocking(move || {
        let group_count = members.len().div_ceil(GROUP_COUNT_MAX);
        let count = members.len().div_ceil(group_count);

        let mut rest = members.into_iter();
        for _ in 0..group_count {
            write_together(rest.by_ref().take(count), &mailbox);
        }
    });
}

fn write_together(writes: impl Iterator<Item = Write>, mailbox: &Mailbox<Vec<Written>>) {
    let mut members = Vec::new();
    let mut targets = Vec::new();
    for write in writes {
        if let Some(target) = write.job.target() {
            members.push(write);
            targets.push(target);
        } else {
            write.start_alone(mailbox);
        }
    }
    let Some(first) = members.first() else {
        return;
    };

    let backups = first.job.backups.clone();
    let files = Vec::from_iter(targets.iter().map(|target| NewFile {
        path: &target.path,
        bytes: &target.bytes,
        mode: None,
        is_new: false,
    }));
    let batch = Batch::new(&files, &backups);

    let mut copies = stage(&batch, &files).into_iter();
    let mut results = Vec::new();
    for (index, write) in members.into_iter().enumerate() {
        let Some(staged) = copies.next().flatten() else {
            write.start_alone(mailbox);
            continue;
        };
        let result = write.job.run(Some(ReadyCopy {
            target: &targets[index],
            batch: &batch,
            index,
            staged,
        }));
        results.push((write, result));
    }
    if results.is_empty() {
        return;
    }

    batch.finish();
    let conclude = |(write, result): (Write, _)| write.conclude(result);
    mailbox.post(results.into_iter().map(conclude).collect());
}

/// Returns the copy of each file that has got one, or nothing at all. Errors are dropped, because
/// the save that is then written alone meets them again and knows how to report them.
fn stage(batch: &Batch<'_>, files: &[NewFile<'_>]) -> Vec<Option<Staged>> {
    // Files that each need a sync are written sooner by a thread for each.
    if !batch.syncs_together() {
        return Vec::new();
    }

    let paths = Vec::from_iter(files.iter().map(|file| file.path.to_owned()));
    temporary::remove_abandoned(&paths);

    let results = batch.stage(|_| Umask::default()).unwrap_or_default();
    let copies = results.into_iter().map(Result::ok);
    copies.map(|copy| copy.filter(Staged::has_copy)).collect()
}
