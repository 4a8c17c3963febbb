//! Git's settings for committing, rebasing, pulling and pushing.

use std::collections::BTreeMap;

use apex_sdk::Result;

use crate::repository::Repository;

/// This leaves out the remotes' URLs, which can contain passwords.
const LIST: &str = "config -z --get-regexp \
                    ^(branch|commit|gpg|merge.ff|pull|push|rebase|submodule.recurse)|\
                    ^remote.+push(default)?$|^user.signingkey";

pub struct Settings(BTreeMap<String, String>);

impl Settings {
    pub async fn read(at: &Repository) -> Result<Self> {
        let output = at.git(LIST).output().await?.stdout;
        Ok(Self::parse(&String::from_utf8_lossy(&output)))
    }

    /// Parses the output of `git config -z`.
    pub fn parse(text: &str) -> Self {
        let parse = |entry: &str| {
            let (key, value) = entry.split_once('\n').unwrap_or((entry, "true"));
            (key.into(), value.into())
        };
        Self(text.split_terminator('\0').map(parse).collect())
    }

    /// The first and last part of `key` are in lower case.
    pub fn value(&self, key: &str) -> Option<&str> {
        self.0.get(key).map(String::as_str)
    }

    pub fn is_on(&self, key: &str) -> bool {
        self.value(key).is_some_and(is_on)
    }

    pub fn of_branch(&self, branch: &str, key: &str) -> Option<&str> {
        self.value(&format!("branch.{branch}.{key}"))
    }

    /// Returns the clean-up mode for messages, if the user has chosen one.
    pub fn cleanup(&self) -> Option<&str> {
        self.value("commit.cleanup").filter(|it| *it != "default")
    }
}

pub fn is_on(value: &str) -> bool {
    !["false", "no", "off", "0", ""].contains(&value.to_lowercase().as_str())
}
