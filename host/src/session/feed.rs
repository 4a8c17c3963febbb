//! The tool host's replica of a session: its snapshot, then its records, bounded in number, while
//! the tool host wishes for them. Private buffers are left out of both.

use std::collections::BTreeMap;
use std::sync::Arc;

use apex_core::ids::{Seq, SessionId, Shard};
use apex_core::log::SharedRecord;
use apex_core::replica::authority::Authority;
use apex_core::replica::private::PrivateShards;
use tokio::sync::{Semaphore, watch};

use super::Wake;
use crate::channel::Channel;
use crate::seam::{
    Grants, RECORD_QUEUE_COUNT_MAX, SessionLink, SessionOpened, SessionRecords, SessionSnapshot,
    ToolHandle, ToolHostMessage, Wish,
};

/// What a session sends to the tool host.
#[derive(Debug)]
pub(super) struct Feed {
    id: SessionId,
    tools: ToolHandle,
    // It also keeps `wished` open.
    link: SessionLink,
    wished: watch::Receiver<Wish>,
    grants: watch::Receiver<Grants>,
    /// The wish that is being served.
    wish: Wish,
    /// One permit for each record that may wait.
    room: Arc<Semaphore>,
    is_behind: bool,
    private: PrivateShards,
}

/// All permits at once.
const ALL: u32 = {
    assert!(RECORD_QUEUE_COUNT_MAX <= u32::MAX as usize);
    #[expect(clippy::cast_possible_truncation, reason = "asserted above")]
    let all = RECORD_QUEUE_COUNT_MAX as u32;
    all
};

impl Feed {
    pub(super) fn new(
        id: SessionId,
        tools: ToolHandle,
        (link, wished): (SessionLink, watch::Receiver<Wish>),
    ) -> Self {
        let room = Arc::new(Semaphore::new(RECORD_QUEUE_COUNT_MAX));
        let mut grants = tools.grants().subscribe();
        // What was said before this session began is news to it.
        grants.mark_changed();
        Self {
            id,
            tools,
            link,
            wished,
            grants,
            wish: None,
            room,
            is_behind: false,
            private: PrivateShards::new(),
        }
    }

    pub(super) const fn channel(&self) -> &Channel {
        &self.link.channel
    }

    /// Tells the tool host that the session is there.
    pub(super) fn announce(&self) {
        self.tools
            .send(ToolHostMessage::SessionOpened(SessionOpened {
                session: self.id,
                link: self.link.clone(),
            }));
    }

    /// Waits until the tool host wishes for something else, or a tool host that fell behind has
    /// taken everything that waits.
    pub(super) async fn wake(&mut self) -> Wake {
        let is_behind = self.is_behind;
        let room = self.room.clone();
        tokio::select! {
            // The sender is in `link`, so this does not fail.
            _ = self.wished.changed() => Wake::FeedWish,
            // Nor does this: the sender is in `tools`.
            _ = self.grants.changed() => Wake::Grants,
            _ = room.acquire_many(ALL), if is_behind => Wake::FeedRoom,
        }
    }

    /// Returns what tools ask the user for.
    pub(super) fn grants(&mut self) -> Grants {
        self.grants.borrow_and_update().clone()
    }

    /// Returns the settings that hold the default keys of tools.
    pub(super) fn keys(&self) -> BTreeMap<String, String> {
        self.tools.keys.borrow().clone()
    }

    /// Serves the newest wish.
    pub(super) fn serve(&mut self, authority: &Authority) {
        self.wish = *self.wished.borrow_and_update();
        self.is_behind = false;
        self.open(authority);
    }

    /// Sends the whole state, if it is wished for.
    pub(super) fn open(&mut self, authority: &Authority) {
        let Some(wish) = self.wish else { return };
        self.is_behind = false;
        let state = authority.node().state();
        let (mut snapshot, mut marks) = (state.clone(), authority.node().log().marks());
        for (id, _) in state.private_buffers() {
            snapshot.drop_shard(Shard::Buffer(id));
        }
        marks.retain(|mark| snapshot.applied(mark.shard).is_some());
        self.tools.send(ToolHostMessage::Snapshot(SessionSnapshot {
            session: self.id,
            wish,
            snapshot,
            marks,
        }));
    }

    /// Returns whether the tool host follows the session.
    pub(super) const fn is_followed(&self) -> bool {
        self.wish.is_some()
    }

    /// Sends records, or forgets them when too many wait.
    pub(super) fn publish(&mut self, mut records: Vec<SharedRecord>) {
        for record in &records {
            if self.private.note(record) && self.wish.is_some() {
                let is_first = |other: &SharedRecord| {
                    other.shard == record.shard && other.entry.seq == Seq::new(1)
                };
                // Only a new snapshot takes away a buffer that tools already know.
                self.is_behind |= !records.iter().any(is_first);
            }
        }
        records.retain(|record| !self.private.contains(record.shard));
        if self.wish.is_none() || self.is_behind || records.is_empty() {
            return;
        }
        let count = u32::try_from(records.len()).unwrap_or(ALL).min(ALL);
        match self.room.clone().try_acquire_many_owned(count) {
            Ok(permit) => self.tools.send(ToolHostMessage::Records(SessionRecords {
                session: self.id,
                records: records.into(),
                permit,
            })),
            Err(_) => self.is_behind = true,
        }
    }

    pub(super) fn close(&self) {
        self.tools
            .send(ToolHostMessage::SessionClosed { session: self.id });
    }
}
