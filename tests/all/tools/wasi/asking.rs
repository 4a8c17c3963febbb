//! A running tool asks for one more host or folder.

use std::fs;

use apex_tests::harness::Pty;
use apex_tests::harness::home::text;

use super::network::{echo, serve};
use super::{add_changed, assert_has, exec};
use crate::tools::hostile::probe::{Probe, session};

const NOT_GRANTED: u32 = 1;
const PENDING: u32 = 2;

#[test]
fn a_yes_in_the_prompt_allows_one_host_to_one_tool_until_it_is_revoked() {
    let home = session();
    let want = "{ cap = 'net.connect', scope = 'ask' }";
    let probe = Probe::start(&home, "One", want);
    let host = serve(echo).to_string();
    let fetch = format!("apex.fetch('http://{host}/')");

    let mut ui = Pty::apex(&home, &[]);
    ui.wait_for("two");
    ui.keys(&format!(
        "\x1bxOne return 'got ' + (await {fetch}).status\r"
    ));
    ui.wait_for("Allow this tool to connect?");
    ui.wait_for("Alt-Shift-Y");
    ui.wait_for(&format!("{host}  "));
    ui.wait_for("one wants to connect to this host");
    ui.keys("\x1bY");
    ui.wait_for("got 200");
    assert_has(
        &home.ok(&["trust", "--list"]),
        &format!("allowed for one: connect {host}"),
    );

    probe.refuses(&[(&format!("apex.fetch('http://{}/')", serve(echo)), PENDING)]);
    Probe::start(&home, "Two", want).refuses(&[(&fetch, PENDING)]);
    home.ok(&["trust", "--connect", "mute", &host]);
    Probe::start(&home, "Mute", "").refuses(&[(&fetch, NOT_GRANTED)]);

    ui.keys(&format!("\x1bxTrust --revoke --connect one {host}\r"));
    ui.wait_for("revoked for one");
    probe.refuses(&[(&fetch, PENDING)]);
    home.ok(&["trust", "--deny", "--connect", "one", &host]);
    probe.refuses(&[(&fetch, NOT_GRANTED)]);

    home.ok(&["tool", "revoke", "one"]);
    assert!(!home.ok(&["trust", "--list"]).contains("for one"));
}

#[test]
fn a_request_through_wasi_http_raises_the_same_question() {
    let home = session();
    add_changed(
        &home,
        "ordinary",
        r#""dir.read", scope = "open-project""#,
        "'net.connect', scope = 'ask'",
    );
    let host = serve(echo);
    let get = || exec(&home, "a.txt", &format!("Try get {host}"));
    assert_eq!(get(), "Other");

    let mut ui = Pty::apex(&home, &[]);
    ui.wait_for("Allow this tool to connect?");
    ui.wait_for("Alt-Shift-Y");
    ui.keys("\x1bY");
    ui.wait_for("allowed ordinary to");
    assert_eq!(get(), "200");
}

#[test]
fn reading_and_changing_a_folder_are_separate_questions() {
    let home = session();
    let folder = home.path().join("my notes");
    fs::create_dir(&folder).unwrap();
    fs::write(folder.join("old"), "noted").unwrap();
    let probe = Probe::start(&home, "One", "{ cap = 'dir.write', scope = 'ask' }");
    let read = format!("apex.files.read('{}/old')", text(&folder));
    let create = format!("apex.files.create('{}/new', 'x')", text(&folder));

    probe.refuses(&[(&read, PENDING)]);
    let mut ui = Pty::apex(&home, &[]);
    ui.wait_for("Allow this tool to read files?");
    ui.wait_for("Alt-Shift-Y");
    ui.wait_for("/my notes  ");
    ui.wait_for("one wants to read");
    ui.keys("\x1bY");
    ui.wait_for("allowed one to read everything under");
    probe.check(&format!("return {read}"), "noted");

    probe.refuses(&[(&create, PENDING)]);
    home.ok(&["trust", "--change", "one", text(&folder)]);
    probe.eval(&format!("await {create}"));
    assert_eq!(fs::read(folder.join("new")).unwrap(), b"x");
}
