//! The way to the daemon's own task, which knows the sessions and the tool host.

use std::collections::BTreeMap;
use std::sync::Arc;

use apex_replica::ids::SessionId;
use apex_replica::journal::Checkpoint;
use apex_replica::protocol::projects::{SessionQuery, SessionUsage};
use apex_replica::protocol::request::{DaemonRequest, TypedDaemonRequest};
use apex_replica::protocol::succession::Stakes;
use apex_replica::protocol::typed::{AnswerCodec, Confirmed, Lines};
use apex_replica::protocol::{Answer, ErrorCode, ErrorMessage, SessionName};
use tokio::sync::{Semaphore, mpsc, oneshot, watch};

use super::reply::{Reply, Response};
use super::session::{self, ConnectionIds, Move, SessionHandle};
use crate::choice::Located;
use crate::config::VIEWER_COUNT_MAX;
use crate::storage::files::{self, paths};
use crate::tasks;
use crate::terminal::{Holders, Routes};
use crate::trust::TrustStore;
use crate::{environment, locate, separation};

/// The most inputs that wait for the daemon.
pub(crate) const QUEUE_COUNT_MAX: usize = 256;

#[derive(Debug)]
pub(crate) enum Input {
    Find(SessionName, IfMissing, oneshot::Sender<Found>),
    Request(Reply, DaemonRequest),
    /// Asks each session what stopping would lose.
    Stakes(oneshot::Sender<Vec<oneshot::Receiver<Stakes>>>),
    /// Subscribes to the list of sessions.
    Subscribe(Reply),
    /// Subscribes a client of this session to the unsaved buffers of the others.
    SubscribeToOthers(SessionId, Reply),
    /// Asks for `main`, if it exists and no project has taken it.
    FreeMain(oneshot::Sender<Option<SessionHandle>>),
    /// Chooses a session. The roots are those of the projects that a free `main` has windows of.
    Choose(Reply, Box<Located>, Vec<String>),
    /// A session has renamed a file or directory, which the others may have open.
    FileMoved(SessionId, Move),
}

/// The state of a running session, as far as it concerns the UIs of the others.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Occupancy {
    pub(crate) has_ui: bool,
    /// The names of its unsaved buffers.
    pub(crate) unsaved: Vec<String>,
    /// The folders that the user has added to its project.
    pub(crate) folders: Vec<String>,
}

pub(crate) type Found = Result<SessionHandle, ErrorMessage>;

/// What to do if no session has a label.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum IfMissing {
    Create,
    Fail,
}

/// The daemon's queue, and the state that it shares with connections and sessions. Cheap to clone.
#[derive(Clone, Debug)]
pub(crate) struct DaemonHandle {
    inputs: mpsc::Sender<Input>,
    pub(crate) connections: ConnectionIds,
    pub(crate) environments: environment::Registry,
    pub(crate) routes: Routes,
    /// Each session keeps its own entry up to date.
    pub(crate) occupancies: watch::Sender<BTreeMap<SessionId, Occupancy>>,
    /// One permit for each viewer that may connect.
    pub(crate) viewers: Arc<Semaphore>,
    pub(crate) trust: Option<TrustStore>,
    /// Set if this program can run as the holder of a terminal.
    pub(crate) holders: Option<Holders>,
}

impl DaemonHandle {
    /// Returns a handle and the queue that it fills.
    pub(crate) fn new() -> (Self, mpsc::Receiver<Input>) {
        let (inputs, receiver) = mpsc::channel(QUEUE_COUNT_MAX);
        let handle = Self {
            inputs,
            connections: ConnectionIds::default(),
            environments: environment::Registry::default(),
            routes: Routes::default(),
            occupancies: watch::Sender::default(),
            viewers: Arc::new(Semaphore::new(VIEWER_COUNT_MAX)),
            trust: None,
            holders: None,
        };
        (handle, receiver)
    }

    pub(crate) async fn find(&self, name: SessionName, if_missing: IfMissing) -> Found {
        let (reply, found) = oneshot::channel();
        self.send(Input::Find(name, if_missing, reply)).await;
        found.await.unwrap_or_else(|_| Err(stopping()))
    }

    /// Returns the stakes of every session. It waits for ever for one that is stuck.
    pub(crate) async fn stakes(&self) -> Option<Vec<Stakes>> {
        let (reply, answers) = oneshot::channel();
        self.send(Input::Stakes(reply)).await;
        let mut all = Vec::new();
        for answer in answers.await.ok()? {
            // A session that has ended has nothing to lose.
            all.extend(answer.await);
        }
        Some(all)
    }

    /// Passes a request to the daemon. One that only needs the disk is answered before this
    /// returns, so a client's next request sees its effect.
    pub(crate) async fn request(&self, reply: Reply, request: DaemonRequest) {
        let trust = self.trust.clone().ok_or_else(ErrorMessage::misplaced);
        let answer = match request {
            DaemonRequest::ExistingFiles(names) => {
                blocking(|| Ok(Answer::Lines(files::existing(names)))).await
            }
            DaemonRequest::ResolvePaths(names) => {
                let resolve = move || Ok(paths::canonical_names(&names));
                lines(TypedDaemonRequest::resolve_paths(), resolve).await
            }
            DaemonRequest::FindProject(directory) => {
                let codec = TypedDaemonRequest::find_project();
                blocking(move || codec.encode(&locate::project(&directory))).await
            }
            DaemonRequest::ChooseSession(query) => return self.choose(reply, query).await,
            DaemonRequest::ListTrust => {
                lines(TypedDaemonRequest::list_trust(), move || Ok(trust?.list()?)).await
            }
            DaemonRequest::RequireTrust(directory) => {
                let require = move || {
                    trust?.require(&directory)?;
                    TypedDaemonRequest::require_trust().encode(&Confirmed)
                };
                blocking(require).await
            }
            DaemonRequest::SetTrust {
                action,
                directory,
                is_explicit,
            } => {
                let update = move || Ok(vec![trust?.update(action, &directory, is_explicit)?]);
                lines(TypedDaemonRequest::set_project_trust(), update).await
            }
            DaemonRequest::SetFileAccess {
                tool,
                action,
                directory,
                is_explicit,
            } => {
                let update = move || -> Result<_, ErrorMessage> {
                    Ok(vec![trust?.update_files(
                        &tool,
                        action,
                        &directory,
                        is_explicit,
                    )?])
                };
                lines(TypedDaemonRequest::set_file_access(), update).await
            }
            DaemonRequest::SetAccess(tool, access, action) => {
                let update = move || Ok(vec![trust?.update_access(&tool, access, action)?]);
                lines(TypedDaemonRequest::set_access(), update).await
            }
            request => return self.send(Input::Request(reply, request)).await,
        };
        reply.send(answer);
    }

    /// Does the part of a choice that may wait for the disk or for a session.
    async fn choose(&self, reply: Reply, query: SessionQuery) {
        let free_main = match query.usage {
            SessionUsage::Existing => None,
            SessionUsage::Open | SessionUsage::Show | SessionUsage::OpenFolder => {
                self.copy_free_main().await
            }
        };
        let looking = tasks::run_blocking(move || {
            let tenants = free_main.map(|main| separation::projects_in(&main.state));
            (Box::new(Located::new(query)), tenants.unwrap_or_default())
        });
        match looking.await {
            Ok((located, tenants)) => self.send(Input::Choose(reply, located, tenants)).await,
            Err(error) => reply.send(Err(ErrorMessage::new(ErrorCode::System, error.to_string()))),
        }
    }

    async fn copy_free_main(&self) -> Option<Box<Checkpoint>> {
        let (reply, main) = oneshot::channel();
        self.send(Input::FreeMain(reply)).await;
        main.await.ok()??.ask(session::Input::Checkpoint).await.ok()
    }

    /// Tells the other sessions of a rename. They learn of several in the order of these calls.
    pub(crate) fn announce_move(&self, session: SessionId, moved: Move) {
        if let Err(error) = self.inputs.try_send(Input::FileMoved(session, moved)) {
            tracing::warn!("cannot tell other sessions of a rename: {error}");
        }
    }

    pub(crate) async fn send(&self, input: Input) {
        if let Err(mpsc::error::SendError(input)) = self.inputs.send(input).await
            && let Input::Request(reply, _) | Input::Subscribe(reply) | Input::Choose(reply, ..) =
                input
        {
            reply.send(Err(stopping()));
        }
    }
}

/// Like [`blocking`], for an answer of lines.
async fn lines<F>(codec: AnswerCodec<Lines>, work: F) -> Response
where
    F: FnOnce() -> Result<Vec<String>, ErrorMessage> + Send + 'static,
{
    blocking(move || codec.encode(&Lines(work()?))).await
}

/// Runs blocking work on another thread.
async fn blocking(work: impl FnOnce() -> Response + Send + 'static) -> Response {
    let result = tasks::run_blocking(work).await;
    let failed =
        |error: tokio::task::JoinError| ErrorMessage::new(ErrorCode::System, error.to_string());
    result.map_err(failed)?
}

pub(crate) fn stopping() -> ErrorMessage {
    ErrorMessage::daemon_stop("run `apex` to start it again")
}
