//! Rules for the crates under `core/`: their purity, and the directions between them.

use std::collections::BTreeSet;
use std::fs;

use super::{code, hold, root, rules, sources};

/// The folders of the facade and of the three crates behind it.
const FOLDERS: [&str; 4] = ["core", "core/commands", "core/editing", "core/replica"];
/// The one crate that the core shares with tools.
const LEXER: &str = "plugins/lexer";
/// All that core may depend on: it has no clock, no files, no network and no chance.
const CORE_DEPENDENCIES: [&str; 21] = [
    "blake3",
    "crc32fast",
    "ecow",
    "encoding_rs",
    "memchr",
    "miniz_oxide",
    "once_cell",
    "postcard",
    "regex-automata",
    "regex-syntax",
    "ropey",
    "rpds",
    "serde",
    "similar",
    "siphasher",
    "thiserror",
    "toml",
    "triomphe",
    "unicode-segmentation",
    "unicode-width",
    "uuid",
];
/// What core may not name: the world outside, and maps whose order differs from run to run.
const CORE_BANNED: [&str; 8] = [
    "std::",
    "HashMap",
    "HashSet",
    "Instant",
    "SystemTime",
    "async fn",
    "async move",
    "async {",
];

fn dependencies(folder: &str) -> BTreeSet<String> {
    let manifest = fs::read_to_string(root().join(folder).join("Cargo.toml"));
    rules::dependencies(&manifest.expect("a crate has a manifest"))
}

/// Returns which of apex's own crates a crate depends on.
fn own_dependencies(folder: &str) -> Vec<String> {
    let all = dependencies(folder).into_iter();
    all.filter(|name| name.starts_with("apex-")).collect()
}

#[test]
fn the_model_depends_on_neither_editing_nor_commands() {
    assert_eq!(own_dependencies("core/replica"), [""; 0]);
    assert_eq!(
        own_dependencies("core/editing"),
        ["apex-lexer", "apex-replica"]
    );
    assert_eq!(own_dependencies("core/commands"), ["apex-replica"]);

    // Not even its tests may, or an edit of a command would rebuild them.
    hold(&code("core/replica"), |path, text| {
        let names = ["apex_editing", "apex_commands"].into_iter();
        let used = names.filter(|name| text.contains(name));
        used.map(|name| format!("{path}: uses {name}")).collect()
    });
}

#[test]
fn only_tests_depend_on_the_facade() {
    let mut manifests = Vec::from_iter(
        ["config", "core", "host", "ui"]
            .into_iter()
            .flat_map(sources),
    );
    manifests.retain(|source| source.path.ends_with("Cargo.toml"));

    hold(&manifests, |path, text| {
        let uses = text.lines().filter(|line| line.starts_with("apex-core"));
        uses.map(|_| format!("{path}: use the crate that defines the item, not apex-core"))
            .collect()
    });
}

#[test]
fn the_daemon_does_not_depend_on_editing() {
    for folder in [
        "config",
        "host",
        "host/daemon",
        "host/history",
        "host/tools",
    ] {
        assert!(!dependencies(folder).contains("apex-editing"), "{folder}");
    }
}

#[test]
fn the_facade_only_re_exports() {
    let definitions = [
        "fn ", "struct ", "enum ", "trait ", "impl ", "const ", "static ", "type ",
    ];
    hold(&code("core/src"), |path, text| {
        rules::banned_names(path, text, &definitions)
    });
}

#[test]
fn core_depends_on_nothing_but_its_list() {
    let mut all = BTreeSet::from_iter(FOLDERS.into_iter().flat_map(dependencies));
    all.retain(|name| !name.starts_with("apex-"));
    assert_eq!(all, CORE_DEPENDENCIES.map(str::to_owned).into());
}

/// Otherwise it could bring tools into the core, or the core into tools.
#[test]
fn the_lexer_depends_on_nothing() {
    assert_eq!(dependencies(LEXER), BTreeSet::new());
}

#[test]
fn core_is_pure() {
    let mut code = Vec::from_iter(["core", LEXER].into_iter().flat_map(code));
    code.retain(|source| !source.path.ends_with("tests.rs"));
    // It runs at build time, to turn data files into tables.
    code.retain(|source| source.path != "core/replica/build.rs");
    hold(&code, |path, text| {
        rules::banned_names(path, text, &CORE_BANNED)
    });

    for folder in FOLDERS.into_iter().chain([LEXER]) {
        let lib = fs::read_to_string(root().join(folder).join("src/lib.rs")).unwrap();
        assert!(lib.contains("#![no_std]"), "{folder} must be #![no_std]");
    }
}
