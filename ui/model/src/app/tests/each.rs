//! Several selections of one text, as a user meets them.

use apex_replica::selection::Selections;

use super::*;

/// Opens a window on a text, executes `Edit` with a script, does what the hands do, and compares
/// the body.
fn check_each((before, script): (&str, &str), hands: &str, after: &str) {
    let mut world = World::new(80, 40);
    let window = world.open("/t/f", before);
    world.edit(0, script);
    world.act(0, hands);
    let shown = world.shown(0, ViewId::Body(window));
    assert_eq!(shown, after, "{before:?}, {script}, {hands}");
    world.check_hashes();
}

#[test]
fn what_an_edit_finds_is_typed_over_erased_cut_and_pasted_in_each_place() {
    let names = ("|foo a\nb foo\n", ",x/foo/");
    check_each(names, "type x\\n", "x\n a\nb x\n|\n");
    check_each(names, "type xyz\nkey Backspace", "xy a\nb xy|\n");
    check_each(names, "key Backspace\ntype (", "() a\nb (|)\n");
    check_each(names, "key Ctrl-X\nkey Ctrl-V", "foo a\nb foo|\n");
    // A cursor among selections has nothing to cut.
    check_each(("|cba", ",x/a*/"), "key Ctrl-X", "cb|");
    let lines = ("|one\ntwo\n", ",x/^/");
    check_each(lines, "type > ", "> one\n> |two\n");
    // What two of them would erase goes once, and they are one then.
    check_each(
        ("|abcd", ",x/[bc]/ "),
        "key Backspace\nkey Backspace\ntype x",
        "x|d",
    );
}

#[test]
fn what_was_typed_in_each_place_is_one_step_of_undo() {
    check_each(("|a a", ",x/a/"), "type xyz\nkey Ctrl-Z", "a «a»");
    let hands = "type xy\nkey Ctrl-Z\ntype b";
    check_each(("|a a", ",x/a/"), hands, "b b|");
    let hands = "type xy\nkey Ctrl-Z\nkey Ctrl-Y\ntype b";
    check_each(("|a a", ",x/a/"), hands, "xyb xyb|");
    let hands = "type xy\nkey Ctrl-W\nkey Ctrl-Z\ntype b";
    check_each(("|a a", ",x/a/"), hands, "xyb xyb|");
    check_each(("|a a", ",x/a/"), "type x\npaste y\nkey Ctrl-Z", "x x|");
    check_each(("|a a", ",x/a/"), "type x\\ny\nkey Ctrl-Z", "x\n x\n|");
}

#[test]
fn another_selection_and_escape_end_them_but_another_change_does_not() {
    let names = ("|a b a", ",x/a/");
    check_each(names, "key Esc\ntype x", "a b x|");
    check_each(names, "key Left\ntype x", "xa b x|a");
    let mut world = World::new(80, 40);
    let window = world.open("/t/f", "|a b a");
    world.edit(0, ",x/a/");
    let (buffer, base) = {
        let (id, buffer, _) = world.uis[0].app.ws.text(ViewId::Body(window)).unwrap();
        (id, buffer.version())
    };
    let splices = vec![Splice::new(Span::at(0), "> ")];
    world.propose(vec![Change::Edit {
        buffer,
        base,
        splices,
    }]);
    world.act(0, "type x");
    assert_eq!(world.shown(0, ViewId::Body(window)), "> x b x|");
}

#[test]
fn each_of_them_is_seen() {
    let mut world = World::new(80, 40);
    world.open("/t/f", "|a b a\n\nc\n");
    let count = |world: &World| {
        let grid = world.uis[0].app.grid();
        let rows = (0..grid.size.height).flat_map(|y| grid.row(y).to_vec());
        rows.filter(|cell| cell.role.mark == crate::theme::Mark::Selected)
            .count()
    };
    assert_eq!(count(&world), 0);
    world.edit(0, ",x/a/");
    assert_eq!(count(&world), 2);
    let grid = world.uis[0].app.grid();
    let is_primary = |look| grid.looks.names(look) == ["ui.selection.primary".into()];
    assert_eq!(
        grid.row(2)
            .iter()
            .filter(|it| is_primary(it.role.look))
            .count(),
        1
    );
    // Three cursors, the last of them the terminal's own; an empty line has a cell for its.
    world.edit(0, ",x/^/");
    assert_eq!(count(&world), 2);
}

#[test]
fn each_cursor_keeps_its_column_over_short_and_wrapped_rows() {
    let text = ("|ab\n\n012\nxyzb\n\n0123\n", ",x/b/");
    check_each(
        text,
        "key Down\nkey Down\ntype -",
        "ab\n\n01-2\nxyzb\n\n0123-|\n",
    );
    let long = "w".repeat(100);
    let mut world = World::new(80, 40);
    let view = ViewId::Body(world.open("/t/f", &format!("w|{long}\nw{long}")));
    world.act(0, "key Ctrl-Alt-Down\nkey Down");
    let ws = &world.uis[0].app.ws;
    let row = u64::from(ws.flow(view).unwrap().0.shape.width);
    let heads: Vec<_> = ws.selections(view).iter().map(|at| at.head).collect();
    assert_eq!(heads, [1 + row, 103 + row]);
    assert_eq!(world.status(0), "2 selections; Esc keeps one");
}

#[test]
fn near_and_distant_cursors_move_by_rows_as_one_cursor_does() {
    let text = format!("short\n\n{}\n\t漢字 x\n", "word ".repeat(30)).repeat(40);
    let mut world = World::new(40, 12);
    let view = ViewId::Body(world.open("/t/f", &text));
    let len = world.uis[0].app.ws.end_of(view);
    let all = [0, 3, 6, 50, 90, 161, 700, 3000, len - 200, len - 2, len];
    for name in ["Up", "Down", "PageUp", "PageDown"] {
        let mut heads = |from: &[u64]| -> Vec<u64> {
            let cursors = Selections::new(from.iter().map(|q| Span::at(*q).into()), 0);
            world.uis[0].app.ws.set_selections(view, cursors.unwrap());
            world.input(0, key(name));
            let moved = world.uis[0].app.ws.selections(view);
            moved.iter().map(|at| at.head).collect()
        };
        let mut alone: Vec<_> = all.iter().flat_map(|q| heads(&[*q])).collect();
        alone.sort_unstable();
        alone.dedup();
        assert_eq!(heads(&all), alone, "{name}");
    }
}

#[test]
fn cursors_merge_and_pair_independently() {
    let lines = ("|xx\nxx\n", ",x/xx/");
    check_each(lines, "key End\ntype .f();", "xx.f();\nxx.f();|\n");
    check_each(("|xyz", ",x/[yz]/"), "key Home\ntype ab", "ab|xyz");
    let down = "key Ctrl-Alt-Down\n".repeat(4);
    check("a|\nb\nc", &format!("{down}type !"), "a!\nb!\nc!|");
    check(
        "|a\nb\nother",
        "key Ctrl-Alt-Down\nb1 other\ntype !",
        "a\nb\n!|other",
    );
    check("|", "type (()\nkey Backspace", "((|)");
}

#[test]
fn pieces_survive_the_desktop_clipboard() {
    let mut world = World::new(80, 40);
    let view = ViewId::Body(world.open("/t/f", "|(a\nb) (c)"));
    world.edit(0, ",x/a\\nb|c/");
    world.act(0, "key Ctrl-X");
    world.update(0, Event::Clipboard("a\nb\nc".into()));
    world.act(0, "key Ctrl-V");
    assert_eq!(world.shown(0, view), "(a\nb) (c|)");
    world.update(0, Event::Clipboard("1\n2\n".into()));
    world.act(0, "key Ctrl-V");
    assert_eq!(world.shown(0, view), "(a\nb1) (c2|)");
}

#[test]
fn the_mouse_adds_cursors_and_selects_blocks() {
    let (down, up) = (MouseKind::Down(Button::First), MouseKind::Up(Button::First));
    let click = |place| [(down, place), (up, place)];
    let drag = |from, to| [(down, from), (MouseKind::Drag, to)];
    for (gestures, expected) in [
        (&[click("789")][..], "-123 456\n\nqrs -|789"),
        (&[click("789"), click("123")], "123 456\n\nqrs -|789"),
        (&[drag("23", "789")], "1-456\n\nq-|789"),
    ] {
        let mut world = World::new(80, 40);
        let view = ViewId::Body(world.open("/t/f", "|123 456\n\nqrs 789"));
        for (kind, place) in gestures.iter().flatten() {
            let (x, y) = world.find(0, place);
            let mouse = Mouse {
                x,
                y,
                kind: *kind,
                is_marked: true,
                is_shifted: false,
            };
            world.input(0, Input::Mouse(mouse));
        }
        world.act(0, "type -");
        assert_eq!(world.shown(0, view), expected);
    }
}

#[test]
fn with_the_acme_preset_a_click_with_ctrl_and_alt_executes() {
    let mut world = World::new(80, 40);
    world.use_acme_preset();
    let view = ViewId::Body(world.open("/t/f", "Undo |"));
    world.act(0, "type x");
    let (x, y) = world.find(0, "Undo x");
    for kind in [MouseKind::Down(Button::First), MouseKind::Up(Button::First)] {
        let mouse = Mouse {
            x,
            y,
            kind,
            is_marked: true,
            is_shifted: false,
        };
        world.input(0, Input::Mouse(mouse));
    }
    assert_eq!(world.shown(0, view), "Undo |");
}
