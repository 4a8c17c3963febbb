//! The move of a file or directory, and the filters by which a server asks to hear of it.

use serde_json::{Value, json};

use super::types::{DocumentChange, FileOperation};
use super::uri;
use super::watchers::Glob;

pub struct Move {
    pub from: String,
    pub to: String,
    pub is_directory: bool,
}

impl Move {
    /// Returns `RenameFilesParams`.
    pub fn params<'a>(moves: impl IntoIterator<Item = &'a Self>) -> Value {
        let files = moves.into_iter().map(|moved| {
            let [old, new] = [&moved.from, &moved.to].map(|path| uri::from_path(path));
            json!({"oldUri": old, "newUri": new})
        });
        json!({"files": Vec::from_iter(files)})
    }

    /// Returns whether `FileOperationRegistrationOptions` select it.
    pub fn is_selected(&self, options: &Value, root: &str) -> bool {
        let kind = if self.is_directory { "folder" } else { "file" };
        let paths = [Some(&*self.from), uri::relative(&self.from, root)];
        let mut filters = options["filters"].as_array().into_iter().flatten();
        filters.any(|filter| {
            let pattern = &filter["pattern"];
            let fold = |text: &str| match pattern["options"]["ignoreCase"].as_bool() {
                Some(true) => text.to_lowercase(),
                _ => text.to_owned(),
            };
            let glob = Glob::new(&fold(pattern["glob"].as_str().unwrap_or_default()));
            filter["scheme"].as_str().is_none_or(|it| it == "file")
                && pattern["matches"].as_str().is_none_or(|it| it == kind)
                && paths.iter().flatten().any(|it| glob.matches(&fold(it)))
        })
    }

    /// Returns the path that a file has after the move.
    pub fn path(&self, old: &str) -> String {
        match uri::relative(old, &self.from) {
            Some("") => self.to.clone(),
            Some(rest) => format!("{}/{rest}", self.to),
            None => old.into(),
        }
    }

    /// Converts changes that were meant to precede the move, so that they can follow it.
    pub fn follow(&self, mut changes: Vec<DocumentChange>) -> Vec<DocumentChange> {
        let update = |uri: &mut String| {
            if let Some(path) = uri::to_path(uri) {
                *uri = uri::from_path(&self.path(&path));
            }
        };
        changes.retain_mut(|change| match change {
            DocumentChange::Edit {
                text_document,
                edits,
            } => {
                update(&mut text_document.uri);
                !edits.is_empty()
            }
            DocumentChange::File { operation, .. } => match operation {
                FileOperation::Create { uri } | FileOperation::Delete { uri } => {
                    update(uri);
                    true
                }
                // Some servers include the move itself.
                FileOperation::Rename { old_uri, new_uri } => {
                    update(old_uri);
                    update(new_uri);
                    old_uri != new_uri
                }
            },
        });
        changes
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn moved(from: &str, is_directory: bool) -> Move {
        Move {
            from: from.into(),
            to: "/p/new".into(),
            is_directory,
        }
    }

    #[test]
    fn filters_select_by_pattern_kind_case_and_scheme() {
        let options = json!({"filters": [
            {"scheme": "file", "pattern": {"glob": "**/*.{ts,js}", "matches": "file"}},
            {"pattern": {"glob": "**/src/**", "matches": "folder"}},
            {"pattern": {"glob": "*.MD", "options": {"ignoreCase": true}}},
            {"scheme": "untitled", "pattern": {"glob": "**"}},
        ]});
        for (from, is_directory, expected) in [
            ("/p/.a/b.ts", false, true),
            ("/p/b.ts", true, false),
            ("/p/b.TS", false, false),
            ("/p/src/a", true, true),
            ("/p/src/a", false, false),
            ("/p/a.Md", false, true),
        ] {
            let is_selected = moved(from, is_directory).is_selected(&options, "/p");
            assert_eq!(is_selected, expected, "{from}");
        }
    }

    #[test]
    fn changes_follow_the_moved_files_and_do_not_repeat_the_move() {
        let at = json!({"line": 0, "character": 0});
        let edits = json!([{"range": {"start": at, "end": at}, "newText": "x"}]);
        let changes = json!([
            {"textDocument": {"uri": "file:///p/old/a"}, "edits": edits},
            {"textDocument": {"uri": "file:///p/older"}, "edits": edits},
            {"textDocument": {"uri": "file:///p/same"}, "edits": []},
            {"kind": "rename", "oldUri": "file:///p/old", "newUri": "file:///p/new"},
        ]);
        let changes = moved("/p/old", true).follow(serde_json::from_value(changes).unwrap());
        let paths = Vec::from_iter(changes.iter().map(|it| it.path().unwrap()));
        assert_eq!(paths, ["/p/new/a", "/p/older"]);
    }
}
