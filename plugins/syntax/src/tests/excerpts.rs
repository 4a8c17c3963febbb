use std::slice;

use syntax_engine::folds;

use super::{SAMPLES, edit, parse, styles, styles_in};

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

fn functions_in_go(count: usize) -> String {
    let function = "func f(a, b int) int {\n\ttotal := g(a, b) + h(a*2, \"text\")\n\treturn a\n}\n";
    format!("package a\n{}", function.repeat(count))
}

#[test]
fn a_pause_parses_a_longer_word_in_the_excerpt() {
    let text = functions_in_go(200);
    let at = text.find("total").unwrap() + "total".len();
    let view = 0..at + 100;
    let mut document = parse("go", &text);
    document.excerpt(slice::from_ref(&view)).unwrap();

    edit(&mut document, at..at, "s");
    assert!(document.can_wait_for_pause());
    document.stop_waiting();
    assert!(!document.can_wait_for_pause());
    assert!(document.has_excerpt());
}

#[test]
fn one_request_after_a_burst_of_edits_gives_the_tree_of_a_fresh_parse() {
    let pieces = ["x", " ", "\n", "\"", "{", "}", "(", "/*", "if ", "```"];
    let mut seed = 1_u64;
    let mut random = |bound: usize| {
        seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (seed >> 33) as usize % bound
    };

    for [language, text, _] in SAMPLES {
        let text = text.repeat(5000 / text.len());
        for round in 0..6 {
            let mut document = parse(language, &text);
            let at = random(text.chars().count());
            for _ in 0..=random(4) {
                edit(&mut document, at..at, pieces[random(pieces.len())]);
                // Every other burst stays unparsed, as in a hidden buffer.
                if round % 2 == 0 {
                    document.excerpt(slice::from_ref(&(at..at + 1)));
                }
            }
            assert!(document.request_exact_tree());
            while !document.step() {}

            let fresh = parse(language, &document.mirror().text().to_string());
            let [found, expected] = [&document, &fresh].map(|document| {
                let parsed = document.parsed().unwrap();
                let nodes = parsed.tree.root_node().to_sexp();
                (nodes, folds::ranges(parsed), styles(document))
            });
            assert!(found == expected, "{language}, round {round}");
        }
    }
}
