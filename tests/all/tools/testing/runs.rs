//! Runs that cannot start or do not end.

use std::fs;

use apex_tests::harness::home::Patience;
use apex_tests::harness::running;

use super::{MENU, Project, TOP, runnable};

const CONFIG: &str = include_str!("../../../../plugins/test/fixtures/config-1.toml");

fn configure(project: &Project, text: &str) {
    runnable::configure(&project.editor.home, "test", text);
}

#[test]
fn a_run_needs_its_runner_trust_and_saved_files_and_nothing_is_not_a_pass() {
    let mut project = Project::untrusted(&[("a.t", "touch ran\n")]);
    let ran = project.editor.home.files().join("ran");
    assert!(project.fail("Test file").contains("no test runner"));
    configure(&project, &CONFIG.replace("\"sh\"", "\"absent\""));
    assert!(project.fail("Test file").contains("apt install dash"));
    configure(&project, CONFIG);
    project.keys(&[MENU, "a"]);
    project.see(&["waiting for you to trust"]);
    assert!(!ran.exists());
    project.editor.home.ok(&["trust"]);
    project.wait_summary("no test matched");
    assert!(project.fail("Test last").contains("no test matched"));

    // Running the summary's row repeats the run.
    fs::remove_file(&ran).unwrap();
    project.keys(&[MENU, "r", TOP, "t", "\x1b[27u"]);
    let patience = Patience::new();
    while !ran.exists() {
        patience.check(|| project.editor.ui.text());
    }
    project.wait_summary("no test matched");

    fs::remove_file(&ran).unwrap();
    project.keys(&[" "]);
    project.wait_text("a.t", |it| it.starts_with(' '));
    fs::write(&project.editor.path, "touch ran too").unwrap();
    for _ in 0..2 {
        assert!(project.fail("Test file").contains("cannot save a.t"));
    }
    assert_eq!(fs::read(&project.editor.path).unwrap(), b"touch ran too");
    assert!(!ran.exists());
}

#[test]
fn the_nearest_virtual_environment_is_used_and_named_if_it_lacks_pytest() {
    let project = Project::new(&[("a=b/p/test_a.py", ""), ("a=b/p/pytest.ini", "")]);
    let python = running::directory("python").join("bin/python");
    let arguments = ["-m", "venv", "--without-pip", "a=b/venv"];
    assert!(
        project
            .editor
            .home
            .program(&python, &arguments)
            .status()
            .unwrap()
            .success()
    );
    project.fail("Test file");
    project.wait_text("+Tests", |it| {
        it.contains("a=b/venv/bin/python -m pip install pytest")
    });
}

#[test]
fn no_process_outlives_a_rerun_a_stop_the_tool_or_the_daemon() {
    let script = "setsid sleep 600 &\necho $! >>pids\necho ok 1 run$(wc -l <pids)\nyes flood\n";
    let mut project = Project::new(&[("a.t", script)]);
    configure(&project, CONFIG);
    let pids = project.editor.home.files().join("pids");
    let wait_alive = |count| {
        let pids = fs::read_to_string(&pids).unwrap();
        let patience = Patience::new();
        while pids
            .lines()
            .filter(|it| apex_tests::harness::processes::is_running(it))
            .count()
            != count
        {
            patience.check(|| format!("{count} of {pids} should run"));
        }
    };
    for round in 1..=4 {
        project.keys(&[MENU, "f"]);
        project.see(&[&format!("✓ run{round}")]);
        wait_alive(1);
        match round {
            1 => continue,
            2 => project.keys(&[MENU, "s"]),
            3 => project.editor.restart_tool(),
            _ => project.editor.kill_daemon(),
        }
        wait_alive(0);
        project.wait_summary(if round == 2 {
            "stopped, 1 passed"
        } else {
            "no results"
        });
    }
}

#[test]
fn the_failures_run_again_after_one_is_renamed_and_a_file_is_deleted() {
    let failing = "def test_old(): assert 0\n";
    let project = Project::new(&["test_a.py", "test_b.py", "test_c.py"].map(|it| (it, failing)));
    assert!(project.fail("Test package").contains("3 failed"));
    project
        .editor
        .home
        .file("test_b.py", b"def test_new(): pass\n");
    fs::remove_file(project.editor.home.files().join("test_c.py")).unwrap();
    assert!(project.fail("Test failed").contains("1 failed, 1 passed"));
}

#[test]
fn a_failure_that_a_run_did_not_reach_is_still_a_failure() {
    let text = "import os\ndef test_a(): assert os.path.exists('ok')\ndef test_b(): assert 0\n";
    let project = Project::new(&[("test_a.py", text), ("pytest.ini", "")]);
    assert!(project.fail("Test file").contains("2 failed"));
    project
        .editor
        .home
        .file("pytest.ini", b"[pytest]\naddopts = -x\n");
    assert!(project.fail("Test failed").contains("1 failed"));
    project.editor.home.file("ok", b"");
    assert!(project.fail("Test failed").contains("1 failed, 1 passed"));
}

#[test]
fn a_crash_a_skip_and_a_missing_test_each_have_their_reason() {
    let text = "import os, pytest
def test_fails(): assert 0
def test_skips(): pytest.skip('no database')
def test_prints(): print('some' + 'thing')
def test_dies(): os._exit(0)
def test_never(): pass
class Helper:
    def test_unseen(self): pass
";
    let mut project = Project::new(&[("test_a.py", text)]);
    assert!(project.fail("Test file").contains("exited with code 0"));
    project.wait_summary("incomplete, 2 failed, 1 passed, 1 skipped, 1 not run");
    project.wait_text("+Tests", |it| {
        it.contains("test_skips  no database") && it.contains("test_dies  did not finish")
    });
    project.keys(&[MENU, "r", "\x1b[1;5F\x1b[A", "o"]);
    project.wait_text("+TestOutput", |it| it.ends_with("call:\nsomething\n"));
    project.editor.window(&["select", "8"]);
    let missing = project.fail("Test cursor");
    assert!(
        missing.contains("no test matched; ERROR: not found"),
        "{missing}"
    );
}

#[test]
fn a_project_runs_each_package_once_and_names_a_runner_that_is_missing() {
    let project = Project::new(&[
        ("test_a.py", "def test_a(): pass"),
        ("inner/tox.ini", ""),
        ("inner/test_b.py", "def test_b(): pass"),
        ("vendor/a.t", "echo not ok 1 foreign"),
    ]);
    let passed = project.editor.window(&["exec", "--wait", "Test project"]);
    assert_eq!(passed.text(), "2 passed\n");
    project.editor.home.file("a.t", b"");
    let other = "runner.t = {files = ['*.t'], command = ['absent', '...'], output = 'json'}";
    configure(&project, other);
    let error = project.fail("Test last");
    assert!(
        error.contains("incomplete, 2 passed; absent is not installed"),
        "{error}"
    );
}

#[test]
fn the_results_are_hidden_from_a_file_of_another_project() {
    let mut project = Project::new(&[("test_a.py", "def test_a(): pass"), ("other/b", "beta")]);
    project.editor.home.git(&["init", "other"]);
    project.editor.command("Test file");
    project.wait_summary("1 passed");
    project.see(&["Tests"]);

    let other = project.editor.home.files().join("other/b");
    project.editor.command(&format!("New {}", other.display()));
    project.editor.ui.wait_for("beta");
    project.editor.command("Test hide");
    project.editor.ui.wait_gone("Tests");
}

#[test]
fn the_counts_are_those_of_pytest() {
    let text = "import pytest
@pytest.fixture
def before(): raise OSError
@pytest.fixture
def after():
    yield
    raise OSError
def test_a(before): pass
def test_b(after): pass
def test_c(subtests):
    with subtests.test(): assert 0
    with subtests.test(): assert 0
";
    let project = Project::new(&[("test_a.py", text), ("test_b.py", "import absent")]);
    project.fail("Test package");
    project.wait_summary("3 failed, 3 errors, 1 passed");
    let window = project.editor.window(&["exec", "--wait", "Test output"]);
    assert_eq!(window.code, Some(0));
    project.wait_text("+TestOutput", |it| {
        it.contains("3 failed, 1 passed, 3 errors")
    });
}

#[test]
fn a_button_runs_its_own_test_before_any_other_run() {
    let text = "import unittest\nclass A(unittest.TestCase):\n    \
        def test_a(self): self.fail()\n    def test_b(self): pass\n";
    let mut project = Project::new(&[("test_a.py", text), ("setup.py", "")]);
    let ui = &mut project.editor.ui;
    let (x, y) = ui.wait_for("pass  [Run]");
    ui.click(apex_tests::harness::pty::Button::B1, (x + 7, y));
    project.wait_summary("1 passed");
}
