//! Released paths and methods of the command engine. Nothing inside apex uses them.
#![expect(missing_docs, reason = "hidden")]

use crate::exec::Engine;

pub mod rule {
    pub use apex_replica::model::rule::{Action, Rule};

    pub const SETTING_PREFIX: &str = "plumbing.rule.";
}

#[doc(hidden)]
impl Engine {
    #[must_use]
    pub fn is_running(&self, name: &str) -> bool {
        self.runtime.tasks.values().any(|task| task.title == name)
    }
}
