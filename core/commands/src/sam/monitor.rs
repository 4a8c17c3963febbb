//! Cancellation, progress and the size limit of a computation that runs on another thread.

use alloc::sync::Arc;
use core::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};

use apex_replica::limits::{EDIT_CHANGE_LEN, EDIT_LEN_MAX};

/// State shared between a computation and its owner, who each have a clone. A computation that is
/// told to stop returns early with an incomplete result, which the owner must discard.
#[derive(Clone, Debug, Default)]
pub(crate) struct Monitor {
    shared: Arc<Shared>,
    poll: Option<fn(u64) -> bool>,
}

#[derive(Debug, Default)]
struct Shared {
    is_cancelled: AtomicBool,
    reserved: AtomicU64,
    percent: AtomicU64,
}

impl Monitor {
    /// Makes this clone pass its progress to `poll`, which returns whether to cancel.
    pub(crate) fn polling(self, poll: fn(u64) -> bool) -> Self {
        Self {
            poll: Some(poll),
            ..self
        }
    }

    pub(crate) fn cancel(&self) {
        self.shared.is_cancelled.store(true, Relaxed);
    }

    pub(crate) fn is_cancelled(&self) -> bool {
        if self.poll.is_some_and(|poll| poll(self.percent())) {
            self.cancel();
        }
        self.shared.is_cancelled.load(Relaxed)
    }

    pub(crate) fn is_over_limit(&self) -> bool {
        self.shared.reserved.load(Relaxed) > EDIT_LEN_MAX
    }

    pub(crate) fn should_stop(&self) -> bool {
        self.is_cancelled() || self.is_over_limit()
    }

    /// Accounts for one change of `len` bytes. Returns whether it may be built.
    pub(crate) fn reserve(&self, len: u64) -> bool {
        let reserved = &self.shared.reserved;
        reserved.fetch_add(len.min(EDIT_LEN_MAX) + EDIT_CHANGE_LEN, Relaxed);
        !self.should_stop()
    }

    pub(crate) fn set_position(&self, position: u64, len: u64) {
        let percent = position * 100 / len.max(1);
        self.shared.percent.store(percent, Relaxed);
    }

    /// Returns how far the computation is through its current buffer.
    pub(crate) fn percent(&self) -> u64 {
        self.shared.percent.load(Relaxed)
    }
}
