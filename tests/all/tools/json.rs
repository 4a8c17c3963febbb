//! The tool `json`, which is written in Python: it formats on its command and marks what is wrong.

use apex_core::model::buffer::Buffer;
use apex_tests::harness::home::text;
use apex_tests::harness::pty::Button;
use apex_tests::harness::{Home, Peer, is_left_to_long};

use crate::e2e::{PUT, TO_END, execute, screen, wait_end};

/// F4, between tag and body, as a terminal sends it.
const OTHER_PART: &str = "\x1bOS";

/// What is marked in a text: from where to where, and why.
fn marks(buffer: &Buffer) -> Vec<(u64, u64, &str)> {
    let notes = buffer.layers().flat_map(|(_, _, layer)| layer.iter());
    notes
        .map(|(at, note)| (at.q0, at.q1, note.message.as_str()))
        .collect()
}

#[test]
fn json_is_formatted_by_its_command_and_a_fault_is_told_with_its_place() {
    if is_left_to_long("languages") {
        return;
    }
    let home = Home::new();
    let _daemon = home.daemon();
    home.add_tool("json");
    let path = home.file("a.json", "{\"é\":1.0,\"a\":[1e400,{}]}".as_bytes());
    let mut pty = screen(&home, &path);
    let mut peer = Peer::follow(&home);
    peer.wait(|peer| (peer.state().meta().tool_of("Json") == Some("json")).then_some(()));
    pty.catch_up(&home);
    pty.keys(OTHER_PART);
    pty.keys(" Json");
    execute(&mut pty, &path, "Json");
    let formatted = "{\n  \"é\": 1.0,\n  \"a\": [\n    1e400,\n    {}\n  ]\n}\n";
    peer.wait_buffer(&path, |buffer| *buffer.text() == formatted.into());
    pty.keys(OTHER_PART);
    pty.keys(TO_END);
    pty.keys("1");
    wait_end(&mut peer, &path, "}\n1");
    execute(&mut pty, &path, "Json");
    let told = format!("json: {}:8:1: Extra data\n", text(&path));
    wait_end(&mut peer, &home.files().join("+Errors"), &told);
    let end = formatted.chars().count() as u64;
    peer.wait_buffer(&path, |buffer| {
        marks(buffer) == [(end, end + 1, "Extra data")]
    });
}

#[test]
fn a_script_pipes_a_text_through_the_command_of_a_tool() {
    if is_left_to_long("languages") {
        return;
    }
    let home = Home::new();
    let _daemon = home.daemon();
    home.add_tool("json");
    let path = home.file("a.json", b"{\"a\":[]}");
    let mut pty = screen(&home, &path);
    let mut peer = Peer::follow(&home);
    peer.wait(|peer| (peer.state().meta().tool_of("Json") == Some("json")).then_some(()));
    pty.catch_up(&home);
    pty.keys(OTHER_PART);
    pty.keys(" Edit ,|Json");
    pty.sweep(Button::B2, "Edit ,|Json");
    let formatted = "{\n  \"a\": []\n}";
    peer.wait_buffer(&path, |buffer| *buffer.text() == formatted.into());
}

#[test]
fn what_is_put_is_marked_until_it_is_mended() {
    if is_left_to_long("languages") {
        return;
    }
    let home = Home::new();
    let _daemon = home.daemon();
    home.add_tool("json");
    let path = home.file("a.toml", "a = \"é\"\nb = ".as_bytes());
    let mut pty = screen(&home, &path);
    let mut peer = Peer::follow(&home);
    // A Put from before the tool runs is not its business.
    home.wait_tool("json", |tool| tool["state"] == "running");
    pty.keys(PUT);
    peer.wait_buffer(&path, |buffer| marks(buffer) == [(10, 12, "Invalid value")]);
    pty.keys(TO_END);
    pty.keys("1");
    peer.wait_buffer(&path, |buffer| marks(buffer).is_empty());
}
