//! How to start an adapter, and what to ask of it.

use std::hash::{BuildHasher, RandomState};

use apex_sdk::Result;
use apex_sdk::program::Program;
use runners::Debugging;
use serde::Serialize;
use serde_json::{Value, json};

use super::adapters::Adapter;
use super::configuration::Configuration;
use super::socket::{self, Socket};
use super::workspace::Workspace;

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
    /// Whether the adapter runs in a terminal, which its program inherits.
    pub needs_terminal: bool,
    pub terminal: Option<IdleTerminal>,
    /// How to stop at a failure, if the program is a test.
    pub test: Option<Debugging>,
}

pub enum Transport {
    Stdio,
    /// The adapter listens on this port.
    Port(u16),
    /// The adapter listens on this socket.
    Socket(Socket),
    /// The command passes its input and output on to an adapter elsewhere.
    Relay,
}

/// A terminal that is already open for the program.
pub struct IdleTerminal {
    /// The debugger kills it.
    pub process: u64,
    /// Takes the program's exit code as a further argument, and has the terminal end with that.
    pub ender: Program,
}

impl Plan {
    /// Adds the adapter's own options to `arguments`, and leaves out those that are null.
    pub(super) fn new(
        adapter: &Adapter,
        command: Program,
        arguments: impl Serialize,
        mut configuration: Configuration,
    ) -> Self {
        let mut arguments = json!(arguments);
        if let Some(arguments) = arguments.as_object_mut() {
            arguments.extend(configuration.take_options(adapter));
            arguments.retain(|_, value| !value.is_null());
        }
        // The system gives outgoing connections higher ports than these.
        let port = 12_000 + (RandomState::new().hash_one(()) % 20_000) as u16;
        let listens = command.words.iter().any(|it| it.contains("{port}"));
        let words = command.words.iter();
        Self {
            name: configuration.name.clone(),
            adapter_id: adapter.name.clone(),
            command: Vec::from_iter(words.map(|it| it.replace("{port}", &port.to_string()))),
            directory: command.directory,
            environment: command.environment,
            transport: match listens {
                true => Transport::Port(port),
                false => Transport::Stdio,
            },
            is_attach: configuration.is_attach,
            // One that attaches must be on pipes, to have time to detach if the tool crashes.
            needs_terminal: adapter.terminal && listens && !configuration.is_attach,
            arguments,
            warnings: configuration.finish(&adapter.name),
            terminal: None,
            test: None,
        }
    }

    /// Gives the adapter a socket, if its command asks for one.
    pub(super) async fn provide_socket(&mut self, workspace: &Workspace<'_>) -> Result {
        let has_placeholder = |word: &String| word.contains(socket::PLACEHOLDER);
        if !self.command.iter().any(has_placeholder) {
            return Ok(());
        }

        let socket = Socket::create(workspace).await?;
        for word in &mut self.command {
            *word = word.replace(socket::PLACEHOLDER, &socket.path());
        }
        self.transport = Transport::Socket(socket);
        Ok(())
    }
}
