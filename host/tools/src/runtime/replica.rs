//! The tool host's own replica of a session, and the backlog of each tool that follows it.
//!
//! 1. The replica replays the published records itself, and checks their chain hashes. It takes
//!    over the buffers that the session offers, so that the daemon holds each text once.
//! 2. It groups entries into chunks, each with the state after it, so that a slow tool still reads
//!    the state that matches its events.
//! 3. A backlog never makes the replica wait. When it overflows it is emptied, and the tool
//!    continues from the newest state with a `reset`.
//! 4. Entries that a tool has no use for do not wake it. They are delivered with the next that do.

use std::borrow::Borrow;
use std::collections::{BTreeMap, VecDeque};
use std::future::poll_fn;
use std::pin::pin;
use std::sync::{Arc, Mutex};
use std::task::Poll;

use apex_daemon::channels::shared_buffers::Offers;
use apex_daemon::lock::lock;
use apex_replica::ids::{Seq, Shard};
use apex_replica::log::SharedRecord;
use apex_replica::model::entry::ChainHash;
use apex_replica::model::state::{ApplyError, State};
use apex_replica::protocol::ShardHash;
use apex_replica::stored::Mark;
use tokio::sync::Notify;

use super::events::ToolEvent;
use crate::limits;

/// The most ignored entries that wait without waking their tool. Each can keep a state in memory.
const IGNORED_COUNT_MAX: usize = 64;
/// The same in bytes.
const IGNORED_LEN_MAX: usize = 64 << 10;

/// A session as the tool host computes it.
#[derive(Debug)]
pub struct Replica {
    state: State,
    chains: BTreeMap<Shard, ChainHash>,
    /// The entries applied by this and earlier replicas of the session.
    count: u64,
    /// The session's buffers after entries that are still to come.
    offers: Offers,
}

/// Some entries and the state right after them.
#[derive(Debug)]
pub struct Chunk {
    /// The entries, in order.
    pub told: Vec<ToolEvent>,
    /// The state after them.
    pub state: Arc<State>,
    /// The count of entries up to this point.
    pub upto: u64,
    len: usize,
}

/// A record that does not follow from the previous ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ReplicaError {
    /// An entry does not apply.
    #[error("entry {1} of {0}: {2}")]
    Apply(Shard, Seq, ApplyError),
    /// The record's chain hash differs from the one computed here.
    #[error("entry {1} of {0}: chain hash mismatch")]
    Chain(Shard, Seq),
}

impl Replica {
    /// Returns a replica that begins with a snapshot.
    #[must_use]
    pub fn new(snapshot: State, marks: &[Mark]) -> Self {
        Self {
            state: snapshot,
            chains: marks.iter().map(|mark| (mark.shard, mark.chain)).collect(),
            count: 0,
            offers: Offers::new(),
        }
    }

    /// Continues the count of an earlier replica of the session.
    pub(crate) const fn count_from(&mut self, count: u64) {
        self.count = count;
    }

    /// Returns the state.
    #[must_use]
    pub const fn state(&self) -> &State {
        &self.state
    }

    /// Returns how many entries have been applied.
    #[must_use]
    pub const fn count(&self) -> u64 {
        self.count
    }

    pub(super) fn accept(&mut self, offers: Offers) {
        self.offers.extend(offers);
    }

    /// Applies records in order, and returns their events in chunks of at most one batch.
    ///
    /// # Errors
    /// A record does not apply. The earlier events are lost, so the replica must be replaced.
    pub fn apply(
        &mut self,
        records: impl IntoIterator<Item: Borrow<SharedRecord>>,
    ) -> Result<Vec<Arc<Chunk>>, ReplicaError> {
        let mut chunks = Vec::new();
        let (mut told, mut len) = (Vec::new(), 0);
        for record in records {
            let next = self.apply_one(record.borrow())?;
            len += next.bytes_len();
            told.push(next);
            if told.len() == limits::BATCH_COUNT_MAX || len >= limits::BATCH_LEN_MAX {
                chunks.push(self.chunk(std::mem::take(&mut told), std::mem::take(&mut len)));
            }
        }
        if !told.is_empty() {
            chunks.push(self.chunk(told, len));
        }
        Ok(chunks)
    }

    fn chunk(&mut self, told: Vec<ToolEvent>, len: usize) -> Arc<Chunk> {
        self.count += told.len() as u64;
        Arc::new(Chunk {
            told,
            state: Arc::new(self.state.clone()),
            upto: self.count,
            len,
        })
    }

    fn apply_one(&mut self, record: &SharedRecord) -> Result<ToolEvent, ReplicaError> {
        let (shard, seq) = (record.shard, record.entry.seq);
        let moves_roles = super::events::moves_roles(&record.entry.op, &self.state);
        let effect = self.state.apply(shard, &record.entry);
        let effect = effect.map_err(|error| ReplicaError::Apply(shard, seq, error))?;
        let chain = self.chains.entry(shard).or_default();
        *chain = chain.extend(&record.bytes);
        if *chain != record.chain {
            return Err(ReplicaError::Chain(shard, seq));
        }
        if let Shard::Buffer(id) = shard
            && let Some(buffer) = self.offers.remove(&(id, seq))
        {
            self.state.share_buffer(id, buffer);
        }
        let told = ToolEvent::new(record, (&effect, &self.state), moves_roles);
        if let Some(gone) = told.gone() {
            self.chains.remove(&gone);
            self.offers.retain(|(id, _), _| Shard::Buffer(*id) != gone);
        }
        Ok(told)
    }

    /// Returns what this replica computed of each shard, in order.
    #[must_use]
    pub fn hashes(&self) -> Vec<ShardHash> {
        let hash = |(shard, seq)| ShardHash {
            shard,
            seq,
            chain: self.chains.get(&shard).copied().unwrap_or_default(),
            state: self.state.shard_hash(shard),
        };
        self.state.marks().map(hash).collect()
    }
}

/// The chunks that wait for one tool in one session.
#[derive(Debug, Default)]
pub struct Backlog {
    inner: Mutex<Waiting>,
    changed: Notify,
    /// Notified when the first state is available.
    begun: Notify,
}

#[derive(Debug, Default)]
struct Waiting {
    chunks: VecDeque<Arc<Chunk>>,
    count: usize,
    len: usize,
    /// The state before the first entry, and the count of entries there, until the tool takes it.
    start: Option<(Arc<State>, u64)>,
    newest: Option<(Arc<State>, u64)>,
    /// Chunks were dropped since the last `take`.
    is_lost: bool,
    is_closed: bool,
    ignored: Ignored,
    /// Whether the tool has been woken for the chunks.
    is_due: bool,
}

/// The entries for which a tool need not be woken.
#[derive(Clone, Debug, Default)]
pub struct Ignored {
    /// Edits, selections and scrolling.
    pub typing: bool,
    /// The commands of all tools but this one.
    pub commands_except: Option<Arc<str>>,
}

impl Ignored {
    fn covers(&self, event: &ToolEvent) -> bool {
        let is_foreign = |tool: &str| event.is_command_of_another(tool);
        self.typing && event.is_typing() || self.commands_except.as_deref().is_some_and(is_foreign)
    }
}

/// The next item of a backlog.
#[derive(Clone, Debug)]
pub enum Next {
    /// These entries, and the state after them.
    Entries(Batch),
    /// Entries were dropped, so the tool continues from this state.
    Lost {
        /// The newest state.
        state: Arc<State>,
        /// The count of entries up to this point.
        upto: u64,
    },
}

/// The entries for one call.
#[derive(Clone, Debug)]
pub struct Batch {
    /// The entries, in order; never empty.
    chunks: Vec<Arc<Chunk>>,
    /// The state after them.
    pub state: Arc<State>,
    /// The count of entries up to this point.
    pub upto: u64,
}

impl Batch {
    /// Returns the entries, in order.
    pub fn events(&self) -> impl Iterator<Item = &ToolEvent> {
        self.chunks.iter().flat_map(|chunk| &chunk.told)
    }

    /// Returns how many entries there are.
    #[must_use]
    pub fn count(&self) -> usize {
        self.chunks.iter().map(|chunk| chunk.told.len()).sum()
    }
}

impl Backlog {
    /// Starts at a replica's state. If it had started before, that counts as an overflow.
    pub fn begin(&self, replica: &Replica) {
        let mut waiting = lock(&self.inner);
        let here = (Arc::new(replica.state().clone()), replica.count());
        if waiting.newest.replace(here.clone()).is_none() {
            waiting.start = Some(here);
        } else {
            waiting.overflow();
        }
        drop(waiting);
        self.begun.notify_one();
        self.changed.notify_one();
    }

    /// Waits for [`Self::begin`], and returns the state and the count of entries at that point.
    /// A second call returns the newest state: keeping the first would keep closed files in memory.
    pub async fn start(&self) -> (Arc<State>, u64) {
        loop {
            if let Some(start) = lock(&self.inner).take_start() {
                return start;
            }
            self.begun.notified().await;
        }
    }

    /// Adds chunks without waiting. At the limit, all of them are dropped.
    pub fn push(&self, chunks: &[Arc<Chunk>]) {
        let mut waiting = lock(&self.inner);
        if waiting.newest.is_none() || waiting.is_closed {
            return;
        }
        for chunk in chunks {
            waiting.push(chunk);
        }

        let is_due = waiting.is_due;
        drop(waiting);
        if is_due {
            self.changed.notify_one();
        }
    }

    /// Drops all chunks and refuses new ones, because the tool has stopped.
    pub fn close(&self) {
        *lock(&self.inner) = Waiting {
            is_closed: true,
            ..Waiting::default()
        };
    }

    /// Returns whether [`Self::close`] was called.
    #[must_use]
    pub fn is_closed(&self) -> bool {
        lock(&self.inner).is_closed
    }

    /// Returns how many entries the tool has yet to get to.
    #[must_use]
    pub fn count(&self) -> usize {
        let waiting = lock(&self.inner);
        if waiting.is_due { waiting.count } else { 0 }
    }

    /// Returns how many entries wait only because the tool ignores them.
    #[must_use]
    pub fn ignored_count(&self) -> usize {
        let waiting = lock(&self.inner);
        if waiting.is_due { 0 } else { waiting.count }
    }

    /// Takes at most one batch.
    #[must_use]
    pub fn take(&self) -> Option<Next> {
        let mut waiting = lock(&self.inner);
        if std::mem::take(&mut waiting.is_lost) {
            waiting.is_due = false;
            let (state, upto) = waiting.newest.clone()?;
            return Some(Next::Lost { state, upto });
        }
        let (mut count, mut len, mut chunks) = (0, 0, Vec::new());
        while let Some(next) = waiting.chunks.front() {
            let fits = count + next.told.len() <= limits::BATCH_COUNT_MAX
                && len + next.len <= limits::BATCH_LEN_MAX;
            if !fits && !chunks.is_empty() {
                break;
            }
            (count, len) = (count + next.told.len(), len + next.len);
            chunks.extend(waiting.chunks.pop_front());
        }
        (waiting.count, waiting.len) = (waiting.count - count, waiting.len - len);
        waiting.is_due &= !waiting.chunks.is_empty();
        Some(Next::Entries(Batch {
            state: Arc::clone(&chunks.last()?.state),
            upto: chunks.last()?.upto,
            chunks,
        }))
    }

    /// Waits until there is something to take. Ignored entries end the wait only once its task is
    /// woken for another reason, so that the tool handles that with the newest state.
    pub async fn wait(&self, ignored: Ignored) {
        lock(&self.inner).ignored = ignored;

        let mut changed = pin!(self.changed.notified());
        poll_fn(|context| {
            let is_notified = changed.as_mut().poll(context).is_ready();
            if is_notified || !lock(&self.inner).chunks.is_empty() {
                Poll::Ready(())
            } else {
                Poll::Pending
            }
        })
        .await;
    }
}

impl Waiting {
    fn take_start(&mut self) -> Option<(Arc<State>, u64)> {
        self.start.take().or_else(|| self.newest.clone())
    }

    fn push(&mut self, chunk: &Arc<Chunk>) {
        self.newest = Some((Arc::clone(&chunk.state), chunk.upto));
        if self.is_lost {
            return;
        }
        self.count += chunk.told.len();
        self.len += chunk.len;
        self.is_due = self.is_due
            || self.count > IGNORED_COUNT_MAX
            || self.len > IGNORED_LEN_MAX
            || !chunk.told.iter().all(|event| self.ignored.covers(event));
        if self.count > limits::BACKLOG_COUNT_MAX || self.len > limits::BACKLOG_LEN_MAX {
            self.overflow();
        } else {
            self.chunks.push_back(Arc::clone(chunk));
        }
    }

    fn overflow(&mut self) {
        self.chunks.clear();
        (self.count, self.len) = (0, 0);
        self.is_lost = true;
        self.is_due = true;
    }
}

#[cfg(test)]
mod tests;
