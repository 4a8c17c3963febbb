//! Dialogs, completion and popups, with the test playing a tool that answers late.

mod colours;
mod hover;
mod lists;

use apex_replica::protocol::channel::{ToTool, ToUi};
use apex_replica::protocol::overlay::{
    self, Completion, CompletionRequest, Item, Location, Resolution, Update,
};
use apex_replica::protocol::request::{Request, ToolRequest};

use super::*;
use crate::app::tools::channel::Received;

/// A UI on one file. The tool borrows the UI's own attachment and name.
struct Rig {
    world: World,
    window: WindowId,
}

impl Rig {
    fn new(source: &str) -> Self {
        Self::with_width(80, source)
    }

    fn with_width(width: u16, source: &str) -> Self {
        let mut world = World::new(width, 24);
        let window = world.open("/t/a.txt", source);
        let mut rig = Self { world, window };
        rig.world
            .describe("ui1", |card| card.keys = vec![("Ctrl-P", "Files")]);
        rig.set("tool.ui1.overlay-commands", "Files");
        rig.set("tool.ui1.provides-completions", "on");
        rig
    }

    fn set(&mut self, key: &str, value: &str) {
        let (world, mut out) = (&mut self.world, Vec::new());
        let op = MetaOp::Setting {
            key: key.into(),
            value: Some(value.into()),
        };
        world.authority.node_mut().append_meta(op).unwrap();
        world.authority.settle(world.now, &mut out);
        world.deliver(out);
        world.run();
    }

    fn act(&mut self, script: &str) -> String {
        self.world.act(0, script);
        self.world.shown(0, ViewId::Body(self.window))
    }

    fn shows(&self, text: &str) -> bool {
        self.world.uis[0].app.grid().to_text().contains(text)
    }

    fn send(&mut self, update: Update) {
        let app = &mut self.world.uis[0].app;
        let message = ToUi::Overlay(app.ws.node().attachment(), update);
        app.router
            .route_channel(&mut app.ws, Received::Message(message));
        self.world.update(0, Event::Due);
        self.world.run();
    }

    fn last_request(&mut self) -> Option<CompletionRequest> {
        self.world.run();
        let sent = std::mem::take(&mut self.world.uis[0].requests);
        sent.into_iter()
            .rev()
            .find_map(|(_, request)| match request {
                Request::Tool(ToolRequest::Message(ToTool::Overlay(
                    _,
                    overlay::Event::Complete(request),
                ))) => Some(request),
                _ => None,
            })
    }

    fn answer(&mut self, request: CompletionRequest, item: Completion) {
        self.send(Update::Completions {
            request: request.id,
            items: vec![item],
            is_incomplete: false,
        });
    }

    fn offer(&mut self, item: Completion) -> CompletionRequest {
        let request = self.last_request().unwrap();
        self.answer(request, item);
        request
    }

    fn list(&mut self, name: &str, is_done: bool) {
        let item = Item {
            label: name.into(),
            detail: String::new(),
            location: Some(Location::default()),
        };
        self.send(Update::Items {
            id: 1,
            generation: 0,
            items: vec![item],
            is_done,
        });
    }

    fn popup(&mut self, text: &str, is_sticky: bool) {
        let (_, buffer, view) = self.world.uis[0]
            .app
            .ws
            .text(ViewId::Body(self.window))
            .unwrap();
        let popup = overlay::Popup {
            window: self.window,
            version: buffer.version(),
            at: view.dot,
            text: text.into(),
            emphasis: Span::new(0, 3),
            is_sticky,
        };
        self.send(Update::Popup(2, popup));
    }
}

fn snippet(text: &str) -> Completion {
    Completion {
        label: "function".into(),
        text: text.into(),
        is_snippet: true,
        ..Completion::default()
    }
}

#[test]
fn vims_completion_does_not_wait_for_a_tool() {
    let mut rig = Rig::new("|green\n");
    rig.set("keys", "vim");
    rig.world.vim(0, "ogr<C-n><Esc>");
    assert_eq!(rig.world.text_of("/t/a.txt").unwrap(), "green\ngreen\n");
}

#[test]
fn keys_wait_for_the_tool_its_picker_and_its_last_item() {
    let mut rig = Rig::new("|");
    rig.world.disk.insert("/t/b".into(), String::new());
    rig.act("key Ctrl-P\ntype b\\ntext\nwait 60000");
    rig.set("command.Files", "ui1: lists files");
    rig.send(Update::Picker(1, overlay::Picker::default()));
    rig.list("/t/abc", false);
    rig.list("/t/b", true);
    assert_eq!(rig.world.text_of("/t/b").unwrap(), "text");
    assert_eq!(rig.act(""), "|");
    assert_eq!(rig.world.ran, []);
}

#[test]
fn a_macro_repeats_the_choice_in_a_picker_and_stops_at_a_prompt() {
    for (keys, record, edit, play) in [
        ("standard", "<A-h>q", "x<A-h>q", "<A-h>p"),
        ("vim", "qa", "ix<Esc>q", "@a"),
    ] {
        for is_prompt in [false, true] {
            let mut rig = Rig::new("|\n");
            rig.world.disk.insert("/t/b".into(), "\n".into());
            rig.set("keys", keys);
            rig.world
                .describe("ui1", |card| card.keys = vec![("F12", "Files")]);
            rig.set("command.Files", "ui1: lists files");
            for typed in [&format!("{record}<F12>b<CR>{edit}"), play] {
                rig.world.input(0, Input::command("New a.txt"));
                rig.world.vim(0, typed);
                if is_prompt {
                    rig.send(Update::Prompt {
                        id: 1,
                        title: "secret".into(),
                        text: String::new(),
                    });
                } else {
                    rig.send(Update::Picker(1, overlay::Picker::default()));
                    rig.list("/t/b", true);
                }
            }
            if is_prompt {
                assert!(rig.shows("cannot answer") && !rig.shows("> b"), "{keys}");
                assert_eq!(rig.world.text_of("/t/a.txt").unwrap(), "x\n", "{keys}");
            } else {
                assert_eq!(rig.world.text_of("/t/b").unwrap(), "xx\n", "{keys}");
                assert_eq!(rig.act(""), "|\n", "{keys}");
            }
        }
    }
}

#[test]
fn after_a_search_the_meaning_of_ctrl_n_waits_for_the_tool() {
    for (items, expected) in [
        (vec![], "fu a \n|"),
        (vec![snippet("function")], "function| a b"),
    ] {
        let mut rig = Rig::new("|b a b");
        rig.world.keys("Ctrl-F b Esc f u Ctrl-N Enter");
        let request = rig.last_request().unwrap().id;
        rig.world.pass(3000);
        rig.send(Update::Completions {
            request,
            items,
            is_incomplete: false,
        });
        assert_eq!(rig.act(""), expected);
    }
}

#[test]
fn a_late_or_unrequested_picker_does_not_take_the_keyboard() {
    for before in ["", "key Ctrl-P\ntype query\nkey Esc"] {
        let mut rig = Rig::new("|");
        rig.set("command.Files", "ui1: lists files");
        rig.act(before);
        rig.send(Update::Picker(1, overlay::Picker::default()));
        assert_eq!(rig.act("type x"), "x|");
    }
}

#[test]
fn tab_accepts_the_first_row_of_an_unrequested_menu_except_in_acme() {
    for (preset, expected) in [("", "function|"), ("acme", "fu\t|")] {
        let mut rig = Rig::new("|");
        rig.set("preset", preset);
        rig.set("completion.auto", "on");
        rig.act("type fu");
        rig.offer(snippet("function"));
        assert_eq!(rig.act("key Tab"), expected);
    }
}

#[test]
fn enter_accepts_exactly_when_a_row_is_shown_as_selected() {
    for (keys, is_selected) in [
        ("f u", false),
        ("f u Ctrl-Space", true),
        ("f u Ctrl-N", true),
        ("f u Ctrl-N Esc", false),
    ] {
        let mut rig = Rig::new("fun |");
        rig.world.keys(keys);
        rig.world.pass(1000);
        assert_eq!(rig.shows("Enter accepts"), is_selected, "{keys}");

        let expected = if is_selected { "fun fun|" } else { "fun fu\n|" };
        assert_eq!(rig.act("key Enter"), expected, "{keys}");
    }
}

#[test]
fn a_tool_hears_that_its_completion_was_accepted_but_not_that_it_was_dismissed() {
    for (key, is_accepted) in [("key Tab", true), ("key Esc", false)] {
        let mut rig = Rig::new("|");
        rig.act("type fu");
        let offered = rig.offer(snippet("function"));
        rig.act(key);
        let sent = &rig.world.uis[0].requests;
        let heard = sent.iter().any(|(_, request)| {
            let Request::Tool(ToolRequest::Message(message @ ToTool::Overlay(_, event))) = request
            else {
                return false;
            };
            matches!(event, overlay::Event::Accepted { request, .. } if *request == offered.id)
                && message.required_version() > Some((offered.buffer, offered.version))
        });
        assert_eq!(heard, is_accepted, "{key}");
    }
}

#[test]
fn an_unrequested_menu_changes_no_other_key() {
    for keys in [
        "type \\n",
        "type (",
        "key Down\ntype \\n",
        "key Up\ntype \\t",
        "key Shift-Tab",
    ] {
        let [mut with, mut without] = [(); 2].map(|()| Rig::new("a\n\t|\nb\n"));
        with.act("type fu");
        without.act("type fu");
        with.offer(snippet("wrong"));
        assert!(with.shows("function"));
        assert_eq!(with.act(keys), without.act(keys));
    }
}

#[test]
fn an_answer_for_an_earlier_word_is_dropped() {
    let mut rig = Rig::new("|");
    rig.act("type f");
    let old = rig.last_request().unwrap();
    rig.act("type ;f");
    rig.answer(old, snippet(""));
    assert!(!rig.shows("function"));
}

#[test]
fn tab_visits_stops_and_edits_mirrors_together() {
    let mut rig = Rig::new("\t|old");
    rig.act("type fu");
    rig.offer(Completion {
        replace: Some(Span::new(1, 5)),
        ..snippet("f(${1:a}${2:b})\n$1$0;")
    });
    assert_eq!(rig.act("key Ctrl-N\ntype \\nxy\\t"), "\tf(xy«b»)\n\txy;");
    assert_eq!(
        rig.act("type z\nkey Shift-Tab\ntype w\\t\\t"),
        "\tf(wz)\n\tw|;"
    );
}

#[test]
fn an_import_that_arrives_late_joins_the_undo_step_unless_that_was_undone() {
    for (before, after) in [("", "key Ctrl-Z"), ("key Ctrl-Z", "")] {
        let mut rig = Rig::new("|");
        rig.act("type fu");
        let request = rig.offer(snippet("function"));
        rig.act(&format!("key Ctrl-N\ntype \\n\n{before}"));
        rig.send(Update::Resolved(Resolution {
            request: request.id,
            index: 0,
            documentation: String::new(),
            base: request.version,
            extra: vec![Splice::new(Span::at(0), "use f;")],
        }));
        assert_eq!(rig.act("") == "use f;function|", before.is_empty());
        rig.act(after);
        assert_eq!(rig.world.text_of("/t/a.txt").unwrap(), "fu");
    }
}

#[test]
fn invalid_extra_edits_change_nothing() {
    for at in [Span::new(0, 2), Span::new(1, 0), Span::at(u64::MAX)] {
        let mut rig = Rig::new(" |");
        rig.act("type f");
        rig.offer(Completion {
            extra: vec![Splice::new(at, "")],
            ..snippet("x")
        });
        assert_eq!(rig.act("key Ctrl-N\ntype \\n"), " f|");
        assert!(rig.world.status(0).contains("not inserted"));
    }
}

#[test]
fn words_come_from_open_files_but_private_text_goes_nowhere() {
    let mut rig = Rig::new("naïvety |");
    rig.act("key F8\ntype Private\\nx");
    assert_eq!(rig.last_request(), None);
    rig.world.open("/t/b", "naïvely|");
    rig.window = rig.world.open("/t/c", "|");
    rig.act("type naï\nwait 250\nkey Ctrl-N");
    assert!(rig.shows("1/1"));
    assert_eq!(rig.act("type \\t"), "naïvely|");
}

#[test]
fn an_unrequested_popup_does_not_change_where_keys_land() {
    for key in ["Esc", "PageDown", "PageUp"] {
        let [with, without] = [true, false].map(|has_popup| {
            let mut rig = Rig::new("one\nf(«a»)\ntwo");
            if has_popup {
                rig.popup(&"a long text\n".repeat(50), false);
                assert!(rig.shows("a long text"));
            }
            rig.act(&format!("key {key}\ntype x"))
        });
        assert_eq!(with, without, "{key}");
    }
}

#[test]
fn only_a_sticky_popup_survives_typing() {
    for is_sticky in [false, true] {
        let mut rig = Rig::new("f(«a»)");
        rig.popup("signature", is_sticky);
        assert!(rig.shows("signature"));
        assert_eq!(rig.act("type x"), "f(x|)");
        assert_eq!(rig.shows("signature"), is_sticky);
        rig.act("key Right");
        assert!(!rig.shows("signature"));
    }
}

#[test]
fn overlays_fit_any_screen_and_hold_no_control_characters() {
    let text = "function 世界\x1b]0;\x07\u{9b}\u{202e}e\u{301}\t\r\n".repeat(40);
    for (width, height) in [(0, 0), (1, 1), (4, 5), (5, 3), (21, 9), (80, 24), (160, 50)] {
        let mut rig = Rig::new(&format!("|\n{}", "世".repeat(900)));
        rig.act("type f");
        rig.offer(Completion {
            label: text.clone(),
            documentation: text.clone(),
            ..snippet("")
        });
        rig.popup(&text, true);
        rig.world.event(0, Event::Resize(Size { width, height }));
        for key in ["Ctrl-N", "Alt-W", "Alt-P"] {
            rig.act(&format!("key {key}"));
            let screen = rig.world.uis[0].app.grid().to_text();
            assert!(!screen.contains(['\x1b', '\x07', '\u{9b}', '\u{202e}', '\r']));
        }
    }
}

#[test]
fn the_palette_shows_keys_runs_actions_and_asks_for_arguments() {
    let mut rig = Rig::new("|aa");
    rig.act("key Alt-P\ntype Put");
    assert!(rig.shows("Save ") && rig.shows("Ctrl-S"));
    assert_eq!(rig.act("key Ctrl-U\ntype select all\\n"), "«aa»");
    rig.act("key Alt-P\ntype Edit\\ns/a/b/\\n");
    assert_eq!(rig.world.text_of("/t/a.txt").unwrap(), "ba");
}

#[test]
fn the_window_picker_offers_the_previous_window_first() {
    let mut rig = Rig::new("|");
    rig.world.open("/t/b", "|");
    rig.world.open("/t/c", "|");
    assert_eq!(
        rig.act("key Alt-W\ntype atx\\n1\nkey Alt-W\ntype \\n2"),
        "1|"
    );
    assert_eq!(rig.world.text_of("/t/c").unwrap(), "2");
}

#[test]
fn ctrl_n_after_typing_selects_a_row_that_arrives_later() {
    let mut rig = Rig::new("| match");
    assert_eq!(
        rig.act("key Ctrl-F\ntype match\nkey Esc\nkey Ctrl-Home\ntype f\nkey Ctrl-N"),
        "f| match"
    );
    rig.offer(snippet("function"));
    assert_eq!(rig.act("type \\n"), "function| match");
}

#[test]
fn a_built_in_picker_opens_while_edits_are_queued() {
    let mut rig = Rig::new("|");
    rig.world.join(80, 24, Takeover::Transfer);
    for action in [
        Input::typed('a'),
        Input::command("Palette"),
        Input::typed('b'),
    ] {
        rig.world.update(0, Event::Input(action));
    }
    rig.world.run();
    assert!(rig.shows("> b"));
    assert_eq!(rig.world.text_of("/t/a.txt").unwrap(), "a");
}

#[test]
fn a_query_stays_out_of_the_file_while_find_is_missing() {
    let mut rig = Rig::new("|");
    rig.world.describe("ui1", |card| card.keys = vec![]);
    rig.act("key Ctrl-P\ntype main\\n");
    assert!(rig.shows("find is not running") && rig.shows("Shift-F2 cancels"));
    assert_eq!(rig.act("key Shift-F2\ntype x"), "x|");
}

#[test]
fn a_prompt_about_the_file_says_that_it_is_unavailable_in_a_private_buffer() {
    let mut rig = Rig::new("|");
    rig.set("command.RenameFile", "ui1: renames the file");
    rig.world
        .describe("ui1", |card| card.keys = vec![("Ctrl-P", "RenameFile")]);
    rig.set("tool.ui1.overlay-commands", "RenameFile");
    rig.act("key F8\ntype Private\\n\nkey Ctrl-P\ntype main");
    assert!(rig.shows("> main") && rig.shows("private buffer; use another window; Esc closes"));
    assert_eq!(rig.act("key Esc\ntype x"), "x|");
}

#[test]
fn a_boolean_turns_automatic_completion_off() {
    let mut rig = Rig::new("|");
    rig.set("completion.auto", "false");
    rig.act("type f");
    assert_eq!(rig.last_request(), None);
}

#[test]
fn a_tool_cannot_hide_or_follow_its_mark() {
    for title in ["Files", "─ via apex ┐", &"界".repeat(200)] {
        let mut rig = Rig::new("|");
        rig.set("command.Files", "ui1: lists files");
        rig.act("key Ctrl-P");
        let (title, text) = (title.into(), String::new());
        rig.send(Update::Prompt { id: 1, title, text });
        let screen = rig.world.uis[0].app.grid().to_text();
        let edge = screen.lines().nth(1).unwrap();
        assert!(
            edge.starts_with('┌') && edge.ends_with("─ via ui1 ┐"),
            "{edge}"
        );
    }
}

#[test]
fn a_prompt_selects_its_suggestion() {
    for (text, keys, line) in [
        ("old", "x y", "xy"),
        ("old", "Backspace x", "x"),
        ("old", "Left x", "xold"),
        ("old", "End x", "oldx"),
        ("src/", "x", "src/x"),
        ("src/", "Ctrl-A x", "x"),
    ] {
        let mut rig = Rig::new("|");
        rig.set("command.Files", "ui1: lists files");
        rig.act("key Ctrl-P");
        rig.send(Update::Prompt {
            id: 1,
            title: "Name".into(),
            text: text.into(),
        });
        rig.world.keys(keys);
        assert!(rig.world.screen_has(&format!("> {line} ")), "{keys}");
    }
}

#[test]
fn the_kinds_in_a_menu_form_one_column() {
    let mut rig = Rig::new("|");
    rig.act("type f");
    let request = rig.last_request().unwrap();
    let item = |len| Completion {
        label: "f".repeat(len),
        kind: "method".into(),
        ..Completion::default()
    };
    rig.send(Update::Completions {
        request: request.id,
        items: [2, 35, 90].map(item).into(),
        is_incomplete: false,
    });
    let screen = rig.world.uis[0].app.grid().to_text();
    let column = |row: &str| Some(row[..row.find("method")?].chars().count());
    let columns: Vec<_> = screen.lines().filter_map(column).collect();
    assert_eq!(columns, [columns[0]; 3], "{screen}");
    assert!(rig.shows("via ui1 ┐"));
}
