use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec;

use super::*;
use crate::model::panel::Side;

#[test]
fn records_have_the_released_encoding() {
    let (window, author) = (WindowId::new(4), AttachmentId::new(3));
    let (root, reason) = ("", "lsp wants to run x");
    let question = TRUST_QUESTION.at((PathDigest::of(root), "lsp"));
    let bindings = vec![("F1", "A"), ("F2", "B all")];
    let (bells, finished) = (2, 7);
    for (entry, key, value) in [
        (
            SEEN_ALERTS.entry(Alerts { bells, finished }),
            "terminal.seen",
            "2 7",
        ),
        (OUTPUT_TERMINAL.entry("1"), "terminal.output", "1"),
        (
            PACKAGED.at(Packaged::Theme("a")).entry("b"),
            "packaged.theme.a",
            "b",
        ),
        (CLAIM.at(window).entry(("a", "b")), "claim.4", "a: b"),
        (
            CONTINUES.at(GroupId::new(8)).entry(GroupId::new(7)),
            "continues.8",
            "7",
        ),
        (FROM_FILE.at("a.b").entry("c"), "from-file.a.b", "c"),
        (LIST_KEYS.entry(bindings), "list.keys", "F1 A\nF2 B all"),
        (
            WIN_INPUT.at(window).entry(WinInput::new(author, true)),
            "win.4",
            "3 hidden",
        ),
        (
            TAG_SEGMENT.at((author, "a.b")).entry("x"),
            "segment.3.a.b",
            "x",
        ),
        (
            DIALOG_COMMANDS.at("a").entry(vec!["B", "C"]),
            "tool.a.overlay-commands",
            "B C",
        ),
        (
            question.entry(Question { root, reason }),
            "trust.question.af1349b9f5f9a1a6.lsp",
            "lsp wants to run x\t",
        ),
        (
            FILES_QUESTION
                .at((PathDigest::of(root), "tree"))
                .entry(FilesQuestion::new(root, true)),
            "trust.files.af1349b9f5f9a1a6.tree",
            "change\t",
        ),
    ] {
        assert_eq!(entry, (key.into(), value.into()));
    }
}

#[test]
fn the_records_of_panels_keep_their_encoding() {
    let mut dock = Dock::new("tree", Side::Right);
    (dock.size, dock.activate) = (30, "Open it");
    let stored = BTreeMap::from([DOCK.entry(dock)]);
    assert_eq!(stored["dock"], "tree\tright\t30\tOpen it\t");
    assert_eq!(DOCK.get(&stored), Some(dock));
    let keys = [CONSOLE_TRANSCRIPT.key(), CONSOLE_FIELD.key()];
    assert_eq!(keys, ["console.transcript", "console.field"]);
    let delivered = CONSOLE_DELIVERED
        .at(BufferId::new(5))
        .entry(vec!["3.7", "3.9"]);
    assert_eq!(delivered, ("console-delivered.5".into(), "3.7 3.9".into()));
    let click = GUTTER_CLICK.at("a").entry(("B c", vec!["*.c", "*.h"]));
    assert_eq!(click, ("gutter-click.a".into(), "B c\n*.c\n*.h".into()));
}

#[test]
fn a_keymap_keeps_its_encoding_and_unknown_lines_are_skipped() {
    let record = TOOL_KEYMAP.at((AttachmentId::new(3), "1"));
    let lines = "read\t*\nbind\t*.md\nkey\tg g\t\tcursor-start\nkey\ti\tGo on\t\t";
    for scope in ["window\t4", "output\t+tree", "mode\tnormal"] {
        let text = alloc::format!("{scope}\n{lines}");
        let keymap = Keymap::decode(&(text.clone() + "\nlater\tx")).unwrap();
        let modes = keymap.bindings.iter().map(|it| it.mode.as_deref());
        assert!(modes.eq([None, Some("")]));
        assert_eq!(record.entry(keymap), ("tool-keymap.3.1".into(), text));
    }
}

#[test]
fn mirroring_writes_only_differences_within_the_family() {
    let map = |entries: &[(&str, &str)]| -> BTreeMap<String, String> {
        entries
            .iter()
            .map(|&(key, value)| (key.into(), value.into()))
            .collect()
    };
    let stored = map(&[
        ("from-file.a", "1"),
        ("from-file.b", "2"),
        ("wrap", "words"),
    ]);
    let wanted = map(&[("from-file.b", "2"), ("from-file.c", "3")]);
    let added = FROM_FILE.at("c").set("3");
    assert_eq!(
        FROM_FILE.mirror(&stored, &wanted),
        [FROM_FILE.at("a").clear(), added]
    );
}

#[test]
fn an_update_compares_the_stored_text() {
    let stored = BTreeMap::from([UNWRITABLE.entry(Unwritable::Mode)]);
    assert_eq!(UNWRITABLE.update(&stored, Some(Unwritable::Mode)), None);

    let later = BTreeMap::from([UNWRITABLE.as_text().entry("quota")]);
    assert!(UNWRITABLE.exists(&later) && UNWRITABLE.get(&later).is_none());
    assert_eq!(UNWRITABLE.update(&later, None), Some(UNWRITABLE.clear()));
}

#[test]
fn a_table_only_adds_fields_to_the_released_dock() {
    let mut dock = Dock::new("tree", Side::Left);
    dock.activate = "Open";
    let released = "tree\tleft\t0\tOpen\t";
    assert_eq!(Dock::encode(dock), released);
    assert_eq!(Dock::decode(released), Some(dock));

    (dock.on_check, dock.on_drop, dock.selects_several) = ("Tick", "Move", true);
    let table = "tree\tleft\t0\tOpen\t\tTick\tMove\tseveral";
    assert_eq!(Dock::encode(dock), table);
    assert_eq!(Dock::decode(table), Some(dock));
}
