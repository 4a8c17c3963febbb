//! A remote UI, which gets hidden files and scrollback last.

use apex_replica::limits::GRACE_UI_MS;
use apex_replica::log::SharedRecord;
use apex_replica::model::entry::{TermLine, TermOp, TermRun};
use apex_replica::model::state::snapshot::Snapshot;
use apex_replica::protocol::feed::FeedRequest;
use apex_replica::protocol::{Welcome, wire};
use apex_replica::replica::feed::{Feed, NOT_ARRIVED};
use apex_replica::replica::terminals::append_term;

use super::*;
use crate::input::key::Code;

const REMOTE: usize = 1;

#[derive(Default)]
pub(super) struct Link {
    feed: Option<Feed>,
    /// Whether answers to probes are held back, which stops bulk data after one window.
    is_full: bool,
    answer: Option<FeedRequest>,
    sent_len: usize,
}

impl Link {
    pub(super) fn reset(&mut self) {
        self.feed = None;
        self.answer = None;
        self.sent_len = 0;
    }

    pub(super) fn request(&mut self, now: Millis, request: FeedRequest) {
        match request {
            FeedRequest::Received(_) => self.answer = Some(request),
            _ => self.feed.get_or_insert_default().request(now, request),
        }
    }

    pub(super) fn note(&mut self, message: &ServerMessage) {
        if self.feed.is_some() {
            self.sent_len += wire::encode_server(message).len();
        }
    }
}

fn feed_of(uis: &mut [Ui], to: ConnectionId) -> Option<&mut Feed> {
    uis.iter_mut()
        .find(|ui| ui.connection == to)?
        .link
        .feed
        .as_mut()
}

impl World {
    pub(super) fn send_entries(&mut self, to: ConnectionId, records: &[SharedRecord]) {
        let entries = match feed_of(&mut self.uis, to) {
            Some(feed) => feed.filter(self.authority.node().state(), records).unwrap(),
            None => records
                .iter()
                .map(|it| (it.shard, it.bytes.clone()))
                .collect(),
        };
        self.send(to, ServerMessage::Entries(entries));
    }

    pub(super) fn reduce(
        &mut self,
        to: ConnectionId,
        welcome: &mut Welcome,
        snapshot: Option<&mut Snapshot>,
    ) {
        if let Some((feed, snapshot)) = feed_of(&mut self.uis, to).zip(snapshot) {
            let omitted = feed.reduce(welcome, snapshot);
            self.send(to, omitted);
        }
    }

    /// Returns whether anything was sent.
    pub(super) fn advance_feed(&mut self, ui: usize) -> bool {
        let Ui {
            link,
            connection,
            is_told: true,
            ..
        } = &mut self.uis[ui]
        else {
            return false;
        };
        let Some(feed) = &mut link.feed else {
            return false;
        };
        if let Some(answer) = link.answer.take_if(|_| !link.is_full) {
            feed.request(self.now, answer);
        }
        let messages = feed.advance(self.now, self.authority.node()).into_iter();
        let mut out = messages.map(|it| Output::Send(*connection, it)).collect();
        self.authority
            .set_deferred(self.now, *connection, &feed.deferred(), &mut out);
        let has_sent = !out.is_empty();
        self.deliver(out);
        has_sent
    }

    /// Attaches a remote UI whose link is full.
    fn join_remote(&mut self) {
        self.join_remote_with(Opening::default());
    }

    fn join_remote_with(&mut self, mut opening: Opening) {
        opening.is_remote = true;
        let size = Size {
            width: 120,
            height: 24,
        };
        self.add_ui_with(opening, size, Takeover::Transfer);
        self.uis[REMOTE].link.is_full = true;
        self.run();
    }

    fn free_link(&mut self) {
        self.uis[REMOTE].link.is_full = false;
        self.pass(0);
    }

    fn run_remote(&mut self, line: &'static str) {
        self.input(REMOTE, Input::command(line));
    }

    fn press_remote(&mut self, text: &str) {
        for c in text.chars() {
            let input = match c {
                '\n' => key("Enter"),
                c => Key::new(Code::Char(c)).into(),
            };
            self.input(REMOTE, input);
        }
    }

    #[track_caller]
    fn check_remote(&self, text: &str) {
        self.find(REMOTE, text);
    }

    /// Checks the start of the long file in the daemon, and the whole of the remote replica.
    #[track_caller]
    fn check_long(&self, start: &str) {
        assert_eq!(
            self.text_of("/t/long").unwrap().strip_suffix(&filler()),
            Some(start)
        );
        let state = self.uis[REMOTE].app.ws.state();
        assert_eq!(state.hash(), self.authority.node().state().hash());
    }

    fn insert_in_long(&mut self, text: &str) {
        let state = self.authority.node().state();
        let buffer = state.buffer_named("/t/long").unwrap();
        let base = state.buffer(buffer).unwrap().version();
        let splices = vec![Splice::new(Span::at(0), text)];
        self.propose(vec![Change::Edit {
            buffer,
            base,
            splices,
        }]);
    }
}

fn filler() -> String {
    "a naïve line\r\n".repeat(20_000)
}

/// Returns a session that shows a short file and hides a long one. Both are unsaved.
fn session() -> World {
    let mut world = World::new(120, 24);
    world.open("/t/long", &format!("one\ntw|o\n{}", filler()));
    world.open("/t/short", "one|");
    world
}

fn alone(mut world: World) -> World {
    world.cut(0);
    world.pass(GRACE_UI_MS);
    world.join_remote();
    world
}

fn at_placeholder() -> World {
    let mut world = alone(session());
    world.run_remote("New /t/long");
    world.check_remote("This file is arriving");
    world
}

#[test]
fn a_hidden_file_arrives_last_with_the_edits_made_meanwhile() {
    let mut world = alone(session());
    world.act(REMOTE, "type !");
    assert_eq!(world.text_of("/t/short").unwrap(), "one!");
    assert!(world.uis[REMOTE].link.sent_len < 50_000);
    world.insert_in_long("zero\n");
    world.run_remote("Exit");
    assert!(
        world.status(REMOTE).contains("long"),
        "{}",
        world.status(REMOTE)
    );
    world.free_link();
    world.cut(REMOTE);
    world.act(REMOTE, "key Esc\nkey Ctrl-PageUp\ntype -");
    world.connect(REMOTE);
    world.check_long("zero\none\ntw-o\n");
}

#[test]
fn keys_and_a_save_wait_for_the_file_even_across_a_reconnection() {
    let mut world = at_placeholder();
    world.act(REMOTE, "b1 arriving\ntype é\nkey Ctrl-S");
    world.cut(REMOTE);
    world.check_remote("when the connection returns");
    world.connect(REMOTE);
    assert!(world.disk.is_empty());
    world.free_link();
    world.check_long("one\ntwéo\n");
    world.check_remote("twéo");
    assert!(world.disk.get("/t/long") == world.text_of("/t/long").as_ref());
}

#[test]
fn keys_for_a_file_that_has_not_arrived_never_land_in_another() {
    let mut world = at_placeholder();
    world.act(REMOTE, "type stray");
    let buffer = world
        .authority
        .node()
        .state()
        .buffer_named("/t/short")
        .unwrap();
    let address = String::new();
    let focus = world.uis[REMOTE].app.ws.focus;
    world.pass(1000);
    world.propose(vec![Change::Show { buffer, address }]);
    let ws = &mut world.uis[REMOTE].app.ws;
    assert_eq!(ws.focus, focus);
    let window = ws.state().windows_of(buffer).next().unwrap();
    ws.set_focus(ViewId::Body(window));
    world.event(REMOTE, Event::Due);
    assert_eq!(world.text_of("/t/short").unwrap(), "one");
    assert!(world.text_of("/t/+Recovered").unwrap().contains("stray"));
}

#[test]
fn the_user_can_leave_a_file_that_has_not_arrived() {
    let mut world = at_placeholder();
    world.act(REMOTE, "key Ctrl-PageDown\ntype !");
    assert_eq!(world.text_of("/t/short").unwrap(), "one!");
}

#[test]
fn vim_keys_wait_for_the_file_or_fail() {
    let mut world = at_placeholder();
    world.set("keys", "vim");
    world.press_remote(":2d\n");
    world.check_remote(NOT_ARRIVED);
    world.press_remote(":e short\n");
    world.check_remote("one");
    world.press_remote(":e long\nggdd");
    world.free_link();
    world.check_long("two\n");
}

#[test]
fn commands_wait_for_the_text_that_they_need() {
    for (line, start) in [
        ("Edit X/long/ 1d", "-two\n"),
        ("Edit \"long\" 1d", "-two\n"),
        ("New /t/long:1:2", "o-ne\ntwo\n"),
    ] {
        let mut world = alone(session());
        world.run_remote(line);
        world.free_link();
        world.run_remote("New /t/long");
        world.act(REMOTE, "type -");
        world.check_long(start);
    }
}

#[test]
fn a_script_selects_an_address_once_the_file_has_arrived() {
    let mut world = alone(session());
    let buffer = world
        .authority
        .node()
        .state()
        .buffer_named("/t/long")
        .unwrap();
    let address = "#1,#3".into();
    world.pass(1000);
    world.propose(vec![Change::Show { buffer, address }]);
    world.act(REMOTE, "type -");
    world.free_link();
    world.check_long("o-\ntwo\n");
}

#[test]
fn no_command_takes_a_placeholder_for_the_file() {
    for line in [
        "Put", "Put copy", "Del", "Delete", "Delcol", "Undo", "Dump", ">wc", "|sort", "Get",
    ] {
        let mut world = at_placeholder();
        world.run_remote(line);
        world.run_remote(line);
        assert!(
            world.disk.is_empty() && world.ran.is_empty() && world.piped.is_empty(),
            "{line}"
        );
        assert!(
            world.text_of("/t/long").unwrap().ends_with(&filler()),
            "{line}"
        );
    }
}

#[test]
fn undoing_a_change_to_several_files_includes_one_that_has_not_arrived() {
    let mut world = session();
    world.edit(0, "X/long|short/ 0i/x/");
    let mut world = alone(world);
    world.run_remote("Undo");
    world.free_link();
    assert_eq!(world.text_of("/t/short").unwrap(), "one");
    world.check_long("one\ntwo\n");
}

#[test]
fn another_ui_keeps_editing_the_file() {
    let mut world = session();
    world.join_remote();
    world.input(0, Input::command("New /t/long"));
    world.run_remote("New /t/long");
    world.act(0, "type 1\nwait 2000");
    world.act(REMOTE, "type 3\nwait 2000");
    world.act(0, "type 2");
    world.free_link();
    assert!(world.text_of("/t/long").unwrap().contains('3'));
    world.act(REMOTE, "key Backspace");
    world.check_long("one\ntw12o\n");
}

#[test]
fn a_snapshot_reuses_an_unchanged_file_and_includes_one_that_was_edited() {
    let mut world = at_placeholder();
    world.free_link();
    world.uis[REMOTE].link.is_full = true;
    world.cut(REMOTE);
    world.pass(GRACE_UI_MS);
    world.connect(REMOTE);
    assert!(world.uis[REMOTE].link.sent_len < 10_000);
    world.check_long("one\ntwo\n");
    world.cut(REMOTE);
    world.act(REMOTE, "type -\nkey Ctrl-PageDown");
    world.pass(GRACE_UI_MS);
    world.connect(REMOTE);
    world.check_long("one\ntw-o\n");
}

#[test]
fn a_spool_waits_for_its_file() {
    let mut world = session();
    world.cut(0);
    world.act(0, "key Ctrl-PageUp\ntype -");
    world.pass(GRACE_UI_MS);
    let mut opening = Opening::default();
    opening.inherit(&crate::spool::Recording::decode(&world.uis[0].spool));
    world.join_remote_with(opening);
    assert!(!world.uis[REMOTE].is_recovered);
    world.free_link();
    world.check_long("one\ntw-o\n");
    assert_eq!(world.text_of("/t/+Recovered"), None);
}

#[test]
fn offline_edits_wait_for_a_file_that_was_closed_and_opened_again() {
    let mut world = session();
    world.join_remote();
    world.free_link();
    world.run_remote("New /t/long");
    world.cut(REMOTE);
    world.act(REMOTE, "key Ctrl-Home\ntype -");
    world.pass(GRACE_UI_MS);
    world.input(0, Input::command("New /t/long"));
    world.input(0, Input::command("Delete"));
    assert_eq!(world.text_of("/t/long"), None);
    world.open("/t/long", &format!("one\nthree|\n{}", filler()));
    world.input(0, Input::command("New /t/short"));
    world.uis[REMOTE].link.is_full = true;
    world.connect(REMOTE);
    assert!(!world.uis[REMOTE].spool.is_empty());
    world.free_link();
    world.check_long("-one\nthree\n");
}

#[test]
fn a_long_load_does_not_delay_the_next_file() {
    let mut world = alone(World::new(120, 24));
    world
        .disk
        .insert("/t/long".into(), format!("top\n{}", filler()));
    world.disk.insert("/t/next".into(), "the next file".into());
    world.is_slow = true;
    world.run_remote("New /t/long");
    world.uis[REMOTE].link.sent_len = 0;
    world.read_on();
    world.is_slow = false;
    world.run_remote("New /t/next");
    world.check_remote("the next file");
    assert!(world.uis[REMOTE].link.sent_len < 50_000);
    world.act(REMOTE, "key Ctrl-PageUp\ntype at ");
    world.free_link();
    world.check_long("at top\n");
}

#[test]
fn a_hidden_terminal_sends_only_its_screen_until_it_is_shown() {
    let mut world = World::new(120, 24);
    let term = terminals::start(&mut world, "make");
    let node = world.uis[0].app.ws.node_mut();
    let window = new_window(node, term.text(), Placement::Active).unwrap();
    world.open("/t/long", &filler());
    let mut world = alone(world);
    world.free_link();
    world.uis[REMOTE].link.sent_len = 0;
    let mut line = TermLine::default();
    line.runs.push(TermRun {
        text: "output ".repeat(10),
        style: 0,
    });
    let output = vec![TermOp::Scrolled(vec![line; 100]); 50];
    for op in output.into_iter().chain([TermOp::Bell]) {
        append_term(world.authority.node_mut(), term, op).unwrap();
        world.pass(100);
    }
    world.pass(1000);
    assert_eq!(
        world.uis[REMOTE].app.ws.state().term(term).unwrap().bells,
        1
    );
    assert!(world.uis[REMOTE].link.sent_len < 25_000);
    crate::app::windows::show(&mut world.uis[REMOTE].app.ws, window);
    world.event(REMOTE, Event::Due);
    world.check_long("");
}
