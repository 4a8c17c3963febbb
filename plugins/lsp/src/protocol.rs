//! The wire format of LSP 3.17. Nothing here calls the host.

mod repair;

pub mod capabilities;
pub mod message;
pub mod renames;
pub mod types;
pub mod uri;
pub mod watchers;

pub use repair::END;
