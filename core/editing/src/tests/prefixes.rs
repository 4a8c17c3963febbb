//! Continuing and joining comments and lists.

use super::check;

#[test]
fn a_new_line_continues_a_comment() {
    check(
        "f.rs",
        &[
            ["  // é|", "\nb", "  // é\n  // b|"],
            ["/// a | b\n//!  c|", "\n", "/// a\n/// |b\n//!  c\n//!  |"],
            ["  |f();", "// a\n", "  // a\n  |f();"],
            ["// 甲|乙", "\n", "// 甲\n// |乙"],
            ["  // a|", "\n\nb", "  // a\n  b|"],
            ["// a|", "\n<bs>\nb", "// a\n//\n// b|"],
            ["// a|\n// c", "\n\nb", "// a\nb|\n// c"],
            ["// |", "<below>", "//\n// |"],
            ["// |a", "<above>", "// |\n// a"],
            ["|// a", "\n", "\n|// a"],
            ["a; // b|", "\n", "a; // b\n|"],
            ["////////|", "\n", "////////\n|"],
            ["\"\n// a|\n\"", "\n", "\"\n// a\n|\n\""],
            ["/**|", "\na\n\nb\n/\nc", "/**\n * a\n *\n * b\n */\nc|"],
            ["  /**|", "\na\n*/\nb", "  /**\n   * a\n   */\n  b|"],
            ["/*|", "\na */", "/*\n * a */|"],
            ["a\n * *|", "/", "a\n * */|"],
            ["/*|\n/* b */", "\n/", "/*\n */|\n/* b */"],
            ["/*|\n */", "\n/usr", "/*\n * /usr|\n */"],
            ["/* a */|", "\n", "/* a */\n|"],
            ["a\n    * b;|", "\n", "a\n    * b;\n|"],
        ],
    );
    check(
        "f.sh",
        &[["#!/bin/sh|\n# a|", "\n", "#!/bin/sh\n|\n# a\n# |"]],
    );
    check("f.lua", &[["--[[ a|", "\n", "--[[ a\n|"]]);
    check("f.txt", &[["# a|\n- b|", "\n", "# a\n|\n- b\n|"]]);
}

#[test]
fn tab_at_the_start_of_an_item_nests_it() {
    check(
        "f.md",
        &[
            ["- a|", "\n<tab>b", "- a\n  - b|"],
            ["9. a|", "\n<tab>b\n<back-tab>c", "9. a\n   1. b\n10. c|"],
            [
                "1. a\n   * b\n     - c\n2. |d",
                "<tab>",
                "1. a\n   * b\n     - c\n   * |d",
            ],
            ["- a\n  - b\n    - |c", "<back-tab>", "- a\n  - b\n  - |c"],
            ["> - a\n> - [ ] |", "<tab>", "> - a\n>   - [ ] |"],
            ["- a\r\n\r\n|- b", "<tab>", "- a\r\n\r\n  |- b"],
            ["- a\n- |b", "<tab><tab><tab>", "- a\n  - |b"],
            ["10. |a", "<tab>", "10. |a"],
            ["- a\nlazy\n- |b", "<tab>", "- a\nlazy\n  - |b"],
            ["- a\n- b|", "<tab>", "- a\n- b |"],
        ],
    );
}

#[test]
fn a_new_line_continues_a_list() {
    check(
        "f.md",
        &[
            ["- a|", "\nb\n\nc", "- a\n- b\nc|"],
            ["  9. a|", "\n", "  9. a\n  10. |"],
            ["* [x] a|", "\n", "* [x] a\n* [ ] |"],
            ["> - a|", "\n\nb\n", "> - a\n> b\n> |"],
            [
                "* * *|\n**a** b|\n# c|",
                "\n",
                "* * *\n|\n**a** b\n|\n# c\n|",
            ],
            ["```\n- a|\n```", "\n", "```\n- a\n|\n```"],
            ["```sh\n# a|\n```", "\n", "```sh\n# a\n# |\n```"],
        ],
    );
}

#[test]
fn joining_drops_only_the_marks_that_would_be_inside_a_comment() {
    check(
        "f.rs",
        &[
            ["/// |a\n  /// b", "<join>", "/// a| b"],
            ["«// a\n//\n// b»", "<join>", "«// a b»"],
            ["|a; // b\n// c", "<join>", "a; // b| c"],
            ["|a;\n// b", "<join>", "a;| // b"],
            ["|\"//\"\n// b", "<join>", "\"//\"| // b"],
            ["|/* a */\n// b", "<join>", "/* a */| // b"],
            ["«/* a\n * b\n */»", "<join>", "«/* a b */»"],
            ["|a\n * b", "<join>", "a| * b"],
        ],
    );
    check("f.md", &[["«> a\n> b\n- c»", "<join>", "«> a b - c»"]]);
}
