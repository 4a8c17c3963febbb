//! The setting that marks a buffer as private, and copies of buffers that leave something out.

use alloc::string::String;

use super::{Buffer, View};
use crate::ids::ViewId;
use crate::model::entry::{BufferKind, BufferOp};
use crate::model::records::{FIXED, PRIVATE};

const VALUE: &str = "yes";
/// The name that viewers see in place of a private buffer's.
const WITHHELD_NAME: &str = "+Private";

/// Returns the operation that makes a buffer private.
pub(crate) fn marker() -> BufferOp {
    PRIVATE.set(VALUE).into()
}

pub(crate) fn is_marker(op: &BufferOp) -> bool {
    matches!(op, BufferOp::Setting { key, value: Some(_) } if key == PRIVATE.key())
}

/// Returns whether an operation is the last one of its buffer that is journaled.
pub(crate) fn ends_journaling(op: &BufferOp) -> bool {
    is_marker(op) || matches!(op, BufferOp::Setting { key, value: Some(_) } if key == FIXED.key())
}

impl Buffer {
    /// Returns whether the text is read-only.
    pub fn is_fixed(&self) -> bool {
        FIXED.get(self).is_some()
    }

    /// Returns whether the contents are not journaled, so that a restart closes the buffer.
    pub(crate) fn is_transient(&self) -> bool {
        self.is_private() || self.is_fixed()
    }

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

    /// Returns the placeholder that a viewer gets for a private buffer or its tag.
    pub(crate) fn withheld(is_tag: bool, views: impl Iterator<Item = ViewId>) -> Self {
        let (kind, name, text) = if is_tag {
            let text = alloc::format!("{WITHHELD_NAME} Del Snarf |");
            (BufferKind::Tag, "", text)
        } else {
            let text = "This window is private.\n".into();
            (BufferKind::Scratch, WITHHELD_NAME, text)
        };
        let mut placeholder = Self::new(kind, name.into());
        placeholder.load(&text);
        placeholder.views = views.map(|view| (view, View::default())).collect();
        placeholder
    }

    /// Returns a copy with only some settings.
    pub(crate) fn for_viewers(&self, is_shown: impl Fn(&str) -> bool) -> Self {
        let mut copy = self.clone();
        copy.settings.retain(|key, _| is_shown(key));
        copy
    }

    /// Returns the operations that give another buffer the same settings.
    pub(crate) fn setting_ops(&self) -> impl Iterator<Item = BufferOp> {
        self.settings.iter().map(|(key, value)| BufferOp::Setting {
            key: key.clone(),
            value: Some(String::clone(value)),
        })
    }
}
