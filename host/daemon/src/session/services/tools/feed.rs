//! Sends the tool host a snapshot of the session and then its entries, without private buffers.

use std::sync::Arc;

use apex_replica::ids::{Seq, Shard};
use apex_replica::log::SharedRecord;
use apex_replica::replica::authority::Authority;
use apex_replica::replica::private::PrivateShards;
use tokio::sync::Semaphore;

use super::unread::UnreadOutput;
use crate::channels::shared_buffers::SharedBuffers;
use crate::channels::tool_host::{
    RECORD_QUEUE_COUNT_MAX, SessionRecords, SessionSnapshot, ToolHandle, ToolHostMessage,
};
use crate::mailbox::Mailbox;
use crate::tasks;

/// The tool host's replica. Each state has the number that it gave to its request.
#[derive(Clone, Copy, Debug)]
enum Replica {
    None,
    Current(u64),
    /// Records were dropped, so it gets a new snapshot once it has processed the others.
    Behind(u64),
}

#[derive(Debug)]
pub(super) struct Feed {
    host: ToolHandle,
    buffers: SharedBuffers,
    caught_up: Mailbox<()>,
    replica: Replica,
    /// One permit for each record that may wait for the tool host.
    room: Arc<Semaphore>,
    private: PrivateShards,
    unread: UnreadOutput,
}

impl Feed {
    pub(super) fn new(
        host: ToolHandle,
        buffers: SharedBuffers,
        unread: UnreadOutput,
        caught_up: Mailbox<()>,
    ) -> Self {
        Self {
            host,
            buffers,
            caught_up,
            replica: Replica::None,
            room: Arc::new(Semaphore::new(RECORD_QUEUE_COUNT_MAX)),
            private: PrivateShards::new(),
            unread,
        }
    }

    pub(super) const fn is_followed(&self) -> bool {
        !matches!(self.replica, Replica::None)
    }

    pub(super) fn follow(&mut self, authority: &Authority, number: Option<u64>) {
        self.replica = number.map_or(Replica::None, Replica::Current);
        drop(self.buffers.take());
        drop(self.unread.take());
        let Some(wish) = number else { return };
        let state = authority.node().state();
        let (mut snapshot, mut marks) = (state.clone(), authority.node().log().marks());
        for (id, _) in state.private_buffers() {
            snapshot.drop_shard(Shard::Buffer(id));
        }
        marks.retain(|mark| snapshot.applied(mark.shard).is_some());
        self.host.send(ToolHostMessage::Snapshot(SessionSnapshot {
            session: authority.session(),
            wish,
            snapshot,
            marks,
        }));
    }

    pub(super) fn caught_up(&mut self, authority: &Authority) {
        if let Replica::Behind(number) = self.replica {
            self.follow(authority, Some(number));
        }
    }

    pub(super) fn publish(&mut self, authority: &Authority, mut records: Vec<SharedRecord>) {
        // Only a new snapshot can take away a buffer that tools already have.
        let mut must_retract = false;
        for record in &records {
            let is_first = |other: &SharedRecord| {
                other.shard == record.shard && other.entry.seq == Seq::new(1)
            };
            must_retract |= self.private.note(record) && !records.iter().any(is_first);
        }
        let Replica::Current(number) = self.replica else {
            return;
        };
        if must_retract {
            return self.fall_behind(number);
        }

        records.retain(|record| !self.private.contains(record.shard));
        let due = self.unread.pass(records);
        self.send(authority, number, due);
    }

    pub(super) fn send_unread(&mut self, authority: &Authority) {
        if let Replica::Current(number) = self.replica {
            let records = self.unread.take();
            self.send(authority, number, records);
        }
    }

    fn send(&mut self, authority: &Authority, number: u64, records: Vec<SharedRecord>) {
        if records.is_empty() {
            return;
        }
        let room = Arc::clone(&self.room);
        let Ok(permit) = room.try_acquire_many_owned(permits(records.len())) else {
            return self.fall_behind(number);
        };

        self.buffers.offer(authority.node().state(), &records);
        self.host.send(ToolHostMessage::Records(SessionRecords {
            session: authority.session(),
            records: records.into(),
            permit,
        }));
    }

    /// Sends nothing more until the tool host has processed what it has, and then a snapshot.
    fn fall_behind(&mut self, number: u64) {
        self.replica = Replica::Behind(number);
        let (room, caught_up) = (Arc::clone(&self.room), self.caught_up.clone());
        tasks::spawn(async move {
            drop(room.acquire_many(permits(usize::MAX)).await);
            caught_up.post(());
        });
    }
}

fn permits(record_count: usize) -> u32 {
    u32::try_from(record_count.min(RECORD_QUEUE_COUNT_MAX)).expect("the limit is small")
}

#[cfg(test)]
mod tests {
    use apex_replica::model::entry::MetaOp;
    use apex_replica::replica::authority::Output;

    use super::*;
    use crate::channels::terminal_readers::TerminalReaders;
    use crate::session::context::Context;

    #[tokio::test]
    async fn a_tool_host_that_falls_behind_gets_a_snapshot_instead_of_a_gap() {
        let ((host, mut messages), (mailbox, mut signals)) =
            (ToolHandle::new(), Mailbox::channel());
        let unread = UnreadOutput::new(TerminalReaders::default());
        let mut feed = Feed::new(host, SharedBuffers::default(), unread, mailbox);
        let mut ctx = Context::for_test();
        ctx.append_meta(MetaOp::Label("new".into()));
        ctx.settle();
        let Output::Publish { records, .. } = ctx.out.remove(0) else {
            panic!("nothing was published");
        };
        feed.follow(&ctx.authority, Some(7));
        for count in [RECORD_QUEUE_COUNT_MAX, 1, 1] {
            feed.publish(&ctx.authority, vec![records[0].clone(); count]);
        }
        assert_eq!(std::iter::from_fn(|| messages.try_recv().ok()).count(), 2);
        signals.recv().await.unwrap();
        feed.caught_up(&ctx.authority);
        assert!(matches!(messages.try_recv(), Ok(ToolHostMessage::Snapshot(it)) if it.wish == 7));
    }
}
