//! Holds back terminals' output while no tool can see it.
//!
//! The tool host's replica needs every entry, but each delivery wakes all of its tools. Output
//! therefore waits for the next entry of another kind, or until there is a batch of it.

use apex_replica::log::SharedRecord;
use apex_replica::model::entry::{Op, TermOp};

use crate::channels::terminal_readers::TerminalReaders;

/// The most records that wait.
const RECORD_COUNT_MAX: usize = 256;
/// The most bytes that wait.
const LEN_MAX: usize = 64 << 10;

#[derive(Debug)]
pub(super) struct UnreadOutput {
    readers: TerminalReaders,
    records: Vec<SharedRecord>,
    len: usize,
}

impl UnreadOutput {
    pub(super) const fn new(readers: TerminalReaders) -> Self {
        Self {
            readers,
            records: Vec::new(),
            len: 0,
        }
    }

    /// Takes the next records, and returns all that are due now, in order.
    pub(super) fn pass(&mut self, records: Vec<SharedRecord>) -> Vec<SharedRecord> {
        let is_unseen = self.readers.is_empty() && records.iter().all(is_output);
        if !is_unseen && self.records.is_empty() {
            return records;
        }

        for record in records {
            self.len += record.bytes.len();
            self.records.push(record);
        }
        let is_full = self.records.len() >= RECORD_COUNT_MAX || self.len >= LEN_MAX;
        if is_unseen && !is_full {
            return Vec::new();
        }
        self.take()
    }

    pub(super) fn take(&mut self) -> Vec<SharedRecord> {
        self.len = 0;
        std::mem::take(&mut self.records)
    }
}

/// A terminal's title, directory and exit do not count, because its window shows them.
fn is_output(record: &SharedRecord) -> bool {
    matches!(
        record.entry.op,
        Op::Term(
            TermOp::Rows { .. }
                | TermOp::Scrolled(_)
                | TermOp::Rolled(_)
                | TermOp::Recalled(_)
                | TermOp::Cursor { .. }
        )
    )
}

#[cfg(test)]
mod tests {
    use apex_replica::bytes::Bytes;
    use apex_replica::ids::{Epoch, SERVER, Seq, Shard, TermId};
    use apex_replica::log::Record;
    use apex_replica::model::entry::{ChainHash, Entry};

    use super::*;

    fn record(seq: u64, op: TermOp, len: usize) -> Vec<SharedRecord> {
        let entry = Entry {
            seq: Seq::new(seq),
            attachment: SERVER,
            epoch: Epoch::default(),
            origin: None,
            op: Op::Term(op),
        };
        vec![SharedRecord::new(Record {
            shard: Shard::Term(TermId::new(1)),
            entry,
            bytes: Bytes::from(vec![0; len]),
            chain: ChainHash::default(),
        })]
    }

    fn output(seq: u64) -> Vec<SharedRecord> {
        record(seq, TermOp::Rolled(1), 1)
    }

    fn seqs(records: &[SharedRecord]) -> Vec<u64> {
        let seqs = records.iter().map(|record| record.entry.seq.raw());
        seqs.collect()
    }

    #[test]
    fn output_waits_for_another_entry_or_a_reader() {
        let readers = TerminalReaders::default();
        let mut unread = UnreadOutput::new(readers.clone());
        assert!(unread.pass(output(1)).is_empty());
        assert_eq!(seqs(&unread.pass(record(2, TermOp::Bell, 1))), [1, 2]);

        assert!(unread.pass(output(3)).is_empty());
        let reader = readers.add();
        assert_eq!(seqs(&unread.pass(output(4))), [3, 4]);
        assert_eq!(seqs(&unread.pass(output(5))), [5]);

        drop(reader);
        assert!(unread.pass(output(6)).is_empty());
    }

    #[test]
    fn only_one_batch_waits() {
        let mut unread = UnreadOutput::new(TerminalReaders::default());
        let due: Vec<_> = (1..=300).flat_map(|seq| unread.pass(output(seq))).collect();
        assert_eq!(seqs(&due), Vec::from_iter(1..=256));

        let long = record(301, TermOp::Rolled(1), LEN_MAX);
        assert_eq!(seqs(&unread.pass(long)), Vec::from_iter(257..=301));
    }
}
