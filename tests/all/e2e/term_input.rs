//! Keys reach a terminal exactly once, and copy mode keeps them from it.

use apex_tests::harness::deadlines::{Deadline, with_real};
use apex_tests::harness::pty::Button;
use apex_tests::harness::sshd::Sshd;
use apex_tests::harness::{Home, Peer, Proxy, Pty, Way};

use super::term_cli::Terminal;

const PROGRAM: &str = "echo ready; while read -r line; do echo \"got [$line]\"; done";

#[test]
fn keys_arrive_once_over_a_frozen_and_dropped_ssh_link() {
    let (here, there) = (Home::new(), Home::new());
    let terminal = Terminal::new(&there, PROGRAM);
    let sshd = Sshd::start(&there, "");
    let mut pty = Pty::apex_of(&here, &["--ssh", Sshd::HOST], |command| {
        command.env("APEX_SSH", sshd.ssh());
    });
    pty.wait_for("ready");
    pty.keys("AA");
    pty.wait_for("AA");
    // These keys arrive, but the UI cannot know it.
    sshd.freeze(Way::Down);
    pty.keys("BB");
    terminal.wait("AABB");
    // These are lost. Entering copy mode shows that the UI has sent them.
    sshd.freeze(Way::Up);
    pty.keys("CC\x1bC");
    pty.wait_for("copy mode");
    sshd.cut();
    pty.keys("qDD\r");
    pty.wait_for("got [AABBCCDD]");
}

#[test]
fn keys_arrive_once_across_a_kill_of_the_daemon() {
    let home = Home::new();
    let daemon = home.daemon();
    let terminal = Terminal::new(&home, PROGRAM);
    let proxy = Proxy::new(&home);
    let mut pty = through(&home, &proxy);
    proxy.hold(Way::Down);
    pty.keys("BB");
    terminal.wait("AABB");
    // This also waits until the daemon has finished writing those keys.
    terminal.send("");
    // A kill can lose output that the daemon has read and not yet recorded.
    terminal.wait(r"got \[AABB\]");
    drop(daemon);
    pty.keys("CC");
    let _daemon = home.daemon();
    proxy.cut();
    proxy.release(Way::Down);
    pty.keys("DD\r");
    pty.wait_for("got [AABB]");
    pty.wait_for("got [CCDD]");
}

#[test]
fn the_first_keys_on_each_connection_stay_in_order() {
    let home = Home::new();
    Terminal::new(&home, PROGRAM);
    for round in 0..10 {
        let mut pty = Pty::apex(&home, &[]);
        pty.wait_for("ready");
        let line = format!("the quick brown fox {round}");
        pty.keys(&format!("ready\r{line}\r"));
        pty.wait_for(&format!("got [{line}]"));
    }
}

#[test]
fn a_reconnect_that_stalls_in_the_handshake_is_retried() {
    let home = with_real(Deadline::Handshake, Home::new);
    Terminal::new(&home, PROGRAM);
    let proxy = Proxy::new(&home);
    let mut pty = through(&home, &proxy);
    proxy.hold(Way::Up);
    proxy.cut();
    pty.wait_for("trying again: timed out");
    proxy.release(Way::Up);
    pty.wait_gone("offline");
    pty.keys("BB\r");
    pty.wait_for("got [AABB]");
}

fn through(home: &Home, proxy: &Proxy) -> Pty {
    let mut pty = Pty::apex_of(home, &[], |command| {
        command.env("APEX_RUNTIME_DIR", proxy.runtime());
    });
    pty.wait_for("ready");
    pty.keys("AA");
    pty.wait_for("AA");
    pty
}

#[test]
fn scrollback_is_searched_and_copied_by_keyboard() {
    let home = Home::new();
    let script = format!("for x in one two three; do echo key=$x; seq 100; done; {PROGRAM}");
    Terminal::new(&home, &script);
    let mut pty = Pty::apex(&home, &[]);
    pty.wait_for("ready");
    pty.keys("\x1bC/key=\r");
    pty.wait_for("key=three");
    pty.keys("n");
    pty.wait_for("key=two");
    pty.keys("lv$y");
    pty.wait_for("ready");
    // A terminal that a script opens does not take the focus.
    Terminal::new(&home, "echo other; cat");
    pty.keys("\x1bV\r");
    pty.wait_for("got [two]");
}

#[test]
fn keys_for_a_terminal_that_fails_to_start_stay_out_of_the_file() {
    for is_offline in [false, true] {
        let home = Home::new();
        let _daemon = home.daemon();
        let directory = home.files().join("gone");
        std::fs::create_dir(&directory).unwrap();
        home.file("gone/file", b"original\n");
        let proxy = Proxy::new(&home);
        let mut pty = Pty::apex_of(&home, &["gone/file"], |command| {
            command.env("APEX_RUNTIME_DIR", proxy.runtime());
        });
        pty.keys("<");
        pty.wait_for("<original");
        if is_offline {
            proxy.hold(Way::Up);
            proxy.cut();
            pty.wait_for("offline");
        } else {
            std::fs::remove_dir_all(&directory).unwrap();
        }
        pty.keys("\x1b[19~Term\rmake\r");
        pty.wait_for("keys discarded");
        pty.click(Button::B1, pty.wait_for("original"));
        pty.keys(">");
        // If the link dropped while the file was loading, the keys wait for the reconnect.
        proxy.release(Way::Up);
        pty.wait_for("<>original");
        let path = directory.join("file");
        Peer::follow(&home).wait(|peer| {
            (peer.buffer(&path)?.1.text().to_string() == "<>original\n").then_some(())
        });
    }
}

#[test]
fn an_error_in_the_projects_terminal_is_reached_and_fixed() {
    let home = Home::new();
    home.file("wrong.txt", b"one\ntwo\n");
    let mut pty = super::screen(&home, &home.file("a.txt", b"the first file"));
    pty.keys("\x1b[96;5uecho; echo wrong.txt:$((1+1)):1: bad\r");
    pty.wait_for("wrong.txt:2:1: bad");
    pty.wait_for("the first file");
    // The byte of Ctrl-H deletes, and its escape sequence replaces.
    pty.keys("\x1b.\x1b[F\x08ice");
    pty.wait_for("twice");
    pty.keys("\x1b[104;5uone\ronce\ra");
    pty.wait_for("replaced");
    pty.keys("\x13\x1b$\x11");
    assert_eq!(pty.end().0, 0);
    let saved = std::fs::read_to_string(home.files().join("wrong.txt"));
    assert_eq!(saved.unwrap(), "once\ntwice\n");
}

#[test]
fn an_argument_names_the_project_of_the_terminal() {
    let home = Home::new();
    for (project, from, argument) in [("one", "", "one/src/f"), ("two", "one", "../two")] {
        for directory in [".git", "src"] {
            std::fs::create_dir_all(home.path().join(project).join(directory)).unwrap();
        }
        let mut pty = Pty::apex_of(&home, &[argument], |it| it.cwd(home.path().join(from)));
        pty.keys("\x1b$echo in ${PWD##*/}.\r");
        pty.wait_for(&format!("in {project}."));
    }
}

#[test]
fn a_selection_in_the_projects_terminal_says_how_to_copy_it() {
    let home = Home::new();
    let mut pty = Pty::apex(&home, &["."]);
    pty.keys("\x1b$echo $((1230 + 4))\r");
    pty.sweep(Button::B1, "1234");
    pty.wait_for("Ctrl-C copies the selection");
    pty.keys("\x03");
    pty.wait_for("copied 4 characters");
}
