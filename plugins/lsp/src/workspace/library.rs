//! Remembers the server that led to a library file.
//!
//! The record is a setting of the buffer, so it outlives the server, this tool and the daemon.

use std::collections::BTreeMap;

use apex_sdk::identity::own_key;
use apex_sdk::{BufferId, Result, editor};

use crate::server::Server;

const SERVER_KEY: &str = "library-server";
const ROOT_KEY: &str = "library-root";

/// The server of a library file.
#[derive(PartialEq, Eq)]
pub struct Owner {
    pub name: String,
    pub root: String,
}

impl Owner {
    pub fn of(server: &Server) -> Self {
        Self {
            name: server.config.name.clone(),
            root: server.root.clone(),
        }
    }

    /// Reads the record in a buffer's settings.
    pub fn recorded(settings: &BTreeMap<String, String>) -> Option<Self> {
        Some(Self {
            name: settings.get(&own_key("lsp", SERVER_KEY))?.clone(),
            root: settings.get(&own_key("lsp", ROOT_KEY))?.clone(),
        })
    }
}

/// Writes or removes a buffer's record.
pub fn record(buffer: BufferId, owner: Option<&Owner>) -> Result {
    let set = |key, value| editor::set_buffer_setting(buffer, &own_key("lsp", key), value);
    set(ROOT_KEY, owner.map(|it| it.root.as_str()))?;
    set(SERVER_KEY, owner.map(|it| it.name.as_str()))
}
