//! Chooses where a queued proposal goes. The router changes nothing.

use alloc::collections::BTreeSet;
use alloc::vec;
use alloc::vec::Vec;

use super::history::History;
use super::part::{Part, Stage};
use crate::ids::{AttachmentId, ConnectionId, SERVER, Shard};
use crate::model::entry::Origin;
use crate::replica::authority::attachments::Attachments;
use crate::replica::authority::leases::Leases;
use crate::replica::authority::mirrors::Mirrors;
use crate::replica::judge;
use crate::replica::node::Node;
use crate::small_map::SmallMap;

/// Where a part goes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::replica::authority) enum Route {
    /// To a client that leads all its shards.
    Leader(AttachmentId, ConnectionId),
    /// To the daemon's own node.
    Server,
    /// Back to the queue.
    Wait,
    /// Nowhere: this shard does not exist.
    Missing(Shard),
    /// Nowhere: it is atomic, and its shards have different leaders.
    SplitLeadership,
    /// Nowhere: it is already in the log.
    Applied,
}

/// The shards on which an author has a waiting proposal, which its later ones must not overtake. A
/// buffer remembers only an author's highest id, so it would mistake the earlier for a duplicate.
#[derive(Debug, Default)]
pub(in crate::replica::authority) struct Blocked(BTreeSet<(AttachmentId, Shard)>);

impl Blocked {
    pub(in crate::replica::authority) fn add(&mut self, node: &Node, part: &Part) {
        let author = part.origin().author;
        self.0
            .extend(part.shards(node).map(|shard| (author, shard)));
    }
}

/// Everything that a route depends on.
pub(in crate::replica::authority) struct Router<'a> {
    pub node: &'a Node,
    pub attachments: &'a Attachments,
    pub leases: &'a Leases,
    pub mirrors: &'a Mirrors,
    pub history: &'a History,
    pub blocked: &'a Blocked,
}

impl Router<'_> {
    /// Routes a part, and splits it if its buffers have different routes.
    pub(in crate::replica::authority) fn route(&self, part: Part) -> Vec<(Route, Part)> {
        let origin = part.origin();
        let route = match part.stage() {
            Stage::Deferred { .. } => Route::Wait,
            Stage::Orphaned => Route::Applied,
            _ if !part.is_atomic() => return self.route_each(part),
            // Rule 2: never ask a leader about a proposal that is in the log.
            _ if self.history.is_applied(origin) => Route::Applied,
            _ => self.find_leader(origin, &part.shards(self.node).collect()),
        };
        vec![(route, part)]
    }

    fn route_each(&self, part: Part) -> Vec<(Route, Part)> {
        let (origin, changes) = (part.origin(), &part.proposal().changes);
        let mut routes: SmallMap<Route, Vec<usize>> = SmallMap::new();
        for (shard, indexes) in judge::parts_of(self.node, part.proposal()) {
            let route = if self.history.is_applied_to(origin, shard) {
                Route::Applied
            } else {
                let shards_of = |index: &usize| judge::shards_of(self.node, &changes[*index]);
                let shards = indexes.iter().flat_map(shards_of).chain([shard]);
                self.find_leader(origin, &shards.collect())
            };
            routes.get_or_default(route).extend(indexes);
        }
        if routes.len() == 1 {
            return routes.keys().copied().zip([part]).collect();
        }
        let split = |(route, mut indexes): (Route, Vec<usize>)| {
            indexes.sort_unstable();
            (route, part.select(&indexes))
        };
        routes.into_iter().map(split).collect()
    }

    fn find_leader(&self, origin: Origin, shards: &BTreeSet<Shard>) -> Route {
        let mut leaders = BTreeSet::new();
        for shard in shards {
            let Some(lease) = self.node.log().lease(*shard) else {
                return Route::Missing(*shard);
            };
            let is_changing_hands = lease.released.is_some() || self.leases.is_transferring(*shard);
            if is_changing_hands || self.blocked.0.contains(&(origin.author, *shard)) {
                return Route::Wait;
            }
            leaders.insert(lease.holder);
        }
        match leaders.pop_first() {
            _ if !leaders.is_empty() => Route::SplitLeadership,
            None | Some(SERVER) => Route::Server,
            Some(leader) => match self.attachments.connection_of(leader) {
                Some(connection) if self.mirrors.can_decide(leader, origin) => {
                    Route::Leader(leader, connection)
                }
                _ => Route::Wait,
            },
        }
    }
}
