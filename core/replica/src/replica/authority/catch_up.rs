//! Compares a resuming client's logs with the authority's, to find what it has missed.

use alloc::collections::BTreeMap;
use alloc::vec;
use alloc::vec::Vec;

use crate::ids::{Seq, Shard};
use crate::limits;
use crate::log::Log;
use crate::protocol::{ServerMessage, Standing};
use crate::sort::Gather;
use crate::stored::Mark;

pub(super) struct CatchUp<'a> {
    log: &'a Log,
    /// How far the client has each shard.
    marks: BTreeMap<Shard, Mark>,
}

impl<'a> CatchUp<'a> {
    pub(super) fn new(log: &'a Log, marks: &[Mark]) -> Self {
        let marks = marks.iter().map(|mark| (mark.shard, *mark)).gather();
        Self { log, marks }
    }

    /// Returns the shards that cannot continue from the client's position, and why. A shard that
    /// only the client has is no obstacle: the client created it, or the metalog deletes it.
    pub(super) fn obstacles(&self) -> Vec<(Shard, Standing)> {
        if !self.marks.contains_key(&Shard::Meta) {
            return vec![(Shard::Meta, Standing::Snapshot)];
        }
        let obstacle = |shard: Shard| {
            let mark = self.marks.get(&shard);
            let (seq, chain) = mark.map(|mark| (mark.seq, mark.chain)).unwrap_or_default();
            let is_retained = self
                .log
                .floor(shard)
                .is_some_and(|floor| seq.next() >= floor);
            match self.log.chain_at(shard, seq) {
                Some(ours) if ours == chain => None,
                None if !is_retained => Some((shard, Standing::Snapshot)),
                _ => Some((shard, Standing::Mismatch)),
            }
        };
        self.log.shards().filter_map(obstacle).collect()
    }

    /// Returns the shards in which the client has missed something.
    pub(super) fn outdated_shards(&self) -> impl Iterator<Item = Shard> {
        let seq = |mark: Option<&Mark>| mark.map(|mark| mark.seq);
        self.log
            .shards()
            .filter(move |shard| seq(self.marks.get(shard)) < seq(self.log.mark(*shard).as_ref()))
    }

    /// Returns the entries that the client has missed, the metalog's first.
    pub(super) fn missed_entries(&self) -> Vec<ServerMessage> {
        let (mut messages, mut entries, mut len) = (Vec::new(), Vec::new(), 0);
        for shard in self.log.shards() {
            let after = self
                .marks
                .get(&shard)
                .map_or_else(Seq::default, |mark| mark.seq);
            for record in self.log.after(shard, after) {
                if len + record.bytes.len() > limits::APPEND_LEN_MAX && len > 0 {
                    messages.push(ServerMessage::Entries(core::mem::take(&mut entries)));
                    len = 0;
                }
                len += record.bytes.len();
                entries.push((shard, record.bytes.clone()));
            }
        }
        if !entries.is_empty() {
            messages.push(ServerMessage::Entries(entries));
        }
        messages
    }
}
