//! Shards that clients make and end.

use alloc::vec::Vec;

use super::{Authority, Output};
use crate::ids::{ConnectionId, Millis, Shard};
use crate::model::entry::MetaOp;
use crate::protocol::v2::{ErrorCode, ErrorMessage, ServerMessage};

impl Authority {
    pub(super) fn create_shard(
        &mut self,
        now: Millis,
        connection: ConnectionId,
        shard: Shard,
        out: &mut Vec<Output>,
    ) {
        let Some(from) = self.attachment_of(connection) else {
            return;
        };
        let refusal = if shard.is_pinned() || shard == Shard::Layout {
            Some((ErrorCode::Denied, "only the daemon can create this shard"))
        } else if self.chief != Some(from) && !self.is_giving_way(from) {
            Some((ErrorCode::NotLeader, "another UI leads; take over first"))
        } else if shard.issuer() != from {
            Some((ErrorCode::BadOp, "the id is outside this client's range"))
        } else if self.node.check_shard_count().is_err() {
            let words = "the session has reached its limit of buffers and windows; close some";
            Some((ErrorCode::Limit, words))
        } else if self.node.append_meta(MetaOp::ShardNew(shard)).is_err() {
            Some((ErrorCode::Exists, "the shard already exists"))
        } else {
            None
        };
        match refusal {
            Some((code, words)) => {
                let error = ErrorMessage::new(code, words);
                let shards = Vec::from([shard]);
                out.push(Output::Send(
                    connection,
                    ServerMessage::Error { error, shards },
                ));
            }
            None => {
                self.grant(shard, from);
                if let Some(chief) = self.chief.filter(|chief| *chief != from) {
                    self.ask_for(now, shard, chief);
                }
            }
        }
    }

    pub(super) fn delete_shard(
        &mut self,
        connection: ConnectionId,
        shard: Shard,
        out: &mut Vec<Output>,
    ) {
        let Some(from) = self.attachment_of(connection) else {
            return;
        };
        let log = self.node.log();
        let is_led = !shard.is_pinned() && shard != Shard::Layout && log.is_held_by(shard, from);
        // Behind entries that were refused, a close is of a text that the client has not seen.
        if !is_led || self.landing.is_parted(from) {
            let error = if log.lease(shard).is_none() {
                ErrorMessage::new(ErrorCode::NotFound, "no such shard")
            } else if is_led {
                ErrorMessage::new(
                    ErrorCode::Withdrawn,
                    "cannot delete the shard because earlier entries were refused",
                )
            } else {
                ErrorMessage::new(ErrorCode::NotLeader, "only a shard's leader can delete it")
            };
            let shards = Vec::from([shard]);
            return out.push(Output::Send(
                connection,
                ServerMessage::Error { error, shards },
            ));
        }
        self.end_shard(shard);
    }

    pub(super) fn end_shard(&mut self, shard: Shard) {
        if self.node.append_meta(MetaOp::ShardDel(shard)).is_ok() {
            self.published.remove(&shard);
            self.transfers.remove(&shard);
            self.tool_leases.remove(&shard);
            self.pace.clear(shard);
        }
    }
}
