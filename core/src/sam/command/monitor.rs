//! Cancellation, progress and the size limit of a computation that runs on another thread.

use core::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};

use crate::limits::{EDIT_CHANGE_LEN, EDIT_LEN_MAX};

/// State shared between a computation and its owner. A computation that is told to stop returns
/// early with an incomplete result, which the owner must discard.
#[derive(Debug, Default)]
pub(crate) struct Monitor {
    is_cancelled: AtomicBool,
    reserved: AtomicU64,
    percent: AtomicU64,
}

impl Monitor {
    pub(crate) fn cancel(&self) {
        self.is_cancelled.store(true, Relaxed);
    }

    pub(crate) fn is_over_limit(&self) -> bool {
        self.reserved.load(Relaxed) > EDIT_LEN_MAX
    }

    pub(crate) fn should_stop(&self) -> bool {
        self.is_cancelled.load(Relaxed) || self.is_over_limit()
    }

    /// Accounts for one change of `len` bytes. Returns whether it may be built.
    pub(crate) fn reserve(&self, len: u64) -> bool {
        self.reserved
            .fetch_add(len.min(EDIT_LEN_MAX) + EDIT_CHANGE_LEN, Relaxed);
        !self.should_stop()
    }

    pub(crate) fn set_position(&self, position: u64, len: u64) {
        self.percent.store(position * 100 / len.max(1), Relaxed);
    }

    /// Returns how far the computation is through its current buffer.
    pub(crate) fn percent(&self) -> u64 {
        self.percent.load(Relaxed)
    }
}
