//! The released items of `tools::events`.

use apex_replica::ids::{AttachmentId, NoticeId, RuleId};
use apex_replica::model::entry::MetaOp;

pub use crate::runtime::events::ToolEvent as Told;
use crate::runtime::replica::Batch;

#[doc(hidden)]
impl Told {
    #[must_use]
    pub fn notice(&self) -> Option<(AttachmentId, NoticeId)> {
        match self.meta_op()? {
            MetaOp::Notify { notice, owner, .. } => Some((*owner, *notice)),
            _ => None,
        }
    }

    #[must_use]
    pub fn rule(&self) -> Option<(AttachmentId, RuleId)> {
        match self.meta_op()? {
            MetaOp::RuleAdd { rule, owner, .. } => Some((*owner, *rule)),
            _ => None,
        }
    }
}

#[doc(hidden)]
impl Batch {
    pub fn told(&self) -> impl Iterator<Item = &Told> {
        self.events()
    }
}

#[cfg(test)]
mod tests {
    use apex_replica::ids::{Epoch, SERVER, Seq, Shard};
    use apex_replica::log::{Record, SharedRecord};
    use apex_replica::model::buffer::Effect;
    use apex_replica::model::entry::{ChainHash, Entry, Op};
    use apex_replica::model::state::State;

    use super::*;

    fn told(op: MetaOp) -> Told {
        let entry = Entry {
            seq: Seq::new(1),
            attachment: SERVER,
            epoch: Epoch::default(),
            origin: None,
            op: Op::Meta(op),
        };
        let record = SharedRecord::new(Record {
            shard: Shard::Meta,
            bytes: apex_replica::protocol::wire::encode_entry(&entry),
            entry,
            chain: ChainHash::default(),
        });
        Told::new(&record, (&Effect::Steps(Vec::new()), &State::new()))
    }

    #[test]
    fn notices_and_rules_are_returned_with_their_owners() {
        let (owner, notice, rule) = (AttachmentId::new(3), NoticeId::new(4), RuleId::new(5));
        let notify = told(MetaOp::Notify {
            notice,
            owner,
            level: 0,
            text: String::new(),
        });
        let add = told(MetaOp::RuleAdd {
            rule,
            owner,
            window: None,
            pattern: String::new(),
            port: String::new(),
        });
        assert_eq!(
            (notify.notice(), notify.rule()),
            (Some((owner, notice)), None)
        );
        assert_eq!((add.notice(), add.rule()), (None, Some((owner, rule))));
    }
}
