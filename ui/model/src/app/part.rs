//! The interface through which the router tells all of its parts what has happened.

use apex_replica::ids::{Millis, RequestId};
use apex_replica::model::entry::MetaOp;
use apex_replica::protocol::{Answer, ErrorMessage};

use super::intent::Intent;
use super::workspace::Workspace;

pub(super) type Reply = Result<Answer, ErrorMessage>;

pub(super) trait Part {
    /// Notes that an input is about to take effect.
    fn before_input(&mut self, _ws: &Workspace) {}

    /// Sees each new entry of the metalog.
    fn on_meta(&mut self, _ws: &mut Workspace, _op: &MetaOp) {}

    /// Sees each reply that is not the command engine's.
    fn on_reply(&mut self, _ws: &mut Workspace, _id: RequestId, _reply: &Reply) -> Option<Intent> {
        None
    }

    /// Catches up with the session, once the windows are in their places.
    fn settle(&mut self, _ws: &mut Workspace) {}

    /// Returns when it has work to do without any input.
    fn deadline(&self, _now: Millis) -> Option<Millis> {
        None
    }
}
