//! Modes, tool calls, requests to edit, completions and earlier conversations.

use apex_tests::harness::pty::Button;

use super::*;

#[test]
fn the_mode_is_shown_before_the_first_message_and_switched_during_a_turn() {
    let mut project = Project::new();
    project.0.ui.keys(AGENT);
    project.0.ui.wait_for("Bold · ready");
    project.0.ui.keys("wait 1 | tell\r");
    project.hear("<waiting for 1>");
    assert!(
        project
            .exec("Agent mode x")
            .unwrap_err()
            .contains("Bold, Careful")
    );
    project.0.ui.keys("\x1bxAgent mode\rCare\r");
    project.0.ui.wait_for("Careful · working");
    project.release("1");
    project.hear("<mode careful>");
    project.0.ui.wait_for("15% used");

    project.0.ui.keys("/co");
    project.0.ui.wait_for("│ compact");
    project.0.ui.keys("\t");
    project.wait_text("+Agent.input", "/compact");
    project.0.ui.keys(&format!("{}quote @a.", "\x7f".repeat(8)));
    project.0.ui.wait_for("Tab accepts");
    project.0.ui.keys("\t?\r");
    project.hear("<a.txt 'one");

    project.0.ui.keys("\x1bxAgent history\rYester\r");
    project.hear("An earlier conversation:\n<repeated>");
}

#[test]
fn an_earlier_conversation_that_is_chosen_during_a_turn_follows_it() {
    let project = Project::new();
    project.ask("wait 1 | tell");
    project.hear("<waiting for 1>");
    project.exec("Agent history old").unwrap();
    project.0.ui.wait_for("1 queued · working");
    project.release("1");
    project.hear("Turn 1 changed 0 files.\n\nAn earlier conversation:\n<repeated>");
}

#[test]
fn a_new_conversation_replaces_the_choice_of_an_earlier_one() {
    let project = Project::new();
    project.ask("wait 1");
    project.hear("<waiting for 1>");
    project.exec("Agent history old").unwrap();
    project.exec("Agent new").unwrap();
    project.ask("tell");
    let text = project.hear("Turn 2 changed");
    assert!(!text.contains("An earlier conversation"), "{text}");
}

#[test]
fn a_call_has_one_row_that_expands_and_leads_to_its_file() {
    let mut project = Project::new();
    project.ask("call");
    let text = project.hear("Turn 1 changed");
    assert!(text.contains("▸ ✓ Look\nbold words\n"), "{text}");
    assert!(text.matches("Look").count() == 1 && !text.contains("hidden"));
    let row = project.0.ui.wait_for("▸ ✓ Look");
    project.0.ui.click(Button::B1, row);
    project.hear("▾ ✓ Look\n    a.txt:4\n    hidden output\nbold words\n");
    let place = project.0.ui.wait_for("a.txt:4");
    project.0.ui.click(Button::B1, place);
    project.0.ui.keys("\r\x1b[H>");
    project.wait_text("a.txt", &TEXT.replace("four", ">four"));
    project.exec("Agent output").unwrap();
    project.exec("Agent output").unwrap();
    project.hear("▸ ✓ Look\nbold");
}

#[test]
fn a_request_to_edit_opens_in_a_comparison_until_it_is_answered() {
    let mut project = Project::new();
    project.ask("propose");
    project.0.ui.wait_for("bot: Edit");
    project.0.ui.keys(QUESTION);
    project.0.ui.wait_for("+2!");
    project.0.ui.keys(ESCAPE);
    project.0.ui.wait_for("requested");
    project.0.ui.keys(QUESTION);
    project.0.ui.choose(1);
    project.hear("<yes>");
    project.0.ui.wait_gone("requested");
    project.wait_text("a.txt", TEXT);
}

#[test]
fn a_request_to_overwrite_a_file_says_so() {
    let mut project = Project::new();
    project.ask("overwrite a.txt");
    project.0.ui.wait_for("bot: Write");
    project.0.ui.keys(QUESTION);
    project
        .0
        .ui
        .wait_for("This replaces all that the file has now.");
}
