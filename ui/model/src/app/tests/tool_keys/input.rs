//! Tools' vim keys, the keys that they read or pass on, and their motions.

use apex_replica::ids::ExecId;
use apex_replica::model::keymap::VimMode;
use apex_replica::protocol::call::{Destination, Reach, Reader};

use super::*;

impl Rig {
    /// Makes `Go` a motion, which vim keys have on `gs`.
    fn with_motion(source: &str, has_vim_keys: bool) -> Self {
        let mut rig = Self::new(source);
        rig.world.declare_commands("t", "Go.effect = 'motion'");
        for mode in [VimMode::Normal, VimMode::Visual, VimMode::Operator] {
            rig.bind(mode.name(), Scope::Vim(mode), &["g s=Go"]);
        }
        if has_vim_keys {
            rig.world.set("keys", "vim");
        }
        rig
    }

    fn vim(&mut self, keys: &str) -> String {
        self.world.vim(0, keys);
        self.shown()
    }

    fn read_key(&mut self) -> String {
        let reader = Reader {
            tool: self.tool,
            call: ExecId::new(1),
        };
        self.step(None, Step::ReadKey(reader, "m".into()))
    }

    fn pass_key(&mut self) -> String {
        self.step(None, Step::PassKey);
        self.finish()
    }

    /// Ends the motion at a character of the text that the command began with.
    fn move_to(&mut self, q: u64, reach: Reach) -> String {
        let SelectionList {
            buffer, version, ..
        } = self.origin().selections.unwrap();
        let target = Span::new(q, q + 1);
        self.step(
            None,
            Step::Move(Destination {
                buffer,
                version,
                target,
                reach,
            }),
        );
        self.finish()
    }

    /// Returns the keys and modes that the tool was sent, with `-` for the end of a mode.
    fn received(&self) -> String {
        let all = self.world.uis[0]
            .requests
            .iter()
            .filter_map(|(_, request)| match request {
                Request::Tool(ToolRequest::Message(
                    ToTool::Key(_, name) | ToTool::Mode(_, name),
                )) => Some(name.as_deref().unwrap_or("-")),
                _ => None,
            });
        all.collect::<Vec<_>>().join(" ")
    }

    fn interrupt(&mut self, how: &str) {
        match how {
            "stop" => drop(self.send(ToUi::ToolStopped(self.tool))),
            "link" => self.world.lose_connection(0),
            "hang" => self.world.pass(5000),
            _ => {
                self.step(
                    None,
                    if how == "fail" {
                        Step::Fail
                    } else {
                        Step::Missed
                    },
                );
                self.finish();
            }
        }
    }

    /// Returns the message, which the status line may hide while the UI is offline.
    fn message(&self) -> &str {
        &self.world.uis[0].app.ws.message.text
    }
}

#[test]
fn keys_typed_ahead_reach_the_mode_and_then_the_destination() {
    let mut rig = Rig::with_motion("|abc", false);
    rig.vim("<F12>X<C-a>é!");
    for _ in 0..3 {
        assert_eq!(rig.read_key(), "|abc");
    }
    assert_eq!(rig.move_to(2, Reach::Exclusive), "ab!|c");
    assert_eq!(rig.received(), "X Ctrl-A é");
}

#[test]
fn a_motion_completes_any_command_of_vim_keys() {
    for (keys, reach, expected) in [
        ("gsk", Reach::Inclusive, "ab c|d\nef\n"),
        ("dgsk", Reach::Exclusive, "a|d\nef\n"),
        ("dgsk", Reach::Lines, "|ef\n"),
        ("dvgsk", Reach::Inclusive, "a|d\nef\n"),
        ("cgskX", Reach::Inclusive, "aX|\nef\n"),
        ("cgskX<Esc>u", Reach::Inclusive, "a|b cd\nef\n"),
        ("vgskcX", Reach::Exclusive, "aX|\nef\n"),
        ("\"aygsk0i<C-r>a", Reach::Exclusive, "b c|ab cd\nef\n"),
        ("ysgsk)", Reach::Inclusive, "a|(b cd)\nef\n"),
        ("i<C-o>gskX", Reach::Exclusive, "ab cX|d\nef\n"),
        ("gsk``", Reach::Exclusive, "a|b cd\nef\n"),
        ("dgskj.", Reach::Exclusive, "ad\ne|f\n"),
        ("d<F12>k", Reach::Exclusive, "a|d\nef\n"),
        ("dgs<Esc>w", Reach::Exclusive, "ab |cd\nef\n"),
    ] {
        let mut rig = Rig::with_motion("a|b cd\nef\n", true);
        rig.vim(keys);
        rig.read_key();
        assert_eq!(rig.move_to(4, reach), expected, "{keys}");
    }
}

#[test]
fn a_motion_gets_the_count_and_a_macro_repeats_its_keys() {
    let mut rig = Rig::with_motion("|abcdef", true);
    rig.vim("qa2d3gskq2@a");
    for _ in 0..3 {
        rig.read_key();
        rig.move_to(1, Reach::Exclusive);
    }
    assert_eq!(rig.shown(), "|def");
    assert_eq!(rig.commands(), ["Go 6"; 3]);
    assert_eq!(rig.received(), "k k k");
}

#[test]
fn a_destination_follows_other_edits_unless_they_change_it() {
    for (at, expected) in [(Span::at(2), "|c"), (Span::new(2, 3), "|abXY")] {
        let mut rig = Rig::with_motion("|abc", true);
        rig.vim("dgs");
        rig.read_key();
        let list = rig.origin().selections.unwrap();
        rig.world.propose(vec![Change::Edit {
            buffer: list.buffer,
            base: list.version,
            splices: vec![Splice::new(at, "XY")],
        }]);
        rig.vim("k");
        assert_eq!(rig.move_to(2, Reach::Exclusive), expected);
        assert_eq!(rig.message().contains("has changed"), !at.is_empty());
    }
}

#[test]
fn the_keys_after_an_interrupted_motion_are_refused() {
    for how in ["stop", "link", "hang", "fail", "miss"] {
        for has_read in [false, true] {
            let mut rig = Rig::with_motion("|ab cd", true);
            rig.vim("cgsxxx");
            if has_read {
                rig.read_key();
            }
            rig.interrupt(how);
            let status = rig.world.status(0);
            let fate = if how == "hang" {
                "keys wait"
            } else {
                "+Recovered"
            };
            assert!(status.contains(fate), "{how}: {status}");
            assert_eq!(rig.vim("x<Esc>x<S-F2>w"), "ab |cd", "{how}");
        }
    }
}

#[test]
fn a_reading_mode_is_shown_in_its_ui_and_can_always_be_left() {
    for way_out in ["key Esc", "key F8", "key F1", "paste secret"] {
        let mut rig = Rig::new("|");
        rig.world.join(80, 24, Takeover::Transfer);
        rig.keys("F12");
        rig.read_key();
        rig.world.pass(60_000);
        rig.world.notify(1, &"long ".repeat(200));
        assert!(rig.world.screen_has("[t: m]"));
        assert!(!rig.world.status(1).contains("[t: m]"));
        rig.world.act(0, way_out);
        // The tool cannot enter it again by itself.
        rig.read_key();
        rig.keys("x");
        assert_eq!(rig.received(), "- -", "{way_out}");
    }
}

#[test]
fn a_tool_reads_no_key_once_the_input_is_hidden() {
    let mut rig = Rig::new("|");
    rig.keys("F12");
    rig.read_key();
    rig.set(WIN_INPUT.at(rig.window).set(WinInput::new(rig.tool, true)));
    rig.keys("x");
    assert_eq!(rig.received(), "-");
}

#[test]
fn the_end_of_a_mode_is_reported_after_the_command_that_leaves_it() {
    let mut rig = Rig::new("|");
    rig.enter_mode(&["x=Go>"]);
    rig.keys("Esc Alt-J x");
    assert_eq!(rig.received(), "m - m");
    rig.finish();
    assert_eq!(rig.received(), "m - m -");
}

#[test]
fn a_passed_key_goes_to_the_next_tool_and_then_acts_once() {
    let mut rig = Rig::new("|");
    rig.bind_here(&["Enter=Go"]);
    rig.tool = attach(&mut rig.world, TOOL.next(), "u");
    rig.set(COMMAND.at("Next").set(("u", "goes")));
    rig.bind("all", Scope::Everywhere, &["Enter=Next"]);
    rig.keys("Alt-H q a Enter b Alt-H q");
    assert_eq!(rig.pass_key(), "a|");
    assert_eq!(rig.pass_key(), "a\nb|");
    assert_eq!(rig.keys("Alt-H p Enter"), "a\nba\nb|");
    assert_eq!(rig.commands(), ["Go", "Next", "Go"]);
}

#[test]
fn passed_vim_keys_keep_their_count_and_operator() {
    for (mode, bound, keys, expected) in [
        (VimMode::Normal, "x=Go", "2x", "|c d"),
        (VimMode::Normal, "g Shift-U=Go", "gUw", "|ABC d"),
        (VimMode::Normal, "g=Go", "gUw", "|ABC d"),
        (VimMode::Operator, "w=Go", "dw", "|d"),
        (VimMode::Insert, "z=Go", "iz<Esc>.", "|zzabc d"),
    ] {
        let mut rig = Rig::with_motion("|abc d", true);
        rig.bind(mode.name(), Scope::Vim(mode), &[bound]);
        assert_eq!(rig.vim(keys), "|abc d");
        assert_eq!(rig.pass_key(), expected, "{keys}");
    }
}

#[test]
fn an_offered_key_acts_once_or_is_refused_with_those_after_it() {
    for how in ["stop", "link", "miss", "hang"] {
        let mut rig = Rig::new("|");
        rig.bind("all", Scope::Everywhere, &["Enter=Go"]);
        rig.keys("Enter b");
        rig.interrupt(how);
        if how == "hang" {
            assert_eq!(rig.pass_key(), "\nb|");
            continue;
        }
        rig.keys("Shift-F2");
        assert_eq!(
            rig.message(),
            "typed text moved to +Recovered; t did not answer Enter"
        );
        assert_eq!(rig.shown(), "|");
        if how == "link" {
            assert_eq!(rig.keys("Esc Enter c"), "\nc|");
        } else {
            assert!(rig.world.text_of("/t/+Recovered").unwrap().contains("\nb"));
        }
    }
}

#[test]
fn f9_never_allows_a_copy_and_shift_f9_gives_way_to_a_manifest() {
    let mut rig = Rig::new("|");
    rig.set(COMMAND.at("Break").set(("t", "")));
    rig.keys("Shift-F9");
    assert!(rig.message().contains("clipboard"));
    rig.world
        .describe("t", |card| card.keys = vec![("Shift-F9", "Go")]);
    for key in ["F9", "Shift-F9"] {
        rig.keys(key);
        rig.finish();
    }
    assert_eq!(rig.commands(), ["Break", "Go"]);
}

#[test]
fn a_debuggers_keys_apply_in_every_file_and_never_execute_text() {
    let mut rig = Rig::new("|Del");
    rig.bind(
        "all",
        Scope::Everywhere,
        &["F5=Go", "F7=Go", "F9=Go", "Shift-F9=Go", "F10=Go"],
    );
    for key in ["F9", "Shift-F9", "F10", "F5"] {
        rig.keys(key);
        rig.finish();
    }
    rig.keys("F7");
    rig.pass_key();
    assert!(rig.message().contains("cannot execute"));
    rig.keys("F7");
    rig.interrupt("hang");
    assert_eq!(rig.keys("F7"), "|Del");
    assert_eq!(rig.commands(), ["Go"; 7]);
}

#[test]
fn f5_starts_debugging_and_executes_only_with_the_acme_preset() {
    for (preset, command) in [("standard", "Debug"), ("acme", "Go")] {
        let mut rig = Rig::new("G|o");
        rig.set(COMMAND.at("Debug").set(("t", "debugs")));
        rig.world.set("preset", preset);
        rig.keys("F5");
        assert_eq!(rig.commands(), [command]);
    }
}

#[test]
fn vim_keys_follow_the_users_leader_and_mappings_and_report_clashes() {
    let mut rig = Rig::with_motion("|ab cd", true);
    assert_eq!(rig.message(), "");
    let file = "[vim]\nleader = ','\n[vim.normal]\nQ = 'l'";
    rig.world.event(0, Event::Keys(file.into()));
    let keys = ["Space z=cursor-right", "Shift-Q=Go", "d x=Go"];
    rig.bind("normal", Scope::Vim(VimMode::Normal), &keys);
    assert_eq!(
        rig.message(),
        "t in vim's normal mode: dx clashes with apex's d"
    );
    assert_eq!(rig.vim(" z,zQdl"), "ab |d");
    rig.tool = attach(&mut rig.world, TOOL.next(), "a");
    rig.bind("visual", Scope::Vim(VimMode::Visual), &["g s="]);
    assert_eq!(
        rig.message(),
        "a in vim's visual mode: gs clashes with t's gs"
    );
}

#[test]
fn a_hidden_command_is_not_in_the_palette() {
    for is_hidden in [false, true] {
        let mut rig = Rig::new("|");
        rig.world
            .declare_commands("t", &format!("Go.hidden = {is_hidden}"));
        rig.keys("Alt-P Shift-G o");
        assert_eq!(rig.world.screen_has("Goes"), !is_hidden);
    }
}
