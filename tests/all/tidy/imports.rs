//! Rules about the import graph inside a crate.

use std::collections::{BTreeMap, BTreeSet};

use super::{Source, code, rules, without_tests};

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

/// Returns each import as a pair of modules: the one that imports, and the one that it uses.
fn edges(sources: &[Source]) -> Vec<[String; 2]> {
    let modules: BTreeSet<_> = sources
        .iter()
        .map(|source| source.path.trim_end_matches(".rs"))
        .collect();
    let mut edges = Vec::new();
    for source in sources {
        let module = source.path.trim_end_matches(".rs");
        let imports = imports(&source.text).into_iter();
        let used = imports.filter_map(|import| resolve(module, &import, &modules));
        edges.extend(used.map(|used| [module.into(), used]));
    }
    edges
}

/// Returns the imports between siblings, each of which stands for all the files in its folder.
fn folder_edges(sources: &[Source]) -> Vec<[String; 2]> {
    let siblings = |edge: [String; 2]| {
        let [from, to] = edge
            .each_ref()
            .map(|module| Vec::from_iter(module.split('/')));
        let depth = from.iter().zip(&to).position(|(a, b)| a != b)?;
        Some([from, to].map(|path| path[..=depth].join("/")))
    };
    edges(sources).into_iter().filter_map(siblings).collect()
}

/// Returns the modules that import themselves through other modules.
fn cyclic(edges: &[[String; 2]]) -> Vec<&str> {
    let mut graph = BTreeMap::<&str, BTreeSet<&str>>::new();
    for [from, to] in edges {
        graph.entry(from).or_default().insert(to);
    }
    let is_cyclic = |start: &&str| {
        let mut seen = BTreeSet::new();
        let mut open = vec![*start];
        while let Some(module) = open.pop() {
            let used = graph.get(module).into_iter().flatten();
            open.extend(used.filter(|next| seen.insert(**next)));
        }
        seen.contains(*start)
    };
    graph.keys().copied().filter(is_cyclic).collect()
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
    assert_eq!(cyclic(&edges(&sources)), ["x/src/a", "x/src/b", "x/src/c"]);
}

#[test]
fn no_crate_has_an_import_cycle() {
    let mut sources = product_code("");
    sources.retain(|source| source.path.contains("/src/"));
    assert_eq!(cyclic(&edges(&sources)), [""; 0]);
}

#[test]
fn a_cycle_between_folders_is_found_where_the_files_have_none() {
    let files = [
        ("a/x", "use crate::b::y::Y;"),
        ("a/z", ""),
        ("b/y", "use crate::a::z::Z;"),
    ];
    let sources = files.map(|(name, text)| Source {
        path: format!("x/src/{name}.rs"),
        text: text.to_owned(),
    });
    assert_eq!(cyclic(&edges(&sources)), [""; 0]);
    assert_eq!(cyclic(&folder_edges(&sources)), ["x/src/a", "x/src/b"]);
}

#[test]
fn no_crate_has_a_cycle_between_folders() {
    let mut sources = product_code("");
    sources.retain(|source| source.path.contains("/src/") && !source.path.contains("/testing.rs"));
    assert_eq!(cyclic(&folder_edges(&sources)), [""; 0]);
}

#[test]
fn a_folder_of_the_app_uses_only_those_before_it() {
    let order = rules::modules(&product_code("ui/model/src/app.rs")[0].text);
    let place = |path: &String| {
        let name = path.strip_prefix("ui/model/src/app/")?;
        order.iter().position(|module| module == name)
    };
    assert!(order.contains(&"router".into()));
    for [from, to] in folder_edges(&product_code("ui/model/src/app/")) {
        assert!(place(&to) <= place(&from), "{from} uses {to}");
    }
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
