//! The values in the ledger with which a daemon hands a terminal to its successor.

use serde::{Deserialize, Serialize};

/// A place in one client's input to one terminal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Position {
    /// A random number that the client chose.
    pub stream: u64,
    /// The number of earlier bytes in the stream.
    pub offset: u64,
}
