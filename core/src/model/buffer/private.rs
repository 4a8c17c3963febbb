//! The setting that marks a buffer as private.

use alloc::string::String;

use super::Buffer;
use crate::model::entry::BufferOp;
use crate::model::records::PRIVATE;

const VALUE: &str = "yes";

/// Returns the operation that makes a buffer private.
pub(crate) fn marker() -> BufferOp {
    PRIVATE.set(VALUE).into()
}

pub(crate) fn is_marker(op: &BufferOp) -> bool {
    matches!(op, BufferOp::Setting { key, value: Some(_) } if key == PRIVATE.key())
}

impl Buffer {
    /// Returns whether the contents must stay out of the state directory and away from tools.
    #[must_use]
    pub fn is_private(&self) -> bool {
        PRIVATE.get(self).is_some()
    }

    /// Returns the placeholder that a checkpoint stores for a private buffer: its kind and name.
    pub(crate) fn redacted(&self) -> Self {
        let mut placeholder = Self::new(self.kind, self.name.clone());
        placeholder.settings.extend([PRIVATE.entry(VALUE)]);
        placeholder
    }

    /// Returns the operations that give another buffer the same settings.
    pub(crate) fn setting_ops(&self) -> impl Iterator<Item = BufferOp> {
        self.settings.iter().map(|(key, value)| BufferOp::Setting {
            key: key.clone(),
            value: Some(String::clone(value)),
        })
    }
}
