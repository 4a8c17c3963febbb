//! The rules of the house that no lint can hold, held against every file of the checkout.

mod answers;
mod core_crates;
mod frozen;
mod history;
mod imports;
mod rules;
mod stored;
mod tool_names;
mod wording;

use std::fs;
use std::path::{Path, PathBuf};

/// Folders that no rule looks into: what builds make, and data of others.
const FOLDERS_LEFT_OUT: [&str; 6] = [
    "target",
    "build",
    "node_modules",
    "__pycache__",
    "data",
    ".git",
];
/// Kinds of text files that the rules look at.
const KINDS: [&str; 6] = ["rs", "toml", "wit", "md", "sh", ""];
/// What the UI model may not name. These compile for a browser, but fail there. A grouped import
/// could hide one, and hash maps take their seeds from the system.
const MODEL_BANNED: [&str; 16] = [
    "std::{",
    "std::env",
    "std::fs",
    "std::net",
    "std::os",
    "std::path",
    "std::process",
    "std::thread",
    "std::time",
    "stdin",
    "stdout",
    "stderr",
    "HashMap",
    "HashSet",
    "new_v4",
    "async",
];

/// Parts of the names and paths that only Linux has, or that can fail on macOS.
const LINUX_ONLY: [&str; 32] = [
    "/proc/",
    ".sync_all()",
    ".sync_data()",
    "acceptconn",
    "pipe_with",
    "NOSIGNAL",
    "\"/proc",
    "\"/sys",
    "/dev/pts",
    "/dev/shm",
    "os::linux",
    "abstract_name",
    "inotify::",
    "fanotify",
    "memfd",
    "TMPFILE",
    "O_PATH",
    "OFlags::PATH",
    "pidfd",
    "prctl",
    "subreaper",
    "renameat_with",
    "xattr",
    "statx",
    "eventfd",
    "timerfd",
    "epoll",
    "openat2",
    "ioctl_getflags",
    "peercred",
    "ScmRights",
    "libc::",
];

/// One text file of the checkout.
struct Source {
    /// Its path from the root.
    path: String,
    text: String,
}

impl Source {
    /// Returns whether the file has only tests for the crate that it is in.
    fn is_test(&self) -> bool {
        let inside = self.path.split_once("/src/");
        inside.is_some_and(|(_, inside)| inside.ends_with("tests.rs") || inside.contains("tests/"))
    }
}

/// Returns the code before the inline test module.
fn without_tests(text: &str) -> &str {
    let parts = text.split_once("#[cfg(test)]\nmod tests {");
    parts.map_or(text, |(code, _)| code)
}

fn root() -> PathBuf {
    let tests = Path::new(env!("CARGO_MANIFEST_DIR"));
    tests
        .parent()
        .expect("the tests crate is a folder of the checkout")
        .to_path_buf()
}

/// The text files of a folder of the checkout and of all below it, by path.
fn sources(folder: &str) -> Vec<Source> {
    let root = root();
    let mut left = vec![root.join(folder)];
    let mut found = Vec::new();
    while let Some(path) = left.pop() {
        let name = path
            .file_name()
            .unwrap_or_default()
            .to_string_lossy()
            .into_owned();
        if path.is_dir() {
            if !FOLDERS_LEFT_OUT.contains(&name.as_str()) {
                let entries = fs::read_dir(&path).expect("a folder of the checkout can be listed");
                left.extend(entries.map(|entry| entry.expect("an entry can be read").path()));
            }
            continue;
        }
        let kind = path.extension().unwrap_or_default().to_string_lossy();
        if KINDS.contains(&kind.as_ref()) {
            let relative = path
                .strip_prefix(&root)
                .expect("it was found below the root");
            let path = relative.to_string_lossy().into_owned();
            let text = fs::read_to_string(root.join(&path)).expect("a text file is UTF-8");
            found.push(Source { path, text });
        }
    }
    found.sort_by(|a, b| a.path.cmp(&b.path));
    found
}

/// The Rust files among them.
fn code(folder: &str) -> Vec<Source> {
    sources(folder)
        .into_iter()
        .filter(|source| source.path.ends_with(".rs"))
        .collect()
}

/// Holds a rule against files.
#[track_caller]
fn hold(sources: &[Source], rule: impl Fn(&str, &str) -> Vec<String>) {
    assert!(!sources.is_empty(), "there is nothing to look at");
    let found: Vec<String> = sources
        .iter()
        .flat_map(|source| rule(&source.path, &source.text))
        .collect();
    assert!(found.is_empty(), "{}", found.join("\n"));
}

#[test]
fn lines_functions_and_files_are_short() {
    let code = code("");
    hold(&code, |path, text| {
        let mut found = rules::wide_lines(path, text);
        found.extend(rules::long_functions(path, text));
        found.extend(rules::long_file(path, text));
        found
    });
}

#[test]
fn nothing_is_left_unfinished() {
    let mut all = sources("");
    // The tool that finds such words has them.
    all.retain(|source| !source.path.contains("/todo"));
    hold(&all, rules::unfinished);
}

#[test]
fn nothing_names_a_folder_outside_of_the_project() {
    hold(&sources(""), rules::foreign_folders);
}

#[test]
fn a_module_uses_only_modules_above_it() {
    for (folder, root) in [
        ("config/src", "lib.rs"),
        ("core/commands/src", "lib.rs"),
        ("core/editing/src", "lib.rs"),
        ("core/replica/src", "lib.rs"),
        ("host/daemon/src", "lib.rs"),
        ("host/history/src", "lib.rs"),
        ("host/tools/src", "lib.rs"),
        ("host/sys/src", "lib.rs"),
        ("host/wasi/src", "lib.rs"),
        ("plugins/lexer/src", "lib.rs"),
        ("ui/client/src", "lib.rs"),
        ("ui/gateway/src", "main.rs"),
        ("ui/model/src", "lib.rs"),
        ("ui/web/src", "lib.rs"),
        ("tests/src", "lib.rs"),
        ("tests/core-bench/src", "lib.rs"),
        ("tests/sim/src", "lib.rs"),
        ("xtask/src", "main.rs"),
    ] {
        let code = code(folder);
        let root = code
            .iter()
            .find(|source| source.path == format!("{folder}/{root}"))
            .unwrap();
        let order = rules::modules(&root.text);
        hold(&code, |path, text| {
            let inside = path
                .strip_prefix(folder)
                .unwrap_or(path)
                .trim_start_matches('/');
            let is_test = inside.ends_with("tests.rs")
                || inside.ends_with("testing.rs")
                || inside.contains("tests/");
            if is_test {
                Vec::new()
            } else {
                rules::order(&order, inside, text)
            }
        });
    }
}

#[test]
fn host_and_ui_meet_only_on_the_wire_and_tools_see_only_wit() {
    let core = &["apex_core", "apex_replica", "apex_editing", "apex_commands"][..];
    let daemon = &["apex_host", "apex_daemon", "apex_tool_host"][..];
    let host = &[daemon, &["apex_history"]].concat()[..];
    let ui = &["apex_ui", "apex_cli", "apex_client"][..];
    for (folder, banned) in [
        ("core", &[host, ui][..]),
        ("config", &[host, ui]),
        ("host", &[ui]),
        ("host/history", &[daemon]),
        ("host/sys", &[core, host, ui]),
        ("ui", &[host]),
        ("ui/gateway", &[core, host, ui]),
        ("xtask", &[core, host, ui]),
        ("plugins", &[core, host, ui]),
        ("tests/guests", &[core, host, ui]),
    ] {
        let banned = &banned.concat();
        let sources = sources(folder);
        let code: Vec<Source> = sources
            .into_iter()
            .filter(|source| source.path.ends_with("rs"))
            .collect();
        hold(&code, |path, text| rules::banned_names(path, text, banned));
        for source in self::sources(folder) {
            if source.path.ends_with("Cargo.toml") {
                let dependencies = rules::dependencies(&source.text);
                for name in banned.iter().map(|name| name.replace('_', "-")) {
                    assert!(!dependencies.contains(&name), "{} has {name}", source.path);
                }
            }
        }
    }
}

/// `cargo xtask test` runs only these modules again after an edit of the manual.
#[test]
fn only_tests_in_a_module_named_docs_read_the_manual() {
    let mut code: Vec<Source> = ["config", "core", "host", "tests", "ui", "xtask/tests"]
        .into_iter()
        .flat_map(code)
        .collect();
    let readers = ["/docs", "/tidy", "ui/manual/", "ui/model/src/pages.rs"];
    code.retain(|source| !readers.iter().any(|part| source.path.contains(part)));
    hold(&code, |path, text| {
        let mut signs = vec!["../docs", "docs::read", "apex/docs"];
        if path.starts_with("tests/") || path.starts_with("xtask/") {
            // The help window, its command and its key.
            signs.extend(["+Help", "~Help", "\"Help", "x1bOP"]);
        }
        let found = signs.iter().filter(|sign| text.contains(*sign));
        found
            .map(|sign| format!("{path}: {sign} reads the manual"))
            .collect()
    });
}

#[test]
fn only_the_registry_spells_the_keys_of_records() {
    // Some keys are ordinary words, which count only as the argument of `setting`.
    let spellings =
        apex_core::model::records::ALL
            .iter()
            .map(|spec| match spec.pattern.split_once('*') {
                Some((prefix, "")) => format!("\"{prefix}"),
                Some((_, suffix)) => format!("{suffix}\""),
                None if spec.pattern.contains('.') => format!("\"{}\"", spec.pattern),
                None => format!("setting(\"{}\"", spec.pattern),
            });
    let spellings: Vec<String> = spellings.collect();
    let mut code: Vec<Source> = [
        "core",
        "host/daemon",
        "host/history",
        "host/src",
        "host/tools",
        "ui/cli",
        "ui/client",
        "ui/model/src",
        "ui/src",
    ]
    .into_iter()
    .flat_map(code)
    .collect();
    let exempt = ["model/records", "tests"];
    code.retain(|source| !exempt.iter().any(|part| source.path.contains(part)));
    hold(&code, |path, text| {
        let product = text.split("\nmod tests {").next().unwrap_or_default();
        // These are a file and a permission.
        let product = product
            .replace("\"keys.toml", "")
            .replace("\"keys.bind\"", "");
        let found = spellings.iter().filter(|key| product.contains(*key));
        found
            .map(|key| format!("{path}: use model::records instead of {key}"))
            .collect()
    });
}

#[test]
fn only_the_sys_crate_makes_linux_calls() {
    let mut code: Vec<Source> = ["host", "ui"].into_iter().flat_map(code).collect();
    code.retain(|source| !source.path.starts_with("host/sys/") && !source.is_test());
    hold(&code, |path, text| {
        let lines = without_tests(text).lines().zip(1..);
        lines
            .filter(|(line, _)| !line.trim_start().starts_with("//"))
            .filter(|(line, _)| LINUX_ONLY.iter().any(|name| line.contains(name)))
            .map(|(_, number)| format!("{path}:{number}: move this call to host/sys"))
            .collect()
    });
}

#[test]
fn the_ui_model_makes_no_system_calls() {
    let mut code = code("ui/model/src");
    code.retain(|source| !source.is_test());
    hold(&code, |path, text| {
        rules::banned_names(path, text, &MODEL_BANNED)
    });
    let manifest = fs::read_to_string(root().join("ui/model/Cargo.toml")).unwrap();
    for name in [
        "apex-sys",
        "crossterm",
        "getrandom",
        "rand",
        "rustix",
        "tokio",
    ] {
        assert!(!rules::dependencies(&manifest).contains(name), "{name}");
    }
}
