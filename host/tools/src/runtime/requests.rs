//! Tracks an instance's unfinished requests, and turns the session's replies into callbacks.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::mem::discriminant;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex};

use apex_commands::exec::ToolAccess;
use apex_daemon::channels::reply;
use apex_daemon::channels::tool_port::ToolPort;
use apex_replica::ids::{RequestId, TermId, Version};
use apex_replica::model::decoration::{Diagnostic, Severity};
use apex_replica::protocol::event::TypedTopic;
use apex_replica::protocol::exec::Packet;
use apex_replica::protocol::request::{
    Request, TerminalRequest, ToolRequest, ToolTerminalReply, TypedFileRequest,
    TypedTerminalRequest, TypedToolRequest,
};
use apex_replica::protocol::timeline::{
    ChangedFile, ChangedTexts, Operation, SnapshotSummary, TakenBack, Timeline,
};
use apex_replica::protocol::typed::{AnswerCodec, Payload};
use apex_replica::protocol::versions::{Contents, FileVersion};
use apex_replica::protocol::{Answer, ErrorCode, ErrorMessage};
use apex_replica::stored::history::LineEdit;
use tokio::sync::{Notify, Semaphore, mpsc, oneshot};

use super::bindings::exports::responses::Response;
use super::bindings::{Code, Error, Result};
use super::exports::{Callback, HeldPut};
use super::stream::ChildEvent;

/// The most unfinished requests, and the most that one call can make.
pub(super) const REQUEST_COUNT_MAX: usize = 1024;
/// How many callbacks can wait for one instance before their senders have to wait.
const QUEUE_COUNT_MAX: usize = 64;
pub(super) const TERMINAL_COUNT_MAX: usize = 16;
const LOADED_COUNT_MAX: usize = 4096;
/// How many lists and searches of one instance run at once. The others wait.
const WALK_COUNT_MAX: usize = 2;

/// Ids are never reused, so a late reply cannot reach the next instance.
static NEXT_ID: AtomicU64 = AtomicU64::new(1);

pub(super) fn next_id() -> u64 {
    NEXT_ID.fetch_add(1, Ordering::Relaxed)
}

/// Stops a list, search or watch.
#[derive(Debug, Default)]
pub(super) struct Cancel {
    pub(super) flag: AtomicBool,
    pub(super) signal: Notify,
}

/// A running list, search or watch. Dropping it cancels the work.
#[derive(Debug)]
pub(super) struct Scan {
    /// The root of the results. Without one, each result is a directory that the tool named.
    pub(super) directory: Option<String>,
    pub(super) cancel: Arc<Cancel>,
}

impl Drop for Scan {
    fn drop(&mut self) {
        self.cancel.flag.store(true, Ordering::Relaxed);
        self.cancel.signal.notify_one();
    }
}

/// Work in the background. Dropping this cancels it.
pub(super) type Task = oneshot::Sender<()>;

#[derive(Debug)]
pub(super) enum Pending {
    Call(#[expect(dead_code, reason = "it is only dropped")] Task),
    Fetch(#[expect(dead_code, reason = "it is only dropped")] Task),
    Scan(Scan),
    Load,
    FileOperation,
    /// One job on many files, with the id that the tool knows for each.
    LineEdits(Vec<u64>),
    Command(ToolAccess),
    Setting,
    /// A lease of this buffer. It is pending until it ends.
    Lease(u64, Lease),
    Hook,
    History(HistoryAnswer),
    Snapshot(HistoryAnswer),
    Comparison(ComparisonChange),
    Diagnostics,
    /// A program in a terminal. The task of its stream takes the replies.
    Terminal(mpsc::Sender<reply::Response>),
}

type FileEdits = (String, Vec<LineEdit>);

/// The job of line edits that the present call can still add to.
#[derive(Debug)]
pub(super) struct OpenEdits {
    pub(super) request: u64,
    pub(super) files: Arc<Mutex<Vec<FileEdits>>>,
    pub(super) text_len: usize,
    /// The call's effects so far. A later one must come between this job and the next edit.
    pub(super) effect_count: usize,
}

/// A request that opens, updates or closes a comparison. It has no callback.
#[derive(Debug)]
pub(super) struct ComparisonChange {
    pub(super) name: String,
    pub(super) opens: bool,
    /// The hashes of the read-only sides.
    pub(super) texts: [Option<blake3::Hash>; 2],
}

/// What the history answers a request with.
#[derive(Clone, Copy, Debug)]
pub(super) enum HistoryAnswer {
    /// The tool learns only whether the request has succeeded.
    Done,
    List(AnswerCodec<Vec<FileVersion>>),
    Text(AnswerCodec<Contents>),
    Summary(AnswerCodec<SnapshotSummary>),
    Names(AnswerCodec<Vec<String>>),
    Changes(AnswerCodec<Vec<ChangedFile>>),
    Texts(AnswerCodec<ChangedTexts>),
    /// One file has been taken back, or the answer is its problem.
    Reverted(AnswerCodec<TakenBack>),
    Operations(AnswerCodec<Timeline>),
    Note(AnswerCodec<String>),
    TakenBack(AnswerCodec<TakenBack>),
}

/// A reply that the tool can read through `answers`, during the call of `responses.finished`.
#[derive(Debug)]
pub(super) struct Answered {
    pub(super) request: u64,
    pub(super) kind: AnswerKind,
    pub(super) answer: Answer,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum AnswerKind {
    Diagnostics,
    History(HistoryAnswer),
}

#[derive(Debug, Default)]
pub(super) struct Lease {
    is_held: bool,
    pub(super) is_released: bool,
}

impl Pending {
    const fn can_be_simulated(&self) -> bool {
        matches!(
            self,
            Self::Scan(_)
                | Self::Load
                | Self::FileOperation
                | Self::LineEdits(_)
                | Self::Command(_)
                | Self::Setting
                | Self::Diagnostics
                | Self::History(_)
                | Self::Comparison(_)
        )
    }

    /// Returns how many of this kind can be unfinished, and their name.
    const fn limit(&self) -> (usize, &'static str) {
        match self {
            Self::Call(_) => (16, "calls of services"),
            Self::Fetch(_) => (16, "HTTP requests"),
            Self::Scan(_) => (16, "lists, searches and watches"),
            Self::Load => (REQUEST_COUNT_MAX, "loads"),
            Self::FileOperation | Self::LineEdits(_) => (64, "file operations"),
            Self::Command(_) => (16, "built-in commands"),
            Self::Setting => (64, "setting changes"),
            Self::Lease(..) => (16, "leases"),
            Self::Diagnostics => (16, "requests for diagnostics"),
            Self::Terminal(_) => (TERMINAL_COUNT_MAX, "terminals"),
            Self::Hook => (1, "save hook"),
            Self::History(_) => (64, "requests to the history"),
            Self::Snapshot(_) => (8, "requests for snapshots"),
            Self::Comparison(_) => (16, "changes to comparisons"),
        }
    }
}

#[derive(Debug)]
pub(super) struct Requests {
    port: ToolPort,
    /// The directory of each running operation and its id once that is known, by its request.
    pub(super) operations: BTreeMap<u64, (String, Option<u64>)>,
    sender: mpsc::Sender<Callback>,
    receiver: mpsc::Receiver<Callback>,
    pub(super) pending: BTreeMap<u64, Pending>,
    pub(super) open_edits: Option<OpenEdits>,
    /// The results of edited files that the tool has yet to be given.
    edited: VecDeque<(u64, Result<Response>)>,
    pub(super) answered: Option<Answered>,
    pub(super) walks: Arc<Semaphore>,
    pub(super) loaded: BTreeSet<u64>,
    /// The terminals that the instance has opened. They may have been closed since.
    pub(super) terminals: BTreeSet<TermId>,
    /// The Puts that the tool has not continued.
    pub(super) puts: BTreeSet<u64>,
    /// The bytes printed by each unfinished command.
    pub(super) output_lens: BTreeMap<u64, usize>,
}

impl Requests {
    pub(super) fn new(port: ToolPort) -> Self {
        let (sender, receiver) = mpsc::channel(QUEUE_COUNT_MAX);
        Self {
            port,
            operations: BTreeMap::new(),
            sender,
            receiver,
            pending: BTreeMap::new(),
            open_edits: None,
            edited: VecDeque::new(),
            answered: None,
            walks: Arc::new(Semaphore::new(WALK_COUNT_MAX)),
            loaded: BTreeSet::new(),
            terminals: BTreeSet::new(),
            puts: BTreeSet::new(),
            output_lens: BTreeMap::new(),
        }
    }

    pub(super) fn callbacks(&self) -> mpsc::Sender<Callback> {
        self.sender.clone()
    }

    pub(super) async fn next(&mut self) -> Option<Callback> {
        let Some((id, result)) = self.edited.pop_front() else {
            return self.receiver.recv().await;
        };
        self.pending.insert(id, Pending::FileOperation);
        Some(Callback::Finished(id, result))
    }

    /// Returns whether the instance can be replaced without losing a result.
    pub(super) fn is_idle(&self) -> bool {
        self.edited.is_empty() && self.pending.values().all(|it| matches!(it, Pending::Hook))
    }

    pub(super) fn comparisons(&self) -> impl Iterator<Item = &ComparisonChange> {
        self.pending.values().filter_map(|pending| match pending {
            Pending::Comparison(change) => Some(change),
            _ => None,
        })
    }

    /// Returns whether a request that has no answer yet can change what a key does. Keys may be
    /// meant for a comparison, and a buffer's settings decide how it is edited.
    pub(super) fn affect_keys(&self) -> bool {
        let mut pending = self.pending.values();
        pending.any(|request| matches!(request, Pending::Comparison(_) | Pending::Setting))
    }

    pub(super) fn lease(&mut self, buffer: u64) -> Option<&mut Lease> {
        self.pending.values_mut().find_map(|pending| match pending {
            Pending::Lease(of, lease) if *of == buffer => Some(lease),
            _ => None,
        })
    }

    pub(super) fn begin_command(&mut self, call: u64) {
        if self.output_lens.len() >= REQUEST_COUNT_MAX {
            self.output_lens.pop_first();
        }
        self.output_lens.insert(call, 0);
    }

    /// Registers a request within the limits, and returns its id.
    pub(super) fn begin(&mut self, request: Pending) -> Result<u64> {
        if !(self.port.is_live() || self.port.is_simulated() && request.can_be_simulated()) {
            return Err(Code::Unsupported.error("this call is not available in a replay"));
        }
        let is_same_kind = |other: &&Pending| discriminant(*other) == discriminant(&request);
        let count = self.pending.values().filter(is_same_kind).count();
        let (most, what) = match request {
            _ if count >= request.limit().0 => request.limit(),
            _ if self.pending.len() >= REQUEST_COUNT_MAX => (REQUEST_COUNT_MAX, "requests"),
            Pending::Load if self.loaded.len() + count >= LOADED_COUNT_MAX => {
                (LOADED_COUNT_MAX, "loaded buffers")
            }
            _ => {
                let id = next_id();
                self.pending.insert(id, request);
                return Ok(id);
            }
        };
        Err(Code::Limit.error(format!("a tool can have at most {most} {what} at once")))
    }

    /// Returns the callback for a reply from the session.
    pub(super) fn replied(&mut self, id: RequestId, answer: reply::Response) -> Option<Callback> {
        let id = ToolPort::number(id);
        match self.pending.get_mut(&id)? {
            Pending::Diagnostics => return Some(self.finish(id, AnswerKind::Diagnostics, answer)),
            Pending::Terminal(task) => {
                if let Ok(answer) = &answer
                    && let Ok(ToolTerminalReply::Started(term, _)) =
                        TypedTerminalRequest::open_for_tool().decode(answer)
                {
                    self.terminals.insert(term);
                }
                drop(task.try_send(answer));
                return None;
            }
            Pending::LineEdits(ids) => {
                // A replay answers without a list.
                let decode = |answer| TypedFileRequest::edit_lines().decode(&answer);
                let failures = answer.map(|answer| decode(answer).unwrap_or_default());
                for (index, id) in ids.drain(..).enumerate() {
                    let failure = failures.as_ref().map_or_else(Some, |all| all.get(&index));
                    let result = failure
                        .cloned()
                        .map(convert)
                        .map_or_else(|| response(&Answer::Done), Err);
                    self.edited.push_back((id, result));
                }
                return self
                    .edited
                    .pop_front()
                    .map(|(id, it)| Callback::Finished(id, it));
            }
            Pending::Hook => return held_put(&answer.ok()?).map(Callback::BeforePut),
            &mut (Pending::History(kind) | Pending::Snapshot(kind)) => {
                if let Some((directory, _)) = self.operations.remove(&id)
                    && let HistoryAnswer::Summary(codec) = kind
                    && let Ok(answer) = &answer
                    && let Ok(SnapshotSummary { id: begun, .. }) = codec.decode(answer)
                {
                    self.operations.insert(id, (directory, Some(begun)));
                }
                return Some(self.finish(id, AnswerKind::History(kind), answer));
            }
            Pending::Setting | Pending::Comparison(_) => {
                self.pending.remove(&id);
                return None;
            }
            &mut Pending::Lease(buffer, Lease { is_held: true, .. }) => {
                self.pending.remove(&id);
                return Some(Callback::LeaseEnded(buffer));
            }
            Pending::Lease(_, lease) => lease.is_held = answer.is_ok(),
            _ => {}
        }
        if let Ok(Answer::Opened { buffer, .. }) = &answer {
            self.loaded.insert(buffer.raw());
        }
        let result = answer.map_err(convert).and_then(|it| response(&it));
        Some(Callback::Finished(id, result))
    }

    fn finish(&mut self, request: u64, kind: AnswerKind, reply: reply::Response) -> Callback {
        let reply = reply.map_err(|failure| match (kind, failure.code) {
            (AnswerKind::History(_), ErrorCode::BadOp) => Code::Unsupported.error(failure.message),
            (AnswerKind::History(_), ErrorCode::ChangedOnDisk) => {
                Code::Conflict.error(failure.message)
            }
            _ => convert(failure),
        });
        let response = reply.and_then(|answer| {
            let output = match kind {
                AnswerKind::Diagnostics => diagnostics_output(&answer),
                AnswerKind::History(kind) => history_output(kind, &answer)?,
            };
            self.answered = Some(Answered {
                request,
                kind,
                answer,
            });
            Ok(Response {
                buffer: 0,
                output,
                truncated: false,
            })
        });
        Callback::Finished(request, response)
    }

    /// Records a callback that is about to be made. Returns false if its request was cancelled.
    pub(super) fn accept(&mut self, callback: &Callback) -> bool {
        match callback {
            Callback::Listed(id, _) | Callback::Matched(id, _) | Callback::Changed(id, _) => {
                self.pending.contains_key(id)
            }
            Callback::Finished(id, _) => match self.pending.get(id) {
                Some(Pending::Lease(_, lease)) if lease.is_held => true,
                _ => self.pending.remove(id).is_some(),
            },
            Callback::Child(_, ChildEvent::Exited(..)) => {
                self.pending
                    .retain(|_, it| !matches!(it, Pending::Terminal(task) if task.is_closed()));
                true
            }
            Callback::Received(id, _) => self.pending.remove(id).is_some(),
            Callback::BeforePut(put) => {
                if self.puts.len() >= REQUEST_COUNT_MAX {
                    self.puts.pop_first();
                }
                self.puts.insert(put.id)
            }
            _ => true,
        }
    }
}

impl Drop for Requests {
    fn drop(&mut self) {
        self.port
            .notify(Request::Terminal(TerminalRequest::Terminate(None)));
        self.port.notify(Request::Tool(ToolRequest::Reset));
    }
}

fn response(answer: &Answer) -> Result<Response> {
    let mut response = Response {
        buffer: 0,
        output: String::new(),
        truncated: false,
    };
    if let Answer::Opened { buffer, .. } = answer {
        response.buffer = buffer.raw();
    } else if let Some(Packet::Finished(report)) = Packet::from_answer(answer) {
        response.output = report.error.map(convert).map_or(Ok(report.output), Err)?;
    }
    Ok(response)
}

fn held_put(answer: &Answer) -> Option<HeldPut> {
    let (id, buffer, version) = TypedTopic::saves().decode(answer).ok()?;
    Some(HeldPut {
        id,
        buffer: buffer.raw(),
        version: version.raw(),
    })
}

pub(super) fn diagnostics(answer: &Answer) -> Vec<(Diagnostic, Version)> {
    // A replay has none, and answers without a list.
    TypedToolRequest::diagnostics_of()
        .decode(answer)
        .unwrap_or_default()
}

fn diagnostics_output(answer: &Answer) -> String {
    let items = diagnostics(answer).into_iter().map(|(it, version)| {
        let severity = if it.severity == Severity::Information {
            "information"
        } else {
            it.severity.name()
        };
        serde_json::json!({
            "buffer": it.buffer.raw().to_string(), "name": it.name, "version": version.raw(),
            "start": it.at.q0, "end": it.at.q1, "line": it.line, "column": it.column,
            "severity": severity, "message": it.message, "tool": it.tool,
        })
    });
    items.collect::<serde_json::Value>().to_string()
}

fn history_output(kind: HistoryAnswer, answer: &Answer) -> Result<String> {
    let output = match kind {
        HistoryAnswer::Done => Some(String::new()),
        HistoryAnswer::List(codec) => json(codec, answer),
        HistoryAnswer::Summary(codec) => json(codec, answer),
        HistoryAnswer::Names(codec) => json(codec, answer),
        HistoryAnswer::Changes(codec) => json(codec, answer),
        HistoryAnswer::Texts(codec) => json(codec, answer),
        HistoryAnswer::Operations(codec) => {
            let found = codec.decode(answer).ok();
            found.and_then(|it| serde_json::to_string(&it.operations).ok())
        }
        HistoryAnswer::Note(codec) => codec.decode(answer).ok(),
        HistoryAnswer::TakenBack(codec) => serde_json::to_string(&taken_back(codec, answer)?).ok(),
        HistoryAnswer::Reverted(codec) => {
            let done = taken_back(codec, answer)?.unwrap_or_default();
            match done.problems.into_iter().chain(done.kept).next() {
                Some(it) if it.conflict => return Err(Code::Conflict.error(it.reason)),
                Some(it) => return Err(Code::Refused.error(it.reason)),
                None => Some(String::new()),
            }
        }
        HistoryAnswer::Text(codec) => codec.decode(answer).ok().map(|contents| contents.text()),
    };
    output.ok_or_else(|| Code::Unsupported.error("a replay has no history"))
}

pub(super) fn taken_back(
    codec: AnswerCodec<TakenBack>,
    answer: &Answer,
) -> Result<Option<Operation>> {
    match codec.decode(answer).map_err(convert)? {
        TakenBack::Done(operation, _) => Ok(Some(*operation)),
        TakenBack::Nothing | TakenBack::Planned(_) => Ok(None),
        TakenBack::Tool(tool, ..) => {
            Err(Code::Refused.error(format!("only {tool} can take that back")))
        }
        TakenBack::Unapproved(plan) => Err(Code::Conflict.error(format!(
            "the changes may be someone else's, because {}; take them back in the timeline",
            plan.doubt.unwrap_or_default()
        ))),
    }
}

fn json<T: Payload>(codec: AnswerCodec<T>, answer: &Answer) -> Option<String> {
    serde_json::to_string(&codec.decode(answer).ok()?).ok()
}

fn convert(failure: ErrorMessage) -> Error {
    let code = match failure.code {
        ErrorCode::NotFound => Code::NotFound,
        ErrorCode::Limit => Code::Limit,
        ErrorCode::Denied => Code::Refused,
        ErrorCode::Retry | ErrorCode::Stopped => Code::Retry,
        _ => Code::Failed,
    };
    code.error(failure.message)
}
