//! The edit must lead to the new text, and leave alone what both texts have.

use alloc::format;
use alloc::string::{String, ToString};

use super::*;
use crate::dice::Dice;
use crate::text::edit::Bias;

fn checked(old: &str, new: &str) -> Vec<Splice> {
    let mut text = Text::from(old);
    let edit = splices(&text, &new.into());
    edit::check(&edit, text.len()).unwrap();
    edit::apply(&mut text, &edit);
    assert_eq!(text.to_string(), new);
    assert!(edit.windows(2).all(|it| it[0].at.q1 < it[1].at.q0));
    edit
}

/// Checks that the cursor, `|`, goes from its place in one text to that in the other.
fn check_cursor(old: &str, new: &str) {
    let cursor = |text: &str| count(text.split_once('|').unwrap().0);
    let edit = checked(&old.replace('|', ""), &new.replace('|', ""));
    assert_eq!(
        edit::map(&edit, cursor(old), Bias::Left),
        cursor(new),
        "{old:.80}"
    );
}

fn rows(word: &str, count: usize) -> String {
    Vec::from_iter((0..count).map(|n| format!("{word} {n}\n"))).concat()
}

#[test]
fn only_the_characters_that_differ_are_replaced() {
    assert_eq!(checked("a\nb\n", "a\nb\n"), []);
    let deletions = [Span::new(1, 3), Span::new(7, 8)].map(|at| Splice::new(at, ""));
    assert_eq!(checked("a  \nb\nc \n", "a\nb\nc\n"), deletions);
    assert_eq!(
        checked("é漢 one\n", "é漢 öne\n"),
        [Splice::new(Span::new(3, 4), "ö")]
    );
}

#[test]
fn a_cursor_stays_with_its_text() {
    check_cursor("a\nb|\nc\n", "A\nb|\nC\n");
    check_cursor("row 1\n|row 3\n", "row 1\nrow 2\n|row 3\n");
    check_cursor("row 1|\r\nrow 3\r\n", "row 1|\r\nrow 2\r\nrow 3\r\n");
    check_cursor("row 1\nrow 2\nr|ow 3\n", "row 1\nr|ow 3\n");
    check_cursor("f(one,t|wo)\n", "f(\n\tone,\n\tt|wo,\n)\n");
}

#[test]
fn blank_lines_do_not_take_a_cursor_to_another_line() {
    let text = |line: &dyn Fn(usize) -> String, cursor: usize| {
        let all = String::from_iter((0..10).map(line));
        all.replace(&format!("v{cursor}"), &format!("v|{cursor}"))
    };
    for cursor in 0..10 {
        let loose = text(&|n| format!("let   v{n}={n}\n\n\n"), cursor);
        let formatted = text(&|n| format!("let v{n} = {n};\n\n"), cursor);
        check_cursor(&loose, &formatted);
        check_cursor(&formatted, &loose);
    }
}

#[test]
fn a_cursor_survives_changes_that_are_longer_than_a_window() {
    let kept = rows("kept", 3000).replace("kept 1500", "ke|pt 1500");
    let old = format!("{kept}{}", rows("deleted", 5000));
    check_cursor(&old, &format!("{}{kept}", rows("inserted", 5000)));
    check_cursor(&kept, &kept.replace('\n', "\r\n"));
}

#[test]
fn a_text_without_unique_lines_is_compared_too() {
    let same = "same\n".repeat(5000);
    let edit = checked(
        &format!("a\n{same}b\n{same}c"),
        &format!("x\n{same}y\n{same}z"),
    );
    assert_eq!(
        Vec::from_iter(edit.iter().map(|it| it.text.as_str())),
        ["x", "y", "z"]
    );
}

#[test]
fn the_closest_hunks_are_joined_first() {
    let found = hunks(&"a b kept c".into(), &"x y kept z".into(), 2);
    assert_eq!(
        Vec::from_iter(found.iter().map(|it| it.old)),
        [Span::new(0, 3), Span::new(9, 10)]
    );
}

#[test]
fn any_text_leads_to_any_other() {
    const PIECES: [&str; 9] = ["a", "b", "é漢", " ", "\n", "\n", "\r\n", "\r", "("];
    let mut dice = Dice(1);
    for len in (0..3000).map(|round| round % 30).chain([9000]) {
        let mut text = || String::from_iter((0..len).map(|_| dice.pick(&PIECES)));
        let shared = text();
        checked(&(text() + &shared), &(shared + &text()));
    }
}
