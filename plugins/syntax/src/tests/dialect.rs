use serde_json::Value;
use syntax_engine::sample;

use super::*;

/// Describes a Python text with other queries than the bundled ones.
fn describe(highlights: &str, folds: &str, text: &str) -> Result<Value, String> {
    let sources = |query: &str| &*vec![&*query.to_owned().leak()].leak();
    let grammar = || tree_sitter_python::LANGUAGE.into();
    let language = Language::new("snake", grammar, sources(highlights), &[]);
    let language = Box::leak(Box::new(language.with_folds(sources(folds))));
    let answer = sample::describe(language, text).map_err(|error| error.message)?;
    Ok(serde_json::from_str(&answer).unwrap())
}

fn styled(query: &str, text: &str) -> String {
    let styles = describe(query, "", text).unwrap()["styles"].take();
    let styles: Vec<(usize, usize, String)> = serde_json::from_value(styles).unwrap();
    let show = |(start, end, style)| format!("{}={style}", &text[start..end]);
    Vec::from_iter(styles.into_iter().map(show)).join(" ")
}

#[test]
fn neovims_captures_and_predicates_give_the_intended_styles() {
    for [query, expected] in [
        ["(comment) @comment @spell", "#c=comment"],
        ["(comment) @comment (comment) @nospell ; \"@", "#c=comment"],
        ["\"if\" @conditional.x", "if=keyword.conditional.x"],
        [
            "(call function: (_) @_f (_ (_) @parameter) (#eq? @_f g))",
            "b=variable.parameter",
        ],
        [
            "((identifier) @a (#lua-match? @a \"^%u[%u%d_]*$\"))",
            "A_1=a",
        ],
        ["((identifier) @a (#not-lua-match? @a \"^%l\"))", "A_1=a"],
        ["((identifier) @a (#vim-match? @a \"\\\\c^a\"))", "A_1=a"],
        ["((identifier) @a (#has-parent? @a call))", "g=a"],
        ["((identifier) @a (#has-ancestor? @a call))", "g=a b=a"],
        ["((identifier) @a (#not-has-ancestor? @a block))", "A_1=a"],
        ["((identifier) @a (#unheard-of? @a))", ""],
        ["((identifier) @a (#is-not? local))", ""],
        ["((identifier) @a (#eq? @a g) (#is-not? local))", "g=a"],
        ["((comment) @a (#offset! @a 0 1 0 0))", "#c=a"],
        ["((comment) @a (#set! priority 105)) (comment) @b", "#c=a"],
    ] {
        assert_eq!(styled(query, "if A_1: g(b) #c\n"), expected, "{query}");
    }
}

#[test]
fn lua_patterns_match_what_they_match_in_lua() {
    for (pattern, comment, matches) in [
        ("^#[-][-]", "#--", true),
        ("^#%-%-$", "#--", true),
        ("^#a-b$", "#aab", true),
        ("^#a-b$", "#a-b", false),
        ("^#[*][*][^*].*[*]/$", "#** a */", true),
        ("^#[a-c_-]+$", "#b-_", true),
        ("^#{a|b}$", "#{a|b}", true),
        ("^#%S+%s%d$", "#a 1", true),
        ("%.", "#a", false),
        ("a$b^", "#a$b^", true),
        (r#"\\\""#, r#"#\""#, true),
        ("%b()", "#()", false),
    ] {
        let query = format!("((comment) @a (#lua-match? @a \"{pattern}\"))");
        assert_eq!(!styled(&query, comment).is_empty(), matches, "{pattern}");
    }
}

#[test]
fn a_sample_shows_its_folds_and_errors() {
    let answer = describe("", "(binary_operator) @fold", "a = b + \\\n  c\nd = = 1\n").unwrap();
    assert_eq!(answer["folds"].to_string(), "[[1,2]]");
    assert_eq!(answer["error_line"], 3);
    let error = describe("\n(nothing) @a", "", "").unwrap_err();
    assert!(
        error.contains("highlights query") && error.contains("2:2"),
        "{error}"
    );
}
