//! The rows of the screen: files, titles, hints and the status. Also the first screen.

use apex_replica::model::keymap::{Binding, Keymap, Scope};
use apex_replica::model::panel::Side;
use apex_replica::model::records::{PathDigest, Question, TOOL_KEYMAP, TRUST_QUESTION};
use apex_replica::protocol::comparison::Content;
use apex_replica::protocol::exec::{Packet, Report};

use super::super::comparing::showing;
use super::super::panels::{Tool, docking, with_tree};
use super::super::panes::visible;
use super::*;

/// Shows a tree with keys, as a tool without any rows would.
fn with_panel(keys: &str) -> (World, Tool) {
    let (mut world, tool) = with_tree(80, 24, " one\n two\n");
    world.set("keys", keys);
    let mut keymap = Keymap::new(Scope::Output("+tree".into()));
    for (keys, command) in [("x", "LeaveOut"), ("y", "GitOpen"), ("z", "Toggle -all")] {
        let mut binding = Binding::default();
        (binding.keys, binding.command) = (keys.into(), command.into());
        keymap.bindings.push(binding);
    }
    let meta = world.authority.node().state().meta();
    let tree = meta.attachments.iter().find(|entry| entry.1.name == "tree");
    world.record(TOOL_KEYMAP.at((*tree.unwrap().0, "keys")).set(keymap));
    world.pass(0);
    (world, tool)
}

fn print(world: &mut World, name: &str) {
    let (name, text) = (name.into(), "a\nb\nc\n".into());
    world.propose(vec![Change::Append { name, text }]);
}

fn compare(world: &mut World) {
    let mut show = showing(["a\n", "b\n"].map(|text| Content::Text(text.into())));
    show.is_private = true;
    show.description.name = "/t/a.rs+History+Diff".into();
    show.description.commands = vec!["History restore".into(), "History restore all".into()];
    world.compare(show);
}

#[test]
fn no_kind_of_window_shows_an_internal_name_or_a_cut_hint() {
    type Open = fn(&mut World, &mut Tool);
    let kinds: [(&str, Open); 9] = [
        ("Tree", |_, _| {}),
        ("▎ a.rs", |world, _| world.keys("Esc")),
        ("Test results", |world, tool| {
            tool.show(world, docking("/t/+TestResults", Side::Bottom), " one\n");
        }),
        ("Output", |world, _| print(world, "/t/sub/+Errors")),
        ("Help", |world, _| world.keys("F1")),
        ("Notices", |world, _| {
            world.notify(1, "news");
            world.input(0, Input::command("Notices"));
        }),
        ("a.rs history diff", |world, _| compare(world)),
        ("Keys of this panel", |world, _| {
            world.input(0, Input::action("show-keys"));
        }),
        ("-sh\n", |world, _| world.show_terminal()),
    ];
    let is_internal = |word: &&str| {
        let pairs = || word.chars().zip(word.chars().skip(1));
        let is_joined = |(a, b): (char, char)| a.is_lowercase() && b.is_uppercase();
        pairs().any(|(a, b)| is_joined((a, b)) || a == '+' && b.is_alphabetic())
            || word.contains("[private]")
    };
    for keys in ["standard", "vim"] {
        for (title, open) in kinds {
            let (mut world, mut tool) = with_panel(keys);
            open(&mut world, &mut tool);
            let rows = screen(&world, 0);
            let text = rows.join("\n");
            assert!(text.contains(title), "{title}\n{text}");
            assert_eq!(text.split_whitespace().find(is_internal), None, "{text}");
            let has_hints = !world.uis[0].app.ws.geometry.options.hinted.is_empty();
            let more = match (keys, title) {
                ("vim", _) => "g? more",
                (_, "a.rs history diff") => "Ctrl-K . more",
                _ => "? more",
            };
            let count = rows.iter().filter(|row| row.contains(more)).count();
            assert_eq!(
                count,
                usize::from(has_hints && title != "Keys of this panel"),
                "{text}"
            );
        }
    }
}

#[test]
fn hints_take_one_row_and_the_list_has_the_rest() {
    let (mut world, _) = with_panel("standard");
    assert!(screen(&world, 0)[22].starts_with(" x leave out  ? more "));
    world.keys("?");
    for shown in [" Leave out", " Git open", " Toggle -all"] {
        assert!(world.screen_has(shown), "{shown}");
    }
    world.keys("z");
    assert_eq!(world.commands_sent(), ["Toggle -all"]);
    assert!(!world.screen_has("Keys of this panel"));
}

#[test]
fn a_side_shows_one_panel_or_group_and_names_the_others() {
    let (mut world, mut tool) = with_panel("standard");
    world.describe("tree", |card| {
        card.titles = vec![("+A", "Pair"), ("+B", "Pair")];
    });
    for name in ["+A", "+B"] {
        tool.show(&mut world, docking(name, Side::Left), " row\n");
    }
    assert_eq!(visible(&world, 0), "a.rs 54x22, +A 26x11, *+B 26x11");
    assert!(screen(&world, 0)[1].starts_with("▎ Tree  Pair "));
    world.keys("Tab");
    assert_eq!(visible(&world, 0), "a.rs 54x22, *+tree 26x22");
    world.act(0, "b1 Pair");
    assert!(visible(&world, 0).contains("*+A"));

    tool.show(&mut world, docking("+C", Side::Bottom), " row\n");
    print(&mut world, "/t/+Errors");
    assert_eq!(world.status(0), "there is new text in the tab Output");
    world.keys("Esc");
    print(&mut world, "/t/sub/+Errors");
    assert!(world.screen_has("▎ C  Output\n") && !visible(&world, 0).contains("+C"));
    world.keys("Esc");
    assert!(visible(&world, 0).contains("+C"));
}

#[test]
fn a_message_or_a_prompt_never_covers_the_files() {
    let mut world = equipped(80);
    let top = screen(&world, 0).remove(0);
    assert_eq!(top.split_whitespace().last(), Some("a.rs"));
    assert!(screen(&world, 0)[23].ends_with("Ctrl-K menu  1:1"));
    for count in [1, 17, 40] {
        world.uis[0]
            .app
            .ws
            .info(["word"; 40][..count].join(" ") + ".");
        let rows = screen(&world, 0);
        assert_eq!(rows[0], top);
        assert!(rows[23].contains("word."), "{rows:?}");
        assert_eq!(rows.concat().matches("word").count(), count);
    }
    world.keys("Ctrl-F x");
    assert_eq!(screen(&world, 0)[0], top);
    assert_eq!(world.uis[0].app.grid().cursor.unwrap().1, 23);
}

#[test]
fn a_project_without_a_file_shows_its_keys_and_its_recent_and_changed_files() {
    let mut world = equipped(80);
    world.uis[0].app.router.commands.has_workers = true;
    home::set(&mut world.uis[0].app.ws, "/t", "/t");
    world.disk.insert("/t/c.rs".into(), "changed\n".into());
    world.keys("Ctrl-K c Ctrl-K c");
    let answer_last = |world: &mut World, answer| {
        let mut requests = world.uis[0].requests.iter().map(|request| request.0);
        let request = requests.rfind(|id| *id != RequestId::new(0)).unwrap();
        let answer = Ok(answer);
        let reply = ServerMessage::Reply { request, answer };
        world.send(world.uis[0].connection, reply);
        world.pass(0);
    };
    answer_last(&mut world, Answer::Done);
    let report = Report {
        output: "/t/c.rs\n".into(),
        ..Report::default()
    };
    answer_last(&mut world, Packet::Finished(report).to_answer());
    let text = screen(&world, 0).join("\n");
    for shown in [
        "  Ctrl-K\n",
        "Search project",
        "Recent files",
        "b.rs",
        "Changed files",
    ] {
        assert!(text.contains(shown), "{shown}\n{text}");
    }
    assert!(!text.contains("sub/"), "the tree shows the folder");
    world.keys("Tab Up Enter");
    assert!(world.screen_has("changed") && !world.screen_has("Recent files"));
}

/// Returns a project without tools, whose two files have been closed.
fn first_screen(width: u16, height: u16) -> World {
    let mut world = project(width, height, &["b.rs", "a.rs"]);
    home::set(&mut world.uis[0].app.ws, "/t", "/t");
    world.keys("Ctrl-K c Ctrl-K c");
    world
}

#[test]
fn the_first_screen_fits_any_size_and_its_files_can_be_clicked() {
    for (width, height) in [(40, 12), (80, 24), (250, 70)] {
        let mut world = first_screen(width, height);
        let (left, _) = world.find(0, "Recent files");
        let (word, _) = world.find(0, "tutor");
        assert_eq!(left, width - word - 5, "it is in the middle of {width}");
        assert_eq!(screen(&world, 0)[0].split_whitespace().count(), 1);
        assert_eq!(world.screen_has("sub/"), height > 12);

        world.act(0, "b1 b.rs");
        assert!(world.screen_has("B.RS"));
    }
}

#[test]
fn keys_on_the_first_screen_choose_a_file_or_uncover_the_listing() {
    for (setting, keys, expected) in [
        ("standard", "Down Down Enter", "B.RS"),
        ("standard", "Enter Enter", "A.RS"),
        ("standard", "j", "ja.txt"),
        ("vim", "j j k Enter", "A.RS"),
        ("vim", "Down Tab Enter", "B.RS"),
        ("vim", "i j", "ja.txt"),
    ] {
        let mut world = first_screen(80, 24);
        world.set("keys", setting);
        world.keys(keys);
        assert!(world.screen_has(expected), "{setting}: {keys}");
    }
}

#[test]
fn going_back_does_not_uncover_the_listing() {
    let mut world = first_screen(80, 24);
    world.keys("Down Enter Ctrl-O Ctrl-O Ctrl-O");
    assert!(!world.screen_has("a.txt"));
}

#[test]
fn the_tree_goes_with_the_first_screen_unless_the_user_has_been_in_it() {
    for is_entered in [false, true] {
        let mut world = first_screen(100, 30);
        let mut tool = Tool::start(&mut world);
        Tool::offer(&mut world, "Tree");
        let mut docking = docking("+tree", Side::Left);
        docking.takes_focus = false;
        tool.show(&mut world, docking, " README\n");
        assert!(world.screen_has("README") && !world.screen_has("sub/"));

        if is_entered {
            world.keys("Alt-Left Esc");
        }
        world.keys("Down Enter");
        assert!(world.screen_has("A.RS"));
        assert_eq!(world.text_of("+tree").is_some(), is_entered);
    }
}

#[test]
fn escape_leads_from_the_tree_to_the_first_screen_although_no_window_is_open() {
    let mut world = first_screen(100, 30);
    world.keys("Ctrl-K c");
    assert_eq!(world.text_of("/t/"), None);
    world.disk.insert("/t/".into(), "a.rs\n".into());
    let mut tool = Tool::start(&mut world);
    tool.show(&mut world, docking("+tree", Side::Left), " README\n");

    world.keys("Esc Down Enter");
    assert!(world.screen_has("A.RS"));
}

#[test]
fn output_leaves_room_for_the_first_screen_and_stays_closed() {
    for keys in ["Esc Ctrl-K c Ctrl-K c", "Ctrl-K c Ctrl-K c Esc"] {
        let mut world = first_screen(100, 30);
        world.keys("Down Enter");
        let (name, text) = ("/t/+Errors".into(), "one\ntwo\nthree\n".into());
        world.propose(vec![Change::Append { name, text }]);

        let (closing, last) = keys.rsplit_once(' ').unwrap();
        world.keys(closing);
        assert!(world.screen_has("Recent files"), "{keys}");
        world.keys(last);
        world.pass(100);
        assert!(world.screen_has("Recent files"), "{keys}");
        assert_eq!(visible(&world, 0), "", "{keys}");

        world.keys("Ctrl-K j");
        assert_eq!(visible(&world, 0), "*+Errors 100x5");
        world.keys("Ctrl-K j Down Enter");
        assert_eq!(visible(&world, 0), "*a.rs 100x28");
    }
}

fn ask_for_trust(world: &mut World) {
    let (key, value) = TRUST_QUESTION
        .at((PathDigest::of("/t"), "tree"))
        .entry(Question {
            root: "/t",
            reason: "tree wants to run git",
        });
    world.set(&key, &value);
    world.pass(2000);
}

#[test]
fn no_form_of_the_first_screen_asks_about_trust() {
    let preparations: [fn(&mut World); 3] = [
        |world| world.uis[0].app.ws.home = None,
        |world| world.keys("Ctrl-K c"),
        |world| Tool::start(world).show(world, docking("+tree", Side::Left), " README\n"),
    ];
    for (index, prepare) in preparations.into_iter().enumerate() {
        let mut world = first_screen(100, 30);
        prepare(&mut world);
        ask_for_trust(&mut world);
        assert!(!world.screen_has("Do you trust"), "{index}");
    }
}

#[test]
fn the_question_about_trust_waits_for_the_first_file() {
    let mut world = first_screen(100, 30);
    ask_for_trust(&mut world);
    assert!(!world.screen_has("Do you trust"));

    world.keys("Down Enter");
    world.pass(2000);
    assert!(world.screen_has("A.RS") && world.screen_has("Do you trust"));
}
