//! A paste inserts what the desktop clipboard holds now, or nothing.

use super::*;

const PASTES: [&str; 3] = [
    "key Ctrl-V",
    "key F8\ntype Paste\\n",
    "key F8\ntype Send\\n",
];

/// Returns a UI that reads the clipboard, and an empty file from which it has cut `old`.
fn after_a_cut(has_program: bool) -> (World, ViewId) {
    let mut world = World::new(120, 24);
    let view = ViewId::Body(world.open("/t/f", "«old»"));
    world.set("clipboard.ask", "yes");
    world.event(0, Event::ClipboardProgram(has_program));
    world.act(0, "key Ctrl-X");
    (world, view)
}

fn answer(world: &mut World, text: &str) {
    world.event(0, Event::Clipboard(text.into()));
}

#[test]
fn a_paste_asks_once_and_waits_for_permission() {
    for has_program in [true, false] {
        for (paste, after) in PASTES.into_iter().zip(["new|", "new|", "new\n|"]) {
            let (mut world, view) = after_a_cut(has_program);
            answer(&mut world, "old");
            world.uis[0].asked_count = 0;
            world.act(0, paste);
            world.act(0, "leave\nwait 4000\nreturn");
            assert_eq!(
                world.status(0),
                "keys wait for the clipboard; Shift-F2 cancels"
            );
            answer(&mut world, "new");
            assert_eq!(world.shown(0, view), after);
            assert_eq!(world.uis[0].asked_count, 1);
        }
    }
}

#[test]
fn a_clipboard_without_text_pastes_nothing() {
    for paste in PASTES {
        let (mut world, view) = after_a_cut(true);
        world.act(0, paste);
        world.act(0, "type !");
        answer(&mut world, "");
        assert_eq!(world.shown(0, view), "!|");
        assert!(world.status(0).starts_with("nothing was pasted"));
    }
}

#[test]
fn a_cancelled_paste_ignores_a_late_answer() {
    for paste in PASTES {
        let (mut world, view) = after_a_cut(true);
        world.act(0, paste);
        world.act(0, "wait 1000\nkey Shift-F2\ntype !");
        answer(&mut world, "late");
        assert_eq!(world.shown(0, view), "!|");
    }
}

#[test]
fn a_paste_chord_ends_although_it_has_waited() {
    let (mut world, view) = after_a_cut(true);
    world.use_acme_preset();
    world.act(0, "type here");
    world.mouse(0, MouseKind::Down(Button::First), "here");
    world.mouse(0, MouseKind::Down(Button::Third), "here");
    world.pass(1000);
    world.mouse(0, MouseKind::Up(Button::First), "here");
    answer(&mut world, "new");
    assert_eq!(world.shown(0, view), "«new»here");
    assert!(world.uis[0].app.router.pointer.is_idle());
}

#[test]
fn a_silent_terminal_pastes_nothing_and_is_not_asked_again() {
    let (mut world, view) = after_a_cut(false);
    world.act(0, "key Ctrl-V\ntype !\nwait 2000");
    assert_eq!(world.shown(0, view), "!|");
    assert!(world.status(0).contains("the terminal did not answer"));
    world.act(0, "key Shift-Left\nkey Ctrl-C\nkey End\nkey Ctrl-V");
    assert_eq!(world.shown(0, view), "!!|");
}

#[test]
fn a_cut_survives_a_clipboard_program_that_fails() {
    let (mut world, view) = after_a_cut(true);
    world.act(0, "key Ctrl-V");
    world.event(0, Event::ClipboardProgram(false));
    answer(&mut world, "");
    assert_eq!(world.shown(0, view), "old|");
}

#[test]
fn a_second_button_during_a_selection_changes_nothing() {
    for button in ["2", "3"] {
        let mut world = World::new(80, 24);
        let view = ViewId::Body(world.open("/t/f", "«x» one two"));
        world.act(
            0,
            &format!("key Ctrl-C\npress1 one\ndrag two\npress{button} two"),
        );
        assert_eq!(world.shown(0, view), "x «one »two");
    }
}

#[test]
fn only_acmes_cut_reaches_another_window_and_only_its_paste_selects() {
    for (is_acme, other_after, own_after) in [(false, "ab", "a|"), (true, "b", "«a»")] {
        let mut world = World::new(80, 24);
        if is_acme {
            world.use_acme_preset();
        }
        let other = ViewId::Body(world.open("/t/f", "|ab"));
        world.keys("Shift-Right Ctrl-C");
        let own = ViewId::Body(world.open("/t/g", "|"));
        world.uis[0].app.ws.selected = Some(other);
        world.input(0, Input::command("Cut"));
        world.input(0, Input::command("Paste"));
        assert_eq!(world.text_in(other), other_after);
        assert_eq!(world.shown(0, own), own_after);
    }
}
