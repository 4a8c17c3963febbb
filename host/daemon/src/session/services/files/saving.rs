//! Writes buffers to disk: exactly the requested version, and only for the client that leads it.
//!
//! A save waits for its version to arrive, and that of a script also for tools that are starting.
//! It then copies the buffer, waits for hooks, waits for earlier saves of the same buffer, and is
//! written on another thread, alone or in a group.

mod group;
mod hooks;
pub(super) mod job;
mod prepared;

use std::collections::{BTreeSet, VecDeque};
use std::path::PathBuf;

use apex_history::service::History;
use apex_replica::ids::{BufferId, Millis, Shard, Version};
use apex_replica::log::SharedRecord;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{BufferKind, BufferOp, MetaOp, Op, SaveCause, Saved};
use apex_replica::model::format::Eol;
use apex_replica::model::proposal::Change;
use apex_replica::model::records::{EOL, LATEST_MERGE, UNWRITABLE};
use apex_replica::model::state::State;
use apex_replica::protocol::request::Save;
use apex_replica::protocol::{Answer, ErrorCode, ErrorMessage};

use self::group::{Write, Written};
use self::hooks::Hooks;
use self::job::{Done, Job};
use self::prepared::Prepared;
use super::bursts::Bursts;
use super::loading::Loader;
use super::tracker::Tracker;
use super::{errors, lookup};
use crate::channels::reply::Reply;
use crate::config::PUT_WAIT_MS;
use crate::mailbox::Mailbox;
use crate::session::context::{Context, Then};
use crate::storage::disk::{Stamp, backup, temporary};
use crate::storage::files::{Known, paths};
use crate::storage::receipts::Receipts;
use crate::tasks;

#[derive(Debug)]
pub(super) enum Event {
    Written(Vec<Written>),
    /// Warnings about the backups that interrupted saves have left.
    CleanedUp(Vec<String>),
}

#[derive(Debug)]
pub(super) struct Saves {
    mailbox: Mailbox<Event>,
    backups: PathBuf,
    /// Saves that arrived before their version or their tools, each with its deadline.
    early: Vec<(Reply, Save, Millis)>,
    pub(super) hooks: Hooks,
    /// The version whose next save may create a file that is gone, because an agent has asked.
    pub(super) recreation: Option<(BufferId, Version)>,
    queue: VecDeque<Prepared>,
    writing: BTreeSet<BufferId>,
    /// The writes that have yet to get a thread. Their buffers count as being written.
    gathered: Bursts<Write>,
    history: History,
    receipts: Receipts,
    /// The buffers that may have a receipt.
    receipted: BTreeSet<BufferId>,
    /// The previous daemon's saves that have yet to be proposed to their leaders.
    recovered: Vec<(BufferId, Saved)>,
}

impl Saves {
    pub(super) fn new(
        mailbox: Mailbox<Event>,
        backups: PathBuf,
        receipts: Receipts,
        history: History,
    ) -> Self {
        Self {
            mailbox,
            backups,
            early: Vec::new(),
            hooks: Hooks::default(),
            recreation: None,
            queue: VecDeque::new(),
            writing: BTreeSet::new(),
            gathered: Bursts::new(),
            history,
            receipts,
            receipted: BTreeSet::new(),
            recovered: Vec::new(),
        }
    }

    /// Returns whether a save waits for its version, for a hook or for another save.
    pub(super) fn is_waiting(&self) -> bool {
        !self.early.is_empty() || !self.queue.is_empty() || !self.hooks.is_idle()
    }

    pub(super) fn is_idle(&self) -> bool {
        !self.is_waiting() && self.writing.is_empty()
    }

    /// Returns whether a buffer is being written or is queued for writing.
    pub(super) fn is_writing(&self, id: BufferId) -> bool {
        self.writing.contains(&id)
            || self.hooks.holds(id)
            || self.queue.iter().any(|save| save.request.buffer == id)
    }

    pub(super) fn next_deadline(&self) -> Option<Millis> {
        let early = self.early.iter().map(|(_, _, deadline)| *deadline);
        let others = [self.hooks.next_deadline(), self.gathered.deadline()];
        early.chain(others.into_iter().flatten()).min()
    }

    pub(super) fn request(
        &mut self,
        ctx: &mut Context,
        loader: &Loader,
        client: Reply,
        save: Save,
    ) {
        if is_early(ctx, &self.hooks, &client, &save) {
            let deadline = ctx.now().after(PUT_WAIT_MS);
            return self.early.push((client, save, deadline));
        }
        let id = save.buffer;
        let is_allowed = |allowed: &mut _| *allowed == (id, save.version);
        let may_recreate = self.recreation.take_if(is_allowed).is_some();
        match Prepared::new(ctx, loader, client.clone(), save) {
            Ok(mut save) => {
                save.may_recreate = may_recreate;
                self.hooks.admit(ctx, save, &mut self.queue);
            }
            Err(error) => fail(ctx, &client, id, &error),
        }
    }

    /// Fails the saves whose version or tools have not arrived in time.
    pub(super) fn fail_late(&mut self, ctx: &mut Context, now: Millis) {
        for (client, save, _) in self.early.extract_if(.., |(.., end)| *end <= now) {
            let cause = match self.hooks.starting_tool(ctx, &client, &save) {
                Some(tool) => format!("{tool} is still starting, and may have to format the file"),
                None => "the latest edits did not reach the daemon".into(),
            };
            let message = format!("not written: {cause}; save again");
            let error = ErrorMessage::new(ErrorCode::Retry, message);
            fail(ctx, &client, save.buffer, &error);
        }
    }

    /// Moves each waiting save on as far as it can go. `reloaded` returns the file of a reload that
    /// a buffer already contains, but that the tracker has not recorded yet.
    pub(super) fn advance(
        &mut self,
        ctx: &mut Context,
        tracker: &Tracker,
        reloaded: impl Fn(BufferId, &Buffer) -> Option<Known>,
    ) {
        if self.is_waiting() {
            self.gather(ctx, tracker, reloaded);
        }
        let due = self.gathered.take_due(ctx.now());
        self.start(due);
    }

    /// Starts the writes that are waiting for others.
    pub(super) fn write_gathered(&mut self) {
        let all = self.gathered.take_all();
        self.start(all);
    }

    fn start(&self, writes: Vec<Write>) {
        if !writes.is_empty() {
            group::start(writes, &self.mailbox.map(Event::Written));
        }
    }

    fn gather(
        &mut self,
        ctx: &mut Context,
        tracker: &Tracker,
        reloaded: impl Fn(BufferId, &Buffer) -> Option<Known>,
    ) {
        let has_arrived =
            |(client, save, _): &mut (Reply, Save, _)| !is_early(ctx, &self.hooks, client, save);
        let arrived: Vec<_> = self.early.extract_if(.., has_arrived).collect();
        for (client, save, _) in arrived {
            self.request(ctx, &tracker.loader, client, save);
        }
        self.queue.extend(self.hooks.advance(ctx));
        for save in std::mem::take(&mut self.queue) {
            let id = save.request.buffer;
            if self.writing.contains(&id) {
                self.queue.push_back(save);
            } else if let Err(error) = save.check_fence(ctx)
                && !save.was_held
            {
                // The lease moved while the save waited.
                answer(ctx, &save, Some(&error));
            } else {
                let reloaded = reloaded(id, &save.buffer);
                self.write(ctx, tracker, save, reloaded);
            }
        }
    }

    fn write(
        &mut self,
        ctx: &Context,
        tracker: &Tracker,
        mut save: Prepared,
        reloaded: Option<Known>,
    ) {
        let id = save.request.buffer;
        let job = Job {
            state: ctx.state().clone(),
            id,
            buffer: save.buffer.clone(),
            part: save.request.part,
            name: save.name.clone(),
            known: reloaded.or_else(|| tracker.known.get(id, save.buffer.name())),
            is_forced: save.request.is_forced,
            may_recreate: save.may_recreate,
            is_incomplete: save.is_incomplete && reloaded.is_none(),
            backups: self.backups.clone(),
            umasks: ctx.umasks_of(&save.client),
            sudo: save.request.sudo.take(),
            history: self.history.clone(),
            receipts: self.receipts.clone(),
            cause: save.request.cause,
        };
        tracker.known.begin_write(id);
        self.writing.insert(id);
        self.gathered.push(ctx.now(), Write { save, job });
    }

    /// Records and answers a write. Returns the buffer if its own file was replaced.
    pub(super) fn finish(
        &mut self,
        ctx: &mut Context,
        tracker: &mut Tracker,
        save: &Prepared,
        result: &Result<Done, ErrorMessage>,
    ) -> Option<BufferId> {
        let id = save.request.buffer;
        if result.is_ok() && (save.request.part.is_none() || save.buffer.is_private()) {
            self.history
                .saved(id, save.buffer.clone(), save.name.clone());
        }
        // Recorded first, so that the buffer is clean by the time the command finishes.
        if let Ok(Done::OwnFile { saved, stamp, eol }) = result {
            record(ctx, tracker, save, saved, *stamp, *eol);
        }
        if save.name == save.buffer.name()
            && let Some(setting) = UNWRITABLE.update(&save.buffer, save.obstacle)
        {
            let change = Change::Set(id, setting);
            ctx.propose_then(vec![change], Then::Log("recording a file's permissions"));
        }
        answer(ctx, save, result.as_ref().err());
        self.writing.remove(&id);
        tracker.known.end_write(id);
        self.receipted.insert(id);
        self.drop_obsolete_receipt(ctx.state(), id);
        matches!(result, Ok(Done::OwnFile { .. })).then_some(id)
    }

    pub(super) fn published(&mut self, records: &[SharedRecord], state: &State) {
        for record in records {
            if let (Op::Meta(MetaOp::ShardDel(Shard::Buffer(id))), _)
            | (Op::Buffer(BufferOp::Setting { .. }), Shard::Buffer(id)) =
                (&record.entry.op, &record.shard)
            {
                self.drop_obsolete_receipt(state, *id);
            }
        }
    }

    /// Removes a buffer's receipt if it was closed or has become private.
    fn drop_obsolete_receipt(&mut self, state: &State, id: BufferId) {
        if state.buffer(id).is_none_or(Buffer::is_private) && self.receipted.remove(&id) {
            let receipts = self.receipts.clone();
            tasks::spawn_blocking(move || receipts.remove(id));
        }
    }

    /// Tells the tracker about the saves that a restored session's logs lack.
    pub(super) async fn recover(&mut self, state: State, tracker: &mut Tracker) {
        let receipts = self.receipts.clone();
        let recovered = tasks::run_blocking(move || receipts.recover(&state)).await;
        self.recovered = recovered.unwrap_or_default();

        for (id, saved) in &self.recovered {
            let known = Known {
                digest: saved.digest,
                stamp: None,
            };
            tracker.set_file(*id, saved.path.clone(), known);
            self.receipted.insert(*id);
        }
    }

    pub(super) fn log_recovered(&mut self, ctx: &mut Context) {
        for (id, saved) in self.recovered.drain(..) {
            if let Some(buffer) = ctx.state().buffer(id).cloned() {
                log(ctx, id, &buffer, saved, None);
            }
        }
    }

    pub(super) fn clean_up(&self, state: State) {
        let backups = self.backups.clone();
        self.mailbox.post_result(move || {
            let files = lookup::on_disk(&state).filter(|(_, file)| file.kind() == BufferKind::File);
            let files = files.map(|(_, file)| paths::canonical(file.name()));
            temporary::remove_abandoned(&files.collect::<Vec<_>>());
            let warning = |backup: &PathBuf| {
                format!(
                    "a Put was interrupted and its file may be incomplete: save it with Put!, then \
                     delete the backup of its previous contents, {}",
                    backup.display()
                )
            };
            Event::CleanedUp(backup::abandoned(&backups).iter().map(warning).collect())
        });
    }
}

/// Returns whether the version to save is still on its way, or a tool that may hook the save.
fn is_early(ctx: &Context, hooks: &Hooks, client: &Reply, save: &Save) -> bool {
    let buffer = ctx.state().buffer(save.buffer);
    let lacks_version = buffer.is_some_and(|buffer| buffer.version() < save.version);
    lacks_version || hooks.starting_tool(ctx, client, save).is_some()
}

fn record(
    ctx: &mut Context,
    tracker: &mut Tracker,
    save: &Prepared,
    saved: &Saved,
    stamp: Option<Stamp>,
    eol: Option<Eol>,
) {
    let id = save.request.buffer;
    let known = Known {
        digest: saved.digest,
        stamp,
    };
    tracker.set_file(id, saved.path.clone(), known);
    tracker.set_merge_base(id, save.buffer.text());

    log(ctx, id, &save.buffer, saved.clone(), eol);
}

/// Asks a buffer's leader to log a save.
fn log(ctx: &mut Context, id: BufferId, buffer: &Buffer, saved: Saved, eol: Option<Eol>) {
    let mut changes = Vec::new();
    if let Some(eol) = eol.filter(|eol| eol.setting() != EOL.get(buffer)) {
        changes.push(Change::Set(id, EOL.replace(eol.setting())));
    }
    if LATEST_MERGE.get(buffer).is_some() {
        changes.push(Change::Set(id, LATEST_MERGE.clear()));
    }
    changes.push(Change::Saved { buffer: id, saved });
    ctx.propose_then(changes, Then::Log("recording a Put"));
}

/// Answers a save and the requests that were merged with it.
fn answer(ctx: &mut Context, save: &Prepared, error: Option<&ErrorMessage>) {
    match error {
        None => ctx.answer(&save.client, Ok(Answer::Done)),
        Some(error) => fail(ctx, &save.client, save.request.buffer, error),
    }
    for (client, cause) in &save.merged {
        // A hook's request would only show the user the same error again.
        let error = error.filter(|_| *cause != SaveCause::Tool).cloned();
        ctx.answer(client, error.map_or(Ok(Answer::Done), Err));
    }
}

fn fail(ctx: &mut Context, client: &Reply, id: BufferId, error: &ErrorMessage) {
    match client.connection() {
        Some(_) => ctx.answer(client, Err(error.clone())),
        None => errors::show(ctx, id, error),
    }
    errors::publish(ctx, id, error);
}
