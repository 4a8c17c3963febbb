//! Released methods of the command engine.

use crate::exec::Engine;

#[doc(hidden)]
impl Engine {
    #[must_use]
    pub fn is_running(&self, name: &str) -> bool {
        self.runtime.tasks.values().any(|task| task.title == name)
    }
}
