use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use alloc::{format, vec};

use super::history::Step;
use super::locate::locate;
use super::merge::merge;
use super::patch::Patch;
use super::stroke::Stroke;
use crate::model::entry::BufferKind;
use crate::text::edit::Splice;
use crate::text::{self, Span, Text};

/// Parses a text in which `[old|new]` marks each splice.
fn parse(marked: &str) -> Patch {
    let mut base = String::new();
    let mut splices = Vec::new();
    for part in marked.split(['[', ']']) {
        let start = text::count(&base);
        let (old, new) = part.split_once('|').unzip();
        base += old.unwrap_or(part);
        splices.extend(new.map(|new| Splice::new(Span::new(start, text::count(&base)), new)));
    }
    let joining = Step::settled(Vec::new().into()).joining;
    Patch {
        base: base.as_str().into(),
        strokes: vec![Stroke::new(splices, joining)],
    }
}

/// Checks the merged text and the conflicts, with known changes and with inferred ones.
fn check(ours: &str, theirs: &str, expected: &str, conflicts: &[(u64, &str, &str)]) {
    let [patch, other] = [ours, theirs].map(parse);
    assert_eq!(patch.base, other.base, "{ours:?}");
    for known in [Some(other.strokes[0].splices.clone()), None] {
        let case = format!("{ours:?} with {theirs:?}, known: {}", known.is_some());
        let merged = merge(&patch, &other.edited(), known, "/f", BufferKind::File);
        let result = Patch {
            base: other.edited(),
            strokes: merged.strokes,
        };
        assert_eq!(result.edited().to_string(), expected, "{case}");
        let found = merged
            .conflicts
            .iter()
            .map(|it| (it.line, &*it.current, &*it.yours));
        assert_eq!(Vec::from_iter(found), conflicts, "{case}");
    }
}

#[test]
fn edits_that_do_not_overlap_are_merged() {
    for (ours, theirs, expected) in [
        ("one two[|!] three", "[one|1] two [three|3]", "1 two! 3"),
        ("a\n[b\n|]c\nd\n", "[a|A]\nb\nc\n[d|D]\n", "A\nc\nD\n"),
        ("a[|;]\nb\n", "a[|\nnew]\nb\n", "a;\nnew\nb\n"),
        (
            "a[|;]\r\nb\r\n",
            "a[|\r\nnew]\r\nb\r\n",
            "a;\r\nnew\r\nb\r\n",
        ),
        ("a\n[|// ]b\n", "a\n[|new\n]b\n", "a\nnew\n// b\n"),
        ("a\n[|mine\n]b\nc\n", "a\n[b\n|]c\n", "a\nmine\nc\n"),
        (
            "今日は[|とても]良い天気",
            "[今|明]日は良い[天気|日]",
            "明日はとても良い日",
        ),
        ("abc[|-]def", "[|x]abcdef[|y]", "xabc-defy"),
        (
            "if a {\nb([|1]);\n}\n",
            "[if a {\nb();\n}\n|if a {\n  b();\n}\n]",
            "if a {\n  b(1);\n}\n",
        ),
        ("a[|!]\nb", "a\nb[|\n]", "a!\nb\n"),
        (
            "f(a) {\n[|x]\n}\ng\n",
            "f(a[|, b]) {\n\n}\n[g|h]\n",
            "f(a, b) {\nx\n}\nh\n",
        ),
        (
            "a\n}\n[|x]\n{\nb\n",
            "[a|A]\n}\n\n{\n[b|B]\n",
            "A\n}\nx\n{\nB\n",
        ),
    ] {
        check(ours, theirs, expected, &[]);
    }
}

#[test]
fn an_edit_that_both_have_made_is_made_once() {
    for (ours, theirs, expected) in [
        ("a[\nb|]\nc\n", "a\n[b\n|]c\n", "a\nc\n"),
        ("a[|\nb]\nc\n", "a\n[|b\n]c\n", "a\nb\nc\n"),
        ("[x y z|1 y 2]\n", "[x|1] y [z|2]\n", "1 y 2\n"),
        ("a\nb[b|]b\nc\n", "a\n[bbb\n|]c\n", "a\nc\n"),
    ] {
        check(ours, theirs, expected, &[]);
    }
}

#[test]
fn a_conflict_has_its_line_and_both_texts() {
    check(
        "[|0\n]a\nx = [1|2]\n",
        "a\nx = [1|3]\n",
        "0\na\nx = 3\n",
        &[(3, "x = 3", "x = 2")],
    );
    check(
        "a\n[|// ]b\nc\n",
        "a\n[b\n|]c\n",
        "a\nc\n",
        &[(2, "c", "// b\nc")],
    );
    check("a\nb[|;]\n", "a\n[b\n|]", "a\n", &[(1, "a\n", "a\nb;\n")]);
    check(
        "red[|dish] fox",
        "[red fox|big cat]",
        "big cat",
        &[(1, "big cat", "reddish fox")],
    );
    check(
        "a [b c d |]e",
        "a b [|new ]c d e",
        "a b new c d e",
        &[(1, "a b new c d e", "a e")],
    );
}

#[test]
fn a_stretch_is_found_only_where_it_certainly_is() {
    let lines = |numbers: core::ops::Range<u32>| {
        Vec::from_iter(numbers.map(|it| format!("line {it}\n"))).concat()
    };
    let old = Text::from(lines(100..200).as_str());
    let at = Span::new(9 * 40, 9 * 60);
    let find = |now: &str| locate(&old, at, &now.into()).map(|it| it.q0);
    assert_eq!(find(&lines(110..200)), Some(9 * 30));
    assert_eq!(
        find(&lines(110..190).replace("line 150", "other 50")),
        Some(9 * 30)
    );
    assert_eq!(find(&(lines(100..140) + &lines(160..200))), None);
    let same = |count| Text::from("the same\n".repeat(count).as_str());
    assert_eq!(locate(&same(100), at, &same(100)), Some(at));
    assert_eq!(locate(&same(100), at, &same(101)), None);
}
