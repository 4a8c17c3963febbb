use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use alloc::{format, vec};

use super::history::Step;
use super::locate::locate;
use super::merge::{Timing, merge};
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
        let now = other.edited();
        let merged = merge(&patch, &now, known, "/f", BufferKind::File, Timing::Late);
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
fn edits_with_an_unchanged_line_between_them_are_merged() {
    for (one, other, expected) in [
        (
            "a\nb\n[c\n|]d\ne\n",
            "[a|A]\nb\nc\nd\n[e|E]\n",
            "A\nb\nd\nE\n",
        ),
        (
            "a\n}\n[|x]\n{\nb\n",
            "[a|A]\n}\n\n{\n[b|B]\n",
            "A\n}\nx\n{\nB\n",
        ),
        ("a\n[|x\n]\nb\n", "a\n[|\ny]\nb\n", "a\nx\n\ny\nb\n"),
        ("  [|x\n  ]a\n  b\n", "  a\n[  b\n|]", "  x\n  a\n"),
    ] {
        check(one, other, expected, &[]);
        check(other, one, expected, &[]);
    }
}

#[test]
fn edits_within_lines_with_an_unchanged_word_between_them_are_merged() {
    for (ours, theirs, expected) in [
        (
            "one and two[|!] or three",
            "[one|1] and two or [three|3]",
            "1 and two! or 3",
        ),
        (
            "今日は[|とても]良い天気",
            "[今|明]日は良い[天気|日]",
            "明日はとても良い日",
        ),
        ("[|// ]size = 1\n", "size = [1|2]\n", "// size = 2\n"),
        ("a = [1|3]\nb = 2\n", "a = 1\nb = [2|4]\n", "a = 3\nb = 4\n"),
        ("[a|A] b [c|C] d e\n", "[a|A] b c d [e|E]\n", "A b C d E\n"),
        (
            "if a {\nb([|1]);\n}\n",
            "[if a {\nb();\n}\n|if a {\n  b();\n}\n]",
            "if a {\n  b(1);\n}\n",
        ),
        ("a\nb[|x]\nc\n", "a[|z]\nb\nc[|z]\n", "az\nbx\ncz\n"),
        ("[|x ]a\n", "a\n[|b]", "x a\nb"),
        ("a[|!]\nb", "a\nb[|\n]", "a!\nb\n"),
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
        ("a\n[b\n|]b\nb\nc\n", "a\nb\nb\n[b\n|]c\n", "a\nb\nb\nc\n"),
    ] {
        check(ours, theirs, expected, &[]);
    }
}

#[test]
fn a_swap_of_equal_lines_is_not_withdrawn() {
    let patch = parse("a\n[b\n|]b[|\nb]\nc\n\nd\n");
    for now in ["a\nb\nb\nc\n\nd\n", "a\nb\nb\nc\n\nD\n"] {
        for timing in [Timing::Live, Timing::Late] {
            let merged = merge(&patch, &now.into(), None, "/f", BufferKind::File, timing);
            assert!(merged.withdrawn.is_empty(), "{now:?} {timing:?}");
            assert!(merged.conflicts.is_empty(), "{now:?} {timing:?}");
        }
    }
}

#[test]
fn among_repeated_lines_an_edit_stays_with_the_line_that_it_was_made_in() {
    let edit = "match x {\na,\n[b|B],\nc,\n}\nend\n";
    let copy = "match x {\na,\nb,\nc,\n}\n[|a,\nb,\nc,\n}\n]end\n";
    check(
        copy,
        edit,
        "match x {\na,\nB,\nc,\n}\na,\nb,\nc,\n}\nend\n",
        &[],
    );

    // With a change above it, a diff can take the copy for the original.
    let ours = parse(&format!("[|// ]{copy}"));
    let now = parse(edit).edited();
    let merged = merge(&ours, &now, None, "/f", BufferKind::File, Timing::Late);
    assert_eq!(merged.conflicts.len(), 1);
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

/// Checks that each of two edits conflicts with the other, and leaves the other's text as it is.
fn check_clash(one: &str, other: &str) {
    for (ours, theirs) in [(one, other), (other, one)] {
        let [patch, other] = [ours, theirs].map(parse);
        assert_eq!(patch.base, other.base, "{ours:?}");
        for known in [Some(other.strokes[0].splices.clone()), None] {
            let case = format!("{ours:?} with {theirs:?}, known: {}", known.is_some());
            let now = other.edited();
            let merged = merge(&patch, &now, known, "/f", BufferKind::File, Timing::Late);
            assert!(merged.strokes.is_empty(), "{case}: {:?}", merged.strokes);
            assert_eq!(merged.conflicts.len(), 1, "{case}");
        }
    }
}

#[test]
fn edits_without_a_whole_word_between_them_conflict() {
    for (one, other) in [
        ("port:[| 8080]\n", "port:[| 9090]\n"),
        ("dir = '[|/opt]'\n", "dir = '[|/usr]'\n"),
        ("x = price[| + tax]\n", "x = price[|  # cents]\n"),
        ("f([1|3], 2)\n", "f(1, [2|4])\n"),
        ("[|// ]size = 1\n", "size[|s] = 1\n"),
        ("v [1|2].5.0\n", "v 1.5.[0|1]\n"),
        ("a [b |]c d\n", "a [b c |]d\n"),
    ] {
        check_clash(one, other);
    }
}

#[test]
fn lines_that_are_added_or_removed_next_to_a_change_conflict() {
    for (one, other) in [
        ("if a:\n  b[|\n  c]\nd\n", "if a:\n  b\n[|else:\n  e\n]d\n"),
        ("a b[|\nnew]\nc\n", "[a|A] b\nc\n"),
        ("a\r\n[|new\r\n]b c\r\n", "a\r\nb [c|C]\r\n"),
        ("a\n[|new\n]b\nc\n", "a\n[b\n|]c\n"),
        ("a\n[b\n|]c\nd\n", "a\n[b\nc\n|]d\n"),
        ("a\n[b\n|]c\nd\n", "a\nb\n[c\n|]d\n"),
        ("a[ |\n]b c d\n", "a b c [d|D]\n"),
        ("a\n[b\n|]b\nb\nc\n", "a\nb\nb\nb\n[c|C]\n"),
    ] {
        check_clash(one, other);
    }
}

#[test]
fn a_move_applies_whole_or_not_at_all() {
    let moved = "[f(1)\n|]a\nb\nc\nd\n[|f(1)\n]e\n";
    check(
        moved,
        "f(1)\na\n[b|B]\nc\nd\ne\n",
        "a\nB\nc\nd\nf(1)\ne\n",
        &[],
    );
    check(moved, moved, "a\nb\nc\nd\nf(1)\ne\n", &[]);

    for (one, other) in [
        (moved, "f([1|2])\na\nb\nc\nd\ne\n"),
        (moved, "f(1)\na\nb\nc\nd\n[|g\n]e\n"),
        (moved, "[f(1)\n|]a\nb\nc\nd\ne\n"),
        (moved, "[f(1)\n|]a\nb\n[|f(1)\n]c\nd\ne\n"),
        (
            "[unlock\ng\n|]a\nb\nc\n[|  unlock\n  h\n]",
            "unlock\n[g|G]\na\nb\nc\n",
        ),
        ("}\na\n[}\n|]b\nc\nd\n[|}\n]", "}\n[a|A]\n}\nb\nc\nd\n"),
        (
            "[x|y] equals 1\na\nb\n[y|x] equals 1\n",
            "x equals [1|2]\na\nb\ny equals 1\n",
        ),
        (
            "f([size, |]a)\nb\ng(c[|, size])\n",
            "f([size|len], a)\nb\ng(c)\n",
        ),
    ] {
        check_clash(one, other);
    }
}

#[test]
fn the_conflict_of_a_move_has_both_ends_and_spares_the_changes_between_them() {
    check(
        "[f(1)\n|]a\nb\nc\nd\ne\n[|f(1)\n]z\n",
        "f([1|2])\na\nb\n[c|C]\nd\ne\nz\n",
        "f(2)\na\nb\nC\nd\ne\nz\n",
        &[(1, "f(2)\na\nb\nC\nd\ne\nz", "a\nb\nC\nd\ne\nf(1)\nz")],
    );
}

#[test]
fn a_change_of_line_endings_conflicts_with_nothing() {
    let to_crlf = "a[|\r]\nb[|\r]\nc[|\r]\n";
    for (one, other, expected) in [
        ("a\n[b\n|]c\n", to_crlf, "a\r\nc\r\n"),
        ("a[\n| ]b\nc[|;\nd]\n", to_crlf, "a b\r\nc;\r\nd\r\n"),
        ("[a\r\n|]b\r\nc\r\n", "a[\r|]\nb[\r|]\n[c\r|C]\n", "b\nC\n"),
    ] {
        check(one, other, expected, &[]);
        check(other, one, expected, &[]);
    }
    check(
        "[a|x]\nb\n",
        "[a|y\r]\nb[|\r]\n",
        "y\r\nb\r\n",
        &[(1, "y\r", "x\r")],
    );
}

#[test]
fn two_changes_of_one_word_or_number_conflict() {
    for (one, other) in [
        ("wait = [3|6]0 s\n", "wait = 3[0|5] s\n"),
        ("wait = [|-]30 s\n", "wait = 30[|0] s\n"),
        ("wait = [1|2].5 s\n", "wait = 1.[5|7] s\n"),
        ("wait = [1|2],000 s\n", "wait = 1,[0|5]00 s\n"),
        ("wait = [3|]0 s\n", "wait = 3[0|] s\n"),
        ("let [max|min]_len = x\n", "let max_[len|size] = x\n"),
        (
            "a { [margin|padding]-top: 0 }",
            "a { margin-[top|left]: 0 }",
        ),
        (
            "due on [01|02]/15/2024 now\n",
            "due on 01/[15|31]/2024 now\n",
        ),
        ("wait = [３|６]０ s\n", "wait = ３[０|５] s\n"),
        ("so [we|I]'ll go\n", "so we'[ll|re] go\n"),
        ("if a [<|>] b\n", "if a <[|=] b\n"),
        ("say [word|] now\n", "say word[|s] now\n"),
        ("call f([|x]) now\n", "call f([|1]) now\n"),
        ("x y [한|영]국어 z\n", "x y 한국[어|말] z\n"),
    ] {
        check_clash(one, other);
    }
}

#[test]
fn a_change_of_a_line_that_was_deleted_replaced_or_joined_conflicts() {
    for (one, other) in [
        ("a\n[b\n|]c\n", "a\n[|// ]b\nc\n"),
        ("a[\nb|]\nc\n", "a\nb[|;]\nc\n"),
        ("a\n[x = 1|return]\nc\n", "a\nx = 1[| + 2]\nc\n"),
        ("a\n  [pass|break]\n", "a\n  pass[|  # later]\n"),
        ("one two[\n| ]three four\n", "one two\nthree four[| # x]\n"),
        ("one two[\n| ]three four\n", "[|// ]one two\nthree four\n"),
        ("one two[\n| ]three four\n", "one two[|\nnew]\nthree four\n"),
        ("one two[\n| ]three four\n", "one two\n[|new\n]three four\n"),
        ("a\n[|f();]\nb\n", "a\n[|(g)]\nb\n"),
    ] {
        check_clash(one, other);
    }
    let conflict = (2, "c", "bb\nc");
    check("a\nb[b|]b\nc\n", "a\n[bbb\n|]c\n", "a\nc\n", &[conflict]);
}

#[test]
fn a_line_that_is_added_to_an_indented_block_conflicts() {
    let wrapped = "def f():\n[|  if sure:\n  ]  log(x)\n\n[|  ]  unlock(x)\n\nend()\n";
    for added in [
        "def f():\n  log(x)\n\n  unlock(x)[|\n  remove(x)]\n\nend()\n",
        "def f():\n  log(x)\n\n  unlock(x)\n[|  remove(x)\n]\nend()\n",
        "def f():\n  log(x)\n\n  [|check(x)\n  ]unlock(x)\n\nend()\n",
        "def f():\n  log(x)\n[|  check(x)]\n  unlock(x)\n\nend()\n",
        "def f():[|\n  first()]\n  log(x)\n\n  unlock(x)\n\nend()\n",
    ] {
        check_clash(wrapped, added);
    }
    check(
        "def f():\n  log(x)\n\n  unlock(x)\n\n[|more()\n]end()\n",
        wrapped,
        "def f():\n  if sure:\n    log(x)\n\n    unlock(x)\n\nmore()\nend()\n",
        &[],
    );
}

#[test]
fn added_lines_get_the_endings_that_the_file_has_now() {
    let to_crlf = "a[|\r]\nb[|\r]\n";
    check("a[|\nnew]\nb\n", to_crlf, "a\r\nnew\r\nb\r\n", &[]);
    check("a\n[|1\n2\n]b\n", to_crlf, "a\r\n1\r\n2\r\nb\r\n", &[]);
    let to_lf = "a[\r|]\nb[\r|]\n";
    check("a[|\r\nnew]\r\nb\r\n", to_lf, "a\nnew\nb\n", &[]);
    check("a[|\r]\nb\n", "a\nb\n[|c\n]", "a\r\nb\nc\n", &[]);
}

#[test]
fn people_who_type_together_may_share_a_word() {
    let [ours, theirs] = ["[3|6]0", "3[0|5]"].map(parse);
    let known = Some(theirs.strokes[0].splices.clone());
    let now = theirs.edited();
    let merged = merge(&ours, &now, known, "/f", BufferKind::File, Timing::Live);
    assert!(merged.conflicts.is_empty());
    assert_eq!(merged.strokes[0].splices, ours.strokes[0].splices);
}

#[test]
fn live_typing_stays_with_a_short_word_that_others_have_added_to() {
    for (ours, now, expected) in [
        ("<cy[|;x]>", "<ccyn>", "<ccy;xn>"),
        ("a y[|z] b", "a cyn b", "a cyzn b"),
        ("a cat[|z] b", "a chan b", "a chanz b"),
    ] {
        let mut patch = parse(ours);
        patch.strokes[0].joining.is_continued = true;
        let base = Text::from(now);
        let strokes = merge(&patch, &base, None, "/f", BufferKind::File, Timing::Live).strokes;
        assert_eq!(Patch { base, strokes }.edited().to_string(), expected);
    }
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
