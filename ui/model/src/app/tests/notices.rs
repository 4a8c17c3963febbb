//! What tools and the daemon say.

use apex_replica::model::entry::Annotation;

use super::*;
use crate::theme::{Mark, Tone};

#[test]
fn the_newest_notice_stands_in_the_status_row_until_notices_lists_it() {
    let mut world = World::new(100, 24);
    let window = world.open("/t/f", "|");
    world.notify(0, "for whoever looks for it");
    assert_eq!(world.status(0), "");
    world.notify(1, "one\nand more");
    assert_eq!(world.status(0), "one…");
    world.notify(2, "two");
    world.act(0, "type x");
    assert_eq!(
        world.status(0),
        "two (Ctrl-K n: 2 Notices)",
        "typing goes on"
    );
    assert!(world.uis[0].app.status().is_alarm);
    world.act(0, "key Alt-!");
    assert_eq!(world.status(0), "");
    assert_eq!(
        world.text_of("+Notices").unwrap(),
        "apexd: debug: for whoever looks for it\napexd: information: one\nand more\napexd: \
         warning: two\n"
    );
    world.act(0, "type y");
    assert_eq!(
        world.shown(0, ViewId::Body(window)),
        "xy|",
        "the keyboard stays"
    );
    world.check_hashes();
}

#[test]
fn the_window_of_notices_goes_on_and_is_made_again_when_it_was_closed() {
    let mut world = World::new(100, 40);
    world.open("/t/f", "|");
    world.act(0, "key Alt-!");
    assert_eq!(world.status(0), "there are no notices");
    world.notify(1, "one");
    world.act(0, "key Alt-!");
    world.notify(3, "two");
    assert!(
        world
            .text_of("+Notices")
            .unwrap()
            .ends_with("apexd: error: two\n")
    );
    assert_eq!(
        world.status(0),
        "two (Ctrl-K n: Notices)",
        "it was not read yet"
    );
    world.act(0, "b1 Notices  Del\nkey Alt-D");
    assert!(world.text_of("+Notices").is_none());
    world.act(0, "key Alt-!");
    assert!(
        world
            .text_of("+Notices")
            .unwrap()
            .starts_with("apexd: information: one\n")
    );
    world.check_hashes();
}

#[test]
fn a_ui_that_comes_later_has_the_notices_of_before() {
    let mut world = World::new(100, 24);
    world.notify(1, "early");
    world.join(100, 24, Takeover::Watch);
    world.act(1, "key F2");
    world.pass(apex_replica::limits::TRANSFER_MS);
    assert_eq!(world.status(1), "early");
}

#[test]
fn what_a_tool_says_of_a_place_is_read_with_the_cursor_there() {
    let mut world = World::new(100, 24);
    let window = world.open("/t/f", "one |two three");
    let (buffer, found, _) = world.uis[0].app.ws.text(ViewId::Body(window)).unwrap();
    let base = found.version();
    let note = |q0, q1, severity, message: &str| Annotation {
        at: Span::new(q0, q1),
        style: "match".into(),
        severity,
        message: message.into(),
    };
    let spans = vec![
        note(4, 7, 1, "a hint"),
        note(4, 5, 4, "no such name\nat all"),
        note(9, 10, 0, ""),
    ];
    let layer = "lint".into();
    world.propose(vec![Change::Annotate {
        buffer,
        base,
        layer,
        spans,
    }]);
    assert_eq!(world.status(0), "no such name");
    world.act(0, "key Right\nkey Right");
    assert_eq!(world.status(0), "a hint");
    world.act(0, "key End\nkey Left");
    assert_eq!(world.status(0), "");
    let marks: Vec<_> = {
        let app = &world.uis[0].app;
        let (x, y) = world.find(0, "one two three");
        let grid = app.grid();
        let row = grid.row(y);
        row[usize::from(x)..]
            .iter()
            .take(13)
            .map(|cell| cell.role.mark)
            .collect()
    };
    assert_eq!(marks[0], Mark::Plain);
    assert_eq!(marks[4], Mark::Noted(Tone::Error));
    assert_eq!(marks[5], Mark::Noted(Tone::Hint));
    assert_eq!(marks[9], Mark::Noted(Tone::Match));
}

#[test]
fn a_tools_notice_names_the_tool_once() {
    for (name, text, shown) in [
        ("lint", "press Y", "via lint: press Y"),
        ("lint", "lint: done", "via lint: done"),
        ("apexd", "done", "via apexd: done"),
        ("apex notify", "done", "done"),
    ] {
        let mut world = World::new(80, 24);
        let owner = tool_keys::attach(&mut world, ConnectionId::new(100), name);
        let node = world.authority.node_mut();
        let op = MetaOp::Notify {
            notice: node.new_notice(),
            owner,
            level: 2,
            text: text.into(),
        };
        node.append_meta(op).unwrap();
        world.pass(1);
        assert_eq!(world.status(0), format!("▲ {shown} (Ctrl-K n: Notices)"));
        world.pass(30_000);
        assert_eq!(world.status(0), "");
    }
}

#[test]
fn only_the_daemons_warnings_stay_in_the_top_row() {
    let mut world = World::new(80, 24);
    world.notify(1, "done");
    assert_eq!(world.status(0), "done");
    world.pass(10_000);
    assert_eq!(world.status(0), "");
    world.notify(2, "damaged");
    world.pass(60_000);
    world.use_acme_preset();
    assert_eq!(world.status(0), "damaged (F3: Notices)");
    world.keys("F3");
    assert!(world.text_of("+Notices").unwrap().contains("done"));
}

#[test]
fn a_long_error_is_shown_once_and_in_full() {
    let mut world = World::new(80, 24);
    world.open(&format!("/t/{}", "n".repeat(66)), "|");
    world.act(0, "type x\nkey Ctrl-S");
    world
        .disk
        .values_mut()
        .for_each(|text| *text = "other".into());
    world.act(0, "type x\nkey Ctrl-S");
    let screen = world.uis[0].app.grid().to_text();
    let advice = "“Reload from disk” (Ctrl-K F r)";
    assert!(screen.lines().last().unwrap().contains(advice), "{screen}");
    assert_eq!(world.uis[0].app.ws.geometry.panes.shown.panel, None);
    world.keys("Left");
    assert!(!world.screen_has(advice));
}

#[test]
fn no_message_says_offline_after_reconnecting() {
    let refusal = "Shift-F2 resumes typing; not done, because apexd was disconnected";
    for (keys, after) in [("Alt-B", ""), ("Alt-$", refusal), ("x Ctrl-Q", "")] {
        let mut world = World::new(80, 24);
        world.open("/t/f", "|");
        world.cut(0);
        world.keys(keys);
        assert!(world.status(0).contains("offline"));
        world.connect(0);
        assert_eq!(world.status(0), after);
    }
}

#[test]
fn a_warning_is_an_alarm_only_if_it_comes_from_the_daemon() {
    for (level, start, is_alarm) in [(2, "▲ odd", false), (3, "odd", true)] {
        let mut world = World::new(100, 24);
        world.open("/t/f", "|");
        let op = MetaOp::Notify {
            notice: world.authority.node_mut().new_notice(),
            owner: world.uis[0].app.ws.node().attachment(),
            level,
            text: "odd".into(),
        };
        world.authority.node_mut().append_meta(op).unwrap();
        world.pass(1);
        assert_eq!(world.status(0), format!("{start} (Ctrl-K n: Notices)"));
        assert_eq!(world.uis[0].app.status().is_alarm, is_alarm);
    }
}
