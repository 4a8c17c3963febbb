//! Transcripts: the buffers in which `apex win` runs a program.
//!
//! Only the text after the program's output is input. Typing and cursors must therefore end up
//! after output that arrives at their position, whereas elsewhere they stay before others' text.

use super::State;
use crate::ids::BufferId;
use crate::model::entry::BufferKind;
use crate::model::plumb;

impl State {
    pub(crate) fn is_transcript(&self, id: BufferId) -> bool {
        self.buffer(id)
            .is_some_and(|it| it.kind() == BufferKind::Scratch)
            && self
                .windows_of(id)
                .any(|it| plumb::win_in(self.meta(), it).is_some())
    }
}
