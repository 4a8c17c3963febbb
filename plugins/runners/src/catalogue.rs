//! The built-in runners and the user's, and the choice among them.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::rc::Rc;

use apex_sdk::files;
use serde::{Deserialize, Serialize};

use crate::definitions::definitions;
use crate::names::Test;
use crate::package::{Package, Source};
use crate::runner::{Naming, Runner, is_named};
use crate::{cargo, disk};

/// The files in these are not the project's own tests.
const FOREIGN: [&str; 5] = [
    "fixtures",
    "node_modules",
    "site-packages",
    "testdata",
    "vendor",
];

/// The meaning of a row of the results, which the service `test.row` returns as JSON.
#[derive(Clone, Deserialize, Serialize)]
pub struct Row {
    pub runner: String,
    pub directory: String,
    pub test: Test,
}

/// The user's come first.
#[derive(Clone)]
pub struct Runners(Vec<Rc<Runner>>);

impl Runners {
    /// Adds the runners of a configuration file. Its keys replace those of a built-in runner.
    pub fn with(text: &str) -> Result<Self, String> {
        let mut runners = Vec::new();
        for (name, runner) in definitions("runner", include_str!("runners.toml"), text)? {
            Runner::check(&runner).map_err(|why| format!("runner.{name}: {why}"))?;
            runners.push(Rc::new(Runner { name, ..runner }));
        }
        Ok(Self(runners))
    }

    /// Gives a package the current definition of its runner, if that still exists.
    pub fn refresh(&self, package: &mut Package) {
        if let Some(runner) = self.0.iter().find(|it| it.name == package.runner.name) {
            package.runner = Rc::clone(runner);
        }
    }

    pub fn package_of(&self, row: &Row) -> Option<Package> {
        let runner = self.0.iter().find(|it| it.name == row.runner)?;
        Some(Package {
            runner: Rc::clone(runner),
            directory: row.directory.clone(),
        })
    }

    /// Keeps one file for each directory and runner that may have tests. Paths start at `root`.
    pub fn sample(&self, root: &str, mut files: Vec<String>) -> Vec<String> {
        let mut seen = BTreeSet::new();
        files.sort();
        files.retain(|path| {
            let inner = disk::inside(root, path).unwrap_or_default();
            let is_foreign = |name: &str| name.starts_with('.') || FOREIGN.contains(&name);
            let runner = self.0.iter().position(|it| marks_package(it, path));
            runner.is_some()
                && !inner.split('/').any(is_foreign)
                && seen.insert((disk::parent(path).to_owned(), runner))
        });
        files
    }

    /// Returns the package of a file from [`Self::sample`].
    pub fn package_with(&self, path: &str) -> Option<Package> {
        let runner = self.0.iter().find(|it| marks_package(it, path))?;
        if runner.is_for(path) {
            return Some(self.source(path).ok()?.package);
        }
        let directory = disk::parent(path);
        let is_excluded = runner.naming == Naming::Cargo && cargo::is_excluded(directory);
        (!is_excluded).then(|| Package {
            runner: Rc::clone(runner),
            directory: directory.into(),
        })
    }

    /// Returns a file with its runner and its package.
    pub fn source(&self, path: &str) -> Result<Source, String> {
        let name = path.rsplit('/').next().unwrap_or_default();
        let fitting = self.0.iter().filter(|it| it.is_for(path));
        let ranked = fitting.filter_map(|it| Some((Reverse(evidence(it, path)?), it)));
        let Some((_, runner)) = ranked.min_by_key(|it| it.0) else {
            return Err(format!(
                "no test runner is set up for {name}; see `Help running-tests`"
            ));
        };
        let directory = match root(runner, path) {
            Some(marker) => disk::parent(&marker).into(),
            None if cfg!(target_family = "wasm") => files::root(path).map_err(|it| it.message)?,
            None => disk::parent(path).into(),
        };
        let package = Package {
            runner: Rc::clone(runner),
            directory,
        };
        let missing = || format!("{name} is in no package; check {}", runner.roots.join(", "));
        package.source(path).ok_or_else(missing)
    }
}

fn marks_package(runner: &Runner, path: &str) -> bool {
    runner.suggests_tests(path)
        && (runner.is_for(path) || runner.roots.iter().any(|it| is_named(path, it)))
}

/// Returns the files above a path that mark the root of a package, the nearest first.
fn roots(runner: &Runner, path: &str) -> impl Iterator<Item = String> {
    let files = |directory| {
        disk::list(directory)
            .into_iter()
            .map(move |it| disk::join(directory, &it))
    };
    let all = disk::ancestors(disk::parent(path)).flat_map(files);
    all.filter(|file| runner.roots.iter().any(|it| is_named(file, it)))
}

/// Returns the nearest root, unless its package leaves its tests to a configuration above it.
fn root(runner: &Runner, path: &str) -> Option<String> {
    let shared = runner.mention.as_ref().and_then(|word| {
        let owner =
            roots(runner, path).find(|it| is_configuration(it, word) || mentions(it, word))?;
        let mut beside =
            roots(runner, &owner).take_while(|it| disk::parent(it) == disk::parent(&owner));
        beside.find(|it| is_configuration(it, word))
    });
    shared.or_else(|| roots(runner, path).next())
}

fn is_configuration(file: &str, word: &str) -> bool {
    is_named(file, &format!("{word}.*"))
}

fn mentions(file: &str, word: &str) -> bool {
    // A quote tells a dependency, an import or a script from a name such as `jest-dom`.
    let forms = [
        format!("\"{word}\""),
        format!("'{word}'"),
        format!("\"{word} "),
    ];
    disk::read(file).is_some_and(|text| forms.iter().any(|it| text.contains(it)))
}

/// Returns a number that is higher the nearer to a file its runner is mentioned.
fn evidence(runner: &Runner, path: &str) -> Option<usize> {
    let Some(word) = &runner.mention else {
        return Some(usize::MAX);
    };
    if mentions(path, word) {
        return Some(usize::MAX);
    }
    let is_own = |file: &str| is_configuration(file, word);
    let markers = roots(runner, path).filter(|it| is_own(it) || mentions(it, word));
    markers
        .map(|it| disk::parent(&it).len() + usize::from(is_own(&it)))
        .max()
}
