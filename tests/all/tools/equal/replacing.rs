//! A user's tool with the name of a bundled one.

use std::fs;

use super::{FOLLOW, User, printer};
use crate::tools::{note, state};

/// Returns the states of the listed tools, each after its kind of file.
fn listed(user: &User) -> Vec<String> {
    let tools = user.home.json(&["tools", "--json"]);
    let describe = |tool: &serde_json::Value| {
        let (_, kind) = tool["path"].as_str().unwrap().rsplit_once('.').unwrap();
        format!("{kind} {}", state(tool))
    };
    tools.as_array().unwrap().iter().map(describe).collect()
}

#[test]
fn it_runs_in_place_of_the_bundled_one_only_while_it_is_granted() {
    for id in ["id = 'org.example.find'", "id = 'org.apex.find'"] {
        let user = User::new();
        let is_bundled_back = || {
            user.expect("a.txt", "Grep START", "a.txt:1");
        };
        user.home.install("find");
        user.home.wait_tool("find", |it| state(it) == "running");

        let path = user.write("find", &[id], &printer("Grep", "mine"));
        user.home
            .wait_tool("find", |it| note(it).contains("replaces the bundled find"));
        assert_eq!(listed(&user), ["js waiting", "wasm running"]);
        is_bundled_back();

        user.home.ok(&["tool", "grant", "find"]);
        user.expect("a.txt", "Grep START", "mine");
        user.expect("a.txt", "GrepReplace a || b", "your find lacks GrepReplace");

        // An edit that is not granted yet leaves the user's version running.
        user.write("find", &[id], &printer("Grep", "edited"));
        assert_eq!(listed(&user), ["js running"]);
        user.expect("a.txt", "Grep START", "mine");

        user.home.ok(&["tool", "revoke", "find"]);
        is_bundled_back();
        user.home.ok(&["tool", "deny", "find"]);
        is_bundled_back();

        user.home.ok(&["tool", "grant", "find"]);
        user.home.ok(&["daemon", "stop"]);
        user.home.ok(&["open", "a.txt"]);
        user.expect("a.txt", "Grep START", "edited");

        fs::remove_file(path).unwrap();
        assert_eq!(listed(&user).len(), 1);
        is_bundled_back();
    }
}

#[test]
fn it_gets_neither_the_access_to_files_nor_a_grant_that_is_meant_for_the_bundled_one() {
    let user = User::new();
    user.home.install("fmt");
    user.home.ok(&["trust", "--files", "fmt"]);
    user.write("fmt", &["id = 'org.apex.fmt'"], &printer("Mine", ""));

    for (line, grant) in [
        ("FormatOnSave", "fmt: granted\n"),
        ("FormatOnSave off", "fmt: granted what"),
    ] {
        user.exec("a.txt", line);
        assert!(user.home.ok(&["tool", "grants"]).contains(grant), "{line}");
    }
    user.expect("a.txt", "Mine", "`apex tool grant fmt`");
    assert_ne!(user.home.run(&["tool", "revoke", "fmt"]).code, Some(0));
    assert_eq!(listed(&user)[0], "js waiting");

    assert!(user.home.ok(&["trust", "--list"]).contains("fmt"));
    user.home.ok(&["tool", "grant", "fmt"]);
    assert!(!user.home.ok(&["trust", "--list"]).contains("fmt"));

    user.write("fmt", &["id = 'org.apex.fmt'", FOLLOW], "");
    user.expect("a.txt", "FormatOnSave", "no tool can format on save");
}

#[test]
fn the_bundled_one_has_the_next_command_after_a_removal() {
    let user = User::new();
    user.home.install("find");
    let body = printer("Grep", "mine");
    let script = format!("// apex-tool\n// summary = 'A test.'\nimport apex from 'apex';\n{body}");
    user.home.file("find.js", script.as_bytes());
    user.home.ok(&["tool", "install", "./find.js"]);
    user.home.ok(&["tool", "grant", "find"]);
    user.expect("a.txt", "Grep START", "mine");

    user.home.ok(&["tool", "remove", "find"]);
    user.expect("a.txt", "Grep START", "a.txt:1");
}
