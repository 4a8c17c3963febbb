//! The history service: decides who may use the file history, and passes on its answers.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::time::Duration;

use apex_history::error::HistoryError;
use apex_history::service::{History, Report};
use apex_replica::model::entry::MetaOp;
use apex_replica::model::records::{HISTORY_REVISION, LIST_SOURCE, PathDigest, TOLD_SECRET};
use apex_replica::model::role::Role;
use apex_replica::protocol::comparison::{Content, Show};
use apex_replica::protocol::typed::AnswerCodec;
use apex_replica::protocol::versions::{Contents, VersionRequest};
use apex_replica::protocol::{ErrorCode, ErrorMessage};
use apex_replica::stored::warning::Warning;
use apex_replica::text::name;

use super::history_errors::to_wire;
use super::journal::Journal;
use crate::channels::reply::{Peer, Reply, Response};
use crate::mailbox::Mailbox;
use crate::project::git;
use crate::session::comparisons;
use crate::session::context::{Context, Level};
use crate::storage::files::name_of;
use crate::tasks;

/// The most requests that wait for the history's thread.
const REQUEST_COUNT_MAX: usize = 4096;
/// How long changes gather before the open lists are told.
const REVISION_PAUSE: Duration = Duration::from_millis(100);

#[derive(Debug)]
pub(in crate::session) enum Event {
    Answer(Reply, Box<Response>),
    /// The answer waits until the journal has dropped the forgotten text too. The flag says whether
    /// all secret files were meant.
    Forgotten(Reply, Box<Response>, bool),
    /// The answer has the version for the first side.
    Compared(Reply, Box<Response>, AnswerCodec<Contents>, Box<Show>),
    Report(Report),
    /// The open lists are to be told of the changes so far.
    Revise,
}

#[derive(Debug)]
pub(in crate::session) struct Versions {
    mailbox: Mailbox<Event>,
    pub(in crate::session) history: History,
    request_count: usize,
    /// Whether an [`Event::Revise`] is on its way.
    is_revising: bool,
}

impl Versions {
    pub(in crate::session) fn new(mailbox: Mailbox<Event>, dir: &Path) -> Self {
        let reports = mailbox.map(Event::Report);
        Self {
            history: History::start(dir, git::is_tracked, move |report| _ = reports.post(report)),
            mailbox,
            request_count: 0,
            is_revising: false,
        }
    }

    pub(in crate::session) fn request(
        &mut self,
        ctx: &mut Context,
        reply: &Reply,
        request: VersionRequest,
    ) {
        let is_forget = request.is_erasure();
        let is_of_secrets = matches!(request, VersionRequest::ForgetSecrets);
        if !admit(ctx, reply, !is_forget) {
            return;
        }
        if self.request_count >= REQUEST_COUNT_MAX {
            return ctx.refuse(
                reply,
                ErrorCode::Retry,
                "the file history is busy; try again",
            );
        }
        let (request, comparison) = match request {
            VersionRequest::Compare { id, show } => {
                let read = VersionRequest::read(show.description.path.clone(), id);
                (read.request, Some((read.codec, show)))
            }
            other => (other, None),
        };
        let event = move |reply, answer| match comparison {
            Some((codec, show)) => Event::Compared(reply, answer, codec, show),
            None if is_forget => Event::Forgotten(reply, answer, is_of_secrets),
            None => Event::Answer(reply, answer),
        };
        let mailbox = self.mailbox.clone();
        let client = reply.clone();
        let answer = move |answer: Result<_, HistoryError>| {
            mailbox.post(event(client, Box::new(answer.map_err(to_wire))));
        };
        if self.history.request(reply.attachment, request, answer) {
            self.request_count += 1;
        } else {
            ctx.answer(reply, Err(to_wire(HistoryError::Stopped)));
        }
    }

    pub(in crate::session) fn event(&mut self, ctx: &mut Context, journal: &Journal, event: Event) {
        match event {
            Event::Answer(reply, answer) => {
                self.request_count -= 1;
                ctx.answer(&reply, *answer);
            }
            Event::Compared(reply, answer, codec, show) => {
                self.request_count -= 1;
                let version = answer.and_then(|answer| codec.decode(&answer));
                compare(ctx, reply, version, *show);
            }
            Event::Forgotten(reply, mut answer, is_of_secrets) => {
                if is_of_secrets && answer.is_ok() {
                    withdraw_secrets_notices(ctx);
                }

                let rewritten = journal.rewrite();
                let mailbox = self.mailbox.clone();
                tasks::spawn(async move {
                    if !rewritten.await && answer.is_ok() {
                        let message = "cannot erase the text from the journal; make room on the \
                            disk, then forget the file again";
                        *answer = Err(ErrorMessage::new(ErrorCode::System, message));
                    }
                    mailbox.post(Event::Answer(reply, answer));
                });
            }
            Event::Report(Report::Erased) => {
                drop(journal.rewrite());
                self.note_change(ctx);
            }
            Event::Report(Report::Changed) => self.note_change(ctx),
            Event::Revise => {
                self.is_revising = false;
                revise_lists(ctx);
            }
            Event::Report(Report::Interrupted(text)) => ctx.warn(vec![text]),
            Event::Report(Report::Secrets(paths)) => tell_of_secrets(ctx, paths),
            Event::Report(Report::Problems(problems)) => {
                let warnings = Vec::from_iter(problems.iter().map(|it| Warning::History.text(it)));
                for warning in &warnings {
                    tracing::error!(session = ctx.label(), "{warning}");
                }
                ctx.replace_warnings(Warning::History, warnings);
            }
        }
    }

    fn note_change(&mut self, ctx: &Context) {
        if self.is_revising || !has_lists(ctx) {
            return;
        }

        self.is_revising = true;
        let mailbox = self.mailbox.clone();
        tasks::spawn(async move {
            tokio::time::sleep(REVISION_PAUSE).await;
            mailbox.post(Event::Revise);
        });
    }

    pub(in crate::session) async fn stop(&self, is_deleted: bool) {
        let history = self.history.clone();
        drop(tasks::run_blocking(move || history.stop(is_deleted)).await);
    }
}

fn has_lists(ctx: &Context) -> bool {
    let mut buffers = ctx.state().buffers();
    buffers.any(|(_, buffer)| LIST_SOURCE.exists(buffer))
}

/// Has the leading UI bring the built-in lists up to date, if any are open.
pub(in crate::session) fn revise_lists(ctx: &mut Context) {
    if has_lists(ctx) {
        let last = HISTORY_REVISION.get(ctx.state().meta());
        let last: u64 = last.and_then(|last| last.parse().ok()).unwrap_or_default();
        ctx.append_meta(HISTORY_REVISION.set(&(last + 1).to_string()).into());
        ctx.settle();
    }
}

/// Refuses a requester that may not use the history, and returns whether it may.
pub(in crate::session) fn admit(ctx: &mut Context, reply: &Reply, is_for_tools: bool) -> bool {
    let is_allowed = match ctx.role_of(reply) {
        Role::Editor | Role::Command => true,
        // The tool host has checked the permission.
        Role::Tool => matches!(reply.peer(), Some(Peer::Local(_))) && is_for_tools,
        Role::Agent => false,
    };
    if !is_allowed {
        let message = "only the user and permitted tools can use the file history";
        ctx.refuse(reply, ErrorCode::Denied, message);
    }
    is_allowed
}

fn compare(
    ctx: &mut Context,
    reply: Reply,
    version: Result<Contents, ErrorMessage>,
    mut show: Show,
) {
    match version {
        Ok(contents) => {
            show.sides[0] = Content::Text(contents.text());
            show.is_private = true;
            comparisons::show(ctx, reply, show);
        }
        Err(error) => {
            comparisons::watch_buffers(ctx, &show);
            ctx.answer(&reply, Err(error));
        }
    }
}

/// Says once for each secret file that the history has versions of it, and offers to erase them.
fn tell_of_secrets(ctx: &mut Context, mut paths: Vec<PathBuf>) {
    let record = |path: &Path| TOLD_SECRET.at(PathDigest::of(&name_of(path)));
    paths.retain(|path| !record(path).exists(ctx.state().meta()));
    if paths.is_empty() {
        return;
    }

    let names = paths.iter().filter_map(|path| path.file_name());
    let names = BTreeSet::from_iter(names.map(|name| name.to_string_lossy()));
    let text = format!(
        "the history has secrets, which `History forget --secrets` erases: {}",
        name::list(&Vec::from_iter(names))
    );
    let notice = ctx.notify(Level::Warning, text);
    for path in &paths {
        ctx.append_meta(record(path).set(&notice.to_string()).into());
    }
    ctx.settle();
}

fn withdraw_secrets_notices(ctx: &mut Context) {
    let meta = ctx.state().meta();
    let told = BTreeSet::from_iter(TOLD_SECRET.members(meta).map(|(_, notice)| notice));
    let shown = meta
        .notices
        .keys()
        .filter(|id| told.contains(&*id.to_string()));
    for id in Vec::from_iter(shown.copied()) {
        ctx.append_meta(MetaOp::NotifyClear(id));
    }
    ctx.settle();
}
