//! A leader's decision on a proposal, which it applies whole or not at all.
//!
//! Every entry carries the id of its proposal, and each buffer remembers every author's highest id.
//! That is part of the replicated state, so any later leader recognizes a repeated proposal.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::{String, ToString};
use alloc::vec;
use alloc::vec::Vec;

use super::recent::CarryError;
use super::refusals::refused;
use super::undoing::Direction;
use super::windows::Placement;
use super::{Node, NodeError, Transaction};
use crate::canary::{self, Canary};
use crate::ids::{
    AttachmentId, BufferId, GroupId, ProposalId, SERVER, Shard, Version, ViewId, WindowId,
};
use crate::limits;
use crate::model::buffer::Buffer;
use crate::model::buffer::layer::Layer;
use crate::model::entry::{Annotation, BufferKind, BufferOp, SaveCause};
use crate::model::proposal::{Atomicity, Change, Landed, Outcome, Parts, Proposal, Refusal};
use crate::model::records;
use crate::model::role::Role;
use crate::model::state::State;
use crate::protocol::v2::change::Operation;
use crate::text::Span;
use crate::text::edit::{self, Composition, Splice};

/// Work outside the logs that a leader does after it has applied a proposal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FollowUp {
    /// Save a buffer.
    Put {
        /// The buffer to save.
        buffer: BufferId,
        /// Its version after the proposal's edits.
        version: Version,
        /// Whether it counts as the user's Put or as a tool's.
        cause: SaveCause,
    },
    /// Read a buffer's file again.
    Get(BufferId),
    /// Open a file and show it at an address.
    Open {
        /// An absolute path.
        path: String,
        /// A line number, `#n` or nothing.
        address: String,
    },
    /// Run Look in a window.
    Look {
        /// The window to start in.
        window: WindowId,
        /// The text to look for.
        text: String,
    },
}

/// What the buffers remember of a proposal.
#[derive(Clone, Copy, Debug)]
enum Precedent {
    Unseen,
    /// A buffer has its id. Proposals are applied whole, so all of it was applied.
    Applied,
    /// A buffer has a later id of its author. Either it was never applied and is now out of order,
    /// or it was applied and its author already has the outcome.
    Superseded,
}

/// The results that accumulate over the parts of one proposal.
#[derive(Default)]
struct Accepted {
    /// The bytes of the entries, which must fit into one append.
    len: usize,
    follow_ups: Vec<FollowUp>,
}

impl Node {
    /// Decides on a proposal for shards that this node leads. Its edits are applied as one undo
    /// group, unless it is refused or was applied before. Returns the outcome and the work that
    /// remains outside the logs.
    pub fn decide(&mut self, proposal: &Proposal) -> (Outcome, Vec<FollowUp>) {
        if !self.is_attached(proposal.author) {
            // Its data was removed when it detached, and nobody would remove new data.
            let refusal = Refusal::Refused(String::from("the proposal's author has disconnected"));
            return (Err(refusal), Vec::new());
        }
        if proposal.changes.is_empty() {
            // The daemon only wants an answer, and would reject entries for an outdated tag.
            return (Ok(Vec::new()), Vec::new());
        }
        let parts = match proposal.atomicity {
            Atomicity::All => BTreeMap::new(),
            Atomicity::Each => self.parts_of(proposal),
        };
        let mut accepted = Accepted::default();
        if parts.len() <= 1 {
            let outcome = self.repeated_outcome(proposal);
            let outcome = outcome.unwrap_or_else(|| self.transact(proposal, &mut accepted));
            return (outcome, accepted.follow_ups);
        }
        // The layout's part comes last, because it may show the result of the edits. All parts are
        // looked up first: applying one can leave the shared id in a tag that another one edits.
        let parts = parts.into_values().rev().map(|indexes| {
            let part = proposal.part(&indexes);
            (self.repeated_outcome(&part), indexes, part)
        });
        let mut outcomes = Parts::new(proposal.changes.len());
        for (outcome, indexes, part) in parts.collect::<Vec<_>>() {
            let outcome = outcome.unwrap_or_else(|| self.transact(&part, &mut accepted));
            outcomes.note(&indexes, self.places_of(&part), outcome);
        }
        (outcomes.outcome(), accepted.follow_ups)
    }

    /// Returns the outcome of a proposal that must not be applied now.
    fn repeated_outcome(&self, proposal: &Proposal) -> Option<Outcome> {
        let why = "a later proposal from the same author arrived first; propose this one again";
        match self.precedent(proposal) {
            Precedent::Unseen => None,
            Precedent::Applied => Some(Ok(self.places_of(proposal))),
            Precedent::Superseded => Some(Err(Refusal::Refused(why.into()))),
        }
    }

    fn precedent(&self, proposal: &Proposal) -> Precedent {
        if canary::is_on(Canary::DedupeSkipped) {
            return Precedent::Unseen;
        }
        let highest = |id: BufferId| self.state.buffer(id)?.accepted(proposal.author);
        let buffers = proposal.changes.iter().filter_map(|c| self.marked_by(c));
        let ids: Vec<ProposalId> = buffers.filter_map(highest).collect();
        if ids.contains(&proposal.id) {
            Precedent::Applied
        } else if ids.iter().any(|id| *id > proposal.id) {
            Precedent::Superseded
        } else {
            Precedent::Unseen
        }
    }

    /// Applies all of a proposal's changes, or rolls them back.
    fn transact(&mut self, proposal: &Proposal, accepted: &mut Accepted) -> Outcome {
        // While a clone of the state exists, an edit copies everything that it touches. A single
        // edit needs no clone, because it is validated before it is applied.
        let is_single_edit = matches!(proposal.changes.as_slice(), [Change::Edit { .. }]);
        let before = (!is_single_edit).then(|| self.state.clone());
        self.transaction = Some(Transaction {
            origin: proposal.origin(),
            appended: Vec::new(),
            created: Vec::new(),
            len: accepted.len,
        });
        let applied = self.apply_changes(proposal);
        if applied.is_ok() {
            // An outdated tag is not a reason to refuse.
            self.refresh_tags().ok();
        }
        let transaction = self.transaction.take().expect("it was opened above");
        match applied {
            Ok((landed, follow_ups)) => {
                accepted.len = transaction.len;
                accepted.follow_ups.extend(follow_ups);
                Ok(landed)
            }
            Err(refusal) => {
                if let Some(before) = before {
                    self.roll_back(&transaction, before);
                }
                Err(refusal)
            }
        }
    }

    fn roll_back(&mut self, transaction: &Transaction, before: State) {
        for &shard in transaction.appended.iter().rev() {
            if let (Some(record), Shard::Buffer(id)) = (self.log.take_back(shard), shard) {
                self.forget_change(id, record.entry.seq);
            }
        }
        for &shard in &transaction.created {
            self.log.uncreate_shard(shard);
        }
        self.state = before;
    }

    /// Splits an `Each` proposal: returns the indexes of each shard's changes.
    #[must_use]
    pub fn parts_of(&self, proposal: &Proposal) -> BTreeMap<Shard, Vec<usize>> {
        let named: BTreeSet<BufferId> =
            proposal.changes.iter().filter_map(Change::buffer).collect();
        let mut parts: BTreeMap<Shard, Vec<usize>> = BTreeMap::new();
        for (i, change) in proposal.changes.iter().enumerate() {
            // A buffer that is given once by name and once by id forms one part.
            let marked = self.marked_by(change).filter(|id| named.contains(id));
            let shard = marked.map_or_else(|| self.shard_of(change), Shard::Buffer);
            parts.entry(shard).or_default().push(i);
        }
        parts
    }

    /// Returns the shard whose leader decides on a change: the one that it changes, or the layout
    /// if that does not exist yet.
    #[must_use]
    pub fn shard_of(&self, change: &Change) -> Shard {
        let shown = |name: &str| {
            let buffer = self.state.buffer_named(name)?;
            self.window_of_buffer(buffer).map(|_| buffer)
        };
        let buffer = match change {
            Change::Select { view, .. } => self.state.buffer_of(*view),
            Change::Board { name, .. } | Change::Append { name, .. } => shown(name),
            Change::TagSegment { window, .. } if self.state.window(*window).is_some() => {
                return Shard::Window(*window);
            }
            change => change.buffer(),
        };
        buffer.map_or(Shard::Layout, Shard::Buffer)
    }

    /// Returns the shards that one attachment must lead to apply a change.
    #[must_use]
    pub fn shards_of(&self, change: &Change) -> Vec<Shard> {
        let mut shards = vec![self.shard_of(change)];
        if let Change::Close(id) = change
            && let Some(window) = self.state.window(*id)
        {
            shards.extend([Shard::Window(*id), Shard::Buffer(window.tag)]);
            let body = self.state.buffer_of(ViewId::Body(*id));
            shards.extend(body.map(Shard::Buffer));
        }
        shards
    }

    /// Returns the buffer of each change, with its current version.
    #[must_use]
    pub fn places_of(&self, proposal: &Proposal) -> Vec<Landed> {
        let place = |change: &Change| self.landed(change.buffer(), None);
        proposal.changes.iter().map(place).collect()
    }

    /// Returns the buffer in which a change leaves its proposal's id.
    fn marked_by(&self, change: &Change) -> Option<BufferId> {
        match change {
            Change::Board { name, .. } | Change::Append { name, .. } => {
                self.state.buffer_named(name)
            }
            Change::Put { .. } | Change::GetIfClean(_) => None,
            change => change.buffer(),
        }
    }

    fn landed(&self, buffer: Option<BufferId>, window: Option<WindowId>) -> Landed {
        let version = buffer.map(|id| self.version_of(id));
        Landed {
            buffer,
            version: version.unwrap_or_default(),
            window,
            refusal: None,
        }
    }

    fn apply_changes(
        &mut self,
        proposal: &Proposal,
    ) -> Result<(Vec<Landed>, Vec<FollowUp>), Refusal> {
        if proposal.changes.len() > limits::CHANGE_COUNT_MAX {
            let most = limits::CHANGE_COUNT_MAX;
            return Err(Refusal::Refused(alloc::format!("more than {most} changes")));
        }
        let versions = self.versions_before(proposal);
        let group = self.group_of(proposal);
        if !self.apply_strokes(proposal, group)? {
            self.apply_edits(proposal, group)?;
        }
        let mut landed = Vec::new();
        let mut follow_ups = Vec::new();
        // Closing a window cannot be rolled back, so it is checked first and done last.
        let (closing, staying): (Vec<_>, Vec<_>) =
            (0..proposal.changes.len()).partition(|i| is_closing(&proposal.changes[*i]));
        landed.resize(proposal.changes.len(), Landed::default());
        for i in &closing {
            self.check_close(&proposal.changes[*i])?;
        }
        for i in staying.into_iter().chain(closing) {
            landed[i] = match Operation::decode(proposal.author, &proposal.changes[i]) {
                Operation::Set(buffer, setting) => {
                    self.set_in_group(buffer, group, &setting.key, setting.value.as_deref())
                        .map_err(refused)?;
                    self.landed(Some(buffer), None)
                }
                Operation::Unload(buffer) => {
                    self.unload(buffer).map_err(refused)?;
                    Landed::default()
                }
                Operation::JoinGroup(buffer, _) => self.landed(Some(buffer), None),
                Operation::Dock(docking) => {
                    let (buffer, window) = self.dockable(docking.name)?;
                    self.dock((buffer, window), docking).map_err(refused)?;
                    self.landed(Some(buffer), Some(window))
                }
                Operation::Plain(change) => {
                    self.apply_change((proposal.author, group), change, &versions, &mut follow_ups)?
                }
            };
        }
        Ok((landed, follow_ups))
    }

    fn versions_before(&self, proposal: &Proposal) -> BTreeMap<BufferId, Version> {
        let buffers = proposal.changes.iter().filter_map(Change::buffer);
        buffers
            .filter_map(|id| Some((id, self.state.buffer(id)?.version())))
            .collect()
    }

    /// Returns a proposal's undo group, which is the same for all its parts and leaders.
    fn group_of(&mut self, proposal: &Proposal) -> GroupId {
        let id = proposal.id.raw();
        if AttachmentId::issuer_of(id) == proposal.author {
            // All ids of an attachment come from one counter, so no other group has this one.
            GroupId::new(id)
        } else {
            GroupId::new(self.alloc())
        }
    }

    /// Composes the edits of each buffer, rebases them and appends them as one group.
    fn apply_edits(&mut self, proposal: &Proposal, group: GroupId) -> Result<(), Refusal> {
        let mut planned: BTreeMap<BufferId, (Version, Composition)> = BTreeMap::new();
        for change in &proposal.changes {
            let Change::Edit {
                buffer,
                base,
                splices,
            } = change
            else {
                continue;
            };
            edit::check(splices, u64::MAX)
                .map_err(|error| Refusal::OutOfRange(error.to_string()))?;
            let new = || (*base, Composition::default());
            let (first_base, edits) = planned.entry(*buffer).or_insert_with(new);
            if first_base != base {
                return Err(self.stale(*buffer));
            }
            edits.push(splices.clone());
        }
        let mut rebased = Vec::new();
        let mut refusals = Vec::new();
        for (id, (base, edits)) in planned {
            let splices = edits.finish();
            match self.rebase(id, base, splices) {
                Ok(splices) => rebased.push((id, splices)),
                Err(refusal) => refusals.push(refusal),
            }
        }
        if let Some(refusal) = Refusal::of_all(refusals) {
            return Err(refusal);
        }
        let mut rebased = rebased.into_iter();
        rebased.try_for_each(|(id, splices)| self.append_proposed(id, splices, group))
    }

    pub(super) fn append_proposed(
        &mut self,
        id: BufferId,
        splices: Vec<Splice>,
        group: GroupId,
    ) -> Result<(), Refusal> {
        if splices.is_empty() {
            return Ok(());
        }
        let kind = self.state.buffer(id).map(Buffer::kind);
        let group = (kind != Some(BufferKind::Tag)).then_some(group);
        // Nobody can undo the rows of a panel.
        let group = group.filter(|_| self.state.dock(id).is_none());
        self.hold_rows(id).map_err(refused)?;
        self.append_edit(id, splices, group).map_err(refused)?;
        Ok(())
    }

    pub(in crate::replica) fn rebase(
        &self,
        id: BufferId,
        base: Version,
        splices: Vec<Splice>,
    ) -> Result<Vec<Splice>, Refusal> {
        let buffer = self.target(id)?;
        if !splices.is_empty() {
            self.check_writable(id).map_err(refused)?;
        }
        if canary::is_on(Canary::StaleApplied) {
            return Ok(splices);
        }
        self.carry(id, base, splices).map_err(|error| match error {
            CarryError::Stale => self.stale(id),
            CarryError::Unfit(error) => Refusal::OutOfRange(error.to_string()),
            CarryError::Conflict(overlap) => Refusal::Conflict {
                buffer: id,
                version: buffer.version(),
                at: overlap.at,
            },
        })
    }

    pub(super) fn target(&self, id: BufferId) -> Result<&Buffer, Refusal> {
        let missing = || Refusal::NotFound(alloc::format!("buffer {id}"));
        self.state.buffer(id).ok_or_else(missing)
    }

    /// Returns the refusal for a base that is not a known version of the buffer.
    pub(in crate::replica) fn stale(&self, buffer: BufferId) -> Refusal {
        let version = self.version_of(buffer);
        Refusal::Stale { buffer, version }
    }

    /// Applies one change. The proposal's edits have been applied already.
    fn apply_change(
        &mut self,
        (author, group): (AttachmentId, GroupId),
        change: &Change,
        versions: &BTreeMap<BufferId, Version>,
        follow_ups: &mut Vec<FollowUp>,
    ) -> Result<Landed, Refusal> {
        match change {
            Change::Edit { buffer, .. } => Ok(self.landed(Some(*buffer), None)),
            Change::Select { view, at } => {
                self.select(*view, *at).map_err(refused)?;
                Ok(self.landed(self.state.buffer_of(*view), view.window()))
            }
            Change::Show { buffer, address } => self.show(*buffer, address),
            Change::Annotate {
                buffer,
                base,
                layer,
                spans,
            } => self.annotate(author, *buffer, (*base, layer), spans),
            Change::Board { name, text, column } => {
                let placement = column.map_or(Placement::LastColumn, Placement::Column);
                self.board(name, text, placement)
            }
            Change::Append { name, text } => {
                let (buffer, window) = self.append_scratch(name, text).map_err(refused)?;
                Ok(self.landed(Some(buffer), Some(window)))
            }
            Change::TagSegment { window, name, text } => {
                let text = Some(text.as_str()).filter(|text| !text.is_empty());
                let segment = records::TAG_SEGMENT.at((author, name)).replace(text);
                self.append_window(*window, segment.into())
                    .map_err(refused)?;
                Ok(self.landed(None, Some(*window)))
            }
            Change::Close(window) => self.close(*window),
            Change::Saved { buffer, saved } => {
                self.append_buffer(*buffer, BufferOp::Saved(saved.clone()))
                    .map_err(refused)?;
                Ok(self.landed(Some(*buffer), None))
            }
            Change::Name { buffer, name } => {
                let op = BufferOp::Name {
                    name: name.clone(),
                    // The daemon reports that the file has moved, which Undo cannot take back.
                    group: (author != SERVER).then_some(group),
                };
                self.append_buffer(*buffer, op).map_err(refused)?;
                Ok(self.landed(Some(*buffer), None))
            }
            Change::Undo { buffer, group: of } => {
                self.step_alone((author, group), *buffer, (*of, Direction::Back))
            }
            Change::Redo { buffer, group: of } => {
                self.step_alone((author, group), *buffer, (*of, Direction::Forth))
            }
            Change::Put { .. }
            | Change::GetIfClean(_)
            | Change::Open { .. }
            | Change::Look { .. } => self.follow_up(author, change, versions, follow_ups),
        }
    }

    /// Undoes or redoes a group in one buffer. Its other buffers get separate proposals.
    fn step_alone(
        &mut self,
        proposal: (AttachmentId, GroupId),
        id: BufferId,
        step: (GroupId, Direction),
    ) -> Result<Landed, Refusal> {
        self.step_for(proposal, id, step)?;
        Ok(self.landed(Some(id), None))
    }

    /// Queues work for the daemon. Refusing it does not roll back the edits.
    fn follow_up(
        &self,
        author: AttachmentId,
        change: &Change,
        versions: &BTreeMap<BufferId, Version>,
        follow_ups: &mut Vec<FollowUp>,
    ) -> Result<Landed, Refusal> {
        let mut landed = self.landed(change.buffer(), None);
        match change {
            Change::Put { buffer, version } => {
                let target = self.target(*buffer)?;
                if versions.get(buffer) == Some(version) {
                    let (buffer, version, cause) =
                        (*buffer, target.version(), self.cause_of(author));
                    follow_ups.push(FollowUp::Put {
                        buffer,
                        version,
                        cause,
                    });
                } else {
                    landed.refusal = Some(self.stale(*buffer));
                }
            }
            Change::GetIfClean(buffer) => {
                let target = self.target(*buffer)?;
                if target.is_modified() {
                    landed.refusal = Some(Refusal::Refused(String::from("the buffer is modified")));
                } else {
                    follow_ups.push(FollowUp::Get(*buffer));
                }
            }
            Change::Open { path, address } => {
                let (path, address) = (path.clone(), address.clone());
                follow_ups.push(FollowUp::Open { path, address });
            }
            Change::Look { window, text } => {
                follow_ups.push(FollowUp::Look {
                    window: *window,
                    text: text.clone(),
                });
            }
            _ => {}
        }
        Ok(landed)
    }

    /// Returns whether an attachment is one of the user's own commands, not a tool.
    #[must_use]
    pub fn is_command(&self, attachment: AttachmentId) -> bool {
        let party = self.state.meta().attachments.get(&attachment);
        party.is_some_and(|party| Role::of(party.kind, &party.name) == Role::Command)
    }

    /// Returns whether an author's save counts as the user's or as a tool's.
    fn cause_of(&self, author: AttachmentId) -> SaveCause {
        if self.is_command(author) {
            SaveCause::Put
        } else {
            SaveCause::Tool
        }
    }

    /// Shows a buffer at an address, in a new window if it has none.
    ///
    /// # Errors
    /// No such buffer, or not led by this node.
    pub fn show(&mut self, buffer: BufferId, address: &str) -> Result<Landed, Refusal> {
        let window = match self.window_of_buffer(buffer) {
            Some(window) => window,
            None => self
                .new_window(buffer, Placement::Active)
                .map_err(refused)?,
        };
        let view = ViewId::Body(window);
        let text = self
            .state
            .buffer(buffer)
            .map(|buffer| buffer.text().clone());
        let span = text.and_then(|text| crate::sam::address::resolve(&text, address));
        self.focus(Some(view)).map_err(refused)?;
        let mut landed = self.landed(Some(buffer), Some(window));
        if !address.is_empty() && !self.leads(Shard::Buffer(buffer)) {
            let words = String::from("the file is still being read, so nothing is selected");
            landed.refusal = Some(Refusal::Retry(words));
        } else if let Some(span) = span {
            self.select(view, span).map_err(refused)?;
        } else if !address.is_empty() {
            landed.refusal = Some(Refusal::OutOfRange(alloc::format!("address {address}")));
        }
        Ok(landed)
    }

    fn annotate(
        &mut self,
        author: AttachmentId,
        id: BufferId,
        (base, layer): (Version, &str),
        spans: &[Annotation],
    ) -> Result<Landed, Refusal> {
        let changes = self.changes_since(id, base).ok_or_else(|| self.stale(id))?;
        let mut rebased = spans.to_vec();
        if !changes.is_empty() {
            // No text since the base was longer than this.
            let removed = changes.iter().flat_map(|splices| splices.iter());
            let removed: u64 = removed.map(|splice| splice.at.len()).sum();
            let len = removed
                + self
                    .state
                    .buffer(id)
                    .map_or(0, |buffer| buffer.text().len());
            if let Some(wrong) = spans.iter().find(|annotation| !annotation.at.fits(len)) {
                let Span { q0, q1 } = wrong.at;
                return Err(Refusal::OutOfRange(alloc::format!("#{q0},#{q1}")));
            }
            let mut layer = Layer::new(spans);
            changes.iter().for_each(|splices| layer.apply(splices));
            for (annotation, (at, _)) in rebased.iter_mut().zip(layer.iter()) {
                annotation.at = at;
            }
        }
        let op = BufferOp::Annotate {
            owner: author,
            layer: layer.into(),
            spans: rebased,
        };
        self.append_buffer(id, op).map_err(refused)?;
        Ok(self.landed(Some(id), None))
    }

    fn board(&mut self, name: &str, text: &str, placement: Placement) -> Result<Landed, Refusal> {
        let (id, window) = self.scratch_window(name, placement).map_err(refused)?;
        let old = self
            .state
            .buffer(id)
            .map(|buffer| buffer.text().clone())
            .unwrap_or_default();
        if let Some(splice) = edit::difference(&old, &text.into()) {
            self.append_edit(id, splice, None).map_err(refused)?;
        }
        Ok(self.landed(Some(id), Some(window)))
    }

    /// Checks that a window can be closed without discarding changes.
    fn check_close(&self, change: &Change) -> Result<(), Refusal> {
        let Change::Close(window) = change else {
            return Ok(());
        };
        self.check_closing(*window).map_err(refused)?;
        let body = self.state.buffer_of(ViewId::Body(*window));
        let is_shared = body.is_some_and(|body| self.state.windows_of(body).nth(1).is_some());
        let body = body.and_then(|body| self.state.buffer(body));
        if body.is_some_and(Buffer::is_unsaved) && !is_shared {
            let words = "the window's buffer is modified";
            return Err(Refusal::Refused(String::from(words)));
        }
        Ok(())
    }

    fn close(&mut self, window: WindowId) -> Result<Landed, Refusal> {
        let body = self.state.buffer_of(ViewId::Body(window));
        self.close_window(window).map_err(refused)?;
        Ok(self.landed(body, None))
    }

    /// Deletes a buffer that was loaded without a window, unless it is in use.
    fn unload(&mut self, id: BufferId) -> Result<(), NodeError> {
        // Only the layout's leader knows about every window.
        let is_hidden = self.leads(Shard::Layout) && self.window_of_buffer(id).is_none();
        if is_hidden && self.state.buffer(id).is_some_and(|it| !it.is_unsaved()) {
            self.delete_shard(Shard::Buffer(id))?;
        }
        Ok(())
    }

    /// Removes a departed attachment's data from the buffers and tags that this node leads.
    ///
    /// # Errors
    /// As [`Node::append`].
    pub fn forget(&mut self, attachment: AttachmentId) -> Result<(), NodeError> {
        let owned: Vec<BufferId> = self
            .state
            .buffers()
            .filter(|(_, buffer)| buffer.is_owned_by(attachment))
            .map(|(id, _)| id)
            .filter(|id| self.leads(Shard::Buffer(*id)))
            .collect();
        for id in owned {
            self.append_buffer(id, BufferOp::Forget(attachment))?;
        }
        self.forget_segments(attachment)
    }

    /// Removes from a buffer the data of departed attachments that its previous leader left behind.
    ///
    /// # Errors
    /// As [`Node::append`].
    pub fn forget_gone(&mut self, id: BufferId) -> Result<(), NodeError> {
        let Some(buffer) = self.state.buffer(id) else {
            return Ok(());
        };
        let gone: BTreeSet<AttachmentId> = buffer
            .owners()
            .filter(|owner| !self.is_attached(*owner))
            .collect();
        for attachment in gone {
            self.append_buffer(id, BufferOp::Forget(attachment))?;
        }
        Ok(())
    }

    /// Returns whether an attachment is in the session; SERVER always is.
    #[must_use]
    pub fn is_attached(&self, id: AttachmentId) -> bool {
        id == SERVER || self.state.meta().attachments.contains_key(&id)
    }
}

fn is_closing(change: &Change) -> bool {
    matches!(change, Change::Close(_))
}

#[cfg(not(apex_without_compat))]
#[doc(hidden)]
pub use crate::compat::records::decide::*;
