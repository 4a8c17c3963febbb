//! How a proposal carries the request to dock a panel.

use alloc::string::String;

use serde::{Deserialize, Serialize};

use super::panel::{Dock, Docking};
use super::records::Codec as _;

/// A [`Docking`] in a proposal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DockOrder {
    name: String,
    /// The value of the panel's record.
    dock: String,
    current: Option<u64>,
    takes_focus: bool,
}

impl DockOrder {
    /// Returns `None` if the record's value is invalid.
    pub(crate) fn docking(&self) -> Option<Docking<'_>> {
        Some(Docking {
            name: &self.name,
            dock: Dock::decode(&self.dock)?,
            current: self.current,
            takes_focus: self.takes_focus,
        })
    }
}

impl From<Docking<'_>> for DockOrder {
    fn from(docking: Docking<'_>) -> Self {
        Self {
            name: docking.name.into(),
            dock: Dock::encode(docking.dock),
            current: docking.current,
            takes_focus: docking.takes_focus,
        }
    }
}
