//! The filters that can follow a pattern, as in `total in:src not:*.md is:word case:yes`.

use apex_sdk::{Error, Result};
use globset::{GlobBuilder, GlobSet, GlobSetBuilder};

/// Shown until the user has typed a pattern.
pub const USAGE: &str = "after the text: in:FOLDER in:*.EXT not:… is:word case:yes|no";

/// How capitals are matched.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Case {
    /// They matter only if the pattern has one.
    #[default]
    Smart,
    Matched,
    Ignored,
    /// They are ignored, and a replacement gets those of the text that it replaces.
    Kept,
}

#[derive(Clone, Debug, Default)]
pub struct Filters {
    pub case: Case,
    pub is_whole_word: bool,
    included: Paths,
    excluded: Paths,
}

/// Globs or folders, as they were typed and compiled.
#[derive(Clone, Debug, Default)]
struct Paths {
    typed: Vec<String>,
    set: GlobSet,
}

impl Filters {
    /// Splits a query into its pattern and the filters at its end. The first word is never one.
    pub fn split(query: &str) -> Result<(&str, Self)> {
        let mut filters = Self::default();
        let mut pattern = query;
        while let Some((rest, word)) = last_word(pattern) {
            let is_filter = filters.add(word);
            if !is_filter {
                break;
            }
            pattern = rest;
        }
        filters.included.compile()?;
        filters.excluded.compile()?;
        Ok((pattern, filters))
    }

    /// Returns whether a word is a filter. One that has no value yet changes nothing.
    fn add(&mut self, word: &str) -> bool {
        match word.split_once(':') {
            Some(("in", paths)) => self.included.prepend(paths),
            Some(("not", paths)) => self.excluded.prepend(paths),
            Some(("is", "word")) => self.is_whole_word = true,
            Some(("case", "yes")) => self.case = Case::Matched,
            Some(("case", "no")) => self.case = Case::Ignored,
            Some(("case", "keep")) => self.case = Case::Kept,
            _ => return false,
        }
        true
    }

    /// Returns whether a file, relative to the project, is searched.
    pub fn admits(&self, path: &str) -> bool {
        (self.included.typed.is_empty() || self.included.set.is_match(path))
            && !self.excluded.set.is_match(path)
    }

    /// Returns whether some files are left out.
    pub const fn has_paths(&self) -> bool {
        !self.included.typed.is_empty() || !self.excluded.typed.is_empty()
    }

    /// Says in words what is in effect, or returns `None` without any filter.
    pub fn describe(&self) -> Option<String> {
        let mut parts = Vec::new();
        for (word, paths) in [("in", &self.included), ("not in", &self.excluded)] {
            if !paths.typed.is_empty() {
                parts.push(format!("{word} {}", paths.typed.join(" or ")));
            }
        }
        if self.is_whole_word {
            parts.push("whole words".into());
        }
        match self.case {
            Case::Smart => {}
            Case::Matched => parts.push("matching case".into()),
            Case::Ignored => parts.push("ignoring case".into()),
            Case::Kept => parts.push("keeping case".into()),
        }
        (!parts.is_empty()).then(|| parts.join(", "))
    }
}

impl Paths {
    fn prepend(&mut self, path: &str) {
        let path = path.trim_matches('"');
        if !path.is_empty() {
            self.typed.insert(0, path.into());
        }
    }

    /// As in `.gitignore`, a name without a slash inside matches at any depth, and a folder stands
    /// for everything in it.
    fn compile(&mut self) -> Result {
        let invalid = |error: globset::Error| Error::failed(error.to_string());
        let mut builder = GlobSetBuilder::new();
        for typed in &self.typed {
            let name = typed.trim_end_matches('/');
            let whole = match name.strip_prefix("./").or(name.strip_prefix('/')) {
                Some(rooted) => rooted.into(),
                None if matches!(name, "" | ".") => "*".into(),
                None if name.contains('/') => name.into(),
                None => format!("**/{name}"),
            };
            for glob in [format!("{whole}/**"), whole] {
                let glob = GlobBuilder::new(&glob).literal_separator(true).build();
                builder.add(glob.map_err(|error| {
                    Error::failed(format!("{typed} is not a valid glob: {}", error.kind()))
                })?);
            }
        }
        self.set = builder.build().map_err(invalid)?;
        Ok(())
    }
}

/// Returns what precedes the last word, and that word. A quoted path may contain spaces.
fn last_word(text: &str) -> Option<(&str, &str)> {
    let text = text.trim_end_matches(' ');
    let quote = text.strip_suffix('"').and_then(|open| open.rfind(":\""));
    let space = text[..quote.unwrap_or(text.len())].rfind(' ')?;
    let rest = text[..space].trim_end_matches(' ');
    (!rest.is_empty()).then_some((rest, &text[space + 1..]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_known_words_at_the_end_are_filters() {
        for (query, pattern, described) in [
            ("a b ", "a b ", None),
            ("in:src", "in:src", None),
            (" in:src", " in:src", None),
            ("a in:src b", "a in:src b", None),
            ("a is:open", "a is:open", None),
            (r"a in\:src", r"a in\:src", None),
            ("a in:", "a", None),
            (
                "a  b  is:word case:no ",
                "a  b",
                Some("whole words, ignoring case"),
            ),
            (
                r#"a in:src not:*.md in:"my docs""#,
                "a",
                Some("in src or my docs, not in *.md"),
            ),
        ] {
            let (found, filters) = Filters::split(query).unwrap();
            assert_eq!((found, filters.describe().as_deref()), (pattern, described));
        }
        let error = Filters::split("a in:[").unwrap_err();
        assert!(error.message.starts_with("[ is not a valid glob"));
    }

    #[test]
    fn paths_match_as_in_gitignore() {
        let all = ["a.py", "src/a.py", "src/b/c.md", "srcs/a.py", "x/src/d.rs"];
        for (filters, expected) in [
            ("in:src", "src/a.py src/b/c.md x/src/d.rs"),
            ("in:./src/", "src/a.py src/b/c.md"),
            ("in:src/*.py", "src/a.py"),
            ("in:*.py not:src", "a.py srcs/a.py"),
            ("in:*.{md,rs}", "src/b/c.md x/src/d.rs"),
            ("in:/a.py in:src/b", "a.py src/b/c.md"),
            ("in:. not:*.py", "src/b/c.md x/src/d.rs"),
        ] {
            let (_, parsed) = Filters::split(&format!("a {filters}")).unwrap();
            let admitted = Vec::from_iter(all.into_iter().filter(|path| parsed.admits(path)));
            assert_eq!(admitted.join(" "), expected, "{filters}");
        }
    }
}
