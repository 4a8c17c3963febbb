//! Reconnecting always has a way.

use std::fs;

use apex_tests::harness::ordinary::is_root;
use apex_tests::harness::proxy::Way;
use apex_tests::harness::sshd::Sshd;
use apex_tests::harness::{deadlines, is_left_to_long, skip};

use super::{MASTERS, Machines, save_and_exit};

const LOG_IN: &str = "\x1bZ";
const NEEDED: &str = "there needs your password or key (Alt-Shift-Z)";
const ASKING: &str = "Enter: answer";

#[test]
fn a_passphrase_is_asked_for_in_the_ui_at_each_reconnection() {
    let machines = Machines::new("");
    let mut pty = machines.screen();
    machines.sshd.lock_key(&machines.here, "sesame");
    for typed in ["a", "aa"] {
        let count = machines.sshd.connection_count();
        machines.sshd.cut();
        pty.wait_for(NEEDED);
        pty.keys(&format!("a{LOG_IN}"));
        pty.wait_for(ASKING);
        pty.keys("\x03");
        pty.wait_for(NEEDED);
        pty.keys(LOG_IN);
        pty.wait_for(ASKING);
        pty.keys("wrong\r");
        pty.wait_for("The last answer was wrong");
        pty.keys("sesame\r");
        pty.wait_gone("Log in to there");
        machines.wait_text(&pty, typed);
        assert_eq!(machines.sshd.connection_count(), count + 3);
    }
    save_and_exit(pty);
    let left = fs::read_dir(machines.here.runtime()).unwrap();
    assert_eq!(left.count(), 0);
}

#[test]
fn a_password_and_a_code_reach_the_server_only_as_they_were_typed() {
    if is_left_to_long("ssh") {
        return;
    }
    if !is_root() {
        return skip("only an sshd of root checks passwords");
    }
    let machines = Machines::new("NumberOfPasswordPrompts 1\nLogLevel QUIET");
    let mut pty = machines.screen();
    let answers = machines.sshd.require_answers("secret", "123456");
    machines.sshd.cut();
    pty.wait_for(NEEDED);
    pty.keys(&format!("a{LOG_IN}"));
    pty.wait_for("'s password:");
    pty.keys("\x03");
    pty.wait_for(NEEDED);
    pty.keys(LOG_IN);
    pty.wait_for(ASKING);
    pty.keys("wrong\r");
    pty.wait_for("Keys typed here are discarded");
    pty.keys(&format!("\r{LOG_IN}"));
    pty.wait_for(ASKING);
    pty.keys("secret\r");
    pty.wait_for(") Password:");
    pty.keys("123456\r");
    machines.wait_text(&pty, "a");
    assert_eq!(
        fs::read_to_string(answers).unwrap(),
        "wrong\nsecret\n123456\n"
    );
    assert_eq!(machines.sshd.connection_count(), 5);
}

#[test]
fn a_jump_host_asks_in_the_ui_and_never_on_the_terminal() {
    let machines = Machines::new("Host there\nProxyJump hop");
    let mut pty = machines.screen();
    machines.sshd.lock_key(&machines.here, "sesame");
    machines.sshd.cut();
    pty.wait_for(NEEDED);
    pty.keys(&format!("a{LOG_IN}"));
    pty.wait_for(ASKING);
    pty.keys("sesame\r");
    pty.wait_for("for the next host");
    pty.keys("sesame\r");
    machines.wait_text(&pty, "a");
}

#[test]
fn dead_masters_are_gone_around_and_left_alone() {
    if is_left_to_long("ssh") {
        return;
    }
    deadlines::use_real();
    let proxy = "Host there\nProxyCommand ssh -F HOME/sshd/ssh_config -W %h:%p hop";
    for hops in ["", "Host there\nProxyJump near,far", proxy] {
        let options = format!("{MASTERS}\n{hops}");
        let machines = Machines::new(&options);
        assert!(machines.ssh(&[Sshd::HOST, "true"]));
        let count = machines.sshd.connection_count();
        let mut pty = machines.screen();
        assert_eq!(
            machines.sshd.connection_count(),
            count,
            "a live one is used"
        );
        pty.keys("a");
        machines.wait_text(&pty, "a");
        machines.sshd.freeze(Way::Up);
        machines.sshd.freeze(Way::Down);
        pty.keys("b");
        pty.wait_for("offline");
        machines.wait_text(&pty, "ab");
        if hops.is_empty() {
            assert_eq!(machines.run(&["cat", "files/a"]).text(), "ab");
        }
        assert!(machines.ssh(&["-O", "exit", Sshd::HOST]));
    }
}

#[test]
fn a_master_is_kept_for_a_server_that_is_slow_to_start_a_command() {
    if is_left_to_long("ssh") {
        return;
    }
    deadlines::use_real();
    let machines = Machines::new(MASTERS);
    assert!(machines.ssh(&[Sshd::HOST, "true"]));
    machines.sshd.on_login("sleep 16");
    assert_eq!(machines.run(&["ls"]).code, Some(0));
    assert_eq!(machines.sshd.connection_count(), 1);
    assert!(machines.ssh(&["-O", "exit", Sshd::HOST]));
}
