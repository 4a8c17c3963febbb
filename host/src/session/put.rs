//! Writing files: the text of the version that was named, past the guard, under the fence of
//! whoever asked.

mod hooks;
mod job;

use std::collections::{BTreeSet, VecDeque};
use std::path::PathBuf;

use apex_core::ids::{BufferId, Epoch, Millis, Version};
use apex_core::model::buffer::Buffer;
use apex_core::model::entry::{BufferKind, SaveCause, Saved};
use apex_core::model::format::Eol;
use apex_core::model::proposal::Change;
use apex_core::model::records;
use apex_core::protocol::v2::{Answer, ErrorCode, ErrorMessage};
use apex_core::replica::authority::Asker;
use apex_core::text::Span;

use self::job::{Done, Job};
use super::{OnDecided, Session, lookup};
use crate::config::PUT_WAIT_MS;
use crate::storage::disk::{Written, backup, temporary};
use crate::storage::files::{Known, paths};

/// What is to be written.
#[derive(Clone, Debug)]
pub(super) struct Wish {
    pub(super) buffer: BufferId,
    pub(super) version: Version,
    pub(super) epoch: Epoch,
    pub(super) path: Option<String>,
    /// What of the text; all of it if none.
    pub(super) part: Option<Span>,
    pub(super) is_forced: bool,
    pub(super) cause: SaveCause,
}

/// The puts of a session. Those of one buffer go one after the other.
#[derive(Debug, Default)]
pub(super) struct Puts {
    /// Those that wait for their version.
    early: Vec<(Asker, Wish, Millis)>,
    /// Those that wait for another put of their buffer.
    queue: VecDeque<Put>,
    running: BTreeSet<BufferId>,
    pub(super) hooks: hooks::Hooks,
}

/// A put whose text is there.
#[derive(Debug)]
struct Put {
    asker: Asker,
    wish: Wish,
    /// The buffer at the version to write.
    buffer: Buffer,
    /// The absolute name to write to.
    name: String,
    /// Whether the buffer's file was only partly loaded at that version.
    is_incomplete: bool,
    /// Whether it passed the fence and then waited for hooks, which must not make it fail.
    was_held: bool,
    /// Later requests for the same text, which this write also answers.
    merged: Vec<(Asker, SaveCause)>,
}

impl Puts {
    /// Returns whether a put waits for its version, for a hook or for another put.
    pub(super) fn is_waiting(&self) -> bool {
        !self.early.is_empty() || !self.queue.is_empty() || !self.hooks.is_idle()
    }

    pub(super) fn is_idle(&self) -> bool {
        !self.is_waiting() && self.running.is_empty()
    }

    /// Returns whether a buffer is being written or is queued for writing.
    pub(super) fn is_writing(&self, id: BufferId) -> bool {
        self.running.contains(&id)
            || self.hooks.holds(id)
            || self.queue.iter().any(|put| put.wish.buffer == id)
    }

    pub(super) fn next_deadline(&self) -> Option<Millis> {
        self.early
            .iter()
            .map(|(_, _, deadline)| *deadline)
            .chain(self.hooks.next_deadline())
            .min()
    }
}

impl Session {
    pub(super) fn put(&mut self, asker: Asker, wish: Wish) {
        if self.is_early(&wish) {
            let deadline = self.now().after(PUT_WAIT_MS);
            return self.puts.early.push((asker, wish, deadline));
        }
        match self.prepare(asker, wish.clone()) {
            Ok(put) => {
                let now = self.now();
                self.puts
                    .hooks
                    .admit(put, &self.authority, now, &mut self.puts.queue);
            }
            Err(error) => self.put_failed(asker, wish.buffer, error),
        }
    }

    pub(super) fn end_late_puts(&mut self, now: Millis) {
        let early = std::mem::take(&mut self.puts.early);
        for (asker, wish, deadline) in early {
            if deadline > now {
                self.puts.early.push((asker, wish, deadline));
                continue;
            }
            let words = "not written: the latest edits did not reach the daemon; try Put again";
            let error = ErrorMessage::new(ErrorCode::Retry, words);
            self.put_failed(asker, wish.buffer, error);
        }
    }

    /// Starts the puts whose version is there and whose buffer is not being written.
    pub(super) fn start_puts(&mut self) {
        if !self.puts.is_waiting() {
            return;
        }
        for (asker, wish, deadline) in std::mem::take(&mut self.puts.early) {
            if self.is_early(&wish) {
                self.puts.early.push((asker, wish, deadline));
            } else {
                self.put(asker, wish);
            }
        }
        let now = self.now();
        self.puts
            .queue
            .extend(self.puts.hooks.advance(&self.authority, now, &mut self.out));
        for put in std::mem::take(&mut self.puts.queue) {
            if self.puts.running.contains(&put.wish.buffer) {
                self.puts.queue.push_back(put);
            } else {
                self.start_put(put);
            }
        }
    }

    /// Starts the Puts that wait for hooks.
    pub(super) fn flush_puts(&mut self) {
        self.puts.hooks.expire();
        self.start_puts();
    }

    /// Returns whether the version to put is still on its way.
    fn is_early(&self, wish: &Wish) -> bool {
        let buffer = self.authority.node().state().buffer(wish.buffer);
        buffer.is_some_and(|buffer| buffer.version() < wish.version)
    }

    /// Takes the text of the version, which must be the present one.
    fn prepare(&self, asker: Asker, wish: Wish) -> Result<Put, ErrorMessage> {
        let fail = |code, words: String| Err(ErrorMessage::new(code, words));
        let Some(buffer) = self.authority.node().state().buffer(wish.buffer) else {
            return fail(ErrorCode::NotFound, format!("no buffer {}", wish.buffer));
        };
        if buffer.version() != wish.version {
            let words = format!(
                "not written: {} was edited during the Put; try again",
                buffer.name()
            );
            return fail(ErrorCode::Retry, words);
        }
        let kind = buffer.kind();
        if kind == BufferKind::Tag || (kind != BufferKind::File && wish.path.is_none()) {
            let words = format!(
                "{} is not a file; `Put NAME` writes it to one",
                buffer.name()
            );
            return fail(ErrorCode::BadOp, words);
        }
        let name = buffer.name();
        let target = wish.path.as_deref().unwrap_or(name);
        let state = self.authority.node().state();
        let directory = state.directory_for(name.trim_end_matches('/'));
        let path = paths::join(directory, target)
            .map_err(|error| ErrorMessage::new(ErrorCode::NotFound, error.to_string()))?;
        if self.opens.is_loading(wish.buffer) {
            let words = format!("{name} is still being read; try Put again when it has loaded");
            return fail(ErrorCode::Retry, words);
        }
        if let Some(at) = wish.part.filter(|at| !at.fits(buffer.text().len())) {
            let words = format!("not written: #{},#{} is outside the text", at.q0, at.q1);
            return fail(ErrorCode::BadOp, words);
        }
        Ok(Put {
            asker,
            buffer: buffer.clone(),
            name: path,
            is_incomplete: self.incomplete.contains(&wish.buffer),
            was_held: false,
            merged: Vec::new(),
            wish,
        })
    }

    fn start_put(&mut self, put: Put) {
        let id = put.wish.buffer;
        // Checked again: the lease may have moved while another put was written.
        if let Err(error) = self
            .authority
            .may_put(put.asker.attachment, id, put.wish.epoch)
            && !put.was_held
        {
            return self.put_done(&put, Err(error));
        }
        let reloaded = self.gets.applied(id, &put.buffer);
        let job = Job {
            state: self.authority.node().state().clone(),
            id,
            buffer: put.buffer.clone(),
            part: put.wish.part,
            name: put.name.clone(),
            known: reloaded.or_else(|| self.known.get(id, put.buffer.name())),
            is_forced: put.wish.is_forced,
            is_incomplete: put.is_incomplete && reloaded.is_none(),
            backups: self.backups_dir(),
        };
        self.known.begin_write(id);
        self.puts.running.insert(id);
        self.background.run(
            move || job.run(),
            move |session, result| session.put_done(&put, result),
        );
    }

    fn put_done(&mut self, put: &Put, result: Result<Done, ErrorMessage>) {
        let id = put.wish.buffer;
        let failure = result.as_ref().err().cloned();
        match result {
            Ok(done) => {
                // Recorded first, so that the buffer is clean by the time the command finishes.
                if let Done::OwnFile { written, eol } = done {
                    self.record_put(put, written, eol);
                }
                self.answer(put.asker, Ok(Answer::Done));
            }
            Err(error) => self.put_failed(put.asker, id, error),
        }
        for (asker, cause) in &put.merged {
            // A hook's request would only show the user the same error again.
            let failure = failure.clone().filter(|_| *cause != SaveCause::Tool);
            self.answer(*asker, failure.map_or(Ok(Answer::Done), Err));
        }
        self.puts.running.remove(&id);
        self.known.end_write(id);
        self.start_get(id);
    }

    fn record_put(&mut self, put: &Put, written: Written, eol: Option<Eol>) {
        let (buffer, version, name) = (put.wish.buffer, put.wish.version, put.buffer.name());
        let known = Known {
            digest: written.digest,
            stamp: Some(written.stamp),
        };
        self.known.insert(buffer, name.into(), known);
        self.incomplete.remove(&buffer);
        self.gets.outdate(buffer);
        self.gets.bases.insert(buffer, put.buffer.text());
        let saved = Saved {
            version,
            content: put.buffer.content(),
            digest: written.digest,
            path: name.into(),
            cause: put.wish.cause,
        };
        let mut changes = Vec::new();
        if let Some(eol) = eol.filter(|eol| eol.setting() != records::EOL.get(&put.buffer)) {
            changes.push(Change::set(
                buffer,
                version,
                records::EOL.replace(eol.setting()),
            ));
        }
        if records::LATEST_MERGE.get(&put.buffer).is_some() {
            changes.push(Change::set(buffer, version, records::LATEST_MERGE.clear()));
        }
        changes.push(Change::Saved { buffer, saved });
        self.propose(changes, OnDecided::Tell("recording a Put"));
    }

    /// Removes the temporary files of Puts that a crash interrupted, and reports their backups.
    pub(super) fn clean_up_puts(&self) {
        let (state, backups) = (self.authority.node().state().clone(), self.backups_dir());
        let clean_up = move || {
            let files = lookup::on_disk(&state).filter(|(_, file)| file.kind() == BufferKind::File);
            let files: Vec<_> = files
                .map(|(_, file)| paths::canonical(file.name()))
                .collect();
            temporary::remove_abandoned(&files);
            backup::abandoned(&backups)
        };
        self.background.run(clean_up, |session, backups| {
            session.config.notices.extend(backups.iter().map(|backup| {
                format!(
                    "a Put was interrupted and its file may be incomplete: save it with Put!, \
                     then delete the backup of its previous contents, {}",
                    backup.display()
                )
            }));
            session.tell_found();
            session.settle();
        });
    }

    fn backups_dir(&self) -> PathBuf {
        self.config.journals_dir.with_file_name("backups")
    }

    fn put_failed(&mut self, asker: Asker, buffer: BufferId, error: ErrorMessage) {
        self.file_errors.failed(buffer, &error);
        if asker.connection.is_some() {
            return self.answer(asker, Err(error));
        }
        let state = self.authority.node().state();
        let name = state.buffer(buffer).map_or("", |buffer| buffer.name());
        let directory = state.directory_for(name.trim_end_matches('/')).to_owned();
        self.tell_error(&directory, &error.message);
    }
}
