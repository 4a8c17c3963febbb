//! Typing after a click on a list, and double clicks on buttons.

use apex_replica::model::keymap::{Binding, Keymap, Scope};
use apex_replica::model::panel::Side;
use apex_replica::model::records::{GUTTER_CLICK, Setting, TOOL_KEYMAP};

use super::panels::{Tool, commands, docking};
use super::panes::{project, screen, visible};
use super::*;
use crate::input::key::Code;

const ROWS: &str = " ▸ deep\n [ ] milk\n lib.rs\n";
const REFUSAL: &str = "not typed: Esc goes to the text, and Up or Down enables the list's keys";
/// The tool never answers, so keys wait this long after each of its commands.
const PAUSE: &str = "wait 6000";

fn record(world: &mut World, setting: Setting) {
    let node = world.authority.node_mut();
    node.append_meta(setting.into()).unwrap();
    world.pass(1);
}

/// Shows a list with a branch and a check box, in which `r`, `R` and Delete run commands.
fn with_list(keys: &str) -> (World, Tool) {
    let mut world = project(120, 25, &["a.rs"]);
    world.set("keys", keys);
    let mut tool = Tool::start(&mut world);
    let mut docking = docking("+tree", Side::Left);
    docking.dock.on_check = "Toggle box";
    tool.show(&mut world, docking, ROWS);

    let mut keymap = Keymap::new(Scope::Output("+tree".into()));
    keymap.readable = vec!["*".into()];
    for key in ["r", "Shift-R", "Delete"] {
        let mut binding = Binding::default();
        (binding.keys, binding.command) = (key.into(), "Toggle key".into());
        keymap.bindings.push(binding);
    }
    let attachments = &world.authority.node().state().meta().attachments;
    let (&id, _) = attachments
        .iter()
        .find(|(_, tool)| tool.name == "tree")
        .unwrap();
    record(&mut world, TOOL_KEYMAP.at((id, "keys")).set(keymap));
    (world, tool)
}

/// Types a sentence as keys, and then as the text that a phone's keyboard sends.
fn type_sentence(world: &mut World) {
    for letter in "  Run it: jk, q/? gg".chars() {
        world.input(0, Key::new(Code::Char(letter)).into());
    }
    world.keys("Backspace Left Right Home End Tab Enter Ctrl-S Space r Enter");
    world.act(0, "type  r\\n");
}

#[test]
fn a_sentence_after_a_click_on_a_list_does_nothing() {
    for keys in ["standard", "vim"] {
        for click in ["b1 lib.rs", "b1 [ ]", "b3 milk", "b1 @5,15"] {
            let (mut world, _) = with_list(keys);
            world.keys("End");
            world.act(0, &format!("{click}\n{PAUSE}"));
            let (before, windows) = (commands(&world), visible(&world, 0));

            type_sentence(&mut world);
            // The tool has not answered the click, which a note after the message says.
            let status = world.status(0);
            assert_eq!(status.split(" [").next(), Some(REFUSAL), "{keys} {click}");
            assert_eq!(commands(&world), before, "{keys} {click}");
            assert_eq!(visible(&world, 0), windows, "{keys} {click}");
            assert_eq!(world.text_of("/t/a.rs").unwrap(), "A.RS\n");
        }
    }
}

#[test]
fn the_letters_of_a_list_work_once_it_has_been_used_by_key() {
    for (keys, expected) in [
        ("r", None),
        ("Down r", Some("Toggle key lib.rs")),
        ("r Up Down Space", Some("Toggle box [ ] milk")),
        ("Esc Alt-Left r", Some("Toggle key [ ] milk")),
        ("Ctrl-K . r", Some("Toggle key [ ] milk")),
        ("Delete", Some("Toggle key [ ] milk")),
        ("Enter", Some("Open [ ] milk")),
        ("r Enter", None),
        ("End Enter", None),
    ] {
        let (mut world, _) = with_list("standard");
        world.act(0, "b3 milk");
        world.keys(keys);
        assert_eq!(commands(&world), Vec::from_iter(expected), "{keys}");
    }
}

#[test]
fn a_list_that_a_click_leads_to_refuses_letters_too() {
    let (mut world, mut tool) = with_list("standard");
    world.act(0, "b1 A.RS");
    tool.show(&mut world, docking("+tree", Side::Left), ROWS);

    world.keys("r");
    assert_eq!(world.status(0), REFUSAL);
}

#[test]
fn hints_hide_the_keys_that_are_off_and_stay_in_place() {
    let (mut world, _) = with_list("standard");
    let place = world.find(0, "more");
    assert!(screen(&world, 0)[23].contains("? more"));

    world.act(0, "b3 milk");
    assert_eq!(world.find(0, "more"), place);
    assert!(!screen(&world, 0)[23].contains('?'));
}

#[test]
fn find_after_a_click_on_a_list_searches_the_file() {
    let (mut world, _) = with_list("standard");
    world.act(0, &format!("b1 lib.rs\n{PAUSE}"));
    world.keys("Ctrl-F r s Esc x");
    assert_eq!(world.text_of("/t/a.rs").unwrap(), "A.x\n");
}

#[test]
fn the_parts_of_a_list_act_once_on_quick_clicks() {
    for (text, expected) in [
        ("[ ]", "Toggle box [ ] milk"),
        ("▸", "Toggle ▸ deep"),
        ("lib.rs", "Open lib.rs"),
        ("toggle box", "Toggle box ▸ deep"),
    ] {
        let (mut world, _) = with_list("standard");
        let (x, y) = world.find(0, text);
        let click = format!("b1 @{x},{y}\n");
        world.act(
            0,
            &format!("{click}wait 400\n{click}wait 400\n{click}{PAUSE}"),
        );
        assert_eq!(commands(&world), [expected]);
        world.act(0, PAUSE);
        assert_eq!(commands(&world), [expected]);
    }
}

#[test]
fn a_double_click_in_the_gutter_runs_one_command_and_a_later_click_another() {
    let mut world = project(80, 25, &["a.rs"]);
    Tool::start(&mut world);
    let click = GUTTER_CLICK.at("tree").set(("Toggle", vec!["buffer:*"]));
    record(&mut world, click);

    world.act(0, &format!("b1 @2,2\nb1 @3,2\n{PAUSE}"));
    assert_eq!(commands(&world).len(), 1);
    world.act(0, "b1 @3,2");
    assert_eq!(commands(&world).len(), 2);
}

#[test]
fn a_double_click_closes_one_tab() {
    let mut world = project(80, 25, &["a.rs", "b.rs", "c.rs"]);
    world.act(0, &"b2 @5,0\n".repeat(3));
    assert_eq!(screen(&world, 0)[0], " t  b.rs  c.rs");
}

#[test]
fn a_double_click_executes_a_word_once_except_in_acme() {
    for (preset, expected) in [("standard", "one\n"), ("acme", "")] {
        let mut world = project(80, 25, &[]);
        world.set("preset", preset);
        world.open("/t/f", "|");
        world.act(0, "paste one\\n\npaste two");
        world.point_at_tag_with(0, "Undo");

        let (x, y) = world.find(0, "Undo");
        world.act(0, &format!("b2 @{x},{y}\n").repeat(2));
        assert_eq!(world.text_of("/t/f").unwrap(), expected, "{preset}");
    }
}

#[test]
fn a_double_click_in_a_menu_reaches_neither_its_next_part_nor_the_text() {
    let mut world = project(80, 25, &[]);
    let view = ViewId::Body(world.open("/t/f", &format!("|{}", "text\n".repeat(30))));
    let double_click = |world: &mut World, text| {
        let (x, y) = world.find(0, text);
        world.act(0, &format!("b1 @{x},{y}\nb1 @{x},{y}\nwait 500"));
    };

    double_click(&mut world, "Ctrl-K menu");
    double_click(&mut world, "Edit…");
    double_click(&mut world, "Redo");
    assert!(world.shown(0, view).starts_with("|text"));
}

#[test]
fn the_second_click_does_not_answer_the_question_that_the_first_has_opened() {
    let mut world = project(80, 25, &["a.rs"]);
    world.keys("x");
    world.act(0, "b2 @5,0");
    let (x, y) = world.find(0, "Discard");
    world.keys("Esc");

    // The question follows a click on what lies under its step.
    world.act(0, &format!("b1 @{x},{y}"));
    let view = world.uis[0].app.ws.command_view();
    world.uis[0].app.run(view, "Del");
    world.act(0, &format!("wait 450\nb1 @{x},{y}"));
    assert!(world.text_of("/t/a.rs").is_some());

    world.act(0, &format!("wait 500\nb1 @{x},{y}"));
    assert_eq!(world.text_of("/t/a.rs"), None);
}
