//! Indentation, line edits, occurrences and jumps.

use super::*;

/// Rows are a file name, its text, a script and the result.
const EDITS: &[[&str; 4]] = &[
    ["f.rs", "ab|", "key Tab", "ab  |"],
    ["f.go", "|", "key Tab", "\t|"],
    ["Makefile", "A = \\\n  b\n|", "key Tab", "A = \\\n  b\n\t|"],
    [
        "f.c",
        "/*\n * a\n */\nb\n  c\n|",
        "key Tab",
        "/*\n * a\n */\nb\n  c\n  |",
    ],
    ["f.rs", "a\n\tb\n|", "key Tab", "a\n\tb\n\t|"],
    ["f.rs", "«a\n\nb\n»c", "key Tab", "«    a\n\n    b\n»c"],
    ["f.rs", "a«b»c", "key Tab", "    a«b»c"],
    ["f.rs", "«a\n    b\n\tc»", "key Shift-Tab", "«a\nb\nc»"],
    ["f.rs", "«a\nb»", "key Tab\nkey Ctrl-Z", "«a\nb»"],
    ["f.rs", "|", "key Tab\nkey Tab\nkey Backspace", "    |"],
    ["f.rs", "\n|", "type f {\\na\\n\\n}", "\nf {\n    a\n\n}|"],
    ["f.py", "\nif a:|", "type \\nb", "\nif a:\n    b|"],
    [
        "f.rs",
        "«  a\n\n    // b»",
        "key Ctrl-/",
        "«  // a\n\n  //   // b»",
    ],
    ["f.rs", "«// a\n  //b»", "key Ctrl-_", "«a\n  b»"],
    ["f.rs", "/// a|", "key Ctrl-/", "// /// a|"],
    ["f.md", "é|b\n", "key Ctrl-/", "<!-- é|b -->\n"],
    ["f.md", "<!-- é|b -->\n", "key Ctrl-/", "é|b\n"],
    ["f.css", "|", "key Ctrl-/\nkey Ctrl-/", "|"],
    ["f", "a|", "key Ctrl-/", "a|"],
    ["f", "a\nb|c", "key Ctrl-Up\nkey Ctrl-Up", "b|c\na"],
    ["f", "«a\nb\n»c", "key Ctrl-Down", "c\n«a\nb»"],
    ["f", "a|\nb\n", "key Ctrl-Down\nkey Ctrl-Down", "b\na|\n"],
    ["f", "a\nb|c", "key Alt-Y", "a\nbc\nb|c"],
    ["f", "«a\n»b", "key Alt-Y", "a\n«a\n»b"],
    ["f", "|(a(b))c", "key Ctrl-]", "(a(b)|)c"],
    ["f", "{a(b) c|d}", "key Ctrl-]", "|{a(b) cd}"],
    [
        "f",
        "«a»b",
        "key Esc\ntype x\nkey Esc\nkey Esc\ntype y",
        "axy|b",
    ],
    [
        "f",
        "a|b abc ab ab",
        "key Ctrl-D\nkey Ctrl-D\ntype x",
        "x abc x| ab",
    ],
    [
        "f.sh",
        "a\nb\n«a»",
        "key Ctrl-D\nkey Ctrl-D\nkey Ctrl-/\nkey Esc\nkey End",
        "# a|\nb\n# a",
    ],
    ["f", "|a\nb\nc", "key Ctrl-G\ntype 999\\n", "a\nb\n|c"],
    ["f", "|a\nb\nc", "key Ctrl-G\ntype 2\\n", "a\n|b\nc"],
    [
        "f",
        "a|\nb\nc",
        "key F8\ntype :3\\n\nkey Ctrl-O",
        "a|\nb\nc",
    ],
    [
        "f",
        "|a\nb\nc",
        "key Down\nkey Ctrl-End\nkey Ctrl-O\ntype x\nkey Alt-I",
        "a\nxb\nc|",
    ],
    ["f", "|a\nb", "key Down\nkey Ctrl-O", "a\n|b"],
    ["f", "|", "key F8\ntype Indent 3\\n\nkey Tab", "   |"],
    [
        "f",
        "a|b\nc\n",
        "key Ctrl-X\nkey End\nkey Ctrl-V",
        "ab\nc|\n",
    ],
    ["f", "a|\nb", "key Ctrl-C\nkey Down\nkey Ctrl-V", "a\na\nb|"],
    ["f", "  a|", "key Home\ntype x\nkey Home\nkey Home", "|  xa"],
    ["f.py", "|", "type f(a[0], \"b\")\nkey Ctrl-Z", "|"],
    ["f", "|a b\n", "key Ctrl-Delete\nkey Ctrl-Enter", " b\n |\n"],
    [
        "f",
        "a|",
        "key F8\ntype Language lua\\n\nkey Ctrl-/",
        "-- a|",
    ],
];

#[test]
fn edits_work_with_either_line_ending_and_a_bom() {
    for [name, before, script, after] in EDITS {
        for (bom, ending) in [("", "\n"), ("\u{feff}", "\r\n")] {
            let convert = |text: &str| format!("{bom}{}", text.replace('\n', ending));
            let mut world = World::new(80, 24);
            let view = ViewId::Body(world.open(&format!("/t/{name}"), &convert(before)));
            world.act(0, script);
            assert_eq!(world.shown(0, view), convert(after), "{before:?}: {script}");
            world.check_hashes();
        }
    }
}

#[test]
fn a_displaced_ui_types_pairs_at_every_cursor() {
    let mut world = World::new(80, 24);
    let view = ViewId::Body(world.open("/t/f.py", "a|\nb\n"));
    world.join(80, 24, Takeover::Transfer);
    world.act(0, "key Ctrl-Alt-Down\ntype (\"x\"):");
    assert_eq!(world.shown(0, view), "a(\"x\"):\nb(\"x\"):|\n");
}

#[test]
fn a_key_sequence_changes_the_enclosing_pair() {
    let mut world = World::new(80, 24);
    let view = ViewId::Body(world.open("/t/f.py", "f(|a)"));
    for (c, after) in [('{', "f{|a}"), ('"', "f\"|a\""), ('d', "f|a")] {
        world.act(0, "key Alt-H");
        for c in ['s', c] {
            world.input(0, Key::new(crate::input::key::Code::Char(c)).into());
        }
        assert_eq!(world.shown(0, view), after);
    }
}

#[test]
fn pairs_and_line_cuts_stay_out_of_tags_and_pastes() {
    let mut world = World::new(80, 24);
    let window = world.open("/t/f.py", "|");
    world.act(0, "paste (\nkey F4\ntype  [\nkey Ctrl-X\nkey Ctrl-Shift-K");
    assert_eq!(world.shown(0, ViewId::Body(window)), "(|");
    assert!(world.tag(window).ends_with(" ["), "{}", world.tag(window));
}

#[test]
fn a_displaced_ui_keeps_its_selection_through_line_edits() {
    let mut world = World::new(80, 24);
    let view = ViewId::Body(world.open("/t/f.py", "«a\nb\n»c\n"));
    world.join(80, 24, Takeover::Transfer);
    world.act(0, "key Tab\nkey Ctrl-/\nkey Ctrl-Down");
    assert_eq!(world.shown(0, view), "c\n«    # a\n    # b\n»");
}

#[test]
fn editorconfig_overrides_detection() {
    let mut world = World::new(80, 24);
    let view = ViewId::Body(world.open("/t/f.go", "\ta\n|"));
    let ws = &mut world.uis[0].app.ws;
    let buffer = ws.text(view).unwrap().0;
    for (key, value) in [
        ("editorconfig.indent_style", "space"),
        ("editorconfig.indent_size", "3"),
    ] {
        buffers::set_buffer(ws.node_mut(), buffer, key, Some(value)).unwrap();
    }
    world.act(0, "key Tab");
    assert_eq!(world.shown(0, view), "\ta\n   |");
}

#[test]
fn the_acme_preset_keeps_plain_tabs_and_cutting_escape() {
    let mut world = World::new(80, 24);
    world.use_acme_preset();
    let view = ViewId::Body(world.open("/t/f.rs", "«a\nb»"));
    world.act(0, "key Tab\ntype {\\nx\nkey Esc");
    assert_eq!(world.shown(0, view), "«\t{\nx»");
    world.act(0, "key Esc");
    assert_eq!(world.shown(0, view), "|");
}

#[test]
fn jumps_by_look_and_by_tools_are_recorded_and_closed_files_reopen() {
    let mut world = World::new(80, 40);
    world.disk.insert("/t/g".into(), "one\ntwo\nthree\n".into());
    world.open("/t/f", "|g:2");
    let focused = |world: &World| world.shown(0, world.uis[0].app.ws.focus.unwrap());
    world.act(0, "key F6\nwait 2000");
    let buffer = world.authority.node().state().buffer_named("/t/g").unwrap();
    world.propose(vec![Change::Show {
        buffer,
        address: "3".into(),
    }]);
    for (script, expected) in [
        ("key Ctrl-O", "one\n|two\nthree\n"),
        ("key Ctrl-O", "|g:2"),
        ("key Alt-I\nkey Alt-I", "one\ntwo\n|three\n"),
        ("key Alt-D\nkey Ctrl-O", "one\ntwo\n|three\n"),
    ] {
        world.act(0, script);
        assert_eq!(focused(&world), expected, "{script}");
    }
}

#[test]
fn enter_on_a_location_in_the_bottom_panel_opens_it_and_going_back_skips_the_panel() {
    let mut world = World::new(80, 24);
    world.disk.insert("/t/g.rs".into(), "one\ntwo\n".into());
    world.open("/t/f", "|");
    let (name, text) = ("/t/+Refs".into(), "g.rs:2:1: two\n".into());
    world.propose(vec![Change::Append { name, text }]);

    world.act(0, "b1 g.rs:2\nkey Home\nkey Enter\nwait 2000\ntype x");
    assert_eq!(world.text_of("/t/g.rs").unwrap(), "one\nxtwo\n");

    world.act(0, "key Ctrl-O\ntype back");
    assert_eq!(world.text_of("/t/f").unwrap(), "back");
}

#[test]
fn a_tools_key_cannot_run_a_built_in_or_shell_command() {
    let mut world = World::new(80, 24);
    world.open("/t/f", "a|");
    world.describe("x", |card| {
        card.keys = vec![("F11", "Put"), ("F12", "make")];
    });
    world.act(0, "wait 1\nkey F11\nkey F12\nwait 600000");
    assert!(world.ran.is_empty() && world.disk.is_empty());
}

#[test]
fn vim_keys_continue_and_join_comments() {
    for (setting, keys, after) in [
        ("on", "Shift-J", "// a b\n"),
        ("on", "g Shift-J", "// a// b\n"),
        ("on", "o c Enter Esc", "// a\n// c\n//\n// b\n"),
        ("off", "o c Esc", "// a\nc\n// b\n"),
    ] {
        let mut world = World::new(80, 24);
        world.set("keys", "vim");
        world.set("continue", setting);
        world.open("/t/f.rs", "|// a\n// b\n");
        world.keys(keys);
        assert_eq!(world.text_of("/t/f.rs").unwrap(), after, "{keys}");
    }
}
