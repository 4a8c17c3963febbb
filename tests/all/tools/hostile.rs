//! A tool that does what no tool should, deed after deed: the user types on, `tidy` works on, and
//! `apex tools` or the tool's log says what came of it.

mod consoles;
mod drawing;
mod globals;
mod input;
pub(super) mod probe;
mod secrets;
mod snapshots;
mod streams;
mod terminals;
mod windows;

use std::net::TcpListener;
use std::os::unix::fs::symlink;

use apex_tests::harness::deadlines::{Deadline, with_real};
use apex_tests::harness::home::Patience;
use serde_json::Value;

use super::{Writer, note, state};

/// What ends the tool, and the words that say how. A busy machine may end a call by the clock.
const ENDS: [(&str, &[&str]); 6] = [
    ("recurse", &["it trapped: "]),
    ("sleep", &["a call had not returned after 1500 ms"]),
    ("utf-8", &["it trapped: "]),
    ("string", &["it trapped: "]),
    ("finds", &["500 ms of CPU time", "after 1500 ms"]),
    ("start", &["it trapped: "]),
];

/// What it is refused, and what it logs of that.
const REFUSED: [(&str, &str); 6] = [
    ("spans", "spans: 4 4 3 3"),
    ("forged", "forged: 3 3 3"),
    ("files", "files: [] Ok(\"inside\") false false"),
    ("net", "net: false"),
    ("spawn", "spawn: [1, 1, 1]"),
    ("stderr", "9901 more lines of one call were dropped"),
];

/// Lets the tool do something from the next put on.
#[track_caller]
fn prepare(writer: &mut Writer, how: &str) {
    let home = &writer.home;
    home.ok(&["set", "tool.hostile.how", how]);
    home.ok(&["tool", "reload", "hostile"]);
    if how != "start" {
        wait_log(writer, &format!("will do {how}"));
    }
}

#[track_caller]
fn wait_log(writer: &Writer, words: &str) {
    let patience = Patience::new();
    loop {
        let log = writer.home.ok(&["tool", "log", "hostile"]);
        if log.lines().any(|line| line.contains(words)) {
            return;
        }
        patience.check(|| format!("{words:?} is not in the log:\n{log}"));
    }
}

#[test]
fn typing_and_tidy_go_on_whatever_a_tool_does() {
    let mut writer = with_real(Deadline::ToolCall, Writer::new);
    let dir = writer.home.files().join("given");
    std::fs::create_dir(&dir).unwrap();
    writer.home.file("given/inside.txt", b"inside");
    let outside = writer.home.file("outside.txt", b"outside");
    symlink(outside, dir.join("link.txt")).unwrap();
    symlink(writer.home.files(), dir.join("link")).unwrap();
    let dir = dir.to_str().unwrap();
    writer.home.install("hostile");
    let manifest = writer.home.plugins().join("hostile.toml");
    let mut text = std::fs::read_to_string(&manifest).unwrap();
    text.push_str(&format!(
        "\n[[want]]\ncap = \"dir.read\"\nscope = {dir:?}\n"
    ));
    std::fs::write(manifest, text).unwrap();
    writer.home.ok(&["set", "tool.hostile.dir", dir]);
    writer.home.ok(&["set", "tool.hostile.how", "nothing"]);
    writer.home.ok(&["tool", "grant", "hostile"]);
    writer.peer.wait_attached("hostile");
    for (how, words) in ENDS {
        prepare(&mut writer, how);
        writer.write_line();
        let is_told = |tool: &Value| words.iter().any(|words| note(tool).contains(words));
        let tool = writer.home.wait_tool("hostile", is_told);
        assert_ne!(state(&tool), "invalid", "{tool:#}");
        writer.write_line();
    }
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap().to_string();
    for (how, words) in REFUSED {
        let place = if how == "net" { &address } else { dir };
        writer.home.ok(&["set", "tool.hostile.dir", place]);
        prepare(&mut writer, how);
        writer.write_line();
        // Dropped lines are reported at the next call.
        writer.write_line();
        wait_log(&writer, words);
    }
    writer.check_tidy();
    let log = writer.home.ok(&["tool", "log", "hostile"]);
    assert!(log.lines().count() <= 1000, "its log is bounded");
    let tool = writer.home.tool("hostile").unwrap();
    assert_eq!(state(&tool), "running", "{tool:#}");
}

#[test]
fn a_tool_reaches_the_hosts_and_variables_of_its_rights_and_no_others() {
    let mut writer = Writer::new();
    let listeners = [(), ()].map(|()| TcpListener::bind("127.0.0.1:0").unwrap());
    let [given, other] = listeners.each_ref().map(|it| it.local_addr().unwrap());
    let port = given.port();
    writer.home.install("hostile");
    let manifest = writer.home.plugins().join("hostile.toml");
    let mut text = std::fs::read_to_string(&manifest).unwrap();
    for (cap, scope) in [
        ("net.connect", format!("localhost:{port}")),
        ("env", "HOME".to_owned()),
    ] {
        text.push_str(&format!("\n[[want]]\ncap = {cap:?}\nscope = {scope:?}\n"));
    }
    std::fs::write(manifest, text).unwrap();
    // The last name was not granted, but the system would resolve it to the granted listener.
    let places = format!("{given} {other} localhost:{port} 127.1:{port}");
    writer.home.ok(&["set", "tool.hostile.dir", &places]);
    writer.home.ok(&["set", "tool.hostile.how", "reach"]);
    writer.home.ok(&["tool", "grant", "hostile"]);
    writer.peer.wait_attached("hostile");
    wait_log(&writer, "will do reach");
    writer.write_line();
    wait_log(&writer, "reach: [true, false, true, false] [\"HOME\"]");
}

#[test]
fn typing_and_tidy_go_on_while_a_tool_floods_the_session() {
    let mut writer = Writer::new();
    writer.home.ok(&["set", "tool.hostile.how", "flood"]);
    writer.home.add_tool("hostile");
    writer.peer.wait_attached("hostile");
    for _ in 0..10 {
        writer.write_line();
    }
    writer.check_tidy();
    // It is still at it, and what it takes is told.
    let busy_us = |loads: &Value| {
        let loads = loads.as_array().unwrap().iter();
        let mut own = loads.filter(|load| load["name"] == "hostile");
        own.next().unwrap()["busy_us"].as_u64().unwrap()
    };
    let top = || busy_us(&writer.home.json(&["tool", "top", "--json"]));
    let before = top();
    let patience = Patience::new();
    while top() == before {
        patience.check(|| "it floods no more".into());
    }
    writer.home.ok(&["tool", "revoke", "hostile"]);
    writer.write_line();
}
