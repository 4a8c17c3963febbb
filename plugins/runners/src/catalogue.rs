//! The built-in runners and the user's, and the choice among them.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::rc::Rc;

use apex_sdk::files;
use serde::Deserialize;
use toml::Table;

use crate::disk;
use crate::package::{Package, Source};
use crate::runner::{Runner, is_named};

/// The user's come first.
pub struct Runners(Vec<Rc<Runner>>);

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    #[serde(default)]
    runner: BTreeMap<String, Table>,
}

impl Runners {
    pub fn built_in() -> Self {
        Self::with("").expect("a test reads the built-in runners")
    }

    /// Adds the runners of a configuration file. Its keys replace those of a built-in runner.
    pub fn with(text: &str) -> Result<Self, String> {
        let own = parse(text)?;
        let mut tables = parse(include_str!("runners.toml"))?;
        let defaults = tables.clone();
        for (name, table) in &own {
            tables
                .entry(name.clone())
                .or_default()
                .extend(table.clone());
        }
        let mut runners = Vec::new();
        for (name, table) in tables {
            let runner = define(table, &defaults).map_err(|why| format!("runner.{name}: {why}"))?;
            runners.push(Rc::new(Runner { name, ..runner }));
        }
        runners.sort_by_key(|it| defaults.contains_key(&it.name));
        Ok(Self(runners))
    }

    /// Gives a package the current definition of its runner, if that still exists.
    pub fn refresh(&self, package: &mut Package) {
        if let Some(runner) = self.0.iter().find(|it| it.name == package.runner.name) {
            package.runner = Rc::clone(runner);
        }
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
        let directory = match roots(runner, path).next() {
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

fn parse(text: &str) -> Result<BTreeMap<String, Table>, String> {
    // The full message would quote the line, which may have a secret in it.
    toml::from_str(text)
        .map(|it: File| it.runner)
        .map_err(|error| {
            let before = text.bytes().take(error.span().map_or(0, |it| it.start));
            let line = before.filter(|it| *it == b'\n').count() + 1;
            format!("line {line}: {}", error.message())
        })
}

fn define(mut table: Table, defaults: &BTreeMap<String, Table>) -> Result<Runner, String> {
    while let Some(name) = table.remove("like") {
        let base = name.as_str().and_then(|it| defaults.get(it));
        let base = base.ok_or("`like` must be pytest, go, cargo, vitest or jest")?;
        table = base.clone().into_iter().chain(table).collect();
    }
    let runner: Runner = table
        .try_into()
        .map_err(|it| it.to_string().trim().replace('\n', " "))?;
    runner.check().map(|()| runner)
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

/// Returns a number that is higher the nearer to a file its runner is mentioned.
fn evidence(runner: &Runner, path: &str) -> Option<usize> {
    let Some(word) = &runner.mention else {
        return Some(usize::MAX);
    };
    // A quote tells a dependency, an import or a script from a name such as `jest-dom`.
    let forms = [
        format!("\"{word}\""),
        format!("'{word}'"),
        format!("\"{word} "),
    ];
    let mentions =
        |file: &str| disk::read(file).is_some_and(|text| forms.iter().any(|it| text.contains(it)));
    if mentions(path) {
        return Some(usize::MAX);
    }
    let is_own = |file: &str| is_named(file, &format!("{word}.*"));
    let markers = roots(runner, path).filter(|it| is_own(it) || mentions(it));
    markers
        .map(|it| disk::parent(&it).len() + usize::from(is_own(&it)))
        .max()
}
