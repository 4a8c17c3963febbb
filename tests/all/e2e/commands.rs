//! The built-in commands through `apex window`. Every test runs twice: with a leading UI, and
//! with the daemon alone.

mod changes;
mod comparing;

use std::fs;
use std::path::PathBuf;
use std::thread;

use apex_core::model::entry::AttachmentKind;
use apex_core::protocol::Takeover;
use apex_tests::harness::home::{Ended, text};
use apex_tests::harness::{Home, Peer, Pty};

use self::changes::{
    compare_conflict, merge, merge_formats, merge_undone, old_changes, reapply, reapply_private,
    revert,
};
use self::comparing::{compare_change, compare_directories, compare_files, compare_with_disk};
use super::screen;

const TEXT: &str = "one\ntwo\nthree\n";

/// A session with a window on the file `a`.
struct Session {
    ui: Option<Pty>,
    home: Home,
    path: PathBuf,
    window: String,
}

impl Session {
    fn new(has_ui: bool) -> Self {
        let home = Home::new();
        let path = home.file("a", TEXT.as_bytes());
        home.ok(&["open", "a"]);
        let ui = has_ui.then(|| screen(&home, &path));
        let mut session = Self {
            ui,
            home,
            path,
            window: String::new(),
        };
        session.switch("/a");
        session
    }

    fn windows(&self, suffix: &str) -> Vec<serde_json::Value> {
        let mut all = self
            .home
            .json(&["window", "ls", "--json"])
            .as_array()
            .unwrap()
            .clone();
        all.retain(|window| window["name"].as_str().unwrap().ends_with(suffix));
        all
    }

    fn switch(&mut self, suffix: &str) {
        self.window = self.home.wait_window_id(suffix);
    }

    fn run(&self, arguments: &[&str]) -> Ended {
        self.home
            .run(&[&["window", "-w", &self.window], arguments].concat())
    }

    #[track_caller]
    fn ok(&self, arguments: &[&str]) -> String {
        let ended = self.run(arguments);
        assert_eq!(ended.code, Some(0), "{arguments:?}: {}", ended.stderr);
        ended.text()
    }

    #[track_caller]
    fn exec(&self, command: &str) -> String {
        self.ok(&["exec", command])
    }

    #[track_caller]
    fn fails(&self, command: &str, message: &str) {
        let ended = self.run(&["exec", command]);
        assert!(
            ended.code != Some(0) && ended.stderr.contains(message),
            "{command}: {}",
            ended.stderr
        );
    }

    fn body(&self) -> String {
        self.ok(&["read"])
    }

    /// Starts a pipe that does not end, runs `action`, and returns the pipe's error.
    fn during_pipe<T>(
        &mut self,
        action: impl FnOnce(&Home, &str, Option<&mut Pty>) -> T,
    ) -> String {
        let (home, window) = (&self.home, self.window.as_str());
        let mut peer = Peer::follow(home);
        let ended = thread::scope(|scope| {
            let script =
                scope.spawn(|| home.run(&["window", "-w", window, "exec", "Edit ,|sleep 600"]));
            peer.wait(|peer| (peer.state().meta().processes.len() == 1).then_some(()));
            let _kept = action(home, window, self.ui.as_mut());
            peer.wait(|peer| peer.state().meta().processes.is_empty().then_some(()));
            script.join().unwrap()
        });
        assert_eq!((ended.code, self.body().as_str()), (Some(1), TEXT));
        ended.stderr
    }
}

macro_rules! in_both_modes {
    ($($test:ident,)*) => {
        mod attached {
            $(#[test] fn $test() { super::$test(&mut super::Session::new(true)); })*
        }
        mod headless {
            $(#[test] fn $test() { super::$test(&mut super::Session::new(false)); })*
        }
    };
}

in_both_modes! {
    edit_and_undo,
    failures,
    files,
    windows,
    look,
    pipes_and_status,
    settings,
    clipboard,
    scrollback,
    dump_and_load,
    kill,
    reapply,
    reapply_private,
    revert,
    merge,
    merge_formats,
    merge_undone,
    compare_with_disk,
    compare_files,
    compare_directories,
    old_changes,
    compare_change,
    compare_conflict,
}

fn edit_and_undo(s: &mut Session) {
    assert_eq!(s.exec("Edit 2p"), "two\n");
    assert_eq!(s.exec("Edit ,s/o/0/g\n3d"), "");
    assert_eq!(s.body(), "0ne\ntw0\n");
    s.exec("Undo");
    assert_eq!(s.body(), TEXT);
    s.exec("Redo");
    assert_eq!(s.body(), "0ne\ntw0\n");
}

fn failures(s: &mut Session) {
    for (command, message) in [
        ("Edit 1d\n/four/", "no match"),
        ("Edit k", "unknown command"),
        ("Look four", "no match"),
        ("Undo", "nothing to undo"),
        ("Tab 0", "1 to 64"),
        ("Get missing", "no file"),
        ("Load missing", "cannot read"),
        ("Load a", "not in acme's"),
        ("Dump missing/d", "failed"),
        ("Kill make", "no command"),
        ("|no-such-program", "could not be run"),
        ("Edit ,|false", "status 1; nothing was changed"),
        ("Edit ,|head -1; exit 3", "status 3; nothing was changed"),
        ("Edit ,x/.+/ |grep -v two", "status 1; nothing was changed"),
        ("Edit ,<false", "status 1; nothing was changed"),
    ] {
        s.fails(command, message);
    }
    assert_eq!(s.body(), TEXT);
}

fn files(s: &mut Session) {
    s.exec("Edit 1d");
    s.exec("Put");
    assert_eq!(fs::read(&s.path).unwrap(), b"two\nthree\n");
    assert_eq!(s.windows("/a")[0]["is_modified"], false);
    s.exec("Edit 1d");
    fs::write(&s.path, "theirs\n").unwrap();
    assert_eq!(s.run(&["exec", "Putall"]).code, Some(4));
    assert_eq!(s.windows("+Diff").len(), 1);
    s.fails("Get", "modified");
    s.exec("Get");
    assert_eq!(s.body(), "theirs\n");
    s.exec("Edit $r a\nw\nD");
    assert_eq!(fs::read(&s.path).unwrap(), b"theirs\ntheirs\n");
    assert!(s.windows("/a").is_empty() && s.windows("+Diff").is_empty());
}

fn windows(s: &mut Session) {
    s.exec("Zerox");
    assert_eq!(s.windows("/a").len(), 2);
    s.exec("New guide");
    s.switch("/guide");
    s.exec("Edit a/make/");
    assert_eq!(s.windows("/guide")[0]["is_modified"], true);
    s.fails("Del", "modified");
    s.exec("Del");
    assert!(s.windows("/guide").is_empty());
}

fn look(s: &mut Session) {
    s.home.file("b", b"1\n2\n");
    for (text, selected) in [("two", "two"), (":3", "three\n")] {
        s.ok(&["look", text]);
        assert_eq!(s.ok(&["read", "."]), selected);
    }
    assert_eq!(s.run(&["look", "four"]).code, Some(1));
    s.ok(&["look", "b:2"]);
    s.switch("/b");
    assert_eq!(s.ok(&["read", "."]), "2\n");
}

fn pipes_and_status(s: &mut Session) {
    s.exec("Edit ,");
    s.exec("|sort -r");
    assert_eq!(s.body(), "two\nthree\none\n");
    assert_eq!(s.exec("Edit 1>tr a-z A-Z"), "TWO\n");
    s.exec("sleep 600");
    s.exec("Kill sleep");
    assert_eq!(s.run(&["exec", "--wait", "exit 7"]).code, Some(7));
    s.ok(&["exec", "--wait", "apex window exec Edit 1d"]);
    assert_eq!(s.body(), "three\none\n");

    s.exec("Edit ,");
    assert_eq!(s.run(&["exec", "--wait", "|head -1; exit 5"]).code, Some(5));
    assert_eq!(s.body(), "three\none\n");
    s.fails("Edit 1<echo differs; exit 1", "nothing was changed");
    s.fails("Edit 1d\n,|false", "nothing was changed");
    assert_eq!(s.body(), "three\none\n");
    s.exec("Edit 1<(echo differs; exit 1) || true");
    s.exec("Edit 2|grep none || true");
    assert_eq!(s.body(), "differs\n");
}

fn settings(s: &mut Session) {
    for (set, show, expected) in [
        ("Tab 8", "Tab", "Tab 8"),
        ("Indent ON", "Indent", "Indent on"),
        ("Incl /x", "Incl", "/x/"),
        ("Encoding latin1", "Encoding", "1252"),
    ] {
        s.exec(set);
        assert!(s.exec(show).contains(expected), "{set}");
    }
    s.exec("Eol crlf");
    assert_eq!(s.body(), TEXT.replace('\n', "\r\n"));
    s.exec("Private");
    s.exec("Edit 1p");
    assert_eq!(s.windows("+Private+Errors").len(), 1);
}

fn clipboard(s: &mut Session) {
    for command in ["Edit 1", "Cut", "Edit $", "Paste", "Send four"] {
        s.exec(command);
    }
    assert_eq!(s.body(), "two\nthree\none\nfour\n");
}

fn scrollback(s: &mut Session) {
    s.ok(&["exec", "--wait", "Term seq -f row%g 200"]);
    s.switch("seq");
    assert_eq!(s.exec("Edit /row17$/p"), "row17\n");
    s.fails("Edit ,d", "read-only");
    s.exec("Edit X/a$|seq/ ,s/o/0/g");
}

fn dump_and_load(s: &mut Session) {
    s.exec("Edit 1d");
    s.exec("Dump d");
    s.exec("Delete");
    // Add the lines that plan9port writes after the header.
    let dump = fs::read_to_string(s.home.files().join("d")).unwrap();
    let mut lines: Vec<&str> = dump.split_inclusive('\n').collect();
    lines.insert(4, "w Newcol Exit mk \nc          0 New Delcol \n");
    let path = s.home.file("d", lines.concat().as_bytes());
    s.switch("/");
    s.exec(&format!("Load {}", text(&path)));
    s.switch("/a");
    assert_eq!(s.body(), "two\nthree\n");
}

fn kill(s: &mut Session) {
    let error =
        s.during_pipe(|home, window, _| home.ok(&["window", "-w", window, "exec", "Kill Edit"]));
    assert!(error.contains("cancelled"), "{error}");
}

#[test]
fn a_ui_that_attaches_interrupts_a_command_that_the_daemon_runs() {
    let mut s = Session::new(false);
    let error = s.during_pipe(|home, _, _| Peer::join(home, AttachmentKind::Ui, Takeover::Steal));
    assert!(error.contains("interrupted"), "{error}");
}

#[test]
fn ctrl_c_cancels_a_command_that_shows_progress() {
    let error = Session::new(true).during_pipe(|_, _, ui| {
        let ui = ui.unwrap();
        ui.wait_for("Esc cancels");
        ui.keys("\x03");
    });
    assert!(error.contains("cancelled"), "{error}");
}
