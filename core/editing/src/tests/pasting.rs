//! The indentation of pasted text.

use super::*;

/// Checks rows of a text, what another program has copied, and the text after pasting that.
fn paste(name: &str, rows: &[[&str; 3]]) {
    for [before, pasted, after] in rows {
        for ending in ["\n", "\r\n"] {
            let mut document = Document::new(name, &before.replace('\n', ending));
            document.clip = String::from(*pasted).into();
            document.press("<paste>").unwrap();
            assert_eq!(document.marked(), after.replace('\n', ending), "{pasted:?}");
        }
    }
}

#[test]
fn code_moves_as_a_whole() {
    paste(
        "f.js",
        &[
            ["{\n  |\n}", "é {\n  b\n\n}", "{\n  é {\n    b\n\n  }|\n}"],
            [
                "{\n  |\n}",
                "a {\n      b\n    }",
                "{\n  a {\n    b\n  }|\n}",
            ],
            ["{\n  |c\n}", "\ta\n\t\tb\n", "{\n  a\n    b\n  |c\n}"],
            ["{\n  |\n}", "/**\n */", "{\n  /**\n   */|\n}"],
            [
                "{\n  |\n}",
                "/*\n     */\n    a;",
                "{\n  /*\n   */\n  a;|\n}",
            ],
            ["{\n  |\n}", "// a\nb;", "{\n  // a\n  b;|\n}"],
            ["{\n|}", "a\nb\n", "{\n  a\n  b\n|}"],
            [
                "{\n  a = |;\n}",
                "[\n  1,\n]",
                "{\n  a = [\n    1,\n  ]|;\n}",
            ],
            [
                "  |\n    |",
                "a;\nb;\nc;",
                "  a;\n  b;\n  c;|\n    a;\n    b;\n    c;|",
            ],
            [
                "{\n  |\n}",
                "a(`\n b\n`);\nc;",
                "{\n  a(`\n b\n`);\n  c;|\n}",
            ],
        ],
    );
    paste(
        "f.c",
        &[["{\n\t|", "a;\n#if B\nc\\\nd;", "{\n\ta;\n#if B\n\tc\\\nd;|"]],
    );
    paste(
        "f.py",
        &[
            ["if a:\n  |", "if b:\n  c\nd", "if a:\n  if b:\n    c\n  d|"],
            ["if a:\n  |", "if b:\n  c", "if a:\n  if b:\n    c|"],
            ["if a:\n  b\n|  d", "c\n", "if a:\n  b\n  c\n|  d"],
            ["a\n|", "  b\n  c\n", "a\nb\nc\n|"],
        ],
    );
}

#[test]
fn text_whose_meaning_could_change_stays() {
    for [name, before, pasted] in [
        ["f.txt", "a\n  |", "b\nc"],
        ["f.md", "a\n  |", "b\nc"],
        ["f.yaml", "a:\n  b: 1\n|", "c:\n  d: 2\n"],
        ["Makefile", "a:\n\t|", "b\nc:"],
        ["f.py", "if a:\n  b\n|", "c\nd\n"],
        ["f.py", "if a:\n  b\n|", "  c\n  d\n"],
        ["f.py", "if a:\n  b\n|  d", "if c:\n"],
        ["f.py", "if a:\n  |", "    b\n  c"],
        ["f.py", "'''\n  |\n'''", "a\nb"],
        ["f.sh", "{\n  |", "cat <<E\na\nE"],
        ["f.js", "{\n  |", "`${a(`\nb\n`)}`"],
        ["f.cpp", "{\n  |", "R\"x(\na\n)x\";"],
        ["f.rb", "def a\n  |", "%q(\nb\n)"],
    ] {
        let after = before.replace('|', &format!("{pasted}|"));
        paste(name, &[[before, pasted, &after]]);
    }
}

#[test]
fn a_copy_remembers_its_place() {
    check(
        "f.py",
        &[
            [
                "a\n«if b:\n  c\n»  d",
                "<copy><bs><paste>",
                "a\nif b:\n  c\n|  d",
            ],
            [
                "if a:\n  «b\n  c»",
                "<copy><end>\n<bs><paste>",
                "if a:\n  b\n  c\nb\nc|",
            ],
            [
                "a|\nif b:\n  c",
                "<copy-lines><paragraph-down><paste>",
                "a\nif b:\n  a\n  c|",
            ],
        ],
    );
}
