//! Synchronization, and the requests that a server sends.

use apex_core::text::Span;
use apex_tests::harness::{Editor, Peer, of_run};
use rand::rngs::StdRng;
use rand::{RngExt as _, SeedableRng as _};
use serde_json::json;

use super::scripted::{self, SOURCE, assert_synchronized, on, publish, range, received, send, uri};
use super::{Window, assert_contains, path, start, wait_text, write};

#[test]
fn the_copy_equals_the_buffer_after_random_edits_undo_get_and_takeover() {
    for (seed, encoding) in (0..).zip(["utf-8", "utf-16", "utf-32"]) {
        let mut random = StdRng::seed_from_u64(seed);
        let home = start(&scripted::config(encoding), &[("a.x", "é😀 a\r\nb a\r\n")]);
        let file = path(&home, "a.x");
        let mut editor = Editor::open(home, "lsp", &file);
        for round in 0..of_run((3, 30)) {
            let window = Window::open(&editor.home, "a.x");
            assert_synchronized(&window);
            edit_randomly(&window, &mut random, round % 3 == 2);
            for command in ["Edit ,x/./a/😀/", "Undo", "Undo", "Redo", "Put"] {
                window.exec(command);
                assert_synchronized(&window);
            }
            let reloaded = format!("{round} 😀\nreloaded\n");
            write(&editor.home, "a.x", &reloaded);
            window.exec("Get");
            wait_text(&reloaded, || window.text());
            assert_synchronized(&window);
            editor.ui.keys("typed😀");
            wait_text("typed😀", || window.text());
            editor.take_over();
        }
        let log = received(&editor.home);
        assert_eq!(
            log.matches(r#""initialize""#).count(),
            1,
            "the server restarted"
        );
        assert_contains(&log, r#""contentChanges":[{"range""#);
    }
}

fn edit_randomly(window: &Window<'_>, random: &mut StdRng, uses_lone_cr: bool) {
    let pieces = ["", "a", "é", "😀", "\n", "x\r\ny", "\u{2028}", "\r"];
    let mut peer = Peer::follow(window.home);
    peer.wait_buffer(&window.path, |_| true);
    for step in 1..=30 {
        let len = peer
            .buffer(&window.path)
            .unwrap()
            .1
            .text()
            .to_string()
            .chars()
            .count() as u64;
        let q0 = random.random_range(0..=len);
        let q1 = len.min(q0 + random.random_range(0..2));
        let piece = pieces[random.random_range(0..pieces.len() - usize::from(!uses_lone_cr))];
        peer.edit(&window.path, Span { q0, q1 }, piece).unwrap();
        if step % 10 == 0 {
            assert_synchronized(window);
        }
    }
}

#[test]
fn a_server_gets_its_settings_and_registers_features() {
    let home = scripted::start("settings.lint.level = 3");
    let window = Window::open(&home, "a.x");
    window.fails("Type", "does not support Type");
    let watchers = json!({"watchers": [{"globPattern": "**/*.{x,y}"}]});
    let registrations = json!([
        {"id": "1", "method": "textDocument/typeDefinition"},
        {"id": "2", "method": "textDocument/implementation"},
        {"id": "3", "method": "textDocument/diagnostic"},
        {"id": "4", "method": "workspace/didChangeWatchedFiles", "registerOptions": watchers},
    ]);
    let request = |method, params| json!({"id": method, "method": method, "params": params});
    let sections = json!({"items": [{"section": "lint.level"}, {"section": "other"}]});
    send(
        &window,
        &[
            request(
                "client/registerCapability",
                json!({"registrations": registrations}),
            ),
            request("workspace/configuration", sections),
            request("unknown/method", json!({})),
            publish(&home, "pushed"),
        ],
    );
    for expected in [r#""result":[3,null]"#, "-32601", "my%20pr%C3%B8ject/a.x"] {
        assert_contains(&received(&home), expected);
    }
    assert_contains(&window.exec("Lsp log"), "variable: inherited");

    let location = json!({"uri": uri(&home, "b.x"), "range": range(0, 4, 7)});
    for (command, method) in [("Type", "typeDefinition"), ("Impl", "implementation")] {
        on(
            &home,
            &format!("textDocument/{method}"),
            &json!({"result": location}),
        );
        assert_eq!(window.exec(command), "b.x:1:5: one two\n");
    }
    let items = json!([{"range": range(0, 0, 3), "severity": 2, "message": "pulled"}]);
    on(
        &home,
        "textDocument/diagnostic",
        &json!({"result": {"kind": "full", "items": items}}),
    );
    assert_eq!(
        window.exec("Diagnostics"),
        "a.x:2:1: error: pushed\na.x:1:1: warning: pulled\n"
    );

    write(&home, "unwatched.z", "");
    write(&home, "watched.y", "");
    assert!(!wait_text("watched.y", || received(&home)).contains("unwatched.z"));
    let removal = json!({"unregisterations": registrations});
    send(&window, &[request("client/unregisterCapability", removal)]);
    window.fails("Type", "does not support Type");
}

#[test]
fn the_packages_of_a_workspace_share_a_server() {
    let config = scripted::config("utf-8") + "roots = ['pyproject.toml']\n";
    let files = [
        ("all/pyproject.toml", "[tool.uv.workspace]\n"),
        ("all/a/pyproject.toml", ""),
        ("all/a/uv.lock", ""),
        ("all/a/a.x", SOURCE),
    ];
    let home = start(&config, &files);
    let window = Window::open(&home, "all/a/a.x");
    wait_text("utf-8\tall\trunning", || window.exec("Lsp"));
}

#[test]
fn each_root_has_one_instance_of_each_server() {
    let config = scripted::config("utf-8") + "roots = ['marker']\n" + &scripted::config("utf-16");
    let home = start(
        &config,
        &["a.x", "b.x", "sub/c.x", "sub/marker"].map(|name| (name, SOURCE)),
    );
    let [window, ..] = ["a.x", "b.x", "sub/c.x"].map(|name| Window::open(&home, name));
    wait_text("3", || {
        window.exec("Lsp").matches("\trunning").count().to_string()
    });
    assert_contains(&window.exec("Lsp"), "utf-8\tsub\t");
    window.exec("Lsp stop utf-8");
    wait_text(r#""method":"exit""#, || received(&home));
    assert_synchronized(&window);
    window.exec("Lsp stop");
    window.fails("Hover", "stopped");
    window.exec("Lsp restart");
    assert_eq!(window.exec("Hover").matches("one two").count(), 2);
}
