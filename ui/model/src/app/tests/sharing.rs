//! Several sharing UIs: the lead and the leases follow the user who acts.

use apex_replica::ids::AttachmentId;
use apex_replica::limits::{IDLE_MS, TRANSFER_MS};
use apex_replica::replica::windows;

use super::*;

impl World {
    /// Returns a session with two files, whose first UI is in `/t/a` and second in `/t/b`.
    fn shared() -> Self {
        let mut world = Self::new(80, 24);
        world.disk.insert("/t/a".into(), "a\n".into());
        world.disk.insert("/t/b".into(), "b\n".into());
        world.command(0, "New /t/a");
        world.join(80, 24, Takeover::Transfer);
        world.command(1, "New /t/b");
        world.pass(IDLE_MS);
        world
    }

    fn command(&mut self, ui: usize, line: &str) {
        self.input(ui, Input::command(line.to_owned()));
    }

    fn ui_that_holds(&self, shard: Shard) -> Option<usize> {
        let holder = self.authority.node().log().lease(shard).unwrap().holder;
        (0..self.uis.len()).find(|ui| self.attachment(*ui) == holder)
    }

    fn attachment(&self, ui: usize) -> AttachmentId {
        self.uis[ui].app.ws.node().attachment()
    }

    fn shard_named(&self, name: &str) -> Shard {
        Shard::Buffer(self.authority.node().state().buffer_named(name).unwrap())
    }

    fn holder_of(&self, name: &str) -> Option<usize> {
        self.ui_that_holds(self.shard_named(name))
    }

    pub(super) fn focused_name(&self, ui: usize) -> &str {
        let ws = &self.uis[ui].app.ws;
        ws.text(ws.focus.unwrap()).unwrap().1.name()
    }

    /// Proposes an insertion at the start of each file as one change, as a script does.
    fn insert_as_script(&mut self, names: &[&str], text: &str) {
        let connection = ConnectionId::new(99);
        let mut hello = ui_hello(
            SessionName::Label("main".into()),
            "apex write".into(),
            Takeover::Watch,
        );
        hello.kind = apex_replica::model::entry::AttachmentKind::Tool;
        self.receive(connection, ClientMessage::Hello(hello));
        let author = self.authority.attachment_of(connection).unwrap();
        let state = self.authority.node().state();
        let edit = |name: &&str| {
            let buffer = state.buffer_named(name).unwrap();
            Change::Edit {
                buffer,
                base: state.buffer(buffer).unwrap().version(),
                splices: vec![Splice::new(Span::at(0), text)],
            }
        };
        let proposal = apex_replica::model::proposal::Proposal {
            author,
            id: apex_replica::ids::ProposalId::new(
                author.raw() << apex_replica::limits::COUNTER_BITS | 1,
            ),
            atomicity: apex_replica::model::proposal::Atomicity::All,
            changes: names.iter().map(edit).collect(),
        };
        self.receive(connection, ClientMessage::Propose(proposal));
        self.run();
    }
}

#[test]
fn attaching_leaves_the_other_ui_its_file_and_its_commands() {
    let mut world = World::shared();
    assert_eq!(world.holder_of("/t/a"), Some(0));
    assert_eq!(world.focused_name(0), "/t/a");
    assert!(!world.status(0).contains("F2"), "{}", world.status(0));
    for (ui, text) in [(0, "1"), (1, "2"), (0, "3"), (1, "4")] {
        world.act(ui, &format!("type {text}\nkey Ctrl-S"));
    }
    assert_eq!(world.disk["/t/a"], "13a\n");
    assert_eq!(world.disk["/t/b"], "24b\n");
    world.act(0, "key Ctrl-Z");
    assert_eq!(world.text_of("/t/a").unwrap(), "1a\n");
    world.check_hashes();
}

#[test]
fn the_logged_focus_follows_the_ui_that_acted_last() {
    let mut world = World::shared();
    for ui in [0, 1, 0] {
        world.act(ui, "key Right");
        world.pass(IDLE_MS);
        assert_eq!(world.ui_that_holds(Shard::Layout), Some(ui));
        let focus = windows::focus_view(world.authority.node());
        assert_eq!(focus, world.uis[ui].app.ws.focus);
    }
    assert_eq!(world.focused_name(1), "/t/b");
}

#[test]
fn a_lease_moves_to_the_typist_once_its_holder_is_idle() {
    let mut world = World::shared();
    world.command(1, "New /t/a");
    world.act(1, "key End");
    world.pass(IDLE_MS);
    assert_eq!(world.holder_of("/t/a"), Some(1));
    let epoch = |world: &World| {
        world
            .authority
            .node()
            .log()
            .epoch(world.shard_named("/t/a"))
    };
    let before = epoch(&world);
    for _ in 0..20 {
        world.act(1, "type y\nwait 100");
        world.act(0, "type x\nwait 100");
    }
    assert_eq!(epoch(&world), before);
    world.pass(IDLE_MS);
    assert_eq!(world.holder_of("/t/a"), Some(0));
    let text = world.text_of("/t/a").unwrap();
    assert_eq!(text, format!("{}a{}\n", "x".repeat(20), "y".repeat(20)));
    world.check_hashes();
}

#[test]
fn a_command_does_not_wait_for_the_holder_to_be_idle() {
    let mut world = World::shared();
    world.command(1, "New /t/a");
    world.act(0, "type x");
    world.act(1, "key Ctrl-S");
    assert_eq!(world.disk["/t/a"], "xa\n");
    world.act(0, "type y\nkey Ctrl-S");
    assert_eq!(world.disk["/t/a"], "xya\n");
}

#[test]
fn replacing_works_while_another_ui_holds_the_file() {
    let mut world = World::shared();
    world.command(1, "New /t/a");
    world.act(0, "type a a \nkey Ctrl-S");
    world.act(1, "key Ctrl-R\ntype a\\nb\\nyna");
    assert_eq!(world.holder_of("/t/a"), Some(0));
    assert_eq!(world.text_of("/t/a").unwrap(), "b a b\n");
    world.act(1, "key Ctrl-Z");
    assert_eq!(world.text_of("/t/a").unwrap(), "a a a\n");
}

#[test]
fn simultaneous_commands_all_run() {
    let mut world = World::shared();
    world.join(80, 24, Takeover::Transfer);
    world.join(80, 24, Takeover::Transfer);
    for ui in 0..4 {
        let command = Input::command(format!("New /t/new{ui}"));
        world.update(ui, Event::Input(command));
        world.update(ui, Event::Input(Input::typed('x')));
        world.update(ui, Event::Input(key("Ctrl-S")));
    }
    world.run();
    for ui in 0..4 {
        assert_eq!(world.focused_name(ui), format!("/t/new{ui}"));
        assert_eq!(world.disk[&format!("/t/new{ui}")], "x");
    }
    world.check_hashes();
}

#[test]
fn a_key_that_changes_the_layout_waits_for_the_lead() {
    let mut world = World::shared();
    world.act(1, "key Right");
    let before = world.uis[0].app.ws.focus;
    world.act(0, "key F1");
    assert_ne!(world.uis[0].app.ws.focus, before);
    world.act(1, "key Ctrl-S");
    world.act(0, "key F1");
    assert_eq!(world.uis[0].app.ws.focus, before);
}

#[test]
fn a_window_that_another_ui_is_in_can_be_closed() {
    let mut world = World::shared();
    world.act(0, "key F4");
    world.command(1, "New /t/a");
    world.command(1, "Del");
    assert_eq!(world.text_of("/t/a"), None);
    world.check_hashes();
}

#[test]
fn a_half_typed_name_survives_the_other_uis_work() {
    let mut world = World::shared();
    world.use_acme_preset();
    world.command(1, "New /t/a");
    world.act(0, "key F4\nkey Home\nkey Right\nkey Right\ntype /half");
    world.act(1, "type x\nkey Ctrl-S");
    world.pass(IDLE_MS);
    assert_eq!(world.disk["/t/a"], "xa\n");
    assert_eq!(world.text_of("/t/a").unwrap(), "xa\n");
}

#[test]
fn the_remaining_ui_inherits_everything() {
    let mut world = World::shared();
    world.command(1, "Exit");
    assert!(world.uis[1].left.is_some());
    for shard in [Shard::Layout, world.shard_named("/t/b")] {
        assert_eq!(world.ui_that_holds(shard), Some(0));
    }
}

#[test]
fn a_frozen_ui_delays_another_only_until_the_deadline_and_loses_no_text() {
    let mut world = World::shared();
    world.command(0, "New /t/b");
    world.act(1, "key Ctrl-S");
    world.uis[1].is_frozen = true;
    world.act(1, "key End\ntype  late");
    world.act(0, "type x\nkey Ctrl-S");
    world.pass(TRANSFER_MS);
    assert_eq!(world.disk["/t/b"], "xb\n");
    world.uis[1].is_frozen = false;
    world.run();
    assert_eq!(world.text_of("/t/b").unwrap(), "xb late\n");
    world.check_hashes();
}

#[test]
fn a_script_gets_past_the_only_ui_while_it_is_frozen() {
    let mut world = World::new(80, 24);
    world.open("/t/f", "f|");
    world.uis[0].is_frozen = true;
    world.act(0, "type g");
    world.insert_as_script(&["/t/f"], "e");
    world.pass(TRANSFER_MS);
    assert_eq!(world.text_of("/t/f").unwrap(), "ef");
    world.uis[0].is_frozen = false;
    world.act(0, "type h\nkey Ctrl-S");
    assert_eq!(world.disk["/t/f"], "efgh");
    world.check_hashes();
}

#[test]
fn a_silent_ui_keeps_its_leases_while_only_the_daemon_waits() {
    let mut world = World::new(80, 24);
    world.open("/t/f", "f|");
    world.uis[0].is_frozen = true;
    let (name, text) = ("/t/+Errors".into(), "output\n".into());
    world.propose(vec![Change::Append { name, text }]);
    world.pass(10 * TRANSFER_MS);
    assert_eq!(world.ui_that_holds(Shard::Layout), Some(0));
}

#[test]
fn an_atomic_change_to_the_files_of_two_uis_is_applied() {
    let mut world = World::shared();
    world.insert_as_script(&["/t/a", "/t/b"], "+");
    assert_eq!(world.text_of("/t/a").unwrap(), "+a\n");
    assert_eq!(world.text_of("/t/b").unwrap(), "+b\n");
    world.check_hashes();
}

#[test]
fn a_watcher_inherits_nothing_until_it_takes_over() {
    let mut world = World::new(80, 24);
    world.open("/t/f", "|");
    let size = world.uis[0].app.ws.geometry.size;
    world.add_ui(size, Takeover::Watch);
    world.run();
    world.act(1, "type x");
    world.pass(2 * IDLE_MS);
    assert_eq!(world.holder_of("/t/f"), Some(0));
    world.act(1, "key F2");
    world.act(0, "type a\nkey Ctrl-S");
    world.act(1, "key End\ntype b\nkey Ctrl-S");
    assert_eq!(world.disk["/t/f"], "ab");
}
