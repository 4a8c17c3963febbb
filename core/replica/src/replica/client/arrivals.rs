//! A remote UI's side of its [feed](crate::replica::feed).
//!
//! A placeholder is in the node's state but has no log. The node therefore cannot lead it, append
//! to it or delete it, whatever the metalog says.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use core::mem;

use crate::bytes::Bytes;
use crate::ids::{Seq, Shard};
use crate::model::entry::ChainHash;
use crate::model::state::snapshot::SnapshotReader;
use crate::model::state::{SnapshotError, State};
use crate::protocol::feed::{Delivery, Inventory, Omitted};
use crate::replica::feed::{SMALL_LEN, len_of};
use crate::replica::node::Node;
use crate::stored::Mark;

#[derive(Debug, Default)]
pub(super) struct Arrivals {
    /// The state at the last inventory, which the next snapshot may refer to.
    offered: State,
    omitted: Omitted,
    downloads: BTreeMap<Shard, Download>,
    /// The start of each shard's next entry.
    fragments: BTreeMap<Shard, Vec<u8>>,
}

#[derive(Debug)]
struct Download {
    mark: Mark,
    reader: SnapshotReader,
    len: u64,
    received_len: u64,
}

impl Arrivals {
    pub(super) fn inventory(&mut self, node: &Node) -> Inventory {
        let state = node.state();
        self.offered = state.clone();
        let mut inventory = Inventory::default();
        // The metalog still has the buffers that were closed offline.
        for shard in node
            .log
            .shards()
            .chain(state.meta().leases().map(|(shard, _)| shard))
        {
            if let Shard::Buffer(id) = shard
                && !state.awaits_text(id)
            {
                inventory.present.insert(id);
            }
        }
        for &id in &inventory.present {
            let shard = Shard::Buffer(id);
            if len_of(state, shard) > SMALL_LEN && !state.is_private(id) {
                inventory.copies.extend(node.log.mark(shard));
            }
        }
        inventory
    }

    /// Fills in what a snapshot omits, and forgets all transfers.
    pub(super) fn complete(
        &mut self,
        mut state: State,
        marks: &mut Vec<Mark>,
    ) -> Result<State, SnapshotError> {
        let Self {
            offered, omitted, ..
        } = mem::take(self);
        for shard in omitted.unchanged {
            if offered.applied(shard) != state.applied(shard) {
                return Err(SnapshotError::Bytes);
            }
            state
                .copy_shard(shard, &offered)
                .ok_or(SnapshotError::Bytes)?;
        }
        for shard in omitted.deferred {
            state.mark_placeholder(shard);
        }
        marks.retain(|mark| !state.is_placeholder(mark.shard));
        Ok(state)
    }

    /// Handles a delivery, and returns the entry that it completes. There is no `node` while a
    /// snapshot is awaited.
    pub(super) fn receive(
        &mut self,
        node: Option<&mut Node>,
        delivery: Delivery,
    ) -> Result<Option<(Shard, Bytes)>, SnapshotError> {
        match (delivery, node) {
            (Delivery::Omitted(omitted), _) => self.omitted = omitted,
            (Delivery::Probe(_), _) | (_, None) => {}
            (Delivery::Placeholder(shard, bytes), Some(node)) => {
                install(node, shard, &State::from_snapshot(&bytes)?, None)?;
            }
            (Delivery::Begin(mark, len), Some(node)) => {
                self.downloads
                    .retain(|shard, _| node.state.applied(*shard).is_some());
                let download = Download {
                    mark,
                    reader: SnapshotReader::new(),
                    len,
                    received_len: 0,
                };
                self.downloads.insert(mark.shard, download);
            }
            (Delivery::Piece(shard, bytes), Some(node)) => {
                let mut download = self.downloads.remove(&shard).ok_or(SnapshotError::Bytes)?;
                download.reader.push(&bytes)?;
                download.received_len += bytes.len() as u64;
                if download.received_len < download.len {
                    self.downloads.insert(shard, download);
                } else {
                    install(node, shard, &download.reader.finish()?, Some(download.mark))?;
                }
            }
            (
                Delivery::Fragment {
                    shard,
                    bytes,
                    is_last,
                },
                Some(_),
            ) => {
                self.fragments
                    .entry(shard)
                    .or_default()
                    .extend_from_slice(&bytes);
                if is_last {
                    return Ok(self
                        .fragments
                        .remove(&shard)
                        .map(|entry| (shard, entry.into())));
                }
            }
        }
        Ok(None)
    }

    pub(super) fn percent(&self, shard: Shard) -> u64 {
        let download = self.downloads.get(&shard);
        download.map_or(0, |it| it.received_len * 100 / it.len.max(1))
    }
}

/// Replaces a shard by a copy at `mark`, or by a placeholder.
fn install(
    node: &mut Node,
    shard: Shard,
    from: &State,
    mark: Option<Mark>,
) -> Result<(), SnapshotError> {
    let id = match shard {
        Shard::Buffer(id) if node.state.awaits_text(id) => id,
        Shard::Term(id) if node.state.term(id).is_some() => id.text(),
        _ => return Err(SnapshotError::Bytes),
    };
    node.state
        .copy_shard(shard, from)
        .ok_or(SnapshotError::Bytes)?;
    if mark.is_none() {
        node.state.mark_placeholder(shard);
    }
    node.log.restart(shard, mark, node.state.meta());
    node.forget_shard(shard);
    node.trackers.stale_tags.mark(id);
    Ok(())
}

/// Returns the positions from which a node resumes. That of a placeholder is in no log, so the
/// daemon answers with a snapshot.
pub(super) fn resume_marks(node: &Node) -> Vec<Mark> {
    let mut marks = node.log.bases();
    marks.extend(node.state.placeholders().map(|shard| Mark {
        shard,
        seq: Seq::new(1),
        chain: ChainHash::default(),
    }));
    marks
}
