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
fn replacing_stops_when_another_client_edits() {
    let (mut world, view) = run("|a a", "key Ctrl-R\ntype a\\nb\\ny");
    let (buffer, text, _) = world.uis[0].app.ws.text(view).unwrap();
    let (base, splices) = (text.version(), vec![Splice::new(Span::at(3), "!")]);
    world.propose(vec![Change::Edit {
        buffer,
        base,
        splices,
    }]);
    world.act(0, "type y");
    assert_eq!(world.text_of("/t/f").unwrap(), "b a!");
    assert!(world.status(0).starts_with("replace stopped"));
}
