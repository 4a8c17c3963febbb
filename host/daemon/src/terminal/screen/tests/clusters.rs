//! Grapheme clusters take the cells that they take in the editor.

use super::{Pair, Screen};

const CLUSTERS: [(&str, u16); 11] = [
    ("e\u{301}", 1),
    ("✔\u{fe0f}", 2),
    ("⌚\u{fe0e}", 1),
    ("👋🏾", 2),
    ("☝🏾", 2),
    ("🇩🇪", 2),
    ("1\u{fe0f}\u{20e3}", 2),
    ("👨\u{200d}👩\u{200d}👧", 2),
    ("❤\u{fe0f}\u{200d}🔥", 2),
    ("कि", 2),
    ("क्षि", 2),
];

#[test]
fn a_cluster_has_its_width_in_every_column_however_it_is_read() {
    for (cluster, width) in CLUSTERS {
        for (before, piece_len) in (0..=4).flat_map(|before| [(before, 1), (before, 99)]) {
            let text = format!("{}{cluster}x", "-".repeat(before.into()));
            let mut pair = Pair::new((4, 3));
            for piece in text.as_bytes().chunks(piece_len) {
                pair.screen.feed(piece);
            }
            assert_eq!(pair.print("").trim_end(), text);
            // A wide character wraps before a selector can narrow it.
            let room = if cluster.starts_with('⌚') { 2 } else { width };
            let x = if before + room > 4 { 4 } else { before } + width;
            let cursor = (x / 4, (x % 4 + 1).min(3), true);
            assert_eq!(pair.shown.cursor, cursor, "{text}");
            let rows = pair.shown.rows.clone();
            pair.screen = Screen::restore(&pair.screen.checkpoint(), &pair.shown, 50);
            pair.tell(true);
            assert_eq!((pair.shown.rows, pair.shown.cursor), (rows, cursor));
        }
    }
}

#[test]
fn a_character_that_is_printed_after_a_movement_has_its_own_cell() {
    let mut pair = Pair::new((9, 1));
    pair.print("👋\x1b[3G🏾");
    for _ in 0..2 {
        let runs: Vec<_> = pair.shown.rows[0].shown().map(|run| &run.text).collect();
        assert_eq!(runs, ["👋", "🏾"]);
        assert_eq!(pair.shown.cursor.1, 4);
        pair.screen = Screen::restore(&pair.screen.checkpoint(), &pair.shown, 50);
        pair.tell(true);
    }
}

#[test]
fn clusters_respect_the_modes_and_leave_no_halves() {
    for (output, expected) in [
        ("ab\r\x1b[4h✔\u{fe0f}", "✔\u{fe0f}ab\n"),
        ("ab\r\x1b[4h⌚\u{fe0e}", "⌚\u{fe0e}ab\n"),
        ("\x1b[?7l12345✔\u{fe0f}", "12345✔\n"),
        ("漢字\r\x1b[Xab", "ab字\n"),
        ("ab漢字\x1b[2G\x1b[4hx", "axb漢\n"),
        ("漢字a\r\x1b[P", " 字a\n"),
    ] {
        assert_eq!(Pair::new((6, 1)).print(output), expected, "{output:?}");
    }
}
