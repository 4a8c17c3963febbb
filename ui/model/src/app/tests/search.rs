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
        ["|x É é", "é\\n", "x «É» é", "1 of 2"],
        ["|ab Ab", "Ab\\n", "ab «Ab»", "1 of 1"],
        ["|ab a.", "a.\\n", "ab «a.»", "1 of 1"],
        ["|Ab a.", "a\\S\\t\\n", "«Ab» a.", "1 of 2"],
        ["|g g", "g\\n\nkey Ctrl-N", "g «g»", "2 of 2"],
        ["|g g g", "g\\n\nkey Ctrl-B", "g g «g»", "3 of 3, wrapped"],
        ["|a\nb", "\\t^\\n\nkey Ctrl-N", "a\n|b", "2 of 2"],
        ["«a» a", "\\n", "a «a»", "2 of 2"],
        [
            "|x ก",
            "ก\u{e35}👋🏾\nkey Backspace\nkey Backspace\nkey Enter",
            "x «ก»",
            "1 of 1",
        ],
        ["a| b", "b\nkey Esc", "a| b", ""],
        ["a| b", "bx\\n", "a| b", "no match for bx"],
    ] {
        let (world, view) = run(before, &format!("key Ctrl-F\ntype {keys}"));
        assert_eq!(world.shown(0, view), after, "{keys}");
        assert_eq!(world.uis[0].app.ws.message.text, status, "{keys}");
        assert_eq!(world.text_of("/t/g"), None);
    }
}

#[test]
fn other_matches_are_highlighted_until_escape() {
    let (mut world, _) = run("|qq1 qq2", "key Ctrl-F\ntype \\t(qq");
    assert!(world.uis[0].app.grid().to_text().contains("unmatched ("));
    for (script, expected) in [("type )\\n", true), ("key Esc", false)] {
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
        ["|a=1 b=2", "\\t(\\w)=(\\d)\\n\\2:\\1\\na", "1:a 2:b"],
        ["a\r\n«b\r\nc\r\n»d", "\\t^\\n>\\na", "a\r\n>b\r\n>c\r\nd"],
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
        ["«x-»x-", "key Ctrl-D", "\\t\\b\\n.\\na", ".x.-.x.-"],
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
    world.act(0, "key Ctrl-R\nkey Tab");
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
        ["é Éa", r"\p{Lu}", "_", "é _a"],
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
        ["(b)", "$1", "warning: $1 is literal", "aa$1"],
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
        "key Ctrl-F\nkey Tab\nkey Esc\nkey Ctrl-F\nkey Enter",
    );
    assert_eq!(world.shown(0, view), "a{2} aa «a{2}»");
}

#[test]
fn cancelled_work_changes_nothing_and_says_so() {
    let source = format!("|{}b\n", "a long line\n".repeat(8000));
    for (keys, script, work) in [
        ("apex", "key Ctrl-F\ntype b\\n\nkey Ctrl-N", "searching"),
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
