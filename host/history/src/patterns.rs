//! The patterns of `history.exclude` and `secret.patterns`.
//!
//! Each is read in two ways, and matches if either does:
//!
//! 1. as a wildcard for the file's name or absolute path;
//! 2. as a line of a `.gitignore` at the root of the file's project.

use std::path::Path;

use apex_sys::{case, project};
use ignore::gitignore::{Gitignore, GitignoreBuilder};

use crate::names::{matches_any_spelling, name_of, path_of};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Patterns(Vec<Pattern>);

#[derive(Clone, Debug)]
struct Pattern {
    text: String,
    rule: Gitignore,
}

impl Patterns {
    pub(crate) fn parse(setting: &str) -> Self {
        let texts = setting.split(':').map(str::trim);
        Self(
            texts
                .filter(|text| !text.is_empty())
                .map(Pattern::new)
                .collect(),
        )
    }

    /// Returns whether the last pattern that matches covers a file, or is an exception.
    pub(crate) fn verdict(&self, path: &Path) -> Option<bool> {
        if self.0.is_empty() {
            return None;
        }

        let name = name_of(path);
        let root = path.parent().and_then(project::root);
        let root = root.filter(|root| project::is_marked(root));
        let relative = path
            .strip_prefix(root.unwrap_or(Path::new("/")))
            .unwrap_or(path);
        let relative = path_of(&fold(&name_of(relative)));

        for Pattern { text, rule } in self.0.iter().rev() {
            if matches_any_spelling(text, &name) {
                return Some(true);
            }
            let exception = text.strip_prefix('!');
            if exception.is_some_and(|text| matches_any_spelling(text, &name)) {
                return Some(false);
            }

            // Outside a project, a plain name must not exclude everything below `/home` or `/tmp`.
            let found = if root.is_some() || text.contains('/') {
                rule.matched_path_or_any_parents(&relative, false)
            } else {
                rule.matched(&relative, false)
            };
            if !found.is_none() {
                return Some(found.is_ignore());
            }
        }
        None
    }
}

impl Pattern {
    /// A pattern that git would reject is only a wildcard.
    fn new(text: &str) -> Self {
        let mut builder = GitignoreBuilder::new(".");
        let rule = builder
            .add_line(None, &fold(text))
            .and_then(|builder| builder.build());
        Self {
            text: text.into(),
            rule: rule.unwrap_or_else(|_| Gitignore::empty()),
        }
    }
}

impl PartialEq for Pattern {
    fn eq(&self, other: &Self) -> bool {
        self.text == other.text
    }
}

impl Eq for Pattern {}

/// On the portable layer, a pattern protects every spelling of a name.
fn fold(text: &str) -> String {
    if apex_sys::IS_PORTABLE {
        case::fold(text)
    } else {
        text.into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::TempDir;

    #[test]
    fn a_pattern_is_a_wildcard_or_a_line_of_gitignore() {
        let dir = TempDir::new();
        dir.write("project/.git/HEAD", "");

        for (setting, name, is_covered) in [
            (".env: *.pem", "project/a/key.pem", true),
            ("*/uploads/*", "project/a/b/uploads/c/d", true),
            ("[id].js", "project/[id].js", true),
            ("#*#", "project/#a#", true),
            ("data/", "project/a/data/b/c", true),
            ("data/", "project/data", false),
            ("data", "project/data/a", true),
            ("/data", "project/data/a", true),
            ("/data", "project/a/data/b", false),
            ("conf/**/*.y[a]ml", "project/conf/a.yaml", true),
            ("*.env:!test.env", "project/test.env", false),
            ("!test.env:*.env", "project/test.env", true),
            ("project", "project/a", false),
            ("notes", "notes/a", false),
            ("notes/", "notes/a", true),
        ] {
            let patterns = Patterns::parse(setting);
            assert_eq!(
                patterns.verdict(&dir.join(name)) == Some(true),
                is_covered,
                "{setting} {name}"
            );
        }
    }
}
