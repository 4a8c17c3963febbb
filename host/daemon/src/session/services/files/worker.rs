//! Runs the jobs that change a project's files or its timeline, one at a time on another thread.
//!
//! Such a job has many steps, some of which need the session. It asks for those and waits.

use std::collections::VecDeque;
use std::path::PathBuf;
use std::sync::mpsc::{self, Sender};

use apex_history::service::History;
use apex_history::timeline::Served;
use apex_replica::ids::{AttachmentId, BufferId, ProposalId};
use apex_replica::model::proposal::{Change, Landed, Outcome};
use apex_replica::model::records::FILE_PROGRESS;
use apex_replica::model::state::State;
use apex_replica::protocol::{ErrorCode, ErrorMessage};
use apex_replica::text::Text;

use super::tracker::Tracker;
use crate::channels::daemon::DaemonHandle;
use crate::channels::reply::Reply;
use crate::channels::session::Move;
use crate::environment::{Environments, Umasks};
use crate::mailbox::Mailbox;
use crate::session::comparisons;
use crate::session::context::Context;
use crate::storage::files::Known;
use crate::storage::files::known::KnownFiles;
use crate::trust::TrustStore;

type Result<T> = std::result::Result<T, ErrorMessage>;
type Job = Box<dyn FnOnce(&Session) -> Result<Served> + Send>;

/// The most jobs that wait.
const JOB_COUNT_MAX: usize = 4096;

#[derive(Debug)]
pub(super) enum Event {
    State(Sender<State>),
    Propose(Vec<Change>, Sender<Outcome>),
    Moved(Move),
    Progress(String),
    /// A buffer is now based on a file that the job has written, with this digest and text.
    Rebased(BufferId, [u8; 32], Text),
    Finished(Reply, Result<Served>),
}

/// A job's side of the session. Its functions block.
#[derive(Clone, Debug)]
pub(in crate::session) struct Session {
    mailbox: Mailbox<Event>,
    pub(super) history: History,
    pub(super) backups: PathBuf,
    pub(super) known: KnownFiles,
    pub(super) trust: Option<TrustStore>,
    pub(super) requester: AttachmentId,
    pub(super) umasks: Umasks,
}

impl Session {
    /// Returns the present state, once the history has been given its entries.
    pub(super) fn state(&self) -> Result<State> {
        self.ask(Event::State)
    }

    pub(super) fn propose(&self, changes: Vec<Change>) -> Result<Vec<Landed>> {
        if changes.is_empty() {
            return Ok(Vec::new());
        }
        let outcome = self.ask(|answer| Event::Propose(changes, answer))?;
        outcome.map_err(|refusal| ErrorMessage::new(ErrorCode::BadOp, refusal.to_string()))
    }

    /// Tells the other sessions that a file has moved.
    pub(super) fn announce(&self, moved: Move) {
        self.mailbox.post(Event::Moved(moved));
    }

    pub(super) fn show_progress(&self, text: String) {
        self.mailbox.post(Event::Progress(text));
    }

    pub(super) fn rebased(&self, buffer: BufferId, digest: [u8; 32], text: Text) {
        self.mailbox.post(Event::Rebased(buffer, digest, text));
    }

    fn ask<T>(&self, event: impl FnOnce(Sender<T>) -> Event) -> Result<T> {
        let (sender, answer) = mpsc::channel();
        self.mailbox.post(event(sender));
        let stopped = |_| ErrorMessage::new(ErrorCode::System, "the session has stopped");
        answer.recv().map_err(stopped)
    }
}

pub(super) struct Worker {
    session: Session,
    daemon: DaemonHandle,
    queue: VecDeque<(Reply, Job)>,
    is_busy: bool,
    /// The proposal that the running job waits for.
    proposal: Option<(ProposalId, Sender<Outcome>)>,
}

impl std::fmt::Debug for Worker {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Worker({} waiting)", self.queue.len())
    }
}

impl Worker {
    pub(super) fn new(
        mailbox: Mailbox<Event>,
        daemon: DaemonHandle,
        history: History,
        backups: PathBuf,
        known: KnownFiles,
        environments: Environments,
    ) -> Self {
        Self {
            session: Session {
                mailbox,
                history,
                backups,
                known,
                trust: daemon.trust.clone(),
                requester: AttachmentId::default(),
                umasks: Umasks {
                    environments,
                    ui: None,
                },
            },
            daemon,
            queue: VecDeque::new(),
            is_busy: false,
            proposal: None,
        }
    }

    pub(super) fn is_full(&self) -> bool {
        self.queue.len() >= JOB_COUNT_MAX
    }

    pub(super) fn enqueue(
        &mut self,
        reply: Reply,
        job: impl FnOnce(&Session) -> Result<Served> + Send + 'static,
    ) {
        self.queue.push_back((reply, Box::new(job)));
    }

    pub(super) fn start_next(&mut self) {
        if !self.is_busy
            && let Some((reply, job)) = self.queue.pop_front()
        {
            self.is_busy = true;
            let mut session = self.session.clone();
            session.requester = reply.attachment;
            session.umasks.ui = reply.connection();
            let run = move || Event::Finished(reply, job(&session));
            self.session.mailbox.post_result(run);
        }
    }

    pub(super) fn event(&mut self, ctx: &mut Context, tracker: &mut Tracker, event: Event) {
        match event {
            Event::State(answer) => drop(answer.send(ctx.state().clone())),
            Event::Propose(changes, answer) => self.proposal = Some((ctx.propose(changes), answer)),
            Event::Moved(moved) => self.daemon.announce_move(ctx.authority.session(), moved),
            Event::Progress(text) => show_progress(ctx, Some(&text)),
            Event::Rebased(id, digest, text) => {
                if let Some(buffer) = ctx.state().buffer(id) {
                    tracker.set_file(
                        id,
                        buffer.name().into(),
                        Known {
                            digest,
                            stamp: None,
                        },
                    );
                    tracker.set_merge_base(id, &text);
                }
            }
            Event::Finished(reply, result) => {
                self.is_busy = false;
                show_progress(ctx, None);
                match result {
                    Ok(Served::Answer(answer)) => ctx.answer(&reply, Ok(answer)),
                    Ok(Served::Show(show)) => comparisons::show(ctx, reply, *show),
                    Err(error) => ctx.answer(&reply, Err(error)),
                }
            }
        }
    }

    pub(super) fn decided(&mut self, id: ProposalId, outcome: &Outcome) {
        if let Some((_, answer)) = self.proposal.take_if(|it| it.0 == id) {
            answer.send(outcome.clone()).ok();
        }
    }
}

pub(super) fn show_progress(ctx: &mut Context, text: Option<&str>) {
    if let Some(setting) = FILE_PROGRESS.update(ctx.state().meta(), text) {
        ctx.append_meta(setting.into());
        ctx.settle();
    }
}
