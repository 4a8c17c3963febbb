//! Holds input whose target is unknown.

use std::collections::VecDeque;

use crate::app::workspace::Workspace;
use crate::input::Input;

const INPUT_COUNT_MAX: usize = 1 << 16;

#[derive(Debug, Default)]
pub(crate) struct Gate {
    inputs: VecDeque<Input>,
}

impl Gate {
    pub(crate) const fn inputs(&self) -> &VecDeque<Input> {
        &self.inputs
    }

    pub(crate) fn push_input(&mut self, ws: &mut Workspace, input: Input) {
        if self.inputs.len() >= INPUT_COUNT_MAX {
            return ws.error(&"too many queued keystrokes");
        }
        self.inputs.push_back(input);
    }

    pub(crate) fn pop_input(&mut self) -> Option<Input> {
        self.inputs.pop_front()
    }
}
