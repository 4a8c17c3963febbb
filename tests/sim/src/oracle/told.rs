//! Requests and proposals: each is answered, and what its author is told is true.

use std::collections::{BTreeMap, BTreeSet};

use apex_core::bytes::Bytes;
use apex_core::ids::{AttachmentId, BufferId, ProposalId, RequestId, Shard};
use apex_core::log::SharedRecord;
use apex_core::model::entry::{BufferOp, MetaOp, Op};
use apex_core::model::proposal::{Change, Outcome, Proposal, Refusal};
use apex_core::stored;

use super::failure::{Failure, hold};

const TRUE: &str = "what an author is told is true";
const ONCE: &str = "a proposal is applied at most once";
const ANSWERED: &str = "every request is answered";

/// What an author knows of a proposal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Word {
    /// Nothing yet.
    None,
    /// It landed.
    Landed,
    /// It was refused, for good.
    Refused,
    /// It did not land, and may be said again.
    Again,
}

/// One proposal.
#[derive(Debug)]
struct Asked {
    /// The process that waits for the answer.
    process: u64,
    /// The texts that it adds something to, by the index of the change.
    adds: Vec<(usize, BufferId)>,
    /// What it adds to them. The editor's part of a tag, which may change with it, is none of it.
    added: String,
    /// What it adds to scratch texts, as `+Recovered` is one.
    shown: String,
    /// The most entries that its edits make in one buffer: one, or one for each stroke.
    entry_count: u64,
    word: Word,
    /// Whether it is said again although its author knows that it landed.
    is_repeat: bool,
    /// Whether its author came back on another connection and has not said it again yet.
    is_unsaid: bool,
    landed: BTreeMap<BufferId, u64>,
}

/// The books.
#[derive(Debug, Default)]
pub(crate) struct Told {
    asked: BTreeMap<(AttachmentId, ProposalId), Asked>,
    requests: BTreeSet<(u64, RequestId)>,
    /// Texts that were closed.
    closed: BTreeSet<BufferId>,
}

impl Told {
    /// A party proposes, or says a proposal again.
    pub(crate) fn propose(&mut self, process: u64, proposal: &Proposal) {
        let adds = proposal.changes.iter().enumerate();
        let adds = adds.filter_map(|(index, change)| match change {
            Change::Edit {
                buffer, splices, ..
            } if splices.iter().any(|splice| !splice.text.is_empty()) => Some((index, *buffer)),
            _ => None,
        });
        let adds: Vec<_> = adds.collect();
        let added = proposal.changes.iter().flat_map(|change| match change {
            Change::Edit { splices, .. } => splices.as_slice(),
            _ => &[],
        });
        let added = added.map(|splice| splice.text.as_str()).collect();
        let shown = proposal.changes.iter().filter_map(|change| match change {
            Change::Append { text, .. } => Some(text.as_str()),
            _ => None,
        });
        let is_stroke =
            |pair: &&[Change]| matches!(pair, [Change::Edit { .. }, Change::JoinGroup(..)]);
        let stroke_count = proposal.changes.chunks(2).filter(is_stroke).count();
        let key = (proposal.author, proposal.id);
        let asked = self.asked.entry(key).or_insert(Asked {
            process,
            adds,
            added,
            shown: shown.collect(),
            entry_count: stroke_count.max(1) as u64,
            word: Word::None,
            is_repeat: false,
            is_unsaid: false,
            landed: BTreeMap::new(),
        });
        asked.process = process;
        asked.is_repeat |= asked.word == Word::Landed;
        asked.word = Word::None;
        asked.is_unsaid = false;
    }

    /// Entries are published.
    pub(crate) fn publish(&mut self, records: &[SharedRecord]) -> Result<(), Failure> {
        for record in records {
            if let Op::Meta(MetaOp::ShardDel(Shard::Buffer(id))) = &record.entry.op {
                self.closed.insert(*id);
            }
            let (Some(origin), Shard::Buffer(id)) = (record.entry.origin, record.shard) else {
                continue;
            };
            let Op::Buffer(BufferOp::Edit { splices, .. }) = &record.entry.op else {
                continue;
            };
            let key = (origin.author, origin.id);
            let Some(asked) = self.asked.get_mut(&key) else {
                continue;
            };
            let mut new = splices.iter().flat_map(|splice| splice.text.chars());
            let is_it = asked.adds.iter().any(|(_, buffer)| *buffer == id);
            if !is_it || !new.any(|c| asked.added.contains(c)) {
                continue;
            }
            let count = asked.landed.entry(id).or_default();
            *count += 1;
            let told = || format!("{} of {} in buffer {id}", origin.id, origin.author);
            hold(*count <= asked.entry_count, ONCE, || {
                format!("{} is twice", told())
            })?;
            let is_refused = matches!(asked.word, Word::Refused | Word::Again);
            let is_refused = is_refused && !asked.is_repeat;
            hold(!is_refused, TRUE, || {
                format!("{} lands after its author heard {:?}", told(), asked.word)
            })?;
        }
        Ok(())
    }

    /// Entries were lost with the daemon: no author was told of them.
    pub(crate) fn lose(&mut self, lost: &[(Shard, Bytes)]) -> Result<(), Failure> {
        for (shard, bytes) in lost {
            let entry = stored::decode_entry(bytes).ok();
            let origin = entry.as_ref().and_then(|entry| entry.origin);
            let (Some(origin), Shard::Buffer(id)) = (origin, *shard) else {
                continue;
            };
            let key = (origin.author, origin.id);
            let Some(asked) = self.asked.get_mut(&key) else {
                continue;
            };
            if asked.landed.remove(&id).is_some() {
                hold(asked.word != Word::Landed, TRUE, || {
                    format!(
                        "{} of {} is lost, and its author heard",
                        origin.id, origin.author
                    )
                })?;
            }
        }
        Ok(())
    }

    /// A party comes back on another connection: it says again what it was not answered, unless it
    /// finds that it was computed on what is not in the log.
    pub(crate) fn come_back(&mut self, process: u64) {
        for asked in self.asked.values_mut() {
            asked.is_unsaid |= asked.process == process && asked.word == Word::None;
        }
    }

    /// A party hears how its proposal ended.
    pub(crate) fn hear(
        &mut self,
        (author, id): (AttachmentId, ProposalId),
        outcome: &Outcome,
    ) -> Result<(), Failure> {
        let Some(asked) = self.asked.get_mut(&(author, id)) else {
            return Ok(());
        };
        asked.word = match outcome {
            Ok(_) => Word::Landed,
            Err(Refusal::Retry(_)) => Word::Again,
            Err(_) => Word::Refused,
        };
        for (index, buffer) in &asked.adds {
            let is_there = asked.landed.contains_key(buffer);
            let told = || format!("{id} of {author} in buffer {buffer}");
            match outcome {
                Ok(landed) => {
                    let part = landed.get(*index).and_then(|part| part.refusal.as_ref());
                    // One of several texts may be closed before the log has its part: it landed,
                    // and went with the text.
                    let is_closed = self.closed.contains(buffer) && !asked.landed.is_empty();
                    let is_told = part.is_none();
                    hold(is_there == is_told || (is_closed && is_told), TRUE, || {
                        format!("{} is told to be in ({part:?}): {is_there}", told())
                    })?;
                }
                Err(refusal) => hold(!is_there || asked.is_repeat, TRUE, || {
                    format!("{} is refused ({refusal}) and in the log", told())
                })?,
            }
        }
        Ok(())
    }

    /// A party asks for something.
    pub(crate) fn ask(&mut self, process: u64, request: RequestId) {
        self.requests.insert((process, request));
    }

    /// A party gets an answer.
    pub(crate) fn answer(&mut self, process: u64, request: RequestId) {
        self.requests.remove(&(process, request));
    }

    /// A process lost its connection: nothing answers what it asked.
    pub(crate) fn forget_requests(&mut self, process: u64) {
        self.requests.retain(|(of, _)| *of != process);
    }

    /// A process is another attachment now: what it proposed before is not answered any more.
    /// Returns what it was to show: it is shown again, and may have been before.
    pub(crate) fn give_up(&mut self, (process, old): (u64, AttachmentId)) -> String {
        let mut shown = String::new();
        for ((author, _), asked) in &mut self.asked {
            if *author == old && asked.process == process && asked.word == Word::None {
                asked.process = 0;
                shown.push_str(&asked.shown);
            }
        }
        shown
    }

    /// A process ended: nothing answers it any more.
    pub(crate) fn forget(&mut self, process: u64) {
        self.forget_requests(process);
        for asked in self.asked.values_mut() {
            if asked.process == process && asked.word == Word::None {
                asked.process = 0;
            }
        }
    }

    /// Nothing is under way any more.
    pub(crate) fn end(&self) -> Result<(), Failure> {
        let open = self.requests.first();
        hold(open.is_none(), ANSWERED, || {
            format!("(process, request) {open:?}")
        })?;
        let is_open =
            |asked: &Asked| asked.word == Word::None && asked.process != 0 && !asked.is_unsaid;
        let open = self.asked.iter().find(|(_, asked)| is_open(asked));
        hold(open.is_none(), ANSWERED, || format!("{open:?}"))
    }
}
