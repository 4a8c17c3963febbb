//! `apex doctor` finds each kind of problem and names its fix.

use std::fs::{self, Permissions};
use std::os::unix::fs::{PermissionsExt as _, symlink};

use apex_tests::harness::{Ended, Home};

use crate::TOOLS;

/// Runs the command with only the user's own directory on `PATH`. Checks the exit code, and that
/// the report has each expected text, ignoring alignment and line breaks.
#[track_caller]
fn check(home: &Home, variables: &[(&str, &str)], code: i32, expected: &[&str]) -> String {
    let mut doctor = home.command(&["doctor"]);
    doctor.env("PATH", home.files()).env_remove("TMUX");
    doctor.env("TERM", "xterm").env("LC_ALL", "en_US.utf8");
    let ended = Ended::new(doctor.envs(variables.iter().copied()).output().unwrap());
    let report = ended
        .text()
        .split_whitespace()
        .collect::<Vec<_>>()
        .join(" ");
    assert_eq!(ended.code, Some(code), "{report}\n{}", ended.stderr);
    for text in expected {
        assert!(report.contains(text), "{text:?} is not in:\n{report}");
    }
    report
}

/// Adds a program that succeeds, and passes for a language server.
fn add_program(home: &Home, name: &str) {
    let answer = r#"{"id":1,"result":{"capabilities":{}}}"#;
    let len = answer.len();
    let script = format!("#!/bin/sh\nprintf 'Content-Length: {len}\\r\\n\\r\\n{answer}'\n");
    let path = home.file(name, script.as_bytes());
    fs::set_permissions(path, Permissions::from_mode(0o755)).unwrap();
}

#[test]
fn a_complete_installation_has_no_problems() {
    let home = Home::new();
    let programs = "rustfmt gofmt black clang-format prettier xclip rust-analyzer gopls clangd \
                    pyright-langserver typescript-language-server python3 go cargo jest vitest \
                    dlv gdb lldb-dap";
    for program in programs.split(' ') {
        add_program(&home, program);
    }
    let _daemon = home.daemon_of(|daemon| {
        daemon.env("PATH", home.files());
    });
    for tool in TOOLS {
        home.add_tool(tool);
    }
    let expected = [
        "ok terminal xterm, 256 colours",
        "ok clipboard uses xclip",
        "ok daemon",
        "ok tools tidy",
        "ok formatters black",
        "ok servers gopls",
    ];
    let report = check(&home, &[("DISPLAY", "unused")], 0, &expected);
    assert!(!report.contains("fix:"), "{report}");
}

#[test]
fn missing_optional_parts_are_warnings_with_fixes() {
    let home = Home::new();
    home.install("tidy");
    add_program(&home, "black");
    symlink("/bin/true", home.files().join("gopls")).unwrap();
    let _daemon = home.daemon_of(|daemon| {
        daemon.env("PATH", home.plugins());
    });
    for tool in ["debug", "fmt", "lsp", "test"] {
        home.add_tool(tool);
    }
    let variables = [
        ("TERM", "dumb"),
        ("LC_ALL", "C"),
        ("WAYLAND_DISPLAY", "unused"),
    ];
    let expected = [
        "fix: run apex in a terminal emulator",
        "fix: export LC_ALL=C.UTF-8",
        "fix: install the package wl-clipboard",
        "`apex tool grant tidy`",
        "missing: agent, find, git, syntax, task, tree, watch fix: unset",
        "pytest is not installed fix: python3 -m pip install pytest",
        "warning debuggers debugpy is not installed fix:",
        "fix: rustup component add rustfmt",
        "black: /",
        "gopls does not run: it exited without an answer",
    ];
    check(&home, &variables, 0, &expected);
}

#[test]
fn a_missing_daemon_and_a_broken_tool_are_errors() {
    let home = Home::new();
    let expected = [
        "error daemon",
        "APEXD",
        "tools not checked",
        "formatters not checked",
    ];
    check(&home, &[("APEXD", "missing")], 1, &expected);
    fs::write(home.plugins().join("broken.wasm"), "not a component").unwrap();
    home.wait_tool("broken", |tool| tool["state"] == "invalid");
    check(
        &home,
        &[],
        1,
        &["error tools broken", "fix: reinstall or delete"],
    );
}
