//! Known bugs that can be switched on, one at a time, to see whether the simulator finds them.
//!
//! Only under the feature `canaries`, which no program has: without it the question is a constant,
//! and nothing of this is left.

/// A known bug.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub enum Canary {
    /// The authority does not compare epochs.
    EpochNotCompared = 1,
    /// The authority acknowledges what it has not appended yet.
    AckedEarly,
    /// A leader applies a proposal again that is said again.
    DedupeSkipped,
    /// The authority drops entries before all have them.
    CompactedPastReader,
    /// A client drops entries that were not acknowledged.
    CompactedPastAck,
    /// A client counts its ids from the start after a fresh snapshot.
    CounterReused,
    /// The metalog is published last.
    MetaLast,
    /// The hash depends on where the state lies, as one over a map without order would.
    HashByAddress,
    /// Edits do not move selections.
    ViewsStay,
    /// What a displaced leader typed is dropped.
    TailDropped,
    /// A new holder gets the old fence.
    EpochKept,
    /// An edit of an older version is applied where it was computed.
    StaleApplied,
    /// Undo takes the step on top, whichever that is.
    UndoOfOthers,
    /// A client holds what it shipped to be on its way, also after it was refused.
    ShippedKept,
    /// Who watches leads.
    WatcherLeads,
    /// A file is written under any fence.
    PutUnfenced,
    /// The outcome of a proposal is not passed on.
    AnswerForgotten,
    /// A tool leads without the right to.
    ToolUnasked,
    /// What a party owned stays when it leaves.
    ForgetSkipped,
    /// What a party led stays its own when it leaves.
    HeldByGone,
    /// The authority says that an append is written before it is.
    AckedUnwritten,
    /// An author hears of its proposal before that is synced.
    ToldUnsynced,
    /// A client drops entries that a loss of power may take.
    CompactedUnsynced,
    /// The next run of the daemon drops the last thing that was kept.
    KeptDropped,
    /// The next run of the daemon knows of no epochs but those in the log.
    EpochsForgotten,
    /// The next run of the daemon knows of no ids but those in the log.
    IdsForgotten,
    /// The next run of the daemon goes on under the old fences.
    FencesKept,
    /// The journal does not sync the names of its files.
    NamesUnsynced,
    /// The next run of the daemon goes on behind what was torn off.
    TornFollowed,
    /// The next run of the daemon takes what an old disk made of an item for that item.
    DamageTaken,
    /// A position in retracted text does not return to it.
    NeverHidden,
    /// The next step starts where a proposed one started, not where it ended.
    CursorStays,
    /// A lease moves to a typist although its holder is active.
    IdleIgnored,
    /// A lease never moves to a typist.
    TypistIgnored,
    /// A silent holder is not suspended when a UI waits for it.
    NeverSuspended,
    /// A transfer waits twice as long as it may.
    DeadlineDoubled,
    /// One conflict keeps all of a draft out of its buffer.
    AllOrNothing,
    /// A merge leaves out the hunks that only delete.
    DeletionsLost,
    /// Edits that arrived just before their author's attachment expired are applied again.
    ArrivalIgnored,
}

impl Canary {
    /// Every known bug.
    pub const ALL: &[Self] = &[
        Self::EpochNotCompared,
        Self::AckedEarly,
        Self::DedupeSkipped,
        Self::CompactedPastReader,
        Self::CompactedPastAck,
        Self::CounterReused,
        Self::MetaLast,
        Self::HashByAddress,
        Self::ViewsStay,
        Self::TailDropped,
        Self::EpochKept,
        Self::StaleApplied,
        Self::UndoOfOthers,
        Self::ShippedKept,
        Self::WatcherLeads,
        Self::PutUnfenced,
        Self::AnswerForgotten,
        Self::ToolUnasked,
        Self::ForgetSkipped,
        Self::HeldByGone,
        Self::AckedUnwritten,
        Self::ToldUnsynced,
        Self::CompactedUnsynced,
        Self::KeptDropped,
        Self::EpochsForgotten,
        Self::IdsForgotten,
        Self::FencesKept,
        Self::NamesUnsynced,
        Self::TornFollowed,
        Self::DamageTaken,
        Self::NeverHidden,
        Self::CursorStays,
        Self::IdleIgnored,
        Self::TypistIgnored,
        Self::NeverSuspended,
        Self::DeadlineDoubled,
        Self::AllOrNothing,
        Self::DeletionsLost,
        Self::ArrivalIgnored,
    ];
}

/// Returns whether a bug is switched on.
#[cfg(not(feature = "canaries"))]
#[inline]
pub(crate) const fn is_on(_: Canary) -> bool {
    false
}

#[cfg(feature = "canaries")]
static ON: core::sync::atomic::AtomicU8 = core::sync::atomic::AtomicU8::new(0);

/// Returns whether a bug is switched on.
#[cfg(feature = "canaries")]
pub(crate) fn is_on(canary: Canary) -> bool {
    ON.load(core::sync::atomic::Ordering::Relaxed) == canary as u8
}

/// Switches a bug on, and all others off; for the whole process.
#[cfg(feature = "canaries")]
pub fn switch(canary: Option<Canary>) {
    let raw = canary.map_or(0, |canary| canary as u8);
    ON.store(raw, core::sync::atomic::Ordering::Relaxed);
}
