//! The released items of `tools::limits`.

/// The time limit for finding the differences of a `replace`, in milliseconds.
pub const DIFF_MS: u64 = apex_daemon::diff::TIME_MS_MAX;
/// No longer enforced. Only the kernel limits how many paths are watched.
pub const WATCHED_DIR_COUNT_MAX: usize = 1024;
