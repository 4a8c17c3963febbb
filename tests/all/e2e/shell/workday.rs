//! From a compiler error to a commit, by keyboard alone at 80x24.

use std::path::Path;

use apex_tests::harness::{Ended, Home};

use super::{CLOSE, command, terminal, wait_cursor, write};
use crate::e2e::PUT;

const BUILD: &str = "\x1bb";
const NEXT_ERROR: &str = "\x1b.";
const COMMENT: &str = "\x1f";
const DOWN: &str = "\x1b[B";
const SELECT_DOWN: &str = "\x1b[1;2B";
const DELETE: &str = "\x1b[3~";
const TO_START: &str = "\x1b[1;5H";

fn git(home: &Home, arguments: &[&str]) -> String {
    let ended = Ended::new(home.program(Path::new("git"), arguments).output().unwrap());
    assert_eq!(ended.code, Some(0), "{}", ended.stderr);
    ended.text()
}

#[test]
fn break_build_fix_and_commit_a_cargo_project() {
    let home = Home::new();
    write(
        &home,
        "Cargo.toml",
        "[package]\nname = \"demo\"\nedition = \"2021\"\n[workspace]\n",
    );
    write(
        &home,
        "src/main.rs",
        "fn main() {\n    println!();\ndbg!(1);\ndbg!(2);\n}\n",
    );
    write(
        &home,
        "../.gitconfig",
        "[user]\nname = A\nemail = a@example.invalid\n",
    );
    git(&home, &["init"]);
    git(&home, &["add", "."]);
    // The toolchain's own directory works without rustup's files in the home directory.
    let toolchain = Path::new(env!("CARGO")).parent().unwrap().display();
    let setup = "unset VISUAL GIT_EDITOR CARGO_TARGET_DIR CARGO_TERM_COLOR";
    let mut ui = terminal(
        &home,
        &format!("{setup}; PATH='{toolchain}':$PATH EDITOR='apex --wait' exec apex src/main.rs"),
    );
    ui.wait_for("println");

    ui.keys(&[DOWN, DOWN, "x", TO_START, BUILD].concat());
    ui.wait_for("Build failed: exit status 101");
    ui.keys(NEXT_ERROR);
    wait_cursor(&home, "src/main.rs:3:1");
    ui.wait_for("--> src/main.rs:3:1");

    ui.keys(&[DELETE, SELECT_DOWN, SELECT_DOWN, "\t", COMMENT, PUT, BUILD].concat());
    ui.wait_for("Build succeeded");
    assert!(!home.ok(&["cat", "+Build"]).contains("xdbg"));

    command(&mut ui, "Term");
    ui.wait_for("ready>");
    ui.keys("git commit -qa; echo result $?\r");
    wait_cursor(&home, ".git/COMMIT_EDITMSG:1:1");
    ui.keys(&["Silence the demo", PUT, CLOSE].concat());
    ui.wait_for("result 0");
    ui.keys("git log --format='<%s>' | cat\r");
    ui.wait_for("<Silence the demo>");
    assert_eq!(
        git(&home, &["show", "HEAD:src/main.rs"]),
        "fn main() {\n    println!();\n    // dbg!(1);\n    // dbg!(2);\n}\n"
    );
}
