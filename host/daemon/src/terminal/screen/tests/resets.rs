//! The reset strings of `xterm-256color`, the terminal type that programs are given.

use super::Pair;

/// `is2` and `rs2`, which `tput init` and `reset` send.
const INIT: &str = "\x1b[!p\x1b[?3;4l\x1b[4l\x1b>";
const RS1: &str = "\x1bc\x1b]104\x07";
/// Settings that a soft reset undoes, and the capability that also does, if any.
const SETTINGS: [(&str, &str); 19] = [
    ("\x1b[1;4;7;31;44m\x1b(0", "\x1b(B\x1b[m"),
    ("\x1b[31;44m", "\x1b[39;49m"),
    ("\x1b(0", "\x1b(B"),
    ("\x1b[3m", "\x1b[23m"),
    ("\x1b[4:3m", "\x1b[24m"),
    ("\x1b[7m", "\x1b[27m"),
    ("\x1b[9m", "\x1b[29m"),
    ("\x1b[?25l", "\x1b[?12l\x1b[?25h"),
    ("\x1b[?12;25h", "\x1b[?12l\x1b[?25h"),
    ("\x1b[5 q", "\x1b[2 q"),
    ("\x1b[?7l", "\x1b[?7h"),
    ("\x1b[4h", "\x1b[4l"),
    ("\x1b[?1h\x1b=", "\x1b[?1l\x1b>"),
    ("\x1b[2;3r", "\x1b[1;4r"),
    ("\x1b[2;3r\x1b[?6h", INIT),
    ("\x1b)0\x0e", INIT),
    ("\x1b[3;3H\x1b[1m\x1b7", INIT),
    ("\x1b]8;;file:///a\x07", INIT),
    ("\x1b[?2026h\x1b[1m", INIT),
];

/// Returns the state after some output, followed by output that depends on every setting.
fn outcome(output: &str, piece_len: usize) -> String {
    let mut pair = Pair::new((6, 4));
    let output = format!("{output}\x1b[Hquite long\rq\n\n\n\nx\x1b8y");
    for piece in output.as_bytes().chunks(piece_len) {
        pair.screen.feed(piece);
    }
    pair.tell(true);
    let (shown, modes) = (&pair.shown, pair.screen.term.mode());
    let lines = (&shown.scrollback, &shown.rows);
    format!("{lines:?} {:?} {} {modes:?}", shown.cursor, shown.modes)
}

#[test]
fn each_reset_undoes_its_settings() {
    let initial = outcome("", 99);
    for (setting, capability) in SETTINGS {
        assert_ne!(outcome(setting, 99), initial, "{setting:?}");
        for reset in [capability, "\x1b[!p", RS1] {
            for piece_len in [1, 2, 3, 99] {
                let output = format!("{setting}{reset}\x1b[?2026l");
                assert_eq!(outcome(&output, piece_len), initial, "{output:?}");
            }
        }
    }
    let modes = "\x1b[?1049h\x1b[?1006;1000h\x1b[?2004h\x1b[>1u\x1b[3g";
    assert_eq!(outcome(&format!("{modes}{RS1}"), 99), initial);
}

#[test]
fn initialization_keeps_the_text_and_the_cursor() {
    let text = Pair::new((9, 3)).print(&format!("one\r\ntwo{INIT}!\x1b[?1049h\x1b[?1049l?"));
    assert_eq!(text, "one\ntwo!?\n\n");
}

#[test]
fn lines_that_directly_follow_a_clear_replace_the_scrollback() {
    for clear in [RS1, "\x1b[H\x1b[2J\x1b[3J"] {
        let mut pair = Pair::new((9, 2));
        pair.print("old\r\n\r\n");
        let text = pair.print(&format!("{clear}1\r\n2\r\n3\r\n4"));
        assert_eq!(text, "1\n2\n3\n4\n");
    }
}
