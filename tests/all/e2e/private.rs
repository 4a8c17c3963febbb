//! Private buffers stay out of the state directory, exports and tools, and survive in a live UI.

use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

use apex_core::model::buffer::Buffer;
use apex_core::model::entry::SaveCause;
use apex_core::text::Span;
use apex_tests::harness::home::{Patience, program};
use apex_tests::harness::pty::Button;
use apex_tests::harness::{Ended, Home, Peer, Pty};

use super::{EXIT, PUT, TIDY, TO_END, screen, text, wait_end, wait_fixed, wait_saved};

pub(super) const SECRET: &str = "dummy-4711";

/// Runs a command from the command line (F8).
pub(crate) fn run(pty: &mut Pty, command: &str) {
    pty.keys(&format!("\x1b[19~{command}\r"));
}

/// Pastes text, which unlike typing makes one entry that a search can find.
pub(crate) fn paste(pty: &mut Pty, text: &str) {
    pty.keys(&format!("\x1b[200~{text}\x1b[201~"));
}

pub(crate) fn contains(path: &Path, needle: &str) -> bool {
    if let Ok(entries) = fs::read_dir(path) {
        return entries
            .flatten()
            .any(|entry| contains(&entry.path(), needle));
    }
    fs::read(path).is_ok_and(|bytes| String::from_utf8_lossy(&bytes).contains(needle))
}

#[track_caller]
pub(super) fn assert_not_stored(home: &Home) {
    home.ok(&["notify", "public-marker"]);
    let (state, export) = (home.path().join("state"), home.path().join("export"));
    home.ok(&["export", "main", text(&export)]);
    for path in [&state, &export] {
        assert!(contains(path, "public-marker"), "{}", path.display());
        assert!(!contains(path, SECRET), "{}", path.display());
    }
    home.ok(&["replay", text(&export)]);
    fs::remove_file(export).unwrap();
}

fn secret_file(home: &Home) -> PathBuf {
    fs::create_dir(home.files().join("pass.X")).unwrap();
    home.file("pass.X/site", SECRET.as_bytes())
}

fn private_screen(home: &Home) -> (PathBuf, Pty) {
    let path = home.file("key", SECRET.as_bytes());
    let mut pty = Pty::apex(home, &["--private", text(&path)]);
    pty.wait_for(SECRET);
    pty.wait_gone("being read");
    pty.keys(TO_END);
    (path, pty)
}

#[test]
fn patterns_apply_to_names_links_and_renames() {
    let home = Home::new();
    let _daemon = home.daemon();
    let (path, link) = (secret_file(&home), home.files().join("link"));
    symlink(home.file("pass.X/other", SECRET.as_bytes()), &link).unwrap();
    home.ok(&["open", text(&path), text(&link)]);
    assert_eq!(home.ok(&["cat", text(&link)]), SECRET);
    let mut pty = screen(&home, &home.file("plain", b""));
    run(&mut pty, "Edit r pass.X/site");
    pty.wait_for("site is private");
    run(&mut pty, "Edit f pass.X/new");
    let (mut peer, renamed) = (Peer::follow(&home), home.files().join("pass.X/new"));
    peer.wait_buffer(&renamed, Buffer::is_private);
    paste(&mut pty, SECRET);
    wait_end(&mut peer, &renamed, SECRET);
    home.ok(&["set", "private.patterns", "*.key:.env"]);
    home.ok(&["open", text(&home.file(".env", SECRET.as_bytes()))]);
    assert_not_stored(&home);
}

#[test]
fn output_that_quotes_private_text_is_private() {
    let home = Home::new();
    let _daemon = home.daemon();
    let (path, mut pty) = private_screen(&home);
    let (mut peer, errors) = (Peer::follow(&home), home.files().join("+Private+Errors"));
    let echo = format!("echo {SECRET}");
    for (done, command) in ["Edit ,p", "Edit ,>cat", &echo].into_iter().enumerate() {
        run(&mut pty, command);
        peer.wait_buffer(&errors, |buffer| {
            buffer.text().to_string().matches(SECRET).count() > done
        });
    }
    fs::write(&path, "changed").unwrap();
    pty.keys(&format!("{TO_END}x{PUT}"));
    peer.wait_buffer(&home.files().join("key+Diff"), Buffer::is_private);
    run(&mut pty, "Dump dump");
    let (dump, patience) = (home.files().join("dump"), Patience::new());
    while !dump.exists() {
        patience.check(|| pty.text());
    }
    assert!(!contains(&dump, SECRET));
    assert_not_stored(&home);
}

#[test]
fn arguments_of_term_and_win_are_not_stored() {
    for command in [
        format!("Term X={SECRET} sh"),
        format!("win env X={SECRET} sh"),
        format!("win bin/{SECRET}"),
    ] {
        let home = Home::new();
        let _daemon = home.daemon();
        fs::create_dir(home.files().join("bin")).unwrap();
        symlink("/bin/sh", home.files().join("bin").join(SECRET)).unwrap();
        let (_, mut pty) = private_screen(&home);
        run(&mut pty, &format!("{command} -c 'echo be\"\"gun; read x'"));
        pty.wait_for("begun");
        pty.wait_tag("-private");
        assert!(!home.ok(&["term", "ls"]).contains(SECRET));
        assert_not_stored(&home);
    }
}

#[test]
fn a_private_selection_that_a_chord_passes_to_term_is_not_its_name() {
    let home = Home::new();
    home.use_columns();
    let _daemon = home.daemon();
    let (_, mut pty) = private_screen(&home);
    home.ok(&["open", text(&home.file("guide", b"public: Term"))]);
    let (x, y) = pty.wait_for("public: Term");
    pty.sweep(Button::B1, SECRET);
    // The middle button goes down, the left one is clicked, and the middle one goes up.
    for (button, action) in [(1, 'M'), (0, 'M'), (0, 'm'), (1, 'm')] {
        pty.keys(&format!("\x1b[<{button};{};{}{action}", x + 10, y + 1));
    }
    pty.wait_for("Alt-Shift-Y yes");
    pty.keys("\x1bY");
    pty.wait_tag("-private");
    assert!(!home.ok(&["term", "ls"]).contains(SECRET));
}

#[test]
fn a_live_ui_restores_private_text_after_each_restart() {
    let home = Home::new();
    let mut daemon = home.daemon();
    let (path, mut pty) = private_screen(&home);
    let mut expect = SECRET.to_owned();
    for round in 0..2 {
        pty.keys("+");
        wait_end(&mut Peer::follow(&home), &path, "+");
        assert!(
            home.run(&["daemon", "stop"])
                .stderr
                .contains("unsaved private text")
        );
        assert!(daemon.wait());
        pty.wait_for("offline");
        paste(&mut pty, SECRET);
        pty.keys(&format!("{TO_END}{round}"));
        expect += &format!("+{SECRET}{round}");
        pty.wait_for(&expect);
        pty.keys(EXIT);
        pty.wait_for("private text is lost on exit");
        pty.keys("\x1b[27u");
        assert!(!contains(&home.path().join("state"), SECRET));
        daemon = home.daemon();
        let mut peer = Peer::follow(&home);
        wait_end(&mut peer, &path, &expect);
        peer.wait_buffer(&path, |buffer| buffer.is_private() && buffer.is_modified());
    }
    pty.keys(PUT);
    wait_saved(&mut Peer::follow(&home), &path, SaveCause::Put);
    assert_eq!(fs::read_to_string(&path).unwrap(), expect);
    assert!(!home.ok(&["ls", "--buffers"]).contains("+Recovered"));
    assert_not_stored(&home);
}

#[test]
fn without_a_ui_a_restart_closes_the_buffer_and_leaves_the_file() {
    let home = Home::new();
    let daemon = home.daemon();
    let path = secret_file(&home);
    home.ok(&["open", text(&path)]);
    Peer::follow(&home).edit(&path, Span::at(0), "x").unwrap();
    let mut stop = Pty::apex(&home, &["daemon", "stop"]);
    stop.wait_for("stop anyway?");
    stop.keys("n\r");
    assert_ne!(stop.end().0, 0);
    home.ok(&["daemon", "stop", "--force"]);
    assert!(daemon.wait());
    let _daemon = home.daemon();
    let peer = Peer::follow(&home);
    assert!(peer.buffer(&path).is_none());
    let mut notices = peer.state().meta().notices.values();
    assert!(
        notices
            .any(|notice| notice.text.contains(text(&path)) && notice.text.contains("--private"))
    );
    home.ok(&["open", text(&path)]);
    assert_eq!(home.ok(&["cat", text(&path)]), SECRET);
    assert_not_stored(&home);
}

/// Checks that no way to end the daemon succeeds without a terminal, and that each says why.
fn assert_daemon_stays(home: &Home, path: &Path) {
    let mut replace = home.program(&program("apexd"), &["--replace", "--no-tools"]);
    for (ended, code) in [
        (home.run(&["daemon", "stop"]), 4),
        (home.run(&["daemon", "restart"]), 4),
        (Ended::new(replace.output().unwrap()), 1),
    ] {
        let stderr = ended.stderr;
        assert_eq!(ended.code, Some(code), "{stderr}");
        assert!(stderr.contains(text(path)), "{stderr}");
        assert!(stderr.contains("--force"), "{stderr}");
    }
}

#[test]
fn a_daemon_with_the_only_copy_of_private_text_stays_unless_it_is_forced() {
    let home = Home::new();
    let daemon = home.daemon();
    let (path, mut pty) = private_screen(&home);
    pty.keys("+");
    wait_end(&mut Peer::follow(&home), &path, "+");
    pty.kill();

    assert_daemon_stays(&home, &path);
    assert_eq!(home.ok(&["cat", text(&path)]), format!("{SECRET}+"));

    let _next = home.daemon_of(|command| _ = command.args(["--replace", "--force"]));
    assert!(daemon.wait());
}

#[test]
fn a_private_buffer_is_the_only_copy_once_its_file_is_deleted() {
    let home = Home::new();
    let path = secret_file(&home);
    home.ok(&["open", text(&path)]);
    fs::remove_file(&path).unwrap();
    assert_daemon_stays(&home, &path);

    home.ok(&["put", "--force", text(&path)]);
    home.ok(&["daemon", "restart"]);
    assert_eq!(fs::read_to_string(&path).unwrap(), SECRET);
}

#[test]
fn tools_see_neither_private_files_nor_buffers_made_private_later() {
    let home = Home::new();
    let _daemon = home.daemon();
    home.add_tidy();
    let [early, late, public] = ["a.rs", "b.rs", "c.rs"].map(|name| home.file(name, b"x \n"));
    let mut pty = screen(&home, &late);
    let mut peer = Peer::follow(&home);
    peer.wait_attached(TIDY);
    let refused = home.run(&["open", "--private", text(&late)]);
    assert!(
        refused.stderr.contains("already open"),
        "{}",
        refused.stderr
    );
    run(&mut pty, "Private");
    peer.wait_buffer(&late, Buffer::is_private);
    home.ok(&["open", "--private", text(&early)]);
    home.ok(&["open", text(&public)]);
    for path in [&early, &late, &public] {
        home.ok(&["put", text(path)]);
    }
    wait_fixed(&mut peer, &public);
    let tool = peer.wait_attached(TIDY).to_string();
    let shards = home.ok(&["hash", "--attachment", &tool]);
    for path in [&early, &late] {
        let (id, buffer) = peer.buffer(path).unwrap();
        assert_eq!(buffer.text().to_string(), "x \n");
        let mut lines = shards
            .lines()
            .map(|line| line.split_whitespace().collect::<Vec<_>>());
        assert!(lines.all(|line| line[0] != format!("buffer/{id}") || line[1] == "0"));
    }
}

#[test]
fn stop_asks_first_when_the_ui_has_just_been_killed() {
    let home = Home::new();
    let daemon = home.daemon();
    let (path, mut pty) = private_screen(&home);
    pty.keys("+");
    wait_end(&mut Peer::follow(&home), &path, "+");
    pty.kill();
    let mut stop = Pty::apex(&home, &["daemon", "stop"]);
    stop.wait_for("stop anyway?");
    stop.keys("\r");
    assert_ne!(stop.end().0, 0);
    assert!(home.ok(&["cat", text(&path)]).ends_with('+'));
    assert_eq!(home.run(&["daemon", "stop", "--force"]).code, Some(0));
    assert!(daemon.wait());
}
