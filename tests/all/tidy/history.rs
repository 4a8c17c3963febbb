//! The boundaries around the code that overwrites and deletes the user's files.

use super::{code, hold, rules, sources};

/// The ways to reach files, processes and the clock directly.
const SYSTEM: [&str; 8] = [
    "std::{",
    "std::env",
    "std::fs",
    "std::os",
    "std::process",
    "std::time",
    "apex_sys",
    "jiff",
];
/// The methods of `Path` that read the disk.
const PATH_CALLS: [&str; 8] = [
    "canonicalize()",
    "exists()",
    "is_dir()",
    "is_file()",
    "is_symlink()",
    "metadata()",
    "read_link()",
    "symlink_metadata()",
];

#[test]
fn only_the_store_of_the_history_uses_sqlite() {
    let mut manifests = sources("");
    manifests.retain(|source| {
        source.path.ends_with("/Cargo.toml")
            && rules::dependencies(&source.text).contains("rusqlite")
    });
    let paths = Vec::from_iter(manifests.iter().map(|source| &source.path));
    assert_eq!(paths, ["host/history/Cargo.toml"]);

    let mut code = code("host/history/src");
    code.retain(|source| !source.path.starts_with("host/history/src/store"));
    hold(&code, |path, text| {
        rules::banned_names(path, text, &["rusqlite"])
    });
}

#[test]
fn an_undo_reaches_the_system_only_through_its_host() {
    let banned = [&SYSTEM[..], &PATH_CALLS, &["crate::store", "crate::clock"]].concat();
    for folder in ["host/history/src/plan", "host/history/src/apply"] {
        hold(&code(folder), |path, text| {
            rules::banned_names(path, text, &banned)
        });
    }
}
