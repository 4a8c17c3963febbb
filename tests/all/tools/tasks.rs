//! The `task` tool.

use std::fs;

use apex_tests::harness::Editor;
use apex_tests::harness::home::{Daemon, Patience};
use apex_tests::harness::processes::is_running;
use apex_tests::harness::pty::Button;

use super::runnable;

const REPEAT: &str = "\x1bX";

fn open(files: &[(&str, &str)]) -> (Editor, Daemon) {
    let (editor, daemon) = runnable::open("task", &[], files);
    editor.home.ok(&["trust"]);
    (editor, daemon)
}

#[test]
fn a_picked_task_runs_in_the_panel_has_errors_to_visit_and_repeats_with_one_key() {
    let makefile = "check: ## Looks closely\n\t@it=$$(head -1 a.txt); echo a.txt:2: saw $$it; \
        seq 99; echo done with $$it; false";
    let (mut editor, _daemon) = open(&[("a.txt", "one\ntwo\n"), ("Makefile", makefile)]);

    editor.command("Task");
    editor.ui.wait_for("Looks closely");
    editor.ui.keys("\r");
    editor.ui.wait_for("make: check exited with code 2");

    // The location has scrolled out of the panel, and the keyboard has stayed in the file.
    editor.command("NextError");
    editor.ui.wait_for("saw one");
    editor.ui.keys("\x1b[1;5Hn");
    editor.ui.wait_for("none");

    // The notice of the first run has the same text as that of the second.
    editor.ui.keys(REPEAT);
    editor.ui.wait_for("done with none");
    editor.command("NextError");
    editor.ui.wait_for("saw none");
}

#[test]
fn a_task_that_is_repeated_in_its_own_terminal_gets_the_keyboard_again() {
    let makefile = "ask:\n\t@echo >>runs; echo name$$(wc -l <runs)?; read it; echo hello $$it";
    let (mut editor, _daemon) = open(&[("Makefile", makefile)]);

    editor.command("Task ask");
    let prompt = editor.ui.wait_for("name1?");
    editor.ui.click(Button::B1, prompt);
    editor.ui.keys("you\r");
    editor.ui.wait_for("ended");

    editor.ui.keys(REPEAT);
    editor.ui.wait_for("name2?");
    editor.ui.keys("again\r");
    editor.ui.wait_for("hello again");
}

#[test]
fn a_script_lists_and_runs_the_tasks_of_each_kind_and_gets_their_status() {
    let tasks = r#"{"tasks": [ // A comment
        {"label": "all", "type": "shell", "command": "echo ${input:who} ${fileBasename} >>../log",
            "dependsOn": "npm: a", "options": {"cwd": "p"}}],
        "inputs": [{"id": "who", "type": "promptString", "default": "$(me);"}]}"#;
    let (editor, _daemon) = open(&[
        ("p/f.txt", ""),
        ("p/package.json", r#"{"scripts": {"b": "exit 3"}}"#),
        (
            "package.json",
            r#"{"scripts": {"a": "echo $npm_lifecycle_event >>log"}}"#,
        ),
        ("Makefile", "a:\n"),
        (".vscode/tasks.json", tasks),
    ]);
    let run = |command| editor.window(&["exec", "--wait", command]);

    assert_eq!(run("Task").text(), "all\nnpm: b (p)\nnpm: a\nmake: a\n");
    assert_eq!(run("Task all").code, Some(0));
    let log = fs::read_to_string(editor.home.files().join("log"));
    assert_eq!(log.unwrap(), "a\n$(me); f.txt\n");

    for (command, expected) in [
        ("Task b", "npm: b (p) exited with code 3"),
        ("TaskAgain", "npm: b (p) exited with code 3"),
        ("Task a", "a is ambiguous"),
        ("Task c", "there is no task"),
        ("TaskStop", "no task is running"),
    ] {
        let error = run(command).stderr;
        assert!(error.contains(expected), "{command}: {error}");
    }

    editor.home.file("p/package.json", b"{,}");
    assert!(run("Task b").stderr.contains("p/package.json: key must be"));
}

#[test]
fn a_list_that_lacks_the_tasks_of_a_file_fails_a_script() {
    let (editor, _daemon) = open(&[("a.txt", ""), ("justfile", "a:\n")]);
    let too_large = vec![b'#'; 9 << 20];
    for (name, contents) in [
        ("package.json", &b"{,}"[..]),
        ("package.json", &too_large),
        ("Makefile", &too_large),
    ] {
        let path = editor.home.file(name, contents);
        let listed = editor.window(&["exec", "--wait", "Task"]);
        assert_eq!((listed.code, &*listed.text()), (Some(1), "just: a\n"));
        assert!(listed.stderr.contains(name), "{}", listed.stderr);
        fs::remove_file(path).unwrap();
    }
}

#[test]
fn the_recipes_that_a_justfile_imports_are_listed_once() {
    let (editor, _daemon) = open(&[
        (
            "justfile",
            "import 'ci/a.just'\nimport? 'none.just'\nown:\n",
        ),
        ("ci/a.just", "import \"b.just\" # More\nown:\nlint:\n"),
        ("ci/b.just", "import '../justfile'\nimport-data:\n"),
    ]);
    let listed = editor.window(&["exec", "--wait", "Task"]).text();
    assert_eq!(listed, "just: own\njust: lint\njust: import-data\n");
}

#[test]
fn a_task_needs_trust_and_its_earlier_run_ends_before_it_starts_again() {
    let makefile = "serve:\n\t@trap 'sleep 0.2; touch cleaned; exit' INT; echo $$$$ >>pids; \
        echo run$$(wc -l <pids); while :; do sleep 1; done";
    let (mut editor, _daemon) = runnable::open("task", &[], &[("Makefile", makefile)]);
    let pids = editor.home.files().join("pids");
    let running = || {
        let all = fs::read_to_string(&pids).unwrap();
        all.lines().filter(|pid| is_running(pid)).count()
    };

    let refused = editor.window(&["exec", "--wait", "Task serve"]);
    assert!(refused.stderr.contains("trust") && !pids.exists());

    editor.home.ok(&["trust"]);
    editor.command("Task serve");
    editor.ui.wait_for("run1");
    editor.ui.keys(REPEAT);
    editor.ui.wait_for("run2");
    assert_eq!(running(), 1);
    assert!(editor.home.files().join("cleaned").exists());

    editor.command("TaskStop");
    let patience = Patience::new();
    while running() > 0 {
        patience.check(|| "the task should have ended".into());
    }
}
