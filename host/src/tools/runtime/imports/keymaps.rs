//! The `keymaps` interface.

use crate::tools::runtime::bindings::wit::keymaps::{Binding, Host, Scope};
use crate::tools::runtime::bindings::{Code, Result};
use crate::tools::runtime::guest::Guest;

impl Host for Guest {
    fn bind(&mut self, _: Scope, _: Vec<Binding>) -> Result {
        Err(Code::Unsupported.error("not available"))
    }

    fn enter_mode(&mut self, _: u64, _: String) -> Result {
        Err(Code::Unsupported.error("not available"))
    }
}
