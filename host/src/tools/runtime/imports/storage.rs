//! The `storage` interface.

use crate::tools::runtime::bindings::wit::storage::Host;
use crate::tools::runtime::bindings::{Code, Result};
use crate::tools::runtime::guest::Guest;

impl Host for Guest {
    fn load(&mut self, _: Option<String>, _: String) -> Result<Option<Vec<u8>>> {
        Err(Code::Unsupported.error("not available"))
    }

    fn store(&mut self, _: Option<String>, _: String, _: Option<Vec<u8>>) -> Result {
        Err(Code::Unsupported.error("not available"))
    }

    fn keys(&mut self, _: Option<String>, _: String) -> Result<Vec<String>> {
        Err(Code::Unsupported.error("not available"))
    }
}
