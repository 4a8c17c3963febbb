//! UIs that start at about the same time.

use super::*;

fn start_on(world: &mut World, path: &str) {
    let file = FileArgument {
        path: path.into(),
        address: String::new(),
    };
    let opening = Opening {
        files: vec![file],
        directory: Some("/".into()),
        ..Opening::default()
    };
    let size = world.uis[0].app.ws.geometry.size;
    world.add_ui_with(opening, size, Takeover::Transfer);
}

/// Starts a slow UI on `/t/a`, and some round trips later a fast one. Both type at once.
fn start_two(keys: &str, second_file: &str, round_trip_ms: u64, head_start: usize) -> World {
    let mut world = World::new(80, 24);
    world.set("keys", keys);
    world.event(0, Event::Quit);
    world.authority.measure_round_trips();
    for path in ["/t/a", "/t/b"] {
        world.disk.insert(path.into(), "\n".into());
    }

    start_on(&mut world, "/t/a");
    world.uis[1].is_frozen = true;
    (0..head_start).for_each(|_| world.round_trip(1, round_trip_ms));
    // Its answers are still on their way when the second UI arrives.
    for message in std::mem::take(&mut world.uis[1].from_daemon) {
        world.update(1, Event::Message(message));
    }

    start_on(&mut world, second_file);
    world.run();
    world.vim(1, "islow");
    world.vim(2, "ifast");
    (0..20).for_each(|_| world.round_trip(1, round_trip_ms));
    world.vim(1, "S");
    world.vim(2, "F");
    (0..10).for_each(|_| world.round_trip(1, round_trip_ms));
    world
}

#[test]
fn each_ui_types_into_the_file_that_it_was_started_with() {
    for (keys, file) in [("standard", "/t/a"), ("standard", "/t/b"), ("vim", "/t/b")] {
        for round_trip_ms in [200, 2000] {
            for head_start in 0..4 {
                let world = start_two(keys, file, round_trip_ms, head_start);

                let case = format!("{keys}, {file}, {round_trip_ms} ms, {head_start}");
                assert!(world.text_of("/t/a").unwrap().contains("slowS"), "{case}");
                assert!(world.text_of(file).unwrap().contains("fastF"), "{case}");
                assert_eq!(world.text_of("/t/+Recovered"), None, "{case}");
            }
        }
    }
}

#[test]
fn keys_are_recovered_if_another_ui_closes_the_file_during_start_up() {
    let mut world = World::new(80, 24);
    world.open("/t/f", "|");
    world.disk.insert("/t/a".into(), "one\ntwo\n".into());
    world.is_slow = true;
    start_on(&mut world, "/t/a");
    world.uis[1].app.router.startup.opening.files[0].address = "2".into();
    world.act(1, "type words");

    world.uis[1].is_frozen = true;
    world.input(0, Input::command("New /t/a"));
    world.pass(2000);
    world.read_on();
    world.input(0, Input::command("Del"));
    world.uis[1].is_frozen = false;
    world.pass(2000);

    assert_eq!(world.text_of("/t/f").unwrap(), "");
    assert!(world.text_of("/t/+Recovered").unwrap().contains("words"));
}

#[test]
fn the_lead_settles_and_keys_are_kept_if_another_ui_closes_the_file_while_it_loads() {
    let mut world = World::new(80, 24);
    world.open("/t/f", "|");
    world.disk.insert("/t/a".into(), "one\ntwo\n".into());
    world.is_slow = true;
    start_on(&mut world, "/t/a");
    world.uis[1].app.router.startup.opening.files[0].address = "2".into();
    world.act(1, "type words");

    world.input(0, Input::command("New /t/a"));
    world.pass(2000);
    world.input(0, Input::command("Del"));
    world.pass(2000);
    world.read_on();
    world.pass(2000);

    assert_eq!(world.text_of("/t/f").unwrap(), "");
    let kept = ["/t/a", "/t/+Recovered"].map(|name| world.text_of(name).unwrap_or_default());
    assert_eq!(kept.concat().matches("words").count(), 1, "{kept:?}");
}
