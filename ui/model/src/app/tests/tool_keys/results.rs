//! The keys and macros that follow a tool's command when it is slow, fails or hangs.

use apex_replica::protocol::overlay::{Obstacle, Picker};

use super::*;

impl Rig {
    /// Binds F12 to another command.
    pub(super) fn with_command(name: &str) -> Self {
        let mut rig = Self::new("|");
        rig.set(COMMAND.at(name).set(("t", "does it")));
        rig.world
            .describe("t", |card| card.keys = vec![("F12", name)]);
        rig
    }

    fn with_picker() -> Self {
        let mut rig = Self::new("|");
        rig.world.set("tool.t.overlay-commands", "Go");
        rig
    }

    pub(super) fn open_picker(&mut self, command: RequestId, title: &str) {
        let id = command.raw();
        self.send(ToUi::Opens(self.tool, command));
        let picker = Picker {
            title: title.into(),
            ..Picker::default()
        };
        self.send(ToUi::Overlay(self.tool, Update::Picker(id, picker)));
    }

    fn end(&mut self, request: RequestId, name: &str) {
        self.send(ToUi::Overlay(
            self.tool,
            Update::CommandFinished(name.into()),
        ));
        self.send(ToUi::Step {
            request,
            after: None,
            step: Step::Finish,
        });
    }
}

#[test]
fn a_save_waits_for_a_formatter_and_for_the_one_that_replaces_it() {
    for save in ["key Ctrl-S", "key F8\ntype Putall\\n"] {
        let mut rig = Rig::with_command("Format");
        rig.set(COMMAND.at("Fmt").set(("t", "formats")));
        rig.world
            .act(0, &format!("type a\nkey F12\n{save}\ntype b\nwait 4000"));
        let first = rig.origin().request;
        let blocked = Update::CommandBlocked {
            name: "Format".into(),
            error: "no server".into(),
            obstacle: Obstacle::Unsupported,
        };
        rig.send(ToUi::Overlay(rig.tool, blocked));
        rig.end(first, "Format");
        rig.world.pass(4000);
        let list = rig.origin().selections.unwrap();
        rig.propose(Change::Edit {
            buffer: list.buffer,
            base: list.version,
            splices: vec![Splice::new(Span::at(0), "tool ")],
        });
        assert_eq!(rig.step(Some(rig.proposal), Step::Finish), "tool ab|");
        assert_eq!(rig.world.disk["/t/a.txt"], "tool a");
    }
}

#[test]
fn a_fallback_opens_its_dialog_unless_the_user_has_closed_the_first() {
    for (keys, expected) in [("F12", &["Format", "Fmt"][..]), ("F12 Esc", &["Format"])] {
        let mut rig = Rig::with_command("Format");
        rig.set(COMMAND.at("Fmt").set(("t", "formats")));
        rig.world.set("tool.t.overlay-commands", "Format Fmt");
        rig.keys(keys);
        let first = rig.origin().request;
        let blocked = Update::CommandBlocked {
            name: "Format".into(),
            error: "no server".into(),
            obstacle: Obstacle::Unsupported,
        };
        rig.send(ToUi::Overlay(rig.tool, blocked));
        rig.end(first, "Format");
        assert_eq!(rig.commands(), expected, "{keys}");
    }
}

#[test]
fn only_its_own_failure_stops_a_macro_and_typed_keys_go_on() {
    for (fails, expected) in [(true, "mx|"), (false, "mmx|")] {
        let mut rig = Rig::new("|");
        rig.keys("Alt-H q F12 m Alt-H q");
        rig.finish();
        rig.keys("Alt-H p x");
        rig.world.event(0, Event::Failed("unrelated".into()));
        if fails {
            rig.step(None, Step::Fail);
        }
        assert_eq!(rig.finish(), expected);
    }
}

#[test]
fn a_hung_tools_keys_have_their_usual_meaning_until_it_answers() {
    let mut rig = Rig::new("|");
    rig.bind_here(&["Enter=Go"]);
    rig.keys("Enter a Enter b");
    rig.world.pass(4999);
    assert_eq!(rig.shown(), "|");
    rig.world.pass(1);
    assert!(rig.world.status(0).contains("t is not responding"));
    assert_eq!(rig.keys("Enter"), "\na\nb\n|");
    assert_eq!(rig.world.status(0), "[t is hung]");
    rig.step(None, Step::Action("newline".into()));
    rig.finish();
    assert_eq!(rig.keys("Enter"), "\na\nb\n|");
    assert_eq!(rig.commands(), ["Go", "Go"]);
}

#[test]
fn keys_for_a_hung_tools_jump_or_mode_wait_until_the_user_goes_elsewhere() {
    for has_mode in [false, true] {
        for way_out in ["key Shift-F2", "b1 @40,5", "key Alt-P"] {
            let mut rig = Rig::with_command("Def");
            if has_mode {
                rig.enter_mode(&["F12=Go", "i=>"]);
            }
            rig.keys("F12 i x");
            rig.world.pass(5000);
            assert_eq!(rig.keys("y"), "|");
            assert!(rig.world.status(0).contains("Shift-F2 cancels"));

            rig.world.act(0, way_out);
            assert!(rig.world.text_of("/t/+Recovered").unwrap().contains("ixy"));
            assert_eq!(rig.shown(), "|");
        }
    }
}

#[test]
fn an_output_replaces_the_focused_one_only_if_the_last_key_asked_for_it() {
    for (later_keys, is_shown) in [("", true), ("key Down", false)] {
        let mut rig = Rig::new("|");
        let first = rig.show_output("/t/+First");
        rig.keys("F12");
        let meta = rig.world.authority.node().state().meta();
        let command = meta.execs.iter().last().map(|exec| exec.id);
        rig.world.authority.serve(rig.tool, command);
        rig.finish();
        rig.world.act(0, later_keys);

        rig.propose(Change::Board {
            name: "/t/+Second".into(),
            text: "the answer\n".into(),
            column: None,
        });
        rig.world.run();
        assert_eq!(rig.world.screen_has("the answer"), is_shown);
        assert_eq!(rig.world.uis[0].app.ws.focus == Some(first), !is_shown);
    }
}

#[test]
fn a_stalled_link_is_no_hung_tool() {
    let mut rig = Rig::new("|");
    rig.keys("F12 x");
    rig.world.now = rig.world.now.after(60_000);
    rig.world.update(0, Event::Due);
    assert_eq!(rig.step(None, Step::Action("newline".into())), "\n|");
    assert_eq!(rig.finish(), "\nx|");
}

#[test]
fn a_command_that_the_daemon_refuses_holds_no_keys() {
    for (mut rig, expected) in [(Rig::new("|"), "x|"), (Rig::with_picker(), "|")] {
        rig.world.update(0, Event::Input(key("F12")));
        rig.world.sent(0);
        let request = rig.origin().request;
        let answer = Err(ErrorMessage::new(ErrorCode::Limit, "too many"));
        rig.world
            .event(0, Event::Message(ServerMessage::Reply { request, answer }));
        assert_eq!(rig.keys("x"), expected);
        assert!(!rig.world.uis[0].app.holds_input());
    }
}

#[test]
fn the_answers_to_a_cancelled_command_do_not_reach_the_next_picker() {
    for opens_picker in [true, false] {
        let mut rig = Rig::with_picker();
        rig.keys("F12");
        let first = rig.origin().request;
        rig.keys("Esc F12 q");
        if opens_picker {
            rig.open_picker(first, "first");
        }
        rig.end(first, "Go");
        assert!(rig.world.screen_has("waiting for the tool"));
        rig.open_picker(rig.origin().request, "second");
        assert!(rig.world.screen_has("second") && rig.world.screen_has("> q"));
    }
}

#[test]
fn a_picker_opens_for_its_own_command_in_whatever_order_the_tool_answers() {
    let mut rig = Rig::with_picker();
    rig.keys("F12");
    let first = rig.origin().request;
    rig.keys("Esc F12");
    rig.open_picker(rig.origin().request, "second");
    rig.open_picker(first, "first");
    rig.keys("q");
    assert!(rig.world.screen_has("second") && rig.world.screen_has("> q"));
}

#[test]
fn keys_for_a_jump_are_refused_if_its_tool_stops() {
    let mut rig = Rig::with_command("Def");
    rig.keys("F12 i x");
    assert_eq!(rig.send(ToUi::ToolStopped(rig.tool)), "|");
    assert!(rig.world.status(0).contains("Def was interrupted"));
    assert!(rig.world.text_of("/t/+Recovered").unwrap().contains("ix"));
}

#[test]
fn the_wait_for_a_tool_does_not_hide_a_notice() {
    let mut rig = Rig::new("|");
    rig.keys("F12");
    rig.world.pass(1000);
    rig.world.notify(1, "indexing");
    assert_eq!(
        rig.world.status(0),
        "keys wait for Go; Shift-F2 cancels | indexing"
    );
}
