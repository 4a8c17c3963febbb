//! Keys and clicks that people bring from other editors.

mod docs;

use super::*;

const FILE: &str = "/t/f.rs";
const SOURCE: &str = "zero\n    one «Two» three\nfour\n";

/// Returns a file with a selection, and with something to undo, to redo and to paste.
fn prepared() -> (World, ViewId) {
    let mut world = World::new(80, 24);
    let view = ViewId::Body(world.open(FILE, SOURCE));
    world.keys("x Ctrl-Z");
    world.event(0, Event::Clipboard("pasted".into()));
    assert_eq!(world.shown(0, view), SOURCE);
    (world, view)
}

#[test]
fn an_unknown_key_does_nothing_and_says_so() {
    for preset in ["standard", "acme"] {
        for name in ["Ctrl-Shift-W", "Ctrl-Shift-Y", "Ctrl-Alt-X", "Ctrl-F11"] {
            let (mut world, view) = prepared();
            world.set("preset", preset);
            world.keys(name);
            assert_eq!(world.shown(0, view), SOURCE);
            assert_eq!(world.status(0), format!("{name} is not bound"));
        }
    }
}

#[test]
fn a_line_feed_from_a_terminal_still_breaks_the_line() {
    let mut world = World::new(80, 24);
    world.open(FILE, "a|b");
    let mut line_feed = Key::parse("Ctrl-J").unwrap();
    line_feed.is_control_character = true;
    world.input(0, line_feed.into());
    assert_eq!(world.text_of(FILE).unwrap(), "a\nb");
}

#[test]
fn alt_click_adds_a_cursor() {
    let mut world = World::new(80, 24);
    world.open(FILE, "|one\ntwo two\n");
    let (x, y) = world.find(0, "two");
    let mut buttons = crate::input::Buttons::new();
    for kind in [MouseKind::Down(Button::First), MouseKind::Up(Button::First)] {
        let report = MouseReport {
            x,
            y,
            kind: Some(kind),
            alt: true,
            ..MouseReport::default()
        };
        world.event(0, Event::Mouse(report, buttons.interpret(report)));
    }
    world.keys("x");
    assert_eq!(world.text_of(FILE).unwrap(), "xone\nxtwo two\n");
}
