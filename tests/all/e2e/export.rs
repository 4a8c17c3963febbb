//! A session as a file: exported while somebody types, made a session elsewhere, seen as it was.

use apex_core::replica::buffers;
use apex_core::replica::undo;
use apex_core::replica::undo::Direction;
use apex_core::replica::windows::tags;
use std::fs;
use std::os::unix::fs::PermissionsExt;

use apex_core::ids::{BufferId, Shard, ViewId};
use apex_core::model::entry::AttachmentKind;
use apex_core::protocol::Takeover;
use apex_core::text::Span;
use apex_core::text::edit::Splice;
use apex_tests::harness::home::text;
use apex_tests::harness::{Home, Peer};

use super::restart::open;

/// Types a character behind what was typed, as a step of its own.
fn type_one(ui: &mut Peer, view: ViewId, typed: &mut String) {
    let c = char::from(b'a' + u8::try_from(typed.len() % 26).unwrap());
    let at = Span::at(typed.len() as u64);
    typed.push(c);
    let node = ui.client().node_mut().unwrap();
    let group = node.new_group();
    let splice = Splice::new(at, c.to_string().as_str());
    buffers::replace(node, view, splice, Span::at(typed.len() as u64), group).unwrap();
    tags::refresh(node).unwrap();
    ui.flush();
}

/// Returns the hashes of all shards but the metalog, which knows who was there.
fn hashes(home: &Home, arguments: &[&str]) -> Vec<serde_json::Value> {
    let hashes = home.json(arguments);
    let shards = hashes["shards"].as_array().unwrap().iter();
    shards
        .filter(|line| line["shard"] != "meta")
        .cloned()
        .collect()
}

fn text_of(ui: &Peer, buffer: BufferId) -> String {
    ui.state().buffer(buffer).unwrap().text().to_string()
}

#[test]
fn a_session_exported_under_typing_lives_on_elsewhere_with_its_undo_and_its_past() {
    let home = Home::new();
    let daemon = home.daemon();
    let path = home.file("a.txt", b"");
    let mut ui = Peer::join(&home, AttachmentKind::Ui, Takeover::Transfer);
    let (buffer, view) = open(&mut ui, text(&path));
    let mut typed = String::new();
    (0..10).for_each(|_| type_one(&mut ui, view, &mut typed));
    let shard = Shard::Buffer(buffer);
    let early = (ui.state().applied(shard).unwrap(), typed.clone());
    ui.wait(|ui| (ui.unkept_count() == 0).then_some(()));
    let mut export = home.command(&["export", "main"]).spawn().unwrap();
    while export.try_wait().unwrap().is_none() {
        type_one(&mut ui, view, &mut typed);
        ui.wait(|ui| (ui.unkept_count() == 0).then_some(()));
    }
    assert!(export.wait().unwrap().success());
    let file = home.files().join("main.apex");
    let mode = file.metadata().unwrap().permissions().mode();
    assert_eq!(mode & 0o777, 0o600);
    let past = |file: &str, seq| home.ok(&["replay", file, "--text", "--until", seq]);
    let then = format!("{shard}:{}", early.0);
    assert_eq!(past("main.apex", &then), early.1);

    let again = home.run(&["export", "main", "main.apex"]);
    assert_eq!(again.code, Some(4), "{}", again.stderr);
    assert!(again.stderr.contains("--force"), "{}", again.stderr);
    home.ok(&["export", "main", "main.apex", "--force"]);
    assert_eq!(
        home.run(&["export", "main", "-"]).stdout,
        fs::read(&file).unwrap()
    );
    let live = home.json(&["hash", "--json"]);
    assert_eq!(home.json(&["replay", "main.apex", "--json"]), live);
    assert_eq!(home.ok(&["replay", "main.apex"]), home.ok(&["hash"]));
    let before = hashes(&home, &["hash", "--json"]);
    drop(daemon);

    let other = Home::new();
    assert_eq!(other.ok(&["import", text(&file)]), "main\n");
    assert_eq!(
        other.json(&["ls", "--json"])[0]["leader"],
        0,
        "nobody is in it"
    );
    assert_eq!(hashes(&other, &["hash", "--json"]), before);
    assert_eq!(other.ok(&["import", text(&file)]), "main 2\n");
    assert_eq!(other.ok(&["import", text(&file), "--name", "x"]), "x\n");
    let taken = other.run(&["import", text(&file), "--name", "x"]);
    assert_eq!(taken.code, Some(1), "{}", taken.stderr);
    let mut ui = Peer::join(&other, AttachmentKind::Ui, Takeover::Transfer);
    assert_eq!(text_of(&ui, buffer), typed);
    ui.wait(|ui| (ui.leader(shard) == Some(ui.attachment())).then_some(()));
    undo::step(ui.client().node_mut().unwrap(), view, Direction::Back).unwrap();
    assert_eq!(text_of(&ui, buffer), typed[..typed.len() - 1]);
}

#[test]
fn a_file_that_is_no_whole_session_makes_none_and_says_what_to_do() {
    let home = Home::new();
    home.ok(&["new", "one"]);
    home.ok(&["export", "one", "whole"]);
    home.ok(&["kill", "one"]);
    let whole = fs::read(home.files().join("whole")).unwrap();
    home.file("cut", &whole[..whole.len() / 2]);
    home.file("empty", b"");
    home.file("other", b"fn main() {}\n");
    for (name, words) in [
        ("cut", "copy it again"),
        ("empty", "copy it again"),
        ("other", "`apex export SESSION FILE` writes one"),
        ("missing", "No such file"),
    ] {
        for command in ["import", "replay"] {
            let ended = home.run(&[command, name]);
            assert_eq!(ended.code, Some(1), "{}", ended.stderr);
            assert!(ended.stderr.contains(words), "{}", ended.stderr);
            assert!(ended.stderr.contains(name), "{}", ended.stderr);
        }
    }
    let folder = home.run(&["import", "."]);
    assert!(folder.stderr.contains("not a file"), "{}", folder.stderr);
    assert_eq!(home.ok(&["ls"]), "");
    assert_eq!(home.ok(&["import", "whole"]), "one\n");
}
