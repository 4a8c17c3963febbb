//! Real programs, driven by a user who sees them in windows of apex: an editor, a pager, a shell
//! that completes, and output that no screen is made for.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;

use apex_sys::process::Process;
use apex_tests::harness::home::Patience;
use apex_tests::harness::processes::command_line;
use apex_tests::harness::{Home, Pty, of_run};
use rand::rngs::StdRng;
use rand::{Rng as _, SeedableRng as _};

use super::terminals::{execute_in_tag, open_shell};
use super::text;

/// Alt-X as a terminal sends it: the command line.
const PROMPT: &str = "\x1bx";

#[test]
fn an_editor_edits_and_saves_a_file() {
    let home = Home::new();
    let _daemon = home.daemon();
    let mut pty = Pty::apex(&home, &[]);
    open_shell(&mut pty);
    let path = home.files().join("written.txt");
    pty.keys(&format!("vi -u NONE {}\r", text(&path)));
    pty.wait_for("written.txt\"");
    pty.keys("itwo\rlines\x1b:wq\r");
    let patience = Patience::new();
    while fs::read_to_string(&path).unwrap_or_default() != "two\nlines\n" {
        patience.check(|| pty.text());
    }
    pty.keys("echo the shell is b'ack'\r");
    pty.wait_for("the shell is back");
}

#[test]
fn a_pager_searches_and_a_shell_completes() {
    let home = Home::new();
    let _daemon = home.daemon();
    let mut pty = Pty::apex(&home, &[]);
    open_shell(&mut pty);
    pty.keys("seq 5000 >numbers_of_lines; less numbers_of_lines\r");
    pty.wait_for("numbers_of_lines");
    pty.keys("/^4711\r");
    pty.wait_for("4712");
    pty.keys("q");
    pty.keys("stty echo; exec bash --norc --noprofile\r");
    pty.keys("tail -n1 numb\t\r");
    pty.wait_for("tail -n1 numbers_of_lines");
    pty.wait_for("5000");
}

/// Returns how many processes have an argument.
fn count_with(argument: &str) -> usize {
    let commands = Process::all().filter_map(|it| Some(command_line(it.status()?.pid)));
    commands
        .filter(|it| it.split(' ').any(|word| word == argument))
        .count()
}

#[test]
fn what_fills_the_screen_quits_and_a_swarm_of_processes_ends_with_its_window() {
    const COUNT: usize = 200;
    let home = Home::new();
    let _daemon = home.daemon();
    let mut pty = Pty::apex(&home, &[]);
    open_shell(&mut pty);
    // It takes what is typed behind its last key, too.
    pty.keys("top -d 60; echo the shell is b'ack'\r");
    pty.wait_for("load average");
    pty.keys("q");
    pty.wait_for("the shell is back");
    // Like a bomb, but it ends: each of them ignores that its terminal hangs up.
    let seconds = format!("{}", 1_000_000 + std::process::id());
    let swarm = format!("for n in $(seq {COUNT}); do (trap '' HUP; exec sleep {seconds}) & done");
    pty.keys(&format!("{swarm} >/dev/null 2>&1\r"));
    let patience = Patience::new();
    while count_with(&seconds) < COUNT {
        patience.check(|| pty.text());
    }
    execute_in_tag(&mut pty, "Delete");
    while count_with(&seconds) > 0 {
        patience.check(|| format!("{} are alive", count_with(&seconds)));
    }
}

#[test]
fn bytes_that_mean_nothing_and_floods_leave_a_terminal_that_works() {
    let home = Home::new();
    let _daemon = home.daemon();
    let mut pty = Pty::apex(&home, &[]);
    open_shell(&mut pty);
    let mut noise = vec![0; 300_000];
    StdRng::seed_from_u64(1).fill_bytes(&mut noise);
    home.file("noise", &noise);
    // What the noise asks the terminal to answer is typed into the shell: it reads that away.
    pty.keys("cat noise; printf '\\033c'; echo sh'own'; read -r x; echo al'ive'\r");
    pty.wait_for("shown");
    pty.keys("\r");
    pty.wait_for("alive");
    // A gigabyte in a long run; a part of it at a time, which shows that it goes on.
    for part in 0..of_run((1, 100)) {
        pty.keys(&format!("yes | head -c 10M; echo flood {part} is o'ver'\r"));
        pty.wait_for(&format!("flood {part} is over"));
    }
}

#[test]
fn who_types_into_a_program_that_does_not_read_can_end_it() {
    let home = Home::new();
    let _daemon = home.daemon();
    let mut pty = Pty::apex(&home, &[]);
    open_shell(&mut pty);
    pty.keys("stty raw; echo begun; sleep 1000; stty -raw; echo; echo it is o'ver'\r");
    pty.wait_for("begun");
    let line = "x".repeat(4000);
    (0..50).for_each(|_| pty.keys(&line));
    execute_in_tag(&mut pty, "Kill");
    pty.wait_for("it is over");
}

#[test]
fn win_sends_lines_that_are_edited_freely_until_then() {
    let home = Home::new();
    let _daemon = home.daemon();
    let mut pty = Pty::apex(&home, &[]);
    pty.wait_for_window();
    pty.keys(PROMPT);
    pty.keys("win env PS1=prompt: sh\r");
    pty.wait_tag("-env");
    pty.wait_for("│ prompt:");
    // To its end, behind the prompt.
    pty.keys("\x1b[1;5F");
    pty.keys("printf 'd%sne\\n' a");
    // Another letter in the place of the last one.
    pty.keys("\x7fo\r");
    pty.wait_for("done");
    // Without its text the window goes on: nothing is sent twice or out of order.
    pty.keys(PROMPT);
    pty.keys("Edit ,d\r");
    pty.wait_gone("done");
    pty.keys("\x1b[1;5Fprintf 'ag%sin\\n' a\r");
    pty.wait_for("again");
    pty.keys("exit\r");
    let patience = Patience::new();
    while home.ok(&["ls"]).contains("apex win") {
        patience.check(|| pty.text());
    }
}

#[test]
fn what_is_typed_beside_output_reaches_the_program_whole() {
    let home = Home::new();
    let _daemon = home.daemon();
    let typed = home.path().join("typed");
    let program = "while echo tick; do :; done & while read line; do echo \"$line\"; done >";
    let script = home.file("program", format!("{program}{}", text(&typed)).as_bytes());
    let mut pty = Pty::apex(&home, &[]);
    pty.wait_for_window();
    pty.keys(PROMPT);
    pty.keys(&format!("win sh {}\r", text(&script)));
    pty.wait_for("│ tick");
    pty.keys("\x1b[1;5F");
    let lines: String = (0..100).map(|n| format!("line {n} of them\n")).collect();
    pty.keys(&lines.replace('\n', "\r"));
    let patience = Patience::new();
    while fs::read_to_string(&typed).unwrap_or_default() != lines {
        patience.check(|| pty.text());
    }
}

#[test]
fn an_editor_for_other_programs_waits_until_its_window_is_closed() {
    let home = Home::new();
    let _daemon = home.daemon();
    let mut pty = Pty::apex(&home, &[]);
    pty.wait_for_window();
    pty.keys(PROMPT);
    pty.keys("apex --wait $HOME/message; echo it is w'ritten'\r");
    pty.wait_tag("/message");
    pty.keys("a message\x13");
    let patience = Patience::new();
    while fs::read(home.path().join("message")).unwrap_or_default() != b"a message" {
        patience.check(|| pty.text());
    }
    pty.wait_gone("•");
    assert!(!pty.text().contains("it is written"));
    pty.keys("\x1bd");
    pty.wait_for("it is written");
}

#[test]
fn a_script_does_in_a_window_what_a_user_does() {
    let home = Home::new();
    let _daemon = home.daemon();
    let path = home.file("some.txt", b"one\ntwo\nthree\n");
    let pty = Pty::apex(&home, &[text(&path)]);
    pty.wait_for("three");
    let number = home.wait_window_id(text(&path));
    let window = |words: &[&str]| {
        let head = ["window", "-w", number.as_str()];
        home.ok(&[head.as_slice(), words].concat())
    };
    assert_eq!(window(&["read", "2"]), "two\n");
    window(&["select", "/t[a-z]+e/"]);
    assert_eq!(window(&["select"]), "#8,#13\n");
    assert!(window(&["tag"]).starts_with(text(&path)));
    window(&["exec", "Cut"]);
    let patience = Patience::new();
    while window(&["read"]) != "one\ntwo\n\n" {
        patience.check(|| pty.text());
    }
    window(&["exec", "echo", "run by a script"]);
    pty.wait_for("run by a script");
    window(&["tag", "Mine"]);
    pty.wait_for("some.txt Mine");
    window(&["exec", "Undo"]);
    pty.wait_for("three");
    window(&["del"]);
    pty.wait("the window to close", |screen| {
        screen.find_tag("some.txt").is_none().then_some(())
    });
    let refused = home.run(&["window", "-w", "7", "read"]);
    assert!(
        refused.stderr.contains("apex window ls"),
        "{}",
        refused.stderr
    );
}

/// Each of it starts others as long as it may, and goes on when it may not.
const BOMB: &str = "#!/bin/bash\ntrap '' HUP\nwhile :; do \"$0\" $1 & done 2>/dev/null\n";

#[test]
fn a_fork_bomb_disturbs_nobody_else_and_ends_with_its_window() {
    const COUNT: usize = 100;
    let home = Home::new();
    let _daemon = home.daemon();
    let mut pty = Pty::apex(&home, &[]);
    open_shell(&mut pty);
    let path = home.files().join("bomb");
    fs::write(&path, BOMB).unwrap();
    fs::set_permissions(&path, Permissions::from_mode(0o755)).unwrap();
    let mark = format!("bomb-{}", std::process::id());
    // The limit counts all that a user runs, and does not hold for root: it has a user of its own.
    let is_root = rustix::process::geteuid().is_root();
    let (user, running) = if is_root {
        ("setpriv --reuid 54321 --clear-groups", 0)
    } else {
        ("", Process::all().count() * 8)
    };
    let limit = running + COUNT;
    pty.keys(&format!(
        "cp {} /tmp/{mark}; {user} bash -c 'ulimit -u {limit}; exec /tmp/{mark} {mark}'\r",
        text(&path)
    ));
    let patience = Patience::new();
    while count_with(&mark) < COUNT / 2 {
        patience.check(|| pty.text());
    }
    super::term_cli::Terminal::new(&home, "echo another shell").wait("another shell");
    assert!(count_with(&mark) > 0);
    execute_in_tag(&mut pty, "Delete");
    while count_with(&mark) > 0 {
        patience.check(|| format!("{} are alive\n{}", count_with(&mark), pty.text()));
    }
    fs::remove_file(format!("/tmp/{mark}")).unwrap();
}
