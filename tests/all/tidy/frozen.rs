//! The interface for tools as it was frozen: what there was stays as it was, so that components of
//! any age load.

use std::collections::BTreeSet;
use std::path::Path;

use super::sources;

/// Each released version and its directory, oldest first.
const RELEASED: [(&str, &str); 6] = [
    ("1.0.0", "wit"),
    ("1.1.0", "wit/1.1"),
    ("1.2.0", "wit/1.2"),
    ("1.3.0", "wit/1.3"),
    ("1.4.0", "wit/1.4"),
    ("1.5.0", "wit/1.5"),
];
/// The newest version, whether it is released or not.
const CURRENT: (&str, &str) = ("1.5.0", "wit/1.5");

/// An item of WIT: the interface or world that it stands in, and what it says, on one line.
type Item = (String, String);

/// Returns what keeps components that were built for `frozen` from loading with `now`. Both are the
/// texts of all WIT files.
fn broken(frozen: &str, now: &str) -> Vec<String> {
    let (frozen, now) = (items(frozen), items(now));
    let places: BTreeSet<&str> = frozen.iter().map(|(place, _)| place.as_str()).collect();
    let is_export = |place: &str| frozen.contains(&("full-tool".into(), format!("export {place}")));
    let is_closed = |place: &str| place == "types" || is_export(place);
    let gone = frozen.difference(&now);
    let gone = gone.map(|(place, item)| format!("{place} has no more: {item}"));
    let new = now.difference(&frozen);
    let new = new.filter(|(place, _)| places.contains(place.as_str()) && is_closed(place));
    let new = new.map(|(place, item)| format!("{place} is frozen and has anew: {item}"));
    gone.chain(new).collect()
}

/// Returns the items of WIT files. Names that an interface takes from another are an item each.
fn items(text: &str) -> BTreeSet<Item> {
    let lines = text.lines().filter_map(|line| line.split("//").next());
    let lines = lines.filter(|line| !line.trim_start().starts_with('@'));
    let mut found = BTreeSet::new();
    let (mut place, mut item, mut depth) = (String::new(), String::new(), 0);
    for c in lines.flat_map(|line| line.chars().chain(['\n'])) {
        match c {
            '{' if depth == 0 => {
                place = item.split_whitespace().last().unwrap_or_default().into();
                item.clear();
                depth = 1;
                continue;
            }
            '{' => depth += 1,
            '}' => depth -= 1,
            _ => {}
        }
        item.push(c);
        let is_use = item.trim_start().starts_with("use ");
        let is_end = c == ';' || c == '}' && !is_use;
        if is_end && depth <= 1 {
            let words: Vec<&str> = item.split_whitespace().collect();
            let words = words.join(" ");
            let words = words.trim_end_matches(';');
            match words.split_once(".{") {
                Some((from, names)) if is_use => {
                    let names = names.trim_end_matches('}').split(',');
                    let name = |name: &str| (place.clone(), format!("{from}.{}", name.trim()));
                    found.extend(names.map(name));
                }
                _ if depth == 1 => drop(found.insert((place.clone(), words.to_owned()))),
                _ => {}
            }
            item.clear();
        }
    }
    found
}

/// Returns the text of a directory's WIT files. Its subdirectories hold other versions.
fn wit_text(directory: &str) -> String {
    let mut files = sources(directory);
    files.retain(|file| Path::new(&file.path).parent() == Some(Path::new(directory)));
    files.retain(|file| file.path.ends_with(".wit"));
    assert!(!files.is_empty(), "{directory} has no files");
    files.into_iter().map(|file| file.text).collect()
}

/// Even an addition is a change: a component that used it would not load in the release.
#[test]
fn each_released_interface_is_unchanged() {
    let mut frozen = BTreeSet::new();
    for (version, directory) in RELEASED {
        // A fixture leaves out the files that its version shares with the one before.
        frozen.extend(items(&wit_text(&format!("tests/data/wit-{version}"))));
        let text = wit_text(directory);
        let package = format!("package apex:tool@{version};");
        assert!(text.contains(&package), "{directory} lacks `{package}`");
        let now = items(&text);
        let changed: Vec<_> = frozen.symmetric_difference(&now).collect();
        assert!(
            changed.is_empty(),
            "{directory} differs from the released {version}; add a new version: {changed:#?}"
        );
    }
}

#[test]
fn the_interface_for_tools_only_grows() {
    let mut files = sources("wit");
    files.retain(|file| file.path.ends_with("/worlds.wit"));
    let directories: BTreeSet<_> = files
        .iter()
        .map(|file| file.path.trim_end_matches("/worlds.wit"))
        .collect();
    assert!(directories.len() >= RELEASED.len(), "{directories:?}");
    for (older, newer) in directories.iter().zip(directories.iter().skip(1)) {
        let broken = broken(&wit_text(older), &wit_text(newer));
        assert!(broken.is_empty(), "{newer}:\n{}", broken.join("\n"));
    }
}

#[test]
fn each_function_and_type_is_gated_by_the_version_that_added_it() {
    let versions = RELEASED.map(|(version, directory)| (version, items(&wit_text(directory))));
    let added_in = |interface: &str, start: &str| {
        let is_it = |(place, item): &Item| place == interface && item.starts_with(start);
        let found = versions.iter().find(|(_, items)| items.iter().any(is_it));
        found.map_or(CURRENT.0, |(version, _)| version)
    };

    let text = wit_text(CURRENT.1);
    let mut gate = None;
    let mut interface = ("", "");
    for line in text.lines().map(str::trim) {
        let keyword = line.split(' ').next().unwrap();
        if let Some(version) = line.strip_prefix("@since(version = ") {
            gate = version.strip_suffix(')');
        } else if ["interface", "world"].contains(&keyword) {
            interface = (line.split(' ').nth(1).unwrap(), gate.take().expect(line));
        } else if ["record", "variant", "enum", "flags", "type"].contains(&keyword)
            || line.contains(": func(")
        {
            let start = line.split(['(', '=']).next().unwrap();
            assert_eq!(
                gate.take().unwrap_or(interface.1),
                added_in(interface.0, start),
                "{line}"
            );
        }
    }
}

#[test]
fn only_additions_pass() {
    let frozen = "package a:b@1.0.0;\ninterface types {\n  /// One.\n  record one { a: u64, }\n}\n\
                  interface given { use types.{one}; get: func() -> one; }\n\
                  interface heard { tell: func(it: u64); }\n\
                  world full-tool { import given; export heard; }\n";
    let check = |old: &str, new: &str| {
        assert!(frozen.contains(old));
        broken(frozen, &frozen.replace(old, new))
    };
    assert_eq!(items(frozen).len(), 6);
    for (old, new) in [
        ("/// One.", "/// Another comment."),
        ("get: func", "more: func(); get: func"),
        (
            "interface heard",
            "interface more { record two { a: u8 } } interface heard",
        ),
        ("import given;", "import given; import more;"),
    ] {
        assert_eq!(check(old, new), Vec::<String>::new(), "{new}");
    }
    for (old, new, count) in [
        ("a: u64,", "a: u64, b: u64,", 2),
        ("func() -> one", "func(all: bool) -> one", 1),
        ("tell: func", "also: func(); tell: func", 1),
        ("record one", "type two = u64; record one", 1),
        ("import given;", "", 1),
        ("use types.{one}", "use more.{one}", 1),
    ] {
        assert_eq!(check(old, new).len(), count, "{new}");
    }
}
