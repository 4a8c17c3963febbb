//! What the end-to-end tests stand on: built programs, real sockets, real terminals.
//!
//! 1. Each wait is for bytes or for a state, and none spins. [`PATIENCE`] only bounds how long a
//!    test that fails takes to say so.
//! 2. What a part started ends with it.
//!
//! Read in this order; a module imports only modules above it.

pub mod agent;

mod products;

mod artifacts;

mod cache;

pub mod deadlines;

mod observations;

pub mod processes;

pub mod home;

pub mod servers;

pub mod running;

pub mod signals;

pub mod disk;

mod skipped;

pub mod ordinary;

pub mod archives;

pub mod screen;

pub mod peer;

pub mod history;

mod barrier;

pub mod pty;

pub mod proxy;

pub mod sshd;

mod editor;

pub use editor::Editor;
pub use home::{Ended, Home, PATIENCE};
pub use peer::{Peer, Raw};
pub use proxy::{Proxy, Way};
pub use pty::Pty;
pub use skipped::skip;

/// Returns whether the current test must be left to this part of a long run, and reports it if so.
#[must_use]
pub fn is_left_to_long(part: &str) -> bool {
    let is_left = of_run((true, false));
    if is_left {
        skip(&format!("`cargo xtask test --long {part}` runs it"));
    }
    is_left
}

/// Returns the first of a pair, or in a long run (`APEX_LONG`) the second.
#[must_use]
pub fn of_run<T>((short, long): (T, T)) -> T {
    let is_long = std::env::var_os("APEX_LONG").is_some_and(|long| !long.is_empty());
    if is_long { long } else { short }
}
