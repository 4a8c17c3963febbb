//! The `http` interface.

use crate::tools::runtime::bindings::wit::http::{Host, HttpRequest};
use crate::tools::runtime::bindings::{Code, Result};
use crate::tools::runtime::guest::Guest;

impl Host for Guest {
    fn fetch(&mut self, _: HttpRequest) -> Result<u64> {
        Err(Code::Unsupported.error("not available"))
    }
}
