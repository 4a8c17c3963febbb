//! Rules about the import graph inside a crate.

use std::collections::{BTreeMap, BTreeSet};

use super::{Source, code};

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

/// Returns the file, without `.rs`, that an import in `module` refers to.
fn resolve(module: &str, import: &str, modules: &BTreeSet<&str>) -> Option<String> {
    let mut path: Vec<&str> = module.split('/').collect();
    for segment in import.split("::") {
        match segment {
            "crate" => path.truncate(2),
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
        let starts = ["\nuse ", "\npub use ", ") use "];
        let trees = starts
            .into_iter()
            .flat_map(|start| source.text.split(start).skip(1));
        let imports = trees
            .filter_map(|rest| rest.split(';').next())
            .flat_map(expand);
        graph.insert(
            module,
            imports
                .filter_map(|import| resolve(module, &import, &modules))
                .collect::<Vec<_>>(),
        );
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
    sources.retain(|source| source.path.starts_with(prefix) && !source.path.contains("/tests"));
    assert!(!sources.is_empty(), "no files start with {prefix}");
    sources
}

#[test]
fn a_cycle_through_grouped_imports_is_found() {
    let files = [
        ("a", "super::{b::{X, Y}, d}"),
        ("b", "crate::c::Z"),
        ("c", "super::a"),
        ("d", "std::fmt"),
    ];
    let sources = files.map(|(name, import)| Source {
        path: format!("x/src/{name}.rs"),
        text: format!("\nuse {import};"),
    });
    assert_eq!(cyclic_modules(&sources), ["x/src/a", "x/src/b", "x/src/c"]);
}

#[test]
fn the_ui_model_has_no_import_cycles() {
    assert_eq!(cyclic_modules(&product_code("ui/src/app")), [""; 0]);
}

#[test]
fn the_modules_of_the_node_have_no_import_cycles() {
    let mut sources = product_code("core/src/replica/node/");
    sources.retain(|source| source.path.matches('/').count() == 3);
    assert_eq!(cyclic_modules(&sources), [""; 0]);
}

#[test]
fn ui_parts_know_neither_the_dispatcher_nor_the_terminal() {
    for Source { path, text } in product_code("ui/src/app/") {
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
