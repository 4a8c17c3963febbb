//! Edits that were made offline, by the buffer's leader (UI 1) or by another UI.

use super::*;
use crate::spool::Recording;

const LINES: &str = "|one 1\ntwo 2\nthree 3\nfour 4\nfive 5\n";

/// The ways in which the edits of a UI that has lost its connection come back.
#[derive(Clone, Copy, Debug)]
pub(super) enum Return {
    Soon,
    AfterGrace,
    /// It is killed, and a new UI finds its spool.
    BySpool,
}

/// Each of them, for the UI that leads and for the one that does not.
pub(super) fn returns() -> impl Iterator<Item = (usize, Return)> + Clone {
    let ways = [Return::Soon, Return::AfterGrace, Return::BySpool];
    ways.into_iter().flat_map(|way| [(0, way), (1, way)])
}

impl Room {
    /// Lets the other of two UIs edit, and brings back the edits of `away`. Returns the UI that has
    /// them now.
    pub(super) fn return_after(&mut self, away: usize, keys: &str, way: Return) -> usize {
        self.press(1 - away, keys);
        self.world.run();
        self.world.pass(2000);
        let mut ui = away;
        match way {
            Return::Soon => self.world.connect(away),
            Return::AfterGrace => {
                self.world.pass(2 * GRACE_UI_MS);
                self.world.connect(away);
            }
            Return::BySpool => ui = self.inherit(&self.world.uis[away].spool.clone()),
        }
        self.world.run();
        self.world.pass(1000);
        assert!(self.world.uis[ui].model.is_settled() && self.world.uis[ui].spool.is_empty());
        ui
    }

    fn inherit(&mut self, spool: &[u8]) -> usize {
        let ui = self.world.uis.len();
        self.world.add_ui(
            Size {
                width: 60,
                height: 14,
            },
            Takeover::Transfer,
        );
        self.world.uis[ui]
            .app
            .router
            .startup
            .opening
            .inherit(&Recording::decode(spool));
        self.world.run();
        self.world.pass(1000);
        assert!(self.world.uis[ui].is_recovered);
        ui
    }

    pub(super) fn text(&self) -> String {
        self.world.text_of(FILE).unwrap()
    }

    /// Types keys that reach the daemon, although the UI never hears of that.
    pub(super) fn press_unacknowledged(&mut self, ui: usize, keys: &str) {
        self.press(ui, keys);
        for message in self.world.sent(ui) {
            self.world.tell_daemon(ui, message);
        }
    }
}

#[test]
fn a_conflict_costs_only_its_hunk_and_can_be_reapplied() {
    for (away, way) in returns() {
        let mut room = Room::new(&LINES.replace("two", "\ntwo"), &[0, 0]);
        room.world.cut(away);
        room.press(
            away,
            "End a Down Down End Left c Down Down End Backspace Down End e",
        );
        let ui = room.return_after(away, "Down Down Shift-Down Delete", way);
        assert_eq!(
            room.text(),
            "one 1a\n\nthree 3\nfour \nfive 5e\n",
            "{away} {way:?}"
        );
        let recovered = room.recovered().unwrap();
        let block = "/t/f.rs:3\n<<<<<<< current\nthree 3\n=======\ntwo c2\nthree 3\n>>>>>>>";
        assert!(recovered.contains(block), "{recovered}");
        assert!(room.world.status(ui).contains("+Recovered"));
        if ui == away {
            assert!(room.shown(ui).ends_with("five 5e|\n"), "{away} {way:?}");
        }
        room.select(ui, Span::at(0));
        room.press(ui, "Ctrl-Z");
        room.world.run();
        room.world.act(ui, "key F8\ntype Reapply\\n");
        assert!(
            room.world.status(ui).contains("again to take your side"),
            "{}",
            room.world.status(ui)
        );
        room.world.act(ui, "key F8\ntype Reapply\\n");
        assert_eq!(
            room.text(),
            "one 1a\n\ntwo c2\nthree 3\nfour \nfive 5\n",
            "{away} {way:?}"
        );
    }
}

#[test]
fn a_move_that_conflicts_is_left_out_and_reapplied_whole() {
    for (away, way) in returns() {
        let mut room = Room::new(LINES, &[0, 0]);
        room.world.cut(away);
        room.press(away, "Shift-Down Delete Ctrl-End");
        room.input(away, Input::Edit(Edit::Insert("one 1\n".into())));
        let ui = room.return_after(away, "x Down Down End y", way);
        assert_eq!(room.text(), "xone 1\ntwo 2\nthree 3y\nfour 4\nfive 5\n");

        for _ in 0..2 {
            room.world.act(ui, "key F8\ntype Reapply\\n");
        }
        assert_eq!(room.text(), "two 2\nthree 3y\nfour 4\nfive 5\none 1\n");
    }
}

#[test]
fn two_insertions_at_one_place_conflict_although_an_earlier_key_was_under_way() {
    for (away, way) in returns() {
        for has_arrived in [true, false] {
            let mut room = Room::new(LINES, &[0, 0]);
            if has_arrived {
                room.press_unacknowledged(away, "x");
            } else {
                room.press(away, "x");
                room.world.sent(away);
            }
            room.world.cut(away);
            room.press(away, "Down Down End Space 8080");
            room.return_after(away, "Down Down End Space 9090", way);

            let expected = "xone 1\ntwo 2\nthree 3 9090\nfour 4\nfive 5\n";
            assert_eq!(room.text(), expected, "{away} {way:?} {has_arrived}");
            assert!(room.recovered().unwrap().contains("three 3 8080"));
        }
    }
}

#[test]
fn a_paste_that_is_larger_than_a_frame_is_merged_or_recovered_whole() {
    let line = "é".repeat(500) + "\n";
    let pasted = line.repeat(9000);
    let typed = format!("obefore{pasted}afterne 1\n");
    for ((away, way), conflicts) in returns().zip([true, false, false, true, false, false]) {
        let mut room = Room::new(LINES, &[0, 0]);
        room.world.cut(away);
        room.press(away, "Right before");
        room.input(away, Input::Edit(Edit::Insert(pasted.clone())));
        room.press(away, "after");
        room.return_after(
            away,
            if conflicts {
                "Shift-Down Delete"
            } else {
                "Down Down x"
            },
            way,
        );
        assert_eq!(
            room.recovered().map(|it| it.contains(&typed)),
            conflicts.then_some(true)
        );
        assert_eq!(
            room.text().starts_with(&format!("{typed}two 2\nxthree")),
            !conflicts,
            "{away} {way:?}"
        );
    }
}

#[test]
fn keys_that_arrived_before_the_link_died_are_not_applied_again() {
    let filler: Vec<_> = (0..900).map(|it| format!("line {it}\n")).collect();
    let (head, tail) = filler.split_at(450);
    let [head, tail] = [head.concat(), tail.concat()];
    for (away, way) in returns() {
        let mut room = Room::new(&format!("{head}|\n{tail}"), &[0, 0]);
        room.press_unacknowledged(away, "aaa");
        room.press(away, "aa");
        room.world.sent(away);
        room.world.cut(away);
        room.return_after(away, "Ctrl-Home x Ctrl-End y", way);
        assert_eq!(
            room.text().replace(&head, "<").replace(&tail, ">"),
            "x<aaaaa\n>y",
            "{away} {way:?}"
        );
        assert_eq!(room.recovered(), None);
    }
}

#[test]
fn a_change_to_crlf_is_not_split() {
    for (away, way) in returns() {
        let mut room = Room::new(LINES, &[0, 0]);
        room.world.cut(away);
        room.press(away, "End a Down Down End Delete");
        let state = room.world.authority.node().state();
        let buffer = state.buffer_named(FILE).unwrap();
        let base = state.buffer(buffer).unwrap().version();
        let splices = [5, 11, 19, 26, 33]
            .map(|q| Splice::new(Span::at(q), "\r"))
            .into();
        room.world.propose(vec![Change::Edit {
            buffer,
            base,
            splices,
        }]);
        room.world.pass(GRACE_UI_MS / 2);
        room.return_after(away, "x Space", way);
        let expected = "x one 1a\r\ntwo 2\r\nthree 3four 4\r\nfive 5\r\n";
        assert_eq!(room.text(), expected, "{away} {way:?}");
        assert_eq!(room.recovered(), None);
    }
}

#[test]
fn a_spool_that_is_restored_twice_changes_the_file_once() {
    let mut room = Room::new(LINES, &[0, 0]);
    room.world.cut(1);
    room.press(1, "Delete Down End Enter new");
    room.world.run();
    for _ in 0..2 {
        room.inherit(&room.world.uis[1].spool.clone());
        assert!(room.text().starts_with("ne 1\ntwo 2\nnew\nthree"));
    }
    assert_eq!(room.recovered(), None);
}

#[test]
fn the_first_keys_wait_for_a_spool_however_slow_the_daemon_is() {
    let mut room = Room::new(LINES, &[0, 0]);
    room.world.cut(1);
    room.press(1, "old");
    room.world.run();

    let world = &mut room.world;
    let mut opening = Opening::default();
    opening.inherit(&Recording::decode(&world.uis[1].spool));
    let size = Size {
        width: 60,
        height: 14,
    };
    world.add_ui_with(opening, size, Takeover::Transfer);
    while !world.uis[2].app.ws.session.client.is_inheriting() {
        match world.uis[2].from_daemon.pop_front() {
            Some(message) => world.update(2, Event::Message(message)),
            None => {
                for message in world.sent(2) {
                    world.tell_daemon(2, message);
                }
                world.report_activities(2);
                world.uis[2].is_frozen = true;
                world.pass(100);
            }
        }
    }

    world.uis[2].is_frozen = true;
    room.press(2, "new");
    for _ in 0..10 {
        room.world.pass(1000);
    }
    assert!(!room.world.uis[2].app.router.startup.is_finished());

    room.world.uis[2].is_frozen = false;
    room.world.run();
    room.world.pass(1000);
    assert!(room.text().starts_with("oldnewone 1\n"), "{}", room.text());
    assert_eq!(room.recovered(), None);
}

#[test]
fn a_spool_of_version_3_is_merged() {
    let mut room = Room::new(&LINES.replace("five", "FIVE"), &[0, 0]);
    room.inherit(include_bytes!("../../../../../../tests/data/spool-3.bin"));
    assert_eq!(room.text(), "éone 1\ntwo \nthree 3\nnew\nfour 4\nFIVE 5\n");
}

#[test]
fn a_damaged_frame_costs_its_keys_and_misplaces_no_others() {
    let mut room = Room::new(LINES, &[0, 0]);
    room.world.cut(1);
    for key in ["X", "Y", "Z"] {
        room.press(1, key);
        room.world.run();
    }
    let spool = &room.world.uis[1].spool;
    let mut frames: Vec<_> = spool.split_inclusive(|it| *it == 0).collect();
    frames[1] = b"damage\0";
    let spool = frames.concat();
    assert!(Recording::decode(&spool).is_damaged());
    room.inherit(&spool);
    assert!(room.text().starts_with("Xone"));
    assert!(room.recovered().unwrap().ends_with(":\nZ\n"));
}

#[test]
fn undo_keeps_the_text_of_a_ui_whose_attachment_has_expired() {
    let mut room = Room::new(LINES, &[0, 0]);
    for (ui, keys) in [(0, "a"), (1, "Down End b")] {
        room.press(ui, keys);
        room.finish();
    }
    for _ in 0..2 {
        room.world.cut(1);
        room.return_after(1, "", Return::AfterGrace);
    }
    for (ui, start) in [(0, "one 1\ntwo 2b\n"), (1, "one 1\ntwo 2\n")] {
        room.press(ui, "Ctrl-Z");
        assert!(room.finish().starts_with(start), "{ui}");
    }
}

#[test]
fn going_to_a_line_and_completing_work_offline_and_the_cursor_comes_back() {
    for (away, way) in returns() {
        let mut room = Room::new(LINES, &[0, 0]);
        room.world.cut(away);
        room.press(away, "x Ctrl-G 4 Enter End Space thr Ctrl-N Enter");
        let ui = room.return_after(away, "Right", way);
        let expected = "xone 1\ntwo 2\nthree 3\nfour 4 three|\nfive 5\n";
        assert_eq!(room.world.shown(ui, room.view), expected, "{away} {way:?}");
    }
}

#[test]
fn a_completion_survives_the_typing_of_another_ui() {
    for (own, other) in [(0, 1), (1, 0)] {
        let mut room = Room::new(LINES, &[0, 0]);
        for keys in ["Ctrl-End th", "r", "Ctrl-N", "Enter"] {
            room.press(own, keys);
            room.press(other, "z");
            room.world.run();
        }
        let expected = format!("zzzz{}three|", &LINES[1..]);
        assert_eq!(room.world.shown(own, room.view), expected, "{own}");
    }
}
