//! The functions that `ui/web/page/module.ts` provides.
#![expect(unsafe_code, reason = "declaring an import is unsafe")]

use apex_replica::ids::Millis;

// SAFETY: the page implements these signatures, and writes to no memory in them.
#[link(wasm_import_module = "page")]
unsafe extern "C" {
    safe fn now_ms() -> u64;
    safe fn poll_job(percent: u32) -> u32;
    safe fn on_panic(message: *const u8, len: usize);
}

/// Reads the monotonic clock.
pub(crate) fn now() -> Millis {
    Millis::new(now_ms())
}

/// Reports a job's progress, and returns whether the user has cancelled it.
pub(crate) fn is_cancelled(percent: u64) -> bool {
    poll_job(u32::try_from(percent).unwrap_or(u32::MAX)) != 0
}

/// Passes on the message of a panic, before the module traps.
pub(crate) fn report_panic(message: &str) {
    on_panic(message.as_ptr(), message.len());
}
