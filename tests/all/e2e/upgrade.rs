//! A running UI follows an upgrade of the daemon. `from_release` upgrades a real older one.

mod from_release;

use std::fs;
use std::path::{Path, PathBuf};

use apex_tests::harness::home::{Daemon, Patience, program, text};
use apex_tests::harness::pty::{HEIGHT, WIDTH};
use apex_tests::harness::{Home, Peer, Proxy, Pty, Way};

use super::term_cli::Terminal;
use super::{EXIT, TO_END, wait_end, wait_window};

/// A user whose daemon seems newer to each `apex` whose file has been replaced.
struct Installation {
    proxy: Proxy,
    apex: PathBuf,
    _daemon: Daemon,
    home: Home,
}

impl Installation {
    fn new() -> Self {
        let home = Home::new();
        let daemon = home.daemon();
        let apex = home.path().join("bin/apex");
        home.install_program(&program("apex"), &apex);
        Self {
            proxy: Proxy::upgrading(&home),
            apex,
            _daemon: daemon,
            home,
        }
    }

    /// Starts a UI in a shell, which compares the terminal's modes before and after it.
    fn screen(&self, arguments: &[&str]) -> Pty {
        let script = r#"m=$(stty -g); "$@"; s=$?; [ "$m" = "$(stty -g)" ] && exit $s; exit 99"#;
        let words = [&["-c", script, "sh", text(&self.apex)], arguments].concat();
        Pty::program(
            &self.home,
            (Path::new("sh"), &words),
            (WIDTH, HEIGHT),
            |command| {
                command.env("APEX_RUNTIME_DIR", self.proxy.runtime());
            },
        )
    }

    fn replace_program(&self) {
        self.home.install_program(&program("apex"), &self.apex);
    }

    fn wait_text(&self, path: &Path, expected: &str) {
        let mut peer = Peer::follow(&self.home);
        peer.wait_buffer(path, |it| it.text().len() >= expected.len() as u64);
        assert_eq!(peer.buffer(path).unwrap().1.text().to_string(), expected);
        assert!(!self.home.ok(&["window", "ls"]).contains("+Recovered"));
    }
}

#[test]
fn a_ui_restarts_in_the_new_release_without_losing_a_key() {
    let user = Installation::new();
    let path = user.home.file("a", b"start\nend\n");
    let mut pty = user.screen(&[text(&path)]);
    wait_window(&pty, &path);
    pty.keys("\x1b[Bconfirmed ");
    user.wait_text(&path, "start\nconfirmed end\n");
    user.proxy.hold(Way::Up);
    pty.keys("spooled ");
    pty.wait_for("spooled");

    user.replace_program();
    user.proxy.cut();
    user.proxy.release(Way::Up);
    // Typing goes on until the new UI has attached. A cooked terminal would change the last key.
    let (mut typed, patience) = (String::new(), Patience::new());
    while user.proxy.hello_count() < 2 {
        pty.keys("abx\x7f");
        typed += "ab";
        patience.check(|| pty.text());
    }
    pty.keys("after ");
    user.wait_text(
        &path,
        &format!("start\nconfirmed spooled {typed}after end\n"),
    );

    pty.keys(&format!("{}{EXIT}", super::PUT));
    assert_eq!(pty.end().0, 0);
    let left = fs::read_dir(user.proxy.runtime()).unwrap();
    assert_eq!(left.count(), 1, "only the socket is left");
}

#[test]
fn keys_for_a_terminal_arrive_once_across_the_restart() {
    let user = Installation::new();
    let script = "echo ready; while read -r line; do echo \"got [$line]\"; done";
    let terminal = Terminal::new(&user.home, script);
    let mut pty = user.screen(&[]);
    pty.wait_for("ready");
    pty.keys("started\r");
    pty.wait_for("got [started]");
    // These keys arrive, but the UI cannot know it.
    user.proxy.hold(Way::Down);
    pty.keys("AA");
    terminal.wait("AA");
    user.proxy.hold(Way::Up);
    pty.keys("BB");

    user.replace_program();
    user.proxy.cut();
    user.proxy.release(Way::Up);
    user.proxy.release(Way::Down);
    pty.keys("CC\r");
    terminal.wait(r"got \[AABBCC\]");
}

#[test]
fn a_ui_in_a_mode_waits_for_its_end_so_that_text_never_becomes_commands() {
    let user = Installation::new();
    let path = user.home.file("a", b"\n");
    let mut pty = user.screen(&["--keys=vim", text(&path)]);
    wait_window(&pty, &path);
    pty.keys("ione");
    user.wait_text(&path, "one\n");

    user.replace_program();
    user.proxy.cut();
    pty.wait_for("press Esc");
    pty.keys(" dd two\x1b");
    user.wait_text(&path, "one dd two\n");
    pty.keys("A!");
    user.wait_text(&path, "one dd two!\n");
}

#[test]
fn a_ui_with_unsaved_private_text_keeps_running() {
    let user = Installation::new();
    let path = user.home.file("a", b"secret");
    let mut pty = user.screen(&["--private", text(&path)]);
    pty.wait_for("secret");
    pty.keys(&format!("{TO_END}!"));
    wait_end(&mut Peer::follow(&user.home), &path, "!");

    user.replace_program();
    user.proxy.cut();
    pty.wait_for("only this UI has");
    pty.keys("?");
    pty.wait_for("secret!?");
}
