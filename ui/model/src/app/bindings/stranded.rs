//! The F keys of tools that have stopped while one of their panels is open.
//!
//! The screen still suggests that F5 continues a program, so it must not execute the word at the
//! cursor. A tool that gives its keys back publishes an empty keymap, which tells the cases apart.

use std::collections::BTreeMap;

use apex_replica::model::state::State;

use crate::input::key::{Code, Key};
use crate::input::keymap::Layer;

/// The keymaps for every window, by the name of their tool.
pub(super) type Layers = BTreeMap<String, Layer>;

#[derive(Debug, Default)]
pub(super) struct StrandedKeys {
    running: Layers,
    stopped: Layers,
}

impl StrandedKeys {
    pub(super) fn update(&mut self, running: Layers) {
        self.stopped.append(&mut self.running);
        self.stopped.retain(|tool, _| !running.contains_key(tool));
        self.running = running;
    }

    /// Releases the keys of the tools whose panels are all closed.
    pub(super) fn release(&mut self, state: &State) {
        self.stopped.retain(|tool, _| {
            let mut docks = state.buffers().filter_map(|(id, _)| state.dock(id));
            docks.any(|dock| dock.tool == tool)
        });
    }

    /// Returns the stopped tool that had bound a key.
    pub(super) fn owner(&self, key: Key) -> Option<&str> {
        if !matches!(key.code, Code::F(_)) {
            return None;
        }
        let mut all = self.stopped.iter();
        let (tool, _) = all.find(|(_, layer)| layer.lookup(&[key.canonical()]).is_some())?;
        Some(tool)
    }
}
