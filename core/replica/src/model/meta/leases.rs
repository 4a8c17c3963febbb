//! Who leads which shard, with a digest that is kept up: a session may have very many shards.

use rpds::RedBlackTreeMapSync;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::ids::{AttachmentId, Epoch, SERVER, Seq, Shard};

/// Most bytes of a shard with its lease: six numbers, and what there is of them.
const PAIR_LEN_MAX: usize = 64;

/// Who leads a shard, and what is under way.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lease {
    /// Who may append.
    pub holder: AttachmentId,
    /// Under which fence.
    pub epoch: Epoch,
    /// Who asked for it.
    pub pending: Option<AttachmentId>,
    /// The holder's last entry, once it gave the shard back.
    pub released: Option<Seq>,
}

impl Default for Lease {
    fn default() -> Self {
        Self {
            holder: SERVER,
            epoch: Epoch::default(),
            pending: None,
            released: None,
        }
    }
}

/// The leases of all shards but the metalog, in order. A clone shares them.
#[derive(Clone, Debug, Default)]
pub(super) struct Leases {
    all: RedBlackTreeMapSync<Shard, Lease>,
    /// The sum of the hashes of all pairs. It does not depend on the order in which they came.
    sum: u128,
}

impl Leases {
    /// Returns the lease of a shard.
    pub(super) fn get(&self, shard: Shard) -> Option<&Lease> {
        self.all.get(&shard)
    }

    /// Returns all of them, in order.
    pub(super) fn iter(&self) -> impl Iterator<Item = (Shard, Lease)> + '_ {
        self.all.iter().map(|(shard, lease)| (*shard, *lease))
    }

    /// Sets the lease of a shard.
    pub(super) fn set(&mut self, shard: Shard, lease: Lease) {
        self.sum = self.sum.wrapping_add(hash_of(shard, lease));
        if let Some(known) = self.all.get_mut(&shard) {
            let old = core::mem::replace(known, lease);
            self.sum = self.sum.wrapping_sub(hash_of(shard, old));
        } else {
            self.all.insert_mut(shard, lease);
        }
    }

    /// Forgets a shard. Returns whether it was known.
    pub(super) fn remove(&mut self, shard: Shard) -> bool {
        let Some(old) = self.all.get(&shard).copied() else {
            return false;
        };
        self.sum = self.sum.wrapping_sub(hash_of(shard, old));
        self.all.remove_mut(&shard)
    }

    /// Returns what stands for all of them: how many there are, and their digest.
    pub(super) fn digest(&self) -> (usize, u128) {
        (self.all.size(), self.sum)
    }
}

/// Returns the hash of a pair.
fn hash_of(shard: Shard, lease: Lease) -> u128 {
    let mut bytes = [0; PAIR_LEN_MAX];
    let encoded = postcard::to_slice(&(shard, lease), &mut bytes);
    let hash = blake3::hash(encoded.expect("six numbers have room"));
    let half = hash.as_bytes().first_chunk();
    u128::from_le_bytes(*half.expect("a hash has 32 bytes"))
}

impl Serialize for Leases {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.all.serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Leases {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let all = RedBlackTreeMapSync::<Shard, Lease>::deserialize(deserializer)?;
        let hashes = all.iter().map(|(shard, lease)| hash_of(*shard, *lease));
        let sum = hashes.fold(0, u128::wrapping_add);
        Ok(Self { all, sum })
    }
}
