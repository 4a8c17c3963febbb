//! The file service: every request that reads or writes the user's files.
//!
//! [`Files`] routes requests and events to parts that each own their state, and passes one part's
//! results on to the next. Nothing here blocks: disk access runs on other threads and comes back as
//! an [`Event`].

mod agent;
mod bursts;
mod comparing;
mod errors;
mod history;
mod history_host;
mod line_edits;
mod line_merge;
mod loading;
mod lookup;
mod merge_mark;
mod opening;
mod operations;
mod preview;
mod read;
mod rebasing;
mod recent;
mod reloading;
mod saving;
mod secrecy;
mod shell_commands;
mod steps;
#[cfg(test)]
mod tests;
mod tracker;
mod worker;

use std::path::PathBuf;

use apex_history::service::History;
pub(in crate::session) use apex_history::timeline::Scope;
use apex_history::timeline::Served;
use apex_replica::ids::{AttachmentId, BufferId, Millis, ProcessId, ProposalId, TermId};
use apex_replica::log::SharedRecord;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::proposal::Outcome;
use apex_replica::model::state::State;
use apex_replica::protocol::agent::AgentRequest;
use apex_replica::protocol::comparison::{
    ComparisonRequest, Content, Show, TypedComparisonRequest,
};
use apex_replica::protocol::event::Topic;
use apex_replica::protocol::history::{HistoryRequest, TypedHistoryRequest};
use apex_replica::protocol::request::{FileRequest, TypedFileRequest};
use apex_replica::protocol::timeline::TimelineRequest;
use apex_replica::protocol::typed::Lines;
use apex_replica::protocol::{Answer, ErrorCode, ErrorMessage};
use tokio::time::Instant;

use self::history::authors::Authors;
use self::history::{listing, revert};
pub(in crate::session) use self::loading::first_piece;
use self::opening::{Opener, Opens};
use self::operations::Operation;
use self::read::Texts;
use self::reloading::Reloads;
use self::saving::Saves;
use self::secrecy::Secrecy;
pub(in crate::session) use self::shell_commands::Runner;
use self::shell_commands::ShellCommands;
use self::tracker::Tracker;
use self::worker::Worker;
use crate::channels::daemon::DaemonHandle;
use crate::channels::reply::{Reply, Response};
use crate::channels::session::Move;
use crate::locate;
use crate::mailbox::Mailbox;
use crate::session::comparisons;
use crate::session::context::Context;
use crate::storage::files::known::KnownFiles;
use crate::storage::files::{guard, path_of};
use crate::storage::receipts::Receipts;
use crate::terminal::ShellEvent;
use crate::trust::TrustStore;

/// The result of work on another thread, which the loop passes back to [`Files::event`].
#[derive(Debug)]
pub(in crate::session) struct Event(Box<Work>);

#[derive(Debug)]
enum Work {
    /// The file of a buffer that a client wants reloaded has changed.
    Outdated(Reply, BufferId),
    /// A request that changes nothing has its answer.
    Answer(Reply, Response),
    /// The texts of a comparison have been read, unless there is an error.
    Compare(Reply, Show, Result<(), ErrorMessage>),
    Open(opening::Event),
    Load(loading::Event),
    Reload(reloading::Compared),
    Save(saving::Event),
    Secrets(secrecy::Found),
    Shell(shell_commands::Event),
    Worker(worker::Event),
}

impl Event {
    /// Returns whether the history must have the entries so far.
    pub(in crate::session) fn needs_history(&self) -> bool {
        matches!(*self.0, Work::Worker(worker::Event::State(_)))
    }
}

#[derive(Debug)]
pub(in crate::session) struct Files {
    mailbox: Mailbox<Work>,
    tracker: Tracker,
    opens: Opens,
    reloads: Reloads,
    saves: Saves,
    secrecy: Secrecy,
    worker: Worker,
    commands: ShellCommands,
    authors: Authors,
    texts: Texts,
    history: History,
    trust: Option<TrustStore>,
}

impl Files {
    #[expect(clippy::needless_pass_by_value, reason = "services own their inputs")]
    pub(in crate::session) fn new(
        ctx: &Context,
        mailbox: Mailbox<Event>,
        known: KnownFiles,
        journals_dir: PathBuf,
        daemon: DaemonHandle,
        history: &History,
    ) -> Self {
        let mailbox = mailbox.map(|work| Event(Box::new(work)));
        let backups = journals_dir.with_file_name("backups");
        let receipts = Receipts::new(journals_dir.join(ctx.authority.session().to_string()));
        Self {
            tracker: Tracker::new(mailbox.map(Work::Load), known.clone()),
            opens: Opens::new(mailbox.map(Work::Open)),
            reloads: Reloads::new(mailbox.map(Work::Reload)),
            saves: Saves::new(
                mailbox.map(Work::Save),
                backups.clone(),
                receipts,
                history.clone(),
            ),
            secrecy: Secrecy::new(mailbox.map(Work::Secrets), ctx.state()),
            trust: daemon.trust.clone(),
            commands: ShellCommands::new(mailbox.map(Work::Shell), daemon.trust.clone()),
            worker: Worker::new(
                mailbox.map(Work::Worker),
                daemon,
                history.clone(),
                backups,
                known,
                ctx.environments.clone(),
            ),
            authors: Authors::new(ctx.state()),
            texts: Texts::default(),
            history: history.clone(),
            mailbox,
        }
    }

    /// Finds what the previous daemon left behind in a restored or imported session.
    pub(in crate::session) fn restore(&mut self, ctx: &Context) {
        self.tracker.loader.find_incomplete(ctx.state());
        self.opens.windowless.find_orphans(ctx);
    }

    /// Finds the saves that the previous daemon wrote but did not log. This must end before a tool
    /// can look at their files.
    pub(in crate::session) async fn recover_saves(&mut self, state: &State) {
        self.saves.recover(state.clone(), &mut self.tracker).await;
    }

    /// Removes the temporary files of saves that a crash interrupted, and reports their backups.
    pub(in crate::session) fn clean_up(&mut self, ctx: &Context) {
        self.saves.clean_up(ctx.state().clone());
    }

    /// Continues to follow the commands of adopted terminals, and ends the operations that the
    /// previous daemon has left running. It must be the worker's first job.
    pub(in crate::session) fn recover_operations(&mut self, ctx: &mut Context) {
        worker::show_progress(ctx, None);
        self.commands.recover(ctx.state(), &mut self.worker);
    }

    /// Logs the recovered saves and reports the unfinished loads, now that the session can change.
    pub(in crate::session) fn journal_started(&mut self, ctx: &mut Context) {
        self.saves.log_recovered(ctx);

        let orphans = &self.opens.windowless.orphans;
        self.tracker.loader.report_incomplete(ctx, orphans);
    }

    pub(in crate::session) fn request(
        &mut self,
        ctx: &mut Context,
        reply: Reply,
        request: FileRequest,
    ) {
        let (opens, tracker) = (&mut self.opens, &self.tracker);
        match request {
            FileRequest::Open { directory, path } => {
                opens.open(ctx, tracker, Opener::Client(reply), &directory, &path);
            }
            FileRequest::OpenPrivate(path) => {
                opens.open(ctx, tracker, Opener::Private(reply), "/", &path);
            }
            FileRequest::Show(path, address) => {
                opens.open(ctx, tracker, Opener::Show(address), "/", &path);
            }
            FileRequest::Load(name) => opens.load(ctx, reply, name),
            FileRequest::Unload(buffer) => opens.windowless.release(reply.attachment, Some(buffer)),
            FileRequest::Read { directory, path } => read::send_file(ctx, reply, &directory, &path),
            FileRequest::Preview(name, skip) => {
                let state = ctx.state().clone();
                self.answer_later(reply, move || preview::read(&state, &name, skip));
            }
            FileRequest::Reload(buffer) => self.reloads.reload(ctx, reply, buffer),
            FileRequest::Save(save) => self.saves.request(ctx, &tracker.loader, reply, save),
            FileRequest::ContinueSave(id) => self.saves.hooks.resume(reply.attachment, id),
            FileRequest::Create(path, text) => {
                let operation = Operation::Create(path_of(&path), text);
                self.operate(reply, operation);
            }
            FileRequest::Rename(from, to) => {
                let operation = Operation::Rename(Move {
                    from: path_of(&from),
                    to: path_of(&to),
                });
                self.operate(reply, operation);
            }
            FileRequest::Delete(path) => {
                let operation = Operation::Delete(path_of(&path));
                self.operate(reply, operation);
            }
            FileRequest::CreateDirectory(path) => {
                let operation = Operation::CreateDirectory(path_of(&path));
                self.operate(reply, operation);
            }
            FileRequest::Trash(path) => {
                let operation = Operation::Trash(path_of(&path));
                self.operate(reply, operation);
            }
            FileRequest::Copy(from, to) => {
                let (from, to) = (path_of(&from), path_of(&to));
                self.operate(reply, Operation::Copy { from, to });
            }
            FileRequest::EditLines(files) => self.worker.enqueue(reply, |session| {
                let failures = line_edits::perform(session, files)?;
                TypedFileRequest::edit_lines()
                    .encode(&failures)
                    .map(Served::Answer)
            }),
            FileRequest::History(request) => self.history(ctx, reply, request),
            FileRequest::Comparison(request) => self.compare(ctx, reply, request),
            FileRequest::Agent(_, AgentRequest::Reload(buffer)) => {
                self.reload_if_changed(ctx, reply, buffer);
            }
            FileRequest::Agent(_, AgentRequest::Unload(buffer)) => {
                opens.windowless.release(reply.attachment, Some(buffer));
                ctx.answer(&reply, Ok(Answer::Done));
            }
            FileRequest::Agent(_, AgentRequest::Recreate(buffer, version)) => {
                self.saves.recreation = Some((buffer, version));
                ctx.answer(&reply, Ok(Answer::Done));
            }
            FileRequest::Agent(root, request) => {
                let (umasks, trust) = (ctx.umasks_of(&reply), self.trust.clone());
                let job = agent::job(ctx.state(), tracker, umasks, trust, root, request);
                self.answer_later(reply, job);
            }
            FileRequest::Locate(directory, mentions) => self.answer_later(reply, move || {
                let lines = locate::locate(&directory, &mentions);
                TypedFileRequest::locate().encode(&Lines(lines))
            }),
            FileRequest::Timeline(..) => ctx.answer(&reply, Err(ErrorMessage::misplaced())),
        }
        self.continue_reloads(ctx);
    }

    /// Points buffers at the files that another session has moved.
    pub(in crate::session) fn follow(&mut self, moved: Move) {
        self.operate(Reply::NOBODY, Operation::Follow(moved));
    }

    pub(in crate::session) fn timeline(
        &mut self,
        ctx: &mut Context,
        reply: Reply,
        scope: Scope,
        request: TimelineRequest,
    ) {
        if self.worker.is_full() {
            return ctx.refuse(
                &reply,
                ErrorCode::Retry,
                "the file history is busy; try again",
            );
        }
        self.commands.serve(&mut self.worker, reply, scope, request);
    }

    /// Returns the root of the project in which a directory's commands are recorded, if they are.
    pub(in crate::session) fn recorded_root(
        &self,
        state: &State,
        directory: &str,
    ) -> Option<PathBuf> {
        self.commands.root_of(state, &path_of(directory)).ok()
    }

    /// Queues the snapshot that lets a command start without leaving a change unrecorded.
    pub(in crate::session) fn prepare_command(&mut self, root: PathBuf) {
        self.commands.prepare(&mut self.worker, root);
    }

    /// Calls `then` on another thread once the jobs that are queued now have ended.
    pub(in crate::session) fn after_jobs(&mut self, then: impl FnOnce() + Send + 'static) {
        self.worker.enqueue(Reply::NOBODY, move |_| {
            then();
            Ok(Served::Answer(Answer::Done))
        });
        self.continue_operations();
    }

    pub(in crate::session) fn process_started(
        &mut self,
        state: &State,
        process: ProcessId,
        root: PathBuf,
        at: Instant,
    ) {
        self.commands
            .process_started(state, &mut self.worker, process, root, at);
    }

    /// Returns whether a snapshot is queued for a program that has exited. It says so only once.
    pub(in crate::session) fn end_command(&mut self, runner: Runner) -> bool {
        self.commands.exited(&mut self.worker, runner)
    }

    pub(in crate::session) fn shell_event(
        &mut self,
        ctx: &mut Context,
        term: TermId,
        event: ShellEvent,
    ) {
        self.commands
            .shell_event(ctx, &mut self.worker, term, event);
    }

    fn operate(&mut self, reply: Reply, operation: Operation) {
        self.worker.enqueue(reply, |session| {
            operations::perform(session, operation).map(|()| Served::Answer(Answer::Done))
        });
    }

    fn history(&mut self, ctx: &mut Context, reply: Reply, request: HistoryRequest) {
        let (state, now) = (ctx.state().clone(), ctx.now());
        match request.into_typed() {
            TypedHistoryRequest::List(filter, codec) => {
                let authors = self.authors.clone();
                let list = move || codec.encode(&listing::list(&state, &authors, &filter, now));
                self.answer_later(reply, list);
            }
            TypedHistoryRequest::Revert(id, codec) => {
                self.answer_later(reply, move || codec.encode(&revert::plan(&state, id)?));
            }
            TypedHistoryRequest::Merge(..) if ctx.authority.is_watcher(reply.attachment) => {
                let message = "a watching UI cannot merge; take over first";
                ctx.refuse(&reply, ErrorCode::Denied, message);
            }
            TypedHistoryRequest::Merge(buffer, codec) => {
                self.reloads.merge(ctx, reply, buffer, codec);
            }
        }
    }

    fn compare(&self, ctx: &mut Context, reply: Reply, request: ComparisonRequest) {
        let state = ctx.state().clone();
        let is_on_disk = |side: &Content| matches!(side, Content::Disk(_));
        match request.into_typed() {
            TypedComparisonRequest::Show(mut show, _) if show.sides.iter().any(is_on_disk) => {
                self.mailbox.post_result(move || {
                    let result = comparing::read_sides(&state, &mut show);
                    Work::Compare(reply, *show, result)
                });
            }
            TypedComparisonRequest::Show(show, _) => comparisons::show(ctx, reply, *show),
            TypedComparisonRequest::Close(name, _) => comparisons::close(ctx, reply, &name),
            TypedComparisonRequest::Pair(paths, codec) => {
                self.answer_later(reply, move || codec.encode(&comparing::pair(&paths)?));
            }
            TypedComparisonRequest::ListChanges(filter, codec) => {
                let authors = self.authors.clone();
                let now = ctx.now();
                let rows = move || codec.encode(&listing::rows(&state, &authors, &filter, now));
                self.answer_later(reply, rows);
            }
            TypedComparisonRequest::ShowChange(id, buffer, description, mode, _) => {
                self.mailbox.post_result(move || {
                    match revert::preview(&state, id, buffer, *description, mode) {
                        Ok(show) => Work::Compare(reply, show, Ok(())),
                        Err(error) => Work::Answer(reply, Err(error)),
                    }
                });
            }
        }
    }

    /// A UI asks this for all its files after a shell command, so most need not be read again.
    fn reload_if_changed(&mut self, ctx: &mut Context, reply: Reply, id: BufferId) {
        let saved = ctx
            .state()
            .buffer(id)
            .filter(|buffer| !buffer.is_modified());
        let name = saved.map_or("", Buffer::name);
        let Some(known) = self.tracker.known.get(id, name) else {
            return self.reload_if_saved(ctx, reply, id);
        };

        let path = path_of(name);
        self.mailbox.post_result(move || {
            if path.exists() && guard(&path, Some(&known)).is_ok() {
                Work::Answer(reply, Ok(Answer::Done))
            } else {
                Work::Outdated(reply, id)
            }
        });
    }

    fn reload_if_saved(&mut self, ctx: &mut Context, reply: Reply, buffer: BufferId) {
        if ctx.state().buffer(buffer).is_some_and(Buffer::is_modified) {
            let message = "the buffer has unsaved changes";
            return ctx.refuse(&reply, ErrorCode::BadOp, message);
        }
        // A reload never discards edits that are made after it was requested.
        self.reloads.reload(ctx, reply, buffer);
    }

    fn answer_later(&self, reply: Reply, work: impl FnOnce() -> Response + Send + 'static) {
        self.mailbox.post_result(|| Work::Answer(reply, work()));
    }

    /// Subscribes to [`Topic::FileError`] or [`Topic::Saves`].
    pub(in crate::session) fn subscribe(&mut self, ctx: &mut Context, reply: Reply, topic: Topic) {
        if let Topic::FileError {
            buffer,
            includes_past: true,
        } = topic
            && let Some(error) = self.tracker.loader.error(buffer)
        {
            return errors::send(ctx, &reply, error);
        }
        ctx.subscriptions.add(topic, reply);
    }

    /// Sends the bytes of the buffer with this name or id, once it has loaded.
    pub(in crate::session) fn send_text(&mut self, ctx: &Context, reply: Reply, name: &str) {
        self.texts.request(ctx, &self.tracker.loader, reply, name);
    }

    pub(in crate::session) fn event(&mut self, ctx: &mut Context, event: Event) {
        let tracker = &mut self.tracker;
        match *event.0 {
            Work::Answer(reply, answer) => ctx.answer(&reply, answer),
            Work::Compare(reply, show, Ok(())) => comparisons::show(ctx, reply, show),
            Work::Compare(reply, show, Err(error)) => {
                comparisons::watch_buffers(ctx, &show);
                ctx.answer(&reply, Err(error));
            }
            Work::Open(event) => {
                if let Some((open, version)) = self.opens.event(ctx, tracker, event) {
                    self.reloads.reload_for_open(open, version);
                }
            }
            Work::Load(event) => {
                self.opens.loaded(ctx, &mut tracker.loader, event);
                self.texts.send_loaded(ctx.state(), &tracker.loader);
            }
            Work::Outdated(reply, buffer) => self.reload_if_saved(ctx, reply, buffer),
            Work::Reload(compared) => self.reloads.compared(ctx, tracker, &self.saves, compared),
            Work::Save(saving::Event::Written(saves)) => {
                for (save, result) in saves {
                    if let Some(buffer) = self.saves.finish(ctx, tracker, &save, &result) {
                        self.reloads.outdate(buffer);
                    }
                }
            }
            Work::Save(saving::Event::CleanedUp(warnings)) => ctx.warn(warnings),
            Work::Secrets(found) => Secrecy::found(ctx, found),
            Work::Shell(event) => self.commands.event(ctx, &mut self.worker, event),
            Work::Worker(event) => self.worker.event(ctx, tracker, event),
        }
        self.continue_reloads(ctx);
    }

    /// Handles the outcome of one of the daemon's proposals, unless another service made it.
    pub(in crate::session) fn decided(
        &mut self,
        ctx: &mut Context,
        id: ProposalId,
        outcome: &Outcome,
    ) {
        let tracker = &mut self.tracker;
        self.reloads.decided(ctx, tracker, &self.saves, id, outcome);
        self.opens.decided(ctx, tracker, id);
        self.worker.decided(id, outcome);
        self.continue_reloads(ctx);
        self.continue_operations();
    }

    pub(in crate::session) fn published(&mut self, ctx: &Context, records: &[SharedRecord]) {
        self.authors.note(records, ctx.now());
        self.tracker.published(records, ctx.state());
        self.saves.published(records, ctx.state());
        self.secrecy.published(records, ctx.state());
    }

    /// Starts whatever the latest step has made possible.
    pub(in crate::session) fn advance(&mut self, ctx: &mut Context) {
        self.start_saves(ctx);
        self.opens.advance(ctx, &self.tracker.loader);
        self.secrecy.advance(ctx);
        self.commands.advance(ctx, &mut self.worker);
        self.continue_operations();
    }

    pub(in crate::session) fn tick(&mut self, ctx: &mut Context, now: Millis) {
        self.saves.fail_late(ctx, now);
        self.opens.windowless.tick(now);
    }

    pub(in crate::session) fn next_deadline(&self) -> Option<Millis> {
        let deadlines = [self.saves.next_deadline(), self.opens.next_deadline()];
        deadlines.into_iter().flatten().min()
    }

    /// Returns whether [`Self::advance`] must follow every message, because a save takes the text
    /// of a version only while that is the newest.
    pub(in crate::session) fn is_save_waiting(&self) -> bool {
        self.saves.is_waiting()
    }

    /// Starts the saves that wait for hooks, or for others to be written with.
    pub(in crate::session) fn flush_saves(&mut self, ctx: &mut Context) {
        self.saves.hooks.expire();
        self.start_saves(ctx);
        self.saves.write_gathered();
    }

    /// Releases the loaded buffers and the save hook of a tool instance that has stopped.
    pub(in crate::session) fn release(&mut self, ctx: &mut Context, tool: AttachmentId) {
        self.opens.windowless.release(tool, None);
        self.saves.hooks.unregister(ctx, tool);
        self.history.abandon(tool);
    }

    fn start_saves(&mut self, ctx: &mut Context) {
        let reloaded = |id, buffer: &Buffer| self.reloads.applied(id, buffer);
        self.saves.advance(ctx, &self.tracker, reloaded);
        self.continue_reloads(ctx);
    }

    /// Starts the reloads that can start, and answers the opens that waited for one.
    fn continue_reloads(&mut self, ctx: &mut Context) {
        self.reloads.start_waiting(ctx, &self.tracker, &self.saves);
        for open in self.reloads.take_finished_opens() {
            self.opens.resume(ctx, &self.tracker, open);
        }
    }

    /// An operation waits for saves, which could recreate a moved or deleted file.
    fn continue_operations(&mut self) {
        if self.saves.is_idle() {
            self.worker.start_next();
        }
    }
}
