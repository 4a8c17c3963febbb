//! Warnings about saves that have not happened and files that no longer exist.

use super::*;

fn with_file(is_remote: bool) -> World {
    let mut world = World::new(120, 24);
    world.uis[0].app.router.commands.is_remote = is_remote;
    world.open("/t/other", "|");
    world.act(0, "key Ctrl-S");
    world.open("/t/f", "only copy|");
    world.act(0, "key Ctrl-S");
    world
}

#[test]
fn closing_the_last_copy_of_a_deleted_file_asks() {
    for (is_remote, command) in [
        (false, "Del"),
        (true, "Del"),
        (false, "Delcol"),
        (false, "Edit D"),
    ] {
        let mut world = with_file(is_remote);
        world.disk.remove("/t/f");
        world.input(0, Input::command(command));
        assert_eq!(world.status(0), "/t/f was deleted on disk");
        assert_eq!(world.text_of("/t/f").as_deref(), Some("only copy"));
        world.choose(2);
        assert_eq!(world.text_of("/t/f"), None);
    }
}

#[test]
fn a_file_that_exists_or_has_another_window_closes_at_once() {
    let mut world = with_file(false);
    world.disk.remove("/t/f");
    world.act(0, "key Alt-2\nkey Alt-D");
    assert_eq!(world.status(0), "");
    world.act(0, "key Ctrl-S\nkey Alt-D");
    assert_eq!(world.disk["/t/f"], "only copy");
    assert_eq!(world.text_of("/t/f"), None);
}

#[test]
fn a_key_behind_del_waits_for_the_check_of_the_file() {
    let mut world = with_file(true);
    for action in [Input::command("Del"), Input::typed('x')] {
        world.update(0, Event::Input(action));
    }
    world.run();
    assert_eq!(world.text_of("/t/f"), None);
    assert_eq!(world.text_of("/t/other").as_deref(), Some("x"));
}

#[test]
fn saves_are_reported_after_two_seconds_without_an_answer() {
    for (command, expected) in [("Put", "f"), ("Putall", "2 files")] {
        let mut world = World::new(120, 24);
        world.open("/t/g", "one|");
        let view = ViewId::Body(world.open("/t/f", "two|"));
        let start = world.now;
        let app = &mut world.uis[0].app;
        app.run(view, command);
        app.update(start, Event::Due);
        for seconds in [2, 3] {
            let due = app.deadline().unwrap();
            assert_eq!(due, start.after(seconds * 1000));
            app.update(due, Event::Due);
            let text = format!("not saved yet: {expected}; waiting {seconds} s for apexd");
            assert_eq!(app.status().text, text);
        }
        world.pass(3000);
        assert_eq!(world.disk["/t/f"], "two");
        assert!(!world.status(0).contains("not saved"));
        assert_eq!(world.uis[0].app.deadline(), None);
    }
}

#[test]
fn putall_leaves_no_message_about_saving() {
    let mut world = with_file(false);
    world.act(0, "type !");
    world.input(0, Input::command("Putall"));
    assert_eq!(world.disk["/t/f"], "only copy!");
    assert_eq!(world.status(0), "");
}

#[test]
fn a_binding_stops_at_a_command_that_fails_later() {
    for (is_stale, expected) in [(false, "only copy!\nx"), (true, "only copy!x")] {
        let mut world = with_file(true);
        let keys = "[actions]\nF10 = ['save', 'newline']";
        world.event(0, Event::Keys(keys.into()));
        if is_stale {
            world.disk.insert("/t/f".into(), "other".into());
        }
        for input in [Input::typed('!'), key("F10"), Input::typed('x')] {
            world.update(0, Event::Input(input));
        }
        world.run();
        assert_eq!(world.text_of("/t/f").as_deref(), Some(expected));
    }
}

#[test]
fn only_the_users_own_failure_makes_exiting_fail() {
    for is_stale in [false, true] {
        let mut world = with_file(false);
        world.act(0, "type !");
        if is_stale {
            world.disk.insert("/t/f".into(), "other".into());
        }
        world.update(0, Event::Input(key("Ctrl-S")));
        world.update(0, Event::Quit);
        world.update(0, Event::Failed("cannot open the link".into()));
        world.run();
        let farewell = world.uis[0].left.as_deref().unwrap();
        assert!(!farewell.contains("link"), "{farewell}");
        assert_eq!(farewell.contains("/t/f"), is_stale, "{farewell}");
    }
}
