//! Edits that this UI cannot append yet: they go into their buffer's draft, and from there to the
//! log.

use alloc::string::String;
use alloc::vec::Vec;
use core::mem;

use super::step::{Delivery, Drafted, Role, Stage, Step, Task};
use super::{Notice, Pending, Progress, can_propose};
use crate::canary::{self, InputCanary};
use crate::editing::{Plan, Selections};
use crate::ids::{BufferId, GroupId, Shard, ViewId};
use crate::model::proposal::Refusal;
use crate::protocol::v2::ClientMessage;
use crate::replica::anchor::{Anchor, Gravity};
use crate::replica::client::Client;
use crate::replica::node::Node;
use crate::replica::node::drafts::Addition;
use crate::replica::node::drafts::following::Sent;
use crate::replica::node::refusals::refused;
use crate::replica::views::{Run, leads};
use crate::replica::{sharing, windows};
use crate::text::edit::Splice;

impl<T: Task> Pending<T> {
    /// Applies a plan to the draft of a view's buffer.
    pub(super) fn draft(
        &mut self,
        client: &mut Client,
        view: ViewId,
        plan: Plan,
        group: GroupId,
    ) -> Result<(), Refusal> {
        let Some(node) = client.node_mut() else {
            return Ok(());
        };
        let buffer = node.buffer_of(view).map_err(refused)?;
        self.pin_views(node, buffer, view);
        let before = self.views.selections(node, view);
        let erased = erased(node, buffer, before.as_ref(), &plan);
        let run = self.run_of(view).unwrap_or(Run::NONE);
        let text = self.turn.as_ref().and_then(|turn| turn.text.clone());
        let text = text.unwrap_or_else(|| plan.splices.iter().map(|it| it.text.as_str()).collect());
        let is_it = |step: &Step<T>| step.buffer == buffer && step.is_draft();
        let index = self.steps.iter().position(is_it);
        let addition = Addition {
            splices: plan.splices,
            group,
            typed_len: text.len(),
        };
        let sent_count = index.map_or(0, |index| self.steps[index].sent_count());
        node.add_to_draft(buffer, addition, sent_count)?;
        if let Some(step) = index.and_then(|index| self.steps.get_mut(index))
            && let Stage::Drafted(drafted, _) = &mut step.stage
        {
            let unsent = &drafted.text[if sent_count > 0 { drafted.sent_len } else { 0 }..];
            if step.run == run && unsent.ends_with(&erased) {
                drafted.text.truncate(drafted.text.len() - erased.len());
            }
            drafted.text += &text;
            (step.view, step.run) = (view, run);
        } else {
            let stage = Stage::Drafted(Drafted::new(text).into(), Delivery::Unsent);
            self.insert(client, view, stage);
        }
        let Some(node) = client.node_mut() else {
            return Ok(());
        };
        self.views.update(node);
        let stays = canary::is_input_on(InputCanary::CursorStays);
        let selections = before.filter(|_| stays).unwrap_or(plan.selections);
        self.views.select(node, view, selections).map_err(refused)
    }

    /// Keeps showing the typing that a takeover has overtaken, until the new leader has it too.
    /// Without a draft it would vanish with the next snapshot, and later keys would have to wait.
    pub(super) fn draft_overtaken(&mut self, client: &mut Client) {
        if !client.is_recovering() {
            return;
        }
        for buffer in client.unsynced_buffers().collect::<Vec<_>>() {
            if let Some(node) = client.node_mut()
                && !node.leads(Shard::Buffer(buffer))
                && !node.has_draft(buffer)
                && let Some(view) = windows::window_of_buffer(node, buffer).map(ViewId::Body)
            {
                self.pin_views(node, buffer, view);
                let begun = node.begin_draft(buffer).ok().and(self.views.run(view));
                let stage = Stage::Drafted(Drafted::new(String::new()).into(), Delivery::Unsent);
                let is_private = node.state().is_private(buffer);
                if let Some(run) = begun {
                    self.steps.push_front(Step {
                        buffer,
                        view,
                        run,
                        stage,
                        is_private,
                    });
                }
            }
        }
    }

    /// Makes the views of a buffer local before its draft begins, because a logged dot is a
    /// position in the logged text.
    fn pin_views(&mut self, node: &Node, buffer: BufferId, view: ViewId) {
        if !node.has_draft(buffer) {
            let bodies = node.state().windows_of(buffer).map(ViewId::Body);
            (bodies.chain([view])).for_each(|view| self.views.pin(node, view));
        }
    }

    /// Returns whether a task can act on the shown text, although the log lacks earlier edits.
    pub(super) fn may_draft(&self, client: &Client, step: &Step<T>) -> bool {
        let is_placed = self.runs.get(&step.run).is_some_and(Anchor::is_plain);
        let is_typing = matches!(step.task().map(Task::role), Some(Role::Edit | Role::Motion));
        let is_drafted = client.node().is_some_and(|node| !leads(node, step.view));
        is_typing && is_placed && is_drafted && matches!(step.view, ViewId::Body(_))
    }

    /// Lets a draft follow the log, and delivers its edits if none are on their way.
    pub(super) fn advance_draft(
        &mut self,
        client: &mut Client,
        index: usize,
        out: &mut Vec<ClientMessage>,
    ) -> Option<Progress<T>> {
        if client.awaits_snapshot() {
            return Some(Progress::Waiting);
        }
        let (node, step) = (client.node_mut()?, &mut self.steps[index]);
        let (buffer, has_arrived) = (step.buffer, step.has_arrived(node));
        let sent = Sent {
            count: step.sent_count(),
            has_arrived,
        };
        // If this UI has applied its own proposal as the leader, the daemon may yet reject that.
        let is_unconfirmed = step.proposal().is_some() && !has_arrived && !step.is_missing(node);
        if is_unconfirmed || has_arrived && node.is_draft_arriving(buffer, sent) {
            return Some(Progress::Waiting);
        }
        let Stage::Drafted(drafted, delivery) = &mut step.stage else {
            return None;
        };
        let is_refused = *delivery == Delivery::Refused;
        let has_followed = !is_refused && drafted.follow(node, buffer, sent);
        if has_arrived {
            self.on_arrival(index);
        } else if sent.count > 0 {
            return Some(Progress::Waiting);
        }
        // If the buffer has lost its windows, only a proposal makes the layout's leader open one.
        let is_hidden = matches!(self.steps[index].view, ViewId::Body(_))
            && node.state().windows_of(buffer).next().is_none();
        let may_commit = node.leads(Shard::Buffer(buffer)) && !is_hidden;
        let is_done = match has_followed {
            true if !node.has_draft(buffer) => true,
            true if may_commit => node.commit_draft(buffer).is_ok(),
            true => return self.send_draft(client, index, out),
            false => false,
        };
        if is_done {
            self.steps.remove(index);
        } else {
            self.notices
                .extend((!is_refused).then_some(Notice::Conflict));
            node.discard_draft(buffer);
            self.divert(node, index);
        }
        self.views.update(node);
        Some(Progress::Replaced)
    }

    /// Keeps the text of a proposal whose entries have arrived until its outcome does.
    fn on_arrival(&mut self, index: usize) {
        let step = &mut self.steps[index];
        let Stage::Drafted(drafted, delivery) = &mut step.stage else {
            return;
        };
        let rest = drafted.text.split_off(drafted.sent_len);
        let text: String = mem::replace(&mut drafted.text, rest);
        drafted.stale_count = 0;
        if let sent @ Delivery::Sent(_) = mem::replace(delivery, Delivery::Unsent) {
            self.arrived.push(Step {
                buffer: step.buffer,
                view: step.view,
                run: step.run,
                stage: Stage::Drafted(Drafted::new(text).into(), sent),
                is_private: step.is_private,
            });
        }
    }

    fn send_draft(
        &mut self,
        client: &mut Client,
        index: usize,
        out: &mut Vec<ClientMessage>,
    ) -> Option<Progress<T>> {
        let buffer = self.steps[index].buffer;
        // A proposal is abandoned if the attachment expires, but unsent edits are not.
        if client.is_disconnected() {
            return Some(Progress::Waiting);
        }
        if !can_propose(client, buffer) {
            return Some(self.request_lease(client, index, out));
        }
        let node = client.node_mut()?;
        // A released UI would make each continued stroke an undo step of its own.
        let lease = node.log().lease(Shard::Buffer(buffer));
        let is_sticky = lease.is_some_and(|it| sharing::shares(node.state(), it.holder));
        let batch = node.batch(buffer, is_sticky)?;
        let (id, message) = client.propose(batch.changes)?;
        if let Stage::Drafted(drafted, delivery) = &mut self.steps[index].stage {
            drafted.sent_count = batch.stroke_count;
            drafted.sent_len = drafted.text.floor_char_boundary(batch.typed_len);
            *delivery = Delivery::Sent(id);
        }
        out.push(message);
        Some(Progress::Waiting)
    }
}

impl Drafted {
    /// Keeps track of the draft's place across snapshots.
    pub(super) fn update(&mut self, node: &Node, buffer: BufferId) {
        if let Some((base, ends)) = node.stranded_draft(buffer) {
            self.landmarks = Some((ends.clone(), Anchor::new(base, ends, Gravity::Carried)));
        }
        if let Some((_, anchor)) = &mut self.landmarks {
            anchor.update(node);
        }
    }

    /// Moves the draft to the newest logged text. Returns false if its place is gone.
    fn follow(&mut self, node: &mut Node, buffer: BufferId, sent: Sent) -> bool {
        self.update(node, buffer);
        let mut pairs = Vec::new();
        if let Some((old, anchor)) = &self.landmarks {
            let mut anchor = anchor.clone();
            anchor.stop_waiting(node);
            let new = anchor.exact(node).unwrap_or_default();
            pairs.extend(old.iter().zip(new).map(|(old, new)| (old.q0, new.q0)));
        }
        let has_followed = node.follow_draft(buffer, sent, &pairs);
        self.landmarks.take_if(|_| has_followed);
        has_followed
    }
}

/// Returns the text that a plan erases before the primary cursor. If that was just typed, it need
/// not be recovered.
fn erased(node: &Node, buffer: BufferId, before: Option<&Selections>, plan: &Plan) -> String {
    let cursor = before.map(Selections::primary).filter(|it| it.is_empty());
    let is_it = |it: &&Splice| it.text.is_empty() && cursor.is_some_and(|at| at.head == it.at.q1);
    let found = plan.splices.iter().find(is_it).zip(node.shown(buffer));
    found.map_or_else(String::new, |(splice, shown)| shown.text().slice(splice.at))
}
