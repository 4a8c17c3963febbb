//! `Reapply` on the conflicts in `+Recovered`.

use super::*;
use apex_replica::replica::windows;

const FILE: &str = "/t/f";
const RECOVERED: &str = "/t/+Recovered";
const HEADING: &str = "typed in /t/f and overtaken:\n";
const REAPPLY: &str = "key F8\ntype Reapply\\n";

fn block(line: u64, current: &str, yours: &str) -> String {
    format!("{FILE}:{line}\n<<<<<<< current\n{current}=======\n{yours}>>>>>>> yours (Reapply it)\n")
}

/// Appends blocks to a window, and focuses it.
fn recover(world: &mut World, name: &str, blocks: &str) -> ViewId {
    let app = &mut world.uis[0].app;
    let text = format!("{HEADING}{blocks}");
    let (_, window) = windows::append_scratch(app.ws.node_mut(), name, &text).unwrap();
    app.ws.set_focus(ViewId::Body(window));
    app.settle();
    world.run();
    ViewId::Body(window)
}

fn session(text: &str, blocks: &str) -> (World, ViewId) {
    let mut world = World::new(100, 60);
    world.open(FILE, &format!("|{text}"));
    let view = recover(&mut world, RECOVERED, blocks);
    (world, view)
}

fn texts(world: &World) -> [String; 2] {
    [FILE, RECOVERED].map(|name| world.text_of(name).unwrap())
}

#[test]
fn whole_lines_are_replaced_in_one_undo_step() {
    for (text, blocks, expected) in [
        ("a\na\na\n", block(2, "a\n", "b\n"), "a\nb\na\n"),
        ("éa\naé\na", block(2, "a\n", "漢\n"), "éa\naé\n漢"),
        ("a\nb\n", block(9, "a\n", "\n"), "\nb\n"),
        (
            "a\r\nb\r\n",
            block(1, "a\r\n", "x\r\ny\r\n"),
            "x\r\ny\r\nb\r\n",
        ),
        ("a\r\nb\r\n", block(1, "a\r\n", ""), "b\r\n"),
        ("", block(1, "\n", "x\n=======\n"), "x\n======="),
    ] {
        let (mut world, _) = session(text, &blocks);
        let before = texts(&world);
        world.act(0, REAPPLY);
        assert_eq!(texts(&world), [expected, ""], "{}", world.status(0));
        world.act(0, "key Ctrl-Z");
        assert_eq!(texts(&world), before);
        world.check_hashes();
    }
}

#[test]
fn nothing_changes_without_one_conflict_and_one_place() {
    for (text, blocks, message) in [
        ("ab\n", block(1, "a\n", "x\n"), "changed again"),
        ("b\na\na\na\n", block(1, "a\na\n", "x\n"), "ambiguous"),
        ("a\n", block(7, "\n", "x\n"), "ambiguous"),
        ("a\n", block(1, "a\n", "x\n").repeat(2), "put the cursor"),
        (
            "a\n",
            block(1, "a\n", "x\n").replace(FILE, "/t/gone"),
            "cannot find /t/gone",
        ),
    ] {
        let (mut world, _) = session(text, &blocks);
        let before = texts(&world);
        world.act(0, REAPPLY);
        assert!(world.status(0).contains(message), "{}", world.status(0));
        assert_eq!(texts(&world), before);
    }
}

#[test]
fn later_conflicts_keep_their_heading_and_their_place() {
    let blocks = block(1, "a\n", "x\ny\n") + &block(3, "a\n", "z\n");
    let (mut world, view) = session("a\na\na\n", &blocks);
    world.act(0, &format!("key Ctrl-Home\n{REAPPLY}"));
    assert_eq!(
        texts(&world)[1],
        HEADING.to_owned() + &block(4, "a\n", "z\n")
    );
    world.uis[0].app.ws.set_focus(view);
    world.act(0, &format!("{REAPPLY}\ntype !"));
    assert_eq!(texts(&world), ["x\ny\na\n!z\n", ""]);
}

#[test]
fn the_word_the_palette_and_vim_keys_run_it() {
    let ways: [fn(&mut World); 3] = [
        |world| world.act(0, "key Ctrl-Home\nb2 Reapply"),
        |world| world.act(0, "key Alt-P\ntype Reapply\\n"),
        |world| {
            world.set("keys", "vim");
            world.vim(0, ":Reapply<CR>");
        },
    ];
    for run in ways {
        let (mut world, _) = session("a\n", &block(1, "a\n", "b\n"));
        run(&mut world);
        assert_eq!(texts(&world), ["b\n", ""], "{}", world.status(0));
    }
}

#[test]
fn a_second_ui_edits_and_reapplies_without_waiting() {
    let (mut world, view) = session("a\nz\n", &block(1, "a\n", "b\n"));
    world.join(100, 60, Takeover::Transfer);
    world.act(0, "key F8\ntype New f\\n\nkey Ctrl-End\ntype 0");
    world.uis[1].app.ws.set_focus(view);
    for word in "Ctrl-End Up Up x F8 R e a p p l y Enter y".split(' ') {
        let input = word.parse().map_or_else(|_| key(word), Input::typed);
        world.update(1, Event::Input(input));
    }
    world.run();
    world.pass(1000);
    assert_eq!(texts(&world), ["yxb\nz\n0", ""], "{}", world.status(1));
    world.check_hashes();
}

#[test]
fn undo_works_after_the_window_has_closed_or_grown() {
    for is_closed in [true, false] {
        let (mut world, view) = session("a\n", &block(1, "a\n", "b\n"));
        world.act(0, REAPPLY);
        if is_closed {
            world.uis[0].app.run(view, "Del");
        } else {
            recover(&mut world, RECOVERED, "more\n");
        }
        world.act(0, "key F8\ntype New /t/f\\n\nkey Ctrl-Z");
        assert_eq!(world.text_of(FILE).unwrap(), "a\n", "{}", world.status(0));
    }
}

#[test]
fn an_unnamed_buffer_is_found_by_its_text() {
    let mut world = World::new(100, 60);
    let views = ["|z\n", "|a\n"].map(|text| ViewId::Body(world.open("", text)));
    recover(
        &mut world,
        RECOVERED,
        &block(1, "a\n", "b\n").replace(FILE, ""),
    );
    world.act(0, REAPPLY);
    assert_eq!(views.map(|view| world.shown(0, view)), ["|z\n", "|b\n"]);
}
