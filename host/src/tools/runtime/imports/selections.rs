//! The `selections` interface.

use crate::tools::runtime::bindings::wit::selections::{Host, Range, SelectionList};
use crate::tools::runtime::bindings::{Code, Result};
use crate::tools::runtime::guest::Guest;

impl Host for Guest {
    fn current(&mut self, _: u64) -> Result<SelectionList> {
        Err(Code::Unsupported.error("not available"))
    }

    fn select(&mut self, _: u64, _: u64, _: Vec<Range>, _: u32) -> Result {
        Err(Code::Unsupported.error("not available"))
    }

    fn run_action(&mut self, _: u64, _: String) -> Result {
        Err(Code::Unsupported.error("not available"))
    }
}
