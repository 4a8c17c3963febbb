//! The names of a tool's commands beyond those in its manifest, for the times when it does not run.
//!
//! The names that a tool has registered are kept in the cache, so that they outlast the daemon. A
//! script that has never run is searched for the calls that would register them.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use apex_config::commands::is_name;
use apex_sys::private;

use crate::hash::sha256;
use crate::packages::script::is_script;
use crate::packages::watch::Found;

const NAME_COUNT_MAX: usize = 1024;
const FILE_LEN_MAX: u64 = 1 << 17;

#[derive(Debug, Default)]
pub(super) struct Vocabulary {
    /// The hash of the version that ran last.
    pub(super) sha256: String,
    pub(super) registered: BTreeSet<String>,
    /// The names that the source of a script seems to register.
    pub(super) guessed: BTreeSet<String>,
}

pub(super) struct Vocabularies {
    directory: PathBuf,
    by_tool: BTreeMap<PathBuf, Vocabulary>,
}

impl Vocabularies {
    pub(super) fn new(cache_dir: &Path) -> Self {
        Self {
            directory: cache_dir.join("commands"),
            by_tool: BTreeMap::new(),
        }
    }

    pub(super) fn get(&self, tool: &Path) -> Option<&Vocabulary> {
        self.by_tool.get(tool)
    }

    pub(super) fn found(&mut self, found: &Found) {
        let file = self.file_of(&found.path);
        let known = self.by_tool.entry(found.path.clone());
        let known = known.or_insert_with(|| read(&file).unwrap_or_default());
        if let Ok(contents) = &found.contents
            && is_script(&found.path)
        {
            known.guessed = guess(&String::from_utf8_lossy(&contents.bytes));
        }
    }

    pub(super) fn removed(&mut self, tool: &Path) {
        self.by_tool.remove(tool);
        // A tool that has never run has no file.
        drop(std::fs::remove_file(self.file_of(tool)));
    }

    /// Notes the commands of a version. Returns whether any of that is new.
    pub(super) fn register(&mut self, tool: &Path, sha256: &str, names: Vec<String>) -> bool {
        let file = self.file_of(tool);
        let Some(known) = self.by_tool.get_mut(tool) else {
            return false;
        };

        // A sleeping tool registers only some of its commands.
        let is_same_version = known.sha256 == sha256;
        let earlier = known.registered.iter().filter(|_| is_same_version).cloned();
        let registered = valid(earlier.chain(names));
        if is_same_version && registered == known.registered {
            return false;
        }

        known.sha256 = sha256.into();
        known.registered = registered;
        let names = Vec::from_iter(known.registered.iter().map(String::as_str));
        let text = format!("{sha256}\n{}", names.join("\n"));
        let written = private::create_dir(&self.directory)
            .and_then(|()| private::replace(&file, &[text.as_bytes()]));
        if let Err(error) = written {
            tracing::warn!("cannot cache the names of a tool's commands: {error}");
        }
        true
    }

    fn file_of(&self, tool: &Path) -> PathBuf {
        self.directory
            .join(sha256(tool.as_os_str().as_encoded_bytes()))
    }
}

fn read(file: &Path) -> Option<Vocabulary> {
    let text = String::from_utf8(private::read(file, FILE_LEN_MAX).ok()?).ok()?;
    let mut lines = text.lines().map(String::from);
    Some(Vocabulary {
        sha256: lines.next()?,
        registered: valid(lines),
        guessed: BTreeSet::new(),
    })
}

/// Finds the literal names in calls such as `apex.command("Sort", …)`.
fn guess(source: &str) -> BTreeSet<String> {
    const QUOTES: [char; 3] = ['"', '\'', '`'];

    let calls = source.split(".command(").skip(1);
    valid(calls.filter_map(|arguments| {
        let (name, _) = arguments
            .trim_start()
            .strip_prefix(QUOTES)?
            .split_once(QUOTES)?;
        Some(name.into())
    }))
}

fn valid(names: impl Iterator<Item = String>) -> BTreeSet<String> {
    names
        .filter(|name| is_name(name))
        .take(NAME_COUNT_MAX)
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_literal_names_are_guessed() {
        let source =
            "apex.command('A', ''); apex\n.command(\n  \"B\", ''); apex.command(name, 'C');";
        assert_eq!(Vec::from_iter(guess(source)), ["A", "B"]);
    }
}
