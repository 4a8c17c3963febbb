//! The definition of a runner, as in `runners.toml`.
//! `docs/tools/reference/program-tables.md` describes the keys.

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
    pub workspace: Vec<String>,
    pub mention: Option<String>,
    /// An expression for the text of each file that shows that a project uses it, by a glob.
    pub stated_in: BTreeMap<String, Pattern>,
    pub likely: Option<Pattern>,
    pub rank: Rank,
    pub install: String,

    pub programs: Vec<String>,
    pub replaces: Vec<String>,
    pub value_options: String,

    pub wrapper: Option<String>,
    pub command: Vec<String>,
    pub options: Vec<String>,
    pub test: Option<Vec<String>>,
    pub group: Option<Vec<String>>,
    pub file: Option<Vec<String>>,
    pub package: Vec<String>,
    pub list: Vec<String>,
    pub inheritors: Vec<String>,
    /// The use of each setting in `.vscode/settings.json`, by a glob for its name.
    pub vscode: BTreeMap<String, String>,
    pub debug: Option<Debugging>,

    pub naming: Naming,
    pub find_test: Option<Pattern>,
    pub find_group: Option<Pattern>,
    pub find_ignore: Option<Pattern>,
    pub find_variable: Option<Pattern>,

    pub output: Format,
    pub reports: Vec<String>,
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

/// When a runner is used for the files that it fits.
#[derive(Clone, Copy, Debug, Default, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "kebab-case")]
pub enum Rank {
    /// If the project shows that it uses it.
    #[default]
    Ordinary,
    /// Also if the project shows nothing.
    Usual,
    /// Only if no other runner is used.
    Last,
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
    Java,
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
    Tap,
    Junit,
    /// TAP and JUnit XML if there is any, and otherwise only the exit status.
    Any,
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

    /// Returns whether it has no arguments for fewer tests than a package's, and its results need
    /// not say in which file they are.
    pub fn runs_everything(&self) -> bool {
        let has_none = self.test.is_none() && self.group.is_none() && self.file.is_none();
        has_none && matches!(self.output, Format::Tap | Format::Junit | Format::Any)
    }

    /// Returns whether a package's script decides how it starts. A user who has given it another
    /// command has chosen that instead.
    pub(crate) fn follows_script(&self) -> bool {
        let command = self.command.join(" ");
        let mut rests = self.programs.iter().map(|it| command.strip_prefix(it));
        rests.any(|rest| matches!(rest, Some(" ..." | " run ...")))
    }

    /// Returns whether it is the runner for a `test` script that starts no known one.
    pub(crate) fn is_whole_script(&self) -> bool {
        self.command == ["npm", "test", "..."]
    }

    /// Returns whether the word after an option is its value, even if it looks like a path.
    pub(crate) fn takes_value(&self, option: &str) -> bool {
        is_in(&self.value_options, option)
    }

    pub(crate) fn check(&self) -> Result<(), String> {
        let globs = self.files.iter().chain(&self.roots).chain(&self.workspace);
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

/// Returns whether a word is one of those in a text.
pub(crate) fn is_in(list: &str, word: &str) -> bool {
    list.split_whitespace().any(|known| known == word)
}
