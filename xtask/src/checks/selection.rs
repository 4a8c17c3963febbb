//! Finds the area of each test, and describes what the tests of an area read.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use super::areas::{AREAS, Area, READERS, RULES};
use super::inputs::Snapshot;
use super::places::{self, INTEGRATION};
use crate::ChoreError;
use crate::daily::Suite;
use crate::files;
use crate::outside::{NEEDS, Need};

/// The test programs that start apex.
const WITH_NEEDS: places::Places = &["tests/all", "xtask/tests"];

#[derive(Debug)]
pub(super) struct Test<'a> {
    pub(super) suite: &'a Suite,
    pub(super) name: String,
    pub(super) area: &'static Area,
}

impl<'a> Test<'a> {
    /// Fails if no area has the test.
    pub(super) fn new(suite: &'a Suite, name: String) -> Result<Self, ChoreError> {
        let area = area_of(&suite.source, &name)
            .ok_or_else(|| ChoreError::NoArea(suite.source.clone()))?;
        Ok(Self { suite, name, area })
    }

    pub(super) fn is_in(&self, area: &Area) -> bool {
        self.area.name == area.name
    }

    /// Returns why only `test --all` runs it, if that is so.
    pub(super) fn need(&self) -> Option<&'static Need> {
        if !places::is_in(&self.suite.source, WITH_NEEDS) {
            return None;
        }
        NEEDS.iter().find(|need| need.is_of(&self.name))
    }

    fn is_integration(&self) -> bool {
        places::is_in(&self.suite.source, INTEGRATION)
    }
}

/// Lists every test. Fails if a table names tests that do not exist, as after a rename.
pub(super) fn list(suites: &[Suite]) -> Result<Vec<Test<'_>>, ChoreError> {
    let mut tests = Vec::new();
    for suite in suites {
        for name in suite.list("")? {
            tests.push(Test::new(suite, name)?);
        }
    }
    let of_areas = AREAS.iter().flat_map(|area| area.modules);
    let mut starts = of_areas.chain(NEEDS.iter().flat_map(|need| need.tests));
    match starts.find(|start| !tests.iter().any(|test| test.name.starts_with(*start))) {
        Some(start) => Err(ChoreError::NoTest(start)),
        None => Ok(tests),
    }
}

fn area_of(source: &Path, test: &str) -> Option<&'static Area> {
    if READERS.iter().any(|part| test.contains(part)) {
        return Some(&RULES);
    }
    let match_len = |area: &Area| {
        let matches: Vec<_> = if places::is_in(source, INTEGRATION) {
            let modules = area.modules.iter();
            modules.filter(|start| test.starts_with(*start)).collect()
        } else {
            let packages = area.packages.iter();
            packages.filter(|place| source.starts_with(place)).collect()
        };
        matches.iter().map(|start| start.len()).max()
    };
    let matches = AREAS
        .iter()
        .filter_map(|area| Some((match_len(area)?, area)));
    matches.max_by_key(|(len, _)| *len).map(|(_, area)| area)
}

/// Describes everything that an area reads, as a text that differs if any of that has changed.
pub(super) fn fingerprint(area: &Area, tests: &[Test<'_>], snapshot: &Snapshot) -> String {
    let own = || tests.iter().filter(|test| test.is_in(area));
    let (own_modules, all_modules) = (modules(own()), modules(tests.iter()));
    let mut text = snapshot.fingerprint(|path| {
        places::is_read(path, area.reads)
            || places::is_in(path, area.packages)
            || module_served(path, &all_modules).is_some_and(|module| own_modules.contains(module))
    });
    // The program of the integration tests is linked again after nearly every change.
    let units = own().filter(|test| !test.is_integration());
    let programs = BTreeSet::from_iter(units.map(|test| &test.suite.executable));
    text.extend(programs.into_iter().map(|path| files::describe(path)));
    text
}

/// Returns the modules that contain the integration tests, as paths from `tests/all`.
fn modules<'a>(tests: impl Iterator<Item = &'a Test<'a>>) -> BTreeSet<PathBuf> {
    let names = tests.filter(|test| test.is_integration());
    let innermost = names.map(|test| test.name.rsplit_once("::").unwrap_or_default().0);
    let mut modules = BTreeSet::new();
    for module in BTreeSet::from_iter(innermost) {
        let path = PathBuf::from_iter(module.split("::"));
        modules.extend(path.ancestors().map(Path::to_owned));
    }
    modules
}

/// Returns the module whose tests a file in `tests/all` serves: its own, or for a file without
/// tests the nearest one above it.
fn module_served<'a>(file: &Path, modules: &'a BTreeSet<PathBuf>) -> Option<&'a PathBuf> {
    let own = file.strip_prefix(INTEGRATION[0]).ok()?.with_extension("");
    own.ancestors().find_map(|module| modules.get(module))
}

#[cfg(test)]
mod tests;
