//! How to start an adapter, and what to ask of it.

use apex_sdk::program::Program;
use serde_json::Value;

use super::adapters::Adapter;
use super::configuration::Configuration;

pub struct Plan {
    /// A short name for the user.
    pub name: String,
    pub adapter_id: String,
    pub command: Vec<String>,
    pub directory: String,
    pub environment: Vec<(String, String)>,
    pub transport: Transport,
    pub is_attach: bool,
    /// The arguments of `launch` or `attach`.
    pub arguments: Value,
    pub warnings: Vec<String>,
    /// The process of a terminal that is already open for the program. The debugger kills it.
    pub terminal: Option<u64>,
}

pub enum Transport {
    Stdio,
    /// The adapter listens on this port. A program that it launches inherits its terminal.
    Port(u16),
}

impl Plan {
    /// Adds the adapter's own options to `arguments`, and leaves out those that are null.
    pub(super) fn new(
        adapter: &str,
        command: Program,
        mut arguments: Value,
        mut configuration: Configuration,
    ) -> Self {
        if let Some(arguments) = arguments.as_object_mut() {
            arguments.extend(configuration.take_all(&Adapter::named(adapter).options));
            arguments.retain(|_, value| !value.is_null());
        }
        Self {
            name: configuration.name.clone(),
            adapter_id: adapter.into(),
            command: command.words,
            directory: command.directory,
            environment: command.environment,
            transport: Transport::Stdio,
            is_attach: configuration.is_attach,
            arguments,
            warnings: configuration.finish(adapter),
            terminal: None,
        }
    }
}
