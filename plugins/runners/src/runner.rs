//! The definition of a runner, as in `runners.toml`. `docs/running-tests.md` describes the keys.

use std::collections::BTreeMap;

use regex_lite::{Regex, RegexBuilder};
use serde::Deserialize;

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "kebab-case")]
pub struct Runner {
    #[serde(skip)]
    pub name: String,
    pub files: Vec<String>,
    pub tests: Option<Vec<String>>,
    pub roots: Vec<String>,
    pub mention: Option<String>,
    pub install: String,

    pub command: Vec<String>,
    pub options: Vec<String>,
    pub test: Option<Vec<String>>,
    pub group: Option<Vec<String>>,
    pub file: Option<Vec<String>>,
    pub package: Vec<String>,
    pub list: Vec<String>,
    /// The use of each setting in `.vscode/settings.json`, by a glob for its name.
    pub vscode: BTreeMap<String, String>,
    pub debug: Option<Debugging>,

    pub naming: Naming,
    pub find_test: Option<Pattern>,
    pub find_group: Option<Pattern>,
    pub find_ignore: Option<Pattern>,
    pub find_variable: Option<Pattern>,

    pub output: Format,
    pub passed: Option<Pattern>,
    pub failed: Option<Pattern>,
    pub skipped: Option<Pattern>,
    pub finished: Option<Pattern>,
    pub unmatched: Option<Pattern>,
    pub codes: Vec<i32>,
}

/// The settings for running a test under the debugger.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "kebab-case")]
pub struct Debugging {
    /// As in `launch.json`.
    #[serde(rename = "type")]
    pub kind: String,
    pub remove: Vec<String>,
    pub add: Vec<String>,
    /// The names of the function that a failing test calls, or
    /// else the adapter's filter for its exceptions.
    pub stop_in: Vec<String>,
    pub stop_on: Option<String>,
    pub stop_if: Option<String>,
}

/// How a runner addresses tests.
#[derive(Clone, Copy, Debug, Default, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "kebab-case")]
pub enum Naming {
    /// By file, and by the titles of the groups and the test, joined with spaces.
    #[default]
    Titles,
    Pytest,
    Go,
    Cargo,
}

/// How a runner reports results.
#[derive(Clone, Copy, Debug, Default, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "kebab-case")]
pub enum Format {
    /// Lines that match `passed`, `failed` and `skipped`.
    #[default]
    Lines,
    Json,
    Go,
    Cargo,
    Jest,
}

/// A regular expression in which `^` and `$` match in every line.
#[derive(Debug, Deserialize)]
#[serde(try_from = "String")]
pub struct Pattern(pub Regex);

impl TryFrom<String> for Pattern {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        let regex = RegexBuilder::new(&text).multi_line(true).crlf(true).build();
        regex
            .map(Self)
            .map_err(|why| format!("invalid regular expression: {why}"))
    }
}

impl Runner {
    /// Returns whether a file has one of the names that the runner is for.
    pub fn is_for(&self, path: &str) -> bool {
        self.files.iter().any(|it| is_named(path, it))
    }

    /// Returns whether a file's name shows that its package has tests.
    pub fn suggests_tests(&self, path: &str) -> bool {
        let globs = self.tests.as_ref().unwrap_or(&self.files);
        globs.iter().any(|it| is_named(path, it))
    }

    pub(crate) fn check(&self) -> Result<(), String> {
        let globs = self.files.iter().chain(&self.roots);
        for glob in globs.chain(self.tests.iter().flatten()) {
            glob::Pattern::new(glob)
                .map_err(|why| format!("invalid pattern {glob}: {}", why.msg))?;
        }
        if self.files.is_empty() {
            return Err(r#"`files` is missing; add patterns such as ["*.rb"]"#.into());
        }
        if !matches!(self.command.as_slice(), [_, .., last] if last == "...") {
            return Err(r#"write `command` as ["PROGRAM", "..."], with "..." at its end"#.into());
        }
        if self.output == Format::Lines && (self.passed.is_none() || self.failed.is_none()) {
            return Err(
                "its results cannot be read; set `output`, or `passed` and `failed`".into(),
            );
        }
        Ok(())
    }
}

/// Returns whether the end of a path matches a glob.
pub fn is_named(path: &str, glob: &str) -> bool {
    let start = path.rmatch_indices('/').nth(glob.matches('/').count());
    let end = start.map_or(path, |it| &path[it.0 + 1..]);
    glob::Pattern::new(glob).is_ok_and(|it| it.matches(end))
}
