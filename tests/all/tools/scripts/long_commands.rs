//! A command's work has no time limit, and the user can cancel it instead.

use std::fs;
use std::thread;

use apex_tests::harness::deadlines::{Deadline, with_real};
use apex_tests::harness::home::{Ended, text};
use apex_tests::harness::{Peer, Pty};

use super::{Author, HEADER, assert_has, note, state};

/// `work` takes longer than both limits of a call, which are 200 and 600 ms.
const BODY: &str = "const work = () => { for (const end = Date.now() + 700; Date.now() < end; ); };
    const pause = () => new Promise((resolve) => setTimeout(resolve));
    apex.command('Work', '', async ({ buffer }) => {
        work();
        await buffer.replace({ start: 0, end: 0 }, 'edited ');
        work();
        await pause();
        work();
        apex.fail('finished');
    });
    apex.command('Ask', '', async (call) => {
        const answer = await call.prompt('Word');
        work();
        await call.buffer.replace(call.selection, `<${answer}>`);
    }, { prompts: true });
    apex.command('Loop', '', async ({ args, buffer }) => {
        if (args) await pause();
        buffer.replace({ start: 0, end: 0 }, 'lost');
        for (;;);
    });
    apex.command('Later', '', () => { setTimeout(() => { for (;;); }); });
    apex.command('Hello', '', (call) => call.print('hello'));";

fn author() -> Author {
    let author = with_real(Deadline::ToolCall, || Author::new("text\n"));
    author.write_with("", "call-ms = 200", BODY);
    author.start("Hello");
    author
}

/// Waits until the session's running commands are these.
fn wait_listed(peer: &mut Peer, names: &[&str]) {
    peer.wait(|peer| {
        let processes = peer.state().meta().processes.values();
        let listed = Vec::from_iter(processes.map(|it| it.command.as_str()));
        (listed == names).then_some(())
    });
}

/// Checks that a new instance runs, and that no crash was counted against the tool.
fn assert_recovered(author: &Author) {
    let tool = author.wait_note("restarted because Loop was cancelled");
    assert_eq!((state(&tool), &tool["restarts"]), ("running", &0.into()));
    assert_eq!(author.exec("Hello").unwrap(), "hello\n");
}

#[test]
fn a_command_outlasts_the_limit_but_a_timer_that_it_leaves_behind_does_not() {
    let author = author();
    assert_has(&author.exec("Work").unwrap_err(), &["t: finished"]);

    let mut ui = Pty::apex(&author.home, &[]);
    ui.wait_for("edited text");
    ui.keys("\x1bxAsk\r");
    ui.wait_for("Word");
    ui.keys("yes\r");
    ui.wait_for("<yes>");
    assert_eq!(author.home.tool("t").unwrap()["restarts"], 0);

    author.exec("Later").unwrap();
    let tool = author.home.wait_tool("t", |tool| tool["restarts"] == 1);
    assert_has(note(&tool), &["a call "]);
}

#[test]
fn kill_cancels_a_command_before_or_after_it_has_waited() {
    for line in ["Loop", "Loop later"] {
        let author = author();
        let mut peer = Peer::follow(&author.home);
        let result = thread::scope(|scope| {
            let script = scope.spawn(|| author.exec(line));
            wait_listed(&mut peer, &["Loop"]);
            author.exec("Kill Loop").unwrap();
            script.join().unwrap()
        });
        assert_has(&result.unwrap_err(), &["t: Loop was cancelled"]);
        wait_listed(&mut peer, &[]);
        assert_recovered(&author);

        let window = author.home.window_id("a.txt");
        assert_eq!(author.home.ok(&["window", "-w", &window, "read"]), "text\n");
    }
}

#[test]
fn stopping_a_script_cancels_its_command_and_a_reload_ends_it() {
    let author = author();
    let mut peer = Peer::follow(&author.home);
    let window = author.home.window_id("a.txt");
    let mut exec = author
        .home
        .command(&["window", "-w", &window, "exec", "Loop"]);

    let mut script = exec.spawn().unwrap();
    wait_listed(&mut peer, &["Loop"]);
    script.kill().unwrap();
    script.wait().unwrap();
    wait_listed(&mut peer, &[]);
    assert_recovered(&author);

    let script = exec.spawn().unwrap();
    wait_listed(&mut peer, &["Loop"]);
    author.home.ok(&["tool", "reload", "t"]);
    wait_listed(&mut peer, &[]);
    let ended = Ended::new(script.wait_with_output().unwrap());
    assert_has(&ended.stderr, &["interrupted"]);
}

#[test]
fn typing_and_other_tools_go_on_until_the_user_kills_the_command() {
    let author = author();
    let header = HEADER.replace("WANTS", "").replace("LIMITS", "");
    let other = "apex.command('Mark', '', (call) => call.buffer.replace(call.selection, '!'));";
    fs::write(author.home.plugins().join("other.js"), header + other).unwrap();
    author.home.ok(&["tool", "grant", "other"]);
    author.wait_command("Mark");

    let mut peer = Peer::follow(&author.home);
    let mut ui = Pty::apex(&author.home, &[text(&author.home.files().join("a.txt"))]);
    ui.wait_for("text");
    ui.keys("\x1bxLoop\r");
    wait_listed(&mut peer, &["Loop"]);
    // Shift-F2, since keys wait a few seconds for any command.
    ui.keys("\x1b[1;2Q");
    ui.keys("typed \x1bxMark\r");
    ui.wait_for("typed !text");

    ui.keys("\x1bxKill\r");
    ui.wait_for("t: Loop was cancelled");
    assert_recovered(&author);
}
