//! `tidy` and `fmt` obey the project, and project code runs only with the user's trust.

use std::fs;
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::path::{Path, PathBuf};

use apex_core::model::records::TRUST_QUESTION;
use apex_tests::harness::deadlines::{Deadline, with_real};
use apex_tests::harness::home::{Daemon, text};
use apex_tests::harness::{Home, Peer};

use super::state;
use crate::e2e::{PUT, screen};

/// A formatter that records that it ran.
const UPPERCASE: &str = "echo >>ran; tr a-z A-Z";
const PRETTIER: &str = "p/node_modules/.bin/prettier";

/// A daemon that runs one tool and finds programs only in `bin`.
struct Fixture {
    peer: Peer,
    _daemon: Daemon,
    home: Home,
}

impl Fixture {
    fn new(tool: &str) -> Self {
        let home = Home::new();
        let daemon = home.daemon_of(|command| {
            command.env("PATH", home.files().join("bin"));
        });
        home.add_tool(tool);
        let mut peer = Peer::follow(&home);
        peer.wait_attached(tool);
        home.wait_tool(tool, |tool| state(tool) == "running");
        let fixture = Self {
            peer,
            _daemon: daemon,
            home,
        };
        fixture.write("p/.git/HEAD", "");
        fixture.write("p/.prettierrc", "");
        fixture
    }

    fn path(&self, name: &str) -> PathBuf {
        self.home.files().join(name)
    }

    fn write(&self, name: &str, bytes: impl AsRef<[u8]>) -> PathBuf {
        fs::create_dir_all(self.path(name).parent().unwrap()).unwrap();
        self.home.file(name, bytes.as_ref())
    }

    fn script(&self, name: &str, body: &str) {
        let path = self.write(name, format!("#!/bin/sh\nPATH=/usr/bin:/bin\n{body}\n"));
        fs::set_permissions(path, fs::Permissions::from_mode(0o755)).unwrap();
    }

    fn save(&mut self, name: &str, bytes: impl AsRef<[u8]>) {
        let path = self.write(name, bytes);
        self.home.ok(&["open", text(&path)]);
        self.peer
            .wait_buffer(&path, |buffer| buffer.saved().is_some());
        self.home.ok(&["put", text(&path)]);
    }

    fn wait_file(&mut self, name: &str, expected: &str) {
        let path = self.path(name);
        self.peer.wait_buffer(&path, |buffer| {
            *buffer.text() == expected.into() && !buffer.is_modified()
        });
        assert_eq!(fs::read_to_string(path).unwrap(), expected);
    }

    fn wait_questions(&mut self, count: usize) {
        self.peer.wait(|peer| {
            let keys = peer.state().meta().settings.keys();
            (keys.filter_map(|key| TRUST_QUESTION.parameter(key)).count() == count).then_some(())
        });
    }

    fn fmt_log(&self) -> String {
        self.home.ok(&["tool", "log", "fmt"])
    }
}

#[test]
fn tidy_leaves_data_and_exempted_files_alone() {
    let mut fixture = Fixture::new("tidy");
    let config = "[keep]\ntrim_trailing_whitespace = False\ninsert_final_newline = false\n\
                  [*.tsv]\ntrim_trailing_whitespace = true\n[dos]\nend_of_line = crlf\n";
    fixture.write(".editorconfig", config);
    fixture.write("broken/.editorconfig", "[*]\nnonsense\n");
    let untouched: [(&str, &[u8]); 8] = [
        ("image", b"\0\x01 \n\xff\t\n\0"),
        ("utf16.ini", b"\xff\xfea\0 \0\r\0\n\0"),
        ("a.tsv", b"1\t\t\n"),
        ("A.PATCH", b" \n"),
        ("a.sh", b"echo a\\ \necho b\n"),
        ("empty", b"\xef\xbb\xbf"),
        ("keep", b"prompt> \nend"),
        ("broken/a.txt", b"a \n"),
    ];
    for (name, bytes) in untouched {
        fixture.save(name, bytes);
    }
    // tidy handles saves in order.
    fixture.save("dos", "a ");
    fixture.wait_file("dos", "a\r\n");
    for (name, bytes) in untouched {
        assert_eq!(fs::read(fixture.path(name)).unwrap(), bytes, "{name}");
    }
    assert!(
        fixture
            .home
            .ok(&["tool", "log", "tidy"])
            .contains("broken/.editorconfig:2: ")
    );

    fixture.write(".editorconfig", "[keep]\ninsert_final_newline = false\n");
    fixture.home.ok(&["put", "keep"]);
    fixture.wait_file("keep", "prompt>\nend");
}

#[test]
fn tidy_keeps_the_blanks_in_strings_that_span_lines() {
    let mut fixture = Fixture::new("tidy");
    for (name, kept) in [
        ("a.py", "é = '''a \n \n'''"),
        ("a.rs", "f('\"', r#\"a\" \n\"#)"),
        ("a.ts", "`a \n${`b \n`}`"),
        ("a.go", "`a\\` + ` \n`"),
        ("a.sh", "cat <<END\na \nEND\n:"),
        ("a.yaml", "a: |\n  b \nc: d"),
    ] {
        fixture.save(name, format!(" \n{kept} \n"));
        fixture.wait_file(name, &format!("\n{kept}\n"));
    }
}

#[test]
fn taplo_does_not_get_a_file_that_its_configuration_excludes() {
    let mut fixture = Fixture::new("fmt");
    fixture.script("bin/taplo", UPPERCASE);
    fixture.write("p/taplo.toml", "exclude = ['made/**']");
    fixture.write(
        "p/.apex/settings.toml",
        "language.toml.format-on-save = true",
    );
    fixture.home.ok(&["trust", "p"]);

    fixture.save("p/made/a.toml", "a\n");
    fixture.save("p/b.toml", "b\n");
    fixture.wait_file("p/b.toml", "B\n");
    assert_eq!(fixture.fmt_log().matches("runs ").count(), 1);
}

#[test]
fn fmt_obeys_the_project_and_reports_a_missing_formatter_once() {
    let mut fixture = Fixture::new("fmt");
    fixture.script("bin/rustfmt", "cat; echo \"$@\"");
    fixture.script("bin/clang-format", UPPERCASE);
    fixture.script(PRETTIER, UPPERCASE);
    fixture.write("p/Cargo.toml", "[workspace.package]\nedition = '2018'");
    fixture.write("p/a/Cargo.toml", "[package]\nedition.workspace = true");
    fixture.write("p/.prettierignore", "/a/*.json\n");
    fixture.home.ok(&["trust", "p"]);
    for name in ["x.c", "x.json", "x.go", "y.go", "x.rs"] {
        fixture.save(&format!("p/a/{name}"), "x\r\n");
    }
    fixture.wait_file("p/a/x.rs", "x\r\n--edition 2018\r\n");
    assert_eq!(fixture.fmt_log().matches("runs ").count(), 1);
    let errors = fixture.home.ok(&["cat", "p/a/+Errors"]);
    assert_eq!(errors.matches("gofmt").count(), 1, "{errors}");
}

#[test]
fn a_further_formatter_runs_on_save_only_where_the_settings_ask() {
    let mut fixture = Fixture::new("fmt");
    for name in ["shfmt", "stylua", "black", "ruff"] {
        fixture.script(&format!("bin/{name}"), &format!("cat; echo {name}"));
    }
    let settings = "language.lua.format-on-save = true\nlanguage.Python.formatter = 'ruff'";
    fixture.write("p/.apex/settings.toml", settings);
    fixture.home.ok(&["trust", "p"]);
    for name in ["x.sh", "x.lua", "x.py"] {
        fixture.save(&format!("p/{name}"), "x\n");
    }
    fixture.wait_file("p/x.lua", "x\nstylua\n");
    fixture.wait_file("p/x.py", "x\nruff\n");
    assert!(!fixture.fmt_log().contains("shfmt"));
}

#[test]
fn project_code_runs_only_after_the_user_answers_the_question() {
    let mut fixture = Fixture::new("fmt");
    fixture.script(PRETTIER, UPPERCASE);
    let path = fixture.write("p/src/a.json", "text\n");
    let mut pty = screen(&fixture.home, &path);
    pty.keys(PUT);
    pty.wait_for("Do you trust this project?");
    assert!(!fixture.path("p/src/ran").exists());
    pty.wait_for("Alt-Shift-Y yes");
    pty.keys("\x1bY");
    fixture.wait_file("p/src/a.json", "TEXT\n");
    assert_eq!(
        fixture.home.ok(&["trust", "--list"]),
        format!("trusted {}\n", text(&fixture.path("p")))
    );
}

#[test]
fn trust_does_not_extend_to_nested_or_linked_projects_and_a_denial_ends_the_questions() {
    let mut fixture = Fixture::new("fmt");
    fixture.home.share_one_session();
    fixture.script("bin/prettier", UPPERCASE);
    fixture.script("bin/rustfmt", UPPERCASE);
    fixture.write("p/clone/.git/HEAD", "");
    fixture.write("p/clone/.prettierrc", "");
    fixture.write("other/rust-toolchain.toml", "toolchain.path = '/own'");
    symlink(fixture.path("other"), fixture.path("p/link")).unwrap();
    fixture.home.ok(&["trust", "p"]);
    for name in ["p/clone/a.json", "p/clone/b.json", "p/link/a.rs"] {
        fixture.save(name, "text\n");
    }
    fixture.wait_questions(2);
    fixture.home.ok(&["trust", "--deny", "p/clone"]);
    fixture.home.ok(&["trust", "--deny", "other"]);
    fixture.save("p/clone/c.json", "text\n");
    fixture.save("p/a.json", "text\n");
    fixture.wait_file("p/a.json", "TEXT\n");
    fixture.wait_questions(0);
    assert_eq!(fixture.fmt_log().matches("runs ").count(), 1);
}

#[test]
fn revoking_trust_kills_the_projects_programs() {
    let mut fixture = with_real(Deadline::SaveHook, || Fixture::new("fmt"));
    fixture.script(PRETTIER, "exec sleep 600");
    fixture.home.ok(&["trust", "p"]);
    fixture.save("p/a.json", "text\n");
    fixture
        .home
        .wait_tool("fmt", |_| fixture.fmt_log().contains("runs "));
    fixture.home.ok(&["trust", "--revoke", "p"]);
    let errors = fixture.path("p/+Errors");
    crate::e2e::wait_end(&mut fixture.peer, &errors, "signal 9\n");
    fixture.save("p/b.json", "text\n");
    fixture.wait_questions(1);
}

#[test]
fn the_home_directory_and_the_file_system_root_are_never_trusted_implicitly() {
    let home = Home::new();
    let _daemon = home.daemon();
    for directory in [home.path(), Path::new("/")] {
        let output = home
            .command(&["trust"])
            .current_dir(directory)
            .output()
            .unwrap();
        assert!(!output.status.success());
        assert!(String::from_utf8_lossy(&output.stderr).contains("is not a project"));
    }
    assert!(
        home.run(&["trust", "missing"])
            .stderr
            .contains("is not a directory")
    );
    assert_eq!(home.ok(&["trust", "--list"]), "");
    assert_eq!(
        home.ok(&["trust", text(home.path())]),
        format!("trusted {}\n", text(home.path()))
    );
}
