//! The text field, in each overlay that has one.

use super::random::{Dice, check_seeds};
use super::*;
use crate::browser::parts::{Field, Part};
use crate::input::control::Gesture;

const SOURCE: &str = "«alpha» beta\ngamma\n";
const TEXT: &str = "alpha beta\ngamma\n";
/// Search, both fields of replace, the command line, a picker and a prompt.
const OPENERS: [&str; 6] = [
    "Ctrl-F",
    "Ctrl-R",
    "Ctrl-R Tab",
    "F8",
    "Alt-W",
    "Ctrl-Shift-S",
];

fn opened(opener: &str, typed: &str) -> World {
    let mut world = World::new(80, 24);
    world.open("/t/f", SOURCE);
    world.keys(opener);
    world.act(0, &format!("key Backspace\ntype {typed}"));
    world
}

fn fields(world: &mut World) -> Vec<Field> {
    let of_dialog = |part| match part {
        Part::Dialog(dialog) => Some(dialog.fields),
        _ => None,
    };
    world.parts(0).into_iter().find_map(of_dialog).unwrap()
}

/// Returns the text of the field that has the keyboard, with its cursor or selection.
fn active(world: &mut World) -> String {
    world.use_page(0);
    let mut all = fields(world).into_iter();
    let mut field = all.find(|field| field.is_active).unwrap();
    field.selection.sort_unstable();

    let [start, end] = field.selection;
    let mut chars = Vec::from_iter(field.text.chars());
    if start == end {
        chars.insert(start, '|');
    } else {
        chars.insert(end, '»');
        chars.insert(start, '«');
    }
    chars.into_iter().collect()
}

#[test]
fn every_field_selects_moves_by_words_copies_and_undoes() {
    for [keys, expected] in [
        ["Shift-Home", "«één two»"],
        ["Shift-Home x", "x|"],
        ["Ctrl-Shift-Left", "één «two»"],
        ["Ctrl-Shift-Left Left", "één |two"],
        ["Home Ctrl-Right Shift-End Delete", "één|"],
        ["Home Ctrl-Delete", "| two"],
        ["Ctrl-Backspace", "één |"],
        ["Ctrl-A Ctrl-C End Ctrl-V", "één twoéén two|"],
        ["Ctrl-Shift-Left Ctrl-X Home Shift-Insert", "two|één "],
        ["Ctrl-C Ctrl-X", "één two|"],
        ["Ctrl-Z", "|"],
        ["Ctrl-A x y Ctrl-Z", "«één two»"],
        ["Ctrl-U Ctrl-Z Ctrl-Z Ctrl-Shift-Z", "één two|"],
        ["Ctrl-Z x Ctrl-Y", "x|"],
        ["Ctrl-Shift-Left Alt-H u", "één «TWO»"],
        ["Space ( \"", "één two (\"|"],
        ["Ctrl-Enter Alt-Y Ctrl-/ Shift-Up", "één two|"],
    ] {
        for opener in OPENERS {
            let mut world = opened(opener, "één two");
            world.keys(keys);
            assert_eq!(active(&mut world), expected, "{opener} {keys}");
            assert_eq!(world.text_of("/t/f").unwrap(), TEXT);
        }
    }
}

#[test]
fn the_mouse_places_the_cursor_and_selects() {
    for [script, expected] in [
        ["b1 wo", "日本 t|wo three"],
        ["b1 two .. three", "日本 «two »three"],
        ["b1 three .. two", "日本 «two »three"],
        ["b1 wo\nb1 wo", "日本 «two» three"],
        ["b1 wo\nb1 wo\nb1 wo", "«日本 two three»"],
        ["wheel 1 @10,15", "日本 two three|"],
    ] {
        for opener in OPENERS {
            let mut world = opened(opener, "日本 two three");
            world.act(0, script);
            assert_eq!(active(&mut world), expected, "{opener} {script}");
        }
    }
}

#[test]
fn tab_and_a_click_move_between_the_fields_of_replace() {
    for [script, expected] in [
        ["key Tab", "«old»"],
        ["key Shift-Tab\nkey Tab", "«new»"],
        ["b1 ld", "o|ld"],
        ["b1 ld\nb1 ew", "n|ew"],
        ["b1 Replace", "new|"],
    ] {
        let mut world = opened("Ctrl-R", "old\\tnew");
        world.act(0, script);
        assert_eq!(active(&mut world), expected, "{script}");
    }

    let mut world = opened("Ctrl-R", "😀ld\\tnew");
    world.use_page(0);
    let query = fields(&mut world).remove(0).control;
    world.gesture(&query, Gesture::Select(2, 1));
    assert_eq!(active(&mut world), "😀«l»d");
}

#[test]
fn a_field_says_what_it_has_not_done() {
    let too_long = format!("paste {}", "x".repeat(9000));
    for [script, message, expected] in [
        ["key F5", "F5 does nothing here", "z|"],
        ["key Ctrl-Alt-G", "Ctrl-Alt-G does nothing here", "z|"],
        ["paste \\nb\\nc", "only the first line", "zb|"],
        [&too_long, "not inserted", "z|"],
    ] {
        for opener in OPENERS {
            let mut world = opened(opener, "z");
            world.act(0, script);
            assert!(world.screen_has(message), "{opener}: {message}");
            assert_eq!(active(&mut world), expected);
        }
    }
}

#[test]
fn a_recalled_line_can_be_undone() {
    let mut world = opened("Ctrl-F", "beta");
    world.keys("Esc Ctrl-F x Up");
    assert_eq!(active(&mut world), "beta|");
    world.keys("Ctrl-Z");
    assert_eq!(active(&mut world), "x|");
}

#[test]
fn unfinished_composition_is_searched_for_but_never_kept() {
    let mut world = opened("Ctrl-F", "g");
    let view = world.uis[0].app.ws.command_view();
    for text in ["a", "amm"] {
        world.event(0, Event::Browser(BrowserEvent::Composing(text.into())));
    }
    assert_eq!(world.shown(0, view), "alpha beta\n«gamm»a\n");

    world.keys("a");
    assert_eq!(active(&mut world), "ga|");
    world.keys("Esc");
    world.event(0, Event::Browser(BrowserEvent::Composing("late".into())));
    assert_eq!(world.text_of("/t/f").unwrap(), TEXT);
}

#[test]
fn a_field_keeps_the_keyboard_while_another_ui_types() {
    for opener in OPENERS {
        let mut world = opened(opener, "gam");
        world.join(80, 24, Takeover::Transfer);
        world.act(1, "key Ctrl-Home\ntype X\nwait 5000");
        world.act(0, "leave\nreturn\ntype ma\nwait 5000");
        assert_eq!(active(&mut world), "gamma|");
        assert_eq!(world.text_of("/t/f").unwrap(), format!("X{TEXT}"));
    }
}

#[test]
fn the_cursor_stays_visible_in_any_long_text() {
    let long = format!("paste {}", "日本e\u{301}👋🏾\t\u{1}".repeat(20));
    let keys = "Home End Left Shift-Right Ctrl-Left Ctrl-Shift-Right Backspace Ctrl-Backspace \
        Delete Ctrl-U Ctrl-A Ctrl-X Ctrl-V Ctrl-Z Ctrl-Y Ctrl-D Ctrl-Shift-K";
    let mut steps = Vec::from_iter(keys.split(' ').map(|name| format!("key {name}")));
    steps.extend([
        long.clone(),
        long,
        "type \u{301}".into(),
        "paste \u{feff}\r".into(),
    ]);
    check_seeds(2, |seed| {
        let mut dice = Dice(seed);
        for opener in OPENERS {
            let mut world = opened(opener, "a");
            for _ in 0..40 {
                world.act(0, &dice.of(&steps));
                assert!(world.uis[0].app.grid().cursor.is_some(), "{opener}");
            }
            assert_eq!(world.text_of("/t/f").unwrap(), TEXT);
        }
    });
}
