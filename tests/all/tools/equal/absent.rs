//! The commands of a tool that is not running.

use std::fs;

use apex_tests::harness::Pty;

use super::{FOLLOW, User, printer};
use crate::e2e::PUT;
use crate::tools::state;

const PATIENT: &str = "limits = { call-ms = 10000 }";
/// Registers `Note` and `jot` late, under names that cannot be read from the source.
const SLOW: &str = "for (const name of ['Note', 'jot'])
    apex.command(name, '', (call) => {
        console.log(call.args);
        call.print('noted ' + call.args);
    });
    apex.on('start', () => { for (const end = Date.now() + 1500; Date.now() < end;); });";

#[test]
fn a_command_waits_for_the_first_start_a_new_version_and_a_new_daemon() {
    let user = User::new();
    let plan = user.home.file("plan.txt", b"PLAN");
    user.add("note", &[PATIENT], SLOW);
    user.expect("a.txt", "Note a -> plan.txt", "noted a -> plan.txt");

    user.add("note", &[PATIENT], &SLOW.replace("'Note'", "'Memo'"));
    user.expect("a.txt", "Memo b -> plan.txt", "noted b -> plan.txt");

    user.home.ok(&["tool", "reload", "note"]);
    user.expect("a.txt", "jot c -> plan.txt", "noted c -> plan.txt");

    user.home.ok(&["daemon", "stop"]);
    let mut ui = Pty::apex(&user.home, &["--session", "other", "a.txt"]);
    ui.wait_for("START");
    ui.keys("\x1bxjot d -> plan.txt\rtyped");
    ui.wait_for("typedSTART");
    // Typing has replaced the message, but has waited for the command.
    assert!(
        user.home
            .ok(&["tool", "log", "note"])
            .contains("d -> plan.txt")
    );
    assert_eq!(fs::read(plan).unwrap(), b"PLAN");
}

#[test]
fn a_pipe_and_a_row_of_the_first_menu_wait_for_their_tool() {
    let user = User::new();
    let mut ui = Pty::apex(&user.home, &["a.txt"]);
    ui.wait_for("START");
    let row = "actions = [{ run = 'Note row', label = 'Jot it', menu = 'N' }]";
    user.add("note", &[PATIENT, FOLLOW, row], SLOW);
    ui.catch_up(&user.home);
    ui.keys("\x0bN");
    ui.wait_for("noted row");

    user.home.ok(&["tool", "reload", "note"]);
    user.exec("a.txt", "Edit ,|Note piped");
    ui.wait_for("noted piped");
}

#[test]
fn a_command_that_is_typed_ahead_of_the_answer_to_its_grant_waits_for_the_tool() {
    let user = User::new();
    user.write("note", &[], &printer("Note", "noted"));
    user.home.wait_tool("note", |it| state(it) == "waiting");

    let mut ui = Pty::apex(&user.home, &["a.txt"]);
    ui.wait_for("START");
    ui.keys("\x1bxGrant note\r\x1bxNote\r");
    ui.wait_for("noted");

    // A grant that fails was not going to move the cursor, so typing goes on.
    ui.keys("\x1bxGrant nothing\rtyped");
    ui.wait_for("typedSTART");
}

#[test]
fn a_tool_that_cannot_run_refuses_its_commands_with_the_next_step() {
    let user = User::new();
    let plan = user.home.file("plan.txt", b"PLAN");
    let body = printer("Note", "noted") + &printer("echo", "mine") + &printer("jot", "");
    let refuses = |step| user.expect("a.txt", "Note x -> plan.txt", step);

    user.write("note", &[], &body);
    user.home.wait_tool("note", |it| state(it) == "waiting");
    refuses("`apex tool grant note`");
    user.expect("a.txt", "Edit ,|Note > plan.txt", "`apex tool grant note`");
    user.expect("a.txt", "jot x; rm plan.txt", "`apex tool grant note`");
    user.exec("a.txt", "echo >by-program");
    assert!(user.home.files().join("by-program").exists());

    user.add("note", &[], &format!("{body} missing();"));
    refuses("`apex tool reload note`");

    user.add("note", &[], &body);
    user.expect("a.txt", "echo", "mine");
    user.home.ok(&["tool", "deny", "note"]);
    user.home.ok(&["daemon", "stop"]);
    let mut ui = Pty::apex(&user.home, &["a.txt"]);
    ui.wait_for("START");
    ui.keys("\x1bxecho x -> plan.txt\r");
    ui.wait_for("note is denied; run Grant note");

    let path = user.write("note", &["not a manifest"], "");
    user.home.wait_tool("note", |it| state(it) == "invalid");
    refuses("note cannot be loaded");

    fs::remove_file(path).unwrap();
    assert_eq!(user.home.tool("note"), None);
    for line in [
        "Note x -> plan.txt",
        "jot -> plan.txt",
        "Note x; rm plan.txt",
    ] {
        let window = user.home.window_id("a.txt");
        let ended = user
            .home
            .run(&["window", "-w", &window, "exec", "--wait", line]);
        assert_ne!(ended.code, Some(0), "{line}");
    }
    assert_eq!(fs::read(plan).unwrap(), b"PLAN");
}

#[test]
fn without_tools_apex_edits_and_saves_and_offers_none_of_their_jobs() {
    let user = User::new();
    let jobs = [
        "Open file",
        "Search project",
        "File tree",
        "Git",
        "Debug",
        "Quick fix",
    ];
    let offers_none = |ui: &Pty| {
        let screen = ui.text().replace("Open files", "");
        assert!(!jobs.iter().any(|job| screen.contains(job)), "{screen}");
    };

    let mut ui = Pty::apex(&user.home, &["--session", "other"]);
    ui.wait_for("New here?");
    offers_none(&ui);
    ui.keys(&format!("\x1bxNew b.txt\rtyped{PUT}\x0b"));
    ui.wait_for("Settings");
    offers_none(&ui);
    ui.keys("\x1b[27u\x11");
    ui.end();
    assert_eq!(fs::read(user.home.files().join("b.txt")).unwrap(), b"typed");
}
