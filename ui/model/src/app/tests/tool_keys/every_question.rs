//! Every kind of question, in cells and in a page, follows the same rules for what answers it.

use apex_replica::model::card::PermissionRequest;
use apex_replica::model::records::{self, PathDigest, TRUST_QUESTION};
use apex_replica::protocol::channel::ToolQuestion;
use apex_replica::protocol::overlay::Obstacle;

use super::*;
use crate::app::overlay::protected::question::Question;
use crate::input::control::{Control, Gesture};

const ANSWERING_KEYS: &str = "Down Enter Alt-Shift-Y Ctrl-K Y";

/// A kind of question: how it is raised, and the label of an answer that has an effect.
type QuestionKind = (fn(&mut Rig), &'static str);

const KINDS: [QuestionKind; 9] = [
    (
        |rig| rig.world.input(0, Input::command("Del")),
        "Save and close",
    ),
    (|rig| rig.world.keys("Ctrl-Home Alt-E"), "Run"),
    (edit_binary_file, "Edit it"),
    (find_earlier_edits, "Reload from disk"),
    (offer_steps, "Proceed"),
    (open_tools_question, "Proceed"),
    (block_command, "Trust"),
    (open_banner, "Trust"),
    (open_request, "Allow"),
];

fn edit_binary_file(rig: &mut Rig) {
    rig.world.open("/t/b.png", "PNG\0");
    rig.world.act(0, "key Ctrl-S\ntype x");
}

fn find_earlier_edits(rig: &mut Rig) {
    let question = Question::about_earlier_edits("a.txt", ViewId::Body(rig.window));
    let app = &mut rig.world.uis[0].app;
    app.router
        .overlays
        .protected
        .asking
        .ask(&mut app.ws, question);
}

fn tools_question() -> ToolQuestion {
    ToolQuestion {
        id: 1,
        title: "Really?".into(),
        detail: String::new(),
        choices: vec!["Proceed".into()],
    }
}

fn offer_steps(rig: &mut Rig) {
    rig.keys("F12");
    rig.send(ToUi::Overlay(rig.tool, Update::Offer(tools_question())));
}

fn open_tools_question(rig: &mut Rig) {
    rig.send(ToUi::Questions(rig.tool, vec![tools_question()]));
    rig.keys("Alt-Shift-Z");
}

fn block_command(rig: &mut Rig) {
    rig.keys("F12");
    let blocked = Update::CommandBlocked {
        name: "Go".into(),
        error: "not trusted".into(),
        obstacle: Obstacle::Undecided {
            root: "/t".into(),
            reason: "t wants to run make".into(),
        },
    };
    rig.send(ToUi::Overlay(rig.tool, blocked));
    rig.finish();
}

fn open_banner(rig: &mut Rig) {
    let (root, reason) = ("/t", "t wants to run make");
    let record = TRUST_QUESTION.at((PathDigest::of(root), "t"));
    rig.set(record.set(records::Question { root, reason }));
    rig.world.pass(2000);
    rig.keys("Alt-Shift-Z");
}

fn open_request(rig: &mut Rig) {
    rig.world.describe("new", |card| {
        card.request = Some(PermissionRequest::default());
    });
    rig.keys("Ctrl-K , g");
}

/// Returns a UI with unsaved text, and with a macro of the keys that would answer.
fn prepared(is_page: bool) -> Rig {
    let mut rig = Rig::new("make |");
    rig.world.input(0, Input::action("record-macro"));
    rig.keys("Down Enter");
    rig.world.input(0, Input::action("record-macro"));
    if is_page {
        rig.world.use_page(0);
    }
    rig
}

/// Returns whether the answer of any kind of question has had its effect.
fn has_acted(rig: &Rig) -> bool {
    let world = &rig.world;
    let mut requests = world.uis[0]
        .requests
        .iter()
        .map(|(_, request)| request)
        .chain(&world.unserved);
    let is_answer = |request: &Request| {
        matches!(
            request,
            Request::Daemon(DaemonRequest::SetTrust { .. } | DaemonRequest::ManageTool(_))
                | Request::File(FileRequest::Reload(_))
                | Request::Tool(ToolRequest::Message(
                    ToTool::Choice(..) | ToTool::Overlay(_, Overlay::Picked(..))
                ))
        )
    };

    requests.any(is_answer)
        || !world.ran.is_empty()
        || world.disk.contains_key("/t/a.txt")
        || world.status(0).contains("can now edit")
}

/// Clicks an answer, even if the page does not offer it yet.
fn click(rig: &mut Rig, is_page: bool, label: &str) {
    if is_page {
        rig.world
            .gesture(&Control::Item(0, label.into()).into(), Gesture::Click);
    } else {
        let (x, y) = rig.world.find(0, &format!("○ {label}"));
        rig.world.act(0, &format!("b1 @{x},{y}"));
    }
}

/// Raises each kind of question in each front end, and checks whether an act answers it.
fn check(name: &str, answers: bool, act: impl Fn(&mut Rig, bool, &str)) {
    for (index, (raise, label)) in KINDS.into_iter().enumerate() {
        for is_page in [false, true] {
            let mut rig = prepared(is_page);
            raise(&mut rig);
            let case = format!("{name}, kind {index}, in a page: {is_page}");
            assert!(
                rig.world.uis[0]
                    .app
                    .router
                    .overlays
                    .protected
                    .asking
                    .is_open(),
                "{case}"
            );

            act(&mut rig, is_page, label);
            rig.world.pass(0);
            assert_eq!(has_acted(&rig), answers, "{case}");
        }
    }
}

#[test]
fn only_a_key_or_a_click_that_follows_the_sight_of_a_question_answers_it() {
    check("keys", true, |rig, _, _| rig.world.choose(1));
    check("a click", true, |rig, is_page, label| {
        rig.world.pass(1000);
        match is_page {
            true => rig.world.click_on(label),
            false => click(rig, is_page, label),
        }
    });

    check("early keys", false, |rig, _, _| {
        rig.world.keys(ANSWERING_KEYS);
    });
    check("a key that repeats", false, |rig, _, _| {
        rig.world.act(0, &"key Alt-Shift-Y\nwait 300\n".repeat(8));
    });
    check(
        "the rest of a double click",
        false,
        |rig, is_page, label| {
            click(rig, is_page, label);
            rig.world.pass(150);
            click(rig, is_page, label);
        },
    );
    check("a paste", false, |rig, _, _| {
        rig.world
            .act(0, "wait 1000\npaste y\\n\nkey Down\npaste Y\nkey Enter");
    });

    let held = Sequence::parse(ANSWERING_KEYS).unwrap();
    let held = Vec::from_iter(held.iter().copied().map(Input::Key));
    for (name, inputs) in [
        ("held keys", held),
        ("a macro", vec![Input::action("play-macro")]),
    ] {
        check(name, false, |rig, _, _| {
            rig.world.pass(1000);
            for input in &inputs {
                rig.world.uis[0]
                    .app
                    .router
                    .gate
                    .queue
                    .push_typed(input.clone());
            }
            rig.world.event(0, Event::Due);
        });
    }
}
