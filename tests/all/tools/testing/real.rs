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
