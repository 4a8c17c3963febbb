//! Single sequences, as tmux shows them.

use super::Pair;

/// The cases, and what `escapes.sh` beside them had tmux make of each.
const CASES: &str = include_str!("../../../../../../tests/data/terminal/escapes.txt");
const SCREENS: &str = include_str!("../../../../../../tests/data/terminal/escapes.screens");
/// Cells across and down.
const SIZE: (u16, u16) = (10, 4);

/// Where apex shows something else: its cursor and rows.
const OTHERWISE: &[(&str, &str)] = &[
    // tmux does not know these three (HPR, VPR, CHT); they are in ECMA-48.
    ("columns on", "0 6\nab   x\n\n\n"),
    ("rows on", "2 3\nab\n\n  x\n"),
    ("two tabs", "0 9\n         x\n\n\n"),
    // As in xterm, the cursor that waits to wrap is in the last column, not behind it.
    ("the last column waits to wrap", "0 9\n01234567x9\n\n\n"),
    ("the last column and backspace", "0 9\n01234567x9\n\n\n"),
    // A half is not left; tmux leaves the whole character and moves the others.
    (
        "the right half of a wide character is overwritten",
        "0 2\n x字\n\n\n",
    ),
    (
        "the right half of a wide character is erased",
        "0 1\n\n\n\n",
    ),
    (
        "a wide character is pushed over the margin",
        "0 0\n 012345漢\n\n\n",
    ),
    (
        "the half of a wide character is deleted",
        "0 1\n 字ab\n\n\n",
    ),
    // Clusters are as wide as in the editor. tmux adds the widths of their code points.
    ("a heart with a selector", "0 3\n❤\u{fe0f}x\n\n\n"),
    ("a hand with a colour", "0 3\n👋🏽x\n\n\n"),
    ("a key in a cap", "0 3\n1\u{fe0f}\u{20e3}x\n\n\n"),
    (
        "a joiner after a wide character",
        "0 5\nあ\u{200d}いx\n\n\n",
    ),
    // tmux leaves the line as it is.
    ("more blanks inserted than there is room", "0 3\nabx\n\n\n"),
    // `capture-pane` tells the letters that stand for the lines.
    ("lines are drawn", "0 4\n┌─┐x\n\n\n"),
    ("lines are drawn by the second set", "0 2\n─q\n\n\n"),
    // The joiner stays with its letter; tmux drops it.
    ("a joiner after a letter", "0 3\na\u{200d}bx\n\n\n"),
    // The largest number instead of none.
    ("a number too large", "0 9\na        b\n\n\n"),
];

/// Returns the bytes that `printf %b` makes of a text.
fn unescaped(text: &str) -> Vec<u8> {
    let mut bytes = Vec::new();
    let mut rest = text.as_bytes();
    while let [first, more @ ..] = rest {
        rest = more;
        if *first != b'\\' {
            bytes.push(*first);
            continue;
        }
        let digits = more.iter().take(4).take_while(|c| matches!(c, b'0'..=b'7'));
        let mut count = digits.count();
        // A leading zero stands before up to three digits.
        count = count.min(if more.first() == Some(&b'0') { 4 } else { 3 });
        if count > 0 {
            let value = more[..count]
                .iter()
                .fold(0_u32, |value, c| value * 8 + u32::from(c - b'0'));
            bytes.push(u8::try_from(value).unwrap());
            rest = &more[count..];
            continue;
        }
        bytes.push(match more[0] {
            b'n' => b'\n',
            b'r' => b'\r',
            b't' => b'\t',
            b'b' => 8,
            b'\\' => b'\\',
            other => panic!("no escape {}", char::from(other)),
        });
        rest = &more[1..];
    }
    bytes
}

/// Returns where the cursor is, and the rows.
fn shown(bytes: &[u8], piece: usize) -> String {
    let mut pair = Pair::new(SIZE);
    for bytes in bytes.chunks(piece) {
        pair.screen.feed(bytes);
        pair.tell(true);
    }
    let (row, column, _) = pair.shown.cursor;
    let rows = pair.shown.rows.iter().map(|row| {
        let line: String = row.runs.iter().map(|run| run.text.as_str()).collect();
        line.trim_end().to_owned()
    });
    let rows: Vec<String> = rows.collect();
    format!("{row} {column}\n{}", rows.join("\n"))
}

#[test]
fn every_sequence_does_what_it_does_in_tmux() {
    let mut screens = SCREENS.lines();
    let mut others = Vec::new();
    for case in CASES.lines() {
        let (name, text) = case.split_once(": ").unwrap();
        assert_eq!(screens.next().unwrap(), format!("{name}:"));
        let (row, column) = screens.next().unwrap().split_once(' ').unwrap();
        // A cursor that waits to wrap stands behind the last column there.
        let column = column.parse().unwrap_or(0).min(SIZE.0 - 1);
        let rows: Vec<&str> = (0..SIZE.1)
            .map(|_| screens.next().unwrap().trim_end())
            .collect();
        let expect = format!("{row} {column}\n{}", rows.join("\n"));
        let bytes = unescaped(text);
        let whole = shown(&bytes, bytes.len());
        assert_eq!(whole, shown(&bytes, 1), "{name}, byte by byte");
        let other = OTHERWISE.iter().find(|(known, _)| *known == name);
        match other {
            Some((_, other)) => assert_eq!(whole, *other, "{name}"),
            None if whole != expect => others.push(format!("{name}: {whole}\nnot {expect}\n")),
            None => {}
        }
    }
    assert!(others.is_empty(), "{}", others.join("\n"));
}
