//! Which stages run again after an edit, shown on a small repository.

use std::fs;
use std::path::PathBuf;

use super::super::report::Report;
use super::*;

const RULES: &str = "manual and source rules";
const LINTS: &str = "lints of tools and scripts";
const PROGRAMS: &[&str] = &["integration", "installation", "browser"];

struct Checkout {
    root: PathBuf,
    machine: &'static str,
    suites: Vec<Suite>,
}

impl Checkout {
    /// Returns a checkout in which every stage has passed.
    fn new(name: &str) -> Self {
        let root = std::env::temp_dir().join(format!("xtask-{name}-{}", std::process::id()));
        files::write_if_changed(&root.join(".gitignore"), b"target").unwrap();
        assert!(
            Step::new("git")
                .arg("init")
                .unset("GIT_DIR")
                .folder(&root)
                .succeeds()
        );
        let suite = Suite {
            source: "core/src/lib.rs".into(),
            executable: root.join("target/core-tests"),
            package: root.join("core"),
        };
        let checkout = Self {
            root,
            machine: "one",
            suites: vec![suite],
        };
        assert_eq!(checkout.run(), every());
        checkout
    }

    fn edit(&self, path: &str) {
        let path = self.root.join(path);
        let text = files::read_or_empty(&path).unwrap() + "x";
        files::write_if_changed(&path, text.as_bytes()).unwrap();
    }

    fn report(&self) -> Report {
        Report::new(self.root.join("target"))
    }

    /// Lets each stage that is not skipped pass, and returns their sorted names.
    fn run(&self) -> Vec<&'static str> {
        let snapshot = Snapshot::take(&self.root, self.machine.into()).unwrap();
        let mut report = self.report();
        let mut names = Vec::new();
        for stage in STAGES {
            let inputs = stage.fingerprint(&snapshot, &self.suites);
            if !report.skip_if_passed(stage.name, Some(&inputs)).unwrap() {
                report.check(stage.name, Some(&inputs), |_| Ok(())).unwrap();
                names.push(stage.name);
            }
        }
        sorted(names)
    }
}

impl Drop for Checkout {
    fn drop(&mut self) {
        files::remove_folder(&self.root).ok();
    }
}

fn sorted(mut names: Vec<&str>) -> Vec<&str> {
    names.sort_unstable();
    names
}

fn every() -> Vec<&'static str> {
    sorted(STAGES.iter().map(|stage| stage.name).collect())
}

#[test]
fn adding_editing_or_deleting_a_file_reruns_the_stages_that_read_it() {
    let code = |groups: &[&[&'static str]]| {
        sorted([&["format", "licences", RULES], &groups.concat()[..]].concat())
    };
    let core = ["core", "core's documentation", "simulator", "host", "UI"];
    let cases: [(&[&str], _); 11] = [
        (
            &[
                "docs/a.md",
                "docs/internals/a.md",
                "README.md",
                "CHANGELOG.md",
            ],
            vec![RULES],
        ),
        (&["docs/a.sh"], vec![LINTS, RULES]),
        (
            &["core/src/a.rs", "core/src/build/a.rs", "config/src/a.rs"],
            code(&[&core, PROGRAMS]),
        ),
        (
            &[
                "host/daemon/a.rs",
                "host/tools/a.rs",
                "host/oci/a.rs",
                "host/wasi/a.rs",
                "host/src/a.rs",
            ],
            code(&[&["host"], PROGRAMS]),
        ),
        (
            &[
                "ui/model/a.rs",
                "ui/client/a.rs",
                "ui/cli/a.rs",
                "ui/gateway/a.rs",
                "ui/src/a.rs",
            ],
            code(&[&["UI"], PROGRAMS]),
        ),
        (
            &["ui/web/page/a.ts"],
            code(&[&["UI", LINTS, "installation", "browser"]]),
        ),
        (
            &[
                "plugins/git/a.rs",
                "plugins/syntax/queries/a.scm",
                "tests/guests/a.rs",
                "wit/1.2/a.wit",
            ],
            code(&[&["host", "UI", "tools", LINTS], PROGRAMS]),
        ),
        (&["tests/all/a.rs"], code(&[&["integration"]])),
        (
            &["tests/src/a.rs"],
            code(&[&["integration", "installation"]]),
        ),
        (
            &[
                "Cargo.lock",
                ".cargo/quick.toml",
                "xtask/src/a.rs",
                "tests/data/a.wasm",
                "tests/sim/cases/a",
                "ui/templates/c/.gitignore",
                "new/place",
            ],
            every(),
        ),
        (&["target/a", "plugins/git/target/a"], vec![]),
    ];
    let checkout = Checkout::new("edits");
    for (paths, expected) in cases {
        for path in paths {
            for change in ["adding", "editing"] {
                checkout.edit(path);
                assert_eq!(checkout.run(), expected, "{change} {path}");
            }
            fs::remove_file(checkout.root.join(path)).unwrap();
            assert_eq!(checkout.run(), expected, "deleting {path}");
        }
    }
}

#[test]
fn a_rebuilt_test_program_or_a_changed_machine_reruns_a_stage() {
    let mut checkout = Checkout::new("machine");
    checkout.edit("target/core-tests");
    assert_eq!(checkout.run(), ["core", RULES]);
    checkout.machine = "two";
    assert_eq!(checkout.run(), every());
}

#[test]
fn a_stage_that_fails_after_it_passed_is_not_skipped() {
    let checkout = Checkout::new("failure");
    let mut report = checkout.report();
    let fail = |_: &Path| Err(ChoreError::Failed(Vec::new()));
    report.check("host", None, fail).unwrap();
    assert_eq!(
        report.finish().unwrap_err().to_string(),
        "these checks failed: host"
    );
    assert_eq!(checkout.run(), ["host"]);
}

#[test]
fn a_test_program_without_a_stage_is_an_error() {
    let mut checkout = Checkout::new("coverage");
    check_coverage(&checkout.suites).unwrap();
    checkout.suites[0].source = "tests/new/src/lib.rs".into();
    let error = check_coverage(&checkout.suites).unwrap_err().to_string();
    assert!(
        error.starts_with("no stage runs the tests of tests/new/"),
        "{error}"
    );
}
