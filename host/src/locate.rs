//! Tells clients where projects are, and which files a program's output refers to.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::path::{Path, PathBuf};

use apex_core::exec::path::join;
use apex_core::message::extension::shell::{Mention, ShellRequest};
use apex_core::message::{Answer, ErrorMessage, extension};

use crate::files::{name_of, path_of};
use crate::project;

/// The most directory entries that one search of a project visits.
const ENTRY_COUNT_MAX: usize = 200_000;
/// The most files that are returned for an ambiguous name.
const MATCH_COUNT_MAX: usize = 256;

/// Answers `Project` and `Locate`. Accesses the disk.
pub(crate) fn answer(request: &ShellRequest) -> Result<Answer, ErrorMessage> {
    Ok(Answer::Lines(match request {
        ShellRequest::Project(directory) => {
            let root = root(&path_of(directory));
            vec![
                join(&name_of(&root), ""),
                session_name(&project::resolve(&root)),
            ]
        }
        ShellRequest::Locate {
            directory,
            mentions,
        } => locate(&path_of(directory), mentions),
        _ => return Err(extension::unsupported()),
    }))
}

/// Returns the project root of a path, spelled with the same symbolic links if possible.
fn root(path: &Path) -> PathBuf {
    let directory = path.ancestors().find(|path| path.is_dir()).unwrap_or(path);
    let canonical = project::resolve(directory);
    let root = project::root(&canonical).unwrap_or(&canonical);
    let spelled = directory
        .ancestors()
        .find(|path| project::resolve(path) == root);
    spelled.unwrap_or(root).to_owned()
}

/// The hash tells projects with the same name apart.
fn session_name(root: &Path) -> String {
    let name = root
        .file_name()
        .map_or("root".into(), |name| name.to_string_lossy());
    let name = name.trim_start_matches('-').replace(char::is_control, "_");
    let hash = blake3::hash(root.as_os_str().as_encoded_bytes()).to_hex();
    format!("{name:.40}-{}", &hash[..6])
}

fn locate(directory: &Path, mentions: &[Mention]) -> Vec<String> {
    let bases = bases(directory);
    let namesakes = LazyCell::new(|| namesakes(directory, mentions));
    for (index, mention) in mentions.iter().enumerate() {
        let exists = |path: &PathBuf| path.is_file() || !mention.has_line && path.is_dir();
        let nearby = mention.names.iter().filter_map(|name| {
            let path = bases
                .iter()
                .map(|base| base.join(expand_home(name)))
                .find(exists)?;
            Some(vec![path])
        });
        let elsewhere = searchable(mention).filter_map(|name| {
            let suffix = path_of(name.trim_start_matches("./"));
            let mut paths = namesakes.get(suffix.file_name()?)?.clone();
            paths.retain(|path| path.ends_with(&suffix));
            paths.sort();
            paths.truncate(MATCH_COUNT_MAX);
            (!paths.is_empty()).then_some(paths)
        });
        if let Some(paths) = nearby.chain(elsewhere).next() {
            let paths = paths.iter().map(|path| join("/", &name_of(path)));
            return [index.to_string()].into_iter().chain(paths).collect();
        }
    }
    Vec::new()
}

fn expand_home(name: &str) -> PathBuf {
    match name.strip_prefix("~/").zip(std::env::home_dir()) {
        Some((rest, home)) => home.join(path_of(rest)),
        None => path_of(name),
    }
}

/// Returns a directory and its parents, up to the root of its repository.
fn bases(directory: &Path) -> Vec<&Path> {
    let mut bases: Vec<&Path> = directory.ancestors().collect();
    if let Some(root) = bases.iter().position(|base| project::is_repository(base)) {
        bases.truncate(root + 1);
    }
    bases
}

/// Returns the names that may lack their directory, as in Go tests and Java stack traces.
fn searchable(mention: &Mention) -> impl Iterator<Item = &String> {
    let names = mention.names.iter();
    names.filter(|name| mention.has_line && name.contains('.') && !name.starts_with('/'))
}

/// Lists the project's files that have one of the mentioned base names.
fn namesakes(directory: &Path, mentions: &[Mention]) -> BTreeMap<OsString, Vec<PathBuf>> {
    let mut found: BTreeMap<OsString, Vec<PathBuf>> = BTreeMap::new();
    let canonical = project::resolve(directory);
    let Some(root) = project::root(&canonical) else {
        return found;
    };
    let names = mentions.iter().flat_map(searchable);
    let wanted: BTreeSet<OsString> = names
        .filter_map(|name| Some(path_of(name).file_name()?.to_owned()))
        .collect();
    let walk = ignore::WalkBuilder::new(root).require_git(false).build();
    for entry in walk.take(ENTRY_COUNT_MAX).flatten() {
        if wanted.contains(entry.file_name()) && entry.path().is_file() {
            found
                .entry(entry.file_name().to_owned())
                .or_default()
                .push(entry.into_path());
        }
    }
    found
}
