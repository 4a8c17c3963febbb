//! Coordinates the authority's parts when a client attaches, resumes, disconnects or detaches.

use alloc::vec::Vec;

use super::attachments::{Attachment, Connection, is_new_process, new_record};
use super::catch_up::CatchUp;
use super::{Authority, Output};
use crate::canary::{self, Canary};
use crate::ids::{AttachmentId, ConnectionId, Millis, Secret, Shard};
use crate::journal::Item;
use crate::limits;
use crate::model::entry::{AttachmentKind, MetaOp};
use crate::model::records::RETURNED_AS;
use crate::model::state::snapshot::Snapshot;
use crate::protocol::{
    ErrorCode, ErrorMessage, Hello, Resume, Resumed, ServerMessage, Standing, Takeover, Welcome,
};
use crate::replica::departures;

impl Authority {
    /// Resumes the attachment that a hello proves to own, or else creates one. A resumed attachment
    /// keeps its role and the leases that nobody took meanwhile, whatever the hello asks for.
    pub(super) fn hello(
        &mut self,
        now: Millis,
        (connection, secret): (ConnectionId, Secret),
        hello: &Hello,
        out: &mut Vec<Output>,
    ) {
        self.node.salt.mix(secret);
        let resume = hello.resume.as_ref().filter(|resume| {
            let run = resume.incarnation;
            let is_known = run == self.genesis.incarnation || self.former_runs.contains(&run);
            is_known && self.attachments.can_resume(hello, resume)
        });
        let (id, secret) = match resume {
            Some(resume) => (resume.attachment, resume.secret),
            None => match self.attach(now, hello, secret) {
                Ok(id) => (id, secret),
                Err(error) => return out.push(Output::error(connection, error, Vec::new())),
            },
        };
        let new = Connection {
            id: connection,
            secret,
            is_follower: hello.is_follower,
        };
        if let Some(replaced) = self.attachments.connect(id, new, is_new_process(hello)) {
            out.push(Output::Close(replaced));
            self.forget_connection(now, id);
        }
        self.liveness.clear(id);
        self.record_sharing(id);
        self.round_trips.measure(id);
        self.clear_successor(id);
        if resume.is_none() {
            self.record_successor(id);
            self.give_lead(now, id, hello.takeover);
        }
        self.fill_vacant_lead(now);
        self.publish(out);
        if resume.is_none() || is_new_process(hello) {
            self.journal_attachment(id);
        }
        match resume {
            Some(resume) => self.resume(new, resume, out),
            None => self.welcome(connection, out),
        }
    }

    fn attach(
        &mut self,
        now: Millis,
        hello: &Hello,
        secret: Secret,
    ) -> Result<AttachmentId, ErrorMessage> {
        let Some(id) = self.reservations.next_attachment(&self.node) else {
            let message = "the daemon is waiting for the disk; try again";
            return Err(ErrorMessage::new(ErrorCode::Retry, message));
        };
        let name = hello.name[..hello.name.floor_char_boundary(limits::NAME_LEN_MAX)].into();
        let kind = hello.kind;
        if self
            .node
            .append_meta(MetaOp::Attach { id, kind, name })
            .is_err()
        {
            let message = "the session has run out of client ids";
            return Err(ErrorMessage::new(ErrorCode::Limit, message));
        }
        let is_watcher = matches!(hello.takeover, Takeover::Watch | Takeover::Observe);
        let record = new_record(id, secret.hash(), is_watcher);
        self.attachments.insert(now, kind, record);
        Ok(id)
    }

    /// Gives a new UI the lead, unless it only watches.
    fn give_lead(&mut self, now: Millis, id: AttachmentId, takeover: Takeover) {
        let is_due = match takeover {
            _ if !self.attachments.is_ui(id) => false,
            Takeover::Watch => canary::is_on(Canary::WatcherLeads),
            Takeover::Observe => false,
            Takeover::Transfer => !self.join_others(now, id),
            Takeover::Steal => true,
        };
        if is_due {
            self.take_over(now, id, takeover == Takeover::Steal);
        }
    }

    /// Sends a resuming client the entries that it has missed, or else a snapshot.
    fn resume(&mut self, connection: Connection, resume: &Resume, out: &mut Vec<Output>) {
        let (id, log) = (resume.attachment, self.node.log());
        let send = |message| Output::Send(connection.id, message);
        if !resume.marks.is_empty() {
            self.proposals.expect_resend(id);
        }
        let (mut marks, mut obstacles) = (Vec::new(), Vec::new());
        if connection.is_follower {
            let catch_up = CatchUp::new(log, &resume.marks);
            obstacles = catch_up.obstacles();
            if resume.incarnation != self.genesis.incarnation {
                // The restart has fenced off the epochs that the client was appending under.
                obstacles.push((Shard::Layout, Standing::Snapshot));
            }
            // Until the client has caught up, it may base proposals on entries that were lost.
            if obstacles.is_empty() {
                self.mirrors.note_forked(id, catch_up.outdated_shards());
                out.extend(catch_up.missed_entries().into_iter().map(send));
                marks = log.marks();
            } else {
                // Its marks say nothing of the entries that it has not sent yet.
                let shards = resume.marks.iter().map(|mark| mark.shard);
                self.mirrors.note_forked(id, shards);
            }
        }
        let needs_snapshot = !obstacles.is_empty();
        out.extend(self.durability.acknowledge_all(log, id).map(send));
        let apart = obstacles;
        out.push(send(ServerMessage::Resumed(Resumed { marks, apart })));
        if needs_snapshot {
            self.welcome(connection.id, out);
        }
    }

    /// Sends a `Welcome`, with a snapshot for a follower, as soon as the journal allows.
    pub(super) fn welcome(&mut self, to: ConnectionId, out: &mut Vec<Output>) {
        let Some((id, attachment, connection)) = self.attachments.by_connection(to) else {
            return;
        };
        let (log, state) = (self.node.log(), self.node.state());
        // A new process must not use its range of ids before the journal has recorded it.
        let has_unsynced_ids = attachment.counter_floor > 1
            && attachment.journaled_at > self.durability.progress().synced;
        if has_unsynced_ids || self.durability.has_overtaken_entries(log, id) {
            return self.durability.postpone_welcome(to);
        }
        let acked = self.durability.acknowledge_all(log, id);
        out.extend(acked.map(|acked| Output::Send(to, acked)));
        let (snapshot, marks) = match connection.is_follower {
            true => (Some(Snapshot::new(state.clone())), log.marks()),
            false => (None, Vec::new()),
        };
        let welcome = Welcome {
            attachment: id,
            secret: connection.secret,
            incarnation: self.genesis.incarnation,
            session: self.genesis.session,
            label: state.meta().label.clone(),
            counter_floor: attachment.counter_floor + self.counter_offset,
            marks,
            snapshot_len: snapshot.as_ref().map_or(0, Snapshot::left),
        };
        out.push(Output::Welcome(to, welcome, snapshot));
    }

    pub(super) fn retry_welcomes(&mut self, out: &mut Vec<Output>) {
        for connection in self.durability.take_postponed() {
            self.welcome(connection, out);
        }
    }

    /// Sends a new snapshot to a connection whose queue has overflowed.
    pub fn resync(&mut self, now: Millis, connection: ConnectionId, out: &mut Vec<Output>) {
        self.settle(now, out);
        self.welcome(connection, out);
    }

    /// Handles the end of a connection. Its attachment enters its grace period.
    pub fn disconnect(&mut self, now: Millis, connection: ConnectionId, out: &mut Vec<Output>) {
        if let Some(id) = self.attachments.disconnect(now, connection) {
            self.forget_connection(now, id);
            self.turns.forget(id);
            self.change_leases(now, |leases| leases.complete_transfers_from(now, id));
            self.settle(now, out);
        }
    }

    /// Withdraws every proposal that a leader was sent on a connection that has ended.
    fn forget_connection(&mut self, now: Millis, id: AttachmentId) {
        self.mirrors.forget(id);
        self.round_trips.forget(id);
        self.proposals.withdraw(now, id, |_| true);
    }

    /// Ends the grace period of the disconnected tools with this name, which will not resume.
    pub fn detach_former_tool(&mut self, now: Millis, name: &str, out: &mut Vec<Output>) {
        let attached = &self.node.state().meta().attachments;
        let is_former = |id, attachment: &Attachment| {
            attachment.kind() == AttachmentKind::Tool
                && attachment.connection().is_none()
                && attached.get(&id).is_some_and(|tool| tool.name == name)
        };
        for id in self.attachments.ids_where(is_former) {
            self.detach(now, id);
            self.settle(now, out);
        }
    }

    /// Detaches the UIs whose spools another UI has taken over, so that no message of theirs that
    /// is still on its way takes effect.
    pub(super) fn detach_predecessors(
        &mut self,
        now: Millis,
        heir: AttachmentId,
        out: &mut Vec<Output>,
    ) {
        let meta = self.node.state().meta();
        let is_predecessor = |id, _: &Attachment| {
            id != heir
                && [id, heir].iter().all(|it| self.attachments.is_ui(*it))
                && RETURNED_AS.at(id).get(meta) == Some(heir)
        };
        for id in self.attachments.ids_where(is_predecessor) {
            out.extend(self.attachments.connection_of(id).map(Output::Close));
            self.proposals.revoke_author(id);
            self.detach(now, id);
        }
    }

    /// Removes an attachment and everything that it owns, and passes its leases on.
    pub(super) fn detach(&mut self, now: Millis, id: AttachmentId) {
        let Some(attachment) = self.attachments.remove(id) else {
            return;
        };
        self.proposals.forget_author(id);
        self.turns.forget(id);
        self.liveness.clear(id);
        self.forget_connection(now, id);
        for (key, value) in attachment.settings {
            // After a power failure, the setting may have a value that someone else gave it.
            if self.node.state().meta().settings.get(&key) == Some(&value) {
                let removed = self.node.append_meta(MetaOp::Setting { key, value: None });
                debug_assert!(removed.is_ok(), "a setting always applies");
            }
        }
        self.change_leases(now, |leases| leases.revoke_all(now, id));
        // The attachment is in the metalog, so neither step can fail.
        let _ = self.node.append_meta(MetaOp::Detach(id)).is_ok();
        if !canary::is_on(Canary::ForgetSkipped) {
            let _ = departures::forget(&mut self.node, id).is_ok();
        }
        self.node.trackers.stale_tags.mark_all(&self.node.state);
    }

    /// Journals what the metalog does not record about an attachment.
    pub(super) fn journal_attachment(&mut self, id: AttachmentId) {
        if let Some(attachment) = self.attachments.get_mut(id)
            && let Some(place) = self.durability.push(Item::Party(attachment.to_journal(id)))
        {
            attachment.journaled_at = place;
        }
    }
}
