//! Saving a file that the user may not write.

use alloc::string::String;

use serde::{Deserialize, Serialize};

use crate::bytes::Bytes;
use crate::ids::{BufferId, Version};

/// The longest password, in bytes.
pub const PASSWORD_LEN_MAX: usize = 1023;

/// A save through `sudo`. The user's consent covers only this text and this path.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SudoSave {
    pub buffer: BufferId,
    pub version: Version,
    pub path: String,
    pub is_forced: bool,
    /// Empty to try without one. `Debug` does not show it.
    pub password: Bytes,
}
