//! `apex mcp`, through its standard input and output.

use std::fs;
use std::io::{BufRead as _, BufReader};
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::process::Stdio;

use apex_tests::harness::agent::Agent;
use apex_tests::harness::home::{program, text, toolchains};
use apex_tests::harness::ordinary::is_ordinary;
use apex_tests::harness::{Home, Peer};
use serde_json::{Value, json};

use crate::e2e::{TO_END, screen};

#[test]
fn the_official_client_edits_while_the_user_types() {
    let home = Home::new();
    let path = home.file("a.txt", b"TOP\n=|");
    let mut ui = screen(&home, &path);
    ui.keys(&format!("{TO_END}\x1b[Da"));
    ui.wait_for("=a|");
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/all/mcp/edits.py");
    let python = toolchains().join("mcp/bin/python");
    let mut client = home.program(&python, &[script, text(&program("apex"))]);
    let mut client = client.stdout(Stdio::piped()).spawn().unwrap();
    let (mut typed, mut applied) = (String::from("a"), Vec::new());
    let results = BufReader::new(client.stdout.take().unwrap()).lines();
    for (result, key) in results.zip("bc é😀d ".chars().cycle()) {
        applied.push(result.unwrap() == "true");
        ui.keys(&key.to_string());
        typed.push(key);
    }
    assert!(client.wait().unwrap().success());
    let expected = format!("\n={typed}|");
    Peer::follow(&home).wait_buffer(&path, |it| it.text().to_string().contains(&expected));
    let text = home.ok(&["cat", "a.txt"]);
    assert_eq!(applied.len(), 1000);
    for (number, is_applied) in applied.into_iter().enumerate() {
        assert_eq!(
            text.matches(&format!("<{number}>")).count(),
            usize::from(is_applied)
        );
        assert!(
            is_applied || number % 2 == 1,
            "edit {number} is away from the cursor"
        );
    }
}

#[test]
fn a_list_says_that_a_directory_could_not_be_read() {
    if !is_ordinary("mcp::a_list_says_that_a_directory_could_not_be_read") {
        return;
    }
    let home = Home::new();
    home.file("a", b"needle");
    let closed = home.files().join("closed");
    fs::create_dir(&closed).unwrap();
    let mut agent = Agent::start(&mut home.command(&["mcp"]));

    for (mode, is_incomplete) in [(0o000, true), (0o700, false)] {
        fs::set_permissions(&closed, fs::Permissions::from_mode(mode)).unwrap();
        let found = agent.call("search", &json!({ "pattern": "needle" }));
        let listed = agent.call("list_files", &json!({ "recursive": true }));

        assert_eq!(found["matches"][0]["path"], "a");
        assert_eq!(listed["paths"], json!(["a"]));
        for result in [found, listed] {
            assert_eq!(
                result.get("incomplete").is_some(),
                is_incomplete,
                "{result}"
            );
        }
    }
}

#[test]
fn a_bad_line_gets_an_error_and_the_server_goes_on() {
    let home = Home::new();
    home.file("a", b"one");
    let mut agent = Agent::start(&mut home.command(&["mcp"]));
    let mut check = |line: &[u8], id: Value, code: i32| {
        let reply = agent.exchange(line);
        let found = (reply.get("id"), &reply["error"]["code"]);
        assert_eq!(found, (Some(&id), &json!(code)), "{}", line.escape_ascii());
    };

    for line in [&b"hello"[..], br#"{"jsonrpc": "2.0", "id": 7"#, b"\"\xff\""] {
        check(line, Value::Null, -32700);
    }
    for (request, id) in [
        (json!([]), Value::Null),
        (json!(7), Value::Null),
        (json!({ "jsonrpc": "2.0", "method": 1 }), Value::Null),
        (
            json!({ "jsonrpc": "2.0", "id": {}, "method": "ping" }),
            Value::Null,
        ),
        (json!({ "jsonrpc": "2.0", "id": 7 }), json!(7)),
        (json!({ "id": "x", "method": "ping" }), json!("x")),
    ] {
        check(request.to_string().as_bytes(), id, -32600);
    }

    // An answer to any of the first three lines would come before that to the last.
    let lines = r#"
        {"method": "unknown"}
        {"jsonrpc": "2.0", "id": null, "error": {"code": -32700, "message": "an echo"}}
        {"jsonrpc": "2.0", "id": 8, "method": "unknown"}"#;
    check(lines.replace('\n', "\r\n").as_bytes(), json!(8), -32601);
    assert_eq!(agent.read("a")["text"], "one");
}

#[test]
fn edits_are_atomic_rebased_and_applied_once() {
    let home = Home::new();
    let a = home.file("a", b"one\ntwo");
    let b = home.file("b", "\u{feff}x\r\ny\r\n".as_bytes());
    let mut ui = screen(&home, &a);
    let mut agent = Agent::start(&mut home.command(&["mcp"]));
    let in_b = agent.prepare("b", "x\ny", "x\nz\ny");
    let (clashing, apart) = (
        agent.prepare("a", "two", "2"),
        agent.prepare("a", "one", "one!"),
    );
    ui.keys(&format!("{TO_END}\x1b[DW"));
    Peer::follow(&home).wait_buffer(&a, |it| it.text().to_string() == "one\ntwWo");
    assert_eq!(agent.edit(&[in_b.clone(), clashing])["error"], "conflict");
    assert_eq!(agent.read("b")["text"], "x\r\ny\r\n");

    let new = agent.prepare("new", "", "fresh\n");
    let result = agent.edit(&[in_b, apart.clone(), new]);
    assert_eq!(
        result["files"][1]["version"],
        agent.read("a")["version"],
        "{result}"
    );
    assert_eq!(agent.edit(&[apart])["error"], "conflict");
    assert_eq!(agent.read("a")["text"], "one!\ntwWo");
    let found = agent.call("search", &json!({ "pattern": "twW" }));
    assert_eq!(
        found["matches"],
        json!([{ "path": "a", "line": 2, "text": "twWo" }])
    );
    let selection = agent.call("selection", &json!({}));
    assert_eq!(selection["start"], json!({ "line": 2, "column": 4 }));
    let ambiguous = agent.prepare("a", "o", "0");
    assert_eq!(agent.edit(&[ambiguous])["error"], "invalid");

    for path in ["b", "new"] {
        assert_eq!(agent.call("save", &json!({ "path": path }))["path"], path);
    }
    assert_eq!(fs::read_to_string(b).unwrap(), "\u{feff}x\r\nz\r\ny\r\n");
    assert_eq!(fs::read(home.files().join("new")).unwrap(), b"fresh\n");
    fs::write(&a, "outside").unwrap();
    assert_eq!(
        agent.call("save", &json!({ "path": "a" }))["error"],
        "failed"
    );
    assert_eq!(fs::read(&a).unwrap(), b"outside");
    agent.call("show", &json!({ "path": "b", "line": 2 }));
    let selection = agent.call("selection", &json!({}));
    assert_eq!(
        [&selection["path"], &selection["end"]["line"]],
        [&json!("b"), &json!(2)]
    );
}

#[test]
fn only_the_public_files_of_the_project_are_accessible() {
    let home = Home::new();
    let (root, outside) = (home.files(), home.path().join("outside"));
    fs::write(&outside, "secret").unwrap();
    fs::create_dir(root.join(".git")).unwrap();
    for name in [".git/config", "diary", "public"] {
        home.file(name, b"secret");
    }
    for (link, to) in [
        ("up", ".."),
        ("gone", "../new"),
        ("vcs", ".git"),
        ("alias", "diary"),
    ] {
        symlink(to, root.join(link)).unwrap();
    }
    fs::hard_link(&outside, root.join("hard")).unwrap();
    home.ok(&["open", "public", "up/outside", ".git/config"]);
    home.ok(&["open", "--private", "diary"]);
    let mut agent = Agent::start(&mut home.command(&["mcp"]));
    let paths = "../outside up/outside no/../../outside gone hard .git/new vcs/config diary alias";
    for path in paths.split(' ').chain([text(&outside)]) {
        for call in [
            "read",
            "show",
            "save",
            "diagnostics",
            "list_files",
            "create_directory",
            "symbols",
        ] {
            let result = agent.call(call, &json!({ "path": path }));
            assert_eq!(result["error"], "denied", "{call} {path}");
        }
        let mut edit = agent.prepare("public", "secret", "");
        edit["path"] = json!(path);
        assert_eq!(agent.edit(&[edit])["error"], "denied", "{path}");
    }
    let found = agent.call("search", &json!({ "pattern": "secret" }));
    assert_eq!(
        found["matches"],
        json!([{ "path": "public", "line": 1, "text": "secret" }])
    );
    for is_recursive in [false, true] {
        let listed = agent.call("list_files", &json!({ "recursive": is_recursive }));
        assert_eq!(listed["paths"], json!(["public"]));
    }
    let listed = agent.call("list_buffers", &json!({}));
    assert_eq!(
        listed["buffers"],
        json!([{ "path": "public", "modified": false }])
    );
    assert_eq!(agent.call("selection", &json!({})), json!({ "path": null }));
    assert!(
        home.run(&["mcp", "--root", ".."])
            .stderr
            .contains("not a project directory")
    );
}

#[test]
fn a_read_only_server_pages_large_files_and_cannot_write() {
    let home = Home::new();
    let whole = format!("{}{}\r\nend", "line\r\n".repeat(3000), "😀".repeat(255_999));
    home.file("big", whole.as_bytes());
    let mut agent = Agent::start(&mut home.command(&["mcp", "--read-only"]));
    let (mut next, mut pages) = (json!({ "path": "big" }), Vec::new());
    while !next.is_null() {
        let mut page = agent.call("read", &next);
        pages.push(page["text"].as_str().unwrap().to_owned());
        next = page["next"].take();
    }
    assert!(pages.len() > 9 && pages.concat() == whole);
    assert_eq!(
        agent.call("read", &json!({ "path": "big", "line": 0 }))["error"],
        "invalid"
    );
    let listed = agent.request("tools/list", &json!({}));
    assert_eq!(listed["result"]["tools"].as_array().unwrap().len(), 9);
    for name in ["edit", "save", "show", "rename", "create_directory"] {
        let response = agent.request("tools/call", &json!({ "name": name }));
        assert_eq!(response["error"]["code"], -32602);
    }
}

#[test]
fn directories_are_created_and_listed_and_lines_are_numbered() {
    let home = Home::new();
    home.file(".ignore", b"log");
    home.file("log", b"a\r\nb\nc");
    let mut agent = Agent::start(&mut home.command(&["mcp"]));
    for _ in 0..2 {
        let created = agent.call("create_directory", &json!({ "path": "src/deep/" }));
        assert_eq!(created["path"], "src/deep");
    }
    let creation = agent.prepare("src/deep/new", "", "text");
    agent.edit(&[creation]);
    for path in ["log", "log/sub", "src/deep/new"] {
        for call in ["create_directory", "list_files"] {
            let result = agent.call(call, &json!({ "path": path }));
            assert_eq!(result["error"], "invalid", "{call} {path}");
        }
    }
    for (arguments, paths, is_truncated) in [
        (json!({}), json!([".ignore", "log", "src/"]), false),
        (json!({ "limit": 1 }), json!([".ignore"]), true),
        (
            json!({ "path": "src/deep" }),
            json!(["src/deep/new"]),
            false,
        ),
        (
            json!({ "recursive": true }),
            json!([".ignore", "src/deep/new"]),
            false,
        ),
    ] {
        let expected = json!({ "paths": paths, "truncated": is_truncated });
        assert_eq!(agent.call("list_files", &arguments), expected);
    }
    agent.call("save", &json!({ "path": "src/deep/new" }));
    assert_eq!(
        fs::read(home.files().join("src/deep/new")).unwrap(),
        b"text"
    );

    let first = agent.call(
        "read",
        &json!({ "path": "log", "limit": 1, "line_numbers": true }),
    );
    assert_eq!(first["text"], "1\ta\r\n");
    assert_eq!(agent.call("read", &first["next"])["text"], "2\tb\n3\tc");
}

#[test]
fn a_failed_edit_leaves_no_outdated_text_for_the_agent_or_the_user() {
    for has_ui in [false, true] {
        let home = Home::new();
        let _ui = has_ui.then(|| screen(&home, &home.file("shown", b"shown")));
        home.file("a", b"old");
        home.file("b", b"old");
        let mut agent = Agent::start(&mut home.command(&["mcp"]));
        for [read, opened] in [["a", "b"], ["missing-a", "missing-b"]] {
            for name in [read, opened] {
                let edit = agent.prepare(name, "absent", "x");
                assert_eq!(agent.edit(&[edit])["error"], "invalid");
                home.file(name, b"new");
            }
            assert_eq!(agent.read(read)["text"], "new");
            home.ok(&["open", opened]);
            assert_eq!(home.ok(&["cat", opened]), "new");
        }
    }
}

#[test]
fn an_unmodified_buffer_follows_its_file() {
    for has_ui in [false, true] {
        let home = Home::new();
        let path = home.file("a", b"old");
        home.ok(&["open", "a"]);
        let _ui = has_ui.then(|| screen(&home, &path));
        let mut agent = Agent::start(&mut home.command(&["mcp"]));
        let (outdated, a) = (agent.prepare("a", "old", "x"), json!({ "path": "a" }));
        home.file("a", b"new");
        let listed = agent.call("list_buffers", &json!({}));
        assert_eq!(listed["buffers"][0]["disk"], "changed");
        assert_eq!(agent.call("selection", &json!({}))["disk"], "changed");
        assert_eq!(
            agent.edit(std::slice::from_ref(&outdated))["error"],
            "conflict"
        );
        home.file("a", b"newer");
        let read = agent.read("a");
        assert!(
            read["text"] == "newer" && read["warnings"].is_null(),
            "{read}"
        );
        let page = json!({ "path": "a", "version": outdated["version"] });
        assert!(agent.call("read", &page)["warnings"].is_array());

        let edit = agent.prepare("a", "newer", "x");
        fs::remove_file(&path).unwrap();
        let read = agent.read("a");
        assert!(read["exists"] == false && read["text"] == "", "{read}");
        assert_eq!(agent.edit(&[edit])["error"], "conflict");
        assert_eq!(agent.call("save", &a)["error"], "invalid");
        assert_eq!(home.ok(&["cat", "a"]), "newer");
        let creation = agent.prepare("a", "", "again");
        agent.edit(&[creation]);
        agent.call("save", &a);
        assert_eq!(fs::read(&path).unwrap(), b"again");
    }
}

#[test]
fn unsaved_text_is_kept_and_marked_when_its_file_changes() {
    let home = Home::new();
    let path = home.file("a", b"old");
    let mut agent = Agent::start(&mut home.command(&["mcp"]));
    let (edit, a) = (agent.prepare("a", "old", "mine"), json!({ "path": "a" }));
    agent.edit(&[edit]);
    home.file("a", b"theirs");
    let read = agent.read("a");
    assert!(
        read["text"] == "mine" && read["disk"] == "changed",
        "{read}"
    );
    let found = agent.call("search", &json!({ "pattern": "theirs" }));
    assert!(
        found["warnings"]
            .to_string()
            .contains("a has changed on disk")
    );
    let edit = agent.prepare("a", "mine", "mine too");
    assert_eq!(agent.edit(&[edit])["files"][0]["disk"], "changed");
    let refusal = agent.call("save", &a)["message"].to_string();
    assert!(
        refusal.contains("ask the user") && !refusal.contains("Put"),
        "{refusal}"
    );

    fs::remove_file(&path).unwrap();
    assert_eq!(agent.read("a")["disk"], "deleted");
    let refusal = agent.call("save", &a)["message"].to_string();
    assert!(
        refusal.contains("`recreate`") && !refusal.contains("Put"),
        "{refusal}"
    );
    assert!(!path.exists());
    agent.call("save", &json!({ "path": "a", "recreate": true }));
    assert_eq!(fs::read(&path).unwrap(), b"mine too");
    assert!(agent.read("a")["disk"].is_null());
}

#[test]
fn a_missing_path_is_reported_without_editor_commands() {
    let home = Home::new();
    home.file(".ignore", b"log");
    home.file("log", b"text");
    let mut agent = Agent::start(&mut home.command(&["mcp"]));
    let edit = agent.prepare("no/file", "text", "");
    for (name, arguments) in [
        ("search", json!({ "pattern": "text", "path": "no/file" })),
        ("search", json!({ "pattern": "text", "path": "log/file" })),
        ("diagnostics", json!({ "path": "no/file" })),
        ("show", json!({ "path": "no/file" })),
        ("save", json!({ "path": "no/file" })),
        ("edit", json!({ "files": [edit] })),
    ] {
        let result = agent.call(name, &arguments);
        assert_eq!(result["error"], "invalid", "{name}");
        assert!(
            result.to_string().contains("file does not exist"),
            "{result}"
        );
    }
    let creation = agent.prepare("no/file", "", "text");
    agent.edit(&[creation]);
    for (path, file) in [("no", "no/file"), ("no/file", "no/file"), ("log", "log")] {
        let found = agent.call("search", &json!({ "pattern": "text", "path": path }));
        assert_eq!(found["matches"][0]["path"], file, "{found}");
    }
    let refusal = agent
        .call("save", &json!({ "path": "no/file" }))
        .to_string();
    assert!(
        refusal.contains("directory") && !refusal.contains("Put"),
        "{refusal}"
    );
    assert_eq!(agent.call("diagnostics", &json!({}))["current"], false);

    let listed = agent.request("tools/list", &json!({}));
    for tool in listed["result"]["tools"].as_array().unwrap() {
        assert!(tool["inputSchema"]["properties"].is_object(), "{tool}");
    }
}
