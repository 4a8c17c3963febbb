//! Saves that meet other saves, and other people's typing.

use super::*;

impl World {
    /// Lets time pass, and then a frozen UI answer what it has been sent.
    pub(super) fn round_trip(&mut self, ui: usize, ms: u64) {
        let arrived = std::mem::take(&mut self.uis[ui].from_daemon);
        self.pass(ms / 2);
        for message in arrived {
            self.update(ui, Event::Message(message));
        }

        let sent = self.sent(ui);
        self.pass(ms / 2);
        for message in sent {
            self.tell_daemon(ui, message);
        }
        self.report_activities(ui);
        self.run();
    }
}

#[test]
fn putall_saves_every_file_in_a_few_round_trips_while_another_ui_types_in_one() {
    for (keys, typing, putall) in [("standard", "", "<F8>Putall<CR>"), ("vim", "i", ":wa<CR>")] {
        for round_trip_ms in [200, 600] {
            let mut world = World::new(80, 24);
            world.set("keys", keys);
            world.open("/t/first", "|new\n");
            world.authority.measure_round_trips();
            world.add_ui(world.uis[0].app.ws.geometry.size, Takeover::Transfer);
            world.uis[1].is_frozen = true;
            (0..10).for_each(|_| world.round_trip(1, round_trip_ms));
            for number in 0..12 {
                world.input(0, Input::command(format!("New /t/{number}")));
                (0..3).for_each(|_| world.round_trip(1, round_trip_ms));
                world.act(0, "paste new");
            }
            world.vim(0, typing);
            world.round_trip(1, round_trip_ms);

            world.vim(1, putall);
            for _ in 0..6 {
                world.act(0, "type z");
                world.round_trip(1, round_trip_ms);
            }

            let saved = world.disk.values().filter(|text| text.starts_with("ne"));
            assert_eq!(saved.count(), 13, "{keys}, {round_trip_ms} ms");
            (0..10).for_each(|_| world.round_trip(1, round_trip_ms));
            assert!(world.text_of("/t/11").unwrap().contains("zzzzzz"));
        }
    }
}

#[test]
fn a_save_that_waits_is_not_refused_because_another_ui_has_saved() {
    for is_cut in [false, true] {
        let mut world = World::new(80, 24);
        world.open("/t/f", "|a\nb\nc\n");
        world.join(80, 24, Takeover::Transfer);
        world.act(0, "key Ctrl-S");
        world.uis[0].is_frozen = true;
        world.act(0, "type x\nkey Ctrl-S");
        if is_cut {
            world.cut(0);
        }
        world.act(1, "key Ctrl-End\ntype y\nkey Ctrl-S\nwait 20000");
        assert_eq!(world.disk["/t/f"], "a\nb\nc\ny");

        world.uis[0].is_frozen = false;
        if is_cut {
            world.connect(0);
        }
        world.pass(1000);
        assert_eq!(world.disk["/t/f"], "xa\nb\nc\ny", "{}", world.status(0));
    }
}
