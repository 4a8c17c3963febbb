//! The `panels` interface.

use crate::tools::runtime::bindings::wit::panels::{Host, Panel, Row};
use crate::tools::runtime::bindings::{Code, Result};
use crate::tools::runtime::guest::Guest;

impl Host for Guest {
    fn show(&mut self, _: Panel, _: Vec<Row>, _: Option<String>, _: Option<u64>) -> Result {
        Err(Code::Unsupported.error("not available"))
    }

    fn update(&mut self, _: String, _: Vec<Row>, _: Option<String>) -> Result {
        Err(Code::Unsupported.error("not available"))
    }

    fn close(&mut self, _: String) -> Result {
        Err(Code::Unsupported.error("not available"))
    }

    fn window_of(&mut self, _: String) -> Option<u64> {
        None
    }

    fn row_of(&mut self, _: u64) -> Option<String> {
        None
    }

    fn on_gutter_click(&mut self, _: String) -> Result {
        Err(Code::Unsupported.error("not available"))
    }
}
