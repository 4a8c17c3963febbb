//! Coordinates the authority's parts to write a journal, and to restart from one.
//!
//! After a restart:
//!
//! 1. Every shard has an epoch above all that were reserved. A lost entry is either appended again
//!    under the new epoch, or not at all.
//! 2. Every attachment is in its grace period, and a UI keeps its leases.
//! 3. Processes have exited, and private buffers are closed.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use super::attachments::{Role, new_record};
use super::durability::Durability;
use super::leases::Leases;
use super::replay::{RecoverError, Replay};
use super::reservations::Reservations;
use super::{Authority, Genesis, Output};
use crate::canary::{self, Canary};
use crate::ids::{
    AttachmentId, Incarnation, Millis, Place, SERVER, SecretHash, SessionId, Shard, TermId,
};
use crate::journal::{Checkpoint, Item, Kept, KeptParty, Marks};
use crate::limits;
use crate::model::entry::{BufferKind, MetaOp};
use crate::replica::private::closed_notice;
use crate::replica::terminals;

/// The exit code of a process that was lost in a restart: that of SIGKILL.
const LOST_PROCESS_CODE: i32 = 128 + 9;
const WARNING_LEVEL: u8 = 2;

impl Authority {
    /// Starts journaling, and returns the journal's first checkpoint. Nobody can attach to a
    /// recovered session until that checkpoint is synced.
    pub fn begin_journal(&mut self) -> Checkpoint {
        let (place, is_new) = (self.durability.begin(), self.former_runs.is_empty());
        self.reservations.begin(&self.node, place, is_new);
        self.checkpoint()
    }

    /// Returns a checkpoint that replaces all journal items so far.
    #[must_use]
    pub fn checkpoint(&self) -> Checkpoint {
        Checkpoint {
            session: self.genesis.session,
            incarnations: [&self.former_runs[..], &[self.genesis.incarnation]].concat(),
            upto: self.durability.last(),
            reserved: self.reservations.latest(),
            parties: self.attachments.to_journal(),
            landed: self.proposals.history.to_checkpoint(),
            arrived: self.node.log().lasts().collect(),
            marks: self.node.log().marks(),
            state: self.node.state().redacted(),
        }
    }

    /// Returns the journal items since the last call, in order.
    pub fn take_items(&mut self) -> Vec<(Place, Item)> {
        self.durability.take_items()
    }

    /// Returns whether a reply waits for the journal to be synced.
    #[must_use]
    pub fn awaits_sync(&self) -> bool {
        self.durability.has_replies()
    }

    /// Records how far the journal is written and synced, and sends what was waiting for that.
    pub fn note_journal_progress(&mut self, marks: Marks, out: &mut Vec<Output>) {
        self.reservations.note_synced(marks.synced);
        self.durability.advance(marks, &self.attachments, out);
        self.retry_welcomes(out);
    }

    /// Restarts a session from its journal, with a new random `incarnation`. Call
    /// [`Self::begin_journal`] next.
    ///
    /// # Errors
    /// The journal is damaged. Nothing is guessed.
    pub fn recover(
        journal: Kept,
        incarnation: Incarnation,
        now: Millis,
    ) -> Result<Self, RecoverError> {
        Self::restart(journal, incarnation, now, false)
    }

    /// Like [`Self::recover`], but leaves terminals running. The caller must record the exit of
    /// each one that it cannot adopt.
    ///
    /// # Errors
    /// As [`Self::recover`].
    pub fn recover_with_terminals(
        journal: Kept,
        incarnation: Incarnation,
        now: Millis,
    ) -> Result<Self, RecoverError> {
        Self::restart(journal, incarnation, now, true)
    }

    /// Like [`Self::recover`], but makes a copy with its own identity and no attachments. The
    /// metalog still names the original session.
    ///
    /// # Errors
    /// As [`Self::recover`].
    pub fn recover_copy(
        mut journal: Kept,
        (session, incarnation): (SessionId, Incarnation),
        now: Millis,
    ) -> Result<Self, RecoverError> {
        journal.checkpoint.session = session;
        let mut authority = Self::recover(journal, incarnation, now)?;
        authority.detach_all(now);
        Ok(authority)
    }

    /// Detaches every client of a session that was just recovered, so that none can resume.
    pub fn detach_all(&mut self, now: Millis) {
        self.former_runs.clear();
        for id in self.attachments.ids_where(|_, _| true) {
            self.detach(now, id);
        }
        // There are no followers to send to yet.
        self.settle(now, &mut Vec::new());
    }

    fn restart(
        journal: Kept,
        incarnation: Incarnation,
        now: Millis,
        keeps_terminals: bool,
    ) -> Result<Self, RecoverError> {
        let (session, runs) = (journal.checkpoint.session, &journal.checkpoint.incarnations);
        let former_runs = runs[runs.len().saturating_sub(limits::INCARNATION_COUNT_MAX)..].to_vec();
        if former_runs.is_empty() {
            return Err(RecoverError::NoRun);
        }
        let replay = Replay::run(journal)?;
        let meta = replay.node.state().meta();
        let genesis = Genesis {
            session,
            incarnation,
            label: meta.label.clone(),
            limits: meta.limits,
        };
        let mut authority = Self {
            former_runs,
            durability: Durability::after(replay.last),
            reservations: Reservations::starting_at(replay.reserved),
            ..Self::with(replay.node, genesis)
        };
        authority.proposals.history = replay.history;
        authority.close_transient_buffers();
        authority.restore_attachments(now, replay.attachments);
        if !canary::is_on(Canary::FencesKept) {
            authority.change_leases(now, |leases| leases.fence_all(replay.reserved.epoch));
        }
        authority.end_processes(keeps_terminals);
        // This refreshes the tags. Followers will get everything so far in their snapshots.
        let node = &mut authority.node;
        node.trackers.stale_tags.mark_all(&node.state);
        authority.publish(&mut Vec::new());
        let marks = authority.node.log().marks().into_iter();
        authority.published = marks.map(|mark| (mark.shard, mark.seq)).collect();
        Ok(authority)
    }

    /// Closes the buffers whose text was never journaled, and tells the user which private files
    /// they were. The layout's next leader removes their windows from the columns.
    fn close_transient_buffers(&mut self) {
        let state = self.node.state().clone();
        let mut shards = BTreeSet::new();
        for (id, buffer) in state.buffers().filter(|(_, it)| it.is_transient()) {
            shards.insert(Shard::Buffer(id));
            shards.extend(state.windows_of(id).map(Shard::Window));
            if buffer.kind() == BufferKind::File {
                let notify = MetaOp::Notify {
                    notice: self.node.new_notice(),
                    owner: SERVER,
                    level: WARNING_LEVEL,
                    text: closed_notice(buffer.name()),
                };
                // It is refused only if the name is too long for a notice.
                let _ = self.node.append_meta(notify).is_ok();
            }
        }
        for shard in shards {
            self.lease_change().delete(shard);
        }
    }

    /// Starts a grace period for every attachment, and detaches those whose secret was lost.
    fn restore_attachments(&mut self, now: Millis, mut records: BTreeMap<AttachmentId, KeptParty>) {
        let mut lost = Vec::new();
        for (&id, attached) in &self.node.state().meta().attachments {
            let record = records.remove(&id).unwrap_or_else(|| {
                lost.push(id);
                new_record(id, SecretHash(uuid::Uuid::nil()), false)
            });
            self.attachments.insert(now, attached.kind, record);
        }
        // A takeover that was in progress is completed.
        let layout = self.node.log().lease(Shard::Layout).unwrap_or_default();
        let can_lead = |id: &_| !lost.contains(id) && self.attachments.role(*id) == Some(Role::Ui);
        let mut candidates = layout.pending.into_iter().chain([layout.holder]);
        self.leases = Leases::with_leading_ui(candidates.find(can_lead));
        for id in lost {
            self.detach(now, id);
        }
    }

    fn end_processes(&mut self, keeps_terminals: bool) {
        let (state, code) = (self.node.state().clone(), LOST_PROCESS_CODE);
        for &process in state.meta().processes.keys() {
            if !keeps_terminals || state.term(TermId::new(process.raw())).is_none() {
                let exited = self.node.append_meta(MetaOp::ProcExit { process, code });
                debug_assert!(exited.is_ok(), "the exit of a process always applies");
            }
        }
        if !keeps_terminals {
            terminals::end_terms(&mut self.node, code);
        }
    }
}
