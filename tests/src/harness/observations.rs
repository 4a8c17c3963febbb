//! Counts how often a test has learned something from the daemon, which a UI may not know yet.

use std::cell::Cell;

thread_local! {
    static COUNT: Cell<u64> = const { Cell::new(0) };
}

pub(super) fn record() {
    COUNT.set(count() + 1);
}

pub(super) fn count() -> u64 {
    COUNT.get()
}
