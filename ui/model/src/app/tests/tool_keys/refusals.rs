//! What begins a refusal, what does not, and the ways out of one.

use apex_replica::model::comparison::Mode;
use apex_replica::model::panel::{Dock, Docking, Side};
use apex_replica::protocol::comparison::Content;
use apex_replica::protocol::overlay::{Item, Location};

use super::*;
use crate::app::tests::comparing::showing;
use crate::app::workspace::kind::WindowKind;

/// Each gives the focus to a window of that kind.
const WINDOWS: [(WindowKind, Setup); 11] = [
    (WindowKind::File, |_| {}),
    (WindowKind::File, |rig| rig.world.keys("F4")),
    (WindowKind::File, |rig| rig.world.keys("F1")),
    (WindowKind::File, |rig| _ = rig.show_output("/t/+out")),
    (WindowKind::File, |rig| {
        rig.world.input(0, Input::command("Private"));
    }),
    (WindowKind::Terminal, Rig::enter_terminal),
    (WindowKind::List, Rig::enter_list),
    (WindowKind::Console { is_field: true }, Rig::enter_console),
    (WindowKind::Console { is_field: false }, |rig| {
        rig.enter_console();
        rig.world.act(0, "b1 hello");
    }),
    (WindowKind::Side, |rig| rig.enter_comparison(false)),
    (WindowKind::Side, |rig| rig.enter_comparison(true)),
];

type Setup = fn(&mut Rig);

impl Rig {
    fn with_files() -> Self {
        let mut rig = Self::with_command("Files");
        rig.world
            .describe("t", |card| card.keys = vec![("Ctrl-P", "Files")]);
        rig.world.set("tool.t.overlay-commands", "Files");
        rig.world.disk.insert("/t/b.txt".into(), String::new());
        rig
    }

    /// Answers `Files` with one item.
    fn list_file(&mut self, path: &str) {
        let request = self.origin().request;
        self.open_picker(request, "Files");
        let item = Item {
            label: path.into(),
            detail: String::new(),
            location: Some(Location::default()),
        };
        let items = Update::Items {
            id: request.raw(),
            generation: 0,
            items: vec![item],
            is_done: true,
        };
        self.send(ToUi::Overlay(self.tool, items));
        self.finish();
    }

    fn begin_refusal(&mut self) {
        self.world.input(0, Input::command("New /forbidden"));
        assert!(self.is_refusing());
    }

    fn is_refusing(&self) -> bool {
        self.world.status(0).contains("Shift-F2 resumes typing")
    }

    fn recovered(&mut self) -> String {
        self.world.pass(1000);
        self.world.text_of("/t/+Recovered").unwrap_or_default()
    }

    fn enter_terminal(&mut self) {
        let term = terminals::start(&mut self.world, "sh");
        let ws = &mut self.world.uis[0].app.ws;
        let window = new_window(ws.node_mut(), term.text(), Placement::Active);
        crate::app::windows::show(ws, window.unwrap());
        self.world.event(0, Event::Due);
    }

    fn enter_list(&mut self) {
        let mut docking = Docking::new("+tree", Dock::new("tree", Side::Left));
        docking.takes_focus = true;
        panels::Tool::start(&mut self.world).show(&mut self.world, docking, panels::TREE);
    }

    fn enter_console(&mut self) {
        let top = self.world.authority.node().buffer_of(ViewId::Top).unwrap();
        let mut docking = Docking::new("+chat.input", Dock::new("t", Side::Right));
        docking.takes_focus = true;
        self.propose(Change::OpenConsole(top, docking.into()));
        self.world.run();
        self.propose(Change::Append {
            name: "+chat".into(),
            text: "hello\n".into(),
        });
        self.world.pass(1000);
    }

    fn enter_comparison(&mut self, is_private: bool) {
        let mut show = showing(["old\n".into(), "new\n".into()].map(Content::Text));
        show.mode = Mode::Show;
        show.is_private = is_private;
        let [_, after] = self.world.compare(show);
        self.world.uis[0].app.ws.set_focus(after);
        self.world.event(0, Event::Due);
    }
}

#[test]
fn a_file_can_be_chosen_from_every_kind_of_window_even_during_a_refusal() {
    for (index, (kind, enter)) in WINDOWS.into_iter().enumerate() {
        let ways: &[&str] = match kind {
            WindowKind::Terminal => &["Ctrl-] f", "Alt-Shift-P Shift-F i l e s Enter"],
            _ => &["Ctrl-P", "Ctrl-K f", "Alt-P Shift-F i l e s Enter"],
        };
        for (way, is_refusing) in ways.iter().flat_map(|way| [(way, false), (way, true)]) {
            let case = format!("window {index}, {way}, refusing: {is_refusing}");
            let mut rig = Rig::with_files();
            enter(&mut rig);
            let ws = &rig.world.uis[0].app.ws;
            assert_eq!(ws.kind(ws.command_view()), kind, "{case}");
            if is_refusing {
                rig.begin_refusal();
            }

            rig.keys(&format!("{way} b Enter x"));
            assert_eq!(rig.commands(), ["Files"], "{case}");
            rig.list_file("/t/b.txt");
            rig.keys("y");
            assert_eq!(
                rig.world.text_of("/t/b.txt").as_deref(),
                Some("xy"),
                "{case}"
            );
            assert_eq!(rig.shown(), "|", "{case}");
        }
    }
}

#[test]
fn a_tool_gets_no_argument_from_a_private_window() {
    let mut rig = Rig::with_files();
    for line in ["Private", "Files secret", "Go"] {
        rig.world.input(0, Input::command(line));
    }
    assert!(rig.commands().is_empty());
}

#[test]
fn choosing_the_current_file_ends_a_refusal() {
    for way in ["Ctrl-P", "Alt-W"] {
        let mut rig = Rig::with_files();
        rig.begin_refusal();
        rig.keys(&format!("o n e {way} a . t Enter"));
        if way == "Ctrl-P" {
            rig.list_file("/t/a.txt");
        }
        assert_eq!(rig.keys("x"), "x|", "{way}");
        assert!(rig.recovered().contains("one"));
    }
}

#[test]
fn a_refusal_outlasts_a_choice_that_goes_nowhere() {
    for keys in [
        "key Ctrl-P\nkey Esc",
        "key Ctrl-K\nkey Esc",
        "key Alt-P\ntype toggle-wrap\\n",
        "key Alt-P\ntype duplicate-line\\n",
    ] {
        let mut rig = Rig::with_files();
        rig.keys("a");
        rig.begin_refusal();
        rig.world.act(0, &format!("{keys}\ntype word"));
        assert_eq!(rig.shown(), "a|", "{keys}");
        assert!(rig.recovered().contains("word"), "{keys}");
    }
}

#[test]
fn with_vim_keys_a_space_opens_the_menu_only_outside_refused_text() {
    let mut rig = Rig::with_files();
    rig.world.set("keys", "vim");
    rig.begin_refusal();
    rig.keys("i a Space f Esc");
    assert!(rig.commands().is_empty());

    rig.keys("Space f Enter i x");
    rig.list_file("/t/b.txt");
    assert_eq!(rig.world.text_of("/t/b.txt").unwrap().trim_end(), "x");
    assert!(rig.recovered().contains("a f"));
}

#[test]
fn a_slow_command_refuses_no_key_whenever_it_is_typed() {
    for (name, line) in [("Git", "Git switch main"), ("Commit", "Commit message")] {
        for typed_ms in [0, 3000, 6000] {
            let mut rig = Rig::with_command(name);
            rig.world.input(0, Input::command(line));
            rig.world.pass(typed_ms);
            rig.keys("x");
            rig.world.pass(7000 - typed_ms);
            rig.finish();
            assert_eq!(rig.keys("y"), "xy|", "{line}, {typed_ms}");
        }
    }
}

#[test]
fn keys_follow_a_slow_jump() {
    let mut rig = Rig::with_command("Def");
    rig.world.disk.insert("/t/b.txt".into(), String::new());
    rig.keys("F12 x");
    rig.world.pass(7000);

    let exec = rig.world.authority.node().state().meta().execs[0].id;
    rig.world.authority.serve(rig.tool, Some(exec));
    rig.propose(Change::Open {
        path: "/t/b.txt".into(),
        address: String::new(),
    });
    assert_eq!(rig.step(Some(rig.proposal), Step::Finish), "|");
    assert_eq!(rig.world.text_of("/t/b.txt").unwrap(), "x");
}

#[test]
fn a_tools_jump_that_finds_nothing_refuses_the_next_edit() {
    let mut rig = Rig::with_command("Def");
    rig.keys("F12");
    rig.finish();
    assert_eq!(rig.keys("z"), "|");
    assert!(rig.recovered().contains('z'));

    rig.keys("Shift-F2 F12");
    rig.finish();
    assert_eq!(rig.keys("Esc a"), "a|");

    rig.keys("F12 x y");
    assert_eq!(rig.finish(), "a|");
    assert!(rig.recovered().contains("xy"));
}

#[test]
fn a_jump_that_fails_at_once_refuses_an_edit_unless_the_user_has_moved_on() {
    for jump in ["Alt-I", "Ctrl-O Alt-I Alt-I", "Ctrl-G / z / Enter"] {
        for (keys, is_refused) in [
            ("x y", true),
            ("End x y", true),
            ("Left x y", false),
            ("Esc x y", false),
        ] {
            let mut rig = Rig::new("|");
            let shown = rig.keys(&format!("{jump} {keys}"));
            assert_eq!(shown, if is_refused { "|" } else { "xy|" }, "{jump} {keys}");
            assert_eq!(rig.recovered().contains("xy"), is_refused, "{jump} {keys}");
        }
    }
}

#[test]
fn a_click_that_needs_the_connection_refuses_no_key() {
    let mut rig = Rig::with_command("Status");
    rig.world.cut(0);
    rig.keys("Ctrl-K g");
    let (x, y) = rig.world.find(0, "Git status");
    rig.world.act(0, &format!("b1 @{x},{y}"));
    assert!(rig.world.status(0).contains(exec::OFFLINE));
    assert_eq!(rig.keys("x"), "x|");
}

#[test]
fn reconnecting_ends_a_refusal_unless_it_has_taken_keys() {
    for (keys, expected) in [("F12", "y|"), ("F12 x", "|")] {
        let mut rig = Rig::with_command("Status");
        rig.world.cut(0);
        rig.keys(keys);
        assert!(rig.is_refusing());
        rig.world.connect(0);
        assert_eq!(rig.keys("y"), expected);
    }
}

#[test]
fn quitting_warns_about_refused_text_that_is_only_in_memory() {
    for link in ["silent", "cut"] {
        for pause_ms in [0, 2000] {
            let case = format!("{link}, {pause_ms}");
            let mut world = World::new(80, 24);
            world.open("/t/f", "|");
            world.keys("Ctrl-S");
            world.uis[0].is_frozen = true;
            world.act(0, "key F8\ntype New pass.1/key\\nword");
            if link == "cut" {
                world.cut(0);
            } else {
                // The first one waits its turn.
                world.keys("Ctrl-Q");
            }
            world.pass(pause_ms);
            assert!(world.uis[0].is_at_risk(), "{case}");

            world.keys("Ctrl-Q");
            let warning = "lost on exit: +Private+Recovered";
            assert!(
                world.status(0).contains(warning),
                "{case}: {}",
                world.status(0)
            );

            world.act(0, "key Ctrl-Q\nwait 2000");
            world.update(0, Event::Due);
            let farewell = world.uis[0].left.as_ref().expect(&case);
            assert!(farewell.contains(warning) && !farewell.contains("word"));
        }
    }
}
