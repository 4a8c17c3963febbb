//! Returns freed memory to the operating system.
//!
//! mimalloc does so only during a later allocation, so an idle daemon would keep the tens of
//! megabytes that reading and compiling components used.

use mimalloc as _;

#[expect(unsafe_code, reason = "the mimalloc crate does not wrap this function")]
// SAFETY: this is the signature in mimalloc.h, and any thread may call the function at any time.
unsafe extern "C" {
    safe fn mi_collect(force: bool);
}

/// Releases this thread's unused pages and all free pages. Can take milliseconds.
pub(super) fn release_free_memory() {
    mi_collect(true);
}
