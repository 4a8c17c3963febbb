//! Notices a sharing UI that is dead or frozen while somebody waits for it.
//!
//! Silence alone costs a UI nothing, so it can go on editing offline. It is suspended, and loses
//! its leases, only after it has kept someone waiting for longer than its link explains. Its next
//! message ends the suspension.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use crate::ids::{AttachmentId, Millis};
use crate::small_map::SmallMap;

#[derive(Debug, Default)]
pub(super) struct Liveness {
    /// When each awaited UI will be suspended.
    deadlines: SmallMap<AttachmentId, Millis>,
    /// The UIs that owe an answer to a ping.
    pinged: BTreeSet<AttachmentId>,
    suspended: BTreeSet<AttachmentId>,
}

impl Liveness {
    /// Notes that a UI has sent a message, or has detached.
    pub(super) fn clear(&mut self, ui: AttachmentId) {
        self.deadlines.remove(&ui);
        self.pinged.remove(&ui);
        self.suspended.remove(&ui);
    }

    pub(super) fn note_ping(&mut self, ui: AttachmentId) {
        self.pinged.insert(ui);
    }

    pub(super) fn is_pinged(&self, ui: AttachmentId) -> bool {
        self.pinged.contains(&ui)
    }

    pub(super) fn is_suspended(&self, ui: AttachmentId) -> bool {
        self.suspended.contains(&ui)
    }

    /// Sets the UIs that somebody is waiting for.
    pub(super) fn set_awaited(
        &mut self,
        now: Millis,
        mut awaited: BTreeSet<AttachmentId>,
        patience_ms: impl Fn(AttachmentId) -> u64,
    ) {
        awaited.extend(&self.pinged);
        self.deadlines.retain(|ui, _| awaited.contains(ui));
        for ui in awaited {
            let latest = now.after(patience_ms(ui));
            let deadline = self.deadlines.get_or_insert_with(ui, || latest);
            *deadline = latest.min(*deadline);
        }
    }

    pub(super) fn next_deadline(&self) -> Option<Millis> {
        self.deadlines.values().copied().min()
    }

    /// Suspends the UIs whose deadline has passed, and returns them.
    pub(super) fn expire(&mut self, now: Millis) -> Vec<AttachmentId> {
        let overdue = self.deadlines.remove_if(|_, at| *at <= now);
        let overdue: Vec<AttachmentId> = overdue.into_iter().map(|(ui, _)| ui).collect();
        self.pinged.retain(|ui| !overdue.contains(ui));
        self.suspended.extend(&overdue);
        overdue
    }
}
