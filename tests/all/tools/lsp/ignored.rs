//! Servers hear of the files that they watch, even of ignored ones.

use std::fs;

use apex_tests::harness::home::Patience;
use apex_tests::harness::{Home, Peer};
use serde_json::{Value, json};

use super::scripted::{self, SOURCE, received, send};
use super::{Window, path, start, write};

const CREATED: u64 = 1;
const CHANGED: u64 = 2;
const DELETED: u64 = 3;

/// Returns the kinds of the changes to a file that the server has been told of.
fn heard(home: &Home, name: &str) -> Vec<u64> {
    let log = received(home);
    let messages = log
        .lines()
        .filter_map(|line| serde_json::from_str::<Value>(line).ok());
    let changes = messages.filter_map(|message| message["params"]["changes"].as_array().cloned());
    let own = changes.flatten().filter(|change| {
        let uri = change["uri"].as_str().unwrap();
        uri.ends_with(&format!("ject/{name}"))
    });
    own.map(|change| change["type"].as_u64().unwrap()).collect()
}

#[track_caller]
fn wait_heard(home: &Home, name: &str, kind: u64) {
    let patience = Patience::new();
    while !heard(home, name).contains(&kind) {
        patience.check(|| format!("no change {kind} of {name} in {}", received(home)));
    }
}

#[test]
fn installed_packages_and_generated_code_are_reported() {
    let (installed, generated) = (".venv/lib/python3/site-packages/p.y", "out/api/old.y");
    let files = [
        (".gitignore", "node_modules\n.venv\nout\n*.pb.y\n"),
        ("src/a.x", SOURCE),
        (installed, ""),
        (generated, ""),
        ("nested/.jj/file", ""),
    ];
    let home = start(&scripted::config("utf-16"), &files);
    // This tree has more directories than are watched.
    for package in 0..1100 {
        fs::create_dir_all(path(&home, &format!("src/node_modules/p{package}"))).unwrap();
    }

    let window = Window::open(&home, "src/a.x");
    let method = "workspace/didChangeWatchedFiles";
    let watchers = json!({"watchers": [{"globPattern": "**/*.y"}]});
    let params =
        json!({"registrations": [{"id": "1", "method": method, "registerOptions": watchers}]});
    send(
        &window,
        &[json!({"id": 1, "method": "client/registerCapability", "params": params})],
    );

    // The first report shows that watching has begun.
    let patience = Patience::new();
    while !heard(&home, installed).contains(&CHANGED) {
        write(&home, installed, "new");
        patience.check(|| received(&home));
    }

    let new = [
        "node_modules/pkg/lib/index.y",
        "src/node_modules/new/index.y",
        "src/api.pb.y",
        "nested/api.pb.y",
    ];
    write(&home, "node_modules/pkg/unwatched.z", "");
    for name in new {
        write(&home, name, "");
    }
    fs::remove_dir_all(path(&home, "out/api")).unwrap();
    for name in new {
        wait_heard(&home, name, CREATED);
    }
    wait_heard(&home, generated, DELETED);

    write(&home, new[0], "new");
    wait_heard(&home, new[0], CHANGED);
    assert!(!received(&home).contains("unwatched.z"));

    // Entering the nested repository must not ask for its trust.
    let meta = format!("{:?}", Peer::follow(&home).state().meta());
    assert!(!meta.contains("wants to change files"), "{meta}");
}
