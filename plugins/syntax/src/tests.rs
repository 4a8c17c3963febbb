mod dialect;
mod excerpts;
mod fallback;
mod folding;
mod outlines;
mod services;
mod settling;

use std::ops::Range;

use apex_sdk::types::Edited;
use apex_sdk::{BufferId, Mirror, Settings, Splice};
use syntax_engine::document::Document;
use syntax_engine::{Grammars as _, Language, highlight, structure};

use crate::Bundled;
use crate::languages::LANGUAGES;

/// A language, a text that defines only `area`, and the styles of some of its words.
const SAMPLES: &[[&str; 3]] = &[
    [
        "rust",
        "/// é😀\nfn area(w: u8) -> &str {\n    if w > 1 { \"a\\n\" } else { f(w) }\n}\n",
        "fn=keyword area=function u8=type.builtin \\n=escape",
    ],
    [
        "c",
        "#include <a.h>\n/* é */\nint area(int w) {\n  return f(\"a\", 1);\n}\n",
        "return=keyword area=function 1=number",
    ],
    [
        "cpp",
        "template <class T>\nT area(T w) {\n  return R\"x(é)x\" + 1;\n}\n",
        "template=keyword return=keyword é=string",
    ],
    [
        "go",
        "package a\n\n// é\nfunc area(w int) string {\n\treturn `b`\n}\n",
        "func=keyword area=function int=type",
    ],
    [
        "python",
        "def area(w):\n    # é\n    if w:\n        return f\"b{w + 1}\"\n",
        "def=keyword area=function b=string 1=number",
    ],
    [
        "javascript",
        "function area(w) {\n  return <div id=\"é\">{`a${w}`}</div>;\n}\n",
        "return=keyword area=function div=tag",
    ],
    [
        "typescript",
        "function area(w: number) {\n  return <T>w + \"é\";\n}\n",
        "return=keyword number=type.builtin",
    ],
    [
        "tsx",
        "function area(w: number) {\n  return <div>é</div>;\n}\n",
        "div=tag number=type.builtin",
    ],
    [
        "java",
        "class area {\n  // é\n  { int w = f(\"a\", 1); }\n}\n",
        "class=keyword area=type é=comment",
    ],
    [
        "bash",
        "area() {\n  if true; then echo \"é $w\"; fi\n}\ncat <<E\nx\nE\n",
        "if=keyword echo=function é=string",
    ],
    [
        "json",
        "{\n  \"area\": [1, \"é\", {\"b\": null}]\n}\n",
        "area=string.special.key é=string 1=number",
    ],
    [
        "toml",
        "[area]\n# é\nw = [1, \"b\"]\n",
        "é=comment 1=number b=string",
    ],
    [
        "yaml",
        "area:\n  - w: 1 # é\n  - \"b\"\n",
        "area=property 1=number é=comment",
    ],
    [
        "css",
        "/* é */\narea {\n  top: 1px;\n  content: \"b\";\n}\n",
        "é=comment top=property 1=number b=string",
    ],
    [
        "html",
        "<p id=\"area\">é &lt;</p>\n<script type=\"module\">\nif (a) f(1)\n</script>\n\
         <style>\n@import 'z';\n</style>\n<script type=\"text/x\">2</script>\n",
        "p=tag area=string &=escape if=keyword @=keyword 2=",
    ],
    [
        "vue",
        "<template>\n  <p v-if=\"w > 1\">é {{ 2 }}</p>\n</template>\n<script lang=\"ts\">\n\
         function area(w: number) {}\n</script>\n<style lang=scss>\n// z\n</style>\n",
        "v-if=keyword 1=number 2=number number=type.builtin z=comment",
    ],
    [
        "markdown",
        "# area\n\n*é* b\n\n```rs\nfn f() {}\n```\n\n> ```py\n> def g():\n>   pass\n> ```\n\n",
        "area=text.title é=text.emphasis fn=keyword pass=keyword",
    ],
];

/// Stands in for apex's table of languages.
pub fn properties_of(name: &str, _: Option<BufferId>) -> Settings {
    let (name, properties): (_, &[_]) = match name {
        "rs" => ("rust", &[]),
        "py" => ("python", &[]),
        "ts" => ("typescript", &[]),
        "md" => ("markdown", &[]),
        "template" => (name, &[("like", "page"), ("comment", "#")]),
        "page" => (name, &[("like", "html")]),
        "crystal" | "cycle" => (name, &[("like", "cycle")]),
        "small" => (
            name,
            &[
                ("comment", "REM"),
                ("block-comment", "(* *)"),
                ("long-strings", "\"\"\""),
                ("char-literals", "on"),
                ("keywords", "if end end-if %do"),
            ],
        ),
        _ => (name, &[]),
    };
    let setting = |(key, value): &(&str, &str)| (format!("language.{key}"), value.to_string());
    let own = ("language".into(), name.to_lowercase());
    properties.iter().map(setting).chain([own]).collect()
}

fn grammar(name: &str) -> &'static Language {
    Bundled::register();
    Language::named(name).unwrap()
}

fn parse(language: &str, text: &str) -> Document {
    let mut document = Document::new(grammar(language), Mirror::new(text, 0));
    while !document.step() {}
    document
}

fn styles_in(document: &Document, range: Range<usize>) -> Vec<&'static str> {
    let mut styles = vec![""; range.end];
    for run in highlight::runs(document.parsed().unwrap(), &range) {
        styles[run.at].fill(run.style);
    }
    styles.split_off(range.start)
}

fn styles(document: &Document) -> Vec<&'static str> {
    styles_in(document, 0..document.mirror().text().len_chars())
}

fn replace(document: &mut Document, at: Range<usize>, text: &str) -> Edited {
    let edit = edit(document, at, text);
    while !document.step() {}
    edit
}

fn edit(document: &mut Document, at: Range<usize>, text: &str) -> Edited {
    let before = document.mirror().version();
    let splices = vec![Splice {
        at: at.into(),
        text: text.into(),
    }];
    let edit = Edited {
        buffer: 1,
        before,
        after: before + 1,
        splices,
        group: 0,
        undo: false,
        by_proposal: false,
    };
    document.edit(&edit).unwrap();
    edit
}

#[test]
fn every_language_has_colours_and_an_outline_with_any_line_ending() {
    // The Markdown sample covers both of its grammars.
    assert_eq!(SAMPLES.len() + 1, LANGUAGES.len());
    for [language, text, expected] in SAMPLES {
        for text in [
            text.to_string(),
            text.replace('\n', "\r\n"),
            format!("\u{feff}{text}"),
        ] {
            let document = parse(language, &text);
            let styles = styles(&document);
            for (word, style) in expected.split(' ').filter_map(|pair| pair.split_once('=')) {
                let at = text[..text.find(word).unwrap()].chars().count();
                assert_eq!(styles[at], style, "{word} in {text:?}");
            }
            let names = structure::definitions(document.parsed().unwrap()).into_iter();
            let names: String = names
                .flat_map(|at| document.mirror().text().slice(at).chars())
                .collect();
            assert_eq!(names.trim_matches('"'), "area", "{text:?}");
        }
    }
}

#[test]
fn every_grammar_has_a_draft_with_keywords_and_literals() {
    for language in &LANGUAGES {
        assert!(language.draft().is_some(), "{}", language.name());
    }
    let document = parse("rust", "fn f() { \"a\" } // b");
    let runs = highlight::draft_runs(document.parsed().unwrap(), &(0..19)).into_iter();
    let styles = runs
        .map(|run| run.style)
        .filter(|it| !it.starts_with("punct"));
    assert_eq!(Vec::from_iter(styles), ["keyword", "string", "comment"]);
}

#[test]
fn colours_do_not_depend_on_the_viewport() {
    for [language, text, _] in SAMPLES {
        let document = parse(language, text);
        for (start, expected) in styles(&document).windows(5).enumerate() {
            assert_eq!(
                styles_in(&document, start..start + 5),
                expected,
                "{language} at {start}"
            );
        }
    }
}

#[test]
fn after_random_edits_the_colours_equal_those_of_a_fresh_parse() {
    let pieces: Vec<_> = "|x|😀| |\n|\r\n|\"|{|}|(|/*|#|```|if |: |1\n  b"
        .split('|')
        .collect();
    let mut seed = 1_u64;
    let mut random = |bound: usize| {
        seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (seed >> 33) as usize % bound
    };
    let check = |document: &mut Document| {
        document.request_exact_tree();
        while !document.step() {}
        let text = document.mirror().text().to_string();
        let fresh = parse(document.language.name(), &text);
        assert!(styles(document) == styles(&fresh), "{text:?}");
    };
    for [language, text, _] in SAMPLES {
        let mut document = parse(language, &text.repeat(3));
        for _ in 0..60 {
            let mut undo = Vec::new();
            for _ in 0..=random(4) {
                let text = document.mirror().text();
                let start = random(text.len_chars() + 1);
                let at = start..text.len_chars().min(start + random(4));
                let piece = pieces[random(pieces.len())];
                undo.push((
                    start..start + piece.chars().count(),
                    text.slice(at.clone()).to_string(),
                ));
                replace(&mut document, at, piece);
            }
            check(&mut document);
            for (at, text) in undo.into_iter().rev() {
                replace(&mut document, at, &text);
            }
            check(&mut document);
        }
    }
}

#[test]
fn an_edit_changes_only_the_lines_that_it_affects() {
    let mut document = parse("c", "int é;\nint b;\nint c; // */\nint d;\n");
    document.take_changed_lines();
    replace(&mut document, 12..12, "b");
    assert_eq!(document.take_changed_lines(), 7..15);
    replace(&mut document, 7..7, "/*");
    assert_eq!(document.take_changed_lines(), 7..30);
}

#[test]
fn only_a_letter_that_lengthens_a_name_waits_for_a_pause() {
    let mut document = parse("rust", "");
    let mut waiting = String::new();
    for (at, letter) in "letter = self.abc;".char_indices() {
        edit(&mut document, at..at, &letter.to_string());
        if document.can_wait_for_pause() {
            waiting.push(letter);
        } else {
            while !document.step() {}
        }
    }
    assert_eq!(waiting, "eerelbc");
    edit(&mut document, 17..17, "d");
    assert!(document.can_wait_for_pause());
    document.request_exact_tree();
    assert!(!document.can_wait_for_pause());
}

#[test]
fn an_edit_restarts_an_unfinished_parse() {
    let text = SAMPLES[0][1].repeat(300);
    let mut document = Document::new(grammar("rust"), Mirror::new(&text, 0));
    assert!(!document.step());
    replace(&mut document, 0..0, "use a;\n");
    assert!(styles(&document) == styles(&parse("rust", &format!("use a;\n{text}"))));
}

#[test]
fn a_long_script_is_parsed_incrementally_and_the_selection_grows_out_of_it() {
    let text = format!("<script>\n{}</script>", "f(ab, 'c');\n".repeat(300));
    let mut document = parse("html", &text);
    let parsed = document.parsed().unwrap();
    let steps = std::iter::successors(Some(12..12), |at| structure::enclosing(parsed, at));
    let steps = Vec::from_iter(steps.map(|at| parsed.text.slice(at).to_string()));
    assert_eq!(steps[1..3], ["ab", "(ab, 'c')"]);
    assert_eq!(steps.last(), Some(&text));
    for (at, piece) in [(0, "<p>"), (24, "/*"), (50, "*/"), (12, "'"), (12, "'")] {
        styles(&document);
        replace(&mut document, at..at, piece);
        styles(&document);
        document.request_exact_tree();
        while !document.step() {}
        let fresh = parse("html", &document.mirror().text().to_string());
        assert!(styles(&document) == styles(&fresh), "{piece}");
    }
}

#[test]
fn the_selection_grows_node_by_node() {
    let document = parse("python", "é = f(ab, 2)");
    let parsed = document.parsed().unwrap();
    let steps = std::iter::successors(Some(7..7), |at| structure::enclosing(parsed, at));
    let steps: Vec<_> = steps.map(|at| parsed.text.slice(at).to_string()).collect();
    assert_eq!(steps, ["", "ab", "(ab, 2)", "f(ab, 2)", "é = f(ab, 2)"]);
}

#[test]
fn blocks_are_either_parsed_or_refused_as_too_deep() {
    for depth in [50, 400] {
        let stairs = |step: &str, line: &str| -> String {
            (0..depth).map(|level| step.repeat(level) + line).collect()
        };
        for (language, text) in [
            ("yaml", stairs(" ", "a:\n")),
            ("yaml", "- ".repeat(depth)),
            ("markdown", stairs("\t", "1. a\n")),
            ("markdown", ">".repeat(depth)),
        ] {
            let mut document = Document::new(grammar(language), Mirror::new(&text, 0));
            assert_eq!(document.is_too_deep(), depth == 400, "{text}");
            while !document.is_too_deep() && !document.step() {}
        }
    }
    let table = format!("{}\n{}", "-".repeat(400), "1 ".repeat(400));
    assert!(!parse("markdown", &table).is_too_deep());
}
