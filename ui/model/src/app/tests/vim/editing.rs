//! The commands that the vectors leave out, or that apex's own features take part in.

use super::*;

#[test]
fn objects_cover_sentences_elements_and_nested_brackets() {
    check(&[
        ("One. T|wo is. Three.\n", "das", "One. |Three.\n"),
        ("One. T|wo is. Three.\n", "cisX<Esc>", "One. |X Three.\n"),
        (
            "<a><b k={() => 1}>x|y<br></b></a>\n",
            "dit",
            "<a><b k={() => 1}>|</b></a>\n",
        ),
        ("<a><b>x|y</b><i/></a>\n", "d2at", "|\n"),
        ("<a><b>x|y</b> z</a>\n", "vitititd", "<a>|</a>\n"),
        ("f(a, (bb|), c)\n", "vibibd", "f(|)\n"),
        ("f(\")\", |a)\n", "%", "f|(\")\", a)\n"),
        ("x = \"a\\\"|b\";\n", "di\"", "x = \"|\";\n"),
        ("|if (a) {\n  b\n}\nc\n", "V$%d", "|c\n"),
        ("if (a) {\r\n  b\r\n|}\r\nc\r\n", "V$%d", "|c\r\n"),
        ("|One\ntwo. Three.\n", "v$)d", "|wo. Three.\n"),
        ("Vec<|u8>\n", "ci<lt>T<Esc>", "Vec<|T>\n"),
    ]);
}

#[test]
fn marks_and_the_last_selection_stay_in_place_when_their_text_is_replaced() {
    let cases = [
        ("jVjUgvd", "1a\n|4d\n"),
        ("jVj~:'<,'>d<CR>", "1a\n|4d\n"),
        ("jveUgvd", "1a\n|\n3c\n4d\n"),
        ("Vjdugvd", "|3c\n4d\n"),
        ("jVj:sort!<CR>gvd", "1a\n|4d\n"),
        ("j<C-v>jrxgvd", "1a\n|b\nc\n4d\n"),
        ("Vj:m'>+1<CR>gvd", "3c\n|4d\n"),
        ("jlmaddu`ax", "1a\n|2\n3c\n4d\n"),
        ("jlmakgUip`ax", "1A\n|2\n3C\n4D\n"),
        ("jlmakgUipu`ax", "1a\n|2\n3c\n4d\n"),
        ("jlma:2m$<CR>gg`ax", "1a\n3c\n4d\n|2\n"),
        ("jmaOnew<Esc>`ax", "1a\nnew\n|b\n3c\n4d\n"),
    ];
    check(&cases.map(|(keys, after)| ("|1a\n2b\n3c\n4d\n", keys, after)));
}

#[test]
fn control_keys_in_insert_mode_are_vims() {
    check(&[
        ("|foobar\n", "ofoo<C-n> x<Esc>", "foobar\nfoobar |x\n"),
        ("|foobar\n", "ofoo<C-p><Esc>.", "foobar\nfoobar\nfooba|r\n"),
        (
            "|foobar\n",
            "qaofoo<C-n><C-y>!<Esc>q@a",
            "foobar\nfoobar!\nfoobar|!\n",
        ),
        ("|foobar\n", "ofoo<C-n><C-e><Esc>", "foobar\nfo|o\n"),
        ("|a\n", "Ab<Esc>uA<C-y><Esc>", "|a\n"),
        ("ab\n|\ncd\n", "i<C-y><C-e><C-e><Esc>", "ab\na|d\ncd\n"),
        ("|a\n", "Ab<Esc>A<C-a><C-g>u<C-k>a:c<Esc>", "abb|c\n"),
        ("|a\n", "Ab<C-g>uc<Esc>u0", "|ab\n"),
        ("|a\n", "A<C-v>u00e9<C-q>065<C-v><Esc>b<Esc>", "aéA\x1b|b\n"),
        ("|a\n", "ylA<C-r><C-o>\"<Esc>r<C-v>x41", "a|A\n"),
        ("|a\n", "A<C-v><Tab><C-v>(<Esc>", "a\t|(\n"),
    ]);
}

#[test]
fn the_command_line_and_the_search_line_insert_registers_and_words() {
    check(&[
        ("o|ne two one\n", ":s/<C-r><C-w>/x/g<CR>", "|x two x\n"),
        ("|a.b c\n", ":s/c/<C-r><C-a><CR>", "|a.b a.b\n"),
        ("|ab cd ab\n", "yiw/<C-r>0<CR>", "ab cd |ab\n"),
        ("|ab\n", ":/b/c<C-f><C-b>s<CR>", "|ac\n"),
        ("|a\nb\n", ":%norm A]<C-v><Esc>I[<CR>", "[a]\n|[b]\n"),
        ("|a,b\n", ":s/,/<C-v><CR><CR>", "a\n|b\n"),
        ("|aa\n", ":s/a/b<CR>:<C-p><CR>", "|bb\n"),
        ("|aa\na\n", ":s/a/b<CR>g&", "bb\n|b\n"),
    ]);
}

#[test]
fn gq_ends_on_the_last_line_and_gw_stays() {
    check(&[
        ("a\n\n  b\n  |c\n\nd\n", "gqip", "a\n\n  |b c\n\nd\n"),
        ("|a\nb\n\nc\nd\n", "gqjjj.", "a b\n\n|c d\n"),
        ("a\nb |c\n", "gwip", "a b |c\n"),
    ]);
}

#[test]
fn clusters_endings_and_a_bom_stay_whole() {
    check(&[
        ("|e\u{301}👨\u{200d}👩b\n", "2x", "|b\n"),
        ("|a👨\u{200d}👩b\n", "lrx", "a|xb\n"),
        ("\u{feff}|a\r\nb\r\n", "ddp", "\u{feff}b\r\n|a\r\n"),
        ("\u{feff}|a\r\nb\r\n", "Ox<Esc>jJ", "\u{feff}x\r\na| b\r\n"),
        ("a\n|b", "yyp", "a\nb\n|b"),
        ("a\n|b", "dd", "|a"),
        ("|a\nb", ":m$<CR>", "b\n|a"),
        ("|", "ddxJ~rxia<Esc>", "|a\n"),
        ("|", "ia<CR>b<Esc>u", "|"),
        ("|", "i<Esc>", "|"),
        ("|a\r\nb\nc\r\n", r":%s/\r//<CR>", "a\nb\n|c\n"),
    ]);
}

#[test]
fn registers_append_count_and_discard() {
    check(&[
        ("|a\nb\n", "\"ayyj\"Ayy\"ap", "a\nb\n|a\nb\n"),
        ("|a\nb\nc\nd\n", "dddddd\"1p..", "d\nc\nb\n|a\n"),
        ("|a b\n", "yiww\"_xP", "a|a \n"),
        ("|ab cd\n", "yiwwdiw\"0p\"-p", "ab abc|d\n"),
        ("|ab\n", "yiwA <C-r>\"<C-r>0<Esc>", "ab aba|b\n"),
        ("|\n", "ixy<Esc>\".p", "xyx|y\n"),
        ("|a b c\n", "yiwwviwPwviwP", "a a |a\n"),
    ]);
}

#[test]
fn only_the_clipboard_registers_reach_the_desktop() {
    let (mut world, view) = with_file("/t/f", "|one\ntwo\n");
    world.vim(0, "yyjdd");
    assert_eq!(world.uis[0].copied, "");
    world.vim(0, "\"+yy");
    assert_eq!(world.uis[0].copied, "one\n");
    world.event(0, Event::ClipboardProgram(true));
    world.vim(0, "\"+px");
    assert_eq!(world.text_in(view), "one\n", "keys wait for the desktop");
    world.event(0, Event::Clipboard("other\n".into()));
    assert_eq!(world.shown(0, view), "one\n|ther\n");
    world.set("vim.clipboard", "on");
    world.vim(0, "yw");
    assert_eq!(world.uis[0].copied, "ther");
    world.vim(0, ":put +<CR>");
    world.event(0, Event::Clipboard("newer".into()));
    assert_eq!(world.text_in(view), "one\nther\nnewer\n");
}

#[test]
fn typing_is_one_change_until_the_cursor_moves() {
    check(&[
        ("|a\n", "cwx<CR>y<BS>z<Esc>u", "|a\n"),
        ("|\n", "iab<Left>c<Esc>u", "a|b\n"),
        ("|\n", "iab<Left>c<Esc>.", "a|ccb\n"),
        ("|a b\n", "A c<C-o>0x<Esc>", "|xa b c\n"),
        ("|a b\n", "A<C-o>zzc<Esc>", "a b|c\n"),
        ("|a\n", "Ab<Esc>0gic<Esc>", "ab|c\n"),
        ("|abc\n", "Rxyzw<BS><BS><Esc>", "x|yc\n"),
        ("|a b c\n", "xwxwx2u", " |b c\n"),
        ("|a\n", "x<lt><lt>u", "|\n"),
    ]);
}

#[test]
fn typing_gets_indentation_pairs_and_completion() {
    check_in(
        "/t/f.rs",
        &[
            (
                "|fn a() {\n    b\n}\n",
                "of(x<Esc>j.",
                "fn a() {\n    f(x)\n    b\n    f(|x)\n}\n",
            ),
            ("fn a() {\n    |b\n}\n", "o<Esc>", "fn a() {\n    b\n|\n}\n"),
            ("fn a() {\n    |b\n}\n", "ccc<Esc>", "fn a() {\n    |c\n}\n"),
            ("|a\nb\nc\nd\n", "gcj2j.", "// a\n// b\n// |c\n// d\n"),
            ("|a\nb\n", "gccgcc", "|a\nb\n"),
            (
                "|longword\n\n\n",
                "jilo<C-n><Tab><Esc>j.",
                "longword\nlongword\nlongwor|d\n",
            ),
            (
                "|longword\n\n\n",
                "qajilo<C-n><Tab><Esc>q@a",
                "longword\nlongword\nlongwor|d\n",
            ),
            ("\t|a\n", ">>", "\t\t|a\n"),
            (
                "x = |0x0f, 007, -1\n",
                "<C-a>w<C-a>w5<C-a>",
                "x = 0x10, 008, |4\n",
            ),
            ("|0\n0\n0\n", "VGg<C-a>", "|1\n2\n3\n"),
        ],
    );
}

#[test]
fn a_macro_is_text_stops_at_a_failure_and_is_undone_at_once() {
    check(&[
        ("|a\nb\nc\n", "qaA;<Esc>jq99@a", "a;\nb;\nc|;\n"),
        ("|a\nb\nc\n", "qaA;<Esc>jq99@au", "a;\n|b\nc\n"),
        ("|a\nb\nc\n", "qaqqaA;<Esc>j@aq@a", "a;\nb;\nc|;\n"),
        ("|a\n", "qaA;<Esc>q\"ap", "a;A;<Esc|>\n"),
        ("|Ab<Esc>\n", "\"ay$@a@@", "Ab<Esc>b|b\n"),
        ("|a a a\n", ":s/a/b/<CR>@:", "|b b a\n"),
        ("|a1 a2 a3\n", "qa/a<CR>xq@a", "a1 2 |3\n"),
    ]);
}

#[test]
fn a_long_or_endless_macro_can_be_stopped() {
    for keys in ["qaA;<Esc>q9999999@a", "qaqqaA;<Esc>@aq@a", "9999999i;<Esc>"] {
        let (mut world, view) = with_file("/t/f", "|a\n");
        world.vim(0, keys);
        world.pass(600);
        assert!(world.status(0).contains("Esc stops"), "{keys}");
        world.vim(0, "<C-c>");
        let text = world.text_in(view);
        world.pass(600);
        assert_eq!(
            (world.mode(0), world.text_in(view)),
            ("NORMAL", text),
            "{keys}"
        );
        world.vim(0, "u");
        assert!(world.text_in(view).len() <= 3, "{keys}");
    }
}

#[test]
fn a_huge_count_is_quick_or_refused() {
    let (mut world, view) = with_file("/t/f", "|a b\nc a\n");
    for keys in [
        "w", "b", "j", "G", "fx", "}", "(", "%", "|", "yw", "yy", "yap", "yi(", "*", "gj", "<C-e>",
    ] {
        world.vim(0, &format!("gg99999999999{keys}"));
    }
    world.vim(0, "ggyy999999999p");
    assert!(world.status(0).contains("use a smaller one"));
    assert_eq!(world.text_in(view), "a b\nc a\n");
}

#[test]
fn marks_follow_edits_and_lead_to_other_files() {
    check(&[
        ("a\n|b\n", "maggOx<Esc>'a", "x\na\n|b\n"),
        ("|a\nb\nc\n", "G''", "|a\nb\nc\n"),
        ("|a\nb\nc\n", "jGgg<C-o><C-o><Tab>", "a\nb\n|c\n"),
        ("|a\nb\nc\n", "jAx<Esc>gg`.", "a\nb|x\nc\n"),
        ("|a\nb\nc\n", "Vj<Esc>Ggvd", "|c\n"),
    ]);
    let (mut world, view) = with_file("/t/f", "a\n|b\n");
    world.vim(0, "mAgg:e g<CR>");
    assert_eq!(world.focused_name(0), "/t/g");
    world.vim(0, "`A");
    assert_eq!(
        (world.focused_name(0), world.shown(0, view)),
        ("/t/f", "a\n|b\n".into())
    );
}

#[test]
fn searches_are_motions_and_cancelling_keeps_the_last_pattern() {
    check(&[
        ("|a b c b\n", "d/c<CR>", "|c b\n"),
        ("|a b c b\n", "v/c<CR>d", "| b\n"),
        ("|a b c b\n", "/b<CR>/c<Esc>n", "a b c |b\n"),
        ("|a b c b\n", "d/c<Esc>w", "a |b c b\n"),
        ("|a.b axb a.b\n", "vll*", "a.b axb |a.b\n"),
        ("|ab x ab ab\n", "*Ncgnz<Esc>.", "z x |z ab\n"),
        ("|x Ab ab\n", "/ab<CR>", "x Ab |ab\n"),
        ("|x Ab ab\n", ":set ic<CR>/ab<CR>", "x |Ab ab\n"),
        ("|x ab Ab ab\n", "/ab<CR>:set ic<CR>n", "x ab |Ab ab\n"),
        (
            "|ab Ab Ab ab\n",
            ":set ic<CR>*:set noic<CR>n",
            "ab Ab Ab |ab\n",
        ),
        ("|x a/b\n", "/a\\/b<CR>", "x |a/b\n"),
        ("|ab\ncd\n", "/$<CR>n", "ab\nc|d\n"),
    ]);
}

#[test]
fn every_cursor_takes_part() {
    check(&[
        (
            "|ab x ab y ab\n",
            "<C-n><C-n><C-n>cz<Esc><Esc>",
            "z x z y |z\n",
        ),
        ("|a 1\nb 2\n", "<C-M-Down>dw$p<Esc>", "1a \n2b| \n"),
        ("|a 1\nb 2\n", "<C-M-Down>A;<Esc>udd", "|b 2\n"),
        ("|a\nb\na\n", ":g/a/d<CR>udd", "|b\na\n"),
        ("|a\nb\n", "<C-v>jI#<Esc>u<C-r>dd", "|#b\n"),
        ("|a\nb\n", "<C-v>jI#<Left><Esc>dd", "|#b\n"),
        ("|ab ab\nc\n", "<C-n><C-n><Esc>dd", "|c\n"),
        ("|a\nb\n", "VjA;<Esc>dd", "|b;\n"),
    ]);
}

#[test]
fn equals_changes_only_the_indentation_of_its_lines() {
    check_in(
        "/t/f.go",
        &[
            (
                "a  =  1\nfunc f() {\n |g( 1 )\n h()\n}\n",
                "==",
                "a  =  1\nfunc f() {\n\t|g( 1 )\n h()\n}\n",
            ),
            (
                "|if a {\r\nif é {\r\nb\r\n }\r\n}\r\n",
                "=G",
                "|if a {\r\n\tif é {\r\n\t\tb\r\n\t}\r\n}\r\n",
            ),
            (
                "|{\na = `\n b\n \n`\n \n}\n",
                "=G",
                "|{\n\ta = `\n b\n \n`\n\n}\n",
            ),
            (
                "|{\n/*\n* a\n*/\n// b\nc\n}\n",
                "=G",
                "|{\n\t/*\n\t * a\n\t */\n\t// b\n\tc\n}\n",
            ),
            ("{\n|a\nb\nc\n}\n", "==j.j.u", "{\n\ta\n\tb\n|c\n}\n"),
        ],
    );
    for (name, before, after) in [
        (
            "/t/f.c",
            "|{\nf(a,\nb);\n}\n",
            "|{\n    f(a,\n      b);\n}\n",
        ),
        (
            "/t/f.py",
            "|if a:\n if b:\n  c\n\n  d\n e\nf\n",
            "|if a:\n    if b:\n        c\n\n        d\n    e\nf\n",
        ),
        (
            "/t/f.sh",
            "|{\ncat <<E\na\nE\n}\n",
            "|{\n    cat <<E\na\nE\n}\n",
        ),
        ("/t/f.yml", "|a:\n  b:\nc: 1\n", "|a:\n  b:\nc: 1\n"),
        ("/t/f.md", "|- a\n  - b\n", "|- a\n  - b\n"),
    ] {
        check_in(name, &[(before, "=G", after)]);
    }
}

#[test]
fn changes_are_revisited_and_a_line_is_restored() {
    check(&[
        ("|ab\ncd\n", "xA!<Esc>jU", "|ab\ncd\n"),
        ("|ab\ncd\n", "xxUu", "|\ncd\n"),
        ("|\n", "iab<Esc>U", "|\n"),
        ("|ab\ncd\n", "xddU", "|cd\n"),
        ("|ab\n", "A<CR>c<Esc>U", "ab\n|c\n"),
        ("|ab\ncd\nef\n", "xjA!<Esc>jx9g;g,", "b\ncd|!\ne\n"),
    ]);
}

#[test]
fn a_chosen_completion_stays_whichever_key_follows() {
    check(&[
        ("|foobar\n", "ofoo<C-n>s<Esc>", "foobar\nfoobar|s\n"),
        ("|foobar\n", "ofoo<C-n><C-c>", "foobar\nfooba|r\n"),
        ("|foobar\n", "ofoo<C-n><BS><Esc>", "foobar\nfoob|a\n"),
        ("|foobar\n", "ofoo<C-n><C-o>0<Esc>", "foobar\n|foobar\n"),
    ]);
}

#[test]
fn indenting_and_retabbing_a_file_leave_its_strings_alone() {
    let python = "|a\t= '\t'\nb = \"\"\"\n\tc\n\"\"\"\n";
    let retabbed = python.replacen('\t', "   ", 1);
    check_in(
        "/t/f.py",
        &[(python, ":set et ts=4<CR>:retab<CR>", &retabbed)],
    );

    for (name, text) in [
        ("/t/f.js", "|a = `${f(\n     `b\n       c`,\n )}\n   d`;\n"),
        ("/t/f.rb", "|a = 'b\n   c'\n"),
        ("/t/f.yml", "|a: >\n  {\n        b\n   \n  }\n"),
        ("/t/Makefile", "|a:\n\tcat <<B\n\t  c\n\tB\n"),
    ] {
        check_in(name, &[(text, "=G", text)]);
    }
}
