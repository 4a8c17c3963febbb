//! The changes that protocol 2 has no variant for.
//!
//! They travel as empty annotation layers with reserved names, which only this module knows. Only
//! the daemon may propose them: from any other author they are ordinary layers.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::ids::{AttachmentId, BufferId, SERVER, Version};
use crate::model::proposal::Change;
use crate::model::records::Setting;

const SETTING_PREFIX: &str = "setting:";
const UNLOAD: &str = "unload:";

/// A proposed change as the leader sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Operation<'a> {
    /// Made by [`Change::set`].
    Set(BufferId, Setting),
    /// Made by [`Change::unload`].
    Unload(BufferId),
    /// A change that means what its variant says.
    Plain(&'a Change),
}

impl<'a> Operation<'a> {
    pub(crate) fn decode(author: AttachmentId, change: &'a Change) -> Self {
        let (SERVER, Change::Annotate { buffer, layer, .. }) = (author, change) else {
            return Self::Plain(change);
        };
        match layer.strip_prefix(SETTING_PREFIX) {
            Some(assignment) => {
                let setting = match assignment.split_once('=') {
                    Some((key, value)) => Setting::new(key, Some(value.into())),
                    None => Setting::new(assignment, None),
                };
                Self::Set(*buffer, setting)
            }
            None if layer == UNLOAD => Self::Unload(*buffer),
            None => Self::Plain(change),
        }
    }
}

impl Change {
    /// Returns a change that sets or removes a buffer setting. The key must not contain `=`.
    #[must_use]
    pub fn set(buffer: BufferId, base: Version, Setting { key, value }: Setting) -> Self {
        let layer = match value {
            Some(value) => format!("{SETTING_PREFIX}{key}={value}"),
            None => format!("{SETTING_PREFIX}{key}"),
        };
        empty_layer(buffer, base, layer)
    }

    /// Returns a change that deletes a buffer unless it is shown or modified. Propose it alone.
    #[must_use]
    pub fn unload(buffer: BufferId, base: Version) -> Self {
        empty_layer(buffer, base, UNLOAD.into())
    }
}

const fn empty_layer(buffer: BufferId, base: Version, layer: String) -> Change {
    Change::Annotate {
        buffer,
        base,
        layer,
        spans: Vec::new(),
    }
}
