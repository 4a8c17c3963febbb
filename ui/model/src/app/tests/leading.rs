//! Two UIs on one session: watching, taking over, and typing that waits.

use apex_replica::limits::{MARK_LEN_MAX, TRANSFER_MS};
use apex_replica::model::entry::AttachmentKind;
use apex_replica::replica::node::marks::hash_of;

use super::*;
use crate::input::Erase;

fn two() -> (World, ViewId) {
    two_on("text|")
}

fn two_on(source: &str) -> (World, ViewId) {
    let mut world = World::new(80, 24);
    let window = world.open("/t/f", source);
    world.join(80, 24, Takeover::Watch);
    (world, ViewId::Body(window))
}

#[test]
fn a_watching_ui_sees_and_does_not_type() {
    let (mut world, view) = two();
    world.act(0, "type X");
    assert_eq!(
        world.uis[1].app.ws.text(view).unwrap().1.text().to_string(),
        "textX"
    );
    let words = world.status(1);
    assert!(
        words.starts_with("watching, led by 1 (ui1); press F2"),
        "{words}"
    );
    world.act(1, "b1 textX\ntype Y");
    assert_eq!(world.shown(0, view), "textX|");
    world.check_hashes();
}

#[test]
fn a_watching_ui_selects_and_scrolls_for_itself() {
    let (mut world, view) = two();
    world.act(1, "b1 ext .. xt");
    assert_eq!(world.shown(1, view), "t«e»xt");
    assert_eq!(world.shown(0, view), "text|");
    world.act(0, "key Ctrl-Home\ntype AB");
    assert_eq!(world.shown(1, view), "ABt«e»xt", "edits move it");
    world.check_hashes();
}

#[test]
fn taking_over_moves_the_lead_and_nothing_is_lost() {
    let (mut world, view) = two();
    world.act(0, "type 1");
    world.act(1, "key F2");
    world.pass(TRANSFER_MS);
    assert!(world.uis[1].app.client().is_leading());
    assert!(!world.uis[0].app.client().is_leading());
    world.act(1, "b1 text1\ntype 2");
    world.act(0, "type 345");
    assert_eq!(
        world.uis[0].app.ws.text(view).unwrap().1.text().to_string(),
        "2text1345",
        "who is displaced while typing types on, by proposals"
    );
    assert_eq!(world.shown(0, view), "2text1345|");
    world.check_hashes();
}

/// Two UIs, the second of which has taken over; the first stands at the end of "text".
fn displaced() -> (World, ViewId) {
    let mut world = World::new(80, 24);
    let window = world.open("/t/f", "text|");
    world.join(80, 24, Takeover::Steal);
    world.pass(TRANSFER_MS);
    assert!(world.uis[1].app.client().is_leading());
    (world, ViewId::Body(window))
}

#[test]
fn who_is_displaced_erases_cuts_and_pastes_as_he_types() {
    for (script, expect) in [
        ("type abc\nkey Backspace", "textab|"),
        ("key Backspace\ntype x", "tex|x"),
        ("type one two\nkey Ctrl-W\ntype x", "textone x|"),
        ("key Ctrl-U\ntype x", "x|"),
        ("key Home\nkey Delete", "|ext"),
        ("key Shift-Left\nkey Backspace\ntype x", "tex|x"),
        ("key Shift-Left\nkey Ctrl-X\nkey Home\nkey Ctrl-V", "t|tex"),
        ("key Home\nkey Backspace\ntype x", "x|text"),
    ] {
        let expect = expect.replacen("|x", "x|", usize::from(expect == "tex|x"));
        let (mut world, view) = displaced();
        world.act(0, script);
        assert_eq!(world.shown(0, view), expect, "{script}");
        assert!(!world.uis[0].app.is_owing());
        world.check_hashes();
    }
}

/// Types without telling anybody: the messages wait.
fn type_unheard(world: &mut World, ui: usize, text: &str) {
    for c in text.chars() {
        world.update(ui, Event::Input(Input::typed(c)));
    }
}

#[test]
fn a_ui_that_leaves_waits_until_its_last_typing_is_in_the_buffer() {
    let (mut world, view) = displaced();
    type_unheard(&mut world, 0, "12");
    // The first is under way, the second waits behind it.
    assert!(world.uis[0].app.is_owing());
    assert!(world.uis[0].app.owed().unwrap().ends_with("\n12"));
    world.act(0, "type 3");
    assert!(!world.uis[0].app.is_owing());
    assert_eq!(world.shown(0, view), "text123|");
    assert_eq!(world.uis[0].app.owed(), None);
}

#[test]
fn a_ui_that_leaves_waits_until_the_daemon_has_what_it_typed_also_while_another_takes_over() {
    let mut world = World::new(80, 24);
    world.open("/t/f", "text|");
    assert!(!world.uis[0].app.is_owing());
    type_unheard(&mut world, 0, "12");
    assert!(world.uis[0].app.is_owing());
    let messages = world.sent(0);
    assert!(world.uis[0].app.is_owing(), "they are on their way");
    for message in messages {
        world.tell_daemon(0, message);
    }
    world.run();
    assert!(!world.uis[0].app.is_owing());
}

#[test]
fn typing_that_meets_a_change_is_in_recovered_before_a_ui_leaves() {
    let (mut world, view) = displaced();
    world.act(1, "key Alt-A");
    world.act(0, "key Shift-Left\nkey Shift-Left");
    type_unheard(&mut world, 0, "mine");
    type_unheard(&mut world, 1, "theirs");
    world.run();
    assert!(!world.uis[0].app.is_owing());
    assert_eq!(world.shown(1, view), "theirs|");
    let recovered = world.text_of("/t/+Recovered").unwrap();
    assert!(
        recovered.contains("\ntheirs\n=======\ntemine\n"),
        "{recovered}"
    );
}

#[test]
fn typing_stands_behind_what_was_typed_before_another_ui_stole_the_text() {
    let mut world = World::new(80, 24);
    let window = world.open("/t/f", "text|ure");
    let view = ViewId::Body(window);
    type_unheard(&mut world, 0, "12");
    world.enter(80, 24, Takeover::Steal);
    while let Some(message) = world.uis[0].from_daemon.pop_front() {
        world.update(0, Event::Message(message));
    }
    // It knows that "12" was overtaken, and waits for the state without it.
    type_unheard(&mut world, 0, "34");
    world.run();
    assert_eq!(world.shown(0, view), "text1234|ure");
    assert_eq!(world.text_of("/t/+Recovered"), None);
    assert!(!world.uis[0].app.is_owing());
    world.act(0, "type 5");
    assert_eq!(world.shown(0, view), "text12345|ure");
    world.check_hashes();
}

/// Lets one UI alone hear and say what there is.
fn run_alone(world: &mut World, ui: usize) {
    while let Some(message) = world.uis[ui].from_daemon.pop_front() {
        world.update(ui, Event::Message(message));
        for message in world.sent(ui) {
            world.tell_daemon(ui, message);
        }
    }
}

#[test]
fn typing_stands_where_it_was_although_the_thief_edited_before_the_fresh_state_came() {
    let mut world = World::new(80, 24);
    let window = world.open("/t/f", "text|ure");
    let view = ViewId::Body(window);
    type_unheard(&mut world, 0, "12");
    world.enter(80, 24, Takeover::Steal);
    run_alone(&mut world, 1);
    world.update(1, Event::Input(key("Ctrl-Home")));
    type_unheard(&mut world, 1, "AB");
    for message in world.sent(1) {
        world.tell_daemon(1, message);
    }
    while let Some(message) = world.uis[0].from_daemon.pop_front() {
        world.update(0, Event::Message(message));
    }
    type_unheard(&mut world, 0, "34");
    world.run();
    assert_eq!(world.shown(0, view), "ABtext1234|ure");
    assert_eq!(world.text_of("/t/+Recovered"), None);
    world.act(0, "type 5");
    assert_eq!(world.shown(0, view), "ABtext12345|ure");
    world.check_hashes();
}

#[test]
fn a_ui_that_leaves_waits_until_its_file_is_written() {
    let mut world = World::new(80, 24);
    world.open("/t/f", "x|");
    world.update(0, Event::Input(Input::command("Put")));
    assert!(world.uis[0].app.is_owing());
    assert_eq!(
        world.uis[0].app.owed().unwrap(),
        "/t/f: apexd has not confirmed the save"
    );
    world.update(0, Event::Input(Input::command("Exit")));
    assert_eq!(world.uis[0].left, None);
    world.run();
    assert!(world.uis[0].left.is_some(), "Exit did not warn");
    assert_eq!(world.disk["/t/f"], "x");
    assert!(!world.uis[0].app.is_owing());
}

#[test]
fn typing_that_waits_stands_behind_what_is_under_way() {
    let mut world = World::new(80, 24);
    // A clean file: the first key has the leader write `Undo` and `Put` into the tag.
    world.disk.insert("/t/g".into(), "text".into());
    world.open("/t/f", "g|");
    world.act(0, "key F6");
    let view = world.uis[0].app.ws.focus.unwrap();
    world.join(80, 24, Takeover::Transfer);
    world.pass(TRANSFER_MS);
    type_unheard(&mut world, 0, "12");
    world.update(0, Event::Input(Input::Edit(Edit::Erase(Erase::Char))));
    type_unheard(&mut world, 0, "34");
    world.run();
    assert_eq!(world.shown(0, view), "134|text");
    world.check_hashes();
}

#[test]
fn what_was_typed_behind_a_put_is_warned_about() {
    let mut world = World::new(80, 24);
    world.open("/t/f", "x|");
    world.update(0, Event::Input(Input::command("Put")));
    type_unheard(&mut world, 0, "y");
    world.update(0, Event::Input(Input::command("Exit")));
    world.run();
    assert_eq!(world.uis[0].left, None);
    assert_eq!(
        world.status(0),
        "Quit again to leave; unsaved changes stay in the session: /t/f"
    );
}

#[test]
fn a_ui_that_is_turned_away_leaves_and_says_why() {
    let hello = ui_hello(
        SessionName::Label("main".into()),
        "ui".into(),
        Takeover::Transfer,
    );
    let size = Size {
        width: 80,
        height: 24,
    };
    let mut model = Model::new(hello, Opening::default(), size, 0);
    let error = ErrorMessage::new(ErrorCode::Limit, "there are too many sessions; end some");
    let shards = Vec::new();
    let told = Event::Message(ServerMessage::Error { error, shards });
    model.handle(Millis::new(1), told);
    assert!(matches!(
        model.next_effect(),
        Effect::Send(ClientMessage::Detach)
    ));
    let Effect::Shutdown(shutdown) = model.next_effect() else {
        panic!("the UI did not exit");
    };
    assert_eq!(
        shutdown.message(Default::default()),
        Err("there are too many sessions; end some".into())
    );
}

/// A tool that may lead for a second, and asks for a text. It answers nothing.
fn ask_as_tool(world: &mut World, buffer: BufferId) {
    let mut hello = ui_hello(
        SessionName::Label("main".into()),
        "repl".into(),
        Takeover::Watch,
    );
    hello.kind = AttachmentKind::Tool;
    let shards = vec![Shard::Buffer(buffer)];
    let steal = false;
    let wish = ClientMessage::LeaseRequest { shards, steal };
    let from = ConnectionId::new(99);
    for message in [ClientMessage::Hello(hello), wish] {
        world.receive(from, message);
        let me = world.authority.attachment_of(from).unwrap();
        world.authority.allow_leases(world.now, me, Some(1000));
    }
    world.run();
}

#[test]
fn the_first_key_in_a_text_that_a_tool_leads_takes_it_back() {
    let mut world = World::in_columns(80, 24);
    let window = world.open("/t/f", "text|");
    let view = ViewId::Body(window);
    let buffer = world.uis[0].app.ws.text(view).unwrap().0;
    world.open("/t/g", "|");
    ask_as_tool(&mut world, buffer);
    assert!(!world.uis[0].app.ws.leads_text(view), "he was elsewhere");
    world.act(0, "b1 text");
    assert!(
        world.status(0).ends_with("(repl); type to request it"),
        "{}",
        world.status(0)
    );
    world.act(0, "key End\ntype 12");
    assert_eq!(world.shown(0, view), "text12|");
    assert_eq!(world.text_of("/t/f").unwrap(), "text");
    world.pass(TRANSFER_MS);
    assert!(world.uis[0].app.ws.leads_text(view));
    assert_eq!(world.shown(0, view), "text12|");
    world.check_hashes();
}

#[test]
fn a_tool_does_not_get_the_text_that_the_user_is_in() {
    let mut world = World::new(80, 24);
    let window = world.open("/t/f", "text|");
    let view = ViewId::Body(window);
    let buffer = world.uis[0].app.ws.text(view).unwrap().0;
    ask_as_tool(&mut world, buffer);
    world.act(0, "type 1");
    world.pass(TRANSFER_MS);
    world.act(0, "type 2");
    assert_eq!(world.shown(0, view), "text12|");
    assert!(world.uis[0].app.ws.leads_text(view));
    world.check_hashes();
}

#[test]
fn a_state_that_went_wrong_is_kept_made_anew_and_told_once() {
    go_wrong("text");
}

#[test]
fn a_long_text_that_went_wrong_is_found_out_too() {
    let len = usize::try_from(MARK_LEN_MAX).unwrap() * 2;
    go_wrong(&"a line of text\n".repeat(len / 15));
}

fn go_wrong(text: &str) {
    let (mut world, view) = two_on(&format!("{text}|"));
    let buffer = world.uis[1].app.ws.text(view).unwrap().0;
    let shard = Shard::Buffer(buffer);
    let wrong = |world: &mut World| {
        let mut mark = hash_of(world.authority.node_mut(), shard).unwrap();
        mark.state = [9; 32];
        ServerMessage::HashMarks(vec![mark])
    };
    for _ in 0..2 {
        let mark = wrong(&mut world);
        world.update(1, Event::Message(mark));
        world.run();
    }
    let names: Vec<&str> = world.kept.iter().map(|(name, _)| name.as_str()).collect();
    assert_eq!(names, [shard.to_string().replace('/', "-")]);
    let notices = &world.authority.node().state().meta().notices;
    let texts: Vec<&str> = notices.values().map(|n| n.text.as_str()).collect();
    assert_eq!(texts.len(), 1);
    assert!(texts[0].ends_with(&format!("a diagnostic dump is in /state/{}", names[0])));
    assert!(
        world.status(0).contains("went out of sync"),
        "{}",
        world.status(0)
    );
    world.act(0, "type still here");
    assert!(world.shown(0, view) == format!("{text}still here|"));
    world.check_hashes();
}
