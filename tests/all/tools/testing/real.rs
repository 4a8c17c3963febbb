//! The runners other than pytest.

use std::fs;
use std::os::unix::fs::symlink;

use apex_tests::harness::{self, running};

use super::Project;

#[test]
fn go() {
    if harness::is_left_to_long("running") {
        return;
    }
    let text = r#"package p
import "testing"
const why = "wrong"
func TestA(t *testing.T) {
    t.Run("$(a+ good", func(t *testing.T) {})
    t.Run("$(a+ good_not", func(t *testing.T) {
        t.Error(why, 41)
    })
}
"#;
    let other = "package p\nimport \"testing\"\nfunc TestB(t *testing.T) {}";
    let files = [
        ("m/p/a_test.go", text),
        ("m/p/b_test.go", other),
        ("m/go.mod", "module m\n"),
    ];
    Project::new(&files).drive("//");
}

#[test]
fn go_is_incomplete_if_its_own_settings_have_it_fail_fast() {
    if harness::is_left_to_long("running") {
        return;
    }
    let text = r#"package p
import "testing"
func TestA(t *testing.T) { t.Fail() }
func TestB(t *testing.T) { t.Run("a", TestA); t.Run("b", TestA) }
"#;
    let project = Project::new(&[("a_test.go", text), ("go.mod", "module m\n")]);
    let settings = project.editor.home.path().join("config/go");
    fs::create_dir_all(&settings).unwrap();
    fs::write(settings.join("env"), "GOFLAGS=-failfast\n").unwrap();
    let error = project.fail("Test package");
    assert!(error.contains("incomplete, 1 failed, 1 not run"), "{error}");
    project.see(&["✗ . (files)"]);

    project.editor.window(&["select", "4"]);
    let error = project.fail("Test cursor");
    assert!(error.contains("stopped at a subtest"), "{error}");
}

#[test]
fn cargo() {
    if harness::is_left_to_long("running") {
        return;
    }
    let text = r#"mod tests {
    #[test] fn good() {}
    #[test]
    fn good_not() {
        let why = "wrong";
        panic!("{} {}", why, 41);
    }
}
"#;
    let files = [
        ("p/src/a.rs", text),
        ("p/src/lib.rs", "mod a;"),
        ("p/tests/b.rs", "#[test] fn b() {}"),
        ("p/Cargo.toml", "package.name = 'p'"),
        ("Cargo.toml", "workspace.members = ['p']"),
    ];
    Project::new(&files).drive("//");
}

#[test]
fn cargo_leaves_out_the_modules_with_similar_names() {
    if harness::is_left_to_long("running") {
        return;
    }
    let own = "#[test] fn good() {}\n#[test] #[ignore] fn slow() { panic!() }\n";
    let others = "mod a; mod data { #[test] fn b() { panic!() } }\n\
                  mod c { mod a { #[test] fn good() { panic!() } } }";
    let project = Project::new(&[
        ("src/a.rs", own),
        ("src/lib.rs", others),
        ("Cargo.toml", "package.name = 'p'"),
    ]);
    let summary = project.pass("Test file");
    assert!(summary.contains("1 passed, 1 skipped"), "{summary}");

    project.editor.home.file("src/lib.rs", b"mod a; mistake");
    let error = project.fail("Test file");
    assert!(error.contains("1 failed"), "{error}");
}

#[test]
fn vitest() {
    node(
        "vitest",
        "web/[id] (x)/a.test.ts",
        "import {describe, it} from 'vitest'\ntype A = 1\n",
    );
}

#[test]
fn vitest_leaves_out_the_files_with_similar_names() {
    if harness::is_left_to_long("running") {
        return;
    }
    let text = "import {it} from 'vitest'\nit('a', () => { throw 1 })";
    let project = Project::new(&[
        ("a.test.ts", text),
        ("a.test.tsx", text),
        ("data.test.ts", text),
        ("package.json", r#"{"devDependencies": {"vitest": "*"}}"#),
    ]);
    let modules = running::directory("node").join("node_modules");
    symlink(modules, project.editor.home.files().join("node_modules")).unwrap();
    let error = project.fail("Test file");
    assert!(error.contains("test: 1 failed"), "{error}");
}

#[test]
fn jest() {
    node("jest", "web/[id] (x)/a.test.js", "");
}

#[test]
fn mocha_runs_only_the_selected_file_beside_those_of_its_configuration() {
    if harness::is_left_to_long("running") {
        return;
    }
    let text = "describe('a', () => {\n  it('b', () => {})\n  it('c')\n})";
    let project = with_modules(&[
        ("t/a.js", text),
        (
            "t/b.js",
            "describe('d', () => { before(() => no()); it('e', () => {}) })",
        ),
        (".mocharc.json", r#"{"spec": "t/*.js"}"#),
        ("package.json", r#"{"scripts": {"test": "mocha -R dot"}}"#),
    ]);

    assert_eq!(project.pass("Test file"), "1 passed, 1 skipped");
    assert!(
        project
            .fail("Test project")
            .contains("1 error, 1 passed, 1 skipped")
    );
    assert!(project.fail("Test failed").ends_with(": 1 failed\n"));
}

#[test]
fn ava_s_failures_are_found_in_their_files_and_run_again_alone() {
    if harness::is_left_to_long("running") {
        return;
    }
    let test = |body| format!("import test from 'ava'\ntest('a', t => t.{body}())\n");
    let project = with_modules(&[
        ("test/a.mjs", &test("fail")),
        ("test/b.mjs", &test("pass")),
        ("package.json", r#"{"scripts": {"test": "ava"}}"#),
    ]);

    assert!(project.fail("Test project").contains("1 failed, 1 passed"));
    assert!(project.fail("Test failed").ends_with(": 1 failed\n"));

    project.editor.home.file("test/c.mjs", b"(");
    project.fail("Test project");
    // The third error without a key has opened Output in front of the results.
    project.wait_text("+Tests", |text| text.contains("✗ test/c.mjs"));
}

#[test]
fn django_has_its_settings_and_its_database() {
    if harness::is_left_to_long("running") {
        return;
    }
    let manage = "import os, sys, django.core.management as it
os.environ['DJANGO_SETTINGS_MODULE'] = 'settings'
it.execute_from_command_line(sys.argv)";
    let settings = "INSTALLED_APPS = ['django.contrib.contenttypes']
DATABASES = {'default': {'ENGINE': 'django.db.backends.sqlite3', 'NAME': 'db'}}";
    let text = "from django.contrib.contenttypes.models import ContentType
from django.test import TestCase
class A(TestCase):
    def test_a(self): self.assertTrue(ContentType.objects.exists())
    def test_b(self): self.fail()
";
    let project = Project::new(&[
        ("app/tests.py", text),
        ("app/__init__.py", ""),
        ("manage.py", manage),
        ("settings.py", settings),
    ]);
    symlink(
        running::directory("django"),
        project.editor.home.files().join(".venv"),
    )
    .unwrap();

    project.editor.window(&["select", "4"]);
    assert_eq!(project.pass("Test cursor"), "1 passed");
    assert!(project.fail("Test project").contains("1 failed, 1 passed"));
}

fn with_modules(files: &[(&'static str, &str)]) -> Project {
    let project = Project::new(files);
    let modules = running::directory("node").join("node_modules");
    symlink(modules, project.editor.home.files().join("node_modules")).unwrap();
    project
}

fn node(runner: &str, file: &'static str, imports: &str) {
    if harness::is_left_to_long("running") {
        return;
    }
    let text = r#"describe.each([1])('n=%i', () => {
  it('"$(a+ good', () => {})
  it('"$(a+ good_not', () => {
    const why = 'wrong'
    throw Error(why + 41)
  })
})
"#;
    let import = imports.lines().next().unwrap_or_default();
    let project = Project::new(&[
        (file, &format!("{imports}{text}")),
        ("web/b.test.js", &format!("{import}\nit('b', () => {{}})")),
        (
            "web/package.json",
            &format!(r#"{{"devDependencies": {{"{runner}": "*"}}}}"#),
        ),
    ]);
    let modules = running::directory("node").join("node_modules");
    symlink(modules, project.editor.home.files().join("node_modules")).unwrap();
    project.drive("//");
}
