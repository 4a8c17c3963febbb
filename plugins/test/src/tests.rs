//! From the output of runners to rows. The fixtures were recorded in a project at `/p`.

use std::rc::Rc;

use runners::{Package, Runner, Runners, Test};

use crate::document::Document;
use crate::output::{End, Output};
use crate::places::{Place, Snapshot, Tested, mentions, without_causes};
use crate::recorder::Recorder;
use crate::report::Status;
use crate::results::{Counts, Outcome, Suite};
use crate::tree::Tree;

fn suite(name: &str) -> Suite {
    let runner = Rc::new(Runner {
        name: name.into(),
        ..Runner::default()
    });
    let mut package = Package {
        runner,
        directory: "/p".into(),
    };
    Runners::with(include_str!("../fixtures/config-1.toml"))
        .unwrap()
        .refresh(&mut package);
    Suite::new(package)
}

fn test(unit: &str, names: &[&str]) -> Test {
    Test {
        unit: unit.into(),
        names: names.iter().map(|it| it.to_string()).collect(),
        is_group: false,
    }
}

/// Returns the rows after a run, with its counts in the first.
fn run(suite: &mut Suite, tests: &[Test], text: &str, code: i32) -> Vec<String> {
    run_in(&mut Tree::default(), suite, tests, text, code)
}

fn run_in(
    tree: &mut Tree,
    suite: &mut Suite,
    tests: &[Test],
    text: &str,
    code: i32,
) -> Vec<String> {
    let mut recorder = Recorder::begin(suite, tests, Snapshot::default(), Counts::default());
    let mut output = Output::new(&suite.package);
    let mut reports = Vec::from_iter(
        text.as_bytes()
            .chunks(7)
            .flat_map(|it| output.read(0, it).reports),
    );
    let (rest, end) = output.finish(code);
    reports.extend(rest.reports);
    reports
        .into_iter()
        .for_each(|it| recorder.record(suite, "", it));
    let notes = Vec::from_iter(recorder.close(suite, &end));
    recorder.end(suite);
    tree.build(
        "/p",
        &recorder.counts.text(),
        &notes,
        std::slice::from_ref(suite),
    );
    let rows = tree.rows.iter();
    rows.map(|row| {
        row.segments
            .iter()
            .fold(" ".repeat(row.depth as usize), |text, it| text + &it.text)
    })
    .collect()
}

/// Expects rows among those of a tree whose branches are all open.
#[track_caller]
fn check(runner: &str, text: &str, expected: &[&str]) {
    const COLLAPSED: u32 = 1;
    for text in [text, text.trim_end(), &text.replace('\n', "\r\n")] {
        let code = if runner == "cargo" { 101 } else { 1 };
        let mut tree = Tree::default();
        let rows = loop {
            let rows = run_in(&mut tree, &mut suite(runner), &[], text, code);
            match tree.rows.iter().find(|row| row.state == COLLAPSED) {
                Some(row) => tree.toggle(row.id.clone()),
                None => break rows,
            }
        };
        for row in expected {
            assert!(rows.iter().any(|it| it == row), "{row} in {rows:#?}");
        }
    }
}

#[test]
fn pytest_has_parameters_teardowns_and_collection_errors() {
    let rows = [
        "2 failed, 1 error, 1 passed, 1 skipped",
        "   ✓ [ok]",
        " ✗ test_t  OSError: teardown",
        "✗ test_b.py  ModuleNotFoundError: No module named 'nothing'",
    ];
    check("pytest", include_str!("../fixtures/pytest.txt"), &rows);
}

#[test]
fn go_has_subtests_logs_and_panics() {
    let rows = [
        "2 failed, 1 passed, 1 skipped",
        "✗ . (p)  2 failed, 1 passed, 1 skipped",
        "  ✗ a_b  wrong",
        " ✗ TestP  panic: boom [recovered, repanicked]",
    ];
    check("go", include_str!("../fixtures/go.txt"), &rows);
    check(
        "go",
        r#"{"Action":"run","Test":"TestHung"}"#,
        &[" ✗ TestHung  "],
    );
}

#[test]
fn cargo_has_doctests_and_output_that_looks_like_a_result() {
    let rows = [
        "2 failed, 1 passed, 1 skipped",
        "  ✗ bad  assertion `left == right` failed left: 1 right: 2",
        "  ✓ panics",
        "  ✗ f (line 1)  assertion failed: false",
    ];
    check("cargo", include_str!("../fixtures/cargo.txt"), &rows);
    check(
        "cargo",
        "running 2 tests\ntest a ... noise\nok\ntest b ... ",
        &[" ✓ a", "cargo exited with code 101"],
    );

    let inner = Output::new(&suite("cargo").package).read(1, b"test tests/a.rs ... ok\n");
    assert!(inner.reports.is_empty());
}

#[test]
fn jest_and_vitest_count_a_repeated_report_once() {
    let rows = [
        "1 failed, 1 error, 1 passed, 1 skipped",
        "  ✓ is \"1\"",
        "  ○ two lines",
        "✗ b.test.js  early",
    ];
    check("vitest", include_str!("../fixtures/vitest.txt"), &rows);
    let text = include_str!("../fixtures/jest.txt");
    check("jest", text, &rows);
    check("jest", text, &["  ✗ is \"2\"  Expected: 1 Received: 2"]);
    let early = Output::new(&suite("jest").package).read(1, &text.as_bytes()[..200]);
    assert_eq!(early.reports[1].names, ["Date", "is \"2\""]);
}

#[test]
fn a_runner_of_the_user_is_read_by_its_expressions() {
    let text = "\x1b[32mok\x1b[0m 1 a\nnot ok 2 b\nwrong\nok 3 c # skip\nok 4 b\n";
    check("tap", text, &[" ✓ a", " ✗ b  wrong", " ○ c", " ✓ b (2)"]);
}

#[test]
fn a_parent_does_not_pass_for_a_missing_subtest() {
    let text = "{\"Action\":\"run\",\"Test\":\"A\"}\n{\"Action\":\"pass\",\"Test\":\"A\"}\n\
        {\"Action\":\"pass\"}";
    assert_eq!(
        run(&mut suite("go"), &[test("", &["A", "b"])], text, 0),
        [""]
    );
}

#[test]
fn a_run_replaces_only_its_results_and_a_broken_one_outdates_them() {
    let suite = &mut suite("tap");
    let b = [test("", &["b"])];
    run(suite, &[], "ok 1 a\nok 2 b\n", 0);
    assert_eq!(
        run(suite, &b, "error: x\n", 1),
        [
            "1 failed",
            "✗ tap  error: x  1 passed, 1 not run",
            " ✓ a",
            " · b"
        ]
    );
    assert_eq!(run(suite, &b, "", 0), ["", "✓ tap  1 passed", " ✓ a"]);
}

#[test]
fn failures_run_again_with_their_parameters() {
    let suite = &mut suite("pytest");
    run(suite, &[], include_str!("../fixtures/pytest.txt"), 1);
    let all = suite.package.invocations(&suite.failed().unwrap().tests);
    let words = Vec::from_iter(all.into_iter().flat_map(|it| it.arguments));
    assert_eq!(
        words,
        [
            "test_a.py::TestA::test_p[a::b[]",
            "test_a.py::test_t",
            "test_b.py"
        ]
    );
}

#[test]
fn ten_thousand_tests_and_a_flood_take_few_rows() {
    let passes = String::from_iter((0..10_000).map(|it| format!("ok 1 t{it}\n")));
    let suite = &mut suite("tap");
    assert_eq!(run(suite, &[], &passes, 0).len(), 2);
    let rows = run(
        suite,
        &[],
        &(passes + "not ok 1 z\n" + &"é\n".repeat(20_000)),
        1,
    );
    assert!(rows[2].starts_with(" ✗ z  é é"));
    assert_eq!(rows[3..], [" 10000 more"]);
    assert!(suite.outcomes[&test("", &["z"])].detail.len() <= 16 << 10);
}

#[test]
fn several_files_show_only_their_own_rows_and_the_failures() {
    let mut text = String::new();
    for (file, name, status) in [
        ("a.py", "one", "passed"),
        ("b.py", "one", "passed"),
        ("b.py", "two", "passed"),
        ("b.py", "wrong", "failed"),
    ] {
        let report = serde_json::json!({"file": file, "names": [name], "status": status});
        text += &format!("##apex {report}\n");
    }

    let mut tree = Tree::default();
    let rows = run_in(&mut tree, &mut suite("pytest"), &[], &text, 1);
    let folded = [
        "✗ b.py  1 failed, 2 passed",
        " ✗ wrong  ",
        " 2 more",
        "✓ a.py  1 passed",
    ];
    assert_eq!(rows[1..], folded);

    tree.toggle(tree.rows[3].id.clone());
    let rows = run_in(&mut tree, &mut suite("pytest"), &[], &text, 1);
    assert_eq!(rows[3..], [" ✓ one", " ✓ two", "✓ a.py  1 passed"]);
}

#[test]
fn the_output_of_a_failure_starts_with_its_whole_message() {
    let message = format!("assert {} == 2", "1".repeat(500));
    let detail = format!("def a():\nE {message}");
    let report = serde_json::json!({"names": ["a"], "message": message, "detail": detail});
    let suite = &mut suite("pytest");
    run(suite, &[], &format!("##apex {report}\n"), 1);
    assert_eq!(
        suite.outcomes[&test("", &["a"])].detail,
        format!("{message}\n\n{detail}")
    );
}

#[test]
fn a_chained_exception_is_placed_at_the_line_that_raised_it() {
    let during = "During handling of the above exception, another exception occurred:";
    let from = "The above exception was the direct cause of the following exception:";
    let detail = format!(
        "a.py:1: in f\nE IndexError\n{from}\na.py:2: in f\nE KeyError\n{during}\n\
         a.py:3: in f\nE ValueError: last\nCaptured log:\n{during}\na.py:4: in g\n"
    );
    for (message, line) in [("ValueError: last\nmore", 2), ("IndexError", 0), ("", 0)] {
        let first = mentions(without_causes(&detail, message)).next();
        assert_eq!(first, Some(("a.py", line)), "{message}");
    }
}

#[test]
fn a_failure_is_found_inside_its_test_after_edits() {
    let text = "def helper():\n    assert 0\ndef test_a():\n    helper()\n";
    let file = Rc::new(Tested {
        path: "/p/a.py".into(),
        text: text.into(),
    });
    let places = [1, 3].map(|line| Place {
        file: Rc::clone(&file),
        line,
    });
    for (now, expected) in [
        (text.into(), Some(3)),
        (format!("\n\n{text}"), Some(5)),
        (text.replace("helper()\n", "other()\n"), Some(3)),
        (String::new(), None),
    ] {
        let mut document = Document::new(&suite("pytest"), "/p/a.py", now);
        assert_eq!(
            document.line_in(&test("a.py", &["test_a", "[1]"]), &places),
            expected
        );
    }
}

#[test]
fn a_changed_file_withdraws_its_failure_to_load_and_the_tests_that_it_has_lost() {
    let kept = "def test_a(): pass\n";
    let file = Rc::new(Tested {
        path: "/p/test_x.py".into(),
        text: format!("{kept}def test_b(): pass\ndef test_c(): assert 0\n"),
    });
    let mut suite = suite("pytest");
    suite.files.insert(file.path.clone(), Rc::clone(&file));
    for (names, reported) in [
        (&[][..], Status::Failed),
        (&["test_a"], Status::Passed),
        (&["test_b"], Status::Passed),
        (&["test_c"], Status::Failed),
    ] {
        let place = Place {
            file: Rc::clone(&file),
            line: 2,
        };
        let outcome = Outcome {
            reported,
            places: vec![place],
            ..Outcome::default()
        };
        suite.outcomes.insert(test("test_x.py", names), outcome);
    }

    assert!(!suite.follow(&file.path, file.text.clone()));
    assert_eq!(suite.failures().count(), 2);

    assert!(suite.follow(&file.path, kept.into()));
    let left = suite.outcomes.iter();
    let left = left.map(|(test, outcome)| (test.names.concat(), outcome.status()));
    assert_eq!(
        Vec::from_iter(left),
        [
            (String::new(), Status::Unknown),
            ("test_a".into(), Status::Passed),
            ("test_c".into(), Status::Failed),
        ]
    );
}

fn json_lines(reports: &[&str]) -> String {
    String::from_iter(
        reports
            .iter()
            .map(|it| format!("##apex {{\"file\": \"a.py\", {it}}}\n")),
    )
}

#[test]
fn a_crash_is_shown_beside_a_failure_with_the_tests_that_it_cut_off() {
    let text = json_lines(&[
        r#""kind": "listed", "names": ["a"]"#,
        r#""kind": "listed", "names": ["b"]"#,
        r#""kind": "listed", "names": ["c"]"#,
        r#""names": ["a"], "status": "failed", "message": "no""#,
        r#""kind": "started", "names": ["b"]"#,
    ]);
    for (code, why) in [
        (139, "pytest was killed by SIGSEGV"),
        (3, "pytest exited with code 3"),
        (0, "pytest exited with code 0"),
    ] {
        let rows = run(&mut suite("pytest"), &[], &text, code);
        assert_eq!(rows[0], "2 failed, 1 not run");
        assert!(rows[1].starts_with(why));
        assert_eq!(rows[4..], [&format!(" ✗ b  did not finish: {why}"), " · c"]);
    }
}

#[test]
fn a_compiled_test_that_dies_ends_its_run_early() {
    let overflow = "running 3 tests\ntest a ... FAILED\nthread 'b' has overflowed its stack\n";
    let why = "cargo exited with code 101: thread 'b' has overflowed its stack";
    check("cargo", overflow, &[why, " ✗ b  stack overflow"]);
    let why = "go exited with code 1: panic: boom [recovered, repanicked]";
    check("go", include_str!("../fixtures/go.txt"), &[why]);
    let listing = "a::b: test\nsrc/lib.rs - f (line 1): test\n\n2 tests, 0 benchmarks\n";
    assert_eq!(run(&mut suite("cargo"), &[], listing, 0)[0], "2 not run");
}

#[test]
fn jest_keeps_its_progress_if_its_results_never_come() {
    let text = include_str!("../fixtures/jest.txt");
    let (progress, _) = text.split_once("FAIL ./b.test.js").unwrap();
    check(
        "jest",
        progress,
        &["1 failed, 1 passed", "jest exited with code 1"],
    );
}

#[test]
fn namesakes_subtests_and_errors_have_their_own_rows_and_run_with_their_test() {
    let text = json_lines(&[
        r#""names": ["a"], "status": "failed", "message": "one""#,
        r#""names": ["a"], "status": "failed", "message": "two", "occurrence": 1"#,
        r#""names": ["b"], "subtest": "[x]", "status": "failed", "message": "three""#,
        r#""names": ["c"], "status": "skipped", "message": "why", "detail": "printed""#,
    ]);
    let suite = &mut suite("pytest");
    let rows = run(suite, &[], &text, 1);
    let expected = [
        " ✗ a  one",
        " ✗ a (2)  two",
        " ✗ b  1 failed",
        "  ✗ [x]  three",
        " ○ c  why",
    ];
    assert_eq!(rows[2..], expected);
    assert_eq!(suite.outcomes[&test("a.py", &["c"])].detail, "printed");
    let again = suite.package.arguments(&suite.failed().unwrap().tests);
    assert_eq!(again, ["a.py::a", "a.py::b"]);

    let error = json_lines(&[r#""kind": "error", "names": ["Rejection"], "message": "late""#]);
    let rows = run(suite, &[], &(text.clone() + &error + &error), 1);
    assert_eq!(rows[0], "3 failed, 2 errors, 1 skipped");
    assert_eq!(rows[2..4], [" ✗ Rejection  late", " ✗ Rejection (2)  late"]);
    assert_eq!(run(suite, &[], &text, 1)[2..], expected);
}

#[test]
fn the_runner_says_why_nothing_has_matched() {
    for (text, code) in [
        ("ERROR: not found: a.py::b", 4),
        ("2 deselected by -m fast", 0),
    ] {
        let mut output = Output::new(&suite("pytest").package);
        output.read(0, format!("{text}\nno tests ran\n").as_bytes());
        let (rest, end) = output.finish(code);
        assert_eq!((rest.reports.len(), end), (0, End::Unmatched(text.into())));
    }
}

/// Takes the action, the test and the output of each event.
fn go_events(events: &[(&str, Option<&str>, &str)]) -> String {
    String::from_iter(events.iter().map(|(action, test, output)| {
        serde_json::json!({"Action": action, "Test": test, "Output": output}).to_string() + "\n"
    }))
}

#[test]
fn go_has_benchmarks_late_skips_and_crashes_after_its_tests() {
    let text = go_events(&[
        ("run", Some("TestA"), ""),
        ("run", Some("TestA/b"), ""),
        ("pass", Some("TestA/b"), ""),
        ("skip", Some("TestA"), ""),
        ("run", Some("TestC"), ""),
        ("fail", Some("TestC"), ""),
        ("run", Some("BenchmarkD"), ""),
        ("output", None, "FAIL\n"),
        ("output", None, "panic: late\n"),
        ("output", None, "exit status 2\n"),
    ]);
    let rows = [
        "1 failed, 1 error, 1 passed, 1 skipped",
        " ✗ After the tests  panic: late",
    ];
    check("go", &text, &rows);
    let cut_off = go_events(&[("run", Some("BenchmarkD"), "")]);
    check("go", &cut_off, &[" ✗ BenchmarkD  "]);
}

#[test]
fn what_a_rust_test_prints_changes_no_result() {
    let text = "running 2 tests\ntest a ... ok\ntest b ... ok\n\nsuccesses:\n\n\
        ---- a stdout ----\nfailures:\n    c\ntest d ... FAILED\n---- e stdout ----\n\n\
        ---- b stdout ----\nhello\n\nsuccesses:\n    a\n    b\n\ntest result: ok.\n";
    assert_eq!(run(&mut suite("cargo"), &[], text, 0)[0], "2 passed");
}

#[test]
fn the_lists_of_cargo_supply_the_results_that_its_lines_lack() {
    for lines in [".F", "test a ... xok\ntest b ... yFAILED"] {
        let text = format!(
            "running 2 tests\n{lines}\n\nsuccesses:\n\nsuccesses:\n    a\n\n\
            failures:\n\nfailures:\n    b\n\ntest result: FAILED.\n"
        );
        check("cargo", &text, &["1 failed, 1 passed", " ✓ a", " ✗ b  "]);
    }
}

#[test]
fn a_file_counts_in_each_of_the_projects_of_jest() {
    let file = r#"{"name": "/p/a.js", "status": "passed", "message": "",
        "assertionResults": [{"ancestorTitles": [], "title": "a", "status": "passed"}]}"#;
    let text = format!(r#"{{"numFailedTestSuites": 0, "testResults": [{file}, {file}]}}"#);
    let rows = run(&mut suite("jest"), &[], &text.replace('\n', ""), 0);
    assert_eq!(rows[0], "2 passed");
}

#[test]
fn the_progress_of_jest_has_its_files_without_the_names_of_projects() {
    let suite = &mut suite("jest");
    suite.package.directory = env!("CARGO_MANIFEST_DIR").into();
    let text =
        "FAIL my app src/lib.rs (6 s, 30 MB heap size)\n  ✕ a\n PASS   b  src/lib.rs\n  ✓ a\n";
    assert_eq!(run(suite, &[], text, 137)[0], "1 failed, 1 passed");
    assert!(suite.outcomes.keys().all(|it| it.unit == "src/lib.rs"));
}

#[test]
fn the_exit_of_test_main_is_an_error_unless_a_failure_explains_it() {
    for (last, counts) in [
        ("exit status 1\n", "1 failed"),
        ("exit status 3\n", "1 failed, 1 error"),
        ("signal: killed\n", "1 failed, 1 error"),
    ] {
        let text = go_events(&[
            ("run", Some("TestA"), ""),
            ("fail", Some("TestA"), ""),
            ("output", None, "FAIL\n"),
            ("output", None, "leak\n"),
            ("output", None, last),
        ]);
        check("go", &text, &[counts]);
    }
}

#[test]
fn a_dry_run_of_go_shows_whether_it_fails_fast() {
    for (flags, expected) in [
        ("-test.failfast=true -test.timeout=10m0s", true),
        ("--test.failfast", true),
        ("-test.failfast=true -test.failfast=false", false),
        ("-test.run=failfast", false),
    ] {
        let line = format!("$WORK/b001/m.test {flags}");
        assert_eq!(crate::formats::has_failfast(&line), expected, "{flags}");
    }
}

#[test]
fn tap_has_subtests_directives_and_diagnostics_that_look_like_results() {
    let text = r"TAP version 14
# Subtest: outer
    ok 1 - a \# b
    not ok 2 - bad
      ---
      message: 'wrong'
      output: |
        ok 9 - quoted
      ...
    1..2
not ok 1 - outer # time=3ms
ok 2 later #2 # SKIP no database
not ok 3 - planned # todo
ok 4 the #skipLink
1..4
";
    let rows = [
        "1 failed, 2 passed, 2 skipped",
        "  ✗ bad  wrong",
        "  ✓ a # b",
        " ○ later #2  no database",
        " ✓ the #skipLink",
    ];
    check("npm", text, &rows);

    for cut_short in [
        "1..2\nok 1\n",
        "TAP version 13\nok 1\n",
        "ok 1\nBail out! no disk\n",
    ] {
        let rows = run(&mut suite("npm"), &[], cut_short, 0);
        assert_eq!(rows[..2], ["1 passed", "npm exited with code 0"]);
    }
}

#[test]
fn junit_has_failures_errors_skips_and_the_colours_of_a_test_s_output() {
    let text = r#"> a banner
<?xml version="1.0"?>
<testsuites><testsuite name="s">
  <testcase classname="A" name="ok"><system-out>&#27;[1m&#x0;&#233;</system-out></testcase>
  <testcase classname="A" name="ok"/>
  <testcase classname="A" name="bad"><failure message="1 &lt; 2"><![CDATA[at]]></failure></testcase>
  <testcase name="broken"><error>no fixture</error></testcase>
  <testcase name="later"><skipped/></testcase>
</testsuite></testsuites>
done
"#;
    let rows = [
        "1 failed, 1 error, 2 passed, 1 skipped",
        "  ✗ bad  1 < 2",
        "  ✓ ok (2)",
    ];
    check("npm", text, &rows);

    let rows = run(&mut suite("npm"), &[], &text[..200], 0);
    assert_eq!(rows, ["", "npm exited with code 0"]);
}

#[test]
fn a_command_without_results_has_only_its_status() {
    let mut suite = suite("make");
    let failed = run(&mut suite, &[], "ok  \texample.com/p\nok, 5 tests\n", 2);
    assert_eq!(failed[0], "1 command failed");
    assert!(
        failed[2].ends_with("make  exited with code 2"),
        "{failed:?}"
    );

    assert_eq!(run(&mut suite, &[], "", 0)[0], "1 command passed");
    assert_eq!(suite.outcomes.len(), 1);
}
