//! Lists and installs the tools of the user's catalogues.

use alloc::string::String;
use alloc::vec::Vec;
use alloc::{format, vec};

use serde::{Deserialize, Serialize};

use super::typed::{Payload, answer_types};
use crate::model::card::{PermissionRequest, Terms};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CatalogueRequest {
    /// Lists the tools with these words.
    Search(String),
    /// Installs or updates a tool, and grants nothing.
    Install(String),
}

answer_types! {
    CatalogueRequest => TypedCatalogueRequest;
    search: Search(words: String) -> Listing;
    install: Install(name: String) -> ();
}

impl Payload for Listing {}
impl Payload for PermissionRequest {}

/// Also the output of `apex tool search --json`. Every text is one printable line.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Listing {
    pub tools: Vec<ListedTool>,
    /// Why a catalogue or one of its tools is missing.
    pub problems: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListedTool {
    pub name: String,
    pub version: String,
    pub state: ToolState,
    pub summary: String,
    pub origin: String,
    pub permissions: Vec<String>,
    /// Whether any of them is optional.
    pub has_optional: bool,
    /// Stands for its file and its permissions. A tool that would take more asks again.
    pub terms: Terms,
    pub keys: Vec<String>,
    /// The catalogue's version, if its file differs from the installed one.
    pub update: Option<String>,
    pub is_removable: bool,
    /// The languages that it is for, or none if it is for all.
    pub languages: Vec<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ToolState {
    Available,
    Waiting,
    Enabled,
    Disabled,
}

impl ListedTool {
    /// Returns its state in a word.
    #[must_use]
    pub const fn label(&self) -> &'static str {
        match self.state {
            _ if self.update.is_some() => "outdated",
            ToolState::Available => "available",
            ToolState::Waiting => "waiting",
            ToolState::Enabled => "enabled",
            ToolState::Disabled => "disabled",
        }
    }

    /// Returns the lines that follow its name.
    #[must_use]
    pub fn details(&self) -> Vec<String> {
        let mut lines = vec![
            format!("Version {}, {}", self.version, self.origin),
            format!("Summary: {}", self.summary),
        ];
        lines.extend(self.update.iter().map(|it| format!("Update: version {it}")));
        lines.extend(self.keys.iter().map(|it| format!("Key: {it}")));
        lines.push(
            if self.permissions.is_empty() {
                "No permissions"
            } else {
                "Permissions:"
            }
            .into(),
        );
        lines.extend(self.permissions.iter().map(|it| format!("  {it}")));
        lines
    }
}
