//! The few git settings that decide which files belong to a project, and where they come from.

use std::env;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use apex_sys::xdg::{self, Base};

use super::conditions::Facts;
use crate::project::read_config;
use crate::storage::files::paths::expand_home;

/// The most files that one configuration file includes, directly or not.
const INCLUDE_COUNT_MAX: usize = 16;
/// Includes that are not followed are listed only up to this total.
const FILE_COUNT_MAX: usize = 64;
const SHA1_LEN: usize = 20;
const SHA256_LEN: usize = 32;

#[derive(Clone, Debug)]
pub(in crate::project) struct Config {
    /// A relative path starts at the root of the work tree.
    pub(in crate::project) excludes_file: PathBuf,
    pub(in crate::project) ignores_case: bool,
    /// The length of an object id, in bytes.
    pub(super) hash_len: usize,
    /// A relative path starts at the root of the work tree.
    pub(super) attributes_file: PathBuf,
    /// The files that git may read its settings from, including missing ones.
    pub(super) files: Vec<PathBuf>,
    pub(super) remote_urls: Vec<String>,
    /// Whether there are conditional includes, which are followed only if the facts are known.
    pub(super) has_conditions: bool,
    facts: Option<Arc<Facts>>,
}

impl Config {
    /// Returns the settings of the system and the user.
    pub(in crate::project) fn of_user() -> Self {
        Self::of_user_given(None)
    }

    pub(super) fn of_user_given(facts: Option<Facts>) -> Self {
        let variable = |name| env::var_os(name).map(PathBuf::from);
        let directory = Base::Config.root(xdg::environment);
        let directory = directory.unwrap_or_else(|| expand_home("~/.config"));
        let mut config = Self {
            excludes_file: directory.join("git/ignore"),
            ignores_case: false,
            hash_len: SHA1_LEN,
            attributes_file: directory.join("git/attributes"),
            files: Vec::new(),
            remote_urls: Vec::new(),
            has_conditions: false,
            facts: facts.map(Arc::new),
        };
        config.read(&variable("GIT_CONFIG_SYSTEM").unwrap_or_else(|| "/etc/gitconfig".into()));
        if let Some(path) = variable("GIT_CONFIG_GLOBAL") {
            config.read(&path);
        } else {
            config.read(&directory.join("git/config"));
            config.read(&expand_home("~/.gitconfig"));
        }
        config
    }

    /// Applies the settings of a file, if it can be read.
    pub(super) fn read(&mut self, path: &Path) {
        self.include(path, &mut 0);
    }

    fn include(&mut self, path: &Path, include_count: &mut usize) {
        self.files.push(path.to_owned());
        let text = read_config(path).ok().flatten().unwrap_or_default();
        let (mut section, mut subsection) = (String::new(), None);
        for mut line in text.lines().map(str::trim_start) {
            if let Some((name, inner, rest)) = split_header(line) {
                (section, subsection, line) = (name.to_ascii_lowercase(), inner, rest);
            }
            let (key, value) = line.split_once('=').unwrap_or((line, "true"));
            let value = unquote(value);
            let included = || path.with_file_name("").join(expand_home(&value));
            let key = key.trim().to_ascii_lowercase();
            match (section.as_str(), subsection, key.as_str()) {
                ("core", None, "excludesfile") => self.excludes_file = expand_home(&value),
                ("core", None, "attributesfile") => self.attributes_file = expand_home(&value),
                ("core", None, "ignorecase") => {
                    self.ignores_case =
                        ["true", "yes", "on", "1"].contains(&&*value.to_lowercase());
                }
                ("extensions", None, "objectformat") if value == "sha256" => {
                    self.hash_len = SHA256_LEN;
                }
                ("remote", Some(_), "url") => self.remote_urls.push(value),
                ("include", None, "path") | ("includeif", Some(_), "path") => {
                    self.has_conditions |= subsection.is_some();
                    let is_met = |it| {
                        self.facts
                            .as_ref()
                            .is_some_and(|facts| facts.meet(it, path))
                    };
                    if subsection.is_none_or(is_met) && *include_count < INCLUDE_COUNT_MAX {
                        *include_count += 1;
                        self.include(&included(), include_count);
                    } else if self.files.len() < FILE_COUNT_MAX {
                        self.files.push(included());
                    }
                }
                _ => {}
            }
        }
    }
}

/// Splits a line such as `[remote "origin"] url = x`.
fn split_header(line: &str) -> Option<(&str, Option<&str>, &str)> {
    let line = line.strip_prefix('[')?;
    let (name, rest) = line.split_once(']')?;
    let Some((name, _)) = name.split_once('"') else {
        return Some((name, None, rest));
    };

    let (subsection, rest) = line[name.len() + 1..].split_once("\"]")?;
    Some((name.trim_end(), Some(subsection), rest))
}

/// Removes the quotes, escapes and comment from a value.
fn unquote(text: &str) -> String {
    let (mut value, mut is_quoted) = (String::new(), false);
    let mut chars = text.chars();
    while let Some(c) = chars.next() {
        match c {
            '"' => is_quoted = !is_quoted,
            '\\' => value.extend(chars.next()),
            '#' | ';' if !is_quoted => break,
            _ => value.push(c),
        }
    }
    value.trim().into()
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::storage::disk::testing::TempDir;

    #[test]
    fn values_are_unquoted_and_an_include_loop_ends() {
        let temp = TempDir::new();
        let main = "\u{feff}[Core] ignoreCase\r\n[include]\r\n\tpath = more ; comment\r\n\
                    [core \"other\"]\r\nexcludesfile = wrong\r\n";
        let more = "[core]\nexcludesFile = \"my #1\" # comment\n[include]\npath = more\n";
        fs::write(temp.path().join("main"), main).unwrap();
        fs::write(temp.path().join("more"), more).unwrap();
        let mut config = Config::of_user();
        config.read(&temp.path().join("main"));
        assert_eq!(config.excludes_file, Path::new("my #1"));
        assert!(config.ignores_case);
    }
}
