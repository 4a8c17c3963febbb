//! The names of tests, which select them and identify their results.

use serde::{Deserialize, Serialize};

/// Stands for a part of a name that is computed when the test runs.
pub const ANY: char = '…';

/// Starts a part of a name that tells results apart, but by which the runner cannot select a test.
pub const NOTE: char = '\u{1}';

/// A test, or a group of tests.
#[derive(Clone, Debug, Default, Deserialize, Serialize, PartialEq, Eq, PartialOrd, Ord)]
pub struct Test {
    /// The scope of the names, relative to the package: a file, or the root of a Rust target.
    /// It is empty for Go.
    pub unit: String,
    /// Outermost first. With none, this is the whole unit.
    pub names: Vec<String>,
    pub is_group: bool,
}

impl Test {
    /// Returns the smallest test around this one that a runner can select.
    #[must_use]
    pub fn selectable(&self) -> Self {
        let names = self.names.iter().take_while(|it| !it.starts_with(NOTE));
        Self {
            names: names.map(|it| without_note(it).into()).collect(),
            ..self.clone()
        }
    }

    /// Returns whether a result is this test's, or that of a test inside it.
    pub fn covers(&self, other: &Self) -> bool {
        self.unit == other.unit
            && self.names.len() <= other.names.len()
            && self
                .names
                .iter()
                .zip(&other.names)
                .all(|(own, it)| matches(own, it))
    }
}

fn without_note(name: &str) -> &str {
    name.split(NOTE).next().unwrap_or_default()
}

fn matches(pattern: &str, name: &str) -> bool {
    if pattern.contains(NOTE) {
        return pattern == name;
    }
    let name = without_note(name);
    let Some((first, rest)) = pattern.split_once(ANY) else {
        return pattern == name;
    };
    let (middle, last) = rest.rsplit_once(ANY).unwrap_or(("", rest));
    let Some(name) = name
        .strip_prefix(first)
        .and_then(|it| it.strip_suffix(last))
    else {
        return false;
    };
    let mut parts = middle.split(ANY);
    parts
        .try_fold(name, |rest, part| Some(rest.split_once(part)?.1))
        .is_some()
}

/// Returns a regular expression for a name, which is valid in Go and in JavaScript.
pub fn expression(name: &str) -> String {
    let mut text = String::new();
    for c in name.chars() {
        match c {
            ANY => text.push_str(r"[\s\S]*"),
            '\0' => text.push_str(r"\x00"),
            _ if r"\.+*?()|[]{}^$".contains(c) => text.extend(['\\', c]),
            _ => text.push(c),
        }
    }
    text
}
