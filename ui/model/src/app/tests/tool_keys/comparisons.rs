//! A tool's comparisons: its keys, its list and its colours.

use apex_replica::model::comparison::Mode;
use apex_replica::model::panel::{Dock, Docking, Side};
use apex_replica::model::records::{FOLLOW_ROWS, HIGHLIGHTER};
use apex_replica::protocol::comparison::{Content, Show};

use super::*;
use crate::app::tests::comparing::showing;

impl Rig {
    fn with_list() -> Self {
        let mut rig = Self::new("|");
        rig.set(FOLLOW_ROWS.at((rig.tool, "/t/+list")).set("Go row"));
        let text = "   one\n ▾ group\n     two\n     three\n".into();
        rig.propose(Change::Board {
            name: "/t/+list".into(),
            text,
            column: None,
        });
        let mut docking = Docking::new("/t/+list", Dock::new("t", Side::Left));
        docking.takes_focus = true;
        let top = rig.world.authority.node().buffer_of(ViewId::Top).unwrap();
        rig.propose(Change::Dock(top, docking.into()));
        rig.world.run();
        rig.world.pass(1000);
        rig.show_row("one");
        rig
    }

    fn show_row(&mut self, name: &str) {
        let mut show = showing(["-\n".into(), format!("{name}\n-\nend\n")].map(Content::Text));
        show.mode = Mode::Show;
        show.description.tool = "t".into();
        show.description.path = name.into();
        show.description.panel = "/t/+list".into();
        show.description.commands = vec!["Go stage".into()];
        self.world.compare(show);
    }

    fn row(&self) -> u64 {
        let ws = &self.world.uis[0].app.ws;
        let list = ws.comparisons.shown().unwrap().list(ws.state()).unwrap();
        let (_, buffer, shown) = ws.text(ViewId::Body(list)).unwrap();
        buffer.text().line_of(shown.dot.q0)
    }

    fn highlight_request(&self) -> Option<u64> {
        self.world.uis[0]
            .requests
            .iter()
            .find_map(|(_, request)| match request {
                Request::Tool(ToolRequest::Message(ToTool::Overlay(
                    _,
                    Overlay::Highlight(id, _),
                ))) => Some(*id),
                _ => None,
            })
    }
}

#[test]
fn a_list_runs_one_command_at_a_time_and_ends_with_its_last_row() {
    let mut rig = Rig::with_list();
    rig.keys("Down Down Down");
    assert_eq!((rig.row(), rig.commands()), (3, vec!["Go row"]));
    rig.finish();
    assert_eq!(rig.commands().len(), 2);
    rig.finish();
    assert_eq!(rig.commands().len(), 2);
}

#[test]
fn keys_after_the_last_change_wait_for_the_next_file() {
    let mut rig = Rig::with_list();
    rig.keys("Alt-O Alt-J Alt-J Alt-J");
    assert_eq!((rig.row(), rig.commands()), (2, vec!["Go row"]));
    rig.show_row("two");
    rig.finish();
    rig.world.expect_text("change 2 of 2");
    rig.keys("Alt-Shift-J Alt-Shift-J");
    rig.show_row("one");
    rig.finish();
    rig.world.expect_text("change 2 of 2");
    rig.keys("Esc Down");
    assert_eq!(rig.row(), 1);
}

#[test]
fn the_owners_commands_have_keys_and_buttons() {
    let mut rig = Rig::with_list();
    rig.bind("diff", Scope::Output("/t/+Diff".into()), &["s=Go stage"]);
    rig.keys("Alt-O Ctrl-K . s");
    rig.finish();
    rig.world.act(0, "b1 Ctrl-K . s go stage");
    assert_eq!(rig.commands(), ["Go stage", "Go stage"]);
}

#[test]
fn in_a_side_that_is_a_file_the_owners_keys_apply_only_while_they_are_listed() {
    let mut rig = Rig::new("|");
    let state = rig.world.uis[0].app.ws.state();
    let file = state.buffer_of(ViewId::Body(rig.window)).unwrap();
    let mut show = showing([Content::Text("old\n".into()), Content::Buffer(file)]);
    show.description.tool = "t".into();
    rig.world.compare(show);
    let bindings = ["s=Go stage", "Ctrl-F7=Go other"];
    rig.bind("diff", Scope::Output("/t/+Diff".into()), &bindings);

    rig.keys("s Ctrl-F7");
    rig.keys("Ctrl-K . s");
    assert_eq!(rig.commands(), ["Go stage"]);
    assert_eq!(rig.shown().replace('|', ""), "s");
}

#[test]
fn typing_in_a_read_only_side_is_refused() {
    for (keys, start) in [("standard", "End"), ("vim", "Shift-A"), ("vim", "s")] {
        let mut rig = Rig::with_list();
        rig.world.set("keys", keys);
        let bindings = ["s=Go stage", "Space=Go tick", "Enter=Go open"];
        rig.bind("diff", Scope::Output("/t/+Diff".into()), &bindings);
        rig.world.act(0, "b1 end");

        rig.keys(start);
        for key in [
            "Space",
            "Space",
            "?",
            "s",
            "Backspace",
            "Enter",
            "Left",
            ":",
            "s",
        ] {
            rig.keys(key);
            assert!(
                rig.world.status(0).contains("read-only") || key == "Left",
                "{keys} {key}"
            );
        }
        assert_eq!(rig.commands(), [""; 0]);

        rig.keys(if keys == "vim" {
            "Esc g ? s"
        } else {
            "Ctrl-K . s"
        });
        assert_eq!(rig.commands(), ["Go stage"], "{keys} {start}");
    }
}

#[test]
fn vims_motions_win_over_the_keys_of_a_bundled_tool_only() {
    for (is_bundled, in_list, keys, expected) in [
        (true, true, "n", &[][..]),
        (true, true, "l", &[]),
        (true, true, "gg", &[]),
        (true, true, "b", &["Go b"]),
        (true, true, "gl", &["Go gl"]),
        (true, false, "n", &[]),
        (true, false, "b", &[]),
        (true, false, "g?b", &["Go b"]),
        (false, true, "n", &["Go n"]),
        (false, false, "b", &[]),
    ] {
        let mut rig = Rig::with_list();
        rig.world.set("keys", "vim");
        if is_bundled {
            rig.world
                .describe("t", |card| card.profile.is_bundled = true);
        }
        let bindings = ["n=Go n", "b=Go b", "l=Go l", "s=Go s", "g l=Go gl"];
        rig.bind("list", Scope::Output("/t/+list".into()), &bindings);
        rig.bind("diff", Scope::Output("/t/+Diff".into()), &bindings);
        if !in_list {
            rig.world.vim(0, ":other-side<CR>");
        }
        rig.world.vim(0, keys);
        assert_eq!(rig.commands(), expected, "{is_bundled} {in_list} {keys}");
    }
}

#[test]
fn only_bundled_tools_colour_history_and_none_a_private_file() {
    for (is_bundled, is_secret) in [(true, false), (false, false), (true, true)] {
        let mut rig = Rig::new("|b\n");
        rig.set(HIGHLIGHTER.at("t").set("on"));
        if is_bundled {
            rig.world
                .describe("t", |card| card.profile.is_bundled = true);
        }
        if is_secret {
            rig.world.act(0, "key F8\ntype Private\\n");
        }
        let live = rig
            .world
            .authority
            .node()
            .state()
            .buffer_named("/t/a.txt")
            .unwrap();
        let sides = [Content::Text("fn a\n".into()), Content::Buffer(live)];
        rig.world.compare(Show {
            is_private: true,
            ..showing(sides)
        });
        assert_eq!(rig.highlight_request().is_some(), is_bundled && !is_secret);
        if let Some(id) = rig.highlight_request() {
            let styles = vec![vec![(Span::new(0, 2), "keyword".into())]];
            rig.send(ToUi::Overlay(rig.tool, Update::Highlighted(id, styles)));
            assert_eq!(rig.world.text_in_style("keyword"), "fn");
        }
    }
}

#[test]
fn in_acme_the_focus_returns_to_the_file_when_a_list_closes_with_its_comparison() {
    let mut rig = Rig::with_list();
    rig.world.use_acme_preset();
    let ws = &mut rig.world.uis[0].app.ws;
    let side = ws.comparisons.shown().unwrap().window();
    for window in [ws.focused_window().unwrap(), side] {
        windows::close_window(ws.node_mut(), window).unwrap();
    }
    rig.world.event(0, Event::Due);
    assert_eq!(rig.keys("x"), "x|");
}
