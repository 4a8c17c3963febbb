//! Screens by what a session makes of their frames.

use apex_replica::model::entry::ApplyLimits;
use apex_replica::model::term::{Colour, Style, Term as Shown, attribute};

use super::*;

mod checkpoints;
mod clusters;
mod escapes;
mod resets;

const LIMITS: ApplyLimits = ApplyLimits {
    undo_len: 0,
    annotation_count: 0,
    scrollback_count: 50,
};

/// A screen and the terminal of a session that follows it.
struct Pair {
    screen: Screen,
    shown: Shown,
}

impl Pair {
    fn new(size: (u16, u16)) -> Self {
        Self {
            screen: Screen::new(size, 50),
            shown: Shown::new(size.0, size.1, "rc".into()).unwrap(),
        }
    }

    fn tell(&mut self, has_scrolled: bool) {
        let frame = self.screen.frame(has_scrolled);
        for op in self.shown.changes(&frame) {
            self.shown.apply(&op, &LIMITS).unwrap();
        }
    }

    fn print(&mut self, text: &str) -> String {
        self.screen.feed(text.as_bytes());
        self.tell(true);
        self.text()
    }

    fn text(&self) -> String {
        self.shown.text().text().to_string()
    }
}

#[test]
fn what_a_program_prints_is_a_text() {
    let mut pair = Pair::new((10, 3));
    assert_eq!(pair.print("one\r\ntwo"), "one\ntwo\n\n");
    assert_eq!(pair.print("\r\n3\r\n4\r\n5"), "one\ntwo\n3\n4\n5\n");
    assert_eq!(pair.shown.screen(), 8);
    // A name over the edge is one name; a wide character does not fit into the last cell.
    let text = pair.print("\r\n/a/long/name/漢字 x");
    assert_eq!(text, "one\ntwo\n3\n4\n5\n/a/long/name/漢字 x\n");
    assert_eq!(pair.shown.cursor, (2, 9, true));
}

#[test]
fn tabs_are_shown_as_blanks_and_copied_as_tabs() {
    for (output, shown, printed) in [
        ("a\tb", "a       b", "a\tb"),
        ("\t\t\x1b[31mb", "                b", "\t\tb"),
        ("漢\t  b", "漢        b", "漢\t  b"),
        ("1234567\tb", "1234567 b", "1234567\tb"),
        ("\t\t\tb", "                   b", "\t\t\tb"),
        // These only move the cursor.
        ("abc\r\tb", "abc     b", "abc     b"),
        ("a\tb\x1b[4Gc", "a  c    b", "a  c    b"),
    ] {
        // The line is on the screen, and then in the scrollback.
        for after in ["", "\r\n\r\n\r\n"] {
            let mut pair = Pair::new((20, 2));
            let text = pair.print(&format!("{output}{after}"));
            assert_eq!(text.trim_end(), shown);

            let line = pair.shown.text().text().line_content(0);
            assert_eq!(pair.shown.printed(line), printed);
        }
    }
}

#[test]
fn a_tab_from_the_middle_of_a_wide_character_joins_no_clusters() {
    let mut pair = Pair::new((3, 2));
    pair.print("漢\x08\t\u{93f}");
    let runs = pair.shown.rows[0].shown().map(|run| run.text.as_str());
    assert_eq!(Vec::from_iter(runs), ["漢", "\u{93f}"]);
}

#[test]
fn a_part_of_a_tab_is_copied_as_blanks() {
    let mut pair = Pair::new((30, 2));
    pair.print("a\tb\tc\td");
    let printed = pair.shown.printed(apex_replica::text::Span::new(6, 19));
    assert_eq!(printed, "  b\tc  ");
}

#[test]
fn lines_are_wrapped_anew_when_the_width_changes_and_none_is_lost() {
    let mut pair = Pair::new((6, 2));
    let text = pair.print("abcdefgh\r\n1\r\n2\r\n3");
    assert_eq!(text, "abcdefgh\n1\n2\n3\n");
    for size in [(3, 2), (20, 2), (20, 5), (4, 1), (6, 2)] {
        pair.screen.resize(size);
        pair.tell(true);
        assert_eq!(pair.text().trim_end(), "abcdefgh\n1\n2\n3", "{size:?}");
        assert_eq!(
            (pair.shown.columns, pair.shown.rows.len()),
            (size.0, size.1.into())
        );
    }
}

#[test]
fn the_alternate_screen_hides_the_other_one_and_gives_it_back() {
    let mut pair = Pair::new((9, 2));
    pair.print("a\r\nb\r\nc");
    assert_eq!(pair.print("\x1b[?1049h\x1b[Hvi"), "a\nb\nc\nvi\n\n");
    assert!(pair.shown.has(mode::ALTERNATE));
    pair.screen.resize((5, 2));
    assert_eq!(pair.print("m"), "a\nb\nc\nvim\n\n");
    assert_eq!(pair.print("\x1b[?1049l"), "a\nb\nc\n");
    assert_eq!(pair.print("\x1b[H\x1b[2J\x1b[3J"), "\n\n", "cleared");
}

#[test]
fn the_text_behind_the_alternate_screen_is_in_the_scrollback_once() {
    let output = "1\r\n2\r\n3\r\n4\x1b[?1049hless\x1b[?1049l\r\n5 wraps here\x1b[?47h\x1b[Hvi";
    for piece_len in [1, 9, output.len()] {
        let mut pair = Pair::new((9, 3));
        for piece in output.as_bytes().chunks(piece_len) {
            pair.screen.feed(piece);
            pair.tell(true);
        }
        for size in [(9, 3), (5, 2), (20, 9)] {
            pair.screen.resize(size);
            assert_eq!(pair.print("").trim_end(), "1\n2\n3\n4\n5 wraps here\nvi");
            pair.screen = Screen::restore(&pair.screen.checkpoint(), &pair.shown, 50);
        }
        let text = pair.print("\x1b[?47l");
        assert_eq!(text.trim_end(), "1\n2\n3\n4\n5 wraps here");
    }
}

#[test]
fn of_a_flood_the_last_lines_are_whole() {
    let mut pair = Pair::new((9, 3));
    let lines = |from, to| (from..to).map(|n| format!("{n}\r\n")).collect::<String>();
    pair.screen.feed(lines(0, 3000).as_bytes());
    // The screen is told before what scrolled off.
    pair.tell(false);
    assert_eq!(pair.text(), "2998\n2999\n\n");
    let text = pair.print(&lines(3000, 3010));
    let want: String = (2958..3010).map(|n| format!("{n}\n")).collect();
    assert_eq!(text, want + "\n");
}

#[test]
fn a_flood_ends_whole_wherever_reads_and_frames_cut_it() {
    use rand::prelude::*;

    let output: String = (0..6000).map(|number| format!("{number}\r\n")).collect();
    let expected = Pair::new((40, 10)).print(&output);
    assert!(expected.ends_with("5998\n5999\n\n"));

    for seed in 0..40 {
        let mut random = StdRng::seed_from_u64(seed);
        let mut pair = Pair::new((40, 10));
        let mut rest = output.as_bytes();
        while !rest.is_empty() {
            let len_max = *[3, 300, 30_000].choose(&mut random).unwrap();
            let len = random.random_range(1..=len_max).min(rest.len());
            pair.screen.feed(rest.split_off(..len).unwrap());
            if random.random() {
                pair.tell(random.random());
            }
        }
        assert_eq!(pair.print(""), expected, "seed {seed}");
    }
}

#[test]
fn a_program_is_answered_and_heard() {
    let mut pair = Pair::new((9, 3));
    pair.print("\x1b]0;a title\x07\x07\x1b[6n\x1b]11;?\x07\x1b[?1000h\x1b[?1006h\x1b[?25l");
    let replies = String::from_utf8(pair.screen.take_replies()).unwrap();
    assert_eq!(replies, "\x1b[1;1R\x1b]11;rgb:ffff/ffff/eaea\x07");
    assert!(pair.shown.has(mode::MOUSE | mode::MOUSE_DECIMAL));
    assert!(!pair.shown.has(mode::ALTERNATE) && !pair.shown.cursor.2);
    assert_eq!(
        (pair.shown.bells, pair.shown.title.as_str()),
        (1, "a title")
    );
}

#[test]
fn colours_and_attributes_come_along() {
    let mut pair = Pair::new((20, 1));
    pair.print("\x1b[1;31mred\x1b[0m plain\x1b[44m \x1b[0;38;2;1;2;3;4mx");
    let styles: Vec<_> = pair
        .shown
        .styles_from(0)
        .map(|(at, style)| (at.len(), style))
        .collect();
    let ink = |ink, attributes| Style {
        ink,
        attributes,
        ..Style::default()
    };
    let ground = Style {
        ground: Colour::Indexed(4),
        ..Style::default()
    };
    let want = [
        (3, ink(Colour::Indexed(1), attribute::BOLD)),
        (6, Style::default()),
        (1, ground),
        (1, ink(Colour::Rgb(1, 2, 3), attribute::UNDERLINED)),
    ];
    assert_eq!(styles, want);
}

#[test]
fn lines_under_text_have_colours_of_their_own() {
    let mut pair = Pair::new((20, 1));
    pair.print("\x1b[4:3;58:2::255:0:0mab\x1b[58:5:4mc\x1b[59md\x1b[24;58:5:4me");
    let line = |line, len| (len, attribute::WAVE, line);
    let want = [
        line(Colour::Rgb(255, 0, 0), 2),
        line(Colour::Indexed(4), 1),
        line(Colour::Default, 1),
        (1, 0, Colour::Default),
    ];
    let styles = pair.shown.styles_from(0);
    let styles = styles.map(|(at, style)| (at.len(), style.attributes, style.line));
    assert_eq!(styles.collect::<Vec<_>>(), want);
    assert_eq!(pair.shown.text().text().to_string(), "abcde\n");
}

#[test]
fn marks_without_end_stay_few() {
    let mut pair = Pair::new((20, 1));
    pair.print(&format!("e{}x", "\u{301}".repeat(100_000)));
    assert_eq!(pair.shown.text().text().len(), 1 + 31 + 1 + 1);
}

/// Bytes that look like what programs print, with much that none should.
fn noise(seed: u64, count: usize) -> Vec<u8> {
    let words: [&[u8]; 18] = [
        b"word ",
        b"\r\n",
        b"\x1b[H",
        b"\x1b[2J",
        b"\x1b[3;9H",
        b"\x1b[?1049h",
        b"\x1b[?1049l",
        b"\x1b[1;3r",
        b"\x1b[2L",
        b"\x1b[3M",
        b"\x1b[31m",
        "漢字e\u{301}🙂".as_bytes(),
        b"\xff\x80\x00",
        b"\t",
        b"\x1bM",
        b"\x1b[4h\x1b[2P",
        b"\x1b[?2026h",
        b"\x1b[99999999999;1C",
    ];
    let mut state = seed;
    let mut next = || {
        state = state
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1);
        usize::try_from(state >> 40).unwrap_or(0)
    };
    (0..count)
        .flat_map(|_| words[next() % words.len()].to_vec())
        .collect()
}

#[test]
fn who_looks_often_and_who_looks_once_see_the_same() {
    for seed in 0..60 {
        let mut bytes = noise(seed, 400);
        // What scrolled off is hidden until the alternate screen is left.
        bytes.extend(b"\x1b[?2026l\x1b[?1049l");
        let (mut often, mut once) = (Pair::new((12, 5)), Pair::new((12, 5)));
        once.screen.feed(&bytes);
        for (number, piece) in bytes.chunks(7).enumerate() {
            often.screen.feed(piece);
            if number % 3 == 0 {
                often.tell(number % 2 == 0);
            }
        }
        once.tell(true);
        often.tell(true);
        assert_eq!(often.shown.rows, once.shown.rows, "{seed}");
        // Rows that were hidden for a while may have displaced the oldest lines.
        let (often, once) = (often.shown.scrollback, once.shown.scrollback);
        let displaced = once.len() - often.len();
        assert!(displaced == 0 || (displaced <= 5 && often.len() >= 45));
        assert!(often.iter().eq(once.range(displaced..)), "{seed}");
    }
}

#[test]
fn text_in_bulk_comes_out_as_it_does_bit_by_bit() {
    let words = [
        "",
        "a",
        "some words ",
        "a line that is longer than the screen is wide ",
        "\x1b[32mgreen\x1b[m and \x1b[1;38;5;9m",
        "\x1b[44mon blue\x1b[K",
        "\x1b[0m",
    ];
    let before = [
        "",
        "\x1b[31m",
        "\x1b[2;4r",
        "\x1b[1;4r",
        "\x1b[?1049h\x1b[2;4r\x1b[3;1H",
        "\x1b[2;3r\x1b[5;1H",
        "\x1b(0",
        "\x1b[4h",
        "half a line",
        "\x1b[?1049h",
    ];
    for (seed, before) in before.into_iter().enumerate() {
        let mut text = String::new();
        for number in 0..3000 + seed {
            let word = words[number * number % 97 % words.len()];
            text.push_str(&format!("{word}{number}\r\n"));
        }
        text.push_str("the end");
        let (mut bulk, mut bits) = (Pair::new((20, 5)), Pair::new((20, 5)));
        for pair in [&mut bulk, &mut bits] {
            pair.print(before);
        }
        bulk.screen.feed(text.as_bytes());
        text.as_bytes()
            .chunks(100)
            .for_each(|piece| bits.screen.feed(piece));
        for size in [(20, 5), (12, 7)] {
            for pair in [&mut bulk, &mut bits] {
                pair.screen.resize(size);
                pair.tell(true);
            }
            assert_eq!(bulk.shown.rows, bits.shown.rows, "{before:?}");
            assert_eq!(bulk.text(), bits.text(), "{before:?}");
        }
    }
}

#[test]
fn long_lines_in_bulk_come_out_as_they_do_bit_by_bit() {
    for (len, before) in [
        (50_000, ""),
        (20 * 300, "\x1b[1m"),
        (1234, "half a line"),
        (20, ""),
    ] {
        let mut text = String::new();
        for number in 0..8000 {
            text.push_str(&format!("{number:<9} "));
            if text.len() % len < 10 && number > 0 {
                text.push_str("\r\n");
            }
        }
        let (mut bulk, mut bits) = (Pair::new((20, 5)), Pair::new((20, 5)));
        for pair in [&mut bulk, &mut bits] {
            pair.print(before);
        }
        let pieces = text.as_bytes().chunks(12_345);
        pieces.for_each(|piece| bulk.screen.feed(piece));
        let pieces = text.as_bytes().chunks(100);
        pieces.for_each(|piece| bits.screen.feed(piece));
        for size in [(20, 5), (12, 7)] {
            for pair in [&mut bulk, &mut bits] {
                pair.screen.resize(size);
                pair.tell(true);
            }
            let (bulk, bits) = (bulk.text(), bits.text());
            // A line that has more rows than the emulator keeps begins anywhere when it is wrapped
            // anew.
            let is_same = match size {
                (20, 5) => bits == bulk,
                _ => bits.ends_with(&bulk[bulk.len() / 2..]),
            };
            assert!(is_same, "lines of {len}");
        }
    }
}

#[test]
fn a_line_that_fills_many_rows_is_one_however_often_it_is_looked_at() {
    let text = "some words of a line ".repeat(20);
    for len in [1, 3, 7, 30, 100] {
        let mut pair = Pair::new((10, 3));
        for piece in text.as_bytes().chunks(len) {
            pair.screen.feed(piece);
            pair.tell(true);
        }
        assert_eq!(pair.text().trim_end(), text.trim_end(), "pieces of {len}");
    }
}

#[test]
fn real_programs_look_as_they_do_in_tmux_however_their_output_is_cut() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/data/terminal");
    let names = [
        "vim", "less", "htop", "mc", "fish", "git", "ls", "man", "top", "cargo", "tmux",
    ];
    for name in names {
        // `record.sh` there has made both: the second has the cursor's row and column, then the
        // rows.
        let stream = std::fs::read(format!("{folder}/{name}.stream")).unwrap();
        let expect = std::fs::read_to_string(format!("{folder}/{name}.screen")).unwrap();
        for piece in [stream.len(), 1, 7, 1000] {
            let mut pair = Pair::new((80, 24));
            for (number, bytes) in stream.chunks(piece).enumerate() {
                pair.screen.feed(bytes);
                if number % 5 == 0 {
                    pair.tell(number % 2 == 0);
                }
            }
            pair.tell(true);
            let (row, column, _) = pair.shown.cursor;
            let mut shown = format!("{row} {column}\n");
            for line in &pair.shown.rows {
                let line: String = line.runs.iter().map(|run| run.text.as_str()).collect();
                shown.push_str(&format!("{}\n", line.trim_end()));
            }
            // A cursor that waits to wrap stands behind the last column there.
            let expect = expect.replacen(" 80\n", " 79\n", 1);
            let expect: String = expect
                .lines()
                .map(|line| format!("{}\n", line.trim_end()))
                .collect();
            assert_eq!(
                shown.trim_end(),
                expect.trim_end(),
                "{name} in pieces of {piece}"
            );
        }
    }
}

#[test]
fn prompts_stand_where_the_shell_says_they_do() {
    let mut pair = Pair::new((20, 3));
    for number in 0..9 {
        pair.print(&format!("\x1b]133;A\x07$ {number}\r\n"));
    }
    let starts = pair.shown.prompts.iter();
    let starts = starts.map(|line| pair.shown.start_of_line(*line).unwrap());
    let text = pair.shown.text().text().clone();
    let prompts: Vec<String> = starts
        .map(|q| text.slice(apex_replica::text::Span::new(q, q + 3)))
        .collect();
    let want: Vec<String> = (0..9).map(|number| format!("$ {number}")).collect();
    assert_eq!(prompts, want);
}

#[test]
fn a_link_has_its_address_and_the_clipboard_is_asked_for() {
    let mut pair = Pair::new((40, 2));
    let text = pair.print("see \x1b]8;;file:///a/b\x1b\\here\x1b]8;;\x1b\\ now\x1b]52;c;aGk=\x07");
    assert_eq!(text, "see here now\n\n");
    let links = [0, 3, 4, 7, 8].map(|q| pair.shown.link_at(q));
    let link = Some("file:///a/b");
    assert_eq!(links, [None, None, link, link, None]);
    assert_eq!(pair.screen.take_copied().as_deref(), Some("hi"));
    assert_eq!(pair.screen.take_copied(), None);
}

#[test]
fn a_cursor_restored_at_the_right_margin_wraps_only_after_its_text() {
    for (save, restore) in [("\x1b7", "\x1b8"), ("\x1b[s", "\x1b[u")] {
        let text = Pair::new((4, 2)).print(&format!("abc {save}\x1b[H{restore}e"));
        assert_eq!(text, "abc e\n");
        let text = Pair::new((4, 2)).print(&format!("abcd{save}\x1b[S{restore}e"));
        assert_eq!(text, "abcd\n   e\n\n");
    }
}

#[test]
fn a_new_program_prints_after_the_old_text() {
    let mut pair = Pair::new((6, 4));
    pair.print("1\r\n2\r\n\x1b[1;31mred\x1b[m\r\nwrapped\r\n\x1b[?1003h$");
    assert!(pair.shown.has(mode::MOTION | mode::DRAG));
    let red = pair.shown.rows[0].clone();
    pair.screen = Screen::following(&pair.shown, (6, 4), 50);
    assert_eq!(pair.print("% "), "1\n2\nred\nwrapped\n$\n%\n");
    assert_eq!(pair.shown.scrollback[2], red);
    assert!(!pair.shown.has(mode::MOUSE));
}

#[test]
fn a_full_reset_clears_the_title() {
    let mut pair = Pair::new((6, 4));
    pair.print("\x1b]2;old\x07");
    pair.print("\x1bc");
    assert_eq!(pair.shown.title, "");
}
