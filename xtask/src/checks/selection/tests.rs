//! Which areas run again after an edit, shown on a small repository.

use std::fs;

use super::super::areas::ESSENTIALS;
use super::super::report::Report;
use super::*;
use crate::process::Step;

const ALL: &str = "tests/all/main.rs";
/// Some tests, each with its program and its area.
const TESTS: [[&str; 3]; 14] = [
    ["core/src/lib.rs", "text::a", "core"],
    ["ui/model/src/lib.rs", "app::a", "UI model"],
    ["ui/model/src/lib.rs", "app::help::a", RULES.name],
    ["ui/cli/src/lib.rs", "install::a", "front ends"],
    ["plugins/git/src/lib.rs", "a", "git"],
    ["plugins/sdks/rust/src/lib.rs", "a", "tools' libraries"],
    [ALL, "e2e::put::a", ESSENTIALS.name],
    [ALL, "e2e::vim::a", "editing"],
    [ALL, "e2e::damage::a", "storage and scripting"],
    [ALL, "tools::git::lines::a", "git"],
    [ALL, "tools::lsp::edits::a", "lsp"],
    [ALL, "tools::lsp::real::a", "lsp"],
    [ALL, "tools::load::a", "tool interface"],
    [ALL, "tools::panels::a", "tools on the screen"],
];

struct Checkout {
    root: PathBuf,
    machine: &'static str,
    suites: Vec<Suite>,
}

impl Checkout {
    /// Returns a checkout in which every area has passed.
    fn new(name: &str) -> Self {
        let root = std::env::temp_dir().join(format!("xtask-{name}-{}", std::process::id()));
        files::write_if_changed(&root.join(".gitignore"), b"target").unwrap();
        let git = Step::new("git").arg("init").unset("GIT_DIR");
        assert!(git.folder(&root).succeeds());
        let suite = |[source, ..]: [&str; 3]| Suite {
            source: source.into(),
            executable: root.join("target").join(source),
            package: root.clone(),
        };
        let checkout = Self {
            suites: TESTS.map(suite).into(),
            root,
            machine: "one",
        };
        assert_eq!(checkout.run(), every());
        checkout
    }

    fn tests(&self) -> Vec<Test<'_>> {
        let test = |(suite, [_, name, _]): (_, [&str; 3])| Test::new(suite, name.into()).unwrap();
        self.suites.iter().zip(TESTS).map(test).collect()
    }

    fn edit(&self, path: &str) {
        let path = self.root.join(path);
        let text = files::read_or_empty(&path).unwrap() + "x";
        files::write_if_changed(&path, text.as_bytes()).unwrap();
    }

    fn report(&self) -> Report {
        Report::new(self.root.join("target"))
    }

    /// Lets each area of [`TESTS`] whose inputs have changed pass, and returns their names.
    fn run(&self) -> BTreeSet<&'static str> {
        let snapshot = Snapshot::take(&self.root, self.machine.into()).unwrap();
        let (tests, mut report) = (self.tests(), self.report());
        let mut names = BTreeSet::new();
        for Test { area, .. } in &tests {
            let inputs = fingerprint(area, &tests, &snapshot);
            if !report.skip_if_passed(area.name, Some(&inputs)).unwrap() {
                report.check(area.name, Some(&inputs), || Ok(())).unwrap();
                names.insert(area.name);
            }
        }
        names
    }
}

impl Drop for Checkout {
    fn drop(&mut self) {
        files::remove_folder(&self.root).ok();
    }
}

fn every() -> BTreeSet<&'static str> {
    TESTS.map(|[_, _, area]| area).into()
}

/// Checks the areas that run besides [`RULES`], which are separated by commas.
fn assert_reruns(checkout: &Checkout, paths: &str, areas: &str) {
    let expected = BTreeSet::from_iter(areas.split_terminator(", ").chain([RULES.name]));
    for path in paths.split(' ') {
        for change in ["adding", "editing"] {
            checkout.edit(path);
            assert_eq!(checkout.run(), expected, "{change} {path}");
        }
        fs::remove_file(checkout.root.join(path)).unwrap();
        assert_eq!(checkout.run(), expected, "deleting {path}");
    }
}

#[test]
fn a_test_belongs_to_the_area_that_matches_most_of_it() {
    let checkout = Checkout::new("areas");
    let tests = checkout.tests();
    let areas = Vec::from_iter(tests.iter().map(|test| test.area.name));
    assert_eq!(areas, TESTS.map(|[_, _, area]| area));
    let left_out = tests.iter().filter(|test| test.need().is_some());
    let left_out = Vec::from_iter(left_out.map(|test| test.name.as_str()));
    assert_eq!(left_out, ["tools::lsp::real::a"]);
}

#[test]
fn a_change_of_code_reruns_the_areas_that_are_about_it() {
    const TOOLS: &str = "git, lsp, tool interface, tools on the screen";
    const SESSIONS: &str = "editing, storage and scripting";
    let checkout = Checkout::new("code");
    for (paths, areas) in [
        ("docs/a.md docs/internals/a.md README.md", ""),
        (
            "plugins/git/src/a.rs plugins/git/Cargo.toml",
            "git, tools' libraries",
        ),
        ("plugins/formatting/a.rs", "lsp, tools' libraries"),
        (
            "plugins/sdks/rust/a.rs",
            &format!("{TOOLS}, tools' libraries"),
        ),
        ("wit/a.wit host/tools/a.rs host/wasi/a.rs", TOOLS),
        ("tests/guests/a.rs", "tool interface, tools on the screen"),
        (
            "ui/model/a.rs",
            "UI model, front ends, editing, tools on the screen",
        ),
        ("ui/client/a.rs", &format!("front ends, {SESSIONS}")),
        (
            "host/daemon/a.rs host/src/a.rs",
            &format!("{SESSIONS}, tool interface, tools on the screen"),
        ),
        (
            "core/src/a.rs core/src/build/a.rs config/src/a.rs",
            &format!("core, {SESSIONS}, {TOOLS}"),
        ),
        (
            "plugins/lexer/src/a.rs",
            &format!("core, {SESSIONS}, {TOOLS}, tools' libraries"),
        ),
        ("tests/src/a.rs", &format!("{SESSIONS}, {TOOLS}")),
    ] {
        assert_reruns(&checkout, paths, areas);
    }
}

#[test]
fn a_change_of_an_integration_test_reruns_the_modules_that_the_file_serves() {
    let checkout = Checkout::new("tests");
    for (paths, areas) in [
        ("tests/all/tools/git/lines.rs tests/all/tools/git.rs", "git"),
        ("tests/all/tools/lsp/helpers.rs", "lsp"),
        ("tests/all/e2e/vim.rs", "editing"),
        (
            "tests/all/e2e.rs",
            "essentials, editing, storage and scripting",
        ),
    ] {
        assert_reruns(&checkout, paths, areas);
    }
}

#[test]
fn a_file_in_no_named_place_reruns_everything_unless_git_ignores_it() {
    let checkout = Checkout::new("others");
    let paths = "Cargo.lock .cargo/quick.toml xtask/src/a.rs host/sys/a.rs tests/data/a new/place";
    assert_reruns(&checkout, paths, &Vec::from_iter(every()).join(", "));
    checkout.edit("plugins/git/target/a");
    assert_eq!(checkout.run(), [].into());
}

#[test]
fn a_rebuilt_unit_test_program_or_a_changed_machine_reruns_an_area() {
    let mut checkout = Checkout::new("machine");
    checkout.edit("target/core/src/lib.rs");
    checkout.edit(&format!("target/{ALL}"));
    assert_eq!(checkout.run(), ["core"].into());
    checkout.machine = "two";
    assert_eq!(checkout.run(), every());
}

#[test]
fn an_area_that_fails_after_it_passed_is_not_skipped() {
    let checkout = Checkout::new("failure");
    let mut report = checkout.report();
    let fail = || Err(ChoreError::Failed(Vec::new()));
    report.check("git", None, fail).unwrap();
    let error = report.finish().unwrap_err();
    assert_eq!(error.to_string(), "these checks failed: git");
    assert_eq!(checkout.run(), ["git"].into());
}

#[test]
fn a_test_program_without_an_area_is_an_error() {
    let mut checkout = Checkout::new("coverage");
    checkout.suites[0].source = "tests/new/src/lib.rs".into();
    let error = Test::new(&checkout.suites[0], "a".into()).unwrap_err();
    assert!(error.to_string().starts_with("no area has the tests of "));
}

#[test]
fn every_bundled_tool_has_an_area_of_its_own() {
    for tool in crate::guests::bundled_names().unwrap() {
        let area = area_of(&Path::new("plugins").join(&tool), "a").unwrap();
        assert!(!area.modules.is_empty(), "add an area for {tool}");
    }
}
