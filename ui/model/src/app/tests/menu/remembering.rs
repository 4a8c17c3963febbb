//! The places, names and sizes that outlast a window or a UI.

use super::*;

const LONG: &str = "/t/long";

fn lines(count: usize) -> String {
    String::from_iter((1..=count).map(|number| format!("line {number}\n")))
}

/// Opens a long file, goes into line 200, and closes it.
fn after_reading(is_acme: bool) -> World {
    let mut world = project(80, 24, &["a"]);
    if is_acme {
        world.use_acme_preset();
    }
    world.disk.insert(LONG.into(), lines(300));
    world.input(0, Input::command("New /t/long:200:3"));
    world.keys("Alt-D");
    assert_eq!(world.text_of(LONG), None);
    world
}

#[test]
fn a_file_reopens_at_its_cursor_unless_an_address_or_the_preset_says_otherwise() {
    for (is_acme, line_count, command, typed_into) in [
        (false, 300, "New /t/long", "li@ne 200\n"),
        (false, 300, "New /t/long:7:1", "@line 7\n"),
        (false, 2, "New /t/long", "line 2\n@"),
        (true, 300, "New /t/long", "@line 1\n"),
    ] {
        let mut world = after_reading(is_acme);
        world.disk.insert(LONG.into(), lines(line_count));
        world.input(0, Input::command(command));
        world.act(0, "type @");
        assert!(
            world.text_of(LONG).unwrap().contains(typed_into),
            "{command}"
        );
    }
}

#[test]
fn a_file_reopens_with_its_folds_unless_it_has_changed() {
    for (line_count, is_folded) in [(300, true), (301, false)] {
        let mut world = project(80, 24, &["a"]);
        world.disk.insert(LONG.into(), lines(300));
        world.input(0, Input::command("New /t/long"));
        let ws = &mut world.uis[0].app.ws;
        let view = ws.command_view();
        let fold = crate::layout::folds::Fold::of_lines(ws.buffer(view).unwrap().text(), [2, 9]);
        ws.close_folds(view, vec![fold]);
        world.keys("Right Alt-D");

        world.disk.insert(LONG.into(), lines(line_count));
        world.input(0, Input::command("New /t/long"));
        assert_eq!(world.screen_has("line 3  … 7 lines"), is_folded);
    }
}

#[test]
fn recent_files_follow_a_rename() {
    let mut world = project(80, 24, &["old", "other"]);
    let buffer = world
        .authority
        .node()
        .state()
        .buffer_named("/t/old")
        .unwrap();
    let name = "/t/new".into();
    let node = world.uis[0].app.ws.node_mut();
    let op = BufferOp::Name { name, group: None };
    node.append_buffer(buffer, op).unwrap();

    world.keys("Right Ctrl-K o");
    assert!(world.screen_has("│ new") && !world.screen_has("old"));
}

#[test]
fn the_projects_listing_has_a_tab_only_while_it_can_be_seen() {
    let mut world = project(80, 24, &["a"]);
    home::set(&mut world.uis[0].app.ws, "/t", "/t");
    world.keys("Right");
    assert_eq!(screen(&world, 0)[0], " t  a");
    world.keys("Alt-D");
    assert_eq!(screen(&world, 0)[0], " t");
    world.keys("x");
    assert_eq!(screen(&world, 0)[0], " t  t/");
}
