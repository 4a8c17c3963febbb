//! The structures that contain URIs, or that servers often get slightly wrong.
//!
//! `lsp_types` has them too, but rejects a whole message if one URI has an unescaped character, as
//! in `[id].ts`.

use std::collections::BTreeMap;

use lsp_types::{DiagnosticSeverity, Position, Range, SymbolKind, TextEdit};
use serde::Deserialize;
use serde_json::Value;

use super::uri;

/// A longer hint would push the code out of view.
const HINT_CHAR_COUNT_MAX: usize = 40;
const ORIGIN_CHAR_COUNT_MAX: usize = 80;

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
    pub range: Option<Range>,
    pub selection_range: Option<Range>,
    pub children: Option<Vec<Symbol>>,
}

impl Symbol {
    /// Returns the range of the definition, with its body if the server includes that.
    pub fn whole(&self) -> Option<Range> {
        let located = self.location.as_ref().map(|location| location.range);
        located.or(self.range).or(self.selection_range)
    }
}

/// A place that helps to explain a diagnostic, such as an earlier definition.
#[derive(Deserialize)]
pub struct RelatedPlace {
    pub location: Location,
    pub message: String,
}

#[derive(Deserialize)]
pub struct Diagnostic {
    pub range: Range,
    pub severity: Option<DiagnosticSeverity>,
    message: String,
    #[serde(default)]
    source: Value,
    #[serde(default)]
    code: Value,
}

impl Diagnostic {
    /// Returns the message with its source and code. They end its first line, which is all that
    /// appears after the code.
    pub fn text(&self) -> String {
        let parts = [&self.source, &self.code].map(|part| match part {
            Value::String(text) => text.clone(),
            Value::Number(number) => number.to_string(),
            _ => String::new(),
        });
        let origin = abridge(&parts.join(" "), ORIGIN_CHAR_COUNT_MAX);
        if origin.is_empty() {
            return self.message.clone();
        }
        let message = self.message.trim();
        let (first, rest) = message.split_at(message.find(['\r', '\n']).unwrap_or(message.len()));
        format!("{first} [{origin}]{rest}")
    }
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct InlayHint {
    pub position: Position,
    /// A string, or parts that each have a `value`.
    label: Value,
    /// 1 for a type, and 2 for a parameter.
    kind: Option<u32>,
    padding_left: Option<bool>,
    padding_right: Option<bool>,
}

impl InlayHint {
    pub fn text(&self) -> String {
        let parts = self.label.as_array().into_iter().flatten();
        let parts = parts.map(|part| &part["value"]).chain([&self.label]);
        let label = String::from_iter(parts.filter_map(Value::as_str));
        let space =
            |is_padded: Option<bool>, has_own: bool| match is_padded == Some(true) || has_own {
                true => " ",
                false => "",
            };
        let left = space(self.padding_left, label.starts_with(' '));
        let right = space(self.padding_right, label.ends_with(' '));
        format!("{left}{}{right}", abridge(&label, HINT_CHAR_COUNT_MAX))
    }

    /// Returns whether it belongs to the text after it, as a parameter's name does.
    pub fn labels_what_follows(&self) -> bool {
        match self.kind {
            Some(kind) => kind == 2,
            None => self.padding_right == Some(true) && self.padding_left != Some(true),
        }
    }
}

/// Returns a text as one line of at most `count` characters.
fn abridge(text: &str, count: usize) -> String {
    let line = Vec::from_iter(text.split_whitespace().take(count)).join(" ");
    match line.chars().nth(count) {
        Some(_) => line.chars().take(count - 1).chain(['…']).collect(),
        None => line,
    }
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
        let version = NamedVersion::default();
        let text_document = VersionedDocument { uri, version };
        Self::Edit {
            text_document,
            edits,
        }
    }

    /// Returns the file whose text it changes.
    pub fn path(&self) -> Option<String> {
        match self {
            Self::Edit { text_document, .. } => uri::to_path(&text_document.uri),
            Self::File { .. } => None,
        }
    }
}

#[derive(Deserialize)]
pub struct VersionedDocument {
    pub uri: String,
    #[serde(default)]
    pub version: NamedVersion,
}

/// The version of a document that an edit or a report is for.
#[derive(Clone, Copy, Default, Deserialize)]
pub struct NamedVersion(Option<i64>);

impl NamedVersion {
    /// Servers that do not track versions send null, 0 or -1.
    pub fn known(self) -> Option<u64> {
        let version = u64::try_from(self.0?).ok()?;
        (version > 0).then_some(version)
    }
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

#[cfg(test)]
mod tests {
    use serde_json::{from_value, json};

    use super::*;

    #[test]
    fn the_source_and_code_end_the_first_line_of_a_diagnostic() {
        for (source, code, expected) in [
            (json!("Ruff"), json!("F401"), "unused [Ruff F401]\nhelp"),
            (json!(null), json!(2304), "unused [2304]\nhelp"),
            (json!("a\nb"), json!({"value": 1}), "unused [a b]\nhelp"),
            (json!(""), json!(null), "unused\nhelp"),
        ] {
            let mut item = json!({"range": Range::default(), "message": "unused\nhelp"});
            (item["source"], item["code"]) = (source, code);
            assert_eq!(from_value::<Diagnostic>(item).unwrap().text(), expected);
        }
    }

    #[test]
    fn a_hint_is_one_short_padded_line() {
        for (label, expected) in [
            (
                json!([{"value": ": "}, {"value": "u8"}]),
                ": u8 ".to_owned(),
            ),
            (json!(" {\n  a\n} "), " { a } ".to_owned()),
            (json!("é".repeat(41)), "é".repeat(39) + "… "),
        ] {
            let hint =
                json!({"position": Position::default(), "label": label, "paddingRight": true});
            assert_eq!(from_value::<InlayHint>(hint).unwrap().text(), expected);
        }
    }
}
