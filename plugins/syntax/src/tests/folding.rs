use syntax_engine::folds;
use syntax_engine::outline::Outline;

use super::*;

/// A language, a text with `|` for line ends, and the first and last line of each fold.
const CASES: &[[&str; 3]] = &[
    [
        "vue",
        "<template>|<p>|a|</p>|</template>|<script>|f({|  a,|})|</script>|\
         <style>|a {|  b: c;|}|</style>|",
        "1-4 2-3 6-9 7-8 11-14 12-13",
    ],
    ["html", "<!-- a|b -->|<ul>|<li>c|<li>d|</ul>|", "1-2 3-5"],
    ["css", "@media print {|  a {|    b: c;|  }|}|", "1-4 2-3"],
    [
        "rust",
        "use a;|use b;||/// é|/// b|fn f(|  a: u8,|) {|  g(a,|    1);||}|",
        "1-2 4-5 6-7 8-11 9-10",
    ],
    [
        "rust",
        "fn f() {|  if a {|    b // c|    // d|  } else {|    e|  }|}|/* f|*/",
        "1-7 2-4 5-6 9-10",
    ],
    ["rust", "fn f() {|}|fn g(a: u8,|  b: u8) {|  c|}", "4-5"],
    [
        "c",
        "#if A|int a;|#else|int b;|#endif|int f()|{|  switch (a) {|  case 1:|    g();|  }|}|",
        "1-2 3-4 7-11 8-10 9-10",
    ],
    ["cpp", "namespace a {|class B {|  int c;|};|}|", "1-4 2-3"],
    [
        "go",
        "package a|import (|  \"b\"|)|func f() {|  switch {|  case a:|    g()|\
         |  default:|    h(`|x`)|  }|}|",
        "2-3 5-13 6-12 7-8 10-12 11-12",
    ],
    [
        "python",
        "for a in f(range(1)):|  b = 1|  c = 2| ||x = 1| |y = 2|",
        "1-3",
    ],
    [
        "python",
        "@d|def f(|  a,|):|  '''x|  y'''|  if a:|    b|  elif c:|    d|  else:|    e|",
        "2-3 4-12 5-6 7-8 9-10 11-12",
    ],
    [
        "javascript",
        "function f() {|  if (a) {b.push({|    c: 1|  })} else {|    d()|  }|}|",
        "1-6 2-3 4-5",
    ],
    [
        "typescript",
        "interface A {|  b: string|}|/**| * c| */|let d = [|  1,|]|",
        "1-2 4-6 7-8",
    ],
    ["tsx", "let a = <b>|  <c|    d=\"1\"|  />|</b>|", "1-4 2-4"],
    [
        "java",
        "import a.B;|import a.C;|class D {|  void e() {|    f();|  }|}|",
        "1-2 3-6 4-5",
    ],
    [
        "bash",
        "f() {|  if a; then|    b|  else|    c|  fi|}|for a in b; do|  c|done|",
        "1-6 2-3 4-5 8-9",
    ],
    ["json", "{|  \"a\": [|    1|  ],|  \"b\": {}|}|", "1-5 2-3"],
    ["toml", "[a]|b = [|  1,|]||[[c]]|d = 1|[e]|", "1-4 2-3 6-7"],
    ["yaml", "a:|  - b: 1|    c: 2|  - d||e: 1|", "1-4 2-3"],
    [
        "markdown",
        "intro|more||# A|## B||text| |**bold**||## Empty||# C|```sh|# no heading {|```|",
        "4-11 5-9 13-16 14-16",
    ],
    [
        "markdown",
        "A|===|a||B|---|- b|  c|- d||C|===|",
        "1-9 5-9 7-8 11-12",
    ],
];

fn ranges(document: &Document) -> Vec<Range<usize>> {
    folds::ranges(document.parsed().unwrap())
}

#[test]
fn every_language_folds_with_any_line_ending() {
    let mut wrong = Vec::new();
    for [language, text, expected] in CASES {
        for ending in ["\n", "\r\n"] {
            let document = parse(language, &text.replace('|', ending));
            let line = |at| document.mirror().text().char_to_line(at) + 1;
            let lines = |at: Range<usize>| format!("{}-{}", line(at.start), line(at.end - 1));
            let found = Vec::from_iter(ranges(&document).into_iter().map(lines));
            wrong.extend((found.join(" ") != *expected).then_some((text, found)));
        }
    }
    assert!(wrong.is_empty(), "{wrong:?}");
}

#[test]
fn the_outermost_folds_are_kept_at_the_limit() {
    let text = format!("[\n{}1\n]", "[\n1\n],\n".repeat(folds::COUNT_MAX + 9));
    let found = ranges(&parse("json", &text));
    assert_eq!(found.len(), folds::COUNT_MAX);
    assert_eq!(found[0], 0..text.len() - 1);
}

/// Plays apex, which moves the ranges that it has through edits.
#[test]
fn sending_only_changes_leaves_apex_with_the_current_ranges() {
    let pieces = ["", "é", "\n", "{\n", "}\n", "// a\n", "fn g() {\n1\n}\n"];
    let mut document = parse("rust", &"fn f() {\n  [\n  1\n  ]\n}\n".repeat(30));
    let (mut outline, mut shown, mut sent_count) = (Outline::default(), Vec::new(), 0);
    for round in 0..200 {
        let len = document.mirror().text().len_chars();
        let changed = outline.replace(ranges(&document), len);
        let is_changed = |at: &Range<usize>| {
            (changed.start..=changed.end).contains(&at.start)
                && (at.start < changed.end || changed.end == len)
        };
        shown.retain(|at| !is_changed(at));
        let sent = outline.ranges().iter().filter(|at| is_changed(at));
        sent_count += sent.clone().count();
        shown.extend(sent.cloned());
        shown.sort_by_key(|at| at.start);
        assert_eq!(shown, ranges(&document), "round {round}");
        let (start, piece) = (round * 7919 % len, pieces[round % pieces.len()]);
        let at = start..len.min(start + round % 3);
        let moved = |q: usize| match q <= at.start {
            true => q,
            false => q.max(at.end) - at.len() + piece.chars().count(),
        };
        shown = Vec::from_iter(shown.iter().map(|it| moved(it.start)..moved(it.end)));
        outline.edit(&replace(&mut document, at, piece));
    }
    assert!(sent_count < 200 * shown.len() / 2, "{sent_count}");
}
