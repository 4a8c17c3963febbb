//! Results reach the UI that asked, and nothing else takes the keyboard. The test plays the tool.

use apex_replica::ids::{AttachmentId, NoticeId, ProposalId};
use apex_replica::model::entry::AttachmentKind;
use apex_replica::model::proposal::{Atomicity, Proposal};
use apex_replica::protocol::cause::Cause;
use apex_replica::protocol::event::Topic;
use apex_replica::protocol::exec::{Mode, Packet, Submission};
use apex_replica::protocol::request::CommandRequest;

use super::company::take_turn;
use super::panes::{project, visible};
use super::*;

const TOOL: ConnectionId = ConnectionId::new(100);

struct Rig {
    world: World,
    tool: AttachmentId,
    proposal: ProposalId,
}

impl Rig {
    /// Returns two UIs in the file `a`, of which the first leads. The file `b` is open too.
    fn new() -> Self {
        let mut world = project(80, 24, &["b", "a"]);
        world.join(80, 24, Takeover::Transfer);
        let mut hello = ui_hello(
            SessionName::Label("main".into()),
            "t".into(),
            Takeover::Watch,
        );
        hello.kind = AttachmentKind::Tool;
        world.receive(TOOL, ClientMessage::Hello(hello));
        take_turn(&mut world, 0, "key Home");
        Self {
            tool: world.authority.attachment_of(TOOL).unwrap(),
            world,
            proposal: ProposalId::default(),
        }
    }

    /// Makes the tool act for an earlier command of a UI.
    fn act_for(&mut self, ui: usize, is_answer: bool) {
        let ui = self.world.uis[ui].app.ws.node().attachment();
        let request = RequestId::default();
        let cause = Cause {
            ui,
            request,
            is_answer,
        };
        self.world.authority.act_for(self.tool, Some(cause));
    }

    fn propose(&mut self, change: Change) {
        self.proposal = self.proposal.next();
        let proposal = Proposal {
            author: self.tool,
            id: self.proposal,
            atomicity: Atomicity::All,
            changes: vec![change],
        };
        self.world.receive(TOOL, ClientMessage::Propose(proposal));
        self.world.run();
    }

    /// Proposes to select a file's first line, in one of three ways.
    fn jump(&mut self, way: usize, name: &str) {
        let path = format!("/t/{name}");
        let state = self.world.authority.node().state();
        let buffer = state.buffer_named(&path).unwrap();
        let window = state.windows_of(buffer).next().unwrap();
        let address = "1".into();
        self.propose(match way {
            0 => Change::Show { buffer, address },
            1 => Change::Open { path, address },
            _ => Change::Look {
                window,
                text: path + ":1",
            },
        });
    }

    fn texts(&self) -> [String; 2] {
        ["/t/a", "/t/b"].map(|name| self.world.text_of(name).unwrap())
    }
}

#[test]
fn a_jump_that_nobody_asked_for_never_divides_typing() {
    for way in 0..3 {
        for (name, report) in [
            ("a", "did not go to a:1"),
            ("b", "b is open in the background"),
        ] {
            let mut rig = Rig::new();
            rig.world.act(0, "type x");
            rig.jump(way, name);
            rig.world.act(0, "wait 900\ntype y\nwait 2000\ntype z");
            assert_eq!(rig.texts(), ["xyzA\n", "B\n"], "{way} {name}");
            assert!(
                rig.world.status(0).starts_with(report),
                "{}",
                rig.world.status(0)
            );
            let logged = apex_replica::replica::windows::focus_view(rig.world.authority.node());
            assert_eq!(logged, rig.world.uis[0].app.ws.focus);
        }
    }
}

#[test]
fn a_jump_that_arrives_in_a_pause_is_followed() {
    for way in 0..3 {
        for (name, texts) in [("a", ["y", "B\n"]), ("b", ["xA\n", "y"])] {
            let mut rig = Rig::new();
            rig.world.act(0, "type x");
            rig.jump(way, name);
            rig.world.act(0, "wait 1000\ntype y");
            assert_eq!(rig.texts(), texts, "{way} {name}");
        }
    }
}

#[test]
fn a_selection_that_nobody_asked_for_needs_a_pause() {
    for (pause, text) in [(900, "xyzA\n"), (1000, "yz\n")] {
        let mut rig = Rig::new();
        rig.world.act(0, "type x");
        let view = rig.world.uis[0].app.ws.focus.unwrap();
        let at = Span::new(0, 2);
        rig.propose(Change::Select { view, at });
        rig.world
            .act(0, &format!("wait {pause}\ntype y\nwait 2000\ntype z"));
        assert_eq!(rig.texts()[0], text);
    }
}

#[test]
fn a_selection_that_nobody_asked_for_spares_a_typist_in_a_scratch_window() {
    let mut rig = Rig::new();
    rig.world.input(0, Input::command("New +Notes"));
    rig.world.act(0, "type xy");
    let view = rig.world.uis[0].app.ws.focus.unwrap();
    let at = Span::new(0, 2);
    rig.propose(Change::Select { view, at });
    rig.world.act(0, "wait 100\ntype z");
    assert_eq!(rig.world.shown(0, view), "xyz|");
}

#[test]
fn an_answer_to_an_earlier_input_is_only_reported() {
    for way in 0..3 {
        let mut rig = Rig::new();
        rig.act_for(0, true);
        rig.jump(way, "b");
        rig.world.act(0, "wait 2000\ntype x");
        assert_eq!(rig.texts(), ["xA\n", "B\n"]);
        assert_eq!(rig.world.status(0), "b is open in the background");
    }
}

#[test]
fn a_jump_moves_only_the_ui_that_caused_it_even_if_that_was_frozen() {
    for way in 0..3 {
        for is_frozen in [false, true] {
            let mut rig = Rig::new();
            rig.act_for(1, false);
            rig.world.uis[1].is_frozen = is_frozen;
            rig.jump(way, "b");
            rig.world.pass(1500);
            rig.world.uis[1].is_frozen = false;
            rig.world.pass(1000);
            rig.world.act(0, "type x");
            rig.world.act(1, "type y");
            assert_eq!(rig.texts(), ["xA\n", "y"], "{way} {is_frozen}");
            rig.world.check_hashes();
        }
    }
}

#[test]
fn a_tools_edit_is_undone_only_by_the_ui_that_asked() {
    let mut rig = Rig::new();
    rig.world.act(0, "type x");
    let ws = &rig.world.uis[0].app.ws;
    let (buffer, text, _) = ws.text(ws.focus.unwrap()).unwrap();
    let base = text.version();
    let splices = vec![Splice::new(Span::at(3), "tool")];
    rig.act_for(1, true);
    rig.propose(Change::Edit {
        buffer,
        base,
        splices,
    });
    rig.world.act(0, "key Ctrl-Z\nkey Ctrl-Z");
    assert_eq!(rig.texts()[0], "A\ntool");
    rig.world.act(1, "key Ctrl-Z");
    assert_eq!(rig.texts()[0], "A\n");
}

#[test]
fn output_and_notices_reach_one_of_two_uis_that_both_run_commands() {
    for ui in [0, 1] {
        let mut rig = Rig::new();
        rig.world.input(0, Input::command("make"));
        rig.world.input(1, Input::command("make"));
        rig.act_for(ui, false);
        let name = "/t/+Errors".into();
        let text = "line\n".repeat(20);
        rig.propose(Change::Append { name, text });
        let op = MetaOp::Notify {
            notice: NoticeId::default(),
            owner: rig.tool,
            level: 1,
            text: "ready".into(),
        };
        let request = RequestId::default();
        rig.world
            .receive(TOOL, ClientMessage::MetaRequest { request, op });
        rig.world.run();
        for other in [0, 1] {
            assert_eq!(visible(&rig.world, other).contains("+Errors"), other == ui);
            assert_eq!(rig.world.status(other).contains("ready"), other == ui);
        }
    }
}

#[test]
fn a_scripts_command_does_not_divide_typing() {
    for (text, fails) in [
        ("Help", true),
        ("Palette", true),
        ("Look A", true),
        ("New b", false),
        ("Edit ,", false),
        ("Edit ,x/./p", false),
        ("Edit ,s/A/A/", false),
        ("Edit ,\nw\nd", true),
        ("", false),
    ] {
        let mut rig = Rig::new();
        rig.world.act(0, "type x");
        let ui = &mut rig.world.uis[0];
        let serving = ui
            .requests
            .iter()
            .find(|(_, it)| *it == Request::Subscribe(Topic::Commands));
        let submission = Submission {
            window: ui.app.ws.last_window.unwrap(),
            text: text.into(),
            mode: Mode::Execute,
        };
        let request = serving.unwrap().0;
        let answer = Ok(Packet::Run(1, submission).to_answer());
        ui.from_daemon
            .push_back(ServerMessage::Reply { request, answer });
        rig.world.run();
        rig.world.act(0, "type y\nwait 2000\ntype z");
        assert_eq!(rig.texts(), ["xyzA\n", "B\n"], "{text}");
        let has_failed = rig.world.uis[0]
            .requests
            .iter()
            .find_map(|(_, it)| match it {
                Request::Command(CommandRequest::Finished(1, report)) => {
                    Some(report.error.is_some())
                }
                _ => None,
            });
        assert_eq!(has_failed, Some(fails), "{text}");
    }
}
