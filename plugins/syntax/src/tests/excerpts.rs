use std::slice;

use super::{SAMPLES, edit, parse, styles_in};

/// Types into the middle of a text, and compares each excerpt with a full parse.
fn check(language: &str, text: &str) {
    let mut document = parse(language, text);
    let middle = text.chars().count() / 2;
    let at = middle + text.chars().skip(middle).position(|c| c == 'é').unwrap();
    for (typed, view) in [
        ("b", at - 300..at + 300),
        (" 1", at - 300..at + 300),
        ("c", 0..600),
    ] {
        edit(&mut document, at..at, typed);
        let whole = parse(language, &document.mirror().text().to_string());
        let excerpt = document.excerpt(slice::from_ref(&view)).unwrap();
        let parts = excerpt.parsed().unwrap().tree.included_ranges();
        let len: usize = parts.iter().map(|it| it.end_byte - it.start_byte).sum();
        assert!(len < 5000, "{language}: {len} bytes");
        assert_eq!(
            styles_in(excerpt, view.clone()),
            styles_in(&whole, view),
            "{language}"
        );
    }
    document.request_exact_tree();
    assert!(!document.has_excerpt());
}

#[test]
fn an_excerpt_has_the_colours_of_the_whole_text() {
    for [language, text, _] in SAMPLES {
        check(language, &text.repeat(12_000 / text.len()));
    }
}

#[test]
fn an_excerpt_keeps_the_nodes_around_it() {
    for [language, head, item, tail] in [
        ["java", "class A {\n", "  A(int b) { f(\"é\"); }\n", "}\n"],
        [
            "python",
            "class A:\n",
            "  def f(b):\n    g('é')\n",
            "x = 1\n",
        ],
        [
            "json",
            "{\"a\": {\n",
            "  \"b\": \"é\",\n",
            "  \"c\": 1\n}}\n",
        ],
        ["yaml", "a:\n", "  - b: é\n    c: 1\n", "d: 2\n"],
    ] {
        check(language, &[head, &item.repeat(1000), tail].concat());
    }
}

#[test]
fn one_long_line_has_no_excerpt() {
    let mut document = parse("json", &format!("[{}1]", "1234567, ".repeat(10_000)));
    assert!(document.excerpt(slice::from_ref(&(0..100))).is_none());
}
