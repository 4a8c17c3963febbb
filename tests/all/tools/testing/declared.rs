//! The commands and runners that a project declares itself.

use std::fs;

use super::{MENU, Project};

const PROJECT_RUNNERS: &str = include_str!("../../../../plugins/test/fixtures/project-1.toml");

#[test]
fn unittest_is_driven_like_pytest() {
    let text = "import unittest
class A(unittest.TestCase):
    def test_good(self): pass
    def test_good_not(self):
        why = 'wrong'
        self.assertFalse(41, why)
";
    let other = "import unittest\nclass B(unittest.TestCase):\n    def test_b(self): pass\n";
    let files = [
        ("tests/test_a.py", text),
        ("tests/test_b.py", other),
        ("setup.py", ""),
    ];
    let mut project = Project::new(&files);

    assert!(project.fail("Test package").contains("1 failed, 2 passed"));
    project.see(&["self.assertFalse(41, why)", "wrong"]);
    project.keys(&[MENU, "r\r", "#", MENU, "x"]);
    project.wait_summary("1 passed");
}

#[test]
fn a_project_whose_files_are_not_all_known_does_not_pass() {
    let text = "import unittest\nclass A(unittest.TestCase):\n    def test_a(self): pass\n";
    let project = Project::new(&[("test_a.py", text), ("setup.py", "")]);
    project.editor.home.file(".ignore", &vec![b'#'; 2 << 20]);

    let error = project.fail("Test project");
    let summary = "incomplete, 1 passed; some tests may not have been found: skipped ";
    assert!(error.contains(summary), "{error}");
    project.see(&["some tests may not have been found"]);
}

#[test]
fn an_exception_is_marked_where_it_was_raised_and_not_at_its_cause() {
    let library = "def get():
    try:
        return [][9]
    except IndexError:
        raise ValueError(str(40 + 1))
";
    let test = "import unittest, library
class A(unittest.TestCase):
    def test_a(self): library.get()
";
    for config in [
        ("setup.py", ""),
        ("pytest.ini", "[pytest]\naddopts = --tb=short\n"),
    ] {
        let project = Project::new(&[("library.py", library), ("test_a.py", test), config]);
        assert!(project.fail("Test package").contains("1 failed"));
        project.see(&["raise ValueError", "ValueError: 41"]);
    }
}

#[test]
fn unittest_s_broken_files_and_classes_each_fail_again() {
    let class = "import unittest
class A(unittest.TestCase):
    @classmethod
    def setUpClass(cls): raise OSError('early')
    def test_a(self): pass
";
    let project = Project::new(&[
        ("t/test_a.py", class),
        ("t/test_b.py", "import absent"),
        ("t/test_c.py", "("),
        ("t/__init__.py", ""),
    ]);

    for command in ["Test package", "Test failed"] {
        assert!(project.fail(command).ends_with(": 3 failed\n"));
        project.wait_text("+Tests", |text| {
            let rows = [
                "OSError: early",
                "test_b.py  ModuleNot",
                "test_c.py  SyntaxError",
            ];
            rows.iter().all(|row| text.contains(row))
        });
    }
}

#[test]
fn a_test_in_a_base_class_runs_for_the_classes_of_any_file_that_inherit_it() {
    for (import, parent) in [("pytest", "object"), ("unittest", "unittest.TestCase")] {
        let heirs = format!(
            "import {import}\nfrom base import Common
class TestOne(Common, {parent}): n = 1
class TestTwo(Common, {parent}): n = 0
class TestOther({parent}):\n    def test_n(self): pass\n"
        );
        let base = "class Common:\n    def test_n(self): assert self.n\n    def test_m(self): pass";
        let project = Project::new(&[("base.py", base), ("test_a.py", &heirs)]);

        project.editor.window(&["select", "2"]);
        let error = project.fail("Test cursor");
        assert!(error.ends_with("1 failed, 1 passed\n"), "{import}: {error}");
    }
}

#[test]
fn node_runs_with_the_script_s_variables_and_options_and_a_real_terminal_type() {
    let text = "const {describe, it} = require('node:test')
describe('a', () => {
  it('good', () => require('assert').equal(`${process.env.A} ${loaded}`, 'b c true'))
  it('good_not', () => {
    const why = process.env.TERM == 'dumb' ? 'dumb' : 'wrong'
    throw Error(why + 41)
  })
})
";
    let script = "npm run lint && A='b c' node -r ./setup.js --test t/*.js";
    let manifest = format!(r#"{{"scripts": {{"lint": "test -e clean", "test": "{script}"}}}}"#);
    let files = [
        ("t/a.js", text),
        ("t/b.js", "require('node:test')('b', () => {})"),
        ("setup.js", "globalThis.loaded = true"),
        ("package.json", &manifest),
    ];
    let project = Project::new(&files);

    project.editor.window(&["select", "3"]);
    assert_eq!(project.pass("Test cursor"), "1 passed");
    assert!(project.fail("Test file").contains("1 failed, 1 passed"));
    assert!(!project.fail("Test project").contains("passed"));
    project.editor.home.file("clean", b"");
    assert!(project.fail("Test project").contains("1 failed, 2 passed"));
    project.see(&["throw Error", "wrong41"]);
}

#[test]
fn a_step_after_the_runner_fails_the_project_and_is_named_in_a_narrower_run() {
    let manifest = r#"{"scripts": {"test": "node --test a.test.js && node more.js"}}"#;
    let project = Project::new(&[
        ("a.test.js", "require('node:test')('a', () => {})"),
        ("more.js", "throw Error('broken')"),
        ("package.json", manifest),
    ]);

    assert!(project.fail("Test project").contains("1 error, 1 passed"));
    assert!(project.fail("Test failed").contains("1 error"));
    assert_eq!(project.pass("Test file"), "1 passed");
    project.pass("Test output");
    project.wait_text("+TestOutput", |it| {
        it.contains("Left out of the script `test`: `node more.js`")
    });
}

#[test]
fn an_unknown_runner_shows_its_output_and_status() {
    let manifest = r#"{"scripts": {"test": "echo 7 exam''ples && test -e ok"}}"#;
    let project = Project::new(&[("a.js", ""), ("package.json", manifest)]);

    let error = project.fail("Test file");
    assert!(
        error.contains("1 command failed; `npm run test` runs all"),
        "{error}"
    );
    project.see(&["7 examples"]);

    project.editor.home.file("ok", b"");
    assert_eq!(project.pass("Test failed"), "1 command passed");
}

#[test]
fn a_project_s_own_runner_needs_trust_and_only_its_new_reports_count() {
    let report = |inner| format!("<testsuite><testcase name='a'>{inner}</testcase></testsuite>");
    let script = format!("touch ran; echo \"{}\" >out/new.xml", report(""));
    let project = Project::untrusted(&[
        ("a.case", ""),
        ("suite.sh", &script),
        ("out/old.xml", &report("<failure/>")),
        (".apex/test.toml", PROJECT_RUNNERS),
    ]);
    let files = project.editor.home.files();

    assert!(project.fail("Test file").contains("trust"));
    assert!(!files.join("ran").exists());

    project.editor.home.ok(&["trust"]);
    assert_eq!(project.pass("Test file"), "1 passed");

    fs::write(files.join("suite.sh"), "echo '<testsuite><' >out/cut.xml").unwrap();
    let error = project.fail("Test file");
    assert!(error.contains("incomplete; cannot read"), "{error}");
}
