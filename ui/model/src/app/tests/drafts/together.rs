//! Two typists who get in each other's way.

use super::*;

/// Lets the follower and the leader type in turns, and returns what each sees in the end.
fn in_turns(room: &mut Room, follower: &str, leader: &str) -> [String; 2] {
    let mut keys = [follower, leader].map(inputs);
    while let turn @ ([Some(_), _] | [_, Some(_)]) = keys.each_mut().map(Iterator::next) {
        for (ui, input) in turn.into_iter().enumerate() {
            input.into_iter().for_each(|input| room.input(ui, input));
        }
        room.wait(100);
    }
    room.finish();
    assert_eq!(room.recovered(), None);
    [room.shown(0), room.shown(1)]
}

#[test]
fn each_keeps_their_own_text_and_cursor() {
    for (source, follower, leader, expected) in [
        ("|", "hello", "world", ["worldhello|", "world|hello"]),
        (
            "a|",
            "Enter one",
            "Enter two",
            ["a\none|\ntwo", "a\none\ntwo|"],
        ),
        (
            "|\n\n",
            "f( x ) ;",
            "Ctrl-End g[ y ]",
            ["f(x);|\n\ng[y]", "f(x);\n\ng[y]|"],
        ),
        (
            "|\n\n",
            "\" a \"",
            "Ctrl-End bcd",
            ["\"a\"|\n\nbcd", "\"a\"\n\nbcd|"],
        ),
        (
            "|\n",
            "Tab Left Right",
            "Ctrl-End bcd",
            ["\t|\nbcd", "\t\nbcd|"],
        ),
        ("|", "漢字🙂 Backspace Left é", "x", ["x漢é|字", "x|漢é字"]),
        ("a|b", "Delete x", "Enter", ["ax|\n", "ax\n|"]),
    ] {
        let mut room = Room::new(source, &[100, 100]);
        let shown = in_turns(&mut room, follower, leader).map(|it| it.replace("    ", "\t"));
        assert_eq!(shown, expected, "{source:?}");
    }
}

#[test]
fn a_character_that_both_erase_is_erased_once() {
    let mut room = Room::new("one|", &[100, 100]);
    room.press(0, "Backspace x");
    room.press(1, "Backspace");
    assert_eq!(room.finish(), "on");
    assert!(room.recovered().unwrap().contains("\non\n=======\nonx\n"));
}

#[test]
fn a_word_stays_whole_when_the_lease_moves_in_it() {
    for (count, delay_ms) in (0..8).flat_map(|count| [50, 100, 400].map(|it| (count, it))) {
        let mut room = Room::new("|", &[delay_ms, delay_ms]);
        for (index, keys) in "abcdefgh".chars().zip("stuvwxyz".chars()).enumerate() {
            room.input(0, Input::typed(keys.0));
            room.input(1, Input::typed(keys.1));
            if index == count {
                room.ask_for_lease(0);
            }
            room.wait(150);
        }
        let text = room.finish();
        let is_whole = ["abcdefghstuvwxyz", "stuvwxyzabcdefgh"].contains(&text.as_str());
        assert!(is_whole, "{count}, {delay_ms} ms: {text}");
    }
}

#[test]
fn edits_above_the_screen_do_not_scroll_it() {
    let mut room = Room::new(&format!("{}|", "line\n".repeat(40)), &[100, 100]);
    room.press(0, "ab");
    room.press(1, "Ctrl-Home Enter Enter Enter");
    let top = |room: &Room| {
        let (_, buffer, view) = room.ws(0).text(room.view).unwrap();
        buffer.text().len() - view.origin
    };
    let before = top(&room);
    for _ in 0..12 {
        room.tick();
        assert_eq!(top(&room), before);
    }
}

#[test]
fn the_arrival_of_an_edit_does_not_scroll_back_to_it() {
    let mut room = Room::new(&format!("|{}", "line\n".repeat(40)), &[100, 100]);
    room.press(0, "ab");
    crate::app::windows::scroll::scroll_rows(&mut room.world.uis[0].app.ws, room.view, 20);
    room.finish();
    assert_eq!(room.ws(0).text(room.view).unwrap().2.origin, 102);
}

#[test]
fn a_save_includes_the_keys_before_it_while_the_other_types() {
    let mut room = Room::new("|\n", &[100, 100]);
    let shown = in_turns(&mut room, "ab Ctrl-S cd", "Ctrl-End stuvwxyz");
    assert_eq!(shown, ["abcd|\nstuvwxyz", "abcd\nstuvwxyz|"]);
    assert!(room.world.disk[FILE].starts_with("ab\n"));
}

#[test]
fn undo_takes_back_a_word_that_was_typed_between_the_others_keys() {
    let mut room = Room::new("\n|", &[100, 100]);
    let shown = in_turns(&mut room, "abcdefghij Ctrl-Z", "Ctrl-Home stuvwxyzst");
    assert_eq!(shown, ["stuvwxyzst\n|", "stuvwxyzst|\n"]);
}
