//! Reads project files to find what the paths printed by cargo, Go tests and Java mean.

use std::path::{Path, PathBuf};

use crate::project;
use crate::storage::files::{name_of, path_of};

/// Returns the roots of the workspaces that cargo may have run in, given the directories where it
/// may have started and the packages that it compiled. It prints paths from that root.
pub(super) fn cargo_roots(directories: &[PathBuf], packages: &[PathBuf]) -> Vec<PathBuf> {
    let root = |directory: &PathBuf| workspace_root(&project::resolve(directory));
    let mut roots: Vec<PathBuf> = directories.iter().filter_map(root).collect();
    let mut compiled = packages.iter().rev().filter_map(root);
    // Dependencies from other workspaces are compiled first.
    if let Some(last) = compiled.clone().next() {
        let own = compiled.find(|root| roots.contains(root));
        roots = vec![own.unwrap_or(last)];
    }
    roots
}

fn workspace_root(directory: &Path) -> Option<PathBuf> {
    let mut manifests = directory
        .ancestors()
        .filter_map(|directory| Some((directory, read(&directory.join("Cargo.toml"))?)))
        .peekable();
    let package = manifests.peek()?.0;
    let root = manifests.find_map(|(root, manifest)| {
        let manifest: toml::Table = manifest.parse().ok()?;
        let excluded = manifest.get("workspace")?.get("exclude");
        let mut excluded = excluded
            .and_then(toml::Value::as_array)
            .into_iter()
            .flatten();
        let covers = |name: &str| package.starts_with(root.join(name));
        (!excluded.any(|name| name.as_str().is_some_and(covers))).then_some(root)
    });
    Some(root.unwrap_or(package).to_owned())
}

/// Returns those files of one name that a test of a Go package can mean.
pub(super) fn in_go_package(files: &[PathBuf], root: &Path, package: &str) -> Vec<PathBuf> {
    let closeness = |file: &PathBuf| {
        let directory = file.parent()?;
        if let Some(path) = import_path(directory) {
            return (path == path_of(package)).then_some(usize::MAX);
        }
        let relative = directory.strip_prefix(root).ok()?;
        let is_suffix = path_of(package).ends_with(relative);
        is_suffix.then(|| relative.components().count())
    };
    let best = files.iter().filter_map(closeness).max();
    // A helper can be in any package, and tests given as files have none.
    let is_anywhere =
        |file: &Path| !name_of(file).ends_with("_test.go") || package == "command-line-arguments";
    let is_meant = |file: &&PathBuf| match best {
        Some(_) => closeness(file) == best,
        None => is_anywhere(file),
    };
    files.iter().filter(is_meant).cloned().collect()
}

fn import_path(directory: &Path) -> Option<PathBuf> {
    directory.ancestors().find_map(|root| {
        let module = declared(&read(&root.join("go.mod"))?, "module ")?;
        Some(path_of(&module).join(directory.strip_prefix(root).ok()?))
    })
}

/// Returns those files of one name that are in a package of Java, Kotlin or the like.
pub(super) fn in_java_package(files: &[PathBuf], package: &str) -> Vec<PathBuf> {
    let directory = path_of(&package.replace('.', "/"));
    let is_in = |file: &&PathBuf| match read(file).and_then(|text| declared(&text, "package ")) {
        Some(declared) => declared == package,
        None => file.parent().is_some_and(|it| it.ends_with(&directory)),
    };
    files.iter().filter(is_in).cloned().collect()
}

/// Returns the name after the first keyword that starts a line.
fn declared(text: &str, keyword: &str) -> Option<String> {
    let rest = text.lines().find_map(|line| line.strip_prefix(keyword))?;
    let mut words = rest.split([' ', '\t', '"', ';']);
    words.find(|word| !word.is_empty()).map(String::from)
}

fn read(path: &Path) -> Option<String> {
    project::read_config(path).ok().flatten()
}
