//! The `status` interface.

use apex_replica::limits::NAME_LEN_MAX;
use apex_replica::protocol::channel::StatusSegment;

use super::panels::check_command;
use crate::runtime::bindings::{Code, Result, check_limit, wit};
use crate::runtime::guest::Guest;

const CHAR_COUNT_MAX: usize = 48;

impl wit::status::Host for Guest {
    fn set_segment(&mut self, directory: String, text: String, command: String) -> Result {
        self.require("status.set-segment")?;
        check_limit(directory.len(), NAME_LEN_MAX, "bytes in a path")?;
        if !directory.starts_with('/') {
            return Err(Code::OutOfRange.error("a segment's directory must be absolute"));
        }
        check_command(&command)?;
        self.segments.set(StatusSegment {
            directory: format!("{}/", directory.trim_end_matches('/')),
            text: text.chars().take(CHAR_COUNT_MAX).collect(),
            command,
        })
    }
}
