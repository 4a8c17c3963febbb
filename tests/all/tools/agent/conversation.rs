//! Messages, questions, and the agent's process.

use apex_tests::harness::Pty;
use apex_tests::harness::processes::is_running;
use apex_tests::harness::proxy::Proxy;

use super::*;

const CANCEL: &str = "\x07";
/// Starts a process that leaves the agent's session and loses its parent.
const DETACH: &str = "sh setsid sleep 600 & echo $! $PPID > ../pids";

#[track_caller]
fn wait_for_exits(project: &Project) {
    let patience = Patience::new();
    for pid in project.sh("cat ../pids").split_whitespace() {
        while is_running(pid) {
            patience.check(|| format!("process {pid} was left behind"));
        }
    }
}

#[test]
fn messages_typed_ahead_on_a_slow_link_carry_the_unsaved_selection() {
    let mut project = Project::new();
    project.0.take_over_slowly();
    let keys = format!("new \x1b[1;2H{AGENT}plan look | quote\rread /a | quote\r{ESCAPE}{TO_END}!");
    project.0.ui.keys(&keys);
    let text = project.hear("<-32603>\nTurn 2 changed 0 files");
    assert!(
        text.contains("[ ] look\n[x] look\n<a.txt#L1:1 'new '>"),
        "{text}"
    );
    assert!(text.contains("not sandboxed"), "{text}");
    project.wait_text("a.txt", &format!("new {TEXT}!"));
    project.exec("Agent add a.txt").unwrap();
    project.ask("quote");
    project.hear("<a.txt 'new one");
}

#[test]
fn vim_keys_attach_a_selection_and_cancel() {
    let mut project = Project::new();
    project.0.home.ok(&["set", "keys", "vim"]);
    project.0.ui.wait_for("NORMAL");
    project.0.ui.keys("jVj Aiquote | permit Remove\r");
    project.hear("<a.txt#L2:3 'two\\nthree\\n'>");
    project.0.ui.wait_for("bot: Remove");
    project.0.ui.keys(CANCEL);
    project.hear("<dismissed>");
    project.wait_text("a.txt", TEXT);
}

#[test]
fn a_turn_waits_for_trust_for_a_login_and_for_consent_without_history() {
    let mut project = Project::untrusted("--login");
    project.0.home.ok(&["set", "history", "off"]);
    project.ask("say hello");
    project.hear("Waiting for you to trust");
    project.0.home.ok(&["trust"]);
    project.0.ui.wait_for("agent asks: Log in");
    project.0.ui.keys(QUESTION);
    project.0.ui.choose(1);
    project.0.ui.wait_for("agent asks: Send");
    assert!(!project.hear("history is switched off").contains("<hello>"));
    project.0.ui.keys(QUESTION);
    project.0.ui.choose(2);
    project.hear("<hello>");
}

#[test]
fn a_permission_outlasts_typing_and_a_dropped_link() {
    let mut project = Project::new();
    let proxy = Proxy::new(&project.0.home);
    project.0.ui = Pty::apex_of(&project.0.home, &["a.txt"], |ui| {
        ui.env("APEX_RUNTIME_DIR", proxy.runtime());
    });
    project.0.ui.wait_for("five");
    project.0.sync();
    project.0.ui.keys(&format!(
        "{AGENT}wait cut | say away | wait gone | sh rm ../gone | permit Remove\r"
    ));
    project.hear("<waiting for cut>");
    proxy.cut();
    project.release("cut");
    project.0.ui.wait_for("<away>");
    project.0.ui.signal(rustix::process::Signal::KILL);
    project.release("gone");
    let patience = Patience::new();
    while project.0.home.path().join("gone").exists() {
        patience.check(|| "the turn does not continue without a UI".into());
    }
    project.0.ui = Pty::apex(&project.0.home, &["a.txt"]);
    project.0.ui.wait_for("bot: Remove");
    project.0.ui.keys("y\r1\r");
    project.wait_text("a.txt", &format!("y\n1\n{TEXT}"));
    project.0.ui.keys(QUESTION);
    project.0.ui.wait_for("rm x");
    project.0.ui.choose(2);
    let text = project.hear("> Reject\n<no>\nTurn 1 changed 0");
    assert_eq!(text.matches("<away>").count(), 1);
}

#[test]
fn cancelling_dismisses_questions_and_then_stops_an_agent_that_goes_on() {
    let mut project = Project::new();
    project
        .0
        .ui
        .keys(&format!("{AGENT}permit Remove\rsay queued\r"));
    project.0.ui.wait_for("bot: Remove");
    project.0.ui.keys(CANCEL);
    project.hear("Not sent: say queued\n<dismissed>\nCancelled.");
    project.0.ui.wait_gone("bot: Remove");
    project.ask(&format!("{DETACH} | wait ever"));
    project.hear("<waiting for ever>");
    project.0.ui.keys(&format!("{CANCEL}{CANCEL}identify\r"));
    project.hear("bot was stopped");
    wait_for_exits(&project);
    project.hear("<loaded>");
    project.exec("Agent new").unwrap();
    project.ask("identify");
    project.hear("<new>");
}

#[test]
fn no_crash_loses_a_turn_or_leaves_a_process() {
    let mut project = Project::new();
    project.ask(&format!("{DETACH} | sh touch 1 | crash"));
    assert!(project.hear("out of luck").contains("exited with code 3"));
    wait_for_exits(&project);
    let disruptions: [fn(&mut Editor); 2] = [Editor::restart_tool, Editor::kill_daemon];
    for (turn, disrupt) in (2..).zip(disruptions) {
        project.ask(&format!(
            "{DETACH} | sh touch {turn} | identify | wait {turn}"
        ));
        let text = project.hear(&format!("<loaded>\n<waiting for {turn}>"));
        assert!(!text.contains("<repeated>"));
        disrupt(&mut project.0);
        wait_for_exits(&project);
        project.hear(&format!("Turn {turn} changed 1 file"));
    }
    for turn in 1..=3 {
        project.exec(&format!("Agent revert {turn} all")).unwrap();
    }
    assert_eq!(project.sh("ls"), "a.txt\n");
}

#[test]
fn a_flood_is_bounded_and_takes_no_key() {
    let mut project = Project::new();
    project.ask("say start | flood 1500 | say end");
    project.hear("many words");
    project.0.ui.keys("typed ");
    project.0.ui.wait_for("typed one");
    project.0.ui.wait_for("<end>");
    let text = project.hear("Turn 1");
    assert!(text.len() < 600_000 && !text.contains('\x1b'));
    project.ask("shout 17000000");
    project.hear("over 16 MiB");
    assert_eq!(project.0.home.tool("agent").unwrap()["restarts"], 0);
}
