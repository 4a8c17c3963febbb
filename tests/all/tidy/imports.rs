//! Rules about the import graph inside a crate.

use std::collections::{BTreeMap, BTreeSet};

use super::{Source, code, without_tests};

/// Expands a use tree such as `a::{b, c::{d, e}}` into paths.
fn expand(tree: &str) -> Vec<String> {
    let (mut prefixes, mut paths) = (Vec::new(), Vec::new());
    for piece in tree.split_inclusive(['{', ',', '}']) {
        let name = piece
            .trim_end_matches(['{', ',', '}'])
            .split_whitespace()
            .next();
        if piece.ends_with('{') {
            prefixes.push(name.unwrap_or_default());
            continue;
        }
        paths.extend(name.map(|name| prefixes.concat() + name));
        if piece.ends_with('}') {
            prefixes.pop();
        }
    }
    paths
}

/// Returns the paths in `use` items, and those elsewhere that start with `crate` or `super`.
fn imports(text: &str) -> Vec<String> {
    let mut paths = Vec::new();
    let mut lines = without_tests(text).lines().map(str::trim);
    while let Some(line) = lines.next() {
        let is_use = line.starts_with("use ") || line.starts_with("pub") && line.contains(" use ");
        if is_use && let Some((_, start)) = line.split_once("use ") {
            let mut tree = start.to_owned();
            while !tree.contains(';') {
                tree += lines.next().unwrap_or(";");
            }
            paths.extend(expand(tree.split(';').next().unwrap_or_default()));
        } else if !line.starts_with("//") {
            // A visibility names a module without depending on it.
            let line = line.replace("pub(in ", "_");
            let words = line.split(|c: char| !c.is_alphanumeric() && !"_:".contains(c));
            let is_path = |word: &&str| word.starts_with("crate::") || word.starts_with("super::");
            paths.extend(words.filter(is_path).map(str::to_owned));
        }
    }
    paths
}

/// Returns the file, without `.rs`, that an import in `module` refers to.
fn resolve(module: &str, import: &str, modules: &BTreeSet<&str>) -> Option<String> {
    let mut path: Vec<&str> = module.split('/').collect();
    for segment in import.split("::") {
        match segment {
            "crate" => path.truncate(path.iter().rposition(|name| *name == "src")? + 1),
            "super" => path.truncate(path.len() - 1),
            "self" => {}
            name => path.push(name),
        }
    }
    let mut prefixes = (1..=path.len()).rev().map(|len| path[..len].join("/"));
    prefixes
        .find(|prefix| modules.contains(prefix.as_str()))
        .filter(|found| found != module)
}

/// Returns the modules that import themselves through other modules.
fn cyclic_modules(sources: &[Source]) -> Vec<&str> {
    let modules: BTreeSet<_> = sources
        .iter()
        .map(|source| source.path.trim_end_matches(".rs"))
        .collect();
    let mut graph = BTreeMap::new();
    for source in sources {
        let module = source.path.trim_end_matches(".rs");
        let imports = imports(&source.text).into_iter();
        let used = imports.filter_map(|import| resolve(module, &import, &modules));
        graph.insert(module, used.collect::<Vec<_>>());
    }
    let is_cyclic = |start: &&str| {
        let (mut seen, mut open) = (BTreeSet::new(), vec![*start]);
        while let Some(module) = open.pop() {
            open.extend(
                graph[module]
                    .iter()
                    .map(String::as_str)
                    .filter(|next| seen.insert(*next)),
            );
        }
        seen.contains(*start)
    };
    modules.iter().copied().filter(is_cyclic).collect()
}

fn product_code(prefix: &str) -> Vec<Source> {
    let mut sources = code("");
    sources.retain(|source| source.path.starts_with(prefix) && !source.is_test());
    assert!(!sources.is_empty(), "no files start with {prefix}");
    sources
}

#[test]
fn a_cycle_through_grouped_imports_and_inline_paths_is_found() {
    let files = [
        ("a", "use super::{\n    b::{X, Y},\n    d,\n};"),
        ("b", "pub(crate) use crate::c::Z;"),
        ("c", "fn f() { super::a::g() }"),
        ("d", "/// [`crate::a`]\npub(in crate::a) struct S;"),
    ];
    let sources = files.map(|(name, text)| Source {
        path: format!("x/src/{name}.rs"),
        text: text.to_owned(),
    });
    assert_eq!(cyclic_modules(&sources), ["x/src/a", "x/src/b", "x/src/c"]);
}

#[test]
fn no_crate_has_an_import_cycle() {
    let mut sources = product_code("");
    sources.retain(|source| source.path.contains("/src/") && !source.path.contains("/compat"));
    assert_eq!(cyclic_modules(&sources), [""; 0]);
}

#[test]
fn ui_parts_know_neither_the_dispatcher_nor_the_terminal() {
    for Source { path, text } in product_code("ui/model/src/app/") {
        for line in text
            .lines()
            .filter(|line| !line.trim_start().starts_with("//"))
        {
            let mut words = line.split(|c: char| !c.is_alphanumeric());
            assert!(
                !words.any(|word| ["App", "crossterm"].contains(&word)),
                "{path}: {line}"
            );
        }
    }
}

#[test]
fn the_app_names_no_field_of_the_router() {
    for source in product_code("ui/model/src/app.rs") {
        let text: String = source.text.split_whitespace().collect();
        for rest in text.split("self.router.").skip(1) {
            let after = rest.trim_start_matches(|c: char| c.is_alphanumeric() || c == '_');
            assert!(after.starts_with('('), "router.{rest:.30}");
        }
    }
}
