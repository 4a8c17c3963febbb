//! The setting that marks a buffer as private.

use alloc::string::String;

use super::Buffer;
use crate::model::entry::BufferOp;

const KEY: &str = "private";
const VALUE: &str = "yes";

/// Returns the operation that makes a buffer private.
pub(crate) fn marker() -> BufferOp {
    BufferOp::Setting {
        key: KEY.into(),
        value: Some(VALUE.into()),
    }
}

pub(crate) fn is_marker(op: &BufferOp) -> bool {
    matches!(op, BufferOp::Setting { key, value: Some(_) } if key == KEY)
}

impl Buffer {
    /// Returns whether the contents must stay out of the state directory and away from tools.
    #[must_use]
    pub fn is_private(&self) -> bool {
        self.settings.contains_key(KEY)
    }

    /// Returns the placeholder that a checkpoint stores for a private buffer: its kind and name.
    pub(crate) fn redacted(&self) -> Self {
        let mut placeholder = Self::new(self.kind, self.name.clone());
        placeholder.settings.insert(KEY.into(), VALUE.into());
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
