//! Terminals outlive the daemon, and leave no process behind when they are closed.

use std::fs;
use std::path::Path;

use apex_tests::harness::home::{Daemon, Patience};
use apex_tests::harness::processes::is_running;
use apex_tests::harness::{Ended, Home};
use rustix::process::{Pid, Signal, kill_process};

use super::term_cli::Terminal;

fn replace(home: &Home) -> Daemon {
    let mut command = home.daemon_after(":");
    command.arg("--replace");
    Home::start(command)
}

fn wait_for_exit(pids: &str) {
    let patience = Patience::new();
    while pids.split_whitespace().any(is_running) {
        patience.check(|| format!("one of {pids} is still running"));
    }
}

fn kill(pid: &str, signal: Signal) {
    kill_process(Pid::from_raw(pid.parse().unwrap()).unwrap(), signal).unwrap();
}

/// Returns the numbers on complete lines.
fn numbers(stream: &Terminal<'_>) -> Vec<u64> {
    let text = stream.read();
    let number = |line: &str| line.strip_prefix('<')?.strip_suffix('>')?.parse().ok();
    text.lines().filter_map(number).collect()
}

#[test]
fn vim_and_a_stream_survive_twenty_replacements_and_twenty_kills() {
    let home = Home::new();
    let mut daemon = replace(&home);
    let vim = Terminal::new(
        &home,
        "echo before; vim -u NONE -N -n -i NONE notes; exit 7",
    );
    let stream = "i=0; while :; do i=$((i+1)); echo \"<$i>\"; sleep 0.01; done";
    let stream = Terminal::new(&home, stream);
    vim.wait("New");
    vim.send("iunsaved");
    let (mut expected, mut seen) = (String::from("unsaved\n"), 0);
    for round in 0..40 {
        let line = format!("round {round}.");
        vim.send(&line);
        vim.wait(&format!("round {round}\\."));
        expected += &format!("{line}\n");
        if round < 20 {
            assert!(std::mem::replace(&mut daemon, replace(&home)).wait());
        } else {
            drop(daemon);
            daemon = replace(&home);
        }
        assert!(vim.read().contains(&line));
        let numbers = numbers(&stream);
        let is_next = |a: &u64, b: &u64| if round < 20 { a + 1 == *b } else { a < b };
        assert!(numbers.is_sorted_by(is_next), "{round}: {numbers:?}");
        assert!(
            seen == 0 || numbers.contains(&seen),
            "{round}: {seen} is gone"
        );
        seen = numbers.last().copied().unwrap_or(0);
    }
    stream.wait(&format!("<{}>", seen + 100));
    vim.send("end\x1b:wq");
    assert_eq!(vim.status(), 7);
    assert_eq!(
        fs::read_to_string(home.files().join("notes")).unwrap(),
        expected + "end\n"
    );
    assert!(vim.read().starts_with("before\n"), "{}", vim.read());
}

#[test]
fn output_and_exit_status_wait_for_the_next_daemon() {
    let home = Home::new();
    let daemon = replace(&home);
    let script = "trap 'echo last words; exit 5' TERM; echo $$ .; while :; do sleep 0.02; done";
    let terminal = Terminal::new(&home, script);
    let pid = terminal.wait("[0-9]+ ");
    drop(daemon);
    kill(&pid, Signal::TERM);
    wait_for_exit(&pid);
    assert_eq!(terminal.status(), 5);
    assert!(terminal.read().ends_with("last words\n"));
}

#[test]
fn closing_terminals_leaves_no_process() {
    for command in [&["daemon", "stop"][..], &["kill", "main"], &[]] {
        for is_killed in [false, true] {
            let home = Home::new();
            let daemon = replace(&home);
            let script = "(trap '' HUP; exec sleep 1000) & echo $! $$ $PPID .; wait";
            let pids = Terminal::new(&home, script).wait("([0-9]+ )([0-9]+ )([0-9]+ )");
            if is_killed {
                drop(daemon);
            } else {
                home.ok(&["daemon", "restart"]);
            }
            assert!(pids.split(' ').all(is_running));
            if command.is_empty() {
                // Without its session, a terminal can never be adopted.
                drop(home);
            } else {
                home.ok(command);
                assert!(!pids.split(' ').take(2).any(is_running), "{command:?}");
            }
            wait_for_exit(&pids);
        }
    }
}

#[test]
fn del_spares_detached_jobs_and_ends_the_others() {
    const ORDINARY: &str = "sleep 60 & echo $! >>ended; sleep 60 & kill -STOP $!; echo $! >>ended";
    const DETACHED: &str = "nohup sleep 60 & echo $! >>spared; \
        setsid sh -c 'echo $$ >>spared; exec sleep 60' & \
        until [ $(wc -l <spared) = 2 ]; do :; done; \
        until ps -o comm= -p $(head -n1 spared) | grep -q sleep; do :; done";
    for (shell, disown) in [
        ("bash --norc", "sleep 60 & echo $! >>spared; disown $!"),
        ("dash", ":"),
    ] {
        let home = Home::new();
        let _daemon = replace(&home);
        let terminal = Terminal::new(&home, &format!("exec {shell}"));
        terminal.send(&format!(
            "echo $$ $PPID >ended; {ORDINARY}; {DETACHED}; {disown}"
        ));
        terminal.send("sh -c 'trap \"\" HUP; echo $$ >>ended; echo be\"\"gun; exec sleep 60'");
        terminal.wait("begun");
        home.ok(&["window", "-w", &terminal.window, "exec", "Delete"]);
        let read = |name| fs::read_to_string(home.files().join(name)).unwrap();
        wait_for_exit(&read("ended"));
        for pid in read("spared").lines() {
            assert!(is_running(pid), "{shell}: {pid} of {}", read("spared"));
            kill(pid, Signal::KILL);
        }
    }
}

#[test]
fn the_text_behind_a_full_screen_program_survives_a_reboot() {
    let home = Home::new();
    let daemon = replace(&home);
    let script = r"seq 30; printf '\033[?1049h\033[H'; echo $PPID $$ .; read x";
    let terminal = Terminal::new(&home, script);
    let pids = terminal.wait("[0-9]+ [0-9]+ ");
    home.wait_kept();
    drop(daemon);
    kill(pids.split(' ').next().unwrap(), Signal::KILL);
    wait_for_exit(&pids);
    let _daemon = replace(&home);
    assert_eq!(terminal.status(), 137);
    let lines: String = (1..=30).map(|number| format!("{number}\n")).collect();
    assert_eq!(terminal.read(), format!("{lines}{pids} .\n"));
}

#[test]
fn a_terminal_without_its_holder_lasts_as_long_as_the_daemon() {
    let home = Home::new();
    let daemon = replace(&home);
    let terminal = Terminal::new(&home, "echo $PPID .; read x; echo got $x; read x");
    kill(&terminal.wait("[0-9]+ "), Signal::KILL);
    terminal.send("it");
    terminal.wait("got it");
    home.wait_kept();
    drop(daemon);
    let _daemon = replace(&home);
    assert_eq!(terminal.status(), 137);
    assert!(terminal.read().contains("got it"));
}

#[test]
fn replacing_a_daemon_that_cannot_hand_over_warns() {
    let home = Home::new();
    // Like a released daemon, it holds the lock and a pty, and does not handle SIGUSR1.
    let script = "exec 3<>/dev/ptmx 4>$XDG_RUNTIME_DIR/apex/apexd.lock; flock 4; printf $$ >&4; \
                  echo ready now; exec sleep 1000";
    let _old = Home::start(home.program(Path::new("sh"), &["-c", script]));
    let mut new = home.daemon_after(":");
    let ended = Ended::new(
        new.args(["--replace", "--idle-exit", "0"])
            .output()
            .unwrap(),
    );
    assert_eq!(ended.code, Some(0), "{}", ended.stderr);
    assert!(
        ended
            .stderr
            .starts_with("warning: the running apexd is too old"),
        "{}",
        ended.stderr
    );
}
