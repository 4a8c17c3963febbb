//! Terminals whose programs the test plays: titles, marks, the mouse and restarts.

use apex_replica::ids::TermId;
use apex_replica::model::entry::{TermLine, TermOp, TermRun};
use apex_replica::model::records::AWAITED;
use apex_replica::model::term::{Frame, mode};
use apex_replica::protocol::SessionInfo;
use apex_replica::protocol::event::{self, Topic};
use apex_replica::protocol::request::TypedDaemonRequest;
use apex_replica::protocol::terminal::Activity;
use apex_replica::replica::terminals;
use apex_replica::replica::windows;

use super::*;
use crate::app::terminal::attention;

/// A UI with a file and a terminal, which has the focus.
struct Rig {
    world: World,
    file: WindowId,
    window: WindowId,
    term: TermId,
}

impl Rig {
    fn new(command: &str) -> Self {
        let mut world = World::new(120, 30);
        let file = world.open("/t/notes.txt", "|");
        let term = start(&mut world, command);
        let node = world.uis[0].app.ws.node_mut();
        let window = new_window(node, term.text(), Placement::Active).unwrap();
        let mut rig = Self {
            world,
            file,
            window,
            term,
        };
        rig.show(window);
        rig
    }

    fn show(&mut self, window: WindowId) {
        crate::app::windows::show(&mut self.world.uis[0].app.ws, window);
        self.world.event(0, Event::Due);
    }

    fn apply(&mut self, op: TermOp) {
        let node = self.world.authority.node_mut();
        terminals::append_term(node, self.term, op).unwrap();
        publish(&mut self.world);
    }

    /// Replies to the UI's latest request of a kind.
    fn reply(&mut self, to: &Request, answer: Result<Answer, ErrorMessage>) {
        let mut requests = self.world.uis[0].requests.iter();
        let request = requests.rfind(|(_, request)| request == to).unwrap().0;
        self.world
            .event(0, Event::Message(ServerMessage::Reply { request, answer }));
    }

    fn report(&mut self, activity: Activity) {
        let answer = event::Event::Terminal(self.term, activity).into_answer();
        self.reply(&Request::Subscribe(Topic::Terminals), answer);
    }

    fn mark(&self, ui: usize) -> Option<&'static str> {
        attention::mark(&self.world.uis[ui].app.ws, self.window)
    }

    fn title(&self) -> String {
        attention::title(&self.world.uis[0].app.ws, self.window).unwrap()
    }

    /// Returns all input that a terminal was sent, with `^` for Escape.
    fn input(&self, term: TermId) -> String {
        let text = |(_, request): &(_, Request)| match request {
            Request::Terminal(TerminalRequest::Input(input)) if input.term == term => {
                String::from_utf8_lossy(&input.bytes).replace('\x1b', "^")
            }
            _ => String::new(),
        };
        self.world.uis[0].requests.iter().map(text).collect()
    }

    /// Returns a report at the second cell of the terminal's first row.
    fn pointer(&self, kind: Option<MouseKind>) -> MouseReport {
        let geometry = &self.world.uis[0].app.ws.geometry;
        let area = geometry.text_area(ViewId::Body(self.window)).unwrap();
        MouseReport {
            x: area.x + 1,
            y: area.y,
            kind,
            ..MouseReport::default()
        }
    }

    /// Clicks the left button with Ctrl, and lets go of Ctrl first.
    fn ctrl_click(&mut self) {
        for (kind, ctrl) in [
            (MouseKind::Down as fn(Button) -> MouseKind, true),
            (MouseKind::Up, false),
        ] {
            let report = MouseReport {
                ctrl,
                ..self.pointer(Some(kind(Button::First)))
            };
            let mouse = Mouse {
                x: report.x,
                y: report.y,
                kind: kind(Button::Second),
                is_marked: ctrl,
                is_shifted: false,
            };
            self.world.event(0, Event::Mouse(report, Some(mouse)));
        }
    }
}

pub(super) fn start(world: &mut World, command: &str) -> TermId {
    let node = world.authority.node_mut();
    let (term, _) = new_term(node, (40, 5), command.into(), "/t".into()).unwrap();
    publish(world);
    term
}

fn publish(world: &mut World) {
    let mut out = Vec::new();
    world.authority.settle(world.now, &mut out);
    world.deliver(out);
    world.run();
}

#[test]
fn a_terminal_is_named_by_its_title_or_else_its_program() {
    let mut rig = Rig::new("/bin/bash");
    assert_eq!(rig.title(), "bash");
    rig.report(Activity::Running(Some("make".into())));
    assert_eq!(rig.title(), "make");
    rig.apply(TermOp::Title(
        "me@host: /a/very/long/path/to/the/backend".into(),
    ));
    assert_eq!(rig.title(), "me@host: /a/ve…o/the/backend");
    rig.show(rig.file);
    rig.world.act(0, "key Alt-Shift-W\ntype make");
    let screen = rig.world.uis[0].app.grid().to_text();
    assert!(screen.contains("running make; terminal in"), "{screen}");
    rig.world.act(0, "key Enter");
    assert_eq!(rig.world.uis[0].app.ws.last_window, Some(rig.window));
}

#[test]
fn an_alert_marks_a_terminal_until_the_user_looks() {
    let mut rig = Rig::new("sh");
    rig.apply(TermOp::Bell);
    rig.show(rig.file);
    assert_eq!(rig.mark(0), None);
    rig.apply(TermOp::Modes(1 << mode::FINISHED_SHIFT));
    assert_eq!(rig.mark(0), Some("✓"));
    rig.apply(TermOp::Bell);
    assert_eq!(rig.mark(0), Some("!"));
    rig.world.join(80, 24, Takeover::Watch);
    assert_eq!(rig.mark(1), Some("!"));
    rig.show(rig.window);
    assert_eq!([rig.mark(0), rig.mark(1)], [None; 2]);

    rig.world.act(0, "leave");
    rig.apply(TermOp::Exit { code: 0 });
    assert_eq!(rig.mark(0), Some("✓"));
    rig.world.act(0, "return");
    assert_eq!(rig.mark(0), None);
    rig.world.check_hashes();
}

#[test]
fn the_file_row_shows_a_mark_even_if_its_terminal_does_not_fit() {
    let mut rig = Rig::new("sh");
    let top = |rig: &Rig| {
        let screen = rig.world.uis[0].app.grid().to_text();
        screen.lines().next().unwrap().to_owned()
    };
    rig.show(rig.file);
    rig.apply(TermOp::Bell);
    assert!(top(&rig).contains(" sh!"), "{}", top(&rig));
    for number in 0..10 {
        rig.world
            .open(&format!("/t/a-file-with-a-long-name-{number}"), "|");
    }
    assert!(
        top(&rig).contains('!') && !top(&rig).contains("sh"),
        "{}",
        top(&rig)
    );
}

#[test]
fn without_a_file_row_the_status_names_a_marked_terminal() {
    let mut rig = Rig::new("sh");
    rig.world.use_acme_preset();
    rig.show(rig.file);
    rig.apply(TermOp::Bell);
    assert_eq!(rig.world.status(0), "[! sh rang]");
}

#[test]
fn a_notification_is_a_message_that_hides_no_error() {
    let mut rig = Rig::new("sh");
    rig.show(rig.file);
    rig.report(Activity::Notification("tests passed".into()));
    assert_eq!(rig.world.status(0), "terminal sh: tests passed");
    rig.world.event(0, Event::Failed("the disk is full".into()));
    rig.report(Activity::Notification("all is well".into()));
    assert_eq!(rig.world.status(0), "the disk is full");
    let state = attention::state(&rig.world.uis[0].app.ws, rig.window);
    assert_eq!(state.unwrap(), "all is well");
}

#[test]
fn the_outer_title_follows_the_focus_and_has_no_control_characters() {
    let mut rig = Rig::new("sh");
    let title = |rig: &Rig| rig.world.uis[0].title.clone().unwrap();
    assert_eq!(title(&rig), "sh [main]");
    let ws = &mut rig.world.uis[0].app.ws;
    windows::set_user_directory(ws.node_mut(), "/src/shop/").unwrap();
    rig.show(rig.file);
    assert_eq!(title(&rig), "notes.txt - shop [main]");
    rig.world.open("/t/a\x07\x1b[2J\u{9c}b", "|");
    rig.apply(TermOp::Bell);
    assert_eq!(title(&rig), "! a[2Jb - shop [main]");
    let off = apex_replica::model::records::Setting::new("title", Some("off".into()));
    rig.world
        .authority
        .node_mut()
        .append_meta(off.into())
        .unwrap();
    publish(&mut rig.world);
    assert_eq!(rig.world.uis[0].title, None);
}

#[test]
fn motion_is_tracked_and_sent_only_while_a_program_wants_it() {
    let mut rig = Rig::new("top");
    // The standard preset always tracks it, for the tags.
    rig.world.use_acme_preset();
    let buttons = mode::MOUSE | mode::DRAG | mode::MOUSE_DECIMAL;
    rig.apply(TermOp::Modes(buttons));
    assert!(!rig.world.uis[0].tracks_motion);
    let motion = MouseReport {
        alt: true,
        ..rig.pointer(None)
    };
    assert_eq!(rig.world.effects(Event::Mouse(motion, None)), "");

    rig.apply(TermOp::Modes(buttons | mode::MOTION));
    assert!(rig.world.uis[0].tracks_motion);
    let outside = MouseReport::default();
    assert_eq!(rig.world.effects(Event::Mouse(outside, None)), "");
    rig.world.event(0, Event::Mouse(motion, None));
    assert_eq!(rig.input(rig.term), "^[<43;2;1M");
    assert_eq!(rig.world.effects(Event::Mouse(motion, None)), "Send");

    rig.world.input(0, Input::action("copy-mode"));
    assert!(!rig.world.uis[0].tracks_motion);
    rig.world.act(0, "type q");
    assert!(rig.world.uis[0].tracks_motion);
    rig.apply(TermOp::Exit { code: 137 });
    assert!(!rig.world.uis[0].tracks_motion);
}

#[test]
fn a_program_gets_a_modified_click_except_with_the_acme_preset() {
    let mut rig = Rig::new("vim");
    rig.apply(TermOp::Modes(mode::MOUSE | mode::MOUSE_DECIMAL));
    rig.ctrl_click();
    assert_eq!(rig.input(rig.term), "^[<16;2;1M^[<0;2;1m");
    rig.world.use_acme_preset();
    rig.ctrl_click();
    assert!(!rig.input(rig.term)["^[<16;2;1M^[<0;2;1m".len()..].contains("^["));
}

#[test]
fn enter_restarts_a_shell_in_its_window_and_later_keys_wait_for_it() {
    let mut rig = Rig::new("/bin/bash");
    rig.apply(TermOp::Exit { code: 137 });
    assert!(rig.world.status(0).starts_with("Enter starts a new shell"));
    rig.world.act(0, "key Enter\nkey Up\nkey Enter");
    let new = start(&mut rig.world, "/bin/bash");
    let opened = Answer::Opened {
        buffer: new.text(),
        is_new: false,
    };
    rig.reply(
        &Request::Terminal(TerminalRequest::RestartShell(rig.term)),
        Ok(opened),
    );
    assert_eq!(rig.input(new), "^[A\r");
    assert_eq!(
        terminals::unseen_terms(rig.world.authority.node()),
        [rig.term]
    );
    assert!(!rig.world.tag(rig.window).contains("ended"));
    rig.world.check_hashes();
}

#[test]
fn vim_keys_close_a_terminal_whose_program_has_exited() {
    let mut rig = Rig::new("/bin/bash");
    rig.world.set("keys", "vim");
    rig.world.vim(0, ":");
    assert_eq!(rig.input(rig.term), ":");
    rig.apply(TermOp::Exit { code: 0 });
    rig.world.vim(0, ":bd<CR>");
    let state = rig.world.uis[0].app.ws.state();
    assert!(state.window(rig.window).is_none());
}

#[test]
fn vim_keys_leave_a_terminal_until_the_user_inserts_again() {
    for (keys, sent) in [
        (r"<C-\><C-n>k<Esc>yy<C-\><C-n>:ls -l<Esc>:rm f<CR>ia", "a"),
        (r"<C-4><C-n>k", ""),
        (r"<C-\>a<C-n>", "\x1ca\x0e"),
        (r"<S-F12><C-\>", "\x1c"),
        ("<C-z>", "\x1a"),
    ] {
        let mut rig = Rig::new("/bin/bash");
        rig.world.set("keys", "vim");
        rig.world.vim(0, keys);
        assert_eq!(rig.input(rig.term), sent, "{keys}");
    }
}

#[test]
fn a_paste_over_selected_lines_in_copy_mode_gains_no_enter() {
    let mut rig = Rig::new("/bin/bash");
    rig.world.set("keys", "vim");
    rig.world.input(0, Input::action("copy-mode"));
    rig.world.vim(0, "V");
    let selected = rig.world.uis[0].app.router.vim.selected_shape();
    assert!(selected.is_some());
    rig.world.input(0, Input::Edit(Edit::Insert("ls".into())));
    assert_eq!(rig.input(rig.term), "ls");
}

impl Rig {
    /// Replaces the top rows of the screen.
    fn print(&mut self, rows: Vec<Vec<TermRun>>) {
        let line = |runs| TermLine {
            runs,
            is_wrapped: false,
        };
        let lines = rows.into_iter().map(line).collect();
        self.apply(TermOp::Rows { first: 0, lines });
    }
}

fn plain(text: &str) -> TermRun {
    TermRun {
        text: text.into(),
        style: 0,
    }
}

#[test]
fn every_way_of_copying_keeps_the_tabs() {
    for (preset, keys, copied) in [
        ("default", "gv$y", "a\tb"),
        ("default", "g<S-End><C-c>", "a\tb"),
        ("vim", "ggyy", "a\tb\n"),
        ("vim", "ggy$", "a\tb"),
    ] {
        let mut rig = Rig::new("/bin/bash");
        if preset == "vim" {
            rig.world.set("keys", "vim");
        }
        rig.print(vec![vec![plain("a"), TermRun::tab(7), plain("b")]]);
        rig.world.input(0, Input::action("copy-mode"));
        rig.world.vim(0, &keys.replace("gy", "g\"+y"));
        assert_eq!(rig.world.uis[0].copied, copied, "{keys}");
    }
}

#[test]
fn ctrl_c_copies_only_as_the_first_key_after_the_mouse_has_selected() {
    for (is_acme, keys, copied, sent) in [
        (false, "Ctrl-C", "abc", ""),
        (false, "Ctrl-C Ctrl-C", "abc", "\x03"),
        (false, "x Ctrl-C", "", "x\x03"),
        (false, "Ctrl-] Ctrl-C", "", "\x03"),
        (false, "Ctrl-] Shift-E y", "abc", ""),
        (true, "Ctrl-C", "", "\x03"),
    ] {
        let mut rig = Rig::new("/bin/bash");
        if is_acme {
            rig.world.use_acme_preset();
        }
        rig.print(vec![vec![plain("abc def")]]);
        let MouseReport { x, y, .. } = rig.pointer(None);
        rig.world.act(0, &format!("b1 @{x},{y}\nb1 @{x},{y}"));
        assert_eq!(rig.world.screen_has("Ctrl-C copies"), !is_acme);

        rig.world.keys(keys);
        assert_eq!(rig.world.uis[0].copied, copied, "{keys}");
        assert_eq!(rig.input(rig.term), sent, "{keys}");
        let is_confirmed = rig.world.screen_has("copied 3 characters");
        assert_eq!(is_confirmed, sent.is_empty(), "{keys}");
    }
}

#[test]
fn the_place_of_next_error_ends_when_the_screen_is_cleared() {
    // `clear` erases the lines, and Ctrl-L scrolls them off the screen.
    let erase = TermOp::Rows {
        first: 0,
        lines: vec![TermLine::default()],
    };
    for clearing in [Some(erase), Some(TermOp::Rolled(1)), None] {
        let mut rig = Rig::new("/bin/bash");
        let view = ViewId::Body(rig.window);
        let error = || vec![vec![plain("notes.txt:1: error")]];
        rig.print(error());
        rig.world.uis[0].app.ws.set_dot(view, Span::new(0, 18));

        if let Some(op) = clearing.clone() {
            rig.apply(op);
        }
        rig.world.keys("m a k e");
        rig.print(error());
        let has_ended = rig.world.uis[0].app.ws.dot(view).is_empty();
        assert_eq!(has_ended, clearing.is_some(), "{clearing:?}");
    }
}

#[test]
fn a_sharing_ui_types_without_the_lead_and_reports_its_size_once() {
    let mut rig = Rig::new("sh");
    rig.world.join(60, 20, Takeover::Transfer);
    rig.world.act(1, "key Right");
    rig.world.update(0, Event::Input(key("Enter")));
    assert!(!rig.world.uis[0].app.client().is_leading());
    assert_eq!(rig.input(rig.term), "\r");
    let is_resize = |message: &ClientMessage| {
        matches!(
            message,
            ClientMessage::Request(_, Request::Terminal(TerminalRequest::Resize(_, (_, _))))
        )
    };
    assert!(!rig.world.sent(0).iter().any(is_resize));
}

#[test]
fn a_notification_is_for_the_ui_that_typed_last() {
    let mut rig = Rig::new("sh");
    rig.world.join(80, 24, Takeover::Transfer);
    let [first, second] = [0, 1].map(|ui| rig.world.uis[ui].app.ws.node().attachment());
    for (typist, expected) in [(second, ""), (first, "terminal sh: done")] {
        rig.report(Activity::Typist(Some(typist)));
        rig.report(Activity::Notification("done".into()));
        assert_eq!(rig.world.status(0), expected);
    }
}

#[test]
fn a_smaller_window_keeps_the_cursor_in_view() {
    let mut rig = Rig::new("vim");
    rig.world.event(
        0,
        Event::Resize(Size {
            width: 22,
            height: 9,
        }),
    );
    let line = |row: u16| {
        let text = format!("{row:02}-abcdefghijklmnopqrstuvwxyz-{row:02}");
        TermLine {
            runs: vec![TermRun { style: 0, text }],
            ..TermLine::default()
        }
    };
    let mut frame = Frame {
        columns: 40,
        rows: (0..12).map(line).collect(),
        ..Frame::default()
    };
    frame.modes = mode::MOUSE | mode::MOUSE_DECIMAL;
    rig.world.point_at_tag_with(0, "Snarf");
    for (row, column, first, cursor) in [
        (2, 3, "00-abcdefghijklmnopq", (5, 5)),
        (9, 3, "05-abcdefghijklmnopq", (5, 7)),
        (11, 31, "rstuvwxyz-07", (13, 7)),
    ] {
        frame.cursor = (row, column, true);
        let node = rig.world.authority.node_mut();
        terminals::show_frame(node, rig.term, &frame).unwrap();
        publish(&mut rig.world);
        rig.world.check_frame(0);
        let grid = rig.world.uis[0].app.grid();
        let top: String = grid
            .to_text()
            .lines()
            .nth(3)
            .unwrap()
            .chars()
            .skip(2)
            .collect();
        assert_eq!((top.trim_end(), grid.cursor), (first, Some(cursor)));
    }
    rig.world.act(0, "press1 @2,3");
    assert_eq!(rig.input(rig.term), "^[<0;21;8M");
}

#[test]
fn enter_never_repeats_a_command() {
    let mut rig = Rig::new("sh deploy.sh");
    rig.apply(TermOp::Exit { code: 137 });
    rig.world.act(0, "key Enter");
    assert_eq!(
        rig.world.status(0),
        "the program has exited; choose “Close” (Ctrl-K c)"
    );
    let restart = Request::Terminal(TerminalRequest::RestartShell(rig.term));
    assert!(
        rig.world.uis[0]
            .requests
            .iter()
            .all(|(_, it)| *it != restart)
    );
}

#[test]
fn the_session_picker_offers_a_new_session_after_its_matches() {
    for (script, expected) in [
        ("type wo", Some("work")),
        ("type wo\nkey Down", Some("wo")),
        ("type work\nkey Down", Some("work")),
        ("type shopx\nkey Backspace", Some("shop")),
        ("type main", None),
    ] {
        let mut world = World::new(80, 24);
        world.update(0, Event::Input(key("Alt-S")));
        let request = world.sent(0).into_iter().find_map(|message| match message {
            ClientMessage::Request(request, Request::Daemon(DaemonRequest::ListSessions)) => {
                Some(request)
            }
            _ => None,
        });
        let main = world.authority.info();
        let work = SessionInfo {
            label: "work".into(),
            ..main.clone()
        };
        let (request, answer) = (
            request.unwrap(),
            TypedDaemonRequest::list_sessions().encode(&vec![main, work]),
        );
        world.event(0, Event::Message(ServerMessage::Reply { request, answer }));
        world.act(0, &format!("{script}\nkey Enter"));
        assert_eq!(
            world.uis[0]
                .app
                .switch()
                .map(|switch| switch.label.as_str()),
            expected,
            "{script}"
        );
    }
}

impl Rig {
    /// Shows the terminal of a project, and types ahead of it.
    fn in_project(ahead: &str) -> Self {
        let mut world = World::new(80, 24);
        home::set(&mut world.uis[0].app.ws, "/shells/a/src", "/shells/a");
        let file = world.open("/shells/a/src/f", "|");
        world.uis[0].is_frozen = true;
        world.keys(&format!("Ctrl-` {ahead}"));
        world.pass(3000);
        world.uis[0].is_frozen = false;
        world.run();
        let ws = &world.uis[0].app.ws;
        let window = ws.focused_window().unwrap();
        let term = ws.terminal(ViewId::Body(window)).unwrap().0;
        Self {
            world,
            file,
            window,
            term,
        }
    }

    fn panel(&self) -> Option<WindowId> {
        self.world.uis[0]
            .app
            .ws
            .geometry
            .panes
            .shown
            .visible_panel()
    }
}

#[test]
fn a_tools_f_keys_apply_only_in_its_own_terminal() {
    use apex_replica::model::keymap::{Binding, Keymap, Scope};
    use apex_replica::model::records::{COMMAND, TOOL_KEYMAP, TOOL_TERMINALS};

    for (is_own, keys, sent, count) in [
        (true, "F10", "", 1),
        (true, "Shift-F5", "", 1),
        (true, "Ctrl-K Shift-F9 Shift-F12 F10", "\x0b^[21~", 0),
        (false, "F10", "^[21~", 0),
    ] {
        let mut rig = Rig::new("cat");
        let tool = tool_keys::attach(&mut rig.world, ConnectionId::new(100), "t");
        let mut keymap = Keymap::new(Scope::Everywhere);
        for keys in ["F10", "Shift-F5", "Shift-F9", "Ctrl-K"] {
            let mut binding = Binding::default();
            (binding.keys, binding.command) = (keys.into(), "Go".into());
            keymap.bindings.push(binding);
        }
        for setting in [
            COMMAND.at("Go").set(("t", "")),
            TOOL_KEYMAP.at((tool, "0")).set(keymap),
            TOOL_TERMINALS
                .at(tool)
                .replace(is_own.then(|| vec![rig.term.text()])),
        ] {
            rig.world
                .authority
                .node_mut()
                .append_meta(setting.into())
                .unwrap();
        }
        rig.world.pass(0);
        rig.world.keys(keys);
        let execs = &rig.world.authority.node().state().meta().execs;
        assert_eq!(
            (&*rig.input(rig.term), execs.len()),
            (sent, count),
            "{keys}"
        );
    }
}

#[test]
fn one_key_shows_and_hides_the_projects_terminal() {
    let mut rig = Rig::in_project("l s Alt-$ x Alt-$ Enter");
    assert_eq!(rig.input(rig.term), "ls\r");
    assert_eq!(rig.panel(), Some(rig.window));
    assert!(rig.world.tag(rig.window).starts_with("/shells/a/-"));
    rig.world.keys("Alt-Up Esc y");
    assert_eq!(rig.panel(), Some(rig.window));
    rig.apply(TermOp::Cwd("/elsewhere".into()));
    rig.world.keys("Ctrl-` a Ctrl-` z");
    assert_eq!(rig.panel(), None);
    assert_eq!(rig.input(rig.term), "ls\ra");
    assert_eq!(rig.world.shown(0, ViewId::Body(rig.file)), "xyz|");
    rig.world.check_hashes();
}

#[test]
fn the_stored_record_of_a_projects_terminal_is_read() {
    let mut rig = Rig::new("/bin/sh");
    let record = apex_replica::model::records::Setting::new("terminal.project", Some("/t/".into()));
    let ws = &mut rig.world.uis[0].app.ws;
    ws.node_mut()
        .append_window(rig.window, record.into())
        .unwrap();
    home::set(ws, "/t", "/t");
    ws.set_focus(ViewId::Body(rig.file));
    rig.world.keys("Alt-$ a");
    assert_eq!(rig.input(rig.term), "a");
}

#[test]
fn each_project_has_its_own_terminal() {
    let mut rig = Rig::in_project("a");
    for (root, keys) in [("/shells/b", "Alt-$ b"), ("/shells/a", "Alt-$ c")] {
        rig.world.keys("Alt-$");
        home::set(&mut rig.world.uis[0].app.ws, root, root);
        rig.world.open(&format!("{root}/g"), "|");
        rig.world.keys(keys);
    }
    assert_eq!(rig.input(rig.term), "ac");
    assert_eq!(rig.world.authority.node().state().terms().count(), 2);
}

#[test]
fn the_terminal_gets_the_keys_again_after_the_last_file_that_its_program_waited_for() {
    let mut rig = Rig::in_project("a");
    let windows = ["/shells/a/one", "/shells/a/two"].map(|name| rig.world.open(name, "|"));
    let ws = &mut rig.world.uis[0].app.ws;
    let buffers = windows.map(|window| ws.state().buffer_of(ViewId::Body(window)).unwrap());
    let listing = AWAITED.at(ws.node().attachment()).set(buffers.into());
    ws.session.change_meta(listing.into());
    rig.world.run();

    rig.world.keys("Ctrl-K c");
    assert_eq!(rig.world.uis[0].app.ws.focused_window(), Some(windows[0]));
    rig.world.keys("Ctrl-K c b");
    assert_eq!(rig.input(rig.term), "ab");

    rig.world.open("/shells/a/three", "|");
    rig.world.keys("Ctrl-K c");
    assert_eq!(rig.world.uis[0].app.ws.focused_window(), Some(rig.file));
}

#[test]
fn leaving_copy_mode_returns_to_the_program() {
    for leave in ["type y", "type q", "key Esc", "key Enter"] {
        let mut rig = Rig::in_project("a");
        rig.world.act(0, &format!("key Alt-Shift-C\n{leave}"));
        rig.world.keys("b");
        assert_eq!(rig.input(rig.term), "ab", "{leave}");
    }
}

#[test]
fn the_key_starts_another_shell_after_an_exit() {
    let mut rig = Rig::in_project("a");
    rig.apply(TermOp::Exit { code: 0 });
    rig.world.keys("Alt-$ Alt-$ b");
    let new = start(&mut rig.world, "/bin/sh");
    let opened = Answer::Opened {
        buffer: new.text(),
        is_new: false,
    };
    rig.reply(
        &Request::Terminal(TerminalRequest::RestartShell(rig.term)),
        Ok(opened),
    );
    assert_eq!(rig.input(new), "b");
    assert_eq!(rig.panel(), Some(rig.window));
}

#[test]
fn only_the_projects_terminal_leaves_the_editor_its_usual_keys() {
    let rig = Rig::in_project("Shift-F12 Alt-. Alt-P");
    assert!(rig.world.screen_has("Commands"));
    assert_eq!(rig.input(rig.term), "^.");
    let mut rig = Rig::new("/bin/sh");
    rig.world.keys("Alt-. Alt-P Ctrl-Q");
    assert_eq!(rig.input(rig.term), "^.^p\x11");
}

#[test]
fn keys_for_a_projects_terminal_that_fails_do_not_reach_the_file() {
    check("|", "key Alt-$\ntype make\\n", "|");
}

#[test]
fn every_frame_of_a_terminal_equals_one_painted_from_nothing() {
    random::check_seeds(10, |seed| {
        let (mut rig, mut dice) = (Rig::new("sh"), random::Dice(seed));
        for _ in 0..200 {
            let count = dice.below(3);
            let run = |_| TermRun {
                text: dice.of(&["ab", "ab", "漢", "\u{301}", " "]).into(),
                style: dice.of(&[0, 0, 1 << 24 | 1]),
            };
            let runs = (0..count).map(run).collect();
            let is_wrapped = dice.below(4) == 0;
            let (lines, row) = (
                vec![TermLine { runs, is_wrapped }],
                dice.of(&[0, 1, 2, 3, 4]),
            );
            let (column, is_visible) = (dice.of(&[0, 3]), true);
            match dice.below(8) {
                0 => rig.apply(TermOp::Rolled(1)),
                1 => rig.apply(TermOp::Scrolled(lines)),
                2 => rig.apply(TermOp::Cursor {
                    row,
                    column,
                    is_visible,
                }),
                3 => rig
                    .world
                    .act(0, &format!("wheel {} @9,9", dice.of(&[-2, 2]))),
                _ => rig.apply(TermOp::Rows { first: row, lines }),
            }
            rig.world.check_frame(0);
        }
    });
}
