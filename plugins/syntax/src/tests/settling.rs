use apex_sdk::Mirror;
use syntax_engine::document::Document;
use syntax_engine::folds;

use super::{SAMPLES, edit, grammar, parse};

const PIECES: [&str; 16] = [
    "",
    "x",
    " ",
    "\n",
    "\"",
    "{",
    "}",
    "(",
    ")",
    "/*",
    "if ",
    "```",
    "a + ",
    "x := g(a, b)",
    "let é = f(1",
    "\n\n",
];

struct Random(u64);

impl Random {
    fn below(&mut self, bound: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005);
        self.0 = self.0.wrapping_add(1);
        (self.0 >> 33) as usize % bound
    }
}

/// Returns the number of steps.
fn settle(document: &mut Document) -> usize {
    document.request_exact_tree();
    (1..).find(|_| document.step()).unwrap()
}

fn nodes(document: &Document) -> String {
    document.parsed().unwrap().tree.root_node().to_sexp()
}

/// The texts are long enough that most of each is reused, and the errors accumulate in them.
#[test]
fn after_each_burst_of_edits_the_tree_and_the_folds_are_those_of_a_fresh_parse() {
    let mut random = Random(1);
    for [language, text, _] in SAMPLES {
        let mut document = parse(language, &text.repeat(16_000 / text.len()));
        folds::updated_ranges(&mut document);

        for burst in 0..8 {
            let mut at = 0;
            for key in 0..=random.below(3) {
                if key == 0 || random.below(3) == 0 {
                    at = random.below(document.mirror().text().len_chars() - 200);
                }
                let removed_count = [0, 0, 1, 2, 60][random.below(5)];
                edit(
                    &mut document,
                    at..at + removed_count,
                    PIECES[random.below(PIECES.len())],
                );

                // A command or a service can ask for a tree during a burst.
                if random.below(4) == 0 {
                    while !document.step() {}
                }
            }
            settle(&mut document);

            let fresh = parse(language, &document.mirror().text().to_string());
            assert!(
                nodes(&document) == nodes(&fresh),
                "{language}, burst {burst}"
            );
            let expected = folds::ranges(fresh.parsed().unwrap());
            let found = folds::updated_ranges(&mut document);
            assert!(found == Some(expected), "{language}, burst {burst}");
        }
    }
}

#[test]
fn an_unfinished_statement_settles_without_the_rest_of_the_text() {
    let body = "    let total = g(a, b) + h(a * 2);\n".repeat(20);
    let function = format!("fn f() {{\n{body}}}\n");
    let text = function.repeat(300);
    let mut document = Document::new(grammar("rust"), Mirror::new(&text, 0));
    let full_step_count = settle(&mut document);
    document.take_changed_lines();

    for (number, typed) in [(50, "let x = "), (150, "g(a, "), (250, "if a.")] {
        let at = number * function.len() + function.len() / 2;
        let text = document.mirror().text();
        let at = text.line_to_char(text.char_to_line(at));
        edit(&mut document, at..at, typed);

        assert!(settle(&mut document) * 10 < full_step_count, "{typed}");
        assert!(document.take_changed_lines().len() < 5000, "{typed}");
    }
}

#[test]
fn the_edits_of_a_macro_leave_the_tree_and_the_folds_of_a_fresh_parse() {
    let function = "fn é() {\n    g(a);\n}\n";
    let count = function.chars().count();
    let mut document = parse("rust", &function.repeat(200));
    folds::updated_ranges(&mut document);

    for number in 20..120 {
        let start = number * count;
        edit(&mut document, start..start + count, "");
        edit(&mut document, count..count, "fn h() {}\nfn i() {\n}\n");
    }
    settle(&mut document);

    let fresh = parse("rust", &document.mirror().text().to_string());
    assert!(nodes(&document) == nodes(&fresh));
    let expected = folds::ranges(fresh.parsed().unwrap());
    assert!(folds::updated_ranges(&mut document) == Some(expected));
}
