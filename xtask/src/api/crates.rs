//! Finds the public paths in rustdoc's JSON, through re-exports and across crates.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

/// Starts the documentation of an item that is public only for apex's other crates.
const INTERNAL: &str = "Internal: ";

/// An item: the position of a crate's document, and an id in that document.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Key {
    document: usize,
    id: u64,
}

impl Key {
    /// Returns the key of an id that this item mentions.
    pub(super) fn beside(self, id: &Value) -> Self {
        let id = id.as_u64().unwrap_or(u64::MAX);
        Self { id, ..self }
    }
}

/// The documents of the workspace's crates.
#[derive(Debug)]
pub(super) struct Crates {
    documents: Vec<Value>,
    /// Items by the kind and path of their definition, which is how other crates refer to them.
    definitions: BTreeMap<String, Key>,
}

impl Crates {
    pub(super) fn new(documents: Vec<Value>) -> Self {
        let mut definitions = BTreeMap::new();
        for (document, json) in documents.iter().enumerate() {
            for (id, summary) in json["paths"].as_object().into_iter().flatten() {
                if let (true, Ok(id)) = (summary["crate_id"] == 0, id.parse()) {
                    definitions.insert(definition(summary), Key { document, id });
                }
            }
        }
        Self {
            documents,
            definitions,
        }
    }

    /// Returns an item, or null if it is private, internal or not the workspace's.
    pub(super) fn item(&self, key: Key) -> &Value {
        let item = &self.documents[key.document]["index"][key.id.to_string()];
        if text(&item["docs"]).starts_with(INTERNAL) {
            return &Value::Null;
        }
        item
    }

    /// Returns the kind and path of an item's definition.
    pub(super) fn summary(&self, key: Key) -> &Value {
        &self.documents[key.document]["paths"][key.id.to_string()]
    }

    /// Returns an item's key in the crate that defines it, if that is one of the workspace.
    pub(super) fn home(&self, key: Key) -> Key {
        let summary = self.summary(key);
        if summary["crate_id"] == 0 {
            return key;
        }
        *self.definitions.get(&definition(summary)).unwrap_or(&key)
    }

    /// Returns every public path of the named crates, sorted, with the item that it reaches.
    pub(super) fn paths(&self, names: &[&str]) -> BTreeSet<(String, Key)> {
        let mut paths = BTreeSet::new();
        for (document, json) in self.documents.iter().enumerate() {
            let root = Key { document, id: 0 }.beside(&json["root"]);
            let name = text(&self.item(root)["name"]);
            if names.contains(&name.replace('_', "-").as_str()) {
                self.walk(name, root, &[], &mut paths);
            }
        }
        paths
    }

    fn walk(&self, path: &str, key: Key, above: &[Key], paths: &mut BTreeSet<(String, Key)>) {
        paths.insert((path.to_owned(), key));
        if tagged(&self.item(key)["inner"]).0 == "module" && !above.contains(&key) {
            let above = [above, &[key]].concat();
            for (name, child) in self.children(key, &[]) {
                self.walk(&format!("{path}::{name}"), child, &above, paths);
            }
        }
    }

    /// Returns the names in a module or enum. Its own hide those of the same kind from globs.
    fn children(&self, parent: Key, globbing: &[Key]) -> Vec<(&str, Key)> {
        let (kind, inner) = tagged(&self.item(parent)["inner"]);
        let (mut own, mut globbed) = (Vec::new(), Vec::new());
        for id in array(&inner[if kind == "enum" { "variants" } else { "items" }]) {
            let item = self.item(parent.beside(id));
            match tagged(&item["inner"]) {
                ("use", import) => {
                    let target = self.home(parent.beside(&import["id"]));
                    if import["is_glob"] == false {
                        own.push((text(&import["name"]), target));
                    } else if !globbing.contains(&target) {
                        globbed.extend(self.children(target, &[globbing, &[parent]].concat()));
                    }
                }
                ("module", module) if module["is_stripped"] == true => {}
                ("impl" | "", _) => {}
                _ => own.push((text(&item["name"]), parent.beside(id))),
            }
        }
        let is_value = |key| {
            let kind = text(&self.summary(key)["kind"]);
            ["function", "constant", "static"].contains(&kind)
        };
        globbed.retain(|&(name, key)| {
            !own.iter()
                .any(|&(other, hider)| other == name && is_value(hider) == is_value(key))
        });
        [own, globbed].concat()
    }
}

fn definition(summary: &Value) -> String {
    format!("{} {}", summary["kind"], summary["path"])
}

/// Splits one of rustdoc's enums into the name of its variant and the contents.
pub(super) fn tagged(value: &Value) -> (&str, &Value) {
    match value.as_object().and_then(|object| object.iter().next()) {
        Some((tag, contents)) => (tag, contents),
        None => (text(value), &Value::Null),
    }
}

pub(super) fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

pub(super) fn array(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}
