//! The bytes that real terminals send for keys, and what programs receive for them.

mod xterm;

use apex_client::tui::convert;
use apex_client::tui::decode::Decoder;
use apex_core::model::term::mode;
use apex_ui_model::input::key::{Code, Key};

fn decode(bytes: &[u8]) -> Vec<Key> {
    let mut decoder = Decoder::default();
    let mut events = Vec::new();
    decoder.push(bytes, &mut events);
    decoder.flush(&mut events);
    let presses = events
        .iter()
        .filter_map(|event| convert::key(event.as_key_event()?));
    presses.collect()
}

/// Decodes bytes that arrive one by one, with a long pause after each from the `slow`th on, and
/// encodes the keys as xterm would.
fn translate(bytes: &str, slow: usize, modes: u64) -> String {
    let (mut decoder, mut events) = (Decoder::default(), Vec::new());
    for (index, byte) in bytes.bytes().enumerate() {
        decoder.push(&[byte], &mut events);
        if index >= slow {
            decoder.flush(&mut events);
        }
    }
    decoder.flush(&mut events);
    let encoded = events.into_iter().flat_map(|event| {
        let key = event.as_key_event().and_then(convert::key);
        key.unwrap_or_else(|| panic!("{bytes:?} gave {event:?}"))
            .encode(modes)
    });
    String::from_utf8(encoded.collect()).unwrap()
}

fn capabilities(terminal: &str) -> Vec<(&'static str, String)> {
    let lines = include_str!("../../data/terminfo-keys.txt").lines();
    let words = lines
        .filter_map(|line| line.strip_prefix(terminal))
        .flat_map(str::split_whitespace);
    let escapes = [
        ("\\E", "\x1b"),
        ("^?", "\x7f"),
        ("^I", "\t"),
        ("^Z", "\x1a"),
        ("\\^", "^"),
    ];
    words
        .map(|word| {
            let (name, value) = word.split_once('=').unwrap();
            (
                name,
                escapes.iter().fold(value.to_owned(), |value, (from, to)| {
                    value.replace(from, to)
                }),
            )
        })
        .collect()
}

#[test]
fn terminfo_keys_mean_what_they_mean_in_xterm() {
    let xterm = capabilities("xterm");
    for terminal in ["xterm", "linux", "rxvt", "konsole", "screen", "tmux"] {
        let mut compared = 0;
        for (name, bytes) in capabilities(terminal) {
            let got = translate(&bytes, 2, mode::CURSOR_KEYS);
            let is_one_key = got.starts_with(char::is_control) && got.matches('\x1b').count() <= 1;
            assert!(got.is_empty() || is_one_key, "{terminal} {name}: {got:?}");
            let number = name
                .strip_prefix("kf")
                .and_then(|number| number.parse::<u8>().ok());
            // apex leaves the keypad in numeric mode.
            let is_keypad = "ka1 ka2 ka3 kb1 kb2 kb3 kc1 kc2 kc3 kbeg kent".contains(name)
                || name.starts_with("kp") && name != "kpp";
            // rxvt numbers modified F keys differently, and sends plain arrows for Ctrl-Shift.
            let differs = terminal == "rxvt" && number.map_or(name.ends_with('6'), |n| n > 20)
                || (terminal, name) == ("linux", "kcbt");
            if let Some((_, expected)) = xterm.iter().find(|(known, _)| *known == name)
                && !is_keypad
                && !differs
            {
                assert_eq!(&got, expected, "{terminal} {name}");
                compared += 1;
            }
        }
        assert!(compared > 20, "{terminal}: {compared}");
    }
}

#[test]
fn modifiers_and_layouts_reach_programs() {
    for (sent, received) in [
        ("\x1b[97;4u", "\x1bA"),
        ("\x1b[46;4u", "\x1b>"),
        ("\x1b[55:47;4u", "\x1b/"),
        ("\x1b[45:95;6u", "\x1f"),
        ("\x1b[45;6u", "\x1f"),
        ("\x1b[27;6;95~", "\x1f"),
        ("\x1b[9;2u", "\x1b[Z"),
        ("\x1b[1489::99;5u", "\x03"),
        ("\x1b[1099;5u", "\x13"),
        ("\x1b[956;5u", "\r"),
        ("\x1b[115;133u", "\x13"),
        ("\x1b[57376u", "\x1b[1;2P"),
        ("\x1b[11^", "\x1b[1;5P"),
        ("\x1b[23$", "\x1b[23;2~"),
        ("\x1bPab\r", "\x1bPab\r"),
        ("\x1b_", "\x1b_"),
    ] {
        assert_eq!(translate(sent, usize::MAX, 0), received, "{sent:?}");
    }
    assert_eq!(
        translate("\x1bA\x1f", usize::MAX, mode::CLEAR_KEYS),
        "\x1b[97;4u\x1b[95;5u"
    );
}

#[test]
fn unknown_sequences_insert_nothing_even_on_a_slow_link() {
    let long = format!("\x1b]4;{}\x1b\\", "1".repeat(5000));
    for sent in [
        "\x1b[115;9u",
        "\x1b[57428u",
        "\x1b[97;1:3u",
        "\x1b[?65u",
        "\x1b[?2026;2$y",
        "\x1b[24;8R",
        "\x1b[99~",
        "\x1bO2z",
        "\x1b[[Z",
        "\x1b]11;rgb:0/0/0\x07",
        "\x1bP>|XTerm(379)\x1b\\",
        "\x1b_Gi=1;OK\x1b\\",
        &long,
    ] {
        assert_eq!(translate(&format!("{sent}x"), 4, 0), "x", "{sent:?}");
    }
}

#[test]
fn xterms_long_form_of_a_key_means_the_same_as_the_short_one() {
    // The last two have Caps Lock.
    for (long, short) in [
        ("2;65", "A"),
        ("2;123", "{"),
        ("2;32", " "),
        ("2;27", "\x1b"),
        ("5;91", "\x1b"),
        ("5;105", "\t"),
        ("5;109", "\r"),
        ("6;64", "\0"),
        ("4;36", "\x1b$"),
        ("2;97", "a"),
        ("5;75", "\x0b"),
    ] {
        let long = format!("\x1b[27;{long}~");
        assert_eq!(
            decode(long.as_bytes()),
            decode(short.as_bytes()),
            "{long:?}"
        );
    }
}

#[test]
fn a_browsers_key_with_shift_is_normalized_to_a_terminals() {
    for (code, sent) in [
        (Code::Char('$'), "\x1b$"),
        (Code::Char('p'), "\x1b[112;4u"),
        (Code::Tab, "\x1b[9;4u"),
    ] {
        let mut key = Key::new(code);
        key.alt = true;
        key.shift = true;
        assert_eq!(decode(sent.as_bytes()), [key.normalized()]);
    }
}
