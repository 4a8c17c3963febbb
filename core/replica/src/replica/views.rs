//! The selections and scroll positions that one UI shows.
//!
//! Normally a view's primary selection is its logged dot, and only the rest of the list is kept
//! here. A view is local, with nothing logged, while another attachment leads its buffer or input
//! for it is pending.
//!
//! A local view follows the text but not the logged dot, so UIs that share a session do not move
//! each other's cursors. A view becomes local when this UI shows it while another holds its buffer,
//! or when another takes the buffer. A hidden one is then parked: only a message about its buffer
//! or its lease makes it active again, so it costs nothing per key.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec;
use alloc::vec::Vec;

use super::anchor::{Anchor, Gravity, Revision};
use super::buffers;
use super::client::{Client, ClientEvent};
use super::draft::history::Stage;
use super::node::refusals::refused;
use super::node::{Node, NodeError};
use super::rewriting::{self, Rewrite};
use super::sharing;
use crate::ids::{AttachmentId, BufferId, GroupId, SERVER, Shard, ViewId};
use crate::model::buffer::{Buffer, View};
use crate::model::entry::{BufferKind, Dot, MetaOp, Op};
use crate::model::proposal::Refusal;
use crate::model::records::SHARING_UI;
use crate::plan::Plan;
use crate::protocol::{ClientMessage, ServerMessage};
use crate::selection::Selections;
use crate::small_map::SmallMap;
use crate::stored;
use crate::text::Span;

/// A UI's views. Call [`Self::update`] after changing a buffer by other means.
#[derive(Debug, Default)]
pub struct Views {
    lists: SmallMap<ViewId, List>,
    local: BTreeMap<ViewId, Local>,
    /// The primary selection and the origin of each local view.
    shown: BTreeMap<ViewId, View>,
    /// The local views that are not parked.
    active: BTreeSet<ViewId>,
    last_run: Run,
}

/// The selections of a logged view, if its dot does not fully describe them.
#[derive(Debug)]
struct List {
    selections: Anchor<Selections>,
    /// Where the dot is unless something else has set it, which ends the list.
    dot: Anchor<Span>,
}

#[derive(Clone, Debug)]
pub(super) struct Local {
    pub(super) selections: Anchor<Selections>,
    origin: Anchor<u64>,
    pub(super) run: Run,
}

/// Identifies one placing of a local view's selections by the user. Each pending step of a run
/// starts where the previous one ends.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Run(u64);

impl Views {
    /// Returns the views that override the session's.
    #[must_use]
    pub const fn local(&self) -> &BTreeMap<ViewId, View> {
        &self.shown
    }

    /// Returns the local views that may have changed, or whose buffer this UI may lead.
    pub fn active(&self) -> impl Iterator<Item = ViewId> {
        self.active.iter().copied()
    }

    /// Keeps the views on a sharing UI's screen from following other UIs, and parks the rest.
    pub fn set_visible(&mut self, node: &Node, visible: &[ViewId]) {
        for &view in visible {
            if !self.active.contains(&view) && is_with_other_ui(node, view) {
                self.pin(node, view);
            }
        }
        self.update(node);
        self.active.retain(|view| {
            let is_settled = || self.local[view].selections.is_plain();
            visible.contains(view) || !is_with_other_ui(node, *view) || !is_settled()
        });
    }

    /// Returns a view's selections, or `None` if the view does not exist.
    #[must_use]
    pub fn selections(&self, node: &Node, view: ViewId) -> Option<Selections> {
        let dot = node.view(view).ok()?.dot;
        if let Some(local) = self.local.get(&view) {
            return Some(local.selections.get(node));
        }
        if node.buffer_of(view).is_ok_and(|id| node.has_draft(id))
            && !self.lists.contains_key(&view)
        {
            let (_, revision, _) = logged(node, view)?;
            return Some(Anchor::new(revision, dot, Gravity::Inward).get(node).into());
        }
        let list = self.lists.get(&view).filter(|it| it.dot.get(node) == dot);
        Some(list.map_or_else(|| dot.into(), |it| with_dot(it.selections.get(node), dot)))
    }

    /// Replaces a view's selections, limited to its text.
    ///
    /// # Errors
    /// The view does not exist, or its dot cannot be logged.
    pub fn select(
        &mut self,
        node: &mut Node,
        view: ViewId,
        selections: Selections,
    ) -> Result<(), NodeError> {
        let revision = node.revision(node.buffer_of(view)?);
        let selections = Anchor::new(revision, selections, Gravity::Left).get(node);
        if !self.is_local(node, view) {
            buffers::select(node, view, selections.primary().span())?;
            self.keep_list(revision, view, selections);
        } else if let Some(mut local) = self.take_local(node, view) {
            if local.selections.get(node) != selections {
                local.selections = Anchor::new(revision, selections, Gravity::Inward);
                local.run = self.new_run();
            }
            self.put_local(node, view, local);
        }
        Ok(())
    }

    /// Sets a view's first visible position.
    ///
    /// # Errors
    /// The view does not exist, or its origin cannot be logged.
    pub fn scroll(&mut self, node: &mut Node, view: ViewId, origin: u64) -> Result<(), NodeError> {
        let revision = node.revision(node.buffer_of(view)?);
        if !self.is_local(node, view) {
            buffers::set_origin(node, view, origin)?;
        } else if let Some(mut local) = self.take_local(node, view) {
            local.origin = Anchor::new(revision, origin, Gravity::Left);
            self.put_local(node, view, local);
        }
        Ok(())
    }

    /// Makes a view local with one selection. This is how views of a terminal are moved, because
    /// its text changes without edits.
    pub fn show(&mut self, node: &Node, view: ViewId, shown: View) {
        if self.shown.get(&view) != Some(&shown)
            && let Ok(buffer) = node.buffer_of(view)
        {
            let local = self.localize(view, node.revision(buffer), shown);
            self.put_local(node, view, local);
        }
    }

    /// Applies a plan to a buffer that this node leads.
    pub(super) fn apply(
        &mut self,
        node: &mut Node,
        view: ViewId,
        plan: Plan,
        group: GroupId,
    ) -> Result<(), Refusal> {
        self.unpin(node, view).map_err(refused)?;
        let buffer = node.buffer_of(view).map_err(refused)?;
        let at = plan.selections.primary().span();
        match <[_; 1]>::try_from(plan.splices) {
            Ok([splice]) => buffers::replace(node, view, splice, at, group).map_err(refused)?,
            Err(splices) => {
                let base = node.state().buffer(buffer).map(Buffer::version);
                let rewrite = Rewrite {
                    buffer,
                    base: base.unwrap_or_default(),
                    splices,
                    dot: Some(Dot { view, at }),
                };
                rewriting::rewrite(node, vec![rewrite], group)?;
            }
        }
        self.keep_list(node.revision(buffer), view, plan.selections);
        self.update(node);
        Ok(())
    }

    /// Passes a message to the client. If it costs this UI the lead of a buffer or replaces the
    /// state, the user continues at their own selections, not at the new leader's.
    pub fn receive(
        &mut self,
        client: &mut Client,
        focus: Option<ViewId>,
        message: ServerMessage,
        out: &mut Vec<ClientMessage>,
    ) -> Vec<ClientEvent> {
        let (mut at_risk, mut held) = (Vec::new(), Vec::new());
        if let Some(node) = client.node() {
            self.update(node);
            self.forget_placeholders(node);
            let has_company = client.can_lead() && sharing::uis(node.state()).nth(1).is_some();
            if has_company || self.active.len() < self.local.len() {
                let moved = moved_leases(&message);
                self.wake(node, &message, moved.as_deref());
                let all = || node.state().marks().map(|(shard, _)| shard).collect();
                let shards = moved
                    .unwrap_or_else(all)
                    .into_iter()
                    .filter(|_| has_company);
                let views = shards.flat_map(|shard| held_views(node, shard));
                let views = views.filter(|view| !self.local.contains_key(view));
                held.extend(views.filter_map(|view| logged(node, view)));
            }
            // The dots of these files may be in entries that the daemon will never have.
            let unsynced = may_take_lead(&message).then(|| client.unsynced_buffers());
            let unsynced = unsynced.into_iter().flatten();
            let unsynced = unsynced.filter_map(|id| node.state().buffer(id));
            let files = unsynced.filter(|buffer| buffer.kind() == BufferKind::File);
            let drafts = node.drafts.all.values().filter(|it| it.has(Stage::is_owed));
            let edited = drafts.filter_map(|it| node.state().buffer(it.target.id));
            let views = files
                .chain(edited)
                .flat_map(Buffer::views)
                .map(|(view, _)| view);
            let views = views.chain(self.lists.keys().copied()).chain(focus);
            let views = views.filter(|view| !self.is_local(node, *view));
            at_risk.extend(views.filter_map(|view| logged(node, view)));
            client.reserve_buffer(focus.and_then(|view| node.state().buffer_of(view)));
        }
        let events = client.receive(message, out);
        if let Some(node) = client.node() {
            let is_snapshot = events.iter().any(|it| matches!(it, ClientEvent::Welcome));
            // The daemon takes the buffers of a silent UI, and grants them to another one later.
            held.retain(|(view, ..)| is_with_other_ui(node, *view) || is_with_daemon(node, *view));
            for (view, revision, logged) in at_risk.into_iter().chain(held) {
                if (is_snapshot || !leads(node, view)) && !self.local.contains_key(&view) {
                    let local = self.localize(view, revision, logged);
                    self.put_local(node, view, local);
                }
            }
            self.update(node);
        }
        events
    }

    /// Makes the parked views active that a message could affect.
    fn wake(&mut self, node: &Node, message: &ServerMessage, moved: Option<&[Shard]>) {
        let Some(moved) = moved else {
            return self.active.extend(self.local.keys());
        };
        let ServerMessage::Entries(records) = message else {
            return;
        };
        let mut views = Vec::new();
        for shard in records.iter().map(|(shard, _)| shard).chain(moved) {
            match *shard {
                Shard::Buffer(id) => views.extend(views_of(node, id)),
                Shard::Window(id) => views.extend([ViewId::Body(id), ViewId::Tag(id)]),
                Shard::Meta | Shard::Layout | Shard::Term(_) => {}
            }
        }
        views.retain(|view| self.local.contains_key(view));
        self.active.extend(views);
    }

    /// Follows the changes to all buffers, and forgets closed views.
    pub fn update(&mut self, node: &Node) {
        self.lists.retain(|view, list| {
            list.dot.update(node);
            list.selections.update(node);
            node.view(*view)
                .is_ok_and(|logged| logged.dot == *list.dot.last_known())
        });
        self.active.retain(|view| {
            let exists = node.buffer_of(*view).is_ok();
            if let Some(local) = self.local.get_mut(view).filter(|_| exists) {
                self.shown.insert(*view, local.update(node));
            } else {
                self.local.remove(view);
                self.shown.remove(view);
            }
            exists
        });
    }

    /// Makes a view local, so that it no longer follows the session's.
    pub fn pin(&mut self, node: &Node, view: ViewId) {
        if let Some(local) = self.take_local(node, view) {
            self.put_local(node, view, local);
        }
    }

    /// Drops the local views of files that have yet to arrive, which would replace the logged ones.
    fn forget_placeholders(&mut self, node: &Node) {
        for shard in node.state().placeholders() {
            let Shard::Buffer(id) = shard else { continue };
            for view in node.state().windows_of(id).map(ViewId::Body) {
                if self.local.contains_key(&view) {
                    self.take_local(node, view);
                }
            }
        }
    }

    /// Logs a local view again, if this node leads its buffer.
    pub(super) fn unpin(&mut self, node: &mut Node, view: ViewId) -> Result<(), NodeError> {
        if self.local.contains_key(&view)
            && leads(node, view)
            && let Some(local) = self.take_local(node, view)
        {
            self.select(node, view, local.selections.get(node))?;
            buffers::set_origin(node, view, local.origin.get(node))?;
        }
        Ok(())
    }

    /// Takes a local view's selections as they are shown, whatever has become of their text.
    pub(super) fn settle(&mut self, node: &Node, view: ViewId) {
        let is_plain = |local: &Local| local.selections.is_plain();
        if !self.local.get(&view).is_none_or(is_plain)
            && let Some(mut local) = self.take_local(node, view)
        {
            local.selections.stop_waiting(node);
            let (revision, shown) = (local.selections.revision(), local.selections.get(node));
            local.selections = Anchor::new(revision, shown, Gravity::Inward);
            self.put_local(node, view, local);
        }
    }

    pub(super) fn run(&self, view: ViewId) -> Option<Run> {
        self.local.get(&view).map(|local| local.run)
    }

    /// Removes a view's state, in its local form. [`Self::put_local`] is the inverse.
    pub(super) fn take_local(&mut self, node: &Node, view: ViewId) -> Option<Local> {
        self.shown.remove(&view);
        self.active.remove(&view);
        if let Some(local) = self.local.remove(&view) {
            return Some(local);
        }
        let (view, revision, logged) = logged(node, view)?;
        if !node.has_draft(revision.buffer()) {
            self.update(node);
        }
        Some(self.localize(view, revision, logged))
    }

    pub(super) fn put_local(&mut self, node: &Node, view: ViewId, mut local: Local) {
        self.lists.remove(&view);
        self.shown.insert(view, local.update(node));
        self.local.insert(view, local);
        self.active.insert(view);
    }

    /// Converts a view that was `logged` at `revision`, which is also the revision of its list.
    fn localize(&mut self, view: ViewId, revision: Revision, logged: View) -> Local {
        let list = self.lists.remove(&view);
        let selections =
            list.map(|list| with_dot(list.selections.last_known().clone(), logged.dot));
        let selections = selections.unwrap_or_else(|| logged.dot.into());
        Local {
            selections: Anchor::new(revision, selections, Gravity::Inward),
            origin: Anchor::new(revision, logged.origin, Gravity::Left),
            run: self.new_run(),
        }
    }

    fn keep_list(&mut self, revision: Revision, view: ViewId, selections: Selections) {
        let dot = selections.primary().span();
        if selections[..] == [dot.into()] {
            self.lists.remove(&view);
        } else {
            let list = List {
                selections: Anchor::new(revision, selections, Gravity::Inward),
                dot: Anchor::new(revision, dot, Gravity::Left),
            };
            self.lists.insert(view, list);
        }
    }

    fn is_local(&self, node: &Node, view: ViewId) -> bool {
        self.local.contains_key(&view) || !leads(node, view)
    }

    const fn new_run(&mut self) -> Run {
        self.last_run.0 += 1;
        self.last_run
    }
}

impl Local {
    fn update(&mut self, node: &Node) -> View {
        self.selections.update(node);
        self.origin.update(node);
        View {
            dot: self.selections.last_known().primary().span(),
            origin: *self.origin.last_known(),
        }
    }
}

/// Makes the primary selection the logged dot, which grows by text inserted at its start.
fn with_dot(selections: Selections, dot: Span) -> Selections {
    let primary = selections.primary();
    if primary.span() == dot {
        return selections;
    }
    selections.transform(|it| if it == primary { it.with_span(dot) } else { it })
}

fn logged(node: &Node, view: ViewId) -> Option<(ViewId, Revision, View)> {
    let id = node.buffer_of(view).ok()?;
    let revision = node.revision(id).with_version(node.version_of(id));
    Some((view, revision, node.view(view).ok()?))
}

/// Returns false for messages that neither end a lease nor replace the state. Saving many files
/// causes these for each, while all the files have unsynced entries.
const fn may_take_lead(message: &ServerMessage) -> bool {
    !matches!(
        message,
        ServerMessage::Acked(_) | ServerMessage::Propose(_) | ServerMessage::Reply { .. }
    )
}

/// Returns the shards that a message can delete or give another leader, or `None` if it can be any.
fn moved_leases(message: &ServerMessage) -> Option<Vec<Shard>> {
    let records = match message {
        ServerMessage::Entries(records) => records.as_slice(),
        ServerMessage::Welcome(_) | ServerMessage::Snapshot(_) | ServerMessage::Resumed(_) => {
            return None;
        }
        _ => &[],
    };
    let mut moved = Vec::new();
    for (_, bytes) in records.iter().filter(|(shard, _)| *shard == Shard::Meta) {
        match stored::decode_entry(bytes).ok()?.op {
            Op::Meta(
                MetaOp::ShardDel(shard)
                | MetaOp::LeaseGrant { shard, .. }
                | MetaOp::LeaseReclaim { shard, .. },
            ) => moved.push(shard),
            Op::Meta(MetaOp::Detach(_)) => return None,
            Op::Meta(MetaOp::Setting { key, .. }) if SHARING_UI.parameter(&key).is_some() => {
                return None;
            }
            _ => {}
        }
    }
    Some(moved)
}

/// Returns a buffer's views, some of them twice. Its leader may not have logged a new window yet.
fn views_of(node: &Node, id: BufferId) -> impl Iterator<Item = ViewId> {
    let logged = node.state().buffer(id).into_iter().flat_map(Buffer::views);
    let bodies = node.state().windows_of(id).map(ViewId::Body);
    logged.map(|(view, _)| view).chain(bodies)
}

/// Returns a buffer's views, if no other attachment has been granted it since this one.
fn held_views(node: &Node, shard: Shard) -> impl Iterator<Item = ViewId> {
    let lease = node.state().meta().lease(shard);
    let is_held = node.leads(shard) || lease.is_some_and(|it| it.holder == node.attachment());
    let buffer = match shard {
        Shard::Buffer(id) if is_held => node.state().buffer(id),
        _ => None,
    };
    buffer
        .into_iter()
        .flat_map(Buffer::views)
        .map(|(view, _)| view)
}

/// Returns whether another sharing UI holds a view's buffer.
fn is_with_other_ui(node: &Node, view: ViewId) -> bool {
    holder_of(node, view)
        .is_some_and(|holder| holder != node.attachment() && sharing::shares(node.state(), holder))
}

fn is_with_daemon(node: &Node, view: ViewId) -> bool {
    holder_of(node, view) == Some(SERVER)
}

fn holder_of(node: &Node, view: ViewId) -> Option<AttachmentId> {
    let buffer = node.state().buffer_of(view)?;
    Some(node.log().lease(Shard::Buffer(buffer))?.holder)
}

/// Returns whether a node leads a view's buffer, and has no draft to append to it first.
pub(super) fn leads(node: &Node, view: ViewId) -> bool {
    let buffer = node.state().buffer_of(view);
    buffer.is_some_and(|buffer| node.leads(Shard::Buffer(buffer)) && !node.has_draft(buffer))
}
