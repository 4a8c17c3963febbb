//! The filters that can follow a pattern, as in `total in:src not:*.md is:word case:yes`.

use apex_sdk::Result;
use apex_sdk::files::{self, Query};

use crate::folders::Folder;

/// Shown while nothing matches. All hints use these examples, which show a folder and a glob.
pub const USAGE: &str = "filters go after the text: in:src not:*.md is:word case:yes";

/// How capitals are matched.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Case {
    /// They matter only if the pattern has one. Only scripts use this, since no switch can show it.
    Smart,
    Matched,
    #[default]
    Ignored,
    /// They are ignored, and a replacement gets those of the text that it replaces.
    Kept,
}

#[derive(Clone, Debug, Default)]
pub struct Filters {
    pub case: Case,
    pub is_whole_word: bool,
    /// Whether the user has said that the pattern is a regular expression.
    pub is_regex: bool,
    /// Globs or folders, as they were typed.
    pub included: Vec<String>,
    pub excluded: Vec<String>,
}

impl Filters {
    /// Returns those of a script, which cannot write any.
    pub fn of_script() -> Self {
        Self {
            case: Case::Smart,
            ..Self::default()
        }
    }

    /// Splits a query into its pattern and the filters at its end. The first word is never one.
    pub fn split(query: &str) -> (&str, Self) {
        let mut filters = Self::default();
        let mut pattern = query;
        while let Some((rest, word)) = last_word(pattern) {
            let is_filter = filters.add(word);
            if !is_filter {
                break;
            }
            pattern = rest;
        }
        (pattern, filters)
    }

    /// Returns whether a word is a filter. One that has no value yet changes nothing.
    fn add(&mut self, word: &str) -> bool {
        match word.split_once(':') {
            Some(("in", paths)) => prepend(&mut self.included, paths),
            Some(("not", paths)) => prepend(&mut self.excluded, paths),
            Some(("is", "word")) => self.is_whole_word = true,
            Some(("is", "regex")) => self.is_regex = true,
            Some(("case", "yes")) => self.case = Case::Matched,
            Some(("case", "no")) => self.case = Case::Ignored,
            Some(("case", "keep")) => self.case = Case::Kept,
            _ => return false,
        }
        true
    }

    /// Starts a search in the chosen files of a folder, and returns its request.
    pub fn search(&self, folder: Folder<'_>, query: &Query) -> Result<u64> {
        let here = |globs: &[String]| Vec::from_iter(globs.iter().map(|glob| folder.glob(glob)));
        files::search_in(
            folder.root,
            query,
            &here(&self.included),
            &here(&self.excluded),
        )
    }

    /// Says in words what is in effect, or returns `None` without any filter.
    pub fn describe(&self) -> Option<String> {
        let mut parts = Vec::new();
        for (word, paths) in [("in", &self.included), ("not in", &self.excluded)] {
            if !paths.is_empty() {
                parts.push(format!("{word} {}", paths.join(" or ")));
            }
        }
        if self.is_whole_word {
            parts.push("whole words".into());
        }
        match self.case {
            Case::Smart | Case::Ignored => {}
            Case::Matched => parts.push("matching case".into()),
            Case::Kept => parts.push("keeping case".into()),
        }
        (!parts.is_empty()).then(|| parts.join(", "))
    }
}

fn prepend(paths: &mut Vec<String>, path: &str) {
    let path = path.trim_matches('"');
    if !path.is_empty() {
        paths.insert(0, path.into());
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
                "a  b  is:word case:yes ",
                "a  b",
                Some("whole words, matching case"),
            ),
            (
                r#"a in:src not:*.md in:"my docs""#,
                "a",
                Some("in src or my docs, not in *.md"),
            ),
        ] {
            let (found, filters) = Filters::split(query);
            assert_eq!((found, filters.describe().as_deref()), (pattern, described));
        }
    }
}
