//! The texts that every user of the lexer must read alike.
//!
//! The tests of editing, `tidy` and `syntax` include this file, each to check its own result.

use super::Class;

/// A built-in language. The tests of editing check that these are its properties.
pub(crate) struct Language {
    pub(crate) file: &'static str,
    pub(crate) settings: &'static [(&'static str, &'static str)],
    /// Strings are between `«` and `»`, and comments between `‹` and `›`.
    pub(crate) texts: &'static [&'static str],
}

pub(crate) const LANGUAGES: &[Language] = &[
    Language {
        file: "a.rs",
        settings: &[
            ("language.comment", "//"),
            ("language.block-comment", "/* */"),
            ("language.long-strings", "\""),
            ("language.raw-strings", r###"r" " r#" "# r##" "##"###),
            ("language.string-prefixes", "bcr"),
            ("language.char-literals", "on"),
        ],
        texts: &[
            "é(«\"a\n\\\"\né\"»);\n‹// \"›\n‹/* \"\n*/›\n",
            "«r#\"a\"\n\"#»\n«r\"\\\"»\n",
            "f::<'a>(«'\"'», «'\\\"'», «'\\''», b«'\\\\'»)\n«\"\n\"»\n",
            "[«'é'»,«'\"'»,«'\\u{e9}'»,«'\"'»]\n«\"\n\"»\n",
            "‹// a\r\"›\n«\"\n\"»\n",
        ],
    },
    Language {
        file: "a.py",
        settings: &[
            ("language.comment", "#"),
            ("language.long-strings", "\"\"\" '''"),
            ("language.string-prefixes", "bfrtuBFRTU"),
        ],
        texts: &[
            "a = «\"'''\"»\n‹# it's›\n«'''b\n\"\"\"\n'''»\n",
            "rb«'#'» + «'a\\\nb'»\n",
        ],
    },
    Language {
        file: "a.ts",
        settings: &[
            ("language.comment", "//"),
            ("language.block-comment", "/* */"),
            ("language.long-strings", "`"),
            ("language.regex-literals", "on"),
        ],
        texts: &[
            "«`a\n${b({}, `c`, '`', '}', /`/)}\n`»\n",
            "a(«/[/`]/», b / c, «/\\/`/»)\n«`\n`»\n",
            "x! / «`/\n`».length + f(x)! / 2\n",
            "return!«/`/».test(a) || !«/`/».test(b)\n«`\n`»\n",
            "a => «/`/»; b > «/`/».lastIndex\n«`\n`»\n",
            "<b>/{«`/\n`»}</b>\n",
        ],
    },
    Language {
        file: "a.sh",
        settings: &[
            ("language.comment", "#"),
            ("language.long-strings", "\""),
            ("language.raw-strings", "' '"),
            ("language.heredocs", "on"),
        ],
        texts: &[
            "echo \\' $# ${#a} a#b «'\n\\'» ‹# c›\n",
            "echo \\\\«\"a\nb\"» $((1 << c))\n",
            "cat <<-«'A'» << b ‹# c›«\nit's\n\tA\n\nb»\n\n",
            "cat <<A <<A«\nA\nit's\nA»\n",
            "cat <<A «\"b\nc\"»«\nit's\nA»\n",
        ],
    },
    Language {
        file: "a.pl",
        settings: &[
            ("language.comment", "#"),
            ("language.regex-literals", "on"),
            ("language.heredocs", "on"),
        ],
        texts: &["$a =~ «/\"#/»;\n$b = «\"c\"»;\n"],
    },
    Language {
        file: "a.php",
        settings: &[
            ("language.comment", "//"),
            ("language.block-comment", "/* */"),
            ("language.long-strings", "\" '"),
            ("language.heredocs", "on"),
        ],
        texts: &["<?php\nf(<<<A«\nit's\n  A» );\nf(<<<A«\nA»);\n"],
    },
    Language {
        file: "a.adb",
        settings: &[("language.comment", "--"), ("language.char-literals", "on")],
        texts: &["F (A'Last,«'''»,«'\"'»); ‹-- b›\n"],
    },
];

/// Returns the characters of a text without its markers, each with the class of its region.
pub(crate) fn characters(marked: &str) -> impl Iterator<Item = (char, Option<Class>)> {
    let mut class = None;
    marked.chars().filter_map(move |character| {
        match character {
            '«' => class = Some(Class::String),
            '‹' => class = Some(Class::Comment),
            '»' | '›' => class = None,
            _ => return Some((character, class)),
        }
        None
    })
}
