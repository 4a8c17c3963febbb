//! The built-in runners, the user's and the project's, and the choice among them.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::rc::Rc;

use apex_sdk::{Error, files};
use serde::{Deserialize, Serialize};

use crate::definitions::{BuiltIn, definitions};
use crate::evidence::{self, evidence, is_marker};
use crate::names::Test;
use crate::package::{Package, Source};
use crate::runner::{Naming, Rank, Runner};
use crate::scripts::Scripts;
use crate::test_script::TestScript;
use crate::{cargo, disk, managers};

const BUILT_IN: BuiltIn = BuiltIn {
    extended: include_str!("runners.toml"),
    replaceable: include_str!("declared.toml"),
};
/// A project's own runners, relative to its root.
const PROJECT_FILE: &str = ".apex/test.toml";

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

/// The project's come first, and then the user's.
#[derive(Clone)]
pub struct Runners(Vec<Rc<Runner>>);

impl Runners {
    /// Adds the runners of the user's file, and those of a project. Do not start one before that
    /// project is trusted.
    pub fn of_project(root: &str, user_path: &str, user_text: &str) -> apex_sdk::Result<Self> {
        let invalid = |path: &str, why| Error::failed(format!("{path}: {why}"));
        let users = Self::with(user_text).map_err(|why| invalid(user_path, why))?;

        let path = disk::join(root, PROJECT_FILE);
        if !disk::is_file(&path) {
            return Ok(users);
        }
        Self::with_all(&[user_text, &disk::try_read(&path)?]).map_err(|why| invalid(&path, why))
    }

    /// Adds the runners of a configuration file. Its keys replace those of a built-in runner.
    pub fn with(text: &str) -> Result<Self, String> {
        Self::with_all(&[text])
    }

    fn with_all(files: &[&str]) -> Result<Self, String> {
        let mut runners = Vec::new();
        for (name, runner) in definitions("runner", &BUILT_IN, files)? {
            Runner::check(&runner).map_err(|why| format!("runner.{name}: {why}"))?;
            runners.push(Rc::new(Runner { name, ..runner }));
        }
        Ok(Self(runners))
    }

    pub fn iter(&self) -> impl Iterator<Item = &Runner> {
        self.0.iter().map(Rc::as_ref)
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
            let marked = Vec::from_iter(self.0.iter().map(|it| marks_package(it, path)));
            marked.contains(&true)
                && !inner.split('/').any(is_foreign)
                && seen.insert((disk::parent(path).to_owned(), marked))
        });
        files
    }

    /// Returns the packages of a file from [`Self::sample`].
    pub fn packages_with(&self, path: &str) -> Vec<Package> {
        let directory = disk::parent(path);
        if disk::name(path) == "package.json" {
            return self.scripted(directory);
        }

        let Some(runner) = self.0.iter().find(|runner| marks_package(runner, path)) else {
            return Vec::new();
        };
        if runner.is_for(path) {
            let package = self.source(path).ok().map(|source| source.package);
            return Vec::from_iter(package.filter(|it| marks_package(&it.runner, path)));
        }

        let is_excluded = runner.naming == Naming::Cargo && cargo::is_excluded(directory);
        if is_excluded || evidence(runner, path).is_none() {
            return Vec::new();
        }
        vec![package(runner, directory)]
    }

    /// Reduces the packages that a project's files belong to, so that each test runs once.
    pub fn distinct(&self, packages: Vec<Package>) -> Vec<Package> {
        let mut packages = Vec::from_iter(packages.into_iter().map(|it| self.as_a_whole(it)));
        // pytest also runs the tests that are written for unittest, so it comes first and stays.
        packages.sort_by_key(|package| {
            let is_usual = package.runner.rank == Rank::Usual;
            (
                package.directory.clone(),
                !is_usual,
                package.runner.name.clone(),
            )
        });
        packages.dedup_by(|next, kept| {
            let are_python = [&next, &kept].map(|it| it.runner.naming) == [Naming::Pytest; 2];
            next.directory == kept.directory && (are_python || next.runner.name == kept.runner.name)
        });

        let all = packages.clone();
        packages.retain(|package| !all.iter().any(|other| is_replaced_by(package, other)));
        packages
    }

    /// Returns what runs all tests of a package: its own script, if that hides its runner.
    pub fn as_a_whole(&self, package: Package) -> Package {
        if !package.runner.follows_script() {
            return package;
        }
        let mut scripted = self.scripted(&package.directory).into_iter();
        scripted
            .find(|own| own.runner.is_whole_script())
            .unwrap_or(package)
    }

    /// Returns a file with its runner and its package.
    pub fn source(&self, path: &str) -> Result<Source, String> {
        disk::reading_once(|| self.find_source(path))
    }

    fn find_source(&self, path: &str) -> Result<Source, String> {
        let name = disk::name(path);
        let fitting = self.0.iter().filter(|runner| runner.is_for(path));
        let ranked = fitting.filter_map(|runner| Some((Reverse(evidence(runner, path)?), runner)));
        let Some((_, runner)) = ranked.min_by_key(|(rank, _)| *rank) else {
            return Err(format!(
                "no test runner is set up for {name}; see `Help running-tests`"
            ));
        };

        let directory = match evidence::root(runner, path) {
            Some(directory) => directory,
            None if disk::IS_TOOL => files::root(path).map_err(|error| error.message)?,
            None => disk::parent(path).into(),
        };
        let missing = || format!("{name} is in no package; check {}", runner.roots.join(", "));
        package(runner, &directory).source(path).ok_or_else(missing)
    }

    /// Returns the runners that a directory's `test` script starts, or else the one for any script.
    fn scripted(&self, directory: &str) -> Vec<Package> {
        let all = self.0.iter();
        let is_started = |runner: &&Rc<Runner>| TestScript::find(runner, directory).is_some();
        let mut found = disk::reading_once(|| {
            let mut found = Vec::from_iter(all.filter(is_started));
            if found.is_empty() && Scripts::of(directory).has_test() {
                found.extend(self.0.iter().find(|runner| runner.is_whole_script()));
            }
            found
        });

        // A runner that is `like` another is started by the same program.
        found.dedup_by_key(|runner| runner.programs.clone());
        Vec::from_iter(found.into_iter().map(|runner| package(runner, directory)))
    }
}

fn package(runner: &Rc<Runner>, directory: &str) -> Package {
    Package {
        runner: Rc::clone(runner),
        directory: directory.into(),
    }
}

fn marks_package(runner: &Runner, path: &str) -> bool {
    runner.suggests_tests(path) && (runner.is_for(path) || is_marker(runner, path))
}

/// Returns whether a project's run leaves a package out because it has the other.
fn is_replaced_by(package: &Package, other: &Package) -> bool {
    let is_javascript = |runner: &Runner| {
        runner.is_whole_script() || runner.is_for("a.js") && runner.rank != Rank::Last
    };
    if package.runner.rank == Rank::Last && !package.runner.is_whole_script() {
        // A target of make starts the runners that are known, and often those of other Makefiles.
        let is_outer = disk::inside(&other.directory, &package.directory).is_some();
        let is_same_place = other.directory == package.directory;
        let is_first = is_same_place && other.runner.name < package.runner.name;
        if other.runner.rank == Rank::Last {
            return is_outer || is_first || other.runner.is_whole_script() && is_same_place;
        }

        // A few tests of scripts, without a package, are not all that a project in C has.
        let names = disk::list(&other.directory);
        return names.iter().any(|name| is_marker(&other.runner, name));
    }
    if !is_javascript(&package.runner) || !is_javascript(&other.runner) {
        return false;
    }

    if package.directory == other.directory {
        // The user has given the script's runner another command.
        return package.runner.is_whole_script() && !other.runner.is_whole_script();
    }
    if disk::inside(&package.directory, &other.directory).is_some() {
        // Such a script only runs those of the workspace's packages.
        return package.runner.is_whole_script() && managers::is_workspace(&package.directory);
    }

    // An example or a benchmark, whose dependencies nobody has installed.
    disk::inside(&other.directory, &package.directory).is_some()
        && Scripts::of(&other.directory).has_test()
        && !disk::ancestors(&other.directory).any(managers::is_workspace)
        && !disk::exists(&disk::join(&package.directory, "node_modules"))
}
