//! Slow links and slow tools give the usual results later, or an error.

use apex_replica::limits::{IDLE_MS, TRANSFER_MS};
use apex_replica::model::entry::AttachmentKind;
use apex_replica::model::plumb::{ANSWER_MS, CLAIM_MS, DECLINED_MS};
use apex_replica::model::records::{ANSWERS_OFFERS, CLAIM};

use super::*;

const TOOL: ConnectionId = ConnectionId::new(100);

fn request_as_tool(world: &mut World, op: MetaOp) {
    let request = RequestId::new(1);
    world.receive(TOOL, ClientMessage::MetaRequest { request, op });
    world.run();
}

/// Returns a session in which a tool has been offered a shell command.
fn offered(always_answers: bool) -> World {
    let mut world = World::new(120, 24);
    let window = world.open("/t/f", "|");
    let mut hello = ui_hello(
        SessionName::Label("main".into()),
        "t".into(),
        Takeover::Watch,
    );
    hello.kind = AttachmentKind::Tool;
    world.receive(TOOL, ClientMessage::Hello(hello));
    let tool = world.authority.attachment_of(TOOL).unwrap();
    if always_answers {
        request_as_tool(&mut world, ANSWERS_OFFERS.at(tool).set("").into());
    }
    request_as_tool(&mut world, CLAIM.at(window).set(("t", "port")).into());
    world.input(0, Input::command("make"));
    world
}

#[test]
fn the_shell_runs_only_what_a_slow_tool_declines() {
    for (ms, run_count) in [(1, 0), (DECLINED_MS, 1)] {
        let mut world = offered(true);
        world.pass(ANSWER_MS - 1);
        assert_eq!(world.ran, []);
        let exec = world.authority.node().state().meta().execs[0].id;
        let by = world.authority.attachment_of(TOOL).unwrap();
        request_as_tool(&mut world, MetaOp::Claim { exec, by, ms });
        world.pass(ANSWER_MS);
        assert_eq!(world.ran.len(), run_count);
    }
}

#[test]
fn a_tool_that_is_silent_or_stops_fails_the_command() {
    let mut world = offered(true);
    world.pass(ANSWER_MS);
    assert!(world.status(0).starts_with("t has not answered in 10 s"));
    world.input(0, Input::command("make"));
    world.receive(TOOL, ClientMessage::Detach);
    world.run();
    assert!(world.status(0).starts_with("t has stopped"));
    assert_eq!(world.ran, []);
}

#[test]
fn the_silence_of_a_client_that_never_declines_is_a_refusal() {
    let mut world = offered(false);
    assert_eq!(world.ran, []);
    world.pass(CLAIM_MS);
    assert_eq!(world.ran.len(), 1);
}

/// Lets the second UI answer what it has been sent, after 600 ms. The first one types meanwhile.
fn round_trip(world: &mut World) {
    world.act(0, "type z");
    world.pass(600);
    for message in std::mem::take(&mut world.uis[1].from_daemon) {
        world.update(1, Event::Message(message));
    }
    for message in world.sent(1) {
        world.tell_daemon(1, message);
    }
    world.report_activities(1);
    world.run();
}

#[test]
fn a_distant_ui_saves_and_exits_beside_a_typist_without_a_new_snapshot() {
    for command in ["Put", "Putall"] {
        let mut world = World::new(80, 24);
        world.open("/t/f", "|\n");
        world.authority.measure_round_trips();
        let size = world.uis[0].app.ws.geometry.size;
        world.add_ui(size, Takeover::Transfer);
        world.uis[1].is_frozen = true;
        (0..10).for_each(|_| round_trip(&mut world));
        world.act(1, "key Ctrl-End\ntype far");
        world.input(1, Input::command(command));
        world.act(1, "key Ctrl-Q");
        for _ in 0..15 {
            round_trip(&mut world);
            assert!(!world.uis[1].from_daemon.contains(&ServerMessage::Anew));
        }
        assert!(world.disk["/t/f"].ends_with("z\nfar"), "{:?}", world.disk);
        assert!(world.uis[1].left.is_some(), "{}", world.status(1));
    }
}

/// Returns a session whose first UI is stalled in `/t/f`, and does not know that it has lost it.
fn overtaken() -> World {
    let mut world = World::new(120, 24);
    world.open("/t/f", "|\n");
    world.act(0, "key Ctrl-S");
    world.pass(IDLE_MS);
    world.uis[0].is_frozen = true;
    world.join(120, 24, Takeover::Transfer);
    world.pass(TRANSFER_MS);
    world
}

fn thaw(world: &mut World) {
    world.uis[0].is_frozen = false;
    world.run();
}

#[test]
fn a_save_that_arrives_after_its_lease_was_taken_is_repeated() {
    let mut world = overtaken();
    world.act(0, "type late\nkey Ctrl-S\nkey Ctrl-Q");
    thaw(&mut world);
    assert_eq!(world.disk["/t/f"], "late\n");
    assert!(world.uis[0].left.is_some(), "{}", world.status(0));
}

#[test]
fn a_command_that_arrives_after_its_lease_was_taken_is_reported() {
    for (command, change) in [
        ("Del", "closing"),
        ("Zerox", "opening a window on"),
        ("Tab 3", "setting tab in"),
    ] {
        let mut world = overtaken();
        world.input(0, Input::command(command));
        thaw(&mut world);
        let expected = format!("reached apexd too late, so do it again: {change} /t/f\n");
        assert_eq!(world.text_of("/t/+Errors"), Some(expected));
    }
}

#[test]
fn exit_waits_for_a_save_and_fails_with_it() {
    for (on_disk, has_left) in [("", true), ("other", false)] {
        let mut world = World::new(120, 24);
        world.open("/t/f", "|");
        world.disk.insert("/t/f".into(), on_disk.into());
        world.uis[0].is_frozen = true;
        world.act(0, "type x\nkey Ctrl-S\nkey Ctrl-Q");
        world.pass(60_000);
        assert!(world.uis[0].left.is_none());
        thaw(&mut world);
        assert_eq!(world.uis[0].left.is_some(), has_left);
        assert!(has_left || world.status(0).starts_with("not exiting: "));
    }
}

#[test]
fn a_second_exit_does_not_wait_for_the_save() {
    let mut world = World::new(120, 24);
    world.open("/t/f", "|");
    world.uis[0].is_frozen = true;
    world.act(0, "type x\nkey Ctrl-S\nkey Ctrl-Q\nkey Ctrl-Q");
    world.pass(60_000);
    world.update(0, Event::Due);
    world.sent(0);
    let message = world.uis[0].left.as_ref().unwrap();
    assert!(message.contains("has not confirmed the save"), "{message}");
}

#[test]
fn a_setting_applies_to_the_next_key() {
    let line = "word ".repeat(40);
    for is_buffers_own in [false, true] {
        let mut world = World::new(80, 24);
        let window = world.open("/t/f", &format!("|{line}\nend"));
        if is_buffers_own {
            world.set("language.python.wrap", "words");
            world.input(0, Input::command("Language python"));
        }
        world.join(80, 24, Takeover::Transfer);
        world.act(1, "key Ctrl-S");
        world.uis[0].is_frozen = true;
        world.keys("Alt-H z Down x");
        thaw(&mut world);
        assert_eq!(
            world.shown(0, ViewId::Body(window)),
            format!("{line}\nx|end")
        );
    }
}

#[test]
fn keys_for_a_window_that_the_daemon_has_rejected_do_not_go_to_another() {
    let mut world = overtaken();
    world.input(0, Input::command("New"));
    thaw(&mut world);
    world.act(0, "type more");
    world.pass(1000);
    assert_eq!(world.text_of("/t/f").unwrap(), "\n");
    assert!(world.text_of("/t/+Recovered").unwrap().contains("more"));
}

#[test]
fn keys_that_are_typed_ahead_with_vim_keys_cancel_no_wait() {
    for (escapes, text) in [
        ("<Esc>", "ab\n"),
        ("<Esc><Esc>0x", "b\n"),
        ("<C-c>0x", "b\n"),
        ("<S-F2>", "a\n"),
    ] {
        let mut world = World::new(80, 24);
        world.open("/t/f", "|\n");
        world.set("keys", "vim");
        world.disk.insert("/t/g".into(), "a\n".into());
        world.uis[0].is_frozen = true;
        world.vim(0, ":e g<CR>Ab");
        world.pass(1500);
        assert!(world.status(0).contains("Shift-F2 cancels"));
        world.vim(0, escapes);
        thaw(&mut world);
        assert_eq!(world.text_of("/t/g").unwrap(), text);
        assert_eq!(world.text_of("/t/f").unwrap(), "\n");
    }
}

#[test]
fn a_click_during_a_wait_of_any_length_places_the_keys_behind_it() {
    for wait_ms in [10, 1500] {
        let mut world = World::new(80, 24);
        world.open("/t/f", "|first\nsecond\n");
        world.uis[0].is_frozen = true;
        world.keys("Alt-H z");
        world.act(0, "type a");
        world.pass(wait_ms);
        assert_eq!(world.status(0).contains("Shift-F2"), wait_ms > 1000);

        world.act(0, "b1 second");
        world.act(0, "type b");
        thaw(&mut world);
        assert_eq!(world.text_of("/t/f").unwrap(), "afirst\nbsecond\n");
    }
}

#[test]
fn keys_behind_a_click_on_text_that_has_scrolled_away_are_refused() {
    let text = format!("first\nsecond\n{}", "more\n".repeat(100));
    let mut world = World::new(80, 24);
    world.open("/t/f", &format!("|{text}"));
    world.uis[0].is_frozen = true;
    world.keys("Alt-H z");
    world.vim(0, "<C-End>");
    world.pass(1500);

    world.act(0, "b1 second");
    world.act(0, "type stray");
    thaw(&mut world);
    assert_eq!(world.text_of("/t/f").unwrap(), text);
    assert!(world.text_of("/t/+Recovered").unwrap().contains("stray"));
}

#[test]
fn completion_waits_until_the_file_has_been_read() {
    let mut world = World::new(80, 24);
    world.set("keys", "vim");
    world.disk.insert("/t/g".into(), "\na\nb\ngreen\n".into());
    world.is_slow = true;
    world.input(0, Input::command("New g"));
    world.vim(0, "igr<C-n><Esc>");
    world.read_on();
    assert_eq!(world.text_of("/t/g").unwrap(), "green\na\nb\ngreen\n");
}

#[test]
fn keys_that_need_the_end_of_a_file_wait_until_it_has_been_read() {
    for (keys, typed, text) in [
        ("vim", ":%!sort<CR>", "a\nb\nc\nd\n"),
        ("vim", ":%s/^/x<CR>", "xd\nxc\nxb\nxa\n"),
        ("vim", "GAx<Esc>", "d\nc\nb\nax\n"),
        ("vim", "jdG", "d\n"),
        ("vim", "/a<CR>rx", "d\nc\nb\nx\n"),
        ("standard", "<C-End>x", "d\nc\nb\na\nx"),
        ("standard", "<A-a>x", "x"),
    ] {
        let mut world = World::new(80, 24);
        world.set("keys", keys);
        world.disk.insert("/t/g".into(), "d\nc\nb\na\n".into());
        world.is_slow = true;
        world.input(0, Input::command("New g"));
        world.vim(0, typed);
        world.read_on();
        assert_eq!(world.text_of("/t/g").unwrap(), text, "{typed}");
    }
}
