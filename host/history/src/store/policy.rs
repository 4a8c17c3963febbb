//! Which files get versions, and how long those are kept.

use std::collections::BTreeMap;
use std::path::Path;

use apex_config::history::{self, DAYS, EXCLUDE, FILE_SIZE, SECRET_PATTERNS, SIZE, SWITCH};
use apex_config::settings::{SETTINGS, truth};
use apex_replica::model::records::{PathDigest, TEMPORARY_FILE};
use apex_replica::model::state::State;
use apex_replica::replica::private::{self, PATTERNS_SETTING};
use apex_replica::stored::history::CONTENTS_LEN_MAX;
use apex_sys::project;

use crate::model::hash::{Hash, hash};
use crate::model::repository::GIT_NAME;
use crate::model::tree::TOO_LARGE;
use crate::names::{matches_any_spelling, name_of};
use crate::patterns::Patterns;
use crate::secrets::{IsTracked, Secrets};

pub(crate) const DAY_MS: u64 = 24 * 3600 * 1000;
pub(crate) const PRIVATE: &str = "it is private";
const EXCLUDED: &str = "it matches history.exclude";
/// Files that programs create for one call of an editor.
const TEMPORARY_PATTERNS: &str = "*/crontab.??????/crontab:*/git-blob-??????/*:*/git-difftool.*/*";

/// The session's settings that concern history.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Policy {
    settings: BTreeMap<String, String>,
    /// These are compiled from their settings.
    exclusions: Patterns,
    pub(crate) secrets: Secrets,
}

impl Policy {
    pub(crate) fn of(state: &State, is_tracked: IsTracked) -> Self {
        let mut policy = Self {
            secrets: Secrets::new("", is_tracked),
            ..Self::default()
        };
        for (key, value) in &state.meta().settings {
            if Self::reads(key) {
                policy.set(key, Some(value));
            }
        }
        policy
    }

    pub(crate) fn reads(key: &str) -> bool {
        [SWITCH, DAYS, SIZE, FILE_SIZE, EXCLUDE].contains(&key)
            || [PATTERNS_SETTING, SECRET_PATTERNS].contains(&key)
            || TEMPORARY_FILE.parameter(key).is_some()
    }

    pub(crate) fn set(&mut self, key: &str, value: Option<&str>) {
        match key {
            EXCLUDE => self.exclusions = Patterns::parse(value.unwrap_or_default()),
            SECRET_PATTERNS => self.secrets.set_patterns(value.unwrap_or_default()),
            _ => {}
        }

        match value {
            Some(value) => self.settings.insert(key.into(), value.into()),
            None => self.settings.remove(key),
        };
    }

    pub(crate) fn digest(&self) -> Hash {
        let own = self
            .settings
            .iter()
            .filter(|it| TEMPORARY_FILE.parameter(it.0).is_none());
        hash(format!("{:?}", Vec::from_iter(own)).as_bytes())
    }

    pub(crate) fn is_on(&self) -> bool {
        self.value(SWITCH, truth).unwrap_or(true)
    }

    /// A mistyped limit is no limit, so that it erases nothing.
    pub(crate) fn age_ms_max(&self) -> u64 {
        self.value(DAYS, history::days)
            .map_or(u64::MAX, |days| days.saturating_mul(DAY_MS))
    }

    pub(crate) fn store_len_max(&self) -> u64 {
        self.value(SIZE, history::size).unwrap_or(u64::MAX)
    }

    pub(crate) fn file_len_max(&self) -> u64 {
        self.value(FILE_SIZE, history::size)
            .unwrap_or(u64::MAX)
            .min(CONTENTS_LEN_MAX)
    }

    /// Returns why a file of this size gets no versions, and hides those that it has.
    pub(crate) fn refusal(&self, path: &Path, len: u64) -> Option<&'static str> {
        let name = name_of(path);
        let is_match = |pattern: &str| matches_any_spelling(pattern, &name);
        let private_patterns = self.settings.get(PATTERNS_SETTING);
        let is_temporary = |dir: &Path| project::is_shared(dir) || dir == std::env::temp_dir();
        if private::is_covered(private_patterns.map_or("", String::as_str), is_match) {
            Some(PRIVATE)
        } else if self.exclusions.verdict(path) == Some(true) {
            Some(EXCLUDED)
        } else if TEMPORARY_PATTERNS.split(':').any(is_match)
            || TEMPORARY_FILE
                .at(PathDigest::of(&name))
                .get(&self.settings)
                .is_some()
            || path.parent().is_some_and(is_temporary)
        {
            Some("it is a temporary file")
        } else if project::is_vcs_metadata(path) && !leads_to_repository(path) {
            Some("it is version control metadata")
        } else {
            (len > self.file_len_max()).then_some(TOO_LARGE)
        }
    }

    /// Returns why the user keeps a file out of the history, if that is so.
    pub(crate) fn exclusion(&self, path: &Path) -> Option<&'static str> {
        self.refusal(path, 0)
            .filter(|why| [PRIVATE, EXCLUDED].contains(why))
    }

    fn value<T>(&self, key: &str, parse: fn(&str) -> Option<T>) -> Option<T> {
        match self.settings.get(key) {
            Some(value) => parse(value),
            None => parse(SETTINGS.iter().find(|it| it.key == key)?.default),
        }
    }
}

/// Returns whether a file is the `.git` of a submodule, which only says where its repository is.
fn leads_to_repository(path: &Path) -> bool {
    path.ends_with(GIT_NAME) && !path.parent().is_some_and(project::is_vcs_metadata)
}
