//! The released items of `tools::events`.

use apex_core::ids::{AttachmentId, NoticeId, RuleId};
use apex_core::model::entry::MetaOp;

pub use crate::tools::runtime::events::ToolEvent as Told;
use crate::tools::runtime::replica::Batch;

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
