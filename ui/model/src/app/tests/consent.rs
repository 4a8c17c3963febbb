//! Running text from a file's body, and Ctrl-click.

mod every_key;

use super::*;
use crate::input::{Buttons, MouseReport};

const TITLE: &str = "Run this text as a command?";
const FILE: &str = "/t/a.go";

impl World {
    /// Answers the question that has just appeared with yes.
    pub(super) fn agree(&mut self) {
        assert!(self.asks(), "{}", self.uis[0].app.grid().to_text());
        self.act(0, "wait 400\nkey Alt-Shift-Y");
    }

    fn asks(&self) -> bool {
        self.uis[0].app.grid().to_text().contains(TITLE)
    }

    /// Reports the first button as a front end does. Each step says whether Ctrl is down.
    fn point(&mut self, steps: &[(MouseKind, &str, bool)]) {
        let mut buttons = Buttons::new();
        for &(kind, place, ctrl) in steps {
            let (x, y) = self.find(0, place);
            let kind = Some(kind);
            let report = MouseReport {
                x,
                y,
                kind,
                ctrl,
                ..MouseReport::default()
            };
            self.input(0, Input::Mouse(buttons.interpret(report).unwrap()));
        }
    }

    fn ctrl_click(&mut self, place: &str) {
        self.point(&[(DOWN, place, true), (UP, place, true)]);
    }

    /// Returns the commands that tools were given, with their places.
    fn given_to_tools(&self) -> Vec<(&str, ViewId, u64)> {
        let execs = self.authority.node().state().meta().execs.iter();
        execs
            .map(|it| (it.text.as_str(), it.view, it.at.q0))
            .collect()
    }
}

const DOWN: MouseKind = MouseKind::Down(Button::First);
const UP: MouseKind = MouseKind::Up(Button::First);

/// Returns a session on a file with unsaved text.
fn editing(source: &str) -> (World, ViewId) {
    let mut world = World::new(80, 24);
    world.set("command.Def", "ui1: goes to the definition");
    let window = world.open(FILE, source);
    (world, ViewId::Body(window))
}

#[test]
fn ctrl_click_without_the_tool_only_places_the_cursor() {
    let mut world = World::new(120, 24);
    let view = ViewId::Body(world.open(FILE, "|func Delete() {}"));
    world.ctrl_click("elete(");
    assert!(world.status(0).contains("lsp is not running"));
    world.act(0, "type x");
    assert_eq!(world.text_in(view), "func Dxelete() {}");
}

#[test]
fn ctrl_click_goes_to_the_definition_of_the_clicked_word_in_the_clicked_pane() {
    for keys in ["standard", "vim"] {
        let (mut world, view) = editing("«func Delete() {}»");
        world.act(0, "key Alt-C");
        world.set("keys", keys);
        world.ctrl_click("elete(");
        assert_eq!(world.given_to_tools(), [("Def", view, 6)]);
        assert_eq!(world.shown(0, view), "func D|elete() {}");
    }
}

#[test]
fn only_a_click_that_began_with_ctrl_goes_to_the_definition() {
    let (mut world, view) = editing("one two three");
    world.point(&[(DOWN, "three", false), (UP, "three", true)]);
    world.point(&[
        (DOWN, "one", true),
        (MouseKind::Drag, "two", true),
        (UP, "two", true),
    ]);
    assert_eq!(world.shown(0, view), "«one »two three");
    assert_eq!(world.given_to_tools(), []);
    world.act(0, "b1 three");
    world.point(&[(DOWN, "three", true), (UP, "three", false)]);
    assert_eq!(world.given_to_tools(), [("Def", view, 8)]);
}

#[test]
fn ctrl_click_opens_an_entry_of_a_listing() {
    let mut world = World::new(80, 24);
    world.disk.insert("/t/a.txt".into(), "text".into());
    world.ctrl_click("a.txt");
    assert_eq!(world.text_of("/t/a.txt").unwrap(), "text");
    assert_eq!(world.ran, []);
}

#[test]
fn a_double_click_opens_an_entry_of_a_listing() {
    let mut world = World::new(80, 24);
    world.disk.insert("/t/a.txt".into(), "text".into());

    for is_second in [false, true] {
        world.point(&[(DOWN, "a.txt", false), (UP, "a.txt", false)]);
        assert_eq!(world.text_of("/t/a.txt").is_some(), is_second);
    }
}

#[test]
fn tags_the_command_line_and_the_acme_preset_do_not_ask() {
    let (mut world, _) = editing("inbody");
    world.act(0, "key F8\ntype typed\nkey Enter\nkey F4\ntype  intag");
    world.ctrl_click("intag");
    world.use_acme_preset();
    world.ctrl_click("inbody");
    let ran = Vec::from_iter(world.ran.iter().map(|(_, command)| command));
    assert_eq!(ran, ["typed", "intag", "inbody"]);
}

#[test]
fn unsaved_text_is_discarded_only_after_a_yes() {
    for word in ["Delete", "Del"] {
        let (mut world, _) = editing(word);
        world.act(
            0,
            "key Alt-E\nkey Alt-E\nkey Alt-Shift-Y\nwait 1000\nkey Alt-Shift-N",
        );
        assert_eq!(world.text_of(FILE).unwrap(), word);
        assert!(!world.asks());
        world.act(0, "key Alt-E");
        world.agree();
        assert!(world.screen_has("○ Save and close"));
        world.choose(2);
        assert_eq!(world.text_of(FILE), None);
    }
}

#[test]
fn a_word_that_is_only_clicked_neither_saves_nor_edits() {
    let (mut world, _) = editing("cache Put");
    world.act(0, "b2 Put");
    assert!(world.asks() && world.disk.is_empty());

    let (mut world, view) = editing("|Undo");
    world.act(0, "key End\ntype  x\nkey Ctrl-S\nkey Home\nkey Alt-E");
    assert!(world.asks());
    assert_eq!(world.text_in(view), "Undo x");
}

#[test]
fn a_saved_file_closes_without_a_question() {
    let (mut world, _) = editing("Delete");
    world.act(0, "key Ctrl-S\nkey Alt-E");
    assert_eq!(world.text_of(FILE), None);
}

#[test]
fn a_yes_does_not_cover_what_another_ui_has_typed_since() {
    let (mut world, _) = editing("Delete\n");
    world.join(80, 24, Takeover::Transfer);
    world.act(0, "key Alt-E");
    world.act(1, "key Ctrl-End\ntype theirs");
    world.agree();
    world.pass(1000);
    assert_eq!(world.text_of(FILE).unwrap(), "Delete\ntheirs");
}

#[test]
fn the_question_shows_the_command_exactly() {
    let (mut world, _) = editing("«rm -r /t/build»");
    world.act(0, "key Alt-E");
    assert!(world.screen_has("│   rm -r /t/build  "));
}

#[test]
fn a_yes_runs_a_program_once() {
    let (mut world, _) = editing("make(map)");
    world.act(0, "key Alt-E");
    assert_eq!(world.ran, []);
    world.agree();
    world.act(0, "key Alt-E");
    assert!(world.asks());
    assert_eq!(world.ran, [("/t/".into(), "make".into())]);
}

#[test]
fn a_tools_command_asks_only_while_there_is_unsaved_text() {
    let (mut world, view) = editing("RevertHunk");
    world.set("command.RevertHunk", "ui1: reverts");
    world.act(0, "key Alt-E");
    assert!(world.asks() && world.given_to_tools().is_empty());
    world.act(0, "key Esc\nkey Ctrl-S\nkey Alt-E");
    assert_eq!(world.given_to_tools(), [("RevertHunk", view, 0)]);
}

#[test]
fn the_daemon_says_whether_the_project_is_trusted_and_keys_wait_for_that() {
    let refusal = Err(ErrorMessage::misplaced());
    for (source, answer, count) in [
        ("«make»", Ok(Answer::Done), 1),
        ("«make»", refusal, 0),
        ("«app->config»", Ok(Answer::Done), 0),
        ("date", Ok(Answer::Done), 0),
    ] {
        let (mut world, view) = editing(source);
        let word = source.trim_matches(['«', '»']);
        world.uis[0].app.router.commands.has_workers = true;
        world.act(0, "key Alt-E\nkey Home\ntype x");
        assert_eq!(world.text_in(view), word);
        let wanted = Request::Daemon(DaemonRequest::RequireTrust("/t/".into()));
        let sent = world.uis[0].requests.iter().find(|(_, it)| *it == wanted);
        let request = sent.unwrap().0;
        world.event(0, Event::Message(ServerMessage::Reply { request, answer }));
        assert_eq!(world.ran.len(), count, "{word}");
        let typed = if count == 1 { "x" } else { "" };
        assert_eq!(world.text_in(view), format!("{typed}{word}"));
        assert_eq!(world.asks(), count == 0, "{word}");
    }
}

#[test]
fn a_binary_file_is_marked_and_asks_before_its_first_edit() {
    let (mut world, view) = editing("PNG\0");
    world.act(0, "key Ctrl-S\ntype xy\nkey Delete");
    assert_eq!(world.text_in(view), "PNG\0");
    assert!(world.status(0).contains("[binary]"));
    world.act(0, "key Alt-Shift-Y\ntype x");
    assert_eq!(
        world.text_in(view),
        "PNG\0",
        "a key that is typed ahead cannot consent"
    );
    world.act(0, "wait 1000\nkey Alt-Shift-Y\ntype x\nkey Ctrl-S\ntype y");
    assert_eq!(world.text_in(view), "xyPNG\0");
}
