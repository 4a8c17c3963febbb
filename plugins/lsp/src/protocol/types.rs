//! The structures that contain URIs.
//!
//! `lsp_types` has them too, but rejects a whole message if one URI has an unescaped character, as
//! in `[id].ts`.

use std::collections::BTreeMap;

use lsp_types::{DiagnosticSeverity, Range, SymbolKind, TextEdit};
use serde::Deserialize;

/// A `Location` or a `LocationLink`.
#[derive(Deserialize)]
pub struct Location {
    #[serde(alias = "targetUri")]
    pub uri: String,
    #[serde(alias = "targetSelectionRange", default)]
    pub range: Range,
}

/// A `DocumentSymbol`, `SymbolInformation` or `WorkspaceSymbol`.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Symbol {
    pub name: String,
    pub kind: SymbolKind,
    pub container_name: Option<String>,
    pub location: Option<Location>,
    pub selection_range: Option<Range>,
    pub children: Option<Vec<Symbol>>,
}

#[derive(Deserialize)]
pub struct Diagnostic {
    pub range: Range,
    pub severity: Option<DiagnosticSeverity>,
    pub message: String,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct WorkspaceEdit {
    changes: Option<BTreeMap<String, Vec<TextEdit>>>,
    document_changes: Option<Vec<DocumentChange>>,
}

impl WorkspaceEdit {
    /// Returns the changes in the order in which they apply.
    pub fn into_changes(self) -> Vec<DocumentChange> {
        self.document_changes.unwrap_or_else(|| {
            let changes = self.changes.into_iter().flatten();
            changes
                .map(|(uri, edits)| DocumentChange::edit(uri, edits))
                .collect()
        })
    }
}

#[derive(Deserialize)]
#[serde(untagged, expecting = "expected a text edit or a file operation")]
pub enum DocumentChange {
    #[serde(rename_all = "camelCase")]
    Edit {
        text_document: VersionedDocument,
        edits: Vec<TextEdit>,
    },
    File {
        #[serde(flatten)]
        operation: FileOperation,
        options: Option<FileOptions>,
    },
}

impl DocumentChange {
    pub fn edit(uri: String, edits: Vec<TextEdit>) -> Self {
        let text_document = VersionedDocument { uri, version: None };
        Self::Edit {
            text_document,
            edits,
        }
    }
}

#[derive(Deserialize)]
pub struct VersionedDocument {
    pub uri: String,
    pub version: Option<i32>,
}

#[derive(Deserialize)]
#[serde(tag = "kind", rename_all = "lowercase")]
pub enum FileOperation {
    Create {
        uri: String,
    },
    #[serde(rename_all = "camelCase")]
    Rename {
        old_uri: String,
        new_uri: String,
    },
    Delete {
        uri: String,
    },
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct FileOptions {
    pub overwrite: bool,
    pub ignore_if_exists: bool,
    pub ignore_if_not_exists: bool,
}
