//! What other editors of this family got wrong, and users reported: the right behaviour.
//! `tests/all/lessons.rs` lists them all.

use super::*;
use apex_replica::replica::windows;

/// Opens a window on a text, executes `Edit` with a script, and returns the body.
fn edited(before: &str, script: &str) -> String {
    let mut world = World::new(80, 40);
    let window = world.open("/t/f", before);
    world.edit(0, script);
    world.check_hashes();
    world.shown(0, ViewId::Body(window))
}

#[test]
fn an_address_that_goes_backwards_is_an_error_and_changes_nothing() {
    let before = "{ some text }\n{ cur|sor here }\n";
    assert_eq!(
        edited(before, r"-/\{/,/\}/"),
        "{ some text }\n«{ cursor here }»\n"
    );
    for script in ["#5,#3", "#999", "9,1"] {
        assert_eq!(edited(before, script), before, "{script}");
    }
}

#[test]
fn a_window_that_is_closed_twice_in_one_proposal_is_closed() {
    let mut world = World::new(80, 40);
    let windows = ["/t/a", "/t/b"].map(|name| world.open(name, ""));
    for window in windows {
        let close = Change::Close(window);
        world.propose(vec![close.clone(), close]);
        world.act(0, "type x");
        world.check_hashes();
    }
}

#[test]
fn pipes_in_a_loop_have_one_result() {
    for _ in 0..50 {
        let after = edited("|lee, bruce\nchan, jackie\n", ", x/[a-z]+/ -#0+/./ |upper");
        assert_eq!(after.replace(['«', '»'], ""), "Lee, Bruce\nChan, Jackie\n");
    }
}

#[test]
fn the_selection_after_a_group_is_that_of_its_last_command() {
    let script = ",{\nx -#0+/../ c/git add/\n-#0,+#0\n}";
    assert_eq!(
        edited("?? hello\n A world\nUU ea|rth\n", script),
        "«git add hello\ngit add world\ngit add earth\n»"
    );
}

#[test]
fn anchors_are_those_of_the_text_not_of_the_selection() {
    let before = "a\n«b\n»c\n";
    let text = |script| edited(before, script).replace(['«', '»', '|'], "");
    assert_eq!(text("x/^/ i:// :"), "a\n// b\nc\n");
    assert_eq!(text("x/$/ a/junk/"), "a\nbjunk\nc\n");
}

#[test]
fn a_large_edit_is_undone_and_redone() {
    let before = "<data inType=\"w\" name=\"x\" />\n".repeat(5);
    let mut world = World::new(80, 40);
    let window = world.open("/t/f", &before);
    world.edit(0, ",x/^[^\"]*\"/d");
    let after = "w\" name=\"x\" />\n".repeat(5);
    for (key, text) in [("Ctrl-Z", &before), ("Ctrl-Y", &after), ("Ctrl-Z", &before)] {
        world.act(0, &format!("key {key}"));
        let shown = world.shown(0, ViewId::Body(window));
        assert_eq!(shown.replace(['«', '»', '|'], ""), *text, "{key}");
    }
}

#[test]
fn what_a_tool_does_in_one_proposal_is_one_step_among_those_of_the_user() {
    let mut world = World::new(80, 40);
    let window = world.open("/t/f", "|");
    let view = ViewId::Body(window);
    world.act(0, "type a");
    let (buffer, base) = {
        let (id, buffer, _) = world.uis[0].app.ws.text(view).unwrap();
        (id, buffer.version())
    };
    let splices = vec![Splice::new(Span::at(1), "1"), Splice::new(Span::at(1), "2")];
    world.propose(vec![Change::Edit {
        buffer,
        base,
        splices,
    }]);
    world.act(0, "key Ctrl-End\ntype b");
    let undone = ["a12|", "a|", "|"];
    assert_eq!(world.shown(0, view), "a12b|");
    for text in undone {
        assert!(world.tag(window).contains("Put"));
        world.act(0, "key Ctrl-Z");
        assert_eq!(world.shown(0, view), text);
    }
}

#[test]
fn the_line_in_sight_is_in_sight_after_undo() {
    let mut world = World::new(80, 24);
    world.open("/t/f", "the first line\n|");
    let lines = "more\\n".repeat(3000);
    world.act(
        0,
        &format!("paste {lines}\nkey Ctrl-Home\nkey Ctrl-End\nkey Ctrl-Z"),
    );
    assert!(world.uis[0].app.grid().to_text().contains("the first line"));
}

#[test]
fn names_with_blanks_are_opened_from_a_selection() {
    let mut world = World::new(80, 40);
    world
        .disk
        .insert("/t/a b/c d.txt".into(), "one\ntwo\nthree\n".into());
    world.open("/t/f", "see a b/c d.txt:3!|");
    world.act(0, "b3 a b/c .. !");
    world.pass(0);
    let found = world
        .authority
        .node()
        .state()
        .buffer_named("/t/a b/c d.txt");
    let buffer = found.expect("it is open");
    let window = windows::window_of_buffer(world.uis[0].app.ws.node(), buffer).unwrap();
    let shown = world.shown(0, ViewId::Body(window));
    assert_eq!(shown, "one\ntwo\n«three\n»");
}

#[test]
fn a_window_that_comes_leaves_a_sweep_and_the_keyboard_where_they_are() {
    let mut world = World::new(80, 40);
    let window = world.open("/t/f", "one two three|");
    world.act(0, "press1 one\ndrag two");
    let (name, text) = ("/t/+Errors".into(), "done\n".into());
    world.propose(vec![Change::Append { name, text }]);
    world.act(0, "drag three\nrelease1 three\ntype x");
    assert_eq!(world.shown(0, ViewId::Body(window)), "x|three");
}
