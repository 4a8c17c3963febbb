//! Undo and Redo when two UIs edit one file.

use apex_replica::limits::IDLE_MS;

use super::*;

/// Returns two UIs in a saved file, each with its cursor at the end of its own line.
fn two_users() -> World {
    let mut world = World::new(100, 24);
    world.disk.insert("/t/f".into(), "one\ntwo\n".into());
    world.input(0, Input::command("New /t/f".to_owned()));
    world.act(0, "type x\nkey Backspace\nkey Ctrl-S");
    world.join(100, 24, Takeover::Transfer);
    world.input(1, Input::command("New /t/f".to_owned()));
    world.act(1, "key Ctrl-Home\nkey Down\nkey End");
    world.pass(IDLE_MS);
    world.act(0, "key End");
    world
}

/// Performs each step in a UI, and compares the text after it.
#[track_caller]
fn play(world: &mut World, steps: &[(usize, &str, &str)]) {
    for (index, (ui, script, text)) in steps.iter().enumerate() {
        world.act(*ui, script);
        assert_eq!(world.text_of("/t/f").unwrap(), *text, "step {index}");
    }
    world.check_hashes();
}

fn is_modified(world: &World) -> bool {
    let state = world.authority.node().state();
    let id = state.buffer_named("/t/f").unwrap();
    state.buffer(id).unwrap().is_modified()
}

#[test]
fn one_undo_takes_back_a_run_of_typing_that_another_ui_has_split() {
    for (first, second) in [(0, 1), (1, 0)] {
        let mut world = two_users();
        for _ in 0..3 {
            world.act(first, ["type a", "type b"][first]);
            world.act(second, ["type a", "type b"][second]);
        }
        let steps = [
            (1, "key Ctrl-Z", "oneaaa\ntwo\n"),
            (0, "key Ctrl-Z", "one\ntwo\n"),
            (1, "key Ctrl-Y", "one\ntwobbb\n"),
            (0, "key Ctrl-Y", "oneaaa\ntwobbb\n"),
        ];
        play(&mut world, &steps);
    }
}

#[test]
fn undo_walks_back_and_leaves_each_cursor_in_its_own_text() {
    let steps = [
        (0, "type abc\nkey Backspace", "oneab\ntwo\n"),
        (1, "key Ctrl-Home\ntype 1", "1oneab\ntwo\n"),
        (0, "key Ctrl-End\nkey Ctrl-Z", "1oneabc\ntwo\n"),
        (0, "key Ctrl-Z", "1one\ntwo\n"),
        (0, "key Ctrl-Y", "1oneabc\ntwo\n"),
        (0, "type !", "1oneabc!\ntwo\n"),
        (1, "type 2", "12oneabc!\ntwo\n"),
        (0, "key Ctrl-Y", "12oneabc!\ntwo\n"),
    ];
    play(&mut two_users(), &steps);
}

#[test]
fn another_uis_typing_does_not_end_redo() {
    let steps = [
        (0, "type a\nkey Enter\ntype b", "onea\nb\ntwo\n"),
        (0, "key Ctrl-Z\nkey Ctrl-Z", "one\ntwo\n"),
        (1, "key Ctrl-Y", "one\ntwo\n"),
        (1, "key Ctrl-Home\ntype 1", "1one\ntwo\n"),
        (0, "key Ctrl-Y\nkey Ctrl-Y", "1onea\nb\ntwo\n"),
    ];
    play(&mut two_users(), &steps);
}

#[test]
fn an_overlap_is_reported_and_changes_nothing_until_it_is_undone() {
    let mut world = two_users();
    let steps = [
        (0, "type abc", "oneabc\ntwo\n"),
        (
            1,
            "key Ctrl-Home\nkey End\nkey Left\ntype 1",
            "oneab1c\ntwo\n",
        ),
        (0, "key Ctrl-Z", "oneab1c\ntwo\n"),
    ];
    play(&mut world, &steps);
    let message = "cannot undo: another UI has since edited the same text, at /t/f:1";
    assert!(world.status(0).contains(message), "{}", world.status(0));
    let steps = [
        (1, "key Ctrl-Z", "oneabc\ntwo\n"),
        (1, "key Ctrl-Z", "oneabc\ntwo\n"),
    ];
    play(&mut world, &steps);
    assert!(
        world
            .status(1)
            .contains("nothing to undo but other UIs' edits")
    );
    play(&mut world, &[(0, "key Ctrl-Z", "one\ntwo\n")]);
}

#[test]
fn redo_does_not_overwrite_another_uis_edit() {
    let steps = [
        (0, "key Shift-Home\ntype x", "x\ntwo\n"),
        (0, "key Ctrl-Z", "one\ntwo\n"),
        (1, "key Ctrl-Home\nkey Right\ntype 1", "o1ne\ntwo\n"),
        (0, "key Ctrl-Y", "o1ne\ntwo\n"),
    ];
    play(&mut two_users(), &steps);
}

#[test]
fn the_file_is_unmodified_once_both_have_undone_everything() {
    let mut world = two_users();
    world.act(0, "type a");
    world.act(1, "type b");
    for (ui, key, expected) in [
        (0, 'Z', true),
        (1, 'Z', false),
        (0, 'Y', true),
        (0, 'Z', false),
    ] {
        world.act(ui, &format!("key Ctrl-{key}"));
        assert_eq!(is_modified(&world), expected, "{ui} {key}");
    }
}

#[test]
fn the_last_ui_undoes_the_edits_of_one_that_has_left() {
    let mut world = two_users();
    let steps = [
        (0, "type a", "onea\ntwo\n"),
        (1, "type b", "onea\ntwob\n"),
        (0, "key Ctrl-Z", "one\ntwob\n"),
    ];
    play(&mut world, &steps);
    world.tell_daemon(1, ClientMessage::Detach);
    world.uis.pop();
    world.run();
    let steps = [
        (0, "key Ctrl-Z", "one\ntwo\n"),
        (0, "key Ctrl-Y", "one\ntwob\n"),
        (0, "key Ctrl-Y", "onea\ntwob\n"),
    ];
    play(&mut world, &steps);
}
