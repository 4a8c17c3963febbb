//! `apex --ssh` installs apex over a real sshd. Each test sends whole archives, so they run only
//! in `cargo xtask test --long ssh`.

mod machines;

use std::fs;
use std::path::Path;

use apex_tests::harness::home::{Patience, built, text};
use apex_tests::harness::{is_left_to_long, skip};

use self::machines::{INSTALL, Machines, REHASH, VERSION, archive_name, finish, sh};
use super::{EXIT, PUT, wait_window};

const QUESTION: &str = "(yes/no)";
const REMOVE: &[&str] = &["remote", "remove"];

#[track_caller]
fn wait_until(what: &str, holds: impl Fn() -> bool) {
    let patience = Patience::new();
    while !holds() {
        patience.check(|| what.into());
    }
}

#[test]
fn one_login_asks_installs_edits_saves_and_highlights() {
    if is_left_to_long("ssh") {
        return;
    }
    let machines = Machines::new();
    let path = machines.there.file("a.rs", b"fn plain() {}\n// remark\n");
    machines.on_login("unset APEX_PLUGINS; while [ -e logins -a ! -e go ]; do sleep 0.05; done");
    machines.hold_uploads();
    let mut pty = machines.screen(&["files/a.rs"]);
    pty.keys("yes\rno\rhapp");
    pty.wait_for("happ");
    sh(&machines.there, "touch ~/go");
    pty.wait_for("typed ahead were discarded");
    pty.wait_for(QUESTION);
    pty.keys("y\r");
    pty.wait("the question again", |screen| {
        (screen.text().matches(QUESTION).count() == 2).then_some(())
    });
    assert!(!machines.path(".apex-remote").exists());
    pty.keys("yes\r");
    pty.wait_for("MB sent");
    pty.keys(&format!("use a;\r\r\x7f{PUT}"));
    machines.wait_held(1);
    machines.release_uploads();
    wait_window(&pty, &path);
    wait_until("the save", || {
        fs::read(&path).unwrap() == b"use a;\nfn plain() {}\n// remark\n"
    });
    // Under load, the first compilation outlasts any fixed wait. This one takes about as long.
    sh(
        &machines.there,
        "cd ~/.apex-remote/current; ./apex tool check plugins/syntax.wasm",
    );
    pty.wait("colours", |screen| {
        (screen.colour_of("remark")? != screen.colour_of("{}")?).then_some(())
    });
    assert_eq!(machines.login_count(), 1);
    assert_eq!(machines.daemon_directory(), machines.current());

    machines.sshd.cut();
    pty.keys(&format!("pub {PUT}"));
    wait_until("the save after reconnecting", || {
        fs::read_to_string(&path).unwrap().contains("pub fn")
    });
    wait_window(&machines.screen(&["files/a.rs"]), &path);
}

#[test]
fn nothing_is_installed_without_consent_or_over_a_newer_version() {
    if is_left_to_long("ssh") {
        return;
    }
    let machines = Machines::new();
    let path = machines.there.file("a", b"");
    machines.expect(&["ls"], 5, "add --install");
    assert_eq!(machines.screen(&["ls"]).end().0, 5);

    machines.add_apex("0.1000.0");
    wait_window(&machines.screen(&["files/a"]), &path);
    machines.ok(&["--install", "ls"]);
    assert!(machines.ok(INSTALL).contains("newer"));

    machines.add_apex("0.1.0");
    machines.ok(&["ls"]);
    let mut pty = machines.screen(&["files/a"]);
    pty.wait_for(QUESTION);
    pty.keys("no\r");
    wait_window(&pty, &path);
    wait_window(&machines.screen(&["files/a"]), &path);

    let stored = include_str!("../../data/declined-installs-1").replace("0.4.0", VERSION);
    fs::write(
        machines.here.path().join("state/apex/declined-installs"),
        stored,
    )
    .unwrap();
    sh(&machines.there, "rm ~/first/apex");
    assert_eq!(machines.screen(&[]).end().0, 5);
    machines.sshd.cut();
    pty.wait_for("apex was not found");
    assert!(!machines.path(".apex-remote").exists());
}

#[test]
fn a_server_without_a_fitting_archive_is_told_what_to_build() {
    if is_left_to_long("ssh") {
        return;
    }
    let mut machines = Machines::new();
    machines.archives = machines.here.files();
    machines.add_program("uname", "echo Linux aarch64");
    machines.expect(INSTALL, 1, "`cargo xtask dist --target aarch64 ");
    let (code, screen) = machines.screen(&[]).end();
    assert!(code == 5 && screen.contains("aarch64"), "{screen}");
    machines.add_program("uname", "printf 'FreeBSD\\033[2J amd64'");
    machines.expect(INSTALL, 1, "not for FreeBSD\\x1b[2J amd64");
}

#[test]
fn a_server_like_this_machine_gets_the_running_installation() {
    if is_left_to_long("ssh") {
        return;
    }
    let mut machines = Machines::new();
    machines.archives = machines.here.files();
    let path = machines.there.file("a.rs", b"fn plain() {}\n// remark\n");
    machines.on_login("unset APEX_PLUGINS");
    machines.there.precompile(&built("syntax", "wasm"));
    let mut pty = machines.screen(&["files/a.rs"]);
    pty.wait_for(QUESTION);
    pty.keys("yes\r");
    wait_window(&pty, &path);
    pty.wait("colours", |screen| {
        (screen.colour_of("remark")? != screen.colour_of("{}")?).then_some(())
    });
    assert_eq!(machines.daemon_directory(), machines.current());
    assert!(!machines.current().join("plugins/words.wasm").exists());
}

#[test]
fn a_server_with_another_c_library_gets_one_instruction() {
    if is_left_to_long("ssh") {
        return;
    }
    let mut machines = Machines::new();
    machines.archives = machines.here.files();
    for getconf in ["echo glibc 2.17", "exit 1"] {
        machines.add_program("getconf", getconf);
        let (code, screen) = machines.screen(&[]).end();
        assert!(
            code == 5 && screen.contains("this apex needs glibc 2."),
            "{screen}"
        );
        assert!(!screen.contains("--install"), "{screen}");
        machines.expect(INSTALL, 1, "`cargo xtask dist --target ");
    }
    assert!(!machines.path(".apex-remote").exists());

    machines.add_program("getconf", "echo glibc 2.1000");
    let breaking =
        "PATH=/usr/bin:/bin; tar \"$@\" && for it in */apexd; do echo exit 1 >$it; done; :";
    machines.add_program("tar", &format!("exec 2>/dev/null; {breaking}"));
    machines.expect(INSTALL, 1, "does not run there, and apex-");
    assert_eq!(machines.count(""), 0);
}

#[test]
fn any_noisy_login_shell_and_any_home_will_do() {
    if is_left_to_long("ssh") {
        return;
    }
    for shell in ["fish", "tcsh", "bash"] {
        let machines = Machines::new();
        machines.on_login(&format!(
            r#"HOME="$HOME/it's a \$home *"; mkdir -p "$HOME"; cd /
            export CDPATH=/usr GZIP=-l TAR_OPTIONS=--strip-components=1
            seq 2000000; echo "$SSH_ORIGINAL_COMMAND"; printf 'apex 9.9.9\0\377'; seq 30000 >&2
            dd iflag=nonblock of=/dev/null if=/dev/stdin 2>/dev/null
            exec {shell} -c "$SSH_ORIGINAL_COMMAND""#
        ));
        machines.ok(&["--install", "new", "one"]);
        assert!(machines.ok(&["ls"]).contains("one"));
        assert!(
            machines
                .path("it's a $home */.apex-remote/current")
                .exists()
        );
        assert_eq!(machines.login_count(), 2);
    }
}

#[test]
fn a_shell_and_tar_are_enough() {
    if is_left_to_long("ssh") {
        return;
    }
    for links in [
        "ln -s /bin/sh $(command -v tar) .",
        "for name in sh tar head gzip; do ln -s $(command -v busybox) $name; done",
    ] {
        let machines = Machines::new();
        sh(&machines.there, &format!("cd ~/first; {links}"));
        machines.on_login("PATH=$HOME/first");
        machines.ok(&["--install", "new", "one"]);
        machines.ok(REMOVE);
        assert!(!machines.path(".apex-remote").exists());
    }
}

#[test]
fn an_interrupted_upload_leaves_the_installation_as_it_was() {
    if is_left_to_long("ssh") {
        return;
    }
    let machines = Machines::new();
    machines.ok(INSTALL);
    let before = machines.current();
    machines.hold_uploads();
    let upload = machines.spawn(INSTALL);
    machines.wait_held(1);
    machines.sshd.cut();
    finish(upload, 1, "the connection was lost");
    machines.release_uploads();
    wait_until("the clean-up", || machines.count("new-") == 0);
    machines.ok(&["ls"]);

    // A power cut can leave this.
    sh(
        &machines.there,
        &format!("mkdir -p ~/.apex-remote/new-{:032}-$$/a", 0),
    );
    machines.ok(INSTALL);
    assert_eq!((machines.count("new-"), machines.current()), (0, before));
}

#[test]
fn ctrl_c_cancels_an_upload_and_vim_keys_wait_for_one() {
    if is_left_to_long("ssh") {
        return;
    }
    let machines = Machines::new();
    machines.hold_uploads();
    let mut pty = machines.screen(&["--install"]);
    machines.wait_held(1);
    pty.keys("\x03");
    assert_eq!(pty.end().0, 1);
    machines.release_uploads();
    wait_until("the clean-up", || machines.count("") == 0);

    machines.hold_uploads();
    let path = machines.there.file("a", b"\n");
    let mut pty = machines.screen(&["--install", "--keys", "vim", "files/a"]);
    machines.wait_held(1);
    pty.keys("iahead!\x1bx:w\r");
    machines.release_uploads();
    wait_until("the save", || fs::read(&path).unwrap() == b"ahead\n");
}

#[test]
fn concurrent_installations_all_succeed() {
    if is_left_to_long("ssh") {
        return;
    }
    let machines = Machines::new();
    machines.hold_uploads();
    let uploads = ["a", "b", "c"].map(|name| machines.spawn(&["--install", "new", name]));
    machines.wait_held(uploads.len());
    machines.release_uploads();
    for upload in uploads {
        finish(upload, 0, "");
    }
    assert_eq!((machines.count(VERSION), machines.count("new-")), (1, 0));
    assert_eq!(machines.daemon_directory(), machines.current());
}

#[test]
fn a_full_or_noexec_disk_is_explained_and_another_can_be_linked() {
    if is_left_to_long("ssh") {
        return;
    }
    let machines = Machines::new();
    let mut probe = machines
        .there
        .program(Path::new("unshare"), &["-rm", "true"]);
    if !probe.status().is_ok_and(|it| it.success()) {
        return skip("mounting a small disk needs user namespaces");
    }
    sh(&machines.there, "ln -s disk ~/.apex-remote");
    machines.expect(INSTALL, 1, "or a link to one");
    sh(&machines.there, "mkdir ~/disk");
    for (options, message) in [("size=2m", "free space"), ("noexec", "mounted noexec")] {
        machines.on_login(&format!(
            r#"exec unshare -rm sh -c 'mount -t tmpfs -o {options} disk disk || exit
            sh -c "$SSH_ORIGINAL_COMMAND"; ls -A disk >left'"#
        ));
        machines.expect(INSTALL, 1, message);
        assert_eq!(fs::read_to_string(machines.path("left")).unwrap(), "");
    }
    machines.on_login("touch disk/mine");
    machines.ok(&["--install", "ls"]);
    machines.ok(REMOVE);
    assert_eq!((machines.count(""), machines.count("mine")), (1, 1));
}

#[test]
fn a_damaged_installation_is_repaired_and_a_damaged_archive_refused() {
    if is_left_to_long("ssh") {
        return;
    }
    let mut machines = Machines::new();
    machines.ok(INSTALL);
    fs::remove_file(machines.current().join("apexd")).unwrap();
    machines.ok(INSTALL);
    let before = machines.current();
    machines.repack("echo >>plugins/syntax.wasm");
    machines.expect(INSTALL, 1, "plugins/syntax.wasm does not match");
    sh(
        &machines.here,
        &format!("truncate -s 100000 {}", archive_name()),
    );
    machines.expect(INSTALL, 1, "cannot read the archive");
    assert_eq!((machines.count("new-"), machines.current()), (0, before));
    machines.ok(&["ls"]);
}

#[test]
fn upgrades_keep_a_running_shell_and_unsaved_text() {
    if is_left_to_long("ssh") {
        return;
    }
    let machines = Machines::new();
    machines.add_apex("0.1.0");
    let path = machines.there.file("a", b"");
    machines.ok(&["open", "files/a"]);
    let window = machines.there.window_id("/a");
    machines.ok(&["window", "-w", &window, "exec", "Edit a/unsaved/"]);
    let start_shell = || {
        let window = machines.ok(&["term", "new", "sh"]).trim().to_owned();
        machines.ok(&["term", "send", &window, "kept=41"]);
        window
    };
    let oldest = start_shell();
    let mut pty = machines.screen(&["files/a"]);
    pty.wait_for("has an older apex");
    pty.keys("yes\r");
    pty.wait_for("unsaved");
    assert_eq!(machines.daemon_directory(), machines.current());
    pty.kill();

    let (used, newer) = (machines.current(), start_shell());
    for _ in 0..3 {
        let another_build = format!("cd ~/.apex-remote/current; touch other; {REHASH}");
        sh(&machines.there, &another_build);
        machines.ok(INSTALL);
        assert_eq!(machines.daemon_directory(), machines.current());
    }
    assert!(used.exists(), "a terminal still runs from it");
    assert_eq!(machines.count(VERSION), 3);
    sh(
        &machines.there,
        &format!("{}/apex daemon restart", text(&used)),
    );
    assert_eq!(machines.daemon_directory(), machines.current());
    for window in [oldest, newer] {
        machines.ok(&["term", "send", &window, "echo sum$((kept + 1))"]);
        machines.ok(&["term", "wait", &window, "sum42", "--timeout", "60"]);
    }
    assert_eq!(machines.ok(&["cat", text(&path)]), "unsaved");
    machines.there.ok(&["daemon", "stop"]);
}

#[test]
fn a_daemon_whose_restart_would_lose_work_keeps_running() {
    if is_left_to_long("ssh") {
        return;
    }
    let machines = Machines::new();
    let there = &machines.there;
    there.file("a", b"");
    there.ok(&["open", "--private", "a"]);
    let before = machines.daemon_directory();
    let window = there.window_id("/a");
    let exec = |command| there.ok(&["window", "-w", &window, "exec", command]);
    exec("touch started; while test -e a; do sleep 0.1; done");
    wait_until("the command", || machines.path("files/started").exists());
    machines.expect(INSTALL, 0, "a running command");
    exec("Edit a/secret/");
    machines.expect(INSTALL, 0, "a private buffer has unsaved text");
    assert_eq!(machines.daemon_directory(), before);
}

#[test]
fn removal_ends_no_work_and_keeps_sessions() {
    if is_left_to_long("ssh") {
        return;
    }
    let machines = Machines::new();
    assert!(machines.ok(REMOVE).contains("has no apex"));
    let path = machines.there.file("a", b"");
    let mut pty = machines.screen(&["--install", "files/a"]);
    wait_window(&pty, &path);
    pty.keys("unsaved");
    machines.expect(REMOVE, 1, "a UI is attached");
    pty.keys(EXIT);
    pty.wait_for("Quit again");
    pty.keys(EXIT);
    assert_eq!(pty.end().0, 0);
    let window = machines.ok(&["term", "new", "sh"]);
    machines.expect(REMOVE, 1, "terminal would end");
    machines.ok(&["term", "send", window.trim(), "exit"]);
    wait_until("the shell's exit", || {
        machines.there.json(&["status", "--json"])["sessions"][0]["commands"] == 0
    });
    machines.ok(REMOVE);
    assert!(!machines.path(".apex-remote").exists());
    machines.expect(&["ls"], 5, "apex was not found");
    assert_eq!(machines.ok(&["--install", "cat", "files/a"]), "unsaved");
}
