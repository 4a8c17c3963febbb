//! `packages.sh` on simulated systems, where `PATH` has only programs that record their arguments.

use std::fs;
use std::os::unix::fs::symlink;
use std::path::Path;
use std::process::Command;

use apex_tests::harness::home::text;
use apex_tests::harness::{Home, Pty};

use crate::{fail, root, succeed};

const SCRIPT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/toolchains/packages.sh");
const ARGUMENTS: [&str; 3] = [SCRIPT, "make", "top"];
const APT: &str = "apt-get install -q -y --no-install-recommends procps";
const MANAGERS: [(&str, &str); 3] = [
    ("apt-get", APT),
    ("dnf", "dnf install -y procps-ng"),
    ("pacman", "pacman -S --needed --noconfirm procps-ng"),
];

struct System(Home);

impl System {
    /// Returns a system that has `make`, `sudo` and one more program.
    fn new(uid: u32, program: &str) -> Self {
        let home = Home::new();
        home.file("uid", format!("{uid}\n").as_bytes());
        for name in ["id", "make", "sudo", program] {
            symlink(
                root().join("xtask/tests/setup/mock.sh"),
                home.files().join(name),
            )
            .unwrap();
        }
        Self(home)
    }

    fn script(&self) -> Command {
        let mut script = self.0.program(Path::new("/bin/sh"), &ARGUMENTS);
        script.env("PATH", self.0.files());
        script
    }

    fn calls(&self) -> String {
        fs::read_to_string(self.0.files().join("calls")).unwrap_or_default()
    }
}

#[test]
fn programs_on_the_path_need_no_package_manager() {
    let system = System::new(1000, "top");
    succeed(&mut system.script());
    assert_eq!(system.calls(), "");
}

#[test]
fn root_installs_only_what_is_missing_without_a_question() {
    for (manager, install) in MANAGERS {
        let system = System::new(0, manager);
        succeed(&mut system.script());
        assert_eq!(system.calls(), format!("{install}\n"));
    }
}

#[test]
fn missing_package_lists_are_fetched() {
    let system = System::new(0, "apt-get");
    succeed(system.script().env("FAIL_FIRST_CALL", "1"));
    assert_eq!(system.calls(), format!("{APT}\napt-get update -q\n{APT}\n"));
}

#[test]
fn without_a_terminal_the_command_is_printed_and_sudo_is_not_run() {
    for (manager, install) in MANAGERS {
        for system in [System::new(1000, manager), System::new(1000, "other")] {
            fail(&mut system.script(), &format!("  sudo {install}\n"));
            assert_eq!(system.calls(), "");
        }
    }
}

#[test]
fn sudo_runs_only_after_a_yes() {
    let installed = format!("sudo {APT}\n");
    for (answer, code, calls) in [("y\r", 0, &*installed), ("n\r", 1, ""), ("\r", 1, "")] {
        let system = System::new(1000, "apt-get");
        let script = (Path::new("/bin/sh"), &ARGUMENTS[..]);
        let mut terminal = Pty::program(&system.0, script, (120, 24), |command| {
            command.env("PATH", text(&system.0.files()));
        });
        terminal.wait_for("[y/N]");
        terminal.keys(answer);
        assert_eq!(terminal.end().0, code);
        assert_eq!(system.calls(), calls);
    }
}
