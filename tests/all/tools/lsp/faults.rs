//! Broken servers and configurations give a clear message and change no text.

use apex_tests::harness::home::text;
use apex_tests::harness::{Peer, servers};
use serde_json::json;

use super::scripted::{self, HOVER, RENAME, SOURCE, assert_synchronized, on, received};
use super::{Window, assert_contains, path, start, wait_text};

#[test]
fn a_bad_reply_fails_its_command_and_the_next_one_works() {
    let home = scripted::start("timeout-seconds = 60");
    let window = Window::open(&home, "a.x");
    for (script, message) in [
        (
            json!({"raw": "Content-Length: 4\r\n\r\n{bad"}),
            "sent invalid JSON",
        ),
        (json!({"result": {"changes": 7}}), "invalid reply"),
        (json!({"fill": 50_000_000}), "48 MiB; the limit is 32 MiB"),
        (
            json!({"raw": "Usage: server\n\n"}),
            "invalid header \"Usage: server\"",
        ),
        (json!({"exit": 3}), "exited with code 3; restarting"),
        (json!({"exit": 4}), "exited with code 4; restarting"),
    ] {
        on(&home, RENAME, &script);
        window.fails("Rename new", message);
        assert_synchronized(&window);
    }
    window.fails("Rename new", "keeps failing");
    window.fails("Hover", "Lsp restart");
    window.exec("Lsp restart");
    on(
        &home,
        HOVER,
        &json!({"split": true, "result": {"contents": "é😀\u{1b}"}}),
    );
    assert_eq!(window.exec("Hover"), "é😀\n");
    assert_eq!(window.text(), SOURCE);
    assert_eq!(home.tool("lsp").unwrap()["restarts"], 0);
}

#[test]
fn an_unanswered_request_is_cancelled() {
    let home = scripted::start("timeout-seconds = 1");
    let window = Window::open(&home, "a.x");
    wait_text("running", || window.exec("Lsp"));
    on(&home, RENAME, &json!({"silent": true}));
    window.fails("Rename new", "no answer within 1 s");
    wait_text("$/cancelRequest", || received(&home));
    assert_eq!(window.text(), SOURCE);
}

#[test]
fn the_most_severe_of_100_000_diagnostics_are_kept() {
    let home = scripted::start("timeout-seconds = 60");
    let window = Window::open(&home, "a.x");
    on(&home, HOVER, &json!({"flood": 100_000}));
    window.exec("Hover");
    let list = window.incomplete("Diagnostics", "98000 more are not shown");
    assert_eq!(list.lines().next(), Some("a.x:1:1: error: number 99999"));
    assert_eq!(list.lines().count(), 2000);
    assert_contains(
        &window.exec("Lsp log"),
        "showing 2000 of 100000 diagnostics",
    );
    assert_eq!(window.text(), SOURCE);
}

#[test]
fn a_missing_or_broken_server_gives_one_message_with_the_install_command() {
    let stub = "['sh', '-c', 'echo Unknown binary >&2; exit 1']";
    let config = format!(
        "[server.rust-analyzer]\ncommand = {stub}\ncheck = {stub}\n\
         [server.gopls]\ncommand = ['no-such-gopls']\n"
    );
    let home = start(
        &config,
        &["a.rs", "b.rs", "a.go", "b.go"].map(|name| (name, "\n")),
    );
    let doctor = home.run(&["doctor"]).text();
    for (extension, cause, install) in [
        ("rs", "Unknown binary", "rustup component add rust-analyzer"),
        (
            "go",
            "gopls is not installed",
            "go install golang.org/x/tools/gopls",
        ),
    ] {
        Window::open(&home, &format!("a.{extension}")).fails("Def", cause);
        Window::open(&home, &format!("b.{extension}")).fails("Def", install);
        let notices = format!("{:?}", Peer::follow(&home).state().meta().notices);
        assert_eq!(notices.matches(install).count(), 1, "{notices}");
        assert_contains(&doctor, cause);
        assert_contains(&doctor, install);
    }
}

#[test]
fn a_server_needs_a_valid_configuration_and_trust() {
    let home = scripted::start("langauges = []");
    let window = Window::open(&home, "a.x");
    window.fails("Def", "tools/lsp.toml: line 4: unknown field `langauges`");
    let project = path(&home, "");
    home.ok(&["trust", "--deny", text(&project)]);
    let windows_style = format!(
        "\u{feff}{}",
        scripted::config("utf-8").replace('\n', "\r\n")
    );
    servers::configure(&home, &windows_style);
    window.fails("Lsp restart", "is not trusted");
    assert_eq!(received(&home), "");
    home.ok(&["trust", text(&project)]);
    assert_synchronized(&window);
    home.ok(&["trust", "--deny", text(&project)]);
    wait_text("is not trusted", || window.exec("Lsp"));
}

#[test]
fn a_missing_directory_is_not_a_missing_server() {
    let home = start("[server.gopls]\ncommand = ['sh']\n", &[]);
    home.ok(&["open", "gone/a.go"]);
    let id = home.window_id("a.go");
    let ended = home.run(&["window", "-w", &id, "exec", "Def"]);
    assert_contains(&ended.stderr, "there is no directory");
}
