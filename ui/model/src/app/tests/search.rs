//! The search bar.

use super::*;

fn run(before: &str, script: &str) -> (World, ViewId) {
    let mut world = World::new(80, 24);
    world.disk.insert("/t/g".into(), String::new());
    let view = ViewId::Body(world.open("/t/f", before));
    world.act(0, script);
    (world, view)
}

#[test]
fn searches_select_and_count_matches() {
    for [before, keys, after, status] in [
        ["|x É é", "é", "x «É» é", "1 of 2"],
        ["|ab Ab", "Ab", "«ab» Ab", "1 of 2"],
        ["|ab Ab", "Ab\nkey Alt-C", "ab «Ab»", "1 of 1"],
        ["|ab a.", "a.", "ab «a.»", "1 of 1"],
        ["|Ab a.", "a\\S\nkey Alt-R", "«Ab» a.", "1 of 2"],
        ["|g g", "g\nkey Ctrl-N", "g «g»", "2 of 2"],
        ["|g g g", "g\\n\\n", "g g «g»", "3 of 3"],
        ["|g g g", "g\\n\\n\nkey Shift-Enter", "g «g» g", "2 of 3"],
        ["|g g g", "g\nkey Ctrl-B", "g g «g»", "3 of 3, wrapped"],
        ["|ab ac ab", "a\\nb", "ab ac «ab»", "2 of 2"],
        ["|a a b", "a\\n\nkey Ctrl-F\ntype b", "a a «b»", "1 of 1"],
        ["|a\nb", "^\nkey Alt-R\nkey Ctrl-N", "a\n|b", "2 of 2"],
        ["«a» a", "\\n", "a «a»", "2 of 2"],
        [
            "|x ก",
            "ก\u{e35}👋🏾\nkey Backspace\nkey Backspace",
            "x «ก»",
            "1 of 1",
        ],
        ["a| b", "b\nkey Backspace", "a| b", ""],
        ["a| b", "\\n\\n", "a| b", ""],
        ["a| b", "bx\\n\\n", "a| b", "no match for bx"],
    ] {
        let (world, view) = run(before, &format!("key Ctrl-F\ntype {keys}\nkey Esc"));
        assert_eq!(world.shown(0, view), after, "{keys}");
        assert_eq!(world.uis[0].app.ws.message.text, status, "{keys}");
        assert_eq!(world.text_of("/t/g"), None);
    }
}

#[test]
fn saving_leaves_the_keyboard_in_the_bar() {
    let (world, view) = run("|ac ab", "key Ctrl-F\ntype a\nkey Ctrl-S\ntype b");
    assert_eq!(world.disk["/t/f"], "ac ab");
    assert_eq!(world.shown(0, view), "ac «ab»");
}

#[test]
fn no_enter_too_many_changes_the_file() {
    for [keys, after] in [
        ["a\\n\\n\\n\\n\\n", "a a"],
        ["a\\taa\\n\\n\\n\\n\\n\\n", "aa aa"],
        ["z\\tb\\n\\na", "a a"],
        ["a\\tb\nkey Ctrl-Alt-Enter", "b b"],
    ] {
        let (world, _) = run("|a a", &format!("key Ctrl-R\ntype {keys}"));
        assert_eq!(world.text_of("/t/f").unwrap(), after, "{keys}");
    }
}

#[test]
fn the_acme_preset_switches_the_syntax_with_tab_and_returns_with_escape() {
    let (mut world, view) = run("|a b", "");
    world.use_acme_preset();
    world.keys("Ctrl-R b Esc");
    assert_eq!(world.shown(0, view), "|a b");
    world.keys("Ctrl-R Tab . Enter x Enter a");
    assert_eq!(world.text_of("/t/f").unwrap(), "xxx");
}

#[test]
fn a_macro_steps_backwards_and_stops_without_a_match() {
    let (mut world, _) = run("|a a", "");
    world.keys("Alt-H q Ctrl-F a Shift-Enter Esc b Alt-H q");
    assert_eq!(world.text_of("/t/f").unwrap(), "a b");
    world.keys("Alt-H p Alt-H p");
    assert_eq!(world.text_of("/t/f").unwrap(), "b b");
}

#[test]
fn other_matches_are_highlighted_until_escape() {
    let (mut world, _) = run("|qq1 qq2", "key Ctrl-F\nkey Alt-R\ntype (qq");
    assert!(world.uis[0].app.grid().to_text().contains("unmatched ("));
    for (script, expected) in [("type )", true), ("key Esc", false)] {
        world.act(0, script);
        let ((x, y), grid) = (world.find(0, "qq2"), world.uis[0].app.grid());
        let cells = &grid.row(y)[usize::from(x)..];
        assert_eq!(cells[0].role != cells[2].role, expected);
    }
}

#[test]
fn replacing_asks_wraps_once_and_is_one_undo() {
    let plain = |text: &str| text.replace(['«', '»', '|'], "");
    for [before, keys, after] in [
        ["a a |a a", "a\\naa\\nynyy", "aa aa aa a"],
        ["ab ab |ab ab", "ab\\n\\nya", "   "],
        ["|a a", "a\\n&\\1\\nyq", "&\\1 a"],
        [
            "|a=1 b=2",
            "\nkey Alt-R\ntype (\\w)=(\\d)\\n\\2:\\1\\na",
            "1:a 2:b",
        ],
        [
            "a\r\n«b\r\nc\r\n»d",
            "\nkey Alt-R\ntype ^\\n>\\na",
            "a\r\n>b\r\n>c\r\nd",
        ],
    ] {
        let (mut world, _) = run(before, &format!("key Ctrl-R\ntype {keys}"));
        assert_eq!(world.text_of("/t/f").unwrap(), after, "{keys}");
        world.act(0, "key Ctrl-Z");
        assert_eq!(world.text_of("/t/f").unwrap(), plain(before));
    }
}

#[test]
fn replacing_acts_in_every_selection_and_nowhere_else() {
    const BLOCK: &str = "key Ctrl-Alt-Shift-Right\nkey Ctrl-Alt-Shift-Down";
    for [before, select, keys, after] in [
        ["|x x\nx x\nx", BLOCK, "x\\nyy\\na", "yy x\nyy x\nx"],
        ["|x x\n\nx", BLOCK, "x\\ny\\na", "y x\n\nx"],
        ["«x\né» x x\né", "key Ctrl-D", "x\\n\\nyy", "\né x \né"],
        ["«x» x x", "key Ctrl-D", "\\nyy\\na", "yy yy x"],
        [
            "«x-»x-",
            "key Ctrl-D",
            "\nkey Alt-R\ntype \\b\\n.\\na",
            ".x.-.x.-",
        ],
        ["|x\nx\nx", "key Ctrl-Alt-Down", "x\\ny\\na", "y\ny\ny"],
        ["«x\nx»\nx", "key Ctrl-F", "x\\ny\\na", "y\ny\nx"],
    ] {
        let (world, _) = run(before, &format!("{select}\nkey Ctrl-R\ntype {keys}"));
        assert_eq!(world.text_of("/t/f").unwrap(), after, "{before:?}");
    }
}

#[test]
fn replacing_continues_beside_other_edits_and_skips_a_changed_match() {
    let (mut world, view) = run("|a a a a", "key Ctrl-R\ntype a\\nb\\ny");
    let (buffer, text, _) = world.uis[0].app.ws.text(view).unwrap();
    let base = text.version();
    let splices = vec![
        Splice::new(Span::at(2), "!"),
        Splice::new(Span::new(4, 5), "x"),
    ];
    world.propose(vec![Change::Edit {
        buffer,
        base,
        splices,
    }]);
    world.act(0, "type yy");
    assert_eq!(world.text_of("/t/f").unwrap(), "b !b x b");
    assert_eq!(world.status(0), "replaced 3 of 4");
}

/// Types a regular expression and a replacement into the bar, and answers "all".
fn replace_all(world: &mut World, query: &str, template: &str) {
    world.act(0, "key Ctrl-R\nkey Alt-R");
    for line in [query, template] {
        world.input(0, Input::Edit(Edit::Insert(line.into())));
        world.act(0, "key Enter");
    }
    world.act(0, "type a");
}

#[test]
fn regular_expressions_have_the_syntax_of_grep() {
    for [before, query, template, after] in [
        ["<b>1</b> keep <b>2</b>", "<b>.*?</b>", "X", "X keep X"],
        ["1 22 333", r"\b\d{2,3}\b", "N", "1 N N"],
        ["é Éa", r"(?-i)\p{Lu}", "_", "é _a"],
        ["a\r\nb\r\n", r"[^\r\n]+$", "x", "x\r\nx\r\n"],
        ["aA", "(?-i)a", "_", "_A"],
        ["A\tb", r"a\x09\S", "_", "_"],
        ["k=v", r"(?<key>\w)(x)?=(\w)", r"\3\2\1\0", "vkk=v"],
        ["a\nb", "$", ",", "a,\nb,"],
        ["a\r\n\r\nb\r\n", "$", ",", "a,\r\n,\r\nb,\r\n"],
        ["", "$", ",", ","],
        ["a\n", r"\z", "b", "a\nb"],
        ["\u{FEFF}a\nb\n", "^.", r">\0", "\u{FEFF}>a\n>b\n"],
        ["baac", "a*", "-", "-b-c-"],
        ["111\n112\n", ".$", "7", "117\n117\n"],
        ["a \r\n\r\n \r\nb ", r"\s+$", "", "a\r\n\r\n\r\nb"],
        ["a \n\nb", "[[:space:]]+$", "", "a\n\nb"],
        ["a,b\nc,d", "[^,][^,]*", "x", "x,x\nx,x"],
        ["1\r\n2\r\n", r"(1)$\n(2)", r"\2\n\1", "2\r\n1\r\n"],
        ["a\r\nb a\nb", r"a\sb", "x", "x x"],
        ["<\n1\n>\n<\n>", r"^<[\s\S]*?>$", "x", "x\nx"],
        ["a\r\nb\r\n", r"\r$", "", "a\nb\n"],
    ] {
        let (mut world, view) = run(&format!("|{before}"), "");
        replace_all(&mut world, query, template);
        let text = world.uis[0].app.ws.text(view).unwrap().1.text();
        assert_eq!(text.to_string(), after, "{query}");
    }
}

#[test]
fn unsupported_syntax_is_named() {
    for [query, template, message, after] in [
        ["a(?=b)", "", "(?=: look-around is not supported", "aab"],
        [r"(a)\1", "", r"\1: backreferences are not", "aab"],
        [r"a\K", "", r"\K: unrecognized escape", "aab"],
        ["a{", "", "a count looks like {2}", "aab"],
        ["(a{999}){999}", "", "too large", "aab"],
        ["(a)", r"\2", r"\2: the pattern has no such group", "aab"],
        ["(b)", r"$1\$1$2", "warning: $2 is literal", "aab$1$2"],
        ["a++", "", "not possessive", "b"],
    ] {
        let (mut world, _) = run("|aab", "");
        replace_all(&mut world, query, template);
        let screen = world.uis[0].app.grid().to_text();
        assert!(screen.contains(message), "{screen}");
        assert_eq!(world.text_of("/t/f").unwrap(), after, "{query}");
    }
}

#[test]
fn a_setting_keeps_the_syntax_of_sam() {
    let (mut world, _) = run("|a{2} <1> <2> aa", "");
    let (key, value) = ("regexp.syntax".into(), Some("sam".into()));
    let node = world.authority.node_mut();
    node.append_meta(MetaOp::Setting { key, value }).unwrap();
    world.pass(1);
    replace_all(&mut world, "a{2}|<.*?>", "x");
    assert_eq!(world.text_of("/t/f").unwrap(), "x x aa");
    assert!(world.status(0).contains("not lazy"));
}

#[test]
fn a_selection_is_searched_for_literally() {
    let (world, view) = run(
        "«a{2}» aa a{2}",
        "key Ctrl-F\nkey Ctrl-U\nkey Alt-R\nkey Esc\nkey Ctrl-F\nkey Enter",
    );
    assert_eq!(world.shown(0, view), "a{2} aa «a{2}»");
}

#[test]
fn cancelled_work_changes_nothing_and_says_so() {
    let source = format!("|{}b\n", "a long line\n".repeat(8000));
    for (keys, script, work) in [
        (
            "apex",
            "key Ctrl-F\ntype b\nkey Esc\nkey Ctrl-N",
            "searching",
        ),
        ("apex", "key Ctrl-R\ntype a\\nx\\n", "searching"),
        ("apex", "key Ctrl-R\ntype a\\nx\\na", "replacing"),
        ("vim", "type d/b\\n", "searching"),
        ("vim", "type :v/b/d\\n", "searching"),
        ("vim", "type :%s/a/x\\n", "searching"),
        ("vim", "type :%s/a/x\\n", "replacing"),
    ] {
        let (mut world, _) = run(&source, "");
        if keys == "vim" {
            world.set("keys", keys);
        }
        let progress = Progress::new(move |reported, _| reported == work);
        world.uis[0].app.report_to(progress);
        world.act(0, script);
        assert!(
            world.status(0).contains("cancelled"),
            "{script}: {}",
            world.status(0)
        );
        assert!(world.text_of("/t/f").unwrap() == source[1..], "{script}");
    }
}

#[test]
fn an_invalid_pattern_is_not_said_to_have_no_match() {
    let (world, _) = run("|f(", "key Ctrl-F\nkey Alt-R\ntype f(\nkey Esc");
    let status = world.status(0);
    assert!(status.starts_with("not searched: "), "{status}");
    assert!(status.contains("“Toggle regex search”"), "{status}");
}

#[test]
fn the_bar_names_the_key_for_the_replacement_and_cuts_no_hint() {
    let mut world = World::new(100, 24);
    world.open("/t/f", "|two");
    world.input(0, Input::action("replace"));
    world.act(0, "type two");
    assert!(world.screen_has("(Tab: next field, Alt-R: regex, Alt-C: case, Alt-W: word)"));
    world.act(0, "type \\tthe number after one");
    assert!(world.screen_has("(Enter: replace, Alt-R: regex, Alt-C: case)"));
}
