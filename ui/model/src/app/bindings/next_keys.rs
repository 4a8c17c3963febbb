//! The popup that lists the keys that can continue a sequence.

use crate::view::floating::keys::Hint;

/// Only shows the keys. The keymap reads the next one, before any overlay.
#[derive(Debug)]
pub(crate) struct NextKeys {
    pub(crate) typed: String,
    pub(crate) hints: Vec<Hint>,
}
