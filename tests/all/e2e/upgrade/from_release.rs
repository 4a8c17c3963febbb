//! Upgrades from a real build of 0.6.0, which `cargo xtask test --long upgrade` makes.

use std::fs;
use std::path::{Path, PathBuf};

use apex_tests::harness::home::{Patience, program, text, toolchains};
use apex_tests::harness::processes::{is_running, listener};
use apex_tests::harness::pty::{HEIGHT, WIDTH};
use apex_tests::harness::sshd::Sshd;
use apex_tests::harness::{Ended, Home, Peer, Pty, Way, is_left_to_long};

use crate::e2e::term_cli::Terminal;
use crate::e2e::{TO_END, wait_end};

const PART: &str = "upgrade";
const SHELL: &str = "echo \"pid $$.\"; while read -r line; do echo \"got [$line]\"; done";
const PROGRAMS: [&str; 2] = ["apex", "apexd"];

/// A user who has 0.6.0 first on the `PATH`.
struct User {
    home: Home,
}

fn release(name: &str) -> PathBuf {
    toolchains().join("apex-0.6.0").join(name)
}

impl User {
    fn new() -> Self {
        let user = Self { home: Home::new() };
        for name in PROGRAMS {
            user.home.install_program(&release(name), &user.path(name));
        }
        user
    }

    fn path(&self, name: &str) -> PathBuf {
        self.home.path().join("bin").join(name)
    }

    fn upgrade(&self) {
        for name in PROGRAMS {
            self.home.install_program(&program(name), &self.path(name));
        }
    }

    fn run_of(&self, apex: &Path, arguments: &[&str]) -> Ended {
        Ended::new(self.home.program(apex, arguments).output().unwrap())
    }

    fn run(&self, arguments: &[&str]) -> Ended {
        self.run_of(&self.path("apex"), arguments)
    }

    #[track_caller]
    fn ok(&self, arguments: &[&str]) -> String {
        let ended = self.run(arguments);
        assert_eq!(ended.code, Some(0), "{}", ended.stderr);
        ended.text().trim().into()
    }

    fn screen(&self, arguments: &[&str], ssh: Option<&Sshd>) -> Pty {
        Pty::program(
            &self.home,
            (&self.path("apex"), arguments),
            (WIDTH, HEIGHT),
            |command| {
                if let Some(sshd) = ssh {
                    command.env("APEX_SSH", sshd.ssh());
                }
            },
        )
    }

    /// Starts a shell, and returns its window and its process.
    fn start_shell(&self) -> (String, String) {
        let window = self.ok(&["term", "new", SHELL]);
        let line = self.ok(&["term", "wait", "--timeout=60", &window, r"pid \d+\."]);
        (window, line.replace(|c: char| !c.is_ascii_digit(), ""))
    }

    fn wait_text(&self, path: &Path, expected: &str) {
        let patience = Patience::new();
        while self.ok(&["cat", text(path)]) != expected {
            patience.check(|| self.ok(&["cat", text(path)]));
        }
    }

    fn check_shell(&self, (window, process): (String, String)) {
        assert!(is_running(&process));
        let terminal = Terminal::in_window(&self.home, window);
        terminal.send("later");
        terminal.wait(r"got \[later\]");
    }

    fn daemon(&self) -> rustix::process::Pid {
        listener(&self.home.socket()).unwrap()
    }
}

#[test]
fn the_first_command_replaces_the_daemon_and_nothing_is_lost() {
    if is_left_to_long(PART) {
        return;
    }
    let user = User::new();
    let (shell, path) = (user.start_shell(), user.home.file("a", b"saved"));
    let mut ui = user.screen(&[text(&path)], None);
    ui.wait_for("saved");
    ui.keys(&format!("{TO_END} unsaved"));
    user.wait_text(&path, "saved unsaved");
    // The UI goes offline, and cannot bring the daemon back.
    rustix::process::kill_process(user.daemon(), rustix::process::Signal::USR1).unwrap();
    ui.wait_for("offline");
    ui.keys(" offline");
    ui.wait_for("saved unsaved offline");
    ui.signal(rustix::process::Signal::STOP);
    user.ok(&["daemon", "start"]);

    user.upgrade();
    let old = user.daemon();
    assert_eq!(user.ok(&["cat", text(&path)]), "saved unsaved");
    assert_ne!(user.daemon(), old);
    user.check_shell(shell);

    ui.signal(rustix::process::Signal::CONT);
    ui.wait_for("versions differ");
    assert_ne!(ui.end().0, 0);
    let _ui = user.screen(&[], None);
    user.wait_text(&path, "saved unsaved offline");
    assert_eq!(fs::read(&path).unwrap(), b"saved");
}

#[test]
fn private_text_and_running_commands_need_a_yes() {
    if is_left_to_long(PART) {
        return;
    }
    let user = User::new();
    let path = user.home.file("a", b"secret");
    let mut ui = user.screen(&["--private", text(&path)], None);
    ui.wait_for("secret");
    ui.keys(&format!("{TO_END}!"));
    user.wait_text(&path, "secret!");
    let public = user.home.file("b", b"");
    user.ok(&["open", text(&public)]);
    let windows = user.ok(&["window", "ls"]);
    let row = windows.lines().find(|row| row.contains(text(&public)));
    let window = row.unwrap().split_whitespace().next().unwrap();
    user.ok(&["window", "-w", window, "exec", "sleep 600"]);

    user.upgrade();
    let old = user.daemon();
    let refused = user.run(&["ls"]);
    assert_eq!(refused.code, Some(4));
    for loss in ["has unsaved text", "a running command"] {
        assert!(refused.stderr.contains(loss), "{}", refused.stderr);
    }
    // A UI of 0.6.0 could not give the text back.
    assert_eq!(user.run(&["daemon", "restart"]).code, Some(4));
    let status = user
        .home
        .program(&user.path("apexd"), &["--replace"])
        .status();
    assert!(!status.unwrap().success());

    for (answer, code) in [("n\r", 4), ("y\r", 0)] {
        assert_eq!(user.daemon(), old);
        let mut asking = user.screen(&["ls"], None);
        asking.wait_for("replace the daemon anyway?");
        asking.keys(answer);
        assert_eq!(asking.end().0, code);
    }
    assert_ne!(user.daemon(), old);
}

#[test]
fn viewers_and_older_programs_never_replace_a_daemon() {
    if is_left_to_long(PART) {
        return;
    }
    let user = User::new();
    user.ok(&["new", "main"]);
    user.upgrade();
    let old = user.daemon();
    for proxy in [&["--no-start"][..], &["--read-only", "--session=main"]] {
        let refused = user.run(&[&["proxy"], proxy].concat());
        assert_eq!((refused.code, refused.text().as_str()), (Some(5), ""));
        assert!(refused.stderr.contains("apex daemon restart"));
    }
    assert_eq!(user.screen(&["--read-only"], None).end().0, 5);
    assert_eq!(user.daemon(), old);

    user.ok(&["daemon", "restart"]);
    let new = user.daemon();
    assert_ne!(new, old);
    for command in [&["ls"][..], &["daemon", "restart"]] {
        assert_eq!(user.run_of(&release("apex"), command).code, Some(5));
    }
    assert_eq!(user.daemon(), new);
}

#[test]
fn a_server_is_upgraded_over_ssh_and_nothing_is_lost() {
    if is_left_to_long(PART) {
        return;
    }
    let (here, there) = (User::new(), User::new());
    let sshd = Sshd::start(&there.home, "");
    sshd.on_login(&format!("PATH={}:$PATH", text(&there.path(""))));
    let (shell, path) = (there.start_shell(), there.home.file("a", b"saved"));
    let arguments = ["--ssh", Sshd::HOST, "files/a"];
    let mut ui = here.screen(&arguments, Some(&sshd));
    ui.wait_for("saved");
    ui.keys(&format!("{TO_END} unsaved"));
    there.wait_text(&path, "saved unsaved");
    sshd.freeze(Way::Up);
    ui.keys(" offline");
    ui.wait_for("saved unsaved offline");
    ui.signal(rustix::process::Signal::TERM);
    ui.end();

    here.upgrade();
    let over_ssh = |words: &[&str]| {
        let mut command = here
            .home
            .program(&here.path("apex"), &["--ssh", Sshd::HOST]);
        Ended::new(
            command
                .args(words)
                .env("APEX_SSH", sshd.ssh())
                .output()
                .unwrap(),
        )
    };
    let refused = over_ssh(&["ls"]);
    assert_eq!(refused.code, Some(5));
    let advice = "`apex --ssh there remote install`";
    assert!(refused.stderr.contains(advice), "{}", refused.stderr);
    let installed = over_ssh(&["remote", "install"]);
    assert_eq!(installed.code, Some(0), "{}", installed.stderr);

    let _ui = here.screen(&arguments, Some(&sshd));
    wait_end(
        &mut Peer::follow(&there.home),
        &path,
        "saved unsaved offline",
    );
    there.check_shell(shell);
}
