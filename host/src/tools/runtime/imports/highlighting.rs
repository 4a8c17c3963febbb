//! The `highlighting` interface.

use crate::tools::runtime::bindings::wit::highlighting::Host;
use crate::tools::runtime::bindings::{Code, Result};
use crate::tools::runtime::guest::Guest;

impl Host for Guest {
    fn provide_highlighting(&mut self) -> Result {
        Err(Code::Unsupported.error("not available"))
    }
}
