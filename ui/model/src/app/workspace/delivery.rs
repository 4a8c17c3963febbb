//! Delivers terminal input exactly once. Input is kept until the daemon confirms it, and is sent
//! again after a reconnect. If its fate cannot be known, the terminal takes no more input until
//! the user has been told.

mod direct;

use apex_replica::ids::{Millis, RequestId, TermId};
use apex_replica::limits;
use apex_replica::model::term::Term;
use apex_replica::protocol::request::{Request, TerminalRequest};
use apex_replica::protocol::terminal::Input;
use apex_replica::protocol::{Answer, ErrorCode, ErrorMessage};
use apex_replica::replica::client::Client;
use apex_replica::small_map::SmallMap;
use apex_replica::stored::terminal::Position;

use self::direct::DirectInput;
use crate::shutdown::UnsentKeys;

/// How long after a key the daemon is asked to confirm it. A reply to each would delay the echo.
const CONFIRM_MS: u64 = 250;
/// The bytes up to which keys are combined into one request.
const BATCH_LEN: usize = 1024;
/// The most unconfirmed bytes for one terminal.
const UNCONFIRMED_LEN_MAX: usize = 64 << 20;

/// The queue that input is sent to.
pub(crate) struct Outgoing<'a> {
    pub(crate) client: &'a mut Client,
    pub(crate) requests: &'a mut Vec<(RequestId, Request)>,
}

#[derive(Debug, Default)]
pub(crate) struct Delivery {
    pub(crate) direct: DirectInput,
    streams: SmallMap<TermId, Stream>,
    /// The terminals that take no input, and why.
    stopped: SmallMap<TermId, String>,
    confirm_at: Option<Millis>,
    /// The id of the next stream. It starts at a random value.
    pub(crate) next_stream: u64,
}

#[derive(Debug)]
struct Stream {
    /// The id of all its requests. Only errors and confirmations are answered.
    request: RequestId,
    /// Where `unconfirmed` starts.
    start: Position,
    unconfirmed: Vec<u8>,
    /// How much of it was sent on this connection.
    sent_len: usize,
    /// How much of it the awaited confirmation covers.
    awaited_len: Option<usize>,
}

impl Delivery {
    pub(crate) const fn deadline(&self) -> Option<Millis> {
        self.confirm_at
    }

    pub(crate) fn has_stopped(&self) -> bool {
        !self.stopped.is_empty()
    }

    /// Returns the message for a terminal that takes no input.
    pub(crate) fn warning(&self, term: TermId) -> Option<String> {
        let why = self.stopped.get(&term)?;
        Some(format!(
            "keys may be lost; check, then press Ctrl-G ({why})"
        ))
    }

    /// Lets a terminal take input again. Returns whether it was stopped.
    pub(crate) fn resume(&mut self, term: TermId) -> bool {
        self.stopped.remove(&term).is_some()
    }

    fn stop(&mut self, term: TermId, why: &str) {
        self.streams.remove(&term);
        self.stopped.insert(term, why.into());
    }

    /// Queues input for [`Self::flush`], unless the terminal is stopped.
    pub(crate) fn push(&mut self, client: &mut Client, term: TermId, bytes: &[u8]) {
        if self.stopped.contains_key(&term) {
            return;
        }
        let next = self.next_stream.wrapping_add(1);
        let stream = self.streams.get_or_insert_with(term, || Stream {
            request: client.next_request(),
            start: Position {
                stream: std::mem::replace(&mut self.next_stream, next),
                offset: 0,
            },
            unconfirmed: Vec::new(),
            sent_len: 0,
            awaited_len: None,
        });
        if stream.unconfirmed.len() + bytes.len() > UNCONFIRMED_LEN_MAX {
            return self.stop(term, "more than 64 MiB of input");
        }
        stream.unconfirmed.extend(bytes);
    }

    /// Returns the input that is not confirmed, for another UI to [`Self::adopt`].
    pub(crate) fn unsent(&self) -> Vec<UnsentKeys> {
        let streams = self
            .streams
            .iter()
            .filter(|(_, it)| !it.unconfirmed.is_empty());
        let keys = streams.map(|(&term, stream)| UnsentKeys {
            term,
            start: stream.start,
            bytes: stream.unconfirmed.clone(),
        });
        keys.collect()
    }

    /// Continues another UI's stream, so that the daemon skips what it has of it.
    pub(crate) fn adopt(&mut self, client: &mut Client, keys: UnsentKeys) {
        let stream = Stream {
            request: client.next_request(),
            start: keys.start,
            unconfirmed: keys.bytes,
            sent_len: 0,
            awaited_len: None,
        };
        self.streams.insert(keys.term, stream);
    }

    /// Sends queued input, and asks for confirmation when that is due.
    pub(crate) fn flush(&mut self, out: &mut Outgoing<'_>, now: Millis) {
        let node = match out.client.node() {
            Some(node) if !out.client.is_disconnected() => node,
            _ => return,
        };
        let is_running = |term: &TermId| node.state().term(*term).is_some_and(Term::is_running);
        self.streams.retain(|term, _| is_running(term));
        self.stopped.retain(|term, _| is_running(term));
        let is_due = self.confirm_at.take_if(|at| *at <= now).is_some();
        for (term, stream) in self.streams.iter_mut() {
            while stream.sent_len < stream.unconfirmed.len() {
                stream.take_back(out);
                stream.send(*term, out);
            }
            if stream.sent_len > 0 && stream.awaited_len.is_none() {
                if is_due {
                    stream.awaited_len = Some(stream.sent_len);
                    stream.send(*term, out);
                } else {
                    self.confirm_at.get_or_insert(now.after(CONFIRM_MS));
                }
            }
        }
    }

    pub(crate) fn on_reply(&mut self, request: RequestId, answer: &Result<Answer, ErrorMessage>) {
        self.direct.on_reply(request, answer);
        let found = self
            .streams
            .iter_mut()
            .find(|(_, sent)| sent.request == request);
        let Some((&term, stream)) = found else {
            return;
        };
        match answer {
            Ok(_) => {
                let len = stream.awaited_len.take().unwrap_or(0);
                stream.confirm(len);
            }
            // Either the program has exited, or the daemon is stopping and a reconnect follows.
            Err(error) if error.code == ErrorCode::NotFound => {}
            Err(error) => self.stop(term, &error.message),
        }
    }

    pub(crate) fn on_disconnect(&mut self) {
        self.direct.on_disconnect();
        self.confirm_at = None;
        for (_, stream) in self.streams.iter_mut() {
            stream.sent_len = 0;
            stream.awaited_len = None;
        }
    }
}

impl Stream {
    /// Takes back short input that has not left yet, so that a burst of keys needs few requests.
    fn take_back(&mut self, out: &mut Outgoing<'_>) {
        if let Some((request, Request::Terminal(TerminalRequest::Input(input)))) =
            out.requests.last()
            && *request == self.request
            && (1..BATCH_LEN).contains(&input.bytes.len())
        {
            self.sent_len -= input.bytes.len();
            out.requests.pop();
        }
    }

    /// Sends the next piece of input or, if there is none, a request for confirmation.
    fn send(&mut self, term: TermId, out: &mut Outgoing<'_>) {
        let unsent = &self.unconfirmed[self.sent_len..];
        let piece = &unsent[..unsent.len().min(limits::PIECE_LEN_MAX)];
        let offset = self.start.offset + self.sent_len as u64;
        let input = Input {
            term,
            position: Some(Position {
                offset,
                ..self.start
            }),
            bytes: piece.to_vec().into(),
            wants_reply: piece.is_empty(),
        };
        out.requests
            .push((self.request, TerminalRequest::Input(input).into()));
        self.sent_len += piece.len();
    }

    fn confirm(&mut self, len: usize) {
        self.unconfirmed = self.unconfirmed.split_off(len);
        self.start.offset += len as u64;
        self.sent_len -= len;
    }
}
