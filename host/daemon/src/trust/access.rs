//! The user's answers about the hosts and folders that running tools have asked for.

use std::collections::{BTreeMap, BTreeSet};
use std::num::NonZeroU16;
use std::path::Path;

use apex_replica::model::access::{Access, AccessKind};
use apex_replica::protocol::trust::Action;
use apex_replica::text::name::one_line;
use serde::{Deserialize, Serialize};

use super::file::{self, TrustError, TrustStatus, normalize};
use crate::storage::files::{name_of, paths};

const NAME: &str = "tool-access.toml";
const HEADER: &str = "# Hosts and folders that tools have asked for. See `apex trust --help`.\n\n";

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct AccessFile {
    /// By the tool's name.
    tool: BTreeMap<String, ToolAccess>,
}

/// The answers for one tool, each in the form of [`Access::parse`].
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct ToolAccess {
    allowed: BTreeSet<String>,
    denied: BTreeSet<String>,
}

impl ToolAccess {
    /// An answer about a folder covers everything below it. A yes always wins, because a search
    /// of the allowed folder reaches all of that anyway.
    pub fn status(&self, wanted: &Access) -> TrustStatus {
        let contains = |other: &Access| Path::new(&wanted.target).starts_with(&other.target);
        let includes = |wide, narrow| {
            wide == narrow || (wide, narrow) == (AccessKind::Change, AccessKind::Read)
        };

        if parse(&self.allowed).any(|yes| contains(&yes) && includes(yes.kind, wanted.kind)) {
            TrustStatus::Trusted
        } else if parse(&self.denied).any(|no| contains(&no) && includes(wanted.kind, no.kind)) {
            TrustStatus::Denied
        } else {
            TrustStatus::Undecided
        }
    }

    /// Returns each allowed `HOST:PORT`.
    pub fn hosts(&self) -> impl Iterator<Item = String> {
        let hosts = parse(&self.allowed).filter(|access| access.kind == AccessKind::Connect);
        hosts.map(|access| access.target)
    }

    fn forget(&mut self, access: &Access) -> bool {
        let entry = access.to_string();
        self.allowed.remove(&entry) | self.denied.remove(&entry)
    }
}

impl AccessFile {
    /// Reads the file in the directory of another one.
    pub(super) fn read(beside: &Path) -> Result<Self, TrustError> {
        file::read(&beside.with_file_name(NAME))
    }

    pub(super) fn write(&self, beside: &Path) -> Result<(), TrustError> {
        file::write(&beside.with_file_name(NAME), HEADER, self)
    }

    pub(super) fn remove(&mut self, tool: &str) -> Option<ToolAccess> {
        self.tool.remove(tool)
    }

    pub(super) fn list(&self) -> Vec<String> {
        let mut lines = Vec::new();
        for (tool, answers) in &self.tool {
            for (verb, entries) in [("allowed", &answers.allowed), ("denied", &answers.denied)] {
                lines.extend(parse(entries).map(|access| describe(verb, tool, &access)));
            }
        }
        lines
    }

    /// Returns a confirmation.
    pub(super) fn update(
        &mut self,
        tool: &str,
        mut named: Access,
        action: Action,
    ) -> Result<String, TrustError> {
        let answers = self.tool.entry(tool.into()).or_default();
        let access = canonical(&named)?;
        // A listed folder may have become a link.
        named.target = normalize(&named.target);
        let was_listed = answers.forget(&named) | answers.forget(&access);

        let is_still_allowed = answers.status(&access) == TrustStatus::Trusted;
        let verb = match action {
            Action::Trust => {
                answers.allowed.insert(access.to_string());
                "allowed"
            }
            Action::Revoke if was_listed => "revoked",
            Action::Revoke => return Err(TrustError::NotListed(access.target)),
            Action::Deny if is_still_allowed => return Err(TrustError::Covered(access.target)),
            Action::Deny => {
                answers.denied.insert(access.to_string());
                "denied"
            }
        };
        Ok(describe(verb, tool, &access))
    }
}

/// An empty target would be a prefix of every other.
fn parse(entries: &BTreeSet<String>) -> impl Iterator<Item = Access> {
    let parsed = entries.iter().filter_map(|entry| Access::parse(entry));
    parsed.filter(|access| !access.target.is_empty())
}

fn canonical(Access { kind, target }: &Access) -> Result<Access, TrustError> {
    let target = match kind {
        AccessKind::Connect if is_host(target) => target.to_lowercase(),
        AccessKind::Connect => return Err(TrustError::NotHost(target.clone())),
        AccessKind::Read | AccessKind::Change | AccessKind::Secret if target.starts_with('/') => {
            normalize(&name_of(&paths::canonical(target)))
        }
        AccessKind::Read | AccessKind::Change | AccessKind::Secret => {
            return Err(TrustError::NotAbsolute(target.clone()));
        }
    };
    Ok(Access {
        kind: *kind,
        target,
    })
}

fn is_host(target: &str) -> bool {
    let (host, port) = target.rsplit_once(':').unwrap_or_default();
    let is_valid = |c: char| c.is_ascii_alphanumeric() || ".-_[:]".contains(c);
    !host.is_empty() && host.chars().all(is_valid) && port.parse::<NonZeroU16>().is_ok()
}

fn describe(verb: &str, tool: &str, access: &Access) -> String {
    let kind = access.kind.name();
    format!(
        "{verb} for {}: {kind} {}",
        one_line(tool),
        one_line(&access.target)
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn first_format() -> AccessFile {
        toml::from_str(include_str!("../../../../tests/data/tool-access-1.toml")).unwrap()
    }

    #[test]
    fn an_answer_covers_its_host_or_everything_below_its_folder() {
        let answers = first_format().remove("notes").unwrap();
        for (wanted, expected) in [
            ("connect api.example.org:443", TrustStatus::Trusted),
            ("connect api.example.org:4430", TrustStatus::Undecided),
            ("connect ads.example.org:443", TrustStatus::Denied),
            ("read /usr/share/dict/de", TrustStatus::Trusted),
            ("read /usr/share/dictionary", TrustStatus::Undecided),
            ("read /usr/share", TrustStatus::Undecided),
            ("change /usr/share/dict", TrustStatus::Undecided),
            ("read /srv/my notes/a", TrustStatus::Trusted),
            ("change /srv/other", TrustStatus::Denied),
        ] {
            assert_eq!(
                answers.status(&Access::parse(wanted).unwrap()),
                expected,
                "{wanted}"
            );
        }
    }

    #[test]
    fn a_decision_that_would_have_no_effect_is_refused() {
        for (access, action, words) in [
            ("connect example.org", Action::Trust, "a host and a port"),
            (
                "connect *.example.org:443",
                Action::Trust,
                "a host and a port",
            ),
            ("read notes", Action::Trust, "absolute"),
            ("read /srv/my notes/a", Action::Deny, "revoke that"),
            ("read /srv/my notes/a", Action::Revoke, "--list"),
        ] {
            let updated = first_format().update("notes", Access::parse(access).unwrap(), action);
            assert!(updated.unwrap_err().to_string().contains(words), "{access}");
        }
    }
}
