//! From a cursor in a project to a command line.

mod declared;

use std::fs;
use std::sync::atomic::{AtomicUsize, Ordering};

use crate::vscode::Settings;
use crate::{Runners, Setup, disk, exclusion, python};

struct Project(String);

impl Project {
    fn new(name: &str, files: &[(&str, &str)]) -> Self {
        // Tests run in parallel, and two of them may choose the same name.
        static COUNT: AtomicUsize = AtomicUsize::new(0);
        let number = COUNT.fetch_add(1, Ordering::Relaxed);
        let folder = format!("runners-{}-{number}-{name}", std::process::id());

        let root = std::env::temp_dir().join(folder);
        let project = Self(root.to_str().unwrap().into());
        for (file, text) in files {
            project.write(file, text);
        }
        project
    }

    fn write(&self, file: &str, text: &str) -> String {
        let path = disk::join(&self.0, file);
        fs::create_dir_all(disk::parent(&path)).unwrap();
        fs::write(&path, text).unwrap();
        path
    }

    /// Each `→` ends a line, and is followed by an argument for the test at that line, if any.
    fn check(&self, file: &str, marked: &str) {
        let lines = Vec::from_iter(marked.lines().map(|it| it.split(" →").next().unwrap()));
        for text in [lines.join("\n"), format!("\u{feff}{}", lines.join("\r\n"))] {
            let source = Runners::with("")
                .unwrap()
                .source(&self.write(file, &text))
                .unwrap();
            for (index, line) in marked.lines().enumerate() {
                let Some((_, expected)) = line.split_once('→') else {
                    continue;
                };
                let test = source.test_at(&text, index);
                let words = test.map_or(vec![String::new()], |it| source.package.arguments(&[it]));
                let mut values = words
                    .iter()
                    .map(|it| it.trim_start_matches("--testNamePattern="));
                assert!(
                    values.any(|it| it.trim() == expected.trim()),
                    "{line}: {words:?}"
                );
            }
        }
    }

    /// Returns the directory, the runner and the arguments for a whole file.
    fn command(&self, file: &str) -> String {
        let source = Runners::with("")
            .unwrap()
            .source(&disk::join(&self.0, file))
            .unwrap();
        let package = &source.package;
        let words = package.arguments(&source.tests("")).join(" ");
        format!("{} {} {words}", package.directory, package.runner.name).replace(&self.0, ".")
    }

    /// Returns the directory, the variables and the words after the runner's own options.
    fn start(&self, file: &str, selection: &[&str]) -> (String, Vec<String>) {
        let source = Runners::with("")
            .unwrap()
            .source(&disk::join(&self.0, file));
        let package = source.unwrap().package;
        let setup = Setup::new(&package, Settings::find(&package.directory), None);
        let mut words = vec![setup.directory.clone()];
        words.extend(
            setup
                .environment
                .iter()
                .map(|it| format!("{}={}", it.0, it.1)),
        );
        words.extend_from_slice(&setup.options[package.runner.options.len()..]);
        words.extend(setup.arguments(&Vec::from_iter(selection.iter().map(|it| it.to_string()))));
        (words.join(" ").replace(&self.0, "."), setup.notes)
    }
}

impl Drop for Project {
    fn drop(&mut self) {
        fs::remove_dir_all(&self.0).unwrap();
    }
}

#[test]
fn python_has_nested_classes_decorators_and_strings() {
    let text = r#"class TestA: → a.py::TestA
    class TestB:
        @mark.parametrize( → a.py::TestA::TestB::test_é
            "x", [1],
        )
        async def test_é(
            self,
        ):
            text = """
def test_quoted():
"""
# def test_commented():
            def test_inner(): → a.py::TestA::TestB::test_é
                pass
    def helper(self): → a.py::TestA
        pass
def helper(): →
def test_last(): pass → a.py::test_last"#;
    let project = Project::new("python", &[]);
    project.check("a.py", text);
    project.check("-{name}.py", "def test_a(): → ./-{name}.py::test_a");
}

#[test]
fn go_has_subtests() {
    let text = r#"func TestMain(m *testing.M) {} →
func TestA(t *testing.T) { → ^TestA$
    t.Run("a+b (c)/d", func(t *testing.T) { → ^TestA$/^a\+b_\(c\)$/^d$
    })
outer:
    cmd.Run() → ^TestA$
    t.Run(tc.name, func(t *testing.T) {
        t.Run("x", check) → ^TestA$/^[\s\S]*$/^x$
    })
}
func helper(t *testing.T) {
    t.Run("y", check) →
}
func ExampleA() {} → ^ExampleA$"#;
    Project::new("go", &[]).check("a_test.go", text);
}

#[test]
fn javascript_has_groups_tables_and_any_character_in_a_title() {
    let text = r#"describe('a', () => { → ^ ?a
  it('it\'s $(x) "|"', () => { → ^ ?a( >)? it's \$\(x\) "\|"$
    expect(x).toMatch(/`/)
  })
  test.only.each([ → ^ ?a( >)? adds [\s\S]* to [\s\S]*$
    [f(1), 2],
  ])('adds %i to $b', () => {})
  // it('commented', () => {}) → ^ ?a( >)? t [\s\S]*$
  it(
    `t ${x}`,
    () => {}, → ^ ?a( >)? t [\s\S]*$
  )
})
describe(Foo.name, () => {
  it('b' + c, () => {}) → ^ ?[\s\S]*( >)? [\s\S]*$
})"#;
    Project::new("js", &[("jest.config.js", "")]).check("a.test.tsx", text);
}

#[test]
fn rust_has_modules_and_targets() {
    let manifest = "package.name = 'p'\n\
        test = [{name = 'own', path = 'it/root.rs', required-features = ['f']}]";
    let files = [
        ("Cargo.toml", "workspace.members = ['p']"),
        ("p/Cargo.toml", manifest),
        ("p/src/lib.rs", "mod a;"),
        ("p/src/main.rs", "mod cli;"),
        ("p/it/root.rs", ""),
        ("p/tests/all/main.rs", "mod b;"),
        ("p/examples/e.rs", ""),
    ];
    let project = Project::new("rust", &files);
    let text = r##"fn f<'a>(c: &'a char) { '"'; } →
#[cfg(test)]
mod tests { → a::b::tests
    #[tokio::test(start_paused = true)] → a::b::tests::one
    #[ignore]
    async fn one() {
        r#"
#[test] fn quoted() { " }
"#; → a::b::tests::one
    }
    #[test] fn two() {} → a::b::tests::two
    #[rstest]
    fn cases() {} → a::b::tests::cases
}"##;
    project.check("p/src/a/b/mod.rs", text);
    for (file, expected) in [
        ("p/src/a.rs", "--lib -- a"),
        ("p/src/cli.rs", "--bin=p -- cli"),
        ("p/it/root.rs", "--test=own --features=f"),
        ("p/tests/all/b/c.rs", "--test=all -- b::c"),
        ("p/examples/e.rs", "--example=e"),
    ] {
        assert_eq!(
            project
                .command(file)
                .replace(" --show-output", "")
                .trim_end_matches(" --"),
            format!("./p cargo --package=p {expected}")
        );
    }
    let source = Runners::with("")
        .unwrap()
        .source(&project.write("p/src/a.rs", ""))
        .unwrap();
    let units = source
        .package
        .invocations(&[])
        .into_iter()
        .map(|it| it.unit);
    let expected = "src/lib.rs src/main.rs it/root.rs tests/all/main.rs doctests";
    assert_eq!(Vec::from_iter(units).join(" "), expected);
}

#[test]
fn each_package_of_a_monorepo_has_its_runner_and_environment() {
    let files = [
        ("package.json", r#"{"devDependencies": {"jest": "1"}}"#),
        ("old/package.json", "{}"),
        ("new/package.json", r#"{"vitest": "1", "jest-dom": "1"}"#),
        (".venv/pyvenv.cfg", ""),
        ("api/venv/pyvenv.cfg", ""),
        ("api/pyproject.toml", ""),
    ];
    let project = Project::new("mono", &files);
    assert_eq!(
        project.command("old/a.js"),
        "./old jest --runTestsByPath ./old/a.js"
    );
    assert_eq!(project.command("new/s/a.ts"), "./new vitest ./new/s/a.ts");
    assert_eq!(project.command("api/t/a.py"), "./api pytest t/a.py");
    let path = |file| disk::join(&project.0, file);
    assert_eq!(python(&path("api/t")), Some(path("api/venv/bin/python")));
    assert_eq!(python(&path("old")), Some(path(".venv/bin/python")));
    std::os::unix::fs::symlink("/elsewhere", path("old/.venv")).unwrap();
    assert_eq!(python(&path("old")), Some(path("old/.venv/bin/python")));
}

#[test]
fn many_tests_are_split_over_command_lines() {
    let project = Project::new("many", &[]);
    let text = String::from_iter((0..3000).map(|it| format!("func Test{it}(t *T) {{}}\n")));
    let source = Runners::with("")
        .unwrap()
        .source(&project.write("a_test.go", ""))
        .unwrap();
    let all = source.package.invocations(&source.tests(&text));
    assert_eq!(all.len(), 2);
    assert_eq!(
        all.iter().flat_map(|it| it.arguments[1].split('|')).count(),
        3000
    );
}

#[test]
fn a_bad_definition_is_named() {
    for (text, expected) in [
        ("\n[runners.a]", "line 2: unknown field"),
        ("runner.go.comand = []", "runner.go: unknown field"),
        ("runner.go.command = ['go']", "runner.go: write `command`"),
        ("runner.go.find-test = '('", "runner.go: invalid regular"),
        ("runner.go.files = ['[']", "runner.go: invalid pattern"),
        ("runner.go.output = 'lines'", "runner.go: its results"),
        ("runner.a.like = 'a'", "runner.a: `like`"),
        (
            "runner.jest.like = 'vitest'\n[runner.z]",
            "runner.z: `files`",
        ),
    ] {
        let error = Runners::with(text).err().unwrap();
        assert!(error.starts_with(expected), "{error}");
    }
}

#[test]
fn pytest_gets_the_settings_of_vs_code_but_not_their_paths_beside_a_selection() {
    let files = [
        (".env", "A=1\n"),
        ("api/pytest.ini", ""),
        ("api/t/a.py", ""),
        ("src/b.py", ""),
    ];
    let project = Project::new("pytest-settings", &files);
    assert_eq!(project.start("api/t/a.py", &["t/a.py"]).0, "./api t/a.py");
    let settings = r#"{"python.testing.pytestArgs": ["api/t", "--cov", "src", "-x", "src"],
        "python.testing.pytestPath": "p", "python.testing.unittestEnabled": false,}"#;
    project.write(".vscode/settings.json", settings);
    let (line, notes) = project.start("api/t/a.py", &["t/a.py::b"]);
    assert_eq!(line, ". A=1 --cov src -x ./api/t/a.py::b");
    assert!(matches!(&notes[..], [it] if it.starts_with("python.testing.pytestPath in")));
    assert_eq!(
        project.start("api/t/a.py", &[]).0,
        ". A=1 --cov src -x api/t"
    );

    for (settings, note) in [
        ("{", "settings.json:1:"),
        (
            r#"{"python.testing.pytestArgs": ["-x", "${input:a}"]}"#,
            "${input:a}",
        ),
    ] {
        project.write(".vscode/settings.json", settings);
        let (line, notes) = project.start("api/t/a.py", &[]);
        assert_eq!(line, "./api A=1");
        assert!(notes[0].contains(note), "{notes:?}");
    }
}

#[test]
fn go_and_cargo_get_the_settings_of_vs_code() {
    let settings = r#"{"go.testTags": "a,b", "go.testFlags": ["-race", "-args", "-x"],
        "go.testEnvFile": "${workspaceFolder}/e", "go.testEnvVars": {"B": 3},
        "rust-analyzer.cargo.features": ["f", "other/g", "p/h", "elsewhere"],
        "rust-analyzer.cargo.noDefaultFeatures": true}"#;
    let files = [
        (".vscode/settings.json", settings),
        ("e", "A=1\nB=2\n"),
        ("a_test.go", ""),
        (
            "Cargo.toml",
            "package.name = 'p'\nfeatures = {f = [], g = [], h = []}",
        ),
        ("src/lib.rs", ""),
    ];
    let project = Project::new("compiled-settings", &files);
    let go = ". A=1 B=3 -race -tags=a,b -run A -args -x";
    assert_eq!(project.start("a_test.go", &["-run", "A"]).0, go);
    let cargo = ". --features=f --features=h --no-default-features";
    assert_eq!(project.start("src/lib.rs", &[]).0, cargo);
}

#[test]
fn a_tag_or_a_feature_explains_a_missing_test() {
    let files = [
        (
            "a_test.go",
            "//go:build db\n\npackage a\nfunc TestA(t *T) {}",
        ),
        ("b_test.go", "package a\n\n\nfunc TestB(t *T) {}"),
        ("Cargo.toml", "package.name = 'p'"),
        (
            "src/lib.rs",
            "#[cfg(feature = \"f\")]\nmod a;\n#[cfg(test)]\nmod b;",
        ),
        ("src/a.rs", "\n\n\n#[test] fn t() {}"),
        ("src/b.rs", "#[cfg(unix)]\nuse a;\n\n#[test] fn t() {}"),
    ];
    let project = Project::new("exclusion", &files);
    for (file, expected) in [
        ("a_test.go", "a_test.go has `//go:build db`"),
        ("b_test.go", ""),
        ("src/a.rs", "src/lib.rs has `#[cfg(feature = \"f\")]`"),
        ("src/b.rs", ""),
    ] {
        let path = disk::join(&project.0, file);
        let source = Runners::with("").unwrap().source(&path).unwrap();
        let test = source.test_at(&disk::read(&path).unwrap(), 3).unwrap();
        let why = exclusion(&source.package, &test).unwrap_or_default();
        assert_eq!(why.split(';').next(), Some(expected));
    }
}

#[test]
fn a_project_has_the_packages_whose_files_look_like_tests() {
    let files = [
        ("Cargo.toml", "workspace.exclude = ['old']"),
        ("c/Cargo.toml", ""),
        ("old/x/Cargo.toml", ""),
        ("g/a_test.go", ""),
        ("g/b_test.go", ""),
        ("g/testdata/a_test.go", ""),
        ("h/a.go", ""),
        ("py/tox.ini", ""),
        ("py/t/test_a.py", ""),
        ("web/package.json", "\"vitest\""),
        ("web/a.spec.snap", ""),
        ("web/a.test.ts", ""),
    ];
    let project = Project::new("whole", &files);
    let runners = Runners::with("").unwrap();
    let sample = runners.sample(
        &project.0,
        files.map(|it| disk::join(&project.0, it.0)).into(),
    );
    let packages = sample.iter().flat_map(|it| runners.packages_with(it));
    let names = packages.map(|it| format!("{} {}", it.runner.name, it.directory));
    assert_eq!(
        Vec::from_iter(names).join(", ").replace(&project.0, "."),
        "cargo ., cargo ./c, go ./g, pytest ./py, vitest ./web"
    );
}

#[test]
fn a_package_that_does_not_name_its_runner_uses_the_configuration_above() {
    let files = [
        ("package.json", r#"{"devDependencies": {"jest": "1"}}"#),
        ("jest.config.js", ""),
        ("plain/package.json", "{}"),
        ("own/package.json", r#"{"scripts": {"test": "jest"}}"#),
    ];
    let project = Project::new("shared-configuration", &files);
    assert!(project.command("plain/a.js").starts_with(". jest "));
    assert!(project.command("own/a.js").starts_with("./own jest "));
}

#[test]
fn an_env_file_keeps_inner_quotes_and_the_lines_around_a_bad_one() {
    let text =
        "A=\"{\"a\":\"b\"}\" # \"c\"\nB='it's'\nbare\nC=c\t# d\nD=\"d\\\"\nE=\"e\"\nF=\nG=${F:-g}";
    let files = [(".env", text), (".vscode/settings.json", ""), ("a.py", "")];
    let (line, notes) = Project::new("env-file", &files).start("a.py", &[]);
    assert_eq!(line, r#". A={"a":"b"} B=it's C=c E=e F= G=g"#);
    assert!(notes[0].ends_with("line 3 is not NAME=VALUE, so it is ignored"));
}
