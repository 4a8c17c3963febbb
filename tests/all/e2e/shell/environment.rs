//! The environment that programs get, locally and over ssh.

use std::fs;
use std::io::{Read as _, Write as _};
use std::net::{Ipv4Addr, TcpListener};
use std::os::unix::net::UnixListener;

use apex_tests::harness::home::{Patience, text};
use apex_tests::harness::sshd::Sshd;
use apex_tests::harness::{Home, Pty};

use super::{CLOSE, command, in_window, terminal, try_in_window, wait_cursor, write};

/// Returns what a command in a file's window prints for `words`.
#[track_caller]
fn echo(home: &Home, file: &str, words: &str) -> String {
    let out = home.path().join("out");
    in_window(
        home,
        file,
        &["exec", "--wait", &format!("echo {words} >{}", text(&out))],
    );
    fs::read_to_string(out).unwrap().trim_end().into()
}

fn start_in(home: &Home, project: &str, setup: &str) -> Pty {
    let ui = terminal(home, &format!("cd {project}; {setup} exec apex f:1:2"));
    wait_cursor(home, &format!("{project}/f:1:2"));
    ui
}

#[test]
fn the_project_comes_first_then_the_leader_then_the_creator() {
    let home = Home::new();
    home.share_one_session();
    for name in ["a/f", "a/.git/HEAD", "b/f", "c/f"] {
        write(&home, name, "text\n");
    }
    let _daemon = home.daemon_of(|daemon| {
        daemon.env("WHO", "daemon").env("STALE", "stale");
    });
    let script = "umask 007; WHO=creator GIT_EXEC_PATH=/ GIT_INDEX_FILE=x apex open c/f";
    assert_eq!(terminal(&home, script).end().0, 0);
    let seen = |file| echo(&home, file, "$WHO $(umask) $SSH_TTY $STALE $GIT_INDEX_FILE");
    assert_eq!(
        echo(&home, "c/f", "$WHO $(umask) $STALE $GIT_INDEX_FILE"),
        "creator 0007"
    );

    let _first = start_in(&home, "a", "umask 027; WHO=a SSH_TTY=one");
    let second = start_in(&home, "b", "umask 002; WHO=b SSH_TTY=two");
    let mut waiting = terminal(
        &home,
        "cd a; WHO=editor SSH_TTY=three exec apex --wait message",
    );
    wait_cursor(&home, "a/message:1:1");
    waiting.keys(CLOSE);
    assert_eq!(waiting.end().0, 0);
    assert_eq!(
        ["a/f", "b/f", "c/f"].map(seen),
        ["a 0027 two", "b 0002 two", "b 0002 two"]
    );
    in_window(&home, "a/f", &["exec", "Term echo term $WHO $(umask)"]);
    second.wait_for("term a 0027");
}

#[test]
fn local_sets_variables_and_no_value_is_stored() {
    let home = Home::new();
    write(&home, "f", "text\n");
    let mut ui = terminal(&home, "TOKEN=hunter2 exec apex f");
    ui.wait_for("text");
    command(&mut ui, "Local A=\"$TOKEN x\" B=$(echo hunter2)");
    ui.wait_for("changed A, B");
    in_window(&home, "/f", &["exec", "Local unset TOKEN"]);
    let failed = try_in_window(&home, "/f", &["exec", "Local A=hunter2 B='"]);
    assert!(failed.stderr.contains("changed nothing"), "{failed:?}");
    assert_eq!(
        echo(&home, "/f", "$A,$B,${TOKEN-unset}"),
        "hunter2 x,hunter2,unset"
    );
    in_window(&home, "/f", &["exec", "Local --reset"]);
    assert_eq!(echo(&home, "/f", "$A,$TOKEN"), ",hunter2");
    home.ok(&["export", "main", "exported"]);
    let found = home
        .program(
            "grep".as_ref(),
            &["-rl", "hunter2", "exported", "../state", "../run"],
        )
        .output()
        .unwrap();
    assert_eq!(found.status.code(), Some(1), "{found:?}");
}

#[test]
fn a_tools_program_inherits_only_the_named_variables() {
    let home = Home::new();
    write(&home, "a.go", "text\n");
    write(
        &home,
        "bin/gofmt",
        "#!/bin/sh\ncat >/dev/null; echo \"<$GO_A,$TOKEN,$(umask)>\"",
    );
    home.install("fmt");
    let path = home.plugins().join("fmt.toml");
    let manifest = fs::read_to_string(&path).unwrap();
    fs::write(
        path,
        manifest.replace("scope = \"gofmt", "inherit = [\"GO_*\"]\nscope = \"gofmt"),
    )
    .unwrap();
    assert!(home.ok(&["tool", "wants", "fmt"]).contains("GO_*"));
    home.ok(&["tool", "grant", "fmt"]);
    let mut ui = terminal(
        &home,
        "umask 027; PATH=$PWD/bin:$PATH GO_A=1 TOKEN=2 exec apex a.go",
    );
    ui.wait_for("text");
    home.wait_tool("fmt", |tool| tool["state"] == "running");
    ui.keys(crate::e2e::PUT);
    ui.wait_for("<1,,0027>");
}

/// Serves an ssh agent without keys, for which `ssh-add -l` exits with 1 instead of 2.
fn serve_agent(listener: &UnixListener) {
    const LIST_KEYS: u8 = 11;
    for mut client in listener.incoming().flatten() {
        let mut len = [0; 4];
        while client.read_exact(&mut len).is_ok() {
            let mut request = vec![0; u32::from_be_bytes(len) as usize];
            client.read_exact(&mut request).unwrap();
            let reply: &[u8] = if request[0] == LIST_KEYS {
                &[0, 0, 0, 5, 12, 0, 0, 0, 0]
            } else {
                &[0, 0, 0, 1, 5]
            };
            client.write_all(reply).unwrap();
        }
    }
}

#[test]
fn ssh_ignores_login_options_and_the_agent_survives_a_reconnect() {
    let (here, there) = (Home::new(), Home::new());
    let busy = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
    let address = busy.local_addr().unwrap();
    let options = format!(
        "RemoteCommand false\nRequestTTY force\nForwardAgent yes\n\
         ExitOnForwardFailure yes\nLocalForward {address} {address}"
    );
    let sshd = Sshd::start(&there, &options);
    let agent = UnixListener::bind(here.files().join("agent")).unwrap();
    std::thread::spawn(move || serve_agent(&agent));
    write(&there, "f", "text\n");
    let _daemon = there.daemon();
    let variables = format!(
        "WHO=local SSH_AUTH_SOCK=$PWD/agent APEX_SSH={}",
        text(&sshd.ssh())
    );
    let mut ui = terminal(
        &here,
        &format!("{variables} exec apex --ssh {} files/f", Sshd::HOST),
    );
    ui.wait_for("text");
    assert_eq!(
        echo(&there, "/f", "$WHO ${SSH_CONNECTION:+remote}"),
        "remote"
    );
    command(
        &mut ui,
        "Term while read n; do ssh-add -l; echo try $n $?; done",
    );
    ui.wait_for_terminal();
    ui.keys("a\r");
    ui.wait_for("try a 1");

    let link = echo(&there, "/f", "$SSH_AUTH_SOCK");
    let (first, patience) = (fs::read_link(&link).unwrap(), Patience::new());
    sshd.cut();
    while first.exists() || fs::read_link(&link).unwrap() == first {
        there.wait_kept();
        patience.check(|| ui.text());
    }
    in_window(&there, "/f", &["exec", "ID"]);
    ui.keys("b\r");
    ui.wait_for("try b 1");
}
