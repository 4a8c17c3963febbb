//! Tells sessions and tools what the granted packages add, and offers those that are missing.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use apex_daemon::channels::tool_host::PackageNotice;
use apex_replica::ids::SessionId;
use apex_replica::model::packaged::Packaged;
use apex_replica::model::records::PACKAGED;
use apex_replica::text::name::quote;
use apex_sys::private;

use super::accepted::{Accepted, Progress};
use super::catalog::Catalog;
use super::runner::Runner;
use crate::hash::sha256;
use crate::packages::supplies::Supplied;
use crate::packages::{built_in, bundled, depot};

/// The names of the packages that have been offered, one in each line.
const OFFERED: &str = ".offered";

/// Returns the accepted packages in the order of their names.
fn accepted(catalog: &Catalog) -> impl DoubleEndedIterator<Item = (&str, &Accepted)> {
    let slots = catalog.slots().into_iter();
    slots.filter_map(|slot| Some((&*slot.name, slot.accepted.as_ref()?)))
}

/// Gives tools what the packages supply, and returns the records for sessions. Of two packages that
/// set the same thing, the first by name wins.
pub(super) fn publish(catalog: &Catalog) -> BTreeMap<String, String> {
    let (mut supplied, mut records) = (Supplied::default(), BTreeMap::new());
    let mut installations = Vec::new();
    for (_, it) in accepted(catalog).rev() {
        let data = &it.package.manifest.data;
        records.extend(it.records.clone());
        supplied.add(data, &it.depot);
        if !data.installs.is_empty() {
            installations.push(matches!(it.progress(), Progress::Installing(_)));
        }
    }

    if supplied != Supplied::default() {
        let digest = sha256(format!("{supplied:?} {installations:?}"));
        records.extend([PACKAGED.at(Packaged::Programs).entry(&digest)]);
    }
    catalog.supplies.set(supplied);
    records
}

/// Returns a notice for each installation that is going on or has ended.
pub(super) fn notices(catalog: &Catalog) -> impl Iterator<Item = PackageNotice> {
    accepted(catalog).filter_map(|(name, it)| {
        let progress = it.progress();
        let text = match &progress {
            Progress::Ready => return None,
            Progress::Installing(step) => {
                format!("{name}: {step}; `Tools -disable {name}` can cancel it")
            }
            Progress::Installed => format!("{name} is ready"),
            Progress::Failed(why) => format!("{name}: {}", with_remedy(name, why)),
        };
        Some(PackageNotice {
            session: None,
            is_warning: matches!(progress, Progress::Failed(_)),
            text,
        })
    })
}

/// Adds the next step to the cause of a failed installation.
pub(super) fn with_remedy(name: &str, why: &str) -> String {
    format!("{why}; `apex tool reload {}` tries again", quote(name))
}

/// Offers a language's package from the built-in catalogue, the first time that it is shown.
pub(super) struct Offers {
    file: PathBuf,
    /// The packages that have been offered, or that would add nothing.
    settled: BTreeSet<String>,
    /// Those that this daemon has offered, each with the session.
    open: BTreeMap<&'static str, SessionId>,
    /// Whether the bundled tools are installed, without which a package would do nothing.
    is_useful: bool,
}

impl Offers {
    pub(super) fn new(packages_dir: &Path) -> Self {
        let file = packages_dir.join(OFFERED);
        let text = fs::read_to_string(&file).unwrap_or_default();
        Self {
            file,
            settled: text.lines().map(String::from).collect(),
            open: BTreeMap::new(),
            is_useful: bundled::highlighter().is_some(),
        }
    }

    /// Returns the languages whose first buffer leads to an offer, each with its package.
    pub(super) fn awaited(&self, catalog: &Catalog) -> Vec<(&'static str, &'static str)> {
        // Without any tool, nothing follows the sessions.
        if !self.is_useful || catalog.slots().is_empty() {
            return Vec::new();
        }

        let taken = catalog.languages();
        let is_new = |(language, name): &(&str, &str)| {
            !self.settled.contains(*name) && !catalog.has_name(name) && !taken.contains(*language)
        };
        let all = built_in::FOR_LANGUAGE
            .iter()
            .map(|(language, name)| (language.as_str(), *name));
        all.filter(is_new).collect()
    }

    /// Makes the offers for the languages that sessions have shown.
    pub(super) fn advance(&mut self, catalog: &Catalog, runner: &Runner) {
        self.open.retain(|name, _| !catalog.has_name(name));
        for (language, name) in self.awaited(catalog) {
            let Some(session) = runner.session_showing(language) else {
                continue;
            };
            if self.settled.insert(name.into()) && adds_anything(name) {
                self.open.insert(name, session);
                self.remember(name);
            }
        }
    }

    pub(super) fn notices(&self) -> impl Iterator<Item = PackageNotice> {
        self.open.iter().map(|(name, session)| PackageNotice {
            session: Some(*session),
            is_warning: false,
            text: format!("{name} is available; use `Tools -offer`"),
        })
    }

    fn remember(&self, name: &str) {
        let earlier = fs::read_to_string(&self.file).unwrap_or_default();
        let written =
            private::create_dir(self.file.parent().unwrap_or(&self.file)).and_then(|()| {
                private::replace(&self.file, &[format!("{earlier}{name}\n").as_bytes()])
            });
        if let Err(error) = written {
            tracing::warn!("cannot note that a package was offered: {error}");
        }
    }
}

/// A user who has all of a package's programs gains nothing else from one without a grammar.
fn adds_anything(name: &str) -> bool {
    built_in::manifest(name).is_some_and(|manifest| {
        let data = &manifest.data;
        manifest.has_grammars()
            || !data.definitions.is_empty()
            || data.installs.iter().any(depot::is_lacking)
    })
}
