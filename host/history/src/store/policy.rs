//! Which files get versions, and how long those are kept.

use std::collections::BTreeMap;
use std::path::Path;

use apex_config::history::{self, DAYS, EXCLUDE, FILE_SIZE, SIZE, SWITCH};
use apex_config::settings::{SETTINGS, truth};
use apex_replica::model::records::{PathDigest, TEMPORARY_FILE};
use apex_replica::model::state::State;
use apex_replica::protocol::v2::extension::versions::CONTENTS_LEN_MAX;
use apex_replica::replica::private::{PATTERNS_DEFAULT, PATTERNS_SETTING};
use apex_replica::text::wildcard;
use apex_sys::project;

use super::exclusions::Exclusions;
use crate::model::hash::{Hash, hash};
use crate::model::repository::GIT_NAME;
use crate::model::tree::TOO_LARGE;
use crate::names::{matches_any_spelling, name_of};

pub(crate) const DAY_MS: u64 = 24 * 3600 * 1000;
pub(crate) const PRIVATE: &str = "it is private";
const EXCLUDED: &str = "it matches history.exclude";
/// Files that programs create for one call of an editor.
const TEMPORARY_PATTERNS: &str = "*/crontab.??????/crontab:*/git-blob-??????/*:*/git-difftool.*/*";
/// The names of files that usually hold passwords or keys.
const SECRET_PATTERNS: &str = ".env .env.* .env-* .env_* *.env .envrc .dev.vars .netrc .authinfo \
    .pgpass .my.cnf .npmrc .pypirc .htpasswd .vault?pass* .git-credentials credentials \
    credentials.* secret.* secrets.* *.decrypted* *kubeconfig *.tfvars *.tfstate *.pem *.key \
    *.p12 *.pfx *.ppk id_rsa id_dsa id_ecdsa id_ed25519 id_*_sk";
const EXAMPLE_PATTERNS: &str = "*.example *.sample *.template *.dist";
/// The text before a private key in PEM, PGP, age and a kubeconfig.
const KEY_MARKS: [&str; 4] = [
    " PRIVATE KEY-----",
    " PRIVATE KEY BLOCK-----",
    "AGE-SECRET-KEY-1",
    "client-key-data:",
];
/// How far into a file those are looked for. Certificates often come first.
const HEAD_LEN: usize = 8192;

/// Returns whether a file's name or its start suggests that it holds secrets.
pub(crate) fn looks_secret(path: &Path, bytes: &[u8]) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let is_in = |all: &str| all.split(' ').any(|it| wildcard::matches(it, &name));
    let head = String::from_utf8_lossy(&bytes[..bytes.len().min(HEAD_LEN)]);
    is_in(SECRET_PATTERNS) && !is_in(EXAMPLE_PATTERNS)
        || KEY_MARKS.iter().any(|mark| head.contains(mark))
}

/// The session's settings that concern history.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Policy {
    settings: BTreeMap<String, String>,
    /// Compiled from their setting.
    exclusions: Exclusions,
}

impl Policy {
    pub(crate) fn of(state: &State) -> Self {
        let mut policy = Self::default();
        for (key, value) in &state.meta().settings {
            if Self::reads(key) {
                policy.set(key, Some(value));
            }
        }
        policy
    }

    pub(crate) fn reads(key: &str) -> bool {
        [SWITCH, DAYS, SIZE, FILE_SIZE, EXCLUDE, PATTERNS_SETTING].contains(&key)
            || TEMPORARY_FILE.parameter(key).is_some()
    }

    pub(crate) fn set(&mut self, key: &str, value: Option<&str>) {
        if key == EXCLUDE {
            self.exclusions = Exclusions::parse(value.unwrap_or_default());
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

    /// Returns why a file of this size gets no versions.
    pub(crate) fn refusal(&self, path: &Path, len: u64) -> Option<&'static str> {
        let name = name_of(path);
        let matches = |all: &str| {
            all.split(':')
                .any(|it| matches_any_spelling(it.trim(), &name))
        };
        let is_temporary = |dir: &Path| project::is_shared(dir) || dir == std::env::temp_dir();
        if matches(
            self.settings
                .get(PATTERNS_SETTING)
                .map_or(PATTERNS_DEFAULT, String::as_str),
        ) {
            Some(PRIVATE)
        } else if self.exclusions.covers(path) {
            Some(EXCLUDED)
        } else if matches(TEMPORARY_PATTERNS)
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_secret_is_recognized_by_its_name_or_by_a_key_within_other_text() {
        for (name, text, is_secret) in [
            (".env-production", "", true),
            (".decrypted~values.yaml", "", true),
            (
                "account.json",
                "{\"key\": \"-----BEGIN PRIVATE KEY-----",
                true,
            ),
            (
                "deploy",
                "\u{feff}\r\n-----BEGIN RSA PRIVATE KEY-----",
                true,
            ),
            ("me.asc", "-----BEGIN PGP PRIVATE KEY BLOCK-----", true),
            ("keys.txt", "# created: today\nAGE-SECRET-KEY-1", true),
            ("config", "users:\n- user:\n    client-key-data: x", true),
            ("id_rsa.pub", "-----BEGIN PUBLIC KEY-----", false),
            (".env.example", "", false),
        ] {
            assert_eq!(
                looks_secret(name.as_ref(), text.as_bytes()),
                is_secret,
                "{name}"
            );
        }
    }
}
