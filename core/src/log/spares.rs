//! Records that nobody holds any more, to be written over: a fresh piece of the heap is far away.

use alloc::vec::Vec;

use super::{Record, SharedRecord};
use crate::bytes::Bytes;

/// Most records that wait for others to take their place.
const SPARE_COUNT_MAX: usize = 64;

/// Short records that left a log and that nobody else holds. The next ones take their place, the
/// last that left first: it lies in the first cache, where a fresh piece of the heap does not.
#[derive(Clone, Debug, Default)]
pub(super) struct Spares(Vec<SharedRecord>);

impl Spares {
    pub(super) fn keep(&mut self, record: SharedRecord) {
        let is_short = record.bytes.len() <= Bytes::INLINE_LEN_MAX;
        if is_short && record.is_unique() && self.0.len() < SPARE_COUNT_MAX {
            self.0.push(record);
        }
    }

    #[inline]
    pub(super) fn share(&mut self, record: Record) -> SharedRecord {
        if let Some(mut spare) = self.0.pop()
            // None when the log was cloned since.
            && let Some(place) = SharedRecord::get_mut(&mut spare)
        {
            *place = record;
            return spare;
        }
        SharedRecord::new(record)
    }
}

#[cfg(test)]
mod tests {
    use crate::ids::{AttachmentId, SERVER, Seq, Shard};
    use crate::log::{Log, Record};
    use crate::model::entry::{MetaOp, Op};

    #[test]
    fn a_record_takes_the_place_of_one_that_nobody_holds() {
        let append = |log: &mut Log, number| {
            let op = Op::Meta(MetaOp::Detach(AttachmentId::new(number)));
            let record = log.next(Shard::Meta, SERVER, None, op).unwrap();
            log.push(record).clone()
        };
        let (mut log, mut whole) = (Log::authority(), Log::authority());
        let held = append(&mut log, 1);
        let as_it_was = Record::clone(&held);
        let place = append(&mut log, 2).as_ptr();
        log.compact(Shard::Meta, Seq::new(2));
        assert_eq!(append(&mut log, 3).as_ptr(), place);
        assert_ne!(append(&mut log, 4).as_ptr(), held.as_ptr());
        assert_eq!(*held, as_it_was);
        log.compact(Shard::Meta, Seq::new(4));
        let mut copy = log.clone();
        let (one, other) = (append(&mut log, 5), append(&mut copy, 5));
        assert_ne!(one.as_ptr(), other.as_ptr());
        (1..=5).for_each(|number| drop(append(&mut whole, number)));
        assert_eq!((log.marks(), copy.marks()), (whole.marks(), whole.marks()));
    }
}
