//! Repeating the last edit, and macros.

use super::snippets::after;
use super::*;

const RECORD: &str = "Alt-H q";
const PLAY: &str = "Alt-H p";

fn recorded(before: &str, keys: &str) -> (World, ViewId) {
    let (mut world, view) = after("/t/f.rs", before, "");
    world.keys(RECORD);
    assert_eq!(world.status(0), "[recording]");
    world.keys(keys);
    world.keys(RECORD);
    (world, view)
}

fn text(world: &World) -> String {
    world.text_of("/t/f.rs").unwrap()
}

#[test]
fn the_last_edit_is_repeated_at_the_selections() {
    for (before, keys, expected) in [
        ("|a\nb", "x y z Backspace Ctrl-End Alt-'", "xya\nbxy|"),
        ("|a\nb", "x Right y Ctrl-End Alt-' Alt-'", "xay\nbyy|"),
        ("|a\nb", "x y Ctrl-End Alt-' Alt-' Ctrl-Z", "xya\nbxy|"),
        ("|a\nb", "Ctrl-/ Ctrl-End Alt-'", "// a\n// b|"),
        ("a b c|", "Ctrl-W Alt-'", "a |"),
        ("|a b", "x Ctrl-F b Esc Alt-'", "xa x|"),
        ("|", "a n y Tab Left Right Alt-'", "ANYANY|"),
        ("|a", "Alt-'", "|a"),
        ("|b a b", "Ctrl-F b Esc z Ctrl-N Alt-'", "z a z|"),
    ] {
        let (mut world, view) = after("/t/f.rs", before, "");
        world.keys(keys);
        assert_eq!(world.shown(0, view), expected, "{keys}");
    }
}

#[test]
fn a_macro_moves_by_whole_lines() {
    let long = "long ".repeat(40);
    let (mut world, _) = recorded(&format!("|{long}\n{long}\nc\n"), "Home x Down");
    world.keys(&format!("{PLAY} {PLAY}"));
    assert_eq!(text(&world), format!("x{long}\nx{long}\nxc\n"));
}

#[test]
fn playing_a_macro_is_one_undo() {
    for (before, keys, expected) in [
        ("|a\nb\nc", "x End Enter y Right Delete", "xa\ny\nx\ny\n"),
        ("|a k b k", "Ctrl-F k Esc z", "a z b z"),
        (
            "|ab",
            "x Alt-X Shift-E d i t Space , s / b / b b / Enter End",
            "xabbbx",
        ),
        (
            "|",
            "l e t Tab v Tab w Tab Enter",
            "let v = v.w;\nlet v = v.w;\n",
        ),
        ("|a", "Alt-P t o g g l e - c o m Enter End x", "axx"),
    ] {
        let (mut world, _) = recorded(before, keys);
        let once = text(&world);
        world.keys(PLAY);
        assert_eq!(text(&world), expected, "{keys}");
        world.keys("! Ctrl-Z Ctrl-Z");
        assert_eq!(text(&world), once, "{keys}");
        world.check_hashes();
    }
}

#[test]
fn automatic_pairs_play_as_they_were_typed() {
    for (keys, once) in [
        ("f ( x ) ;", "f(x);"),
        ("\" a \" ( Backspace", "\"a\""),
        ("( Delete", "("),
        ("{ Enter x Ctrl-End Enter", "{\n    x\n}\n"),
    ] {
        let (mut world, _) = recorded("|", keys);
        assert_eq!(text(&world), once, "{keys}");
        world.keys("Alt-A Delete");
        world.keys(PLAY);
        assert_eq!(text(&world), once, "{keys}");
    }
}

#[test]
fn a_macro_acts_at_every_selection() {
    let (mut world, _) = recorded("|\nq q", "a b Backspace c");
    world.keys("Ctrl-End Ctrl-D Ctrl-D");
    world.keys(PLAY);
    assert_eq!(text(&world), "ac\nac ac");
}

#[test]
fn a_failed_step_stops_the_macro() {
    for keys in ["Ctrl-F k Esc z", "Ctrl-F k Esc Left Ctrl-N z"] {
        let (mut world, _) = recorded("|a k b", keys);
        world.keys(PLAY);
        assert_eq!(
            (&*text(&world), &*world.status(0)),
            ("a z b", "no match for k")
        );
    }
}

#[test]
fn an_undo_while_recording_plays_as_it_was() {
    let (mut world, _) = recorded("|", "a Left Right b Ctrl-Z c");
    world.keys(PLAY);
    assert_eq!(text(&world), "acac");
}

#[test]
fn a_macro_that_is_played_while_recording_is_copied() {
    let (mut world, _) = recorded("|", "a");
    for keys in [RECORD, PLAY, "b", RECORD, PLAY, RECORD, RECORD, PLAY] {
        world.keys(keys);
    }
    assert_eq!(text(&world), "aababab");
}

#[test]
fn a_long_macro_lets_frames_through_and_can_be_stopped() {
    let (mut world, _) = recorded("|", &"Left ".repeat(1500));
    world.keys(PLAY);
    world.keys("x");
    world.pass(500);
    assert_eq!(
        (&*text(&world), &*world.status(0)),
        ("", "[playing; Esc stops]")
    );
    world.keys("Esc y Shift-F2 z");
    assert_eq!(text(&world), "z");
    let recovered = world.text_of("/t/+Recovered").unwrap();
    assert!(recovered.contains(":\nx\n") && recovered.contains(":\ny\n"));
}

#[test]
fn the_first_esc_is_for_what_the_keys_behind_a_slow_macro_open() {
    let is_playing = |world: &World| world.status(0).contains("playing");
    for opening in [
        "Ctrl-F a Enter",
        "Ctrl-K",
        "Ctrl-K Shift-E f",
        "F8 a",
        "Alt-W",
    ] {
        let (mut world, _) = recorded("|", &"Left ".repeat(1500));
        world.keys(PLAY);
        world.keys(opening);
        world.pass(500);
        world.keys("Esc");
        assert!(is_playing(&world), "{opening}");
        world.keys("x Esc");
        assert!(!is_playing(&world), "{opening}");
    }
}

#[test]
fn a_macro_waits_for_a_file_that_is_loading_and_later_keys_follow_it() {
    let (mut world, _) = recorded("|", "x Down Home y");
    world
        .disk
        .insert("/t/big".into(), "one\ntwo\nthree\nfour\n".into());
    world.is_slow = true;
    world.act(0, "key Alt-X\ntype New big\\n");
    world.keys(PLAY);
    world.keys("z");
    world.read_on();
    assert_eq!(
        world.text_of("/t/big").unwrap(),
        "xone\nyztwo\nthree\nfour\n"
    );
    world.keys("Ctrl-Z Ctrl-Z");
    assert_eq!(world.text_of("/t/big").unwrap(), "one\ntwo\nthree\nfour\n");
}

#[test]
fn a_macro_waits_for_the_end_of_a_file_that_is_being_read() {
    let (mut world, _) = recorded("|", "Ctrl-End x");
    world.disk.insert("/t/g".into(), "d\nc\nb\na\n".into());
    world.is_slow = true;
    world.input(0, Input::command("New g"));
    world.keys(PLAY);
    world.read_on();
    assert_eq!(world.text_of("/t/g").unwrap(), "d\nc\nb\na\nx");
}

#[test]
fn end_waits_for_the_rest_of_a_line_that_is_being_read() {
    for (setting, keys) in [("standard", "<End>x"), ("vim", "Ax")] {
        let mut world = World::new(80, 24);
        world.set("keys", setting);
        world.disk.insert("/t/g".into(), "one long line".into());
        world.is_slow = true;
        world.input(0, Input::command("New g"));
        world.vim(0, keys);
        world.read_on();
        assert_eq!(world.text_of("/t/g").unwrap(), "one long linex");
    }
}

#[test]
fn a_displaced_ui_plays_a_macro_as_one_undo() {
    let (mut world, _) = recorded("|a\nb\n", "x End y Right");
    world.join(80, 24, Takeover::Steal);
    world.act(1, "key Left");
    world.keys(PLAY);
    assert_eq!(text(&world), "xay\nxby\n");
    world.act(0, "key Ctrl-Z");
    assert_eq!(text(&world), "xay\nb\n");
}
