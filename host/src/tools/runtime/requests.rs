//! Tracks an instance's unfinished requests, and turns the session's replies into callbacks.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use apex_core::ids::RequestId;
use apex_core::protocol::request::{Request, ToolRequest};
use apex_core::protocol::v2::extension::exec::Packet;
use apex_core::protocol::v2::extension::payload;
use apex_core::protocol::v2::{Answer, ErrorCode, ErrorMessage};
use tokio::sync::{Notify, Semaphore, mpsc};

use super::bindings::exports::responses::Response;
use super::bindings::wit::types::Error;
use super::bindings::{code, error};
use super::callbacks::{Callback, QUEUE_COUNT_MAX};
use crate::channels::tool_port::ToolPort;

/// The most unfinished requests, and the most that one call can make.
pub(super) const REQUEST_COUNT_MAX: usize = 1024;
const LOADED_COUNT_MAX: usize = 4096;
/// How many lists and searches of one instance run at once. The others wait.
const WALK_COUNT_MAX: usize = 2;

/// Ids are never reused, so a late reply cannot reach the next instance.
static NEXT_ID: AtomicU64 = AtomicU64::new(1);

/// Stops a list, search or watch.
#[derive(Debug, Default)]
pub(super) struct Cancel {
    pub(super) flag: AtomicBool,
    pub(super) signal: Notify,
}

/// A running list, search or watch. Dropping it cancels the work.
#[derive(Debug)]
pub(super) struct Scan {
    pub(super) directory: String,
    pub(super) cancel: Arc<Cancel>,
}

impl Drop for Scan {
    fn drop(&mut self) {
        self.cancel.flag.store(true, Ordering::Relaxed);
        self.cancel.signal.notify_one();
    }
}

#[derive(Debug)]
pub(super) enum Pending {
    Scan(Scan),
    Load,
    FileOperation,
    Command,
    Setting,
    Lease {
        buffer: u64,
        is_held: bool,
        is_released: bool,
    },
    Hook,
}

impl Pending {
    /// Returns how many of this kind can be unfinished, and their name.
    const fn limit(&self) -> (usize, &'static str) {
        match self {
            Self::Scan(_) => (16, "lists, searches and watches"),
            Self::Load => (REQUEST_COUNT_MAX, "loads"),
            Self::FileOperation => (64, "file operations"),
            Self::Command => (16, "built-in commands"),
            Self::Setting => (64, "setting changes"),
            Self::Lease { .. } => (16, "leases"),
            Self::Hook => (1, "save hook"),
        }
    }
}

#[derive(Debug)]
pub(super) struct Requests {
    port: ToolPort,
    sender: mpsc::Sender<Callback>,
    receiver: mpsc::Receiver<Callback>,
    pub(super) pending: BTreeMap<u64, Pending>,
    pub(super) walks: Arc<Semaphore>,
    pub(super) loaded: BTreeSet<u64>,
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
            sender,
            receiver,
            pending: BTreeMap::new(),
            walks: Arc::new(Semaphore::new(WALK_COUNT_MAX)),
            loaded: BTreeSet::new(),
            puts: BTreeSet::new(),
            output_lens: BTreeMap::new(),
        }
    }

    pub(super) fn callbacks(&self) -> mpsc::Sender<Callback> {
        self.sender.clone()
    }

    pub(super) async fn next(&mut self) -> Option<Callback> {
        self.receiver.recv().await
    }

    /// Returns whether the instance can be replaced without losing a result.
    pub(super) fn is_idle(&self) -> bool {
        self.pending
            .values()
            .all(|pending| matches!(pending, Pending::Hook))
    }

    pub(super) fn begin_command(&mut self, call: u64) {
        if self.output_lens.len() >= REQUEST_COUNT_MAX {
            self.output_lens.pop_first();
        }
        self.output_lens.insert(call, 0);
    }

    /// Registers a request within the limits, and returns its id.
    pub(super) fn begin(&mut self, request: Pending) -> Result<u64, Error> {
        if !self.port.is_live() {
            return Err(error(
                code::UNSUPPORTED,
                "this call is not available in a replay",
            ));
        }
        let kind = std::mem::discriminant(&request);
        let count = self
            .pending
            .values()
            .filter(|other| std::mem::discriminant(*other) == kind)
            .count();
        let (most, what) = match request {
            _ if count >= request.limit().0 => request.limit(),
            _ if self.pending.len() >= REQUEST_COUNT_MAX => (REQUEST_COUNT_MAX, "requests"),
            Pending::Load if self.loaded.len() + count >= LOADED_COUNT_MAX => {
                (LOADED_COUNT_MAX, "loaded buffers")
            }
            _ => {
                let id = NEXT_ID.fetch_add(1, Ordering::Relaxed);
                self.pending.insert(id, request);
                return Ok(id);
            }
        };
        Err(error(
            code::LIMIT,
            format!("a tool can have at most {most} {what} at once"),
        ))
    }

    /// Returns the callback for a reply from the session.
    pub(super) fn replied(
        &mut self,
        request: RequestId,
        answer: Result<Answer, ErrorMessage>,
    ) -> Option<Callback> {
        let id = ToolPort::number(request);
        match self.pending.get_mut(&id)? {
            Pending::Hook => {
                let (put, buffer, version) = payload::decode(&answer.ok()?).ok()?;
                return Some(Callback::BeforePut {
                    put,
                    buffer,
                    version,
                });
            }
            Pending::Setting => {
                self.pending.remove(&id);
                return None;
            }
            &mut Pending::Lease {
                buffer,
                is_held: true,
                ..
            } => {
                self.pending.remove(&id);
                return Some(Callback::LeaseEnded(buffer));
            }
            Pending::Lease { is_held, .. } => *is_held = answer.is_ok(),
            _ => {}
        }
        if let Ok(Answer::Opened { buffer, .. }) = &answer {
            self.loaded.insert(buffer.raw());
        }
        Some(Callback::Finished(
            id,
            answer.and_then(|answer| response(&answer)).map_err(convert),
        ))
    }

    /// Records a callback that is about to be made. Returns false if its request was cancelled.
    pub(super) fn accept(&mut self, callback: &Callback) -> bool {
        match callback {
            Callback::Listed(id, _) | Callback::Matched(id, _) | Callback::Changed(id, _) => {
                self.pending.contains_key(id)
            }
            Callback::Finished(id, _) => {
                matches!(
                    self.pending.get(id),
                    Some(Pending::Lease { is_held: true, .. })
                ) || self.pending.remove(id).is_some()
            }
            Callback::BeforePut { put, .. } => {
                if self.puts.len() >= REQUEST_COUNT_MAX {
                    self.puts.pop_first();
                }
                self.puts.insert(*put)
            }
            _ => true,
        }
    }
}

impl Drop for Requests {
    fn drop(&mut self) {
        self.port.notify(Request::Tool(ToolRequest::Reset));
    }
}

fn response(answer: &Answer) -> Result<Response, ErrorMessage> {
    let mut response = Response {
        buffer: 0,
        output: String::new(),
        truncated: false,
    };
    if let Answer::Opened { buffer, .. } = answer {
        response.buffer = buffer.raw();
    } else if let Some(Packet::Finished(report)) = Packet::from_answer(answer) {
        response.output = report.error.map_or(Ok(report.output), Err)?;
    }
    Ok(response)
}

fn convert(failure: ErrorMessage) -> Error {
    let code = match failure.code {
        ErrorCode::NotFound => code::NOT_FOUND,
        ErrorCode::Limit => code::LIMIT,
        ErrorCode::Denied => code::REFUSED,
        ErrorCode::Retry => code::RETRY,
        _ => code::FAILED,
    };
    error(code, failure.message)
}
