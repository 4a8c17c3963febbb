//! Answers `workspace/configuration`.
//!
//! Besides their own section, servers ask for those in which VS Code keeps a file's indentation.

use std::rc::Rc;

use apex_sdk::session;
use serde_json::{Value, json};

use super::{Server, folders};
use crate::config::{self, ESLINT};
use crate::document::{Document, Indentation};
use crate::protocol::uri;

/// Returns the value of a `ConfigurationItem`. The server's configured settings take precedence.
pub(super) fn answer(server: &Server, item: &Value) -> Value {
    let section = item["section"].as_str().unwrap_or_default();
    let mut settings = editor_section(server, section, item["scopeUri"].as_str());
    let configured = server.config.section(section);
    if !configured.is_null() {
        config::merge(&mut settings, configured.clone());
    }

    // Without this, ESLint does not find the configuration of a package in a workspace.
    if server.config.program() == ESLINT
        && let Some(all) = settings.as_object_mut()
    {
        all.entry("workspaceFolder")
            .or_insert_with(|| folders::describe(&server.project));
    }
    settings
}

/// Returns null for a section that is not the editor's, or if no file's settings apply.
fn editor_section(server: &Server, section: &str, scope: Option<&str>) -> Value {
    let (name, key) = section.split_once('.').unwrap_or((section, ""));
    let language = name
        .strip_prefix('[')
        .and_then(|rest| rest.strip_suffix(']'));
    if language.is_none() && !matches!(name, "editor" | "formattingOptions") {
        return Value::Null;
    }
    let Some(Indentation { size, uses_spaces }) = indentation(server, scope, language) else {
        return Value::Null;
    };

    let all = match language {
        Some(_) => json!({"editor.tabSize": size, "editor.insertSpaces": uses_spaces}),
        None => json!({"tabSize": size, "insertSpaces": uses_spaces}),
    };
    if key.is_empty() {
        all
    } else {
        all[key].clone()
    }
}

/// Returns the indentation of the file in question, or else the one that all open files share.
fn indentation(
    server: &Server,
    scope: Option<&str>,
    language: Option<&str>,
) -> Option<Indentation> {
    let of = |document: &Rc<Document>| {
        let settings = session::buffer(document.buffer).ok()?.settings().ok()?;
        Some(Indentation::new(&settings))
    };

    let path = scope.and_then(uri::to_path);
    if let Some(document) = path.and_then(|path| server.document(&path)) {
        return of(&document);
    }

    let mut documents = server.documents();
    documents.retain(|open| language.is_none_or(|id| id == server.config.language_id(&open.file)));
    let mut all = documents.iter().filter_map(of);
    let first = all.next()?;
    all.all(|other| other == first).then_some(first)
}
