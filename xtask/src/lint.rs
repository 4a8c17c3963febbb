//! `cargo xtask lint`: linters and type checkers for the code that the tests do not build.
//!
//! A checker is installed and run only once a file in its language exists that is not listed in
//! `xtask/lint/exempt.txt`. Linters cover tests too; type checkers cover only source files.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{BufRead as _, BufReader, Read as _};
use std::path::{Path, PathBuf};

use crate::ChoreError;
use crate::files::{self, FileError};
use crate::guests;
use crate::process::Step;
use crate::say::say;

const EXEMPT: &str = include_str!("../lint/exempt.txt");
/// Directories of test inputs, which may be wrong on purpose.
const FIXTURES: [&str; 2] = ["tests/data", "tests/cases"];
/// The cargo workspace of the tools that tests use.
const TEST_TOOLS: &str = "tests/guests";
/// The npm package of the browser page and its tests.
const WEB: &str = "ui/web";

/// The Python code that uses the interface. Its types are checked here, because building it takes
/// too long for every run.
const PYTHON_SDK: &str = "plugins/sdks/python";
const PYTHON_TEMPLATE: &str = "plugins/templates/python";
/// Unlike a tool in Go, it has its bindings without a build.
const GO_SDK: &str = "plugins/sdks/go";

/// Fails if rustdoc warns of anything in the packages that these arguments select.
pub(crate) fn check_documentation(packages: &str) -> Result<(), ChoreError> {
    let rustdoc = Step::new("cargo")
        .words("doc --no-deps --keep-going")
        .words(packages)
        .env("RUSTDOCFLAGS", "-D warnings")
        .env("CARGO_TARGET_DIR", files::target())
        .folder(&files::root());
    Ok(rustdoc.run()?)
}

/// Runs every checker that has a file to check.
pub(crate) fn run() -> Result<(), ChoreError> {
    let root = files::root();
    let mut jobs: BTreeMap<(&str, PathBuf), Vec<PathBuf>> = BTreeMap::new();
    for file in source_files(&root)? {
        let relative = file.strip_prefix(&root).unwrap_or(&file);
        for checker in checkers(relative, &first_line(&file)) {
            let job = (*checker, root.join(working_directory(checker, relative)));
            jobs.entry(job).or_default().push(file.clone());
        }
    }
    let mut failures = Vec::new();
    for ((checker, directory), checked) in jobs {
        let job = format!("{checker} in {}", directory.display());
        say(&job);
        if checker == "vet" {
            // Building a tool generates its bindings.
            guests::build_all()?;
        }
        let script = || {
            let script = Step::new("sh").arg(root.join("xtask/lint/run.sh"));
            let script = script.arg(files::toolchains()).arg(checker);
            script.folder(&directory)
        };
        script().run_quietly()?;
        let output = checked.iter().fold(script(), Step::arg).capture()?;
        let report = String::from_utf8_lossy(&output.stdout);
        let is_exempt = |path: &str| {
            let path = directory.join(path).canonicalize().unwrap_or_default();
            path.strip_prefix(&root).is_ok_and(is_exempt)
        };
        if let Some(findings) = findings(&report, output.status.success(), is_exempt) {
            say(&format!("{job} found:\n{findings}"));
            failures.push(job);
        }
    }
    if failures.is_empty() {
        return Ok(());
    }
    Err(ChoreError::Failed(failures))
}

fn source_files(root: &Path) -> Result<Vec<PathBuf>, FileError> {
    let mut pending = vec![root.to_owned(), root.join(".ci"), root.join(".github")];
    let mut found = Vec::new();
    while let Some(path) = pending.pop() {
        let is_fixture = FIXTURES.iter().any(|fixtures| path == root.join(fixtures));
        if path.is_file() {
            found.push(path);
        } else if path.is_dir() && !is_fixture && path != files::target() {
            let entries = files::list(&path)?.into_iter();
            pending.extend(entries.filter(|path| !files::is_left_out(path) && !path.is_symlink()));
        }
    }
    Ok(found)
}

/// Returns the start of a file's first line, or nothing if it is not text.
fn first_line(path: &Path) -> String {
    let read = |file: File| BufReader::new(file.take(256)).lines().next()?.ok();
    File::open(path).ok().and_then(read).unwrap_or_default()
}

fn is_exempt(path: &Path) -> bool {
    EXEMPT.lines().any(|exempt| path == Path::new(exempt))
}

/// Returns the checkers for a file, by their names in `xtask/lint/run.sh`.
fn checkers(path: &Path, first_line: &str) -> &'static [&'static str] {
    let shebang = first_line.strip_prefix("#!").unwrap_or_default();
    let mut words = shebang.split(['/', ' ']);
    let interpreter = words.find(|word| ["sh", "bash", "dash", "python3"].contains(word));
    let extension = path.extension().and_then(|extension| extension.to_str());
    // A template cannot be compiled until its placeholders are filled in.
    let is_template = path.starts_with("plugins/templates");
    let is_source = !is_template && !is_test(path) && !path.starts_with("xtask/lint");
    let uses_python_sdk = path.starts_with(PYTHON_SDK) || path.starts_with(PYTHON_TEMPLATE);
    match extension.or(interpreter).unwrap_or_default() {
        _ if is_exempt(path) => &[],
        "rs" if is_template => &[],
        "rs" if path.starts_with("plugins") || path.starts_with(TEST_TOOLS) => &["clippy"],
        "ts" | "mjs" if path.starts_with(WEB) => &["web-eslint", "web-tsc"],
        "py" if uses_python_sdk && !is_test(path) => &["ruff", "mypy-sdk"],
        "py" | "python3" if is_source => &["ruff", "mypy"],
        "py" | "python3" => &["ruff"],
        "js" | "mjs" | "cjs" if is_source => &["eslint", "tsc"],
        "js" | "mjs" | "cjs" => &["eslint"],
        "yml" | "yaml" if path.starts_with(".github/workflows") => &["actionlint"],
        "go" if path.starts_with(GO_SDK) => &["vet-sdk", "bindings"],
        "go" if !is_template => &["vet"],
        "sh" | "bash" | "dash" => &["shellcheck"],
        _ => &[],
    }
}

fn is_test(path: &Path) -> bool {
    // That is the name of a tool.
    let path = path.strip_prefix("plugins/test").unwrap_or(path);
    let stem = path.file_stem().unwrap_or_default().to_string_lossy();
    path.iter().any(|part| part == "tests" || part == "test")
        || stem.starts_with("test_")
        || stem.ends_with("_test")
        || stem.ends_with(".test")
}

/// Returns where a checker runs for a file. Files that share the directory are checked together.
fn working_directory(checker: &str, path: &Path) -> PathBuf {
    match checker {
        "clippy" if path.starts_with(TEST_TOOLS) => TEST_TOOLS.into(),
        "clippy" => "plugins".into(),
        "mypy-sdk" => PYTHON_SDK.into(),
        "vet-sdk" => GO_SDK.into(),
        "web-eslint" | "web-tsc" => WEB.into(),
        "mypy" | "tsc" | "vet" => path.parent().unwrap_or(path).to_owned(),
        _ => PathBuf::new(),
    }
}

/// Returns the part of a checker's report that fails the check, if any.
///
/// Some checkers read whole packages, so findings in exempt files are dropped here. A checker that
/// fails without any finding could not run, which is a failure too.
fn findings(report: &str, is_success: bool, is_exempt: impl Fn(&str) -> bool) -> Option<String> {
    let located = report.lines().filter(|line| path_of(line).is_some());
    let (exempt, others): (Vec<&str>, Vec<&str>) =
        located.partition(|line| path_of(line).is_some_and(&is_exempt));
    if !others.is_empty() {
        return Some(others.join("\n"));
    }
    let is_broken = exempt.is_empty() || report.lines().any(|line| line.starts_with("error"));
    (!is_success && is_broken).then(|| report.to_owned())
}

/// Returns the path of a finding, which starts with `PATH:LINE` or `PATH(LINE`.
fn path_of(line: &str) -> Option<&str> {
    let (path, rest) = line.split_once([':', '('])?;
    (path.contains('.') && rest.starts_with(|c: char| c.is_ascii_digit())).then_some(path)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn new_files_are_linted_and_only_source_is_type_checked() {
        for (path, first_line, expected) in [
            ("plugins/new/src/lib.rs", "", "clippy"),
            ("tests/guests/new/src/lib.rs", "", "clippy"),
            ("core/src/new.rs", "", ""),
            ("plugins/json/src/new.py", "", "ruff mypy"),
            ("plugins/json/src/tool.py", "", ""),
            ("plugins/json/tests/new.py", "", "ruff"),
            ("plugins/sdks/python/new.py", "", "ruff mypy-sdk"),
            ("plugins/markdown/src/new.js", "", "eslint tsc"),
            ("plugins/markdown/src/new.test.js", "", "eslint"),
            ("ui/web/page/new.ts", "", "web-eslint web-tsc"),
            ("plugins/todo/notes/new_test.go", "", "vet"),
            ("docs/new.sh", "", "shellcheck"),
            (".ci/new", "#!/usr/bin/env bash", "shellcheck"),
            (".github/workflows/new.yml", "", "actionlint"),
            ("plugins/templates/new.yml", "", ""),
            ("Makefile", "# sh", ""),
        ] {
            let found = checkers(Path::new(path), first_line).join(" ");
            assert_eq!(found, expected, "{path}");
        }
    }

    #[test]
    fn findings_count_unless_their_file_is_exempt() {
        let check = |report, is_success| findings(report, is_success, |path| path == "old.js");
        assert_eq!(check("", true), None);
        assert_eq!(check("old.js(1,2): error", false), None);
        let report = "old.js:1:2: warning\nnew.js:3:4: warning";
        assert_eq!(check(report, true).unwrap(), "new.js:3:4: warning");
        for report in ["sh: not found", "old.js:1: warning\nerror: cannot compile"] {
            assert_eq!(check(report, false).unwrap(), report);
        }
    }
}
