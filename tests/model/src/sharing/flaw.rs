//! The planted bugs of the model of sharing.

/// A rule that is broken on purpose.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Flaw {
    /// A typist gets the lease without waiting for the holder to be idle.
    IdleIgnored,
    /// A sharing UI that attaches takes the buffer too.
    AttachTakesAll,
    /// A command is not recorded as activity.
    CommandNotActivity,
    /// Gathering shards for a proposal is not recorded as activity.
    GatherNotActivity,
    /// A second command replaces the one that is waiting.
    CommandReplaced,
    /// A lease whose requester has left goes to the leading UI.
    ReleasedToLeader,
    /// A silent holder is never suspended.
    NeverSuspended,
    /// A holder that misses a transfer's deadline keeps its other leases.
    MissedDeadlineForgiven,
    /// A suspended UI can inherit leases.
    SuspendedHeir,
    /// Leases move to the last typist even if it is suspended.
    SuspendedTypist,
    /// The daemon keeps the leases of a suspended UI that is heard from again.
    NotReturned,
    /// A UI that is heard from again takes leases from other UIs too.
    ReturnedFromAnyone,
    /// Nobody inherits from a UI that detaches.
    NoHeir,
}
