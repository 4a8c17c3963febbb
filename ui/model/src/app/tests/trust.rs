//! Commands that a tool cannot run yet, with the test playing the tools and the daemon's answers.

use apex_replica::model::records::{PathDigest, Question, TOOLS_UNLISTED, TRUST_QUESTION};
use apex_replica::model::tool::{Launch, Standing};
use apex_replica::protocol::channel::ToUi;
use apex_replica::protocol::overlay::{Obstacle, Update};
use apex_replica::protocol::request::{ToolRequest, TypedDaemonRequest};
use apex_replica::protocol::trust::Action;
use apex_replica::protocol::{RunState, ToolInfo};

use super::*;
use crate::app::tools::channel::Received;

const TITLE: &str = "Do you trust this project?";
const YES: &str = "key Alt-Shift-Y";

/// A UI on one file. The tools borrow the UI's own attachment and name.
struct Rig {
    world: World,
    window: WindowId,
}

impl Rig {
    fn new(commands: &[&str]) -> Self {
        let mut world = World::new(80, 24);
        let window = world.open("/t/a.py", "|");
        let mut rig = Self { world, window };
        for command in commands {
            rig.set(&format!("command.{command}"), Some("ui1: does it"));
        }
        if !commands.is_empty() {
            rig.world.describe("ui1", |card| {
                card.keys = vec![("F12", "Def"), ("Alt-=", "Format")];
            });
        }
        rig
    }

    fn set(&mut self, key: &str, value: Option<&str>) {
        let (key, value) = (key.into(), value.map(Into::into));
        let node = self.world.authority.node_mut();
        node.append_meta(MetaOp::Setting { key, value }).unwrap();
        self.world.pass(0);
    }

    /// Publishes or withdraws the question of a tool that wants to start by itself.
    fn set_question(&mut self, root: &str, is_open: bool) {
        let reason = "git wants to run git";
        let record = TRUST_QUESTION.at((PathDigest::of(root), "git"));
        let (key, value) = record.entry(Question { root, reason });
        self.set(&key, is_open.then_some(&value));
    }

    fn act(&mut self, script: &str) -> String {
        self.world.act(0, script);
        self.world.shown(0, ViewId::Body(self.window))
    }

    fn shows(&self, text: &str) -> bool {
        self.world.uis[0].app.grid().to_text().contains(text)
    }

    fn send(&mut self, update: Update) {
        let app = &mut self.world.uis[0].app;
        let tool = app.ws.node().attachment();
        let message = Received::Message(ToUi::Overlay(tool, update));
        app.router.route_channel(&mut app.ws, message);
        self.world.update(0, Event::Due);
        self.world.run();
    }

    fn block(&mut self, name: &str, obstacle: Obstacle) {
        self.send(Update::CommandBlocked {
            name: name.into(),
            error: format!("no {name}"),
            obstacle,
        });
        self.send(Update::CommandFinished(name.into()));
    }

    fn reply(&mut self, request: RequestId, answer: Answer) {
        let answer = Ok(answer);
        let reply = ServerMessage::Reply { request, answer };
        self.world.event(0, Event::Message(reply));
    }

    /// Confirms and returns the decision that the UI has sent, if any.
    fn decision(&mut self) -> Option<Action> {
        let mut sent = std::mem::take(&mut self.world.uis[0].requests).into_iter();
        let (id, action) = sent.find_map(|(id, request)| match request {
            Request::Daemon(DaemonRequest::SetTrust {
                action, directory, ..
            }) if directory == "/t" => Some((id, action)),
            _ => None,
        })?;
        self.reply(id, Answer::Done);
        Some(action)
    }

    /// Returns the commands that tools were given.
    fn executed(&self) -> Vec<&str> {
        let execs = self.world.authority.node().state().meta().execs.iter();
        execs.map(|exec| exec.text.as_str()).collect()
    }
}

fn undecided() -> Obstacle {
    Obstacle::Undecided {
        root: "/t".into(),
        reason: "lsp wants to run pyright".into(),
    }
}

#[test]
fn a_yes_continues_the_command_and_a_no_does_not() {
    for (key, action, count) in [("Y", Action::Trust, 2), ("N", Action::Deny, 1)] {
        let mut rig = Rig::new(&["Def"]);
        rig.act("key F12");
        rig.block("Def", undecided());
        assert!(rig.shows(TITLE) && !rig.shows("yes"));
        rig.act("wait 400");
        assert!(rig.shows("Alt-Shift-Y yes (or Ctrl-K Y)") && rig.shows("○ Do not trust"));
        assert!(rig.shows("lsp wants to run pyright") && rig.shows("Def is waiting"));
        assert_eq!(rig.act(&format!("key Alt-Shift-{key}")), "|");
        assert_eq!(rig.executed(), ["Def"], "the answer is stored first");
        assert_eq!(rig.decision(), Some(action));
        assert_eq!(rig.executed(), vec!["Def"; count]);
        assert!(!rig.shows(TITLE) && !rig.world.uis[0].app.status().is_alarm);
    }
}

#[test]
fn a_question_about_files_names_the_tool_and_its_answer_trusts_no_code() {
    let mut rig = Rig::new(&["Def"]);
    let root = format!("/{}/project", "long".repeat(30));
    let obstacle = Obstacle::FilesUndecided {
        root: root.clone(),
        tool: "tree".into(),
        may_change: true,
    };
    rig.act("key F12");
    rig.block("Def", obstacle);
    rig.act("wait 400");
    assert!(rig.shows("Allow this tool to change files?") && rig.shows("Alt-Shift-Y yes"));
    assert!(rig.shows("/project") && rig.shows("tree wants to change files") && !rig.shows("code"));
    rig.act(YES);
    let expected = DaemonRequest::set_trust(Some("tree".into()), Action::Trust, root, true).request;
    let (id, sent) = rig.world.uis[0].requests.pop().unwrap();
    assert_eq!(sent, expected.into());
    rig.reply(id, Answer::Done);
    assert_eq!(rig.executed(), ["Def", "Def"]);
}

#[test]
fn typing_and_pasting_neither_answer_nor_reach_the_file() {
    for script in ["type y", "type \\n", "paste Y"] {
        let mut rig = Rig::new(&["Def"]);
        rig.act("key F12");
        rig.block("Def", undecided());
        assert_eq!(rig.act(&format!("wait 400\n{script}")), "|");
        assert!(rig.shows(TITLE));
        assert_eq!(rig.act(&format!("key Esc\n{YES}\ntype y")), "y|");
        assert!(!rig.shows(TITLE));
        assert_eq!(rig.decision(), None);
    }
}

#[test]
fn an_early_or_repeating_key_does_not_answer() {
    let mut rig = Rig::new(&["Def"]);
    rig.act("key F12");
    rig.block("Def", undecided());
    rig.act(&format!("{YES}\nwait 300\n").repeat(5));
    assert!(rig.shows(TITLE));
    assert_eq!(rig.decision(), None);
}

#[test]
fn a_key_that_waited_for_the_tool_does_not_answer() {
    let mut rig = Rig::new(&[]);
    rig.world
        .describe("ui1", |card| card.keys = vec![("F12", "Def")]);
    rig.set_question("/t", true);
    rig.act(&format!("wait 400\nkey F12\nwait 5000\n{YES}\nwait 5000"));
    rig.set("command.Def", Some("ui1: does it"));
    rig.block("Def", undecided());
    rig.act("wait 5000");
    assert_eq!(rig.executed(), ["Def"]);
    assert_eq!(rig.decision(), None);
}

#[test]
fn a_macro_does_not_repeat_an_answer() {
    let mut rig = Rig::new(&["Def"]);
    rig.world.input(0, Input::action("record-macro"));
    rig.act("key F12");
    rig.block("Def", undecided());
    rig.act(&format!("wait 400\n{YES}"));
    assert_eq!(rig.decision(), Some(Action::Trust));
    rig.world.input(0, Input::action("record-macro"));
    rig.world.input(0, Input::action("play-macro"));
    rig.block("Def", undecided());
    rig.act("wait 5000");
    assert_eq!(rig.executed(), ["Def"; 3]);
    assert_eq!(rig.decision(), None);
}

#[test]
fn a_command_is_not_continued_after_the_user_has_moved_on() {
    let mut rig = Rig::new(&["Def"]);
    rig.act("key F12\ntype x");
    rig.block("Def", undecided());
    assert_eq!(
        rig.world.status(0),
        "Def needs a trusted project; choose “Trust this project” (Ctrl-K , T)"
    );
    rig.act("key F12");
    rig.block("Def", undecided());
    rig.act(&format!("wait 400\n{YES}\ntype x"));
    assert_eq!(rig.decision(), Some(Action::Trust));
    assert_eq!(rig.executed(), ["Def"; 2]);
}

#[test]
fn a_refusal_is_explained_without_asking_again() {
    let mut rig = Rig::new(&["Def"]);
    rig.act("key F12");
    rig.block("Def", Obstacle::Distrusted);
    assert_eq!(
        rig.world.status(0),
        "Def needs a trusted project; choose “Trust this project” (Ctrl-K , T)"
    );
    assert!(!rig.shows(TITLE));
}

#[test]
fn a_tools_own_question_appears_once_in_a_pause() {
    let mut rig = Rig::new(&[]);
    rig.act("type a");
    rig.set_question("/t", true);
    rig.act("wait 900\ntype b\nwait 900");
    assert!(!rig.shows(TITLE));
    rig.act("wait 100\nwait 400");
    assert!(rig.shows("/t  git wants to run git, which can run the project's code"));
    assert_eq!(rig.act("type c\nwait 60000"), "abc|");
    assert!(!rig.shows(TITLE) && rig.world.text_of("+Trust").is_none());
    assert_eq!(
        rig.world.status(0),
        "project not trusted; see “Trust this project” (Ctrl-K , T)"
    );
    rig.act(&format!("{YES}\nwait 600\n{YES}"));
    assert!(rig.shows(TITLE), "its key brings it back");
    assert_eq!(rig.decision(), None);
    rig.set_question("/t", false);
    assert_eq!(rig.world.status(0), "");
}

#[test]
fn a_notice_gets_its_time_after_the_question_and_the_message_that_have_covered_it() {
    let mut rig = Rig::new(&[]);
    rig.world.notify(1, "an offer");
    rig.act("wait 2000");
    rig.set_question("/t", true);
    rig.act("wait 60000");
    assert!(rig.shows(TITLE) && !rig.shows("an offer"));

    rig.set_question("/t", false);
    rig.act("key Alt-*\nwait 60000");
    assert!(rig.shows("no tool has a button"));

    rig.act("key Left\nwait 7000");
    assert_eq!(rig.world.status(0), "an offer");
    rig.act("wait 1000");
    assert_eq!(rig.world.status(0), "");
}

#[test]
fn the_next_project_needs_its_own_answer_and_an_answer_elsewhere_ends_the_question() {
    let mut rig = Rig::new(&[]);
    rig.set_question("/t", true);
    rig.set_question("/other", true);
    rig.act("wait 400");
    rig.set_question("/t", false);
    assert!(rig.shows("/other") && !rig.shows("yes"));
    rig.set_question("/other", false);
    assert!(!rig.shows(TITLE));
}

#[test]
fn the_acme_preset_asks_in_a_window() {
    let mut rig = Rig::new(&[]);
    rig.world.use_acme_preset();
    rig.set_question("/t", true);
    rig.act("wait 5000");
    assert!(rig.world.text_of("+Trust").unwrap().contains("Distrust /t"));
    assert!(!rig.shows("yes"));
}

#[test]
fn the_question_fits_any_screen_and_holds_no_control_characters() {
    for (width, height) in [(0, 0), (1, 1), (5, 2), (40, 9), (80, 24)] {
        let mut rig = Rig::new(&[]);
        rig.set_question(&format!("/{}\x1b\n\u{202e}end", "世".repeat(90)), true);
        rig.world.event(0, Event::Resize(Size { width, height }));
        rig.act("wait 400");
        let screen = rig.world.uis[0].app.grid().to_text();
        assert!(!screen.contains(['\x1b', '\u{202e}']));
        assert!(width < 40 || screen.contains("end") && screen.contains("Alt-Shift-Y"));
    }
}

#[test]
fn format_falls_back_to_fmt_for_any_obstacle_and_without_lsp() {
    for obstacle in [Obstacle::Unsupported, Obstacle::Distrusted, undecided()] {
        let mut rig = Rig::new(&["Format", "Fmt"]);
        rig.act("key Alt-=");
        rig.block("Format", obstacle);
        assert_eq!(rig.executed(), ["Format", "Fmt"]);
        assert!(!rig.shows(TITLE) && rig.world.text_of("/t/+Errors").is_none());
    }
    let mut rig = Rig::new(&["Fmt"]);
    rig.world.describe("ui1", |card| card.keys = vec![]);
    rig.act("key Alt-=");
    assert_eq!(rig.executed(), ["Fmt"]);
}

#[test]
fn format_that_has_waited_for_the_tools_still_falls_back_to_fmt() {
    let new = Standing::Enabled {
        launch: Launch::default(),
        is_new: true,
    };
    let mut card = ToolCard::default();
    card.profile.standing = Some(new);
    for (key, value) in [TOOLS_UNLISTED.entry("on"), TOOL_CARD.at("new").entry(card)] {
        let mut rig = Rig::new(&[]);
        rig.set(&key, Some(&value));
        rig.act("type a\nkey Enter\ntype b\nkey Enter\nkey Shift-Up\nkey Alt-=");
        rig.set("command.Fmt", Some("ui1: does it"));
        assert!(rig.executed().is_empty(), "{key}");

        rig.set(&key, None);
        assert_eq!(rig.executed(), ["Fmt 2,2"], "{key}");
    }
}

#[test]
fn fmt_gets_the_lines_that_were_selected_for_format() {
    let mut rig = Rig::new(&["Format", "Fmt"]);
    rig.act("type a\nkey Enter\ntype b\nkey Enter\nkey Shift-Up\nkey Alt-=\nkey Up");
    rig.block("Format", Obstacle::Unsupported);
    assert_eq!(rig.executed(), ["Format", "Fmt 2,2"]);
}

#[test]
fn without_a_formatter_format_asks_for_trust_and_then_gives_both_reasons() {
    let mut rig = Rig::new(&["Format", "Fmt"]);
    rig.act("key Alt-=");
    rig.block("Format", undecided());
    rig.block("Fmt", Obstacle::Unsupported);
    assert!(rig.shows("Format is waiting"));
    rig.act(&format!("wait 400\n{YES}"));
    rig.decision();
    rig.block("Format", Obstacle::Unsupported);
    rig.block("Fmt", Obstacle::Unsupported);
    assert_eq!(rig.executed(), ["Format", "Fmt", "Format", "Fmt"]);
    let errors = rig.world.text_of("/t/+Errors").unwrap();
    assert_eq!(errors, "ui1: no Fmt; ui1: no Format\n");
}

#[test]
fn the_daemon_learns_for_which_tool_a_key_waits() {
    let mut rig = Rig::new(&[]);
    rig.act("key F12");
    let awaited = Request::Tool(ToolRequest::Await("lsp".into()));
    let sent = &rig.world.uis[0].requests;
    assert!(sent.iter().any(|(_, request)| *request == awaited));
}

#[test]
fn a_command_of_a_tool_that_is_not_running_says_why_and_avoids_the_shell() {
    for (state, expected) in [
        (Some(RunState::Compiling), "lsp is being compiled"),
        (
            Some(RunState::Waiting),
            "lsp needs permission; run `Grants`",
        ),
        (Some(RunState::Denied), "lsp is denied; run Grant lsp"),
        (
            Some(RunState::Failed),
            "lsp has crashed; run `apex tool reload lsp`",
        ),
        (None, "lsp is not installed"),
    ] {
        for input in [key("F12"), Input::command("Def")] {
            let mut rig = Rig::new(&[]);
            rig.world.update(0, Event::Input(input));
            let mut sent = rig.world.sent(0).into_iter();
            let inquiry = sent.find_map(|message| match message {
                ClientMessage::Request(request, Request::Daemon(DaemonRequest::ListTools)) => {
                    Some(request)
                }
                _ => None,
            });
            let tool = state.map(|state| ToolInfo {
                roles: Vec::new(),
                name: "lsp".into(),
                state,
                id: String::new(),
                path: String::new(),
                sha256: String::new(),
                note: String::new(),
                restarts: 0,
                calls: 0,
                entries: 0,
                memory_len: 0,
                attachments: Vec::new(),
            });
            rig.reply(
                inquiry.unwrap(),
                TypedDaemonRequest::list_tools()
                    .encode(&Vec::from_iter(tool))
                    .unwrap(),
            );
            assert!(rig.shows(expected), "{state:?}");
            assert_eq!(rig.act("key Esc\ntype x"), "x|");
            assert_eq!(rig.world.ran, []);
        }
    }
}
