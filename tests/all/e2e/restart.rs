//! The daemon is killed under a user who types, again and again: nothing is lost, nothing is twice.

use apex_core::ids::{BufferId, Shard, ViewId};
use apex_core::model::entry::AttachmentKind;
use apex_core::protocol::request::{FileRequest, Inspection};
use apex_core::protocol::{Answer, Takeover};
use apex_core::replica::buffers;
use apex_core::replica::judge;
use apex_core::text::Span;
use apex_core::text::edit::Splice;
use apex_tests::harness::home::{Patience, text};
use apex_tests::harness::{Home, Peer, of_run};

/// How often the daemon is killed; in a long run (`APEX_LONG`) as often as the second number says.
const KILL_COUNTS: (usize, usize) = (12, 1000);
/// Characters that are typed between two kills.
const TYPED_COUNT: usize = 20;

/// Opens a file, shows it, and returns where the user types.
pub(crate) fn open(ui: &mut Peer, path: &str) -> (BufferId, ViewId) {
    let answer = ui.ask(FileRequest::Open {
        directory: "/".into(),
        path: path.into(),
    });
    let Ok(Answer::Opened { buffer, .. }) = answer else {
        panic!("{answer:?}");
    };
    ui.wait(|ui| (ui.leader(Shard::Buffer(buffer)) == Some(ui.attachment())).then_some(()));
    let node = ui.client().node_mut().unwrap();
    let window = judge::show(node, buffer, "").unwrap().window.unwrap();
    ui.flush();
    (buffer, ViewId::Body(window))
}

/// What a user types at the end of a text, at whose start the tool `sink` answers with full stops.
struct Typist {
    view: ViewId,
    buffer: BufferId,
    typed: String,
}

impl Typist {
    fn key(&mut self, ui: &mut Peer) {
        let letter = u8::try_from(self.typed.len() % 26).unwrap();
        let c = char::from(b'a' + letter);
        self.typed.push(c);
        let node = ui.client().node_mut().unwrap();
        let len = node.state().buffer(self.buffer).unwrap().text().len();
        let group = node.new_group();
        let splice = Splice::new(Span::at(len), c.to_string().as_str());
        let end = Span::at(len + 1);
        buffers::replace(node, self.view, splice, end, group).unwrap();
        ui.flush();
    }

    /// Returns how often the tool answered, and what stands behind that.
    fn found(&self, peer: &Peer) -> (usize, String) {
        let text = peer.state().buffer(self.buffer).unwrap().text().to_string();
        let typed = text.trim_start_matches('.');
        (text.len() - typed.len(), typed.to_owned())
    }

    /// Types until the tool has answered: what was typed before it came, it does not hear of.
    #[track_caller]
    fn wait_answered(&mut self, home: &Home, ui: &mut Peer) {
        let (before, patience) = (self.found(ui).0, Patience::new());
        while self.found(ui).0 == before {
            self.key(ui);
            // The answer comes behind all that was said until then.
            ui.ask(Inspection::Summary).unwrap();
            patience.check(|| format!("sink does not answer: {:#?}", home.tool("sink")));
        }
    }
}

#[test]
fn a_daemon_that_is_killed_again_and_again_loses_nothing_and_doubles_nothing() {
    let home = Home::new();
    let mut daemon = home.daemon();
    let path = home.file("a.txt", b"");
    home.add_tidy();
    home.add_tool("sink");
    let mut ui = Peer::join(&home, AttachmentKind::Ui, Takeover::Transfer);
    let (buffer, view) = open(&mut ui, text(&path));
    home.ok(&["set", "tool.sink.buffer", text(&path)]);
    home.ok(&["set", "tool.sink.propose", "1"]);
    let mut typist = Typist {
        view,
        buffer,
        typed: String::new(),
    };
    for round in 0..of_run(KILL_COUNTS) {
        // In the other rounds it dies while they begin.
        if round % 2 == 0 {
            typist.wait_answered(&home, &mut ui);
        }
        for _ in 0..TYPED_COUNT {
            typist.key(&mut ui);
        }
        // It dies with more and more of these written, and hears of the last ones at most.
        let left_count = TYPED_COUNT - round % (TYPED_COUNT + 1);
        ui.wait(|ui| (ui.unkept_count() <= left_count).then_some(()));
        drop(daemon);
        daemon = home.daemon();
        ui.rejoin(&home);
    }
    ui.wait(|ui| (ui.unkept_count() == 0).then_some(()));
    home.ok(&["set", "tool.sink.propose", "0"]);
    let mut other = Peer::follow(&home);
    let shard = Shard::Buffer(buffer);
    let patience = Patience::new();
    // What the tool has asked for may still be on its way.
    while ui.state().shard_hash(shard) != other.state().shard_hash(shard) {
        for peer in [&mut ui, &mut other] {
            peer.ask(Inspection::Summary).unwrap();
        }
        patience.check(|| "the screen has another text than the daemon".into());
    }
    let (answer_count, found) = typist.found(&other);
    assert_eq!(found, typist.typed);
    assert!(answer_count <= found.len(), "{answer_count} answers");
    let recovered = other
        .state()
        .buffer_named(&format!("{}/+Recovered", text(&home.files())));
    assert_eq!(recovered, None, "all of it is in its place");
    drop(daemon);
}

#[test]
fn a_daemon_that_takes_the_place_of_another_one_has_its_sessions_and_their_screens() {
    let home = Home::new();
    let mut old = home.daemon();
    let path = home.file("a.txt", b"");
    let mut ui = Peer::join(&home, AttachmentKind::Ui, Takeover::Transfer);
    let (buffer, view) = open(&mut ui, text(&path));
    let shard = Shard::Buffer(buffer);
    let mut typed = String::new();
    for word in ["one ", "two "] {
        let node = ui.client().node_mut().unwrap();
        let group = node.new_group();
        buffers::type_text(node, view, word, group).unwrap();
        ui.flush();
        typed.push_str(word);
        ui.wait(|ui| (ui.unkept_count() == 0).then_some(()));
        let before = ui.state().shard_hash(shard);
        let new = home.daemon_of(|command| {
            command.arg("--replace");
        });
        assert!(old.wait(), "it ends well");
        old = new;
        ui.rejoin(&home);
        let other = Peer::follow(&home);
        assert_eq!(other.state().shard_hash(shard), before);
        assert_eq!(
            other.state().buffer(buffer).unwrap().text().to_string(),
            typed
        );
    }
}
