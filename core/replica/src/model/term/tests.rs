//! Terminals whose text follows their lines.

use alloc::string::ToString;
use alloc::vec;

use super::*;
use crate::dice::Dice;

const LIMITS: ApplyLimits = ApplyLimits {
    undo_len: 1000,
    annotation_count: 10,
    scrollback_count: 4,
};

fn line(text: &str, style: u64) -> TermLine {
    let is_wrapped = text.ends_with('>');
    let run = |text: &str| TermRun {
        text: text.into(),
        style,
    };
    let runs = text.trim_end_matches('>').split_inclusive(' ').map(run);
    TermLine {
        runs: runs.collect(),
        is_wrapped,
    }
}

fn rows(first: u16, texts: &[&str]) -> TermOp {
    TermOp::Rows {
        first,
        lines: texts.iter().map(|text| line(text, 0)).collect(),
    }
}

/// Applies operations to a screen of three rows, and returns what it is then.
fn after(ops: &[TermOp]) -> Term {
    let mut term = Term::new(9, 3, "/bin/rc -l".into()).unwrap();
    for op in ops {
        term.apply(op, &LIMITS).unwrap();
        // The text is that of the lines, however it came about.
        let bytes = postcard::to_vec(&term).unwrap();
        let read: Term = postcard::from_bytes(&bytes).unwrap();
        assert_eq!(read.text().text().to_string(), text(&term), "{op:?}");
        assert_eq!(read.screen(), term.screen(), "{op:?}");
    }
    term
}

fn text(term: &Term) -> String {
    term.text().text().to_string()
}

#[test]
fn the_text_has_the_scrollback_and_then_the_screen() {
    let term = after(&[rows(0, &["one", "two", "three"])]);
    assert_eq!(
        (text(&term).as_str(), term.screen()),
        ("one\ntwo\nthree\n", 0)
    );
    let term = after(&[rows(0, &["one", "two", "three"]), TermOp::Rolled(1)]);
    assert_eq!(text(&term), "one\ntwo\nthree\n\n");
    assert_eq!(term.screen(), 4);
    let more = TermOp::Scrolled(vec![line("a name >", 0), line("goes on", 0)]);
    let term = after(&[rows(0, &["x", "y", "z"]), more]);
    assert_eq!(text(&term), "a name goes on\nx\ny\nz\n");
    assert_eq!(term.screen(), 15);
}

#[test]
fn a_full_scrollback_says_how_much_is_gone() {
    let lines = ["1", "2", "3"].map(|text| line(text, 0)).to_vec();
    let scrolled = || TermOp::Scrolled(lines.clone());
    let term = after(&[scrolled(), scrolled(), rows(0, &["s"])]);
    assert_eq!(text(&term), "3\n1\n2\n3\ns\n\n\n");
    assert_eq!((term.gone(), term.first_line), (4, 2));
    let term = after(&[scrolled(), TermOp::Recalled(2)]);
    assert_eq!(text(&term), "1\n\n\n\n");
    let term = after(&[scrolled(), TermOp::Recalled(u64::MAX)]);
    assert_eq!(text(&term), "\n\n\n");
}

#[test]
fn a_screen_grows_and_shrinks_at_its_end() {
    let resize = |rows| TermOp::Resize { columns: 9, rows };
    let filled = || rows(0, &["a", "b", "c"]);
    assert_eq!(text(&after(&[filled(), resize(4)])), "a\nb\nc\n\n");
    assert_eq!(text(&after(&[filled(), resize(1)])), "a\n");
    let mut term = after(&[filled()]);
    for bad in [TermOp::Rolled(4), rows(2, &["x", "y"]), resize(0)] {
        assert!(term.apply(&bad, &LIMITS).is_err(), "{bad:?}");
        assert_eq!(text(&term), "a\nb\nc\n");
    }
}

#[test]
fn its_name_is_its_directory_and_its_command() {
    let term = after(&[TermOp::Cwd("/tmp/a b".into())]);
    assert_eq!(term.text().name(), "/tmp/a b/-rc");
    assert_eq!(after(&[TermOp::Cwd("/".into())]).text().name(), "/-rc");
}

#[test]
fn styles_are_found_from_any_position() {
    let red = Style {
        ink: Colour::Indexed(1),
        ..Style::default()
    };
    let lines = vec![line("a b>", red.pack()), line("c", 0)];
    let term = after(&[TermOp::Scrolled(lines), rows(0, &["d"])]);
    let from = |q| -> Vec<(Span, Style)> { term.styles_from(q).collect() };
    let plain = Style::default();
    let all = [
        (Span::new(0, 2), red),
        (Span::new(2, 3), red),
        (Span::new(3, 4), plain),
        (Span::new(5, 6), plain),
    ];
    assert_eq!(from(0), all);
    assert_eq!(from(3), all[2..]);
    assert_eq!(from(5), all[3..]);
    assert_eq!(from(99), []);
}

/// Returns the lines of a terminal, without what a full scrollback has lost.
fn lines(term: &Term) -> (Vec<TermLine>, Vec<TermLine>) {
    let of = |line: &Arc<TermLine>| TermLine::clone(line);
    (
        term.scrollback.iter().map(of).collect(),
        term.rows.iter().map(of).collect(),
    )
}

#[test]
fn the_changes_to_a_frame_lead_there_and_say_no_more_than_that() {
    let limits = ApplyLimits {
        scrollback_count: u64::MAX,
        ..LIMITS
    };
    let mut dice = Dice(5);
    let mut term = Term::new(9, 3, "rc".into()).unwrap();
    for _ in 0..500 {
        let (mut scrollback, mut rows) = lines(&term);
        let mut number = |count| usize::try_from(dice.below(count)).unwrap();
        let recalled = number(20).saturating_sub(17).min(scrollback.len());
        scrollback.truncate(scrollback.len() - recalled);
        // Rows scroll off as they are, or after they were written over.
        let scrolled = number(5);
        let mut off: Vec<TermLine> = rows.drain(..scrolled.min(rows.len())).collect();
        for _ in 0..number(3) {
            let texts = ["", "a", "b c", "over>"];
            match off.first_mut() {
                Some(first) if number(2) == 0 => *first = line(texts[number(4)], 1),
                _ => off.push(line(texts[number(4)], 0)),
            }
        }
        rows.resize(3 + number(2), TermLine::default());
        let changed = number(rows.len() as u64);
        rows[changed] = line(["x", "y "][number(2)], 7);
        scrollback.extend(off.iter().cloned());
        let frame = Frame {
            columns: 9,
            rows: rows.clone(),
            recalled: recalled as u64,
            scrolled: off,
            cursor: (1, 2, true),
            modes: 3,
            title: Some("t".into()),
            ..Frame::default()
        };
        for op in term.changes(&frame) {
            term.apply(&op, &limits).unwrap();
        }
        assert_eq!(lines(&term), (scrollback, rows));
        let rest = Frame {
            recalled: 0,
            scrolled: Vec::new(),
            ..frame
        };
        assert_eq!(term.changes(&rest), []);
    }
}

#[test]
fn a_line_that_scrolls_in_costs_a_line() {
    let mut term = after(&[rows(0, &["one", "two", "three"])]);
    let frame = Frame {
        columns: 9,
        rows: ["two", "three", "four"].map(|text| line(text, 0)).to_vec(),
        scrolled: vec![line("one", 0)],
        cursor: term.cursor,
        ..Frame::default()
    };
    let changes = term.changes(&frame);
    assert_eq!(changes, [TermOp::Rolled(1), rows(2, &["four"])]);
    for op in changes {
        term.apply(&op, &LIMITS).unwrap();
    }
    assert_eq!(text(&term), "one\ntwo\nthree\nfour\n");
}

#[test]
fn only_a_shell_without_arguments_is_a_shell() {
    let is_shell = |command: &str| Term::new(4, 2, command.into()).unwrap().is_shell();
    for command in ["/bin/bash", "zsh", "/opt/fish-4.0/bin/fish"] {
        assert!(is_shell(command), "{command}");
    }
    for command in ["make", "bash deploy.sh", "./sh", "/a;b/sh", "sh\nrm x", ""] {
        assert!(!is_shell(command), "{command}");
    }
}
