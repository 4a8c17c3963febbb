//! Other UIs' cursors and names, `Follow`, and the UI of a viewer.

use apex_replica::ids::AttachmentId;
use apex_replica::protocol::payload;
use apex_replica::protocol::presence::PresenceRequest;
use apex_replica::replica::presence::{Roster, UPDATE_MS};
use apex_replica::replica::viewer::{READ_ONLY, Redactor};

use super::*;

/// A session whose first UI types, with the daemon's side of presence.
struct Room {
    world: World,
    roster: Roster,
    subscriptions: BTreeMap<AttachmentId, (ConnectionId, RequestId)>,
    /// How many positions the UIs have reported.
    report_count: usize,
    view: ViewId,
}

impl Room {
    /// The other UIs only watch, so that no lease moves.
    fn new(source: &str, other_count: usize) -> Self {
        let mut world = World::new(90, 12);
        let view = ViewId::Body(world.open("/t/f", source));
        for _ in 0..other_count {
            world.join(90, 12, Takeover::Watch);
        }
        let mut room = Self {
            world,
            roster: Roster::default(),
            subscriptions: BTreeMap::new(),
            report_count: 0,
            view,
        };
        room.exchange();
        room
    }

    fn act(&mut self, ui: usize, script: &str) {
        self.world.act(ui, script);
        self.exchange();
    }

    fn run(&mut self, ui: usize, command: &str) {
        self.world.input(ui, Input::command(command.to_owned()));
        self.exchange();
    }

    /// Serves presence until all is quiet.
    fn exchange(&mut self) {
        loop {
            let (world, mut sent) = (&mut self.world, Vec::new());
            let (node, roster) = (world.authority.node(), &mut self.roster);
            for ui in &mut world.uis {
                let id = ui.app.ws.node().attachment();
                for (request, message) in ui.requests.drain(..) {
                    match message {
                        Request::Presence(PresenceRequest::Join(_)) => {
                            roster.join(id, &node.state().meta().attachments[&id].name);
                            self.subscriptions.insert(id, (ui.connection, request));
                        }
                        Request::Presence(PresenceRequest::Move(position)) => {
                            roster.report(node, id, position);
                            self.report_count += 1;
                        }
                        _ => {}
                    }
                }
            }
            roster.advance(node);
            world.now = world.now.after(UPDATE_MS);
            for (id, all) in roster.take_updates(world.now, node.state(), |_| true) {
                let ((to, request), answer) = (self.subscriptions[&id], payload::encode(&all));
                sent.push((to, ServerMessage::Reply { request, answer }));
            }
            if sent.is_empty() {
                return;
            }
            for (to, message) in sent {
                world.send(to, message);
            }
            world.run();
            (0..world.uis.len()).for_each(|ui| world.check_frame(ui));
        }
    }

    /// Returns the text that has a modifier of another UI's, with a space between the runs.
    fn marked(&self, ui: usize, modifier: &str) -> String {
        let grid = self.world.uis[ui].app.grid();
        let cells = (0..grid.size.height).flat_map(|y| grid.row(y));
        let shown = cells.map(|cell| {
            let names = grid.looks.names(cell.role.look);
            match grid.content(*cell) {
                _ if !names.iter().any(|name| name.ends_with(modifier)) => ' ',
                view::grid::Content::Char(' ') => '_',
                view::grid::Content::Char(c) => c,
                _ => '?',
            }
        });
        Vec::from_iter(shown.collect::<String>().split_whitespace()).join(" ")
    }

    fn screen(&self, ui: usize) -> String {
        self.world.uis[ui].app.grid().to_text()
    }

    fn is_following(&self, ui: usize) -> bool {
        self.world.status(ui).contains("[following ")
    }
}

#[test]
fn a_cursor_and_a_selection_appear_with_a_name_after_the_text() {
    let mut room = Room::new("one |two\nthree\n", 1);
    assert_eq!(room.marked(1, "reverse"), "t ui1");
    assert!(room.screen(1).contains("one two  ui1\n"));
    assert_eq!(room.world.status(0), "[also here: ui2 in f]");
    room.act(0, "key Shift-Right\nkey Shift-Right");
    assert_eq!(room.marked(1, "underline"), "tw");
    room.run(0, "Edit ,x/e/");
    assert_eq!(room.marked(1, "underline"), "e ee");
}

#[test]
fn a_name_never_covers_text() {
    let line = "x".repeat(83);
    let room = Room::new(&format!("|{line}\nnext\n"), 1);
    assert!(room.screen(1).contains(&line), "{}", room.screen(1));
}

#[test]
fn typing_moves_all_cursors_without_a_report() {
    let mut room = Room::new("|a b\n", 1);
    room.act(1, "key Right\nkey Right");
    let count = room.report_count;
    room.act(0, "type xyz");
    assert_eq!(room.report_count, count);
    assert_eq!(room.marked(0, "reverse"), "b ui2");
    assert_eq!(room.marked(1, "reverse"), "a ui1");
}

#[test]
fn a_position_is_moved_through_edits_that_its_sender_had_not_seen() {
    let mut room = Room::new("|a b\n", 1);
    room.world.update(0, Event::Input(Input::typed('x')));
    for _ in 0..2 {
        room.world.update(1, Event::Input(key("Right")));
    }
    room.exchange();
    assert_eq!(room.marked(0, "reverse"), "b ui2");
}

#[test]
fn positions_stay_right_while_a_ui_types_ahead_of_the_log() {
    let mut room = Room::new("a |b c\n", 0);
    room.world.join(90, 12, Takeover::Transfer);
    room.act(1, "key Home");
    room.act(0, "wait 2000\nkey End\nkey Left");
    room.world.uis[0].is_frozen = true;
    room.act(1, "type xyz");
    assert_eq!(room.world.text_of("/t/f").unwrap(), "a b c\n");
    assert_eq!(room.world.shown(1, room.view), "xyz|a b c\n");
    assert_eq!(room.marked(1, "reverse"), "c ui1");
    assert_eq!(room.marked(0, "reverse"), "a ui2");
    room.world.uis[0].is_frozen = false;
    room.world.run();
    room.exchange();
    assert_eq!(room.world.shown(0, room.view), "xyza b |c\n");
    assert_eq!(room.marked(0, "reverse"), "a ui2");
    assert_eq!(room.marked(1, "reverse"), "c ui1");
}

#[test]
fn a_ui_that_is_alone_reports_nothing() {
    let mut room = Room::new("|a b\n", 0);
    room.act(0, "key Right\ntype x");
    assert_eq!((room.report_count, room.world.status(0).as_str()), (0, ""));
    room.run(0, "Follow");
    assert_eq!(
        room.world.status(0),
        "nobody else is connected to this session"
    );
}

#[test]
fn follow_tracks_a_ui_across_files_and_scrolling_until_the_user_moves() {
    let lines: String = (1..=60).map(|number| format!("line {number}\n")).collect();
    for (script, goes_on) in [
        ("key Left", false),
        ("key Esc", false),
        ("wheel -3 line", false),
        ("b1 line", false),
        ("key Ctrl-C", true),
    ] {
        let mut room = Room::new(&format!("|{lines}"), 1);
        room.act(1, "key Down");
        room.run(1, "Follow");
        let other = room.world.open("/t/g", "other|");
        room.exchange();
        assert_eq!(room.world.uis[1].app.ws.focus, Some(ViewId::Body(other)));
        assert_eq!(room.marked(0, "reverse"), "");
        room.run(0, "Delete");
        room.act(0, "wheel 30 line 1");
        assert!(room.screen(1).contains("line 33"), "{}", room.screen(1));
        room.act(0, "key Ctrl-End");
        assert!(room.screen(1).contains("line 60") && room.is_following(1));
        room.act(1, script);
        room.act(0, "key Ctrl-Home");
        assert_eq!(room.is_following(1), goes_on, "{script}");
        assert_eq!(room.screen(1).contains("line 2\n"), goes_on, "{script}");
    }
}

#[test]
fn follow_completes_names_and_offers_a_list() {
    let mut room = Room::new("one |two\n", 2);
    assert_eq!(room.world.status(0), "[also here: ui2, ui3 in f]");
    room.act(1, "key F8\ntype Follow u\nkey Tab\nkey Tab");
    let screen = room.screen(1);
    assert_eq!(screen.lines().last(), Some(" Follow ui   ui1 ui3"));
    room.act(1, "key Esc");
    room.run(1, "Follow bob");
    assert!(
        room.world
            .status(1)
            .starts_with("nobody here is named bob; the others are ui1, ui3")
    );
    room.run(1, "Follow");
    room.act(1, "type ui3\nkey Enter");
    assert!(room.world.status(1).contains("[following ui3]"));
}

#[test]
fn following_a_follower_leads_to_its_leader_and_a_circle_stands_still() {
    let mut room = Room::new("|one two\n", 2);
    room.run(1, "Follow ui1");
    room.run(2, "Follow ui2");
    room.act(0, "key End");
    assert_eq!(room.world.shown(2, room.view), "one two|\n");
    room.run(0, "Follow ui3");
    assert!((0..3).all(|ui| room.is_following(ui)));
}

#[test]
fn a_cursor_disappears_when_its_ui_leaves_or_this_one_is_offline() {
    let mut room = Room::new("one |two\n", 2);
    room.run(1, "Follow ui3");
    room.roster
        .leave(room.world.uis[2].app.ws.node().attachment());
    room.exchange();
    assert_eq!(room.world.status(1), "ui3 has left");
    assert_eq!(room.marked(1, "reverse"), "t ui1");
    room.world.update(1, Event::Lost("closed".into()));
    assert_eq!(room.marked(1, "reverse"), "");
}

/// Returns a session whose second UI has been welcomed as a viewer, and is not served any further.
pub(super) fn viewed(source: &str) -> (World, ViewId) {
    let mut world = World::new(90, 12);
    let hidden = world.open("/t/hidden", "secret");
    world.input(0, Input::command("Private"));
    let view = ViewId::Body(world.open("/t/f", source));
    // The authority's welcome is discarded.
    world.enter(90, 12, Takeover::Watch);
    let (connection, mut out) = (world.uis[1].connection, Vec::new());
    world.authority.disconnect(world.now, connection, &mut out);
    world.uis[1].from_daemon.clear();
    let (id, state) = (
        AttachmentId::of_viewer(connection),
        world.authority.node().state(),
    );
    let (welcome, snapshot) = Redactor::default().welcome(state, id);
    world.send(connection, ServerMessage::Welcome(welcome));
    snapshot.for_each(|piece| world.send(connection, ServerMessage::Snapshot(piece)));
    world.run();
    assert_eq!(
        world.shown(1, ViewId::Body(hidden)),
        "|This window is private.\n"
    );
    (world, view)
}

#[test]
fn a_viewer_moves_searches_copies_and_switches_windows() {
    let (mut world, view) = viewed("|one two\nthree\n");
    assert_eq!(world.status(1), "[read-only]");
    world.act(1, "key Ctrl-F\ntype thr\nkey Esc\nkey Ctrl-C");
    assert_eq!(world.shown(1, view), "one two\n«thr»ee\n");
    assert_eq!(world.uis[1].copied, "thr");
    world.input(1, Input::command(":1"));
    assert_eq!(world.shown(1, view), "|one two\nthree\n");
    world.input(1, Input::command("Windows"));
    world.act(1, "type Private\nkey Enter");
    assert!(
        world.uis[1]
            .app
            .grid()
            .to_text()
            .contains("This window is private.")
    );
    world.input(1, Input::command("Exit"));
    assert_eq!(
        world.uis[1].left.as_deref(),
        Some("stopped viewing session main")
    );
}

#[test]
fn a_viewer_is_told_why_it_cannot_change_anything() {
    let (mut world, view) = viewed("|one\n");
    let keys = ["Backspace", "Enter", "F2", "Ctrl-S", "Ctrl-Z", "Ctrl-P"].map(key);
    let commands = ["Del", "New a", "Term", "date", "Edit ,d", "Theme dark"].map(Input::command);
    for input in keys.into_iter().chain(commands) {
        world.update(1, Event::Input(input.clone()));
        assert_eq!(
            world.status(1),
            format!("{READ_ONLY} [read-only]"),
            "{input:?}"
        );
        assert_eq!(world.sent(1), [], "{input:?}");
    }
    assert_eq!(world.shown(1, view), "|one\n");
}
