//! Saves that wait for the connection.

use apex_replica::limits::GRACE_UI_MS;

use super::*;

const FILE: &str = "/t/f";

/// Returns two UIs on a saved file, which the first one holds.
fn shared(keys: &str) -> World {
    let mut world = World::new(80, 24);
    world.open(FILE, "|a\r\nb\r\nc\r\n");
    world.join(80, 24, Takeover::Transfer);
    world.act(0, "key Ctrl-S");
    world.set("keys", keys);
    world
}

#[test]
fn a_save_follows_the_offline_edits_after_any_absence() {
    for (keys, typed) in [
        ("standard", "é<C-s>"),
        ("vim", "ié<Esc>:w<CR>"),
        ("vim", "ié<Esc>:wq<CR>"),
        ("vim", "ié<Esc>:wa<CR>"),
    ] {
        for ui in 0..2 {
            for absence in ["short", "long", "restart", "overtaken"] {
                let case = format!("{typed} in UI {ui}, {absence}");
                let mut world = shared(keys);
                let checkpoint = world.checkpoint();
                world.cut(ui);
                world.vim(ui, typed);
                assert!(world.status(ui).contains("after reconnecting"), "{case}");
                let mut expected = "éa\r\nb\r\nc\r\n";
                match absence {
                    "long" => world.pass(2 * GRACE_UI_MS),
                    "restart" => world.restart(checkpoint),
                    "overtaken" => {
                        world.edit(1 - ui, "3d");
                        world.pass(1000);
                        expected = "éa\r\nb\r\n";
                    }
                    _ => {}
                }
                world.connect(ui);
                world.pass(1000);
                assert_eq!(world.disk[FILE], expected, "{case}: {}", world.status(ui));
                assert_eq!(world.status(ui), "reconnected and saved /t/f", "{case}");
            }
        }
    }
}

#[test]
fn a_file_that_has_changed_is_not_saved_even_if_it_was_reloaded() {
    let changed = "a\r\nb\r\nnew\r\n";
    for (on_disk, is_reloaded) in [("other", false), (changed, true)] {
        let mut world = shared("standard");
        world.cut(0);
        world.act(0, "type x\nkey Ctrl-S");
        world.pass(2 * GRACE_UI_MS);
        world.disk.insert(FILE.into(), on_disk.into());
        if is_reloaded {
            world.reload(on_disk);
        }
        world.connect(0);
        assert_eq!(world.disk[FILE], on_disk);
        assert!(world.text_of(FILE).unwrap().starts_with("xa"));
        let errors = world.text_of("/t/+Errors").unwrap();
        assert!(errors.contains("changed on disk"), "{errors}");
    }
}

#[test]
fn a_save_on_a_silent_link_is_carried_out_too() {
    for ui in 0..2 {
        let mut world = shared("standard");
        world.uis[ui].is_frozen = true;
        world.act(ui, "type x\nkey Ctrl-S");
        world.cut(ui);
        assert!(world.status(ui).contains("will save after reconnecting"));
        world.act(ui, "type y");
        assert!(world.uis[ui].app.grid().to_text().contains("xya"));
        world.uis[ui].is_frozen = false;
        world.connect(ui);
        assert_eq!(world.disk[FILE], "xya\r\nb\r\nc\r\n");
    }
}

#[test]
fn exit_warns_before_it_drops_a_save() {
    for ui in 0..2 {
        let mut world = shared("standard");
        world.cut(ui);
        world.act(ui, "type x\nkey Ctrl-S\nkey Ctrl-Q");
        assert!(
            world
                .status(ui)
                .contains("exiting cancels the save of /t/f")
        );
        world.act(ui, "key Ctrl-Q");
        let message = world.uis[ui].left.as_ref().unwrap();
        assert!(message.contains("/t/f: not saved"), "{message}");
    }
}

#[test]
fn a_save_that_a_killed_daemon_had_not_journaled_is_not_taken_for_a_change_on_disk() {
    let saved = |world: &World| {
        let state = world.authority.node().state();
        let buffer = state.buffer(state.buffer_named(FILE).unwrap());
        buffer.unwrap().saved().cloned()
    };
    let mut world = shared("standard");
    world.checkpoint();
    // UIs keep their entries once they have seen that there is a journal.
    world.set("wrap", "off");
    let checkpoint = world.checkpoint();
    for input in [Input::typed('x'), key("Ctrl-S"), Input::typed('y')] {
        world.update(0, Event::Input(input));
        for message in world.sent(0) {
            world.tell_daemon(0, message);
        }
        while let Some(message) = world.uis[0].from_daemon.pop_front() {
            world.update(0, Event::Message(message));
        }
    }
    (0..2).for_each(|ui| world.lose_connection(ui));
    let before = saved(&world);
    world.replace_daemon(checkpoint);
    assert_ne!(saved(&world), before);
    world.connect(0);
    assert_eq!(saved(&world), before);
    assert_eq!(world.text_of(FILE).unwrap(), "xya\r\nb\r\nc\r\n");
}
