//! Each case is a file's name and text. `·` is a space that has to stay.

use alloc::format;
use alloc::string::ToString;

use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::state::State;
use apex_replica::text::edit;

use super::*;

type Change = fn(&Context<'_>) -> Result<Plan, PlanError>;

const TO_TABS: Change = |cx| reindent(cx, Indent::Tab);
const TO_TWO: Change = |cx| reindent(cx, Indent::Spaces(2));
const TO_FOUR: Change = |cx| reindent(cx, Indent::Spaces(4));

const STRINGS: &[(&str, &str)] = &[
    (
        "a.py",
        "if a: \n    b = \"\"\"·\n····c·\n··d\n····\"\"\" \n    e\n",
    ),
    (
        "a.rs",
        "{\n    r#\"a\"·\n····b\"#; \n    '\"';\n    \"c\\\n····d\"\n}",
    ),
    ("a.go", "{\n    `a\\·\n····b` \n    c\n}"),
    (
        "a.js",
        "{\n    `a${f(\n····`b·\n····c`,\n····)}·\n····d` \n    e\n}",
    ),
    ("a.cc", "{\n    R\"x(a·\n····b)x\"; \n    c\n}"),
    ("a.cs", "{\n    \"\"\"\n····a·\n····\"\"\"; \n}"),
    (
        "a.sh",
        "{\n    cat <<A <<-'B' \n····a·\nA\n····b·\n····B\n    c \n}",
    ),
    (
        "a.rb",
        "def f\n    'a·\n····b' \n    <<~A\n····c·\n····A\nend",
    ),
    ("a.php", "<?php {\n    f(<<<A\n····a·\n····A); \n    b\n}"),
    ("a.lua", "do\n    a = [==[·\n····b]==] \nend"),
    ("a.tf", "a {\n    b = <<-A\n····c·\n····A\n    d \n}"),
    ("a.html", "<p>\n    <pre>·\n····a·\n····</pre> \n    <b>\n"),
    ("a.xml", "<p>\n    <![CDATA[·\n····a]]> \n    <b>\n"),
    ("a.ini", "a = \"b·\n    c \n"),
];

fn apply(name: &str, text: &str, change: Change) -> Result<String, PlanError> {
    let state = State::new();
    let buffer = Buffer::new(BufferKind::File, name.into());
    let mut text = Text::from(&*text.replace('·', " "));

    let cx = Context::new(&state, &buffer, &Span::default().into());
    let plan = change(&cx.with_text(text.clone(), Span::default().into()))?;
    edit::apply(&mut text, &plan.splices);
    Ok(text.to_string())
}

#[track_caller]
fn check(name: &str, text: &str, change: Change, expected: &str) {
    for ending in ["\n", "\r\n"] {
        let result = apply(name, &text.replace('\n', ending), change);
        let expected = expected.replace('\n', ending).replace('·', " ");
        assert_eq!(result, Ok(expected), "{name}");
    }
}

#[test]
fn strings_keep_their_indentation() {
    for (name, text) in STRINGS {
        check(name, text, TO_TABS, &text.replace("\n    ", "\n\t"));
        check(name, text, TO_TWO, &text.replace("\n    ", "\n  "));
    }
}

#[test]
fn blanks_that_mean_something_are_not_trimmed() {
    let others = [
        (
            "a.yml",
            "a: | \n  b·\n··\n  c·\nd: \n- e: >-\n    f·\n  g: h \n",
        ),
        (
            "a.md",
            "a··\nb \n- ```sh \n  c·\n  ~~~·\n  ``` \n\n    d·\n",
        ),
        ("a.zig", "a = \n    \\\\b·\n; \n"),
        ("a.c", "a \\·\nb\r·\nc \n"),
    ];
    for (name, text) in STRINGS.iter().chain(&others) {
        check(name, text, trim, &text.replace(" \n", "\n"));
    }
}

#[test]
fn a_long_here_document_is_a_string_too() {
    let text = format!("{{\n    cat <<A\n{}A\n    b\n}}", "····a\n".repeat(10_000));
    check("a.sh", &text, TO_TABS, &text.replace("\n    ", "\n\t"));
}

#[test]
fn yaml_keeps_its_structure_and_its_scalars() {
    let two =
        "a:\n  # b\n  - c: |\n      d\n\n        e\n    f:\n      g: h\n  - |\n    i\nj: >\n  k\n";
    let four = "a:\n    # b\n    - c: |\n        d\n\n          e\n      f:\n          g: h\n    \
                - |\n      i\nj: >\n  k\n";
    check("a.yml", two, TO_FOUR, four);
    check("a.yml", four, TO_TWO, two);
}

#[test]
fn a_change_that_could_alter_the_meaning_is_refused() {
    for (name, text, change, error) in [
        ("Makefile", "a:\n\tb\n", TO_FOUR, PlanError::BlanksAreData),
        ("Makefile", "a = b \n", trim, PlanError::BlanksAreData),
        ("a.md", "a\n\n    b\n", TO_TWO, PlanError::BlanksAreData),
        ("a.yml", "a:\n  b: c\n", TO_TABS, PlanError::NeedsSpaces),
        ("a.py", "a\n\"\"\"b \n", trim, PlanError::UnclosedString(2)),
    ] {
        assert_eq!(apply(name, text, change), Err(error), "{name}");
    }
}
