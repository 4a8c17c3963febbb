//! One attachment's replica: its state and logs. It leads some shards and follows the rest.
//!
//! The daemon, the UIs and the simulator all run this code. An entry arrives in one of three ways,
//! and is applied before it enters the log:
//!
//! - [`Node::append`]: this node leads the shard.
//! - [`Node::accept`]: the authority checks the entries of another leader.
//! - [`Node::follow`]: a mirror replays the entries that the authority has accepted.
//!
//! Editing, windows, undo and decisions on proposals are separate modules, which call `append`.

pub mod access;
pub(super) mod bridge;
pub mod decorations;
pub(super) mod drafts;
mod gaps;
mod hashing;
pub mod marks;
pub(super) mod moves;
pub(super) mod private;
pub mod recent;
pub(super) mod refusals;
mod revision;
mod splices;
pub(super) mod trail;

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use self::access::Denial;
use self::bridge::Bridge;
use self::drafts::Drafts;
use self::hashing::Hashes;
use self::splices::Recent;
use super::trackers::Trackers;
use crate::bytes::Bytes;
use crate::canary::{self, Canary};
use crate::ids::{
    AttachmentId, BufferId, Epoch, ExecId, GroupId, NoticeId, ProcessId, ProposalId, RuleId,
    SERVER, Seq, Shard, Version, ViewId, WindowId,
};
use crate::limits;
use crate::log::{Log, LogError, Record, Role, SharedRecord};
use crate::model::buffer::{Buffer, Effect, View};
use crate::model::entry::{BufferKind, BufferOp, Entry, LayoutOp, MetaOp, Op, Origin, WindowOp};
use crate::model::meta::Attachment;
use crate::model::mru::MruMap;
use crate::model::proposal::{Change, Proposal, Refusal};
use crate::model::role;
use crate::model::state::{ApplyError, State};
use crate::stored::{self, Mark};
use crate::text::edit::Splices;

/// The reason why an operation on a node failed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NodeError {
    /// The log rejected the entry.
    #[error(transparent)]
    Log(#[from] LogError),
    /// The entry does not apply to the state.
    #[error("{0}: {1}")]
    Apply(Shard, ApplyError),
    /// The bytes are not a valid entry.
    #[error("cannot decode the entry")]
    Bytes,
    /// The named object, such as a view, window, column or buffer, does not exist.
    #[error("{0} does not exist")]
    Missing(&'static str),
    /// The buffer may not be written.
    #[error(transparent)]
    Denied(#[from] Denial),
    /// The entries of one proposal exceed their size limit.
    #[error(
        "more than {} MiB at once; split the change into smaller parts",
        limits::PROPOSAL_LEN_MAX >> 20
    )]
    TooLong,
    /// The entries belong to a proposal that is not assigned to their leader.
    #[error("the entries belong to a withdrawn proposal")]
    Withdrawn,
    /// A limit was exceeded. The fields are its description and its value.
    #[error("{0}: more than {1}")]
    Limit(&'static str, usize),
}

/// An attachment's state and logs.
#[derive(Clone, Debug)]
pub struct Node {
    pub(super) attachment: AttachmentId,
    pub(super) state: State,
    pub(super) log: Log,
    next_counter: u64,
    shared_group: Option<GroupId>,
    /// The recent changes of each buffer, for rebasing proposals.
    pub(super) recent: MruMap<BufferId, Recent>,
    /// How many nodes this one has replaced.
    generation: u64,
    /// How positions in the last of them continue here.
    bridges: BTreeMap<BufferId, Bridge>,
    pub(super) drafts: Drafts,
    /// The shards with entries by this node that have not been sent yet.
    pub(super) unshipped: BTreeSet<Shard>,
    /// Open while a proposal is being applied.
    transaction: Option<Transaction>,
    pub(super) hashes: Hashes,
    pub(super) trackers: Trackers,
    pub(super) salt: private::Salt,
}

/// The entries of one proposal. Nothing is sent while it is open, so it can be rolled back.
#[derive(Clone, Debug)]
struct Transaction {
    origin: Origin,
    /// The shard of each appended entry, in order.
    appended: Vec<Shard>,
    created: Vec<Shard>,
    /// The bytes of these entries, and of the proposal's parts that were accepted before.
    len: usize,
}

impl Node {
    /// Returns the node of a new session's authority.
    #[must_use]
    pub fn authority() -> Self {
        Self::new(SERVER, State::new(), Log::authority(), 1)
    }

    /// Returns a client's node that continues at a snapshot.
    #[must_use]
    pub fn mirror(attachment: AttachmentId, state: State, marks: &[Mark], counter: u64) -> Self {
        let log = Log::mirror(state.meta(), marks);
        let is_reused = canary::is_on(Canary::CounterReused);
        let counter = if is_reused { 1 } else { counter };
        Self::new(attachment, state, log, counter)
    }

    fn new(attachment: AttachmentId, state: State, log: Log, next_counter: u64) -> Self {
        Self {
            attachment,
            state,
            log,
            next_counter,
            shared_group: None,
            recent: MruMap::new(),
            generation: 0,
            bridges: BTreeMap::new(),
            drafts: Drafts::default(),
            unshipped: BTreeSet::new(),
            transaction: None,
            hashes: Hashes::default(),
            trackers: Trackers::default(),
            salt: private::Salt::default(),
        }
    }

    /// Returns the attachment that owns this node.
    #[must_use]
    pub const fn attachment(&self) -> AttachmentId {
        self.attachment
    }

    /// Returns the state after all appended and received entries.
    #[must_use]
    pub const fn state(&self) -> &State {
        &self.state
    }

    /// Returns the logs.
    #[must_use]
    pub const fn log(&self) -> &Log {
        &self.log
    }

    /// Returns whether this node may append to a shard now.
    #[must_use]
    pub fn leads(&self, shard: Shard) -> bool {
        self.log.is_held_by(shard, self.attachment)
    }

    /// Checks that this node may append to a shard now.
    pub(super) fn check_led(&self, shard: Shard) -> Result<(), NodeError> {
        if self.leads(shard) {
            return Ok(());
        }
        Err(self.not_leader(shard))
    }

    fn not_leader(&self, shard: Shard) -> NodeError {
        let holder = self.log.lease(shard).unwrap_or_default().holder;
        LogError::NotLeader { shard, holder }.into()
    }

    pub(super) fn existing(&self, id: BufferId) -> Result<&Buffer, NodeError> {
        let buffer = self.state.buffer(id);
        buffer.ok_or(NodeError::Missing("the buffer"))
    }

    pub(super) fn version_of(&self, id: BufferId) -> Version {
        let buffer = self.state.buffer(id);
        buffer.map_or(Version::default(), Buffer::version)
    }

    /// Returns the buffer that a view shows.
    ///
    /// # Errors
    /// No such view.
    pub fn buffer_of(&self, view: ViewId) -> Result<BufferId, NodeError> {
        self.state
            .buffer_of(view)
            .ok_or(NodeError::Missing("the view"))
    }

    /// Returns a view's selection and origin. Both are zero if its buffer lacks the view.
    ///
    /// # Errors
    /// No such view.
    pub fn view(&self, view: ViewId) -> Result<View, NodeError> {
        let buffer = self.existing(self.buffer_of(view)?)?;
        Ok(buffer.view(view).unwrap_or_default())
    }

    /// Returns whether an attachment is in the session; SERVER always is.
    #[must_use]
    pub fn is_attached(&self, id: AttachmentId) -> bool {
        id == SERVER || self.state.meta().attachments.contains_key(&id)
    }

    /// Returns whether an attachment is one of the user's own commands, not a tool.
    #[must_use]
    pub fn is_command(&self, attachment: AttachmentId) -> bool {
        let party = self.state.meta().attachments.get(&attachment);
        party.is_some_and(|party| role::Role::of(party.kind, &party.name) == role::Role::Command)
    }

    /// Returns the counter of the next id that this node will issue.
    #[must_use]
    pub const fn counter(&self) -> u64 {
        self.next_counter
    }

    /// Issues no id with a counter below this one.
    pub(super) fn skip_to(&mut self, counter: u64) {
        self.next_counter = self.next_counter.max(counter);
    }

    pub(super) fn alloc(&mut self) -> u64 {
        let id = self.attachment.prefix(self.next_counter);
        self.next_counter += 1;
        id
    }

    /// Returns a fresh undo group, unless one is being shared.
    pub fn new_group(&mut self) -> GroupId {
        let shared = self.shared_group;
        shared.unwrap_or_else(|| GroupId::new(self.alloc()))
    }

    /// Makes this attachment's edits and commands one undo step, until it is called with `None`.
    /// Other authors' proposals keep groups of their own.
    pub const fn share_group(&mut self, group: Option<GroupId>) {
        self.shared_group = group;
    }

    /// Returns a fresh proposal id, higher than all earlier ones.
    pub fn new_proposal(&mut self) -> ProposalId {
        ProposalId::new(self.alloc())
    }

    /// Returns a fresh notice id.
    pub fn new_notice(&mut self) -> NoticeId {
        NoticeId::new(self.alloc())
    }

    /// Returns a fresh process id.
    pub fn new_process(&mut self) -> ProcessId {
        ProcessId::new(self.alloc())
    }

    /// Returns a fresh plumb rule's id.
    pub(crate) fn new_rule(&mut self) -> RuleId {
        RuleId::new(self.alloc())
    }

    /// Returns a fresh execution id.
    pub fn new_exec(&mut self) -> ExecId {
        ExecId::new(self.alloc())
    }

    /// Appends an operation to a shard that this node leads, and applies it.
    ///
    /// # Errors
    /// The node does not lead the shard, or the operation does not apply; nothing was changed.
    pub fn append(&mut self, shard: Shard, op: Op) -> Result<&SharedRecord, NodeError> {
        check_text(&op)?;
        let origin = self.transaction.as_ref().map(|open| open.origin);
        let record = self.log.next(shard, self.attachment, origin, op)?;
        check_len(&record.bytes)?;
        if let Some(open) = &mut self.transaction {
            open.len += record.bytes.len();
            if open.len > limits::PROPOSAL_LEN_MAX {
                return Err(NodeError::TooLong);
            }
        }
        self.apply(&record)?;
        if !self.unshipped.contains(&shard) {
            self.unshipped.insert(shard);
        }
        if let Some(open) = &mut self.transaction {
            open.appended.push(shard);
        }
        Ok(self.log.push(record))
    }

    /// Applies a shard's next record. Call it before pushing the record, so that an invalid one
    /// never enters the log.
    #[inline]
    pub(super) fn apply(&mut self, record: &Record) -> Result<(), NodeError> {
        if let Shard::Buffer(id) = record.shard {
            self.drafts.before_entry(&self.state, id, &record.entry);
        }
        let applied = self.state.apply(record.shard, &record.entry);
        let effect = applied.map_err(|error| NodeError::Apply(record.shard, error))?;
        if let Op::Meta(op) = &record.entry.op {
            self.log.note_meta(op);
        }
        self.note(record, effect);
        Ok(())
    }

    /// Updates the local data that is derived from applied records.
    fn note(&mut self, record: &Record, effect: Effect) {
        self.trackers
            .note(self.attachment, &self.state, &self.log, record, &effect);
        if let Shard::Buffer(id) = record.shard {
            if !self.drafts.all.is_empty() {
                let recent = self.recent.get(&id);
                self.drafts
                    .after_entry(&self.state, id, &record.entry, &effect, recent);
            }
            self.note_effect(id, &record.entry, effect);
        } else if let Op::Meta(MetaOp::ShardDel(shard)) = record.entry.op {
            self.forget_shard(shard);
        }
    }

    /// Appends to the metalog; only the authority can.
    ///
    /// # Errors
    /// As [`Self::append`].
    pub fn append_meta(&mut self, op: MetaOp) -> Result<&SharedRecord, NodeError> {
        self.append(Shard::Meta, Op::Meta(op))
    }

    /// Appends to a buffer.
    ///
    /// # Errors
    /// As [`Self::append`].
    pub fn append_buffer(
        &mut self,
        id: BufferId,
        op: BufferOp,
    ) -> Result<&SharedRecord, NodeError> {
        if is_write(&op) {
            self.check_writable(id)?;
        }
        if let BufferOp::Name { name, .. } = &op {
            self.protect(id, name)?;
        }
        self.append(Shard::Buffer(id), Op::Buffer(op))
    }

    pub(super) fn check_writable(&self, id: BufferId) -> Result<(), Denial> {
        access::check(&self.state, id, self.proposer())
    }

    /// Returns the author of the proposal that is being applied.
    pub(super) fn proposer(&self) -> Option<&Attachment> {
        self.state
            .meta()
            .attachments
            .get(&self.transaction.as_ref()?.origin.author)
    }

    /// Appends an edit that sets no selection.
    pub(super) fn append_edit(
        &mut self,
        id: BufferId,
        splices: impl Into<Splices>,
        group: Option<GroupId>,
    ) -> Result<&SharedRecord, NodeError> {
        let splices = splices.into();
        let dot = None;
        let edit = BufferOp::Edit {
            splices,
            group,
            dot,
        };
        self.append_buffer(id, edit)
    }

    /// Appends to the layout.
    ///
    /// # Errors
    /// As [`Self::append`].
    pub fn append_layout(&mut self, op: LayoutOp) -> Result<&SharedRecord, NodeError> {
        self.append(Shard::Layout, Op::Layout(op))
    }

    /// Appends to a window.
    ///
    /// # Errors
    /// As [`Self::append`].
    pub fn append_window(
        &mut self,
        id: WindowId,
        op: WindowOp,
    ) -> Result<&SharedRecord, NodeError> {
        self.append(Shard::Window(id), Op::Window(op))
    }

    /// Creates a shard, led by this node.
    ///
    /// # Errors
    /// The shard exists.
    pub(crate) fn create_shard(&mut self, shard: Shard) -> Result<(), NodeError> {
        self.check_shard_count()?;
        match self.log.role() {
            Role::Authority => {
                self.append_meta(MetaOp::ShardNew(shard))?;
            }
            Role::Mirror => {
                self.log.assume_shard(shard, self.attachment)?;
                self.state.assume_shard(shard);
            }
        }
        if let Some(open) = &mut self.transaction {
            open.created.push(shard);
        }
        Ok(())
    }

    /// Checks that the session has room for another shard.
    pub(super) fn check_shard_count(&self) -> Result<(), NodeError> {
        let most = limits::SHARD_COUNT_MAX;
        if self.state.shard_count() < most as u64 {
            return Ok(());
        }
        Err(NodeError::Limit("buffers and windows", most))
    }

    /// Deletes a shard that this node leads.
    ///
    /// # Errors
    /// The node does not lead the shard.
    pub fn delete_shard(&mut self, shard: Shard) -> Result<(), NodeError> {
        self.check_led(shard)?;
        match self.log.role() {
            Role::Authority => {
                self.append_meta(MetaOp::ShardDel(shard))?;
            }
            Role::Mirror => {
                self.log.drop_shard(shard);
                self.state.drop_shard(shard);
                self.forget_shard(shard);
            }
        }
        Ok(())
    }

    /// Drops the local data of a deleted shard.
    pub(super) fn forget_shard(&mut self, shard: Shard) {
        self.unshipped.remove(&shard);
        self.hashes.forget(shard);
        if let Shard::Buffer(id) = shard {
            self.recent.remove(&id);
            self.bridges.remove(&id);
            self.trackers.forget(id);
        }
    }

    /// Creates an empty buffer, led by this node.
    ///
    /// # Errors
    /// As [`Self::append`].
    pub fn new_buffer(&mut self, kind: BufferKind, name: &str) -> Result<BufferId, NodeError> {
        let create = BufferOp::Create {
            kind,
            name: name.into(),
        };
        // Check first, so that a name that is too long leaves no empty shard behind.
        check_text(&Op::Buffer(create.clone()))?;
        let id = BufferId::new(self.alloc());
        self.create_shard(Shard::Buffer(id))?;
        self.append_buffer(id, create)?;
        self.protect(id, name)?;
        Ok(id)
    }

    /// Runs `apply`, marking the entries that it appends as a proposal's, and rolls them back if it
    /// fails. `len` accumulates the bytes of the entries over all parts of the proposal.
    pub(super) fn transact<T>(
        &mut self,
        proposal: &Proposal,
        len: &mut usize,
        apply: impl FnOnce(&mut Self) -> Result<T, Refusal>,
    ) -> Result<T, Refusal> {
        // While a clone of the state exists, an edit copies everything that it touches. A single
        // edit needs no clone, because it is validated before it is applied.
        let is_single_edit = matches!(proposal.changes.as_slice(), [Change::Edit { .. }]);
        let before = (!is_single_edit).then(|| self.state.clone());
        self.transaction = Some(Transaction {
            origin: proposal.origin(),
            appended: Vec::new(),
            created: Vec::new(),
            len: *len,
        });
        let applied = apply(self);
        let transaction = self.transaction.take().expect("it was opened above");
        if applied.is_ok() {
            *len = transaction.len;
        } else if let Some(before) = before {
            self.roll_back(&transaction, before);
        }
        applied
    }

    fn roll_back(&mut self, transaction: &Transaction, before: State) {
        for &shard in transaction.appended.iter().rev() {
            if let (Some(record), Shard::Buffer(id)) = (self.log.take_back(shard), shard) {
                self.forget_change(id, record.entry.seq);
                self.trackers.note_rollback(id);
            }
        }
        for &shard in &transaction.created {
            self.log.uncreate_shard(shard);
        }
        self.state = before;
    }

    /// Applies an entry from another leader. Returns `None` if it was already applied or its shard
    /// has been deleted.
    ///
    /// # Errors
    /// The entry is corrupt, out of sequence or does not apply. The replica needs a new snapshot.
    pub fn follow(
        &mut self,
        shard: Shard,
        bytes: &Bytes,
    ) -> Result<Option<SharedRecord>, NodeError> {
        let entry = stored::decode_entry(bytes).map_err(|_| NodeError::Bytes)?;
        let Some(applied) = self.state.applied(shard) else {
            return Ok(None);
        };
        if entry.seq <= applied {
            return Ok(None);
        }
        let record = self.log.next_of(shard, entry, bytes.clone())?;
        self.apply(&record)?;
        Ok(Some(self.log.push(record).clone()))
    }

    /// Accepts a leader's entries, either all or none. An entry that the log already has, byte for
    /// byte, was resent and is skipped.
    ///
    /// # Errors
    /// An entry has an old epoch, is out of sequence or does not apply. Nothing has changed.
    pub fn accept(
        &mut self,
        from: AttachmentId,
        appends: &[(Shard, Vec<Bytes>)],
    ) -> Result<Vec<SharedRecord>, NodeError> {
        self.accept_of(from, appends, |_, _| true)
    }

    /// Like [`Self::accept`], but a new entry of a proposal must also pass `may_apply`. Every entry
    /// is checked before the first is applied.
    ///
    /// # Errors
    /// As [`Self::accept`].
    pub(crate) fn accept_of(
        &mut self,
        from: AttachmentId,
        appends: &[(Shard, Vec<Bytes>)],
        may_apply: impl Fn(Origin, Shard) -> bool,
    ) -> Result<Vec<SharedRecord>, NodeError> {
        let mut fresh = Vec::new();
        let mut len = 0;
        for (shard, entries) in appends {
            let mut ahead = 0;
            for bytes in entries {
                let entry = stored::decode_entry(bytes).map_err(|_| NodeError::Bytes)?;
                len += bytes.len();
                check_len(bytes)?;
                check_text(&entry.op)?;
                if shard.is_pinned() || entry.attachment != from {
                    return Err(self.not_leader(*shard));
                }
                if self.has_entry(*shard, entry.seq, bytes) {
                    continue;
                }
                self.log.check(*shard, &entry, ahead)?;
                if entry.origin.is_some_and(|it| !may_apply(it, *shard)) {
                    return Err(NodeError::Withdrawn);
                }
                ahead += 1;
                fresh.push((*shard, entry, bytes.clone()));
            }
        }
        if len > limits::APPEND_LEN_MAX {
            let most = limits::APPEND_LEN_MAX;
            return Err(NodeError::Limit("bytes in one append", most));
        }
        self.append_all(fresh)
    }

    pub(super) fn has_entry(&self, shard: Shard, seq: Seq, bytes: &Bytes) -> bool {
        let before = Seq::new(seq.raw().saturating_sub(1));
        let record = self.log.after(shard, before).next();
        record.is_some_and(|record| record.entry.seq == seq && record.bytes == *bytes)
    }

    fn append_all(
        &mut self,
        fresh: Vec<(Shard, Entry, Bytes)>,
    ) -> Result<Vec<SharedRecord>, NodeError> {
        // Cloning the state for a rollback takes nanoseconds. A single entry needs no clone,
        // because `apply` is atomic.
        let before = (fresh.len() > 1).then(|| self.state.clone());
        let mut records = Vec::with_capacity(fresh.len());
        for (shard, entry, bytes) in fresh {
            if before.is_some() {
                self.begin_recent(shard);
            }
            let next = self.log.next_of(shard, entry, bytes);
            let applied = next.map_err(NodeError::from).and_then(|record| {
                let applied = self.state.apply(shard, &record.entry);
                let effect = applied.map_err(|error| NodeError::Apply(shard, error))?;
                Ok((record, effect))
            });
            match applied {
                Ok((record, effect)) => {
                    let record = self.log.push(record).clone();
                    // This must precede the next entry, because it reads the buffer's version.
                    self.note(&record, effect);
                    records.push(record);
                }
                Err(error) => {
                    self.roll_back_batch(&records, before);
                    return Err(error);
                }
            }
        }
        Ok(records)
    }

    fn roll_back_batch(&mut self, records: &[SharedRecord], before: Option<State>) {
        for record in records {
            self.log.take_back(record.shard);
            if let Shard::Buffer(id) = record.shard {
                self.recent.remove(&id);
                self.trackers.note_rollback(id);
            }
        }
        if let Some(before) = before {
            self.state = before;
        }
    }

    /// Stops appending to a shard, before its lease is released. Returns its last entry.
    pub fn release_lease(&mut self, shard: Shard) -> Option<Seq> {
        if !self.leads(shard) || shard.is_pinned() {
            return None;
        }
        let seq = self.log.mark(shard)?.seq;
        self.log.release(shard, seq);
        Some(seq)
    }

    /// Turns a node that has replayed the journal into the authority's. New ids start at `counter`,
    /// and `pinned` is the epoch of the shards that the daemon always leads.
    pub(super) fn begin_run(&mut self, counter: u64, pinned: Epoch) {
        self.next_counter = counter;
        self.log.become_authority(pinned);
    }

    /// Drops the entries of a shard up to and including `upto`. The state is unchanged.
    pub fn compact(&mut self, shard: Shard, upto: Seq) {
        self.log.compact(shard, upto);
    }

    /// Returns the same hash as [`State::shard_hash`], but reads only what has changed.
    pub fn shard_hash(&mut self, shard: Shard) -> [u8; 32] {
        self.hashes.hash(&self.state, &self.recent, shard)
    }

    /// Estimates how many bytes the next hash of a shard will read.
    pub(crate) fn hash_cost(&mut self, shard: Shard) -> u64 {
        self.hashes.cost(&self.state, &self.recent, shard)
    }

    /// Reads about `len` bytes of a shard ahead of its next hash. Returns whether none are left.
    pub(crate) fn prepare_hash(&mut self, shard: Shard, len: u64) -> bool {
        self.hashes.prepare(&self.state, &self.recent, shard, len)
    }
}

/// Returns whether an operation changes a buffer's text or name.
const fn is_write(op: &BufferOp) -> bool {
    matches!(
        op,
        BufferOp::Edit { .. }
            | BufferOp::Load { .. }
            | BufferOp::Undo { .. }
            | BufferOp::Redo { .. }
            | BufferOp::Name { .. }
    )
}

fn check_text(op: &Op) -> Result<(), NodeError> {
    match op.too_long() {
        Some((what, most)) => Err(NodeError::Limit(what, most)),
        None => Ok(()),
    }
}

fn check_len(bytes: &Bytes) -> Result<(), NodeError> {
    if bytes.len() <= limits::ENTRY_LEN_MAX {
        return Ok(());
    }
    Err(NodeError::Limit("bytes at once", limits::ENTRY_LEN_MAX))
}
