//! The interface for tools only grows, so that built components keep loading.

use std::collections::BTreeSet;

use super::sources;

/// The interface of the last release, without comments.
const RELEASED: &str = include_str!("../../data/released-interface.wit");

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

#[test]
fn the_interface_for_tools_only_grows() {
    let files = sources("wit").into_iter();
    let files = files.filter(|file| file.path.ends_with(".wit"));
    let now: String = files.map(|file| file.text).collect();
    assert_eq!(broken(RELEASED, &now), Vec::<String>::new());

    // A component that used an addition would not load in the release.
    let package = RELEASED.lines().find(|line| line.starts_with("package "));
    let has_grown = items(&now) != items(RELEASED);
    assert!(
        !has_grown || !now.contains(package.unwrap()),
        "an addition needs a new version in wit/worlds.wit"
    );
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
