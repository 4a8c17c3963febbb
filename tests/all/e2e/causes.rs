//! What a UI's programs and terminals cause appears in that UI, although another has acted since.

use std::time::Duration;

use apex_core::ids::Shard;
use apex_core::text::Span;
use apex_tests::harness::home::Patience;
use apex_tests::harness::{Home, Peer, Proxy, Pty};

use super::{PUT, behind, screen, wait_end};

const PROMPT: &str = "\x1bx";
/// Runs its arguments once the file `go` exists.
const LATER: &str = "#!/bin/sh\napex window -w $1 write 0 <<E\nwaiting\nE\nshift
until rm go 2>/dev/null; do sleep 0.05; done; \"$@\"";

struct Pair {
    asker: Pty,
    typist: Pty,
    peer: Peer,
    home: Home,
}

impl Pair {
    fn new() -> Self {
        let home = Home::new();
        home.add_program("later", LATER);
        home.file("c.txt", b"third file");
        Self {
            typist: screen(&home, &home.file("b.txt", b"")),
            asker: screen(&home, &home.file("a.txt", b"")),
            peer: Peer::follow(&home),
            home,
        }
    }

    /// Types a command, which continues once the typist has the lead.
    fn run(&mut self, prefix: &str, command: &str) {
        let window = self.home.wait_window_id("a.txt");
        self.asker
            .keys(&format!("{prefix}later {window} {command}\r"));
        self.wait_end("a.txt", "waiting\n");
        let asker = self.peer.leader(Shard::Layout);
        self.typist.keys(&format!("one{PUT}"));
        self.peer
            .wait(|it| (it.leader(Shard::Layout) != asker).then_some(()));
        self.wait_end("b.txt", "one");
        self.home.file("go", b"");
    }

    fn wait_end(&mut self, name: &str, end: &str) {
        wait_end(&mut self.peer, &self.home.files().join(name), end);
    }

    fn assert_only_asker_shows(&mut self, text: &str) {
        self.asker.wait_for(text);
        // Once the typist shows this edit, it has received everything before it.
        let path = self.home.files().join("b.txt");
        self.peer.edit(&path, Span::at(0), "edited ").unwrap();
        self.typist.keys(" two");
        self.typist.wait_for("edited one two");
        assert!(!self.typist.text().contains(text), "{}", self.typist.text());
        self.wait_end("b.txt", "one two");
    }
}

#[test]
fn a_program_acts_for_the_ui_that_started_it() {
    for (command, shown) in [
        ("apex open c.txt", "third file"),
        ("apex window exec New c.txt", "third file"),
        ("apex notify rea''dy", "ready"),
        ("seq 1000 1009", "1009"),
    ] {
        let mut pair = Pair::new();
        pair.run(PROMPT, command);
        pair.assert_only_asker_shows(shown);
    }
}

#[test]
fn keys_that_follow_an_outside_open_go_to_its_file() {
    let mut pair = Pair::new();
    pair.asker.keys("one");
    pair.wait_end("a.txt", "one");
    let path = pair.home.files().join("c.txt");
    pair.home.ok(&["open", path.to_str().unwrap()]);
    pair.asker.keys("the ");
    pair.wait_end("c.txt", "the third file");
}

#[test]
fn keys_that_follow_a_scripts_selection_replace_it() {
    for [verb, argument] in [["select", "#1,#3"], ["exec", "Edit #1,#3"]] {
        let mut pair = Pair::new();
        let window = pair.home.wait_window_id("a.txt");
        pair.asker.keys("one");
        pair.wait_end("a.txt", "one");
        pair.home.ok(&["window", "-w", &window, verb, argument]);
        pair.asker.keys("ff");
        pair.wait_end("a.txt", "off");
    }
}

#[test]
fn an_outside_script_does_not_divide_typing() {
    let mut pair = Pair::new();
    let window = pair.home.wait_window_id("a.txt");
    let path = pair.home.files().join("c.txt");
    let mut typed = String::from("one");
    pair.asker.keys(&typed);
    pair.wait_end("a.txt", &typed);
    std::thread::scope(|scope| {
        let home = &pair.home;
        let script = scope.spawn(|| {
            home.ok(&["open", path.to_str().unwrap()]);
            let ended = home.run(&["window", "-w", &window, "exec", "Edit ,"]);
            assert_eq!(ended.code, Some(0));
            assert!(ended.stderr.contains("the user is typing"));
            let ended = home.run(&["window", "-w", &window, "select", ","]);
            assert_ne!(ended.code, Some(0));
            assert!(ended.stderr.contains("the user is typing"));
        });
        let patience = Patience::new();
        while !script.is_finished() {
            pair.asker.keys("z");
            typed.push('z');
            patience.check(|| pair.asker.text());
        }
    });
    pair.asker.keys("!");
    pair.wait_end("a.txt", &(typed + "!"));
}

#[test]
fn a_shell_acts_for_the_ui_that_typed_in_it() {
    for (shell, command, shown) in [
        ("Term", "apex open c.txt", "third file"),
        ("Term", "apex notify rea''dy", "ready"),
        ("win", "apex open c.txt", "third file"),
    ] {
        let mut pair = Pair::new();
        pair.run(&format!("{PROMPT}{shell} sh\r"), command);
        pair.assert_only_asker_shows(shown);
    }
}

#[test]
fn two_uis_that_start_win_at_once_each_get_their_own() {
    let mut pair = Pair::new();
    pair.asker.keys(&format!("{PROMPT}win sh\rexpr 1000 + 1\r"));
    pair.typist
        .keys(&format!("{PROMPT}win sh\rexpr 2000 + 2\r"));
    pair.asker.wait_for("1001");
    pair.typist.wait_for("2002");
    assert!(!pair.asker.text().contains("2000"));
    assert!(!pair.typist.text().contains("1000"));
}

#[test]
fn a_distant_ui_gets_its_window_beside_a_typist() {
    let mut pair = Pair::new();
    let proxy = Proxy::slow(&pair.home, Duration::from_millis(300));
    let mut distant = behind(&proxy, &pair.home, &pair.home.file("d.txt", b""));
    distant.keys(&format!("{PROMPT}apex open c.txt\r"));
    let patience = Patience::new();
    let mut typed = String::new();
    while !distant.text().contains("third file") {
        pair.typist.keys("z");
        typed.push('z');
        patience.check(|| distant.text());
    }
    distant.keys("the ");
    pair.wait_end("c.txt", "the third file");
    pair.wait_end("b.txt", &typed);
}
