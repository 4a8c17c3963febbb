//! The `services` interface.

use crate::tools::runtime::bindings::wit::services::Host;
use crate::tools::runtime::bindings::{Code, Result};
use crate::tools::runtime::guest::Guest;

impl Host for Guest {
    fn provide(&mut self, _: String) -> Result {
        Err(Code::Unsupported.error("not available"))
    }

    fn call(&mut self, _: String, _: Option<u64>, _: String, _: u32) -> Result<u64> {
        Err(Code::Unsupported.error("not available"))
    }
}
