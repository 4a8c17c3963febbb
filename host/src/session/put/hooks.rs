//! Holds a Put while tools edit the buffer, so that the file is written once.
//!
//! A held Put always has a text to write: the user's version, or that version with the edits of
//! hooks. Whatever else happens to the buffer only ends the wait.

use std::collections::{BTreeMap, VecDeque};

use apex_core::ids::{AttachmentId, BufferId, Millis};
use apex_core::model::entry::SaveCause;
use apex_core::protocol::v2::extension::payload;
use apex_core::replica::authority::{Asker, Authority, Output};

use super::Put;
use crate::seam::tools::PendingPut;

/// The longest wait for all hooks together. It is shorter than an exiting UI's wait for its Puts.
const TOTAL_MS: u64 = 1_500;

#[derive(Clone, Copy, Debug)]
struct Hook {
    tool: Asker,
    order: u32,
    deadline_ms: u64,
}

#[derive(Debug)]
struct Held {
    id: u64,
    put: Put,
    deadline: Millis,
    remaining: VecDeque<Hook>,
    /// The tool whose turn it is, and when that ends.
    current: Option<(AttachmentId, Millis)>,
}

#[derive(Debug, Default)]
pub(in crate::session) struct Hooks {
    hooks: Vec<Hook>,
    held: BTreeMap<BufferId, Held>,
    last_id: u64,
}

impl Hooks {
    pub(in crate::session) fn register(&mut self, tool: Asker, order: u32, deadline_ms: u64) {
        self.hooks.push(Hook {
            tool,
            order,
            deadline_ms,
        });
        self.hooks.sort_by_key(|hook| hook.order);
    }

    pub(in crate::session) fn unregister(&mut self, tool: AttachmentId) {
        self.hooks.retain(|hook| hook.tool.attachment != tool);
        for held in self.held.values_mut() {
            held.remaining.retain(|hook| hook.tool.attachment != tool);
            held.current.take_if(|(current, _)| *current == tool);
        }
    }

    /// Ends a tool's turn.
    pub(in crate::session) fn resume(&mut self, tool: AttachmentId, id: u64) {
        for held in self.held.values_mut().filter(|held| held.id == id) {
            held.current.take_if(|(current, _)| *current == tool);
        }
    }

    /// Makes every held Put stop waiting.
    pub(in crate::session) fn expire(&mut self) {
        self.held
            .values_mut()
            .for_each(|held| held.deadline = Millis::default());
    }

    pub(super) fn is_idle(&self) -> bool {
        self.held.is_empty()
    }

    pub(super) fn holds(&self, buffer: BufferId) -> bool {
        self.held.contains_key(&buffer)
    }

    pub(super) fn next_deadline(&self) -> Option<Millis> {
        self.held
            .values()
            .map(|held| {
                held.current
                    .map_or(held.deadline, |(_, end)| end.min(held.deadline))
            })
            .min()
    }

    /// Holds a new Put, merges it with the held one of the same text, or adds it to `ready`.
    pub(super) fn admit(
        &mut self,
        mut put: Put,
        authority: &Authority,
        now: Millis,
        ready: &mut VecDeque<Put>,
    ) {
        let (buffer, is_own_file) = (put.wish.buffer, put.wish.path.is_none());
        if let Some(held) = self.held.get_mut(&buffer)
            && held.follow(authority)
            && is_own_file
        {
            held.put.wish.is_forced |= put.wish.is_forced;
            return held.put.merged.push((put.asker, put.wish.cause));
        }
        ready.extend(self.held.remove(&buffer).map(|held| held.put));
        self.hooks
            .retain(|hook| authority.connection_of(hook.tool.attachment).is_some());
        let is_hooked = is_own_file
            && put.wish.cause != SaveCause::Tool
            && !put.buffer.is_private()
            && !put.is_incomplete
            && authority
                .may_put(put.asker.attachment, buffer, put.wish.epoch)
                .is_ok();
        if self.hooks.is_empty() || !is_hooked {
            return ready.push_back(put);
        }
        put.was_held = true;
        self.last_id += 1;
        let remaining = self.hooks.iter().copied().collect();
        self.held.insert(
            buffer,
            Held {
                id: self.last_id,
                put,
                deadline: now.after(TOTAL_MS),
                remaining,
                current: None,
            },
        );
    }

    /// Calls the hooks whose turn has come, and returns the Puts that have finished waiting.
    pub(super) fn advance(
        &mut self,
        authority: &Authority,
        now: Millis,
        out: &mut Vec<Output>,
    ) -> impl Iterator<Item = Put> {
        self.held
            .extract_if(.., move |_, held| !held.wait(authority, now, out))
            .map(|(_, held)| held.put)
    }
}

impl Held {
    /// Adopts an edit by the current hook. Returns whether the Put then has the buffer's text.
    ///
    /// While a Put is held, the session calls this after every message, and so after each proposal.
    fn follow(&mut self, authority: &Authority) -> bool {
        let Put {
            asker,
            wish,
            buffer: old,
            ..
        } = &mut self.put;
        let Some(new) = authority.node().state().buffer(wish.buffer) else {
            return false;
        };
        let is_by_hook = new.version() == old.version().next()
            && self
                .current
                .is_some_and(|(tool, _)| new.accepted(tool) > old.accepted(tool));
        let is_current = (is_by_hook || new.version() == old.version())
            && authority
                .may_put(asker.attachment, wish.buffer, wish.epoch)
                .is_ok();
        if is_current {
            (*old, wish.version) = (new.clone(), new.version());
        }
        is_current
    }

    /// Returns whether the Put still waits for a tool.
    fn wait(&mut self, authority: &Authority, now: Millis, out: &mut Vec<Output>) -> bool {
        if !self.follow(authority) || now >= self.deadline {
            return false;
        }
        if self.current.is_some_and(|(_, end)| now < end) {
            return true;
        }
        let Some(Hook {
            tool, deadline_ms, ..
        }) = self.remaining.pop_front()
        else {
            return false;
        };
        self.current = Some((tool.attachment, now.after(deadline_ms)));
        let wish = &self.put.wish;
        let call = PendingPut {
            put: self.id,
            buffer: wish.buffer.raw(),
            version: wish.version.raw(),
        };
        if let Some(connection) = tool.connection {
            authority.reply(connection, tool.request, payload::encode(&call), out);
        }
        true
    }
}
