//! The `directories` interface.

use crate::tools::runtime::bindings::wit::directories::{Host, Listing};
use crate::tools::runtime::bindings::{Code, Result};
use crate::tools::runtime::guest::Guest;

impl Host for Guest {
    fn read_directory(&mut self, _: String) -> Result<Listing> {
        Err(Code::Unsupported.error("not available"))
    }

    fn watch_directories(&mut self, _: Vec<String>) -> Result<u64> {
        Err(Code::Unsupported.error("not available"))
    }

    fn create_directory(&mut self, _: String) -> Result<u64> {
        Err(Code::Unsupported.error("not available"))
    }

    fn trash(&mut self, _: String) -> Result<u64> {
        Err(Code::Unsupported.error("not available"))
    }
}
