//! The server feels like a login.

use std::fs;
use std::os::unix::fs::{MetadataExt as _, PermissionsExt, symlink};
use std::path::Path;

use apex_tests::harness::deadlines::{Deadline, with_factor};
use apex_tests::harness::home::{Patience, program};
use apex_tests::harness::is_left_to_long;

use super::Machines;
use crate::e2e::{EXIT, PUT};

impl Machines {
    /// Returns what a command prints for `words`, in a new session.
    #[track_caller]
    fn echo(&self, session: &str, words: &str) -> String {
        let opened = self.run(&["--session", session, "open", "files/a"]);
        assert_eq!((opened.code, opened.stderr.as_str()), (Some(0), ""));
        let windows = (self.there).json(&["--session", session, "window", "ls", "--json"]);
        let id = windows.as_array().unwrap().last().unwrap()["id"].to_string();
        let command = format!("echo {words} >~/out");
        let exec = ["window", "-w", &id, "exec", "--wait", &command];
        self.there
            .ok(&[&["--session", session], &exec[..]].concat());
        let out = fs::read_to_string(self.there.path().join("out")).unwrap();
        out.trim_end().into()
    }
}

#[test]
fn commands_get_the_variables_and_the_umask_of_noisy_login_scripts() {
    let machines = Machines::new("");
    machines
        .sshd
        .on_login("export SHELL=/bin/bash; PATH=/kept:$PATH; seq 1000000; printf x");
    let profile = "PATH=/first:/usr/bin:/bin; export A='1\n2'; umask 027; seq 100000; printf x
        read -r line; (while [ -e ~/files/a ]; do sleep 0.1; done) &
        . ~/.bashrc";
    machines.write(".profile", profile);
    machines.write(".bashrc", "case $- in *i*) export B=interactive ;; esac");
    let words = "$A $B $(umask) ${PATH%%:/kept:*} $APEX_LOGIN $APEX_OVER_SSH";
    let expected = "1 2 interactive 0027 /first:/usr/bin:/bin";
    assert_eq!(machines.echo("main", words), expected);
    machines.screen();
}

#[test]
fn a_forwarded_agent_wins_over_one_that_a_script_starts() {
    let machines = Machines::new("");
    machines.write(".profile", "export SSH_AUTH_SOCK=/own");
    for (session, forwarded) in [
        ("own", "unset SSH_AUTH_SOCK"),
        ("sent", "export SSH_AUTH_SOCK=/sent"),
    ] {
        machines
            .sshd
            .on_login(&format!("export SHELL=/bin/sh; {forwarded}"));
        assert_eq!(
            machines.echo(session, "$SSH_AUTH_SOCK"),
            format!("/{session}")
        );
    }
}

#[test]
fn a_script_that_starts_another_program_still_gives_its_variables() {
    let machines = Machines::new("");
    machines.write(".profile", "export A=1; case $- in *i*) exec false; esac");
    let ended = machines.run(&["--session", "tmux", "open", "files/a"]);
    let warning = "apex: there: login scripts did not finish, so PATH may be incomplete";
    assert!(ended.stderr.starts_with(warning), "{}", ended.stderr);
    machines.write(".profile", "");
    assert_eq!(machines.echo("tmux", "$A"), "1");

    machines.write(".profile", "exit");
    assert_eq!(machines.run(&["ls"]).stderr, "", "it needs no login");
    let ended = machines.run(&["new", "other"]);
    assert_eq!(ended.code, Some(0));
    let warning = "apex: there: login scripts exited early";
    assert!(ended.stderr.starts_with(warning), "{}", ended.stderr);
    machines.screen().wait_for("login scripts exited early");
}

#[test]
fn a_second_shell_adds_its_variables_to_those_of_the_first() {
    let machines = Machines::new("");
    machines.write(".zshrc", "export B=zsh");
    machines.write(".shrc", "export B=sh");
    let for_fish = "status is-interactive; and set -x B fish";
    machines.write("config/fish/config.fish", for_fish);

    let first = "case $- in *i*) ;; *) return; esac; export PATH=/first:$PATH ENV=~/.shrc";
    for (shell, last) in [("sh", "sh"), ("zsh", "exec zsh"), ("fish", "exec fish")] {
        machines.write(".profile", &format!("{first}; {last}"));
        let expected = format!("/first {shell}");
        assert_eq!(
            machines.echo(shell, "$(echo $PATH | cut -d: -f1) $B"),
            expected
        );
    }
}

#[test]
fn a_second_shell_that_needs_a_terminal_is_named_until_the_script_allows_for_apex() {
    let machines = Machines::new("");
    machines.write(".zshrc", "export B=zsh");
    machines.write(".profile", "if [ -t 1 ]; then exec zsh; fi");
    let warning = machines.run(&["new", "missed"]).stderr;
    assert!(
        warning.contains("start zsh only in a terminal"),
        "{warning}"
    );

    let advised = r#"if [ -t 1 ] || [ -n "$APEX_LOGIN" ]; then exec zsh; fi"#;
    machines.write(".profile", advised);
    assert_eq!(machines.echo("advised", "$B"), "zsh");
}

#[test]
fn a_question_of_a_script_gets_an_empty_answer() {
    let machines = Machines::new("");
    machines.write(".zshrc", "export B=zsh");
    machines.write(
        ".profile",
        "read -r answer; export A=${answer:-no}; exec zsh",
    );
    assert_eq!(machines.echo("asked", "$A $B"), "no zsh");
}

#[test]
fn new_files_and_directories_get_the_umask_of_the_login() {
    let machines = Machines::new("");
    machines.there.ok(&["daemon", "start"]);
    let mode = |path: &Path| path.metadata().unwrap().mode() & 0o777;
    // A copy starts from the mode of its original.
    fs::set_permissions(&machines.file, PermissionsExt::from_mode(0o666)).unwrap();

    for (mask, expected) in [("002", [0o664, 0o775]), ("077", [0o600, 0o700])] {
        machines.write(".profile", &format!("umask {mask}"));
        let mut ui = machines.screen();
        let file = machines.there.files().join(mask).join("new");
        ui.keys(&format!("x{PUT}\x1b[19~Put! {mask}/new\r"));
        let patience = Patience::new();
        while !file.exists() {
            machines.there.wait_kept();
            patience.check(|| ui.text());
        }

        assert_eq!([mode(&file), mode(file.parent().unwrap())], expected);
        assert_eq!(mode(&machines.file), 0o666);
    }
}

#[test]
fn other_shells_read_their_own_scripts() {
    if is_left_to_long("ssh") {
        return;
    }
    let machines = Machines::new("");
    for (shell, script, text) in [
        ("dash", ".profile", "export A=dash"),
        (
            "fish",
            "config/fish/config.fish",
            "status is-login; and set -x A fish",
        ),
        ("tcsh", ".login", "setenv A tcsh"),
    ] {
        machines.write(script, &format!("{text}\n"));
        (machines.sshd).on_login(&format!("export SHELL=$(command -v {shell})"));
        assert_eq!(machines.echo(shell, "$A"), shell);
    }

    machines.write(".login", "setenv A tcsh\nexec zsh\n");
    machines.write(".zshrc", "export B=zsh");
    assert_eq!(machines.echo("second", "$A $B"), "tcsh zsh");
}

#[test]
fn a_script_that_hangs_is_ended_and_named() {
    if is_left_to_long("ssh") {
        return;
    }
    let machines = with_factor(Deadline::Answer, 2, || Machines::new(""));
    machines.write(".profile", "echo $$ >~/shell; sleep 1000");
    machines
        .screen()
        .wait_for("login scripts timed out; see APEX_LOGIN");
    let shell = fs::read_to_string(machines.there.path().join("shell")).unwrap();
    let command = fs::read(format!("/proc/{}/cmdline", shell.trim()));
    assert_eq!(command.unwrap_or_default(), b"");
}

#[test]
fn an_apex_that_only_a_login_finds_is_used_and_named_in_advice() {
    let machines = Machines::new("");
    machines
        .sshd
        .on_login("export SHELL=/bin/sh PATH=/usr/bin:/bin");
    machines.write(".profile", "printf noise; PATH=$HOME/opt/bin:$PATH");
    for directory in ["opt/bin", ".local/bin"] {
        let path = machines.there.path().join(directory);
        fs::create_dir_all(&path).unwrap();
        symlink(program("apex"), path.join("apex")).unwrap();
        let mut pty = machines.screen();
        let missing = machines.run(&["cat", "none"]).stderr;
        assert!(
            missing.contains("`apex --ssh there ls --buffers`"),
            "{missing}"
        );
        pty.keys(EXIT);
        let (_, farewell) = pty.end();
        assert!(
            farewell.contains("`apex --ssh there --session main`"),
            "{farewell}"
        );
    }
    let pty = machines.screen();
    machines.there.ok(&["daemon", "stop"]);
    pty.wait_for("run `ssh there .local/bin/apex daemon start`");
}
