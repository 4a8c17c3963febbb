//! `|`, `<` and `>` at several selections, at the ends of lines, and with programs that fail.

use super::*;

/// Opens a text, and selects what an `Edit` script finds in it.
fn selecting(text: &str, script: &str) -> (World, ViewId) {
    let mut world = World::new(100, 24);
    world.disk.insert("/t/f".into(), text.into());
    world.uis[0].app.open("/t/", "f");
    world.run();
    let view = world.uis[0].app.ws.focus.unwrap();
    world.edit(0, script);
    (world, view)
}

#[test]
fn every_selection_is_replaced_in_one_undo_step_and_stays_selected() {
    let (mut world, view) = selecting("x ab y\nab ab\n", ",x/ab/");
    world.input(0, Input::command("<echo new"));
    assert_eq!(world.text_in(view), "x new y\nnew new\n");
    world.input(0, Input::command("|upper"));
    assert_eq!(world.text_in(view), "x NEW y\nNEW NEW\n");

    world.keys("Ctrl-Z Ctrl-Z");
    assert_eq!(world.text_in(view), "x ab y\nab ab\n");
    world.check_hashes();
}

#[test]
fn typing_continues_after_what_was_inserted_at_cursors() {
    for (script, expected) in [("#1", "anew!\nb\n"), (",x/$/", "anew!\nbnew!\n")] {
        let (mut world, view) = selecting("a\nb\n", script);
        world.input(0, Input::command("<echo new"));
        world.act(0, "type !");
        assert_eq!(world.text_in(view), expected);
    }
}

#[test]
fn every_selection_is_sent_in_order_even_if_a_run_fails() {
    let (mut world, view) = selecting("b a c\n", ",x/[a-c]/");
    world.input(0, Input::command(">only a"));
    let inputs = Vec::from_iter(world.piped.iter().map(|(_, input)| input));
    assert_eq!(inputs, ["b", "a", "c"]);
    assert_eq!(world.text_in(view), "b a c\n");
    assert_eq!(world.uis[0].app.ws.selections(view).len(), 3);
}

#[test]
fn one_failed_run_changes_nothing() {
    for line in [
        "|only a",
        "<partial",
        "Edit ,<partial",
        "Edit 1d\n,|partial",
    ] {
        let (mut world, view) = selecting("a b\nc\n", ",x/[ab]/");
        world.input(0, Input::command(line));
        assert_eq!(world.text_in(view), "a b\nc\n", "{line}");
        assert!(world.status(0).contains("nothing was changed"), "{line}");
    }
}

#[test]
fn output_neither_splits_nor_joins_lines() {
    for (before, address, line, after) in [
        ("a b\nc\n", "#0,#1", "<echo new", "new b\nc\n"),
        ("a b\nc\n", "#1", "<echo new", "anew b\nc\n"),
        ("a b\nc\n", "#3", "<echo new", "a bnew\nc\n"),
        ("a\nb", "2", "<echo new", "a\nnew"),
        ("a\nb\n", "1", "<printf new", "new\nb\n"),
        ("a\nb\n", "1", "<echo new", "new\nb\n"),
        ("a\nb\n", "1", "|true", "b\n"),
        ("a b\nc\n", "/ b\\n/", "|true", "a\nc\n"),
        ("a\nb\n", "0", "<echo new", "new\na\nb\n"),
        ("a\nb\n", "$", "<echo new", "a\nb\nnew\n"),
        ("a\n\nb\n", "2-#0", "<echo new", "a\nnew\nb\n"),
        ("a\nb\n", "0", "Edit ,<printf new", "new"),
    ] {
        for ending in ["\n", "\r\n"] {
            let (mut world, view) = selecting(&before.replace('\n', ending), address);
            world.input(0, Input::command(line));
            let expected = after.replace('\n', ending);
            assert_eq!(world.text_in(view), expected, "{address} {line}");
        }
    }
}

#[test]
fn the_acme_preset_takes_output_as_it_is() {
    let (mut world, view) = selecting("a b\n", "#0,#1");
    world.use_acme_preset();
    world.input(0, Input::command("<partial"));
    assert_eq!(world.text_in(view), "half\n b\n");
}
