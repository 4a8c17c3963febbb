//! Reflowing with the Markdown parser.

use super::*;

/// Checks that keys turn one text into another at a width of 20, also with a BOM and CRLF.
fn check(name: &str, keys: &str, before: &str, after: &str) {
    for (bom, ending) in [("", "\n"), ("\u{feff}", "\r\n")] {
        let convert = |text: &str| format!("{bom}{}{ending}", text.replace('\n', ending));
        let mut world = World::new(80, 24);
        world.set("reflow.width", "20");
        world.disk.insert(format!("/t/{name}"), convert(before));
        world.uis[0].app.open("/t/", name);
        world.run();
        world.keys(&format!("{keys} Alt-H w"));
        assert_eq!(
            world.text_of(&format!("/t/{name}")).unwrap(),
            convert(after)
        );
    }
}

#[test]
fn markdown_that_is_not_prose_keeps_its_lines() {
    for block in [
        "---\na: 1\nb: 2\n\nc: 3\n---",
        "+++\na = 1\nb = 2\n+++",
        "    make\n    make install",
        "- a\n\n      b\n      c",
        "````\n```\na\nb\n```\n````",
        "[a]: b\n  'c'\n[d]: e",
        "[^a]: One.\n[^b]: Two.",
        "a | b\n--- | ---\n1 | 2",
        "a heading that is too long\n===",
        "a<br />\nb\\\nc  \nd",
        "> [!NOTE]\n> a",
        "<div>\na\nb\n</div>",
        "<!--\n```\na\n-->",
        "$$\na\nb\n\nc\nd\n$$",
        "::: tip\na\n:::",
        "!!! note\n    a\nb",
        "term\n: a\n: b",
        "`a  b` $c  d$",
        "[a](b 'a title that is too long')",
        "a\n    > b",
    ] {
        check(
            "f.md",
            "Alt-A",
            &format!("{block}\n\né\nf"),
            &format!("{block}\n\né f"),
        );
    }
}

#[test]
fn comments_that_are_not_prose_keep_their_lines() {
    for block in [
        "/// a\n///\n///     b\n///     c",
        "// a:\n//   b\n//   c",
        "/// ```\n/// a\n///\n/// b\n/// c\n/// ```",
        "/// [a]: b\n/// [c]: d",
        "/// a | b\n/// -|-\n/// 1 | 2",
        "// a\n//go:build b\n// SPDX-License-Identifier: MIT",
        "// let a = 1;\n// f(a)\n// b",
        "// a\n// Note: b\n// Todo c",
        "/**\n * <pre>\n * a\n * b\n * </pre>\n * @example\n * c\n * d\n */",
        "/*\n * a\n * b */ c",
        "a\n * b\n * c",
        "\"\n// a\n// b\n\"",
    ] {
        check(
            "f.rs",
            "Alt-A",
            &format!("{block}\n\n// é\n// f"),
            &format!("{block}\n\n// é f"),
        );
    }
}

#[test]
#[rustfmt::skip]
fn prose_is_refilled_without_becoming_markup() {
    for [name, before, after] in [
        ["f.md", "> - one two three four\nfive", "> - one two three\n>   four five"],
        ["f.md", "- a\n    - b\n      c\n\n  d\n  e", "- a\n    - b c\n\n  d e"],
        ["f.md", "- [ ] one two three four", "- [ ] one two three\n  four"],
        ["f.md", "[^é]: one two three four", "[^é]: one two three\n    four"],
        ["f.md", "\\*one two three four five", "\\*one two three four\nfive"],
        ["f.md", "one two three four ===", "one two three\nfour ==="],
        ["f.md", "one two three four <div>", "one two three\nfour <div>"],
        ["f.md", "one two three four\\ five", "one two three\nfour\\ five"],
        ["f.md", "one two three `four five`", "one two three\n`four five`"],
        ["f.md", "> `a\n> b`", "> `a b`"],
        ["f.c", "/*\n  a\n  b\n*/", "/*\n  a b\n*/"],
        ["f.js", "// @param a\n//   one two three", "// @param a one two\n//   three"],
        ["f.cs", "/// <summary>\n/// a\n/// b", "/// <summary>\n/// a b"],
        ["f.py", "'''\na\nb\n>>> c\nd\ne\n'''", "'''\na b\n>>> c\nd\ne\n'''"],
    ] {
        check(name, "Alt-A", before, after);
    }
}

#[test]
fn only_the_body_of_a_commit_message_is_refilled() {
    let message = |body| {
        format!(
            "A subject that is too long\n{body}\n\n  make\n  make test\n\n\
             Fixes: 123 (\"A subject that is too long\")\nAcked-by: A\n# a\n# b\n\
             # --- >8 ---\ndiff a b\nindex 1\n"
        )
    };
    check("COMMIT_EDITMSG", "Alt-A", &message("a\nb"), &message("a b"));
}

#[test]
fn a_block_is_recognized_from_inside_it() {
    for (name, text) in [
        ("f.md", "```\n\na\nb\n\n```"),
        ("f.rs", "// ```\n//\n// a\n// b\n// ```"),
    ] {
        check(name, "Down Down", text, text);
        check(name, "Down Down Shift-Down Shift-Down", text, text);
    }
    check(
        "f.md",
        "Down Shift-Down Shift-Down",
        "- a\n  b\n  c\n  d",
        "- a\n  b c\n  d",
    );
}

#[test]
fn vim_keys_reflow_in_the_same_way() {
    let mut world = World::new(80, 24);
    world.open("/t/f.md", "|a\nb\n\n    c\n    d\n");
    world.set("keys", "vim");
    world.vim(0, "gqG");
    assert_eq!(world.text_of("/t/f.md").unwrap(), "a b\n\n    c\n    d\n");
}
