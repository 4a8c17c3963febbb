//! A tool's request as the user sees it: which tool asks, where it is from, and what is new.

use std::path::Path;

use apex_replica::model::card::Terms;

use super::bundled;
use super::grant_history::{self, Granted};
use super::install::{Installed, Pin};
use super::manifest::Manifest;
use super::package::Package;
use crate::hash::sha256;
use crate::permissions::capability::Permission;
use crate::permissions::grants::{Extent, GrantStatus, Grants};
use crate::permissions::prompt::{self, plain};

const ORIGIN_LEN_MAX: usize = 400;
/// No description of a permission starts with this, and a manifest controls only how one ends.
const NEW_MARK: &str = "NEW: ";

pub(crate) struct Request<'a> {
    manifest: &'a Manifest,
    origin: String,
    earlier: Earlier,
}

/// The user's grant to another version with the same id.
enum Earlier {
    None,
    /// It was granted by a release that kept no history.
    Unknown,
    Known(Granted, Extent),
}

impl<'a> Request<'a> {
    /// Describes the package in the file at `path`. `running` is the version that it replaces.
    pub(crate) fn new(
        package: &'a Package,
        path: &Path,
        grants_path: &Path,
        running: Option<&Manifest>,
    ) -> Self {
        let (manifest, grants) = (&package.manifest, Grants::read(grants_path).ok());
        let grants = grants.filter(|it| {
            it.status(path, package) == GrantStatus::Changed || it.outgrown(path, package).is_some()
        });
        let latest = grants.as_ref().and_then(|it| it.latest(&manifest.id));
        let earlier = latest.map_or(Earlier::None, |(digest, answer)| {
            let bundled = bundled::earlier(&manifest.id, digest);
            let others = [running, bundled.as_ref()].into_iter().flatten();
            let mut known = grant_history::find(grants_path, &manifest.id)
                .into_iter()
                .chain(others.map(|it| Granted::new(it, String::new())));
            let found = known.find(|it| it.wants == digest);
            found.map_or(Earlier::Unknown, |it| Earlier::Known(it, answer))
        });
        Self {
            manifest,
            origin: origin(package, path),
            earlier,
        }
    }

    /// Returns the lines about the tool itself. Its author's words come last on a line, in quotes.
    pub(crate) fn details(&self) -> Vec<String> {
        let Manifest { id, version, .. } = self.manifest;
        let mut lines = vec![
            format!("{}, {}", prompt::release(id, version), self.origin),
            format!("Summary: {}", prompt::summary(&self.manifest.summary)),
        ];
        lines.extend(self.claims());
        lines
    }

    /// Returns those of the details that a catalogue does not list.
    pub(crate) fn claims(&self) -> Vec<String> {
        let mut lines = Vec::new();
        let roles = self.manifest.roles.iter();
        let roles = Vec::from_iter(roles.map(|(role, provision)| provision.describe(*role)));
        lines.extend((!roles.is_empty()).then(|| format!("Roles: {}", roles.join("; "))));
        lines.extend(self.update());
        lines
    }

    fn update(&self) -> Option<String> {
        let old = match &self.earlier {
            Earlier::None => return None,
            Earlier::Unknown => {
                return Some("Update: what you granted before is not on record".into());
            }
            Earlier::Known(old, _) => old,
        };
        let wants = self.manifest.wants.iter();
        let news = match wants.filter(|want| self.is_new(want)).count() {
            0 => "no new permissions".into(),
            1 => "1 new permission".into(),
            count => format!("{count} new permissions"),
        };
        let release = prompt::release(&self.manifest.id, &old.version);
        let mut line = format!("Update: {news} since you granted {release}");
        // Any tool can claim another one's id.
        if !old.origin.is_empty() && old.origin != self.origin {
            line += &format!(", {}", plain(&old.origin, ORIGIN_LEN_MAX));
        }
        Some(line)
    }

    fn is_new(&self, want: &Permission) -> bool {
        matches!(&self.earlier, Earlier::Known(old, answer) if !old.includes(*answer, want))
    }

    /// Returns what precedes the line of one of the permissions.
    pub(crate) fn mark(&self, want: &Permission) -> &'static str {
        if self.is_new(want) { NEW_MARK } else { "" }
    }

    /// Returns the details, followed by the permissions.
    pub(crate) fn lines(&self) -> Vec<String> {
        let wants = prompt::describe_all(&self.manifest.wants, |want| self.mark(want));
        let wants = self.manifest.data.describe().into_iter().chain(wants);
        let wants = wants.map(|line| format!("  {line}"));
        self.details().into_iter().chain(wants).collect()
    }
}

/// Returns the terms of a package that also takes these roles, names or keys.
pub(crate) fn terms(package: &Package, claims: &[String]) -> Terms {
    let wants = package.manifest.wants_digest();
    let parts = [package.sha256.as_str(), &wants, &claims.join("\n")];
    Terms(sha256(parts.join("\n").as_bytes()))
}

/// Returns whether the file at `path` is neither bundled nor as it was installed.
pub(crate) fn is_handmade(package: &Package, path: &Path) -> bool {
    !bundled::is_original(&package.manifest, path) && pin_of(package, path).is_none()
}

/// A file that was replaced by hand no longer comes from where the lock file says.
fn pin_of(package: &Package, path: &Path) -> Option<Pin> {
    let installed = Installed::read(path.parent()?).ok()?;
    let is_own = |pin: &&Pin| {
        path.file_stem().is_some_and(|name| *name == *pin.name) && pin.sha256 == package.sha256
    };
    installed.pins().iter().find(is_own).cloned()
}

/// Says where the package in the file at `path` came from.
pub(super) fn origin(package: &Package, path: &Path) -> String {
    if bundled::is_original(&package.manifest, path) {
        return "bundled with apex".into();
    }
    let origin = match (pin_of(package, path), path.read_link()) {
        (Some(pin), _) if pin.address().is_some() => {
            format!("downloaded from {}", pin.from.display())
        }
        (Some(pin), _) => format!("installed from {}", pin.from.display()),
        (None, Ok(target)) => format!("linked to {}", target.display()),
        (None, Err(_)) => format!("found at {}", path.display()),
    };
    plain(&origin, ORIGIN_LEN_MAX)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::TempDir;

    const READ: &str = "{ cap = 'shard.follow', scope = 'buffer:*' }";
    const NOTIFY: &str = "{ cap = 'notify', optional = true }";

    fn package(version: &str, wants: &str) -> Package {
        let text = format!("id = 'a.b'\nversion = '{version}'\nsummary = 's'\nwant = [{wants}]");
        Package::new(version.into(), text).unwrap()
    }

    /// Grants version 1, and returns the request of version 2.
    fn update(dir: &TempDir, answer: Extent, running: Option<&Manifest>) -> Vec<String> {
        let grants_path = dir.path().join("grants.toml");
        let old = package("1", &format!("{READ}, {NOTIFY}"));
        Grants::none(&grants_path).record(&old, answer).unwrap();
        let run = "{ cap = 'process.run', scope = 'make', directory = '*' }";
        let new = package("2", &format!("{READ}, {NOTIFY}, {run}"));
        Request::new(&new, Path::new("/none/b.wasm"), &grants_path, running).lines()
    }

    #[test]
    fn the_first_format_of_the_history_marks_what_an_update_adds() {
        let dir = TempDir::new();
        let history = include_str!("../../../../tests/data/grant-history-1.toml");
        dir.write("grant-history.toml", history);
        assert_eq!(
            update(&dir, Extent::All, None),
            [
                "a.b 2, found at /none/b.wasm",
                "Summary: \"s\"",
                "Update: 1 new permission since you granted a.b 1, installed from /srv/b.wasm",
                "  Read all open files",
                "  Show notices (optional)",
                "  NEW: Run `make` in any directory",
            ]
        );
        let lines = update(&dir, Extent::Needed, None);
        assert_eq!(lines[4], "  NEW: Show notices (optional)");
    }

    #[test]
    fn without_a_history_only_the_granted_version_is_evidence() {
        let dir = TempDir::new();
        let line = |wants| update(&dir, Extent::All, Some(&package("1", wants).manifest)).remove(2);
        let both = format!("{READ}, {NOTIFY}");
        assert!(line(&both).contains("1 new permission"));
        assert!(line(READ).contains("not on record"));
    }
}
