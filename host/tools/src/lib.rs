//! The tool host: WebAssembly components that follow sessions and propose changes.
//!
//! What it is not: a part of the daemon that anybody waits for. Its guests run on threads of their
//! own, it speaks to sessions as any other peer does, and whatever a tool does is an outcome of
//! that tool.
//!
//! Read in this order; a module imports only modules above it.

#[cfg(test)]
#[path = "../../daemon/src/storage/disk/testing.rs"]
#[expect(dead_code, reason = "only the daemon uses the assertions")]
mod testing;

pub mod limits;

mod interface;

pub mod log;

mod hash;

pub mod permissions;

pub mod packages;

pub mod runtime;

pub use self::runtime::ToolHost;
