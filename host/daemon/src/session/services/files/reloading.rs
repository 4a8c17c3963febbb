//! Reloads a buffer by proposing its difference from the disk, so that undo and views survive.
//!
//! 1. A buffer has one reload at a time, and none starts during a Put. Two differences computed on
//!    the same version would both be applied.
//! 2. A reload discards only the edits that existed when it was requested.
//! 3. The last edit and the `Saved` entry are one proposal, so a watcher never sees a completely
//!    reloaded buffer as modified.
//! 4. A merge is a reload that keeps the unsaved edits, and so leaves the buffer modified.

mod compare;
mod listing;
mod merging;

use std::collections::BTreeMap;

use apex_replica::ids::{BufferId, ProposalId, Version};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{BufferKind, SaveCause, Saved};
use apex_replica::model::proposal::{Change, Outcome, Refusal};
use apex_replica::protocol::typed::AnswerCodec;
use apex_replica::protocol::{Answer, ErrorCode, ErrorMessage};

use self::compare::{Difference, Goal, compare};
use super::loading::NO_CONTENT;
use super::opening::Reopen;
use super::saving::Saves;
use super::tracker::Tracker;
use super::{errors, merge_mark};
use crate::channels::reply::{Reply, Response};
use crate::mailbox::Mailbox;
use crate::session::context::{Context, Then};
use crate::storage::disk::hashed::Hashed;
use crate::storage::files::Known;

/// A buffer's file was read and compared with it.
#[derive(Debug)]
pub(super) struct Compared(BufferId, Result<Difference, ErrorMessage>);

/// A reload waits, compares, proposes its steps one at a time, and finishes.
#[derive(Debug)]
pub(super) struct Reloads {
    mailbox: Mailbox<Compared>,
    waiting: BTreeMap<BufferId, Requests>,
    running: BTreeMap<BufferId, Reload>,
    /// The files that had only grown at their last reload.
    grown: BTreeMap<BufferId, Hashed>,
    finished_opens: Vec<Reopen>,
}

/// Requests that one read of the file answers together.
#[derive(Debug, Default)]
struct Requests {
    clients: Vec<Reply>,
    opens: Vec<Reopen>,
    /// The version whose unsaved edits may be discarded.
    version: Version,
    /// Set if one of them is a merge, which is answered with the number of conflicts.
    merge: Option<AnswerCodec<usize>>,
}

#[derive(Debug)]
struct Reload {
    buffer: BufferId,
    requests: Requests,
    name: String,
    /// The buffer's version after the steps proposed so far, if nobody else edits it.
    version: Version,
    /// The content of that version.
    content: Version,
    difference: Difference,
    /// The step that the leader is deciding, or `None` during the comparison.
    proposal: Option<ProposalId>,
    /// Whether a Put has replaced the file since this reload started.
    is_outdated: bool,
}

impl Reload {
    /// Returns the next proposal, which is empty if a directory has not changed.
    fn next_changes(&mut self) -> Vec<Change> {
        let (buffer, base, mut changes) = (self.buffer, self.version, Vec::new());
        if let Some(splices) = self.difference.steps.pop_front() {
            changes.push(Change::Edit {
                buffer,
                base,
                splices,
            });
            if self.requests.merge.is_some() {
                changes.extend(merge_mark::changes(buffer, base));
            }
            self.version = base.next();
            self.content = self.version;
        }
        if self.difference.steps.is_empty() {
            let settings = self.difference.settings.iter().cloned();
            changes.extend(settings.map(|setting| Change::Set(buffer, setting)));
            let content = if self.difference.is_modified {
                NO_CONTENT
            } else {
                self.content
            };
            changes.extend(self.saved(content));
        }
        changes
    }

    fn saved(&self, content: Version) -> Option<Change> {
        let saved = Saved {
            version: self.version,
            content,
            digest: self.difference.known?.digest,
            path: self.name.clone(),
            cause: SaveCause::Load,
        };
        let buffer = self.buffer;
        Some(Change::Saved { buffer, saved })
    }
}

impl Reloads {
    pub(super) const fn new(mailbox: Mailbox<Compared>) -> Self {
        Self {
            mailbox,
            waiting: BTreeMap::new(),
            running: BTreeMap::new(),
            grown: BTreeMap::new(),
            finished_opens: Vec::new(),
        }
    }

    pub(super) fn reload(&mut self, ctx: &Context, client: Reply, id: BufferId) {
        let version = ctx.state().buffer(id).map(Buffer::version);
        let waiting = self.enqueue(id, version.unwrap_or_default());
        waiting.clients.push(client);
    }

    pub(super) fn merge(
        &mut self,
        ctx: &Context,
        client: Reply,
        id: BufferId,
        codec: AnswerCodec<usize>,
    ) {
        self.reload(ctx, client, id);
        self.waiting.entry(id).or_default().merge = Some(codec);
    }

    /// Reloads a version of a buffer. The open continues whether or not that succeeds.
    pub(super) fn reload_for_open(&mut self, open: Reopen, version: Version) {
        self.enqueue(open.buffer, version).opens.push(open);
    }

    pub(super) fn take_finished_opens(&mut self) -> Vec<Reopen> {
        std::mem::take(&mut self.finished_opens)
    }

    /// Records that a Put has replaced a buffer's file.
    pub(super) fn outdate(&mut self, id: BufferId) {
        if let Some(reload) = self.running.get_mut(&id) {
            reload.is_outdated = true;
        }
    }

    /// Returns the file of a reload that `buffer` contains but whose outcome has not arrived.
    pub(super) fn applied(&self, id: BufferId, buffer: &Buffer) -> Option<Known> {
        let reload = self.running.get(&id).filter(|it| !it.is_outdated)?;
        let known = reload.difference.known?;
        (buffer.saved()?.digest == known.digest).then_some(known)
    }

    fn enqueue(&mut self, id: BufferId, version: Version) -> &mut Requests {
        let waiting = self.waiting.entry(id).or_default();
        waiting.version = waiting.version.max(version);
        waiting
    }

    /// Starts the waiting reloads, except those whose file is being read or written.
    pub(super) fn start_waiting(&mut self, ctx: &mut Context, tracker: &Tracker, saves: &Saves) {
        let is_free = |id: &_, _: &mut _| !self.running.contains_key(id) && !saves.is_writing(*id);
        let ready: Vec<_> = self.waiting.extract_if(.., is_free).collect();
        for (id, requests) in ready {
            self.start(ctx, tracker, id, requests);
        }
    }

    fn start(&mut self, ctx: &mut Context, tracker: &Tracker, id: BufferId, requests: Requests) {
        let buffer = match reloadable(ctx, tracker, id, &requests) {
            Ok(buffer) => buffer,
            Err(error) => return self.finish(ctx, id, requests, &Err(error)),
        };
        let listed = tracker.listing(id, buffer);
        let goal = if requests.merge.is_some() {
            Goal::Merge(tracker.merge_base(id))
        } else {
            let may_assume = tracker.known.take_assumed_growth(id);
            let earlier = self.grown.remove(&id).filter(|_| may_assume);
            Goal::Disk(tracker.known.get(id, buffer.name()), earlier)
        };
        let reload = Reload {
            buffer: id,
            requests,
            name: buffer.name().to_owned(),
            version: buffer.version(),
            content: buffer.content(),
            difference: Difference::default(),
            proposal: None,
            is_outdated: false,
        };
        self.running.insert(id, reload);
        let state = ctx.state().clone();
        self.mailbox
            .post_result(move || Compared(id, compare(&state, id, &listed, goal)));
    }

    pub(super) fn compared(
        &mut self,
        ctx: &mut Context,
        tracker: &mut Tracker,
        saves: &Saves,
        Compared(id, result): Compared,
    ) {
        let Some(mut reload) = self.running.remove(&id) else {
            return;
        };
        match result {
            Ok(difference) => {
                reload.difference = difference;
                self.propose_step(ctx, tracker, saves, reload);
            }
            Err(error) => self.finish(ctx, id, reload.requests, &Err(error)),
        }
    }

    fn propose_step(
        &mut self,
        ctx: &mut Context,
        tracker: &mut Tracker,
        saves: &Saves,
        mut reload: Reload,
    ) {
        if reload.is_outdated || saves.is_writing(reload.buffer) {
            return self.restart(reload);
        }
        let changes = reload.next_changes();
        if changes.is_empty() {
            return self.complete(ctx, tracker, reload);
        }
        reload.proposal = Some(ctx.propose(changes));
        self.running.insert(reload.buffer, reload);
    }

    pub(super) fn decided(
        &mut self,
        ctx: &mut Context,
        tracker: &mut Tracker,
        saves: &Saves,
        proposal: ProposalId,
        outcome: &Outcome,
    ) {
        let is_decided = |_: &_, reload: &mut Reload| reload.proposal == Some(proposal);
        let Some((id, reload)) = self.running.extract_if(.., is_decided).next() else {
            return;
        };
        let is_edited = match outcome {
            Ok(applied) => applied.iter().any(|it| it.version != reload.version),
            Err(Refusal::Conflict { .. } | Refusal::Stale { .. }) => {
                return self.finish(ctx, id, reload.requests, &Err(edited(&reload.name)));
            }
            Err(refusal) => {
                let message = format!("cannot reload {}: {refusal}", reload.name);
                let error = ErrorMessage::new(ErrorCode::Retry, message);
                return self.finish(ctx, id, reload.requests, &Err(error));
            }
        };
        match (reload.difference.steps.is_empty(), is_edited) {
            (false, false) => self.propose_step(ctx, tracker, saves, reload),
            // The positions of the remaining steps no longer fit.
            (false, true) => self.finish(ctx, id, reload.requests, &Err(edited(&reload.name))),
            (true, false) => self.complete(ctx, tracker, reload),
            (true, true) => {
                // The predicted version went to the other edit, so Undo must not find it clean.
                let is_wrong = reload.content > reload.requests.version && !reload.is_outdated;
                if let Some(saved) = reload.saved(NO_CONTENT).filter(|_| is_wrong) {
                    ctx.propose_then(vec![saved], Then::Log("recording a reload"));
                }
                self.complete(ctx, tracker, reload);
            }
        }
    }

    /// Records a reload whose steps have all been applied.
    fn complete(&mut self, ctx: &mut Context, tracker: &mut Tracker, reload: Reload) {
        let id = reload.buffer;
        let buffer = ctx.state().buffer(id);
        self.grown.retain(|id, _| ctx.state().buffer(*id).is_some());
        self.grown
            .extend(reload.difference.hashed.map(|it| (id, it)));
        if let Some(listing) = reload.difference.listing {
            tracker.set_listing(ctx.state(), id, listing);
        }
        if let Some(known) = reload.difference.known.filter(|_| !reload.is_outdated) {
            tracker.set_file(id, reload.name, known);
            if buffer.is_some_and(Buffer::is_modified) {
                tracker.set_merge_base(id, &reload.difference.disk);
            }
        }
        let answer = match reload.requests.merge.zip(reload.difference.conflicts) {
            Some((codec, conflicts)) => codec.encode(&conflicts),
            None => Ok(Answer::Done),
        };
        self.finish(ctx, id, reload.requests, &answer);
    }

    fn restart(&mut self, reload: Reload) {
        let waiting = self.enqueue(reload.buffer, reload.version);
        waiting.clients.extend(reload.requests.clients);
        waiting.opens.extend(reload.requests.opens);
        waiting.merge = waiting.merge.or(reload.requests.merge);
    }

    fn finish(&mut self, ctx: &mut Context, id: BufferId, requests: Requests, answer: &Response) {
        // A buffer that the user has closed meanwhile needs no reload.
        if let Err(error) = answer
            && ctx.state().buffer(id).is_some()
            && requests.clients.iter().any(|it| it.connection().is_none())
        {
            errors::show(ctx, id, error);
        }
        self.finished_opens.extend(requests.opens);
        for client in requests.clients {
            ctx.answer(&client, answer.clone());
        }
    }
}

fn reloadable<'a>(
    ctx: &'a Context,
    tracker: &Tracker,
    id: BufferId,
    requests: &Requests,
) -> Result<&'a Buffer, ErrorMessage> {
    let fail = |code, message: String| Err(ErrorMessage::new(code, message));
    let Some(buffer) = ctx.state().buffer(id) else {
        return fail(ErrorCode::NotFound, format!("no buffer {id}"));
    };
    let (name, kind) = (buffer.name(), buffer.kind());
    if !matches!(kind, BufferKind::File | BufferKind::Directory) || !name.starts_with('/') {
        return fail(ErrorCode::BadOp, format!("{name} has no file to read"));
    }
    if tracker.loader.is_loading(id) {
        return fail(ErrorCode::Retry, format!("{name} is still being read"));
    }
    if buffer.is_modified() && buffer.version() != requests.version && requests.merge.is_none() {
        return Err(edited(name));
    }
    Ok(buffer)
}

fn edited(name: &str) -> ErrorMessage {
    let message =
        format!("reloading {name} stopped because it was edited; choose `Merge` or `Get`");
    ErrorMessage::new(ErrorCode::Retry, message)
}
