//! What the session last saw of each buffer's file. Opens, reloads and saves all update it.

use std::collections::BTreeMap;

use apex_replica::ids::{BufferId, Shard};
use apex_replica::log::SharedRecord;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{BufferKind, BufferOp, MetaOp, Op};
use apex_replica::model::state::State;
use apex_replica::text::Text;

use super::loading::{self, Loader};
use crate::diff::TEXT_LEN_MAX;
use crate::mailbox::Mailbox;
use crate::storage::files::Known;
use crate::storage::files::known::KnownFiles;

#[derive(Debug)]
pub(super) struct Tracker {
    pub(super) loader: Loader,
    pub(super) known: KnownFiles,
    /// The text that each buffer last read or wrote. It shares memory with the buffer.
    merge_bases: BTreeMap<BufferId, Text>,
    /// The names that were last read from each open directory.
    listings: BTreeMap<BufferId, String>,
}

impl Tracker {
    pub(super) fn new(mailbox: Mailbox<loading::Event>, known: KnownFiles) -> Self {
        Self {
            loader: Loader::new(mailbox, known.clone()),
            known,
            merge_bases: BTreeMap::new(),
            listings: BTreeMap::new(),
        }
    }

    /// Records that a buffer's whole file was reloaded or written.
    pub(super) fn set_file(&mut self, id: BufferId, name: String, known: Known) {
        self.known.insert(id, name, known);
        self.loader.set_complete(id);
    }

    pub(super) fn merge_base(&self, id: BufferId) -> Option<Text> {
        self.merge_bases.get(&id).cloned()
    }

    pub(super) fn set_merge_base(&mut self, id: BufferId, text: &Text) {
        self.merge_bases.remove(&id);
        if text.len_bytes() <= TEXT_LEN_MAX {
            self.merge_bases.insert(id, text.clone());
        }
    }

    /// Returns the last listing of a directory. After a restart that is its text if nobody has
    /// edited it, and otherwise empty, because any line may have been typed.
    pub(super) fn listing(&self, id: BufferId, buffer: &Buffer) -> String {
        match self.listings.get(&id) {
            _ if buffer.kind() != BufferKind::Directory => String::new(),
            Some(listing) => listing.clone(),
            None if buffer.undo_group().is_none() => buffer.text().to_string(),
            None => String::new(),
        }
    }

    pub(super) fn set_listing(&mut self, state: &State, id: BufferId, listing: String) {
        self.listings.retain(|id, _| state.buffer(*id).is_some());
        self.listings.insert(id, listing);
    }

    pub(super) fn published(&mut self, records: &[SharedRecord], state: &State) {
        for record in records {
            match (&record.entry.op, record.shard) {
                (Op::Buffer(BufferOp::Saved(_)), Shard::Buffer(id)) => {
                    if let Some(buffer) = state.buffer(id).filter(|it| !it.is_modified()) {
                        self.set_merge_base(id, buffer.text());
                    }
                }
                (Op::Meta(MetaOp::ShardDel(Shard::Buffer(id))), _) => {
                    self.merge_bases.remove(id);
                }
                _ => {}
            }
        }
    }
}
