//! The frames on the way from a key to a tool's result.

use super::*;

/// Presses the tool's key, and returns the effects of each of the daemon's answers.
fn answers(rig: &mut Rig) -> Vec<String> {
    let world = &mut rig.world;
    world.update(0, Event::Input(Key::parse("F12").unwrap().into()));
    for message in world.sent(0) {
        world.tell_daemon(0, message);
    }

    let screen = world.uis[0].app.grid().to_text();
    let mut all = Vec::new();
    while let Some(message) = world.uis[0].from_daemon.pop_front() {
        all.push(world.effects(Event::Message(message)));
    }

    world.update(0, Event::Due);
    assert_eq!(world.uis[0].app.grid().to_text(), screen);
    all
}

#[test]
fn a_command_leaves_before_its_frame_is_built() {
    let key = Key::parse("F12").unwrap();
    let effects = Rig::new("|").world.effects(Event::Input(key.into()));
    assert_eq!(effects, "Send Paint Pause");
}

#[test]
fn the_entry_and_the_reply_of_a_command_build_no_frame() {
    let mut rig = Rig::new("|");
    let answers = answers(&mut rig);
    assert_eq!(answers.len(), 2, "{answers:?}");
    assert!(!answers.concat().contains("Paint"), "{answers:?}");

    assert_eq!(rig.keys("x"), "|");
    assert_eq!(rig.finish(), "x|");
}
