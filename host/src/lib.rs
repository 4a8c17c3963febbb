//! The daemon of apex: sessions, files, commands and tools behind one socket.
//!
//! This crate gives the public paths. The code is in `daemon/` and `tools/`, which build apart.

pub use apex_daemon::{
    channels, clock, config, durations, logging, process, server, session, storage, systemd,
    terminal,
};
#[cfg(not(apex_without_compat))]
#[doc(hidden)]
pub use apex_daemon::{daemon, desk, diary, disk, files, journal, link, outlet, registry, seam};

/// The tool host: WebAssembly components that follow sessions and propose changes.
pub mod tools {
    pub use apex_tool_host::*;
}
