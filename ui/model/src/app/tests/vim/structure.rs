//! Delimiters, arguments and functions.

use super::*;

#[test]
fn delimiters_are_added_changed_and_deleted() {
    check(&[
        ("a |bc d\n", "ysiw\"", "a |\"bc\" d\n"),
        ("a |bc d\n", "ysw[", "a |[ bc ] d\n"),
        ("|a b\n", "ysiwbW.", "(a) |(b)\n"),
        ("|a b\n", "ysfb)u", "|a b\n"),
        ("  a |b \r\n", "yssB", "  |{a b} \r\n"),
        ("|a\n", "ysiw<lt>p idx<BS>>", "|<p id>a</p>\n"),
        ("|a\n", "ysiwfSome<CR>", "|Some(a)\n"),
        ("|a\nb\n", "v$S*", "|*a*\nb\n"),
        (" |a\r\n b", "VjS{", " |{\r\n a\r\n b\r\n }"),
        ("|a\n\nb\n", "<C-v>jjS'", "|'a'\n\n'b'\n"),
        ("|a\nb\n", "<C-M-Down>ysiw)<Esc>gg", "|(a)\n(b)\n"),
        ("|\n", "ysiw)", "|()\n"),
        ("a \"b\\\"|c\" d\n", "cs\"'", "a |'b\\\"c' d\n"),
        ("( |a )\n", "ds(", "|a\n"),
        ("( |a )\n", "cs)]", "|[ a ]\n"),
        ("(|)\n", "cs(]", "|[]\n"),
        ("(a(|b))\n", "2dsb", "|a(b)\n"),
        ("((|b))\n", "dsb.", "|b\n"),
        ("(|a\n b)\n", "<C-M-Down>dsb", "|a\n b\n"),
        ("<a x>|b</a>\n", "cstti<CR>", "|<i x>b</i>\n"),
        ("<a x>|b</a>\n", "cstti>", "|<i>b</i>\n"),
        ("<a x>|b</a>\n", "dst", "|b\n"),
        ("a|b\n", "csw'", "|'ab'\n"),
        ("a|b\n", "ds(ysiw<Esc>cs\"'", "a|b\n"),
    ]);
    check_in("/t/f.rs", &[("|a\nb\n", "VjS{", "|{\n    a\n    b\n}\n")]);
}

#[test]
fn an_argument_ends_at_a_comma_of_its_own_list() {
    check_in(
        "/t/f.rs",
        &[
            ("f(a, |g(b, c), d)\n", "daa", "f(a, |d)\n"),
            ("f(a, g(b, |c), d)\n", "daa", "f(a, g(b|), d)\n"),
            ("f(\"é,|)\", b)\n", "ciax<Esc>", "f(|x, b)\n"),
            ("|f(a: M<K, V>, b)\n", "daa", "f(|b)\n"),
            ("f(|a < b, c > d)\n", "dia", "f(|, c > d)\n"),
            ("f(|a, b, c)\n", "d2aa", "f(|c)\n"),
            ("f(\n  a,\n  |b,\n)\n", "daa", "f(\n  a|,\n)\n"),
            ("f(\n  |a,\n  b,\n)\n", "daa", "f(\n  |b,\n)\n"),
            ("f(a, // c\n  |b)\n", "ciax<Esc>", "f(a, // c\n  |x)\n"),
            ("f(|)\n", "daa", "f(|)\n"),
            ("{\n|a;\n}\n", "dia", "{\n|a;\n}\n"),
        ],
    );
    check(&[("[a, |b]\n", "viad", "[a, |]\n")]);
}

#[test]
fn a_function_is_found_from_within_its_blocks() {
    for (name, before, keys, after) in [
        (
            "rs",
            "a\n#[t]\npub fn f() {\n if g(x) {\n  |b\n }\n}\nc\n",
            "daf",
            "a\n|c\n",
        ),
        (
            "rs",
            "fn f()\nwhere\n T: A,\n{\n match x {\n  S(y) => {|}\n }\n}\nc\n",
            "daf",
            "|c\n",
        ),
        ("rs", "|fn f() { a }\n", "cifb<Esc>", "fn f() { |b }\n"),
        (
            "rs",
            "fn f();\nstruct S {\n |a: u8,\n}\n",
            "daf",
            "fn f();\nstruct S {\n |a: u8,\n}\n",
        ),
        (
            "c",
            "int f(int a,\n int b)\n{\n while (a) {\n  |g(\"}\");\n }\n}\n",
            "dif",
            "int f(int a,\n int b)\n{\n|}\n",
        ),
        (
            "go",
            "func f() interface{} {\n\t|g()\n\tif a {\n\t}\n}\nb\n",
            "daf",
            "|b\n",
        ),
        ("js", "g(1, (a) => {\n |b;\n});\n", "daf", "g(1, |);\n"),
        (
            "js",
            "class A {\n m() {\n  function g() { |a }\n }\n}\n",
            "d2af",
            "class A {\n|}\n",
        ),
        (
            "py",
            "@d\ndef f():\n if a:\n  |fn(b)\n\n# c\n d\n\ne\n",
            "daf",
            "|\ne\n",
        ),
        (
            "py",
            "|def f(\n a,\n):\n b\n c\nd\n",
            "dif",
            "def f(\n a,\n):\n|d\n",
        ),
        ("py", "def f():\n a\n|b\n", "daf", "def f():\n a\n|b\n"),
        ("rb", "def f\n |a\nend\nb\n", "vafd", "|b\n"),
    ] {
        check_in(&format!("/t/f.{name}"), &[(before, keys, after)]);
    }
}

#[test]
fn changing_an_empty_line_indents_it() {
    check_in(
        "/t/f.c",
        &[
            ("{\n  a;\n|\n}\n", "ccb<Esc>", "{\n  a;\n  |b\n}\n"),
            ("{\n  a;\n|\n}\n", "S<Esc>", "{\n  a;\n|\n}\n"),
        ],
    );
    check(&[("|a\n  b\n", "=G", "|a\n  b\n")]);
}
