//! Echo, passwords and control keys in `win`.

use std::fs;

use apex_tests::harness::deadlines::{Deadline, with_real};
use apex_tests::harness::home::Patience;
use apex_tests::harness::{Home, Peer, Proxy, Pty, Way};

use super::private::{SECRET, assert_not_stored, contains, paste, run};
use super::text;

fn start(home: &Home, script: &str) -> Pty {
    start_in(Pty::apex(home, &[]), home, script)
}

fn start_through(home: &Home, proxy: &Proxy, script: &str) -> Pty {
    let pty = Pty::apex_of(home, &[], |command| {
        command.env("APEX_RUNTIME_DIR", proxy.runtime());
    });
    start_in(pty, home, script)
}

fn start_in(mut pty: Pty, home: &Home, script: &str) -> Pty {
    let path = home.file("script", script.as_bytes());
    pty.wait_for_window();
    run(&mut pty, &format!("win sh {}", text(&path)));
    pty
}

#[test]
fn a_password_is_neither_shown_nor_stored() {
    for prompt in [
        "stty -echo; printf 'Key? '",
        "printf 'Key? '; sleep 0.1; stty -echo",
        "stty -echo -icanon; printf 'Key? '",
        "stty raw -echo; printf 'Password: '",
    ] {
        let home = Home::new();
        let _daemon = home.daemon();
        let script = format!(
            "{prompt}; read p; stty sane; echo $p >$HOME/got; echo Name; read n; echo Hello $n"
        );
        let mut pty = start(&home, &script);
        pty.wait_for("hidden input");
        paste(&mut pty, SECRET);
        pty.keys(&format!("{SECRET}\r"));
        pty.wait_for("Name");
        pty.keys("Glenda\r");
        pty.wait_for("Hello Glenda");
        let (got, shown) = (home.path().join("got"), pty.text());
        assert_eq!(fs::read_to_string(got).unwrap().trim(), SECRET.repeat(2));
        assert!(!shown.contains(SECRET), "{shown}");
        assert_eq!(shown.matches("Glenda").count(), 2, "{shown}");
        assert_not_stored(&home);
    }
}

#[test]
fn control_keys_end_input_and_interrupt() {
    let home = Home::new();
    let _daemon = home.daemon();
    let script = "trap 'echo caught' INT; echo begin; n=$(wc -l); (echo lines $n; exec cat)";
    let mut pty = start(&home, script);
    pty.wait_for("begin");
    pty.keys("a\rb\r\x04");
    pty.wait_for("lines 2");
    pty.keys("\x03");
    pty.wait_for("caught");
}

#[test]
fn control_c_interrupts_even_after_the_first_key_of_a_sequence() {
    let home = Home::new();
    let _daemon = home.daemon();
    let mut pty = start(&home, "trap 'echo caught' INT; echo begin; cat");
    pty.wait_for("begin");
    pty.keys("\x1bh");
    pty.wait_for("Esc closes");
    pty.keys("\x03");
    pty.wait_for("caught");
}

#[test]
fn fish_shows_each_line_once() {
    let home = Home::new();
    let _daemon = home.daemon();
    // The directory keeps fish from generating completions in the background.
    let script = "mkdir -p $XDG_DATA_HOME/fish/generated_completions; \
                  exec fish -N -C 'set n 0; function fish_prompt; echo \"fish$n> \"; end'";
    let mut pty = start(&home, script);
    pty.wait_for("fish0>");
    pty.keys("set n 1; math 6 x 7\r");
    pty.wait_for("fish1>");
    pty.keys("if set n 2\rprintf unfin%sed ish\rend\r");
    pty.wait_for("fish2>");
    let shown = pty.text();
    for text in ["fish0>", "fish1>", "math", "if set", "printf", "unfinished"] {
        assert_eq!(shown.matches(text).count(), 1, "{text}: {shown}");
    }
    assert!(
        !shown.contains('⏎') && !shown.contains("unfinishedfish"),
        "{shown}"
    );
}

/// Presses keys, and waits until the UI has handled them.
fn press(pty: &mut Pty, keys: &str) {
    pty.keys(&format!("{keys}\x1b[19~handled"));
    pty.wait_for("handled");
    pty.keys("\x1b");
    pty.wait_gone("handled");
}

/// Presses keys on a dead connection, and waits for the warning on the next one.
fn lose(pty: &mut Pty, proxy: &Proxy, keys: &str) {
    proxy.hold(Way::Up);
    press(pty, keys);
    proxy.cut();
    pty.wait_for("offline");
    proxy.release(Way::Up);
    pty.wait_for("keys may be lost");
}

#[test]
fn a_password_with_lost_keys_is_not_submitted() {
    for is_offline in [false, true] {
        let home = Home::new();
        let _daemon = home.daemon();
        let proxy = Proxy::new(&home);
        let script = "stty -echo; printf 'Key? '; read p; echo \"got [$p]\"; cat";
        let mut pty = start_through(&home, &proxy, script);
        pty.wait_for("hidden input");
        press(&mut pty, "AA");
        if is_offline {
            proxy.hold(Way::Up);
            proxy.cut();
            pty.wait_for("offline");
        }
        lose(&mut pty, &proxy, "BB");
        pty.keys("CC\r\x07AABBCC\r");
        pty.wait_for("got [AABBCC]");
    }
}

#[test]
fn no_line_follows_a_lost_interrupt() {
    let home = Home::new();
    let _daemon = home.daemon();
    let proxy = Proxy::new(&home);
    let mut pty = start_through(&home, &proxy, "echo begin; read l; echo \"got [$l]\"; cat");
    pty.wait_for("begin");
    proxy.hold(Way::Up);
    pty.keys("AA\x03BB\r");
    pty.wait_for("keys wait");
    proxy.cut();
    pty.wait_for("keys may be lost");
    proxy.release(Way::Up);
    pty.keys("CC\r\x07DD\r");
    pty.wait_for("got [AADD]");
}

#[test]
fn lines_typed_while_output_passes_a_stalled_ui_reach_the_program() {
    for (before, during, after) in [("", "one\r", ""), ("o", "n", "e\r"), ("", "", "one\r")] {
        let home = with_real(Deadline::Leader, Home::new);
        let _daemon = home.daemon();
        let proxy = Proxy::new(&home);
        let script = "echo begin; read l; until [ -e $HOME/files/go ]; do sleep 0.05; done; \
                      printf '\\nlate> '; read a; read b; echo \"got [$a] [$b]\"; cat";
        let mut pty = start_through(&home, &proxy, script);
        pty.wait_for("begin");
        pty.keys(&format!("first\r{before}"));
        let mut peer = Peer::follow(&home);
        let mut wait_for = |text: &str| {
            peer.wait(|peer| {
                let mut buffers = peer.state().buffers();
                buffers
                    .any(|(_, it)| it.text().to_string().contains(text))
                    .then_some(())
            });
        };
        wait_for(&format!("first\n{before}"));
        proxy.hold(Way::Up);
        proxy.hold(Way::Down);
        home.file("go", b"");
        press(&mut pty, during);
        wait_for("late>");
        proxy.release(Way::Up);
        proxy.release(Way::Down);
        pty.wait_for("late>");
        pty.keys(&format!("{after}two\r"));
        pty.wait_for("got [one] [two]");
    }
}

#[test]
fn each_of_two_programs_gets_the_commands_of_its_window() {
    let home = Home::new();
    let _daemon = home.daemon();
    let mut pty = start(&home, "echo begin; cat");
    pty.wait_for("begin");
    let path = home.file("other", b"echo ready; read l; echo \"got [$l]\"; cat");
    run(&mut pty, &format!("win sh {}", text(&path)));
    pty.wait_for("ready");
    run(&mut pty, "hello");
    pty.wait_for("got [hello]");
}

#[test]
fn ctrl_a_and_ctrl_h_edit_the_line_as_in_a_shell() {
    let home = Home::new();
    let _daemon = home.daemon();
    let mut pty = start(&home, "echo ready; read n; echo got $n.; read n");
    pty.wait_for("ready");
    pty.keys("bcx\x1b[104;5u\x01a\x05\r");
    pty.wait_for("got abc.");
}

#[test]
fn a_password_that_is_typed_before_its_prompt_leaves_the_disk() {
    for enter in ["", "\r"] {
        let home = Home::new();
        let _daemon = home.daemon();
        let script = "echo Connecting; until [ -e go ]; do sleep 0.05; done
            stty -echo; printf 'Key? '; until [ -e on ]; do sleep 0.05; done
            read p; stty echo; echo got ${#p}; cat";
        let mut pty = start(&home, script);
        pty.wait_for("Connecting");
        paste(&mut pty, SECRET);
        pty.keys(enter);
        pty.wait_for(SECRET);
        pty.catch_up(&home);

        home.file("go", b"");
        pty.wait_for("[private]");
        let patience = Patience::new();
        while contains(&home.path().join("state"), SECRET) {
            patience.check(|| "the password stays in the journal".into());
        }
        assert_not_stored(&home);

        home.file("on", b"");
        pty.keys(if enter.is_empty() { "\r" } else { "" });
        pty.wait_for(&format!("got {}", SECRET.len()));
    }
}
