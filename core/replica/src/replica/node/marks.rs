//! Hash marks: a shard's hash at one entry, which replicas compare to detect divergence.
//!
//! 1. A mark is taken when there are enough new entries to justify its cost, or when the session is
//!    idle. The first hash of a large buffer is prepared in pieces, during idle time.
//! 2. The daemon's replica is the reference, because it replays the definitive log. A leader is
//!    checked against it like any other client.
//! 3. Only states of the same entries are compared. A leader that has lost its lease without
//!    knowing has different entries, which is not a divergence.

use alloc::boxed::Box;
use alloc::collections::{BTreeMap, VecDeque};
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt::Write as _;

use super::Node;
use crate::bytes::Bytes;
use crate::ids::{AttachmentId, Shard};
use crate::limits;
use crate::log::Record;
use crate::model::state::State;
use crate::protocol::ShardHash;

/// The minimum cost of a mark, in bytes.
const MARK_LEN_MIN: u64 = 64;

/// A report that two replicas computed different states from the same entries.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Divergence {
    /// The attachment that `ours` and the snapshot belong to.
    pub of: AttachmentId,
    /// This replica's hash.
    pub ours: ShardHash,
    /// The other replica's hash.
    pub theirs: ShardHash,
    /// The shard's state in this replica, from [`State::shard_snapshot`].
    pub snapshot: Vec<u8>,
    /// The last retained entries, in order; at most [`limits::DIVERGED_TAIL_COUNT_MAX`].
    pub tail: Vec<Bytes>,
}

impl Divergence {
    /// Removes the contents if the shard is a private buffer.
    pub(in crate::replica) fn redacted(mut self, state: &State) -> Self {
        if state.is_private_shard(self.ours.shard) {
            self.snapshot.clear();
            self.tail.clear();
        }
        self
    }

    /// Encodes the report as a file: a text header, an empty line, the snapshot and the entries.
    /// The header gives their lengths.
    #[must_use]
    pub fn to_file(&self) -> Vec<u8> {
        let mut head = String::from("apex diverged 1\n");
        let apply = crate::model::entry::APPLY_VERSION;
        let lens: Vec<_> = self.tail.iter().map(|bytes| bytes.len()).collect();
        // Writing to a string does not fail.
        let _ = write!(
            head,
            "apply {apply}\nshard {}\nseq {}\nattachment {}\n",
            self.ours.shard, self.ours.seq, self.of
        );
        for (whose, hash) in [("ours", &self.ours), ("theirs", &self.theirs)] {
            let _ = write!(head, "{whose} chain {} state ", hash.chain);
            for byte in hash.state {
                let _ = write!(head, "{byte:02x}");
            }
            head.push('\n');
        }
        let _ = write!(head, "snapshot {}\ntail {lens:?}\n\n", self.snapshot.len());
        let mut bytes = head.into_bytes();
        bytes.extend_from_slice(&self.snapshot);
        self.tail
            .iter()
            .for_each(|tail| bytes.extend_from_slice(tail));
        bytes
    }
}

/// Returns a shard's hash at the head of its log.
pub fn hash_of(node: &mut Node, shard: Shard) -> Option<ShardHash> {
    let mark = node.log().mark(shard)?;
    Some(ShardHash {
        shard,
        seq: mark.seq,
        chain: mark.chain,
        state: node.shard_hash(shard),
    })
}

/// The entries that a shard has received since its last mark.
#[derive(Clone, Copy, Debug, Default)]
struct Work {
    count: u64,
    len: u64,
    /// The value of `count` when a mark was last found to be too expensive.
    refused: u64,
}

/// Decides when to take marks.
#[derive(Debug, Default)]
pub(in crate::replica) struct Pace {
    work: BTreeMap<Shard, Work>,
}

impl Pace {
    /// Counts an entry.
    pub(in crate::replica) fn note(&mut self, shard: Shard, len: usize) {
        let work = self.work.entry(shard).or_default();
        work.count += 1;
        work.len += len as u64;
    }

    /// Resets a shard's counts after a mark.
    pub(in crate::replica) fn clear(&mut self, shard: Shard) {
        self.work.remove(&shard);
    }

    pub(in crate::replica) fn clear_all(&mut self) {
        self.work.clear();
    }

    pub(in crate::replica) fn is_clear(&self) -> bool {
        self.work.is_empty()
    }

    /// Returns whether the entries since a shard's last mark justify the cost of another.
    pub(in crate::replica) fn pays(&mut self, node: &mut Node, shard: Shard) -> bool {
        let Some(work) = self.work.get_mut(&shard) else {
            return false;
        };
        // Even estimating the cost takes time.
        if work.count < work.refused + limits::MARK_COUNT_MIN {
            return false;
        }
        let earned = work.count * limits::MARK_EARNED_LEN + work.len / 4;
        let pays = node.hash_cost(shard) <= earned.min(limits::MARK_LEN_MAX);
        work.refused = work.count;
        pays
    }

    /// Takes a mark of each of these shards that is due for one.
    pub(in crate::replica) fn due(
        &mut self,
        node: &mut Node,
        shards: impl IntoIterator<Item = Shard>,
    ) -> Vec<ShardHash> {
        let mut marks = Vec::new();
        for shard in shards {
            if self.pays(node, shard) {
                self.clear(shard);
                marks.extend(hash_of(node, shard));
            }
        }
        marks
    }

    /// Takes marks of changed shards, within the budget of one idle step. Call again for the rest.
    pub(in crate::replica) fn quiet(&mut self, node: &mut Node) -> Vec<ShardHash> {
        let mut marks = Vec::new();
        let mut len = 0;
        while len < limits::MARK_LEN_MAX
            && let Some((shard, work)) = self.work.pop_first()
        {
            let cost = node.hash_cost(shard);
            if cost > limits::MARK_LEN_MAX {
                len = limits::MARK_LEN_MAX;
                if read_ahead(node, shard) != Some(false) {
                    self.work.insert(shard, work);
                }
                continue;
            }
            len += cost.max(MARK_LEN_MIN);
            marks.extend(hash_of(node, shard));
        }
        marks
    }
}

/// Prepares an expensive hash for one idle step. Returns whether it is now cheap enough for a mark,
/// or `None` if more remains to be read.
fn read_ahead(node: &mut Node, shard: Shard) -> Option<bool> {
    let is_all = node.prepare_hash(shard, limits::MARK_LEN_MAX);
    is_all.then(|| node.hash_cost(shard) <= limits::MARK_LEN_MAX)
}

/// Checks a client's replica against the daemon's marks.
#[derive(Debug, Default)]
pub(in crate::replica) struct Checker {
    /// Each shard's newest mark that is waiting for its entry to arrive or its hash to be prepared.
    waiting: BTreeMap<Shard, ShardHash>,
    /// The last mark that this client sent as each shard's leader.
    told: BTreeMap<Shard, ShardHash>,
    /// How often each shard diverged.
    diverged: BTreeMap<Shard, u32>,
    /// The latest entries from other leaders.
    tail: VecDeque<(Shard, Bytes)>,
    tail_len: usize,
}

impl Checker {
    /// Remembers the marks that this client has sent.
    pub(in crate::replica) fn tell(&mut self, marks: &[ShardHash]) {
        for mark in marks {
            self.told.insert(mark.shard, mark.clone());
        }
    }

    /// Remembers another leader's entry. Returns the mark that was waiting for it.
    pub(in crate::replica) fn follow(&mut self, record: &Record) -> Option<ShardHash> {
        self.tail_len += record.bytes.len();
        self.tail.push_back((record.shard, record.bytes.clone()));
        while (self.tail.len() > limits::DIVERGED_TAIL_COUNT_MAX
            || self.tail_len > limits::DIVERGED_TAIL_LEN_MAX)
            && let Some((_, bytes)) = self.tail.pop_front()
        {
            self.tail_len -= bytes.len();
        }
        let mark = self.waiting.get(&record.shard)?;
        if mark.seq > record.entry.seq {
            return None;
        }
        let mark = self.waiting.remove(&record.shard);
        mark.filter(|mark| mark.seq == record.entry.seq)
    }

    /// Compares the daemon's mark with the replica, or stores it until the replica catches up. If
    /// the replica is ahead, the mark that it sent for that entry is used. `is_settled` means that
    /// the replica has no entries of its own up to there that the daemon may have rejected.
    pub(in crate::replica) fn check(
        &mut self,
        node: &mut Node,
        theirs: ShardHash,
        is_settled: bool,
    ) -> Option<Verdict> {
        let shard = theirs.shard;
        let seq = node.state().applied(shard)?;
        if self.is_given_up(shard) {
            return None;
        }
        if seq < theirs.seq {
            self.waiting.insert(shard, theirs);
            return None;
        }
        let ours = if seq == theirs.seq {
            let chain = node.log().mark(shard)?.chain;
            if chain != theirs.chain && !is_settled {
                return None;
            }
            if node.hash_cost(shard) > limits::MARK_LEN_MAX {
                self.waiting.insert(shard, theirs);
                return None;
            }
            hash_of(node, shard)?
        } else {
            let told = self.told.get(&shard);
            told.filter(|told| told.seq == theirs.seq && told.chain == theirs.chain)?
                .clone()
        };
        if ours == theirs {
            return None;
        }
        let count = self.diverged.entry(shard).or_default();
        *count += 1;
        let is_first = *count == 1;
        let tail = self.tail.iter().filter(|(of, _)| *of == shard);
        let divergence = Divergence {
            of: node.attachment(),
            ours,
            theirs,
            snapshot: node.state().shard_snapshot(shard),
            tail: tail.map(|(_, bytes)| bytes.clone()).collect(),
        };
        let divergence = divergence.redacted(node.state());
        Some(Verdict(is_first.then(|| Box::new(divergence))))
    }

    /// Returns a shard whose mark is waiting only for its hash to be prepared.
    pub(in crate::replica) fn unread(&self, node: &Node) -> Option<Shard> {
        let is_here =
            |(shard, mark): &(&Shard, &ShardHash)| node.state().applied(**shard) == Some(mark.seq);
        self.waiting.iter().find(is_here).map(|(shard, _)| *shard)
    }

    /// Prepares such a hash for one idle step. Returns the mark once it can be compared.
    pub(in crate::replica) fn read(&mut self, node: &mut Node) -> Option<ShardHash> {
        let shard = self.unread(node)?;
        let is_cheap = read_ahead(node, shard)?;
        // A shard that is still too expensive after its text was read is not compared.
        self.waiting.remove(&shard).filter(|_| is_cheap)
    }

    /// Returns whether a shard is no longer checked, because new snapshots did not help.
    fn is_given_up(&self, shard: Shard) -> bool {
        let count = self.diverged.get(&shard).copied();
        count.is_some_and(|count| count >= limits::DIVERGED_COUNT_MAX)
    }

    /// Continues from a new snapshot.
    pub(in crate::replica) fn restart(&mut self, state: &State) {
        self.waiting
            .retain(|shard, mark| state.applied(*shard).is_some_and(|seq| seq < mark.seq));
        self.told.clear();
        self.tail.clear();
        self.tail_len = 0;
    }
}

/// The finding that a replica needs a new snapshot, with a report for a shard's first divergence.
#[derive(Debug)]
pub(in crate::replica) struct Verdict(pub(in crate::replica) Option<Box<Divergence>>);
