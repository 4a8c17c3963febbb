//! Finds the new files that an operation may have moved into the project. The project may have the
//! only copy of those, so they are never deleted.

use super::differences::Difference;
use crate::model::operation::Record;
use crate::model::paths::PathSet;

/// File times come from a coarse clock, which can be this far behind.
const CLOCK_LAG_MS: u64 = 20;

/// A directory stands for everything in it.
pub(crate) fn find(operation: &Record, changes: &[Difference<'_>]) -> PathSet {
    let started_ms = operation.time_ms.saturating_sub(CLOCK_LAG_MS);
    let is_earlier = |ns: i64| ns != 0 && ns / 1_000_000 < started_ms.cast_signed();

    let mut arrivals = PathSet::default();
    for change in changes {
        let [None, Some(new)] = change.entries else {
            continue;
        };

        // A move from another file system makes a new file, with the old contents' time.
        let may_be_moved = is_earlier(new.stamp.born_ns)
            || is_earlier(new.stamp.modified_ns) && !operation.details.cannot_move;
        let name = &change.names[1];
        if may_be_moved && !change.is_from_project && !arrivals.covers(name) {
            arrivals.0.insert(name.clone());
        }
    }
    arrivals
}
