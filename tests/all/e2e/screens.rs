//! What the built program shows in a terminal, at three sizes and inside of tmux. `APEX_BLESS=1`
//! writes what is shown now.

use std::fs;
use std::path::{Path, PathBuf};

use apex_tests::harness::home::{Patience, program, text};
use apex_tests::harness::pty::Button;
use apex_tests::harness::{Home, Pty};

use super::EXIT;

/// Makes files whose names are as long wherever the tests run.
fn fixed_files() -> PathBuf {
    let path = PathBuf::from("/tmp/apex-screens");
    fs::create_dir_all(path.join("src")).unwrap();
    let lines = (1..=90).map(|n| format!("line {n}: é and\ta tab\n"));
    let long = "a long line of words ".repeat(20);
    // It may be there already, and be open in a test beside this one.
    let write = |name: &str, text: &str| {
        if fs::read_to_string(path.join(name)).unwrap_or_default() != text {
            fs::write(path.join(name), text).unwrap();
        }
    };
    write(
        "notes.txt",
        &format!("{long}\n{}", lines.collect::<String>()),
    );
    write("src/main.c", "int main(void)\n{\n\treturn 0;\n}\n");
    path
}

fn check_screen(size: (u16, u16)) {
    let files = fixed_files();
    let home = Home::new();
    home.use_acme_preset();
    let _daemon = home.daemon();
    let apex = program("apex");
    let mut pty = Pty::program(&home, (&apex, &["notes.txt"]), size, |command| {
        command.cwd(&files);
    });
    pty.wait_tag("notes.txt");
    let at = pty.wait_for("Newcol");
    pty.click(Button::B2, at);
    let at = pty.wait_for("src/");
    pty.click(Button::B3, at);
    let at = pty.wait_for("main.c");
    pty.click(Button::B3, at);
    let at = pty.wait_for("int main");
    pty.click(Button::B1, at);
    pty.keys("static ");
    pty.wait_for("static int main");
    pty.wait_for("Undo Put");
    // What was said on the way goes with the next key.
    pty.keys("\x1b[F");
    let (width, height) = size;
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("cases/screen-{width}x{height}"));
    if std::env::var_os("APEX_BLESS").is_some() {
        pty.wait_gone("is being read");
        fs::write(&path, pty.text()).unwrap();
    }
    let expect = fs::read_to_string(&path).unwrap();
    let patience = Patience::new();
    while pty.text() != expect {
        patience.check(|| pty.text());
    }
}

#[test]
fn a_terminal_of_80x24() {
    check_screen((80, 24));
}

#[test]
fn a_terminal_of_120x40() {
    check_screen((120, 40));
}

#[test]
fn a_terminal_of_200x60() {
    check_screen((200, 60));
}

/// Waits until the terminal inside of tmux shows a text, and returns where.
fn wait_inside(home: &Home, text: &str) -> (u16, u16) {
    let patience = Patience::new();
    loop {
        let capture = home
            .program(Path::new("tmux"), &["capture-pane", "-p"])
            .env("TMUX_TMPDIR", home.path())
            .output()
            .unwrap();
        let shown = String::from_utf8(capture.stdout).unwrap();
        let found = (0..).zip(shown.lines()).find_map(|(y, row)| {
            let before = row.split_once(text)?.0.chars().count();
            Some((u16::try_from(before).unwrap(), y))
        });
        if let Some(found) = found {
            return found;
        }
        patience.check(|| shown.clone());
    }
}

#[test]
fn inside_of_tmux_the_mouse_and_the_keys_do_what_they_do_outside() {
    let home = Home::new();
    let _daemon = home.daemon();
    let path = home.file("a.txt", b"one two three\n");
    let settings = b"set -g mouse on\nset -g status off\nset -g destroy-unattached on\n";
    let settings = home.file("tmux.conf", settings);
    let (apex, tmux) = (program("apex"), Path::new("tmux"));
    let new = ["-f", text(&settings), "new-session"];
    let arguments = [&new[..], &[text(&apex), text(&path)]].concat();
    let mut pty = Pty::program(&home, (tmux, &arguments), (110, 40), |command| {
        command.env("TMUX_TMPDIR", home.path());
    });
    wait_inside(&home, "two three");
    pty.keys("zero ");
    // A click just behind another one is something else to tmux: there is only this.
    wait_inside(&home, "•");
    let (x, y) = wait_inside(&home, "zero one");
    // The tag is in the row above.
    pty.keys(&format!("\x1b[<35;{x};{y}M"));
    let (x, y) = wait_inside(&home, "Undo Put");
    pty.click(Button::B2, (x + 5, y));
    let patience = Patience::new();
    while fs::read(&path).unwrap() != b"zero one two three\n" {
        patience.check(|| pty.text());
    }
    pty.keys(EXIT);
    pty.end();
}

#[test]
fn the_tutor_begins_anew_each_time_and_its_first_steps_work() {
    let home = Home::new();
    let _daemon = home.daemon();
    for _ in 0..2 {
        let mut pty = Pty::apex(&home, &["tutor"]);
        pty.wait_for("cherry and lime");
        pty.wait_for("APEX IN FIVE MINUTES");
        pty.keys("\x0bww\x06lime\x1b[27u\x04\x04fig");
        pty.wait_for("cherry and fig");
        pty.keys("\x13");
        pty.wait_gone("•");
        pty.keys("\x11");
        pty.end();
    }
}
