//! Holds a Put while tools edit the buffer, so that the file is written once.
//!
//! A held Put always has a text to write: the user's version, or that version with the edits of
//! hooks. Whatever else happens to the buffer only ends the wait.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::mem;

use apex_commands::exec::readiness;
use apex_replica::ids::{AttachmentId, BufferId, Millis, Seq, Shard};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::card::Profile;
use apex_replica::model::entry::{AttachmentKind, SaveCause};
use apex_replica::model::records::{TOOL_PROFILE, TOOLS_UNLISTED};
use apex_replica::model::state::Bookmark;
use apex_replica::model::tool::Standing;
use apex_replica::protocol::event::{Event, Topic};
use apex_replica::protocol::request::Save;
use apex_replica::settings::roles::Site;
use apex_replica::sort::Sort;
use apex_replica::timeouts::Deadline;

use super::prepared::Prepared;
use crate::channels::reply::Reply;
use crate::session::context::{Context, InToolHost};

/// The longest wait for all hooks together. It is shorter than an exiting UI's wait for its Puts.
const TOTAL_MS: u64 = 1_500;

/// A tool's subscription to [`Topic::Saves`].
#[derive(Debug)]
struct Hook {
    tool: Reply,
    order: u32,
    deadline_ms: u64,
}

#[derive(Debug)]
struct Held {
    id: u64,
    save: Prepared,
    deadline: Millis,
    remaining: VecDeque<Hook>,
    /// The tool whose turn it is, and when that ends.
    current: Option<(AttachmentId, Millis)>,
}

#[derive(Debug, Default)]
pub(in crate::session) struct Hooks {
    held: BTreeMap<BufferId, Held>,
    /// The held Puts that are new, or whose hook has answered.
    due: BTreeSet<BufferId>,
    /// How far the held Puts have followed the buffers, and the leases in the metalog.
    bookmark: Bookmark,
    meta: Option<Seq>,
    /// No wait ends by itself before this.
    deadline: Millis,
    last_id: u64,
    /// Whether the session is stopping, so that nothing may wait any more.
    is_expired: bool,
}

impl Hooks {
    pub(in crate::session) fn unregister(&mut self, ctx: &mut Context, tool: AttachmentId) {
        ctx.subscriptions
            .remove(|topic, hook| matches!(topic, Topic::Saves { .. }) && hook.attachment == tool);
        for held in self.held.values_mut() {
            held.remaining.retain(|hook| hook.tool.attachment != tool);
            held.current.take_if(|(current, _)| *current == tool);
        }
        self.due.extend(self.held.keys());
    }

    /// Ends a tool's turn.
    pub(in crate::session) fn resume(&mut self, tool: AttachmentId, id: u64) {
        if let Some((buffer, held)) = self.held.iter_mut().find(|(_, held)| held.id == id) {
            held.current.take_if(|(current, _)| *current == tool);
            self.due.insert(*buffer);
        }
    }

    /// Makes every held Put stop waiting.
    pub(in crate::session) fn expire(&mut self) {
        self.is_expired = true;
        self.deadline = Millis::default();
        self.held
            .values_mut()
            .for_each(|held| held.deadline = Millis::default());
    }

    /// Returns a tool that may yet register a hook for a script's save.
    ///
    /// The tools of an unused project start when a script joins, which may save at once. Its file
    /// must be formatted as if they had never stopped. A user's save is never delayed like that.
    pub(super) fn starting_tool<'a>(
        &self,
        ctx: &'a Context,
        client: &Reply,
        save: &Save,
    ) -> Option<&'a str> {
        let (state, meta) = (ctx.state(), ctx.state().meta());
        let buffer = state.buffer(save.buffer)?;
        let requester = meta.attachments.get(&client.attachment);
        let is_of_ui = requester.is_some_and(|requester| requester.kind == AttachmentKind::Ui);
        let are_tools_coming = ctx.in_tool_host == InToolHost::Used && !self.is_expired;
        if is_of_ui || !are_tools_coming || !is_hookable(save, buffer) {
            return None;
        }
        if TOOLS_UNLISTED.get(meta).is_some() {
            return Some("the tool host");
        }

        // A version that has never run may take minutes to compile, and no script relies on it yet.
        let matters = |(tool, profile): &(&str, Profile<'_>)| {
            let is_new = matches!(
                profile.standing,
                Some(Standing::Enabled { is_new: true, .. })
            );
            (!is_new || profile.formats_on_save)
                && readiness::is_starting(meta, tool)
                && Site::of_buffer(state, buffer).starts(tool)
        };
        let (tool, _) = TOOL_PROFILE.members(meta).find(matters)?;
        ctx.await_tool(tool);
        Some(tool)
    }

    pub(super) fn is_idle(&self) -> bool {
        self.held.is_empty()
    }

    pub(in crate::session) fn holds(&self, buffer: BufferId) -> bool {
        self.held.contains_key(&buffer)
    }

    pub(super) fn next_deadline(&self) -> Option<Millis> {
        (!self.is_idle()).then_some(self.deadline)
    }

    /// Holds a new Put, merges it with the held one of the same text, or adds it to `ready`.
    pub(super) fn admit(
        &mut self,
        ctx: &Context,
        mut save: Prepared,
        ready: &mut VecDeque<Prepared>,
    ) {
        let (buffer, is_own_file) = (save.request.buffer, save.request.path.is_none());
        if let Some(held) = self.held.get_mut(&buffer)
            && held.follow(ctx)
            && is_own_file
        {
            held.save.request.is_forced |= save.request.is_forced;
            return held.save.merged.push((save.client, save.request.cause));
        }
        ready.extend(self.held.remove(&buffer).map(|held| held.save));
        let remaining = hooks(ctx);
        let is_hooked = is_hookable(&save.request, &save.buffer)
            && !save.is_incomplete
            && save.check_fence(ctx).is_ok();
        if remaining.is_empty() || !is_hooked {
            return ready.push_back(save);
        }
        save.was_held = true;
        self.last_id += 1;
        let held = Held {
            id: self.last_id,
            save,
            deadline: ctx.now().after(Deadline::SaveHook.scale(TOTAL_MS)),
            remaining,
            current: None,
        };
        self.deadline = self.deadline.min(held.deadline);
        self.held.insert(buffer, held);
        self.due.insert(buffer);
    }

    /// Calls the hooks whose turn has come, and returns the Puts that have finished waiting.
    pub(super) fn advance(&mut self, ctx: &mut Context) -> Vec<Prepared> {
        let mut finished = Vec::new();
        for id in self.take_due(ctx) {
            let Some(held) = self.held.get_mut(&id) else {
                continue;
            };
            if held.wait(ctx) {
                self.deadline = self.deadline.min(held.next_deadline());
            } else {
                finished.extend(self.held.remove(&id).map(|held| held.save));
            }
        }
        finished
    }

    /// Returns the buffers whose Puts may have to move on. `Putall` holds hundreds, and this is
    /// asked after every message.
    fn take_due(&mut self, ctx: &Context) -> BTreeSet<BufferId> {
        let mut due = mem::take(&mut self.due);
        if self.is_idle() {
            return due;
        }

        let state = ctx.state();
        let meta = state.applied(Shard::Meta);
        if meta != self.meta || ctx.now() >= self.deadline {
            self.meta = meta;
            self.bookmark = state.bookmark();
            self.deadline = Millis::new(u64::MAX);
            return self.held.keys().copied().collect();
        }

        due.extend(state.changed_buffers(&mut self.bookmark, []));
        due
    }
}

fn is_hookable(save: &Save, buffer: &Buffer) -> bool {
    save.path.is_none() && save.cause != SaveCause::Tool && !buffer.is_private()
}

/// Returns the hooks in the order of their turns.
fn hooks(ctx: &Context) -> VecDeque<Hook> {
    let mut hooks = Vec::new();
    for (topic, tool) in ctx.subscriptions.iter() {
        if let Topic::Saves { order, deadline_ms } = *topic
            && ctx.is_connected(tool)
        {
            hooks.push(Hook {
                tool: tool.clone(),
                order,
                deadline_ms: Deadline::SaveHook.scale(deadline_ms),
            });
        }
    }
    hooks.order_by_key(|hook| hook.order);
    hooks.into()
}

impl Held {
    fn next_deadline(&self) -> Millis {
        self.current
            .map_or(self.deadline, |(_, end)| end.min(self.deadline))
    }

    /// Adopts an edit by the current hook. Returns whether the Put then has the buffer's text.
    ///
    /// While a Put is held, the session calls this after every message, and so after each proposal.
    fn follow(&mut self, ctx: &Context) -> bool {
        let old = &self.save.buffer;
        let Some(new) = ctx.state().buffer(self.save.request.buffer) else {
            return false;
        };
        let is_by_hook = new.version() == old.version().next()
            && self
                .current
                .is_some_and(|(tool, _)| new.accepted(tool) > old.accepted(tool));
        let is_current =
            (is_by_hook || new.version() == old.version()) && self.save.check_fence(ctx).is_ok();
        if is_current {
            (self.save.buffer, self.save.request.version) = (new.clone(), new.version());
        }
        is_current
    }

    /// Returns whether the Put still waits for a tool.
    fn wait(&mut self, ctx: &mut Context) -> bool {
        let now = ctx.now();
        if !self.follow(ctx) || now >= self.deadline {
            return false;
        }
        if self.current.is_some_and(|(_, end)| now < end) {
            return true;
        }
        let Some(hook) = self.remaining.pop_front() else {
            return false;
        };
        self.current = Some((hook.tool.attachment, now.after(hook.deadline_ms)));
        let request = &self.save.request;
        let event = Event::SavePending(self.id, request.buffer, request.version);
        ctx.emit(&hook.tool, event);
        true
    }
}
