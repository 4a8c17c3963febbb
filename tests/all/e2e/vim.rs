//! Vim keys in a real terminal: its bytes for Esc, its programs, and git's use of an editor.

mod like_vim;
mod programs;

use std::fs;

use apex_tests::harness::home::{program, text};
use apex_tests::harness::{Home, Pty};

use super::term_cli::Terminal;

#[test]
fn keys_that_arrive_together_with_esc_are_not_alt_keys() {
    let home = Home::new();
    let file = home.file("f", b"one\ntwo\nthree\n");
    let mut pty = Pty::apex(&home, &["--keys", "vim", text(&file)]);
    pty.keys("A!\x1bjdd\x1bOnew\x1b0~\x1b[{\x1bPu\x1b:wq\r");
    assert_eq!(pty.end().0, 0);
    assert_eq!(fs::read_to_string(file).unwrap(), "one!\nNew\nthree\n");
}

#[test]
fn commands_that_are_typed_ahead_run_in_many_files_and_leave_their_registers() {
    let home = Home::new();
    let files = [
        ("a.c", "old\nx\nold\n"),
        ("b c.c", "y\nold\n"),
        ("d.h", "old\n"),
    ]
    .map(|(name, text)| home.file(name, text.as_bytes()));
    let texts = || files.each_ref().map(|it| fs::read_to_string(it).unwrap());
    let mut pty = Pty::apex(&home, &["--keys", "vim", text(&files[0]), text(&files[2])]);
    pty.keys("j\"ayy:grep -w old %:h/*.c\r:cfdo normal o1\r:cdo s/old/new/\r");
    pty.keys(":args %:h/**/*.h\r:argdo normal A;\r:wqa\r");
    assert_eq!(pty.end().0, 0);
    assert_eq!(texts(), ["new\n1\nx\nnew\n", "y\nnew\n1\n", "old;\n"]);
    let mut pty = Pty::apex(&home, &["--keys", "vim", text(&files[2])]);
    pty.keys(":grep absent %\r");
    pty.wait_for("grep found no match");
    pty.keys("\"ap:wqa\r");
    assert_eq!(pty.end().0, 0);
    assert_eq!(texts()[2], "old;\nx\n");
}

#[test]
fn a_pattern_reaches_grep_as_it_was_typed() {
    let home = Home::new();
    let file = home.file("f.c", b"a\n#!'%\"$(b)\nc\n");
    let mut pty = Pty::apex(&home, &["--keys", "vim", text(&file)]);
    pty.keys(":vimgrep /#!'%\"$(b)/ %\rdd:wqa\r");
    assert_eq!(pty.end().0, 0);
    assert_eq!(fs::read_to_string(file).unwrap(), "a\nc\n");
}

#[test]
fn a_terminal_gets_esc_and_its_copy_mode_has_vim_motions() {
    let home = Home::new();
    Terminal::new(
        &home,
        "echo one two three; stty raw -echo; echo ready; exec cat -v",
    );
    home.ok(&["set", "keys", "vim"]);
    let mut pty = Pty::apex(&home, &[]);
    pty.wait_for("ready");
    pty.keys("a\x1bjb");
    pty.wait_for("a^[jb");
    pty.keys("\x1bC");
    pty.wait_for("copy mode");
    pty.keys("?one\rwy2e\x1bV");
    pty.wait_for("a^[jbtwo three");
}

#[test]
fn ctrl_z_suspends_the_whole_job_after_the_save_before_it() {
    let home = Home::new();
    let file = home.file("f", b"one\n");
    let script = format!(
        "set -m; ({} --keys vim {1}; true); echo saved $(cat {1}); read -r _; fg",
        text(&program("apex")),
        text(&file)
    );
    let shell = ("/bin/sh".as_ref(), &["-c", &script][..]);
    let mut pty = Pty::program(&home, shell, (100, 30), |_| {});
    pty.wait_for("NORMAL");
    pty.keys("A two\x1b:w\r\x1a");
    pty.wait_for("saved one two");
    pty.keys("\r");
    pty.wait_for("NORMAL");
    pty.keys("x:wq\r");
    assert_eq!(pty.end().0, 0);
    assert_eq!(fs::read_to_string(file).unwrap(), "one tw\n");
}

#[test]
fn ctrl_z_is_refused_without_a_shell() {
    let home = Home::new();
    let mut pty = Pty::apex(&home, &["--keys", "vim", text(&home.file("f", b"one\n"))]);
    pty.wait_for("NORMAL");
    pty.keys("\x1a");
    pty.wait_for("cannot suspend");
}

#[test]
fn discarding_returns_to_a_save_that_the_undo_history_has_passed() {
    let home = Home::new();
    let file = home.file("f", b"one\n");
    for (keys, saved) in [
        ("x:w|undo\r:qa!\r", "ne\n"),
        ("A1\x0f:w\r2\x1b:qa!\r", "ne1\n"),
        ("u:qa!\r", "ne1\n"),
    ] {
        for keys in [keys, ":wq\r"] {
            let mut pty = Pty::apex(&home, &["--keys", "vim", text(&file)]);
            pty.wait_for("NORMAL");
            pty.keys(keys);
            assert_eq!(pty.end().0, 0, "{keys:?}");
        }
        assert_eq!(fs::read_to_string(&file).unwrap(), saved, "{keys:?}");
    }
}

/// Returns a repository with a staged change.
fn repository() -> Home {
    let home = Home::new();
    home.file("f", b"one\n");
    home.commit_files();
    home.file("f", b"two\n");
    home.git(&["add", "f"]);
    home.ok(&["new", "main"]);
    home.ok(&["set", "keys", "vim"]);
    home
}

fn commit_line(home: &Home) -> String {
    let (apex, directory) = (program("apex"), home.files());
    let user = "-c user.name=A -c user.email=a@example.com";
    let editor = format!("GIT_EDITOR='{} --wait'", text(&apex));
    format!(
        "cd {}; {editor} git {user} commit; echo status=$?",
        text(&directory)
    )
}

fn abort_and_commit(home: &Home, pty: &mut Pty, start: impl Fn(&mut Pty)) {
    start(pty);
    pty.wait_for("Please enter the commit message");
    pty.keys("iWrong\x1b:w\r:cq\r");
    pty.wait_for("status=1");
    start(pty);
    pty.wait("a fresh message", |screen| {
        screen
            .find("Please enter the commit message")
            .filter(|_| screen.find("Wrong").is_none())
    });
    pty.keys("iRight\x1b:wq\r");
    pty.wait_for("status=0");
    let log = home.git_output(&["log", "--format=%s"]);
    assert!(
        log.starts_with("Right\n") && !log.contains("Wrong"),
        "{log}"
    );
}

#[test]
fn wq_finishes_a_commit_and_cq_aborts_it_in_a_ui_of_its_own() {
    let home = repository();
    let script = format!("while read -r _; do {}; done", commit_line(&home));
    let mut pty = Pty::program(
        &home,
        ("/bin/sh".as_ref(), &["-c", &script]),
        (100, 30),
        |_| {},
    );
    abort_and_commit(&home, &mut pty, |pty| pty.keys("\r"));
}

#[test]
fn wq_finishes_a_commit_and_cq_aborts_it_from_a_terminal_in_apex() {
    let home = repository();
    Terminal::new(
        &home,
        &format!(
            "echo ready; while read -r _; do {}; done",
            commit_line(&home)
        ),
    );
    let mut pty = Pty::apex(&home, &[]);
    pty.wait_for("ready");
    abort_and_commit(&home, &mut pty, |pty| pty.keys("\r"));
}
