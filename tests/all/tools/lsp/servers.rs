//! Which servers a file gets, where they run, and what they are told at the start.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;

use apex_tests::harness::home::text;
use apex_tests::harness::{Home, Peer};
use serde_json::{Value, json};

use super::scripted::{self, HOVER, SOURCE, on, publish, range, received, send, uri};
use super::{PROJECT, SERVER, Window, assert_contains, path, start, wait_text, write};

const DEFINITION: &str = "textDocument/definition";

/// Returns the table of a scripted server that only a language's `servers` can choose.
fn table(name: &str, encoding: &str) -> String {
    format!("[server.{name}]\ncommand = ['{SERVER}', '{encoding}']\n")
}

fn install(home: &Home, name: &str, script: &str) {
    write(home, name, &format!("#!/bin/sh\n{script}\n"));
    fs::set_permissions(path(home, name), fs::Permissions::from_mode(0o755)).unwrap();
}

/// Waits until exactly these servers have been started, and each is running.
#[track_caller]
fn wait_servers(window: &Window<'_>, names: &str) {
    wait_text(&format!("<{names}>"), || {
        let list = window.exec("Lsp");
        let servers = list.lines().filter_map(|line| line.split_once('\t'));
        let states = servers.map(|(name, rest)| match rest.ends_with("\trunning") {
            true => name.to_owned(),
            false => format!("{name}(down)"),
        });
        let mut states = Vec::from_iter(states);
        states.sort();
        format!("<{}> in {list}", states.join(" "))
    });
}

/// Returns the parameters of each message with this method that a server has received.
fn messages(home: &Home, method: &str) -> Vec<Value> {
    let log = received(home);
    let all = log.lines().filter_map(|it| it.parse::<Value>().ok());
    let found = all.filter(|message| message["method"] == method);
    found.map(|message| message["params"].clone()).collect()
}

fn notices(home: &Home) -> String {
    format!("{:?}", Peer::follow(home).state().meta().notices)
}

#[test]
fn a_language_gets_the_first_alternative_that_starts_and_each_server_contributes() {
    let config = table("one", "utf-8")
        + &table("spare", "utf-8")
        + &table("two", "utf-16")
        + "[server.missing]\ncommand = ['no-such-server']\n[server.broken]\ncommand = ['false']";
    let home = start(&config, &[("a.x", SOURCE)]);
    for (key, value) in [
        ("base.servers", "missing|broken|one|spare two broken"),
        ("mine.like", "base"),
        ("mine.extensions", "x"),
    ] {
        home.ok(&["set", &format!("language.{key}"), value]);
    }
    let window = Window::open(&home, "a.x");
    wait_servers(&window, "broken(down) one two");
    assert_eq!(window.exec("Hover").matches("one two").count(), 2);
    send(&window, &[publish(&home, "from both")]);
    let listed = window.incomplete("Diagnostics", "broken: cannot start");
    assert_eq!(listed, "a.x:2:1: error: from both\n");
    let location = json!({"uri": uri(&home, "a.x"), "range": range(1, 0, 1)});
    on(
        &home,
        DEFINITION,
        &json!({"only": "utf-16", "result": location}),
    );
    assert_eq!(window.exec("Def"), "a.x:2:1: three\n");

    home.ok(&["set", "language.mine.servers", "two unheard-of"]);
    wait_servers(&window, "broken(down) two");
    assert_contains(&window.exec("Lsp"), "unknown server unheard-of");
}

#[test]
fn only_a_trusted_project_defines_and_chooses_servers() {
    let settings = |level| {
        let language = "[language.Mine]\nextensions = ['x']\nlike = 'c'\nservers = ['own']\n";
        format!(
            "{language}{}settings.'a.b' = [{level}]\n",
            table("own", "utf-8")
        )
    };
    let home = start(
        "",
        &[("a.x", SOURCE), (".apex/settings.toml", &settings(1))],
    );
    let project = path(&home, "");
    home.ok(&["trust", "--deny", text(&project)]);
    let window = Window::open(&home, "a.x");
    assert_ne!(window.run("Hover").code, Some(0));
    assert_eq!(received(&home), "");
    home.ok(&["trust", text(&project)]);
    wait_servers(&window, "own");
    wait_text(r#""initializationOptions":{"a.b":[1]}"#, || received(&home));
    write(&home, ".apex/settings.toml", &settings(2));
    wait_text(r#""initializationOptions":{"a.b":[2]}"#, || received(&home));
    wait_servers(&window, "own");
}

#[test]
fn a_missing_server_for_an_everyday_file_is_reported_only_to_a_command() {
    let home = start("", &[("a.typ", "")]);
    home.ok(&["trust", "--revoke", text(&path(&home, ""))]);
    let window = Window::open(&home, "a.typ");
    window.fails("Hover", "tinymist is not installed; run `");
    assert_eq!(window.exec("Lsp").lines().count(), 1);
    let meta = format!("{:?}", Peer::follow(&home).state().meta());
    assert!(!meta.contains("tinymist is") && !meta.contains("wants to run"));
}

#[test]
fn settings_reach_a_server_under_its_section_and_none_are_not_sent() {
    let config = table("bare", "utf-8")
        + "languages = ['TOML']\n[server.taplo]\nenabled = false\n"
        + &table("pylsp", "utf-8")
        + "files = ['*.x']\nsettings.plugins.a = false\n";
    let home = start(&config, &[("a.toml", ""), ("a.x", "")]);
    Window::open(&home, "a.toml").exec("Hover");
    assert!(!received(&home).contains("workspace/didChangeConfiguration\""));
    Window::open(&home, "a.x").exec("Hover");
    let written = json!({"plugins": {"a": false}});
    let pushed = messages(&home, "workspace/didChangeConfiguration");
    assert_eq!(pushed[0]["settings"]["pylsp"], written);
    assert_eq!(
        messages(&home, "initialize")[1]["initializationOptions"],
        written
    );
}

#[test]
fn a_server_gets_only_the_additions_to_initialize_that_are_meant_for_it() {
    let config = table("dart", "utf-8")
        + &table("rust-analyzer", "utf-8")
        + &table("jdtls", "utf-8")
        + "settings.import.gradle.enabled = false\n";
    let names = ["a.dart", "a.rs", "A.java"];
    let home = start(&config, &names.map(|name| (name, "")));
    for name in names {
        Window::open(&home, name).exec("Hover");
    }

    let [dart, rust, java] = &messages(&home, "initialize")[..] else {
        panic!("{}", received(&home));
    };
    let commands = "/capabilities/experimental/commands";
    assert_eq!(dart.pointer(commands), None);
    assert!(rust.pointer(commands).unwrap()["commands"].is_array());
    let options = &java["initializationOptions"];
    assert_eq!(
        options["settings"]["java"]["import"]["gradle"]["enabled"],
        false
    );
    assert!(options["extendedClientCapabilities"].is_object());
}

#[test]
fn a_server_hears_of_the_files_that_it_expects_the_editor_to_watch() {
    let home = start(&table("terraform-ls", "utf-8"), &[("a.tf", "")]);
    Window::open(&home, "a.tf").exec("Hover");

    write(&home, "b.txt", "");
    write(&home, "b.tf", "");
    let log = wait_text("/b.tf", || received(&home));
    assert_contains(&log, "workspace/didChangeWatchedFiles");
    assert!(!log.contains("b.txt"), "{log}");
}

#[test]
fn python_servers_use_the_virtual_environment_and_doctor_starts_them_only_with_trust() {
    let home = start("", &[("a.py", ""), (".venv/pyvenv.cfg", "")]);
    let script = format!("exec '{SERVER}' utf-8");
    install(&home, ".venv/bin/pyright-langserver", &script);
    install(&home, ".venv/bin/pylsp", "exit 0");
    let project = path(&home, "");
    let doctor = || {
        let mut command = home.command(&["doctor"]);
        let activated = format!("{}/.venv/bin:/usr/bin:/bin", text(&project));
        command.current_dir(&project).env("PATH", activated);
        String::from_utf8(command.output().unwrap().stdout).unwrap()
    };
    home.ok(&["trust", "--revoke", text(&project)]);
    assert_contains(&doctor(), "pyright was not started");
    assert_eq!(received(&home), "");
    home.ok(&["trust", text(&project)]);
    let report = doctor();
    assert_contains(&report, "/.venv/bin/pyright-langserver\n");
    assert_contains(&report, "pylsp does not run");
    assert_eq!(messages(&home, "initialize").len(), 1);

    Window::open(&home, "a.py").exec("Hover");
    let pushed = messages(&home, "workspace/didChangeConfiguration");
    let python = path(&home, ".venv/bin/python");
    assert_eq!(pushed[0]["settings"]["python"]["pythonPath"], text(&python));
}

#[test]
fn a_script_formats_with_the_projects_own_formatter_in_place_of_a_server() {
    let files = [("a.py", SOURCE), ("pyproject.toml", "[tool.black]\n")];
    let home = start(&table("pyright", "utf-8"), &files);
    install(&home, ".venv/bin/black", "echo '# by black'; cat");
    home.add_tool("fmt");
    let window = Window::open(&home, "a.py");
    window.run("Format");
    assert_eq!(
        home.ok(&["cat", path(&home, "a.py").to_str().unwrap()]),
        format!("# by black\n{SOURCE}")
    );
    assert!(!received(&home).contains("textDocument/formatting"));
}

#[test]
fn a_new_server_leaves_formatting_to_the_usual_formatter_if_that_is_installed() {
    let config = table("ruff", "utf-8") + "[server.pyright]\nenabled = false\n";
    let home = start(&config, &[("a.py", SOURCE)]);
    install(&home, ".venv/bin/black", "cat");
    let window = Window::open(&home, "a.py");
    window.fails("Format", "does not support Format");
    home.ok(&["set", "language.python.formatter", ""]);
    wait_text("textDocument/formatting", || {
        window.run("Format");
        received(&home)
    });
}

/// Returns a user with packages that each have a file `a.x`.
fn start_with_packages(count: usize) -> Home {
    let home = scripted::start("roots = ['marker']");
    for index in 0..count {
        write(&home, &format!("{index}/marker"), "");
        write(&home, &format!("{index}/a.x"), SOURCE);
    }
    home
}

#[test]
fn roots_share_a_server_that_takes_workspace_folders() {
    let home = start_with_packages(3);
    let folders = json!({"workspaceFolders": {"supported": true, "changeNotifications": true}});
    let result = json!({"capabilities": {"workspace": folders, "hoverProvider": true}});
    on(
        &home,
        "initialize",
        &json!({"wait": "gate", "result": result}),
    );
    let first = Window::open(&home, "0/a.x");
    wait_text("starting", || first.exec("Lsp"));
    let second = Window::open(&home, "1/a.x");
    fs::write(home.path().join("gate"), "").unwrap();
    wait_text("1/a.x", || received(&home));
    second.exec("Hover");
    Window::open(&home, "2/a.x").exec("Hover");
    assert_eq!(first.exec("Lsp"), "utf-16\t0 1 2\trunning\n");
    let changes = messages(&home, "workspace/didChangeWorkspaceFolders");
    assert_eq!(changes[1]["event"]["added"][0]["name"], "2");
}

#[test]
fn idle_servers_of_the_same_project_make_room() {
    let home = start_with_packages(10);
    let first = Window::open(&home, "0/a.x");
    first.exec("Hover");
    for index in 1..10 {
        let window = Window::open(&home, &format!("{index}/a.x"));
        window.exec("Hover");
        window.exec("Del");
        let closed = || messages(&home, "textDocument/didClose").len();
        wait_text(&format!("<{index}>"), || format!("<{}>", closed()));
    }
    let list = first.exec("Lsp");
    let roots = list.lines().filter_map(|line| line.split('\t').nth(1));
    assert_eq!(Vec::from_iter(roots).join(" "), "0 3 4 5 6 7 8 9");
}

#[test]
fn a_library_stays_with_the_project_that_led_to_it_after_any_restart() {
    let home = scripted::start("");
    home.share_one_session();
    let library = home.files().join("library/c.x");
    fs::create_dir(library.parent().unwrap()).unwrap();
    fs::write(&library, SOURCE).unwrap();
    let location = json!({"uri": format!("file://{}", text(&library)), "range": range(0, 0, 1)});
    on(&home, DEFINITION, &json!({"result": location}));
    let source = Window::open(&home, "a.x");
    source.exec("Def");
    let window = Window::open(&home, text(&library));
    window.exec("Hover");
    Peer::follow(&home).wait_buffer(&library, |it| {
        it.setting("tool.lsp.library-server").is_some()
    });
    window.replace(0..0, " ");
    Peer::follow(&home).wait(|peer| {
        let mut notices = peer.state().meta().notices.values();
        let warning = notices.find(|notice| notice.text.contains("c.x belongs to a library"));
        warning.map(drop)
    });
    source.exec("Lsp restart");
    window.exec("Hover");
    source.exec("Del");
    home.ok(&["daemon", "restart"]);
    wait_text("one two", || window.run("Hover").text());
    assert_contains(&window.exec("Lsp"), &format!("{PROJECT}\trunning"));
}

#[test]
fn an_error_reported_as_progress_is_shown_until_it_ends_and_is_not_indexing() {
    let home = scripted::start("");
    let window = Window::open(&home, "a.x");
    let progress = |value| json!({"method": "$/progress", "params": {"token": 1, "value": value}});
    let begin =
        json!({"kind": "begin", "title": "Error loading workspace", "message": "fix go.mod"});
    send(&window, &[progress(begin), publish(&home, "problem")]);
    assert_contains(&window.incomplete("Diagnostics", "fix go.mod"), "problem");
    assert_contains(
        &window.exec("Lsp"),
        "running; Error loading workspace: fix go.mod",
    );
    wait_text("fix go.mod", || notices(&home));
    on(
        &home,
        HOVER,
        &json!({"send": [progress(json!({"kind": "end"}))]}),
    );
    window.exec("Hover");
    wait_text("false", || {
        notices(&home).contains("fix go.mod").to_string()
    });
}
