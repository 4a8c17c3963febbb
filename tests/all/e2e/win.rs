//! Echo, passwords and control keys in `win`.

use std::fs;

use apex_tests::harness::{Home, Pty};

use super::private::{SECRET, assert_not_stored, paste, run};
use super::text;

fn start(home: &Home, script: &str) -> Pty {
    let path = home.file("script", script.as_bytes());
    let mut pty = Pty::apex(home, &[]);
    pty.wait_for("Newcol");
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
