//! The questions that tools ask outside a command, and the steps that commands offer.

use apex_replica::protocol::channel::ToolQuestion;
use apex_replica::protocol::overlay::Event as OverlayEvent;

use super::*;

fn asked(detail: &str) -> Rig {
    let mut rig = Rig::new("|");
    let question = ToolQuestion {
        id: 1,
        title: "Run it?".into(),
        detail: detail.into(),
        choices: vec!["Allow".into(), "Reject".into()],
    };
    rig.send(ToUi::Questions(rig.tool, vec![question]));
    rig
}

fn answers(rig: &Rig) -> Vec<usize> {
    let answers = rig.world.uis[0]
        .requests
        .iter()
        .filter_map(|(_, request)| match request {
            Request::Tool(ToolRequest::Message(ToTool::Choice(.., choice))) => Some(*choice),
            _ => None,
        });
    answers.collect()
}

#[test]
fn typing_answers_neither_an_announced_nor_an_open_question() {
    for (keys, typed) in [("standard", "i1\n|"), ("vim", "1\n|")] {
        let mut rig = asked("");
        rig.world.set("keys", keys);
        assert_eq!(rig.keys("i 1 Down Enter"), typed);
        rig.keys("Alt-Shift-Z");
        rig.world.pass(400);
        rig.keys("y 1 Space Tab Enter j Enter Down a Enter Esc");
        assert!(answers(&rig).is_empty());
        rig.keys("Alt-Shift-Z");
        rig.world.choose(2);
        assert_eq!(rig.shown(), typed);
        assert_eq!(answers(&rig), [1]);
    }
}

#[test]
fn a_click_opens_a_long_question_whose_choices_follow_all_of_its_text() {
    let mut rig = asked(&format!("{}\x1b[2Jend", "word ".repeat(1000)));
    rig.world.act(0, "b1 Run it?");
    rig.world.pass(400);
    rig.keys("Down Enter End");
    assert!(rig.world.uis[0].app.grid().to_text().contains("^[[2Jend"));
    assert!(answers(&rig).is_empty());
    rig.world.act(0, "press1 Allow");
    assert_eq!(answers(&rig), [0]);
}

#[test]
fn the_keys_for_a_question_that_has_ended_go_nowhere() {
    let mut rig = asked("");
    rig.keys("Alt-Shift-Z");
    rig.send(ToUi::Questions(rig.tool, Vec::new()));
    assert_eq!(rig.keys("Down Enter a"), "a|");
    assert!(answers(&rig).is_empty());
}

fn deletion() -> ToolQuestion {
    ToolQuestion {
        id: 1,
        title: "Delete it?".into(),
        detail: String::new(),
        choices: vec!["Delete".into()],
    }
}

fn offered_after(keys: &str) -> Rig {
    let mut rig = Rig::new("|");
    rig.keys(keys);
    rig.send(ToUi::Overlay(rig.tool, Update::Offer(deletion())));
    rig
}

/// Returns the chosen steps, with `None` for a cancelled offer.
fn steps(rig: &Rig) -> Vec<Option<u32>> {
    let mut steps = Vec::new();
    for (_, request) in &rig.world.uis[0].requests {
        if let Request::Tool(ToolRequest::Message(ToTool::Overlay(_, event))) = request {
            match event {
                OverlayEvent::Picked(1, choice) => steps.push(choice.index),
                OverlayEvent::Cancelled(1) => steps.push(None),
                _ => {}
            }
        }
    }
    steps
}

#[test]
fn only_keys_that_follow_the_sight_of_an_offer_answer_it() {
    for (keys, step) in [
        ("Down Enter", Some(0)),
        ("Down Down Enter", None),
        ("Esc", None),
        ("F8", None),
    ] {
        let mut rig = offered_after("F12 y Enter Down Enter");
        assert_eq!(rig.keys("Down Enter"), "|");
        assert!(steps(&rig).is_empty());

        rig.world.pass(400);
        rig.keys(keys);
        assert_eq!(steps(&rig), [step], "{keys}");
        assert!(!rig.world.screen_has("Delete it?"));
    }
}

#[test]
fn the_release_of_a_button_is_not_taken_for_a_key_that_was_typed_ahead() {
    let mut rig = Rig::new("|word");
    rig.keys("F12");
    rig.world.act(0, "release1 word");
    rig.send(ToUi::Overlay(rig.tool, Update::Offer(deletion())));
    assert!(rig.world.screen_has("Delete it?"));
    assert!(!rig.world.screen_has("typed ahead"));
}

#[test]
fn an_offer_that_the_user_has_not_asked_for_is_cancelled_unseen() {
    let mut rig = offered_after("a");
    assert_eq!(steps(&rig), [None]);
    assert_eq!(rig.keys("b"), "ab|");
}

#[test]
fn the_keys_for_an_offer_that_has_ended_go_nowhere() {
    for has_stopped in [false, true] {
        let mut rig = offered_after("F12");
        rig.send(match has_stopped {
            true => ToUi::ToolStopped(rig.tool),
            false => ToUi::Overlay(rig.tool, Update::Close(1)),
        });
        rig.world.pass(400);
        assert_eq!(rig.keys("Down Enter a"), "a|");
        assert!(steps(&rig).is_empty());
    }
}
