//! Look on the output of other programs, on URLs and with the user's rules.

use apex_tests::harness::Home;
use apex_tests::harness::home::text;

use super::{LOOK, current, in_window, terminal, wait_cursor, wait_output, write};

/// Output with `^` at the cursor, and where Look leads. `ROOT` is the project's path.
const OUTPUT: &[(&str, &str)] = &[
    ("^ --> src/main.rs:2:7", "src/main.rs:2:7"),
    (
        "thread 'main' panicked at src/^main.rs:3:5:",
        "src/main.rs:3:5",
    ),
    (
        "./pkg/aa/^x_test.go:3:2: undefined: nope",
        "pkg/aa/x_test.go:3:2",
    ),
    (
        "    x_^test.go:4: 1\nFAIL\nFAIL\tex/m/pkg/bb\t0.002s",
        "pkg/bb/x_test.go:4:1",
    ),
    (
        "^my dir/a b.c:3:4: error: 'y' undeclared",
        "my dir/a b.c:3:4",
    ),
    ("In file included from my dir/a ^b.c:2:", "my dir/a b.c:2:1"),
    (
        "\tat com.^x.Main.main(Main.java:4)",
        "j/com/x/Main.java:4:1",
    ),
    (
        "[ERROR] ROOT/j/com/x/^Main.java:[3,6] incompatible types",
        "j/com/x/Main.java:3:6",
    ),
    (
        "  ^File \"ROOT/my dir/t.py\", line 2, in f",
        "my dir/t.py:2:1",
    ),
    (
        "FAILED tests/^test_a.py::TestA::test_b - assert 0",
        "tests/test_a.py:6:1",
    ),
    ("    at f (ROOT/src/^n.js:2:9)", "src/n.js:2:9"),
    (
        "    at f (file://ROOT/my%20dir/^n.mjs:2:9)",
        "my dir/n.mjs:2:9",
    ),
    (
        "^src/t.ts(2,5): error TS2322: Type 'string'",
        "src/t.ts:2:5",
    ),
    ("^src/t.ts:3:42nd street\r", "src/t.ts:3:1"),
    ("^run.sh: 3: eco: not found", "run.sh:3:1"),
    ("^run.sh: line 2: eco: command not found", "run.sh:2:1"),
    ("^src/t.ts-4-context", "src/t.ts:4:1"),
    ("src/t.ts\n1:a\n^5:b", "src/t.ts:5:1"),
    ("HEAD:src/^t.ts:2:text", "src/t.ts:2:1"),
    ("diff --git a/src/new.c b/src/^new.c", "src/new.c:1:1"),
    ("\tmodified:   \"^caf\\303\\251.txt\"", "café.txt:1:1"),
    ("+++ b/my dir/t.py\t\n^@@ -3,7 +4,7 @@", "my dir/t.py:4:1"),
];

#[test]
fn look_follows_the_locations_of_common_programs() {
    let home = Home::new();
    let contents = "0123456789\n".repeat(4) + "class TestA:\ndef test_b():\n";
    let mut log = String::new();
    let mut clicks = Vec::new();
    for (output, expected) in OUTPUT {
        write(&home, expected.split(':').next().unwrap(), &contents);
        let output = output.replace("ROOT", text(&home.files()));
        clicks.push((
            format!("#{}", log.len() + output.find('^').unwrap()),
            expected,
        ));
        log += &(output.replace('^', "") + "\n");
    }
    write(&home, ".git/HEAD", "");
    write(&home, "deep/er/log", &log);
    let mut ui = terminal(&home, "exec apex deep/er/log");
    ui.wait_for("panicked");
    for (click, expected) in clicks {
        in_window(&home, "/log", &["look", &format!(":{click}")]);
        ui.keys(LOOK);
        wait_cursor(&home, expected);
    }
}

#[test]
fn a_word_or_a_file_above_the_repository_is_searched_for() {
    let home = Home::new();
    for name in ["outside.c", "repo/.git/HEAD", "repo/bin/x"] {
        write(&home, name, "");
    }
    write(&home, "repo/src/a", "\nbin\noutside.c\n");
    home.ok(&["open", "repo/src/a"]);
    for (word, expected) in [("bin", "repo/src/a:2:1"), ("outside.c", "repo/src/a:3:1")] {
        in_window(&home, "/a", &["look", word]);
        assert_eq!(current(&home), expected);
    }
}

const RULES: &str = r#"
[[rule]]
pattern = 'BUG-(\d+)'
url = 'https://bugs.invalid/$1'
[[rule]]
pattern = 'note (\w+)'
open = 'notes/$1.md:2'
[[rule]]
pattern = 'say (.*)'
run = 'echo "<$1>"'
"#;

#[test]
fn urls_and_rules_open_browsers_files_and_commands() {
    let home = Home::new();
    let rules = format!("\u{feff}{}", RULES.replace('\n', "\r\n"));
    write(&home, "../config/apex/plumbing.toml", &rules);
    write(
        &home,
        "browser",
        "#!/bin/sh\nid=$(apex window ls | awk '/\\/a$/ {print $1}')\n\
         apex window -w $id exec echo \"'$1'\"",
    );
    write(&home, "notes/x.md", "a\nb\n");
    write(&home, "a", "(https://a.invalid/?b&c).\n");
    let mut ui = terminal(&home, "BROWSER=$PWD/browser exec apex a:#5");
    ui.wait_for("a.invalid");
    ui.keys(LOOK);
    wait_output(&home, "+Errors", "https://a.invalid/?b&c\n");
    in_window(&home, "/a", &["look", "BUG-12"]);
    wait_output(&home, "+Errors", "https://bugs.invalid/12\n");
    in_window(&home, "/a", &["look", "say it's \"$(id)\""]);
    wait_output(&home, "+Errors", "<it's \"$(id)\">\n");
    in_window(&home, "/a", &["look", "note x"]);
    assert_eq!(current(&home), "notes/x.md:2:1");

    // The file is read again although no client connects.
    let mut peer = apex_tests::harness::Peer::follow(&home);
    write(
        &home,
        "../config/apex/plumbing.toml",
        "[[rule]]\npattern = '('\nurl = 'a:'",
    );
    peer.wait(|peer| {
        let mut notices = peer.state().meta().notices.values();
        let is_reported =
            notices.any(|notice| notice.text.contains("plumbing.toml:2: invalid pattern"));
        is_reported.then_some(())
    });
}
