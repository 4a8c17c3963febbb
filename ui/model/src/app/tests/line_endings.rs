//! Editing files that have CRLF line endings or a BOM.

use super::random::{Dice, seeds};
use super::*;

const ACTIONS: [&str; 36] = [
    "type a",
    "type é ",
    r"type \t",
    r"type \n",
    r"type \n",
    r"paste p\n q",
    "paste r\r\\n",
    "key Left",
    "key Right",
    "key Up",
    "key Down",
    "key Home",
    "key End",
    "key Ctrl-Home",
    "key Ctrl-End",
    "key Ctrl-Left",
    "key Ctrl-Right",
    "key Shift-Left",
    "key Shift-Right",
    "key Shift-Up",
    "key Shift-Down",
    "key Backspace",
    "key Delete",
    "key Ctrl-W",
    "key Ctrl-U",
    "key Alt-A",
    "key Esc",
    "key Ctrl-C",
    "key Ctrl-X",
    "key Ctrl-V",
    "key Ctrl-Z",
    "key Ctrl-Y",
    "Edit ,x/^/",
    "Edit ,x/$/",
    r"Edit 0a/x\n/",
    "Edit ,|sort",
];

/// Opens a file from disk with auto-indent on. If `is_displaced`, another UI then takes over.
fn open(text: &str, eol: Option<&str>, is_displaced: bool) -> (World, ViewId) {
    let mut world = World::new(40, 30);
    world.disk.insert("/t/f".into(), text.into());
    world.uis[0].app.open("/t/", "f");
    world.run();
    let view = world.uis[0].app.ws.focus.unwrap();
    let node = world.uis[0].app.ws.node_mut();
    let buffer = node.buffer_of(view).unwrap();
    buffers::set_buffer(node, buffer, "eol", eol).unwrap();
    buffers::set_buffer(node, buffer, "indent", Some("on")).unwrap();
    world.run();
    if is_displaced {
        world.join(40, 30, Takeover::Steal);
        world.act(1, "key Left");
        assert!(world.uis[0].app.is_displaced(view));
    }
    (world, view)
}

/// Performs the action that `roll` selects: one of [`ACTIONS`], a sweep or a double click.
fn act(world: &mut World, view: ViewId, roll: usize) -> String {
    let mut dice = Dice(roll as u64);
    let area = world.uis[0].app.ws.geometry.text_area(view).unwrap();
    let mut cell = || {
        format!(
            "@{},{}",
            area.x + dice.of(&[0, 1, 3, 9]),
            area.y + dice.of(&[0, 1, 2])
        )
    };
    let action = match roll % (ACTIONS.len() + 2) {
        0 => format!("b1 {} .. {}", cell(), cell()),
        1 => format!("b1 {}\n", cell()).repeat(2),
        index => ACTIONS[index - 2].into(),
    };
    match action.strip_prefix("Edit ") {
        Some(script) => world.edit(0, script),
        None => world.act(0, &action),
    }
    action
}

#[test]
fn random_input_edits_a_crlf_file_like_its_lf_twin() {
    let lf = "  one two\n\n\tthree é\nfour";
    for seed in seeds(21) {
        let mut dice = Dice(seed);
        let (bom, is_displaced) = (dice.of(&["", "\u{FEFF}"]), seed % 3 == 0);
        let convert = |text: &str| format!("{bom}{}", text.replace('\n', "\r\n"));
        let (mut plain, view) = open(lf, None, is_displaced);
        let (mut twin, twin_view) = open(&convert(lf), Some("crlf"), is_displaced);
        let mut actions = Vec::new();
        for _ in 0..40 {
            let roll = dice.below(1 << 30);
            actions.push(act(&mut plain, view, roll));
            act(&mut twin, twin_view, roll);
            // A cursor before the BOM looks and acts like one after it.
            let shown = twin.shown(0, twin_view).replace("|\u{FEFF}", "\u{FEFF}|");
            assert_eq!(
                shown,
                convert(&plain.shown(0, view)),
                "seed {seed}: {actions:?}"
            );
            let screen = twin.uis[0].app.grid().to_text();
            assert!(
                !screen.contains("^M") && !screen.contains("feff"),
                "{screen}"
            );
        }
        twin.check_hashes();
    }
}

#[test]
fn each_line_of_a_mixed_file_keeps_its_ending() {
    check(
        "|a\r\nb\n",
        "key End\ntype \\n\nkey Down\nkey End\ntype \\n",
        "a\r\n\r\nb\n|\n",
    );
    check("«a\r\nb\n»", "key Ctrl-X\nkey Ctrl-V", "a\r\nb\n|");
    check("a\r\nb\n|", "key Backspace\nkey Home\nkey Backspace", "a|b");
}

#[test]
fn a_selection_set_by_a_script_cannot_split_a_crlf_or_remove_the_bom() {
    check("a\r|\nb", "type x", "ax|\r\nb");
    check("a\r|\nb", "key Delete", "a|b");
    check("a\r«\nb»", "key Ctrl-X", "a|");
    check("«\u{FEFF}a»", "type x", "\u{FEFF}x|");
    check("|\u{FEFF}a", "paste \u{FEFF}x", "\u{FEFF}x|a");
    check("|\u{FEFF}a", "key Backspace\nkey Delete", "\u{FEFF}|");
}

#[test]
fn a_search_matches_either_line_ending() {
    let (mut world, view) = open("\u{FEFF}a\r\nb a\nb", None, false);
    world.uis[0].app.route(Some(Intent::Run(Invocation::Search {
        view,
        text: "a\nb".into(),
    })));
    assert_eq!(world.shown(0, view), "\u{FEFF}«a\r\nb» a\nb");
    world.input(0, Input::action("look-back"));
    assert_eq!(world.shown(0, view), "\u{FEFF}a\r\nb «a\nb»");
}

#[test]
fn a_command_may_span_crlf_lines() {
    let (mut world, view) = open("a\n", None, false);
    world.uis[0].app.run(view, "Edit\r\n,c/b/\r\n");
    assert_eq!(world.shown(0, view), "«b»");
}
