//! The messages of the Debug Adapter Protocol, with only the fields that this tool uses.
//!
//! The crates dap-types, dapts and emmy_dap_types reject a whole message if a required field is
//! missing or any field has the wrong type. Adapters do not all follow the specification, so these
//! types are read by the rules of [`runners::lenient`].

pub mod requests;

pub mod responses;

pub mod events;

pub mod envelope;

#[cfg(test)]
mod tests;
