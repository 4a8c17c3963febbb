//! The bundled tool `fmt`, with programs that pass for formatters.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use apex_core::model::entry::SaveCause;
use apex_tests::harness::home::{Daemon, built, tag_of, text};
use apex_tests::harness::{Home, Peer, Pty};

use crate::e2e::{PUT, TIDY, TO_END, wait_end, wait_fixed, wait_saved};

/// What passes for `gofmt`: it puts one blank where there are several, and refuses some texts. It
/// prints only once it has read all, as formatters do.
const GOFMT: &str = r#"#!/bin/sh
text=$(cat; echo .)
case "$text" in
*wrong*) echo "<standard input>:1:4: found wrong" >&2; exit 2;;
esac
printf %s "${text%.}" | tr -s ' '
"#;

/// A daemon whose user has that `gofmt` and no other formatter, and the tool.
fn daemon(home: &Home) -> Daemon {
    let programs = home.path().join("bin");
    fs::create_dir(&programs).unwrap();
    let gofmt = programs.join("gofmt");
    fs::write(&gofmt, GOFMT).unwrap();
    fs::set_permissions(&gofmt, fs::Permissions::from_mode(0o755)).unwrap();
    let daemon = home.daemon_of(|command| {
        command.env("PATH", search_path(home));
    });
    home.add_tool("fmt");
    daemon
}

fn search_path(home: &Home) -> String {
    format!("{}/bin:/usr/bin:/bin", text(home.path()))
}

fn screen(home: &Home, path: &Path) -> Pty {
    let pty = Pty::apex_of(home, &[text(path)], |command| {
        command.env("PATH", search_path(home));
    });
    pty.wait_tag(&tag_of(path));
    pty
}

fn on_disk(path: &Path) -> String {
    fs::read_to_string(path).unwrap()
}

#[test]
fn a_file_that_is_put_is_formatted_in_one_step_beside_tidy() {
    let home = Home::new();
    let _daemon = daemon(&home);
    home.add_tidy();
    // More than a formatter takes at once, and more than a pipe holds.
    let lines = "var  x   = 1\n".repeat(100_000);
    let path = home.file("a.go", lines.as_bytes());
    let mut pty = screen(&home, &path);
    let mut peer = Peer::follow(&home);
    peer.wait_attached("fmt");
    peer.wait_attached(TIDY);
    pty.wait_for("var  x");
    home.ok(&["open", "a.go:99999"]);
    pty.wait_for("99999 var");
    pty.keys(TO_END);
    pty.keys("var  y  ");
    wait_end(&mut peer, &path, "\nvar  y  ");
    pty.keys(PUT);
    let formatted = format!("{}var y\n", "var x = 1\n".repeat(100_000));
    peer.wait_buffer(&path, |buffer| *buffer.text() == formatted.as_str().into());
    wait_fixed(&mut peer, &path);
    assert!(on_disk(&path) == formatted, "the file is the text");
}

#[test]
fn a_copy_under_another_name_has_its_own_settings_and_formats_only_with_the_role() {
    let home = Home::new();
    let _daemon = daemon(&home);
    let manifest = on_disk(&home.plugins().join("fmt.toml")).replace("org.apex.fmt", "org.a.neat");
    fs::write(home.plugins().join("neat.toml"), manifest).unwrap();
    fs::write(home.plugins().join("neat.wasm"), built("fmt", "wasm")).unwrap();
    home.ok(&["tool", "grant", "neat"]);
    let mut peer = Peer::follow(&home);
    peer.wait_attached("fmt");
    peer.wait_attached("neat");

    let skipped = home.file("a.go", b"var  x\n");
    let formatted = home.file("b.go", b"var  x\n");
    home.ok(&["open", "a.go", "b.go"]);
    home.ok(&["set", "role.format", "neat"]);
    home.ok(&["set", "tool.neat.off", "*a.go"]);
    home.ok(&["put", text(&skipped)]);
    home.ok(&["put", text(&formatted)]);
    peer.wait_buffer(&formatted, |buffer| *buffer.text() == "var x\n".into());
    assert_eq!(on_disk(&skipped), "var  x\n");
    assert!(!home.ok(&["tool", "log", "fmt"]).contains("gofmt"));
}

#[test]
fn what_a_formatter_complains_of_is_shown_with_the_name_of_the_file() {
    let home = Home::new();
    let _daemon = daemon(&home);
    let path = home.file("a.go", b"wrong  x\n");
    let mut pty = screen(&home, &path);
    let mut peer = Peer::follow(&home);
    peer.wait_attached("fmt");
    pty.keys(PUT);
    let errors = home.files().join("+Errors");
    wait_end(
        &mut peer,
        &errors,
        &format!("{}:1:4: found wrong\n", text(&path)),
    );
    assert_eq!(on_disk(&path), "wrong  x\n");
    // A language whose formatter is not there is left alone, and the log says why.
    let path = home.file("b.rs", b"fn  x\n");
    home.ok(&["open", text(&path)]);
    pty.wait_tag(&tag_of(&path));
    pty.keys(PUT);
    wait_saved(&mut peer, &path, SaveCause::Put);
    home.wait_tool("fmt", |_| {
        home.ok(&["tool", "log", "fmt"])
            .contains("there is no program rustfmt here")
    });
    assert_eq!(on_disk(&path), "fn  x\n");
    // An unnamed window needs only a language.
    pty.keys("\x1bnnew  text\x1bxFmt\r");
    pty.wait_for("this window has no language");
    pty.keys("\x1bxLanguage go\r\x1bxFmt\r");
    pty.wait_for("new text");
    // The formatter does not need the directory of a new file.
    home.ok(&["open", "gone/c.go"]);
    pty.wait_tag("c.go");
    pty.keys(&format!("x  y{PUT}"));
    let path = home.files().join("gone/c.go");
    peer.wait_buffer(&path, |buffer| *buffer.text() == "x y".into());
}

#[test]
fn files_that_are_put_at_once_are_formatted_one_after_the_other() {
    let home = Home::new();
    let _daemon = daemon(&home);
    let paths: Vec<_> = (0..20)
        .map(|number| home.file(&format!("{number}.go"), b"var  x\n"))
        .collect();
    // They need no formatter, and keep no other text waiting.
    let others: Vec<_> = (0..20)
        .map(|number| home.file(&format!("{number}.txt"), b"a  b\n"))
        .collect();
    let mut names: Vec<&str> = paths.iter().map(|path| text(path)).collect();
    let mut peer = Peer::follow(&home);
    peer.wait_attached("fmt");
    names.extend(others.iter().map(|path| text(path)));
    names.insert(0, "open");
    home.ok(&names);
    std::thread::scope(|scope| {
        for path in others.iter().chain(&paths) {
            scope.spawn(|| home.ok(&["put", text(path)]));
        }
    });
    for path in &paths {
        peer.wait_buffer(path, |buffer| *buffer.text() == "var x\n".into());
        wait_fixed(&mut peer, path);
    }
}

#[test]
fn a_save_spares_templates_conflicts_and_the_line_in_which_another_user_is_typing() {
    let home = Home::new();
    let _daemon = daemon(&home);
    home.add_tidy();
    let mut peer = Peer::follow(&home);
    peer.wait_attached("fmt");
    peer.wait_attached(TIDY);
    for (name, source) in [("b.go.in", "a  b \n"), ("c.go", "a  b \n>>>>>>> topic\n")] {
        let path = home.file(name, source.as_bytes());
        home.ok(&["open", name]);
        home.ok(&["put", name]);
        assert_eq!(on_disk(&path), source);
    }
    let path = home.file("a.go", b"\nvar  x\n");
    let mut ann = screen(&home, &path);
    let mut bob = screen(&home, &path);
    bob.keys(&format!("{TO_END}var  y "));
    wait_end(&mut peer, &path, "var  y ");
    ann.keys(&format!("\x1b[1;5Hvar  w {PUT}"));
    wait_end(&mut peer, &path, "var w\nvar x\nvar  y ");
    bob.keys(&format!("z{PUT}"));
    wait_end(&mut peer, &path, "var w\nvar x\nvar y z\n");
}

#[test]
fn a_save_runs_a_formatter_that_is_not_standard_only_if_the_project_uses_it() {
    let home = Home::new();
    let _daemon = daemon(&home);
    let programs = home.path().join("bin");
    fs::copy(programs.join("gofmt"), programs.join("black")).unwrap();
    let mut peer = Peer::follow(&home);
    peer.wait_attached("fmt");

    let path = home.file("a.py", b"a  = 1\n");
    home.ok(&["open", "a.py"]);
    home.ok(&["put", "a.py"]);
    home.wait_tool("fmt", |_| {
        home.ok(&["tool", "log", "fmt"])
            .contains("the project does not use black")
    });
    assert_eq!(on_disk(&path), "a  = 1\n");

    home.ok(&["window", "-w", &home.window_id("a.py"), "exec", "Fmt"]);
    assert_eq!(home.ok(&["cat", text(&path)]), "a = 1\n");

    home.file("pyproject.toml", b"[tool.black]\n");
    let path = home.file("b.py", b"b  = 1\n");
    home.ok(&["open", "b.py"]);
    home.ok(&["put", "b.py"]);
    peer.wait_buffer(&path, |buffer| *buffer.text() == "b = 1\n".into());
}

#[test]
fn only_the_selected_lines_are_formatted() {
    let home = Home::new();
    let _daemon = daemon(&home);
    let path = home.file("a.go", b"var  x\nvar  y\nvar  z\n");
    let mut pty = screen(&home, &path);
    let mut peer = Peer::follow(&home);
    peer.wait(|peer| peer.state().meta().tool_of("Fmt").map(drop));
    pty.keys("\x1b[B\x1b[1;2B\x1b=");
    wait_end(&mut peer, &path, "var  x\nvar y\nvar  z\n");
}

#[test]
fn a_formatter_in_a_virtual_environment_runs_only_in_a_trusted_project() {
    let home = Home::new();
    let _daemon = daemon(&home);
    fs::create_dir_all(home.files().join(".venv/bin")).unwrap();
    let copy = home.file(".venv/bin/gofmt", b"#!/bin/sh\ntr a-z A-Z\n");
    fs::set_permissions(copy, fs::Permissions::from_mode(0o755)).unwrap();
    let path = home.file("a.go", b"a  b\n");
    let _ui = screen(&home, &path);
    Peer::follow(&home).wait(|peer| peer.state().meta().tool_of("Fmt").map(drop));
    let format = || {
        let window = home.wait_window_id("a.go");
        home.ok(&["window", "-w", &window, "exec", "Fmt"]);
        home.ok(&["cat", text(&path)])
    };
    assert_eq!(format(), "a b\n");
    home.ok(&["trust", text(&home.files())]);
    assert_eq!(format(), "A B\n");
}
