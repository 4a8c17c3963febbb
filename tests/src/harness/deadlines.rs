//! Lengthens the programs' deadlines, so that only a test of a deadline sees one expire.

use std::cell::Cell;

pub use apex_core::timeouts::Deadline;
use apex_core::timeouts::Timeouts;

thread_local! {
    static FOR_NEW_HOMES: Cell<Timeouts> = const { Cell::new(Timeouts::scaled(20)) };
}

/// Gives every deadline its real length in this thread's later homes, as a benchmark needs.
pub fn use_real() {
    FOR_NEW_HOMES.set(Timeouts::REAL);
}

/// Gives one deadline its real length in every home that `create` makes, also inside a fixture.
pub fn with_real<T>(deadline: Deadline, create: impl FnOnce() -> T) -> T {
    with_factor(deadline, 1, create)
}

/// Like [`with_real`], for a test that must both meet a deadline and outlast it.
pub fn with_factor<T>(deadline: Deadline, factor: u8, create: impl FnOnce() -> T) -> T {
    let before = for_new_homes();
    FOR_NEW_HOMES.set(before.with(deadline, factor));
    let created = create();
    FOR_NEW_HOMES.set(before);
    created
}

pub(super) fn for_new_homes() -> Timeouts {
    FOR_NEW_HOMES.get()
}
