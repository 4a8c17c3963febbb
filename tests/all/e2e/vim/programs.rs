//! The programs of `:!`, and the keys that are typed while they run.

use std::fs;

use apex_tests::harness::{Home, Pty};

#[test]
fn keys_act_on_the_files_as_the_program_has_left_them() {
    let home = Home::new();
    let files = ["a", "b", "c"].map(|name| home.file(name, b"3\n1\n2\n"));
    let mut pty = Pty::apex(&home, &["--keys", "vim", "a", "b", "c"]);

    pty.keys(":e c\rdd:e a\r:!until [ -e go ]; do sleep .02; done; sort -o a a; sort -o b b\r");
    pty.wait_for("Ctrl-C stops");
    pty.keys("\x1bggdd:b b\rGdd:wqa\r");
    home.file("go", b"");

    assert_eq!(pty.end().0, 0);
    assert_eq!(
        files.map(|file| fs::read_to_string(file).unwrap()),
        ["2\n3\n", "1\n2\n", "1\n2\n"]
    );
}

#[test]
fn ctrl_c_stops_the_program() {
    let home = Home::new();
    let file = home.file("f", b"ab\n");
    let mut pty = Pty::apex(&home, &["--keys", "vim", "f"]);

    pty.keys(":!sleep 1000\r");
    pty.wait_for("Ctrl-C stops");
    pty.keys("\x03");
    pty.wait_for("killed by signal");
    pty.keys("x:wqa\r");

    assert_eq!(pty.end().0, 0);
    assert_eq!(fs::read_to_string(file).unwrap(), "b\n");
}

#[test]
fn only_the_commands_of_vim_keys_run_in_the_users_shell() {
    let home = Home::new();
    let file = home.file("f", b"a\n");
    let mut pty = Pty::apex_of(&home, &["--keys", "vim", "f"], |command| {
        command.env("SHELL", "bash");
    });

    pty.keys(":!echo $0 >out\r:w !echo $0 >>out\r:.!echo $0\r:r !echo $0\r:r out\r");
    pty.keys(":Edit $ <echo $0\r:wqa\r");

    assert_eq!(pty.end().0, 0);
    assert_eq!(
        fs::read_to_string(file).unwrap(),
        "bash\n".repeat(4) + "sh\n"
    );
}
