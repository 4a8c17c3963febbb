//! The commands that projects declare for their tests.

use serde_json::{Value, json};

use super::Project;
use crate::{Extent, Runners, Setup, disk};

impl Project {
    fn with_scripts(name: &str, scripts: &Value) -> Self {
        let manifest = json!({"scripts": scripts}).to_string();
        let files = [
            ("package.json", &*manifest),
            ("test/a.js", ""),
            ("setup.js", ""),
        ];
        Self::new(name, &files)
    }

    /// Returns the command line for a file or for its package, without the runner's own options.
    fn line(&self, file: &str, is_whole: bool) -> String {
        let runners = Runners::with("").unwrap();
        let source = runners.source(&disk::join(&self.0, file)).unwrap();
        let (package, tests) = match is_whole {
            true => (runners.as_a_whole(source.package), Vec::new()),
            false => (source.package.clone(), source.tests("")),
        };

        let mut setup = Setup::new(&package, None, None);
        setup.options.clear();
        let extent = tests
            .first()
            .map_or(Extent::Whole, |it| Extent::File(&it.unit));
        let words = setup.words(&package.arguments(&tests), extent).join(" ");
        let line = words.replace("npm exec --offline --call ", "");
        Vec::from_iter(line.replace(&self.0, ".").split_whitespace()).join(" ")
    }

    fn runner(&self, file: &str) -> String {
        let line = self.command(file);
        Vec::from_iter(line.split(' ').take(2)).join(" ")
    }

    /// Returns the runner and the directory of each package in a run of the whole project.
    fn packages(&self, files: &[(&str, &str)]) -> String {
        let runners = Runners::with("").unwrap();
        let paths = files.iter().map(|(file, text)| self.write(file, text));
        let sample = runners.sample(&self.0, paths.collect());
        let found = sample.iter().flat_map(|path| runners.packages_with(path));

        let packages = runners.distinct(found.collect()).into_iter();
        let names = packages.map(|it| format!("{} {}", it.runner.name, it.directory));
        Vec::from_iter(names).join(", ").replace(&self.0, ".")
    }
}

#[test]
fn a_project_runs_its_whole_script_and_a_file_only_what_it_needs() {
    for (scripts, whole, file) in [
        (
            json!({"test": "A='b c' jest --config setup.js --watch unit | cat"}),
            "A='b c' jest --config setup.js unit",
            "A='b c' jest --config setup.js --runTestsByPath ./test/a.js",
        ),
        (
            json!({"pretest": "tsc", "test": "xo && c8 npm run -s unit -- --bail && tsd",
                "unit": "TZ=$Z mocha -r ./setup.js -R dot --exit test/ 'it/**'"}),
            "npm run pretest && xo && TZ=$Z c8 mocha -r ./setup.js --exit test/ 'it/**' --bail \
                && tsd",
            "npm run pretest && TZ=$Z c8 mocha -r ./setup.js --exit --bail ./test/a.js",
        ),
        (
            json!({"test": "run-s lint test:*", "lint": "own-linter",
                "test:a": "vitest watch src", "test:b": "vitest run --pool forks test"}),
            "npm run lint && vitest run src && vitest run --pool forks test",
            "vitest run --pool forks ./test/a.js",
        ),
        (
            json!({"test": "rm -rf .cache/jest; node --import tsx --test test/*.js"}),
            "rm -rf .cache/jest || true && node --test --import tsx test/*.js",
            "rm -rf .cache/jest || true && node --test --import tsx test/a.js",
        ),
        (
            json!({"test": "node --experimental-vm-modules node_modules/jest/bin/jest.js"}),
            "node --experimental-vm-modules node_modules/jest/bin/jest.js",
            "node --experimental-vm-modules node_modules/jest/bin/jest.js \
                --runTestsByPath ./test/a.js",
        ),
        (
            json!({"test": "npm run format:t", "format:t": "mocha --spec 'test/*.js' -g test"}),
            "mocha --spec 'test/*.js' -g test",
            "mocha -g test ./test/a.js",
        ),
        (
            json!({"test": "cd p && jest"}),
            "npm run test",
            "npm run test",
        ),
        (
            json!({"test": "npm-run-all -p a b", "a": "own", "b": "npx ava"}),
            "npm run test",
            "npm run test",
        ),
        (json!({"test": "npm test"}), "npm run test", "npm run test"),
        (
            json!({"test": "node own.js"}),
            "npm run test",
            "npm run test",
        ),
    ] {
        let project = Project::with_scripts("scripts", &scripts);
        assert_eq!(project.line("test/a.js", true), whole);
        assert_eq!(project.line("test/a.js", false), file);
    }
}

#[test]
fn scripts_that_a_glob_names_run_in_the_order_of_the_manifest() {
    let manifest =
        r#"{"scripts": {"test": "run-s b:* unit", "b:z": "z", "b:a": "a", "unit": "ava"}}"#;
    let line = Project::new("order", &[("package.json", manifest)]).line("a.js", true);
    assert_eq!(line, "npm run b:z && npm run b:a && ava");
}

#[test]
fn a_package_without_a_script_is_tested_by_its_workspace_and_with_its_manager() {
    let project = Project::with_scripts("workspace", &json!({"test": "vitest"}));
    project.write("pnpm-lock.yaml", "");
    project.write("p/package.json", "{}");
    let line = project.line("p/a.test.js", false);
    assert_eq!(line, "pnpm exec sh -c vitest run ./p/a.test.js");

    project.write(
        "p/package.json",
        r#"{"scripts": {"test": "own"}, "packageManager": "yarn@4"}"#,
    );
    assert_eq!(project.line("p/a.test.js", true), "yarn run test");
}

#[test]
fn a_debugger_gets_the_variables_and_options_of_the_script() {
    let project = Project::with_scripts("absorb", &json!({"test": "A='b c' jest -c 'x y'"}));
    let source = Runners::with("")
        .unwrap()
        .source(&project.write("a.js", ""));
    let mut setup = Setup::new(&source.unwrap().package, None, None);
    setup.absorb_script();

    assert_eq!(setup.environment["A"], "b c");
    assert_eq!(setup.words(&[], Extent::Runner)[..3], ["jest", "-c", "x y"]);
}

#[test]
fn the_user_s_command_beats_the_script_and_the_project_s_beats_both() {
    let project = Project::with_scripts("layers", &json!({"test": "jest --ci"}));
    let first_word = || -> apex_sdk::Result<String> {
        let user = "runner.jest.command = ['jest', '--mine', '...']";
        let runners = Runners::of_project(&project.0, "user.toml", user)?;
        let package = runners.source(&project.write("a.js", "")).unwrap().package;
        Ok(Setup::new(&package, None, None)
            .words(&[], Extent::Runner)
            .remove(0))
    };
    assert_eq!(first_word().unwrap(), "jest");

    project.write(".apex/test.toml", "runner.jest.command = ['ours', '...']");
    assert_eq!(first_word().unwrap(), "ours");

    project.write(".apex/test.toml", "runner.jest.comand = []");
    let error = first_word().unwrap_err().message;
    assert!(error.contains(".apex/test.toml: runner.jest"), "{error}");
}

#[test]
fn a_user_s_own_runner_takes_nothing_from_a_later_built_in_one_of_its_name() {
    let own =
        "runner.mocha = {files = ['*.js'], command = ['m', '...'], passed = 'a', failed = 'b'}";
    let project = Project::new("namesake", &[]);
    let source = Runners::with(own)
        .unwrap()
        .source(&project.write("a.js", ""));

    let setup = Setup::new(&source.unwrap().package, None, None);
    assert_eq!(setup.words(&[], Extent::Runner), ["m"]);
}

#[test]
fn python_has_the_runner_that_the_project_states_or_that_its_tests_are_written_for() {
    let case = "import unittest\nclass A(unittest.TestCase):\n    pass\n";
    let project = Project::new(
        "python-runners",
        &[("pyproject.toml", ""), ("src/a.py", "")],
    );
    assert_eq!(project.runner("src/a.py"), ". pytest");

    project.write("tests/test_a.py", case);
    assert_eq!(project.runner("tests/test_a.py"), ". unittest");
    assert_eq!(project.runner("src/a.py"), ". unittest");

    project.write("tests/test_b.py", "def test_b(): pass");
    assert_eq!(project.runner("tests/test_a.py"), ". pytest");

    project.write("manage.py", "import django");
    assert_eq!(project.runner("tests/test_a.py"), ". django");

    project.write("pyproject.toml", "[tool.pytest.ini_options]");
    assert_eq!(project.runner("tests/test_a.py"), ". pytest");

    project.write("poetry.lock", "");
    assert_eq!(project.line("src/a.py", true), "poetry run python");
    project.write(".venv/pyvenv.cfg", "");
    assert_eq!(project.line("src/a.py", true), "./.venv/bin/python");
}

#[test]
fn java_is_built_from_the_root_of_its_modules() {
    let file = "core/src/test/java/a/b/CTest.java";
    let text = r#"public class CTest { → -Dtest=a.b.CTest
    @ParameterizedTest → -Dtest=a.b.CTest#adds
    @ValueSource(strings = {"x"})
    void adds(String x) {
    }
    @Nested
    class Inner { → -Dtest=a.b.CTest$Inner
        @Test void deep() {} → -Dtest=a.b.CTest$Inner#deep
    }
}"#;
    let files = [
        ("pom.xml", "<module>core</module>"),
        ("core/pom.xml", ""),
        ("core/build.gradle", ""),
    ];
    let project = Project::new("maven", &files);
    project.check(file, text);
    assert!(
        project
            .line(file, false)
            .starts_with("mvn test --projects=core --also-make")
    );
    assert_eq!(project.runner(file), ". maven");

    let files = [
        ("settings.gradle", "include 'core'"),
        ("core/build.gradle", ""),
        ("gradlew", ""),
    ];
    let line = Project::new("gradle", &files).line(file, false);
    assert_eq!(
        line,
        "./gradlew cleanTest test --tests=a.b.CTest --project-dir=core"
    );
}

#[test]
fn a_project_s_tests_run_once_and_a_target_of_make_only_if_nothing_else_is_known() {
    let script = |line: &str| json!({"scripts": {"test": line}}).to_string();
    let (mocha, own) = (script("mocha"), script("own"));
    let delegating = r#"{"workspaces": ["p"], "scripts": {"test": "npm test --workspaces"}}"#;
    let makefile = ("Makefile", "test:\ncheck:\n");
    let case = "class A(TestCase):";

    for (files, expected) in [
        (
            vec![
                ("package.json", &*mocha),
                ("demo/package.json", &own),
                makefile,
            ],
            "mocha .",
        ),
        (
            vec![("package.json", delegating), ("p/package.json", &mocha)],
            "mocha ./p",
        ),
        (
            vec![
                ("package.json", &own),
                ("a.test.js", "require('node:test')"),
            ],
            "npm .",
        ),
        (
            vec![makefile, ("sub/Makefile", "test:"), ("a.c", "")],
            "make .",
        ),
        (
            vec![makefile, ("tools/test_a.py", "")],
            "make ., pytest ./tools",
        ),
        (vec![("Makefile", "all:")], ""),
        (
            vec![
                ("tox.ini", ""),
                ("a/test_a.py", case),
                ("b/test_b.py", "def test"),
            ],
            "pytest .",
        ),
    ] {
        assert_eq!(Project::new("once", &[]).packages(&files), expected);
    }
}

#[test]
fn a_manifest_is_read_once_for_a_decision_and_again_for_the_next() {
    let project = Project::with_scripts("once", &json!({"test": "jest"}));
    let path = disk::join(&project.0, "package.json");
    let runners = Runners::with("").unwrap();
    let runner = || runners.packages_with(&path)[0].runner.name.clone();

    disk::reading_once(|| {
        assert_eq!(runner(), "jest");
        std::fs::write(&path, r#"{"scripts": {"test": "mocha"}}"#).unwrap();
        assert_eq!(runner(), "jest");
    });
    assert_eq!(runner(), "mocha");
}
