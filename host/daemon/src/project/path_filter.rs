//! Chooses the files of a search by their paths.

use std::fmt::Display;

use globset::{GlobBuilder, GlobSet, GlobSetBuilder};

/// Nested alternatives are compiled by recursion, and the patterns come from tools.
const BRACE_COUNT_MAX: usize = 32;

/// The default admits every file.
#[derive(Clone, Debug, Default)]
pub struct PathFilter {
    included: GlobSet,
    excluded: GlobSet,
}

#[derive(Debug, thiserror::Error)]
#[error("{pattern} is not a valid glob: {cause}")]
pub struct InvalidGlob {
    pattern: String,
    cause: String,
}

impl InvalidGlob {
    fn new(pattern: &str, cause: &dyn Display) -> Self {
        Self {
            pattern: pattern.into(),
            cause: cause.to_string(),
        }
    }
}

impl PathFilter {
    /// As in `.gitignore`, a pattern without a slash inside matches at any depth, and a folder
    /// stands for everything in it. Without any pattern to include, all files are.
    pub fn new(included: &[String], excluded: &[String]) -> Result<Self, InvalidGlob> {
        Ok(Self {
            included: compile(included)?,
            excluded: compile(excluded)?,
        })
    }

    pub(super) fn admits_all(&self) -> bool {
        self.included.is_empty() && self.excluded.is_empty()
    }

    /// The path is relative to the searched directory.
    pub(super) fn admits(&self, path: &str) -> bool {
        let is_included = self.included.is_empty() || self.included.is_match(path);
        is_included && !self.excluded.is_match(path)
    }
}

fn compile(patterns: &[String]) -> Result<GlobSet, InvalidGlob> {
    let mut builder = GlobSetBuilder::new();
    for pattern in patterns {
        if pattern.matches('{').count() > BRACE_COUNT_MAX {
            return Err(InvalidGlob::new(pattern, &"it has too many braces"));
        }

        let whole = from_root(pattern);
        for glob in [format!("{whole}/**"), whole] {
            let glob = GlobBuilder::new(&glob).literal_separator(true).build();
            builder.add(glob.map_err(|error| InvalidGlob::new(pattern, error.kind()))?);
        }
    }

    builder
        .build()
        .map_err(|error| InvalidGlob::new(&patterns.join(" "), error.kind()))
}

/// Returns the glob that a whole relative path has to match.
fn from_root(pattern: &str) -> String {
    let name = pattern.trim_end_matches('/');
    match name.strip_prefix("./").or(name.strip_prefix('/')) {
        Some(rooted) => rooted.into(),
        None if matches!(name, "" | ".") => "*".into(),
        None if name.contains('/') => name.into(),
        None => format!("**/{name}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn words(text: &str) -> Vec<String> {
        text.split_whitespace().map(String::from).collect()
    }

    #[test]
    fn paths_match_as_in_gitignore() {
        let all = ["a.py", "src/a.py", "src/b/c.md", "srcs/a.py", "x/src/d.rs"];
        for (included, excluded, expected) in [
            ("src", "", "src/a.py src/b/c.md x/src/d.rs"),
            ("./src/", "", "src/a.py src/b/c.md"),
            ("src/*.py", "", "src/a.py"),
            ("*.py", "src", "a.py srcs/a.py"),
            ("*.{md,rs}", "", "src/b/c.md x/src/d.rs"),
            ("/a.py src/b", "", "a.py src/b/c.md"),
            (".", "*.py", "src/b/c.md x/src/d.rs"),
            ("", "src", "a.py srcs/a.py"),
        ] {
            let filter = PathFilter::new(&words(included), &words(excluded)).unwrap();
            let admitted = Vec::from_iter(all.into_iter().filter(|path| filter.admits(path)));
            assert_eq!(admitted.join(" "), expected, "{included}, not {excluded}");
        }
    }

    #[test]
    fn a_bad_glob_is_named() {
        let deep = format!("{}a{}", "{a,".repeat(300), "}".repeat(300));
        for pattern in ["[", "{a", &deep] {
            let error = PathFilter::new(&words(pattern), &[]).unwrap_err();
            assert!(
                error
                    .to_string()
                    .starts_with(&format!("{pattern} is not a valid glob"))
            );
        }
    }
}
