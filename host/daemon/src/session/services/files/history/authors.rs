//! The author and time of recent changes, which outlast the author's attachment.

use std::collections::{BTreeMap, VecDeque};

use apex_history::model::author::Author;
use apex_replica::ids::{AttachmentId, GroupId, Millis, SERVER};
use apex_replica::log::SharedRecord;
use apex_replica::model::entry::{BufferOp, MetaOp, Op};
use apex_replica::model::state::State;

const RECORD_COUNT_MAX: usize = 8192;

#[derive(Clone, Debug, Default)]
pub(in crate::session) struct Authors {
    names: BTreeMap<AttachmentId, Author>,
    /// Oldest first. A group repeats if others were edited in between.
    pub(super) edits: VecDeque<(GroupId, Millis)>,
}

impl Authors {
    pub(in crate::session) fn new(state: &State) -> Self {
        let attached = state.meta().attachments.iter();
        Self {
            names: attached
                .map(|(id, it)| (*id, Author::of_attachment(it.kind, &it.name)))
                .collect(),
            edits: VecDeque::new(),
        }
    }

    pub(in crate::session) fn note(&mut self, records: &[SharedRecord], now: Millis) {
        for record in records {
            match &record.entry.op {
                Op::Meta(MetaOp::Attach { id, kind, name }) => {
                    self.names.insert(*id, Author::of_attachment(*kind, name));
                    if self.names.len() > RECORD_COUNT_MAX {
                        self.names.pop_first();
                    }
                }
                Op::Buffer(BufferOp::Edit {
                    group: Some(group), ..
                }) => {
                    self.edits.pop_back_if(|(last, _)| last == group);
                    self.edits.push_back((*group, now));
                    if self.edits.len() > RECORD_COUNT_MAX {
                        self.edits.pop_front();
                    }
                }
                _ => {}
            }
        }
    }

    pub(super) fn of(&self, state: &State, group: GroupId) -> String {
        let id = AttachmentId::issuer_of(group.raw());
        if id == SERVER {
            return "apexd (a reload or a command)".into();
        }
        let attached = state.meta().attachments.get(&id);
        attached
            .map(|it| Author::of_attachment(it.kind, &it.name))
            .or_else(|| self.names.get(&id).cloned())
            .unwrap_or(Author::Unknown)
            .into()
    }
}
