//! The CPU time of whole families of processes, including the members that have exited.
//!
//! The system adds a process's time to its parent's account when the parent waits for it. So the
//! sum over the living members, each with that account, misses only one that has detached itself.

use std::mem::MaybeUninit;

use crate::bench::processes::{children, children_cpu_ms, reaped_cpu_ms};

/// The kind of Linux's CPU clocks that counts time on a processor in nanoseconds.
const SCHEDULER_CLOCK: u32 = 2;

/// Returns some processes and all their living descendants.
pub(super) fn family(ancestors: &[u32]) -> Vec<u32> {
    let mut members = ancestors.to_vec();
    let mut index = 0;
    while let Some(&member) = members.get(index) {
        members.extend(children(member));
        index += 1;
    }
    members
}

/// Returns the milliseconds of these processes and of the children that they have waited for.
pub(super) fn total_ms(members: &[u32]) -> f64 {
    let of_member = |pid| Some(own_ms(pid)? + reaped_cpu_ms(pid).ok()?);
    members.iter().copied().filter_map(of_member).sum()
}

/// Reads a process's CPU clock. The files in `/proc` either leave out the threads that have exited
/// or count in steps of 10 ms, which is more than a peer needs for several keys.
#[expect(unsafe_code, reason = "rustix cannot name another process's clock")]
fn own_ms(pid: u32) -> Option<f64> {
    // This is `clock_getcpuclockid`, with which the crate would not compile for macOS.
    let clock = (!pid << 3) | SCHEDULER_CLOCK;
    let clock = libc::clockid_t::from_ne_bytes(clock.to_ne_bytes());

    let mut time = MaybeUninit::uninit();
    // SAFETY: The pointer is valid for writing, and a call that succeeds has filled it.
    let time = unsafe {
        if libc::clock_gettime(clock, time.as_mut_ptr()) != 0 {
            return None;
        }
        time.assume_init()
    };
    Some(time.tv_sec as f64 * 1e3 + time.tv_nsec as f64 / 1e6)
}

/// Returns the milliseconds of the programs that `run` starts and waits for.
pub(super) fn of_programs<E>(run: impl FnOnce() -> Result<(), E>) -> Result<f64, E> {
    let before = children_cpu_ms();
    run()?;
    Ok(children_cpu_ms() - before)
}
