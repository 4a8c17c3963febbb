//! Protects binary files, which a stray key would damage unseen, until the user allows edits.

use std::collections::BTreeSet;

use apex_replica::ids::BufferId;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::text::Span;

/// As for git, a file is binary if it has a NUL among this many characters.
const HEAD_COUNT: u64 = 8000;

pub(crate) fn is_binary(buffer: &Buffer) -> bool {
    let head = Span::new(0, HEAD_COUNT.min(buffer.text().len()));
    buffer.kind() == BufferKind::File
        && buffer
            .text()
            .chunks_of(head)
            .any(|chunk| memchr::memchr(0, chunk.as_bytes()).is_some())
}

/// The user's answers.
#[derive(Debug, Default)]
pub(crate) struct Permits {
    editable: BTreeSet<BufferId>,
    /// The buffer whose edit has just been refused.
    pub(crate) refused: Option<BufferId>,
}

impl Permits {
    pub(crate) fn allow(&mut self, id: BufferId) {
        self.editable.insert(id);
    }

    pub(crate) fn protects(&self, id: BufferId, buffer: &Buffer) -> bool {
        !buffer.is_unsaved() && !self.editable.contains(&id) && is_binary(buffer)
    }
}
