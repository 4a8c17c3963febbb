//! Consoles. The test plays the tool host.

use apex_replica::limits::GRACE_UI_MS;
use apex_replica::model::console;
use apex_replica::model::panel::{Dock, Docking, Side};
use apex_replica::model::records::CONSOLE_CLOSED;

use super::*;

const FIELD: &str = "+chat.input";

struct Chat {
    rig: Rig,
    /// The id and the text of each message.
    received: Vec<(String, String)>,
}

impl Chat {
    fn new(keys: &str) -> Self {
        let mut rig = Rig::new("|");
        rig.world.set("keys", keys);
        let top = rig.world.authority.node().buffer_of(ViewId::Top).unwrap();
        let mut docking = Docking::new(FIELD, Dock::new("t", Side::Right));
        docking.takes_focus = true;
        rig.propose(Change::OpenConsole(top, docking.into()));
        rig.world.run();
        rig.propose(Change::Append {
            name: "+chat".into(),
            text: "hello\n".into(),
        });
        rig.world.pass(1000);
        Self {
            rig,
            received: Vec::new(),
        }
    }

    /// Takes the new messages and proposes their removal. Returns all so far.
    fn serve(&mut self) -> String {
        let state = self.rig.world.authority.node().state().clone();
        let buffer = state.buffer_named(FIELD).unwrap();
        let field = state.buffer(buffer).unwrap();
        for message in console::messages(field.text()) {
            if self.received.iter().all(|it| it.0 != message.id) {
                self.received
                    .push((message.id, field.text().slice(message.text)));
            }
        }
        if let Some(last) = console::messages(field.text()).last() {
            let splices = vec![Splice::new(Span::new(0, last.end), "")];
            self.rig.propose(Change::Edit {
                buffer,
                base: field.version(),
                splices,
            });
        }
        Vec::from_iter(self.received.iter().map(|it| it.1.trim_matches('\n'))).join(",")
    }

    fn is_visible(&self) -> bool {
        self.rig.world.uis[0].app.grid().to_text().contains("hello")
    }
}

#[test]
fn keys_mean_the_same_whether_or_not_the_tool_takes_the_messages() {
    for (preset, keys, expected) in [
        ("standard", "a Enter Enter b Enter", "a,b"),
        (
            "standard",
            "a b Left Enter Backspace Backspace Ctrl-U c Enter",
            "ab,c",
        ),
        (
            "standard",
            "a Enter x Alt-A b Shift-Enter c Alt-Enter d Enter",
            "a,b\nc\nd",
        ),
        ("standard", "a Enter b Enter Up Up c Enter", "a,b,ac"),
        ("vim", "i a Enter b Esc Enter i c Enter", "a,b,c"),
        (
            "vim",
            "i a Esc Enter o b Enter Esc Shift-A c Enter",
            "a,b,c",
        ),
        ("vim", "i a Enter x Esc c c b Enter", "a,b"),
    ] {
        for is_running in [true, false] {
            let mut chat = Chat::new(preset);
            for key in keys.split(' ') {
                assert_eq!(chat.rig.keys(key), "|");
                if is_running {
                    chat.serve();
                    chat.rig.world.run();
                }
            }
            assert_eq!(chat.serve(), expected, "{keys} {is_running}");
        }
    }
}

#[test]
fn equal_messages_arrive_once_and_in_order_wherever_the_link_is_cut() {
    for (hops, away_ms) in (0..5).flat_map(|it| [(it, 0), (it, GRACE_UI_MS + 1000)]) {
        let mut chat = Chat::new("standard");
        chat.rig.keys("a");
        chat.rig.world.update(0, Event::Input(key("Enter")));
        for hop in 0..hops {
            let world = &mut chat.rig.world;
            if hop % 2 == 0 {
                world
                    .sent(0)
                    .into_iter()
                    .for_each(|it| world.tell_daemon(0, it));
                chat.serve();
            } else {
                while let Some(message) = world.uis[0].from_daemon.pop_front() {
                    world.update(0, Event::Message(message));
                }
            }
        }
        chat.rig.world.cut(0);
        chat.rig.keys("a Enter b Enter c");
        chat.rig.world.pass(away_ms);
        chat.serve();
        chat.rig.world.connect(0);
        chat.rig.world.pass(1000);
        assert_eq!(chat.rig.keys("d Enter"), "|");
        let recovered = chat.rig.world.text_of("+Recovered");
        assert_eq!(chat.serve(), "a,a,b,cd", "{hops} {away_ms} {recovered:?}");
    }
}

#[test]
fn no_key_changes_the_transcript_and_no_paste_or_undo_sends() {
    let mut chat = Chat::new("standard");
    chat.rig.keys("a Enter");
    chat.serve();
    chat.rig.world.run();
    chat.rig.keys("Ctrl-Z Ctrl-Z Ctrl-U");
    chat.rig.world.act(0, "paste b\u{a0}⏎1.1\u{a0}\\n\nb1 llo");
    chat.rig.keys("Ctrl-U Ctrl-Z Backspace Delete Enter c");
    assert_eq!(chat.serve(), "a");
    assert_eq!(chat.rig.world.text_of("+chat").unwrap(), "hello\n");
    assert_eq!(chat.rig.world.text_of(FIELD).unwrap(), "b ⏎1.1\u{a0}\nc");
}

#[test]
fn a_closed_console_stays_while_it_has_the_keyboard_or_text() {
    let mut chat = Chat::new("standard");
    let field = chat.rig.world.uis[0]
        .app
        .ws
        .state()
        .buffer_named(FIELD)
        .unwrap();
    chat.rig.set(CONSOLE_CLOSED.at(field).set("1"));
    assert_eq!(chat.rig.keys("ж Esc b"), "b|");
    assert!(chat.is_visible());
    chat.rig.world.act(0, "b1 ж");
    chat.rig.keys("Delete Esc");
    assert!(!chat.is_visible());
}

#[test]
fn del_warns_of_unsent_text_and_then_deletes_both_windows() {
    let mut chat = Chat::new("standard");
    chat.rig.keys("a Alt-D");
    assert_eq!(chat.rig.world.text_of(FIELD).unwrap(), "a");
    chat.rig.world.choose(1);
    assert_eq!(
        ["+chat", FIELD].map(|it| chat.rig.world.text_of(it)),
        [None, None]
    );
}
