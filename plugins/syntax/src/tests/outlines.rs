use syntax_engine::definitions::Listing;
use syntax_engine::picker::labels;

use super::*;
use crate::fallback::names::Finder;
use crate::fallback::outline;
use crate::fallback::sublime::Parser;

/// Each sample is `==== LANGUAGE`, a text, `----`, and the rows of its outline.
const COMMON: &str = include_str!("outlines.txt");

fn samples() -> impl Iterator<Item = (&'static str, &'static str, &'static str)> {
    COMMON.split("==== ").skip(1).map(|sample| {
        let (language, rest) = sample.split_once('\n').unwrap();
        let (text, rows) = rest.split_once("----\n").unwrap();
        (language, text, rows)
    })
}

fn without_grammar(language: &str, text: &str) -> Listing {
    let mut finder = Finder::new(Parser::new(language).unwrap());
    outline::of_text(&mut finder, text, || false)
}

fn rows(language: &str, text: &str) -> String {
    Bundled::register();
    let listing = match Language::named(language) {
        Some(_) => structure::outline(parse(language, text).parsed().unwrap()),
        None => without_grammar(language, text),
    };
    labels(&listing).join("\n") + "\n"
}

#[test]
fn forty_common_languages_list_their_definitions_and_no_calls_or_locals() {
    assert_eq!(samples().count(), 40);

    let mut wrong = String::new();
    for (language, text, expected) in samples() {
        let as_on_windows = format!("\u{feff}{}", text.replace('\n', "\r\n"));
        let found = [text, &as_on_windows].map(|text| rows(language, text));
        if let Some(rows) = found.iter().find(|rows| *rows != expected) {
            wrong += &format!("==== {language}\n{rows}");
        }
    }
    assert!(wrong.is_empty(), "{wrong}");
}

#[test]
fn every_grammar_has_a_syntax_for_long_files() {
    for [language, text, _] in SAMPLES {
        let listing = without_grammar(language, text);
        let is_data = matches!(*language, "json" | "yaml" | "html");
        assert!(
            is_data || labels(&listing) == ["area"],
            "{language}: {:?}",
            labels(&listing)
        );
    }
}

#[test]
fn in_other_languages_a_name_must_follow_a_keyword() {
    let julia = "function area(w)\n    scale(w)\nend\narea(2)\n";
    assert_eq!(rows("julia", julia), "area\n");

    let fortran = "subroutine area(w)\n  call scale(w)\nend subroutine area\n";
    assert_eq!(rows("fortran", fortran), "area\n");
}

#[test]
fn a_definition_ends_with_its_body() {
    let text = "class A\n{\n    void F()\n    {\n// é\n#if X\n        G();\n#endif\n    }\n\n}\n";
    let listing = without_grammar("csharp", text);
    let method = listing
        .text
        .slice(listing.definitions[1].whole.clone())
        .to_string();
    assert!(
        method.starts_with("    void F()") && method.ends_with("#endif\n    }\n"),
        "{method}"
    );
}

#[test]
fn a_function_in_c_includes_its_body() {
    Bundled::register();
    let text = "static char *name(void) { return 0; }";
    let listing = structure::outline(parse("c", text).parsed().unwrap());
    assert_eq!(listing.definitions[0].whole, 0..text.len());
}

#[test]
fn an_outline_that_takes_too_long_says_where_it_stopped() {
    let mut finder = Finder::new(Parser::new("ruby").unwrap());
    let mut allowed = 0..2;
    let text = "def a\nend\ndef b\nend\n";
    let listing = outline::of_text(&mut finder, text, || allowed.next().is_none());
    assert_eq!(labels(&listing), ["a"]);
    assert_eq!(listing.stopped_after, Some(2));
}
