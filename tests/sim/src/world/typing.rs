//! Typing through the core's queue of pending input, as the UI does.

use apex_core::ids::{BufferId, Seq, Shard, ViewId};
use apex_core::log::SharedRecord;
use apex_core::model::entry::{BufferOp, MetaOp, Op};
use apex_core::plan::Plan;
use apex_core::replica::node::Node;
use apex_core::replica::pending::{Due, Notice, Task};
use apex_core::text::Span;
use apex_core::text::edit::Splice;

use super::World;
use crate::oracle::hold;
use crate::process::{Input, Process};
use crate::random::Random;

impl World {
    /// Types into a view: at once if possible, and otherwise through the queue.
    pub(super) fn type_text(
        &mut self,
        process: &mut Process,
        (view, buffer): (ViewId, BufferId),
        text: &str,
    ) -> bool {
        let keys = Input::Keys(text.into());
        process.focus = Some(view);
        if !process.pending.must_wait(&process.client, view, &keys) {
            self.type_here(process, (view, buffer), text);
            note_last_typed(process, view, text);
            return true;
        }
        if process.is_watcher {
            self.oracles.typed.untype(text);
            return false;
        }
        self.note_meant_place(process, (view, buffer), text);
        process.pending.push(&process.client, view, keys);
        self.run_pending(process);
        true
    }

    /// Records the characters that the user sees around the cursor. Text that is typed ahead only
    /// has to follow the text before it, whose place the user cannot see yet.
    fn note_meant_place(
        &mut self,
        process: &mut Process,
        (view, id): (ViewId, BufferId),
        typed: &str,
    ) {
        let previous = note_last_typed(process, view, typed);
        let Some(node) = process.client.node() else {
            return;
        };
        let selections = process.pending.views.selections(node, view);
        let Some((selections, buffer)) = selections.zip(node.shown(id)) else {
            return;
        };
        let (at, text) = (selections.primary().span(), buffer.text());
        let last = process.last_typed.get(&view).copied();
        let tasks = || process.pending.tasks().map(|(_, task)| task);
        // The text goes where that command leaves the cursor.
        if tasks().any(|task| matches!(task, Input::Command(..))) {
            process.last_typed.clear();
            return;
        }
        let is_queued = |c: &char| tasks().filter_map(Task::text).any(|it| it.contains(*c));
        let (first, oracle) = (typed.chars().next(), &mut self.oracles.typed);
        if let Some(previous) = previous.filter(is_queued) {
            return oracle.expect_order(Some(previous), first);
        }
        let is_drafted = |c: &char| process.pending.unapplied_texts().any(|it| it.contains(*c));
        oracle.expect_order(previous.filter(is_drafted), first);
        let is_retracted = |c: &char| text.chars_from(0).all(|shown| shown != *c);
        oracle.allow_continuation(previous.filter(is_retracted), first);
        oracle.expect_order(text.chars_before(at.q0).next(), first);
        // Overtaken text is reapplied after what others inserted at its place, and this follows it.
        // A proposal that only this replica has applied is such an insertion too.
        let logged = self.authority.node().state().buffer(id);
        let is_logged =
            |c| logged.is_some_and(|it| it.text().chars_from(0).any(|other| other == c));
        let next = text.char_at(at.q1);
        let next = next.filter(|c| !has_accepted(node, id, *c) || is_logged(*c));
        if !process.client.is_recovering() {
            oracle.expect_order(last, next);
        }
    }

    /// Moves the cursor in a view that has pending input or another leader.
    pub(super) fn click(
        &mut self,
        process: &mut Process,
        view: ViewId,
        random: &mut Random,
    ) -> bool {
        let Some(node) = process.client.node_mut() else {
            return false;
        };
        let buffer = node.state().buffer_of(view);
        let buffer = buffer.and_then(|id| node.state().buffer(id));
        let at = Span::at(random.below(buffer.map_or(0, |it| it.text().len()) + 1));
        process.last_typed.remove(&view);
        let is_logged = node
            .buffer_of(view)
            .is_ok_and(|id| node.leads(Shard::Buffer(id)));
        let is_selected = process.pending.views.select(node, view, at.into()).is_ok();
        if is_logged {
            self.flush_soon(process, 700);
        }
        is_selected
    }

    /// Carries out the steps whose turn has come.
    pub(super) fn run_pending(&mut self, process: &mut Process) {
        // A crash can bring a closed window back, with its cursor somewhere else.
        if let Some(node) = process.client.node() {
            (process.last_typed).retain(|view, _| node.buffer_of(*view).is_ok());
        }
        let mut out = Vec::new();
        let was_pending = !process.pending.is_empty();
        let unsynced_count = was_pending.then(|| process.client.unsynced_count());
        while let Some(due) = process.pending.next(&mut process.client, &mut out) {
            match due {
                Due::Ready(view, Input::Keys(text)) => self.type_in_turn(process, view, &text),
                Due::Ready(_, Input::Command(kind, salt)) => {
                    self.say(process, core::mem::take(&mut out));
                    self.act(process, kind, &mut Random::new(salt));
                }
                _ => {}
            }
            process.pending.end_turn(&process.client);
        }
        let local_count = process.pending.views.local().len();
        let now = process.clock.at(self.now_us);
        process.pending.update(&mut process.client, now);
        for notice in process.pending.take_notices() {
            // The user reads the text on the screen, and that it is nowhere else.
            if let Notice::Unrecovered(text, _) = notice {
                self.oracles.typed.excuse(&text);
            }
        }
        self.say(process, out);
        let has_appended = unsynced_count.is_some_and(|it| it < process.client.unsynced_count());
        if has_appended || process.pending.views.local().len() != local_count {
            self.flush_soon(process, 700);
        }
    }

    fn type_in_turn(&mut self, process: &mut Process, view: ViewId, text: &str) {
        let Some(node) = process.client.node_mut() else {
            return;
        };
        let selections = process.pending.views.selections(node, view);
        let Some((selections, buffer)) = selections.zip(node.state().buffer_of(view)) else {
            return;
        };
        if node.leads(Shard::Buffer(buffer)) && !node.has_draft(buffer) {
            return self.type_here(process, (view, buffer), text);
        }
        // Only inserting keeps the oracle from having to know what the leader removes.
        let end = Span::at(selections.primary().span().q1);
        let plan = Plan::following(vec![Splice::new(end, text)], &end.into());
        let group = node.new_group();
        self.oracles.typed.group(text, Some(group));
        let applied = process
            .pending
            .apply(&mut process.client, view, plan, group);
        let found = hold(applied.is_ok(), "a key does what it says (8)", || {
            format!("{text} in buffer {buffer}: {applied:?}")
        });
        self.oracles.take(found);
    }
}

/// Remembers the last character of a text, and returns the one that it replaces.
fn note_last_typed(process: &mut Process, view: ViewId, text: &str) -> Option<char> {
    let last = text.chars().rfind(|c| *c != '\n')?;
    process.last_typed.insert(view, last)
}

/// Tells the queue of the leases that were refused to this process.
pub(super) fn note_refusals(process: &mut Process, records: &[SharedRecord]) {
    let me = process.client.node().map(Node::attachment);
    for record in records {
        if let Op::Meta(MetaOp::LeaseRefuse {
            shard: Shard::Buffer(buffer),
            by,
        }) = record.entry.op
            && Some(by) == me
        {
            process.pending.on_refused(&process.client, buffer);
        }
    }
}

/// Returns whether a character came with a proposal that a node has applied as the leader, in an
/// entry that is not confirmed yet.
fn has_accepted(node: &Node, buffer: BufferId, c: char) -> bool {
    let records = node.log().after(Shard::Buffer(buffer), Seq::default());
    records.map(|record| &record.entry).any(|entry| {
        let Op::Buffer(BufferOp::Edit { splices, .. }) = &entry.op else {
            return false;
        };
        entry.attachment == node.attachment()
            && entry.origin.is_some()
            && splices.iter().any(|splice| splice.text.contains(c))
    })
}
