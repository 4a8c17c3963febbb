//! `apex tool test` with scripts.

use std::fs;
use std::process::Command;

use apex_tests::harness::home::{Patience, built};
use apex_tests::harness::{Ended, Home};
use rustix::process::{Pid, Signal, kill_process};

const PASSING: &str = "\
file src/a.txt
| one
| two cats
| 三 cats
shell git add . && git commit -m first
open src/a.txt
run Occur cats
expect screen contains
| two cats
| 三 cats
key Down Enter
expect screen lacks via occur-c
type >
click one
type \"1\\n\"
key Ctrl-S
expect buffer src/a.txt contains >
expect file src/a.txt contains \"1\\none\\n\"
expect file b.txt missing
expect log contains starts org.apex.test.occur-c
";

/// Returns the command that runs scripts, with temporary files in the home's `tmp`.
fn test(home: &Home, tool: &str, scripts: &[(&str, &str)]) -> Command {
    for end in ["wasm", "toml"] {
        home.file(&format!("{tool}.{end}"), &built(tool, end));
    }
    let mut command = home.command(&["tool", "test", &format!("{tool}.wasm")]);
    for (name, text) in scripts {
        home.file(name, text.as_bytes());
        command.arg(name);
    }
    fs::create_dir_all(home.path().join("tmp")).unwrap();
    command.env("TMPDIR", home.path().join("tmp"));
    command
}

fn is_clean(home: &Home) -> bool {
    home.path().join("tmp").read_dir().unwrap().count() == 0
}

#[test]
fn scripts_drive_a_tool_and_a_failure_shows_its_line_and_the_screen() {
    let home = Home::new();
    let failing = "file a\n| one\nopen a\ntimeout 1\nexpect buffer a is\n| two\n";
    let scripts = [("bad.test", failing), ("good.test", PASSING)];
    let ended = Ended::new(test(&home, "occur-c", &scripts).output().unwrap());
    assert_eq!(
        ended.text(),
        "occur-c may do this during the test:\n  \
         Read all open files: searches the buffer and marks its lines\n  \
         Open any file: previews and opens the line that you pick\n\
         FAILED bad.test\npassed good.test\n",
        "{}",
        ended.stderr
    );
    assert_eq!(ended.code, Some(1));
    for part in [
        "apex: bad.test:5: expect buffer a is\n",
        "  - two\n  + one\nthe screen:\n",
        "the log of occur-c:\n",
        "1 of 2 tests failed",
    ] {
        assert!(ended.stderr.contains(part), "{}", ended.stderr);
    }
    assert!(is_clean(&home) && !home.socket().exists());
    assert!(!home.path().join("config/apex/grants.toml").exists());
}

#[test]
fn a_crash_fails_the_test_at_once() {
    let home = Home::new();
    let script = "file a\nopen a\ntimeout 3600\nexpect log contains never\n";
    let ended = Ended::new(test(&home, "trap", &[("a.test", script)]).output().unwrap());
    assert_eq!(ended.code, Some(1));
    for part in ["trap has failed: ", "traps, as it is meant to"] {
        assert!(ended.stderr.contains(part), "{}", ended.stderr);
    }
}

#[test]
fn a_permission_that_reaches_outside_the_test_must_be_allowed() {
    let home = Home::new();
    let script =
        "file a.txt\nopen a.txt\nrun Call features\nexpect buffer +Errors contains files\n";
    let ended = Ended::new(
        test(&home, "caller", &[("a.test", script)])
            .output()
            .unwrap(),
    );
    assert_eq!(ended.code, Some(1));
    let (_, advice) = ended.stderr.split_once("start the script with `").unwrap();
    let (allow, _) = advice.split_once('`').unwrap();
    assert!(allow.contains("process.run"), "{allow}");
    let script = format!("{allow}\n{script}");
    let ended = Ended::new(
        test(&home, "caller", &[("a.test", &script)])
            .output()
            .unwrap(),
    );
    assert_eq!(ended.code, Some(0), "{}", ended.stderr);
}

#[test]
fn an_interrupted_or_killed_test_leaves_no_process_or_file() {
    let script = "\
file a
open a
timeout 3600
shell
| mkdir locked && touch locked/file && chmod -w locked
| (sleep 3600 & echo $! >\"$SCRIPT_DIR/new\")
| mv \"$SCRIPT_DIR/new\" \"$SCRIPT_DIR/pid\"
expect screen contains never
";
    for (signal, code) in [(Signal::INT, Some(130)), (Signal::KILL, None)] {
        let (home, patience) = (Home::new(), Patience::new());
        let child = test(&home, "occur-c", &[("a.test", script)])
            .spawn()
            .unwrap();
        let orphan = loop {
            if let Ok(pid) = fs::read_to_string(home.files().join("pid")) {
                break Pid::from_raw(pid.trim().parse().unwrap()).unwrap();
            }
            patience.check(|| "the script has not reached its shell step".into());
        };
        kill_process(Pid::from_child(&child), signal).unwrap();
        // The output stays open until the process that cleans up has exited.
        assert_eq!(child.wait_with_output().unwrap().status.code(), code);
        assert!(is_clean(&home));
        // On the portable layer, it is a zombie until process 1 collects it.
        assert!(!apex_sys::process::Process::from(orphan).is_running());
    }
}
