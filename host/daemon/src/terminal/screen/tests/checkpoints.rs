//! A restored screen must continue exactly like the original.

use super::{Pair, Screen};

const OUTPUT: &str = "one\r\n\x1b[1;4:3;31;48;2;1;2;3mtwo\x1b[m\r\na long line that wraps\r\n\
    a\tb\r\n\
    12345678漢字e\u{301}\r\n\x1b]8;;file:///a\x1b\\link\x1b]8;;\x07\r\n\
    \x1b[3g\x1b[4G\x1bH\r\tx\r\n\x1b)0\x0eqq\x0fq\r\n123456789\x1b[32m0\r\n$ \
    \x1b[?1049h\x1b[?1h\x1b[?1002h\x1b[?2004h\x1b[>1u\x1b[5 q\x1b[2;2H\x1b7\x1b[44m\x1b[2J\
    \x1b[2;3r\x1b[?6ha\r\nb\r\nc\x1b[4h\rd\x1b[4l\x1b[?6l\x1b[r\x1b8s\x1b[?7l0123456789\r\
    \x1b[?7h\x1b[<u\x1b[?1049lback\r\n\x1bPignored\x1b\\end";

fn assert_same(found: &Pair, expected: &Pair, at: usize) {
    let (found, expected) = (&found.shown, &expected.shown);
    assert_eq!(found.scrollback, expected.scrollback, "at {at}");
    assert_eq!(found.rows, expected.rows, "at {at}");
    assert_eq!(
        (found.cursor, found.modes),
        (expected.cursor, expected.modes),
        "at {at}"
    );
}

#[test]
fn a_checkpoint_after_any_byte_changes_nothing() {
    let (mut original, mut restored) = (Pair::new((9, 4)), Pair::new((9, 4)));
    for (at, byte) in OUTPUT.bytes().enumerate() {
        restored.screen = Screen::restore(&restored.screen.checkpoint(), &restored.shown, 50);
        for pair in [&mut original, &mut restored] {
            pair.screen.feed(&[byte]);
            pair.tell(true);
        }
        assert_same(&restored, &original, at);
    }
}

#[test]
fn replay_neither_repeats_nor_skips_lines_wherever_the_journal_ends() {
    let lines: Vec<String> = (0..120).map(|number| format!("{number}\r\n")).collect();
    let mut original = Pair::new((9, 4));
    original.print(&lines[..70].concat());
    let mut saved = original.screen.checkpoint();
    let mut journals = Vec::new();
    for line in &lines[70..] {
        journals.push(original.shown.clone());
        original.print(line);
        saved.bytes.extend(line.bytes());
    }
    for (at, shown) in journals.into_iter().enumerate() {
        let screen = Screen::restore(&saved, &shown, 50);
        let mut restored = Pair { screen, shown };
        restored.tell(true);
        assert_same(&restored, &original, at);
    }
}
