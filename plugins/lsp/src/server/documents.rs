//! Keeps a server's copies of the open documents equal to their buffers.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Instant;

use apex_sdk::types::{Edited, Version};
use lsp_types::TextDocumentSyncKind;
use lsp_types::notification::{DidChangeTextDocument, DidCloseTextDocument, DidOpenTextDocument};
use ropey::Rope;
use serde_json::{Value, json};

use super::connection::Connection;
use crate::document::Document;
use crate::text::Encoding;

/// The whole text is cheaper for a server than more separate changes.
const CHANGE_COUNT_MAX: usize = 1000;

#[derive(Default)]
pub struct Documents {
    pub encoding: Encoding,
    /// `None` while the server is not running.
    kind: Option<TextDocumentSyncKind>,
    by_path: BTreeMap<String, Entry>,
}

struct Entry {
    document: Rc<Document>,
    language_id: String,
    sent: Option<Version>,
    /// When the current process was first sent it.
    opened_at: Instant,
}

impl Documents {
    pub fn get(&self, path: &str) -> Option<Rc<Document>> {
        self.by_path
            .get(path)
            .map(|entry| Rc::clone(&entry.document))
    }

    pub fn all(&self) -> Vec<Rc<Document>> {
        self.by_path
            .values()
            .map(|entry| Rc::clone(&entry.document))
            .collect()
    }

    /// Returns the version that the server has.
    pub fn sent_version(&self, path: &str) -> Option<Version> {
        self.by_path.get(path)?.sent
    }

    pub fn opened_at(&self, path: &str) -> Option<Instant> {
        Some(self.by_path.get(path)?.opened_at)
    }

    /// Starts over with a new process, or with none.
    pub fn reset(&mut self, kind: Option<TextDocumentSyncKind>) {
        self.kind = kind;
        self.by_path
            .values_mut()
            .for_each(|entry| entry.sent = None);
    }

    pub fn add(&mut self, document: Rc<Document>, language_id: String) {
        self.by_path.insert(
            document.file.path.clone(),
            Entry {
                document,
                language_id,
                sent: None,
                opened_at: Instant::now(),
            },
        );
    }

    pub fn remove(&mut self, document: &Document, connection: &Connection) {
        if self
            .by_path
            .remove(&document.file.path)
            .is_some_and(|entry| entry.sent.is_some())
        {
            let params = json!({"textDocument": document.identifier()});
            connection.notify::<DidCloseTextDocument>(params);
        }
    }

    /// Sends an edit as ranges if possible. Otherwise [`Self::flush`] will send the whole text.
    pub fn send_edit(&mut self, path: &str, edit: &Edited, before: &Rope, connection: &Connection) {
        if let Some(entry) = self.by_path.get_mut(path)
            && self.kind == Some(TextDocumentSyncKind::INCREMENTAL)
            && entry.sent == Some(edit.before)
            && (1..=CHANGE_COUNT_MAX).contains(&edit.splices.len())
            && !connection.has_backlog()
        {
            // From last to first, so that no change moves the range of the next.
            let changes = edit.splices.iter().rev().map(|splice| {
                json!({"range": self.encoding.range(before, splice.at), "text": splice.text})
            });
            entry.send_changes(changes.collect(), connection);
        }
    }

    /// Sends the documents that are new or out of date, for as long as the server reads them.
    /// Returns whether it now has all of them.
    pub fn flush(&mut self, connection: &Connection) -> bool {
        let Some(kind) = self.kind else { return false };
        for entry in self.by_path.values_mut() {
            let version = entry.document.version();
            if entry.sent == Some(version) {
                continue;
            }
            if connection.has_backlog() {
                return false;
            }
            let text = entry.document.current().text().to_string();
            if entry.sent.is_some() && kind != TextDocumentSyncKind::NONE {
                entry.send_changes(json!([{"text": text}]), connection);
                continue;
            }
            let mut item = entry.document.identifier();
            // A server that takes no changes can only get new text by reopening the document.
            if entry.sent.replace(version).is_some() {
                connection.notify::<DidCloseTextDocument>(json!({"textDocument": item}));
            } else {
                entry.opened_at = Instant::now();
            }
            item["languageId"] = entry.language_id.as_str().into();
            item["version"] = version.into();
            item["text"] = text.into();
            connection.notify::<DidOpenTextDocument>(json!({"textDocument": item}));
        }
        true
    }
}

impl Entry {
    fn send_changes(&mut self, changes: Value, connection: &Connection) {
        self.sent = Some(self.document.version());
        let mut params = json!({"textDocument": self.document.identifier()});
        params["textDocument"]["version"] = self.sent.into();
        params["contentChanges"] = changes;
        connection.notify::<DidChangeTextDocument>(params);
    }
}
