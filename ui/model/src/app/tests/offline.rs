//! Connections that end: the user types on, and what needs the daemon says so.

use apex_replica::ids::{Place, Version};
use apex_replica::journal::{Checkpoint, Kept, Marks};
use apex_replica::limits::GRACE_UI_MS;

use super::*;
use crate::spool::Recording;
use apex_commands::exec::OFFLINE;

const CLOSED: &str = "the daemon closed the connection";

impl World {
    /// Tells a UI, but not the daemon, that its connection has ended.
    pub(super) fn lose_connection(&mut self, ui: usize) {
        let old = self.uis[ui].connection;
        self.uis[ui].connection = ConnectionId::new(old.raw() + 100);
        self.uis[ui].from_daemon.clear();
        self.uis[ui].to_daemon.clear();
        self.uis[ui].is_told = false;
        self.update(ui, Event::Lost(CLOSED.into()));
    }

    /// Ends a connection; what is under way on it is lost.
    pub(super) fn cut(&mut self, ui: usize) {
        let old = self.uis[ui].connection;
        self.lose_connection(ui);
        let mut out = Vec::new();
        self.authority.disconnect(self.now, old, &mut out);
        self.deliver(out);
        self.run();
    }

    /// Gives a UI another connection.
    pub(super) fn connect(&mut self, ui: usize) {
        let hello = self.hello(ui);
        self.tell_daemon(ui, hello);
        self.run();
    }

    /// Starts the daemon's journal, and returns a state that [`Self::restart`] can go back to.
    pub(super) fn checkpoint(&mut self) -> Checkpoint {
        let checkpoint = self.authority.begin_journal();
        self.sync_journal_to(checkpoint.upto);
        checkpoint
    }

    /// Replaces the daemon by one that has lost everything after a checkpoint. No UI is connected.
    pub(super) fn restart(&mut self, checkpoint: Checkpoint) {
        (0..self.uis.len()).for_each(|ui| self.cut(ui));
        self.replace_daemon(checkpoint);
    }

    /// Like [`Self::restart`], once every UI has lost its connection. Returns the new checkpoint.
    pub(super) fn replace_daemon(&mut self, checkpoint: Checkpoint) -> Checkpoint {
        let run = Incarnation(uuid::Uuid::from_u128(self.uis[0].connection.raw().into()));
        let items = Vec::new();
        self.authority = Authority::recover(Kept { checkpoint, items }, run, self.now).unwrap();
        self.checkpoint()
    }

    pub(super) fn sync_journal_to(&mut self, place: Place) {
        let (written, synced, mut out) = (place, place, Vec::new());
        self.authority
            .note_journal_progress(Marks { written, synced }, &mut out);
        self.deliver(out);
    }

    /// Does what a key says, and says nothing of it to the daemon.
    fn press_unheard(&mut self, ui: usize, name: &str) {
        let action = key(name);
        self.update(ui, Event::Input(action));
    }
}

fn on(source: &str) -> (World, ViewId) {
    let mut world = World::new(80, 24);
    let window = world.open("/t/f", source);
    (world, ViewId::Body(window))
}

#[test]
fn without_a_connection_the_user_edits_on_and_all_of_it_arrives_once() {
    for away_ms in [0, 2 * GRACE_UI_MS] {
        let (mut world, view) = on("text|");
        for c in "12".chars() {
            world.update(0, Event::Input(Input::typed(c)));
        }
        world.sent(0);
        world.cut(0);
        let words = format!("offline, trying again: {CLOSED}");
        assert_eq!(world.status(0), words);
        world.act(0, "type 34\nkey Home\ntype >x\nkey Backspace\nkey Ctrl-Z");
        assert_eq!(world.status(0), words);
        let shown = world.shown(0, view);
        assert_eq!(world.text_of("/t/f").unwrap(), "text");
        world.pass(away_ms);
        // A try that was in vain says why.
        world.update(0, Event::Lost("no daemon runs\nat all".into()));
        assert_eq!(world.status(0), "offline, trying again: no daemon runs");
        world.connect(0);
        assert_eq!(world.status(0), "");
        assert_eq!(world.text_of("/t/f").unwrap(), shown.replace('|', ""));
        assert_eq!(world.shown(0, view), shown);
        assert!(!world.uis[0].app.is_owing());
        world.check_hashes();
    }
}

#[test]
fn typing_goes_on_where_it_was_when_the_connection_is_back() {
    for away_ms in [0, 2 * GRACE_UI_MS] {
        let (mut world, view) = on("text|ure");
        world.cut(0);
        world.act(0, "type 12");
        world.pass(away_ms);
        world.connect(0);
        world.act(0, "type 34");
        assert_eq!(world.shown(0, view), "text1234|ure", "after {away_ms} ms");
        world.check_hashes();
    }
}

#[test]
fn keys_between_the_messages_of_a_return_stand_in_the_order_of_typing() {
    for away_ms in [0, 2 * GRACE_UI_MS] {
        let (mut world, view) = on("text|ure");
        world.cut(0);
        world.act(0, "type 12");
        world.pass(away_ms);
        let hello = world.hello(0);
        world.tell_daemon(0, hello);
        let mut typed = String::from("12");
        let mut keys = 'a'..='z';
        while let Some(message) = world.uis[0].from_daemon.pop_front() {
            world.update(0, Event::Message(message));
            if let Some(key) = keys.next() {
                world.update(0, Event::Input(Input::typed(key)));
                typed.push(key);
            }
            for message in world.sent(0) {
                world.tell_daemon(0, message);
            }
        }
        world.run();
        let expect = format!("text{typed}|ure");
        assert_eq!(world.shown(0, view), expect, "after {away_ms} ms");
        world.check_hashes();
    }
}

#[test]
fn what_needs_the_daemon_says_so_and_changes_nothing() {
    let (mut world, view) = on("b\na|\n");
    world.disk.insert("/t/g".into(), "other".into());
    world.cut(0);
    world.edit(0, ",|sort");
    assert_eq!(world.status(0), OFFLINE);
    world.uis[0].app.open("/t/", "g");
    world.uis[0].app.settle();
    world.act(0, "key Shift-F2");
    assert_eq!(world.shown(0, view), "b\na|\n");
    world.connect(0);
    assert!(world.piped.is_empty() && world.text_of("/t/g").is_none());
    world.edit(0, ",|sort");
    world.act(0, "key Ctrl-S");
    assert_eq!(world.disk["/t/f"], "a\nb\n");
    world.check_hashes();
}

#[test]
fn the_offline_status_quotes_stranded_text_without_its_heading() {
    let (mut world, _) = on("text|");
    world.cut(0);
    world.act(
        0,
        "key F8\ntype New g\nkey Enter\ntype words\nkey Shift-F2\nkey Left",
    );
    let expected = "offline; you typed \"words\", which is queued";
    assert_eq!(world.status(0), expected);
}

#[test]
fn a_put_that_was_under_way_is_repeated_after_reconnecting() {
    let (mut world, view) = on("text|");
    world.press_unheard(0, "Ctrl-S");
    assert!(!world.sent(0).is_empty());
    world.cut(0);
    assert_eq!(
        world.status(0),
        "offline; will save after reconnecting: /t/f"
    );
    let is_dirty = |world: &World| view::is_dirty(world.uis[0].app.ws.text(view).unwrap().1);
    assert!(is_dirty(&world));
    world.connect(0);
    assert_eq!(world.disk["/t/f"], "text");
    assert!(!is_dirty(&world));
    world.check_hashes();
}

#[test]
fn typing_that_waits_for_a_text_still_waits_after_the_connection() {
    let (mut world, _) = on("text|");
    world.is_slow = true;
    world.disk.insert("/t/g".into(), "onetwo".into());
    world.uis[0].app.open("/t/", "g");
    world.run();
    world.cut(0);
    world.act(0, "type >");
    world.connect(0);
    world.read_on();
    assert_eq!(world.text_of("/t/g").unwrap(), ">onetwo");
    world.check_hashes();
}

#[test]
fn a_daemon_that_refuses_for_now_is_asked_again_and_one_that_refuses_for_good_ends_the_screen() {
    for (code, end) in [
        (ErrorCode::Retry, None),
        (ErrorCode::System, None),
        (ErrorCode::Denied, Some("no")),
        (ErrorCode::NotFound, Some("session main no longer exists")),
    ] {
        let (mut world, _) = on("text|");
        world.cut(0);
        world.act(0, "type abc");
        world.hello(0);
        let (error, shards) = (ErrorMessage::new(code, "no"), Vec::new());
        world.update(0, Event::Message(ServerMessage::Error { error, shards }));
        let ui = &world.uis[0];
        assert_eq!(ui.hung_up.is_some(), end.is_none(), "{code:?}");
        assert_eq!(ui.left.is_some(), end.is_some(), "{code:?}");
        if let Some((end, words)) = end.zip(ui.left.as_ref()) {
            assert!(words.starts_with(end), "{words}");
            assert!(
                words.ends_with("/t/f, but not yet journaled:\nabc"),
                "{words}"
            );
        }
    }
}

#[test]
fn who_leaves_without_a_connection_does_not_wait_and_hears_what_is_not_kept() {
    let (mut world, _) = on("text|");
    world.cut(0);
    world.act(0, "type ab\nkey Home\ntype no\nkey Ctrl-Z\nkey End\ntype d");
    world.act(0, "key Backspace\ntype c");
    let app = &world.uis[0].app;
    assert!(!app.is_owing());
    let owed = app.owed().unwrap();
    assert_eq!(owed, "typed in /t/f, but not yet journaled:\nabc");
    world.act(0, "key Ctrl-Q\nkey Ctrl-Q");
    assert!(world.uis[0].left.is_some());
}

#[test]
fn a_connection_that_ends_before_the_session_was_there_ends_the_screen() {
    let mut world = World::new(80, 24);
    world.enter(80, 24, Takeover::Watch);
    world.update(1, Event::Lost(CLOSED.into()));
    let words = format!("disconnected before the session was loaded: {CLOSED}");
    assert_eq!(world.uis[1].left, Some(words));
}

/// Returns what the first UI would leave behind if it were killed now.
fn spooled(world: &World) -> Vec<(String, String)> {
    let recording = Recording::decode(&world.uis[0].spool);
    assert!(!recording.is_damaged());
    recording.typed()
}

#[test]
fn what_is_not_kept_is_in_a_file_until_it_is() {
    let (mut world, _) = on("text|");
    assert!(world.uis[0].spool.is_empty());
    world.cut(0);
    for (script, expect) in [("type ab", "ab"), ("key Backspace\ntype c", "ac")] {
        world.act(0, script);
        assert_eq!(spooled(&world), [("/t/f".to_owned(), expect.to_owned())]);
    }
    world.connect(0);
    assert!(spooled(&world).is_empty());
    world.cut(0);
    world.act(0, "type d");
    assert_eq!(spooled(&world), [("/t/f".to_owned(), "d".to_owned())]);
}

#[test]
fn what_is_typed_in_a_tag_is_kept_apart_from_what_the_editor_writes_there() {
    let (mut world, _) = on("text|");
    world.cut(0);
    world.act(0, "key F4\nkey End\ntype  make");
    // The tag gets Put and Undo in front of it, in the midst of the word.
    world.act(
        0,
        "key Alt-E\ntype ab\nkey F4\nkey End\ntype  testx\nkey Backspace",
    );
    let app = &world.uis[0].app;
    let mut left = spooled(&world);
    left.sort();
    let of = |text: &str| ("/t/f".to_owned(), text.to_owned());
    assert_eq!(left, [of(" make test"), of("ab")]);
    let owed = app.owed().unwrap();
    assert!(
        owed.contains("typed in /t/f, but not yet journaled:\n make test"),
        "{owed}"
    );
}

#[test]
fn what_an_earlier_screen_left_behind_is_shown_once_this_one_leads() {
    let mut world = World::new(80, 24);
    world.uis[0].app.router.startup.opening.typed = vec![
        ("/t/f".into(), "one".into()),
        ("/t/sub/g".into(), "two".into()),
        ("/t/h".into(), "three".into()),
    ];
    world.act(0, "key Home");
    let words = |name, text| format!("typed in {name} and overtaken:\n{text}\n");
    let both = words("/t/f", "one") + &words("/t/h", "three");
    assert_eq!(world.text_of("/t/+Recovered").unwrap(), both);
    let other = world.text_of("/t/sub/+Recovered").unwrap();
    assert_eq!(other, words("/t/sub/g", "two"));
    assert!(world.uis[0].is_recovered);
    world.check_hashes();
}

#[test]
fn what_a_watcher_types_offline_is_seen_kept_and_not_lost() {
    let (mut world, _) = on("text|");
    world.join(80, 24, Takeover::Steal);
    world.cut(0);
    for (script, expect) in [
        ("type ab", "ab"),
        ("type cé", "abcé"),
        ("key Backspace\ntype d", "abcd"),
    ] {
        world.act(0, script);
        assert_eq!(spooled(&world), [("/t/f".to_owned(), expect.to_owned())]);
        assert!(
            world.uis[0]
                .app
                .grid()
                .to_text()
                .contains(&format!("text{expect}"))
        );
        assert!(world.status(0).starts_with("offline"));
    }
    world.connect(0);
    assert_eq!(world.text_of("/t/f").unwrap(), "textabcd");
    assert!(spooled(&world).is_empty());
    world.check_hashes();
}

#[test]
fn after_a_restart_only_text_that_nobody_applied_again_is_reported_as_lost() {
    for is_own in [true, false] {
        let (mut world, _) = on("|END");
        let checkpoint = world.checkpoint();
        if is_own {
            world.cut(0);
            world.act(0, "type one ");
        } else {
            let buffer = world.uis[0].app.ws.state().buffer_named("/t/f").unwrap();
            let (base, splices) = (Version::new(1), vec![Splice::new(Span::at(0), "one ")]);
            world.propose(vec![Change::Edit {
                buffer,
                base,
                splices,
            }]);
        }
        world.restart(checkpoint);
        world.join(80, 24, Takeover::Steal);
        world.connect(0);
        world.act(0, "key F2\ntype two ");
        world.tell_daemon(1, ClientMessage::Detach);
        world.run();
        let recovered = world.text_of("/t/+Recovered");
        if is_own {
            assert_eq!(world.text_of("/t/f").unwrap(), "one two END");
            assert_eq!(recovered, None);
        } else {
            assert!(recovered.unwrap().contains("one END"));
        }
    }
}

#[test]
fn an_interrupted_open_leaves_nothing_to_recover() {
    let mut world = World::new(120, 40);
    world.open("/t/f", "|");
    world.update(0, Event::Input(Input::command("New g")));
    world.cut(0);
    world.join(80, 24, Takeover::Steal);
    world.connect(0);
    assert_eq!(world.text_of("/t/+Errors"), None);
    assert_eq!(world.text_of("/t/+Recovered"), None);
}

#[test]
fn an_error_that_was_logged_offline_returns_to_its_window() {
    let mut world = World::new(120, 40);
    world.open("/t/f", "|");
    world.update(0, Event::Input(Input::command("<date")));
    world.cut(0);
    world.join(80, 24, Takeover::Steal);
    world.connect(0);
    let errors = world.text_of("/t/+Errors").unwrap();
    assert_eq!(errors.matches("disconnected before").count(), 1, "{errors}");
    assert_eq!(world.text_of("/t/+Recovered"), None);
    world.keys("x");
    assert_eq!(world.text_of("/t/f").unwrap(), "x");
}
