//! Choosing what to debug.

use super::{BREAK, DEBUG, DEBUG_TEST, Project, RESTART, STOP};

const LAUNCH: &str = r#"{
  // The first needs an adapter that apex lacks.
  "configurations": [
    {"name": "Browser", "type": "chrome", "request": "launch"},
    {
      "name": "Greeting", "type": "python", "request": "launch", "program": "${file}",
      "args": ["${input:who}"], "envFile": "${workspaceFolder}/.env",
      "linux": {"env": {"B": "2"}}, "windows": {"program": "${command:none}"},
      "preLaunchTask": "check", "postDebugTask": "clean",
    },
  ],
  "inputs": [{"id": "who", "type": "promptString", "description": "Whom"}],
}"#;

#[test]
fn a_configuration_is_picked_built_and_run_as_it_is() {
    let text = "import os, sys\nseen = sys.argv[1] + os.environ['A'] + os.environ['B']\nend = 1\n";
    let tasks = r#"{"tasks": [{"label": "check", "type": "shell",
        "command": "printf 'r\\033[31med '; cat built 2>&1"}]}"#;
    let files = [
        ("a.py", text),
        (".env", "A=1\nB=0\n"),
        (".vscode/launch.json", LAUNCH),
        (".vscode/tasks.json", tasks),
    ];
    let mut project = Project::new(&["python"], &files);
    project.editor.command("Debug Browser");
    project.see("\"chrome\" is not supported");
    project.keys_at(3, &[BREAK, DEBUG, "Greet\ryou $x\r"]);
    assert!(
        project
            .read("+Debug", "the build failed")
            .contains("red cat: built:")
    );
    project.editor.home.file("built", b"");
    project.keys(&[RESTART]);
    project.read("+Variables", "you $x12");
    project.read("+Debug", "\"postDebugTask\" is not supported");
    assert_eq!(project.read("a.py", ""), text);
}

#[test]
fn a_file_gets_its_arguments_as_text_and_keeps_them() {
    let mut project = Project::python("import sys\nseen = '+'.join(sys.argv[1:])\nend = 1\n");
    assert!(project.run("Debug --loud").contains("`file [ARGUMENTS]`"));
    assert!(project.run("Debug file 'a").contains("unclosed quote"));

    project.keys_at(3, &[BREAK]);
    project
        .editor
        .command("Debug file 'a b' ${file} --connect *");
    project.read("+Variables", "a b+${file}+--connect+*");

    project.keys(&[STOP]);
    project.editor.ui.wait_gone("Variables");
    project.keys(&[DEBUG]);
    project.read("+Variables", "a b+${file}+--connect+*");

    project.editor.command("DebugWith");
    project.see("Arguments for a.py");
    project.see("'a b' ${file}");
}

#[test]
fn only_the_test_at_the_cursor_runs() {
    let text = "def test_a():\n    input()\n\ndef test_b():\n    assert 0\n";
    let files = [("p/test_a.py", text), ("p/pytest.ini", "")];
    let mut project = Project::new(&["python"], &files);
    project.keys_at(5, &[BREAK, DEBUG_TEST]);
    project.see_stop("assert 0");
}
