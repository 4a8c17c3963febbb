//! The features that a server supports, whether it declared them at the start or registered them.

use lsp_types::notification::{
    DidChangeWatchedFiles, DidChangeWorkspaceFolders, DidSaveTextDocument, Notification as _,
};
use lsp_types::{FileChangeType, Registration, TextDocumentSyncKind};
use serde_json::{Value, json};

use super::watchers::{Glob, Watcher};

/// The capabilities of this client.
pub const CLIENT: &str = include_str!("client.json");

#[derive(Default)]
pub struct Capabilities {
    declared: Value,
    registered: Vec<Registered>,
}

struct Registered {
    id: String,
    method: String,
    options: Value,
    watchers: Vec<Watcher>,
}

impl Capabilities {
    pub fn declare(&mut self, declared: Value) {
        self.declared = declared;
    }

    pub fn register(&mut self, registration: Registration, root: &str) {
        let Registration {
            id,
            method,
            register_options,
        } = registration;
        self.unregister(&id, &method);
        let options = register_options.unwrap_or_default();
        let watchers = options["watchers"].as_array().into_iter().flatten();
        let watchers = watchers
            .filter_map(|watcher| Watcher::new(watcher, root))
            .collect();
        self.registered.push(Registered {
            id,
            method,
            options,
            watchers,
        });
    }

    /// Registers the watchers that a server leaves to its extension for VS Code.
    pub fn watch(&mut self, globs: &[String], root: &str) {
        if globs.is_empty() {
            return;
        }
        let watchers = Vec::from_iter(globs.iter().map(|glob| json!({"globPattern": glob})));
        let registration = Registration {
            id: "apex.watch".into(),
            method: DidChangeWatchedFiles::METHOD.into(),
            register_options: Some(json!({"watchers": watchers})),
        };
        self.register(registration, root);
    }

    pub fn unregister(&mut self, id: &str, method: &str) {
        self.registered
            .retain(|known| known.id != id || known.method != method);
    }

    /// Returns the options of a method, or `None` if the server does not support it for this file.
    /// With several registrations, it has the triggers, commands and features of them all.
    pub fn options(&self, method: &str, path: &str, language: &str) -> Option<Value> {
        let mut all = self.options_for(method, path, language).into_iter();
        let mut combined = all.next()?.clone();
        all.for_each(|options| combine(&mut combined, options));
        Some(combined)
    }

    /// Returns the options of each registration of a method that applies to a file.
    pub fn options_for<'a>(
        &'a self,
        method: &'a str,
        path: &str,
        language: &str,
    ) -> Vec<&'a Value> {
        let selects = |filter: &Value| {
            let name = filter.as_str().or(filter["language"].as_str());
            name.is_none_or(|name| name == language || name == "*")
                && filter["scheme"]
                    .as_str()
                    .is_none_or(|scheme| scheme == "file" || scheme == "*")
                && filter["pattern"]
                    .as_str()
                    .is_none_or(|glob| Glob::new(glob).matches(path))
        };
        let declared = self.declared(method);
        let registered = self.registered.iter().filter(|known| {
            let selector = known.options["documentSelector"].as_array();
            known.method == method && selector.is_none_or(|filters| filters.iter().any(selects))
        });
        registered
            .map(|known| &known.options)
            .chain(declared)
            .collect()
    }

    /// Returns the options of every registration of a method that does not apply to a document.
    pub fn all_options<'a>(&'a self, method: &'a str) -> impl Iterator<Item = &'a Value> {
        let registered = self.registered.iter().filter(move |it| it.method == method);
        (registered.map(|known| &known.options)).chain(self.declared(method))
    }

    fn declared(&self, method: &str) -> Option<&Value> {
        let sync = &self.declared["textDocumentSync"];
        let operations = &self.declared["workspace"]["fileOperations"];
        let options = match method {
            DidSaveTextDocument::METHOD if sync.is_number() => sync,
            DidSaveTextDocument::METHOD => &sync["save"],
            "textDocument/formatting" => &self.declared["documentFormattingProvider"],
            "textDocument/rangeFormatting" => &self.declared["documentRangeFormattingProvider"],
            "textDocument/prepareCallHierarchy" => &self.declared["callHierarchyProvider"],
            "workspace/willRenameFiles" => &operations["willRename"],
            "workspace/didRenameFiles" => &operations["didRename"],
            "workspace/textDocumentContent" => &self.declared["workspace"]["textDocumentContent"],
            "workspace/symbol" => &self.declared["workspaceSymbolProvider"],
            _ => &self.declared[format!("{}Provider", method.split_once('/')?.1)],
        };
        (!matches!(options, Value::Null | Value::Bool(false))).then_some(options)
    }

    pub fn accepts_folders(&self) -> bool {
        let declared = &self.declared["workspace"]["workspaceFolders"]["changeNotifications"];
        let mut methods = self.registered.iter().map(|known| &known.method);
        *declared == true
            || declared.is_string()
            || methods.any(|method| method == DidChangeWorkspaceFolders::METHOD)
    }

    pub fn sync_kind(&self) -> TextDocumentSyncKind {
        let sync = &self.declared["textDocumentSync"];
        match sync.as_u64().or(sync["change"].as_u64()) {
            Some(2) => TextDocumentSyncKind::INCREMENTAL,
            Some(1) => TextDocumentSyncKind::FULL,
            _ => TextDocumentSyncKind::NONE,
        }
    }

    pub fn watches(&self, path: &str, change: FileChangeType) -> bool {
        self.registered
            .iter()
            .filter(|known| known.method == DidChangeWatchedFiles::METHOD)
            .flat_map(|known| &known.watchers)
            .any(|watcher| watcher.matches(path, change))
    }
}

fn combine(combined: &mut Value, other: &Value) {
    match (combined, other) {
        (Value::Object(combined), Value::Object(other)) => {
            for (key, value) in other {
                combine(combined.entry(key).or_insert(Value::Null), value);
            }
        }
        (Value::Array(combined), Value::Array(other)) => combined.extend_from_slice(other),
        (combined @ (Value::Null | Value::Bool(false)), _)
        | (combined @ Value::Bool(true), Value::Object(_)) => *combined = other.clone(),
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use serde_json::from_value;

    use super::*;

    #[test]
    fn the_client_capabilities_are_valid() {
        let client: lsp_types::ClientCapabilities = serde_json::from_str(CLIENT).unwrap();
        assert_eq!(client.workspace.unwrap().apply_edit, Some(true));
    }

    #[test]
    fn every_registration_adds_to_the_declared_options() {
        let (mut server, method) = (Capabilities::default(), "textDocument/completion");
        server.declare(json!({"completionProvider": {"triggerCharacters": ["."]}}));
        for (id, options) in [
            ("1", json!(null)),
            (
                "2",
                json!({"triggerCharacters": ["<"], "resolveProvider": false}),
            ),
            (
                "3",
                json!({"triggerCharacters": ["@"], "resolveProvider": true}),
            ),
            (
                "4",
                json!({"triggerCharacters": ["#"], "documentSelector": ["css"]}),
            ),
        ] {
            let registration = json!({"id": id, "method": method, "registerOptions": options});
            server.register(from_value(registration).unwrap(), "/p");
        }
        let expected = json!({"triggerCharacters": ["<", "@", "."], "resolveProvider": true});
        assert_eq!(server.options(method, "/p/a.c", "c"), Some(expected));
    }

    #[test]
    fn a_registration_applies_to_the_selected_files_until_it_is_removed() {
        let (mut server, hover) = (Capabilities::default(), "textDocument/hover");
        server.declare(json!({"hoverProvider": false}));
        let options = json!({"documentSelector": [{"language": "c"}, {"pattern": "**/*.h"}]});
        let registration = json!({"id": "1", "method": hover, "registerOptions": options});
        server.register(from_value(registration).unwrap(), "/p");
        assert!(server.options(hover, "/p/a.c", "c").is_some());
        assert!(server.options(hover, "/p/a.h", "cpp").is_some());
        assert!(server.options(hover, "/p/a.cc", "cpp").is_none());
        server.unregister("1", hover);
        assert!(server.options(hover, "/p/a.c", "c").is_none());
    }
}
