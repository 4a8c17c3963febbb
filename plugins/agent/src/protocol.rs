//! The messages of the Agent Client Protocol and of `apex mcp`, with only the fields that are used.
//!
//! They are read by the rules of [`runners::lenient`]. The crate agent-client-protocol-schema does
//! not fit, for two reasons:
//!
//! 1. It tolerates bad optional fields, but not bad required ones. One option without a `kind`
//!    would lose a whole request for permission.
//! 2. It lacks `models` and `session/set_model`, which older agents use.

pub mod rpc;

pub mod state;

pub mod updates;

pub mod agent;

pub mod client;

pub mod mcp;

#[cfg(test)]
mod tests;
