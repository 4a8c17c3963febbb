//! Two real agents, with a mock model and no network. They are part of `--long agents`.

use apex_tests::harness::{self, running};

use super::*;
use crate::tools::runnable;

#[test]
fn claude() {
    drive(&["claude-agent-acp"], "default", true);
}

#[test]
fn gemini_edits_a_buffer_that_is_not_saved() {
    drive(
        &["gemini", "--acp", "--model=gemini-2.5-flash"],
        "default",
        false,
    );
}

fn drive(command: &[&str], asking_mode: &str, saves: bool) {
    if harness::is_left_to_long("agents") {
        return;
    }
    let mut project = Project::new();
    let home = project.0.home.path().to_owned();
    let python = toolchains().join("mcp/bin/python");
    let model = concat!(env!("CARGO_MANIFEST_DIR"), "/all/tools/agent/mock_model.py");
    let [own, toolchain] = [home.join("agent"), running::directory("agents")];
    let command = Vec::from_iter(command.iter().map(|it| format!("{it:?}"))).join(", ");
    let table = format!(
        "[agent.real]\nsave = {saves}\ncommand = ['unshare', '--map-root-user', '--net', \
         {python:?}, {model:?}, {own:?}, {toolchain:?}, {command}]"
    );
    runnable::configure(&project.0.home, "agent", &table);
    let wait_file = |name: &str| {
        let patience = Patience::new();
        while !home.join(name).exists() {
            patience.check(|| format!("the model has not made {name}"));
        }
    };

    project.0.ui.keys(&format!("typed {AGENT}"));
    project.hear("The mode is");
    project.0.ui.wait_for("ready");
    project.exec(&format!("Agent mode {asking_mode}")).unwrap();
    project.0.ui.keys("EDITNOW\r");
    allow(&mut project, "THREE");
    assert!(project.hear("Turn 1 changed 1 file").contains("All done."));
    let edited = format!("typed {}", TEXT.replace("three", "THREE"));
    assert_eq!(project.sh("cat a.txt"), edited);

    project.ask("RUNNOW");
    allow(&mut project, "touch made");
    assert!(project.hear("Turn 2 changed 1 file").contains("made-42"));

    project.ask("HANGNOW");
    wait_file("hanging");
    project.exec("Agent cancel").unwrap();
    project.hear("Cancelled.\nTurn 3 changed 0");

    project.sh("kill -9 $(cat ../agent-pid)");
    project.hear("Your next message starts it again");
    for turn in [1, 2] {
        project.exec(&format!("Agent revert {turn} all")).unwrap();
    }
    project.wait_text("a.txt", &format!("typed {TEXT}"));
    assert_eq!(project.sh("ls"), "a.txt\n");
    project.ask("TELLNOW");
    wait_file("told");
}

/// Opens the question, and chooses the answer that allows once.
fn allow(project: &mut Project, words: &str) {
    project.0.ui.wait_for("agent asks: real:");
    project.0.ui.keys(QUESTION);
    project.0.ui.wait_for("○ ");
    project.0.ui.wait_for(words);
    let screen = project.0.ui.text();
    let mut choices = screen.lines().filter_map(|it| Some(it.split_once("○ ")?.1));
    let is_once = |it: &str| ["Allow  ", "Yes  "].iter().any(|word| it.starts_with(word));
    let index = choices.position(is_once).expect(&screen);
    project.0.ui.choose(index + 1);
}
