//! Tables of a text, the keys pressed in it, and the result.
//!
//! In a text, `|` is a cursor, `«ab»` a selection and `»ab«` one whose head is at its start. The
//! last is the primary, unless `†` precedes another. In the keys, `<name>` is an action.

mod embedded;
mod pasting;
mod prefixes;

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{ApplyLimits, BufferKind, BufferOp};
use apex_replica::model::state::State;
use apex_replica::plan::Plan;
use apex_replica::selection::{Selection, Selections};
use apex_replica::text::edit::{self, Splice};
use apex_replica::text::{Span, Text};

use super::clip::Clip;
use super::motion::Target;
use super::typing::Extent;
use super::*;
use crate::dice::Dice;

type Action = fn(&Context<'_>) -> Result<Plan, PlanError>;

fn go(cx: &Context<'_>, target: Target) -> Result<Plan, PlanError> {
    Ok(motion::go(cx, target, false).into())
}

const ACTIONS: &[(&str, Action)] = &[
    ("left", |cx| go(cx, Target::Left)),
    ("right", |cx| go(cx, Target::Right)),
    ("word-left", |cx| go(cx, Target::WordLeft)),
    ("word-right", |cx| go(cx, Target::WordRight)),
    ("home", |cx| go(cx, Target::Home)),
    ("end", |cx| go(cx, Target::LineEnd)),
    ("paragraph-up", |cx| go(cx, Target::ParagraphUp)),
    ("paragraph-down", |cx| go(cx, Target::ParagraphDown)),
    ("s-left", |cx| Ok(motion::go(cx, Target::Left, true).into())),
    ("bracket", |cx| Ok(motion::to_matching_bracket(cx)?.into())),
    ("bs", |cx| Ok(typing::erase(cx, Extent::Previous))),
    ("del", |cx| Ok(typing::erase(cx, Extent::Next))),
    ("bs-word", |cx| Ok(typing::erase(cx, Extent::PreviousWord))),
    ("del-word", |cx| Ok(typing::erase(cx, Extent::NextWord))),
    ("bs-line", |cx| Ok(typing::erase(cx, Extent::LineStart))),
    ("tab", |cx| Ok(typing::tab(cx))),
    ("back-tab", |cx| Ok(typing::back_tab(cx))),
    ("above", |cx| Ok(typing::open_above(cx))),
    ("below", |cx| Ok(typing::open_below(cx))),
    ("outdent", |cx| Ok(lines::outdent(cx))),
    ("duplicate", |cx| Ok(lines::duplicate(cx))),
    ("raise", |cx| Ok(lines::shift(cx, true))),
    ("lower", |cx| Ok(lines::shift(cx, false))),
    ("delete", |cx| Ok(lines::delete(cx))),
    ("join", |cx| Ok(lines::join(cx))),
    ("sort", |cx| Ok(lines::sort(cx))),
    ("line", |cx| Ok(lines::select(cx).into())),
    ("comment", comment::toggle),
    ("reflow", reflow::reflow),
    ("upper", |cx| Ok(case::change(cx, str::to_uppercase))),
    ("title", |cx| Ok(case::change(cx, case::to_titlecase))),
    ("surround", |cx| pairs::surround(cx, '[')),
    ("quote", |cx| pairs::surround(cx, '"')),
    ("unwrap", pairs::unwrap),
    ("add-up", |cx| {
        Ok(cursors::add_on_next_line(cx, true)?.into())
    }),
    ("add", |cx| Ok(cursors::add_on_next_line(cx, false)?.into())),
    ("split", |cx| Ok(cursors::split_into_lines(cx)?.into())),
    ("b-up", |cx| Ok(cursors::extend_block(cx, -1, 0)?.into())),
    ("b-down", |cx| Ok(cursors::extend_block(cx, 1, 0)?.into())),
    ("b-left", |cx| Ok(cursors::extend_block(cx, 0, -1)?.into())),
    ("b-right", |cx| Ok(cursors::extend_block(cx, 0, 1)?.into())),
    ("next", |cx| Ok(cursors::add_next_occurrence(cx)?.into())),
    ("skip", |cx| Ok(cursors::skip_occurrence(cx)?.into())),
    ("all", |cx| Ok(cursors::select_occurrences(cx)?.into())),
];

pub(super) struct Document {
    buffer: Buffer,
    selections: Selections,
    clip: Clip,
}

impl Document {
    pub(super) fn new(name: &str, marked: &str) -> Self {
        let (mut text, mut list) = (String::new(), Vec::new());
        let (mut q, mut start, mut primary) = (0, None, usize::MAX);
        for c in marked.chars() {
            match c {
                '†' => primary = list.len(),
                '|' => list.push(Selection::cursor(q)),
                '«' | '»' => match start.take() {
                    None => start = Some(q),
                    Some(start) if c == '»' => list.push(Selection::new(start, q)),
                    Some(start) => list.push(Selection::new(q, start)),
                },
                _ => {
                    text.push(c);
                    q += 1;
                }
            }
        }
        let mut document = Self {
            buffer: Buffer::new(BufferKind::File, name.into()),
            selections: Selections::new(list, primary).unwrap(),
            clip: Clip::default(),
        };
        document.apply(&BufferOp::Setting {
            key: "reflow.width".into(),
            value: Some("16".into()),
        });
        document.change(Vec::from([Splice::new(Span::at(0), text)]));
        document
    }

    fn apply(&mut self, op: &BufferOp) {
        self.buffer
            .apply(op, None, &ApplyLimits::default())
            .unwrap();
    }

    fn change(&mut self, splices: Vec<Splice>) {
        edit::check(&splices, self.buffer.text().len()).unwrap();
        if !splices.is_empty() {
            self.apply(&BufferOp::Edit {
                splices: splices.into(),
                group: None,
                dot: None,
            });
        }
    }

    fn press(&mut self, keys: &str) -> Result<(), PlanError> {
        let state = State::new();
        for (index, part) in keys.split(['<', '>']).enumerate() {
            let cx = Context::new(&state, &self.buffer, &self.selections);
            let plan = match part {
                _ if index % 2 == 0 => typing::type_text(&cx, part),
                "copy" | "copy-lines" => {
                    let copy = [Clip::of_selections, Clip::of_lines];
                    self.clip = copy[usize::from(part == "copy-lines")](&cx);
                    continue;
                }
                "paste" => self.clip.paste(&cx, false)?,
                _ => ACTIONS.iter().find(|row| row.0 == part).expect(part).1(&cx)?,
            };
            self.change(plan.splices);
            self.selections = plan.selections;
            let len = self.buffer.text().len();
            assert!(self.selections.spans().all(|span| span.fits(len)), "{part}");
        }
        Ok(())
    }

    /// Types text in which `<` and `>` are ordinary characters.
    pub(super) fn type_text(&mut self, text: &str) {
        let state = State::new();
        for c in text.chars() {
            let cx = Context::new(&state, &self.buffer, &self.selections);
            let plan = typing::type_text(&cx, &c.to_string());
            self.change(plan.splices);
            self.selections = plan.selections;
        }
    }

    pub(super) fn marked(&self) -> String {
        let mut text = self.buffer.text().clone();
        for (index, selection) in self.selections.iter().enumerate().rev() {
            let [start, end] = match selection {
                _ if selection.is_empty() => ["|", ""],
                _ if selection.is_backward() => ["»", "«"],
                _ => ["«", "»"],
            };
            text.replace(Span::at(selection.span().q1), end);
            text.replace(Span::at(selection.span().q0), start);
            if index == self.selections.primary_index() && index + 1 < self.selections.len() {
                text.replace(Span::at(selection.span().q0), "†");
            }
        }
        text.chunks().collect()
    }
}

/// Checks each row as it is, and with a BOM and CRLF. A refusal is expected as `!Name`.
fn check(name: &str, rows: &[[&str; 3]]) {
    let mut failures = String::new();
    for [before, keys, after] in rows {
        for (bom, ending) in [("", "\n"), ("\u{feff}", "\r\n")] {
            let convert = |text: &str| format!("{bom}{}", text.replace('\n', ending));
            let mut document = Document::new(name, &convert(before));
            document.apply(&BufferOp::Setting {
                key: "eol".into(),
                value: (ending != "\n").then(|| "crlf".into()),
            });
            let found = match document.press(keys) {
                Ok(()) => document.marked(),
                Err(error) => format!("{bom}!{error:?}"),
            };
            if found != convert(after) {
                failures += &format!("{before:?} {keys:?}: {found:?}, not {after:?}\n");
            }
        }
    }
    assert!(failures.is_empty(), "{name}:\n{failures}");
}

#[test]
fn every_cursor_moves() {
    check(
        "f",
        &[
            ["«ab» 1\n«ab» 2", "<end>;", "ab 1;|\nab 2;|"],
            ["«ab» »cd«", "<left>", "|ab |cd"],
            ["a|b|", "<s-left><s-left>", "»ab«"],
            ["|a|b", "<left>", "|ab"],
            ["« a\n»b", "<end>", " a|\nb"],
            ["« a\n»b", "<home>", " |a\nb"],
            ["«a\nb\n»c", "<end>", "a\nb\nc|"],
            ["a|\nb", "<right><right><left><left>", "a|\nb"],
            ["|e\u{301}🇩🇪🇫🇷|", "<left>", "|e\u{301}🇩🇪|🇫🇷"],
            [
                "|👨\u{200d}👩|e\u{301}",
                "<right>",
                "👨\u{200d}👩|e\u{301}|",
            ],
            ["a |-|- |b c|", "<word-left>", "|a -- b |c"],
            ["|a |-|- b c", "<word-right>", "a| -- b| c"],
            ["  ab|\n  |c\n|  d", "<home>", "  |ab\n|  c\n  |d"],
            ["a|\nb|\n \n\nc|\n", "<paragraph-down>", "a\nb\n| \n\nc\n|"],
            ["a|\n\n|\nc\nd|", "<paragraph-up>", "|a\n\n|\nc\nd"],
            ["|(a|[b]) {c|d}", "<bracket>", "(a[b|]|) |{cd}"],
            ["a|b)", "<bracket>", "!NoBracket"],
        ],
    );
}

#[test]
fn pairs_close_and_are_typed_over() {
    check(
        "f.py",
        &[
            ["|", "f(", "f(|)"],
            ["|", "f([1], {'a': \"b\"})", "f([1], {'a': \"b\"})|"],
            ["|x", "(", "(|x"],
            ["|, |", "[", "[|], [|]"],
            ["(|)", ")", "()|)"],
            ["|", "(ab<left><right>)", "(ab)|"],
            ["|", "(<right><left>)", "()|)"],
            ["|", "((<bs>", "(|)"],
            ["|", "\"a<bs><bs>", "|"],
            ["(|)", "<bs>", "|)"],
            ["|", "# it's", "# it's|"],
            ["|", "f\"", "f\"|\""],
            ["|", "f\"{a}\"", "f\"{a}\"|"],
            ["[|\"b\"]", "\"a\", ", "[\"a\", |\"b\"]"],
            ["|", "of\"", "of\"|"],
            ["\"a |", "\"", "\"a \"|"],
            ["|", "\"a\\\"", "\"a\\\"|\""],
            ["|", "\"\"\"a.\"\"\"", "\"\"\"a.\"\"\"|"],
            ["«a» »b«", "(\"", "(\"«a»\") (\"»b«\")"],
            ["«a»«b»", "[", "[«a»][«b»]"],
            ["x = «old»;", "\"new\"", "x = \"new\"|;"],
            ["f(»a«)", "[\"s\"]", "f([\"s\"]|)"],
            ["x = «old»;", "[]", "x = []|;"],
            ["a« »b", "(", "a(|b"],
            ["«'»", "\"", "\"|"],
        ],
    );
    check(
        "f.rs",
        &[
            ["|", "&'a ", "&'a |"],
            ["&'a x, |", "\"", "&'a x, \"|\""],
            ["'\"', |", "\"", "'\"', \"|\""],
            ["|", "f {\n", "f {\n    |\n}"],
            [
                "|",
                "a {\nb(\nc,\n)\n}",
                "a {\n    b(\n        c,\n    )\n}|",
            ],
            ["|", "{\n'}'", "{\n    '}'|\n}"],
        ],
    );
    check("f.md", &[["|", "'tis (", "'tis (|)"], ["|", "```", "```|"]]);
}

#[test]
fn pairs_are_added_changed_and_removed() {
    check(
        "f.py",
        &[
            ["«a» »b«", "<surround>", "[«a»] [»b«]"],
            ["f(|)", "<surround>", "f[|]"],
            ["(a|, {b}, c|)", "<surround>", "[a|, {b}, c|]"],
            ["f('a', 'b|')", "<surround>", "f('a', [b|])"],
            ["f('a',| 'b')", "<unwrap>", "f'a',| 'b'"],
            ["f(\"(|\")", "<unwrap>", "f((|)"],
            ["(it's |it's)", "<unwrap>", "it's |it's"],
            ["{\n«(a)»\n}", "<unwrap>", "{\n«a»\n}"],
            ["() | ()", "<unwrap>", "!NoPair"],
        ],
    );
}

#[test]
#[rustfmt::skip]
fn the_pair_at_the_cursor_changes_and_leaves_no_stray_mark() {
    for (name, row) in [
        ("f.py", ["f(|'a b')", "<quote>", "f(|\"a b\")"]),
        ("f.py", ["f('a b|')", "<quote>", "f(\"a b|\")"]),
        ("f.py", ["f('a'|)", "<surround>", "f['a'|]"]),
        ("f.py", ["{ f(a)|\n}", "<surround>", "{ f[a]|\n}"]),
        ("f.py", ["(a)|(b)", "<surround>", "(a)|[b]"]),
        ("f.py", ["{«(a) + (b)»}", "<unwrap>", "«(a) + (b)»"]),
        ("f.py", ["f('''a|\nb''')", "<quote>", "f(\"\"\"a|\nb\"\"\")"]),
        ("f.py", ["f(|\"\"\"a\"\"\")", "<unwrap>", "f(|a)"]),
        ("f.py", ["\"a |'b' c\"", "<unwrap>", "\"a |b c\""]),
        ("f.py", ["\"a \\\"b|\\\" won't\"", "<unwrap>", "a \\\"b|\\\" won't"]),
        ("f.rs", ["f(r#\"a|\"#)", "<unwrap>", "f(a|)"]),
        ("f.js", ["f(`a|\nb`)", "<unwrap>", "f(a|\nb)"]),
        ("f.md", ["|'it's é'", "<quote>", "|\"it's é\""]),
        ("f.md", ["|", "`\\` \\[", "`\\` \\[|"]),
        ("f.md", ["\"a\nb.|", "\"", "\"a\nb.\"|"]),
        ("f.rs", ["|", "r\"\\\"", "r\"\\\"|"]),
        ("f.rs", ["f(|)", "<bs>(", "f(|)"]),
        ("f.rs", ["|", "\"a\\\"<bs>", "\"a\\|\""]),
        ("f.js", ["|a ${b}|", "`", "`|a ${b}`|"]),
        ("f.css", ["«/* a {\n  b\n} */ \n»", "<comment>", "«a {\n  b\n} \n»"]),
        ("f.css", ["«/* a\nb */\n\n/* c */»", "<comment>", "«a\nb\n\nc»"]),
        ("f.css", ["/** a| **/", "<comment>", "a|"]),
        ("f.css", ["/**/|", "<comment>", "|"]),
        ("f.css", ["/*! a|\n * b\n */", "<comment>", "a|\nb\n"]),
        ("f.css", ["/* a,|\n* {} */", "<comment>", "a,|\n* {}"]),
        ("f.html", ["«<!-- a\nb -->»", "<comment>", "«a\nb»"]),
        ("f.tsx", ["<p>\n«{/* a\nb */}»\n</p>", "<comment>", "<p>\n«a\nb»\n</p>"]),
        ("f.lua", ["--[[ a| ]]", "<comment>", "a|"]),
        ("f.c", ["«/* a\nb */»", "<comment>", "«a\nb»"]),
        ("f.c", ["/*\na|\n*/", "<comment>", "/*\n// a|\n*/"]),
        ("f.c", ["/**|\n * a\n */", "<comment>", "!PartOfComment"]),
    ] {
        check(name, &[row]);
    }
}

#[test]
fn python_blocks_end_by_themselves() {
    check(
        "f.py",
        &[
            [
                "|",
                "if a:\nreturn b\nelse:\n",
                "if a:\n    return b\nelse:\n    |",
            ],
            ["|", "try:\na\nexcept B:", "try:\n    a\nexcept B:|"],
            [
                "if a:\n  if b:\n    c\n  d\n  |",
                "else:",
                "if a:\n  if b:\n    c\n  d\nelse:|",
            ],
            [
                "if a:\n  if b:\n    pass|",
                "\nelif c:",
                "if a:\n  if b:\n    pass\n  elif c:|",
            ],
            ["if a:\n\tpass|", "\n", "if a:\n\tpass\n|"],
            ["    return f(a,|", "\n", "    return f(a,\n             |"],
            ["if a:\n    b|\nc", "\n\n", "if a:\n    b\n\n|\nc"],
            ["if a:\n    b|\n\nc", "\n\n", "if a:\n    b\n\n|\n\nc"],
            ["if a:\n  b|\n\n  c", "\n\n", "if a:\n  b\n\n  |\n\n  c"],
            ["if a:\n  b|\nelse:", "\n\n", "if a:\n  b\n\n  |\nelse:"],
            ["if a:\n  b\n\n  c|", "\n\n", "if a:\n  b\n\n  c\n\n  |"],
            [
                "if a:\n  if b:\n    c|",
                "\n<bs>\n",
                "if a:\n  if b:\n    c\n\n  |",
            ],
            ["if a:\n  b\n  |", "else:  # c", "if a:\n  b\nelse:  # c|"],
            [
                "a = \"\"\"\n  b:|",
                "\n\"\"\"",
                "a = \"\"\"\n  b:\n  \"\"\"|",
            ],
            ["    returned = 1|", "\n", "    returned = 1\n    |"],
            ["if a:\n    |", "elsewhere:", "if a:\n    elsewhere:|"],
        ],
    );
}

#[test]
fn strings_and_comments_do_not_confuse_brackets_and_quotes() {
    check(
        "f.c",
        &[
            [
                "|(a, \")\", /* ) */ b)",
                "<bracket>",
                "(a, \")\", /* ) */ b|)",
            ],
            ["f( // a |(b) c\n)", "<bracket>", "f( // a (b|) c\n)"],
            ["f(\")\", |a)", "<unwrap>", "f\")\", |a"],
            ["/* \" */ a = |", "\"", "/* \" */ a = \"|\""],
            ["// the |", "'", "// the '|"],
            ["a; // {|", "\n", "a; // {\n|"],
            ["f() {\n  a;\n      |", ".", "f() {\n  a;\n      .|"],
            ["f() {\n  a;\n|\n}", "\n", "f() {\n  a;\n\n  |\n}"],
        ],
    );
}

#[test]
fn comments_use_the_marks_at_the_cursor_and_never_nest() {
    let row = |before, after| [before, "<comment>", after];
    let nested = [
        "a /* b *\\/ */ c|",
        "<comment><comment>",
        "a /* b *\\/ */ c|",
    ];
    check(
        "f.css",
        &[
            row("a|", "/* a| */"),
            row("|", "/* | */"),
            row("/* a */ b| /* c */", "/* /\\* a *\\/ b| /\\* c *\\/ */"),
            nested,
            row("/* a\n b|\n c */", "a\n b|\n c"),
            row("a| /* b\n c */", "!PartOfComment"),
        ],
    );
    check("f.c", &[row("«a;\n/* b»\n */", "!PartOfComment")]);
    check(
        "f.vue",
        &[
            row(
                "<script lang='ts'>\na|\n</script>",
                "<script lang='ts'>\n// a|\n</script>",
            ),
            row("<style>\na|\n</style>", "<style>\n/* a| */\n</style>"),
            row("<style>\n</style>\na|", "<style>\n</style>\n<!-- a| -->"),
        ],
    );
    check(
        "f.tsx",
        &[
            row("x = <p>\n<b/>|\n</p>", "x = <p>\n{/* <b/>| */}\n</p>"),
            row("x = <p>\n{/* <b/>| */}\n</p>", "x = <p>\n<b/>|\n</p>"),
            row("x = <p\na|\n/>", "x = <p\n// a|\n/>"),
            row(
                "x = <p></p>;\nf<T>(a < b);\nc|",
                "x = <p></p>;\nf<T>(a < b);\n// c|",
            ),
        ],
    );
    check(
        "f.md",
        &[
            row("```py\na|\n```", "```py\n# a|\n```"),
            row("```py\n```\na|", "```py\n```\n<!-- a| -->"),
        ],
    );
}

#[test]
#[rustfmt::skip]
fn text_inside_strings_and_elements_stays_there() {
    for (name, row) in [
        ("f.sh", ["|{\ncat << E\na ' }\nE\n}", "<bracket>", "{\ncat << E\na ' }\nE\n|}"]),
        ("f.sh", ["  cat <<'E'\na\nE|", "\n", "  cat <<'E'\na\nE\n  |"]),
        ("f.rb", ["f|(<<~E)\n  )\nE\n", "<bracket>", "f(<<~E|)\n  )\nE\n"]),
        ("f.sh", ["a=$((1 << N))\nif a; then|", "\n", "a=$((1 << N))\nif a; then\n    |"]),
        ("f.js", ["`${f|(g())}`", "<bracket>", "`${f(g()|)}`"]),
        ("f.js", ["f|(`${a ? `)` : b}`)", "<bracket>", "f(`${a ? `)` : b}`|)"]),
        ("f.js", ["f|(/[)]/)", "<bracket>", "f(/[)]/|)"]),
        ("f.ts", ["f|(a! / b)", "<bracket>", "f(a! / b|)"]),
        ("f.cc", ["R\"(\nf|(a)\n)\"", "<bracket>", "R\"(\nf(a|)\n)\""]),
        ("f.py", ["|[\n']'\n# [\n]", "<bracket>", "[\n']'\n# [\n|]"]),
        ("f.py", ["if a:# b|", "\n", "if a:# b\n    |"]),
        ("f.py", ["\"\"\"a\n|", "\"\"\"", "\"\"\"a\n\"\"\"|"]),
        ("f.py", ["|", "f'if'", "f'if'|"]),
        ("f.py", ["\"\"\"\"a\"\"\"\nif b:|", "\n", "\"\"\"\"a\"\"\"\nif b:\n    |"]),
        ("f.py", ["if a:\n  b\n  else| # c", ":", "if a:\n  b\nelse:| # c"]),
        ("f.svelte", ["<!-- <script> -->\na|", "<comment>", "<!-- <script> -->\n<!-- a| -->"]),
        ("f.vue", ["<script>\n// <style>\na|", "<comment>", "<script>\n// <style>\n// a|"]),
        ("f.vue", ["<style lang=\"x\">\na|", "<comment>", "<style lang=\"x\">\n/* a| */"]),
    ] {
        check(name, &[row]);
    }
}

#[test]
fn text_is_erased_once() {
    check(
        "f.rs",
        &[
            ["a|b|c", "<bs><bs>", "|c"],
            ["a b|c d|e", "<bs-line>", "|e"],
            ["|a b|; \n  c", "<del-word>", "| b|\n  c"],
            ["a|\n  b", "<del-word>", "a|b"],
            ["a|\ne\u{301}", "<del><del>", "a|"],
            ["|", "<bs><del><bs-word><del-word><bs-line>", "|"],
            ["漢|a|", "<tab>", "漢  |a |"],
        ],
    );
}

#[test]
fn backspace_removes_one_mark_or_a_whole_emoji() {
    for (kept, erased) in [
        ("e", "\u{301}"),
        ("น\u{e35}", "\u{e48}"),
        ("น\u{e49}", "\u{e33}"),
        ("स\u{94d}", "त"),
        ("ك", "\u{64e}"),
        ("a", "\u{1100}\u{1161}\u{11a8}"),
        ("a", "葛\u{e0100}"),
        ("🇩🇪", "🇫🇷"),
        ("a", "👋🏾"),
        ("a", "1\u{fe0f}\u{20e3}"),
        ("a", "❤\u{fe0f}"),
        ("a", "🐈\u{200d}⬛"),
        ("a", "🏴\u{e0067}\u{e0062}\u{e007f}"),
        ("a", "\n"),
    ] {
        check(
            "f",
            &[[&format!("{kept}{erased}|x"), "<bs>", &format!("{kept}|x")]],
        );
    }
}

#[test]
fn lines_are_edited_whole() {
    check(
        "f.rs",
        &[
            ["a\nbb|b\ncccc", "<delete>", "a\ncc|cc"],
            ["aa\n«b\n»c\nd|", "<delete>", "aa\n|c|"],
            ["a|", "<delete><delete>", "|"],
            ["|a \n  b\nc", "<join>", "a| b\nc"],
            ["«a\n\n b»\nc", "<join>", "«a b»\nc"],
            ["|\n a|\n", "<join>", "|a|\n"],
            ["«b\nC\na\nA»", "<sort>", "«a\nA\nb\nC»"],
            ["«bb\na\n»0", "<sort>", "«a\nbb\n»0"],
            ["b|\na\n", "<sort>", "|a\nb\n"],
            ["a|a\nb\nc", "<line><line>", "«aa\nb\n»c"],
            ["  a|b|\n", "<below>", "  ab\n  |\n"],
            ["f {|x\n}", "<above>", "|\nf {x\n}"],
            ["f {\n}|", "<above>", "f {\n    |\n}"],
            ["a|\nb\nc|\nd", "<lower>", "b\na|\nd\nc|"],
            ["a|\nb\nc|", "<duplicate>", "a\na|\nb\nc\nc|"],
            ["«a\n»«b»", "<comment>", "«// a\n»«// b»"],
            ["stra|ße «ß»x", "<upper>", "STRA|SSE «SS»x"],
            ["«it's éA-b»", "<title>", "«It's Éa-B»"],
        ],
    );
}

#[test]
fn paragraphs_and_comments_are_refilled() {
    let row = |before, after| [before, "<reflow>", after];
    check(
        "f.md",
        &[
            row(
                "one two three fo|ur\nfive\n\na\nb",
                "one two three\nfo|ur five\n\na\nb",
            ),
            row("- a|\n- one two three four", "- a|\n- one two three four"),
            row(
                "«1. one two three four\n2. a\n   b»",
                "«1. one two three\n   four\n2. a b»",
            ),
            row("> a|\n> b\n>\n> c", "> a| b\n>\n> c"),
            row(
                "«# a\nb\nc  \nd\n```\ne\nf\n```»",
                "«# a\nb c  \nd\n```\ne\nf\n```»",
            ),
            row("|aaaaaaa bbbbbbbb - c", "|aaaaaaa\nbbbbbbbb - c"),
            row("|漢字漢字 漢字漢字", "|漢字漢字\n漢字漢字"),
            row("a\n|\nb", "!NoParagraph"),
        ],
    );
    check(
        "f.rs",
        &[
            row(
                "  /// one two three|\n  a\n  b",
                "  /// one two\n  /// three|\n  a\n  b",
            ),
            row("«//! a\n//! b\n// c\nd\ne»", "«//! a b\n// c\nd\ne»"),
            row("/*\n * a|\n * b\n */", "/*\n * a| b\n */"),
            row("\t// one| two three", "\t// one| two\n\t// three"),
            row(
                "«// a\n// b\n//\n// c\n\n// d»",
                "«// a b\n//\n// c\n\n// d»",
            ),
            row("// a\nb|\nc", "!NoParagraph"),
            row("«b\nc»", "«b c»"),
        ],
    );
}

#[test]
fn selections_are_added() {
    check(
        "f",
        &[
            ["ab|c\na\nabc", "<add><add><add>", "ab|c\na|\nab|c"],
            [
                "漢字\n\tb\nab|cd",
                "<add-up><add-up>",
                "漢†|字\n|\tb\nab|cd",
            ],
            ["a»b«\ncd", "<add>", "a»b«\nc»d«"],
            ["a«b\n\nc\n»d", "<split>", "a«b»\n|\n«c»\nd"],
            ["a|bc\n\nabc", "<b-right><b-down><b-down>", "a«b»c\n\na«b»c"],
            [
                "a|b\ncd\nef",
                "<b-down><b-down><b-up><b-left>",
                "»a«b\n»c«d\nef",
            ],
            ["abc\na|", "<b-up><b-right><b-right>", "a†«bc»\na|"],
            ["a|b abc ab", "<next><next>", "«ab» abc «ab»"],
            ["«ab» «ab»", "<next>", "!AllSelected"],
            ["a a «a»", "<next><skip>", "a †«a» «a»"],
            ["ab a|b abc ab", "<all>", "«ab» †«ab» abc «ab»"],
            ["«a»b ba", "<all>", "†«a»b b«a»"],
            ["- | -", "<all>", "!NoWord"],
        ],
    );
}

#[test]
fn each_selection_gets_its_own_piece() {
    check(
        "f",
        &[
            ["«a\nb»-«c»", "<copy><bs><paste>", "a\nb|-c|"],
            ["«a» «b»", "<copy><end><paste>", "a ba\nb|"],
            ["«a\nb\n»", "<copy><split><paste>", "a|\nb|\n"],
            ["«a»\nb", "<copy><add><paste>", "a|\na|"],
            ["a«\nb» \nb", "<copy><next><paste>", "a\nb| \nb|"],
            ["a\nb|c", "<copy-lines><paste>", "a\nbc\nb|c"],
            [
                "a|\nb\nc|\nd",
                "<copy-lines><delete><paste>",
                "a\nb|\nc\nd|",
            ],
            ["a|b", "<copy-lines><s-left><paste>", "ab\n|b"],
        ],
    );
}

#[test]
fn a_paste_that_would_multiply_the_text_is_refused() {
    let mut document = Document::new("f", &"|\n".repeat(1000));
    document.clip = "x".repeat(20_000).into();
    let refusal = document.press("<paste>").unwrap_err().to_string();
    assert!(
        refusal.contains("1000 copies would add 19 MiB"),
        "{refusal}"
    );
}

#[test]
fn every_action_gives_a_valid_plan_for_any_selections() {
    const PIECES: [&str; 28] = [
        "a", "else", "return", " ", "  ", "\t", "\n", "\n", "\r\n", "(", ")", "{", "}", "\"", "'",
        "# ", "- ", "漢", "e\u{301}", "ß", "/*", "*/", "<!--", "-->", "<a>", "```c\n", "\\",
        "case ",
    ];
    let mut dice = Dice(38);
    for _ in 0..1000 {
        let mut source = String::from(dice.pick(&["", "\u{feff}"]));
        source.extend((0..dice.below(14)).map(|_| dice.pick(&PIECES)));
        let mut document = Document::new(
            dice.pick(&["f.py", "f.md", "f.c", "f.tsx", "f.html"]),
            &format!("{source}|"),
        );
        let ends = Text::from(source.as_str()).len() + 1;
        let list = (0..=dice.below(4)).map(|_| {
            let anchor = dice.below(ends);
            let head = dice.below(ends);
            Selection::new(anchor, dice.pick(&[anchor, anchor, head]))
        });
        document.selections = Selections::new(list.collect::<Vec<_>>(), 0).unwrap();
        for _ in 0..12 {
            let typed = dice.pick(&[
                "", "", "", "(", ")", "\"", ":", ".", "\n", "<copy>", "<paste>",
            ]);
            let _refusal = document.press(&format!("{typed}<{}>", dice.pick(ACTIONS).0));
        }
    }
}
