//! Finding an agent, and logging in to it.

use std::os::unix::fs::PermissionsExt;

use super::*;
use crate::tools::runnable;

#[test]
fn known_agents_are_offered_if_they_are_installed() {
    let mut project = Project::new();
    runnable::configure(&project.0.home, "agent", "");
    project.0.ui.keys(AGENT);
    project.hear("npm install -g @google/gemini-cli");

    let python = toolchains().join("mcp/bin/python");
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/all/tools/agent/scripted.py");
    let own = project.0.home.files().join("node_modules/.bin");
    fs::create_dir_all(&own).unwrap();
    for (name, body) in [
        ("gemini", format!("exec {python:?} {script:?}")),
        ("opencode", "echo usage; exit 2".into()),
    ] {
        fs::write(own.join(name), format!("#!/bin/sh\n{body}\n")).unwrap();
        fs::set_permissions(own.join(name), PermissionsExt::from_mode(0o755)).unwrap();
    }
    project.0.ui.keys("say hello\r");
    project.0.ui.wait_for("Which agent?");
    project.0.ui.keys(QUESTION);
    project.0.ui.choose(1);
    project.hear("<hello>");
    assert!(
        project
            .exec("Agent choose")
            .unwrap()
            .contains("codex\tnot installed; run `npm")
    );
    project.exec("Agent new opencode").unwrap();
    project.ask("say again");
    let text = project.hear("opencode does not seem to speak the Agent Client Protocol");
    assert!(text.contains("usage"));
}

#[test]
fn a_message_waits_for_a_login_in_a_terminal() {
    let mut project = Project::new();
    project.ask("demand | say inside");
    project.0.ui.wait_for("Log in to bot?");
    project.0.ui.keys(QUESTION);
    project.0.ui.choose(2);
    // The question quotes the script, which has the same word.
    project.0.ui.wait_gone("○ ");
    let prompt = project.0.ui.wait_for("Code:");
    let button = apex_tests::harness::pty::Button::B1;
    project.0.ui.click(button, prompt);
    project.0.ui.keys("42\r");
    project.hear("<inside>");
}

#[test]
fn an_agent_that_starts_again_gets_messages_only_in_the_chosen_mode() {
    let mut project = Project::new();
    project.ask("say hello");
    project.hear("Turn 1 changed");
    project.exec("Agent mode careful").unwrap();

    project.0.restart_tool();
    project.ask("identify | tell | crash");
    project.hear("<loaded>\n<mode careful>");
    project.hear("out of luck");

    project.sh("touch ../no-modes");
    project.ask("say unsafe");
    project.hear("Cannot return to the mode careful");

    project.exec("Agent new").unwrap();
    project.ask("tell");
    assert!(!project.hear("<mode bold>").contains("<unsafe>"));
}
