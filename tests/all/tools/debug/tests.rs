//! A test starts in the same way with and without the debugger, and stops at its failure.

use std::collections::BTreeSet;
use std::fs;

use apex_tests::harness::running;

use super::{CONTINUE, DEBUG_TEST, DOWN, Project};
use crate::tools::runnable;

/// The starts of the variables that belong to a terminal, a shell or a debugger.
const INCIDENTAL: &str = "_= APEX_ CGO_CFLAGS= COLORTERM= COLUMNS= DEBUGPY_ FORCE_TTY= LINES= \
    NODE_OPTIONS= OLDPWD= PWD= PYDEVD_ SHLVL= TERM VSCODE_INSPECTOR_OPTIONS=";
const MENU: &str = "\x1bU";

/// The test at a line writes its directory, arguments and variables to `seen`, a line each.
/// `shell` runs it too, and the arguments in `added` may differ.
pub(super) fn starts_alike(project: &Project, line: usize, shell: &str, added: &[&str]) {
    let home = &project.editor.home;
    let seen = || {
        let path = home.files().join("seen");
        let text = fs::read_to_string(&path).unwrap();
        fs::remove_file(path).unwrap();
        let differs = |line: &&str| {
            let mut starts = INCIDENTAL.split_whitespace().chain(added.iter().copied());
            starts.any(|it| line.starts_with(it))
        };
        BTreeSet::from_iter(text.lines().filter(|it| !differs(it)).map(String::from))
    };
    home.add_tool("test");
    project.editor.window(&["select", &line.to_string()]);
    assert_eq!(project.run("Test cursor"), "1 passed\n");
    let tested = seen();
    assert!(tested.contains("SETTING=1"));
    assert_eq!(project.run("DebugTest"), "");
    let mut command = home.program("sh".as_ref(), &["-c", shell]);
    let debugged = seen();
    let command = command.envs(running::environment(&project.programs));
    assert!(
        command
            .env("SETTING", "1")
            .output()
            .unwrap()
            .status
            .success()
    );
    for other in [debugged, seen()] {
        assert_eq!(Vec::from_iter(tested.symmetric_difference(&other)), [""; 0]);
    }
}

/// Runs a file, and debugs the row that is so far below its first failure.
pub(super) fn debug_failure(project: &mut Project, count: usize) {
    project.editor.home.add_tool("test");
    assert!(project.run("Test file").contains("failed"));
    project.keys(&[MENU, "r", &DOWN.repeat(count), DEBUG_TEST]);
}

#[test]
fn pytest_starts_alike_with_a_wrapper_and_the_settings_of_vs_code() {
    let text = r#"import os, sys
def test_a():
    lines = [os.getcwd(), *sys.argv, *map("=".join, os.environ.items())]
    open("seen", "w").write("\n".join(lines))
def test_b(): assert 0
"#;
    let settings =
        r#"{"python.testing.pytestArgs": ["-q", "."], "python.testing.pytestPath": "a"}"#;
    let files = [
        ("test_a.py", text),
        (".env", "SETTING=1\n"),
        (".vscode/settings.json", settings),
    ];
    let project = Project::new(&["python"], &files);
    let wrapper = r#"runner.pytest.command = ["env", "WRAPPED=1", "python3", "..."]"#;
    runnable::configure(&project.editor.home, "test", wrapper);
    let shell = "WRAPPED=1 python3 -m pytest -q test_a.py::test_a";
    starts_alike(&project, 2, shell, &[]);
    for name in ["+Tests", "+Debug"] {
        project.read(name, "pytestPath in .vscode/settings.json is ignored");
    }
}

#[test]
fn a_row_is_debugged_with_one_parameter_and_stops_at_the_failure_of_its_subtest() {
    let text = "import os, pytest
@pytest.mark.parametrize('n', [0, 7])
def test_a(n, subtests):
    open('ran', 'a').write(f'{n} {os.getenv(\"ONLY\")}\\n')
    for part in [1, 2]:
        with subtests.test(part=part):
            assert not n  # here
";
    let launch = r#"{"configurations": [{"name": "Tests", "type": "debugpy", "request": "launch",
        "program": "${file}", "purpose": ["debug-test"], "env": {"ONLY": "debugged"}}]}"#;
    let files = [("test_a.py", text), (".vscode/launch.json", launch)];
    let mut project = Project::new(&["python"], &files);
    debug_failure(&mut project, 2);
    project.see_stop(" here");
    project.read("+Variables", "part = 2");
    project.keys(&[CONTINUE]);
    project.read("+Debug", "[exited with code 1]");
    let ran = fs::read_to_string(project.editor.home.files().join("ran"));
    assert_eq!(ran.unwrap(), "0 None\n7 None\n7 debugged\n");
}

#[test]
fn the_interpreter_and_the_variables_of_vs_code_apply_to_a_program_and_a_test() {
    let text = "import os\ndef test_a(): assert os.environ['VIA'] + os.environ['A'] == 'own1'\n";
    let settings = r#"{"python.defaultInterpreterPath": "${workspaceFolder}/own"}"#;
    let files = [
        ("test_a.py", text),
        ("b.py", "import test_a\ntest_a.test_a()\n"),
        ("own", "#!/bin/sh\nVIA=own exec python3 \"$@\"\n"),
        (".env", "A=1\n"),
        (".vscode/settings.json", settings),
    ];
    let mut project = Project::new(&["python"], &files);
    let mode = std::os::unix::fs::PermissionsExt::from_mode(0o755);
    fs::set_permissions(project.editor.home.files().join("own"), mode).unwrap();
    project.editor.home.add_tool("test");
    assert_eq!(project.run("Test file"), "1 passed\n");
    project.editor.command("New b.py");
    project.keys(&[super::DEBUG]);
    project.read("+Debug", "[debugging b.py]\n[exited with code 0]");
}
