//! The causes of edits, and reactions that join the user's undo step.

use std::path::PathBuf;

use apex_tests::harness::home::text;
use apex_tests::harness::{Home, Peer, Pty};

use super::hostile::probe::{Probe, session};
use crate::e2e::TO_END;

const UNDO: &str = "\x1a";
const REDO: &str = "\x19";
const TO_START: &str = "\x1b[1;5H";
const RIGHT: &str = "\x1b[C";
const LEFT: &str = "\x1b[D";

/// A file in which `rename-tag` runs.
struct Page {
    peer: Peer,
    path: PathBuf,
    home: Home,
}

impl Page {
    fn open(source: &str) -> (Self, Pty) {
        let home = Home::new();
        home.add_tool("rename-tag");
        let path = home.file("a.html", source.as_bytes());
        let ui = Pty::apex(&home, &[text(&path)]);
        ui.wait_for("one");
        home.wait_tool("rename-tag", |tool| super::state(tool) == "running");

        // The command runs after the tool has seen the file.
        let window = home.window_id("a.html");
        home.ok(&["window", "-w", &window, "exec", "--wait", "RenameTag on"]);
        let peer = Peer::follow(&home);
        (Self { peer, path, home }, ui)
    }

    #[track_caller]
    fn press(&mut self, ui: &mut Pty, keys: &str, expected: &str) {
        ui.keys(keys);
        self.peer
            .wait_buffer(&self.path, |buffer| buffer.text().to_string() == expected);
    }
}

#[test]
fn rename_tag_passes_its_test() {
    let path = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../plugins/script/examples/rename-tag"
    );
    let (tool, script) = (format!("{path}.js"), format!("{path}.test"));
    Home::new().ok(&["tool", "test", &tool, &script]);
}

#[test]
fn four_letters_take_one_undo_in_either_tag_and_redo_restores_the_cursor() {
    let (mut page, mut ui) = Page::open("<b>one</b>");
    ui.keys(&format!("{TO_END}{LEFT}"));
    for (letter, name) in [("l", "bl"), ("o", "blo"), ("c", "bloc"), ("k", "block")] {
        page.press(&mut ui, letter, &format!("<{name}>one</{name}>"));
    }
    for _ in 0..2 {
        page.press(&mut ui, UNDO, "<b>one</b>");
        page.press(&mut ui, REDO, "<block>one</block>");
    }
    page.press(&mut ui, "s", "<blocks>one</blocks>");
    page.press(&mut ui, UNDO, "<block>one</block>");
    page.press(&mut ui, UNDO, "<b>one</b>");

    // These keys arrive together, so the Undo can overtake the tool.
    let keys = format!("{TO_START}{RIGHT}{RIGHT}ingo{UNDO}{REDO}");
    page.press(&mut ui, &keys, "<bingo>one</bingo>");
    page.press(&mut ui, UNDO, "<b>one</b>");

    // Erasing and typing are two steps, unless the second overtakes the tool.
    let keys = format!("{TO_START}{RIGHT}{RIGHT}\x7fem");
    page.press(&mut ui, &keys, "<em>one</em>");
    ui.keys(UNDO);
    page.peer.wait_buffer(&page.path, |buffer| {
        matches!(&*buffer.text().to_string(), "<b>one</b>" | "<>one</>")
    });
}

#[test]
fn the_tags_match_after_every_undo_and_redo_beside_a_second_typist() {
    let (mut page, mut first) = Page::open("<b>one</b>\n<i>two</i>");
    let mut second = Pty::apex(&page.home, &[text(&page.path)]);
    second.wait_for("two");
    let both = |one: &str, two: &str| format!("<{one}>one</{one}>\n<{two}>two</{two}>");

    // One types in an opening tag and the other in a closing one, by turns.
    first.keys(&format!("{TO_START}{RIGHT}{RIGHT}"));
    page.press(&mut first, "l", &both("bl", "i"));
    second.wait_for("</bl>");
    second.keys(&format!("{TO_END}{LEFT}"));
    page.press(&mut second, "n", &both("bl", "in"));
    for count in 3..=5 {
        let (one, two) = (&"block"[..count], &"input"[..count]);
        page.press(&mut first, &one[count - 1..], &both(one, &two[..count - 1]));
        page.press(&mut second, &two[count - 1..], &both(one, two));
    }

    for _ in 0..2 {
        page.press(&mut first, UNDO, &both("b", "input"));
        page.press(&mut second, UNDO, &both("b", "i"));
        page.press(&mut first, REDO, &both("block", "i"));
        page.press(&mut second, REDO, &both("block", "input"));
    }
}

#[test]
fn an_edit_says_what_has_caused_it() {
    let home = session();
    let path = home.file("b.txt", b"text\n");
    let wants = "{ cap = 'shard.follow', scope = 'buffer:*' }, \
        { cap = 'shard.propose', scope = 'buffer:*' }";
    let probe = Probe::start(&home, "Probe", wants);
    let mut first = Pty::apex(&home, &[text(&path)]);
    first.wait_for("text");
    probe.eval(
        "globalThis.causes = [];
        globalThis.file = apex.buffers().find((buffer) => buffer.name.endsWith('b.txt'));
        apex.on('edit', (buffer, changes) => {
          if (buffer === file) causes.push(...changes.map((change) => change.cause));
        });",
    );
    let mut peer = Peer::follow(&home);
    let mut check = |expected: &str, cause: &str| {
        peer.wait_buffer(&path, |buffer| buffer.text().to_string() == expected);
        probe.check("return [...new Set(causes.splice(0))].join()", cause);
    };

    home.file("b.txt", b"disk\n");
    home.ok(&["window", "-w", &home.window_id("b.txt"), "exec", "Get"]);
    check("disk\n", "load");
    first.keys(&format!("{TO_START}a"));
    check("adisk\n", "typing");
    first.keys(UNDO);
    check("disk\n", "undo");
    first.keys(REDO);
    check("adisk\n", "redo");

    // Beneath another UI's edit, Undo and Redo are ordinary edits in the log.
    let mut second = Pty::apex(&home, &[text(&path)]);
    second.wait_for("adisk");
    second.keys(&format!("{TO_END}b"));
    check("adisk\nb", "typing");
    first.keys(UNDO);
    check("disk\nb", "undo");
    first.keys(REDO);
    check("adisk\nb", "redo");

    probe.eval("await file.replace({ start: 0, end: 1, version: file.version }, '')");
    check("disk\nb", "tool");
    probe.eval(
        "globalThis.session = await import('apex:tool/session@1.6.0');
        globalThis.proposals = await import('apex:tool/proposals@1.6.0');",
    );
    let edit = "{ buffer: file.id, base: BigInt(file.version), splices: [] }";
    probe.refuses(&[
        ("globalThis.session.causeOf(file.id, 1n)", 3),
        (&format!("globalThis.proposals.react(0n, {edit})"), 4),
    ]);
}
