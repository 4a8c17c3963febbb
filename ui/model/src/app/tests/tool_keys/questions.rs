//! The questions that tools ask outside a command.

use apex_core::protocol::v2::extension::channel::ToolQuestion;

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
            extension::Request::ToTool(ToTool::Choice(.., choice)) => Some(*choice),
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
        rig.keys("Alt-Shift-Z y 1 Space Tab Enter j Enter Down a Enter Esc");
        assert!(answers(&rig).is_empty());
        assert_eq!(rig.keys("Alt-Shift-Z Down Down Enter"), typed);
        assert_eq!(answers(&rig), [1]);
    }
}

#[test]
fn a_click_opens_a_long_question_and_only_a_second_one_on_a_choice_answers() {
    let mut rig = asked(&format!("{}\x1b[2Jend", "word ".repeat(1000)));
    rig.world.act(0, "b1 Run it?");
    rig.keys("Down Enter End");
    assert!(rig.world.uis[0].app.grid().to_text().contains("^[[2Jend"));
    rig.world.act(0, "press1 Allow");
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

#[test]
fn a_question_that_answers_the_users_command_opens_and_is_cancelled_by_esc() {
    for (keys, answer) in [("Esc", 1), ("Down Enter", 0)] {
        let mut rig = Rig::new("|");
        rig.keys("F12 y Enter");
        let question = ToolQuestion {
            id: 1,
            title: "Delete it?".into(),
            detail: String::new(),
            choices: vec!["Delete".into(), "Cancel".into()],
        };
        rig.send(ToUi::Questions(rig.tool, vec![question.clone()]));
        assert_eq!(rig.keys("Down Enter"), "|");
        assert!(answers(&rig).is_empty());

        rig.world.pass(400);
        rig.keys(keys);
        assert_eq!(answers(&rig), [answer]);

        // The tool lists it once more, before it has seen the answer.
        rig.send(ToUi::Questions(rig.tool, vec![question]));
        assert!(!rig.world.screen_has("Delete it?"));
    }
}
