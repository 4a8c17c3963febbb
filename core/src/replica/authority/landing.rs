//! Which entries of proposals are taken, and what authors were told.
//!
//! 1. Entries of a proposal are taken from the leader that is asked about it, once. An author that
//!    was told to try again must not find its proposal done later, so any other append with them
//!    is refused; its leader then begins anew with a fresh snapshot.
//! 2. A leader says what it accepted before its entries arrive. Whether they did, the log knows:
//!    what was refused here is decided on again.
//! 3. An author that asks again, because the answer was lost, is told the same. One that came back
//!    asks again in any case, and is not told meanwhile that it has to.
//! 4. What is proposed on a version that only its author has, because entries were refused or lost,
//!    goes on without it: it is stale, if it did not land before.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use super::proposals::{Key, Routed};
use super::{Authority, Output};
use crate::bytes::Bytes;
use crate::canary::{self, Canary};
use crate::ids::{AttachmentId, ProposalId, SERVER, Shard};
use crate::limits;
use crate::log::SharedRecord;
use crate::model::entry::Origin;
use crate::model::proposal::{self, Change, NO_VERSION, Outcome};
use crate::protocol::wire;
use crate::replica::node::NodeError;

/// What is known of proposals beside where they are.
#[derive(Debug, Default)]
pub(super) struct Landing {
    /// Proposals whose entries were refused, by leader, until it begins anew.
    refused: BTreeMap<AttachmentId, BTreeSet<Key>>,
    /// Where entries were refused or may have been lost, by leader, until others are taken there or
    /// it goes on: its versions of these may be other texts than those of the log.
    forked: BTreeMap<AttachmentId, BTreeSet<Shard>>,
    /// Proposals whose authors came back and have not said them again yet.
    unsaid: BTreeSet<Key>,
    /// The newest outcomes, by author.
    told: BTreeMap<AttachmentId, BTreeMap<ProposalId, Outcome>>,
    /// Where the newest proposals are in the logs, by author.
    landed: BTreeMap<AttachmentId, BTreeMap<ProposalId, BTreeSet<Shard>>>,
}

impl Landing {
    pub(super) const fn new() -> Self {
        Self {
            refused: BTreeMap::new(),
            forked: BTreeMap::new(),
            unsaid: BTreeSet::new(),
            told: BTreeMap::new(),
            landed: BTreeMap::new(),
        }
    }

    /// Remembers what an author is told for good.
    pub(super) fn tell(&mut self, (author, id): Key, outcome: &Outcome) {
        if author == SERVER || proposal::is_put_off(outcome) {
            return;
        }
        let told = self.told.entry(author).or_default();
        told.insert(id, outcome.clone());
        if told.len() > limits::TOLD_COUNT_MAX {
            told.pop_first();
        }
    }

    pub(super) fn told(&self, (author, id): Key) -> Option<&Outcome> {
        let told = self.told.get(&author)?.get(&id);
        told.filter(|_| !canary::is_on(Canary::DedupeSkipped))
    }

    pub(super) fn forget_author(&mut self, author: AttachmentId) {
        self.told.remove(&author);
        self.landed.remove(&author);
        self.unsaid.retain(|key| key.0 != author);
    }

    /// An author came back: it says again what it was not answered, and is not told before that one
    /// of these has to be said again.
    pub(super) fn expect_again(&mut self, keys: impl IntoIterator<Item = Key>) {
        self.unsaid.extend(keys);
    }

    /// An author says a proposal. Returns whether it was expected to say it again.
    pub(super) fn say(&mut self, key: Key) -> bool {
        self.unsaid.remove(&key)
    }

    /// Remembers that a proposal, or the part of it that is about a shard, is in the log: a leader
    /// that is asked again need not know, nor does another run of the daemon.
    pub(super) fn land(&mut self, (author, id): Key, shard: Shard) {
        let landed = self.landed.entry(author).or_default();
        landed.entry(id).or_default().insert(shard);
        if landed.len() > limits::TOLD_COUNT_MAX {
            landed.pop_first();
        }
    }

    /// Returns the shards in which a proposal left entries.
    fn shards_of(&self, (author, id): Key) -> Option<&BTreeSet<Shard>> {
        let landed = self.landed.get(&author)?.get(&id);
        landed.filter(|_| !canary::is_on(Canary::DedupeSkipped))
    }

    /// Returns whether a proposal is in the log that is accepted whole.
    pub(super) fn is_in(&self, key: Key) -> bool {
        self.shards_of(key).is_some()
    }

    /// Returns whether the part of a proposal is in the log that is about a shard.
    pub(super) fn is_part_in(&self, key: Key, shard: Shard) -> bool {
        self.shards_of(key)
            .is_some_and(|landed| landed.contains(&shard))
    }

    /// Returns what is in the logs of the newest proposals, for another run of the daemon.
    pub(super) fn all(&self) -> Vec<(Origin, Shard)> {
        let landed = self.landed.iter().filter(|(author, _)| **author != SERVER);
        let by_id = landed.flat_map(|(author, landed)| {
            let origin = |id: &ProposalId| Origin {
                author: *author,
                id: *id,
            };
            landed.iter().map(move |(id, shards)| (origin(id), shards))
        });
        by_id
            .flat_map(|(origin, shards)| shards.iter().map(move |shard| (origin, *shard)))
            .collect()
    }

    /// Returns whether a leader's entries of a proposal were refused.
    pub(super) fn is_refused(&self, leader: AttachmentId, key: Key) -> bool {
        let refused = self.refused.get(&leader);
        refused.is_some_and(|refused| refused.contains(&key))
    }

    /// Returns whether a leader stands on entries of proposals that were refused.
    pub(super) fn is_astray(&self, leader: AttachmentId) -> bool {
        self.refused.contains_key(&leader)
    }

    /// Returns whether a party may have other entries than the log: it ends nothing meanwhile.
    pub(super) fn is_parted(&self, party: AttachmentId) -> bool {
        let forked = self.forked.get(&party);
        self.is_astray(party) || forked.is_some_and(|shards| !shards.is_empty())
    }

    /// A leader begins anew: what it says from now on, it says without what was refused.
    pub(super) fn begin(&mut self, leader: AttachmentId) {
        self.refused.remove(&leader);
    }

    /// A party stands on a fresh snapshot, or on another connection on which it says where.
    pub(super) fn go_on(&mut self, party: AttachmentId) {
        self.forked.remove(&party);
    }

    /// A party may have other entries of these shards than the log, until it goes on.
    pub(super) fn part(&mut self, party: AttachmentId, shards: impl Iterator<Item = Shard>) {
        self.forked.entry(party).or_default().extend(shards);
    }

    /// Takes the base from changes that were computed on versions which only their author has.
    pub(super) fn unbase(&self, author: AttachmentId, changes: &mut [Change]) {
        let Some(forked) = self.forked.get(&author) else {
            return;
        };
        for (id, base) in changes.iter_mut().filter_map(Change::base_mut) {
            if forked.contains(&Shard::Buffer(id)) {
                *base = NO_VERSION;
            }
        }
    }
}

impl Authority {
    /// Takes entries of a leader, as far as it is asked about the proposals that they are of.
    pub(super) fn take(
        &mut self,
        from: AttachmentId,
        appends: &[(Shard, Vec<Bytes>)],
    ) -> Result<Vec<SharedRecord>, NodeError> {
        let (routed, landing) = (&self.routed, &self.landing);
        let may_land = |origin: Origin, shard: Shard| {
            let key = (origin.author, origin.id);
            let routed = routed.get(&(key, from));
            // Of several parts, some may have come before the leader was asked again. The tags that
            // they change are no part of their own: two parts may change the same one.
            let is_there = |routed: &Routed| match routed.is_whole() {
                true => routed.is_landed,
                false => routed.is_about(shard) && landing.is_part_in(key, shard),
            };
            routed.is_some_and(|routed| !is_there(routed))
        };
        let taken = self.node.accept_of(from, appends, may_land);
        match &taken {
            Ok(records) => {
                if let Some(forked) = self.landing.forked.get_mut(&from) {
                    for (shard, _) in appends {
                        forked.remove(shard);
                    }
                }
                for record in records {
                    let Some(Origin { author, id }) = record.entry.origin else {
                        continue;
                    };
                    // Not when it is of a part that this leader was asked about before.
                    if let Some(routed) = self.routed.get_mut(&((author, id), from)) {
                        routed.note_landed(&self.node, record.shard);
                    }
                }
            }
            Err(_) => {
                let shards = appends.iter().map(|(shard, _)| *shard);
                self.landing.part(from, shards);
                let entries = appends.iter().flat_map(|(_, entries)| entries);
                let entries = entries.filter_map(|bytes| wire::decode_entry(bytes).ok());
                for origin in entries.filter_map(|entry| entry.origin) {
                    let refused = self.landing.refused.entry(from).or_default();
                    refused.insert((origin.author, origin.id));
                }
            }
        }
        taken
    }

    /// Tells an author that asks again what it was told. Returns whether there is anything to tell.
    pub(super) fn tell_again(&mut self, key: Key, out: &mut Vec<Output>) -> bool {
        let Some(outcome) = self.landing.told(key).cloned() else {
            return false;
        };
        self.answer(key.0, key.1, outcome, out);
        true
    }
}
