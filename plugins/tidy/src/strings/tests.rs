#[path = "../../../lexer/src/tests/corpus.rs"]
mod corpus;

use super::*;

const RUST: &str = r##"comment //; block-comment /* */; long-strings "; char-literals on;
    raw-strings r" " r#" "#"##;
const PYTHON: &str = r#"comment #; long-strings """ '''"#;
const JAVASCRIPT: &str = "comment //; block-comment /* */; long-strings `; regex-literals on";
const SHELL: &str = r#"comment #; long-strings "; raw-strings ' '; heredocs on"#;
const RUBY: &str = "comment #; regex-literals on; heredocs on";
const YAML: &str = "comment #; statements entries";

fn settings(properties: &str) -> Settings {
    let pairs = properties
        .split(';')
        .filter_map(|pair| pair.trim().split_once(' '));
    Settings::from_iter(pairs.map(|(key, value)| (format!("language.{key}"), value.into())))
}

/// In `marked`, `·` is a space in a string that spans lines, and `×` is a space elsewhere.
#[track_caller]
fn check(properties: &str, marked: &str) {
    let settings = settings(properties);
    for marked in [marked.into(), marked.replace('\n', "\r\n")] {
        let text = marked.replace(['·', '×'], " ");
        let strings = Syntax::of(&settings).unwrap().long_strings(&text);
        let mark = |(position, c)| match c {
            '·' | '×' if strings.iter().any(|string| string.contains(&position)) => '·',
            '·' | '×' => '×',
            c => c,
        };
        assert_eq!(
            String::from_iter((0..).zip(marked.chars()).map(mark)),
            marked
        );
    }
}

#[test]
fn the_lexers_corpus_keeps_the_ends_of_lines_in_its_strings_and_no_others() {
    for language in corpus::LANGUAGES {
        let settings = language.settings.iter();
        let settings = settings.map(|&(key, value)| (key.into(), value.into()));
        let syntax = Syntax::of(&settings.collect()).unwrap();

        for marked in language.texts {
            let text = String::from_iter(corpus::characters(marked).map(|(c, _)| c));
            let strings = syntax.long_strings(&text);

            let characters = (0..).zip(corpus::characters(marked));
            for (position, (_, class)) in characters.filter(|(_, (c, _))| *c == '\n') {
                let is_kept = strings.iter().any(|string| string.contains(&position));
                let is_in_string = class == Some(Class::String);
                let file = language.file;
                assert_eq!(is_kept, is_in_string, "{file}: {marked:?} at {position}");
            }
        }
    }
}

#[test]
fn strings_are_told_from_code_and_comments() {
    check(RUST, "é(\"a·\n\\\"·\né\");×\n// \"×\n/* \"×\n*/×\n");
    check(RUST, "r#\"a\"·\n\"#×\nr\"\\\"×\n");
    check(PYTHON, "a = \"'''\"×\n# it's×\n'''b·\n\"\"\"·\n'''×\n");
    check(JAVASCRIPT, "`a·\n${b({}, `c·\n`, '`')}·\n`×\n");
    check(RUBY, "a = 'b·\nc'×\n");
}

#[test]
fn other_uses_of_quotes_start_no_string() {
    check(RUST, "f::<'a>('\"', '\\\"', '\\'', 'é')×\n\"·\n\"×\n");
    check(JAVASCRIPT, "a(/[/`]/, b / c)×\n<p>it's {`·\n`}×\n");
    check(SHELL, "echo \\' $# ${#a} '·\n'×\n");
}

#[test]
fn here_documents_last_until_their_words() {
    check(SHELL, "cat <<-'A' << b # c×\nit's·\n\tA\n·\nb\n×\n");
    check(RUBY, "a << b×\nc(<<~D)×\n  e·\nD\n×\n");
}

#[test]
fn block_scalars_last_while_they_are_indented() {
    check(
        YAML,
        "a:×\n  b: |- # c×\n    d·\n·\n    e·\n  f: g×\n  h: >×\n   i·",
    );
}

#[test]
fn after_a_misread_quote_no_string_is_taken_for_code() {
    check(RUBY, "a×\nb = ?'·\nc = 'd·\ne'·\n");
    check(RUST, "×\n\"·\n\\");
}

#[test]
fn the_usual_strings_are_kept_in_a_language_that_describes_none() {
    check("comment %", "(a 'b \"c·\nd\")×\n");
    check("comment //", "const a =×\n    \\\\b \"·\n    \\\\·\n;×\n");
    check(
        "comment <!--; prose on; tags on",
        "<p>\"a×\n<script>`b·\n`×\n",
    );
}

#[test]
fn a_language_without_such_strings_needs_no_search() {
    for properties in [
        "comment //; string-prefixes L",
        "comment <!--; prose on",
        "",
    ] {
        assert!(Syntax::of(&settings(properties)).is_none(), "{properties}");
    }
}

#[test]
fn fenced_code_and_preformatted_text_count_as_strings() {
    check(
        "fences on",
        "a×\n- ```sh×\n  b·\n  ~~~·\n  ```×\n`c`×\n~~~\nd·\n",
    );
    check(
        "tags on",
        "<p>×\n<pre id=a>·\nb·\n</pre>×\n<![CDATA[·\n]]>×\n",
    );
    check("comment //; raw-strings R\"( )\"", "R\"x(a·\n)x\";×\n");
}
