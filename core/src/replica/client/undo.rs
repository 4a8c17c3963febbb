//! Undo and Redo of a group whose buffers have different leaders.

use alloc::vec;
use alloc::vec::Vec;

use super::Client;
use crate::ids::ViewId;
use crate::model::proposal::Change;
use crate::protocol::v2::ClientMessage;
use crate::replica::node::NodeError;
use crate::replica::node::undoing::{Direction, Undone};

impl Client {
    /// Undoes or redoes as `Node::step` does, ships it, and proposes the same to the parties that
    /// lead other buffers of the group: one proposal each, as each follows by itself.
    ///
    /// # Errors
    /// As [`crate::replica::node::Node::append`]; also before the session is joined.
    pub fn step(
        &mut self,
        view: ViewId,
        direction: Direction,
        out: &mut Vec<ClientMessage>,
    ) -> Result<Undone, NodeError> {
        let node = self.node_mut().ok_or(NodeError::Missing("the session"))?;
        let mut undone = node.step(view, direction)?;
        let Some(group) = undone.group else {
            return Ok(undone);
        };
        self.flush(out);
        for buffer in undone.elsewhere.clone() {
            let change = match direction {
                Direction::Back => Change::Undo { buffer, group },
                Direction::Forth => Change::Redo { buffer, group },
            };
            if let Some((id, message)) = self.propose(vec![change]) {
                undone.proposed.push((id, buffer));
                out.push(message);
            }
        }
        Ok(undone)
    }
}
