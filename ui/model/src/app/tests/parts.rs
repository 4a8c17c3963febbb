//! Each part on its own, with a workspace but without the dispatcher or a daemon.

use super::*;
use crate::app::editor::Editor;
use crate::app::editor::clipboard::Clipboard;
use crate::app::editor::complete::Completer;
use crate::app::editor::find::Find;
use crate::app::editor::mouse::Pointer;
use crate::app::input::pending;
use crate::app::intent::Outcome;
use crate::app::overlay::Context;
use crate::app::overlay::prompt::{History, Prompt};
use crate::app::overlay::stack::Overlays;
use crate::app::part::Part as _;
use crate::app::screen::advice::Advisor;
use crate::app::screen::notices::Notices;
use crate::app::sync::exit::ExitGuard;
use crate::app::sync::recovery::Recovery;
use crate::app::terminal::TerminalInput;
use crate::app::workspace::task::Task;
use crate::input::{Erase, Motion};

fn workspace(source: &str) -> (Workspace, ViewId) {
    let mut world = World::new(80, 24);
    let view = ViewId::Body(world.open("/t/f", source));
    (world.uis.remove(0).model.app.ws, view)
}

fn text(ws: &Workspace, view: ViewId) -> String {
    ws.text(view).unwrap().1.text().to_string()
}

#[test]
fn the_editor_cuts_and_pastes() {
    let (mut ws, view) = workspace("one two|");
    let (mut editor, mut clipboard) = (Editor::default(), Clipboard::default());
    for edit in [
        Edit::Extend(Motion::WordLeft),
        Edit::Cut,
        Edit::Erase(Erase::Char),
        Edit::Move(Motion::Start),
        Edit::ACME_PASTE,
    ] {
        editor.apply(&mut ws, &mut clipboard, view, &edit).unwrap();
    }
    assert_eq!(text(&ws, view), "twoone");
    assert!(matches!(&ws.effects[..], [Effect::Copy(text)] if text == "two"));
}

#[test]
fn an_unchanged_desktop_clipboard_does_not_replace_a_long_copy() {
    let mut clipboard = Clipboard::default();
    clipboard.receive("desktop".into());
    clipboard.copy("x".repeat(200_000), &mut Vec::new());
    clipboard.receive("desktop".into());
    assert_eq!(clipboard.text().len(), 200_000);
}

#[test]
fn the_pointer_turns_a_sweep_into_an_invocation() {
    let (mut ws, view) = workspace("make all|");
    let (area, mut pointer) = (ws.geometry.text_area(view).unwrap(), Pointer::default());
    let mut send = |x, kind| {
        pointer
            .handle(
                &mut ws,
                Mouse {
                    x,
                    y: area.y,
                    kind,
                    is_marked: false,
                    is_shifted: false,
                },
            )
            .unwrap()
    };
    send(area.x, MouseKind::Down(Button::Third));
    send(area.x + 4, MouseKind::Drag);
    let look = Invocation::Look {
        view,
        at: Span::new(0, 4),
    };
    assert_eq!(
        send(area.x + 4, MouseKind::Up(Button::Third)),
        Some(Intent::Run(look))
    );
}

#[test]
fn a_search_ends_when_the_focus_moves() {
    let (mut ws, view) = workspace("|");
    let mut find = Find::default();
    find.start(&mut ws);
    assert!(find.is_active(&ws));
    ws.set_focus(view);
    assert!(!find.is_active(&ws));
}

#[test]
fn the_completer_inserts_the_common_prefix() {
    let (mut ws, view) = workspace("ma|");
    let mut completer = Completer::default();
    completer.complete_at_cursor(&mut ws).unwrap();
    let Some(ClientMessage::Request(
        request,
        Request::File(FileRequest::Read {
            directory: _,
            path: _,
        }),
    )) = ws.session.outbox.pop()
    else {
        panic!("no listing was requested")
    };
    completer.on_reply(
        &mut ws,
        request,
        &Ok(Answer::Text("main.c\nmain.h\nx\n".into())),
    );
    let intent = completer.on_reply(&mut ws, request, &Ok(Answer::Done));
    assert_eq!(intent, Some(Intent::Edit(view, Edit::Insert("in.".into()))));
}

#[test]
fn overlays_take_input_from_the_top_and_paint_in_order() {
    let mut overlays = Overlays::default();
    let (mut ws, _) = workspace("|");
    ws.geometry.size.width = 12;
    let (mut acted_on, _) = workspace("|");
    let mut cx = Context {
        ws: &mut acted_on,
        editor: &mut Default::default(),
        clipboard: &mut Default::default(),
    };
    let mut press = |overlays: &mut Overlays, input: Input| {
        overlays
            .handle(&mut cx, &input, Some(input.clone()))
            .unwrap()
    };
    let painted = |overlays: &Overlays| {
        let mut grid = Rc::new(Grid::new(Size {
            width: 12,
            height: 4,
        }));
        overlays.paint(&ws, &mut grid);
        grid.to_text()
            .split_whitespace()
            .collect::<Vec<_>>()
            .join(" ")
    };
    overlays.push(Prompt::with_text(&History::default(), ""));
    overlays.suggest(&ws, "", &["alpha", "beta", "gamma"].map(String::from));
    assert_eq!(painted(&overlays), "(command l alpha and 2 more");
    press(&mut overlays, Input::typed('b'));
    assert_eq!(painted(&overlays), "b");
    let response = press(&mut overlays, Input::Edit(Edit::Newline));
    assert!(matches!(response, Outcome::Used(Some(Intent::Submit(line))) if line == "b"));
    assert!(!overlays.has_keyboard());
}

#[test]
fn the_queue_holds_saves_behind_keys_but_lets_a_second_exit_pass() {
    let mut world = World::new(80, 24);
    let [other, view] = ["/t/g", "/t/f"].map(|name| ViewId::Body(world.open(name, "|")));
    world.join(80, 24, Takeover::Steal);
    let mut ws = world.uis.remove(0).model.app.ws;
    for edit in [
        Edit::Type("x".into()),
        Edit::Cut,
        Edit::Insert("two".into()),
        Edit::Erase(Erase::Word),
    ] {
        assert!(
            pending::admit(&mut ws, view, Task::Edit(edit))
                .unwrap()
                .is_none()
        );
    }
    assert_eq!(pending::text(&ws), "xtwo");
    for (view, text, passes) in [
        (view, "Put", false),
        (other, "Putall", false),
        (view, "Exit", false),
        (view, "Exit", true),
    ] {
        let admitted = pending::admit_command(
            &mut ws,
            Invocation::Command {
                view,
                text: text.into(),
            },
        );
        assert_eq!(admitted.unwrap().is_some(), passes, "{text}");
    }
}

#[test]
fn a_lost_connection_sends_nothing_and_says_why() {
    let (mut ws, _) = workspace("|");
    let mut connection = Connection::default();
    connection.lose(&mut ws, "reset".into());
    ws.session.outbox.push(ClientMessage::Detach);
    assert!(connection.flush(&mut ws.session).is_empty());
    assert_eq!(
        connection.status(String::new).unwrap(),
        "offline, trying again: reset"
    );
}

#[test]
fn exit_warns_once() {
    let (mut ws, _) = workspace("unsaved|");
    let (mut guard, mut engine) = (ExitGuard::default(), Engine::default());
    for exits in [false, true] {
        let result = guard.exit(&mut ws, &mut engine, &Recovery::default());
        assert_eq!(result.is_ok(), exits);
        assert_eq!(ws.exit.is_some(), exits);
    }
}

#[test]
fn listing_notices_marks_them_as_read() {
    let (mut ws, _) = workspace("|");
    let (mut notices, notice) = (Notices::default(), apex_replica::ids::NoticeId::new(1));
    notices.on_meta(
        &mut ws,
        &MetaOp::Notify {
            notice,
            owner: SERVER,
            level: 2,
            text: "full".into(),
        },
    );
    let bindings = Bindings::new(default_keymap(), "");
    assert_eq!(
        notices
            .status(&ws, &bindings, &mut Advisor::new(&ws, &bindings))
            .unwrap()
            .text,
        "full (Ctrl-K n: Notices)"
    );
    notices.show(&mut ws).unwrap();
    assert_eq!(
        notices.status(&ws, &bindings, &mut Advisor::new(&ws, &bindings)),
        None
    );
}

#[test]
fn send_appends_a_line_to_a_window_without_a_program() {
    let (mut ws, view) = workspace("|$ ");
    let intent = TerminalInput::default()
        .send_line(&mut ws, view, "", "ls")
        .unwrap();
    assert_eq!(
        intent,
        Some(Intent::Edit(view, Edit::Insert("ls\n".into())))
    );
    assert_eq!(ws.dot(view), Span::at(2));
}

#[test]
fn typing_visits_no_hidden_window() {
    let mut world = World::new(80, 24);
    for number in 0..50 {
        world.open(&format!("/t/{number}"), "|");
    }
    world.act(0, "key Alt-F\ntype a");
    let (mut ws, mut editor) = (world.uis.remove(0).model.app.ws, Editor::default());
    let (view, revision) = (ws.command_view(), ws.geometry.revision());
    editor
        .apply(
            &mut ws,
            &mut Clipboard::default(),
            view,
            &Edit::Type("b".into()),
        )
        .unwrap();
    ws.refresh();
    assert_eq!(ws.geometry.revision(), revision);
    assert_eq!(ws.geometry.visible_windows().count(), 1);
    let occupied = ws.node().log().occupied_shards();
    assert_eq!(occupied.filter(|shard| *shard != Shard::Meta).count(), 1);
}
