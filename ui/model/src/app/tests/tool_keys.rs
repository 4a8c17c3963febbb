//! Tools' keymaps, and the keys and steps that follow a tool's command. The test plays the tool.

mod buttons;
mod comparisons;
mod consoles;
mod every_key;
mod every_question;
mod frames;
mod input;
mod questions;
mod refusals;
mod results;
mod secrets;
mod segments;
mod stranded;

use apex_config::keys::{RESERVED, SHORTCUTS, SPECIAL, TOOL_ACTIONS};
use apex_replica::ids::{AttachmentId, ProposalId, Version};
use apex_replica::model::entry::AttachmentKind;
use apex_replica::model::keymap::{Binding, Keymap, Scope};
use apex_replica::model::proposal::{Atomicity, Proposal};
use apex_replica::model::records::{COMMAND, Setting, TOOL_KEYMAP, WIN_INPUT, WinInput};
use apex_replica::protocol::call::{Origin, SelectionList, Step};
use apex_replica::protocol::channel::{ToTool, ToUi};
use apex_replica::protocol::overlay::{Completion, Event as Overlay, Update};
use apex_replica::protocol::request::ToolRequest;
use apex_replica::replica::windows;
use apex_replica::selection::{Selection, Selections};

use super::*;
use crate::app::tools::channel::Received;
use crate::input::ToolUse;
use crate::input::key::Sequence;

const TOOL: ConnectionId = ConnectionId::new(100);

/// A UI on one file, and a tool `t` whose manifest binds F12 to its command `Go`.
struct Rig {
    world: World,
    window: WindowId,
    tool: AttachmentId,
    proposal: ProposalId,
}

impl Rig {
    fn new(source: &str) -> Self {
        let mut world = World::new(80, 24);
        let window = world.open("/t/a.txt", source);
        let tool = attach(&mut world, TOOL, "t");
        let mut rig = Self {
            world,
            window,
            tool,
            proposal: ProposalId::default(),
        };
        rig.set(COMMAND.at("Go").set(("t", "goes")));
        rig.world
            .describe("t", |card| card.keys = vec![("F12", "Go")]);
        rig
    }

    fn set(&mut self, setting: Setting) {
        let node = self.world.authority.node_mut();
        node.append_meta(setting.into()).unwrap();
        self.world.pass(0);
    }

    /// Publishes a keymap for `*.txt`. A binding is `KEYS=EFFECT`, and `>MODE` may follow.
    fn bind(&mut self, name: &str, scope: Scope, bindings: &[&str]) {
        let mut keymap = Keymap::new(scope);
        keymap.readable = vec!["/t/*".into()];
        keymap.bindable = vec!["*.txt".into(), "*/".into()];
        for text in bindings {
            let mut binding = Binding::default();
            let (keys, rest) = text.split_once('=').unwrap();
            let (effect, mode) = rest
                .split_once('>')
                .map_or((rest, None), |(effect, mode)| (effect, Some(mode)));
            (binding.keys, binding.mode) = (keys.into(), mode.map(Into::into));
            if effect.starts_with(char::is_uppercase) {
                binding.command = effect.into();
            } else {
                binding.action = effect.into();
            }
            keymap.bindings.push(binding);
        }
        self.set(TOOL_KEYMAP.at((self.tool, name)).set(keymap));
    }

    fn bind_here(&mut self, bindings: &[&str]) {
        self.bind("window", Scope::Window(self.window), bindings);
    }

    fn enter_mode(&mut self, bindings: &[&str]) {
        self.bind("mode", Scope::Mode("m".into()), bindings);
        self.bind_here(&["Alt-J=>m"]);
        self.keys("Alt-J");
    }

    /// Presses keys, and returns the file's text.
    fn keys(&mut self, names: &str) -> String {
        self.world.keys(names);
        self.shown()
    }

    fn shown(&self) -> String {
        self.world.shown(0, ViewId::Body(self.window))
    }

    fn commands(&self) -> Vec<&str> {
        let execs = self.world.authority.node().state().meta().execs.iter();
        execs.map(|exec| exec.text.as_str()).collect()
    }

    fn origin(&self) -> Origin {
        let mut requests = self.world.uis[0].requests.iter().rev();
        let origin = requests.find_map(|(_, request)| match request {
            Request::Tool(ToolRequest::Message(ToTool::Origin(_, origin))) => Some(origin.clone()),
            _ => None,
        });
        origin.unwrap()
    }

    fn send(&mut self, message: ToUi) -> String {
        let app = &mut self.world.uis[0].app;
        app.router
            .route_channel(&mut app.ws, Received::Message(message));
        self.world.update(0, Event::Due);
        self.world.run();
        self.shown()
    }

    /// Takes a step of the last command.
    fn step(&mut self, after: Option<ProposalId>, step: Step) -> String {
        let request = self.origin().request;
        self.send(ToUi::Step {
            request,
            after,
            step,
        })
    }

    fn finish(&mut self) -> String {
        self.step(None, Step::Finish)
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
    }

    fn show_output(&mut self, name: &str) -> ViewId {
        let (name, text) = (name.to_owned(), "one\ntwo\n".into());
        self.propose(Change::Board {
            name: name.clone(),
            text,
            column: None,
        });
        self.world.run();
        let ws = &mut self.world.uis[0].app.ws;
        let buffer = ws.state().buffer_named(&name).unwrap();
        let view = ViewId::Body(windows::window_of_buffer(ws.node(), buffer).unwrap());
        ws.set_focus(view);
        ws.set_dot(view, Span::at(0));
        self.world.update(0, Event::Due);
        view
    }
}

pub(super) fn attach(world: &mut World, connection: ConnectionId, name: &str) -> AttachmentId {
    let hello = Hello {
        session: SessionName::Label("main".into()),
        kind: AttachmentKind::Tool,
        name: name.into(),
        takeover: Takeover::Watch,
        is_follower: false,
        resume: None,
    };
    world.receive(connection, ClientMessage::Hello(hello));
    world.pass(0);
    world.authority.attachment_of(connection).unwrap()
}

#[test]
fn a_bundled_tool_keeps_a_key_that_another_has_too() {
    let mut rig = Rig::new("|");
    rig.set(COMMAND.at("Other").set(("a", "")));
    rig.world
        .describe("a", |card| card.keys = vec![("F12", "Other")]);
    rig.world
        .describe("t", |card| card.profile.is_bundled = true);
    rig.keys("F12");
    assert_eq!(rig.commands(), ["Go"]);
}

#[test]
fn the_key_after_the_git_menu_is_not_typed_if_the_menu_is_late_or_fails() {
    for (opens, expected) in [(true, &["Git", "Go"][..]), (false, &["Git"])] {
        let mut rig = Rig::new("|");
        rig.set(COMMAND.at("Git").set(("t", "lists")));
        rig.world
            .describe("t", |card| card.keys = vec![("F12", "Git")]);
        rig.bind("mode", Scope::Mode("m".into()), &["c=Go>"]);
        rig.keys("F12 c");
        rig.world.pass(10_000);
        if opens {
            rig.step(None, Step::Mode("m".into()));
        }
        assert_eq!(rig.finish(), "|");
        assert_eq!(rig.commands(), expected);
        rig.finish();
        assert_eq!(rig.keys("c"), "c|");
    }
}

#[test]
fn the_daemons_lists_agree_with_the_table_of_actions() {
    let keymap = default_keymap();
    let with = |wanted| keymap.actions().iter().filter(move |it| it.tools == wanted);
    let allowed: Vec<_> = with(ToolUse::Allowed).map(|it| it.name).collect();
    assert_eq!(allowed.join(" "), TOOL_ACTIONS);
    let reserved = with(ToolUse::Reserved).flat_map(|it| it.acme_keys.split(", "));
    assert_eq!(reserved.collect::<Vec<_>>(), RESERVED);
    let lists = keymap
        .actions()
        .iter()
        .flat_map(|it| [it.keys, it.acme_keys]);
    let sequences = lists.flat_map(|it| it.split(", "));
    let mut shortcuts: Vec<_> = sequences.filter_map(|it| it.split(' ').next()).collect();
    shortcuts.retain(|name| ["Ctrl-", "Alt-", "F"].iter().any(|it| name.contains(it)));
    shortcuts.sort_unstable();
    shortcuts.dedup();
    assert_eq!(shortcuts.join(" "), SHORTCUTS);
    for action in with(ToolUse::Allowed) {
        assert!(matches!(&action.input, Input::Edit(edit) if !edit.uses_clipboard()));
    }
    assert_eq!(Sequence::parse(SPECIAL).unwrap().to_string(), SPECIAL);
}

#[test]
fn a_window_keymap_takes_only_its_keys_and_only_in_its_body() {
    let mut rig = Rig::new("|ab");
    rig.bind_here(&["l=cursor-right", "Enter=Go on", "z=", "y=Put", "w=paste"]);
    assert_eq!(rig.keys("l z x w y"), "axw|b");
    assert!(rig.world.status(0).contains("t has no command Put") && rig.world.disk.is_empty());
    rig.keys("F4 l F4 F8 l Esc Ctrl-F l Esc");
    assert!(rig.world.tag(rig.window).contains('l') && rig.commands().is_empty());
    assert_eq!(rig.keys("Enter"), "axw|b");
    assert_eq!(rig.commands(), ["Go on"]);
    rig.finish();
    let other = rig.world.open("/t/b.txt", "|");
    rig.keys("l");
    assert_eq!(rig.world.shown(0, ViewId::Body(other)), "l|");
}

#[test]
fn a_mode_is_visible_types_nothing_and_ends_with_esc_or_its_tool() {
    let mut rig = Rig::new("|ab");
    rig.enter_mode(&["l=cursor-right", "i=>", "g g=cursor-start"]);
    assert_eq!(rig.world.status(0), "[t: m]");
    assert_eq!(rig.keys("l x Enter g"), "a|b");
    assert!(rig.world.screen_has("Move to the buffer's start"));
    assert_eq!(rig.keys("g i l"), "l|ab");
    assert_eq!(rig.keys("Alt-J Esc l Alt-J"), "ll|ab");
    rig.world.receive(TOOL, ClientMessage::Detach);
    rig.world.pass(0);
    assert_eq!(rig.world.status(0), "");
    assert_eq!(rig.keys("l"), "lll|ab");
}

#[test]
fn no_keymap_applies_in_private_hidden_or_forbidden_buffers() {
    for name in ["/t/b.rs", "/other/b.txt", "private", "win"] {
        let mut rig = Rig::new("|");
        rig.enter_mode(&["x=Go"]);
        match name {
            "private" => rig.world.act(0, "key F8\ntype Private\\n"),
            "win" => rig.set(WIN_INPUT.at(rig.window).set(WinInput::new(rig.tool, true))),
            _ => rig.window = rig.world.open(name, "|"),
        }
        assert_eq!(rig.keys("x") == "x|", name != "win", "{name}");
        assert!(rig.commands().is_empty() && !rig.world.status(0).contains("[t: m]"));
    }
}

#[test]
fn a_tool_cannot_take_reserved_keys_even_after_the_user_has_rebound_them() {
    for quit in ["Ctrl-Q", "Ctrl-T", "Ctrl-K q"] {
        let mut rig = Rig::new("|");
        let view = rig.show_output("+t");
        let taken = ["Ctrl-Q=Go", "Ctrl-T=Go", "Ctrl-K=Go", "F8=Go", "g F1=Go"];
        rig.bind("output", Scope::Output("+t".into()), &taken);
        let file = "[actions]\nCtrl-T = 'quit'\n[execute]\n'Ctrl-K q' = 'Exit'";
        rig.world.event(0, Event::Keys(file.into()));
        rig.keys("g F8 Esc");
        assert!(rig.world.shown(0, view).starts_with("g|"));
        rig.keys(quit);
        assert!(rig.world.uis[0].left.is_some() && rig.commands().is_empty());
    }
}

#[test]
fn the_users_bindings_win_except_in_the_tools_own_window() {
    let mut rig = Rig::new("|ab");
    let file = "[actions]\nCtrl-T = 'cursor-right'";
    rig.world.event(0, Event::Keys(file.into()));
    rig.bind_here(&["Ctrl-T=Go"]);
    rig.bind("output", Scope::Output("+t".into()), &["Ctrl-T=Go"]);
    assert_eq!(rig.keys("Ctrl-T"), "a|b");
    rig.show_output("+t");
    rig.keys("Ctrl-T");
    assert_eq!(rig.commands(), ["Go"]);
}

#[test]
fn an_output_keymap_does_not_apply_to_files_or_to_other_tools_windows() {
    let mut rig = Rig::new("|");
    rig.bind("file", Scope::Output("/t/a.txt".into()), &["x=Go"]);
    assert_eq!(rig.keys("x"), "x|");
    let view = rig.show_output("+t");
    rig.tool = attach(&mut rig.world, TOOL.next(), "thief");
    rig.bind("output", Scope::Output("+t".into()), &["x=cursor-down"]);
    rig.keys("Ctrl-K . x");
    assert!(rig.world.shown(0, view).starts_with("x|"));
}

#[test]
fn a_bound_newline_opens_nothing_in_a_listing() {
    let mut rig = Rig::new("|");
    rig.world.disk.insert("/t/sub/".into(), "b.txt\n".into());
    rig.world.disk.insert("/t/sub/b.txt".into(), "b".into());
    rig.enter_mode(&["o=newline"]);
    rig.world.act(0, "key F8\ntype New /t/sub\\n");
    rig.keys("o");
    assert!(rig.world.text_of("/t/sub/").is_some() && rig.world.status(0).contains("[t: m]"));
    assert_eq!(rig.world.text_of("/t/sub/b.txt"), None);
}

#[test]
fn the_completion_menu_keeps_the_keys_that_accept() {
    let mut rig = Rig::new("|");
    rig.world.set("tool.t.provides-completions", "on");
    rig.bind_here(&["Enter=Go", "Tab=Go"]);
    rig.keys("f");
    let mut requests = rig.world.uis[0].requests.iter();
    let request = requests.find_map(|(_, request)| match request {
        Request::Tool(ToolRequest::Message(ToTool::Overlay(_, Overlay::Complete(it)))) => {
            Some(it.id)
        }
        _ => None,
    });
    let item = Completion {
        label: "full".into(),
        text: "full".into(),
        ..Completion::default()
    };
    let update = Update::Completions {
        request: request.unwrap(),
        items: vec![item],
        is_incomplete: false,
    };
    rig.send(ToUi::Overlay(rig.tool, update));
    assert_eq!(rig.keys("Ctrl-N Enter"), "full|");
    assert!(rig.commands().is_empty());
}

#[test]
fn keymaps_reach_a_later_ui_and_its_help() {
    let mut rig = Rig::new("|ab");
    rig.bind_here(&["l=cursor-right", "Enter=Go on"]);
    rig.world.join(80, 24, Takeover::Transfer);
    for key in ["l", "F1"] {
        rig.world.input(1, Sequence::parse(key).unwrap()[0].into());
    }
    assert_eq!(rig.world.shown(1, ViewId::Body(rig.window)), "a|b");
    let help = rig.world.text_of("+Help").unwrap();
    let top: Vec<_> = help.split_whitespace().take(4).collect();
    assert_eq!(top, ["Key", "t", "in", "a.txt"], "{help}");
    assert!(help.lines().any(|line| line.starts_with("l ")), "{help}");
    assert!(help.contains("Move right") && help.contains("Go on"));
}

#[test]
fn a_recorded_command_never_reaches_the_shell_after_its_tool_has_stopped() {
    let mut rig = Rig::new("|");
    rig.world.describe("t", |card| card.keys.clear());
    rig.bind_here(&["x=Go ; touch y"]);
    rig.keys("Alt-H q x");
    rig.finish();
    rig.keys("Alt-H q");
    rig.set(COMMAND.at("Go").clear());
    rig.keys("Alt-H p");
    assert!(rig.world.status(0).contains("t has no command Go"));
    assert_eq!(rig.world.ran, []);
}

#[test]
fn vims_command_line_reaches_tools_but_not_the_shell_behind_a_silent_one() {
    let mut rig = Rig::new("|");
    rig.world.set("keys", "vim");
    rig.world.vim(0, ":Go on<CR>");
    assert_eq!(rig.commands(), ["Go on"]);
    rig.finish();
    let window = rig.world.uis[0].app.ws.last_window.unwrap();
    rig.set(
        apex_replica::model::records::CLAIM
            .at(window)
            .set(("t", "port")),
    );
    rig.world.vim(0, ":touch y<CR>");
    assert_eq!(rig.commands(), ["Go on", "touch y"]);
    rig.world.pass(5000);
    assert!(rig.world.status(0).contains("use :!"));
    assert_eq!(rig.world.ran, []);
}

#[test]
fn keys_wait_for_a_command_its_proposal_and_the_file_that_it_opens() {
    let mut rig = Rig::new("|");
    rig.world.disk.insert("/t/b".into(), "one\ntwo\n".into());
    assert_eq!(rig.keys("F12 x y"), "|");
    assert_eq!(rig.step(Some(rig.proposal.next()), Step::Finish), "|");
    let (path, address) = ("/t/b".into(), "#4".into());
    rig.propose(Change::Open { path, address });
    rig.world.run();
    assert_eq!(rig.world.text_of("/t/b").unwrap(), "one\nxytwo\n");
    assert_eq!(rig.shown(), "|");
}

#[test]
fn text_for_a_file_that_a_tool_fails_to_open_is_recovered() {
    let mut rig = Rig::new("|");
    rig.keys("F12 x y");
    let (path, address) = ("/forbidden".into(), String::new());
    rig.propose(Change::Open { path, address });
    rig.world.run();
    assert_eq!(rig.finish(), "|");
    assert!(rig.world.text_of("/t/+Recovered").unwrap().contains("xy"));
}

#[test]
fn keys_typed_ahead_of_an_output_window_use_its_keymap() {
    let mut rig = Rig::new("|");
    rig.bind(
        "output",
        Scope::Output("+t".into()),
        &["Ctrl-T=cursor-down"],
    );
    rig.keys("F12 Ctrl-T");
    let view = rig.show_output("+t");
    assert_eq!(rig.finish(), "|");
    assert_eq!(rig.world.shown(0, view), "one\n|two\n");
}

#[test]
fn keys_are_released_by_a_hung_or_stopped_tool_or_a_lost_connection() {
    for how in ["time", "stop", "offline", "decided"] {
        let mut rig = Rig::new("|");
        rig.keys("F12 x Esc y");
        rig.world.pass(999);
        assert_eq!(rig.shown(), "|");
        match how {
            "time" => rig.world.pass(4001),
            "stop" => drop(rig.send(ToUi::ToolStopped(rig.tool))),
            "offline" => rig.world.lose_connection(0),
            _ => {
                rig.step(Some(ProposalId::new(7)), Step::Finish);
                rig.send(ToUi::Decided(rig.tool, ProposalId::new(7)));
            }
        }
        assert_eq!(rig.shown(), "xy|", "{how}");
    }
}

#[test]
fn a_slow_link_does_not_use_up_the_wait() {
    let mut rig = Rig::new("|");
    for input in [key("F12"), Input::typed('x')] {
        rig.world.update(0, Event::Input(input));
    }
    rig.world.pass(15_000);
    rig.world.pass(4999);
    assert_eq!(rig.shown(), "|");
    assert_eq!(rig.finish(), "x|");
}

#[test]
fn a_slow_command_is_shown_by_its_label_until_it_ends() {
    for (is_acme, label) in [(false, "“Go ahead”"), (true, "Go")] {
        let mut rig = Rig::new("|");
        let manifest = r#"actions = [{ run = "Go", label = "Go ahead…" }]"#
            .parse()
            .unwrap();
        let rows = apex_config::actions::rows_of(&manifest);
        rig.world
            .describe("t", |card| card.actions = rows.as_deref());
        if is_acme {
            rig.world.use_acme_preset();
        }

        rig.keys("F12 x");
        rig.world.pass(1000);
        assert!(rig.world.screen_has(&format!("keys wait for {label};")));
        rig.world.pass(4000);
        assert_eq!(rig.keys("y"), "xy|");
        assert_eq!(rig.world.status(0), format!("[{label} is still working]"));
        rig.finish();
        assert_eq!(rig.world.status(0), "");
    }
}

#[test]
fn a_long_wait_in_a_tools_keymap_is_announced_and_can_be_cancelled() {
    let mut rig = Rig::new("|");
    rig.bind_here(&["Enter=Go"]);
    rig.keys("Enter Enter");
    rig.world.pass(200);
    assert_eq!(rig.world.status(0), "waiting for Go…");
    rig.world.pass(800);
    assert_eq!(rig.world.status(0), "keys wait for Go; Shift-F2 cancels");
    assert_eq!(rig.keys("Shift-F2 x"), "x|");
    assert_eq!(rig.commands(), ["Go"]);
}

#[test]
fn esc_stays_in_order_behind_a_series_of_short_commands() {
    let mut rig = Rig::new("|");
    rig.enter_mode(&["w=Go"]);
    rig.keys("w w w");
    for _ in 0..2 {
        rig.world.pass(600);
        rig.finish();
    }
    rig.keys("Esc x");
    assert_eq!(rig.finish(), "x|");
    assert_eq!(rig.commands().len(), 3);
}

#[test]
fn a_prompt_gets_the_keys_and_those_after_its_answer_wait_again() {
    let mut rig = Rig::new("|");
    rig.keys("F12 a Enter x");
    let (title, text) = ("Name".into(), String::new());
    let prompt = Update::Prompt { id: 1, title, text };
    assert_eq!(rig.send(ToUi::Overlay(rig.tool, prompt)), "|");
    let answer = ToTool::Overlay(rig.tool, Overlay::Submitted(1, "a".into()));
    let last = &rig.world.uis[0].requests.last().unwrap().1;
    assert_eq!(*last, Request::Tool(ToolRequest::Message(answer)));
    rig.step(None, Step::Action("newline".into()));
    assert_eq!(rig.finish(), "\nx|");
}

fn selections(origin: &Origin, version: Version, ranges: &[(u64, u64)]) -> Step {
    let list = ranges.iter().map(|it| Selection::new(it.0, it.1));
    let buffer = origin.selections.as_ref().unwrap().buffer;
    let list = SelectionList::new(buffer, version, &Selections::new(list, 0).unwrap());
    Step::Select(list.unwrap())
}

#[test]
fn a_commands_edit_selections_and_actions_are_in_order_and_one_undo_step() {
    for is_displaced in [false, true] {
        let mut rig = Rig::new("|ab ab");
        if is_displaced {
            rig.world.join(80, 24, Takeover::Transfer);
        }
        rig.keys("Ctrl-D Ctrl-D F12 x");
        let origin = rig.origin();
        let list = origin.selections.clone().unwrap();
        let spans: Vec<_> = list.selections().unwrap().spans().collect();
        assert_eq!(spans, [Span::new(0, 2), Span::new(3, 5)]);
        let after = Some(rig.proposal.next());
        rig.step(after, selections(&origin, list.version, &[(0, 1), (3, 4)]));
        for name in ["upper-case", "cursor-right", "delete-forward"] {
            rig.step(after, Step::Action(name.into()));
        }
        rig.step(after, Step::Finish);
        rig.propose(Change::Edit {
            buffer: list.buffer,
            base: list.version,
            splices: vec![Splice::new(Span::at(0), "> ")],
        });
        rig.world.run();
        if is_displaced {
            rig.send(ToUi::Decided(rig.tool, rig.proposal));
        }
        assert_eq!(rig.world.text_of("/t/a.txt").unwrap(), "> Ax Ax");
        if !is_displaced {
            rig.keys("Ctrl-Z Ctrl-Z");
            assert_eq!(rig.world.text_of("/t/a.txt").unwrap(), "ab ab");
            let ws = &rig.world.uis[0].app.ws;
            assert!(ws.selections(ws.command_view()).spans().eq(spans));
            assert_eq!(rig.keys("Ctrl-Y y").replace('|', ""), "> Ay Ay");
        }
    }
}

#[test]
fn a_late_forbidden_or_misplaced_step_changes_nothing() {
    let mut rig = Rig::new("a|b");
    rig.keys("F12");
    for name in ["cut", "paste", "undo", "save", "execute", "escape"] {
        assert_eq!(rig.step(None, Step::Action(name.into())), "a|b");
    }
    rig.step(None, selections(&rig.origin(), Version::new(99), &[(0, 2)]));
    assert_eq!(rig.step(None, Step::Action("delete-back".into())), "a|b");
    rig.finish();
    rig.keys("F12 x");
    rig.world.pass(5000);
    assert_eq!(rig.step(None, Step::Action("delete-line".into())), "ax|b");
}

#[test]
fn a_command_enters_a_mode_before_the_keys_that_follow_it() {
    let mut rig = Rig::new("|ab");
    rig.bind("mode", Scope::Mode("m".into()), &["l=cursor-right"]);
    rig.keys("F12 l");
    rig.step(None, Step::Mode("m".into()));
    assert_eq!(rig.finish(), "a|b");
}

#[test]
fn no_keymap_applies_in_a_reserved_window() {
    let mut rig = Rig::new("|");
    rig.bind("output", Scope::Output("+Grants".into()), &["Down=Go"]);
    let view = rig.show_output("+Grants");
    rig.keys("Down");
    assert_eq!(rig.world.shown(0, view), "one\n|two\n");
}

#[test]
fn with_vim_keys_a_typing_key_is_the_tools_only_in_insert_mode() {
    for key in ["(", "é", "Shift-W", "Enter", "Tab", "Backspace", "Delete"] {
        for before in ["Esc", "2", "v", "d", "r", "/", ":", "i Ctrl-O", "i"] {
            let mut rig = Rig::new("a|b\ncd\n");
            rig.world.set("keys", "vim");
            rig.bind_here(&[&format!("{key}=Go")]);
            rig.keys(&format!("{before} {key}"));
            assert_eq!(rig.commands() == ["Go"], before == "i", "{before} {key}");
        }
    }
}

#[test]
fn in_normal_mode_a_tool_keeps_its_shortcuts_modes_and_output_windows() {
    let mut rig = Rig::new("|abc");
    rig.world.set("keys", "vim");
    rig.bind("mode", Scope::Mode("m".into()), &["x=Go mode>"]);
    rig.bind("output", Scope::Output("+t".into()), &["x=Go output"]);
    rig.bind_here(&["Ctrl-T=>m"]);
    rig.keys("Ctrl-T x");
    rig.finish();
    rig.show_output("+t");
    rig.keys("Space . x");
    rig.finish();
    rig.window = rig.show_output("/t/+t.txt").window().unwrap();
    rig.bind_here(&["x=Go window"]);
    rig.keys("Space . x");
    assert_eq!(rig.commands(), ["Go mode", "Go output", "Go window"]);
}

#[test]
fn keys_that_type_edit_a_tools_output() {
    for is_for_window in [false, true] {
        let mut rig = Rig::new("|");
        let view = rig.show_output("/t/+t.txt");
        let scope = match is_for_window {
            true => Scope::Window(view.window().unwrap()),
            false => Scope::Output("/t/+t.txt".into()),
        };
        rig.bind("keys", scope, &["x=Go", "Enter=Go", "Ctrl-T=Go on"]);

        rig.keys("x Enter Ctrl-T");
        assert_eq!(rig.world.shown(0, view), "x\n|one\ntwo\n");
        assert_eq!(rig.commands(), ["Go on"]);
    }
}

#[test]
fn undoing_a_format_leaves_the_cursor_where_it_was() {
    let mut rig = Rig::new("a  b\nc|d");
    rig.keys("F12");
    let list = rig.origin().selections.unwrap();
    rig.step(Some(rig.proposal.next()), Step::Finish);
    rig.propose(Change::Edit {
        buffer: list.buffer,
        base: list.version,
        splices: vec![Splice::new(Span::new(1, 2), "")],
    });
    rig.world.run();

    assert_eq!(rig.keys("Ctrl-Z"), "a  b\nc|d");
    assert_eq!(rig.keys("Ctrl-Y"), "a b\nc|d");
}

#[test]
fn the_notice_that_answers_a_command_is_shown_before_news_about_the_cursor() {
    let mut rig = Rig::new("|ab ab");
    rig.keys("Ctrl-D Ctrl-D F12");
    rig.finish();
    rig.world.notify(1, "no actions here");
    assert_eq!(
        rig.world.status(0),
        "no actions here | 2 selections; Esc keeps one"
    );

    rig.keys("Right");
    assert_eq!(rig.world.status(0), "2 selections; Esc keeps one");
}
