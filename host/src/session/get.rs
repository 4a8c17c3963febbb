//! Reloads a buffer by proposing its difference from the disk, so that undo and views survive.
//!
//! 1. A buffer has one reload at a time, and none starts during a Put. Two differences computed on
//!    the same version would both be applied.
//! 2. A reload discards only the edits that existed when it was requested.
//! 3. The last edit and the `Saved` entry are one proposal, so a watcher never sees a completely
//!    reloaded buffer as modified.
//! 4. A merge is a reload that keeps the unsaved edits, and so leaves the buffer modified.

mod compare;
mod merging;

use std::collections::BTreeMap;

use apex_core::ids::{BufferId, Version};
use apex_core::model::buffer::Buffer;
use apex_core::model::entry::{BufferKind, SaveCause, Saved};
use apex_core::model::format::ENCODING;
use apex_core::model::proposal::{Change, Outcome, Refusal};
use apex_core::protocol::v2::extension::payload;
use apex_core::protocol::v2::{Answer, ErrorCode, ErrorMessage};
use apex_core::replica::authority::Asker;

use self::compare::{Difference, Goal, compare};
use super::open::NO_CONTENT;
use super::open::reopen::{self, Reopen};
use super::{OnDecided, Session, merge_mark};
use crate::storage::files::Known;

/// The reloads of a session.
#[derive(Debug, Default)]
pub(super) struct Gets {
    waiting: BTreeMap<BufferId, Requests>,
    running: BTreeMap<BufferId, Get>,
    pub(super) bases: merging::Bases,
}

/// Requests that one read of the file answers together.
#[derive(Debug, Default)]
struct Requests {
    askers: Vec<Asker>,
    opens: Vec<Reopen>,
    /// The version whose unsaved edits may be discarded.
    version: Version,
    /// Set when the leader turned out to be too old to record an encoding.
    is_raw: bool,
    is_merge: bool,
}

#[derive(Debug)]
struct Get {
    requests: Requests,
    name: String,
    /// The buffer's version after the steps proposed so far, if nobody else edits it.
    version: Version,
    /// The content of that version.
    content: Version,
    difference: Difference,
    /// Whether a Put has replaced the file since this reload started.
    is_outdated: bool,
}

impl Gets {
    /// Records that a Put has replaced a buffer's file.
    pub(super) fn outdate(&mut self, id: BufferId) {
        if let Some(get) = self.running.get_mut(&id) {
            get.is_outdated = true;
        }
    }

    /// Returns the file of a reload that `buffer` contains but whose outcome has not arrived.
    pub(super) fn applied(&self, id: BufferId, buffer: &Buffer) -> Option<Known> {
        let get = self.running.get(&id).filter(|get| !get.is_outdated)?;
        let known = get.difference.known?;
        (buffer.saved()?.digest == known.digest).then_some(known)
    }

    fn enqueue(&mut self, id: BufferId, requests: Requests) {
        let waiting = self.waiting.entry(id).or_default();
        waiting.askers.extend(requests.askers);
        waiting.opens.extend(requests.opens);
        waiting.version = waiting.version.max(requests.version);
        waiting.is_raw |= requests.is_raw;
        waiting.is_merge |= requests.is_merge;
    }
}

impl Get {
    /// Returns the next proposal, which is empty if a directory has not changed.
    fn next_changes(&mut self, buffer: BufferId) -> Vec<Change> {
        let (base, mut changes) = (self.version, Vec::new());
        if let Some(splices) = self.difference.steps.pop_front() {
            changes.push(Change::Edit {
                buffer,
                base,
                splices,
            });
            if self.requests.is_merge {
                changes.extend(merge_mark::changes(buffer, base));
            }
            self.version = base.next();
            self.content = self.version;
        }
        if self.difference.steps.is_empty() {
            let settings = self.difference.settings.iter().cloned();
            changes.extend(settings.map(|setting| Change::set(buffer, base, setting)));
            let content = if self.difference.is_modified {
                NO_CONTENT
            } else {
                self.content
            };
            changes.extend(self.saved(buffer, content));
        }
        changes
    }

    fn saved(&self, buffer: BufferId, content: Version) -> Option<Change> {
        let saved = Saved {
            version: self.version,
            content,
            digest: self.difference.known?.digest,
            path: self.name.clone(),
            cause: SaveCause::Load,
        };
        Some(Change::Saved { buffer, saved })
    }
}

impl Session {
    pub(super) fn get(&mut self, asker: Asker, id: BufferId) {
        self.request_get(asker, id, false);
    }

    pub(super) fn merge(&mut self, asker: Asker, id: BufferId) {
        self.request_get(asker, id, true);
    }

    /// Reloads a version of a buffer, then finishes opening it whether or not that succeeded.
    pub(super) fn get_for_open(&mut self, id: BufferId, version: Version, open: Reopen) {
        let requests = Requests {
            opens: vec![open],
            version,
            ..Requests::default()
        };
        self.gets.enqueue(id, requests);
        self.start_get(id);
    }

    fn request_get(&mut self, asker: Asker, id: BufferId, is_merge: bool) {
        let buffer = self.authority.node().state().buffer(id);
        let requests = Requests {
            askers: vec![asker],
            opens: Vec::new(),
            version: buffer.map(Buffer::version).unwrap_or_default(),
            is_raw: false,
            is_merge,
        };
        self.gets.enqueue(id, requests);
        self.start_get(id);
    }

    /// Starts the buffer's waiting reload, unless its file is being read or written.
    pub(super) fn start_get(&mut self, id: BufferId) {
        if self.gets.running.contains_key(&id) || self.puts.is_writing(id) {
            return;
        }
        let Some(requests) = self.gets.waiting.remove(&id) else {
            return;
        };
        let buffer = match self.reloadable(id, &requests) {
            Ok(buffer) => buffer,
            Err(error) => return self.end_get(id, requests, &Err(error)),
        };
        let listed = self.listing_of(id, buffer).unwrap_or_default();
        let is_raw = requests.is_raw;
        let goal = if requests.is_merge {
            Goal::Merge(self.gets.bases.get(id))
        } else {
            Goal::Disk
        };
        let get = Get {
            requests,
            name: buffer.name().to_owned(),
            version: buffer.version(),
            content: buffer.content(),
            difference: Difference::default(),
            is_outdated: false,
        };
        self.gets.running.insert(id, get);
        let state = self.authority.node().state().clone();
        self.background.run(
            move || compare(&state, id, &listed, is_raw, goal),
            move |session, result| session.compared(id, result),
        );
    }

    fn reloadable(&self, id: BufferId, requests: &Requests) -> Result<&Buffer, ErrorMessage> {
        let fail = |code, message: String| Err(ErrorMessage::new(code, message));
        let Some(buffer) = self.authority.node().state().buffer(id) else {
            return fail(ErrorCode::NotFound, format!("no buffer {id}"));
        };
        let (name, kind) = (buffer.name(), buffer.kind());
        if !matches!(kind, BufferKind::File | BufferKind::Directory) || !name.starts_with('/') {
            return fail(ErrorCode::BadOp, format!("{name} has no file to read"));
        }
        if self.opens.is_loading(id) {
            return fail(ErrorCode::Retry, format!("{name} is still being read"));
        }
        if buffer.is_modified() && buffer.version() != requests.version && !requests.is_merge {
            return Err(edited(name));
        }
        Ok(buffer)
    }

    fn compared(&mut self, id: BufferId, result: Result<Difference, ErrorMessage>) {
        let Some(get) = self.gets.running.remove(&id) else {
            return;
        };
        match result {
            Ok(difference) => self.propose_step(id, Get { difference, ..get }),
            Err(error) => self.end_get(id, get.requests, &Err(error)),
        }
    }

    fn propose_step(&mut self, id: BufferId, mut get: Get) {
        if get.is_outdated || self.puts.is_writing(id) {
            return self.restart_get(id, get);
        }
        let changes = get.next_changes(id);
        if changes.is_empty() {
            return self.complete_get(id, get);
        }
        self.gets.running.insert(id, get);
        self.propose(changes, OnDecided::Get(id));
    }

    pub(super) fn get_decided(&mut self, id: BufferId, outcome: Outcome) {
        let Some(get) = self.gets.running.remove(&id) else {
            return;
        };
        let is_edited = match outcome {
            Ok(landed) => landed.iter().any(|landed| landed.version != get.version),
            Err(Refusal::Conflict { .. } | Refusal::Stale { .. }) => {
                return self.end_get(id, get.requests, &Err(edited(&get.name)));
            }
            Err(refusal) => {
                let message = format!("cannot reload {}: {refusal}", get.name);
                let error = ErrorMessage::new(ErrorCode::Retry, message);
                return self.end_get(id, get.requests, &Err(error));
            }
        };
        match (get.difference.steps.is_empty(), is_edited) {
            (false, false) => self.propose_step(id, get),
            // The positions of the remaining steps no longer fit.
            (false, true) => self.end_get(id, get.requests, &Err(edited(&get.name))),
            (true, false) => self.complete_get(id, get),
            (true, true) => {
                // The predicted version went to the other edit, so Undo must not find it clean.
                let is_wrong = get.content > get.requests.version && !get.is_outdated;
                if let Some(saved) = get.saved(id, NO_CONTENT).filter(|_| is_wrong) {
                    self.propose(vec![saved], OnDecided::Tell("recording a reload"));
                }
                self.complete_get(id, get);
            }
        }
    }

    fn complete_get(&mut self, id: BufferId, mut get: Get) {
        let buffer = self.authority.node().state().buffer(id);
        let is_modified = buffer.is_some_and(Buffer::is_modified);
        let is_utf8 = buffer.is_some_and(|buffer| buffer.setting(ENCODING).is_none());
        let mut settings = get.difference.settings.iter();
        if is_utf8 && settings.any(|new| new.key == ENCODING && new.value.is_some()) {
            // An older leader ignored the setting, so Put would convert the decoded text.
            get.requests.is_raw = true;
            return self.restart_get(id, get);
        }
        if let Some(listing) = get.difference.listing {
            self.know_listing(id, listing);
        }
        if let Some(known) = get.difference.known.filter(|_| !get.is_outdated) {
            self.known.insert(id, get.name, known);
            self.incomplete.remove(&id);
            if is_modified {
                self.gets.bases.insert(id, &get.difference.disk);
            }
        }
        let conflicts = get.difference.conflicts.as_ref();
        self.end_get(
            id,
            get.requests,
            &conflicts.map_or(Ok(Answer::Done), payload::encode),
        );
    }

    fn restart_get(&mut self, id: BufferId, get: Get) {
        self.gets.enqueue(
            id,
            Requests {
                version: get.version,
                ..get.requests
            },
        );
        self.start_get(id);
    }

    fn end_get(&mut self, id: BufferId, requests: Requests, answer: &Result<Answer, ErrorMessage>) {
        if let Err(error) = answer
            && requests
                .askers
                .iter()
                .any(|asker| asker.connection.is_none())
        {
            let state = self.authority.node().state();
            let name = state.buffer(id).map_or("", Buffer::name);
            let directory = state.directory_for(name.trim_end_matches('/')).to_owned();
            self.tell_error(&directory, &error.message);
        }
        for open in requests.opens {
            reopen::finish(self, open);
        }
        for asker in requests.askers {
            self.answer(asker, answer.clone());
        }
        self.start_get(id);
    }
}

fn edited(name: &str) -> ErrorMessage {
    let message = format!("reloading {name} stopped because it was edited; run Merge or Get");
    ErrorMessage::new(ErrorCode::Retry, message)
}
