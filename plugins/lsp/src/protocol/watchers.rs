//! Glob patterns, and the file changes that a server has registered for.

use glob::{MatchOptions, Pattern};
use lsp_types::FileChangeType;
use serde_json::Value;

use super::uri;

const EXPANSION_COUNT_MAX: usize = 1024;

/// An LSP glob. The `glob` crate lacks only `{a,b}`, so groups are expanded first.
pub struct Glob(Vec<Pattern>);

impl Glob {
    pub fn new(pattern: &str) -> Self {
        let (mut pending, mut patterns) = (vec![pattern.to_owned()], Vec::new());
        for _ in 0..EXPANSION_COUNT_MAX {
            let Some(pattern) = pending.pop() else { break };
            if let Some((head, after)) = pattern.split_once('}')
                && let Some((before, group)) = head.rsplit_once('{')
            {
                pending.extend(
                    group
                        .split(',')
                        .map(|choice| format!("{before}{choice}{after}")),
                );
            } else {
                patterns.extend(Pattern::new(&pattern));
            }
        }
        Self(patterns)
    }

    pub fn matches(&self, path: &str) -> bool {
        let options = MatchOptions {
            require_literal_separator: true,
            ..MatchOptions::new()
        };
        self.0
            .iter()
            .any(|pattern| pattern.matches_with(path, options))
    }
}

/// A `FileSystemWatcher`.
pub struct Watcher {
    base: String,
    glob: Glob,
    /// A `WatchKind` mask: 1 created, 2 changed, 4 deleted.
    kinds: u64,
}

impl Watcher {
    pub fn new(watcher: &Value, root: &str) -> Option<Self> {
        let glob = &watcher["globPattern"];
        let (base, pattern) = match glob.as_str() {
            Some(pattern) if pattern.starts_with('/') => ("/".to_owned(), &pattern[1..]),
            Some(pattern) => (root.to_owned(), pattern),
            None => {
                let base = glob["baseUri"]
                    .as_str()
                    .or(glob["baseUri"]["uri"].as_str())?;
                (uri::to_path(base)?, glob["pattern"].as_str()?)
            }
        };
        let kinds = watcher["kind"].as_u64().unwrap_or(7);
        Some(Self {
            base,
            glob: Glob::new(pattern),
            kinds,
        })
    }

    pub fn matches(&self, path: &str, change: FileChangeType) -> bool {
        let kind = match change {
            FileChangeType::CREATED => 1,
            FileChangeType::CHANGED => 2,
            _ => 4,
        };
        self.kinds & kind != 0
            && uri::relative(path, &self.base).is_some_and(|path| self.glob.matches(path))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn watchers_match_by_base_pattern_and_kind() {
        for (pattern, matching, other) in [
            (json!("**/*.{go,mod}"), "/p/go.mod", "/p/go.sum"),
            (json!("**"), "/p/a/b", "/q/a"),
            (json!("/p/**/*.rs"), "/p/a/b.rs", "/q/b.rs"),
            (
                json!({"baseUri": "file:///a%20b", "pattern": "*.c"}),
                "/a b/x.c",
                "/a b/y/x.c",
            ),
        ] {
            let watcher = Watcher::new(&json!({"globPattern": pattern, "kind": 4}), "/p").unwrap();
            assert!(
                watcher.matches(matching, FileChangeType::DELETED),
                "{pattern}"
            );
            assert!(
                !watcher.matches(matching, FileChangeType::CREATED),
                "{pattern}"
            );
            assert!(
                !watcher.matches(other, FileChangeType::DELETED),
                "{pattern}"
            );
        }
    }
}
