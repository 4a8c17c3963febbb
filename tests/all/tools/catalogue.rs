//! Finding, installing and managing the tools of catalogues.

use std::fs;

use apex_tests::harness::home::{Patience, text};
use apex_tests::harness::pty::Button;
use apex_tests::harness::{Home, Pty};

use super::{note, state};

/// Puts a version of the tool `hello` into the user's catalogue `team`.
fn offer(home: &Home, version: u32) {
    let script = format!(
        "// apex-tool\n// version = '{version}'\n// summary = \"Greets\\u202e.\"\n\
         // want = [{{ cap = 'notify' }}]\n// keys = {{ Ctrl-Alt-K = 'Hello' }}\n\
         import apex from 'apex';\napex.command('Hello', '', () => {{}});"
    );
    home.file("hello.js", script.as_bytes());
    home.ok(&["tool", "index"]);
}

fn user() -> Home {
    let home = Home::new();
    home.precompile_script_engine();
    let config = home.path().join("config/apex");
    fs::create_dir_all(&config).unwrap();
    let places = format!("gone = '{0}/gone'\nteam = '{0}'", text(&home.files()));
    fs::write(config.join("catalogues.toml"), places).unwrap();
    offer(&home, 1);
    home
}

#[track_caller]
fn fails(home: &Home, arguments: &[&str], message: &str) {
    let ended = home.run(arguments);
    assert!(
        ended.code == Some(1) && ended.stderr.contains(message),
        "{}",
        ended.stderr
    );
}

#[test]
fn only_the_file_that_the_index_describes_is_installed_updated_or_synced() {
    let home = user();
    let found = home.run(&["tool", "search", "greets"]);
    assert!(found.text().contains("Show notices") && !found.text().contains('\u{202e}'));
    assert!(found.stderr.contains("cannot read the catalogue gone"));
    assert_eq!(found.code, Some(1));
    let install = ["tool", "install", "hello"];
    let index = fs::read_to_string(home.files().join("catalogue.toml")).unwrap();
    home.file(
        "catalogue.toml",
        index.replace("{ cap = 'notify' }", "").as_bytes(),
    );
    fails(&home, &install, "its manifest is not the one");
    home.file("hello.js", b"// apex-tool\n// summary = ''");
    fails(&home, &install, "wrong digest");
    offer(&home, 1);
    home.ok(&install);
    home.ok(&["tool", "install", "bookmarks"]);
    let installed = home.path().join("data/apex/plugins");
    let other = user();
    let synced = other.ok(&["tool", "sync", text(&installed.join("plugins.lock"))]);
    assert!(synced.contains("installed hello 1") && synced.contains("installed bookmarks"));
    offer(&home, 2);
    assert!(
        home.run(&["tool", "update"])
            .text()
            .contains("updated hello 1 to 2")
    );
    home.ok(&["tool", "grant", "bookmarks"]);
    let clash = "bookmarks also has the key Ctrl-Alt-K, and bookmarks gets it";
    assert!(home.ok(&["tool", "grant", "hello"]).contains(clash));
    home.wait_tool("hello", |tool| note(tool).contains(clash));
    fs::write(installed.join("hello.js"), "my changes").unwrap();
    fails(&home, &["tool", "update"], "edited here");
}

#[test]
fn the_list_installs_grants_updates_disables_and_removes() {
    let home = user();
    let mut ui = Pty::apex(&home, &["hello.js"]);
    ui.wait_for("apex-tool");
    let window = home.wait_window_id("hello.js");
    let listing = ["window", "-w", &window, "exec", "Tools greets"];
    fails(&home, &listing, "the list of tools is incomplete");

    ui.keys("\x1bxTools greets\r");
    let row = ui.wait_for("hello  available");
    ui.click(Button::B1, row);
    ui.wait_for("Show notices");
    ui.wait_for("Down: choose");
    assert!(home.tool("hello").is_none());
    ui.click(Button::B1, ui.wait_for("○ Install and grant"));
    ui.wait_for("enabled hello");
    home.wait_tool("hello", |tool| state(tool) != "waiting");

    offer(&home, 2);
    ui.keys("\x1bxTools greets\r");
    ui.click(Button::B1, ui.wait_for("hello  outdated"));
    for (label, step, result) in [
        ("○ Update", 1, "no new permissions"),
        ("○ Allow", 1, "enabled hello"),
        ("○ Disable", 1, "disabled hello"),
        ("○ Enable", 2, "removed hello"),
    ] {
        ui.wait_for(label);
        ui.choose(step);
        ui.wait_for(result);
        if result.ends_with("abled hello") {
            ui.keys("\r");
        }
    }
    assert!(home.tool("hello").is_none());
}

#[test]
fn a_file_that_requests_more_than_was_shown_is_asked_about() {
    let home = user();
    let mut ui = Pty::apex(&home, &["hello.js"]);
    ui.wait_for("apex-tool");
    ui.keys("\x1bxTools hello\r");
    ui.wait_for("available");
    ui.keys("\x1b[B\r");
    ui.wait_for("○ Install and grant");
    offer(&home, 2);
    ui.choose(1);
    ui.wait_for("Let hello run?");
    home.wait_tool("hello", |tool| state(tool) == "waiting");
}

/// Installs and grants a version of the tool `hello`.
fn install_script(home: &Home, body: &str) {
    let script = format!("// apex-tool\n// summary = ''\nimport apex from 'apex';\n{body}");
    let path = home.file("hello.js", script.as_bytes());
    home.ok(&["tool", "install", text(&path)]);
    home.ok(&["tool", "grant", "hello"]);
}

/// Runs `Hello` until it prints a word.
#[track_caller]
fn wait_greeting(home: &Home, word: &str) {
    let window = home.window_id("hello.js");
    let greet = || home.run(&["window", "-w", &window, "exec", "Hello"]).text();
    let patience = Patience::new();
    while !greet().contains(word) {
        patience.check(|| home.ok(&["tool", "log", "hello"]));
    }
}

#[test]
fn an_update_that_cannot_start_stays_undone_after_a_restart() {
    let home = user();
    home.ok(&["open", "hello.js"]);
    let works = |version| wait_greeting(&home, version);
    install_script(
        &home,
        "apex.command('Hello', '', (call) => call.print('first'));",
    );
    works("first");
    install_script(&home, "null.x;");
    home.wait_tool("hello", |tool| {
        note(tool).contains("this version was restored")
    });
    home.ok(&["daemon", "restart"]);
    works("first");

    // This one does not even load.
    let path = home.file("hello.js", b"// apex-tool\n// summary = ''\nlet (");
    home.ok(&["tool", "install", text(&path)]);
    home.wait_tool("hello", |tool| {
        note(tool).contains("this version was restored")
    });
    home.ok(&["daemon", "restart"]);
    works("first");
}

#[test]
fn a_command_returns_to_its_tool_when_the_tool_that_took_it_is_removed() {
    let home = user();
    home.ok(&["open", "hello.js"]);
    install_script(
        &home,
        "apex.command('Hello', '', (call) => call.print('first'));",
    );
    wait_greeting(&home, "first");
    let script = fs::read_to_string(home.files().join("hello.js")).unwrap();
    let rival = home.file("rival.js", script.replace("first", "second").as_bytes());
    home.ok(&["tool", "install", text(&rival)]);
    home.ok(&["tool", "grant", "rival"]);
    wait_greeting(&home, "second");
    home.ok(&["tool", "remove", "rival"]);
    wait_greeting(&home, "first");
}

#[test]
fn a_tool_cannot_run_beside_a_built_in_command_of_the_same_name() {
    let home = user();
    home.ok(&["open", "hello.js"]);
    let body =
        "for (const it of ['ID', 'Hello']) apex.command(it, '', () => console.log('ran', it));";
    install_script(&home, body);
    home.wait_tool("hello", |tool| state(tool) == "running");
    let window = home.window_id("hello.js");
    for command in ["ID", "Hello"] {
        home.ok(&["window", "-w", &window, "exec", command]);
    }
    let log = home.ok(&["tool", "log", "hello"]);
    assert!(
        log.contains("ran Hello") && !log.contains("ran ID"),
        "{log}"
    );
    assert!(log.contains("ignored command ID"), "{log}");
}

#[test]
fn a_script_gets_an_ordinary_failure_if_a_command_and_its_fallback_both_decline() {
    let home = user();
    let script = "// apex-tool\n// summary = ''\n\
        // commands = { Two = { fallback-for = 'One' }, Three = { fallback-for = 'Two' } }\n\
        import apex from 'apex';\n\
        for (const name of ['One', 'Two', 'Three']) apex.command(name, '', () => {\n\
          throw { code: 7, retry: false, message: `not ${name}` };\n\
        });";
    let path = home.file("hello.js", script.as_bytes());
    home.ok(&["open", "hello.js"]);
    home.ok(&["tool", "install", text(&path)]);
    home.ok(&["tool", "grant", "hello"]);
    home.wait_tool("hello", |tool| state(tool) == "running");
    let window = home.window_id("hello.js");
    let run = |command| home.run(&["window", "-w", &window, "exec", command]);
    let both = run("One");
    assert_eq!(both.stderr, "apex: hello: not Two; hello: not One\n");
    assert_eq!(both.code, run("Three").code);
}
